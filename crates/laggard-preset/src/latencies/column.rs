//! Reads a plain column of numbers, as a person or a spreadsheet writes it.

use super::{
    FormatError, IgnoredText, parse_unit,
    series::{LatencySeries, ReadResult, buckets_of_values, filled_lines, is_number, parse_amount},
};
use crate::file::LatencyUnit;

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

pub(super) fn read_numbers(text: &str, ignored: &mut IgnoredText) -> ReadResult {
    let mut cells = cells(text).peekable();
    let headings: Vec<_> = std::iter::from_fn(|| cells.next_if(|(_, it)| is_heading(it))).collect();
    let unit = headings
        .iter()
        .rev()
        .find_map(|(_, it)| unit_in_brackets(it));
    for (line, heading) in &headings {
        // Any other line may be a measurement that has failed.
        let is_plain = headings.len() == 1 && !heading.split_whitespace().any(is_number);
        if !is_plain && (unit.is_none() || unit_in_brackets(heading) != unit) {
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
    let (_, symbol) = heading.strip_suffix([')', ']'])?.rsplit_once(['(', '['])?;
    parse_unit(symbol.trim()).ok()
}
