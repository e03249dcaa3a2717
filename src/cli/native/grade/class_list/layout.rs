//! Tells which platform has exported a table. A table that is nearly a platform's is refused, because
//! as a plain one it would get its marks in a place that the platform does not read.

use std::collections::BTreeMap;

use super::{TableError, cells::Cells, hundredths, says};
use crate::cli::native::grade::sender::{is_number, split_number};

/// A shorter text before a number is part of a student's ID, as in `s1234`.
const MIN_PARTICIPANT_BYTES: usize = 6;

#[derive(Debug, Clone, Copy)]
pub(super) enum Layout {
    /// Canvas's gradebook, with the columns of the user's ID and of the section. The identifiers
    /// precede the section, and a row without an ID describes the assignments.
    ///
    /// Source: Canvas's `lib/gradebook_exporter.rb` and `lib/gradebook_importer.rb`.
    Canvas { id: usize, section: usize },
    /// The offline grading worksheet of a Moodle assignment. Each row begins with a text such as
    /// `Participant 4712`. Moodle imports only the grade, which precedes the maximum grade.
    ///
    /// Source: Moodle's `mod/assign/gradingtable.php` and
    /// `mod/assign/feedback/offline/importgradeslib.php`.
    Worksheet { maximum: Option<usize> },
    /// Any other table with a heading and a row for each student, such as Moodle's gradebook.
    ///
    /// Source: Moodle's `grade/export/txt/grade_export_txt.php`.
    Plain,
}

impl Layout {
    pub(super) fn of(cells: &Cells) -> Result<Self, TableError> {
        match Self::of_canvas(cells)? {
            Some(canvas) => Ok(canvas),
            None => Self::of_worksheet(cells).map(|worksheet| worksheet.unwrap_or(Self::Plain)),
        }
    }

    /// Returns false for the rows in which Canvas describes the assignments.
    pub(super) fn has_student(self, row: &[String]) -> bool {
        match self {
            Self::Canvas { id, .. } => !row[id].trim().is_empty(),
            Self::Worksheet { .. } | Self::Plain => true,
        }
    }

    /// Returns a heading without the ` (NUMBER)` that Canvas adds for an assignment that exists.
    pub(super) fn title(self, heading: &str) -> &str {
        let numbered = heading.trim_end().strip_suffix(')');
        match (self, numbered.and_then(|rest| rest.rsplit_once(" ("))) {
            (Self::Canvas { .. }, Some((title, number))) if is_number(number) => title,
            _ => heading,
        }
    }

    fn of_canvas(cells: &Cells) -> Result<Option<Self>, TableError> {
        let headings = &cells.rows[0];
        // Without the row of points, only Canvas's own spelling tells its table from a teacher's.
        let has_points = cells.rows[1..].iter().any(|row| is_points_row(row));
        let column = |heading: &'static str| {
            let is_it = |cell: &String| cell == heading || (has_points && says(cell, heading));
            let number = cells.numbers[0];
            let missing = TableError::MissingHeading { number, heading };
            headings.iter().position(is_it).ok_or(missing)
        };
        let layout = || {
            let name = column("LastName").or_else(|_| column("Student"))?;
            let id = column("ID")?;
            let section = column("Section")?;
            if name == 0 && id < section {
                Ok(Some(Self::Canvas { id, section }))
            } else {
                Err(TableError::Reordered("Canvas"))
            }
        };
        if has_points {
            layout()
        } else {
            Ok(layout().ok().flatten())
        }
    }

    fn of_worksheet(cells: &Cells) -> Result<Option<Self>, TableError> {
        let headings = &cells.rows[0];
        let body = &cells.rows[1..];
        let usual_in = |column: usize| most_common(body.iter().map(|row| row[column].trim()));
        let is_maximum = |column: &usize| {
            let (usual, count) = usual_in(*column);
            let is_constant = count == body.len() || (count > 1 && count + 1 == body.len());
            is_constant && usual.contains(['.', ',']) && hundredths(usual).is_some()
        };
        // The grade and at least the status come between the identifier and the maximum.
        let mut columns = 3..headings.len();
        let named = columns
            .clone()
            .find(|column| says(&headings[*column], "Maximum grade"))
            .filter(|column| body.iter().any(|row| hundredths(&row[*column]).is_some()));
        let maximum = named.or_else(|| columns.rfind(is_maximum));
        let column = |heading| headings.iter().position(|cell| says(cell, heading));
        if let [Some(identifier), Some(grade), Some(maximum)] =
            ["Identifier", "Grade", "Maximum grade"].map(column)
            && (identifier > 0 || grade + 1 != maximum)
        {
            return Err(TableError::Reordered("Moodle"));
        }
        let has_identifier = says(&headings[0], "Identifier");
        let is_worksheet = if lists_participants(&cells.rows) {
            has_identifier || maximum.is_some()
        } else {
            has_identifier && named.is_some()
        };
        if !is_worksheet {
            return Ok(None);
        }

        let participant = participant_word(body).0;
        let usual_maximum = maximum.map(|column| {
            let grades = body.iter().map(|row| row[column].as_str());
            let numbers = grades.filter(|grade| hundredths(grade).is_some());
            (column, most_common(numbers).0)
        });
        for (row, &number) in body.iter().zip(&cells.numbers[1..]) {
            let odd = |column: usize, usual: &str| TableError::OddCell {
                number,
                heading: headings[column].clone(),
                cell: row[column].clone(),
                usual: usual.to_owned(),
            };
            let (word, id) = split_number(row[0].trim());
            if id.is_empty() || word != participant {
                return Err(odd(0, "Participant 4712"));
            }
            if let Some((column, usual)) = usual_maximum
                && hundredths(&row[column]) != hundredths(usual)
            {
                return Err(odd(column, usual));
            }
        }
        Ok(Some(Self::Worksheet { maximum }))
    }
}

/// Returns true if most rows begin with the same word and a number.
pub(super) fn lists_participants(rows: &[Vec<String>]) -> bool {
    let (word, count) = participant_word(&rows[1..]);
    word.len() >= MIN_PARTICIPANT_BYTES && 2 * count > rows.len() - 1
}

fn participant_word(body: &[Vec<String>]) -> (&str, usize) {
    let parts = body.iter().map(|row| split_number(row[0].trim()));
    most_common(parts.filter(|(_, id)| !id.is_empty()).map(|(word, _)| word))
}

/// Returns the text that occurs most often, with its count.
fn most_common<'a>(texts: impl Iterator<Item = &'a str>) -> (&'a str, usize) {
    let mut counts = BTreeMap::new();
    for text in texts {
        *counts.entry(text).or_insert(0) += 1;
    }
    let most = counts.into_iter().max_by_key(|(_, count)| *count);
    most.unwrap_or_default()
}

pub(super) fn is_points_row(row: &[String]) -> bool {
    row.iter().any(|cell| says(cell, "Points Possible"))
}
