//! Writes the rows of `laggard grade` as a table, as CSV or as JSON. Students choose file names and texts, so no cell is trusted.

use laggard_export::json_document;
use laggard_support::text::{clip, csv_row, is_unsafe_to_show, without_formulas};
use serde_json::Value;
use unicode_width::UnicodeWidthStr as _;

use crate::cli::native::{args::GradeFormat, figure_tables::align_left};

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

/// Formats the rows, of which the first is the heading.
pub(super) fn format_rows(rows: &[Vec<String>], format: GradeFormat) -> String {
    let rows: Vec<Vec<String>> = rows
        .iter()
        .map(|row| row.iter().map(|cell| printable(cell)).collect())
        .collect();
    match format {
        GradeFormat::Text => align_left(&rows, MAX_COLUMN_WIDTH),
        GradeFormat::Json => {
            let objects = rows[1..].iter().map(|row| json_object(&rows[0], row));
            json_document(&objects.collect::<Value>())
        }
        GradeFormat::Csv => rows
            .iter()
            .map(|row| csv_row(row.iter().map(|cell| without_formulas(cell))))
            .collect(),
    }
}

/// Returns a row as an object in which counts are numbers, and empty cells are null.
fn json_object(headings: &[String], row: &[String]) -> Value {
    const COUNTS: [&str; 6] = [
        "right",
        "questions",
        "points",
        "maximum",
        "passed",
        "stages",
    ];

    let fields = headings.iter().zip(row).map(|(heading, cell)| {
        let value = match cell.parse::<u64>() {
            Ok(count) if COUNTS.contains(&heading.as_str()) => count.into(),
            _ if cell.is_empty() => Value::Null,
            _ => cell.as_str().into(),
        };
        (heading, value)
    });
    fields.collect()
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
    format_rows(&table, GradeFormat::Text)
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
