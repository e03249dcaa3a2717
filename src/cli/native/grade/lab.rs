//! `laggard grade lab`: plays the stages of the lab with each student's program. Every submission
//! has its own processes, which end as soon as it is graded.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
    sync::Arc,
    time::{Duration, Instant},
};

use laggard_explain::describe_failure;
use laggard_program::{ChildProgram, LoadError};
use laggard_run::{ExpectationResult, RunDetail, RunOptions, check::Verdict, run_with};
use laggard_sim::{
    Seed,
    protocol::program::{CallResult, NotForPrograms, Program, ProgramCall},
    scenario::Scenario,
};
use laggard_support::{encoding::normalize, files::is_pattern, text::join, threads};
use laggard_term::shell::{shell_quote, with_program_option};

use super::{
    GradeResult, Report,
    class_list::{ClassList, Mark},
    files::{SubmissionKind, read_submission},
    list_files,
    sender::Sender,
    table::printable,
};
use crate::{
    cli::{
        error::CliResult,
        given::{expand_lesson_lists, find_lesson, is_list, load},
        native::{args::GradeArgs, progress::progress_line, threads::thread_count},
        output::print_error,
    },
    presets::{LAB_PARTS, LAB_STAGES, problems_of},
};

const SEEDS_PER_STAGE: u8 = 10;
/// How long all runs of one stage may take. Without a limit, a program whose calls each end just
/// in time would hold up the report for hours.
const MAX_STAGE_SECONDS: u64 = 120;

const COLUMNS: [&str; 7] = [
    "file", "student", "result", "passed", "stages", "reason", "command",
];
/// The first columns fit a terminal together. A failure and its command each need a line.
const SHORT_COLUMNS: usize = 5;

const NO_SANDBOX: &str = "\
warning: there is no sandbox, so these programs run with your permissions
help: use a container to grade programs that you have not read";

/// A preset that a program must pass.
pub(super) struct Stage {
    /// The argument that opens the preset.
    name: String,
    preset: Arc<Scenario>,
}

/// The reason why no program at all can be graded.
#[derive(Debug, thiserror::Error)]
enum LabError {
    #[error(transparent)]
    NoPython(LoadError),
    #[error("the stage `{stage}` cannot run a program: {reason}")]
    UnsuitableStage {
        stage: String,
        reason: NotForPrograms,
    },
}

/// The result of one file.
enum ProgramGrade<'a> {
    /// The stages that the program has failed, in their order.
    Played(Vec<FailedStage<'a>>),
    /// The reason why the file was not run.
    Refused(String),
}

/// The first run of a stage that a program has not passed.
struct FailedStage<'a> {
    stage: &'a Stage,
    seed: Seed,
    reason: String,
}

/// Returns the stages that `argument` names, or `None` if it names homework. Only this argument
/// decides whether code is run, so no student's file can turn homework into a lab.
pub(super) fn stages(argument: &str) -> CliResult<Option<Vec<Stage>>> {
    let part = |wanted: &str| LAB_PARTS.iter().find(|(name, _)| *name == wanted);
    if part(argument).is_none() && !LAB_STAGES.contains(&argument) && !is_list(argument) {
        return Ok(None);
    }
    let entries = if is_list(argument) {
        expand_lesson_lists(&[argument.to_owned()])?
    } else {
        vec![argument.to_owned()]
    };
    let mut names = Vec::new();
    for entry in entries {
        if let Some((_, stages)) = part(&entry) {
            names.extend(stages.iter().map(ToString::to_string));
        } else {
            names.push(find_lesson(&entry)?);
        }
    }

    let mut stages = Vec::new();
    for name in names {
        let preset = load(&name)?;
        let has_no_problems = problems_of(&preset).is_ok_and(|problems| problems.is_empty());
        if !has_no_problems {
            return Ok(None);
        }
        stages.push(Stage { name, preset });
    }
    Ok((!stages.is_empty()).then_some(stages))
}

pub(super) fn grade(
    stages: &[Stage],
    class: Option<&ClassList>,
    args: &GradeArgs,
) -> CliResult<Report> {
    let files = list_files(args, SubmissionKind::Program)?;
    let is_single_file =
        matches!(&args.submissions[..], [only] if !only.is_dir() && !is_pattern(only));
    if !is_single_file {
        print_error(NO_SANDBOX);
    }

    let mut grades = grade_all(&files.paths, stages, args)?;
    for _ in &files.others {
        let reason = "in a folder, only .py files are run";
        grades.push(ProgramGrade::Refused(reason.to_owned()));
    }
    let paths = files.into_paths();
    let senders: Vec<Sender> = paths.iter().map(|path| Sender::of(path)).collect();
    let mut rows = vec![COLUMNS.map(str::to_owned).to_vec()];
    let mut marks = Vec::new();
    for ((path, sender), grade) in paths.iter().zip(&senders).zip(&grades) {
        let mark = Mark {
            file: path.to_string_lossy().into_owned(),
            result: grade.result(),
            points: match grade {
                ProgramGrade::Played(failures) => Some(stages.len() - failures.len()),
                ProgramGrade::Refused(_) => None,
            },
            rows: class.map_or_else(Vec::new, |class| class.rows_of(sender)),
        };
        let mut row = vec![
            mark.file.clone(),
            student(sender, &senders),
            mark.result.to_string(),
        ];
        row.extend(grade.details(path, stages.len()));
        rows.push(row);
        marks.push(mark);
    }
    Ok(Report {
        rows,
        table_columns: SHORT_COLUMNS,
        notes: identical_programs(&paths, &marks),
        marks,
        maximum: stages.len(),
    })
}

/// Returns the student's account, or else the name of the file. If several students have used that
/// name, the folder tells them apart.
fn student(sender: &Sender, all: &[Sender]) -> String {
    let is_namesake = |other: &Sender| other.file == sender.file && other.folder != sender.folder;
    match &sender.account {
        Some(account) => account.label(),
        None if all.iter().any(is_namesake) => sender.folder.clone(),
        None => sender.stem().to_owned(),
    }
}

/// Returns a warning for each group of identical programs that have earned points. A program does
/// not name its author, so the teacher has to decide for whom it counts.
fn identical_programs(paths: &[PathBuf], marks: &[Mark]) -> Vec<String> {
    let mut groups: BTreeMap<Vec<u8>, Vec<String>> = BTreeMap::new();
    for (path, mark) in paths.iter().zip(marks) {
        if mark.points.is_some_and(|points| points > 0)
            && let Ok(code) = read_submission(path)
            && let Ok(code) = normalize(&code)
        {
            let file = format!("`{}`", printable(&mark.file));
            groups.entry(code.into_owned()).or_default().push(file);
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

/// Grades the programs on all threads, and shows the progress meanwhile.
fn grade_all<'a>(
    paths: &[PathBuf],
    stages: &'a [Stage],
    args: &GradeArgs,
) -> Result<Vec<ProgramGrade<'a>>, LabError> {
    let runs_per_stage = usize::from(SEEDS_PER_STAGE);
    let runs = paths.len() * stages.len() * runs_per_stage;
    let progress = progress_line(0, runs as u64);
    let on_stages_done = |count: usize| {
        progress.inc((count * runs_per_stage) as u64);
    };
    let grades = threads::map(paths, thread_count(args.threads.value), |path| {
        grade_program(
            path,
            stages,
            Seed(args.seed.value.unwrap_or(0)),
            &on_stages_done,
        )
    });
    grades.into_iter().collect()
}

fn grade_program<'a>(
    path: &Path,
    stages: &'a [Stage],
    first_seed: Seed,
    on_stages_done: &dyn Fn(usize),
) -> Result<ProgramGrade<'a>, LabError> {
    let program = match ChildProgram::load(path) {
        Ok(program) => Arc::new(program),
        Err(error @ LoadError::NoPython) => return Err(LabError::NoPython(error)),
        Err(error) => {
            on_stages_done(stages.len());
            return Ok(ProgramGrade::Refused(error.problem()));
        }
    };
    let mut failures = Vec::new();
    for stage in stages {
        failures.extend(stage.first_failure(&program, first_seed)?);
        on_stages_done(1);
    }
    Ok(ProgramGrade::Played(failures))
}

impl Stage {
    /// Plays the stage with each seed, until a run does not pass.
    fn first_failure(
        &self,
        program: &Arc<ChildProgram>,
        first_seed: Seed,
    ) -> Result<Option<FailedStage<'_>>, LabError> {
        let program = Arc::new(TimedProgram::starting_now(Arc::clone(program)));
        let scenario = Scenario::clone(&self.preset).with_program(program);
        let scenario = Arc::new(scenario.map_err(|reason| LabError::UnsuitableStage {
            stage: self.name.clone(),
            reason,
        })?);
        let options = RunOptions {
            detail: RunDetail::Figures,
            describe_failure,
            ..RunOptions::default()
        };

        for offset in 0..SEEDS_PER_STAGE {
            let seed = Seed(first_seed.0.wrapping_add(offset.into()));
            let report = run_with(&scenario, seed, options, |_, _| ());
            let reason = match report.timeline.simulation().program_failure() {
                Some(failure) => Some(failure.to_string()),
                None => report.findings.iter().find_map(failure_text),
            };
            if let Some(reason) = reason {
                return Ok(Some(FailedStage {
                    stage: self,
                    seed,
                    reason,
                }));
            }
        }
        Ok(None)
    }
}

/// Returns why a claim or an expectation does not hold, or `None` if it holds.
fn failure_text(finding: &ExpectationResult) -> Option<String> {
    match &finding.verdict {
        Verdict::Holds => None,
        Verdict::Unknown(why) => Some(why.clone()),
        Verdict::Violated(evidence) => {
            Some(join(evidence.iter().map(|piece| piece.text.clone()), "; "))
        }
    }
}

impl ProgramGrade<'_> {
    fn result(&self) -> GradeResult {
        match self {
            Self::Played(failures) if failures.is_empty() => GradeResult::Pass,
            Self::Played(_) => GradeResult::Fail,
            Self::Refused(_) => GradeResult::Refused,
        }
    }

    /// Returns the cells of the [`COLUMNS`] from `passed` on, for the program at `path`.
    fn details(&self, path: &Path, stages: usize) -> [String; 4] {
        let failures = match self {
            Self::Played(failures) => failures,
            Self::Refused(reason) => {
                return [String::new(), String::new(), reason.clone(), String::new()];
            }
        };
        let first = failures.first();
        let reason = first.map(|first| format!("{}: {}", first.stage.name, first.reason));
        [
            (stages - failures.len()).to_string(),
            stages.to_string(),
            reason.unwrap_or_default(),
            first.map(|first| first.command(path)).unwrap_or_default(),
        ]
    }
}

impl FailedStage<'_> {
    /// Returns the command that shows the failed run on the screen.
    fn command(&self, program: &Path) -> String {
        let arguments = with_program_option(&shell_quote(&self.stage.name), Some(program));
        format!("laggard {arguments} --seed {}", self.seed.0)
    }
}

/// A program that fails once it has been in use for [`MAX_STAGE_SECONDS`].
#[derive(Debug)]
struct TimedProgram {
    program: Arc<ChildProgram>,
    started: Instant,
}

impl TimedProgram {
    #[expect(
        clippy::disallowed_methods,
        reason = "only a program that is far too slow notices the time"
    )]
    fn starting_now(program: Arc<ChildProgram>) -> Self {
        let started = Instant::now();
        Self { program, started }
    }
}

impl Program for TimedProgram {
    fn name(&self) -> &str {
        self.program.name()
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        if self.started.elapsed() > Duration::from_secs(MAX_STAGE_SECONDS) {
            return CallResult::failed(format!(
                "its calls took more than {MAX_STAGE_SECONDS} s in this stage"
            ));
        }
        self.program.call(call)
    }
}
