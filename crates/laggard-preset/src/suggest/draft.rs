//! A copy of a user's file, to which corrections are applied.

use serde_yaml::{Mapping, Value};

use crate::{
    document::{DocumentPath, PathSegment},
    problem::{CorrectedValue, Correction, DocumentError},
    protocol::PROTOCOLS,
};

/// The values of a file, and how they differ from what its author wrote.
#[derive(Clone)]
pub(crate) struct Draft {
    value: Value,
    /// The new path of each changed value, and its old one if the value was only moved.
    changes: Vec<(DocumentPath, Option<DocumentPath>)>,
    /// The author's values that no correction could keep, each with its path, as YAML.
    lost: Vec<(DocumentPath, String)>,
}

impl Draft {
    pub(crate) const fn new(value: Value) -> Self {
        Self {
            value,
            changes: Vec::new(),
            lost: Vec::new(),
        }
    }

    pub(crate) fn text(&self) -> String {
        to_text(&self.value)
    }

    /// Returns true if the draft still says all that its author meant.
    pub(crate) const fn is_whole(&self) -> bool {
        self.lost.is_empty()
    }

    /// Returns true if a value that the draft lacks has mentioned `name`.
    pub(crate) fn has_lost(&self, name: &str) -> bool {
        self.lost.iter().any(|(_, text)| text.contains(name))
    }

    /// Returns true if the draft lacks a value of its author's at or below `path`.
    pub(crate) fn has_lost_within(&self, path: &DocumentPath) -> bool {
        self.lost.iter().any(|(lost, _)| lost.starts_with(path))
    }

    /// Returns the path at which the author wrote the value at `path`, if the author wrote it.
    pub(crate) fn original_path(&self, path: &DocumentPath) -> Option<DocumentPath> {
        let mut changes = self.changes.iter().rev();
        changes.try_fold(path.clone(), |path, (new, old)| {
            match path.segments().strip_prefix(new.segments()) {
                Some(rest) => Some(DocumentPath([old.as_ref()?.segments(), rest].concat())),
                None => Some(path),
            }
        })
    }

    /// Mends `problem` and its repetitions. Without a `correction`, it removes the wrong setting.
    pub(crate) fn mend(&mut self, problem: &DocumentError, correction: Option<&Correction>) {
        let repeats = problem.repeats.iter().flat_map(|repeats| &repeats.paths);
        for path in [&problem.path].into_iter().chain(repeats) {
            let written = entry_mut(&mut self.value, path.segments()).map(|(it, _)| to_text(it));
            let is_kept = correction.is_some_and(|correction| match correction.value {
                CorrectedValue::Moved => true,
                CorrectedValue::Exact(_) => *path == problem.path,
                CorrectedValue::Example(_) => false,
            });
            // An example elsewhere might replace settings that are right.
            let usable =
                correction.filter(|it| is_kept || it.target.parent() == problem.path.parent());
            let is_applied = usable.is_some_and(|correction| {
                let target = same_place(&correction.target, &problem.path, path);
                let correction = Correction {
                    target,
                    ..correction.clone()
                };
                self.apply(path, problem.is_at_key, &correction).is_some()
            });
            if !is_applied && problem.corrections.is_some() {
                self.remove(path);
            }
            if !(is_applied && is_kept) {
                self.lost.extend(written.map(|text| (path.clone(), text)));
            }
        }
    }

    /// Applies `correction` for the mistake at `wrong`, and returns the path of the new value.
    /// Returns `None` if that place is taken.
    pub(crate) fn apply(
        &mut self,
        wrong: &DocumentPath,
        is_key_wrong: bool,
        correction: &Correction,
    ) -> Option<DocumentPath> {
        let written = if is_key_wrong {
            self.remove(wrong)
        } else {
            None
        };
        let (slot, target) = entry_mut(&mut self.value, correction.target.segments())?;
        let old = match &correction.value {
            CorrectedValue::Moved => {
                if !slot.is_null() {
                    return None;
                }
                *slot = written?;
                Some(wrong.clone())
            }
            CorrectedValue::Exact(yaml) | CorrectedValue::Example(yaml) => {
                *slot = serde_yaml::from_str(yaml).ok()?;
                None
            }
        };
        self.changes.push((target.clone(), old));
        Some(target)
    }

    /// Removes the setting at `path` from its map, and returns its value.
    pub(crate) fn remove(&mut self, path: &DocumentPath) -> Option<Value> {
        let (PathSegment::Key(key), map) = path.segments().split_last()? else {
            return None;
        };
        let (map, _) = entry_mut(&mut self.value, map)?;
        map.as_mapping_mut()?.shift_remove(key)
    }
}

fn to_text(value: &Value) -> String {
    serde_yaml::to_string(value).unwrap_or_default()
}

/// Returns the path that is to `other` what `target` is to `first`, a path of the same length.
fn same_place(target: &DocumentPath, first: &DocumentPath, other: &DocumentPath) -> DocumentPath {
    let pairs = target.segments().iter().zip(first.segments());
    let shared = pairs.take_while(|(one, other)| one == other).count();
    DocumentPath([&other.segments()[..shared], &target.segments()[shared..]].concat())
}

/// Returns the value at `path`, and creates any maps, lists and items that are missing. Also
/// returns the value's actual path, in which an index past the end is replaced by the index of the
/// new item.
fn entry_mut<'a>(
    mut value: &'a mut Value,
    path: &[PathSegment],
) -> Option<(&'a mut Value, DocumentPath)> {
    let mut reached = DocumentPath::root();
    for segment in path {
        match segment {
            PathSegment::Key(key) => {
                let is_short_form = reached.keys().eq(["cluster", "replication"])
                    && value.as_str().is_some_and(|word| PROTOCOLS.contains(&word));
                if is_short_form {
                    let section = (value.clone(), Mapping::new().into());
                    *value = Mapping::from_iter([section]).into();
                } else if value.is_null() {
                    *value = Mapping::new().into();
                }
                let map = value.as_mapping_mut()?;
                value = map.entry(Value::from(&**key)).or_insert(Value::Null);
                reached = reached.key(key);
            }
            PathSegment::Index(index) => {
                if value.is_null() {
                    *value = Value::Sequence(Vec::new());
                }
                let items = value.as_sequence_mut()?;
                let index = items.len().min(*index);
                if index == items.len() {
                    items.push(Value::Null);
                }
                value = &mut items[index];
                reached = reached.index(index);
            }
        }
    }
    Some((value, reached))
}
