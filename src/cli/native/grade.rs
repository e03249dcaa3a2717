//! `laggard grade`: grades homework or programs on all cores. Every submission gets a row in the
//! report, whatever it contains.
//!
//! ```text
//! files       finds the files                homework     marks files of answers
//! sender      reads who uploaded a file      feedback     sheets, and the problems most missed
//! class_list  the platform's table           submission   finds each student's program
//! table       formats the report             stage        plays one stage with one program
//! report      prints all results             lab          gives programs their points
//! result      the possible verdicts          own_files    what a program gets a copy of
//!                                            confinement  refuses to run programs unprotected
//! ```

mod class_list;
mod confinement;
mod feedback;
mod files;
mod homework;
mod lab;
mod own_files;
mod report;
mod result;
mod sender;
mod stage;
mod submission;
mod table;

use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
};

use laggard_sim::Seed;
use laggard_support::{
    files::{WriteMode, is_same_file},
    text::join,
};

pub(super) use self::stage::stories_of;
use laggard_screen::course::lessons::lesson_name;

use self::{
    class_list::{ClassList, MARK_PREFIX},
    files::{SubmissionFiles, SubmissionKind, is_archive},
    report::{EXIT_FAILED, Report},
    result::GradeResult,
    stage::load_stages,
    table::printable,
};
use super::{
    args::{GradeArgs, GradeFormat},
    paths::expand_patterns,
};
use crate::cli::{
    error::CliResult,
    output::{check_file, print, print_error, write_file},
};

/// The reason why nothing is graded.
#[derive(Debug, thiserror::Error)]
enum GradeError {
    #[error("there is no file or folder `{}`", printable(&.0.to_string_lossy()))]
    NotFound(PathBuf),
    #[error("`{}` is an archive\nhelp: unpack it, and give the folder instead", printable(&.0.to_string_lossy()))]
    Archive(PathBuf),
    #[error("there are no submissions\nhelp: give {0} files, or folders that contain them")]
    NoSubmission(SubmissionKind),
    #[error(
        "--sheets works only for homework\nhelp: for the lab, send each student the command in their row of the report"
    )]
    SheetsForLab,
    #[error(
        "with --class-list, the result is that list as CSV\nhelp: use the format csv, or leave out --class-list to get the report"
    )]
    FormatOfClassList,
    #[error(
        "`{0}` exists, and replacing it could erase earlier marks\nhelp: give -o another name, or use `--class-list {0}` if it is your class list"
    )]
    EarlierMarks(String),
    #[error(
        "a file for Canvas has only one column of marks, so `{0}` would lose its other columns\nhelp: give -o another name"
    )]
    ReplacesExport(String),
}

pub(super) fn grade(args: &GradeArgs) -> CliResult {
    if let Some(list) = &args.class_list {
        return fill_class_list(list, args);
    }
    if let Some(output) = existing_output(args) {
        return Err(earlier_marks_error(output).into());
    }
    args.output.write(|format| {
        let report = grade_files(None, args)?;
        report.print(format, print);
        Ok(report.exit_code())
    })
}

fn grade_files(class: Option<&ClassList>, args: &GradeArgs) -> CliResult<Report> {
    match load_stages(&args.homework, Seed(args.seed.value.unwrap_or(0)))? {
        Some(_) if args.sheets.is_some() => Err(GradeError::SheetsForLab.into()),
        Some(stages) => lab::grade(&stages, class, args),
        None => homework::grade(class, args),
    }
}

/// Adds the marks to the class list, together with any that the output file already has.
fn fill_class_list(list: &Path, args: &GradeArgs) -> CliResult {
    if args
        .output
        .chosen_format()?
        .is_some_and(|format| format != GradeFormat::Csv)
    {
        return Err(GradeError::FormatOfClassList.into());
    }
    let heading = format!("{MARK_PREFIX}{}", lesson_name(&args.homework));
    let mut class = ClassList::read(list, &heading)?;
    let mut mode = WriteMode::Replace;
    if let Some(output) = existing_output(args) {
        if !is_same_file(list, output) {
            class = ClassList::read(output, &heading)
                .ok()
                .and_then(|earlier| class.with_marks_of(&earlier))
                .ok_or_else(|| earlier_marks_error(output))?;
        } else if class.leaves_out_columns() {
            return Err(GradeError::ReplacesExport(printable(&output.to_string_lossy())).into());
        }
        mode = WriteMode::Update;
    } else if let Some(output) = args.output.file.path() {
        check_file(output)?;
    }

    let report = grade_files(Some(&class), args)?;
    report.print(GradeFormat::Text, print_error);
    if let Some(output) = args.output.file.path()
        && report.count(GradeResult::Refused) == report.marks.len()
    {
        print_error(&format!("\n{}", nothing_written_warning(output)));
        return Ok(EXIT_FAILED);
    }
    let notes = class.enter(&heading, &report.marks, report.maximum);
    print_error(&format!("\n{}", join(notes, "\n")));
    match args.output.file.path() {
        Some(output) => write_file(output, &class.to_csv(), mode)?,
        None => print(&class.to_csv()),
    }
    if !class.accepts_all(&report.marks) {
        return Ok(EXIT_FAILED);
    }
    Ok(report.exit_code())
}

/// Returns the file of `-o` if it has contents that could be lost.
fn existing_output(args: &GradeArgs) -> Option<&Path> {
    let path = args.output.file.path()?;
    let metadata = path.metadata().ok()?;
    (metadata.is_file() && metadata.len() > 0).then_some(path)
}

fn earlier_marks_error(output: &Path) -> GradeError {
    GradeError::EarlierMarks(printable(&output.to_string_lossy()))
}

/// Returns the warning that `path` is left as it was. If every submission is refused, the mistake is
/// probably in the command, which must not destroy the results of an earlier run.
fn nothing_written_warning(path: &Path) -> String {
    format!(
        "warning: nothing was written to `{}`, because every submission was refused for the reasons above",
        printable(&path.to_string_lossy())
    )
}

fn list_files(args: &GradeArgs, kind: SubmissionKind) -> CliResult<SubmissionFiles> {
    let mut files = SubmissionFiles::new(kind);
    for path in expand_patterns(&args.submissions)? {
        let metadata = path.symlink_metadata();
        if metadata.is_err_and(|error| error.kind() == ErrorKind::NotFound) {
            return Err(GradeError::NotFound(path).into());
        }
        // Among several files, an archive is one student's submission, and gets a row.
        if is_archive(&path) && args.submissions == [path.as_path()] {
            return Err(GradeError::Archive(path).into());
        }
        files.add(path);
    }

    files.remove(Path::new(&args.homework));
    for teachers_file in args
        .class_list
        .as_deref()
        .into_iter()
        .chain(existing_output(args))
    {
        files.remove(teachers_file);
    }
    if let Some(folder) = &args.sheets {
        files.remove_sheets(folder);
    }
    if files.paths.is_empty() && files.others.is_empty() {
        return Err(GradeError::NoSubmission(kind).into());
    }
    Ok(files)
}
