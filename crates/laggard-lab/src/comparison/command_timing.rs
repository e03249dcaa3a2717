//! Decides when another run repeats a command of the main run. Answers arrive at different times in
//! that run, and a client performs only one operation at a time.
//!
//! ```text
//! main     write ─ OK ── 120 ms ── read ──── 1 s ──── crash
//! other    write ───────────────────── OK  read ──── 1 s ──── crash    a script keeps its intervals
//! other    write ───────────────────── OK  read ───── crash            the user's commands keep their times
//! ```

use laggard_run::{
    LoggedCommand, Timeline,
    script::{has_given, waits_for_time},
};
use laggard_sim::{
    ClientId, MessageView, OperationId, OperationOutcome, SimDuration, SimTime,
    action::{Command, Condition, KeyOperation, NodeFault},
    scenario::{Scenario, ScriptStep, StepAction, StepTiming},
};

#[derive(Debug, Clone)]
pub(crate) struct TimedCommand {
    pub(crate) original: LoggedCommand,
    /// What the script waited for between the previous command and this one, in order.
    pub(crate) waits: Vec<ScriptWait>,
    /// The minimum time since the previous command, or since that command's answer if the first
    /// wait is for the answer. It includes the time that the user spent between two prompts.
    pub(crate) gap: SimDuration,
    pub(crate) not_before: SimTime,
    /// The index of the script step after the last step that has given a command.
    pub(crate) next_step: usize,
    /// The message that the command refers to, if known. With another seed that message has another
    /// id.
    pub(crate) message: Option<MessageView>,
    /// The index of the script step that gave the command. `None` if no step did.
    pub(crate) script_step: Option<usize>,
    /// The writes that were acknowledged before this command, and that no earlier command follows.
    /// The command must wait for their answers in every run.
    pub(crate) follows: Vec<EarlierWrite>,
    /// The writes up to this command that later commands may have to follow.
    open_writes: Vec<EarlierWrite>,
}

/// A write that a command of the main run submitted.
#[derive(Debug, Clone, Copy)]
pub(crate) struct EarlierWrite {
    pub(crate) op: OperationId,
    pub(crate) client: ClientId,
    pub(crate) script_step: Option<usize>,
}

#[derive(Debug, Clone)]
pub(crate) enum ScriptWait {
    /// A wait for the answer to this client's operation.
    Answer(ClientId),
    /// The answer to this operation of the run that waits.
    Operation(OperationId),
    Pause(SimDuration),
    /// A wait until a condition holds, with a time limit.
    Until(Condition, SimDuration),
}

impl TimedCommand {
    /// Determines the timing of a command that follows `previous` in the main run.
    pub(crate) fn new(
        main_run: &Timeline,
        logged: &LoggedCommand,
        previous: Option<&Self>,
    ) -> Self {
        let mut timed = Self::with_script_timing(main_run, logged, previous);
        if let Some(previous) = previous {
            timed.open_writes.clone_from(&previous.open_writes);
        }
        if waits_for_acknowledgements(&logged.command) {
            timed.follow_acknowledged_writes(main_run);
        }
        if let Command::Submit(operation) = &logged.command
            && operation.action != KeyOperation::Read
        {
            timed.open_writes.push(EarlierWrite {
                op: logged.op,
                client: operation.client,
                script_step: timed.script_step,
            });
        }
        timed
    }

    /// Removes the writes that had ended before this command from `open_writes`, and adds those
    /// that it must wait for to `follows`.
    fn follow_acknowledged_writes(&mut self, main_run: &Timeline) {
        // A step waits for its own client anyway, unless it has a fixed position.
        let script = &main_run.simulation().scenario().script;
        let is_fixed = self
            .script_step
            .is_some_and(|step| matches!(script[step].timing, StepTiming::AtPosition(_)));
        let awaited = if is_fixed {
            None
        } else {
            self.awaited_client()
        };

        for write in std::mem::take(&mut self.open_writes) {
            let Some(operation) = main_run.history().operation(write.op) else {
                continue;
            };
            let has_ended = operation
                .returned
                .is_some_and(|returned| returned.at.step <= self.original.at.step);
            let is_ok = operation
                .answer
                .as_ref()
                .is_some_and(OperationOutcome::is_ok);
            if !has_ended {
                self.open_writes.push(write);
            } else if is_ok && Some(write.client) != awaited {
                self.follows.push(write);
            }
        }
    }

    /// Makes a step of the script wait only for the clients that it names in `scenario`, as it does
    /// in `laggard run`.
    pub(crate) fn follow_as_written(&mut self, scenario: &Scenario) {
        if let Some(step) = self.script_step.and_then(|step| scenario.script.get(step)) {
            self.follows
                .retain(|write| step.after_answer_to.contains(&write.client));
        }
    }

    /// Determines the waits and the gap that the script puts before a command.
    fn with_script_timing(
        main_run: &Timeline,
        logged: &LoggedCommand,
        previous: Option<&Self>,
    ) -> Self {
        let next_step = previous.map_or(0, |previous| previous.next_step);
        let fixed = Self {
            original: logged.clone(),
            waits: Vec::new(),
            gap: SimDuration::ZERO,
            not_before: logged.at.at,
            next_step,
            message: None,
            script_step: None,
            follows: Vec::new(),
            open_writes: Vec::new(),
        };

        let script = &main_run.simulation().scenario().script;
        let Some(index) = script[next_step..]
            .iter()
            .position(|step| has_given(step, logged))
        else {
            return fixed;
        };

        let before = script[..next_step].last();
        let steps = &script[next_step..=next_step + index];
        let mut timed = Self {
            next_step: next_step + index + 1,
            script_step: Some(next_step + index),
            ..fixed
        };
        if matches!(steps[index].timing, StepTiming::AtPosition(_)) {
            return timed;
        }

        let previous = previous.map(|previous| &previous.original);
        let mut since = previous.map_or(SimTime::ZERO, |previous| previous.at.at);
        // Repeat the script's waits only if the previous command came from the script, because a
        // command of the user may have come in the middle of them.
        if previous.is_none_or(|previous| before.is_some_and(|step| has_given(step, previous))) {
            let is_read =
                before.is_some_and(|step| matches!(step.action, StepAction::Request { .. }));
            if is_read
                && let Some(previous) = previous
                && let Some(read) = main_run.history().operation(previous.op)
                && let Some(returned) = read.returned
                && returned.at.step <= logged.at.step
            {
                since = returned.at.at;
                timed.waits.push(ScriptWait::Answer(read.client));
            }
            timed.waits.extend(waits_for_conditions(steps));
        }

        if !matches!(steps[index].timing, StepTiming::At(time) if time == logged.at.at) {
            let gap = logged.at.at.since(since);
            // The time that the script waited for the client does not count towards the gap.
            let paused = paused_time(steps)
                .filter(|paused| *paused < gap && follows_answer(main_run, logged));
            timed.gap = paused.unwrap_or(gap);
            timed.not_before = SimTime::ZERO;
        }
        timed
    }

    /// Returns the commands of the main run before `step`.
    pub(crate) fn all_before(main_run: &Timeline, step: u64) -> Vec<Self> {
        let mut commands = Vec::new();
        for logged in main_run
            .log()
            .iter()
            .take_while(|logged| logged.at.step < step)
        {
            commands.push(Self::new(main_run, logged, commands.last()));
        }
        commands
    }

    /// Returns the client whose previous operation must be answered first. There is none if the
    /// operations overlapped in the main run too.
    pub(crate) fn awaited_client(&self) -> Option<ClientId> {
        let Command::Submit(operation) = &self.original.command else {
            return None;
        };
        (!self.original.overlaps).then_some(operation.client)
    }
}

/// Returns true if `command` stays behind the acknowledgements that came before it. The end of an
/// outage does not, because a slower write may be waiting for exactly that.
fn waits_for_acknowledgements(command: &Command) -> bool {
    !matches!(
        command,
        Command::Heal(_)
            | Command::Fault(NodeFault::Restart | NodeFault::Thaw, _)
            | Command::Workload(_)
    )
}

/// Returns the conditions that these steps wait for, with the pauses around them. The list is empty
/// without a condition, because the gap then covers the pauses.
fn waits_for_conditions(steps: &[ScriptStep]) -> Vec<ScriptWait> {
    let mut waits = Vec::new();
    for step in steps {
        match &step.timing {
            StepTiming::After(span) => waits.push(ScriptWait::Pause(*span)),
            StepTiming::When(condition, limit) => {
                waits.push(ScriptWait::Until(condition.clone(), *limit));
            }
            _ => {}
        }
        match &step.action {
            StepAction::Pause(span) => waits.push(ScriptWait::Pause(*span)),
            StepAction::Until(condition, limit) => {
                waits.push(ScriptWait::Until(condition.clone(), *limit));
            }
            _ => {}
        }
    }
    // Conditions are checked only after events, so a condition on the time would be missed. The gap
    // covers such a wait.
    waits.retain(
        |wait| !matches!(wait, ScriptWait::Until(condition, _) if waits_for_time(condition)),
    );
    if waits
        .iter()
        .any(|wait| matches!(wait, ScriptWait::Until(..)))
    {
        waits
    } else {
        Vec::new()
    }
}

/// Returns the time that these steps let pass, or `None` if one waits for a condition or a fixed
/// time.
fn paused_time(steps: &[ScriptStep]) -> Option<SimDuration> {
    let end = steps.iter().try_fold(SimTime::ZERO, |time, step| {
        let before = match step.timing {
            StepTiming::Next => SimDuration::ZERO,
            StepTiming::After(span) => span,
            _ => return None,
        };
        match step.action {
            StepAction::Until(..) => None,
            StepAction::Pause(span) => Some(time + before + span),
            _ => Some(time + before),
        }
    })?;
    Some(end.since(SimTime::ZERO))
}

/// True if the command is an operation that began at the instant of its client's last answer.
fn follows_answer(main_run: &Timeline, logged: &LoggedCommand) -> bool {
    let Command::Submit(operation) = &logged.command else {
        return false;
    };
    let mut earlier = main_run
        .history()
        .operations
        .iter()
        .rev()
        .filter(|other| other.op < logged.op);
    let last = earlier.find(|other| other.client == operation.client);
    last.and_then(|last| last.returned)
        .is_some_and(|returned| returned.at.at == logged.at.at)
}
