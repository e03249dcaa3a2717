//! Recorded histories, their formats, and the limits for their files.

use strum::IntoStaticStr;

use crate::history::RecordedOperation;

/// The size limit for a file, in bytes.
pub const MAX_BYTES: usize = 256 << 20;
/// The limit for events in a file; an operation has two.
pub const MAX_EVENTS: usize = 2_000_000;
/// The limit for nested brackets.
pub const MAX_NESTING: usize = 64;
/// The limit for the digits of a number.
pub const MAX_DIGITS: usize = 400;

/// The content of a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordedHistory {
    /// The operations in the order of their invocations.
    pub operations: Vec<RecordedOperation>,
    /// The format that the file was read as.
    pub format: HistoryFormat,
    /// How many events of the nemesis, other lines of a log, or requests to etcd were skipped.
    pub skipped: usize,
    /// What the file has beyond its format, in the order of the file.
    pub ignored: Vec<IgnoredPart>,
}

/// A part of a file that has no effect on the verdict.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IgnoredPart {
    /// A phrase such as "the field `node`".
    pub what: String,
    /// The first line that has such a part, counted from 1.
    pub line: usize,
}

/// The formats of recorded histories.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr)]
#[strum(serialize_all = "kebab-case")]
pub enum HistoryFormat {
    /// Jepsen, Knossos, porcupine's key-value lines.
    Edn,
    /// Operations as Jepsen prints them, one on each line: its log, `history.txt`, the console.
    JepsenLog,
    /// Events or whole operations as JSON objects, in an array or one after another.
    Json,
    /// Porcupine's operations, as the robustness tests of etcd write them.
    Etcd,
}

impl HistoryFormat {
    /// Returns the name that `--input-format` takes.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns the limits of a verdict on this format, as a sentence for the user.
    pub fn caveat(self) -> Option<&'static str> {
        (self == Self::Etcd).then_some(
            "Only the values of single keys are judged, not revisions or atomicity. The file must have every client's operations.",
        )
    }
}
