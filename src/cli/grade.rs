//! `laggard grade`: grades submissions on all cores, or prints the seeds of students.

mod files;
mod homework;
mod table;

use std::{
    collections::BTreeMap,
    num::NonZeroUsize,
    path::{Path, PathBuf},
    slice::from_ref,
};

use laggard_lab::grading::{Challenge, GradeResult, SubmissionGrade};
use laggard_run::check::Verdict;
use laggard_sim::Seed;
use laggard_support::threads;
use strum::VariantArray;

use self::{
    files::{SubmissionFiles, read_submission, student_name},
    table::{format_rows, printable},
};
use super::{
    args::{GradeArgs, GradeFormat, NameSource},
    error::CliResult,
    given::{expand_lesson_lists, find_lesson, load},
    output::{print, print_error},
    threads::thread_count,
};

/// The exit status if a submission, or the challenge's own solution, does not pass.
const EXIT_FAILED: u8 = 1;

const COLUMNS: [&str; 7] = [
    "file", "student", "seed", "result", "commands", "line", "reason",
];

/// The reason why nothing is graded.
#[derive(Debug, thiserror::Error)]
enum GradeError {
    #[error("`{}` {reason}", printable(.preset))]
    InvalidChallenge { preset: String, reason: String },
    #[error("there is no file or folder `{}`", path_text(.0))]
    NotFound(PathBuf),
    #[error("there is no submission\nhelp: name YAML files, or folders that hold them")]
    NoSubmission,
    #[error(
        "--seeds is only for a challenge\nhelp: for homework, give all students one seed; their names choose their questions"
    )]
    SeedsForHomework,
}

struct Submission {
    path: PathBuf,
    student: String,
    seed: Seed,
}

pub(super) fn grade(args: &GradeArgs) -> CliResult {
    let lessons = expand_lesson_lists(from_ref(&args.challenge));
    if lessons != [args.challenge.as_str()] {
        return homework::grade(args);
    }
    let scenario = load(&find_lesson(&args.challenge)?)?;
    if scenario.lesson.is_some() {
        return homework::grade(args);
    }
    let challenge = Challenge::new(scenario).map_err(|reason| GradeError::InvalidChallenge {
        preset: args.challenge.clone(),
        reason: reason.to_string(),
    })?;
    if !args.seeds.is_empty() {
        return Ok(print_seeds(&challenge, args));
    }

    let mut submissions = Vec::new();
    for path in find_files(args)? {
        let student = student_name(&path, args.names);
        let seed = args
            .seed
            .map_or_else(|| challenge.student_seed(&student), Seed);
        submissions.push(Submission {
            path,
            student,
            seed,
        });
    }
    let grades = grade_all(&challenge, &submissions, thread_count(args.threads));

    let mut rows = vec![COLUMNS.map(str::to_owned).to_vec()];
    for (submission, grade) in submissions.iter().zip(&grades) {
        rows.push(row(submission, grade));
    }
    let results: Vec<GradeResult> = grades.iter().map(|grade| grade.result).collect();
    let status = print_grades(&rows, &results, args.format);
    if let Some(warning) = repeated_name_warning(&submissions, args.names) {
        print_error(&warning);
    }
    Ok(status)
}

/// Prints the rows, and below a table the count of each result. Returns the exit status.
fn print_grades(rows: &[Vec<String>], results: &[GradeResult], format: GradeFormat) -> u8 {
    print(&format_rows(rows, format));
    let count = |wanted: GradeResult| results.iter().filter(|result| **result == wanted).count();
    if format == GradeFormat::Table {
        let counts: Vec<String> = GradeResult::VARIANTS
            .iter()
            .map(|&result| format!("{} {}", count(result), result.name()))
            .collect();
        print(&format!("\n{}\n", counts.join(", ")));
    }
    if count(GradeResult::Pass) < results.len() {
        return EXIT_FAILED;
    }
    0
}

fn path_text(path: &Path) -> String {
    printable(&path.to_string_lossy())
}

fn list_files(args: &GradeArgs) -> Result<SubmissionFiles, GradeError> {
    let mut files = SubmissionFiles::default();
    for path in &args.submissions {
        if path
            .symlink_metadata()
            .is_err_and(|error| error.kind() == std::io::ErrorKind::NotFound)
        {
            return Err(GradeError::NotFound(path.clone()));
        }
        files.add(path.clone());
    }

    files.remove(Path::new(&args.challenge));
    Ok(files)
}

/// Returns the answers to a challenge, and warns about other files.
fn find_files(args: &GradeArgs) -> Result<Vec<PathBuf>, GradeError> {
    let files = list_files(args)?;
    for path in files.skipped.iter().map(|path| path_text(path)) {
        print_error(&format!(
            "warning: `{path}` is not graded: it does not end in .yaml or .yml"
        ));
    }
    if files.paths.is_empty() {
        return Err(GradeError::NoSubmission);
    }
    Ok(files.paths)
}

/// Grades the submissions in parallel, and returns the grades in the same order.
fn grade_all(
    challenge: &Challenge,
    submissions: &[Submission],
    threads: NonZeroUsize,
) -> Vec<SubmissionGrade> {
    threads::map(
        submissions,
        threads,
        |Submission { path, seed, .. }| match read_submission(path) {
            Ok(bytes) => challenge.grade(&bytes, *seed),
            Err(error) => SubmissionGrade::refused(error.to_string()),
        },
    )
}

fn row(submission: &Submission, grade: &SubmissionGrade) -> Vec<String> {
    let number =
        |number: Option<usize>| number.map_or_else(String::new, |number| number.to_string());
    vec![
        submission.path.to_string_lossy().into_owned(),
        submission.student.clone(),
        submission.seed.0.to_string(),
        grade.result.name().to_owned(),
        number(grade.commands),
        number(grade.line),
        grade.reason.clone(),
    ]
}

/// Returns a warning about the first student who has two files, if there is one.
fn repeated_name_warning(submissions: &[Submission], names: NameSource) -> Option<String> {
    let help = match names {
        NameSource::File => "if each student has a folder, add `--names folder`",
        NameSource::Folder => "if the files have the students' names, leave out `--names folder`",
    };
    let mut paths = BTreeMap::new();
    for Submission { path, student, .. } in submissions {
        if let Some(earlier) = paths.insert(student.to_lowercase(), path) {
            let first = path_text(earlier);
            let second = path_text(path);
            return Some(format!(
                "warning: `{first}` and `{second}` have the same student and seed\nhelp: {help}"
            ));
        }
    }
    None
}

fn print_seeds(challenge: &Challenge, args: &GradeArgs) -> u8 {
    let mut rows = vec![vec!["student".to_owned(), "seed".to_owned()]];
    let mut status = 0;
    for student in &args.seeds {
        let seed = challenge.student_seed(student);
        rows.push(vec![student.clone(), seed.0.to_string()]);
        if let Some(Verdict::Violated(evidence)) = challenge.check_solution(seed) {
            let why = evidence.first().map_or("", |evidence| &evidence.text);
            print_error(&format!(
                "warning: the goal with the seed of {}: {why}",
                printable(student)
            ));
            status = EXIT_FAILED;
        }
    }
    print(&format_rows(&rows, args.format));
    status
}
