//! Reads a plain column of numbers, as a person or a spreadsheet writes it.

use super::{
    FormatError, IgnoredText, parse_unit,
    series::{LatencySeries, ReadResult, buckets_of_values, filled_lines, is_number, parse_amount},
};
use crate::file::LatencyUnit;

/// The name of the format.
pub(super) const NAME: &str = "one number a line";
/// The lines that may stand above the numbers: a title, and a heading.
const MAX_HEADINGS: usize = 3;

/// Returns true if a number, or a spreadsheet's error, follows the headings.
pub(super) fn is_column(text: &str) -> bool {
    let first = cells(text)
        .take(MAX_HEADINGS + 1)
        .find(|(_, cell)| !is_heading(cell));
    first.is_some_and(|(_, cell)| {
        cell.trim_start_matches(['+', '-', '.'])
            .starts_with(|c: char| c.is_numeric() || c == '#')
    })
}

/// Returns an error if the text begins like a table with several columns.
pub(super) fn several_columns(text: &str) -> Option<FormatError> {
    let rows: Vec<_> = cells(text).take(MAX_HEADINGS + 2).collect();
    rows.array_windows().find_map(|[(_, above), (line, row)]| {
        ['\t', ';', ','].into_iter().find_map(|separator| {
            let fields = |row: &str| -> Vec<bool> {
                let fields = row.split(separator);
                fields
                    .map(|it| is_number(it.trim_matches([' ', '"'])))
                    .collect()
            };
            let (above, numbers) = (fields(above), fields(row));
            // Without a heading, a comma may belong to a number.
            let is_table = numbers.len() > 1
                && numbers.len() == above.len()
                && numbers.contains(&true)
                && (separator != ',' || above.contains(&false));
            is_table.then_some(FormatError::SeveralColumns {
                line: *line,
                columns: numbers.len(),
            })
        })
    })
}

pub(super) fn read_numbers(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    let mut cells = cells(text).peekable();
    let headings: Vec<_> = std::iter::from_fn(|| cells.next_if(|(_, it)| is_heading(it))).collect();
    // A title of several words may end in one that only looks like a unit, so it needs brackets.
    let mut upwards = headings.iter().rev().enumerate();
    let unit = upwards.find_map(|(height, (_, heading))| {
        if height > 0 && heading.contains(' ') {
            unit_in_brackets(heading)
        } else {
            unit_at_end(heading)
        }
    });
    for (line, heading) in &headings {
        // Any other line may be a measurement that has failed.
        let is_plain = headings.len() == 1 && !heading.split_whitespace().any(is_number);
        if !is_plain && (unit.is_none() || unit_at_end(heading) != unit) {
            ignored.add(heading, *line);
        }
    }
    let mut values = Vec::new();
    // The unit after the first number, which all others must have too.
    let mut suffix = None;
    for (line, cell) in cells {
        let number = cell.trim_end_matches(char::is_alphabetic);
        let own = parse_unit(&cell[number.len()..]).ok();
        let value = parse_amount(
            if own.is_some() {
                number.trim_end()
            } else {
                cell
            },
            line,
        )?;
        if *suffix.get_or_insert(own) != own || own.zip(unit).is_some_and(|(own, all)| own != all) {
            return Err(FormatError::MixedUnits(line));
        }
        values.push(value);
    }
    let unit = unit.or(suffix.flatten());
    let series = LatencySeries::from_buckets("", unit, buckets_of_values(values))?;
    Ok(vec![series])
}

/// Returns the cells that are not empty, with their line numbers. A spreadsheet may add quotes, and
/// the separators of empty columns.
fn cells(text: &str) -> impl Iterator<Item = (usize, &str)> {
    let is_padding = |c: char| c.is_whitespace() || c == '"';
    filled_lines(text)
        .map(move |(line, row)| {
            let cell = row.trim_end_matches(|c| is_padding(c) || c == ',' || c == ';');
            (line, cell.trim_start_matches(is_padding))
        })
        .filter(|(_, cell)| !cell.is_empty() && !is_comment(cell))
}

/// A spreadsheet's errors, such as `#N/A`, `#DIV/0!` and `#####`, are no comments.
fn is_comment(cell: &str) -> bool {
    let is_error = cell == "#N/A" || cell.ends_with(['!', '?']) && !cell.contains(' ');
    let is_too_wide = cell.len() >= 3 && cell.bytes().all(|byte| byte == b'#');
    cell.starts_with('#') && !is_error && !is_too_wide
}

fn is_heading(cell: &str) -> bool {
    cell.starts_with(char::is_alphabetic)
}

/// Returns the unit of a heading such as `latency (ms)`.
fn unit_in_brackets(heading: &str) -> Option<LatencyUnit> {
    let (_, word) = heading.strip_suffix([')', ']'])?.rsplit_once(['(', '['])?;
    unit_called(word.trim())
}

/// Returns the unit of a heading such as `latency (ms)`, `latency_ms`, `latencyMs` or `time in seconds`.
fn unit_at_end(heading: &str) -> Option<LatencyUnit> {
    if heading.ends_with([')', ']']) {
        return unit_in_brackets(heading);
    }
    let mut before = heading.trim_end_matches(char::is_alphabetic);
    if heading.ends_with(char::is_lowercase)
        && let Some(capital) = heading.rfind(char::is_uppercase)
    {
        before = &heading[..capital.max(before.len())];
    }
    let word = &heading[before.len()..];
    let unit = unit_called(word)?;
    let lower_case = before.to_lowercase();
    let is_rate = lower_case
        .trim_end_matches([' ', '_', '-'])
        .ends_with("per")
        || before.ends_with('/') && unit == LatencyUnit::S;
    let is_country = word == "US" && before.contains(char::is_lowercase);
    (!is_rate && !is_country && !before.ends_with(['\'', '’'])).then_some(unit)
}

/// Returns the unit with this symbol or name.
fn unit_called(word: &str) -> Option<LatencyUnit> {
    parse_unit(word)
        .ok()
        .or_else(|| match word.to_lowercase().trim_end_matches('s') {
            "nsec" | "nano" | "nanosecond" => Some(LatencyUnit::Ns),
            "usec" | "micro" | "microsecond" => Some(LatencyUnit::Us),
            "msec" | "milli" | "millisecond" => Some(LatencyUnit::Ms),
            "sec" | "second" => Some(LatencyUnit::S),
            _ => None,
        })
}
