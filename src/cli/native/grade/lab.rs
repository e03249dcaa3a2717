//! Grades each student's program in each stage, and makes the report. Every such pair has its own
//! processes, so its result depends on no other pair.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use laggard_program::{ChildProgram, Isolation, LoadError};
use laggard_screen::course::lessons::lesson_name;
use laggard_support::{encoding::decode_lossy, text::join, threads};

use super::{
    class_list::{ClassList, Matcher, SubmissionMark},
    confinement::choose_confinement,
    files::{SubmissionKind, read_submission},
    list_files,
    own_files::own_files,
    report::Report,
    result::GradeResult,
    sender::{Sender, split_number},
    stage::{GradingStage, MAX_STAGE_TIME, StageGrade},
    submission::{LabFile, Submission, group},
    table::{DataCell, DataTable, TextRow, fits_terminal, printable, text_table, wrap},
};
use crate::cli::{
    error::CliResult,
    native::{
        args::GradeArgs, paths::expand_patterns, progress::progress_line, threads::thread_count,
    },
};

/// The columns of CSV and JSON. Those of the stages stand between the two lists.
const FIRST_COLUMNS: [&str; 7] = [
    "file", "student", "result", "points", "maximum", "passed", "stages",
];
const LAST_COLUMNS: [&str; 2] = ["reason", "command"];
/// The columns that precede those of the stages in a terminal.
const TEXT_COLUMNS: [&str; 4] = ["student", "result", "points", "passed"];

/// The result of one program.
struct ProgramGrade<'a> {
    file: &'a LabFile,
    result: GradeResult,
    /// A program that is refused or not graded has no score.
    score: Option<LabScore>,
    /// The result of each stage. It is empty if the program was refused.
    stages: Vec<GradeResult>,
    reason: String,
    command: String,
}

#[derive(Clone, Copy)]
struct LabScore {
    points: usize,
    maximum: usize,
    passed: usize,
}

pub(super) fn grade(
    stages: &[GradingStage],
    class: Option<&ClassList>,
    args: &GradeArgs,
) -> CliResult<Report> {
    let paths = list_files(args, SubmissionKind::Program)?.into_paths();
    let files: Vec<LabFile> = paths.into_iter().map(LabFile::read).collect();
    let arguments = expand_patterns(&args.submissions)?;
    let submissions = group(&files, &arguments);
    let (confinement, warning) = choose_confinement(args)?;
    let isolation_of = |program: &LabFile, submission: &Submission<'_>| Isolation {
        files: own_files(program, submission, &files, &arguments),
        confinement,
    };
    let grades = grade_all(&submissions, stages, isolation_of, args)?;

    let matcher = class.map(|class| Matcher::new(class, files.iter().map(|file| &file.sender)));
    let names = column_names(stages);
    let headings = FIRST_COLUMNS
        .into_iter()
        .chain(names.iter().map(String::as_str));
    let mut data = DataTable {
        headings: headings.chain(LAST_COLUMNS).map(str::to_owned).collect(),
        rows: Vec::new(),
    };
    let mut marks = Vec::new();
    let mut notes = Vec::new();
    for (submission, grade) in submissions.iter().zip(&grades) {
        marks.push(grade.mark(submission, matcher));
        data.rows.push(grade.data_row(stages.len(), &grades));
        notes.extend(several_programs_note(submission, grade, &grades));
    }
    notes.extend(identical_programs(&grades));
    notes.extend(warning);
    Ok(Report {
        data,
        table: terminal_table(&names, &grades),
        notes,
        marks,
        maximum: maximum(stages),
    })
}

/// Says which program counts, if the student has handed in several.
fn several_programs_note<'a>(
    submission: &Submission<'_>,
    grade: &ProgramGrade<'a>,
    all: &[ProgramGrade<'a>],
) -> Option<String> {
    let count = submission.programs.as_ref().ok()?.len();
    (count > 1).then(|| {
        format!(
            "{} handed in {count} programs, and the row describes `{}`.",
            printable(&grade.student(all)),
            printable(&grade.file.sender.file)
        )
    })
}

fn maximum(stages: &[GradingStage]) -> usize {
    stages.iter().map(|stage| stage.weight).sum()
}

/// Returns the grade that counts for each submission. It uses all threads, and shows the progress.
fn grade_all<'a>(
    submissions: &[Submission<'a>],
    stages: &[GradingStage],
    isolation_of: impl Fn(&LabFile, &Submission<'_>) -> Isolation,
    args: &GradeArgs,
) -> Result<Vec<ProgramGrade<'a>>, LoadError> {
    let mut programs = Vec::new();
    for submission in submissions {
        for program in submission.programs.iter().flatten() {
            programs.push((&program.path, isolation_of(program, submission)));
        }
    }
    let tasks: Vec<_> = programs
        .iter()
        .flat_map(|program| stages.iter().map(move |stage| (program, stage)))
        .collect();
    let runs = tasks.iter().map(|(_, stage)| stage.runs.len() as u64);
    let progress = progress_line(0, runs.sum());
    let results = threads::map(&tasks, thread_count(args.threads.value), |task| {
        let ((path, isolation), stage) = task;
        let mut runs_left = stage.runs.len() as u64;
        let after_run = || {
            runs_left -= 1;
            progress.inc(1);
        };
        let grade = ChildProgram::load_isolated(path, isolation.clone()).map(|program| {
            stage.grade(
                program.without_texts(),
                isolation.clone(),
                MAX_STAGE_TIME,
                after_run,
            )
        });
        progress.inc(runs_left);
        grade
    });
    if results
        .iter()
        .any(|result| matches!(result, Err(LoadError::NoPython)))
    {
        return Err(LoadError::NoPython);
    }

    let mut results = results.chunks(stages.len());
    let grade_of = |submission: &Submission<'a>| match &submission.programs {
        Ok(programs) => {
            let played = programs.iter().zip(&mut results);
            let grades = played.map(|(file, results)| ProgramGrade::new(file, stages, results));
            grades
                .min_by_key(ProgramGrade::precedence)
                .expect("there is at least one program")
        }
        Err(reason) => ProgramGrade::refused(submission.files[0], reason.to_string()),
    };
    Ok(submissions.iter().map(grade_of).collect())
}

impl<'a> ProgramGrade<'a> {
    fn new(
        file: &'a LabFile,
        stages: &[GradingStage],
        results: &[Result<StageGrade, LoadError>],
    ) -> Self {
        let mut grade = Self {
            result: GradeResult::Pass,
            ..Self::refused(file, String::new())
        };
        let mut score = LabScore {
            points: 0,
            maximum: maximum(stages),
            passed: 0,
        };
        for (stage, result) in stages.iter().zip(results) {
            let (result, run, reason) = match result {
                Err(error) => return Self::refused(file, error.problem()),
                Ok(StageGrade::Passed) => {
                    score.points += stage.weight;
                    score.passed += 1;
                    grade.stages.push(GradeResult::Pass);
                    continue;
                }
                Ok(StageGrade::Failed { run, reason }) => (GradeResult::Fail, run, reason),
                Ok(StageGrade::NotGraded { run, reason }) => (GradeResult::NotGraded, run, reason),
            };
            grade.stages.push(result);
            if result > grade.result {
                grade.result = result;
                grade.reason = format!("{}: {reason}", stage.name);
                grade.command = stage.command(*run, &file.path);
            }
        }
        if grade.result != GradeResult::NotGraded {
            grade.score = Some(score);
        }
        grade
    }

    fn refused(file: &'a LabFile, reason: String) -> Self {
        Self {
            file,
            result: GradeResult::Refused,
            score: None,
            stages: Vec::new(),
            reason,
            command: String::new(),
        }
    }

    /// Returns the sort key that decides which of a student's programs counts. A pass comes first.
    /// Next is a program without a score, because it could be better than any that fails. The
    /// others follow by their points.
    fn precedence(&self) -> (bool, Option<Reverse<usize>>) {
        (
            self.result != GradeResult::Pass,
            self.score.map(|score| Reverse(score.points)),
        )
    }

    fn mark(&self, submission: &Submission<'_>, matcher: Option<Matcher<'_>>) -> SubmissionMark {
        let sender = &self.file.sender;
        let senders: Vec<&Sender> = submission.files.iter().map(|file| &file.sender).collect();
        SubmissionMark {
            file: self.path(),
            account: sender.account.clone(),
            result: self.result,
            points: self.score.map(|score| score.points),
            maximum: None,
            rows: matcher.map_or_else(Vec::new, |matcher| {
                matcher.rows_of_program(sender, &senders)
            }),
        }
    }

    fn path(&self) -> String {
        self.file.path.to_string_lossy().into_owned()
    }

    /// Returns the student's account, or else the name of the file. If several students have used
    /// that name, the folder tells them apart.
    fn student(&self, all: &[Self]) -> String {
        let sender = &self.file.sender;
        let mut others = all.iter().map(|other| &other.file.sender);
        let is_ambiguous =
            others.any(|other| other.file == sender.file && other.folder != sender.folder);
        match &sender.account {
            Some(account) => account.label(),
            None if is_ambiguous => sender.folder.clone(),
            None => sender.stem().to_owned(),
        }
    }

    /// Returns the cells for CSV and JSON.
    fn data_row(&self, stages: usize, all: &[Self]) -> Vec<DataCell> {
        let result_cell = |result: &GradeResult| DataCell::text(&result.to_string());
        let mut row = vec![
            DataCell::text(&self.path()),
            DataCell::text(&self.student(all)),
            result_cell(&self.result),
        ];
        if let Some(score) = self.score {
            row.extend([score.points, score.maximum, score.passed, stages].map(DataCell::Count));
        }
        row.resize(FIRST_COLUMNS.len(), DataCell::Empty);
        row.extend(self.stages.iter().map(result_cell));
        row.resize(FIRST_COLUMNS.len() + stages, DataCell::Empty);
        row.extend([DataCell::text(&self.reason), DataCell::text(&self.command)]);
        row
    }

    /// Returns the row for a terminal, which ends with the cells for the `stages`.
    fn text_row(&self, stages: impl IntoIterator<Item = String>, all: &[Self]) -> TextRow {
        let mut cells = vec![self.student(all), self.result.to_string()];
        if let Some(score) = self.score {
            cells.push(format!("{}/{}", score.points, score.maximum));
            cells.push(format!("{}/{}", score.passed, self.stages.len()));
        }
        cells.resize(TEXT_COLUMNS.len(), String::new());
        cells.extend(stages);
        TextRow {
            cells,
            file: self.path(),
            is_refused: self.result == GradeResult::Refused,
            reason: self.reason.clone(),
            command: self.command.clone(),
        }
    }
}

/// Returns a heading for each stage that differs from all other headings.
fn column_names(stages: &[GradingStage]) -> Vec<String> {
    let mut names: Vec<String> = Vec::new();
    for (number, stage) in (1..).zip(stages) {
        let mut name = lesson_name(&stage.name).to_owned();
        while names.contains(&name)
            || FIRST_COLUMNS.contains(&&*name)
            || LAST_COLUMNS.contains(&&*name)
        {
            name = format!("{name} ({number})");
        }
        names.push(name);
    }
    names
}

/// Returns the table with the `names` of the stages, or with their numbers if the names do not fit.
fn terminal_table(names: &[String], grades: &[ProgramGrade<'_>]) -> String {
    let first = TEXT_COLUMNS.map(str::to_owned);
    let headings = [&first, names].concat();
    let rows: Vec<TextRow> = grades
        .iter()
        .map(|grade| grade.text_row(grade.stages.iter().map(GradeResult::to_string), grades))
        .collect();
    if fits_terminal(&headings, &rows) {
        return text_table(&headings, &rows);
    }

    let numbers = stage_numbers(names);
    let mut rows = Vec::new();
    for grade in grades {
        let signs = grade.stages.iter().zip(&numbers).map(|(result, number)| {
            let sign = match result {
                GradeResult::Pass => '+',
                GradeResult::Fail => '-',
                GradeResult::Refused | GradeResult::NotGraded => '?',
            };
            format!("{sign:width$}", width = number.len())
        });
        rows.push(grade.text_row([join(signs, " ")], grades));
    }
    let table = text_table(&[&first[..], &[numbers.join(" ")]].concat(), &rows);
    let legend = format!(
        "The numbered columns are the stages {}.\n+ is passed, - is failed, and ? is not graded.",
        join(names.iter().map(|name| printable(name)), ", ")
    );
    format!("{table}\n{}\n", wrap(&legend, ""))
}

/// Returns the numbers in which the names end if these tell them apart, and otherwise counts from 1.
fn stage_numbers(names: &[String]) -> Vec<String> {
    let endings = names.iter().map(|name| split_number(name).1);
    let distinct: BTreeSet<&str> = endings
        .clone()
        .filter(|number| !number.is_empty())
        .collect();
    if distinct.len() == names.len() {
        return endings.map(str::to_owned).collect();
    }
    (1..=names.len()).map(|number| number.to_string()).collect()
}

/// Returns a warning for each group of identical programs that have earned points. A program does
/// not name its author, so the teacher has to decide for whom it counts.
fn identical_programs(grades: &[ProgramGrade<'_>]) -> Vec<String> {
    let mut groups: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for grade in grades {
        if grade.score.is_some_and(|score| score.points > 0)
            && let Ok(code) = read_submission(&grade.file.path)
        {
            let file = format!("`{}`", printable(&grade.path()));
            groups
                .entry(decode_lossy(&code).into_owned())
                .or_default()
                .push(file);
        }
    }
    let copies = groups.into_values().filter(|files| files.len() > 1);
    copies
        .map(|files| {
            format!(
                "warning: these programs are identical: {}",
                files.join(", ")
            )
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use laggard_testkit::{for_draws, runs};
    use proptest::{collection::vec, prop_assert, prop_assert_eq, sample::select};

    use super::{super::stage::load_stages, *};

    #[test]
    fn the_points_are_the_weights_of_the_passed_stages_unless_one_is_not_graded() {
        let file = LabFile::read("Ann Marie Lee_27_assignsubmission_file_a.py".into());
        let mut stages = load_stages("lab", laggard_sim::Seed(0)).unwrap().unwrap();
        let failed = StageGrade::Failed {
            run: 0,
            reason: "why ".repeat(50),
        };
        let not_graded = StageGrade::NotGraded {
            run: 0,
            reason: String::new(),
        };
        let result = select(vec![
            StageGrade::Passed,
            StageGrade::Passed,
            failed,
            not_graded.clone(),
        ]);
        for_draws(
            runs(40, 2_000),
            &vec((1..50_usize, result), stages.len()),
            |draws| {
                let mut expected = Some(0);
                for (stage, (weight, result)) in stages.iter_mut().zip(&draws) {
                    stage.weight = *weight;
                    if *result == StageGrade::Passed {
                        expected = expected.map(|points| points + weight);
                    } else if *result == not_graded {
                        expected = None;
                    }
                }
                let results: Vec<_> = draws.into_iter().map(|(_, result)| Ok(result)).collect();
                let grade = ProgramGrade::new(&file, &stages, &results);
                prop_assert_eq!(grade.score.map(|score| score.points), expected);

                let command = grade.command.clone();
                let table = terminal_table(&column_names(&stages), &[grade]).replace(&command, "");
                prop_assert!(table.lines().all(|line| line.len() <= 80), "{table}");
                Ok(())
            },
        );
    }
}
