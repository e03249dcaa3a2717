//! A measured distribution, stored as buckets so that it claims no more precision than its file.

use laggard_sim::SharedSort;

use super::FormatError;
use crate::file::LatencyUnit;

/// A bucket is wide if its upper edge is more than this many times its lower edge.
const WIDE_RATIO: f64 = 1.25;
/// Shares that differ by less than this count as equal, because sums of fractions have rounding
/// errors.
const SHARE_TOLERANCE: f64 = 1e-10;

/// All series of a file, or the reason why it cannot be read.
pub(super) type ReadResult = Result<Vec<LatencySeries>, FormatError>;

/// The bounds between which a latency lies. They are in nanoseconds in a
/// [`Measurement`](super::Measurement).
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LatencyRange {
    /// The lower bound.
    pub low: f64,
    /// The upper bound, which may be infinite.
    pub high: f64,
}

/// An assumption about where the values lie within a wide bucket.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BucketPosition {
    /// The values are spread evenly over the bucket.
    Spread,
    /// All values lie at the lower edge.
    LowerEdge,
    /// All values lie at the upper edge.
    UpperEdge,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct LatencyBucket {
    pub(super) range: LatencyRange,
    /// Initially the count or share of this bucket alone. [`LatencySeries::from_buckets`] replaces
    /// it by the cumulative share of this bucket and all lower ones.
    weight: f64,
    /// True if the largest value in the bucket is known to be its upper edge.
    pub(super) reaches_edge: bool,
}

impl LatencyBucket {
    pub(super) const fn new(low: f64, high: f64, weight: f64) -> Self {
        Self {
            range: LatencyRange { low, high },
            weight,
            reaches_edge: false,
        }
    }

    fn is_wide(&self) -> bool {
        self.range.high.is_finite() && self.range.high > self.range.low * WIDE_RATIO
    }
}

/// One distribution of latencies. A file may hold several, such as one for each host.
#[derive(Debug, Clone, PartialEq)]
pub struct LatencySeries {
    /// The name of the series. It is empty if the format has a single series without a name.
    pub name: String,
    /// How many values were measured, if the file says so.
    pub count: Option<f64>,
    /// Sentences that warn the user about the limits of this measurement.
    pub notes: Vec<String>,
    /// The unit of the buckets, or `None` if the file does not name it.
    pub(super) unit: Option<LatencyUnit>,
    /// True if every quantile counts as known even when few values were measured, because the
    /// measuring tool itself reports such quantiles.
    pub(super) has_any_quantile: bool,
    /// The non-empty buckets in ascending order.
    pub(super) buckets: Vec<LatencyBucket>,
}

impl LatencySeries {
    /// Builds a series from buckets with counts, in any order. Fractional counts are rates, so they
    /// leave the number of measured values unknown.
    pub(super) fn from_buckets(
        name: &str,
        unit: Option<LatencyUnit>,
        mut buckets: Vec<LatencyBucket>,
    ) -> Result<Self, FormatError> {
        let is_amount = |number: f64| number.is_finite() && number >= 0.0;
        buckets.retain(|bucket| bucket.weight != 0.0);
        let total: f64 = buckets.iter().map(|bucket| bucket.weight).sum();
        if !is_amount(total) || !buckets.iter().all(|bucket| is_amount(bucket.weight)) {
            return Err(FormatError::InvalidCount);
        }
        if !buckets
            .iter()
            .all(|LatencyBucket { range, .. }| is_amount(range.low) && range.low <= range.high)
        {
            return Err(FormatError::InvalidLatency);
        }

        buckets.shared_sort_by(|one, other| {
            one.range
                .low
                .total_cmp(&other.range.low)
                .then(one.range.high.total_cmp(&other.range.high))
        });
        let has_whole_counts = buckets.iter().all(|bucket| bucket.weight.fract() == 0.0);
        let count = has_whole_counts.then_some(total);
        let mut so_far = 0.0;
        for bucket in &mut buckets {
            so_far += bucket.weight;
            bucket.weight = so_far / total;
        }
        Ok(Self {
            name: name.to_owned(),
            count,
            notes: Vec::new(),
            unit,
            has_any_quantile: false,
            buckets,
        })
    }

    /// Builds a series from `(share, latency)` pairs whose shares rise from 0 to 1.
    pub(super) fn from_quantiles(
        name: &str,
        unit: Option<LatencyUnit>,
        quantiles: &[(f64, f64)],
    ) -> Result<Self, FormatError> {
        if !matches!(quantiles, [(0.0, _), .., (1.0, _)]) {
            return Err(FormatError::IncompleteQuantiles);
        }

        let mut buckets = Vec::new();
        for pair in quantiles.windows(2) {
            let (low_share, low) = pair[0];
            let (high_share, high) = pair[1];
            let mut bucket = LatencyBucket::new(low, high, high_share - low_share);
            bucket.reaches_edge = true;
            buckets.push(bucket);
        }
        let mut series = Self::from_buckets(name, unit, buckets)?;
        series.count = None;
        Ok(series)
    }

    /// Returns the nearest-rank quantile for a `share` from 0 to 1, or `None` if too few values
    /// were measured for it. If the count is unknown, the highest known quantile is p99.
    pub fn quantile(&self, share: f64) -> Option<LatencyRange> {
        let is_known =
            share <= 0.5 || self.count.unwrap_or(100.0) * (1.0 - share) >= 1.0 - SHARE_TOLERANCE;
        (is_known || self.has_any_quantile).then(|| self.range_at(share))
    }

    /// Returns the range of the largest measured value.
    pub fn max(&self) -> LatencyRange {
        self.range_at(1.0)
    }

    /// Returns true if some bucket is so wide that the [`BucketPosition`] matters.
    pub fn has_wide_buckets(&self) -> bool {
        self.buckets.iter().any(LatencyBucket::is_wide)
    }

    /// Returns a single estimate of the quantile for a `share` from 0 to 1. A bucket without an
    /// upper edge counts as its lower edge.
    pub fn value_at(&self, share: f64, position: BucketPosition) -> f64 {
        let index = self.index_at(share);
        let bucket = self.buckets[index];
        let LatencyRange { low, high } = bucket.range;
        if high.is_infinite() {
            return low;
        }

        match position {
            BucketPosition::LowerEdge if bucket.is_wide() => low,
            BucketPosition::UpperEdge if bucket.is_wide() => high,
            _ => {
                let share_below = if index == 0 {
                    0.0
                } else {
                    self.buckets[index - 1].weight
                };
                let own_share = (bucket.weight - share_below).max(SHARE_TOLERANCE);
                let fraction = ((share - share_below) / own_share).clamp(0.0, 1.0);
                low + (high - low) * fraction
            }
        }
    }

    fn range_at(&self, share: f64) -> LatencyRange {
        let LatencyBucket {
            range,
            weight,
            reaches_edge,
        } = self.buckets[self.index_at(share)];
        let is_edge = reaches_edge && (weight - share).abs() < SHARE_TOLERANCE;
        if is_edge {
            LatencyRange {
                low: range.high,
                ..range
            }
        } else {
            range
        }
    }

    fn index_at(&self, share: f64) -> usize {
        let index = self
            .buckets
            .partition_point(|bucket| bucket.weight < share - SHARE_TOLERANCE);
        index.min(self.buckets.len() - 1)
    }
}

/// Returns one bucket for each distinct value, in ascending order.
#[expect(
    clippy::cast_precision_loss,
    reason = "a file has far fewer than 2^53 values"
)]
pub(super) fn buckets_of_values(mut values: Vec<f64>) -> Vec<LatencyBucket> {
    values.sort_unstable_by(f64::total_cmp);
    let equal = values.chunk_by(|one, other| one.total_cmp(other).is_eq());
    equal
        .map(|same| LatencyBucket::new(same[0], same[0], same.len() as f64))
        .collect()
}

/// Returns the trimmed lines that are not blank, with their line numbers. A spreadsheet on a Mac may
/// end them with a carriage return alone.
pub(super) fn filled_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let lines = text.lines().flat_map(|line| line.split('\r'));
    (1..)
        .zip(lines.map(str::trim))
        .filter(|(_, line)| !line.is_empty())
}

/// Returns the [`filled_lines`] that are not comments.
pub(super) fn data_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    filled_lines(text).filter(|(_, line)| !line.starts_with('#'))
}

/// Returns true if `line` has `part` in any letter case.
pub(super) fn has_text(line: &str, part: &str) -> bool {
    let mut windows = line.as_bytes().windows(part.len());
    windows.any(|window| window.eq_ignore_ascii_case(part.as_bytes()))
}

/// Parses a finite, non-negative number. `line` is the line number that an error reports.
pub(super) fn parse_amount(word: &str, line: usize) -> Result<f64, FormatError> {
    match word.parse::<f64>() {
        Ok(amount) if amount.is_finite() && amount >= 0.0 => Ok(amount),
        _ => Err(FormatError::InvalidNumber {
            line,
            text: word.to_owned(),
        }),
    }
}

/// Returns true if `word` is a number of any kind.
pub(super) fn is_number(word: &str) -> bool {
    word.parse::<f64>().is_ok()
}

/// Reads a JSON number, which may also be written as a string.
pub(super) fn json_number(value: &serde_json::Value) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.parse().ok())
}

/// Returns the items of a JSON array, or no items if `value` is something else.
pub(super) fn json_items(value: &serde_json::Value) -> &[serde_json::Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// Returns `name{label=value,…}`, or only the name if there are no labels.
pub(super) fn labelled_name(name: &str, labels: &[String]) -> String {
    if labels.is_empty() {
        name.to_owned()
    } else {
        format!("{name}{{{}}}", labels.join(","))
    }
}
