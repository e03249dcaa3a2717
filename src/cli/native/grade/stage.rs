//! The stages that the first argument of `laggard grade` names, and the result of one program in
//! one of them.

use std::{
    path::Path,
    sync::{Arc, OnceLock},
    time::{Duration, Instant},
};

use laggard_explain::stage::{StageResult, play};
use laggard_program::Isolation;
use laggard_screen::presets::{LAB_PARTS, problems_of};
use laggard_search::story::{Stories, StoryError, StoryId};
use laggard_sim::{
    Seed,
    protocol::program::{CallResult, NotForPrograms, Program, ProgramCall},
    scenario::Scenario,
};
use laggard_support::shell::{shell_quote, with_program_option};

use crate::cli::{
    error::CliResult,
    input::{expand_lesson_lists, find_lesson, load},
};

/// The number of runs of a stage's script, and also the number of its random stories.
const SEEDS_PER_STAGE: u64 = 10;
/// The wall time after which a stage is left ungraded. Without a limit, a program whose calls each
/// end just in time would hold up the report for hours.
pub(super) const MAX_STAGE_TIME: Duration = Duration::from_mins(20);

const ADVICE_ON_TIME: &str = "Grade this submission again when the machine is less busy. If that does not help, look for code that waits or is very slow.";

/// A preset that a program must pass.
pub(super) struct GradingStage {
    /// The argument that opens the preset.
    pub(super) name: String,
    /// The points that a pass earns.
    pub(super) weight: usize,
    /// A program must pass all of these. They are the same for every submission.
    pub(super) runs: Vec<StageRun>,
}

pub(super) struct StageRun {
    scenario: Arc<Scenario>,
    seed: Seed,
    /// It is `None` for the stage's own script.
    story: Option<StoryId>,
}

/// The result of a program in a stage. `run` is the index of the first run that it has not passed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum StageGrade {
    Passed,
    Failed {
        run: usize,
        reason: String,
    },
    /// The program might pass on another machine. The reason says what to do.
    NotGraded {
        run: usize,
        reason: String,
    },
}

/// The reason why a preset is neither homework nor a stage.
#[derive(Debug, thiserror::Error)]
enum StageError {
    #[error(
        "`{0}` has neither checks nor practice problems, so there is nothing to grade\nhelp: to grade programs, add a `claim` or an `expect` to it; for homework, add `lesson.problems`"
    )]
    NoChecks(String),
    #[error("in `{stage}`, {reason}")]
    InvalidStories { stage: String, reason: StoryError },
    #[error("`{stage}` has no practice problems, and cannot run a program either: {reason}")]
    Unsuitable {
        stage: String,
        reason: NotForPrograms,
    },
}

/// Returns the stages that `argument` names, or `None` if it names homework. Only this argument
/// decides whether code is run, so no student's file can turn homework into a lab.
pub(super) fn load_stages(
    argument: &str,
    first_seed: Seed,
) -> CliResult<Option<Vec<GradingStage>>> {
    // Standard input can be read only once, and no printed command could open it again.
    if argument == "-" {
        return Ok(None);
    }
    let mut presets = Vec::new();
    for name in preset_names(argument)? {
        let preset = load(&name)?;
        // A preset with practice problems is homework, even if they are invalid.
        let is_stage = problems_of(&preset).is_ok_and(|problems| problems.is_empty());
        if !is_stage {
            return Ok(None);
        }
        presets.push((name, preset));
    }
    let mut stages = Vec::new();
    for (name, preset) in presets {
        stages.push(GradingStage::new(name, &preset, first_seed)?);
    }
    Ok((!stages.is_empty()).then_some(stages))
}

/// Returns the stories among the runs of the stage `preset`, or none if they are invalid.
pub(in crate::cli) fn stories_of(preset: &Arc<Scenario>) -> Vec<Arc<Scenario>> {
    let runs = runs_of(preset, Seed(0)).unwrap_or_default();
    let stories = runs.into_iter().filter(|run| run.story.is_some());
    stories.map(|run| run.scenario).collect()
}

fn preset_names(argument: &str) -> CliResult<Vec<String>> {
    // A folder of submissions may be called `lab` too.
    if let Some(names) = lab_part(argument) {
        return Ok(names);
    }
    let mut names = Vec::new();
    for entry in expand_lesson_lists(&[argument.to_owned()])? {
        match lab_part(&entry) {
            Some(part) => names.extend(part),
            None => names.push(find_lesson(&entry)?),
        }
    }
    Ok(names)
}

fn lab_part(name: &str) -> Option<Vec<String>> {
    let (_, stages) = LAB_PARTS.iter().find(|(part, _)| *part == name)?;
    Some(stages.iter().map(|&stage| stage.to_owned()).collect())
}

/// Returns the runs of the stage `preset`, in the order in which they are played.
fn runs_of(preset: &Arc<Scenario>, first_seed: Seed) -> Result<Vec<StageRun>, StoryError> {
    let numbers = || (0..SEEDS_PER_STAGE).map(|offset| first_seed.0.wrapping_add(offset));
    let script_run = |number| StageRun {
        scenario: Arc::clone(preset),
        seed: Seed(number),
        story: None,
    };
    let stories = match Stories::new(preset) {
        Err(StoryError::NoStories) => return Ok(numbers().map(script_run).collect()),
        result => result?,
    };
    let story_run = |id| {
        stories.draw(id).map(|scenario| StageRun {
            seed: scenario.seed,
            scenario,
            story: Some(id),
        })
    };

    // The script shows a plain mistake best. A subtle one is clearer in an aimed story than in a run
    // that meets it by chance.
    let mut runs = vec![script_run(first_seed.0)];
    for id in stories.aimed() {
        runs.push(story_run(id)?);
    }
    runs.extend(numbers().skip(1).map(script_run));
    for number in numbers() {
        runs.push(story_run(StoryId::Random(number))?);
    }
    Ok(runs)
}

impl GradingStage {
    fn new(name: String, preset: &Arc<Scenario>, first_seed: Seed) -> CliResult<Self> {
        if !preset.has_checks() {
            return Err(StageError::NoChecks(name).into());
        }
        if let Err(reason) = Scenario::clone(preset).with_program(Arc::new(IdleProgram)) {
            return Err(StageError::Unsuitable {
                stage: name,
                reason,
            }
            .into());
        }
        let runs = runs_of(preset, first_seed).map_err(|reason| StageError::InvalidStories {
            stage: name.clone(),
            reason,
        })?;
        Ok(Self {
            name,
            weight: preset.weight().into(),
            runs,
        })
    }

    /// Returns the command that shows one of the runs on the screen.
    pub(super) fn command(&self, run: usize, program: &Path) -> String {
        let arguments = with_program_option(&shell_quote(&self.name), Some(program));
        let run = &self.runs[run];
        match run.story {
            Some(id) => format!("laggard {arguments} --story {id}"),
            None => format!("laggard {arguments} --seed {}", run.seed.0),
        }
    }

    /// Plays the runs until one does not pass, or until they have taken `limit` in wall time.
    pub(super) fn grade(
        &self,
        program: impl Program + 'static,
        isolation: Isolation,
        limit: Duration,
        mut after_run: impl FnMut(),
    ) -> StageGrade {
        let program = Arc::new(SupervisedProgram::starting_now(program, isolation, limit));
        for (run, StageRun { scenario, seed, .. }) in self.runs.iter().enumerate() {
            let scenario = Scenario::clone(scenario).with_program(program.clone());
            let scenario = scenario.expect("the runs of a suitable stage suit a program");
            let result = play(&Arc::new(scenario), *seed);
            after_run();
            if let Some(reason) = program.obstacle.get().cloned() {
                return StageGrade::NotGraded { run, reason };
            }
            match result {
                StageResult::Passed => {}
                StageResult::Failed(failure) => {
                    let reason = failure.to_string();
                    return StageGrade::Failed { run, reason };
                }
                StageResult::NotGraded(reason) => return StageGrade::NotGraded { run, reason },
            }
        }
        StageGrade::Passed
    }
}

fn with_advice(problem: &str, advice: &str) -> String {
    format!("{}. {advice}", problem.trim_end_matches('.'))
}

/// Stands in for the submissions, so that an unsuitable preset is reported before any code is run.
#[derive(Debug)]
struct IdleProgram;

impl Program for IdleProgram {
    fn name(&self) -> &'static str {
        "idle"
    }

    fn call(&self, _: &ProgramCall<'_>) -> CallResult {
        CallResult::default()
    }
}

/// A program whose calls are watched for failures that may be due to the teacher's machine, or to
/// the isolation in which it runs.
#[derive(Debug)]
struct SupervisedProgram<P> {
    program: P,
    isolation: Isolation,
    started: Instant,
    limit: Duration,
    /// Why the stage cannot be graded, whatever the run makes of the failed call.
    obstacle: OnceLock<String>,
}

impl<P> SupervisedProgram<P> {
    #[expect(
        clippy::disallowed_methods,
        reason = "the time can withhold a mark, but cannot change it"
    )]
    fn starting_now(program: P, isolation: Isolation, limit: Duration) -> Self {
        Self {
            program,
            isolation,
            started: Instant::now(),
            limit,
            obstacle: OnceLock::new(),
        }
    }

    fn supervise<const N: usize>(
        &self,
        calls: impl FnOnce() -> [CallResult; N],
    ) -> [CallResult; N] {
        let results = if self.started.elapsed() < self.limit {
            calls()
        } else {
            let minutes = self.limit.as_secs() / 60;
            let problem = format!("the stage was stopped after {minutes} minutes");
            std::array::from_fn(|_| CallResult::inconclusive(&problem))
        };
        for error in results.iter().filter_map(|result| result.error.as_ref()) {
            let advice = if error.is_inconclusive {
                ADVICE_ON_TIME.to_owned()
            } else if let Some(obstacle) = self.isolation.obstacle(&error.text) {
                obstacle.to_string()
            } else {
                continue;
            };
            self.obstacle
                .get_or_init(|| with_advice(&error.text, &advice));
        }
        results
    }
}

impl<P: Program> Program for SupervisedProgram<P> {
    fn name(&self) -> &str {
        self.program.name()
    }

    fn call(&self, call: &ProgramCall<'_>) -> CallResult {
        let [result] = self.supervise(|| [self.program.call(call)]);
        result
    }

    fn call_twice(&self, call: &ProgramCall<'_>) -> [CallResult; 2] {
        self.supervise(|| self.program.call_twice(call))
    }
}

#[cfg(test)]
mod tests {
    use laggard_testkit::built_in;

    use super::*;

    fn first_stage() -> GradingStage {
        let stage = GradingStage::new("lab-1".to_owned(), &Arc::new(built_in("lab-1")), Seed(0));
        stage.expect("a stage")
    }

    #[test]
    fn a_stage_that_runs_out_of_wall_time_is_not_graded() {
        let stage = first_stage();
        let in_time = stage.grade(IdleProgram, Isolation::default(), Duration::MAX, || {});
        assert!(matches!(in_time, StageGrade::Failed { .. }), "{in_time:?}");
        let late = stage.grade(IdleProgram, Isolation::default(), Duration::ZERO, || {});
        assert!(matches!(late, StageGrade::NotGraded { .. }), "{late:?}");
    }
}
