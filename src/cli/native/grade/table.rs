//! Writes the rows of `laggard grade` as a table, as CSV or as JSON. Students choose file names and texts, so no cell is trusted.

use laggard_export::json_document;
use laggard_report::figure_tables::align_left;
use laggard_support::text::{clip, csv_row, is_unsafe_to_show};
use serde_json::Value;
use unicode_width::UnicodeWidthStr as _;

/// A cell that is wider than this does not widen its column, but shifts the rest of its row.
const MAX_COLUMN_WIDTH: usize = 48;
/// Cells are cut to this width, because a reason may quote a long part of a submission.
const MAX_CELL_WIDTH: usize = 600;
const TERMINAL_WIDTH: usize = 80;

/// A submission in the table for a terminal.
pub(super) struct TextRow {
    /// The cells that stand side by side, beginning with the student. The last ones may be missing.
    pub(super) cells: Vec<String>,
    pub(super) file: String,
    pub(super) is_refused: bool,
    pub(super) reason: String,
    pub(super) command: String,
}

/// The report for CSV and JSON, with a row for each submission.
pub(super) struct DataTable {
    pub(super) headings: Vec<String>,
    pub(super) rows: Vec<Vec<DataCell>>,
}

#[derive(Clone)]
pub(super) enum DataCell {
    Empty,
    Count(usize),
    Text(String),
}

impl DataCell {
    /// Returns a cell with `text` in a form that is safe to print.
    pub(super) fn text(text: &str) -> Self {
        if text.is_empty() {
            Self::Empty
        } else {
            Self::Text(printable(text))
        }
    }

    fn to_csv(&self) -> String {
        match self {
            Self::Empty => String::new(),
            Self::Count(count) => count.to_string(),
            Self::Text(text) => text.clone(),
        }
    }

    fn to_json(&self) -> Value {
        match self {
            Self::Empty => Value::Null,
            Self::Count(count) => Value::from(*count),
            Self::Text(text) => Value::from(text.as_str()),
        }
    }
}

impl DataTable {
    pub(super) fn to_csv(&self) -> String {
        let headings = self
            .headings
            .iter()
            .map(|heading| DataCell::text(heading).to_csv());
        let mut text = csv_row(headings);
        for row in &self.rows {
            text += &csv_row(row.iter().map(DataCell::to_csv));
        }
        text
    }

    /// Returns an array with an object for each row.
    pub(super) fn to_json(&self) -> String {
        let mut objects: Vec<Value> = Vec::new();
        for row in &self.rows {
            let names = self.headings.iter().map(|heading| printable(heading));
            objects.push(names.zip(row.iter().map(DataCell::to_json)).collect());
        }
        json_document(&objects)
    }
}

/// Aligns the columns of `rows` for a terminal.
pub(super) fn format_rows(rows: &[Vec<String>]) -> String {
    let rows: Vec<Vec<String>> = rows
        .iter()
        .map(|row| row.iter().map(|cell| printable(cell)).collect())
        .collect();
    align_left(&rows, MAX_COLUMN_WIDTH)
}

/// Returns a table with the reason and the command below each row. The file is named too if it is
/// refused, or if nothing else tells its row from another.
pub(super) fn text_table(headings: &[String], rows: &[TextRow]) -> String {
    let table = align(headings, rows);
    let mut aligned = table.lines().map(str::to_owned);
    let mut lines = Vec::from_iter(aligned.next());
    for (line, row) in aligned.zip(rows) {
        lines.push(line);
        let namesakes = rows.iter().filter(|other| other.cells[0] == row.cells[0]);
        if row.is_refused || (row.command.is_empty() && namesakes.count() > 1) {
            lines.push(format!("  file: {}", printable(&row.file)));
        }
        if !row.reason.is_empty() {
            lines.push(wrap(
                &format!("  reason: {}", printable(&row.reason)),
                "    ",
            ));
        }
        // A command stays on one line, so that it can be copied.
        if !row.command.is_empty() {
            lines.push(format!("  command: {}", printable(&row.command)));
        }
    }
    lines.join("\n") + "\n"
}

pub(super) fn fits_terminal(headings: &[String], rows: &[TextRow]) -> bool {
    align(headings, rows)
        .lines()
        .all(|line| line.width() <= TERMINAL_WIDTH)
}

fn align(headings: &[String], rows: &[TextRow]) -> String {
    let mut table = vec![headings.to_vec()];
    for row in rows {
        let mut cells = row.cells.clone();
        cells.resize(headings.len(), String::new());
        table.push(cells);
    }
    format_rows(&table)
}

/// Breaks `text` at spaces to fit a terminal, and puts `indent` before all lines but the first.
pub(super) fn wrap(text: &str, indent: &str) -> String {
    let options = textwrap::Options::new(TERMINAL_WIDTH)
        .subsequent_indent(indent)
        .word_splitter(textwrap::WordSplitter::NoHyphenation);
    textwrap::fill(text, options)
}

/// Escapes the characters that move the cursor, break a line or change the direction of the text.
pub(super) fn printable(text: &str) -> String {
    let escape = |c: char| {
        if is_unsafe_to_show(c) {
            c.escape_default().to_string()
        } else {
            c.to_string()
        }
    };
    clip(
        &text.chars().map(escape).collect::<String>(),
        MAX_CELL_WIDTH,
        "...",
    )
}
