//! Decides which verdicts and alarms are current, and at which cards they stand.

use std::cmp::Reverse;

use laggard_explain::stage::Requirement;
use laggard_run::check::{
    Anomaly,
    run_history::{FaultKind, RunOperation},
};
use laggard_sim::{KeyId, NodeId, OperationId, SharedSort, action::NodeFault};

use crate::{
    incident::{Incident, IncidentKind},
    snapshot::{
        MaskedSnapshot,
        highlight::{Alarm, Announcement, Place, Topic},
        verdict::{OperationVerdict, VerdictKind},
    },
};

/// An event that may be announced.
struct Candidate {
    announcement: Announcement,
    step: u64,
}

impl MaskedSnapshot {
    /// Returns the current verdicts and alarms, and whether a loss is among them or covered by one.
    /// `named` is the operation that the caption speaks of, whose verdict is always current.
    ///
    /// The verdict on any other operation stands until the next operation begins or its answer is
    /// outdated. That on a lost write of the focused key stands until the next write of that key.
    /// The failure of a stage hides all others.
    pub(super) fn announcements(
        &self,
        keys: &[KeyId],
        followed: &[&RunOperation],
        named: Option<&RunOperation>,
    ) -> (Vec<Announcement>, bool) {
        if let Some(announcements) = self.failure_of_stage() {
            return (announcements, false);
        }
        let events = self.current_events(keys, followed, named);
        let has_loss = events
            .iter()
            .any(|it| it.topic.is_loss() && it.place.is_some());

        let failed = self.program_failure().map(|failure| failure.node);
        let error = failed.map(|node| self.alarm(Alarm::ProgramError, node));
        let lasting = [named, followed.first().copied()].map(|it| it.map(|it| it.op));
        let mut all: Vec<Announcement> = Vec::new();
        for mut next in error.into_iter().chain(events).chain(self.risky_states()) {
            if next.place.is_some() && all.iter().any(|newer| newer.place == next.place) {
                next.place = None;
                // An older event gives way to the newer one. A state is still true.
                if let Topic::Verdict(op, _) = next.topic
                    && !lasting.contains(&Some(op))
                {
                    continue;
                }
            }
            all.push(next);
        }
        (all, has_loss)
    }

    fn alarm(&self, alarm: Alarm, node: NodeId) -> Announcement {
        Announcement {
            topic: Topic::Alarm(alarm),
            key: self.focus.key,
            place: self.card_of(node),
        }
    }

    fn card_of(&self, node: NodeId) -> Option<Place> {
        (!self.is_gone(node)).then_some(Place::Replica(node))
    }

    fn failure_of_stage(&self) -> Option<Vec<Announcement>> {
        if self.script.stage_failure()?.kind == Requirement::MessageRate {
            let senders = self.run.fact_log().messages_by_sender().into_iter();
            let alarms = senders.map(|(node, _)| self.alarm(Alarm::MessageRate, node));
            return Some(alarms.collect());
        }
        let witness = self.stage_witness()?;
        Some(vec![Announcement {
            topic: Topic::Verdict(witness.op, self.verdict_on(witness)?.kind),
            key: witness.key,
            place: self.card_of(self.replica_of_operation(witness)?),
        }])
    }

    /// Returns two primaries and the writes at risk. These are states, and not events.
    fn risky_states(&self) -> Vec<Announcement> {
        if self.script.has_question() {
            return Vec::new();
        }
        let rivals = self.view.split_brain_primaries().into_iter();
        let risks = self.node_ids().filter_map(|node| {
            let write = self.write_at_risk(node)?.version.id;
            (!self.is_gone(node)).then(|| self.alarm(Alarm::AtRisk(write), node))
        });
        let rivals = rivals.map(|node| self.alarm(Alarm::SplitBrain, node));
        rivals.chain(risks).collect()
    }

    /// Returns the verdicts and losses that are current, the most important first.
    fn current_events(
        &self,
        keys: &[KeyId],
        followed: &[&RunOperation],
        named: Option<&RunOperation>,
    ) -> Vec<Announcement> {
        // Under a workload, the user's own operation hides the others. In a busy run, their verdicts
        // would flash faster than anybody can read them.
        let own = self.own_operation();
        let is_busy = self.clock.is_running() && self.has_fast_workload();
        let latest = if is_busy || own.is_some() {
            None
        } else {
            self.operations.operations.last()
        };
        let is_current = |operation: &&RunOperation| match latest {
            Some(latest) => {
                operation.op == latest.op
                    || operation.returned.is_none_or(|end| end > latest.invoked)
            }
            None => own.is_some_and(|own| own.op == operation.op),
        };
        let current = followed.iter().copied().filter(is_current);
        let mut operations: Vec<&RunOperation> = current.chain(named).collect();

        let mut candidates = Vec::new();
        for loss in keys.iter().flat_map(|key| self.latest_losses(*key)) {
            let is_recent = latest.is_some_and(|it| it.invoked.position.step <= loss.position.step);
            if loss.key != self.focus.key && !is_recent {
                continue;
            }
            let record = loss.write.and_then(|write| self.run.ledger().find(write));
            match record.and_then(|record| self.operations.operation(record.op)) {
                Some(write) if latest.is_some() || !write.by_workload => operations.push(write),
                None if latest.is_some() || record.is_none() => {
                    candidates.extend(self.loss_without_operation(loss));
                }
                _ => {}
            }
        }
        operations.shared_sort_by_key(|operation| Reverse(operation.op));
        operations.dedup_by_key(|operation| operation.op);
        let named = named.map(|operation| operation.op);
        for operation in operations {
            candidates.extend(self.verdict_candidates(operation, named));
        }

        // A loss outweighs the repair that has caused it.
        candidates.shared_sort_by_key(|it| match &it.announcement.topic {
            Topic::Verdict(op, kind) => (!kind.is_trouble(), Some(*op) != named, Reverse(it.step)),
            Topic::Alarm(_) => (false, true, Reverse(it.step)),
        });
        candidates.into_iter().map(|it| it.announcement).collect()
    }

    fn loss_without_operation(&self, loss: &Anomaly) -> Option<Candidate> {
        let step = loss.position.step;
        let announcement = Announcement {
            key: loss.key,
            ..self.alarm(Alarm::Lost(loss.write?), loss.node)
        };
        let is_past = self.is_written_since(loss.key, step)
            || self.is_superseded(&announcement.topic, announcement.place, step);
        (!is_past).then_some(Candidate { announcement, step })
    }

    /// Returns the verdict on an operation at each of its cards, or once without a card.
    fn verdict_candidates(
        &self,
        operation: &RunOperation,
        named: Option<OperationId>,
    ) -> Vec<Candidate> {
        let Some(verdict) = self.verdict_on(operation) else {
            return Vec::new();
        };
        let topic = Topic::Verdict(operation.op, verdict.kind.clone());
        let mut places = Vec::new();
        if self.stands(operation, &verdict) {
            places = self.places_of(operation, &verdict.kind);
            places.retain(|place| !self.is_superseded(&topic, *place, verdict.step));
        }
        if places.is_empty() && named == Some(operation.op) {
            places.push(None);
        }
        let candidate = |place| Candidate {
            announcement: Announcement {
                topic: topic.clone(),
                key: operation.key,
                place,
            },
            step: verdict.step,
        };
        places.into_iter().map(candidate).collect()
    }

    /// Returns false once the cards no longer show what a verdict is about.
    fn stands(&self, operation: &RunOperation, verdict: &OperationVerdict) -> bool {
        match &verdict.kind {
            VerdictKind::Lost(_) => !self.is_written_since(operation.key, verdict.step),
            VerdictKind::Mitigation(_) => {
                operation.returned > self.operations.faults.last().map(|fault| fault.position)
            }
            _ if operation.cached.is_some() && operation.found().is_some() => {
                self.is_still_cached(operation)
            }
            VerdictKind::Anomaly(incident) if self.has_regained_order(operation, incident) => false,
            _ => !self.is_outdated(operation),
        }
    }

    /// The write that causes a loss can be accepted in the same step, and does not count.
    fn is_written_since(&self, key: KeyId, step: u64) -> bool {
        let newest = self.run.ledger().records(key).last();
        newest.is_some_and(|record| record.accepted.step > step)
    }

    /// A write is out of order only until its replica has the earlier one too.
    fn has_regained_order(&self, operation: &RunOperation, incident: &Incident) -> bool {
        let is_missing = |op: &OperationId| {
            let write = self.operations.operation(*op).and_then(RunOperation::write);
            let record = write.and_then(|write| self.run.ledger().find(write));
            record.is_some_and(|record| record.reflected(incident.node).is_none())
        };
        matches!(incident.kind, IncidentKind::Broken(_))
            && !operation.act.is_read()
            && !incident.operations.iter().any(is_missing)
    }

    /// Returns the cards of a verdict, with `None` for a replica that has no card any more.
    fn places_of(&self, operation: &RunOperation, kind: &VerdictKind) -> Vec<Option<Place>> {
        let node = match (kind, operation.cached) {
            (VerdictKind::Mitigation(mitigation), _) => {
                let nodes = mitigation.nodes.iter();
                return nodes.map(|node| self.card_of(*node)).collect();
            }
            (VerdictKind::Lost(write), _) => {
                let record = self.run.ledger().find(*write);
                record.map(|record| record.coordinator)
            }
            (_, Some(hit)) => return vec![Some(Place::Cache(hit.cache))],
            (VerdictKind::Anomaly(incident), None) if !operation.act.is_read() => {
                Some(incident.node)
            }
            _ => self.replica_of_operation(operation),
        };
        vec![node.and_then(|node| self.card_of(node))]
    }

    /// Returns true if an event of `step` would be taken for the result of a later fault. That is an
    /// outage of its replica or, for a lost write, a new partition.
    fn is_superseded(&self, topic: &Topic, place: Option<Place>, step: u64) -> bool {
        let newest_first = self.operations.faults.iter().rev();
        let mut later = newest_first.take_while(|fault| fault.position.position.step > step);
        later.any(|fault| match fault.kind {
            FaultKind::Node { node, fault, .. } => {
                place.is_none_or(|place| place == Place::Replica(node))
                    && !matches!(fault, NodeFault::Restart | NodeFault::Thaw)
            }
            FaultKind::Partition { .. } => topic.is_loss(),
            _ => false,
        })
    }
}
