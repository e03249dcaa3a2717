//! Splits the text of a class list into rows of the same length. No cell with a text is dropped.

use csv::ReaderBuilder;

use super::TableError;

/// The separators that Moodle offers. Canvas uses the last two. A tie goes to the later one.
const DELIMITERS: [u8; 4] = *b":\t;,";
/// A last row that is added for the reader. A quotation mark that is never closed swallows it.
const END: &str = "end";
/// The number of rows that decide on the separator.
const SAMPLED_ROWS: usize = 8;

pub(super) struct Cells {
    /// The headings and at least one more row, without the blank rows.
    pub(super) rows: Vec<Vec<String>>,
    /// The number of each row in the file, from 1.
    pub(super) numbers: Vec<usize>,
    pub(super) delimiter: u8,
}

impl Cells {
    pub(super) fn parse(text: &str) -> Result<Self, TableError> {
        let text = format!("{text}\n{END}");
        let widths_with = |delimiter: &u8| {
            let rows = records(&text, *delimiter).take(SAMPLED_ROWS);
            let widths: Vec<usize> = rows.map(|(_, row)| row.len()).collect();
            // A colon may be in any text, so it separates only if the rows below have it too.
            let rows_with_it = widths.iter().filter(|width| **width > 1).count();
            if *delimiter == b':' && rows_with_it + 1 < widths.len() {
                return (0, 0);
            }
            // Below a title, only the later rows show the separator.
            (widths[0], rows_with_it)
        };
        let delimiter = DELIMITERS.into_iter().max_by_key(widths_with);
        let delimiter = delimiter.unwrap_or(b',');
        let (mut numbers, mut rows): (Vec<_>, Vec<_>) = records(&text, delimiter).unzip();
        if let (Some(number), Some(last)) = (numbers.pop(), rows.pop())
            && last != [END]
        {
            return Err(TableError::OpenQuote { number });
        }
        let [headings, _, ..] = &rows[..] else {
            return Err(TableError::NoStudents);
        };
        let wider = rows.iter().filter(|row| !are_blank(&row[1..])).count();
        if are_blank(&headings[1..]) && 2 * wider >= rows.len() {
            return Err(TableError::Title { number: numbers[0] });
        }

        let mut columns = headings.iter().zip(&rows[1]);
        if columns.any(|(heading, cell)| is_address(heading) && is_address(cell)) {
            return Err(TableError::NoHeadings { number: numbers[0] });
        }

        let width = headings.len();
        for (&number, row) in numbers.iter().zip(&mut rows) {
            if !are_blank(row.get(width..).unwrap_or_default()) {
                return Err(TableError::LongRow { number });
            }
            row.resize(width, String::new());
        }
        Ok(Self {
            rows,
            numbers,
            delimiter,
        })
    }
}

/// Returns the rows that are not blank, with their numbers.
fn records(text: &str, delimiter: u8) -> impl Iterator<Item = (usize, Vec<String>)> {
    let reader = ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .from_reader(text.as_bytes());
    let rows = reader.into_records().map(|record| {
        let record = record.expect("a flexible reader accepts any UTF-8 text");
        record.iter().map(str::to_owned).collect::<Vec<_>>()
    });
    (1..).zip(rows).filter(|(_, row)| !are_blank(row))
}

fn is_address(cell: &str) -> bool {
    let parts = cell.trim().split_once('@');
    parts.is_some_and(|(user, host)| !user.is_empty() && !user.contains(' ') && host.contains('.'))
}

fn are_blank(cells: &[String]) -> bool {
    cells.iter().all(|cell| cell.trim().is_empty())
}
