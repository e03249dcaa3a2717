//! Repeats the commands of the main run in another run, in order. Comparisons and experiments share
//! this code.

use laggard_preset::CommandChange;
use laggard_run::{
    LoggedCommand, QuietTime, Timeline,
    check::run_history::OperationOrigin,
    script::{is_open, step_command},
};
use laggard_sim::{
    ClientId, Halt, OperationId, RunPosition, SimTime,
    action::Command,
    scenario::{PresetChange, Scenario, ScriptStep},
};

use super::{
    added_waits::{AddedWaits, WaitDecision},
    command_timing::{EarlierWrite, ScriptWait, TimedCommand},
    phases::{ReplayPhase, phases},
};
use crate::sentences::command_error_text;

/// A fork looks this many steps ahead for the answer to a write.
const MAX_FORK_STEPS: usize = 20_000;

/// Another run, and the commands of the main run that it has received.
#[derive(Debug)]
pub struct CommandReplay {
    /// The other run.
    pub run: Timeline,
    /// The number of commands that `run` had before it received the first command of the main run.
    initial_commands: usize,
    /// The position at which the waits before the first repeated command begin.
    beginning: RunPosition,
    /// The commands that it has received, in order. Inserted steps have no entries of their own.
    pub repeated: Vec<RepeatedCommand>,
    change: Option<CommandChange>,
    /// The command that the last slice of work left unfinished.
    pending: Option<PendingCommand>,
    /// The steps of the script that had to wait for the answer to a write in this run.
    pub(crate) added_waits: AddedWaits,
}

/// A command whose phases are being performed.
#[derive(Debug)]
struct PendingCommand {
    /// The record so far. Its field `done` is the end of the last phase that is over.
    record: RepeatedCommand,
    phases: Vec<ReplayPhase>,
    /// The number of phases that are over.
    finished: usize,
    /// The position from which [`TimedCommand::gap`] counts.
    gap_start: RunPosition,
    /// The position that the current phase has reached.
    reached: RunPosition,
    /// The time of the answer that the current phase has decided to wait for.
    awaited_answer: Option<SimTime>,
}

/// A command of the main run that the other run has received.
#[derive(Debug)]
pub struct RepeatedCommand {
    /// The command, and its timing in the main run.
    pub timed: TimedCommand,
    /// The position of the other run after the command and the steps that are inserted after it.
    pub(crate) done: RunPosition,
    /// What became of it.
    pub result: RepeatResult,
    /// Why a step that is inserted before or after it has failed, if one has.
    pub failed_insertion: Option<String>,
    /// The number of commands that the other run had before this one and its inserted steps.
    commands_before: usize,
    /// The latest acknowledgement that the command could have waited for, or time zero.
    foreseen_answer: SimTime,
}

/// What became of a command in the other run.
#[derive(Debug)]
pub enum RepeatResult {
    /// The command was applied.
    Applied,
    /// The command would have undone the difference between the runs.
    Skipped,
    /// The other run refused the command, for this reason.
    Refused(String),
}

/// Why the other run has not received a command yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplayDelay {
    /// The command waits until this time at the latest.
    Until(SimTime),
    /// The steps of this slice of work are used up.
    OutOfSteps,
    /// The other run cannot go on, so the command will never be given.
    Halted(Halt),
}

impl From<Halt> for ReplayDelay {
    fn from(halt: Halt) -> Self {
        Self::Halted(halt)
    }
}

impl RepeatedCommand {
    /// Returns why the other run refused the command, or why a step beside it failed.
    pub fn failure(&self) -> Option<&str> {
        match &self.result {
            RepeatResult::Refused(why) => Some(why),
            RepeatResult::Applied | RepeatResult::Skipped => self.failed_insertion.as_deref(),
        }
    }

    /// Returns true if the faults that now follow the command in `main_run` allow the same waits.
    fn has_same_waits(&self, main_run: &Timeline) -> bool {
        let answer = self.foreseen_answer;
        answer == SimTime::ZERO
            || self.timed.follows_until.min(answer) == self.timed.latest_start(main_run).min(answer)
    }
}

impl CommandReplay {
    /// Prepares `run` to receive the first command.
    pub fn new(run: Timeline) -> Self {
        let initial_commands = run.log().len();
        let beginning = RunPosition {
            step: initial_commands as u64,
            time: SimTime::ZERO,
        };
        Self {
            initial_commands,
            beginning,
            run,
            repeated: Vec::new(),
            change: None,
            pending: None,
            added_waits: AddedWaits::default(),
        }
    }

    /// Like [`Self::new`], for a run that nobody watches. It passes over quiet time.
    pub(crate) fn unwatched(mut run: Timeline) -> Self {
        run.set_quiet_time(QuietTime::PassAll);
        Self::new(run)
    }

    /// Prepares an unwatched replay for [`Self::repeat_changed`]. `run` must be a new run of
    /// the scenario that has `change`.
    pub(crate) fn with_change(run: Timeline, change: Option<CommandChange>) -> Self {
        Self {
            change,
            ..Self::unwatched(run)
        }
    }

    /// Makes [`Self::repeat_changed`] apply `change`. The scenario of the run must be
    /// `original.with_changes(&change.set)`.
    #[must_use]
    pub fn under(mut self, change: &PresetChange, original: &Scenario) -> Self {
        let changed = self.run.simulation().scenario();
        // This cannot fail, because `with_changes` has accepted the same assignments.
        self.change = CommandChange::new(&change.set, original, changed).ok();
        self
    }

    /// Undoes the commands that `main_run` does not have before its playhead, and those that were
    /// repeated after that time.
    pub fn retain(&mut self, main_run: &Timeline) {
        let log = &main_run.log()[..main_run.applied_commands()];
        let playhead = main_run.position().time;
        let is_kept = |repeated: &RepeatedCommand, logged: &LoggedCommand| {
            repeated.timed.original == *logged
                && repeated.done.time <= playhead
                && repeated.has_same_waits(main_run)
        };
        let pairs = self.repeated.iter().zip(log);
        let same = pairs
            .take_while(|(repeated, logged)| is_kept(repeated, logged))
            .count();

        if let Some(first) = self.repeated.get(same) {
            self.undo_commands_after(first.commands_before);
            self.repeated.truncate(same);
            self.pending = None;
        } else if let Some(PendingCommand { record, .. }) = &self.pending
            && !log.get(same).is_some_and(|next| is_kept(record, next))
        {
            self.undo_commands_after(record.commands_before);
            self.pending = None;
        }
    }

    /// Takes back all commands of the other run but the first `count`.
    fn undo_commands_after(&mut self, count: usize) {
        let index = count.saturating_sub(self.run.pruned_commands());
        if let Some(first) = self.run.log().get(index) {
            self.run.seek(first.position);
            self.run.truncate_future();
        }
    }

    /// Repeats the main run's next command under the change of this replay, together with the steps
    /// that the change inserts before and after it.
    ///
    /// # Errors
    /// Fails if that cannot be finished by `limit` or within `steps`. The next call continues the
    /// work, and must pass the same command.
    pub fn repeat_changed(
        &mut self,
        timed: &TimedCommand,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        let command = self.changed_command(timed);
        self.repeat(timed, command, limit, steps)
    }

    fn changed_command(&self, timed: &TimedCommand) -> Option<Command> {
        let Some(change) = &self.change else {
            return Some(timed.original.command.clone());
        };
        if let Some(step) = timed.script_step.and_then(|step| change.changed_step(step)) {
            return step_command(step).cloned();
        }
        let earlier = self
            .repeated
            .iter()
            .map(|repeated| &repeated.timed.original.command);
        change.applied_to(&timed.original.command, &earlier)
    }

    /// Applies `command` in place of the main run's next command.
    ///
    /// # Errors
    /// Fails if it is not due by `limit`, or if `steps` run out. The next call continues the work,
    /// and must pass the same command.
    pub fn repeat(
        &mut self,
        timed: &TimedCommand,
        command: Option<Command>,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        let mut pending = match self.pending.take() {
            Some(pending) => pending,
            None => self.begin(timed, command),
        };
        pending.record.timed.follows_until = timed.follows_until;

        while let Some(phase) = pending.phases.get(pending.finished).cloned() {
            let result = self.perform(&phase, &mut pending, limit, steps);
            if result.is_err() {
                self.pending = Some(pending);
                return result;
            }
            let here = self.run.position();
            // If the script first waits for an answer, the gap counts from that answer.
            if pending.finished == 0 && matches!(timed.waits.first(), Some(ScriptWait::Answer(_))) {
                pending.gap_start = here;
            }
            pending.finished += 1;
            pending.record.done = here;
            pending.reached = here;
            pending.awaited_answer = None;
        }
        self.repeated.push(pending.record);
        Ok(())
    }

    /// Returns the position at which the previous command was done.
    fn previous_end(&self) -> RunPosition {
        let last = self.repeated.last();
        last.map_or(self.beginning, |last| last.done)
    }

    fn begin(&self, timed: &TimedCommand, command: Option<Command>) -> PendingCommand {
        let previous = self.previous_end();
        PendingCommand {
            record: RepeatedCommand {
                timed: timed.clone(),
                done: previous,
                result: RepeatResult::Skipped,
                failed_insertion: None,
                commands_before: self.run.pruned_commands() + self.run.log().len(),
                foreseen_answer: SimTime::ZERO,
            },
            phases: phases(timed, command, self.change.as_ref()),
            finished: 0,
            gap_start: previous,
            reached: previous,
            awaited_answer: None,
        }
    }

    /// Continues one phase. On success the run is at the end of that phase.
    fn perform(
        &mut self,
        phase: &ReplayPhase,
        pending: &mut PendingCommand,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        // The playhead may have moved since the last slice. `keep_time` seeks by itself.
        if !matches!(phase, ReplayPhase::KeepTime) {
            if pending.reached.time > limit {
                return Err(ReplayDelay::Until(pending.reached.time));
            }
            self.run.seek(pending.reached);
        }
        let record = &mut pending.record;
        let result = match phase {
            ReplayPhase::KeepTime => return self.keep_time(pending, limit, steps),
            ReplayPhase::Wait(wait) => self.wait(wait, record.done.time, limit, steps),
            ReplayPhase::Follow(write) => self.follow(*write, pending, limit, steps),
            ReplayPhase::Give(command) => {
                if let Some(command) = command {
                    record.result = self.give(command.clone(), &record.timed.original);
                }
                Ok(())
            }
            ReplayPhase::InsertedWait(wait) => {
                let result = self.wait(wait, record.done.time, limit, steps);
                if let (Ok(()), ScriptWait::Until(condition, span)) = (result, wait)
                    && !self.run.meets(condition)
                {
                    let why = format!("an inserted step waited in vain for {span}");
                    record.failed_insertion.get_or_insert(why);
                }
                result
            }
            ReplayPhase::InsertedCommand(command) => {
                let origin = Some(OperationOrigin::InsertedStep);
                let source = record.timed.original.cause.clone();
                self.forget_future();
                if let Err(refused) = self.run.apply_with_origin(command.clone(), source, origin) {
                    let why = command_error_text(&refused);
                    let why = format!("the inserted {} was refused: {why}", command.name());
                    record.failed_insertion.get_or_insert(why);
                }
                Ok(())
            }
        };
        pending.reached = self.run.position();
        result
    }

    /// Moves to the time at which the command is due, according to its `not_before` and its `gap`.
    fn keep_time(
        &mut self,
        pending: &PendingCommand,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        let timed = &pending.record.timed;
        let ready = pending.record.done;
        let after_gap = pending.gap_start.time + timed.gap;
        let due = timed.not_before.max(after_gap).max(ready.time);
        if due > limit {
            return Err(ReplayDelay::Until(due));
        }

        let has_arrived = if due == timed.original.position.time {
            self.advance_to_command(&timed.original, self.previous_end(), ready, steps)
        } else if due == ready.time {
            self.run.seek_within(ready, steps)
        } else {
            self.run.seek_time_within(due, steps)
        }?;
        if has_arrived {
            Ok(())
        } else {
            Err(ReplayDelay::OutOfSteps)
        }
    }

    /// Moves to the place that `original` had among the events of its instant, but not before
    /// `ready`. The previous command ended at `previous`. Returns true on arrival.
    fn advance_to_command(
        &mut self,
        original: &LoggedCommand,
        previous: RunPosition,
        ready: RunPosition,
        steps: &mut usize,
    ) -> Result<bool, Halt> {
        let instant = original.position.time;
        let Some(events) = original.events_before else {
            return self.run.seek_time_within(instant, steps);
        };
        let performed = |run: &Timeline| {
            let since_previous = run.position().step.saturating_sub(previous.step);
            since_previous.min(run.simulation().steps_of_this_instant())
        };
        let here = self.run.position();
        let is_on_the_way = here.time == instant && here >= ready && performed(&self.run) <= events;
        let has_begun = if is_on_the_way {
            true
        } else if ready.time == instant {
            self.run.seek_within(ready, steps)?
        } else {
            self.run
                .seek_time_within(SimTime(instant.as_nanos() - 1), steps)?
        };
        if !has_begun {
            return Ok(false);
        }

        self.run.rest_until(instant);
        for _ in performed(&self.run)..events {
            self.run.step_within(instant)?;
        }
        Ok(true)
    }

    /// Waits for the answer to a write that the main run had acknowledged before the command.
    /// Otherwise a slower write would hide a stale read, which would begin before the answer.
    ///
    /// The command does not wait for a write that would fail, or that would be acknowledged only
    /// after the next change of the faults.
    fn follow(
        &mut self,
        write: EarlierWrite,
        pending: &mut PendingCommand,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        let Some((op, deadline)) = self.open_counterpart(write) else {
            return Ok(());
        };
        let record = &mut pending.record;
        // A client performs one operation at a time, so it waits for its write even if that fails.
        if record.timed.awaited_client() == Some(write.client) {
            pending.awaited_answer = Some(deadline);
        } else if pending.awaited_answer.is_none() && write.is_acknowledged {
            let answer = simulate_until_acknowledged(&self.run, op, deadline, steps);
            record.foreseen_answer = record.foreseen_answer.max(answer.unwrap_or_default());
            pending.awaited_answer = answer.filter(|time| *time <= record.timed.follows_until);
        }

        if write.is_scripted
            && let Some(step) = record.timed.script_step
        {
            let decision = match pending.awaited_answer {
                Some(_) => WaitDecision::Wait,
                None => WaitDecision::GoOn,
            };
            self.added_waits.insert(step, write.client, decision);
        }
        match pending.awaited_answer {
            Some(answer) => self
                .await_operation(op, deadline, limit, steps)
                .map_err(|delay| match delay {
                    ReplayDelay::Until(_) => ReplayDelay::Until(answer),
                    ReplayDelay::OutOfSteps | ReplayDelay::Halted(_) => delay,
                }),
            None => Ok(()),
        }
    }

    /// Returns the id of `write` in this run and the time at which a wait for it ends, if it has no
    /// answer yet.
    fn open_counterpart(&self, write: EarlierWrite) -> Option<(OperationId, SimTime)> {
        if !self.run.simulation().is_waiting(write.client) {
            return None;
        }
        let submitted = self
            .run
            .log()
            .iter()
            .rfind(|logged| logged.origin == Some(write.origin))?;
        let op = submitted.op;
        is_open(op, &self.run).then(|| (op, submitted.position.time + ScriptStep::DEFAULT_TIMEOUT))
    }

    /// Simulates until a wait that began at `since` is over, by the rules of a script.
    fn wait(
        &mut self,
        wait: &ScriptWait,
        since: SimTime,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        match wait {
            ScriptWait::Answer(client) => self.await_client(*client, since, limit, steps),
            ScriptWait::LatestOperation(client) => {
                let mut applied = self.run.log()[..self.run.applied_commands()].iter();
                let latest = applied.rfind(
                    |logged| matches!(&logged.command, Command::Submit(it) if it.client == *client),
                );
                let Some(latest) = latest else {
                    return Ok(());
                };
                let deadline = latest.position.time + ScriptStep::DEFAULT_TIMEOUT;
                self.await_operation(latest.op, deadline, limit, steps)
            }
            ScriptWait::Pause(span) => self.await_time(since + *span, limit, steps),
            ScriptWait::Time(time) => self.await_time(*time, limit, steps),
            ScriptWait::Until(condition, span) => {
                self.run_until(|run| run.meets(condition), since + *span, limit, steps)
            }
        }
    }

    /// Waits until `client` has its answer. A client without a timeout may never get one, so after
    /// the default timeout of a step, the wait continues only while an operation can still time
    /// out.
    fn await_client(
        &mut self,
        client: ClientId,
        since: SimTime,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        let is_answered = |run: &Timeline| !run.simulation().is_waiting(client);
        self.run_until(
            is_answered,
            since + ScriptStep::DEFAULT_TIMEOUT,
            limit,
            steps,
        )?;
        let is_over =
            |run: &Timeline| is_answered(run) || !run.simulation().has_command_with_timeout();
        self.run_until(is_over, SimTime::MAX, limit, steps)
    }

    fn await_operation(
        &mut self,
        op: OperationId,
        deadline: SimTime,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        self.run_until(|run| !is_open(op, run), deadline, limit, steps)
    }

    fn await_time(
        &mut self,
        time: SimTime,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        while self.run.position().time < time {
            *steps = steps.checked_sub(1).ok_or(ReplayDelay::OutOfSteps)?;
            if !self.run.pass_quiet_time(time.min(limit)) {
                self.step_towards(time, limit)?;
            }
        }
        Ok(())
    }

    fn run_until(
        &mut self,
        is_done: impl Fn(&Timeline) -> bool,
        deadline: SimTime,
        limit: SimTime,
        steps: &mut usize,
    ) -> Result<(), ReplayDelay> {
        while self.run.position().time < deadline && !is_done(&self.run) {
            *steps = steps.checked_sub(1).ok_or(ReplayDelay::OutOfSteps)?;
            self.step_towards(deadline, limit)?;
        }
        Ok(())
    }

    /// Performs the next step, or moves the clock to `deadline` if no step is due by then.
    fn step_towards(&mut self, deadline: SimTime, limit: SimTime) -> Result<(), ReplayDelay> {
        if !self.run.step_within(deadline.min(limit))? {
            if limit < deadline {
                return Err(ReplayDelay::Until(deadline));
            }
            self.run.rest_until(deadline);
        }
        Ok(())
    }

    /// Forgets what follows the playhead, so that the next command starts no branch.
    fn forget_future(&mut self) {
        if self.run.is_in_past() {
            self.run.truncate_future();
        }
    }

    /// Gives `command` in place of the main run's command `original`.
    fn give(&mut self, command: Command, original: &LoggedCommand) -> RepeatResult {
        self.forget_future();
        match self.run.apply_in_place_of(command, original) {
            Ok(()) => RepeatResult::Applied,
            Err(refused) => RepeatResult::Refused(command_error_text(&refused)),
        }
    }

    /// Moves to the time of `to`, which the main run reached after `count` commands. Returns true
    /// on arrival.
    ///
    /// If both runs have made the same steps before that instant, this run stops at the same step
    /// within it. Otherwise it performs all steps that are due.
    ///
    /// # Errors
    ///
    /// Stops early if this run halts, and returns why.
    pub fn advance_to(
        &mut self,
        to: RunPosition,
        count: usize,
        steps: &mut usize,
    ) -> Result<bool, Halt> {
        let given = self.run.log().len();
        // Skipped and refused commands do not count as steps of the other run.
        let same_step = (to.step + given as u64).saturating_sub(count as u64);
        let here = self.run.position();
        let before = SimTime(to.time.as_nanos().saturating_sub(1));
        // The run is past the target, so it goes back to just before that instant. Nothing precedes
        // time zero, so there it starts again and repeats its initial commands.
        if (here.time, here.step) > (to.time, same_step) {
            self.run.seek_time(before);
            if to.time == SimTime::ZERO {
                self.run.seek(RunPosition::default());
                for _ in 0..self.initial_commands {
                    self.run.step_within(SimTime::ZERO)?;
                }
            }
        }

        let mut is_same_run = true;
        if self.run.position().time < to.time {
            if !self.run.seek_time_within(before, steps)? {
                return Ok(false);
            }
            is_same_run = self.run.position().step <= same_step;
        }

        // Different runs can reach the same step number by chance, so do not stop before all
        // commands of this instant have been applied.
        while self.run.next_at().is_some_and(|next| next <= to.time) {
            let has_applied_all = self.run.applied_commands() >= given;
            if has_applied_all && is_same_run && self.run.position().step >= same_step {
                break;
            }
            self.run.step_within(to.time)?;
        }
        self.run.rest_until(to.time);
        Ok(true)
    }
}

/// Returns the time at which the open operation `op` is acknowledged if nobody acts, or `None` if it
/// fails or has no answer by `deadline`. The steps of that experiment are subtracted from `steps`.
fn simulate_until_acknowledged(
    run: &Timeline,
    op: OperationId,
    deadline: SimTime,
    steps: &mut usize,
) -> Option<SimTime> {
    let mut fork = run.fork();
    for _ in 0..MAX_FORK_STEPS {
        if !is_open(op, &fork) || !fork.step_within(deadline).ok()? {
            break;
        }
        *steps = steps.saturating_sub(1);
    }
    let answer = fork.history().operation(op)?.answer.as_ref()?;
    answer.is_ok().then(|| fork.position().time)
}
