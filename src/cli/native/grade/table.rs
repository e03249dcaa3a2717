//! Writes the rows of `laggard grade` as a table, as CSV or as JSON. Students choose file names and texts, so no cell is trusted.

use laggard_export::json_document;
use laggard_support::text::{clip, csv_row, is_unsafe_to_show, without_formulas};
use serde_json::Value;
use unicode_width::UnicodeWidthStr as _;

use crate::cli::native::{args::GradeFormat, figure_tables::align_left};

/// A cell that is wider than this does not widen its column, but shifts the rest of its row. The
/// first column has no such limit, because the paths from a course platform are usually longer.
const MAX_COLUMN_WIDTH: usize = 48;
/// Cells are cut to this width, because a reason may quote a long part of a submission.
const MAX_CELL_WIDTH: usize = 400;

/// Formats the rows, of which the first is the heading.
pub(super) fn format_rows(rows: &[Vec<String>], format: GradeFormat) -> String {
    let mut rows: Vec<Vec<String>> = rows
        .iter()
        .map(|row| row.iter().map(|cell| printable(cell)).collect())
        .collect();
    match format {
        GradeFormat::Text => {
            let width = rows.iter().map(|row| row[0].width()).max().unwrap_or(0);
            for row in &mut rows {
                let padding = " ".repeat(width.saturating_sub(row[0].width()));
                row[0].push_str(&padding);
            }
            align_left(&rows, MAX_COLUMN_WIDTH)
        }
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
    const COUNTS: [&str; 4] = ["right", "questions", "passed", "stages"];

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

/// Returns a table of the first `columns` of `rows`, the first of which is the heading. Each further
/// cell that is not empty follows its row, on an indented line that begins with its column's name.
pub(super) fn table_with_details(rows: &[Vec<String>], columns: usize) -> String {
    let short_rows: Vec<Vec<String>> = rows.iter().map(|row| row[..columns].to_vec()).collect();
    let table = format_rows(&short_rows, GradeFormat::Text);
    let mut lines = Vec::new();
    for (index, line) in table.lines().enumerate() {
        lines.push(line.to_owned());
        for (name, cell) in rows[0].iter().zip(&rows[index]).skip(columns) {
            if index > 0 && !cell.is_empty() {
                lines.push(format!("  {name}: {}", printable(cell)));
            }
        }
    }
    lines.join("\n") + "\n"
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
