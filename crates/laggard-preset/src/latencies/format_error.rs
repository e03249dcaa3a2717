//! The ways in which a file of a known format can be damaged.

use thiserror::Error;

use crate::problem::quoted;

/// The reason why a file cannot be read, although its format was recognised.
///
/// Each message is a clause that completes "FILE looks like FORMAT, but …". Lines count from 1.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum FormatError {
    /// Every series of the file is empty.
    #[error("it contains no latency distribution")]
    NoLatencies,
    /// A number in this line is missing, negative or not finite.
    #[error("line {line} has {} in place of one non-negative number{}", found(.text), number_hint(.text))]
    InvalidNumber {
        /// The number of the line.
        line: usize,
        /// What stands in place of the number.
        text: String,
    },
    /// A line with measurements has text that may change their meaning.
    #[error("{} in line {line} is not understood", quoted(.text))]
    UnknownText {
        /// The number of the line.
        line: usize,
        /// The text.
        text: String,
    },
    /// An object in JSON has an unknown field, which may stand for a missing one.
    #[error("an object has the unknown field {}, and no `{missing}`", quoted(.name))]
    UnknownField {
        /// The name of the unknown field.
        name: String,
        /// The name of the missing field.
        missing: String,
    },
    /// The count of a bucket is negative or not finite.
    #[error("a count is negative or not a number")]
    InvalidCount,
    /// The edges of a bucket do not form a range of latencies.
    #[error("a latency is negative, out of order or not a number")]
    InvalidLatency,
    /// A table of quantiles lacks the minimum or the maximum.
    #[error("its quantiles do not span the range from the minimum to the maximum")]
    IncompleteQuantiles,
    /// A line of a `pgbench` log has too few or too many columns.
    #[error("line {line} has {columns} columns, not 6 to 8")]
    ColumnCount {
        /// The number of the line.
        line: usize,
        /// The number of its columns.
        columns: usize,
    },
    /// A table of no known tool has more than the one column of latencies.
    #[error("line {line} has {columns} columns; keep only the column of latencies")]
    SeveralColumns {
        /// The number of the line.
        line: usize,
        /// The number of its columns.
        columns: usize,
    },
    /// A row of a table does not have the columns of its first line.
    #[error("line {line} does not have the {columns} columns of line {first}")]
    UnevenRow {
        /// The number of the line.
        line: usize,
        /// The number of the table's first line.
        first: usize,
        /// The number of columns in that line.
        columns: usize,
    },
    /// The heading in this line lacks the column with this name.
    #[error("the heading in line {0} has no column `{1}`")]
    MissingColumn(usize, &'static str),
    /// The number in this line does not have the unit of those above it.
    #[error("the unit in line {0} differs from that of the lines above; give all numbers one unit")]
    MixedUnits(usize),
    /// The reply to a ping in this line has no time, or several.
    #[error("the reply in line {0} does not have exactly one time")]
    NoTime(usize),
    /// Another table begins in this line.
    #[error("a second table begins in line {0}; keep only one")]
    SecondTable(usize),
    /// The `HdrHistogram` in this line cannot be decoded.
    #[error("the histogram in line {0} is damaged")]
    DamagedHistogram(usize),
    /// An `HdrHistogram` log exceeds the limits on decompressed data at this line.
    #[error("it is too large when unpacked; use the lines before line {0}")]
    LogTooLarge(usize),
    /// Another JSON document begins in this line.
    #[error("a second export begins in line {0}; one is enough, such as the last line of the file")]
    SecondExport(usize),
    /// The buckets of the histogram with this name do not fit its bounds or its count.
    #[error("the buckets of {} do not fit its bounds or its count", quoted(.0))]
    UnevenBuckets(String),
    /// The file is not JSON. Holds the message of the JSON parser.
    #[error("{0}")]
    InvalidJson(String),
    /// The response to a Prometheus query is not an instant vector.
    #[error("its result is not a vector; use /api/v1/query to get a single instant")]
    NotAVector,
    /// This line of Prometheus text cannot be parsed as a bucket.
    #[error("line {0} is not a bucket")]
    InvalidBucket(usize),
    /// A bucket of the histogram with this name lacks an edge or its count.
    #[error("a bucket of {} lacks a number", quoted(.0))]
    IncompleteBucket(String),
    /// The classic histogram with this name repeats an edge or does not end at infinity.
    #[error("{} needs each edge once, up to +Inf", quoted(.0))]
    InvalidEdges(String),
    /// The counts of the classic histogram with this name decrease.
    #[error("the counts of {} are not cumulative", quoted(.0))]
    NotCumulative(String),
}

impl FormatError {
    pub(super) fn unknown_text(text: &str, line: usize) -> Self {
        let text = text.to_owned();
        Self::UnknownText { line, text }
    }
}

fn found(text: &str) -> String {
    match text {
        "" => "nothing".to_owned(),
        _ => quoted(text),
    }
}

fn number_hint(text: &str) -> &'static str {
    if text.contains(',') {
        "; write decimals with a point, as in 1234.5"
    } else {
        ""
    }
}
