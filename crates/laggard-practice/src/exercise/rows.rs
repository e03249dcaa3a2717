//! Splits the text of a history into rows, and reads their labels, times and settings.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use laggard_history::models::{Access, Interval};
use laggard_sim::scenario::limits::MAX_NAME_LENGTH;

use super::{
    cursor::{Cursor, plain},
    error::{Mistake, ReadResult},
    note::Note,
    operation::{ASKED, Operation, head, is_in_name, name, operation, result, value},
};

/// Slides and word processors also end lines with the less usual of these.
const LINE_BREAKS: [char; 7] = [
    '\n', '\r', '\u{b}', '\u{c}', '\u{85}', '\u{2028}', '\u{2029}',
];
/// Punctuation, the parts of arrows, and the marks that Markdown puts around quoted text.
const SEPARATORS: &str = " ,;.…·•_->→⟶►▶`";
/// The words that begin a row of initial values.
pub(super) const INITIAL_WORDS: [&str; 3] = ["initial", "initially", "init"];
/// The words that show that a label begins, even within a line or without a colon.
pub(super) const PROCESS_WORDS: [&str; 9] = [
    "p",
    "c",
    "t",
    "process",
    "processor",
    "client",
    "peer",
    "node",
    "thread",
];

/// Everything that the text says, before its rows are compared.
#[derive(Default)]
pub(super) struct Document {
    pub(super) rows: Vec<Row>,
    /// The initial value of each key, and under `None` that of all other keys.
    pub(super) initial: BTreeMap<Option<String>, String>,
    pub(super) are_columns_times: bool,
    /// The number of rows that the text gives no label. They come before all other rows.
    pub(super) unlabelled_rows: usize,
    pub(super) notes: Vec<Note>,
}

pub(super) struct Row {
    /// The offset from which columns count.
    pub(super) start: usize,
    pub(super) label: Option<String>,
    pub(super) operations: Vec<(Operation, Option<Time>)>,
}

pub(super) enum Time {
    /// The bytes of a bar, including both ends.
    Bar(Range<usize>),
    Numbers(Interval),
}

impl Row {
    /// Returns the row of a single operation, whose columns mean nothing.
    pub(super) fn single(label: Option<String>, operation: Operation, time: Option<Time>) -> Self {
        Self {
            start: operation.range.start,
            label,
            operations: vec![(operation, time)],
        }
    }
}

/// Returns the bytes of each row of `text`, without comments.
pub(super) fn row_ranges(text: &str) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    let mut line_start = 0;
    for line in text.split_inclusive(LINE_BREAKS) {
        // A table may have `#` as the heading of a column.
        let is_cell = |at: usize| {
            line[..at].trim_end().ends_with('|') && line[at + 1..].trim_start().starts_with('|')
        };
        let mut rest = line.trim_end_matches(LINE_BREAKS);
        let mut start = line_start;
        loop {
            let offset = start - line_start;
            let comment = rest.match_indices('#').find(|(at, _)| {
                // In `C#`, the sign belongs to the value.
                !is_cell(offset + at) && !rest[..*at].ends_with(char::is_alphabetic)
            });
            let (content, comment) = rest.split_at(comment.map_or(rest.len(), |(at, _)| at));
            let mut row_start = start;
            for row in content.split('/') {
                ranges.push(row_start..row_start + row.len());
                row_start += row.len() + 1;
            }
            // A comment after a row ends with that row, so that it cannot swallow the next one.
            match comment.split_once(" / ") {
                Some((_, next)) if !content.trim().is_empty() => {
                    start += rest.len() - next.len();
                    rest = next;
                }
                _ => break,
            }
        }
        line_start += line.len();
    }
    ranges
}

impl Document {
    /// Reads a text that has a row for each process.
    pub(super) fn of_rows(text: &str) -> ReadResult<Self> {
        let mut document = Self::default();
        for range in row_ranges(text) {
            let cursor = Cursor::new(text, range);
            if !document.read_initial_row(cursor)? && !cursor.is_at(time_axis) {
                document.read_row(cursor)?;
            }
        }
        Ok(document)
    }

    pub(super) fn operations(&self) -> impl Iterator<Item = &(Operation, Option<Time>)> {
        self.rows.iter().flat_map(|row| &row.operations)
    }

    /// Returns false if this is not a row of initial values.
    pub(super) fn read_initial_row(&mut self, mut cursor: Cursor<'_>) -> ReadResult<bool> {
        let is_initial = cursor.eat(&INITIAL_WORDS);
        if is_initial {
            self.read_initial(cursor)?;
        }
        Ok(is_initial)
    }

    fn read_row(&mut self, mut cursor: Cursor<'_>) -> ReadResult<()> {
        if cursor.eat(&["time:", "time :"]) {
            self.are_columns_times = cursor.eat(&["columns"]);
            skip_separators(&mut cursor);
            if !self.are_columns_times || cursor.peek().is_some() {
                return Err(Mistake::MalformedTime.at(cursor.next_word()));
            }
        }
        let mut start = cursor.offset;
        skip_separators(&mut cursor);
        // Text from a PDF may have lost its line breaks, so a further label begins another row.
        let mut labels = BTreeSet::new();
        while cursor.peek().is_some() {
            let place = cursor.next_word();
            let row = row(&mut cursor, start)?;
            if let Some(label) = &row.label
                && !labels.insert(label_identity(label))
            {
                return Err(Mistake::LabelTwice(label.clone()).at(place));
            }
            self.rows.push(row);
            start = cursor.offset;
        }
        Ok(())
    }

    /// Reads `0`, `x=5, y=0` or `x=y=0`.
    fn read_initial(&mut self, mut cursor: Cursor<'_>) -> ReadResult<()> {
        cursor.eat(&["values", "value", "state"]);
        cursor.eat(&[":", ","]);
        loop {
            let place = cursor.next_word();
            let mut keys = Vec::new();
            while let Some(key) = cursor.attempt(assigned_key) {
                keys.push(Some(key));
            }
            let found = cursor.attempt(value).filter(|found| found != ASKED);
            cursor.eat(&[",", ";", "."]);
            cursor.eat(&["and"]);
            cursor.skip_spaces();
            let is_last = cursor.peek().is_none();
            let found = match found {
                Some(found) if !keys.is_empty() => found,
                Some(found) if is_last && self.initial.is_empty() => {
                    keys.push(None);
                    found
                }
                _ => return Err(Mistake::MalformedInitial.at(place)),
            };
            for key in keys {
                if *self.initial.entry(key).or_insert_with(|| found.clone()) != found {
                    return Err(Mistake::SecondInitial.at(place));
                }
            }
            if is_last {
                return Ok(());
            }
        }
    }
}

/// Returns what the spellings of one label have in common, such as `P1` for `P₁`, `P_1` and `P 1`.
/// Numbers stay apart, because `10.0.1.11` is not `10.0.11.1`.
pub(super) fn label_identity(label: &str) -> String {
    let label: String = label.chars().map(plain).collect();
    let mut identity = String::new();
    for part in label.split(|c: char| !c.is_alphanumeric()) {
        if identity.ends_with(char::is_numeric) && part.starts_with(char::is_numeric) {
            identity.push('.');
        }
        identity += part;
    }
    identity
}

/// Reads a whole row such as `time ---->`, which says only that rows go from left to right.
fn time_axis(cursor: &mut Cursor<'_>) -> Option<()> {
    skip_separators(cursor);
    let has_name = cursor.eat(&["time:", "time"]);
    skip_separators(cursor);
    (has_name && cursor.is_at_end()).then_some(())
}

pub(super) fn assigned_key(cursor: &mut Cursor<'_>) -> Option<String> {
    let key = name(cursor)?;
    cursor.eat(&["=", ":="]).then_some(key)
}

fn row(cursor: &mut Cursor<'_>, start: usize) -> ReadResult<Row> {
    let label_start = cursor.offset;
    let label = cursor
        .attempt(evident_label)
        .or_else(|| cursor.attempt(|ahead| label_of_words(ahead, 2)));
    let label_range = label_start..cursor.offset;
    if label
        .as_ref()
        .is_some_and(|label| label.chars().count() > MAX_NAME_LENGTH)
    {
        return Err(Mistake::TooLarge(MAX_NAME_LENGTH, "characters in a label").at(label_range));
    }
    let mut operations = Vec::new();
    skip_separators(cursor);
    while cursor.peek().is_some() && !cursor.is_at(evident_label) {
        operations.push(timed_operation(cursor)?);
        skip_separators(cursor);
    }
    if operations.is_empty() {
        return Err(Mistake::EmptyRow.at(label_range));
    }
    Ok(Row {
        start,
        label,
        operations,
    })
}

/// Reads a label that cannot have swallowed other text: `Ann:`, `Client A:` or `P1`.
fn evident_label(cursor: &mut Cursor<'_>) -> Option<String> {
    let mut ahead = *cursor;
    let words = if ahead.eat(&PROCESS_WORDS) { 2 } else { 1 };
    cursor
        .attempt(|ahead| label_of_words(ahead, words))
        .or_else(|| cursor.attempt(numbered_label))
}

/// Reads at most `limit` words and a colon.
fn label_of_words(cursor: &mut Cursor<'_>, limit: usize) -> Option<String> {
    let start = cursor.offset;
    for _ in 0..limit {
        cursor.skip_spaces();
        let mut ahead = *cursor;
        let is_setting = ahead.eat(&["initial", "time"]);
        if is_setting || cursor.is_at(head) || !cursor.peek()?.is_alphanumeric() {
            return None;
        }
        if cursor.take_host_name(&[":"]).is_none() {
            cursor.take_while(|c| is_in_name(c) || "{}".contains(c));
        }
        if cursor.eat(&["-"]) {
            cursor.take_while(char::is_numeric);
        }
        let label = cursor.spelling_from(start);
        if cursor.eat(&[":"]) {
            return (cursor.peek() != Some('=')).then_some(label);
        }
    }
    None
}

/// Reads a label such as `P1` or `Client 2`, which needs no colon.
fn numbered_label(cursor: &mut Cursor<'_>) -> Option<String> {
    let start = cursor.offset;
    let has_word = cursor.eat(&PROCESS_WORDS);
    cursor.take_if(|c| c == ' ' || c == '_');
    let has_number = !cursor.take_while(char::is_numeric).is_empty();
    let is_whole = cursor.peek().is_none_or(|c| " -|".contains(c));
    (has_word && has_number && is_whole).then(|| cursor.spelling_from(start))
}

pub(super) fn skip_separators(cursor: &mut Cursor<'_>) {
    cursor.take_while(|c| SEPARATORS.contains(c));
}

fn timed_operation(cursor: &mut Cursor<'_>) -> ReadResult<(Operation, Option<Time>)> {
    let start = cursor.offset;
    let mut ahead = *cursor;
    let closing = if cursor.eat(&["|"]) {
        "|"
    } else if ahead.eat(&["[-"]) && cursor.eat(&["["]) {
        "]"
    } else {
        let mut operation = operation(cursor)?;
        let interval = interval(cursor)?;
        if interval.is_some()
            && (operation.access, &operation.value) == (Access::Read, &None)
            && let Some(value) = cursor.attempt(result)
        {
            operation.complete(value);
        }
        return Ok((operation, interval.map(Time::Numbers)));
    };
    let stray = Mistake::StrayBar.at(start..cursor.offset);
    let is_line = |c| c == '-' || c == ' ';
    let before = cursor.take_while(is_line);
    if cursor.peek().is_none() || !before.contains('-') && !cursor.is_at(head) {
        return Err(stray);
    }
    let operation = operation(cursor)?;
    let line = before + &cursor.take_while(is_line);
    // With only spaces around the operation, this is the cell of a table.
    if !line.is_empty() && !line.contains('-') {
        return Err(stray);
    }
    if !cursor.eat(&[closing]) {
        let mut rest = *cursor;
        rest.take_while(|c| !closing.contains(c));
        // A sign that no line leads to begins the next bar.
        let is_closed = rest.spelling_from(start).chars().map(plain).next_back() == Some('-');
        if !is_closed || !rest.eat(&[closing]) {
            return Err(Mistake::OpenBar.at(start..cursor.offset));
        }
        let extra = cursor.offset;
        cursor.take_while(|c| !is_line(c) && !closing.contains(c));
        return Err(Mistake::ExtraInBar(operation.spelling).at(extra..cursor.offset));
    }
    Ok((operation, Some(Time::Bar(start..cursor.offset))))
}

/// Reads `[2,5]`, if a bracket follows.
fn interval(cursor: &mut Cursor<'_>) -> ReadResult<Option<Interval>> {
    cursor.skip_spaces();
    let opening = *cursor;
    if !cursor.eat(&["["]) {
        return Ok(None);
    }
    let mut number_before = |signs: &[&str]| {
        cursor.skip_spaces();
        let number: u64 = cursor.take_while(|c| c.is_ascii_digit()).parse().ok()?;
        cursor.eat(signs).then_some(number)
    };
    match (number_before(&[",", "-", ".."]), number_before(&["]"])) {
        (Some(start), Some(end)) if start <= end => Ok(Some(Interval { start, end })),
        (Some(_), Some(_)) => Err(Mistake::BackwardInterval.at(opening.offset..cursor.offset)),
        _ => {
            let mut interval = opening.up_to(']');
            interval.take_while(|_| true);
            Err(Mistake::MalformedInterval.at(opening.offset..interval.offset))
        }
    }
}
