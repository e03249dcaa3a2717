//! Reads the rows of processes when they stand in the cells of a table, either way round. They have
//! times only if the table has an axis of time.
//!
//! ```text
//! | P1: | W(x)a |       |        | Time | P1    | P2    |
//! | P2: |       | R(x)a |        | 1    | W(x)a |       |
//!                                | 2    |       | R(x)a |
//! ```

use std::ops::Range;

use laggard_history::models::Interval;

use super::{is_blank, label, main_word};
use crate::exercise::{
    cursor::Cursor,
    note::Note,
    operation::{head, operation},
    rows::{Row, Time, skip_separators},
};

type Cells = Vec<Range<usize>>;

/// Returns `None` unless every cell is understood, and only one way round.
pub(super) fn rows(text: &str, cells: &[Cells], notes: &mut Vec<Note>) -> Option<Vec<Row>> {
    let of_columns = columns(cells).and_then(|columns| read_lines(text, &columns));
    if of_columns.is_some() {
        notes.push(Note::ColumnsAreProcesses);
    }
    read_lines(text, cells).xor(of_columns)
}

/// Returns `None` if a row is short, because we could not tell whose cell is missing.
fn columns(rows: &[Cells]) -> Option<Vec<Cells>> {
    let width = rows.first()?.len();
    let column = |index: usize| rows.iter().map(|row| row[index].clone()).collect();
    let is_rectangle = rows.iter().all(|row| row.len() == width);
    is_rectangle.then(|| (0..width).map(column).collect())
}

/// Reads lines of cells that each begin with a label. The first line may be the axis of time.
fn read_lines(text: &str, lines: &[Cells]) -> Option<Vec<Row>> {
    let times = axis(text, lines.first()?);
    let mut rows = Vec::new();
    for line in &lines[usize::from(times.is_some())..] {
        let (name, cells) = line.split_first()?;
        let mut cursor = Cursor::new(text, name.clone());
        if cursor.is_at(head) {
            return None;
        }
        let label = label(&mut cursor)?;
        cursor.eat(&[":"]);
        if !cursor.is_at_end() {
            return None;
        }
        let mut operations = Vec::new();
        let filled = cells.iter().enumerate();
        for (index, cell) in filled.filter(|(_, cell)| !is_blank(&text[(*cell).clone()])) {
            let moment = match &times {
                Some(times) => Some(*times.get(index)?),
                None => None,
            };
            let mut cursor = Cursor::new(text, cell.clone());
            while !cursor.is_at_end() {
                let time = moment.map(|start| Time::Numbers(Interval { start, end: start }));
                operations.push((operation(&mut cursor).ok()?, time));
                skip_separators(&mut cursor);
            }
        }
        if operations.is_empty() {
            return None;
        }
        rows.push(Row {
            start: name.start,
            label: Some(label),
            operations,
        });
    }
    Some(rows).filter(|rows| !rows.is_empty())
}

/// Reads a line such as `Time | 1 | 2` or `Process | t1 | t2`. `T1` is a thread, and not a time.
fn axis(text: &str, line: &Cells) -> Option<Vec<u64>> {
    let (corner, cells) = line.split_first()?;
    let word = main_word(&text[corner.clone()]);
    let is_corner = corner.is_empty() || matches!(word.as_deref(), Some("time" | "process"));
    if !is_corner {
        return None;
    }
    let time = |cell: &Range<usize>| text[cell.clone()].trim_start_matches('t').parse().ok();
    cells.iter().map(time).collect()
}
