//! The marks by which the writes in a program's texts are found. The value `green` of write 7
//! reaches the program as `green~7~`.

use std::{fmt::Write as _, ops::Range, sync::Arc};

use crate::{base::WriteId, data::Version};

const DELIMITER: char = '~';

/// Versions in the order of their ids, each once.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct VersionSet(Arc<[Arc<Version>]>);

impl VersionSet {
    pub(super) fn of<'a>(versions: impl IntoIterator<Item = &'a Arc<Version>>) -> Self {
        let mut versions: Vec<Arc<Version>> = versions.into_iter().cloned().collect();
        Version::sort_by_id(&mut versions);
        versions.dedup_by_key(|version| version.id);
        Self(versions.into())
    }

    pub(super) fn all(&self) -> &[Arc<Version>] {
        &self.0
    }

    pub(super) fn get(&self, write: WriteId) -> Option<&Arc<Version>> {
        let index = self.0.binary_search_by_key(&write, |version| version.id);
        self.0.get(index.ok()?)
    }

    pub(super) fn contains(&self, write: WriteId) -> bool {
        self.get(write).is_some()
    }

    /// Returns the versions of this set whose marks are in `text`.
    pub(super) fn marked_in(&self, text: &str) -> Self {
        Self::of(marks(text).filter_map(|mark| self.get(mark.write)))
    }

    /// Returns `text` for a person to read: `green~7~` becomes `green v2`.
    pub(super) fn readable(&self, text: &str) -> String {
        let mut readable = String::new();
        let mut copied = 0;
        for Mark { write, range } in marks(text) {
            if range.start >= copied
                && let Some(version) = self.get(write)
            {
                readable.push_str(&text[copied..range.start]);
                let _ = write!(readable, " v{}", version.number);
                copied = range.end;
            }
        }
        readable + &text[copied..]
    }
}

/// Returns the value of `version` as the program gets it.
pub(super) fn marked_value(version: &Version) -> String {
    format!("{}{DELIMITER}{}{DELIMITER}", version.value, version.id.0)
}

/// Splits a marked value into the client's value and its write.
pub(super) fn split_mark(marked: &str) -> Option<(&str, WriteId)> {
    let (value, id) = marked.strip_suffix(DELIMITER)?.rsplit_once(DELIMITER)?;
    Some((value, WriteId(id.parse().ok()?)))
}

struct Mark {
    write: WriteId,
    /// Its bytes in the text, with both delimiters.
    range: Range<usize>,
}

/// Returns everything in `text` that looks like a mark. Two marks may share a delimiter, because a
/// value may itself end in one.
fn marks(text: &str) -> impl Iterator<Item = Mark> {
    text.match_indices(DELIMITER).filter_map(|(start, _)| {
        let rest = &text[start + 1..];
        let length = rest.bytes().take_while(u8::is_ascii_digit).count();
        let write = WriteId(rest[..length].parse().ok()?);
        let range = start..start + length + 2;
        rest[length..]
            .starts_with(DELIMITER)
            .then_some(Mark { write, range })
    })
}
