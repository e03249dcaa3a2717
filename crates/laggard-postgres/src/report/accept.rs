//! The list of races that the user tolerates.

use std::{collections::BTreeSet, str::FromStr};

const FINGERPRINT_LENGTH: usize = 12;

/// The fingerprints of tolerated races. Its text has one on each line, and `#` begins a comment.
#[derive(Debug, Clone, Default)]
pub struct AcceptList(BTreeSet<String>);

/// A line of an [`AcceptList`] that is not a fingerprint.
#[derive(Debug, thiserror::Error)]
#[error(
    "line {line} is not a fingerprint\n\
     help: copy the 12 characters after `accept` in the report, as in `3fa49c01b7de  # why`"
)]
pub struct AcceptError {
    /// The number of the line, from 1.
    pub line: usize,
}

impl AcceptList {
    pub(crate) fn contains(&self, fingerprint: &str) -> bool {
        self.0.contains(fingerprint)
    }
}

impl FromStr for AcceptList {
    type Err = AcceptError;

    fn from_str(text: &str) -> Result<Self, AcceptError> {
        let mut fingerprints = BTreeSet::new();
        for (index, line) in text.lines().enumerate() {
            let entry = line.split('#').next().unwrap_or_default().trim();
            if entry.is_empty() {
                continue;
            }
            let is_hexadecimal = entry.bytes().all(|digit| digit.is_ascii_hexdigit());
            if !is_hexadecimal || entry.len() != FINGERPRINT_LENGTH {
                return Err(AcceptError { line: index + 1 });
            }
            fingerprints.insert(entry.to_ascii_lowercase());
        }
        Ok(Self(fingerprints))
    }
}
