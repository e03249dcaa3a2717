//! Tries each correction on a copy of the file, so that no help leads from one problem to the next.

use serde_yaml::{Mapping, Value};

use crate::{
    document::{DocumentPath, PathSegment},
    problem::{CorrectedValue, Correction, DocumentError, DocumentErrors},
    read::read_text,
};

/// The limit for the bytes of all corrected copies. Each trial counts at least [`MIN_TRIAL_BYTES`]. Later corrections pass
/// untried.
const MAX_TRIED_BYTES: usize = 1 << 18;
const MIN_TRIAL_BYTES: usize = 1 << 10;

/// Gives each problem the help whose corrections pass. `check` returns the problems of a preset's text.
pub(crate) fn try_corrections(
    mut errors: DocumentErrors,
    check: impl Fn(&[u8]) -> Option<DocumentErrors>,
) -> DocumentErrors {
    let trial_bytes = errors.source().text.len().max(MIN_TRIAL_BYTES);
    let mut trials = MAX_TRIED_BYTES / trial_bytes;
    if trials == 0
        || errors
            .list()
            .iter()
            .all(|problem| problem.corrections.is_none())
    {
        return errors;
    }
    let Ok(document) = serde_yaml::from_str::<Value>(&errors.source().text) else {
        return errors;
    };
    let before = errors.list().to_vec();
    for problem in &mut errors.list {
        let Some(corrections) = problem.corrections.take() else {
            continue;
        };
        problem.help = corrections.help(|correction| {
            trials = trials.checked_sub(1)?;
            new_problem(&document, (&problem.path, correction), &before, &check)
        });
    }
    errors
}

/// The first problem that the correction of the setting `wrong` brings, beside those that the file had `before`.
fn new_problem(
    document: &Value,
    (wrong, correction): (&DocumentPath, &Correction),
    before: &[DocumentError],
    check: impl Fn(&[u8]) -> Option<DocumentErrors>,
) -> Option<String> {
    let mut document = document.clone();
    let mut known = before.to_vec();
    let value = match &correction.value {
        CorrectedValue::Moved => {
            let (PathSegment::Key(key), map) = wrong.0.split_last()? else {
                return None;
            };
            let value = place(&mut document, map)?
                .0
                .as_mapping_mut()?
                .shift_remove(key)?;
            // An unknown setting hides other problems of its map.
            let hidden = read_text("", to_text(&document).as_bytes()).err();
            known.extend(hidden.iter().flat_map(DocumentErrors::list).cloned());
            value
        }
        CorrectedValue::Exact(yaml) | CorrectedValue::Example(yaml) => {
            serde_yaml::from_str(yaml).ok()?
        }
    };
    let is_free = |slot: &Value| correction.value != CorrectedValue::Moved || slot.is_null();
    let Some((slot, target)) =
        place(&mut document, &correction.target.0).filter(|(slot, _)| is_free(slot))
    else {
        return Some("the file has another value there".to_owned());
    };
    *slot = value;
    let text = to_text(&document);
    // A rule between two settings may blame the other one, so the shape of the whole map counts.
    let (after, area) = match read_text("", text.as_bytes()).err() {
        Some(after) => (after, target.parent().unwrap_or_default()),
        None if matches!(correction.value, CorrectedValue::Example(_)) => return None,
        None => (check(text.as_bytes())?, target.clone()),
    };
    let is_caused = |new: &&DocumentError| {
        is_near(&new.path, &area, &target)
            && !known
                .iter()
                .any(|old| old.path == new.path && old.message == new.message)
    };
    after
        .list()
        .iter()
        .find(is_caused)
        .map(|new| new.message.clone())
}

fn to_text(document: &Value) -> String {
    serde_yaml::to_string(document).unwrap_or_default()
}

/// True if `path` leads to `target` or into it, or is a setting of `area` or of a map above it.
fn is_near(path: &DocumentPath, area: &DocumentPath, target: &DocumentPath) -> bool {
    let is_beside = area != target && path.parent().is_some_and(|map| area.0.starts_with(&map.0));
    path.0.starts_with(&target.0) || target.0.starts_with(&path.0) || is_beside
}

/// The value at `path`, and its real path. Creates the maps, lists and items that are missing.
fn place<'a>(
    mut value: &'a mut Value,
    path: &[PathSegment],
) -> Option<(&'a mut Value, DocumentPath)> {
    let mut reached = DocumentPath::root();
    for segment in path {
        (value, reached) = match segment {
            PathSegment::Key(key) => {
                if value.is_null() {
                    *value = Value::Mapping(Mapping::new());
                }
                (
                    value
                        .as_mapping_mut()?
                        .entry(Value::from(&**key))
                        .or_insert(Value::Null),
                    reached.key(key),
                )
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
                (&mut items[index], reached.index(index))
            }
        };
    }
    Some((value, reached))
}
