//! Reads a table with a heading, and a row for each operation.
//!
//! ```text
//! | Process | Operation | Result | Start | End   |
//! | P1      | write(8)  | ok     | 0 ms  | 20 ms |
//! | P2      | read()    | 8      | 6 ms  | 9 ms  |
//! ```

mod grid;

use std::ops::Range;

use laggard_history::models::{Access, Interval};
use laggard_sim::{SharedSort as _, scenario::limits::MAX_NAME_LENGTH};

use super::{
    cursor::{Cursor, plain},
    error::{Mistake, ReadError, ReadResult},
    note::Note,
    operation::{ACKNOWLEDGEMENTS, Operation, access_of, name, operation, result},
    rows::{Document, Row, Time, row_ranges},
};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Column {
    Operation,
    Process,
    Key,
    Start,
    End,
    /// One moment, or an interval in one cell.
    Time,
    Result,
    /// A name or a number of the operation, which is ignored.
    Name,
}

/// Each column takes the first of its headings that no earlier column has taken.
const HEADINGS: [(Column, &str); 8] = [
    (
        Column::Operation,
        "operation op action event type call request invocation",
    ),
    (Column::Process, "process client thread node processor proc"),
    (Column::Key, "key object register variable"),
    (
        Column::Start,
        "start begin from invoked invoke invocation called call sent request",
    ),
    (
        Column::End,
        "end finish to completed completion response returned return",
    ),
    (Column::Time, "time interval"),
    (
        Column::Result,
        "result value returns returned return response output",
    ),
    (Column::Name, "id no name label op step"),
];
/// The units of time, in nanoseconds.
const UNITS: [(&str, u64); 4] = [("ns", 1), ("us", 1_000), ("ms", 1_000_000), ("s", BILLION)];
const BILLION: u64 = 1_000_000_000;
/// What is left of a border or of an empty cell.
const BORDER_SIGNS: &str = " |-:+=`,;┌┬┐┼└┴┘";

struct Table<'a> {
    text: &'a str,
    delimiter: Delimiter,
    /// The role of each column, and the unit that its heading names.
    columns: Vec<(Column, Option<u64>)>,
}

#[derive(Clone, Copy)]
enum Delimiter {
    Sign(char),
    /// Two or more spaces.
    Gap,
}

/// A time in billionths of a second, or of the table's own unit.
#[derive(Clone, Copy)]
struct Moment {
    billionths: u64,
    unit: Option<u64>,
}

struct Entry {
    label: Option<String>,
    operation: Operation,
    times: Option<[Moment; 2]>,
}

/// Returns `None` unless `text` begins with a heading that has a column of operations, or is a whole
/// [`grid`].
pub(super) fn read(text: &str) -> Option<ReadResult<Document>> {
    let mut document = Document::default();
    let mut rows = Vec::new();
    let mut time_row = None;
    for range in row_ranges(text) {
        if Cursor::new(text, range.clone()).eat(&["time: columns"]) {
            time_row = Some(range);
            continue;
        }
        let is_initial = document
            .read_initial_row(Cursor::new(text, range.clone()))
            .ok()?;
        if !is_initial && !is_blank(&text[range.clone()]) {
            rows.push(range);
        }
    }
    let (heading, others) = rows.split_first()?;
    let mut table = Table {
        text,
        delimiter: Delimiter::of(&text[heading.clone()]),
        columns: Vec::new(),
    };
    let mut headings = table.delimiter.cells(text, heading.clone());
    while headings.pop_if(|cell| Range::is_empty(cell)).is_some() {}
    let roles = roles(text, &headings);
    // A first line without a border or a gap is more likely a caption than a heading.
    if headings.len() < 2 && matches!(table.delimiter, Delimiter::Gap) {
        return None;
    }
    let read = if roles.contains(&Some(Column::Operation)) {
        unknown_heading(text, &headings)
            .map_or(Ok(()), Err)
            .and_then(|()| table.read_heading(&headings, &roles, &mut document.notes))
            .and_then(|()| table.read_rows(others, document))
    } else {
        let cells = rows
            .iter()
            .map(|row| table.delimiter.cells(text, row.clone()));
        match grid::rows(text, &cells.collect::<Vec<_>>(), &mut document.notes) {
            Some(rows) => Ok(Document { rows, ..document }),
            // Two known headings show that this is a table, whose operations have another heading.
            None if roles.iter().flatten().count() > 1 => Err(unknown_heading(text, &headings)?),
            None => return None,
        }
    };
    Some(time_row.map_or(read, |row| Err(Mistake::ColumnsInTable.at(row))))
}

/// Returns an error at the first heading that no column can have. It comes before other errors,
/// because it may be the reason why a column seems to be missing.
fn unknown_heading(text: &str, headings: &[Range<usize>]) -> Option<ReadError> {
    let is_known = |word: String| {
        let mut names = HEADINGS.iter().flat_map(|(_, names)| names.split(' '));
        names.any(|name| name == word)
    };
    let mut cells = headings.iter().cloned();
    let unknown = cells.find(|cell| !main_word(&text[cell.clone()]).is_some_and(is_known))?;
    Some(Mistake::UnknownColumn.at(unknown))
}

fn is_blank(text: &str) -> bool {
    text.chars().all(|c| BORDER_SIGNS.contains(plain(c)))
}

fn heading_words(heading: &str) -> Vec<String> {
    let words = heading.split(|c: char| !c.is_alphanumeric());
    words
        .filter(|word| !word.is_empty())
        .map(str::to_lowercase)
        .collect()
}

fn unit_named(name: &str) -> Option<u64> {
    let (_, unit) = UNITS.iter().find(|(known, _)| *known == name)?;
    Some(*unit)
}

/// Returns the word that says what a column has, such as "start" for `Start time (ms)`.
fn main_word(heading: &str) -> Option<String> {
    let mut words = heading_words(heading);
    words.retain(|word| unit_named(word).is_none() && word != "at" && word != "t");
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words[..] {
        [] if heading.trim() == "#" => Some("no"),
        [] if heading.trim().eq_ignore_ascii_case("t") => Some("time"),
        ["op" | "operation", "id"] => Some("id"),
        ["return" | "returned", "value"] | ["value", "returned"] => Some("value"),
        [word] | [word, "time"] | ["time", word] | [word @ ("process" | "client"), "id"] => {
            Some(word)
        }
        _ => None,
    }
    .map(str::to_owned)
}

fn roles(text: &str, headings: &[Range<usize>]) -> Vec<Option<Column>> {
    let mut words: Vec<_> = headings
        .iter()
        .map(|cell| main_word(&text[cell.clone()]))
        .collect();
    let mut roles = vec![None; headings.len()];
    for (column, names) in HEADINGS {
        if column == Column::End && !roles.contains(&Some(Column::Start)) {
            continue;
        }
        let place = |name| words.iter().position(|word| word.as_deref() == Some(name));
        if let Some(index) = names.split(' ').find_map(place) {
            words[index] = None;
            roles[index] = Some(column);
        }
    }
    roles
}

impl Delimiter {
    fn of(heading: &str) -> Self {
        let sign = ['|', '│', '\t']
            .into_iter()
            .find(|sign| heading.contains(*sign));
        // A spreadsheet saves a table with these, but they also separate the operations of a row.
        let is_saved_with = |sign: &char| {
            let cells = Self::Sign(*sign).cells(heading, 0..heading.len());
            cells.len() > 1 && roles(heading, &cells).contains(&Some(Column::Operation))
        };
        sign.or_else(|| [';', ','].into_iter().find(is_saved_with))
            .map_or(Self::Gap, Self::Sign)
    }

    /// Returns the bytes of each cell. A border at either end of the row begins no cell.
    fn cells(self, text: &str, row: Range<usize>) -> Vec<Range<usize>> {
        let line = &text[row];
        let mut is_quoted = false;
        let parts: Vec<&str> = match self {
            Self::Sign(sign) => {
                let ends_cell = |c| {
                    is_quoted ^= c == '"';
                    c == sign && !is_quoted
                };
                line.split(ends_cell).collect()
            }
            Self::Gap => line.split("  ").collect(),
        };
        let mut cells = Vec::new();
        for cell in parts {
            let content = cell.trim_matches(|c| " `*".contains(plain(c)));
            let unquoted = content
                .strip_prefix('"')
                .and_then(|it| it.strip_suffix('"'));
            cells.extend(
                text.substr_range(unquoted.unwrap_or(content))
                    .map(Range::from),
            );
        }
        match self {
            Self::Gap => cells.retain(|cell| !cell.is_empty()),
            Self::Sign('\t' | ';' | ',') => {}
            Self::Sign(_) => {
                cells.pop_if(|cell| Range::is_empty(cell));
                if cells.first().is_some_and(Range::is_empty) {
                    cells.remove(0);
                }
            }
        }
        cells
    }
}

impl Table<'_> {
    fn read_heading(
        &mut self,
        headings: &[Range<usize>],
        roles: &[Option<Column>],
        notes: &mut Vec<Note>,
    ) -> ReadResult<()> {
        let has = |column| roles.contains(&Some(column));
        for (cell, role) in headings.iter().zip(roles) {
            let heading = &self.text[cell.clone()];
            let words = heading_words(heading);
            let column = match *role {
                Some(Column::Start) if !has(Column::End) => {
                    return Err(Mistake::HalfInterval.at(cell.clone()));
                }
                Some(Column::Time) if has(Column::Start) => None,
                other => other,
            };
            let column = column.ok_or_else(|| Mistake::UnknownColumn.at(cell.clone()))?;
            if column == Column::Name {
                notes.push(Note::IgnoredColumn(heading.to_owned()));
            }
            if column == Column::End && matches!(&words[..], [word] if word.starts_with("re")) {
                notes.push(Note::ColumnIsEnd(heading.to_owned()));
            }
            self.columns
                .push((column, words.iter().find_map(|word| unit_named(word))));
        }
        if !has(Column::Process) {
            notes.push(Note::NoProcesses);
        }
        Ok(())
    }

    fn read_rows(&self, rows: &[Range<usize>], mut document: Document) -> ReadResult<Document> {
        let entries = rows.iter().map(|row| self.entry(row.clone()));
        let mut entries = entries.collect::<ReadResult<Vec<_>>>()?;
        let moments = || entries.iter().filter_map(|entry| entry.times).flatten();
        let smallest_unit = moments().filter_map(|moment| moment.unit).min();
        let lacks_unit = |moment: &Moment| moment.unit.is_none() && moment.billionths > 0;
        let unitless = entries
            .iter()
            .find(|entry| entry.times.iter().flatten().any(lacks_unit));
        if let Some(entry) = unitless
            && smallest_unit.is_some()
        {
            return Err(Mistake::NoUnit.at(entry.operation.range.clone()));
        }
        // Whole numbers stay as they were written.
        let mut step = smallest_unit.unwrap_or(BILLION);
        while moments().any(|moment| moment.billionths % step != 0) {
            step /= 10;
        }

        entries.shared_sort_by_key(|entry| entry.times.map(|[start, _]| start.billionths));
        for Entry {
            label,
            operation,
            times,
        } in entries
        {
            let times = times.map(|times| times.map(|moment| moment.billionths / step));
            if times.is_some_and(|[start, end]| end < start) {
                return Err(Mistake::BackwardInterval.at(operation.range));
            }
            let time = times.map(|[start, end]| Time::Numbers(Interval { start, end }));
            document.rows.push(Row::single(label, operation, time));
        }
        Ok(document)
    }

    fn entry(&self, row: Range<usize>) -> ReadResult<Entry> {
        let mut cells = self.delimiter.cells(self.text, row.clone());
        // A spreadsheet may add empty columns.
        while cells.len() > self.columns.len() && cells.pop_if(|it| Range::is_empty(it)).is_some() {
        }
        if cells.len() != self.columns.len() {
            return Err(Mistake::CellCount(self.columns.len()).at(row));
        }
        let cell = |wanted| {
            let index = self
                .columns
                .iter()
                .position(|(column, _)| *column == wanted)?;
            Some((cells[index].clone(), self.columns[index].1))
        };
        let (range, _) = cell(Column::Operation).expect("a table has a column of operations");
        let mut operation = self.operation(range, cell(Column::Key).map(|(range, _)| range))?;
        if let Some((range, _)) = cell(Column::Result) {
            self.add_result(&mut operation, range)?;
        }

        let times = match (
            cell(Column::Start).zip(cell(Column::End)),
            cell(Column::Time),
        ) {
            (Some(((start, start_unit), (end, end_unit))), _) => Some([
                self.whole(start, "a time", |cursor| moment(cursor, start_unit))?,
                self.whole(end, "a time", |cursor| moment(cursor, end_unit))?,
            ]),
            (None, Some((range, unit))) => {
                Some(self.whole(range, "a time", |cursor| interval(cursor, unit))?)
            }
            (None, None) => None,
        };
        let label = cell(Column::Process).map(|(range, _)| self.whole(range, "a process", label));
        Ok(Entry {
            label: label.transpose()?,
            operation,
            times,
        })
    }

    /// Reads an operation, which may be only a verb, and adds the key from its own cell.
    fn operation(&self, range: Range<usize>, key: Option<Range<usize>>) -> ReadResult<Operation> {
        let verb = &self.text[range.clone()];
        let mut read = match access_of(verb) {
            Some(access) => Operation {
                access,
                subscript: String::new(),
                key: None,
                value: None,
                spelling: verb.to_owned(),
                range,
            },
            None => self.whole(range, "one read or write", |cursor| operation(cursor).ok())?,
        };
        if let Some(range) = key {
            let is_same = |key: &String| read.key.as_ref().is_none_or(|own| own == key);
            let key = self.whole(range, "the key of this operation", |cursor| {
                name(cursor).filter(is_same)
            })?;
            if read.key.is_none() {
                read.spelling = format!("{} {key}", read.spelling);
                read.key = Some(key);
            }
        }
        Ok(read)
    }

    fn add_result(&self, operation: &mut Operation, range: Range<usize>) -> ReadResult<()> {
        let cell = &self.text[range.clone()];
        let is_acknowledged = ACKNOWLEDGEMENTS.contains(&cell.to_lowercase().as_str());
        if is_blank(cell) || (is_acknowledged && operation.access == Access::Write) {
            return Ok(());
        }
        let is_same = |value: &String| operation.value.as_ref().is_none_or(|own| own == value);
        let value = self.whole(range, "the value of this operation", |cursor| {
            result(cursor).filter(is_same)
        })?;
        if operation.value.is_none() {
            operation.complete(value);
        }
        Ok(())
    }

    /// Fails unless `read` finds `what` in a cell, and nothing else is left.
    fn whole<T>(
        &self,
        cell: Range<usize>,
        what: &'static str,
        read: impl FnOnce(&mut Cursor<'_>) -> Option<T>,
    ) -> ReadResult<T> {
        let mut cursor = Cursor::new(self.text, cell.clone());
        if let Some(found) = read(&mut cursor)
            && cursor.is_at_end()
        {
            return Ok(found);
        }
        Err(Mistake::MalformedCell(what).at(cell))
    }
}

fn label(cursor: &mut Cursor<'_>) -> Option<String> {
    let start = cursor.offset;
    cursor.take_while(|c| c.is_alphanumeric() || " _-.".contains(c));
    let label = cursor.spelling_from(start);
    if !label.starts_with(char::is_alphanumeric) || label.chars().count() > MAX_NAME_LENGTH {
        return None;
    }
    Some(if label.chars().all(char::is_numeric) {
        format!("P{label}")
    } else {
        label
    })
}

/// Reads `5`, `2-5` or `[2, 5]`.
fn interval(cursor: &mut Cursor<'_>, unit: Option<u64>) -> Option<[Moment; 2]> {
    let is_bracketed = cursor.eat(&["["]);
    let start = moment(cursor, unit)?;
    let end = if cursor.eat(&[",", "-", "..", "to"]) {
        moment(cursor, unit)?
    } else {
        start
    };
    (!is_bracketed || cursor.eat(&["]"])).then_some([start, end])
}

/// Reads `20`, `0.5 s` or `t3`. A time without a unit has that of its column.
fn moment(cursor: &mut Cursor<'_>, unit: Option<u64>) -> Option<Moment> {
    cursor.eat(&["t=", "t_", "t"]);
    cursor.skip_spaces();
    let whole = cursor.take_while(|c| c.is_ascii_digit());
    let fraction = cursor.attempt(|ahead| {
        ahead.take_if(|c| c == '.')?;
        Some(ahead.take_while(|c| c.is_ascii_digit())).filter(|digits| !digits.is_empty())
    });
    let fraction = fraction.unwrap_or_default();
    let own = UNITS.iter().find(|(name, _)| cursor.eat(&[name]));
    let unit = own.map(|(_, unit)| *unit).or(unit);
    let divisor = 10_u64.checked_pow(fraction.len().try_into().ok()?)?;
    let digits: u64 = (whole + &fraction).parse().ok()?;
    let scaled = digits.checked_mul(unit.unwrap_or(BILLION))?;
    scaled.is_multiple_of(divisor).then_some(Moment {
        billionths: scaled / divisor,
        unit,
    })
}
