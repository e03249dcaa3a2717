//! Makes a table safe to import into Canvas, which takes every cell that differs from today's score for
//! a change, even an empty one. So the table gets one column of marks, and only rows that have a mark.
//!
//! Source: Canvas's `lib/gradebook_importer.rb`.

use laggard_support::text::join;

use super::{ClassList, Layout, TableError, layout::is_points_row, printable, says};

pub(super) const EXPORT_ADVICE: &str = "help: use an export of Canvas's gradebook as the class list, \
    because an earlier result has only the students with a mark";

impl ClassList {
    /// Returns true if the result lacks columns of the file that was read.
    pub(in crate::cli::native::grade) fn leaves_out_columns(&self) -> bool {
        !self.left_out.is_empty()
    }

    pub(super) fn is_for_canvas(&self) -> bool {
        matches!(self.layout, Layout::Canvas { .. })
    }

    /// Keeps only the columns that identify a student and that of `heading`, if the table is Canvas's.
    pub(super) fn narrowed_to(mut self, heading: &str) -> Result<Self, TableError> {
        let Layout::Canvas { section, .. } = self.layout else {
            return Ok(self);
        };
        let headings = self.rows[0].clone();
        let is_ours = |column: &usize| says(self.layout.title(&headings[*column]), heading);
        let (ours, others): (Vec<usize>, Vec<usize>) =
            (section + 1..headings.len()).partition(is_ours);
        let numbered = ours.iter().map(|column| &headings[*column]);
        let mut numbered = numbered.filter(|cell| !says(cell, heading));
        let kept_heading = numbered.next().map_or(heading, String::as_str);
        if numbered.next().is_some() {
            return Err(TableError::SeveralAssignments(heading.to_owned()));
        }

        for row in &mut self.rows {
            // As in Canvas, the later of two columns for one assignment wins.
            let mut marks = ours.iter().map(|column| row[*column].trim());
            let mark = marks.rfind(|mark| !mark.is_empty());
            let mark = mark.unwrap_or_default().to_owned();
            row.truncate(section + 1);
            row.extend(ours.first().map(|_| mark));
        }
        if let Some(cell) = self.rows[0].get_mut(section + 1) {
            kept_heading.clone_into(cell);
        }
        let others = others.into_iter().map(|column| headings[column].clone());
        self.left_out = others.collect();
        Ok(self)
    }

    /// Returns a warning for each row that has a name, but belongs to nobody for Canvas.
    pub(super) fn rows_without_id(&self) -> Vec<String> {
        let is_ignored = |row: &usize| {
            let cells = &self.rows[*row];
            !self.layout.has_student(cells) && !describes_assignments(cells)
        };
        let ignored = (1..self.rows.len()).filter(is_ignored);
        ignored
            .map(|row| {
                format!(
                    "warning: {} is ignored, because it has no ID",
                    self.label(row)
                )
            })
            .collect()
    }

    /// Enters the points of a new assignment. Returns the note on what the result leaves out.
    pub(super) fn complete_for_canvas(&mut self, column: usize, maximum: usize) -> String {
        for row in &mut self.rows[1..] {
            if !self.layout.has_student(row) {
                let points = is_points_row(row).then(|| maximum.to_string());
                row[column] = points.unwrap_or_default();
            }
        }
        let note = "So that Canvas changes no other mark, the result leaves out the students without a mark";
        if self.left_out.is_empty() {
            return format!("{note}.");
        }
        let columns = printable(&join(&self.left_out, ", "));
        format!("{note}, and these columns: {columns}")
    }

    pub(super) fn would_erase_mark(&self, row: &[String]) -> bool {
        self.is_for_canvas() && row.last().is_some_and(String::is_empty)
    }
}

/// The row that says how marks are posted has no text but in the columns of marks.
fn describes_assignments(row: &[String]) -> bool {
    let before_marks = &row[..row.len() - 1];
    is_points_row(row) || before_marks.iter().all(|cell| cell.trim().is_empty())
}
