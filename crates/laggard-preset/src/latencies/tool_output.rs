//! Reads what tools print for people: `ping`, `fping`, `pgbench`, `sysbench`, `redis-benchmark`, `nodetool`, and bare numbers.

use laggard_sim::SharedSort;

use super::series::{
    LatencyBucket, LatencySeries, ReadResult, buckets_of_values, data_lines, parse_amount,
};
use crate::file::LatencyUnit::{Ms, Us};

/// The series of `pgbench --rate` that is read if the user names none.
pub(super) const WITHOUT_QUEUE: &str = "without-queue";

pub(super) fn read_numbers(text: &str) -> ReadResult {
    let values = data_lines(text).map(|(number, line)| parse_amount(line, number));
    Ok(vec![LatencySeries::from_buckets(
        "",
        None,
        buckets_of_values(values.collect::<Result<_, _>>()?),
    )?])
}

pub(super) fn read_ping(text: &str) -> ReadResult {
    let mut values = Vec::new();
    for (number, line) in data_lines(text).filter(|(_, line)| !line.contains("DUP!")) {
        if let Some((_, time)) = line.split_once(" time=") {
            values.push(parse_amount(
                time.split([' ', 'm']).next().unwrap_or_default(),
                number,
            )?);
        }
    }
    let summaries = text
        .lines()
        .filter_map(|line| line.split_once(" packets transmitted"));
    let sent = summaries
        .filter_map(|(sent, _)| sent.parse().ok())
        .reduce(usize::saturating_add);
    let note = match sent.map(|sent| (sent.saturating_sub(values.len()), sent)) {
        Some((0, _)) => None,
        Some((lost, sent)) => Some(format!(
            "{lost} of {sent} pings got no answer. The figures leave that out."
        )),
        None => Some("The summary of ping is missing, so lost pings are not counted.".to_owned()),
    };
    let series = LatencySeries::from_buckets("", Some(Ms), buckets_of_values(values))?;
    Ok(vec![LatencySeries {
        notes: Vec::from_iter(note),
        ..series
    }])
}

/// The host and the times of a line such as `host : 4.38 - 25.7`.
pub(super) fn fping_line(line: &str) -> Option<(&str, &str)> {
    let is_time = |word: &str| word == "-" || word.parse::<f64>().is_ok();
    line.split_once(" : ")
        .filter(|(_, times)| times.split_whitespace().all(is_time))
}

/// A `-` stands for a ping that took longer than `fping` waited.
pub(super) fn read_fping(text: &str) -> ReadResult {
    let series = |(number, (host, times)): (usize, (&str, &str))| {
        let (late, answered): (Vec<&str>, Vec<&str>) =
            times.split_whitespace().partition(|word| *word == "-");
        let values = answered.iter().map(|word| parse_amount(word, number));
        let mut buckets = buckets_of_values(values.collect::<Result<_, _>>()?);
        if let Some(longest) = buckets.last().map(|bucket| bucket.range.high) {
            let count = u32::try_from(late.len()).unwrap_or(u32::MAX);
            buckets.push(LatencyBucket::new(longest, f64::INFINITY, count.into()));
        }
        LatencySeries::from_buckets(host.trim(), Some(Ms), buckets)
    };
    data_lines(text)
        .filter_map(|(number, line)| Some((number, fping_line(line)?)))
        .map(series)
        .collect()
}

/// Column 3 is the time of a transaction. With `--rate` it includes column 7, the time in pgbench's own queue.
pub(super) fn read_pgbench(text: &str) -> ReadResult {
    let mut whole = Vec::new();
    let mut without_queue = Vec::new();
    let mut left_out = 0;
    for (number, line) in data_lines(text) {
        let columns: Vec<&str> = line.split_whitespace().collect();
        if !(6..=8).contains(&columns.len()) {
            return Err(format!(
                "line {number} has {} columns, not 6 to 8",
                columns.len()
            ));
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
    let name = if without_queue.is_empty() {
        ""
    } else {
        "with-queue"
    };
    let notes = Vec::from_iter(
        (left_out > 0).then(|| format!("Skipped or failed, and left out: {left_out}.")),
    );
    let series = |(name, values): (&str, Vec<f64>)| {
        let series = LatencySeries::from_buckets(name, Some(Us), buckets_of_values(values))?;
        Ok(LatencySeries {
            notes: notes.clone(),
            ..series
        })
    };
    [(WITHOUT_QUEUE, without_queue), (name, whole)]
        .into_iter()
        .map(series)
        .collect()
}

/// Lines such as `2.810 |******** 2`.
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

/// A row for each test: name, rate, mean, minimum, p50, p95, p99, maximum.
pub(super) fn read_redis_benchmark(text: &str) -> ReadResult {
    let series = |(number, line): (usize, &str)| {
        let mut cells = line.trim_matches('"').split("\",\"");
        let name = cells.next().unwrap_or_default();
        let shares = [0.0, 0.5, 0.95, 0.99, 1.0].into_iter();
        let quantiles = shares
            .zip(cells.skip(2))
            .map(|(share, cell)| Ok((share, parse_amount(cell, number)?)));
        LatencySeries::from_quantiles(
            name,
            Some(Ms),
            &quantiles.collect::<Result<Vec<_>, String>>()?,
        )
    };
    data_lines(text)
        .filter(|(_, line)| line.starts_with('"') && !line.starts_with("\"test\""))
        .map(series)
        .collect()
}

/// A column for each kind of request, a row for each quantile. A column of zeros measured nothing.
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
    rows.shared_sort_by(|one, other| one.0.total_cmp(&other.0));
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
