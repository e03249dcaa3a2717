//! The results of all submissions, with their output and their exit status.

use laggard_support::text::join;
use strum::VariantArray as _;

use super::{class_list::SubmissionMark, result::GradeResult, table::DataTable};
use crate::cli::{native::args::GradeFormat, output::print_error};

/// The exit status if a submission does not pass, or if its mark will not reach the gradebook.
pub(super) const EXIT_FAILED: u8 = 1;

/// The outcome of grading all files.
pub(super) struct Report {
    pub(super) data: DataTable,
    /// The same results as a table for a terminal.
    pub(super) table: String,
    /// The mark of each submission.
    pub(super) marks: Vec<SubmissionMark>,
    /// The highest possible number of points.
    pub(super) maximum: usize,
    /// Paragraphs about the class as a whole, which follow the rows.
    pub(super) notes: Vec<String>,
}

impl Report {
    pub(super) fn exit_code(&self) -> u8 {
        if self.count(GradeResult::Pass) < self.marks.len() {
            EXIT_FAILED
        } else {
            0
        }
    }

    pub(super) fn count(&self, result: GradeResult) -> usize {
        let marks = self.marks.iter();
        marks.filter(|mark| mark.result == result).count()
    }

    /// Passes the report to `out`. With CSV or JSON, the notes go to standard error instead.
    pub(super) fn print(&self, format: GradeFormat, out: fn(&str)) {
        match format {
            GradeFormat::Text => {
                out(&self.table);
                let counts = GradeResult::VARIANTS
                    .iter()
                    .filter(|&&result| result != GradeResult::NotGraded || self.count(result) > 0)
                    .map(|&result| format!("{} {result}", self.count(result)));
                // Below a single row, the counts of submissions would read as counts of stages.
                if self.marks.len() != 1 {
                    out(&format!("\n{}\n", join(counts, ", ")));
                }
            }
            GradeFormat::Csv => out(&self.data.to_csv()),
            GradeFormat::Json => out(&self.data.to_json()),
        }
        for note in &self.notes {
            if format == GradeFormat::Text {
                out(&format!("\n{}\n", note.trim_end()));
            } else {
                print_error(note);
            }
        }
    }
}
