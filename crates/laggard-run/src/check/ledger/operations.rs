//! Operations, from their request to their answer.

use std::sync::Arc;

use laggard_sim::{
    ClientId, KeyId, NodeId, NodeSet, OperationId, OperationOutcome, RunPosition, Simulation,
    WriteId,
    action::{KeyOperation, SharedOperation},
    data::{KeyState, Version},
};

use super::{
    client_history::{KnownVersions, PASTS, PastKind, PastLengths},
    open_writes::OpenWrite,
    request::OperationRequest,
    retried_writes::CounterState,
    state::{FinishedOperation, Ledger, OpenRequest, ReadRecord},
    write_record::{WriteReply, WriteRequest, WriteStorage},
};
use crate::check::{
    AnomalyKind, Staleness, Stamping,
    anomaly_note::{
        AnomalyDetail, AnomalyNote, RivalWrite, WriteOrigin, split_brain_evidence,
        unavailability_reason,
    },
    sides::side_index,
};

/// A client's request to a replica.
#[derive(Debug, Clone, Copy)]
pub(super) struct AskedOperation {
    pub(super) position: RunPosition,
    pub(super) op: OperationId,
    pub(super) client: ClientId,
    pub(super) node: NodeId,
    pub(super) key: KeyId,
    pub(super) by_workload: bool,
}

impl Ledger {
    #[inline(never)]
    pub(super) fn on_request(
        &mut self,
        asked: &AskedOperation,
        action: &SharedOperation,
        simulation: &Simulation,
    ) {
        if action.is_read() {
            self.copy_known_versions();
            self.newest_read = Some(asked.op);
            self.keys[asked.key.index()].open_reads += 1;
        }
        let pasts = &self.clients[asked.client.index()].pasts;
        let request = OperationRequest {
            op: asked.op,
            client: asked.client,
            node: asked.node,
            source: asked.node,
            key: asked.key,
            position: asked.position,
            by_workload: asked.by_workload,
            side: side_index(asked.node, &mut self.sides, simulation),
            acks: self.keys[asked.key.index()].acks,
            past_lengths: PastLengths {
                written: pasts.written.length,
                read: pasts.read.length,
            },
        };
        self.updates.on_request(&request, action);
        self.open.insert(
            asked.op,
            OpenRequest {
                request,
                action: action.clone(),
                known: None,
                version: None,
            },
        );
    }

    #[inline(never)]
    pub(super) fn on_accepted(
        &mut self,
        op: OperationId,
        node: NodeId,
        at: RunPosition,
        version: &Arc<Version>,
        simulation: &Simulation,
    ) {
        let is_retried = self.retried.is_some() && self.add_attempt(op, node, at, version);
        let is_repeated =
            is_retried || self.open.get(op).is_some_and(|open| open.version.is_some());
        self.keys[version.key.index()].has_repeated_writes |= is_repeated;
        // A driver sends a write again only after its first attempt has failed.
        if !is_retried
            && let Some(earlier) = self.open.get(op).and_then(|open| open.version.as_ref())
            && let Some(record) = self.keys[earlier.key.index()].record_mut(earlier.id)
        {
            record.reply = WriteReply::Failed;
        }
        // There is no request if the client has given up.
        let request = self.open.get_mut(op).map(|open| {
            open.version = Some(Arc::clone(version));
            open.request.write_request(simulation)
        });
        self.disturbed = at.time;
        self.suspects.wake(Some(version.key));
        self.suspects.has_seen_dependencies |= version.dependencies.is_some();
        self.recent_names.push(version.name());
        self.last_write = version.id;
        if let Some(WriteRequest {
            client,
            past_lengths,
            ..
        }) = request
        {
            for kind in PASTS {
                if past_lengths[kind] > 0 {
                    self.clients[client.index()].checks[kind.write_guarantee() as usize].count += 1;
                }
            }
        }
        if self.keys[version.key.index()].accept(op, version, node, at, request, simulation) {
            self.suspect(version.key, version.id);
        }
        let write = OpenWrite {
            version: Arc::clone(version),
            op,
            accepted: at,
            request,
            rank: None,
            holders: NodeSet::default(),
            may_lag: true,
        };
        self.open_write(write, simulation);
        // A program may acknowledge a write that it never shows.
        if self.keys[version.key.index()].conflicts.is_opaque() {
            self.suspect(version.key, version.id);
        }
        self.note_origin(op, version, simulation.skew(node));
        if let Some(group) = simulation.settings().protocol.group_of(node) {
            self.judge_split_brain(op, &group.members, node, version, at, simulation);
        }
    }

    /// Records how a new version got its timestamp, and whether a retry made it.
    #[inline]
    fn note_origin(&mut self, op: OperationId, version: &Version, skew: i64) {
        let action = self.open.get(op).map(|open| &*open.action);
        let is_by_client = matches!(action, Some(KeyOperation::Write { stamp: Some(_), .. }));
        let is_repetition = self.is_repeated(op);
        if let Some(record) = self.keys[version.key.index()].record_mut(version.id) {
            record.stamping = Stamping { is_by_client, skew };
            record.is_repetition = is_repetition;
        }
    }

    /// Logs a split brain, only once, if two members of one replica set accept writes as primaries.
    #[inline(never)]
    fn judge_split_brain(
        &mut self,
        op: OperationId,
        members: &[NodeId],
        node: NodeId,
        version: &Arc<Version>,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let is_primary = |member| simulation.is_primary(member);
        let is_split = is_primary(node)
            && members
                .iter()
                .any(|&other| other != node && is_primary(other));
        if !is_split {
            self.rival_writes
                .retain(|rival| !members.contains(&rival.node));
            return;
        }

        let write = RivalWrite {
            node,
            version: version.without_dependencies(),
            position,
        };
        let rivals: Vec<&RivalWrite> = self
            .rival_writes
            .iter()
            .filter(|rival| members.contains(&rival.node))
            .collect();
        if let [first] = rivals[..]
            && first.node != node
            && is_primary(first.node)
        {
            let detail = AnomalyDetail::Described {
                kind: AnomalyKind::SplitBrain,
                write: Some(version.id),
                evidence: split_brain_evidence(first, &write, &simulation.names()),
            };
            let client = self.open.get(op).map(|open| open.request.client);
            self.anomalies.push(AnomalyNote {
                position,
                key: version.key,
                node,
                client,
                op: Some(op),
                detail,
            });
        }
        if self.rival_writes.iter().all(|rival| rival.node != node) {
            self.rival_writes.push(write);
        }
    }

    #[inline(never)]
    pub(super) fn on_answer(
        &mut self,
        op: OperationId,
        outcome: &OperationOutcome,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        if self.newest_read.take_if(|newest| *newest == op).is_none() {
            self.copy_known_versions();
        }
        if self.retried.is_some() {
            self.end_attempts(op, outcome);
        }
        let Some(open) = self.open.remove(op) else {
            self.suspects.wake(None);
            return;
        };
        let request = &open.request;
        let is_read = open.action.is_read();
        if is_read {
            self.keys[request.key.index()].open_reads -= 1;
        } else {
            self.keys[request.key.index()].end_write(request, outcome, at.time);
        }

        match outcome {
            OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => {
                self.on_written(request, *write, open.version.as_ref(), at);
                self.finish(request, None, None, at);
            }
            OperationOutcome::Found(found) => {
                let staleness = self.on_read(request, open.known.as_ref(), found, at, simulation);
                self.finish(request, None, staleness, at);
                if self.retried.is_some() {
                    let state = CounterState::Read(found);
                    self.judge_double_counts(request.node, request.key, state, at, simulation);
                }
            }
            _ => {
                self.on_failure(&open, outcome, at);
                if !is_read && !outcome.is_refusal() {
                    self.on_unknown_outcome(request, at, simulation);
                }
                self.finish(request, Some(open.action), None, at);
            }
        }
        self.score_operation(request, is_read, outcome, at);
        self.follow_updates(request, outcome, at, simulation);
    }

    #[inline]
    fn on_written(
        &mut self,
        request: &OperationRequest,
        write: WriteId,
        version: Option<&Arc<Version>>,
        at: RunPosition,
    ) {
        self.tally.writes += 1;
        let history = &mut self.keys[request.key.index()];
        history.acknowledge(write, at.time);
        // A replica also acknowledges a write that it finds too old to store, and reports no drop.
        // Nor does any fact report that a hint has become too old, or was not in a disk's snapshot.
        if history
            .record(write)
            .is_some_and(|record| record.storage != WriteStorage::Replica)
        {
            self.suspect(request.key, write);
        }
        let recent = request.recent(PastKind::Written, version.map(|_| write), at);
        self.clients[request.client.index()].on_success(recent);
        self.remember(
            request,
            PastKind::Written,
            version.map_or(&[], std::slice::from_ref),
            at,
        );
    }

    #[inline]
    fn finish(
        &mut self,
        request: &OperationRequest,
        failed_action: Option<SharedOperation>,
        staleness: Option<Arc<Staleness>>,
        at: RunPosition,
    ) {
        self.suspects.wake(Some(request.key));
        if let Some(side) = request.side.and_then(|side| self.sides.get_mut(side)) {
            side.total += 1;
            if failed_action.is_none() {
                side.answered += 1;
            }
        }
        self.finished.push(FinishedOperation {
            op: request.op,
            client: request.client,
            node: request.node,
            source: request.source,
            key: request.key,
            failed_action,
            at: request.position.time,
            answered: at.time,
            cached: self.cached_read(request.op, staleness.as_deref()),
            staleness,
        });
    }

    /// Logs the first failure of a client since its last success.
    #[cold]
    fn on_failure(
        &mut self,
        OpenRequest {
            request,
            action,
            version,
            ..
        }: &OpenRequest,
        outcome: &OperationOutcome,
        at: RunPosition,
    ) {
        if outcome.last_answer().is_refusal() {
            self.tally.refused += 1;
        }
        if outcome.is_uncertain() {
            self.tally.timed_out += 1;
        }
        let history = &mut self.keys[request.key.index()];
        if let Some(record) = version
            .as_ref()
            .and_then(|version| history.record_mut(version.id))
        {
            record.reply = WriteReply::Failed;
        }
        let is_unserved = &mut self.clients[request.client.index()].is_unserved;
        if *is_unserved {
            return;
        }
        let Some(why) = unavailability_reason(outcome) else {
            return;
        };
        *is_unserved = true;
        let detail = AnomalyDetail::Unavailable {
            asked: request.position,
            action: action.clone(),
            may_have_happened: !outcome.is_refusal() && !action.is_read(),
            why,
        };
        self.anomalies.push(request.note(at, detail));
    }

    #[inline]
    fn on_read(
        &mut self,
        request: &OperationRequest,
        known: Option<&KnownVersions>,
        found: &KeyState,
        position: RunPosition,
        simulation: &Simulation,
    ) -> Option<Arc<Staleness>> {
        let OperationRequest {
            op,
            client,
            source: node,
            key,
            acks,
            position: asked,
            ..
        } = *request;
        let is_repeated = known.is_none() && self.count_repeated_read(request, found, position);
        let staleness = if is_repeated {
            None
        } else {
            self.judge_new_read(request, known, found, position, simulation)
        };
        self.tally.reads += 1;
        let cached = self.cached_read(op, staleness.as_deref());
        if cached.is_none()
            && !simulation.settings().protocol.has_no_leader()
            && simulation.is_primary(node)
        {
            self.tally.primary_reads += 1;
        }
        self.clients[client.index()].on_success(request.recent(
            PastKind::Read,
            found.single_write(),
            position,
        ));
        self.judge_order_of_read(request, found, position, simulation);
        let found = found.clone();
        let age = acks.last.map(|acked| asked.time.since(acked));
        self.last_read = Some(ReadRecord {
            op,
            node,
            key,
            found,
            staleness: staleness.clone(),
            cached,
            position,
            age,
        });
        staleness
    }

    #[inline(never)]
    fn judge_new_read(
        &mut self,
        request: &OperationRequest,
        known: Option<&KnownVersions>,
        found: &KeyState,
        at: RunPosition,
        simulation: &Simulation,
    ) -> Option<Arc<Staleness>> {
        let history = &mut self.keys[request.key.index()];
        let acks = request.acks.count;
        let asked = request.position.time;
        let staleness = history.staleness_of_read(found, acks, simulation);
        history
            .atomicity
            .add_read(history.certainly_missed(found, acks, asked), at);
        if let Some(staleness) = staleness.clone() {
            self.tally.stale_reads += 1;
            self.most_versions_behind = self.most_versions_behind.max(staleness.versions);
            self.longest_time_behind = self.longest_time_behind.max(asked.since(staleness.since));

            let first_missing = staleness
                .missing
                .first()
                .and_then(|write| history.record(*write));
            let missed = if let Some(record) = first_missing {
                Some((record.origin(), record.acknowledged_at()))
            } else {
                let initial = history.initial.clone();
                initial.map(|version| {
                    (
                        WriteOrigin {
                            version,
                            accepted: None,
                        },
                        None,
                    )
                })
            };
            self.judge_order_of_program(request, found, at, simulation);
            let detail = AnomalyDetail::StaleRead {
                asked,
                contact: self.read_contact(request),
                found: found.clone(),
                staleness,
                missed,
            };
            self.anomalies.push(request.note(at, detail));
        }
        self.judge_and_remember_read(request, known, found, at, simulation);
        staleness
    }
}

impl Ledger {
    /// Returns the replica that a read asked, or `None` if the cache is answering it.
    pub(super) fn read_contact(&self, request: &OperationRequest) -> Option<NodeId> {
        match self.cached_read(request.op, None) {
            Some(_) => None,
            None => Some(request.node),
        }
    }
}

impl OperationRequest {
    #[inline]
    fn write_request(&self, simulation: &Simulation) -> WriteRequest {
        let Self {
            client,
            node,
            position: at,
            acks,
            past_lengths,
            ..
        } = *self;
        WriteRequest {
            client,
            only_at: simulation.is_keyboard(client).then_some(node),
            at: at.time,
            acks: acks.count,
            past_lengths,
        }
    }
}
