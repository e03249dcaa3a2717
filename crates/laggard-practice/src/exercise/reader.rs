//! Turns the rows of a text into a history, with the author's names for all its parts.

use std::ops::Range;

use laggard_history::models::{Access, Interval, ValueHistory, ValueOperation};

use super::{
    error::{Mistake, ReadResult},
    events, meaning,
    note::Note,
    obstacle,
    operation::{ASKED, NIL, Operation},
    rows::{Document, Row, Time, label_identity},
    subject, table,
};

pub(super) const MAX_OPERATIONS: usize = 200;
/// The key of operations that name none.
const REGISTER: &str = "register";
/// The limit on the text of an exercise, including its comments.
pub const MAX_EXERCISE_BYTES: usize = 32 * 1024;

/// A history that was typed by hand. The numbers in `history` are indexes into the other fields.
#[derive(Debug)]
pub struct Exercise {
    /// At least one operation. Either all have times or none has, and no process overlaps itself.
    pub history: ValueHistory,
    /// The text of each operation, without its time.
    pub spellings: Vec<String>,
    /// The label of each process.
    pub processes: Vec<String>,
    /// The name of each key.
    pub keys: Vec<String>,
    /// The text of each value. All spellings of "no value" are `NIL`.
    pub values: Vec<String>,
    /// The reads whose result is asked for, in ascending order. Their value is `?`.
    pub asked: Vec<usize>,
    /// How the text was read where another reading is possible, and what was left out.
    pub notes: Vec<Note>,
}

impl Exercise {
    /// Returns true if `text` is a history in a known notation, even one that has two readings.
    pub fn is_in_notation(text: &str) -> bool {
        text.len() <= MAX_EXERCISE_BYTES && Self::parse(text).is_ok()
    }

    /// Returns each key with its initial value.
    pub fn initial_values(&self) -> impl Iterator<Item = (&str, &str)> {
        let values = self
            .history
            .initial
            .iter()
            .map(|value| self.values[*value].as_str());
        self.keys.iter().map(String::as_str).zip(values)
    }

    pub(super) fn parse(text: &str) -> ReadResult<Self> {
        Self::of_document(text, decided_document(text)?)
    }

    /// Builds the history of a `document` whose meaning has been decided.
    pub(super) fn of_document(text: &str, mut document: Document) -> ReadResult<Self> {
        let mut exercise = Self {
            history: ValueHistory {
                initial: Vec::new(),
                operations: Vec::new(),
            },
            spellings: Vec::new(),
            processes: Vec::new(),
            keys: Vec::new(),
            values: Vec::new(),
            asked: Vec::new(),
            notes: std::mem::take(&mut document.notes),
        };
        for row in &document.rows {
            let process = exercise.add_process(row);
            for (operation, time) in &row.operations {
                let interval = match time {
                    Some(Time::Numbers(interval)) => Some(*interval),
                    Some(Time::Bar(bar)) => Some(columns(text, row, bar)?),
                    None if document.are_columns_times => {
                        Some(columns(text, row, &operation.range)?)
                    }
                    None => None,
                };
                exercise.add_operation(process, operation, interval)?;
            }
        }
        // The only register has the name that the text gives to the only initial value.
        if exercise.keys == [REGISTER]
            && let [Some(key)] = document.initial.keys().collect::<Vec<_>>()[..]
        {
            exercise.keys[0].clone_from(key);
        }
        // A key that no operation uses is listed too, so that a misspelt one can be noticed.
        for key in document.initial.keys().flatten() {
            intern(&mut exercise.keys, key);
        }
        let similar = [&exercise.processes, &exercise.keys].map(|names| different_case(names));
        exercise.notes.extend(similar.into_iter().flatten());
        for key in &exercise.keys {
            let value = intern(&mut exercise.values, initial_value(&document, key));
            exercise.history.initial.push(value);
        }
        Ok(exercise)
    }

    /// Returns the process of `row`, which is added if it is new.
    fn add_process(&mut self, row: &Row) -> usize {
        let label = row.label.as_deref().unwrap_or_default();
        let identity = label_identity(label);
        let known = self
            .processes
            .iter()
            .position(|other| label_identity(other) == identity);
        known.unwrap_or_else(|| intern(&mut self.processes, label))
    }

    fn add_operation(
        &mut self,
        process: usize,
        operation: &Operation,
        interval: Option<Interval>,
    ) -> ReadResult<()> {
        let operations = &mut self.history.operations;
        if let Some(previous) = operations
            .iter()
            .rposition(|other| other.process == process)
            && let Some((earlier, later)) = operations[previous].interval.zip(interval)
            && later.start <= earlier.end
        {
            let mistake = Mistake::Overlap {
                process: self.processes[process].clone(),
                earlier: self.spellings[previous].clone(),
                later: operation.spelling.clone(),
            };
            return Err(mistake.at(operation.range.clone()));
        }
        let value = operation.value.as_deref().unwrap_or(ASKED);
        if value == ASKED {
            self.asked.push(operations.len());
        }
        operations.push(ValueOperation {
            process,
            key: intern(&mut self.keys, key_of(operation)),
            access: operation.access,
            value: intern(&mut self.values, value),
            interval,
        });
        self.spellings.push(operation.spelling.clone());
        Ok(())
    }
}

/// Reads `text`, and gives every row a label and every operation a value.
pub(super) fn decided_document(text: &str) -> ReadResult<Document> {
    let mut document = read_document(text)?;
    if document.rows.is_empty() {
        return Err(Mistake::Empty.at(0..0));
    }
    if let Some((excess, _)) = document.operations().nth(MAX_OPERATIONS) {
        return Err(Mistake::TooLarge(MAX_OPERATIONS, "operations").at(excess.range.clone()));
    }
    check_labels(&document)?;
    check_kinds_of_time(&document)?;
    meaning::decide(&mut document)?;
    Ok(document)
}

/// Reads `text` as rows of processes, or else as a table or as calls and returns.
pub(super) fn read_document(text: &str) -> ReadResult<Document> {
    let read = Document::of_rows(text).or_else(|error| {
        table::read(text)
            .or_else(|| events::read(text))
            .unwrap_or_else(|| Err(subject::without_operations(text, &error).unwrap_or(error)))
    });
    let read = read.map_err(|error| obstacle::find(text, &error).unwrap_or(error));
    read.map_err(|error| subject::other_calls(text).unwrap_or(error))
}

pub(super) fn key_of(operation: &Operation) -> &str {
    operation.key.as_deref().unwrap_or(REGISTER)
}

/// Returns a note if two of `names` may be one name that was typed in two ways.
fn different_case(names: &[String]) -> Option<Note> {
    names.iter().enumerate().find_map(|(index, name)| {
        let earlier = names[..index]
            .iter()
            .find(|other| other.eq_ignore_ascii_case(name))?;
        Some(Note::DifferentCase(earlier.clone(), name.clone()))
    })
}

/// Returns the index of `name`, which is added if it is new.
fn intern(names: &mut Vec<String>, name: &str) -> usize {
    names
        .iter()
        .position(|known| known == name)
        .unwrap_or_else(|| {
            names.push(name.to_owned());
            names.len() - 1
        })
}

/// Fails if a row without a label follows one with a label, because it could be either a new process
/// or the rest of a wrapped line.
fn check_labels(document: &Document) -> ReadResult<()> {
    let mut from_first_label = document.rows.iter().skip_while(|row| row.label.is_none());
    let unlabelled = from_first_label.find(|row| row.label.is_none());
    match unlabelled.and_then(|row| row.operations.first()) {
        Some((first, _)) => Err(Mistake::MissingLabel.at(first.range.clone())),
        None => Ok(()),
    }
}

/// Fails unless all operations have numbers, all have columns, or none has a time.
fn check_kinds_of_time(document: &Document) -> ReadResult<()> {
    let first = |is_wanted: fn(&Option<Time>) -> bool| {
        document
            .operations()
            .find_map(|(operation, time)| is_wanted(time).then_some(operation))
    };
    let numbered = first(|time| matches!(time, Some(Time::Numbers(_))));
    let drawn = first(|time| matches!(time, Some(Time::Bar(_))));
    if let Some(numbered) = numbered
        && (drawn.is_some() || document.are_columns_times)
    {
        return Err(Mistake::MixedTimes.at(numbered.range.clone()));
    }
    if let Some((timed, untimed)) = numbered.or(drawn).zip(first(Option::is_none))
        && !document.are_columns_times
    {
        let mistake = Mistake::MissingTime {
            untimed: untimed.spelling.clone(),
            timed: timed.spelling.clone(),
        };
        return Err(mistake.at(untimed.range.clone()));
    }
    Ok(())
}

/// Returns the first and the last column of some `bytes` of a row. Columns count from 1.
fn columns(text: &str, row: &Row, bytes: &Range<usize>) -> ReadResult<Interval> {
    if let Some(tab) = text[row.start..bytes.end].find('\t') {
        let start = row.start + tab;
        return Err(Mistake::Tab.at(start..start + '\t'.len_utf8()));
    }
    let characters_before = |offset: usize| text[row.start..offset].chars().count() as u64;
    Ok(Interval {
        start: characters_before(bytes.start) + 1,
        end: characters_before(bytes.end),
    })
}

/// Unless the text says otherwise, a key begins as 0 if only that explains a read of 0.
fn initial_value<'a>(document: &'a Document, key: &str) -> &'a str {
    let has_zero = |access| {
        document.operations().any(|(operation, _)| {
            operation.access == access
                && key_of(operation) == key
                && operation.value.as_deref() == Some("0")
        })
    };
    let own = document.initial.get(&Some(key.to_owned()));
    match own.or_else(|| document.initial.get(&None)) {
        Some(value) => value,
        None if has_zero(Access::Read) && !has_zero(Access::Write) => "0",
        None => NIL,
    }
}
