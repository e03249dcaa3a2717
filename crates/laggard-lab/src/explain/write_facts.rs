//! The facts about one write or one read that captions and explanations share.

use laggard_run::check::{
    Anomaly, AnomalyKind, DeliveryObstacle, LossReason, MissingWriteTrace, explain,
    run_history::RunOperation, trace_write,
};
use laggard_sim::{
    DropReason, EventKind, KeyId, MessageView, NodeId, OperationOutcome, RunPosition, SimDuration,
    WriteId,
    action::{KeyOperation, NodeStatus, SessionGuarantee},
    data::{CausalOrder, ClockKind, KeyState, Version},
    protocol::MessageKind,
    protocol::{
        primary::{PromotionCause, ReplicationEvent},
        sql::SqlEvent,
    },
};

use super::lagging_replica::lagging_replica;
use crate::{
    ReplicaFreshness, Snapshot,
    sentences::{
        ConflictRule, CopyState, LossCause, MissedWrite, WriteKind, WriteWords, values_text,
    },
    text::clip,
};

/// The maximum width of a value in a sentence, in columns.
const VALUE_WIDTH: usize = 16;
/// The maximum width of the name of a replica, a client or a key, in columns.
const NAME_WIDTH: usize = 12;
/// A search for a conflict compares at most this many different states.
const MAX_COMPARED_STATES: usize = 8;

/// A read that missed a write.
pub(crate) struct StaleRead<'a> {
    pub(crate) read: &'a RunOperation,
    pub(crate) found: &'a KeyState,
    /// The replica that answered. If several did, the one that was behind for the longest time.
    pub(crate) replica: NodeId,
    /// `None` for the initial value, and once the run has forgotten the write.
    pub(crate) missed: Option<(&'a RunOperation, MissedWrite)>,
}

/// A replica that became the leader.
#[derive(Clone, Copy)]
pub(crate) struct Promotion {
    pub(crate) at: RunPosition,
    pub(crate) node: NodeId,
    pub(crate) cause: Option<PromotionCause>,
}

pub(crate) fn short_value(value: &str) -> String {
    clip(value, VALUE_WIDTH, "…")
}

fn short_name(name: &str) -> String {
    clip(name, NAME_WIDTH, "…")
}

/// Returns the version that an operation wrote.
pub(crate) fn written_version(operation: &RunOperation) -> Option<&Version> {
    Some(&operation.accepted.as_ref()?.version)
}

pub(super) fn is_acknowledged_write(operation: &RunOperation) -> bool {
    let answer = operation.answer.as_ref();
    !operation.act.is_read() && answer.is_some_and(OperationOutcome::is_ok)
}

impl Snapshot {
    pub(crate) fn short_replica_name(&self, node: NodeId) -> String {
        short_name(self.replica_name(node))
    }

    pub(crate) fn short_replica_names(&self, nodes: &[NodeId]) -> Vec<String> {
        nodes
            .iter()
            .map(|node| self.short_replica_name(*node))
            .collect()
    }

    pub(crate) fn short_client_name(&self, operation: &RunOperation) -> String {
        short_name(&self.client_name(operation.client))
    }

    /// Returns the name of the replica that the client of an operation contacted last.
    pub(crate) fn contact_name(&self, operation: &RunOperation) -> String {
        let contact = operation.contacts.last();
        contact.map_or_else(|| "?".into(), |node| self.short_replica_name(*node))
    }

    /// Returns a value for a sentence, with its key unless that is the focused one.
    fn keyed_value(&self, key: KeyId, value: &str) -> String {
        if key == self.focus {
            short_value(value)
        } else {
            short_value(&format!("{}={value}", clip(self.key_name(key), 8, "…")))
        }
    }

    pub(crate) fn held_text(&self, key: KeyId, held: &KeyState) -> String {
        if held
            .versions()
            .iter()
            .all(|version| version.value.is_tombstone())
        {
            return self.keyed_value(key, "nothing");
        }
        self.keyed_value(key, &values_text(held))
    }

    pub(crate) fn writing_operation(&self, write: WriteId) -> Option<&RunOperation> {
        let mut operations = self.operations.operations.iter().rev();
        operations.find(|operation| operation.write() == Some(write))
    }

    /// Returns `None` for a read, and for a write that no replica has accepted.
    pub(crate) fn write_words(&self, operation: &RunOperation) -> Option<WriteWords> {
        let version = written_version(operation)?;
        let value = version.value.to_string();
        let (kind, text) = match &*operation.act {
            KeyOperation::Update(update) => (
                WriteKind::Update,
                self.keyed_value(operation.key, &update.to_string()),
            ),
            _ if version.value.is_tombstone() => (
                WriteKind::Deletion,
                short_name(self.key_name(operation.key)),
            ),
            _ => (WriteKind::Value, self.keyed_value(operation.key, &value)),
        };
        Some(WriteWords {
            client: self.short_client_name(operation),
            replica: self.contact_name(operation),
            kind,
            text,
            value,
            number: self.version_number(version.id),
        })
    }

    /// Returns where the copy of a write for a replica is now.
    pub(crate) fn copy_state(&self, version: &Version, node: NodeId) -> CopyState {
        let simulation = self.run.simulation();
        let ledger = self.run.ledger();
        let report = explain(node, version.key, simulation, ledger);
        let is_missing = report
            .staleness
            .is_some_and(|stale| stale.missing.contains(&version.id));
        let rule = simulation.settings().conflict_resolution(version.key);
        if simulation.held(node, version.key).reflects(version, rule) {
            if is_missing {
                return CopyState::Overridden;
            }
            let record = ledger.record(version.key, version.id);
            return CopyState::CaughtUp(record.and_then(|record| record.reflected(node)));
        }
        match simulation.status(node) {
            NodeStatus::Crashed => CopyState::ReceiverDown,
            NodeStatus::Frozen => CopyState::ReceiverFrozen,
            NodeStatus::Up if simulation.hiding(version).any(|other| other == node) => {
                CopyState::NotApplied
            }
            NodeStatus::Up => {
                let trace = trace_write(version.id, node, version.key, simulation, ledger);
                match trace.map_or(CopyState::Missing, |trace| self.traced_copy_state(&trace)) {
                    state @ (CopyState::InFlight(_)
                    | CopyState::Gossiped(_)
                    | CopyState::HeldBack
                    | CopyState::HeldByUser) => state,
                    state => self
                        .job_wait(version, node)
                        .map_or(state, CopyState::JobWaits),
                }
            }
        }
    }

    /// Returns the time until the first job resumes that can bring a write to `node`. Returns
    /// `None` unless the jobs of all replicas with that write wait.
    fn job_wait(&self, version: &Version, node: NodeId) -> Option<SimDuration> {
        let simulation = self.run.simulation();
        let rule = simulation.settings().conflict_resolution(version.key);
        let resumes_at = simulation
            .node_ids()
            .filter(|holder| {
                simulation
                    .held(*holder, version.key)
                    .reflects(version, rule)
            })
            .map(|holder| simulation.job_resumes_at(holder, node))
            // `None` is the least of all options.
            .min()??;
        Some(resumes_at.since(self.run.position().at))
    }

    fn traced_copy_state(&self, trace: &MissingWriteTrace) -> CopyState {
        if trace.waits_for.is_some() {
            return CopyState::HeldBack;
        }
        if let Some(cause) = trace.absence {
            return CopyState::Absent(cause);
        }
        let unhindered = trace
            .in_flight
            .iter()
            .find(|(.., obstacle)| obstacle.is_none());
        let Some((message, arrives, obstacle)) = unhindered.or(trace.in_flight.first()) else {
            let dropped = trace.dropped.last();
            return dropped.map_or(CopyState::Missing, |(reason, at)| {
                CopyState::Dropped(*reason, *at)
            });
        };
        let left = arrives.since(self.run.position().at);
        let is_gossip = |it: &MessageView| {
            it.id == *message && matches!(it.kind, MessageKind::Sync | MessageKind::SyncReply)
        };
        match obstacle {
            None if self.view.messages.iter().any(is_gossip) => CopyState::Gossiped(left),
            None => CopyState::InFlight(left),
            Some(DeliveryObstacle::Held) => CopyState::HeldByUser,
            Some(DeliveryObstacle::Dropped(DropReason::Lost)) => CopyState::WillBeLost,
            Some(
                DeliveryObstacle::Retried(_) | DeliveryObstacle::Dropped(DropReason::Partition(_)),
            ) => CopyState::BehindPartition,
            Some(DeliveryObstacle::Dropped(_)) => CopyState::Missing,
        }
    }

    /// Returns the read of an anomaly, if that read missed a write.
    pub(crate) fn stale_read(&self, anomaly: &Anomaly) -> Option<StaleRead<'_>> {
        let read = self.operations.operation(anomaly.op?)?;
        let Some(OperationOutcome::Found(found)) = &read.answer else {
            return None;
        };
        let missed = if let Some(staleness) = &read.staleness {
            let operations = self.operations.operations.iter().rev();
            let mut writes = operations.filter(|write| {
                write
                    .write()
                    .is_some_and(|id| staleness.missing.contains(&id))
            });
            match writes.clone().find(|write| write.client == read.client) {
                Some(own) => Some((own, MissedWrite::Own)),
                None => writes
                    .next()
                    .map(|write| (write, MissedWrite::Acknowledged)),
            }
        } else if anomaly.kind == AnomalyKind::Broken(SessionGuarantee::MonotonicReads) {
            Some((
                self.writing_operation(anomaly.write?)?,
                MissedWrite::ReadBefore,
            ))
        } else {
            return None;
        };
        let replica = lagging_replica(&self.run, anomaly);
        Some(StaleRead {
            read,
            found,
            replica,
            missed,
        })
    }

    /// Returns the replicas whose answers an operation waited for. Only coordinators of leaderless
    /// replicas report them.
    pub(crate) fn quorum_of<'a>(&self, operation: &'a RunOperation) -> &'a [NodeId] {
        if self.view.settings.leaderless().is_some() {
            &operation.answered
        } else {
            &[]
        }
    }

    pub(crate) fn conflict_rule(&self, key: KeyId) -> ConflictRule {
        let resolution = self.view.settings.conflict_resolution(key);
        if resolution.uses_timestamps() {
            ConflictRule::LastWriteWins
        } else if resolution.uses_log_order() {
            ConflictRule::LogOrder
        } else if resolution.keeps_revisions() {
            ConflictRule::Winner
        } else {
            ConflictRule::Siblings
        }
    }

    /// Returns two concurrent writes of the focused key that different replicas hold, the earlier
    /// one first.
    pub(crate) fn conflicting_writes(&self) -> Option<[&RunOperation; 2]> {
        self.conflicting_writes_where(|_| true)
    }

    /// Like [`Self::conflicting_writes`], but only for a pair that `is_wanted` accepts.
    pub(super) fn conflicting_writes_where(
        &self,
        is_wanted: impl Fn([&RunOperation; 2]) -> bool,
    ) -> Option<[&RunOperation; 2]> {
        let in_conflict =
            |node: &NodeId| matches!(self.freshness(*node), ReplicaFreshness::InConflict);
        let groups = self
            .convergence
            .groups
            .iter()
            .filter(|(_, nodes)| nodes.iter().any(in_conflict));
        let states: Vec<&KeyState> = groups
            .map(|(held, _)| held)
            .take(MAX_COMPARED_STATES)
            .collect();
        for here in &states {
            for there in &states {
                for first in here
                    .all_versions()
                    .iter()
                    .filter(|version| !there.contains(version))
                {
                    let second = there.all_versions().iter().find(|second| {
                        second.id > first.id
                            && !here.contains(second)
                            && first.relation(second) == CausalOrder::Concurrent
                    });
                    if let Some(second) = second {
                        let pair = [
                            self.writing_operation(first.id)?,
                            self.writing_operation(second.id)?,
                        ];
                        if is_wanted(pair) {
                            return Some(pair);
                        }
                    }
                }
            }
        }
        None
    }

    /// Returns the write that the replicas kept in place of the `lost` one.
    pub(crate) fn winner_over(&self, lost: &Version) -> Option<&RunOperation> {
        let (winner, ..) = self.run.ledger().record(lost.key, lost.id)?.dropped_for?;
        self.writing_operation(winner)
    }

    pub(crate) fn loss_cause(&self, lost: &Version) -> LossCause {
        let Some(record) = self.run.ledger().record(lost.key, lost.id) else {
            return LossCause::Unknown;
        };
        let reason = record.loss_reason();
        match reason {
            LossReason::RolledBack => return LossCause::RolledBack(self.leader_role()),
            LossReason::TombstonePurged => return LossCause::TombstonePurged,
            LossReason::StorageLost => return LossCause::StorageLost,
            LossReason::NeverStored => return LossCause::NeverStored,
            _ => {}
        }
        let Some(winner) = self.winner_over(lost).and_then(written_version) else {
            return LossCause::Unknown;
        };
        let value = if winner.value.is_tombstone() {
            "a deletion".into()
        } else {
            short_value(&winner.value.to_string())
        };
        let is_concurrent = winner.relation(lost) == CausalOrder::Concurrent;
        match reason {
            _ if self.conflict_rule(lost.key) != ConflictRule::LastWriteWins => {
                LossCause::Replaced(value)
            }
            LossReason::EqualStamps => LossCause::EqualTimestamps(value),
            LossReason::DeleteWins => LossCause::DeletionWins,
            LossReason::ClockSkew if winner.stamp > lost.stamp => LossCause::ClockSkew(value),
            LossReason::Concurrent if is_concurrent && winner.stamp > lost.stamp => {
                let lead = winner.stamp.time.abs_diff(lost.stamp.time);
                let is_time = lead > 0 && self.view.settings.clocks != ClockKind::Lamport;
                LossCause::LaterTimestamp {
                    lead: is_time.then_some(SimDuration(lead)),
                }
            }
            _ => LossCause::Replaced(value),
        }
    }

    pub(crate) fn leader_role(&self) -> &'static str {
        self.view
            .settings
            .protocol
            .leader_role()
            .unwrap_or("primary")
    }

    /// Returns the promotions among the `max_facts` newest facts, the newest first.
    pub(crate) fn promotions(&self, max_facts: usize) -> impl Iterator<Item = Promotion> {
        let max_facts = if self.view.settings.protocol.has_no_leader() {
            0
        } else {
            max_facts
        };
        let facts = self.run.journal().facts().rev().take(max_facts);
        facts.filter_map(|fact| {
            let EventKind::Replication { node, news } = &fact.kind else {
                return None;
            };
            let cause = match news {
                ReplicationEvent::BecamePrimary {
                    how: PromotionCause::Restarted,
                    ..
                } => return None,
                ReplicationEvent::BecamePrimary { how, .. } => Some(*how),
                ReplicationEvent::Sql(SqlEvent::Promoted { .. }) => None,
                _ => return None,
            };
            Some(Promotion {
                at: fact.at,
                node: *node,
                cause,
            })
        })
    }
}
