//! Grades the homework of a part or a lesson. Every file gets a row, whatever it holds.

use std::{path::Path, slice::from_ref};

use laggard_lab::grading::GradeResult;
use laggard_practice::{
    AnswerSheet, Homework, Problem, ProblemError, Score, SheetError, StudentName,
};
use laggard_sim::Seed;
use laggard_support::{text::join, threads};

use super::{
    GradeError,
    files::{SubmissionError, read_submission, student_name},
    list_files, print_grades,
};
use crate::cli::{args::GradeArgs, error::CliResult, homework::ProblemSet, threads::thread_count};

const COLUMNS: [&str; 6] = ["file", "student", "result", "right", "questions", "reason"];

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
    if !args.seeds.is_empty() {
        return Err(GradeError::SeedsForHomework.into());
    }
    let problems = ProblemSet::of(from_ref(&args.challenge))?.problems;
    let files = list_files(args)?;
    let paths = [files.paths, files.skipped].concat();
    if paths.is_empty() {
        return Err(GradeError::NoSubmission.into());
    }
    let seed = Seed(args.seed.unwrap_or(0));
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
        grade.result().name().to_owned(),
        score
            .map(|score| score.right.to_string())
            .unwrap_or_default(),
        score
            .map(|score| score.total().to_string())
            .unwrap_or_default(),
        reasons.join(", "),
    ]
}
