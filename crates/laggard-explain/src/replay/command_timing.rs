//! Decides when another run repeats a command of the main run. Answers arrive at different times in
//! that run, and a client performs only one operation at a time.
//!
//! ```text
//! main     write ─ OK ── read ──── 1 s ──── read ── 1 s ── heal
//! other    write ────────────── OK read ──── 1 s ──── read ── 1 s ── heal    a script keeps its intervals
//! other    write ────────────── OK read ─── read ── 1 s ── heal              typed commands keep their times
//! ```
//!
//! A typed command that changes the faults, and the command after it, also keep their distance from
//! the previous command. A late operation therefore meets the same faults as in the main run.

use std::sync::Arc;

use laggard_run::{
    CommandSource, LoggedCommand, Timeline,
    check::run_history::OperationOrigin,
    script::{has_given, step_command, waits_for_time},
};
use laggard_sim::{
    ClientId, OperationId, OperationOutcome, SimDuration, SimTime,
    action::{Command, Condition, KeyOperation, NodeFault},
    scenario::{Scenario, ScriptStep, StepAction, StepTiming},
};

/// A command waits for at most this many earlier writes, which are the latest ones.
const MAX_EARLIER_WRITES: usize = 64;
/// At most this many later commands are searched for the next change of the faults.
const MAX_SEARCHED_COMMANDS: usize = 256;

/// A command of the main run, and what it waits for in another run.
#[derive(Debug, Clone)]
pub struct TimedCommand {
    /// The command as the main run logged it.
    pub original: LoggedCommand,
    /// The scenario of the main run.
    pub(super) scenario: Arc<Scenario>,
    /// What the script waited for between the previous command and this one, in order.
    pub(super) waits: Vec<ScriptWait>,
    /// The minimum time since the previous command, or since that command's answer if the first
    /// wait is for the answer. It is zero if `waits` account for all of that time.
    pub(crate) gap: SimDuration,
    /// The earliest time of the command. It is zero if only `waits` and `gap` determine that time.
    pub(crate) not_before: SimTime,
    /// The index of the script step after the last step that has given a command.
    pub(crate) next_step: usize,
    /// The index of the script step that gave the command. `None` if no step did.
    pub(crate) script_step: Option<usize>,
    /// The earlier writes whose answers the command may wait for.
    pub(super) follows: Vec<EarlierWrite>,
    /// The latest time until which it may wait for them, because a change of the faults is due.
    pub(super) follows_until: SimTime,
    /// The latest write of each client up to this command.
    latest_writes: Vec<EarlierWrite>,
}

/// A write that a command of the main run submitted.
#[derive(Debug, Clone, Copy)]
pub(super) struct EarlierWrite {
    /// Its id in the main run.
    op: OperationId,
    pub(super) origin: OperationOrigin,
    pub(super) client: ClientId,
    pub(super) is_scripted: bool,
    /// True if the main run had acknowledged it before the command that lists it.
    pub(super) is_acknowledged: bool,
}

#[derive(Debug, Clone)]
pub(super) enum ScriptWait {
    /// A wait until this client has no open operation.
    Answer(ClientId),
    /// A wait for the answer to the latest operation that a command gave to this client.
    LatestOperation(ClientId),
    Pause(SimDuration),
    Time(SimTime),
    /// A wait until a condition holds, with a time limit.
    Until(Condition, SimDuration),
}

impl ScriptWait {
    /// Returns the wait before the action of `step`, if a replay can perform it.
    pub(super) fn before(step: &ScriptStep) -> Option<Self> {
        match &step.timing {
            StepTiming::After(span) => Some(Self::Pause(*span)),
            StepTiming::At(time) => Some(Self::Time(*time)),
            StepTiming::When(condition, limit) => Some(Self::Until(condition.clone(), *limit)),
            StepTiming::Next | StepTiming::AtPosition(_) | StepTiming::Since { .. } => None,
        }
    }

    /// Returns the wait that ends `step`, if it has one.
    pub(super) fn within(step: &ScriptStep) -> Option<Self> {
        match &step.action {
            StepAction::Pause(span) => Some(Self::Pause(*span)),
            StepAction::Until(condition, limit) => Some(Self::Until(condition.clone(), *limit)),
            StepAction::Request {
                command: Command::Submit(operation),
                ..
            } => Some(Self::Answer(operation.client)),
            _ => None,
        }
    }
}

impl TimedCommand {
    /// Determines the timing of a command that follows `previous` in the main run. A condition of
    /// the script never ends its wait sooner than in the main run.
    pub fn new(main_run: &Timeline, logged: &LoggedCommand, previous: Option<&Self>) -> Self {
        let mut timed = Self {
            original: logged.clone(),
            scenario: Arc::clone(main_run.simulation().scenario()),
            waits: Vec::new(),
            gap: SimDuration::ZERO,
            not_before: logged.position.time,
            next_step: previous.map_or(0, |previous| previous.next_step),
            script_step: None,
            follows: Vec::new(),
            follows_until: SimTime::MAX,
            latest_writes: previous
                .map_or_else(Vec::new, |previous| previous.latest_writes.clone()),
        };
        if let Some(step) = giving_step(&timed.scenario, timed.next_step, logged) {
            timed.take_script_timing(main_run, step, previous);
        } else if let Some(previous) = previous.map(|previous| &previous.original)
            && (changes_faults(&logged.command) || changes_faults(&previous.command))
        {
            timed.gap = logged.position.time.since(previous.position.time);
        }
        timed.choose_writes_to_follow(main_run);
        timed.record_write();
        timed
    }

    /// Returns all commands of the main run. Where the script waited for a condition
    /// and the user did not delay it, that wait may end sooner in another run, as it does in
    /// `laggard run`.
    pub(crate) fn all(main_run: &Timeline) -> Vec<Self> {
        let mut commands = Vec::new();
        let mut probe = None;
        for logged in main_run.log() {
            let mut timed = Self::new(main_run, logged, commands.last());
            if let Some((condition, end)) = timed.last_condition() {
                let probe = probe.get_or_insert_with(|| main_run.copy(None));
                probe.seek_time(SimTime(end.as_nanos().saturating_sub(1)));
                // If the condition did not hold a nanosecond earlier, or if the step waited for an
                // answer, the user has not delayed the command.
                if !probe.meets(condition) || timed.follows_answer(main_run) {
                    timed.gap = SimDuration::ZERO;
                }
            }
            commands.push(timed);
        }
        commands
    }

    /// Makes a step of the script wait only for the clients that its `after_answer_to` names, as it
    /// does in `laggard run`.
    pub fn follow_as_written(&mut self) {
        if self.script_step.is_some() {
            self.follows.clear();
        }
    }

    /// Lets the command come at its own time, whatever is still open.
    pub(crate) fn wait_for_nothing(&mut self) {
        self.follows.clear();
        self.gap = SimDuration::ZERO;
        self.original.overlaps = true;
    }

    /// Keeps the command from waiting for the writes among `operations`.
    pub(crate) fn ignore_writes(&mut self, operations: &[OperationId]) {
        self.follows.retain(|write| !operations.contains(&write.op));
    }

    /// Returns true if the command may wait for the answer to an earlier write.
    pub(crate) fn may_wait(&self) -> bool {
        !self.follows.is_empty()
    }

    /// Returns the client whose previous operation must be answered first. There is none if the
    /// operations overlapped in the main run too.
    pub(crate) fn awaited_client(&self) -> Option<ClientId> {
        let Command::Submit(operation) = &self.original.command else {
            return None;
        };
        (!self.original.overlaps).then_some(operation.client)
    }

    /// Returns the step of the script that gave the command.
    pub(super) fn step(&self) -> Option<&ScriptStep> {
        self.scenario.script.get(self.script_step?)
    }

    /// Returns the latest time at which the command can be given. Any later, it or a command that
    /// it delays would pass a fault or a recovery that has a fixed time.
    pub(super) fn latest_start(&self, main_run: &Timeline) -> SimTime {
        let log = main_run.log();
        let next =
            log.partition_point(|logged| logged.position.step <= self.original.position.step);
        let mut next_step = self.next_step;
        let mut last_moved = self.original.position.time;
        for logged in log[next..].iter().take(MAX_SEARCHED_COMMANDS) {
            let step = giving_step(&self.scenario, next_step, logged);
            let is_fixed = step.is_none_or(|step| {
                let steps = &self.scenario.script[next_step..=step];
                steps.iter().any(has_fixed_time)
            });
            if is_fixed && changes_faults(&logged.command) {
                let slack = logged.position.time.since(last_moved);
                // A typed change keeps its distance, but one of the script would begin in the same
                // instant as the delayed command.
                let margin = u64::from(step.is_some());
                return self.original.position.time
                    + SimDuration(slack.as_nanos().saturating_sub(margin));
            }
            if !is_fixed {
                last_moved = logged.position.time;
            }
            next_step = step.map_or(next_step, |step| step + 1);
        }
        SimTime::MAX
    }

    /// Sets `follows` and `follows_until`. The writes of the awaited client leave `latest_writes`,
    /// because they are answered before this command is given.
    fn choose_writes_to_follow(&mut self, main_run: &Timeline) {
        if let Some(client) = self.awaited_client() {
            let (of_client, others) = self
                .latest_writes
                .iter()
                .partition(|write| write.client == client);
            self.latest_writes = others;
            // In `laggard run`, a step at an exact position does not wait for its own client.
            if self.step().is_some_and(has_exact_position) {
                self.follows = of_client;
            }
        }
        if may_wait_for_writes(&self.original.command) {
            self.follows.extend(&self.latest_writes);
        }
        for write in &mut self.follows {
            let operation = main_run.history().operation(write.op);
            write.is_acknowledged = operation.is_some_and(|operation| {
                operation
                    .answer
                    .as_ref()
                    .is_some_and(OperationOutcome::is_ok)
                    && operation
                        .returned
                        .is_some_and(|end| end.position.step <= self.original.position.step)
            });
        }
        if self.follows.iter().any(|write| write.is_acknowledged) {
            self.follows_until = self.latest_start(main_run);
        }
    }

    /// Adds the command to `latest_writes` if it is a write.
    fn record_write(&mut self) {
        if let Command::Submit(operation) = &self.original.command
            && operation.action != KeyOperation::Read
            && let Some(origin) = self.original.origin
        {
            if self.latest_writes.len() == MAX_EARLIER_WRITES {
                self.latest_writes.remove(0);
            }
            self.latest_writes.push(EarlierWrite {
                op: self.original.op,
                origin,
                client: operation.client,
                is_scripted: self.script_step.is_some(),
                is_acknowledged: false,
            });
        }
    }

    /// Determines the waits and the gap that the script puts before the command of `step`.
    fn take_script_timing(&mut self, main_run: &Timeline, step: usize, previous: Option<&Self>) {
        let script = &main_run.simulation().scenario().script;
        let steps = &script[self.next_step..=step];
        self.next_step = step + 1;
        self.script_step = Some(step);
        // Such a step keeps its original time, which `not_before` already holds.
        if has_exact_position(&script[step]) {
            return;
        }

        let given_at = self.original.position;
        let mut since = previous.map_or(SimTime::ZERO, |previous| previous.original.position.time);
        // A command of the user may have come in the middle of the script's waits.
        if previous.is_none_or(|previous| previous.script_step.is_some()) {
            if let Some(previous) = previous
                && let Some(answer) = previous.step().and_then(ScriptWait::within)
                && let Some(request) = main_run.history().operation(previous.original.op)
                && let Some(returned) = request.returned
                && returned.position.step <= given_at.step
            {
                since = returned.time();
                self.waits.push(answer);
            }
            self.waits.extend(waits_of(steps));

            // If the waits explain the time of the command, it needs neither a gap nor a fixed
            // time.
            let planned = planned_time(steps, since);
            if planned
                .is_some_and(|planned| planned == given_at.time || self.follows_answer(main_run))
            {
                self.not_before = SimTime::ZERO;
                return;
            }
        }
        if !matches!(script[step].timing, StepTiming::At(time) if time == given_at.time) {
            self.gap = given_at.time.since(since);
            self.not_before = SimTime::ZERO;
        }
    }

    /// Returns the last condition that the script waited for before the command, and the time at
    /// which that wait ended unless the user delayed the script.
    fn last_condition(&self) -> Option<(&Condition, SimTime)> {
        let mut end = self.original.position.time;
        for wait in self.waits.iter().rev() {
            match wait {
                ScriptWait::Pause(span) => {
                    end = SimTime(end.as_nanos().checked_sub(span.as_nanos())?);
                }
                ScriptWait::Until(condition, _) => return Some((condition, end)),
                _ => return None,
            }
        }
        None
    }

    /// Returns true if the command was given at the instant of an answer that its step waits for.
    fn follows_answer(&self, main_run: &Timeline) -> bool {
        let named = self
            .step()
            .into_iter()
            .flat_map(|step| &step.after_answer_to);
        named.copied().chain(self.awaited_client()).any(|client| {
            let mut newest_first = main_run.history().operations.iter().rev();
            let last = newest_first
                .find(|operation| operation.op < self.original.op && operation.client == client);
            last.and_then(|last| last.returned)
                .is_some_and(|returned| returned.time() == self.original.position.time)
        })
    }
}

/// Returns the index of the step that gave a command. The search begins at the step `first`.
fn giving_step(scenario: &Scenario, first: usize, logged: &LoggedCommand) -> Option<usize> {
    if !matches!(logged.cause, CommandSource::Script(_)) {
        return None;
    }
    (first..scenario.script.len()).find(|index| has_given(&scenario.script[*index], logged))
}

pub(super) fn has_exact_position(step: &ScriptStep) -> bool {
    matches!(step.timing, StepTiming::AtPosition(_))
}

/// Returns true if a delay of the previous step does not delay `step`.
fn has_fixed_time(step: &ScriptStep) -> bool {
    matches!(
        step.timing,
        StepTiming::At(_) | StepTiming::AtPosition(_) | StepTiming::Since { .. }
    )
}

fn changes_faults(command: &Command) -> bool {
    matches!(
        command,
        Command::Partition { .. } | Command::Heal(_) | Command::Fault(..)
    )
}

/// Returns true if `command` stays behind the acknowledgements that came before it. A write does
/// not, because that would hide a conflict. The end of an outage does not either, because a slower
/// write may be waiting for exactly that. Commands that only prepare a client have no need to.
fn may_wait_for_writes(command: &Command) -> bool {
    match command {
        Command::Submit(operation) => operation.action == KeyOperation::Read,
        Command::Heal(_)
        | Command::Fault(NodeFault::Restart | NodeFault::Thaw, _)
        | Command::Workload(_)
        | Command::Traffic(_)
        | Command::Join(_)
        | Command::Leave(_)
        | Command::SetClient { .. }
        | Command::DropNext(..)
        | Command::AddKey(_) => false,
        _ => true,
    }
}

/// Returns the waits of `steps` up to the action of the last one.
fn waits_of(steps: &[ScriptStep]) -> Vec<ScriptWait> {
    let mut waits = Vec::new();
    for step in steps {
        waits.extend(ScriptWait::before(step));
        if step_command(step).is_none() {
            let named = step.after_answer_to.iter().copied();
            waits.extend(named.map(ScriptWait::LatestOperation));
            waits.extend(ScriptWait::within(step));
        }
    }
    // Conditions are checked only after events, so a condition on the time would be missed. The gap
    // covers such a wait.
    waits.retain(|wait| !matches!(wait, ScriptWait::Until(it, _) if waits_for_time(it)));
    waits
}

/// Returns the time at which the last of `steps` is due if they begin at `start`, or `None` if that
/// depends on the run.
fn planned_time(steps: &[ScriptStep], start: SimTime) -> Option<SimTime> {
    steps.iter().try_fold(start, |time, step| {
        let begins = match step.timing {
            StepTiming::Next => time,
            StepTiming::After(span) => time + span,
            StepTiming::At(fixed) => time.max(fixed),
            StepTiming::AtPosition(_) | StepTiming::Since { .. } | StepTiming::When(..) => {
                return None;
            }
        };
        match step.action {
            StepAction::Until(..) => None,
            StepAction::Pause(span) => Some(begins + span),
            _ => Some(begins),
        }
    })
}
