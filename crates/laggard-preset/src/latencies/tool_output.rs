//! Reads plain lists of numbers and the text output of `ping`, `fping`, `pgbench`, `sysbench`,
//! `redis-benchmark` and `nodetool`.

use laggard_sim::SharedSort;

use super::{
    FormatError,
    series::{
        LatencyBucket, LatencySeries, ReadResult, buckets_of_values, data_lines, parse_amount,
    },
};
use crate::file::LatencyUnit::{Ms, Us};

/// The series of `pgbench --rate` that is read if the user names none.
pub(super) const WITHOUT_QUEUE: &str = "without-queue";
/// What the `ping` of Windows prints instead of a time, because it counts whole milliseconds.
const BELOW_ONE_MILLISECOND: &str = " time<1ms";

/// Returns the cells of a single column with their line numbers, without quotes and without the
/// heading, if there is one.
pub(super) fn column_cells(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let mut cells = data_lines(text)
        .map(|(number, line)| (number, line.trim_matches('"')))
        .peekable();
    cells.next_if(|(_, cell)| cell.starts_with(char::is_alphabetic));
    cells
}

pub(super) fn read_numbers(text: &str) -> ReadResult {
    let values = column_cells(text)
        .map(|(number, line)| parse_amount(line, number))
        .collect::<Result<_, _>>()?;
    let series = LatencySeries::from_buckets("", None, buckets_of_values(values))?;
    Ok(vec![series])
}

/// Returns true for the report of one answer, as `BusyBox` and Windows print it.
pub(super) fn is_ping_reply(line: &str) -> bool {
    let names_sender = line.contains(" bytes from ") || line.starts_with("Reply from ");
    names_sender && (line.contains(" time=") || line.contains(BELOW_ONE_MILLISECOND))
}

pub(super) fn read_ping(text: &str) -> ReadResult {
    let mut values = Vec::new();
    let mut below_one: u32 = 0;
    for (number, line) in data_lines(text).filter(|(_, line)| !line.contains("DUP!")) {
        if let Some((_, time)) = line.split_once(" time=") {
            let millis = time.split([' ', 'm']).next().unwrap_or_default();
            values.push(parse_amount(millis, number)?);
        } else if line.contains(BELOW_ONE_MILLISECOND) {
            below_one += 1;
        }
    }
    let answered = values.len() + below_one as usize;
    let mut buckets = buckets_of_values(values);
    buckets.push(LatencyBucket::new(0.0, 1.0, below_one.into()));
    let mut series = LatencySeries::from_buckets("", Some(Ms), buckets)?;
    if let Some(note) = lost_pings_note(text, answered) {
        series.notes.push(note);
    }
    Ok(vec![series])
}

/// Returns a warning unless the summaries of `ping` show that every ping was answered.
fn lost_pings_note(text: &str, answered: usize) -> Option<String> {
    let sent = text
        .lines()
        .filter_map(pings_sent)
        .reduce(usize::saturating_add);
    let Some(sent) = sent else {
        return Some("The summary of ping is missing, so lost pings are not counted.".to_owned());
    };
    match sent.saturating_sub(answered) {
        0 => None,
        lost => Some(format!(
            "{lost} of {sent} pings got no answer. They are not included in the figures."
        )),
    }
}

/// Returns the number of pings that were sent, if `line` is the summary of `ping`.
fn pings_sent(line: &str) -> Option<usize> {
    let (sent, _) = match line.trim().strip_prefix("Packets: Sent = ") {
        Some(windows_summary) => windows_summary.split_once(',')?,
        None => line.split_once(" packets transmitted")?,
    };
    sent.parse().ok()
}

/// Splits a line such as `host : 4.38 - 25.7` into the host and the times.
pub(super) fn fping_line(line: &str) -> Option<(&str, &str)> {
    let is_time = |word: &str| word == "-" || word.parse::<f64>().is_ok();
    line.split_once(" : ")
        .filter(|(_, times)| times.split_whitespace().all(is_time))
}

/// Reads one series for each host. A `-` stands for a ping that took longer than `fping` waited.
pub(super) fn read_fping(text: &str) -> ReadResult {
    let mut series = Vec::new();
    for (number, line) in data_lines(text) {
        let Some((host, times)) = fping_line(line) else {
            continue;
        };
        let mut values = Vec::new();
        let mut unanswered = 0.0;
        for word in times.split_whitespace() {
            if word == "-" {
                unanswered += 1.0;
            } else {
                values.push(parse_amount(word, number)?);
            }
        }

        let mut buckets = buckets_of_values(values);
        if let Some(longest) = buckets.last().map(|bucket| bucket.range.high) {
            buckets.push(LatencyBucket::new(longest, f64::INFINITY, unanswered));
        }
        series.push(LatencySeries::from_buckets(host.trim(), Some(Ms), buckets)?);
    }
    Ok(series)
}

/// Reads a transaction log. Column 3 is the duration of a transaction. With `--rate`, that includes
/// column 7, the time spent in pgbench's own queue.
pub(super) fn read_pgbench(text: &str) -> ReadResult {
    let mut whole = Vec::new();
    let mut without_queue = Vec::new();
    let mut left_out = 0;
    for (number, line) in data_lines(text) {
        let columns: Vec<&str> = line.split_whitespace().collect();
        if !(6..=8).contains(&columns.len()) {
            return Err(FormatError::ColumnCount {
                line: number,
                columns: columns.len(),
            });
        }
        if ["skipped", "failed", "serialization", "deadlock"].contains(&columns[2]) {
            left_out += 1;
            continue;
        }
        let time = parse_amount(columns[2], number)?;
        whole.push(time);
        if let Some(queue) = columns.get(6) {
            without_queue.push((time - parse_amount(queue, number)?).max(0.0));
        }
    }
    let whole_name = if without_queue.is_empty() {
        ""
    } else {
        "with-queue"
    };
    let mut all = Vec::new();
    for (name, values) in [(WITHOUT_QUEUE, without_queue), (whole_name, whole)] {
        let mut series = LatencySeries::from_buckets(name, Some(Us), buckets_of_values(values))?;
        if left_out > 0 {
            series
                .notes
                .push(format!("Skipped or failed, and left out: {left_out}."));
        }
        all.push(series);
    }
    Ok(all)
}

/// Reads a histogram whose lines have a latency, a bar and a count: `2.810 |******** 2`.
pub(super) fn read_sysbench(text: &str) -> ReadResult {
    let mut buckets = Vec::new();
    for (number, line) in data_lines(text) {
        if let Some((value, bar)) = line.split_once(" |") {
            let value = parse_amount(value, number)?;
            let count = parse_amount(bar.trim_start_matches(['*', ' ']), number)?;
            buckets.push(LatencyBucket::new(value, value, count));
        }
    }
    Ok(vec![LatencySeries::from_buckets("", Some(Ms), buckets)?])
}

/// Reads one series from each row. The columns are name, rate, mean, minimum, p50, p95, p99 and
/// maximum.
pub(super) fn read_redis_benchmark(text: &str) -> ReadResult {
    const SHARES: [f64; 5] = [0.0, 0.5, 0.95, 0.99, 1.0];

    let mut series = Vec::new();
    for (number, line) in data_lines(text) {
        if !line.starts_with('"') || line.starts_with("\"test\"") {
            continue;
        }
        let mut cells = line.trim_matches('"').split("\",\"");
        let name = cells.next().unwrap_or_default();
        let mut quantiles = Vec::new();
        for (share, cell) in SHARES.into_iter().zip(cells.skip(2)) {
            quantiles.push((share, parse_amount(cell, number)?));
        }
        series.push(LatencySeries::from_quantiles(name, Some(Ms), &quantiles)?);
    }
    Ok(series)
}

/// Reads a table with a column for each kind of request and a row for each quantile. A column of
/// zeros has no measurements and is skipped.
pub(super) fn read_proxy_histograms(text: &str) -> ReadResult {
    let header = text
        .lines()
        .find_map(|line| line.trim().strip_prefix("Percentile"))
        .unwrap_or_default();
    let names = header
        .split_terminator("Latency")
        .map(|name| name.trim().to_lowercase().replace(' ', "-"));

    let mut rows: Vec<(f64, Vec<f64>)> = Vec::new();
    for (number, line) in data_lines(text) {
        let (label, values) = line.split_once(char::is_whitespace).unwrap_or_default();
        let share = match (label, label.strip_suffix('%')) {
            ("Min", _) => 0.0,
            ("Max", _) => 1.0,
            (_, Some(percent)) => parse_amount(percent, number)? / 100.0,
            _ => continue,
        };
        let values = values
            .split_whitespace()
            .map(|word| parse_amount(word, number));
        rows.push((share, values.collect::<Result<_, _>>()?));
    }
    rows.shared_sort_by(|(one, _), (other, _)| one.total_cmp(other));

    let mut series = Vec::new();
    for (column, name) in names.take(16).enumerate() {
        let quantiles: Vec<(f64, f64)> = rows
            .iter()
            .filter_map(|(share, values)| Some((*share, *values.get(column)?)))
            .collect();
        if quantiles.iter().any(|(_, value)| *value > 0.0) {
            series.push(LatencySeries::from_quantiles(&name, Some(Us), &quantiles)?);
        }
    }
    Ok(series)
}
