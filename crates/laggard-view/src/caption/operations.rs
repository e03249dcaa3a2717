//! The captions for a read or a write that waits, succeeds, fails or is retried.

use laggard_explain::{
    own_sibling,
    sentences::{
        RequestRouter, WriteWords, ending_of, ending_text, mid_sentence, possessive, short_duration,
    },
};
use laggard_run::check::{AnomalyKind, run_history::RunOperation};
use laggard_sim::{NodeId, OperationOutcome, Probability, SimDuration, SimTime, data::KeyState};

use super::{
    Caption, CaptionKind, Captions, LaggingReplica,
    anomalies::unknown_write_caption,
    words::{MAX_LOOKBACK, first_fitting, is_acknowledged_write, join_sentences, written_version},
};
use crate::{
    sentences::countdown_text,
    snapshot::wait::{AnswerCount, SlowRoundTrip},
};

/// If a key has more copies than this, a caption counts the replicas instead of naming one.
pub(super) const MAX_NAMED_COPIES: usize = 9;

const FRESH_READ: &str = "That read was fresh.";

impl Captions<'_> {
    pub(super) fn operation_caption(&self, operation: &RunOperation) -> Caption {
        let special = self
            .lost_message_caption(operation)
            .or_else(|| self.read_back_caption(operation))
            .or_else(|| self.retry_caption(operation))
            .or_else(|| self.inversion_caption(operation))
            .or_else(|| self.mitigation_caption(operation));
        if let Some(caption) = special {
            return caption;
        }
        match &operation.answer {
            None => self.waiting_caption(operation),
            Some(OperationOutcome::Found(found)) => self.read_caption(operation, found),
            Some(outcome) if outcome.is_ok() => self
                .write_caption(operation)
                .unwrap_or_else(|| self.start_caption()),
            Some(outcome) => self.failure_caption(operation, outcome),
        }
    }

    fn waiting_caption(&self, operation: &RunOperation) -> Caption {
        let subject = self.operation_subject(operation);
        let replica = self.run_words().server(operation);
        let wait = self.snapshot.wait_of(operation);
        let timeout = match wait.time_left {
            Some(time_left) => format!("It times out in {}.", countdown_text(time_left)),
            None => String::new(),
        };
        let kind = CaptionKind::Waiting(operation.op);
        if let Some(AnswerCount {
            required,
            too_few: Some(reachable),
            ..
        }) = wait.answers
        {
            let only = if reachable == 0 { "" } else { "only " };
            let lead = format!(
                "{subject} needs {required} replicas, and {replica} can reach {only}{reachable}."
            );

            return Caption::new(
                kind,
                lead,
                self.with_missing_acknowledgement(timeout, operation),
            );
        }

        if let Some(time_left) = self.snapshot.time_until_success(operation.op) {
            return self.successful_wait_caption(operation, wait.answers, time_left);
        }

        let progress = wait.answers.map_or_else(String::new, |count| {
            format!(
                "It needs {} replicas, and has {} so far.",
                count.required, count.received
            )
        });

        let rest = join_sentences(&progress, &timeout);
        Caption::new(
            kind,
            format!("{subject} at {replica} waits for an answer."),
            self.with_missing_acknowledgement(rest, operation),
        )
    }

    /// Returns the caption of an operation that will succeed after `time_left`.
    fn successful_wait_caption(
        &self,
        operation: &RunOperation,
        answers: Option<AnswerCount>,
        time_left: SimDuration,
    ) -> Caption {
        let subject = self.operation_subject(operation);
        let replica = self.run_words().server(operation);
        let time_left = countdown_text(time_left);
        let lead = match answers {
            Some(AnswerCount {
                received, required, ..
            }) => first_fitting(
                format!(
                    "{subject} at {replica} has {received} of {required} answers, and gets enough in {time_left}."
                ),
                format!(
                    "{subject} has {received} of {required} answers, and gets enough in {time_left}."
                ),
            ),
            None => format!("{subject} at {replica} gets its answer in {time_left}."),
        };
        let writable_sides = if operation.act.is_read() {
            String::new()
        } else {
            self.writable_sides_text().unwrap_or_default()
        };
        let rest = self.with_missing_acknowledgement(writable_sides, operation);
        Caption::new(CaptionKind::Waiting(operation.op), lead, rest)
    }

    fn read_caption(&self, read: &RunOperation, found: &KeyState) -> Caption {
        let run_words = self.run_words();
        let client = self.short_client_name(read);
        let value = run_words.held_text(read.key, found);
        let replica = run_words.server(read);
        if read.staleness.is_some() {
            return unknown_write_caption(Some(read.op), &client, &value, &replica);
        }
        let quorum = run_words.quorum_of(read);
        if quorum.len() < 2 {
            let lead = format!("{client} read {value} at {replica}.");
            let rest = match self.add_wins_text(found) {
                Some(text) if read.key == self.snapshot.focus.key => text,
                _ => self
                    .old_value_text(read)
                    .unwrap_or_else(|| self.fresh_text(found)),
            };
            return Caption::new(CaptionKind::Read(read.op), lead, rest);
        }

        let write_quorum = found
            .single_write()
            .and_then(|write| self.writing_operation(write))
            .filter(|write| is_acknowledged_write(write))
            .map_or(&[][..], |write| run_words.quorum_of(write));
        let mut overlap = quorum.to_vec();
        overlap.retain(|node| write_quorum.contains(node));
        let answered = self.replica_list(quorum);
        let lead = format!("{client} read {value}, after answers from {answered}.");
        let rest = if let Some(reason) = self.old_value_text(read) {
            reason
        } else if overlap.is_empty() {
            FRESH_READ.to_owned()
        } else {
            let overlap = self.replica_list(&overlap);
            format!("The quorums overlap: {overlap} also confirmed the write.")
        };
        Caption::new(CaptionKind::QuorumRead(read.op), lead, rest)
    }

    /// Says why a read does not count as stale, although it has not returned the last write of its
    /// own client, or the last write of all. Returns `None` for any other read.
    pub(super) fn old_value_text(&self, read: &RunOperation) -> Option<String> {
        if read.staleness.is_some() {
            return None;
        }
        let found = read.found()?;
        let recent = self.snapshot.operations.operations.iter().rev();
        let mut writes = recent.take(MAX_LOOKBACK).filter(|write| {
            let is_refused = write
                .answer
                .as_ref()
                .is_some_and(OperationOutcome::is_refusal);
            write.key == read.key && write.op < read.op && !write.act.is_read() && !is_refused
        });
        let own = writes.clone().find(|write| write.client == read.client);
        let rule = self.snapshot.view.settings.conflict_resolution(read.key);
        let losses = &self.snapshot.findings.losses;
        [own, writes.next()]
            .into_iter()
            .flatten()
            .find_map(|write| {
                let version = written_version(write);
                let had_ok = is_acknowledged_write(write) && write.returned < Some(read.invoked);
                let reason = if version.is_some_and(|version| found.contains(version)) {
                    return None;
                } else if losses.iter().any(|loss| Some(loss.write) == write.write()) {
                    "is lost"
                } else if had_ok || version.is_some_and(|version| found.reflects(version, rule)) {
                    return None;
                } else if is_acknowledged_write(write) {
                    "had not received its OK yet"
                } else {
                    "is unacknowledged"
                };
                let whose = possessive(&self.short_client_name(write));
                let whose = mid_sentence(&whose);
                Some(format!("That is not stale, as {whose} write {reason}."))
            })
    }

    /// Calls a read fresh, and warns if the writer of its value has not got an OK.
    fn fresh_text(&self, found: &KeyState) -> String {
        let write = found
            .single_write()
            .and_then(|write| self.writing_operation(write));
        if write.is_some_and(|write| !is_acknowledged_write(write)) {
            "That read was fresh, but the write of that value is unacknowledged.".to_owned()
        } else {
            FRESH_READ.to_owned()
        }
    }

    /// Says who saved what, and how far the write has spread. Returns `None` if no replica has
    /// accepted the write.
    pub(super) fn write_caption(&self, operation: &RunOperation) -> Option<Caption> {
        let version = written_version(operation)?;
        let write = self.run_words().write_words(operation)?;
        let simulation = self.snapshot.run.simulation();
        let record = self.snapshot.run.ledger().record(version.key, version.id);
        let owner_count = simulation.owners(version.key).count();
        let lacking: Vec<NodeId> = simulation
            .owners(version.key)
            .filter(|node| record.is_some_and(|record| record.reflected(*node).is_none()))
            .collect();
        let saved = |lagging, rest: String| {
            let lead = self.saved_text(operation, &write);
            Caption::new(
                CaptionKind::Saved {
                    write: operation.op,
                    lagging,
                },
                lead,
                rest,
            )
        };

        if let Some(earlier) = own_sibling(&self.snapshot.run, operation)
            && let Some(earlier) = self.run_words().write_words(earlier)
        {
            let rest = first_fitting(
                format!(
                    "The write does not replace {}, which its client had written but not read.",
                    earlier.noun()
                ),
                "The write does not replace its client's earlier one, which was not read.".into(),
            );
            return Some(saved(None, rest));
        }
        let Some(&node) = lacking.iter().min() else {
            return Some(saved(None, String::new()));
        };
        if owner_count > MAX_NAMED_COPIES {
            let reached = owner_count - lacking.len();
            let rest = format!("It has reached {reached} of {owner_count} replicas.");
            return Some(saved(None, rest));
        }
        let mut unapplied = simulation.hiding(version);
        if let Some(standby) =
            unapplied.find(|node| lacking.contains(node) && self.snapshot.view.is_up(*node))
        {
            return Some(self.not_applied_caption(operation, &write, standby));
        }
        let copy = self.steady_copy_state(version, node);
        let rest = self.copy_text(copy, &write, &self.short_replica_name(node));
        Some(saved(Some(LaggingReplica { node, copy }), rest))
    }

    /// Says who saved what, and where. A write of a client at a follower is saved at the primary.
    fn saved_text(&self, operation: &RunOperation, write: &WriteWords) -> String {
        let saved = format!("{} {}", write.client, write.saved());
        let contact = &write.replica;
        match operation.coordinator {
            Some(primary)
                if self.snapshot.view.settings.protocol.has_primary()
                    && operation.contacts.last() != Some(&primary) =>
            {
                let primary = self.short_replica_name(primary);
                let route = match RequestRouter::of(&self.snapshot.view.names) {
                    RequestRouter::Replica => format!("to which {contact} passed it on"),
                    RequestRouter::Driver => "which the driver chose".to_owned(),
                    RequestRouter::Application => "which the application chose".to_owned(),
                };
                first_fitting(
                    format!("{saved} at {primary}, {route}."),
                    format!("{saved} at {primary}."),
                )
            }
            _ => format!("{saved} at {contact}."),
        }
    }

    /// Describes a standby that has the write in its log, but does not show it to readers yet.
    fn not_applied_caption(
        &self,
        operation: &RunOperation,
        write: &WriteWords,
        standby: NodeId,
    ) -> Caption {
        let held = self.snapshot.run.simulation().held(standby, operation.key);
        let shown = self.run_words().held_text(operation.key, held);
        Caption::new(
            CaptionKind::NotApplied {
                write: operation.op,
                standby,
            },
            format!(
                "{} has received {}, but has not applied it yet.",
                self.short_replica_name(standby),
                write.noun()
            ),
            format!("Until then it holds {shown}."),
        )
    }

    fn failure_caption(&self, operation: &RunOperation, outcome: &OperationOutcome) -> Caption {
        let subject = self.operation_subject(operation);
        let ending = ending_text(outcome);
        let lead = if operation.act.is_read() {
            format!("{subject} {ending}.")
        } else if outcome.is_refusal() {
            format!("{subject} {ending}, and nothing was written.")
        } else if outcome.has_met_itself() {
            format!("{subject} took effect, but its retry {ending}.")
        } else {
            format!("{subject} {ending}, but may have been applied.")
        };
        let reason = if let Some(SlowRoundTrip {
            timeout,
            round_trip,
        }) = self.snapshot.slow_round_trip(operation)
        {
            format!(
                "The timeout of {} is shorter than the round trip of {}.",
                short_duration(timeout),
                short_duration(round_trip)
            )
        } else {
            let name_of = |node| self.short_replica_name(node);
            let ending = ending_of(operation, name_of, &self.snapshot.view.names);
            self.with_message_loss(ending.map_or_default(|it| it.sentence()), outcome)
        };
        let rest = self.with_missing_acknowledgement(reason, operation);
        Caption::new(CaptionKind::Failed(operation.op), lead, rest)
    }

    /// Returns the caption of a repeated write, or `None` if the usual caption says enough.
    pub(super) fn retry_caption(&self, operation: &RunOperation) -> Option<Caption> {
        let attempts = operation.attempts.as_ref()?;
        let attempt = attempts.count;
        let whose = possessive(&self.short_client_name(operation));
        let replica = self.run_words().contact(operation);
        let kind = CaptionKind::Retry(operation.op);
        match &operation.answer {
            None if attempts.paused_after.is_some() => Some(Caption::new(
                kind,
                format!(
                    "{whose} write at {replica} {} and will be retried.",
                    ending_text(attempts.paused_after.as_ref()?)
                ),
                "The client cannot know whether it took effect.",
            )),
            None => Some(Caption::new(
                kind,
                format!("{whose} write goes to {replica} as attempt {attempt}."),
                if attempts.has_key {
                    "All attempts carry the same idempotency key."
                } else {
                    "Without an idempotency key, it looks like a new write."
                },
            )),
            Some(_)
                if self
                    .snapshot
                    .run
                    .ledger()
                    .times_counted(operation.op)
                    .is_some() =>
            {
                let mut anomalies = self.snapshot.run.ledger().anomalies().iter().rev();
                let anomaly = anomalies.find(|anomaly| {
                    anomaly.kind == AnomalyKind::CountedTwice && anomaly.op == Some(operation.op)
                })?;
                Some(self.double_count_caption(anomaly))
            }
            Some(outcome) if outcome.is_ok() => {
                let replica = self.short_replica_name(attempts.recognised_by?);
                Some(Caption::new(
                    kind,
                    format!("{whose} write got an OK on attempt {attempt}."),
                    format!("{replica} knew its idempotency key, and did not apply it again."),
                ))
            }
            Some(_) => None,
        }
    }

    /// Returns `text`, followed by the rate of message loss if that may have caused a timeout.
    fn with_message_loss(&self, text: String, outcome: &OperationOutcome) -> String {
        match (outcome, self.snapshot.view.links.loss) {
            (OperationOutcome::TimedOut { lost: None, .. }, Some(share))
                if share != Probability::NEVER =>
            {
                first_fitting(
                    format!("{text} The links lose {share} of all messages."),
                    text,
                )
            }
            _ => text,
        }
    }

    /// Returns words such as `Ann's write`.
    pub(super) fn operation_subject(&self, operation: &RunOperation) -> String {
        let noun = if operation.act.is_read() {
            "read"
        } else {
            "write"
        };
        format!("{} {noun}", possessive(&self.short_client_name(operation)))
    }

    /// Returns `text`, followed by the reason for a missing acknowledgement if that fits the row.
    fn with_missing_acknowledgement(&self, text: String, operation: &RunOperation) -> String {
        match self.missing_acknowledgement_text(operation) {
            Some(reason) => first_fitting(join_sentences(&text, &reason), text),
            None => text,
        }
    }

    /// Describes a replica that holds the write of `operation`, has not acknowledged it, and is cut
    /// off from the coordinator in at least one direction.
    fn missing_acknowledgement_text(&self, operation: &RunOperation) -> Option<String> {
        let simulation = self.snapshot.run.simulation();
        let write = operation.write()?;
        let coordinator = operation.coordinator?;
        if !self.snapshot.view.settings.protocol.has_no_leader() {
            return None;
        }
        let mut silent_holders = simulation.owners(operation.key).filter(|node| {
            simulation.held(*node, operation.key).contains_id(write)
                && !operation.answered.contains(node)
        });
        silent_holders.find_map(|node| {
            let name = self.short_replica_name(node);
            if self.is_blocked_since(coordinator, node, operation.invoked.time()) {
                Some(format!("{name} got it indirectly, with no reply."))
            } else if self.snapshot.blocks(node, coordinator)
                && !self.snapshot.view.has_passing_message(node, coordinator)
            {
                Some(format!("{name} has it, but no reply gets back."))
            } else {
                None
            }
        })
    }

    /// Returns true if one partition has blocked the messages from `from` to `to` ever since `time`.
    pub(super) fn is_blocked_since(&self, from: NodeId, to: NodeId, time: SimTime) -> bool {
        self.snapshot
            .view
            .partitions
            .iter()
            .any(|partition| partition.shape.blocks(from, to) && partition.since <= time)
    }
}
