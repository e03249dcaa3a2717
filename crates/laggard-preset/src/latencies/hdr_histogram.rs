//! Reads the logs (`.hlog`) and the tables of percentiles (`.hgrm`) of `HdrHistogram`. Neither names its unit.

use std::collections::BTreeMap;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;

use super::series::{LatencyBucket, LatencySeries, ReadResult, data_lines, parse_amount};
use crate::file::LatencyUnit;

/// How a compressed histogram of encoding 2 begins in Base64.
pub(super) const LOG_MARK: &str = "HISTFAAA";

/// The limits for one unpacked interval, for all of them, and for the buckets that are kept.
const MAX_INTERVAL_BYTES: usize = 8 << 20;
const MAX_LOG_BYTES: usize = 256 << 20;
const MAX_BUCKETS: usize = 1_000_000;

/// Counts by the lowest and the highest value of their bucket.
type BucketCounts = BTreeMap<(u64, u64), u64>;

/// Adds up the intervals of each tag.
#[expect(
    clippy::cast_precision_loss,
    reason = "a histogram has at most five significant digits"
)]
pub(super) fn read_log(text: &str) -> ReadResult {
    let mut tags: BTreeMap<&str, BucketCounts> = BTreeMap::new();
    let mut bytes = 0;
    let mut buckets = 0;
    for (number, line) in data_lines(text) {
        let Some(start) = line.find(LOG_MARK) else {
            continue;
        };
        let tag = line
            .strip_prefix("Tag=")
            .and_then(|rest| rest.split(',').next())
            .unwrap_or("untagged");
        let damaged = || format!("the histogram in line {number} is damaged");
        let counts = tags.entry(tag).or_default();
        let interval = unpack(&line[start..]).ok_or_else(damaged)?;
        let before = counts.len();
        add_interval(&interval, counts).ok_or_else(damaged)?;
        bytes += interval.len();
        buckets = buckets + counts.len() - before;
        if bytes > MAX_LOG_BYTES || buckets > MAX_BUCKETS {
            return Err(format!(
                "it unpacks to too much; take the lines before line {number}"
            ));
        }
    }
    let is_single = tags.len() == 1;
    let series = |(tag, counts): (&str, BucketCounts)| {
        let bucket = |((low, high), count): ((u64, u64), u64)| {
            LatencyBucket::new(low as f64, high as f64, count as f64)
        };
        let name = if is_single && tag == "untagged" {
            ""
        } else {
            tag
        };
        let series =
            LatencySeries::from_buckets(name, None, counts.into_iter().map(bucket).collect())?;
        Ok(LatencySeries {
            has_any_quantile: true,
            ..series
        })
    };
    tags.into_iter().map(series).collect()
}

/// Eight bytes of header come before the zlib stream.
fn unpack(base64: &str) -> Option<Vec<u8>> {
    decompress_to_vec_zlib_with_limit(STANDARD.decode(base64).ok()?.get(8..)?, MAX_INTERVAL_BYTES)
        .ok()
}

/// After 40 bytes of header come the counts. A negative count stands for that many empty buckets.
fn add_interval(bytes: &[u8], counts: &mut BucketCounts) -> Option<()> {
    let (header, body) = bytes.split_first_chunk::<40>()?;
    let field = |from: usize, to: usize| {
        header[from..to]
            .iter()
            .fold(0, |sum, byte| sum << 8 | u64::from(*byte))
    };
    let mut body = body
        .get(..usize::try_from(field(4, 8)).ok()?)?
        .iter()
        .copied()
        .peekable();
    let digits = u32::try_from(field(12, 16))
        .ok()
        .filter(|digits| *digits <= 5)?;
    let unit_bits = field(16, 24).checked_ilog2()?;
    // The first 2 × `half` buckets are one unit wide. After that the width doubles every `half` buckets.
    let half = 10_u64.pow(digits).next_power_of_two();
    let mut index = 0_u64;
    while body.peek().is_some() {
        let zigzag = read_varint(&mut body)?;
        let amount = zigzag.div_ceil(2);
        let is_gap = zigzag % 2 == 1;
        if !is_gap && amount > 0 {
            let doublings = (index / half).saturating_sub(1);
            let width =
                1_u64.checked_shl(u32::try_from(doublings).ok()?.checked_add(unit_bits)?)?;
            let low = (index - doublings * half).checked_mul(width)?;
            let count = counts
                .entry((low, low.checked_add(width - 1)?))
                .or_default();
            *count = count.checked_add(amount)?;
        }
        index = index.checked_add(if is_gap { amount } else { 1 })?;
    }
    Some(())
}

/// LEB128, except that a ninth byte is the last and gives all its eight bits.
fn read_varint(bytes: &mut impl Iterator<Item = u8>) -> Option<u64> {
    let mut number = 0;
    for shift in (0..56).step_by(7) {
        let byte = bytes.next()?;
        number |= u64::from(byte & 0x7F) << shift;
        if byte < 0x80 {
            return Some(number);
        }
    }
    Some(number | u64::from(bytes.next()?) << 56)
}

/// Rows of a value, its share, and the count up to it. Only vegeta names the unit.
pub(super) fn read_table(text: &str) -> ReadResult {
    let mut quantiles = Vec::new();
    let mut count = 0.0;
    let rows = data_lines(text)
        .skip_while(|(_, line)| !line.contains("TotalCount"))
        .skip(1);
    for (number, line) in rows {
        let mut cells = line.split([' ', '\t', ',']).filter(|cell| !cell.is_empty());
        let mut next = || parse_amount(cells.next().unwrap_or_default(), number);
        let value = next()?;
        let share = next()?;
        quantiles.push((share, value));
        count = next()?;
    }
    let unit = text.contains("Value(ms)").then_some(LatencyUnit::Ms);
    Ok(vec![LatencySeries {
        count: Some(count),
        ..LatencySeries::from_quantiles("", unit, &quantiles)?
    }])
}
