//! `laggard grade`: grades homework or programs on all cores. Every file gets a row, whatever it holds.

mod files;
mod lab;
mod table;

use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
    slice::from_ref,
};

use laggard_practice::{
    AnswerSheet, Homework, Problem, ProblemError, Score, SheetError, StudentName,
};
use laggard_sim::Seed;
use laggard_support::{text::join, threads};
use strum::{Display, VariantArray};

use self::{
    files::{SubmissionError, SubmissionFiles, SubmissionKind, read_submission, student_name},
    table::{format_rows, printable},
};
use super::{
    args::{GradeArgs, GradeFormat},
    error::CliResult,
    homework::ProblemSet,
    output::print,
    threads::thread_count,
};

/// The exit status if a submission does not pass.
const EXIT_FAILED: u8 = 1;

const COLUMNS: [&str; 6] = ["file", "student", "result", "right", "questions", "reason"];

/// The reason why nothing is graded.
#[derive(Debug, thiserror::Error)]
enum GradeError {
    #[error("there is no file or folder `{}`", printable(&.0.to_string_lossy()))]
    NotFound(PathBuf),
    #[error("there is no submission\nhelp: name {0} files, or folders that hold them")]
    NoSubmission(SubmissionKind),
}

/// The verdict on a submission.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Display, VariantArray)]
#[strum(serialize_all = "lowercase")]
enum GradeResult {
    Pass,
    Fail,
    /// The file has no score, because it cannot be read or run, or is not what was asked for.
    Refused,
}

/// The reason why a file has no score.
#[derive(Debug, thiserror::Error)]
enum Refusal {
    #[error(transparent)]
    Unreadable(#[from] SubmissionError),
    #[error(transparent)]
    InvalidSheet(#[from] SheetError),
    #[error("it holds the homework of {0}, but is not named after this student")]
    OtherStudent(StudentName),
    #[error("the teacher's lesson has a mistake in {0}")]
    InvalidProblem(#[from] ProblemError),
}

struct GradedFile {
    /// The student, if the file and its name agree on one.
    student: Option<StudentName>,
    score: Result<Score, Refusal>,
}

impl GradedFile {
    fn result(&self) -> GradeResult {
        match &self.score {
            Ok(score) if score.passes() => GradeResult::Pass,
            Ok(_) => GradeResult::Fail,
            Err(_) => GradeResult::Refused,
        }
    }
}

pub(super) fn grade(args: &GradeArgs) -> CliResult {
    if let Some(stages) = lab::stages(&args.homework)? {
        return lab::grade(&stages, args);
    }
    let problems = ProblemSet::of(from_ref(&args.homework))?.problems;
    let paths = list_files(args, SubmissionKind::Homework)?.into_paths();
    let seed = Seed(args.seed);
    let grades = threads::map(&paths, thread_count(args.threads), |path| {
        match read(path, args) {
            Ok((student, sheet)) => GradedFile {
                score: score(&problems, &student, &sheet, seed),
                student: Some(student),
            },
            Err(refusal) => GradedFile {
                student: None,
                score: Err(refusal),
            },
        }
    });

    let mut rows = vec![COLUMNS.map(str::to_owned).to_vec()];
    for (path, grade) in paths.iter().zip(&grades) {
        rows.push(row(path, grade, &grades));
    }
    let results: Vec<GradeResult> = grades.iter().map(GradedFile::result).collect();
    Ok(print_grades(&rows, &results, args.format))
}

fn list_files(args: &GradeArgs, kind: SubmissionKind) -> Result<SubmissionFiles, GradeError> {
    let mut files = SubmissionFiles::new(kind);
    for path in &args.submissions {
        let metadata = path.symlink_metadata();
        if metadata.is_err_and(|error| error.kind() == ErrorKind::NotFound) {
            return Err(GradeError::NotFound(path.clone()));
        }
        files.add(path.clone());
    }

    files.remove(Path::new(&args.homework));
    if files.paths.is_empty() && files.others.is_empty() {
        return Err(GradeError::NoSubmission(kind));
    }
    Ok(files)
}

/// Prints the rows, and below a table the count of each result. Returns the exit status.
fn print_grades(rows: &[Vec<String>], results: &[GradeResult], format: GradeFormat) -> u8 {
    print(&format_rows(rows, format));
    let count = |wanted: GradeResult| results.iter().filter(|result| **result == wanted).count();
    if format == GradeFormat::Table {
        let counts = GradeResult::VARIANTS
            .iter()
            .map(|&result| format!("{} {result}", count(result)));
        print(&format!("\n{}\n", join(counts, ", ")));
    }
    if count(GradeResult::Pass) < results.len() {
        return EXIT_FAILED;
    }
    0
}

fn read(path: &Path, args: &GradeArgs) -> Result<(StudentName, AnswerSheet), Refusal> {
    let sheet = AnswerSheet::parse(&read_submission(path)?)?;
    let student = sheet.student()?;
    if !student.is_in(&student_name(path, args.names)) {
        return Err(Refusal::OtherStudent(student));
    }
    Ok((student, sheet))
}

fn score(
    problems: &[Problem],
    student: &StudentName,
    sheet: &AnswerSheet,
    seed: Seed,
) -> Result<Score, Refusal> {
    let mut homework = Homework::new(problems, student.clone(), seed)?;
    homework.fill_in(sheet)?;
    Ok(homework.score())
}

fn row(path: &Path, grade: &GradedFile, all: &[GradedFile]) -> Vec<String> {
    let mut reasons = Vec::new();
    let files = all
        .iter()
        .filter(|other| other.student == grade.student)
        .count();
    if grade.student.is_some() && files > 1 {
        reasons.push(format!("{files} files have this student"));
    }
    match &grade.score {
        Ok(score) => {
            for (what, numbers) in [("wrong", &score.wrong), ("no answer", &score.open)] {
                if !numbers.is_empty() {
                    let numbers = join(numbers.iter().map(ToString::to_string), " ");
                    reasons.push(format!("{what}: {numbers}"));
                }
            }
        }
        Err(refusal) => reasons.push(refusal.to_string()),
    }
    let score = grade.score.as_ref().ok();
    vec![
        path.to_string_lossy().into_owned(),
        grade
            .student
            .as_ref()
            .map(ToString::to_string)
            .unwrap_or_default(),
        grade.result().to_string(),
        score
            .map(|score| score.right.to_string())
            .unwrap_or_default(),
        score
            .map(|score| score.total().to_string())
            .unwrap_or_default(),
        reasons.join(", "),
    ]
}
