//! Gives the commands of one run again in a game, in which answers may come later.
//!
//! ```text
//! original       write ── OK ── 1 s ── read
//! KeepsOrder     write ─────────────── timeout ── 1 s ── read
//! KeepsTimes     write ─────────────── read ───── timeout
//! ```

use std::sync::Arc;

use laggard_run::{
    CommandSource, LoggedCommand, Timeline,
    check::run_history::Point,
    script::{DEFAULT_LIMIT, RunTarget},
};
use laggard_sim::{
    OperationId, OperationOutcome, RunPosition, SimDuration, SimTime, action::Command,
};

/// A run with more commands leaves a search time for only a few games.
const MAX_COMMANDS: usize = 500;

/// What a command does if an answer that preceded it in the original run is late.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Pacing {
    /// It waits for that answer, as the steps of a script do. All later commands move with it.
    KeepsOrder,
    /// It comes at its time, as the commands of a saved session do.
    KeepsTimes,
}

/// A command of the original run.
#[derive(Debug)]
pub(crate) struct OriginalCommand {
    pub(crate) logged: LoggedCommand,
    /// The answers that came between the previous command and this one.
    follows: Vec<OriginalAnswer>,
}

#[derive(Debug, Clone, Copy)]
struct OriginalAnswer {
    /// The number of operations that began before this one.
    operation: usize,
    time: SimTime,
}

impl OriginalCommand {
    /// Returns the commands of `run` up to its playhead, or `None` if some are forgotten or they
    /// are too many.
    pub(crate) fn all(run: &Timeline) -> Option<Vec<Self>> {
        let log = &run.log()[..run.applied_commands()];
        if run.pruned().is_some() || log.len() > MAX_COMMANDS {
            return None;
        }
        let mut commands: Vec<Self> = log
            .iter()
            .map(|logged| Self {
                logged: logged.clone(),
                follows: Vec::new(),
            })
            .collect();
        let operations = log
            .iter()
            .filter(|it| matches!(it.command, Command::Submit(_)));
        for (operation, logged) in operations.enumerate() {
            if let Some(end) = run.history().operation(logged.op)?.returned {
                let next = log.partition_point(|other| other.position.step < end.position.step);
                if let Some(next) = commands.get_mut(next) {
                    let time = end.time();
                    next.follows.push(OriginalAnswer { operation, time });
                }
            }
        }
        Some(commands)
    }
}

/// Moves the settings that the user has changed after the last operation before the first one, and
/// leaves out the changes that they replace. Whoever tries a fix and asks again means the same
/// operations with that fix. Returns true if there were such settings.
pub(crate) fn apply_late_settings_first(commands: &mut Vec<OriginalCommand>) -> bool {
    let is_operation = |it: &OriginalCommand| matches!(it.logged.command, Command::Submit(_));
    let Some(last) = commands.iter().rposition(is_operation) else {
        return false;
    };
    let late: Vec<LoggedCommand> = (commands[last..].iter())
        .map(|original| original.logged.clone())
        .filter(is_typed_setting)
        .collect();
    let first = commands.iter().position(is_operation).unwrap_or(last);
    let opening = commands[first].logged.clone();
    if late.is_empty() {
        return false;
    }

    // A command that is left out passes on the answers for which it would have waited.
    let mut rest = commands.split_off(first);
    rest[0].logged.events_before = Some(0);
    let mut events_before = opening.events_before;
    for logged in &late {
        commands.push(OriginalCommand {
            logged: LoggedCommand {
                position: opening.position,
                events_before: events_before.replace(0),
                ..logged.clone()
            },
            follows: Vec::new(),
        });
    }
    let mut follows = Vec::new();
    for mut original in rest {
        follows.append(&mut original.follows);
        let logged = &original.logged;
        if !late
            .iter()
            .any(|it| it == logged || it.command.replaces(&logged.command))
        {
            original.follows = std::mem::take(&mut follows);
            commands.push(original);
        }
    }
    true
}

fn is_typed_setting(logged: &LoggedCommand) -> bool {
    let is_setting = match logged.command {
        Command::Set(_) | Command::SetLink { .. } => true,
        // A client that has only moved to another replica keeps its settings.
        Command::SetClient { ref change, .. } => change.node.is_none(),
        _ => false,
    };
    is_setting && matches!(logged.cause, CommandSource::Key(_))
}

/// What the next command needs.
pub(crate) enum CommandPoll {
    /// The game must advance towards this target.
    Pending(RunTarget),
    /// The command with this index has been given.
    Given(usize),
    /// The game has refused an operation, so it does not have the operations of the original.
    Refused,
    Finished,
}

/// How far a game has come in the commands of the original run.
#[derive(Debug, Clone)]
pub(crate) struct CommandRunner {
    commands: Arc<[OriginalCommand]>,
    pacing: Pacing,
    /// The index of the next command.
    next: usize,
    /// The ids of the operations so far.
    operations: Vec<OperationId>,
    /// How much later than in the original the next command comes.
    delay: SimDuration,
    /// True if a command has waited for an operation that then succeeded.
    has_waited: bool,
    /// The time of the latest event, and the number of events at that time since the last command.
    events: (SimTime, u64),
}

impl CommandRunner {
    pub(crate) fn new(commands: Arc<[OriginalCommand]>, pacing: Pacing) -> Self {
        Self {
            commands,
            pacing,
            next: 0,
            operations: Vec::new(),
            delay: SimDuration::ZERO,
            has_waited: false,
            events: (SimTime::ZERO, 0),
        }
    }

    /// Returns true if a command would have overlapped a successful operation, had it not waited.
    /// An operation that fails promises nothing, so it does not matter what overlaps it.
    pub(crate) fn has_waited(&self) -> bool {
        self.has_waited
    }

    /// Counts an event of the game, so that a command keeps its place within an instant.
    pub(crate) fn count_event(&mut self, time: SimTime) {
        self.events = (time, self.events_at(time) + 1);
    }

    fn events_at(&self, time: SimTime) -> u64 {
        let (latest, count) = self.events;
        if latest == time { count } else { 0 }
    }

    /// Gives the next command if it is due.
    pub(crate) fn poll(&mut self, timeline: &mut Timeline) -> CommandPoll {
        let index = self.next;
        let commands = Arc::clone(&self.commands);
        let Some(next) = commands.get(index) else {
            return CommandPoll::Finished;
        };
        if let Some(target) = self.obstacle(next, timeline) {
            return CommandPoll::Pending(target);
        }
        self.next += 1;
        self.events = (timeline.position().time, 0);
        let logged = &next.logged;
        let is_operation = matches!(logged.command, Command::Submit(_));
        if is_operation {
            self.operations.push(timeline.simulation().next_op());
        }
        // Any other command may have become impossible, such as the crash of a replica that is down.
        match timeline.apply_in_place_of(logged.command.clone(), logged) {
            Err(_) if is_operation => CommandPoll::Refused,
            _ => CommandPoll::Given(index),
        }
    }

    /// Returns what must come before `next`, and adds late answers to the delay.
    fn obstacle(&mut self, next: &OriginalCommand, timeline: &Timeline) -> Option<RunTarget> {
        let now = timeline.position().time;
        if self.pacing == Pacing::KeepsOrder {
            for answer in &next.follows {
                let op = self.operations[answer.operation];
                let Some(operation) = timeline.history().operation(op) else {
                    continue;
                };
                // A client without a timeout may never get its answer.
                let deadline = operation.invoked.time() + DEFAULT_LIMIT;
                let end = operation.returned.map_or(deadline, Point::time);
                if operation.returned.is_none() && now < deadline {
                    return Some(RunTarget::Operation { op, deadline });
                }
                self.has_waited |= end > next.logged.position.time + self.delay
                    && operation
                        .answer
                        .as_ref()
                        .is_some_and(OperationOutcome::is_ok);
                self.delay = self.delay.max(end.since(answer.time));
            }
        }

        let due = next.logged.position.time + self.delay;
        if now < due {
            // No step is beyond this position, so the game stops before the events of that instant.
            return Some(RunTarget::Moment(RunPosition { step: 0, time: due }));
        }
        let has_event = timeline.next_at().is_some_and(|time| time <= now);
        let events_before = next.logged.events_before.unwrap_or(u64::MAX);
        (has_event && self.events_at(now) < events_before).then_some(RunTarget::Time(now))
    }
}
