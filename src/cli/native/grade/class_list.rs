//! The table of students that a course platform exports, to which `laggard grade` adds the marks.
//!
//! Moodle translates its headings, so its tables are recognised by their cells.

use std::{collections::BTreeSet, path::Path};

use csv::{ReaderBuilder, Terminator, WriterBuilder};
use laggard_support::{
    encoding::decode,
    text::{join, pluralize},
};

use super::{
    GradeResult,
    files::read_submission,
    sender::{Account, Sender, is_number, spelling, spellings},
    table::printable,
};

/// The beginning of the heading of each column of marks.
pub(super) const MARK_PREFIX: &str = "laggard ";
const BYTE_ORDER_MARK: &str = "\u{feff}";
/// The separators that Moodle offers. Canvas uses the last two. A tie goes to the later one.
const DELIMITERS: [u8; 4] = *b":\t;,";

/// The reason why a class list cannot be used.
#[derive(Debug, thiserror::Error)]
#[error(
    "cannot use `{}` as a class list: {}\nhelp: export the gradebook from Moodle or Canvas as a CSV file in UTF-8",
    printable(.path),
    printable(.reason)
)]
pub(super) struct ClassListError {
    path: String,
    reason: String,
}

/// The result of one file, and the students to whom it may belong.
#[derive(Debug)]
pub(super) struct Mark {
    pub(super) file: String,
    pub(super) result: GradeResult,
    /// The number of right answers or passed stages, unless the file was refused.
    pub(super) points: Option<usize>,
    /// The matching rows of the class list. The mark is entered only if there is exactly one.
    pub(super) rows: Vec<usize>,
}

#[derive(Debug, Clone, Copy)]
enum Layout {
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

#[derive(Debug)]
struct Student {
    row: usize,
    /// The cells that may identify the student, in lower case.
    cells: Vec<String>,
    /// The spellings of those cells, and of names that are spread over two cells.
    spellings: BTreeSet<String>,
}

#[derive(Debug)]
pub(super) struct ClassList {
    /// The heading and all other rows, which have the same length.
    rows: Vec<Vec<String>>,
    students: Vec<Student>,
    layout: Layout,
    has_byte_order_mark: bool,
    delimiter: u8,
    terminator: Terminator,
}

impl ClassList {
    pub(super) fn read(path: &Path) -> Result<Self, ClassListError> {
        let error = |reason: String| ClassListError {
            path: path.to_string_lossy().into_owned(),
            reason,
        };
        let bytes = read_submission(path).map_err(|source| error(source.to_string()))?;
        decode(&bytes).map_err(|source| error(source.to_string()))?;
        // The original is parsed, because it is written back with its own mark and line ends.
        Self::parse(&String::from_utf8_lossy(&bytes)).map_err(error)
    }

    fn parse(text: &str) -> Result<Self, String> {
        let body = text.trim_start_matches(BYTE_ORDER_MARK);
        let width_with = |delimiter: &u8| records(body, *delimiter).first().map(Vec::len);
        let delimiter = DELIMITERS
            .into_iter()
            .max_by_key(width_with)
            .unwrap_or(b',');
        let mut rows = records(body, delimiter);
        if rows.len() < 2 {
            return Err("it needs a row of headings and a row for each student".into());
        }
        let width = rows[0].len();
        for (number, row) in (1..).zip(&mut rows) {
            if row.len() > width {
                return Err(format!(
                    "row {number} has more cells than there are headings"
                ));
            }
            row.resize(width, String::new());
        }

        let layout = Layout::of(&rows);
        let students = (1..rows.len()).filter_map(|row| Student::of(row, &rows[row], layout));
        let first_line = body.split('\n').next().unwrap_or_default();
        Ok(Self {
            students: students.collect(),
            rows,
            layout,
            has_byte_order_mark: text.starts_with(BYTE_ORDER_MARK),
            delimiter,
            terminator: if first_line.ends_with('\r') {
                Terminator::CRLF
            } else {
                Terminator::Any(b'\n')
            },
        })
    }

    fn rows_where(&self, matches: impl Fn(&Student) -> bool) -> Vec<usize> {
        let students = self.students.iter().filter(|student| matches(student));
        students.map(|student| student.row).collect()
    }

    /// Returns the rows that have this name, e-mail address or ID number. Similar spellings count
    /// only if no cell has exactly this text.
    pub(super) fn rows_named(&self, name: &str) -> Vec<usize> {
        let text = name.trim().to_lowercase();
        let exact = self.rows_where(|student| student.cells.contains(&text));
        if !exact.is_empty() {
            return exact;
        }
        let spelling = spelling(name);
        self.rows_where(|student| student.spellings.contains(&spelling))
    }

    /// Returns the rows to which the path of a submission points.
    pub(super) fn rows_of(&self, sender: &Sender) -> Vec<usize> {
        match (&sender.account, self.layout) {
            (Some(Account::Moodle { participant, .. }), Layout::Worksheet { .. }) => {
                self.rows_where(|student| split_number(&self.rows[student.row][0]).1 == participant)
            }
            (Some(Account::Canvas { user, .. }), Layout::Canvas { id, .. }) => {
                self.rows_where(|student| self.rows[student.row][id] == *user)
            }
            (Some(Account::Moodle { name, .. } | Account::Canvas { name, .. }), _) => {
                self.rows_named(name)
            }
            (Some(Account::AnonymousCanvas { .. }) | None, _) => {
                let matches = sender.possible_names().map(|name| self.rows_named(name));
                let found = matches.into_iter().filter(|rows| !rows.is_empty());
                found.min_by_key(Vec::len).unwrap_or_default()
            }
        }
    }

    /// Returns the student's name, or else the first cell of the row, followed by the row's number.
    fn label(&self, row: usize) -> String {
        let cells = &self.rows[row];
        let full_name = self.rows[0].iter().position(|cell| cell == "Full name");
        let columns = match (self.layout, full_name) {
            (_, Some(column)) if !cells[column].is_empty() => column..column + 1,
            (Layout::Canvas { id, .. }, _) => 0..id,
            (Layout::Plain, _) if cells.get(1).is_some_and(|cell| !is_number(cell)) => 0..2,
            (Layout::Plain | Layout::Worksheet { .. }, _) => 0..1,
        };
        let cells = join(&cells[columns], " ");
        format!("{} (row {})", printable(cells.trim()), row + 1)
    }

    /// Fills the empty cells and the missing columns from the result of an `earlier` grading.
    /// Returns `None` if that table has no column of marks, or if one of its marks would be lost.
    pub(super) fn with_marks_of(mut self, earlier: &Self) -> Option<Self> {
        let headings = &earlier.rows[0];
        let is_marks = |column: usize| headings[column].starts_with(MARK_PREFIX);
        let first_marks = (0..headings.len()).find(|column| is_marks(*column))?;
        // The first cells identify a student. Later ones, such as totals, change between exports.
        let key_width = match self.layout {
            Layout::Worksheet { .. } => 1,
            Layout::Canvas { id, .. } => id + 1,
            Layout::Plain => 3,
        };
        let key_width = key_width.min(first_marks).min(self.rows[0].len());

        for old in &earlier.rows[1..] {
            let shared_cells = |row: usize| {
                let pairs = self.rows[row].iter().zip(&old[..first_marks]);
                pairs
                    .take_while(|(own, theirs)| {
                        own.trim_start_matches('\'') == theirs.trim_start_matches('\'')
                    })
                    .count()
            };
            let rows = 1..self.rows.len();
            let most = rows.clone().map(shared_cells).max()?.max(key_width);
            let matches: Vec<usize> = rows.filter(|row| shared_cells(*row) == most).collect();
            for (index, cell) in old.iter().enumerate().filter(|(_, cell)| !cell.is_empty()) {
                let mut is_kept = false;
                if let [row] = matches[..] {
                    let column = self.column(&headings[index]);
                    let own = &mut self.rows[row][column];
                    if own.is_empty() {
                        own.clone_from(cell);
                    }
                    is_kept = own == cell;
                }
                if is_marks(index) && !is_kept {
                    return None;
                }
            }
        }
        Some(self)
    }

    /// Enters each student's highest mark in the column `heading`, which is added unless it exists.
    /// A student without a new mark keeps the earlier one.
    /// Returns the lines that tell the teacher what was entered and what was not.
    pub(super) fn enter(&mut self, heading: &str, marks: &[Mark], maximum: usize) -> Vec<String> {
        let mut notes: Vec<String> = marks
            .iter()
            .filter_map(|mark| self.mismatch(mark))
            .collect();
        notes.extend(self.defuse_formulas());

        let column = self.column(heading);
        let mut entries = Vec::new();
        for row in self.rows_where(|_| true) {
            let own: Vec<&Mark> = marks.iter().filter(|mark| mark.rows == [row]).collect();
            let points: Vec<usize> = own.iter().filter_map(|mark| mark.points).collect();
            let student = self.label(row);
            let earlier = printable(self.rows[row][column].trim());
            let outcome = if earlier.is_empty() {
                "has no mark".to_owned()
            } else {
                format!("keeps the earlier mark of {earlier}")
            };
            match points.len() {
                0 if own.is_empty() => notes.push(format!(
                    "{student} {outcome}, because no submission was matched to this student."
                )),
                0 => notes.push(format!(
                    "{student} {outcome}, because the submission was refused."
                )),
                1 => {}
                count => notes.push(format!(
                    "{student} has {count} submissions and gets the highest mark among them."
                )),
            }
            if let Some(points) = points.into_iter().max() {
                if !earlier.is_empty() && earlier != points.to_string() {
                    notes.push(format!(
                        "warning: the mark of {student} changes from {earlier} to {points}"
                    ));
                }
                entries.push((row, points));
            }
        }

        for &(row, points) in &entries {
            self.rows[row][column] = points.to_string();
        }
        notes.push(format!(
            "The column `{heading}` has marks out of {maximum} for {} of {}.",
            self.rows_where(|student| !self.rows[student.row][column].is_empty())
                .len(),
            pluralize(self.students.len() as u64, "student")
        ));
        notes.extend(self.complete_for_import(column, &entries, maximum));
        notes
    }

    /// Returns a warning if a file does not belong to exactly one student.
    fn mismatch(&self, mark: &Mark) -> Option<String> {
        let file = printable(&mark.file);
        match &mark.rows[..] {
            [_] => None,
            [] => Some(format!(
                "warning: `{file}` was not entered, because it matches nobody on the class list"
            )),
            rows => Some(format!(
                "warning: `{file}` was not entered, because it matches several students: {}",
                join(rows.iter().map(|row| self.label(*row)), ", ")
            )),
        }
    }

    /// Returns the index of the column with this heading, which is added unless it exists.
    fn column(&mut self, heading: &str) -> usize {
        if let Some(column) = self.rows[0].iter().position(|cell| cell == heading) {
            return column;
        }
        self.rows[0].push(heading.to_owned());
        for row in &mut self.rows[1..] {
            row.push(String::new());
        }
        self.rows[0].len() - 1
    }

    /// Fills in the other cells that the platform reads on import. `entries` has the row and the
    /// points of each mark. Returns a note if the teacher needs one.
    fn complete_for_import(
        &mut self,
        column: usize,
        entries: &[(usize, usize)],
        maximum: usize,
    ) -> Option<String> {
        match self.layout {
            Layout::Plain => None,
            Layout::Canvas { .. } => {
                let mut rows = self.rows.iter_mut();
                rows.find(|row| row[0].trim() == "Points Possible")?[column] = maximum.to_string();
                None
            }
            Layout::Worksheet { maximum: None } => Some(
                "warning: the worksheet has no maximum grade, so you must fill in Moodle's grade column yourself".into(),
            ),
            Layout::Worksheet { maximum: Some(top) } => {
                let highest = self.rows[1][top].clone();
                let separator = if highest.contains(',') { ',' } else { '.' };
                let full = hundredths(&highest)?;
                let mut lines = Vec::new();
                for &(row, points) in entries {
                    let grade = (full * points + maximum / 2) / maximum;
                    let new = format!("{}{separator}{:02}", grade / 100, grade % 100);
                    let old = std::mem::replace(&mut self.rows[row][top - 1], new.clone());
                    if hundredths(&old).is_some_and(|old| old != grade) {
                        let student = self.label(row);
                        lines.push(format!("warning: the grade of {student} changes from {old} to {new}"));
                    }
                }
                lines.push(format!(
                    "Moodle imports the column `{}`, which has the same marks out of {highest}.",
                    printable(&self.rows[0][top - 1])
                ));
                Some(lines.join("\n"))
            }
        }
    }

    /// Puts an apostrophe before each formula, because students can edit their names on a platform.
    /// Returns a warning for each changed cell.
    fn defuse_formulas(&mut self) -> Vec<String> {
        let mut warnings = Vec::new();
        for (number, row) in (1..).zip(&mut self.rows) {
            for cell in row.iter_mut().filter(|cell| is_formula(cell)) {
                warnings.push(format!(
                    "warning: an apostrophe was put before `{}` in row {number}, so that a spreadsheet does not run it as a formula",
                    printable(cell)
                ));
                cell.insert(0, '\'');
            }
        }
        warnings
    }

    /// Returns the table with the separator, the line endings and the byte order mark that it had.
    pub(super) fn to_csv(&self) -> String {
        let start = if self.has_byte_order_mark {
            BYTE_ORDER_MARK
        } else {
            ""
        };
        let mut writer = WriterBuilder::new()
            .delimiter(self.delimiter)
            .terminator(self.terminator)
            .from_writer(Vec::from(start));
        for row in &self.rows {
            writer
                .write_record(row)
                .expect("the rows have the same length");
        }
        let bytes = writer.into_inner().expect("writing to memory cannot fail");
        String::from_utf8(bytes).expect("the writer adds only ASCII to the cells")
    }
}

impl Layout {
    fn of(rows: &[Vec<String>]) -> Self {
        /// A shorter text before a number is part of a student's ID, as in `s1234`.
        const MIN_PARTICIPANT_BYTES: usize = 6;

        let headings = &rows[0];
        let body = &rows[1..];
        let column = |heading: &str| headings.iter().position(|cell| cell == heading);
        if matches!(headings[0].as_str(), "Student" | "LastName")
            && let (Some(id), Some(section)) = (column("ID"), column("Section"))
        {
            return Self::Canvas { id, section };
        }

        let (participant, _) = split_number(&body[0][0]);
        let lists_participants = participant.len() >= MIN_PARTICIPANT_BYTES
            && body
                .iter()
                .all(|row| row[0].strip_prefix(participant).is_some_and(is_number));
        let is_maximum = |column: &usize| {
            let first = &body[0][*column];
            hundredths(first).is_some() && body.iter().all(|row| row[*column] == *first)
        };
        // The grade and at least the status come between the identifier and the maximum.
        let maximum = (3..headings.len()).rfind(is_maximum);
        if lists_participants && (maximum.is_some() || headings[0] == "Identifier") {
            return Self::Worksheet { maximum };
        }
        Self::Plain
    }
}

impl Student {
    /// Returns the student in a row, or `None` if the row has another purpose.
    fn of(row: usize, cells: &[String], layout: Layout) -> Option<Self> {
        let cells = match layout {
            Layout::Canvas { id, .. } if cells[id].is_empty() => return None,
            Layout::Canvas { section, .. } => &cells[..section],
            Layout::Worksheet { .. } | Layout::Plain => cells,
        };
        let full_names = cells.windows(2).map(|pair| pair.join(" "));
        let full_names = full_names.filter(|name| !name.contains(|c: char| c.is_ascii_digit()));
        let names = cells.iter().cloned().chain(full_names);
        let spellings = names.flat_map(|name| spellings(&name)).collect();
        let cells = cells.iter().map(|cell| cell.trim().to_lowercase());
        let cells: Vec<String> = cells.filter(|cell| !cell.is_empty()).collect();
        (!cells.is_empty()).then_some(Self {
            row,
            cells,
            spellings,
        })
    }
}

fn records(text: &str, delimiter: u8) -> Vec<Vec<String>> {
    let reader = ReaderBuilder::new()
        .has_headers(false)
        .flexible(true)
        .delimiter(delimiter)
        .from_reader(text.as_bytes());
    let records = reader.into_records();
    let records = records.map(|record| record.expect("a flexible reader accepts any UTF-8 text"));
    records
        .map(|record| record.iter().map(str::to_owned).collect())
        .collect()
}

/// Splits a text before the digits at its end.
fn split_number(text: &str) -> (&str, &str) {
    text.split_at(text.trim_end_matches(|c: char| c.is_ascii_digit()).len())
}

/// Parses a grade such as `100.00` or `100,00` as a number of hundredths.
fn hundredths(grade: &str) -> Option<usize> {
    let (whole, fraction) = grade.split_once(['.', ','])?;
    let whole = usize::from(whole.parse::<u16>().ok()?);
    let fraction = usize::from(format!("{fraction:0<2}").get(..2)?.parse::<u8>().ok()?);
    let has_one_separator = grade.matches(|c: char| !c.is_ascii_digit()).count() == 1;
    has_one_separator.then_some(100 * whole + fraction)
}

/// Returns true if a spreadsheet would compute something from this cell. That excludes a signed
/// number, Moodle's `-` for a missing grade, and the `="text"` with which Canvas protects a name.
fn is_formula(cell: &str) -> bool {
    let cell = cell.trim_start();
    if let Some(rest) = cell.strip_prefix(['+', '-']) {
        return !rest
            .chars()
            .all(|c| c.is_ascii_digit() || " .,%".contains(c));
    }
    let literal = cell
        .strip_prefix("=\"")
        .and_then(|rest| rest.strip_suffix('"'));
    let is_literal = literal.is_some_and(|text| !text.contains('"'));
    cell.starts_with(['=', '@']) && !is_literal
}
