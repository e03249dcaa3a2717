//! Plays a run again, under a change, another seed or shifted faults. The work is done in slices.
//!
//! A run that follows its script is played from the script, exactly as `laggard run --set` plays
//! it. A run with typed commands has no such script, so its commands are repeated.

use std::{
    collections::BTreeMap,
    sync::{Arc, OnceLock},
};

use laggard_preset::{CommandChange, Placement, steps_before_read, written_entries};
use laggard_run::{
    MessageOrigin, Player, Progress, QuietTime, Timeline, breaks_requirement,
    check::run_history::{OperationOrigin, RunOperation},
    is_cut_off,
    script::{RunTarget, ScriptRunner, StepFailure, StepResult, has_given, step_command},
    wait_breaks_requirement,
};
use laggard_sim::{
    EventKind, RunPosition, Seed, SimDuration, SimTime,
    action::{Command, KeyOperation},
    scenario::{Scenario, StepAction, StepTiming},
};

use super::primaries::RoleChanges;
use crate::{
    answers::has_succeeded,
    replay::{CommandReplay, TimedCommand, added_waits::AddedWaits},
    rerun::{RunEnd, Vacancy},
    statistics::{LatencyRecorder, RunCount, RunFigures, Slowest},
};

/// The facts are read after about this many steps, before the fact log can drop them.
const OBSERVATION_INTERVAL: u64 = 200;

/// A run that is being played.
#[derive(Debug)]
pub(super) struct Playback {
    replay: CommandReplay,
    phase: PlaybackPhase,
    /// The last step whose facts have been read.
    observed: u64,
    latencies: LatencyRecorder,
    /// The submitted operations that have ended. The history of a busy run forgets them.
    answered: BTreeMap<OperationOrigin, RunOperation>,
    refused_script_steps: u64,
    broken_wait: Option<usize>,
    vain_waits: Vec<usize>,
    role_changes: RoleChanges,
    /// After more steps than this, the run counts as too long.
    max_steps: Option<u64>,
}

#[derive(Debug)]
enum PlaybackPhase {
    /// The playhead moves to the furthest position that the run has reached.
    Seeking(RunPosition),
    /// The script and the end of the run are played.
    PlayingScript(Player),
    /// The commands are repeated. The run then goes on until the time that corresponds to `end`,
    /// or stops at once if there is none.
    RepeatingCommands {
        commands: Arc<[TimedCommand]>,
        end: Option<SimTime>,
    },
    Ended,
}

/// How far a [`Playback`] has come after a slice of work.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PlaybackState {
    Unfinished,
    Ended,
    /// The run is too long to be played to its end.
    TooLong,
}

/// A run at its end.
#[derive(Debug)]
pub(super) struct PlayedRun {
    pub(super) run: Timeline,
    /// The operations of the commands, including those that the history has forgotten.
    pub(super) operations: BTreeMap<OperationOrigin, RunOperation>,
    pub(super) figures: RunFigures,
    /// The number of commands that the simulation refused, or that were never given.
    pub(super) refused_steps: u64,
    /// The line of the first step that waited in vain for something that the preset requires.
    broken_wait: Option<usize>,
    /// The lines of the steps that waited in vain.
    pub(super) vain_waits: Vec<usize>,
    role_changes: RoleChanges,
    /// Finding this needs a replay, so it is done once, and only if needed.
    vacancy: OnceLock<Option<Vacancy>>,
    pub(super) slowest: Slowest,
    /// The pause that a change has inserted before each read.
    pub(super) read_delay: SimDuration,
    /// The waits that the script needs in order to play as the repeated commands did.
    pub(super) added_waits: AddedWaits,
}

impl PlayedRun {
    /// Returns the origins of the operations that the commands have submitted, in order.
    pub(super) fn origins(&self) -> impl Iterator<Item = OperationOrigin> {
        self.run.log().iter().filter_map(|logged| logged.origin)
    }

    /// Returns the origins of the messages that the commands have interfered with, in order.
    pub(super) fn faulted_messages(&self) -> impl Iterator<Item = &MessageOrigin> {
        let log = self.run.log().iter();
        log.filter_map(|logged| logged.message.as_deref())
    }

    /// Returns the operations of the commands, and those of the workload that the run remembers.
    pub(super) fn all_operations(&self) -> impl Iterator<Item = &RunOperation> {
        let remembered = self.run.history().operations.iter();
        let of_workload = remembered.filter(|operation| operation.by_workload);
        self.operations.values().chain(of_workload)
    }

    /// Returns the time without a primary, unless the cluster needs none or that time is unknown.
    pub(super) fn vacancy(&self) -> Option<Vacancy> {
        *self
            .vacancy
            .get_or_init(|| self.role_changes.vacancy(&self.run))
    }

    /// Returns the same operation as `other`, which belongs to another run.
    pub(super) fn counterpart(&self, other: &RunOperation) -> Option<&RunOperation> {
        self.operations
            .get(&other.origin)
            .or_else(|| self.run.history().counterpart(other))
    }

    /// Returns the line of a check for which `laggard run --set` would fail this run.
    pub(super) fn broken_check(&self) -> Option<usize> {
        let mut expectations = self.run.simulation().scenario().expect.iter();
        let broken = expectations.find(|it| breaks_requirement(&it.condition, &self.run));
        self.broken_wait.or(broken.map(|it| it.line))
    }

    /// Returns the number of clients that have got an OK for a write.
    pub(super) fn successful_writers(&self) -> usize {
        let operations = self.run.history().operations.iter();
        let writes = operations.filter(|it| !it.act.is_read() && has_succeeded(it));
        laggard_support::distinct(writes.map(|write| write.client)).len()
    }

    pub(super) fn has_had_partition(&self) -> bool {
        let mut log = self.run.log().iter();
        log.any(|logged| matches!(logged.command, Command::Partition { .. }))
    }

    pub(super) fn end(&self) -> RunEnd<'_> {
        RunEnd {
            slowest: self.slowest,
            ..RunEnd::from(&self.run)
        }
    }
}

impl Playback {
    /// Plays the script of `scenario`.
    pub(super) fn of_script(scenario: Arc<Scenario>, seed: Seed) -> Self {
        let run = Timeline::new(scenario, seed);
        let phase = PlaybackPhase::PlayingScript(Player::of_script(&run));
        Self::new(CommandReplay::unwatched(run), phase)
    }

    /// Repeats the `commands` of another run in `run`, whose scenario has `change`.
    pub(super) fn of_commands(
        run: Timeline,
        change: Option<CommandChange>,
        commands: Arc<[TimedCommand]>,
        end: Option<SimTime>,
    ) -> Self {
        // A wait that the change inserts before each read counts towards its latency. The changed
        // script may have no read, so a read among the commands is used to look these steps up.
        let mut given = commands.iter().map(|timed| &timed.original.command);
        let read = given.find(
            |command| matches!(command, Command::Submit(it) if it.action == KeyOperation::Read),
        );
        let latencies = match (read, &change) {
            (Some(read), Some(change)) => {
                LatencyRecorder::new(change.inserted_steps(Placement::Before, read))
            }
            _ => LatencyRecorder::default(),
        };
        let replay = CommandReplay::with_change(run, change);
        Self {
            latencies,
            ..Self::new(replay, PlaybackPhase::RepeatingCommands { commands, end })
        }
    }

    /// Plays a copy of `timeline` on to its end, with the rest of its script.
    pub(super) fn continuing(timeline: &Timeline) -> Self {
        let mut run = timeline.copy(None);
        run.set_quiet_time(QuietTime::PassAll);
        Self::new(
            CommandReplay::new(run),
            PlaybackPhase::Seeking(timeline.end()),
        )
    }

    fn new(replay: CommandReplay, phase: PlaybackPhase) -> Self {
        Self {
            observed: replay.run.position().step,
            latencies: LatencyRecorder::new(steps_before_read(replay.run.simulation().scenario())),
            replay,
            phase,
            answered: BTreeMap::new(),
            refused_script_steps: 0,
            broken_wait: None,
            vain_waits: Vec::new(),
            role_changes: RoleChanges::default(),
            max_steps: None,
        }
    }

    /// Makes the playback give up after `max_steps`.
    pub(super) fn limited_to(self, max_steps: u64) -> Self {
        Self {
            max_steps: Some(max_steps),
            ..self
        }
    }

    /// Works for about `steps_left` steps, and subtracts them.
    pub(super) fn advance(&mut self, steps_left: &mut u64) -> PlaybackState {
        while !matches!(self.phase, PlaybackPhase::Ended) {
            let before = self.replay.run.simulation().performed_steps();
            if is_cut_off(&self.replay.run) || self.max_steps.is_some_and(|max| before > max) {
                return PlaybackState::TooLong;
            }
            if *steps_left == 0 {
                return PlaybackState::Unfinished;
            }
            self.advance_phase();
            let after = self.replay.run.simulation().performed_steps();
            *steps_left = steps_left.saturating_sub(after.saturating_sub(before).max(1));
            if self.replay.run.position().step >= self.observed + OBSERVATION_INTERVAL {
                self.observe();
            }
        }
        PlaybackState::Ended
    }

    /// Returns the run as far as it has been played.
    pub(super) fn finish(mut self) -> PlayedRun {
        self.observe();
        let refused = self
            .replay
            .repeated
            .iter()
            .filter(|command| command.failure().is_some());
        let refused_steps = self.refused_script_steps + refused.count() as u64;
        let run = self.replay.run;
        let mut operations = self.answered;
        for operation in run.history().operations.iter() {
            if !operation.by_workload {
                operations.insert(operation.origin, operation.clone());
            }
        }
        let slowest = self.latencies.slowest;
        let read_delay = self.latencies.read_delay;
        let mut figures = self.latencies.finish(&run);
        figures[RunCount::FailedSteps] = refused_steps;
        PlayedRun {
            operations,
            figures,
            refused_steps,
            broken_wait: self.broken_wait,
            vain_waits: self.vain_waits,
            role_changes: self.role_changes,
            vacancy: OnceLock::new(),
            slowest,
            read_delay,
            added_waits: self.replay.added_waits,
            run,
        }
    }

    /// Records the latencies and the answered operations from the facts since the last call.
    fn observe(&mut self) {
        let run = &self.replay.run;
        run.fact_log().visit_after(self.observed, |fact| {
            self.latencies.observe(run, fact);
            self.role_changes.observe(fact);
            if let EventKind::Answered { op, .. } = fact.kind
                && run.logged_op(op).is_some()
                && let Some(operation) = run.history().operation(op)
            {
                self.answered.insert(operation.origin, operation.clone());
            }
        });
        self.observed = self.observed.max(run.position().step);
    }

    /// Does a little of the current phase, and begins the next one if that completes it. If the run
    /// halts, the phase stays incomplete, and [`Self::advance`] reports the run as too long.
    fn advance_phase(&mut self) {
        let run = &mut self.replay.run;
        let mut steps = usize::try_from(OBSERVATION_INTERVAL).unwrap_or(usize::MAX);
        match &mut self.phase {
            PlaybackPhase::Seeking(end) => {
                if run.seek_within(*end, &mut steps) == Ok(true) {
                    self.phase = PlaybackPhase::PlayingScript(
                        rest_of_script(run).unwrap_or_else(Player::ending),
                    );
                }
            }
            PlaybackPhase::PlayingScript(player) => match player.make_move(run) {
                Progress::StepDone(result) => {
                    if let Some(StepFailure::ConditionNeverHeld { condition, .. }) = &result.failed
                    {
                        if wait_breaks_requirement(condition, run) {
                            self.broken_wait.get_or_insert(result.line);
                        }
                        self.vain_waits.push(result.line);
                    }
                    self.refused_script_steps +=
                        u64::from(is_refused(&result, run.simulation().scenario()));
                }
                Progress::Ended => self.phase = PlaybackPhase::Ended,
                Progress::Moved
                | Progress::ScriptEnded
                | Progress::OutOfSteps
                | Progress::Halted(_) => {}
            },
            PlaybackPhase::RepeatingCommands { commands, end } => {
                let next_index = self.replay.repeated.len();
                if let Some(timed) = commands.get(next_index) {
                    // Without a time limit, this fails only if the run halts or the steps run
                    // out. In the second case, the next call resumes.
                    let _ = self.replay.repeat_changed(timed, SimTime::MAX, &mut steps);
                } else if let Some(original_end) = *end {
                    let target = RunTarget::Time(shifted_end(&self.replay, original_end));
                    let player = Player::ending().after(target, &self.replay.run);
                    self.phase = PlaybackPhase::PlayingScript(player);
                } else {
                    self.phase = PlaybackPhase::Ended;
                }
            }
            PlaybackPhase::Ended => {}
        }
    }
}

/// Returns the time at which `replay` has gone on for as long after its last command as the
/// original run did. The two ends differ if the change has delayed that command.
fn shifted_end(replay: &CommandReplay, original_end: SimTime) -> SimTime {
    let Some(last) = replay.repeated.last() else {
        return original_end;
    };
    let tail = original_end.since(last.timed.original.position.time);
    last.done.time + tail
}

/// Returns a player for the commands that the script of `run` has left. There are none if the user
/// gave the last command, and has thus left the script.
fn rest_of_script(run: &Timeline) -> Option<Player> {
    let scenario = run.simulation().scenario();
    let last = TimedCommand::all(run).pop()?;
    let (played, rest) = scenario.script.split_at(last.next_step);
    let is_in_script = played
        .last()
        .is_some_and(|step| has_given(step, &last.original));
    if !is_in_script || rest.iter().all(|step| step_command(step).is_none()) {
        return None;
    }

    // The pauses right after the last command have already begun.
    let mut resumes = last.original.position.time;
    let mut next = last.next_step;
    for step in rest {
        match (&step.timing, &step.action) {
            (StepTiming::Next, StepAction::Pause(span)) => resumes = resumes + *span,
            (StepTiming::Next, StepAction::Say(_)) => {}
            _ => break,
        }
        next += 1;
    }
    let mut runner = ScriptRunner::new(Arc::clone(scenario));
    runner.go_to(next, resumes);
    Some(Player::resuming(runner).after(RunTarget::Time(resumes), run))
}

/// Returns true if a step could not be performed. A script's own step may wait in vain, because it
/// may wait for the very anomaly that a fix has removed. A step that the fix inserts may not.
fn is_refused(result: &StepResult, scenario: &Scenario) -> bool {
    match result.failed {
        None => false,
        Some(StepFailure::ConditionNeverHeld { .. }) => {
            !written_entries(scenario).contains(&scenario.script[result.step].entry)
        }
        Some(_) => true,
    }
}
