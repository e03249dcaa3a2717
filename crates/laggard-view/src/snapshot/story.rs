//! The story of a run: the last commands, and what came of them by itself.

use laggard_explain::promotions;
use laggard_run::{
    CommandSource, LoggedCommand,
    check::{WriteRecord, run_history::RunOperation},
};
use laggard_sim::{
    ClientId, KeyId, NodeId, SharedSort,
    action::{Command, CopyFault, MessageFault, NodeFault},
    protocol::primary::PromotionCause,
};

use super::{MaskedSnapshot, arrivals::Arrival, mitigation::MitigationKind, verdict::VerdictKind};
use crate::repair_mechanism::RepairMechanism;
use crate::{audience::NAME_PREFIX, command_label::replaces_label};

/// The number of recent commands that are searched, which keeps a frame cheap.
const MAX_COMMANDS: usize = 32;

/// The last commands of a run and their consequences.
#[derive(Debug, Clone)]
pub struct Story<'a> {
    /// The oldest entry is first, so that a cause stands before its effect.
    pub entries: Vec<StoryEntry<'a>>,
    /// False if the run has earlier commands.
    pub is_whole: bool,
    /// The number of the user's actions among the recent commands.
    pub actions: usize,
}

/// One item of a [`Story`].
#[derive(Debug, Clone, PartialEq)]
pub enum StoryEntry<'a> {
    /// A part of a read or a write, with the verdict if it belongs to that part.
    Operation(&'a RunOperation, OperationPart, Option<VerdictKind>),
    /// Any other command.
    Command(&'a LoggedCommand),
    /// A replica became the leader.
    Promoted(NodeId, Option<PromotionCause>),
    /// A replica ignored its copy of this write, because a later write had overtaken it.
    Ignored(NodeId, &'a RunOperation),
    /// These replicas had been left behind, and then had the latest writes of the shown keys.
    /// The mechanism is given if it was the same for all.
    CaughtUp(Vec<NodeId>, Option<RepairMechanism>),
}

/// The part of an operation that an entry tells. An operation is told in parts if something that may
/// have decided its outcome has happened in between.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OperationPart {
    /// The request, with its outcome so far.
    Whole,
    /// The request of an operation whose answer has an entry of its own.
    Request,
    /// That answer.
    Answer,
    /// A verdict that came after the answer, such as the loss of a write.
    Verdict,
}

/// An entry, with the step in which it happened.
struct TimedEntry<'a> {
    step: u64,
    entry: StoryEntry<'a>,
}

impl TimedEntry<'_> {
    /// Within one step, a command comes before the answers that it causes, and a verdict comes last.
    fn order(&self) -> (u64, u8) {
        let rank = match self.entry {
            StoryEntry::Command(_) | StoryEntry::Operation(_, OperationPart::Request, _) => 0,
            StoryEntry::Promoted(..) => 1,
            StoryEntry::Operation(_, OperationPart::Whole | OperationPart::Answer, _) => 2,
            StoryEntry::Ignored(..) | StoryEntry::CaughtUp(..) => 3,
            StoryEntry::Operation(_, OperationPart::Verdict, _) => 4,
        };
        (self.step, rank)
    }
}

/// Tells an operation in one entry, unless something that may have decided its outcome lies between
/// its request and its answer. A write then stands at its request. A read changes nothing, so it
/// stands at its answer, after the writes that it may have found.
fn join_requests_and_answers(timed: &mut Vec<TimedEntry<'_>>) {
    for answer in (0..timed.len()).rev() {
        let StoryEntry::Operation(operation, OperationPart::Answer, verdict) =
            timed[answer].entry.clone()
        else {
            continue;
        };
        let is_read = operation.act.is_read();
        let is_own = |it: &TimedEntry<'_>| matches!(it.entry, StoryEntry::Operation(other, ..) if other.op == operation.op);
        let may_decide = |it: &TimedEntry<'_>| match it.entry {
            StoryEntry::Command(_) | StoryEntry::Promoted(..) => true,
            // Other operations do not decide that a write succeeds.
            StoryEntry::Operation(..) => !is_read && verdict.is_some(),
            StoryEntry::Ignored(..) | StoryEntry::CaughtUp(..) => !is_read,
        };
        let nearest = timed[..answer]
            .iter()
            .rposition(|it| is_own(it) || may_decide(it));
        if let Some(request) = nearest
            && is_own(&timed[request])
        {
            let (kept, removed) = if is_read {
                (answer, request)
            } else {
                (request, answer)
            };
            timed[kept].entry = StoryEntry::Operation(operation, OperationPart::Whole, verdict);
            timed.remove(removed);
        }
    }
}

impl MaskedSnapshot {
    /// Returns the story up to the playhead, or `None` before the user's first action. It leaves out
    /// the operations of a workload and of phones, and those on keys that are not shown.
    pub fn story(&self) -> Option<Story<'_>> {
        let applied = self.past_commands();
        let recent = &applied[applied.len().saturating_sub(MAX_COMMANDS)..];
        let actions = recent.iter().filter(|logged| {
            !logged.continues_action && matches!(logged.cause, CommandSource::Key(_))
        });
        let actions = actions.count();
        if actions == 0 {
            return None;
        }
        let is_forgotten = |logged: &LoggedCommand| {
            matches!(logged.command, Command::Submit(_))
                && self.operations.operation(logged.op).is_none()
        };
        let known = recent.rsplit(is_forgotten).next()?;

        let keys = self.shown_keys();
        let mut timed = self.command_entries(known, &keys);
        timed.shared_sort_by_key(TimedEntry::order);
        let start = timed.first()?.step;
        let arrivals = self.recent.arrivals.iter().rev();
        let consequences: Vec<_> = arrivals
            .filter_map(|arrival| self.arrival_entry(arrival, &timed, &keys))
            .chain(promotions(&self.run).map(|promotion| TimedEntry {
                step: promotion.position.step,
                entry: StoryEntry::Promoted(promotion.node, promotion.cause),
            }))
            .filter(|consequence| consequence.step >= start)
            .collect();
        timed.extend(consequences);
        timed.shared_sort_by_key(TimedEntry::order);
        join_requests_and_answers(&mut timed);

        let mut story = Story {
            entries: Vec::new(),
            is_whole: known.len() == applied.len(),
            actions,
        };
        for TimedEntry { entry, .. } in timed {
            story.push(entry);
        }
        Some(story)
    }

    fn command_entries<'a>(
        &'a self,
        log: &'a [LoggedCommand],
        keys: &[KeyId],
    ) -> Vec<TimedEntry<'a>> {
        let mut entries = Vec::new();
        // A restart carries settings over, as commands that begin no action.
        let actions = log.chunk_by(|_, next| next.continues_action);
        for action in actions.filter(|action| !action[0].continues_action) {
            let moves_wall = action
                .iter()
                .any(|logged| matches!(logged.command, Command::Partition { .. }));
            for logged in action {
                let entry = match &logged.command {
                    Command::AddKey(_) | Command::Join(_) | Command::Leave(_) => None,
                    Command::Heal(_) if moves_wall => None,
                    Command::Submit(request) if !keys.contains(&request.key) => None,
                    Command::Submit(request) if self.is_phone(request.client) => None,
                    Command::SetClient { client, .. } if self.is_phone(*client) => None,
                    Command::Submit(_) => {
                        let operation = self.operations.operation(logged.op);
                        entries.extend(operation.into_iter().flat_map(|it| self.parts_of(it)));
                        None
                    }
                    _ => Some(StoryEntry::Command(logged)),
                };
                // The log has the position before the command.
                let step = logged.position.step + 1;
                entries.extend(entry.map(|entry| TimedEntry { step, entry }));
            }
        }
        entries
    }

    fn parts_of<'a>(&self, operation: &'a RunOperation) -> Vec<TimedEntry<'a>> {
        let timed = |step, part, verdict| TimedEntry {
            step,
            entry: StoryEntry::Operation(operation, part, verdict),
        };
        let start = operation.invoked.position.step;
        let end = operation.returned.map_or(start, |end| end.position.step);
        let verdict = self.verdict_on(operation);
        let (late, prompt) = match verdict {
            Some(verdict) if verdict.step > end => (Some(verdict), None),
            _ => (None, verdict.map(|verdict| verdict.kind)),
        };
        let mut parts = if start == end {
            vec![timed(end, OperationPart::Whole, prompt)]
        } else {
            vec![
                timed(start, OperationPart::Request, None),
                timed(end, OperationPart::Answer, prompt),
            ]
        };
        parts.extend(late.map(|it| timed(it.step, OperationPart::Verdict, Some(it.kind))));
        parts
    }

    fn is_phone(&self, client: ClientId) -> bool {
        self.view.clients[client.index()]
            .name
            .starts_with(NAME_PREFIX)
    }

    /// Returns `None` unless the arrival is that of a write in `commands`, and is out of the ordinary.
    fn arrival_entry<'a>(
        &self,
        arrival: &Arrival,
        commands: &[TimedEntry<'a>],
        keys: &[KeyId],
    ) -> Option<TimedEntry<'a>> {
        let step = arrival.position.step;
        let mut earlier = commands.iter().take_while(|command| command.step <= step);
        let write = earlier.find_map(|command| match command.entry {
            StoryEntry::Operation(write, ..) if write.write() == Some(arrival.write) => Some(write),
            _ => None,
        })?;
        if !arrival.is_stored {
            // The write's own verdict tells of a loss.
            let entry = StoryEntry::Ignored(arrival.node, write);
            return (self.is_overtaken(arrival) && !self.is_lost(arrival.write))
                .then_some(TimedEntry { step, entry });
        }
        let mechanism = arrival.mechanism();
        let was_left_behind =
            mechanism.is_some() || earlier.any(|since| since.entry.shows_lag_of(arrival.node));
        // The read's own verdict tells of its repair.
        let is_told = self.recent.mitigations.values().any(|mitigation| {
            mitigation.kind == MitigationKind::Repaired && mitigation.position == arrival.position
        });
        let entry = StoryEntry::CaughtUp(vec![arrival.node], mechanism);
        (was_left_behind && !is_told && self.has_caught_up(arrival, keys))
            .then_some(TimedEntry { step, entry })
    }

    /// Returns true if the replica of `arrival` then had the latest write of each of `keys`, and
    /// lacked no earlier one that is not lost.
    fn has_caught_up(&self, arrival: &Arrival, keys: &[KeyId]) -> bool {
        let Arrival { node, position, .. } = *arrival;
        let ledger = self.run.ledger();
        let simulation = self.run.simulation();
        let arrivals = self.recent.arrivals.iter();
        let stored = arrivals.filter(|it| it.is_stored && it.node == node);
        keys.iter().all(|&key| {
            let accepted = ledger.records(key).take_while(|it| it.accepted <= position);
            let records: Vec<&WriteRecord> = accepted.collect();
            let newest = records.last().map(|record| record.version.id);
            let was_reflected = |record: &WriteRecord| {
                let since = record.reflected(node);
                since.is_some_and(|time| time <= position.time)
            };
            // A replica reflects a write that has lost a conflict without ever having had it.
            let has_newest = records.last().is_none_or(|record| {
                was_reflected(record)
                    && (self.view.settings.is_crdt(key)
                        || stored.clone().any(|it| it.write == record.version.id))
            });
            let has_acknowledged = records.iter().all(|record| {
                record.acknowledged_at().is_none()
                    || was_reflected(record)
                    || self.is_lost(record.version.id)
            });
            // The ledger has no record of an initial value, which a new or emptied replica lacks.
            let initial = ledger.initial_version(key).map(|version| version.id);
            let was_due = |write| Some(write) <= newest.or(initial) && !self.is_lost(write);
            let mut later = stored.clone().filter(|it| it.position > position);
            let staleness = ledger.staleness(key, simulation.held(node, key), simulation);
            has_newest
                && has_acknowledged
                && !later.any(|it| it.key == key && was_due(it.write))
                && staleness.is_none_or(|stale| !stale.missing.iter().copied().any(was_due))
        })
    }
}

impl StoryEntry<'_> {
    /// Returns true for a stale read at `node`, and for a command that may let it catch up.
    fn shows_lag_of(&self, node: NodeId) -> bool {
        match self {
            Self::Operation(read, ..) => read.staleness.is_some() && read.source == Some(node),
            Self::Command(logged) => match logged.command {
                Command::Fault(NodeFault::Restart | NodeFault::Thaw, at)
                | Command::Admin(at, _) => at == node,
                Command::Message { fault, .. } | Command::Copy(CopyFault { fault, .. }) => {
                    fault == MessageFault::Deliver
                }
                Command::Heal(_) | Command::Members(_) => true,
                _ => false,
            },
            Self::Promoted(..) | Self::Ignored(..) | Self::CaughtUp(..) => false,
        }
    }
}

impl<'a> Story<'a> {
    /// Appends an entry, or merges it with the last one if they tell the same.
    fn push(&mut self, entry: StoryEntry<'a>) {
        use StoryEntry::{CaughtUp, Promoted};
        let replaces_last = match (self.entries.last_mut(), &entry) {
            (Some(CaughtUp(nodes, mechanism)), CaughtUp(more, other)) => {
                nodes.retain(|node| !more.contains(node));
                nodes.extend(more);
                if mechanism != other {
                    *mechanism = None;
                }
                return;
            }
            (
                Some(StoryEntry::Operation(last, part, verdict)),
                StoryEntry::Operation(judged, OperationPart::Verdict, late),
            ) if last.op == judged.op && *part != OperationPart::Request => {
                verdict.clone_from(late);
                return;
            }
            (Some(StoryEntry::Command(last)), Promoted(node, _)) => {
                matches!(last.command, Command::Promote(asked, _) if asked == *node)
            }
            (Some(StoryEntry::Command(last)), StoryEntry::Command(new)) => {
                replaces_label(new, last)
            }
            _ => false,
        };
        if replaces_last {
            self.entries.pop();
        }
        self.entries.push(entry);
    }
}
