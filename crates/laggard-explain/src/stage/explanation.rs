//! Selects the facts that led to the failure of a stage. A program follows no known rule, so this
//! says only what was observed.

use std::collections::BTreeSet;

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{
    DropReason, EventKind, Fact, NodeId, OperationOutcome, RunPosition, SharedSort, WriteId,
    action::{HistoryModel, NodeFault},
    data::Version,
};
use laggard_support::text::pluralize;

use super::failure::{FailureSubject, Requirement, StageFailure};
use crate::{
    answers::has_succeeded,
    calls::{CallQuestion, FailureSite},
    cause::{Cause, CauseDepth, CauseLine, Event, LineBasis, Observation, Role, define_model},
    explanation::Explanation,
    program_words::{author, replica_list, state_text, value_text, writer},
    sentences::{VERSION_NUMBERS_NOTE, mid_sentence, possessive},
    subject::DiagnosisSubject,
};

const ONLY_REPLY: &str = "Only node.reply answers a client. Returning a value does not.";
const ONE_ORDER: &str = "In a linearizable history, all clients see the writes in one order, which agrees with real time.";
const ALL_MESSAGES: &str = "Every message to a peer counts, even if the network drops it.";

impl StageFailure {
    /// Explains the failure. The playhead of `run` must be at its [position](Self::position).
    pub fn explanation(&self, run: &Timeline) -> Explanation {
        let cause = self.cause(run);
        Explanation {
            lines: cause.sentences(),
            question: cause.question.clone(),
            cause: Some(cause),
            ..Explanation::default()
        }
    }

    /// Returns what a search for the calls behind this failure follows, unless it concerns no
    /// operation. The playhead of `run` must be at its [position](Self::position).
    pub fn call_question(&self, run: &Timeline) -> Option<CallQuestion> {
        let missed = match &self.subject {
            Some(FailureSubject::Anomaly(anomaly)) => {
                return CallQuestion::about(run, &DiagnosisSubject::Anomaly(anomaly.clone()));
            }
            Some(FailureSubject::MissedWrite(write)) => Some(write.id),
            None => None,
        };
        let site = FailureSite {
            position: self.position,
            node: self.node?,
            key: self.key?,
            witness: self.witness,
            missed,
            proof: &self.operations,
        };
        CallQuestion::of_site(run, &site)
    }

    fn cause(&self, run: &Timeline) -> Cause {
        let mut trace = FailureTrace {
            run,
            cause: Cause::stating(
                if self.finding.is_empty() {
                    &self.headline
                } else {
                    &self.finding
                }
                .clone(),
            ),
        };
        let witness = self.witness.and_then(|op| run.history().operation(op));
        let missed = match &self.subject {
            Some(FailureSubject::Anomaly(anomaly)) => {
                let subject = DiagnosisSubject::Anomaly(anomaly.clone());
                return Cause::find(run, &subject, CauseDepth::Events).unwrap_or(trace.cause);
            }
            Some(FailureSubject::MissedWrite(write)) => self.node.map(|node| (node, write)),
            None => None,
        };
        match (self.kind, missed, witness.zip(self.node)) {
            (Requirement::History(model), ..) => trace.note_violation(self, model, witness),
            (_, Some((node, write)), _) => trace.follow_write(node, write, witness),
            (Requirement::Answer, _, Some((request, node))) => trace.follow_request(request, node),
            _ => {
                trace.cause = Cause::stating(self.to_string());
                trace.cause.question = "Why did the program not pass?".into();
                trace.cause.rule = (self.kind == Requirement::MessageRate).then_some(ALL_MESSAGES);
            }
        }
        trace.cause.lines.shared_sort_by_key(CauseLine::position);
        trace.cause
    }
}

/// A cause while its facts are being selected.
struct FailureTrace<'a> {
    run: &'a Timeline,
    cause: Cause,
}

impl<'a> FailureTrace<'a> {
    /// Returns the facts from `since` on, the newest first.
    fn facts(&self, since: RunPosition) -> impl Iterator<Item = &'a Fact> + use<'a> {
        let newest_first = self.run.fact_log().facts().rev();
        newest_first.take_while(move |fact| fact.position >= since)
    }

    /// Counts the wanted facts from `since` on. Returns `None` if the run has forgotten some facts.
    fn count(&self, since: RunPosition, is_wanted: impl Fn(&EventKind) -> bool) -> Option<u64> {
        let wanted = self.facts(since).filter(|fact| is_wanted(&fact.kind));
        (self.run.fact_log().complete_since() <= since).then(|| wanted.count() as u64)
    }

    /// Shows the last wanted fact from `since` on, and returns its position.
    fn show(
        &mut self,
        role: Role,
        since: RunPosition,
        is_wanted: impl Fn(&EventKind) -> bool,
    ) -> Option<RunPosition> {
        let fact = self.facts(since).find(|fact| is_wanted(&fact.kind))?;
        let mut shown = self.cause.lines.iter().filter_map(CauseLine::event);
        if shown.all(|event| event.fact != *fact) {
            let event = Event {
                fact: fact.clone(),
                observations: self.wrong_clock(&fact.kind).into_iter().collect(),
                role,
            };
            self.cause
                .lines
                .push(CauseLine::new(self.run, LineBasis::Event(event)));
        }
        Some(fact.position)
    }

    /// Returns the error of the clock with which a write was accepted in `event`, if it had one.
    fn wrong_clock(&self, event: &EventKind) -> Option<Observation> {
        let EventKind::Accepted { node, version, .. } = event else {
            return None;
        };
        let skew = self.run.ledger().find(version.id)?.stamping.skew;
        (skew != 0).then_some(Observation::ClockOffset(*node, skew))
    }

    /// Notes the proof that the history violates `model`, and what the replicas had received.
    fn note_violation(
        &mut self,
        failure: &StageFailure,
        model: HistoryModel,
        witness: Option<&RunOperation>,
    ) {
        self.cause.question = format!("Why is the history not {}?", model.name());
        self.cause.notes.clone_from(&failure.proof);
        self.cause.rule = match model {
            HistoryModel::Linearizable => Some(ONE_ORDER),
            _ => define_model(model.into()),
        };
        if let Some((read, node)) = witness.zip(failure.node) {
            self.cause.notes.extend(self.senders_text(node, read));
        }
    }

    /// Shows why `node` does not show `write`, or has not returned it to `read`.
    fn follow_write(&mut self, node: NodeId, write: &Version, read: Option<&RunOperation>) {
        let simulation = self.run.simulation();
        let names = simulation.names();
        let value = format!("{} = {}", names.key(write.key), value_text(&write.value));
        self.cause.question = match read {
            Some(_) => format!("Why did {} not return {value}?", names.replica(node)),
            None => format!("Why does {} not show {value}?", names.replica(node)),
        };
        self.cause.key_in_question = Some(write.key);
        self.cause.rule = Some(VERSION_NUMBERS_NOTE);

        let written = self.show_acceptance(write.id);
        let origin = self.origin(write.id);
        let is_received = simulation.program_has_received(node, write);
        let is_abandoned = origin.is_some_and(|origin| !simulation.program_keeps(origin, write));
        if is_received || is_abandoned {
            self.show_choices(node, write, written);
        }
        self.note_location(node, write);
        let has_read_waited =
            read.is_some_and(|read| read.invoked.time() < self.run.position().time);
        if has_read_waited {
            // The replica had time to ask its peers, so it matters which of them it could reach.
            self.show_partition(node);
        } else if !is_received {
            self.show_deliveries(node, write, written);
        }
        if let Some(read) = read {
            self.cause.notes.extend(self.senders_text(node, read));
            self.show_answer(read);
        }
    }

    /// Says whose messages `node` received while the client of `request` waited.
    fn senders_text(&self, node: NodeId, request: &RunOperation) -> Option<String> {
        let start = request.invoked.position;
        if self.run.fact_log().complete_since() > start {
            return None;
        }
        let end = request.returned?.position;
        let senders: BTreeSet<NodeId> = self
            .facts(start)
            .filter_map(|fact| match fact.kind {
                EventKind::Delivered { from, to, .. } if to == node && fact.position <= end => {
                    Some(from)
                }
                _ => None,
            })
            .collect();
        let senders = Vec::from_iter(senders);
        let name = self.run.simulation().names().replica(node);
        let whose = possessive(mid_sentence(&author(self.run, request)));
        let during = format!("During {whose} {}", request.act.verb());
        Some(match senders[..] {
            [] => format!("{during}, {name} received no message."),
            _ => format!(
                "{during}, {name} received messages from {}.",
                replica_list(self.run, &senders)
            ),
        })
    }

    /// Returns the replica at which a client made `write`.
    fn origin(&self, write: WriteId) -> Option<NodeId> {
        writer(self.run, write)?.contacts.last().copied()
    }

    /// Shows the acceptance of `write`. Returns its position, or the beginning of the run if it is
    /// forgotten.
    fn show_acceptance(&mut self, write: WriteId) -> RunPosition {
        let start = RunPosition::default();
        let accepted = self.show(
            Role::Essential,
            start,
            |event| matches!(event, EventKind::Accepted { version, .. } if version.id == write),
        );
        accepted.unwrap_or(start)
    }

    fn show_answer(&mut self, operation: &RunOperation) {
        self.show(
            Role::Trouble,
            operation.invoked.position,
            |event| matches!(event, EventKind::Answered { op, .. } if *op == operation.op),
        );
    }

    fn show_crash(&mut self, crashed: NodeId, since: RunPosition) -> Option<RunPosition> {
        self.show(Role::Context, since, |event| {
            is_fault(event, crashed, NodeFault::Crash)
        })
    }

    /// Shows how replicas have chosen between `write` and the value that `node` shows, and a
    /// crash at the replica that accepted `write`.
    fn show_choices(&mut self, node: NodeId, write: &Version, written: RunPosition) {
        let simulation = self.run.simulation();
        let origin = self.origin(write.id);
        for replica in origin.into_iter().chain([node]) {
            if !simulation.held(replica, write.key).contains(write) {
                self.show(Role::Trouble, written, |event| {
                    dropped(event) == Some((replica, write.id))
                });
            }
        }
        let shown = simulation.held(node, write.key).newest();
        let Some(rival) = shown.filter(|rival| *rival != write.id) else {
            return;
        };
        let rival_written = self.show_acceptance(rival);
        self.show(Role::Context, written, |event| {
            dropped(event).is_some_and(|(other, loser)| {
                loser == rival && simulation.held(other, write.key).contains(write)
            })
        });
        if let Some(origin) = origin {
            self.show_crash(origin, rival_written);
        }
    }

    /// Says whether `write` is at `node`, or else where it is.
    fn note_location(&mut self, node: NodeId, write: &Version) {
        let simulation = self.run.simulation();
        let name = simulation.names().replica(node);
        let value = value_text(&write.value);
        let held = simulation.held(node, write.key);
        let text = if held.contains(write) {
            format!("The program at {name} shows {value}, but did not pass it to node.reply.")
        } else if simulation.program_keeps(node, write) {
            format!(
                "The program at {name} has {value} in self, but shows {}.",
                state_text(held)
            )
        } else if simulation.program_has_received(node, write) {
            format!("The program at {name} received {value}, but did not keep it.")
        } else {
            let mut holders: Vec<NodeId> = simulation.node_ids().collect();
            holders.retain(|other| simulation.program_keeps(*other, write));
            match holders[..] {
                [] => format!("No replica keeps {value}."),
                _ => format!(
                    "The value {value} is at {}, but not at {name}.",
                    replica_list(self.run, &holders)
                ),
            }
        };
        self.cause.notes.push(text);
    }

    /// Shows what became of the messages that could have brought `write` to `node`.
    fn show_deliveries(&mut self, node: NodeId, write: &Version, written: RunPosition) {
        self.show(Role::Trouble, written, |event| {
            matches!(*event, EventKind::Dropped { to, carries, .. } if to == node && carries == Some(write.id))
        });
        self.show_crash(node, written);
        self.show_partition(node);
        let recovered = self.show(Role::Context, written, |event| {
            matches!(event, EventKind::PartitionHealed { .. })
                || is_fault(event, node, NodeFault::Restart)
        });
        let since = recovered.unwrap_or(written);
        self.cause
            .notes
            .extend(self.undelivered_text(node, write, since));
    }

    /// Says that no message has brought `write` to `node` from `since` on, if the facts prove that.
    fn undelivered_text(
        &self,
        node: NodeId,
        write: &Version,
        since: RunPosition,
    ) -> Option<String> {
        if since.time == self.run.position().time {
            return None;
        }

        // A fact names only the newest write of its message, so a newer one may hide this write.
        let candidates = self.count(since, |event| {
            matches!(*event, EventKind::Sent { to, carries, .. } if to == node && carries >= Some(write.id))
        })?;
        let crashes = self.count(since, |event| is_fault(event, node, NodeFault::Crash))?;
        let name = self.run.simulation().names().replica(node);
        let value = value_text(&write.value);
        let time = since.time;
        let text = match (candidates, crashes) {
            (0, _) => format!("Since {time}, no replica has sent {value} to {name}."),
            (_, 0) => {
                format!("Since {time}, no message has brought {value} to the program at {name}.")
            }
            _ => return None,
        };
        Some(text)
    }

    /// Shows the beginning of a partition that keeps messages from `node` now.
    fn show_partition(&mut self, node: NodeId) {
        let simulation = self.run.simulation();
        let mut peers = simulation.node_ids().filter(|peer| *peer != node);
        let standing = peers.find_map(|peer| simulation.partitions().first_partition(peer, node));
        self.show(
            Role::Context,
            RunPosition::default(),
            |event| matches!(*event, EventKind::PartitionStarted { id } if Some(id) == standing),
        );
    }

    /// Shows what happened at `node` while the client of `request` waited in vain.
    fn follow_request(&mut self, request: &RunOperation, node: NodeId) {
        let name = self.run.simulation().names().replica(node);
        let asked = request.invoked.position;
        self.cause.question = format!("Why did the {} at {name} fail?", request.act.verb());
        self.show(
            Role::Essential,
            asked,
            |event| matches!(event, EventKind::Asked { op, .. } if *op == request.op),
        );
        self.show_answer(request);
        // Only a timeout in which the client lost no message means that the program did not reply.
        if matches!(
            request.answer,
            Some(OperationOutcome::TimedOut { lost: None, .. })
        ) {
            self.show_partition(node);
            self.show_first_lost_message(node, asked);
            self.note_missing_reply(request, node);
        }
    }

    /// Shows the first message from or to `node` that was lost since `asked`. A program that sends
    /// a question only once is stuck after that loss.
    fn show_first_lost_message(&mut self, node: NodeId, asked: RunPosition) {
        let is_lost = |event: &EventKind| match *event {
            EventKind::Dropped {
                from,
                to,
                reason: DropReason::Lost,
                ..
            } => from == node || to == node,
            _ => false,
        };
        if let Some(first) = self.facts(asked).filter(|fact| is_lost(&fact.kind)).last() {
            self.show(Role::Trouble, asked, |event| *event == first.kind);
        }
    }

    /// Notes what `node` sent and received while it left `request` unanswered.
    fn note_missing_reply(&mut self, request: &RunOperation, node: NodeId) {
        let name = self.run.simulation().names().replica(node);
        let asked = request.invoked.position;
        let has_ever_replied = self
            .run
            .history()
            .operations
            .iter()
            .any(|other| other.act.kind() == request.act.kind() && has_succeeded(other));
        let sent = self.count(
            asked,
            |event| matches!(*event, EventKind::Sent { from, .. } if from == node),
        );
        let drops = self.count(asked, |event| matches!(event, EventKind::Dropped { .. }));
        // A program that never replies, although nothing was dropped, probably lacks the call.
        if !has_ever_replied && drops == Some(0) {
            self.cause.rule = Some(ONLY_REPLY);
        }
        if let Some(sent) = sent {
            let sent = pluralize(sent, "message");
            self.cause.notes.push(format!(
                "While the client waited, {name} sent {sent} to its peers."
            ));
        }
        self.cause.notes.extend(self.senders_text(node, request));
    }
}

fn is_fault(event: &EventKind, replica: NodeId, wanted: NodeFault) -> bool {
    matches!(*event, EventKind::NodeFault { node, fault, .. } if node == replica && fault == wanted)
}

/// Returns the replica that stops showing a write in `event` or refuses it, and that write.
fn dropped(event: &EventKind) -> Option<(NodeId, WriteId)> {
    match *event {
        EventKind::Rejected { node, write, .. }
        | EventKind::Discarded { node, write, .. }
        | EventKind::Stored {
            node,
            over: Some((write, _)),
            ..
        } => Some((node, write)),
        _ => None,
    }
}
