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
    #[error("line {0} does not contain a non-negative number")]
    InvalidNumber(usize),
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
    /// The `HdrHistogram` in this line cannot be decoded.
    #[error("the histogram in line {0} is damaged")]
    DamagedHistogram(usize),
    /// An `HdrHistogram` log exceeds the limits on decompressed data at this line.
    #[error("it is too large when unpacked; use the lines before line {0}")]
    LogTooLarge(usize),
    /// An OpenTelemetry file is not a single JSON document. Holds the message of the JSON parser.
    #[error("expected one export: {0}")]
    InvalidExport(String),
    /// The response to a Prometheus query is not JSON. Holds the message of the JSON parser.
    #[error("{0}")]
    InvalidJson(String),
    /// The response to a Prometheus query is not an instant vector.
    #[error("its result is not a vector; use /api/v1/query to get a single instant")]
    NotAVector,
    /// This line of Prometheus text cannot be parsed as a bucket.
    #[error("line {0} is not a bucket")]
    InvalidBucket(usize),
    /// A bucket of the native histogram with this name lacks an edge or its count.
    #[error("a bucket of {} lacks a number", quoted(.0))]
    IncompleteBucket(String),
    /// The classic histogram with this name repeats an edge or does not end at infinity.
    #[error("{} needs each edge once, up to +Inf", quoted(.0))]
    InvalidEdges(String),
    /// The counts of the classic histogram with this name decrease.
    #[error("the counts of {} are not cumulative", quoted(.0))]
    NotCumulative(String),
}
