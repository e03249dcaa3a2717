//! Reads the output of `pgbench`, `sysbench`, `redis-benchmark` and `nodetool`.

use laggard_sim::SharedSort;

use super::{
    FormatError, IgnoredText,
    series::{
        LatencyBucket, LatencySeries, ReadResult, buckets_of_values, data_lines, has_text,
        is_number, parse_amount,
    },
};
use crate::file::LatencyUnit::{Ms, Us};

/// The series of `pgbench --rate` that is read if the user names none.
pub(super) const WITHOUT_QUEUE: &str = "without-queue";
/// What `pgbench` writes in place of the duration of a transaction that did not succeed.
const FAILURES: [&str; 4] = ["skipped", "failed", "serialization", "deadlock"];

/// Reads a transaction log. Column 3 is the duration of a transaction. With `--rate`, that includes
/// column 7, the time spent in pgbench's own queue.
pub(super) fn read_pgbench(text: &str, _: &mut IgnoredText) -> ReadResult {
    let mut whole = Vec::new();
    let mut without_queue = Vec::new();
    let mut left_out = 0;
    let mut first_row = None;
    for (number, line) in data_lines(text) {
        let columns: Vec<&str> = line.split_whitespace().collect();
        if !(6..=8).contains(&columns.len()) {
            return Err(FormatError::ColumnCount {
                line: number,
                columns: columns.len(),
            });
        }
        check_width(
            *first_row.get_or_insert((number, columns.len())),
            number,
            columns.len(),
        )?;
        for column in columns[..2].iter().chain(&columns[3..]) {
            parse_amount(column, number)?;
        }
        if FAILURES
            .iter()
            .any(|word| word.eq_ignore_ascii_case(columns[2]))
        {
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

/// Fails unless a row has as many columns as the table's first line, which comes with its number.
fn check_width(
    (first, columns): (usize, usize),
    line: usize,
    found: usize,
) -> Result<(), FormatError> {
    if found == columns {
        return Ok(());
    }
    Err(FormatError::UnevenRow {
        line,
        first,
        columns,
    })
}

/// Reads a histogram whose lines have a latency, a bar and a count: `2.810 |******** 2`. The report
/// around it is not needed.
pub(super) fn read_sysbench(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    let mut buckets = Vec::new();
    let mut since_row = Vec::new();
    let mut tables = 0;
    for (number, line) in data_lines(text) {
        if let Some((value, bar)) = line.split_once('|') {
            let value = parse_amount(value.trim_end(), number)?;
            let count = bar.trim_start_matches(|c: char| c == '*' || c.is_whitespace());
            buckets.push(LatencyBucket::new(
                value,
                value,
                parse_amount(count, number)?,
            ));
            for (number, line) in since_row.drain(..) {
                ignored.add(line, number);
            }
        } else if has_text(line, "latency histogram") {
            tables += 1;
            if tables > 1 {
                return Err(FormatError::SecondTable(number));
            }
        } else if !buckets.is_empty() {
            since_row.push((number, line));
        }
    }
    Ok(vec![LatencySeries::from_buckets("", Some(Ms), buckets)?])
}

/// Reads one series from each row. It finds the columns by their headings, and takes the separator
/// that a spreadsheet may have chosen.
pub(super) fn read_redis_benchmark(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    const QUANTILES: [(f64, &str); 5] = [
        (0.0, "min_latency_ms"),
        (0.5, "p50_latency_ms"),
        (0.95, "p95_latency_ms"),
        (0.99, "p99_latency_ms"),
        (1.0, "max_latency_ms"),
    ];
    const NAME: &str = "test";
    const UNNEEDED: [&str; 2] = ["rps", "avg_latency_ms"];

    let is_heading = |line: &str| has_text(line, UNNEEDED[1]);
    let mut lines = data_lines(text);
    let mut above_or_heading = |(number, line): &(usize, &str)| {
        if !is_heading(line) {
            ignored.add(line, *number);
        }
        is_heading(line)
    };
    let (first, heading) = lines
        .find(&mut above_or_heading)
        .ok_or(FormatError::NoLatencies)?;
    let separator = (*b";\t|")
        .into_iter()
        .find(|sign| heading.as_bytes().contains(sign));
    let mut format = csv::ReaderBuilder::new();
    format
        .has_headers(false)
        .delimiter(separator.unwrap_or(b','));
    let cells = |line: &str| -> Vec<String> {
        let record = format
            .from_reader(line.as_bytes())
            .into_records()
            .flatten()
            .next();
        let cells = record.iter().flatten();
        cells
            .map(|cell| cell.trim_matches([' ', '\u{a0}', '"']).to_owned())
            .collect()
    };

    let headings = cells(&heading.to_ascii_lowercase());
    let column = |name: &'static str| {
        let index = headings.iter().position(|heading| heading == name);
        index.ok_or(FormatError::MissingColumn(first, name))
    };
    let mut defined = UNNEEDED.into_iter().flat_map(column).collect::<Vec<_>>();
    for name in QUANTILES.map(|(_, name)| name).into_iter().chain([NAME]) {
        defined.push(column(name)?);
    }
    for (index, heading) in headings.iter().enumerate() {
        if !defined.contains(&index) && !heading.is_empty() {
            ignored.add(heading, first);
        }
    }

    let mut series = Vec::new();
    for (number, line) in lines.filter(|(_, line)| !is_heading(line)) {
        let cells = cells(line);
        match cells.iter().filter(|cell| !cell.is_empty()).count() {
            0 => continue,
            1 => {
                ignored.add(line, number);
                continue;
            }
            _ => check_width((first, headings.len()), number, cells.len())?,
        }
        let mut quantiles = Vec::new();
        for (share, name) in QUANTILES {
            quantiles.push((share, parse_amount(&cells[column(name)?], number)?));
        }
        let name = &cells[column(NAME)?];
        series.push(LatencySeries::from_quantiles(name, Some(Ms), &quantiles)?);
    }
    Ok(series)
}

/// Reads a table with a column for each kind of request and a row for each quantile. A column of
/// zeros has no measurements and is skipped.
pub(super) fn read_proxy_histograms(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    const TITLE: &str = "proxy histograms";

    let text = text.to_ascii_lowercase();
    let mut lines = data_lines(&text);
    for (number, line) in lines.by_ref() {
        if line != TITLE {
            ignored.add(line, number);
        }
        if line.contains(TITLE) {
            break;
        }
    }
    let (first, heading) = lines.next().ok_or(FormatError::NoLatencies)?;
    let names = heading
        .strip_prefix("percentile")
        .and_then(|rest| rest.strip_suffix("latency"));
    let names = names.ok_or_else(|| FormatError::unknown_text(heading, first))?;
    let names: Vec<&str> = names.split("latency").collect();

    let mut rows: Vec<(f64, Vec<f64>)> = Vec::new();
    for (number, line) in lines {
        let mut words = line.split_whitespace();
        let label = words.next().unwrap_or_default();
        let share = match (label, label.strip_suffix('%')) {
            ("min", _) => 0.0,
            ("max", _) => 1.0,
            (_, Some(percent)) => parse_amount(percent, number)? / 100.0,
            _ if line.contains(TITLE) => return Err(FormatError::SecondTable(number)),
            _ if line.split_whitespace().all(|word| word == "(micros)") => continue,
            _ if rows.is_empty() || words.any(is_number) => {
                return Err(FormatError::unknown_text(line, number));
            }
            _ => {
                ignored.add(line, number);
                continue;
            }
        };
        let values = words.map(|word| parse_amount(word, number));
        let values: Vec<f64> = values.collect::<Result<_, _>>()?;
        check_width((first, names.len() + 1), number, values.len() + 1)?;
        rows.push((share, values));
    }
    rows.shared_sort_by(|(one, _), (other, _)| one.total_cmp(other));

    let mut series = Vec::new();
    for (column, name) in names.iter().enumerate() {
        let quantiles: Vec<(f64, f64)> = rows
            .iter()
            .map(|(share, values)| (*share, values[column]))
            .collect();
        if quantiles.iter().any(|(_, value)| *value > 0.0) {
            let name = name.split_whitespace().collect::<Vec<_>>().join("-");
            series.push(LatencySeries::from_quantiles(&name, Some(Us), &quantiles)?);
        }
    }
    Ok(series)
}
