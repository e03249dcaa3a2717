//! Reads the logs (`.hlog`) and the tables of percentiles (`.hgrm`) of `HdrHistogram`. Neither names its unit.

use std::collections::BTreeMap;

use base64::{Engine as _, engine::general_purpose::STANDARD};
use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;

use super::{
    FormatError, IgnoredText,
    series::{
        LatencyBucket, LatencySeries, ReadResult, data_lines, has_text, is_number, parse_amount,
    },
};
use crate::file::LatencyUnit;

/// The first Base64 characters of a compressed histogram in encoding version 2.
pub(super) const LOG_MARK: &str = "HISTFAAA";

/// The largest size of one interval after decompression.
const MAX_INTERVAL_BYTES: usize = 8 << 20;
/// The largest size of all intervals together after decompression.
const MAX_LOG_BYTES: usize = 256 << 20;
/// The largest number of non-empty buckets in all series together.
const MAX_BUCKETS: usize = 1_000_000;

/// The count of each bucket, keyed by the bucket's lowest and highest value.
type BucketCounts = BTreeMap<(u64, u64), u64>;

/// Reads a log. Each tag becomes one series, in which all its intervals are added up.
pub(super) fn read_log(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    let mut tags: BTreeMap<&str, BucketCounts> = BTreeMap::new();
    let mut total_bytes = 0;
    let mut total_buckets = 0;
    for (number, line) in data_lines(text) {
        let damaged = || FormatError::DamagedHistogram(number);
        let cells: Vec<&str> = line.split(',').map(str::trim).collect();
        let (tag, times, packed) = match &cells[..] {
            _ if has_text(line, "starttimestamp") => continue,
            [tag, times @ .., packed] if times.len() == 3 => match tag.split_once('=') {
                Some((key, tag)) if key.eq_ignore_ascii_case("tag") => (tag, times, *packed),
                _ => return Err(FormatError::unknown_text(tag, number)),
            },
            [times @ .., packed] if times.len() == 3 => ("untagged", times, *packed),
            [_] if !line.contains(LOG_MARK) => {
                ignored.add(line, number);
                continue;
            }
            _ => return Err(damaged()),
        };
        if let Some(time) = times.iter().find(|time| !is_number(time)) {
            return Err(FormatError::unknown_text(time, number));
        }
        let counts = tags.entry(tag).or_default();
        let buckets_before = counts.len();
        let interval = unpack(packed).ok_or_else(damaged)?;
        for (bounds, amount) in read_interval(&interval).ok_or_else(damaged)? {
            let count = counts.entry(bounds).or_default();
            *count = count.checked_add(amount).ok_or_else(damaged)?;
        }

        total_bytes += interval.len();
        total_buckets += counts.len() - buckets_before;
        if total_bytes > MAX_LOG_BYTES || total_buckets > MAX_BUCKETS {
            return Err(FormatError::LogTooLarge(number));
        }
    }

    let has_one_tag = tags.len() == 1;
    let mut series = Vec::new();
    for (tag, counts) in tags {
        let name = if has_one_tag && tag == "untagged" {
            ""
        } else {
            tag
        };
        series.push(series_of_counts(name, counts)?);
    }
    Ok(series)
}

#[expect(
    clippy::cast_precision_loss,
    reason = "a histogram has at most five significant digits"
)]
fn series_of_counts(name: &str, counts: BucketCounts) -> Result<LatencySeries, FormatError> {
    let buckets = counts
        .into_iter()
        .map(|((low, high), count)| LatencyBucket::new(low as f64, high as f64, count as f64))
        .collect();
    let mut series = LatencySeries::from_buckets(name, None, buckets)?;
    series.has_any_quantile = true;
    Ok(series)
}

/// Decodes and decompresses one interval. Its zlib stream follows a header of eight bytes.
fn unpack(base64: &str) -> Option<Vec<u8>> {
    if !base64.starts_with(LOG_MARK) {
        return None;
    }
    let compressed = STANDARD.decode(base64).ok()?;
    decompress_to_vec_zlib_with_limit(compressed.get(8..)?, MAX_INTERVAL_BYTES).ok()
}

/// Returns the counts of one interval, or `None` if it is damaged.
///
/// The counts follow a header of 40 bytes, in zigzag encoding. A negative count stands for that
/// many empty buckets.
fn read_interval(bytes: &[u8]) -> Option<BucketCounts> {
    let (header, body) = bytes.split_first_chunk::<40>()?;
    let body_length = usize::try_from(big_endian(&header[4..8])).ok()?;
    let significant_digits = u32::try_from(big_endian(&header[12..16])).ok()?;
    let unit_bits = big_endian(&header[16..24]).checked_ilog2()?;
    if significant_digits > 5 {
        return None;
    }

    // The first 2 × `half` buckets are one unit wide. Then the width doubles every `half` buckets.
    let half = 10_u64.pow(significant_digits).next_power_of_two();
    let mut body = body.get(..body_length)?.iter().copied().peekable();
    let mut counts = BucketCounts::new();
    let mut index = 0_u64;
    while body.peek().is_some() {
        let zigzag = read_varint(&mut body)?;
        let amount = zigzag.div_ceil(2);
        let is_gap = zigzag % 2 == 1;
        if !is_gap && amount > 0 {
            let doublings = (index / half).saturating_sub(1);
            let width_bits = u32::try_from(doublings).ok()?.checked_add(unit_bits)?;
            let width = 1_u64.checked_shl(width_bits)?;
            let low = (index - doublings * half).checked_mul(width)?;
            let high = low.checked_add(width - 1)?;
            counts.insert((low, high), amount);
        }
        index = index.checked_add(if is_gap { amount } else { 1 })?;
    }
    Some(counts)
}

fn big_endian(bytes: &[u8]) -> u64 {
    bytes
        .iter()
        .fold(0, |number, byte| number << 8 | u64::from(*byte))
}

/// Reads a number in LEB128, except that a ninth byte ends the number and contributes all 8 bits.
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

/// Reads a table of percentiles. Each row has a latency, the share of values up to that latency,
/// and their count. Only the tables of the load tester vegeta name their unit.
pub(super) fn read_table(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    const HEADINGS: [&str; 4] = ["value", "percentile", "totalcount", "1/(1-percentile)"];

    let mut quantiles = Vec::new();
    let mut count = 0.0;
    let mut unit = None;
    let mut has_heading = false;
    for (number, line) in data_lines(text) {
        let cells = line.split(|c: char| c.is_whitespace() || ",;\"".contains(c));
        let cells: Vec<&str> = cells.filter(|cell| !cell.is_empty()).collect();
        let is_complete = matches!(quantiles[..], [.., (1.0, _)]);
        if has_text(line, HEADINGS[2]) {
            if std::mem::replace(&mut has_heading, true) {
                return Err(FormatError::SecondTable(number));
            }
            let heading = cells.join(" ").to_ascii_lowercase();
            unit = heading.starts_with("value(ms)").then_some(LatencyUnit::Ms);
            if heading.replacen("value(ms)", "value", 1) != HEADINGS.join(" ") {
                return Err(FormatError::unknown_text(line, number));
            }
        } else if !has_heading || is_complete && !cells.iter().all(|cell| is_number(cell)) {
            ignored.add(line, number);
        } else if !cells.is_empty() {
            let cell = |index: usize| parse_amount(cells.get(index).unwrap_or(&""), number);
            quantiles.push((cell(1)?, cell(0)?));
            count = cell(2)?;
            // The last row has no fourth number, or an infinite one.
            if cells.len() > HEADINGS.len() || !cells.iter().all(|cell| is_number(cell)) {
                return Err(FormatError::unknown_text(line, number));
            }
        }
    }
    let mut series = LatencySeries::from_quantiles("", unit, &quantiles)?;
    series.count = Some(count);
    Ok(vec![series])
}
