//! Plays the unchanged run to its end. Every fix is compared with it.

use std::sync::Arc;

use laggard_preset::{
    WithChanges as _,
    settings::{Context, Entry, present_value},
};
use laggard_run::{
    Timeline,
    check::{AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{ClientId, Simulation, action::Command};

use super::{
    Fix, FixPlatform,
    context::FixContext,
    judge::Judge,
    playback::{Playback, PlaybackState, PlayedRun},
    probe::Damage,
    problem::{FixTarget, Problem},
    schedule::{Schedule, ScheduleSource, has_only_scripted_commands, is_prefix_of},
    stretch::Stretch,
};
use crate::{
    cause::{Cause, CauseDepth, CauseKind, CitedSetting, run_at},
    narrate::operation_of,
    simplifications::simplification_lines,
    subject::DiagnosisSubject,
};

/// The unchanged run, which has the problem.
#[derive(Debug)]
pub(super) struct Baseline {
    pub(super) problem: Problem,
    /// The problem that the client has seen writes out of order, if that is part of it.
    order_problem: Option<Problem>,
    /// The kinds of its cause, the most decisive first.
    pub(super) causes: Vec<CauseKind>,
    pub(super) schedule: Schedule,
    pub(super) played: PlayedRun,
    /// The run at the moment when the problem appeared.
    at_problem: Simulation,
    pub(super) damage: Damage,
    pub(super) context: FixContext,
    simplifications: Vec<String>,
    /// True if the answer to the question gives the levels, so that no fix needs to.
    cites_levels: bool,
}

impl Baseline {
    /// Returns the problem that `fix` must remove.
    pub(super) fn problem_for(&self, fix: &Fix) -> &Problem {
        match &self.order_problem {
            Some(order) if fix.is_for_order => order,
            _ => &self.problem,
        }
    }

    /// Returns the first setting that `fix` changes, with the value that it had when the problem
    /// appeared.
    pub(super) fn present_setting(&self, fix: &Fix) -> Option<Entry> {
        let simulation = &self.at_problem;
        let mut settings = simulation.settings().clone();
        // An operation can have a level of its own, and that is the one which decided.
        for operation in self.story() {
            if operation.act.is_read() {
                settings.read_level = operation.level;
            } else {
                settings.write_level = operation.level;
            }
        }
        let context = Context {
            simulation,
            view: &simulation.view(),
            settings: &settings,
            opened: simulation.scenario(),
            client: self.problem.client.unwrap_or(ClientId(0)),
            key: self.problem.key,
        };
        // A global table has a mode, for which the model needs several settings of its own.
        let hides_regions = FixPlatform::of(simulation.scenario()) == FixPlatform::DynamodbGlobal;
        let has_read = self.story().any(|operation| operation.act.is_read());
        let has_own_levels = self.context.commands.iter().any(
            |command| matches!(command, Command::Submit(operation) if operation.level.is_some()),
        );
        let failure = self.context.failure.as_ref();
        let has_own_timeout = failure.is_some_and(|it| it.client_timeout.is_some());
        let applies = |entry: &Entry| match &*entry.key {
            // In regions, only reads have a level to choose.
            "levels" => {
                !self.cites_levels && !has_own_levels && (has_read || settings.regions().is_none())
            }
            // A client's own limit is the one that has decided.
            key if has_own_timeout && key.ends_with("timeout") => key.starts_with("every_client."),
            key => !(hides_regions && key.starts_with("multi_region.")),
        };
        let values = fix.change.set.iter().filter_map(|option| {
            let (_, value) = option.split_once('=')?;
            // An option such as `cache=off` removes a whole section, which has no single value.
            present_value(option, context).filter(|entry| entry.value != value && value != "off")
        });
        // Some defaults have no spelling, or are valid only beside another setting.
        let can_be_set = |entry: &Entry| {
            let option = format!("{}={}", entry.key, entry.value);
            self.schedule.scenario.with_changes(&[option]).is_ok()
        };
        values.filter(applies).find(can_be_set)
    }

    fn story(&self) -> impl Iterator<Item = &RunOperation> {
        let origins = self.problem.story.iter();
        origins.filter_map(|origin| self.played.operations.get(origin))
    }

    /// Returns true if a fault has destroyed the write. Keeping it is then a fix, even if a later write
    /// replaces it anyway. Against a rival write, the same result would only be an overwrite.
    pub(super) fn has_destroyed_write(&self) -> bool {
        use CauseKind::{Failover, RestartedPrimary, StoppedWaiting, StorageLost};
        let destroys = |cause: &CauseKind| {
            matches!(
                cause,
                Failover | RestartedPrimary | StoppedWaiting | StorageLost
            )
        };
        matches!(
            self.problem.target,
            FixTarget::Write(AnomalyKind::LostWrite, _)
        ) && self.causes.first().is_some_and(destroys)
    }

    /// Returns the line of a check that the `changed` run fails, if the unchanged run fails none.
    /// The checks of a preset say nothing about a run with typed commands.
    pub(super) fn newly_broken_check(&self, changed: &PlayedRun) -> Option<usize> {
        if self.schedule.source != ScheduleSource::Script {
            return None;
        }
        let line = changed.broken_check()?;
        self.played.broken_check().is_none().then_some(line)
    }

    /// Returns the lines of the simplifications that `changed` meets, unlike the unchanged run.
    pub(super) fn new_simplifications(&self, changed: &Timeline) -> Vec<String> {
        let mut lines = simplification_lines(changed);
        lines.retain(|line| !self.simplifications.contains(line));
        lines
    }
}

/// A [`Baseline`] that is still being played.
#[derive(Debug)]
pub(super) struct BaselineRun {
    pub(super) problem: Problem,
    /// The run at the moment for which the user asked for fixes.
    at_problem: Timeline,
    playback: Playback,
    phase: BaselinePhase,
}

#[derive(Debug)]
enum BaselinePhase {
    /// The script is played, to see whether it alone gives the run.
    Script,
    /// The run is played on, to get all its commands.
    Completion,
    /// The same for the short run of a [`Stretch`].
    StretchCompletion,
    /// Those commands are repeated.
    Repetition(Schedule),
}

/// What is left of a [`BaselineRun`] after a slice of work.
pub(super) enum BaselineProgress {
    Unfinished(Box<BaselineRun>),
    Played(Box<Baseline>),
    /// No client would notice the problem.
    Harmless,
    TooLong,
}

impl From<Stretch> for BaselineRun {
    fn from(Stretch { run, problem, .. }: Stretch) -> Self {
        Self {
            problem,
            playback: Playback::continuing(&run),
            at_problem: run,
            phase: BaselinePhase::StretchCompletion,
        }
    }
}

impl BaselineRun {
    pub(super) fn new(problem: Problem, at_problem: &Timeline) -> Self {
        let (playback, phase) = if has_only_scripted_commands(at_problem) {
            let scenario = Arc::clone(at_problem.simulation().scenario());
            (
                Playback::of_script(scenario, at_problem.seed()),
                BaselinePhase::Script,
            )
        } else {
            (Playback::continuing(at_problem), BaselinePhase::Completion)
        };
        Self {
            problem,
            at_problem: at_problem.copy(None),
            playback,
            phase,
        }
    }

    /// Works for about `steps_left` steps, and subtracts them.
    pub(super) fn advance(mut self: Box<Self>, steps_left: &mut u64) -> BaselineProgress {
        match self.playback.advance(steps_left) {
            PlaybackState::Unfinished => return BaselineProgress::Unfinished(self),
            PlaybackState::TooLong => return BaselineProgress::TooLong,
            PlaybackState::Ended => {}
        }
        let Self {
            problem,
            at_problem,
            playback,
            phase,
        } = *self;
        let played = playback.finish();
        let (playback, phase) = match phase {
            BaselinePhase::Script if is_prefix_of(&at_problem, &played.run) => {
                return judge_baseline(
                    problem,
                    Schedule::of(&played.run, ScheduleSource::Script),
                    played,
                    &at_problem,
                );
            }
            // The script alone does not reproduce the run, so its commands must be repeated.
            BaselinePhase::Script => (Playback::continuing(&at_problem), BaselinePhase::Completion),
            BaselinePhase::Completion | BaselinePhase::StretchCompletion => {
                let mut schedule = Schedule::of(&played.run, ScheduleSource::Commands);
                if matches!(phase, BaselinePhase::StretchCompletion) {
                    schedule.keep_times_of_workload();
                }
                let playback = schedule.play(&schedule.unchanged(), schedule.seed);
                (playback, BaselinePhase::Repetition(schedule))
            }
            BaselinePhase::Repetition(schedule) => {
                return judge_baseline(problem, schedule, played, &at_problem);
            }
        };
        BaselineProgress::Unfinished(Box::new(Self {
            problem,
            at_problem,
            playback,
            phase,
        }))
    }
}

/// Judges the unchanged run and finds the cause of its problem. If the judge finds nothing wrong,
/// the problem counts as harmless, because any change would otherwise pass for a fix.
fn judge_baseline(
    mut problem: Problem,
    schedule: Schedule,
    played: PlayedRun,
    at_problem: &Timeline,
) -> BaselineProgress {
    let judge = Judge::without_change(&problem, &played);
    let outcome = judge.outcome();
    let damage = judge.damage();
    if outcome.removes_the_problem() {
        return BaselineProgress::Harmless;
    }
    let cause = Cause::find(at_problem, &problem.subject, CauseDepth::Events);
    let lines = cause.iter().flat_map(|cause| &cause.lines);
    problem.story = lines
        .filter_map(|line| operation_of(&line.event()?.fact.kind))
        .filter_map(|op| Some(at_problem.history().operation(op)?.origin))
        .collect();
    // A violation may be complete only long after the answer that shows it.
    let answer = problem
        .op
        .and_then(|op| at_problem.history().operation(op)?.returned);
    let then = run_at(
        at_problem,
        answer.map_or(problem.position, |it| it.position.min(problem.position)),
    );
    let mut cited = cause.iter().flat_map(|cause| cause.answer.settings());
    let context = FixContext::of(&problem, at_problem, &played.run);
    let order_problem = context.broken_order.clone().map(|violation| Problem {
        subject: DiagnosisSubject::Violation(violation),
        target: FixTarget::Verdict(None),
        ..problem.clone()
    });
    BaselineProgress::Played(Box::new(Baseline {
        order_problem,
        cites_levels: cited.any(|it| matches!(it, CitedSetting::Quorums { .. })),
        causes: cause.map_or_default(|cause| cause.kinds),
        context,
        simplifications: simplification_lines(&played.run),
        at_problem: then.as_deref().unwrap_or(at_problem).simulation().clone(),
        problem,
        schedule,
        played,
        damage,
    }))
}
