//! One distribution of a file, as buckets. It keeps apart what the file says and what it leaves open.

use laggard_sim::SharedSort;

use crate::file::LatencyUnit;

/// A bucket is wide if its upper edge is more than this many times its lower edge.
const WIDE_RATIO: f64 = 1.25;
/// Shares that differ by less are equal: they are sums of fractions.
const SHARE_TOLERANCE: f64 = 1e-10;

/// The series of a file, or a sentence that says what is wrong with it.
pub(super) type ReadResult = Result<Vec<LatencySeries>, String>;

/// A latency of which a file says only that it lies between two figures. `high` may be infinite.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct LatencyRange {
    pub low: f64,
    pub high: f64,
}

/// Where the values of a wide bucket are taken to lie.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BucketPosition {
    Spread,
    LowerEdge,
    UpperEdge,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct LatencyBucket {
    pub(super) range: LatencyRange,
    /// A count or a share. In a series: the share of this bucket and all before it.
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

#[derive(Debug, Clone, PartialEq)]
pub struct LatencySeries {
    /// Empty where the format has one series without a name.
    pub name: String,
    /// How many values were measured, if the file says so.
    pub count: Option<f64>,
    /// Sentences about what this series leaves out.
    pub notes: Vec<String>,
    /// `None` if the file does not name it.
    pub(super) unit: Option<LatencyUnit>,
    /// True if the tool itself reports any quantile, however few values it has.
    pub(super) has_any_quantile: bool,
    /// In rising order, none of them empty.
    pub(super) buckets: Vec<LatencyBucket>,
}

impl LatencySeries {
    /// Takes buckets with counts, in any order. Counts with fractions are rates: they do not say how much was measured.
    pub(super) fn from_buckets(
        name: &str,
        unit: Option<LatencyUnit>,
        mut buckets: Vec<LatencyBucket>,
    ) -> Result<Self, String> {
        let is_amount = |number: f64| number.is_finite() && number >= 0.0;
        buckets.retain(|bucket| bucket.weight != 0.0);
        let total: f64 = buckets.iter().map(|bucket| bucket.weight).sum();
        if !is_amount(total) || !buckets.iter().all(|bucket| is_amount(bucket.weight)) {
            return Err("a count is negative or no number".into());
        }
        if !buckets
            .iter()
            .all(|LatencyBucket { range, .. }| is_amount(range.low) && range.low <= range.high)
        {
            return Err("a latency is negative, out of order or no number".into());
        }
        buckets.shared_sort_by(|one, other| {
            one.range
                .low
                .total_cmp(&other.range.low)
                .then(one.range.high.total_cmp(&other.range.high))
        });
        let count = buckets
            .iter()
            .all(|bucket| bucket.weight.fract() == 0.0)
            .then_some(total);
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

    /// Takes pairs of a share and its latency, rising from 0 to 1.
    pub(super) fn from_quantiles(
        name: &str,
        unit: Option<LatencyUnit>,
        quantiles: &[(f64, f64)],
    ) -> Result<Self, String> {
        if !matches!(quantiles, [(0.0, _), .., (1.0, _)]) {
            return Err("its quantiles do not reach from the minimum to the maximum".into());
        }
        let bucket = |pair: &[(f64, f64)]| LatencyBucket {
            reaches_edge: true,
            ..LatencyBucket::new(pair[0].1, pair[1].1, pair[1].0 - pair[0].0)
        };
        let series = Self::from_buckets(name, unit, quantiles.windows(2).map(bucket).collect())?;
        Ok(Self {
            count: None,
            ..series
        })
    }

    /// The quantile by nearest rank; `None` if too few values were measured for it. Without a count, p99 is the last.
    pub fn quantile(&self, share: f64) -> Option<LatencyRange> {
        let is_known =
            share <= 0.5 || self.count.unwrap_or(100.0) * (1.0 - share) >= 1.0 - SHARE_TOLERANCE;
        (is_known || self.has_any_quantile).then(|| self.range_at(share))
    }

    /// The largest value that was measured. Longer ones happen.
    pub fn max(&self) -> LatencyRange {
        self.range_at(1.0)
    }

    /// True if it matters where in their buckets the values lie.
    pub fn has_wide_buckets(&self) -> bool {
        self.buckets.iter().any(LatencyBucket::is_wide)
    }

    /// One figure for the quantile, to draw delays from. A bucket without an upper edge counts as its lower edge.
    pub fn value_at(&self, share: f64, position: BucketPosition) -> f64 {
        let index = self.index_at(share);
        let bucket @ LatencyBucket {
            range: LatencyRange { low, high },
            weight,
            ..
        } = self.buckets[index];
        let before = index
            .checked_sub(1)
            .map_or(0.0, |before| self.buckets[before].weight);
        match position {
            _ if high.is_infinite() => low,
            BucketPosition::LowerEdge if bucket.is_wide() => low,
            BucketPosition::UpperEdge if bucket.is_wide() => high,
            _ => {
                low + (high - low)
                    * ((share - before) / (weight - before).max(SHARE_TOLERANCE)).clamp(0.0, 1.0)
            }
        }
    }

    pub(super) fn range_at(&self, share: f64) -> LatencyRange {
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

/// One bucket for each distinct value.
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

/// The lines that hold more than a comment, trimmed, with their numbers from 1.
pub(super) fn data_lines(text: &str) -> impl Iterator<Item = (usize, &str)> {
    (1..)
        .zip(text.lines().map(str::trim))
        .filter(|(_, line)| !line.is_empty() && !line.starts_with('#'))
}

/// Parses a finite number that is not negative. `line` is for the error.
pub(super) fn parse_amount(word: &str, line: usize) -> Result<f64, String> {
    let amount = word
        .parse()
        .ok()
        .filter(|amount: &f64| amount.is_finite() && *amount >= 0.0);
    amount.ok_or_else(|| format!("line {line} lacks a number of 0 or more"))
}

/// A number of JSON, which may be written as a string.
pub(super) fn json_number(value: &serde_json::Value) -> Option<f64> {
    value.as_f64().or_else(|| value.as_str()?.parse().ok())
}

/// The items of a JSON array; none of anything else.
pub(super) fn json_items(value: &serde_json::Value) -> &[serde_json::Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// `name{label=value,…}`, or the name alone.
pub(super) fn labelled_name(name: &str, labels: &[String]) -> String {
    if labels.is_empty() {
        name.to_owned()
    } else {
        format!("{name}{{{}}}", labels.join(","))
    }
}
