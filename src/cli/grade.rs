//! `laggard grade`: grades submissions on all cores, or prints the seeds of students.

use std::{
    collections::BTreeMap,
    num::NonZeroUsize,
    path::{Path, PathBuf},
};

use laggard_history::threads;
use laggard_lab::grading::{Challenge, GradeResult, SubmissionGrade};
use laggard_run::check::Verdict;
use laggard_sim::Seed;
use strum::VariantArray;

use super::{
    given::load,
    grade_args::{GradeArgs, GradeFormat, NameSource},
    grade_files::{SubmissionFiles, read_submission, student_name},
    grade_table::{format_rows, printable},
    output::{CliResult, print, print_error},
    threads::thread_count,
};

const COLUMNS: [&str; 7] = [
    "file", "student", "seed", "result", "commands", "line", "reason",
];

struct Submission {
    path: PathBuf,
    student: String,
    seed: Seed,
}

pub(super) fn grade(args: &GradeArgs) -> CliResult {
    let challenge = Challenge::new(load(&args.challenge)?)
        .map_err(|why| format!("error: `{}` {why}", printable(&args.challenge)))?;
    if !args.seeds.is_empty() {
        return Ok(print_seeds(&challenge, args));
    }
    let submission = |path: PathBuf| {
        let student = student_name(&path, args.names);
        Submission {
            seed: args
                .seed
                .map_or_else(|| challenge.student_seed(&student), Seed),
            student,
            path,
        }
    };
    let submissions: Vec<Submission> = find_files(args)?.into_iter().map(submission).collect();
    let grades = grade_all(&challenge, &submissions, thread_count(args.threads));
    let mut rows = vec![COLUMNS.map(str::to_owned).to_vec()];
    rows.extend(
        submissions
            .iter()
            .zip(&grades)
            .map(|(submission, grade)| row(submission, grade)),
    );
    print(&format_rows(&rows, args.format));
    let count = |result: GradeResult| grades.iter().filter(|grade| grade.result == result).count();
    if args.format == GradeFormat::Table {
        let counts: Vec<String> = GradeResult::VARIANTS
            .iter()
            .map(|&result| format!("{} {}", count(result), result.name()))
            .collect();
        print(&format!("\n{}\n", counts.join(", ")));
    }
    if let Some(warning) = repeated_name_warning(&submissions, args.names) {
        print_error(&warning);
    }
    Ok(u8::from(count(GradeResult::Pass) < grades.len()))
}

fn path_text(path: &Path) -> String {
    printable(&path.to_string_lossy())
}

fn find_files(args: &GradeArgs) -> CliResult<Vec<PathBuf>> {
    let mut files = SubmissionFiles::default();
    for path in &args.submissions {
        if path
            .symlink_metadata()
            .is_err_and(|error| error.kind() == std::io::ErrorKind::NotFound)
        {
            return Err(format!(
                "error: there is no file or folder `{}`",
                path_text(path)
            ));
        }
        files.add(path.clone());
    }
    files.remove(Path::new(&args.challenge));
    for path in files.skipped.iter().map(|path| path_text(path)) {
        print_error(&format!(
            "warning: `{path}` is not graded: it does not end in .yaml or .yml"
        ));
    }
    if files.paths.is_empty() {
        return Err(
            "error: there is no submission\nhelp: name YAML files, or folders that hold them"
                .into(),
        );
    }
    Ok(files.paths)
}

/// In the order of the submissions.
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
            Err(why) => SubmissionGrade::refused(why),
        },
    )
}

fn row(
    Submission {
        path,
        student,
        seed,
    }: &Submission,
    grade: &SubmissionGrade,
) -> Vec<String> {
    let number =
        |number: Option<usize>| number.map_or_else(String::new, |number| number.to_string());
    vec![
        path.to_string_lossy().into_owned(),
        student.clone(),
        seed.0.to_string(),
        grade.result.name().to_owned(),
        number(grade.commands),
        number(grade.line),
        grade.reason.clone(),
    ]
}

/// Names the first two files of one student.
fn repeated_name_warning(submissions: &[Submission], names: NameSource) -> Option<String> {
    let mut paths = BTreeMap::new();
    let (first, second) = submissions
        .iter()
        .find_map(|Submission { path, student, .. }| {
            Some((
                path_text(paths.insert(student.to_lowercase(), path)?),
                path_text(path),
            ))
        })?;
    let help = match names {
        NameSource::File => "if each student has a folder, add `--names folder`",
        NameSource::Folder => "if the files have the students' names, leave out `--names folder`",
    };
    Some(format!(
        "warning: `{first}` and `{second}` have the same student and seed\nhelp: {help}"
    ))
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
            status = 1;
        }
    }
    print(&format_rows(&rows, args.format));
    status
}
