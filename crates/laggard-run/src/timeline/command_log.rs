//! The timeline: the live state, the log of commands, and the branches that were left.

use std::sync::Arc;

use laggard_sim::{
    CommandError, Fact, Halt, OperationId, PartitionId, RunPosition, Seed, SimTime, Simulation,
    action::{Command, Condition},
    scenario::Scenario,
    work,
};
use serde::{Deserialize, Serialize};
use thiserror::Error;

use super::{
    fact_log::FactLog,
    keyframes::{Keyframe, Keyframes},
    message_origin::MessageOrigin,
    quiet_attempts::QuietAttempts,
    run_state::{LiveState, RunState},
};
use crate::check::{
    Anomalies, Anomaly, ConditionJudge, Ledger, Meters, Verdict,
    run_history::{OperationOrigin, RunHistory},
};

/// A command and the position at which it was given. Serialization skips the fields that a replay
/// recomputes.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct LoggedCommand {
    /// Where the run was before the command.
    #[serde(rename = "at")]
    pub position: RunPosition,
    /// The id that the next submitted operation had at this point. For a command that submits an
    /// operation, this is that operation's id.
    #[serde(skip)]
    pub op: OperationId,
    /// The origin of the operation that the command submits, if it submits one.
    #[serde(skip)]
    pub origin: Option<OperationOrigin>,
    /// The origin of the message that the command affects, if it is the fault of a message.
    #[serde(skip)]
    pub message: Option<Box<MessageOrigin>>,
    /// The command.
    pub command: Command,
    /// Who gave it.
    pub cause: CommandSource,
    /// True if the command belongs to the same action as the one before it. Undo and redo treat
    /// the commands of an action as one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub continues_action: bool,
    /// True for an operation whose client still waited for an earlier answer.
    #[serde(skip)]
    pub overlaps: bool,
    /// The number of events of the command's instant that came between the previous command and
    /// this one, or `None` if the command waited for the end of that instant. A run with other
    /// settings has other step numbers, so it needs this to keep the order.
    #[serde(skip)]
    pub events_before: Option<u64>,
}

impl LoggedCommand {
    /// Applies the command again. `state` must have reached the step of the command.
    #[inline(never)]
    pub(super) fn repeat(&self, state: &mut RunState, facts: &mut Vec<Fact>) {
        state.recorder.begin_command(self.origin);
        state.simulation.advance_clock(self.position.time);
        let repeated = state.simulation.apply(&self.command, facts);
        debug_assert!(
            repeated.is_ok(),
            "a logged command is accepted again: {self:?}"
        );
    }
}

/// The origin of a command.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum CommandSource {
    /// A key on the keyboard, by its display name.
    Key(Arc<str>),
    /// A line of the preset's script.
    Script(usize),
    /// A test, or the headless driver.
    Program,
}

/// A future that was abandoned.
#[derive(Debug, Clone)]
pub struct Branch {
    /// All commands of the branch, including those before the fork point.
    pub log: Vec<LoggedCommand>,
    /// Its latest position.
    pub end: RunPosition,
    /// Where it separates from the branch that replaced it.
    pub fork_point: RunPosition,
}

/// Why a timeline cannot make the requested move.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum CannotTravel {
    /// No command lies before the playhead.
    #[error("nothing to undo")]
    NothingToUndo,
    /// No command has been undone.
    #[error("nothing to redo")]
    NothingToRedo,
    /// The playhead is at the beginning of the run.
    #[error("this is the beginning")]
    AtBeginning,
    /// The beginning of a long run was forgotten.
    #[error("what happened before {0} is no longer kept")]
    Pruned(SimTime),
    /// No event is pending.
    #[error("nothing more will happen by itself")]
    Quiescent,
    /// Only background messages have come so far.
    #[error("only background messages have arrived so far")]
    NothingVisible,
    /// The run is halted at the playhead.
    #[error("the run cannot go on from here")]
    Halted(Halt),
    /// No branch has this index.
    #[error("there is no such branch")]
    NoSuchBranch,
}

/// The limits on the number of branches, and on the number of commands in all branches together.
/// The oldest branches are dropped first.
const MAX_BRANCHES: usize = 64;
const MAX_BRANCHED: usize = 2 * MAX_COMMANDS;
/// The default limit for the log. Beyond it, about the older half is forgotten and the timeline
/// begins at a keyframe.
const MAX_COMMANDS: usize = 100_000;

/// A run that can be rewound: a scenario, a seed and a log of commands, with a playhead anywhere in
/// it.
///
/// Going back restores a keyframe and repeats the steps after it. A command in the past keeps the
/// old future as a [`Branch`]. The [`Ledger`] always describes the run up to the playhead.
///
/// # Design
///
/// The simulation is deterministic, so the commands are all that has to be stored. Every other
/// state can be computed again, and no protocol needs code that reverses a step. Undo works in the
/// same way, by repeating the run without the last action.
///
/// Repeating a long run from its start would be slow, so the timeline keeps *keyframes*, which are
/// copies of the complete state. They trade memory for the time of a seek. There are at most 64,
/// and they lie close together near the playhead, where the next seek is most likely to end.
///
/// # Limits
///
/// - A step back costs as much as all steps since the keyframe before it.
/// - Undo does more than hide a command. It rewrites the past, so a result that was cached by its
///   position is valid only as long as [`Self::generation`] stays the same.
/// - The log holds 100,000 commands, unless [`Self::limit_commands`] sets another number. Beyond
///   that, about the older half is forgotten, and the run can no longer be rewound to its start or
///   be replayed from there. [`Self::pruned`] tells whether that has happened.
/// - At most 64 branches are kept, and the oldest are dropped first.
/// - The [`FactLog`] has only the newest facts, and fewer after a seek. Code that needs all facts
///   must observe a replay.
#[derive(Debug, Clone)]
pub struct Timeline {
    pub(super) seed: Seed,
    /// The state at the playhead.
    pub(super) live: LiveState,
    pub(super) log: Vec<LoggedCommand>,
    /// How many commands of the log lie before the playhead.
    pub(super) cursor: usize,
    /// The latest position of this branch.
    pub(super) end: RunPosition,
    pub(super) keyframes: Keyframes,
    pub(super) fact_log: FactLog,
    /// The facts of the current step. The list is empty between steps, and keeps its memory.
    pub(super) step_facts: Vec<Fact>,
    /// The commands of each undone action. Redo restores the last action first.
    pub(super) undone: Vec<Vec<LoggedCommand>>,
    pub(super) branches: Vec<Branch>,
    /// Counts changes of the past: see [`Self::generation`].
    pub(super) generation: u64,
    /// The anomalies up to `end`, while the playhead is before it.
    pub(super) anomalies_at_end: Option<Anomalies>,
    /// The limit for the log.
    pub(super) max_commands: usize,
    /// The number of forgotten commands before the log.
    pub(super) pruned_commands: usize,
    /// See [`Self::take_first_change`].
    pub(super) first_change: Option<usize>,
    pub(super) quiet: QuietAttempts,
}

impl Timeline {
    /// Starts a run of `scenario`, at time zero and without commands.
    pub fn new(scenario: Arc<Scenario>, seed: Seed) -> Self {
        Self::from_keyframe(seed, Keyframe::start(scenario, seed))
    }

    /// Like [`Self::new`], for a test: the protocol has `bug`, also after a restart of the timeline.
    #[cfg(debug_assertions)]
    #[doc(hidden)]
    pub fn with_bug(
        scenario: Arc<Scenario>,
        seed: Seed,
        bug: laggard_sim::injected_bug::InjectedBug,
    ) -> Self {
        let state = RunState::new(Simulation::new(scenario, seed).with_bug(bug));
        Self::from_keyframe(seed, Keyframe::new(state, &FactLog::default(), 0))
    }

    /// Sets how many commands the log may hold. Beyond that the oldest are forgotten, and the run cannot be rewound to them.
    pub fn limit_commands(&mut self, max_commands: usize) {
        self.max_commands = max_commands;
    }

    /// Creates a timeline that begins at a keyframe.
    pub(super) fn from_keyframe(seed: Seed, beginning: Keyframe) -> Self {
        let at = beginning.position;
        Self {
            seed,
            live: LiveState::new(beginning.restore()),
            log: Vec::with_capacity(16),
            cursor: beginning.cursor,
            end: at,
            keyframes: Keyframes::new(beginning),
            fact_log: FactLog::starting_at(at),
            step_facts: Vec::new(),
            undone: Vec::new(),
            branches: Vec::new(),
            generation: 0,
            anomalies_at_end: None,
            max_commands: MAX_COMMANDS,
            pruned_commands: 0,
            first_change: None,
            quiet: QuietAttempts::default(),
        }
    }

    /// Returns a separate timeline that begins at the playhead and has no commands. Running it
    /// shows what happens if nobody acts.
    #[must_use]
    pub fn fork(&self) -> Self {
        let state = RunState::clone(&self.live);
        let fact_log = FactLog::starting_at(self.position());
        Self::from_keyframe(self.seed, Keyframe::new(state, &fact_log, 0))
    }

    /// The size of a fork, in units of about fifty bytes.
    pub fn weight(&self) -> u64 {
        self.live.weight()
    }

    /// Judges a condition at the playhead.
    pub fn judge(&self, condition: &Condition) -> Verdict {
        self.condition_judge().judge(condition)
    }

    /// Describes what a condition looks at, whatever it expects: `rome holds x = 1`. Returns `None`
    /// unless the condition is about a replica, the cache, the last read's value or availability.
    pub fn observation(&self, condition: &Condition) -> Option<String> {
        self.condition_judge().observation(condition)
    }

    /// True if a condition holds at the playhead. Quicker than [`Self::judge`].
    pub fn meets(&self, condition: &Condition) -> bool {
        self.condition_judge().meets(condition)
    }

    fn condition_judge(&self) -> ConditionJudge<'_> {
        ConditionJudge::new(self.simulation(), self.ledger(), self.history())
    }

    /// Returns the simulation at the playhead.
    pub fn simulation(&self) -> &Simulation {
        &self.live.simulation
    }

    /// Returns the ledger, which has judged the run up to the playhead.
    pub fn ledger(&self) -> &Ledger {
        &self.live.ledger
    }

    /// Returns the time series of the run up to the playhead.
    pub fn meters(&self) -> &Meters {
        &self.live.meters
    }

    /// The newest operations and faults up to the playhead: the same as after a fresh run to this position.
    pub fn history(&self) -> &RunHistory {
        self.live.recorder.history()
    }

    /// Returns a number that changes whenever the past is rewritten, so that callers can cache
    /// results by position.
    pub fn generation(&self) -> u64 {
        self.generation
    }

    /// Returns the seed of the run.
    pub fn seed(&self) -> Seed {
        self.seed
    }

    /// The playhead.
    pub fn position(&self) -> RunPosition {
        self.live.simulation.position()
    }

    /// Returns the latest position that this branch has reached.
    pub fn end(&self) -> RunPosition {
        self.end
    }

    /// The first position that a seek can reach: the beginning of the run, unless that was forgotten.
    pub fn beginning(&self) -> RunPosition {
        self.keyframes.get(0).position
    }

    /// Returns the error to report if the beginning of the run is forgotten, so that it cannot be
    /// replayed.
    pub fn pruned(&self) -> Option<CannotTravel> {
        let beginning = self.beginning();
        (beginning.step > 0).then_some(CannotTravel::Pruned(beginning.time))
    }

    /// All anomalies up to the end of this timeline, before and after the playhead.
    pub fn known_anomalies(&self) -> &Anomalies {
        match &self.anomalies_at_end {
            Some(at_end) if self.position().step < self.end.step => at_end,
            _ => self.live.ledger.anomalies(),
        }
    }

    /// True if the timeline continues after the playhead.
    pub fn is_in_past(&self) -> bool {
        self.cursor < self.log.len() || self.position().step < self.end.step
    }

    /// Returns the newest facts up to the playhead.
    pub fn fact_log(&self) -> &FactLog {
        &self.fact_log
    }

    /// Returns the commands of this branch, before and after the playhead.
    pub fn log(&self) -> &[LoggedCommand] {
        &self.log
    }

    /// How many commands of the log lie before the playhead.
    pub fn applied_commands(&self) -> usize {
        self.cursor
    }

    /// The number of forgotten commands before the log.
    pub fn pruned_commands(&self) -> usize {
        self.pruned_commands
    }

    /// The index of the first command that was removed or replaced since the last call. Forgotten commands count.
    pub fn take_first_change(&mut self) -> Option<usize> {
        self.first_change.take()
    }

    /// Records that the log has changed from `index` on.
    pub(super) fn note_change(&mut self, index: usize) {
        let index = self.pruned_commands + index;
        self.first_change = Some(
            self.first_change
                .map_or(index, |earlier| earlier.min(index)),
        );
    }

    /// Returns the command that submitted `op`, or `None` if the workload submitted it.
    pub fn logged_op(&self, op: OperationId) -> Option<&LoggedCommand> {
        let from = self.log.partition_point(|logged| logged.op < op);
        let mut same = self.log[from..].iter().take_while(|logged| logged.op == op);
        same.find(|logged| matches!(logged.command, Command::Submit(_)))
    }

    /// Returns true if an anomaly is about an operation of the workload, and not of a command.
    pub fn is_by_workload(&self, anomaly: &Anomaly) -> bool {
        if !self.simulation().has_had_workload() {
            return false;
        }
        let writer = || Some(self.ledger().record(anomaly.key, anomaly.write?)?.op);
        anomaly
            .op
            .or_else(writer)
            .is_none_or(|op| self.logged_op(op).is_none())
    }

    /// The command that was performed as step `step`.
    pub fn logged_at(&self, step: u64) -> Option<&LoggedCommand> {
        let index = self
            .log
            .binary_search_by_key(&step, |logged| logged.position.step + 1)
            .ok()?;
        self.log.get(index)
    }

    /// The command that made a partition, as far back as the log goes.
    pub fn logged_partition(&self, id: PartitionId) -> Option<&Command> {
        // Each partition command created one partition.
        let before = self.keyframes.get(0).created_partitions();
        let made = self.log.iter().map(|logged| &logged.command);
        made.filter(|command| matches!(command, Command::Partition { .. }))
            .nth(id.0.checked_sub(before)? as usize)
    }

    /// Returns true if an undone command can be restored.
    pub fn can_redo(&self) -> bool {
        !self.undone.is_empty()
    }

    /// Returns the abandoned futures, oldest first.
    pub fn branches(&self) -> &[Branch] {
        &self.branches
    }

    /// True if the next step repeats a command of the log.
    #[inline]
    pub fn next_is_command(&self) -> bool {
        self.log
            .get(self.cursor)
            .is_some_and(|logged| logged.position.step == self.position().step)
    }

    /// The time of the next step: an event, or a logged command if the playhead is in the past.
    #[inline]
    pub fn next_at(&self) -> Option<SimTime> {
        if self.next_is_command() {
            Some(self.log[self.cursor].position.time)
        } else {
            self.live.simulation.next_at()
        }
    }

    /// Performs a command at the playhead. In the past this starts a branch.
    ///
    /// # Errors
    ///
    /// Fails if the simulation refuses the command.
    pub fn apply(&mut self, command: Command, cause: CommandSource) -> Result<(), CommandError> {
        self.apply_with_origin(command, cause, None)
    }

    /// Like [`Self::apply`], for a rerun. If the command submits an operation, that operation gets
    /// `origin`, or a new origin if none is given.
    ///
    /// # Errors
    ///
    /// Fails if the simulation refuses the command.
    pub fn apply_with_origin(
        &mut self,
        command: Command,
        cause: CommandSource,
        origin: Option<OperationOrigin>,
    ) -> Result<(), CommandError> {
        let position = self.position();
        let op = self.live.simulation.next_op();
        let overlaps = matches!(&command, Command::Submit(request) if self.live.simulation.is_waiting(request.client));
        let events_before = self.events_before_command();
        let message = match command {
            Command::Message { id, .. } => self.message_origin(id).map(Box::new),
            _ => None,
        };
        self.live.simulation.apply(&command, &mut self.step_facts)?;
        if self.cursor < self.log.len() || self.end.step > position.step {
            self.branch_off(position);
        }
        self.undone.clear();
        self.quiet.restart(position.time);
        let origin = match command {
            Command::Submit(_) => Some(origin.unwrap_or(self.live.recorder.new_origin())),
            _ => None,
        };
        self.live.recorder.begin_command(origin);
        self.log.push(LoggedCommand {
            position,
            op,
            origin,
            message,
            command,
            cause,
            continues_action: false,
            overlaps,
            events_before,
        });
        self.cursor = self.log.len();
        self.end_step();
        if self.log.len() > self.max_commands {
            self.prune_log();
        }
        Ok(())
    }

    /// Like [`Self::apply`], but the command belongs to the same action as the one before it.
    ///
    /// # Errors
    ///
    /// Fails if the simulation refuses the command.
    pub fn continue_action(
        &mut self,
        command: Command,
        cause: CommandSource,
    ) -> Result<(), CommandError> {
        self.apply(command, cause)?;
        if let Some(logged) = self.log.last_mut() {
            logged.continues_action = true;
        }
        Ok(())
    }

    /// Returns [`LoggedCommand::events_before`] for a command that is given at the playhead.
    pub fn events_before_command(&self) -> Option<u64> {
        let simulation = &self.live.simulation;
        let here = simulation.position();
        let previous = self.log[..self.cursor].last();
        let previous = previous.filter(|previous| previous.position.time == here.time);
        let events = match previous {
            Some(previous) => here.step - previous.position.step - 1,
            None => simulation.steps_of_this_instant(),
        };
        let follows_at_once = events == 0 && (previous.is_some() || here.time == SimTime::ZERO);
        let has_more_events = simulation.next_at().is_some_and(|next| next <= here.time);
        (follows_at_once || has_more_events).then_some(events)
    }

    /// Forgets about the older half of the log, so that the timeline begins at a keyframe. Drops
    /// the branches that fork before that keyframe.
    fn prune_log(&mut self) {
        let gone = self.keyframes.prune(self.log.len() - self.max_commands / 2);
        if gone == 0 {
            return;
        }
        let start = self.beginning().step;
        let shared = &self.log[..gone];
        self.branches.retain_mut(|branch| {
            let next = branch
                .log
                .get(gone)
                .map_or(branch.end.step, |logged| logged.position.step);
            let keeps = branch.log.starts_with(shared) && next >= start;
            if keeps {
                branch.log.drain(..gone);
            }
            keeps
        });
        self.log.drain(..gone);
        self.cursor -= gone;
        self.pruned_commands += gone;
        self.generation += 1;
    }

    /// The same run at its beginning, with an empty log.
    #[must_use]
    pub fn restarted(&self) -> Self {
        let mut restarted = Self::from_keyframe(self.seed, self.keyframes.get(0).clone());
        restarted.set_quiet_time(self.quiet.mode);
        restarted
    }

    /// Turns the future after `at` into a branch.
    pub fn branch_off(&mut self, at: RunPosition) {
        self.branches.push(Branch {
            log: self.log.clone(),
            end: self.end,
            fork_point: at,
        });
        let commands = |branches: &[Branch]| {
            branches
                .iter()
                .map(|branch| branch.log.len())
                .sum::<usize>()
        };
        while self.branches.len() > MAX_BRANCHES
            || (self.branches.len() > 1 && commands(&self.branches) > MAX_BRANCHED)
        {
            self.branches.remove(0);
        }
        self.truncate_future();
    }

    /// Ends the timeline at the playhead and forgets its future.
    pub fn truncate_future(&mut self) {
        let at = self.position();
        self.note_change(self.cursor);
        self.log.truncate(self.cursor);
        self.keyframes.truncate_after(at.step);
        self.anomalies_at_end = None;
        self.generation += 1;
        self.end = at;
    }

    /// Passes the facts of the last step to the checkers and the fact log.
    #[inline]
    fn end_step(&mut self) {
        let live = &mut *self.live;
        live.observe_step(&self.step_facts);
        self.fact_log.append_step(&mut self.step_facts);
        let here = live.simulation.position();
        // Comparing steps is enough, because time never goes backwards.
        if here.step > self.end.step {
            self.end = here;
        }
        if self.keyframes.should_keep(live, self.end.step) {
            self.add_keyframe();
        }
    }

    #[cold]
    pub(super) fn add_keyframe(&mut self) {
        let frame = Keyframe::new(RunState::clone(&self.live), &self.fact_log, self.cursor);
        self.keyframes.insert(frame, self.end.step);
    }

    /// Returns why a wait cannot go on: the [simulation is halted](Simulation::halt), or the limit
    /// on [`work`] is spent.
    #[inline]
    pub fn halt(&self) -> Option<Halt> {
        let of_work = work::is_spent().then_some(Halt::OutOfWork);
        self.live.simulation.halt().or(of_work)
    }

    /// Performs the next step and returns true, if one is due by `limit`.
    ///
    /// # Errors
    ///
    /// If the [simulation is halted](Simulation::halt), returns why, unless the step repeats a
    /// command.
    pub fn step_within(&mut self, limit: SimTime) -> Result<bool, Halt> {
        if self.next_is_command() {
            let logged = &self.log[self.cursor];
            if logged.position.time > limit {
                return Ok(false);
            }
            logged.repeat(&mut self.live, &mut self.step_facts);
            self.cursor += 1;
            self.quiet.restart(self.position().time);
        } else if !self
            .live
            .simulation
            .step_within(limit, &mut self.step_facts)?
        {
            return Ok(false);
        }
        self.end_step();
        Ok(true)
    }

    /// Performs every step due by `time` and sets the clock to it.
    ///
    /// # Errors
    ///
    /// Stops early if the [simulation halts](Simulation::halt), and returns why.
    pub fn advance_to(&mut self, time: SimTime) -> Result<(), Halt> {
        while self.step_within(time)? {}
        self.rest_until(time);
        Ok(())
    }

    /// Performs the steps that are due at the present instant, or those before the run halts.
    pub fn finish_instant(&mut self) {
        let now = self.position().time;
        while self.step_within(now) == Ok(true) {}
    }

    /// Advances the clock if nothing is due before `time`.
    pub fn rest_until(&mut self, time: SimTime) {
        if self.next_at().is_none_or(|at| at >= time) {
            self.live.simulation.advance_clock(time);
            self.end = self.end.max(self.position());
        }
    }
}
