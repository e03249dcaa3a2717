//! How each kind of fact changes the ledger. The simulation stands right after the step of the fact.

use std::sync::Arc;

use super::{
    client_history::{PASTS, PastKind},
    state::{FinishedOperation, Ledger, OpenRequest},
    write_record::{WriteRecord, WriteReply, WriteRequest, WriteStorage},
};
use crate::{
    action::{Command, NodeFault, NodeStatus, SettingChange, SharedOperation},
    base::{ClientId, KeyId, NodeId, OperationId, RunPosition, SimDuration, SimTime, WriteId},
    check::{
        AnomalyKind, LossReason, Staleness,
        anomaly_note::{AnomalyDetail, AnomalyNote, split_brain_evidence, unavailability_reason},
        sides::side_index,
    },
    data::{CausalOrder, KeyState, Version},
    protocol::primary::DiscardReason,
    sim::{DropReason, EventKind, Fact, InstantRead, OperationOutcome, Simulation},
};

/// The limit for remembered dropped copies of one write.
const MAX_DROPPED_COPIES: usize = 64;

impl Ledger {
    /// Follows the facts of one step.
    pub fn observe_all(&mut self, facts: &[Fact], simulation: &Simulation) {
        if let Some(read) = InstantRead::of(facts) {
            self.observe_instant_read(&read, simulation);
        } else {
            facts.iter().for_each(|fact| self.observe(fact, simulation));
        }
        self.end_step(facts, simulation);
    }

    /// As [`Self::observe`] for its two facts. Returns how stale the read is.
    #[inline]
    pub(crate) fn observe_instant_read(
        &mut self,
        read: &InstantRead<'_>,
        simulation: &Simulation,
    ) -> Option<Arc<Staleness>> {
        let &InstantRead { op, client, node, key, found, at, .. } = read;
        self.copy_known_versions();
        let request = self.new_request((op, client), (node, key), &SharedOperation::READ, at, simulation);
        let staleness = self.on_read(&request, found, at, simulation);
        self.finish(request, (true, staleness.clone()), at);
        staleness
    }

    /// Looks for the writes that this step has lost.
    #[inline]
    pub fn end_step(&mut self, facts: &[Fact], simulation: &Simulation) {
        if !self.suspects.all.is_empty() && self.suspects.any_is_due(facts.len(), simulation) {
            self.check_suspects(simulation);
        }
    }

    #[expect(clippy::inline_always, reason = "the caller knows the kind of the fact")]
    #[inline(always)]
    pub fn observe(&mut self, fact: &Fact, simulation: &Simulation) {
        let at = fact.at;
        match &fact.kind {
            EventKind::Sent { .. } => self.tally.sent += 1,
            EventKind::Delivered { .. } => {
                self.tally.delivered += 1;
                self.wake_suspects(&fact.kind, simulation);
            }
            EventKind::Stored { node, key, write, content, over } => {
                self.on_stored((*node, *key, *content), (*write, *over), at, simulation);
            }
            EventKind::Asked { op, client, node, key, action, .. } => {
                self.on_request((*op, *client), (*node, *key), action, at, simulation);
            }
            EventKind::Accepted { op, node, version } => {
                self.on_accepted(*op, (*node, at), version, simulation);
            }
            EventKind::Answered { op, outcome } => self.on_answer(*op, outcome, at, simulation),
            kind => self.observe_rare(kind, at, simulation),
        }
    }

    #[inline(never)]
    fn on_stored(
        &mut self,
        (node, key, digest): (NodeId, KeyId, u64),
        (write, over): (WriteId, Option<(WriteId, CausalOrder)>),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        self.suspects.wake(Some(key));
        let held = simulation.held(node, key);
        if let Some((loser, relation)) = over {
            self.on_drop(key, loser, (write, relation), at);
            let history = &mut self.keys[key.index()];
            if relation != CausalOrder::After && history.conflicts.uses_log_order() {
                history.roll_back(node, held);
                history.blame_rollback(loser, held, simulation);
            }
        }
        self.on_held((node, key, digest), held, at);
        self.judge_order((node, key, held), Some(write), at, simulation);
    }

    #[inline(never)]
    fn observe_rare(&mut self, kind: &EventKind, at: RunPosition, simulation: &Simulation) {
        self.wake_suspects(kind, simulation);
        match *kind {
            EventKind::Dropped { to, carries, reason, .. } => {
                self.on_message_drop((to, reason, at.at), carries);
            }
            EventKind::Rejected { node, key, write, winner, relation } => {
                self.on_drop(key, write, (winner, relation.reversed()), at);
                // The replica reflects a version that has lost there.
                self.on_state((node, key, simulation.held(node, key).digest()), at, simulation);
            }
            EventKind::HintStored { key, write, over, .. } => {
                self.keys[key.index()].set_storage(write, WriteStorage::Hint);
                if let Some((loser, relation)) = over {
                    self.on_drop(key, loser, (write, relation), at);
                }
            }
            EventKind::HintExpired { key, write, .. } => {
                self.keys[key.index()].set_storage(write, WriteStorage::Nowhere);
                self.suspect_all();
            }
            EventKind::Redirected { op, to, .. } => {
                self.open.get_mut(op).into_iter().for_each(|it| it.node = to);
            }
            EventKind::Discarded { node, key, write, why, content, .. } => {
                let history = &mut self.keys[key.index()];
                if let Some(record) = history.record_mut(write).filter(|_| why != DiscardReason::Crashed) {
                    record.removal = Some(LossReason::RolledBack);
                    history.blame_rollback(write, simulation.held(node, key), simulation);
                }
                if simulation.settings().protocol.has_no_leader() {
                    // It has fallen back to the content of its disk, and reflects the same writes as that.
                    history.wipe(node);
                }
                self.disturbed = at.at;
                self.on_data_loss((node, key, content), at, simulation);
            }
            EventKind::Purged { node, key, write } => {
                self.keys[key.index()].purge(write);
                if simulation.is_owner(node, key) {
                    self.on_state((node, key, 0), at, simulation);
                }
            }
            EventKind::PartitionHealed { .. } => self.disturbed = at.at,
            EventKind::NodeFault { node, fault, count } => {
                self.on_fault((node, fault, count), at, simulation);
            }
            EventKind::ConfigChanged(ref command) => match **command {
                Command::AddKey(_) | Command::Join(_) => {
                    self.add_keys_and_clients(simulation);
                    self.anomalies.set_names(simulation.names());
                }
                Command::Set(SettingChange::Copies(_)) => self.on_owners_changed(at.at, simulation),
                _ => {}
            },
            _ => {}
        }
    }

    fn on_owners_changed(&mut self, at: SimTime, simulation: &Simulation) {
        // A hint for a replica that has left its key keeps nothing.
        self.suspect_all();
        (self.disturbed, self.pasts_are_incomplete) = (at, true);
        for key in &mut self.keys {
            key.change_owners(at, simulation, &mut self.times_to_consistency);
        }
        self.set_diverged(self.keys.iter().filter(|key| key.replicas_differ()).count(), at);
    }

    fn on_fault(
        &mut self,
        (node, fault, count): (NodeId, NodeFault, u32),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        if fault.info().status_after == NodeStatus::Up {
            self.disturbed = at.at;
        }
        if fault.destroys_disk() {
            self.disks_lost.insert(node);
            for key in simulation.key_ids() {
                self.keys[key.index()].wipe(node);
                if simulation.is_owner(node, key) {
                    self.on_data_loss((node, key, 0), at, simulation);
                }
            }
        }
        if fault.destroys_disk() || fault == NodeFault::Crash && count > 0 {
            self.suspect_all();
        }
    }

    fn on_data_loss(
        &mut self,
        (node, key, digest): (NodeId, KeyId, u64),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        let history = &mut self.keys[key.index()];
        if history.conflicts.uses_log_order() {
            history.roll_back(node, simulation.held(node, key));
        }
        self.pasts_are_incomplete = true;
        self.suspect_key(key);
        self.on_state((node, key, digest), at, simulation);
        self.judge_order((node, key, simulation.held(node, key)), None, at, simulation);
    }

    fn on_message_drop(&mut self, copy: (NodeId, DropReason, SimTime), write: Option<WriteId>) {
        match copy.1 {
            DropReason::Lost => self.tally.lost += 1,
            DropReason::Partition(_) => self.tally.partition += 1,
            DropReason::Down | DropReason::InboxFull | DropReason::Expired => self.tally.down += 1,
        }
        let Some((write, key)) = write.and_then(|write| Some((write, self.key_of(write)?))) else { return };
        let record = self.keys[key.index()].record_mut(write);
        let copies = record.map(|record| Arc::make_mut(record.dropped_copies.get_or_insert_default()));
        if let Some(copies) = copies.filter(|copies| copies.len() < MAX_DROPPED_COPIES) {
            copies.push(copy);
        }
    }

    #[expect(clippy::inline_always, reason = "it shares its look-ups with `on_stored`")]
    #[inline(always)]
    fn on_drop(&mut self, key: KeyId, loser: WriteId, winner: (WriteId, CausalOrder), at: RunPosition) {
        if self.keys[key.index()].drop_for(loser, winner, at) {
            self.suspect(key, loser);
        }
    }

    /// A replica's state of a key has this digest now.
    #[inline(never)]
    fn on_state(
        &mut self,
        (node, key, digest): (NodeId, KeyId, u64),
        at: RunPosition,
        simulation: &Simulation,
    ) {
        self.on_held((node, key, digest), simulation.held(node, key), at);
    }

    #[expect(clippy::inline_always, reason = "it shares its look-ups with `on_stored`")]
    #[inline(always)]
    fn on_held(&mut self, (node, key, digest): (NodeId, KeyId, u64), held: &KeyState, at: RunPosition) {
        let history = &mut self.keys[key.index()];
        let was_diverged = history.replicas_differ();
        history.store((node, held, digest), at.at, &mut self.times_to_consistency);
        let (is_diverged, may_resurrect) = (history.replicas_differ(), history.purged_tombstone.is_some());
        if is_diverged != was_diverged {
            self.set_diverged(
                self.diverged_keys + usize::from(is_diverged) - usize::from(was_diverged),
                at.at,
            );
        }
        if may_resurrect {
            self.suspect_where(key, WriteRecord::is_purged);
        }
    }

    fn set_diverged(&mut self, keys: usize, at: SimTime) {
        self.diverged_keys = keys;
        self.converged_since = self.converged_since.or(Some(at)).filter(|_| keys == 0);
    }

    #[inline(never)]
    fn on_request(
        &mut self,
        (op, client): (OperationId, ClientId),
        (node, key): (NodeId, KeyId),
        action: &SharedOperation,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        if action.is_read() {
            self.copy_known_versions();
            self.newest_read = Some(op);
            self.keys[key.index()].open_reads += 1;
        }
        let request = self.new_request((op, client), (node, key), action, at, simulation);
        self.open.insert(op, request);
    }

    #[inline]
    fn new_request(
        &mut self,
        (op, client): (OperationId, ClientId),
        (node, key): (NodeId, KeyId),
        action: &SharedOperation,
        at: RunPosition,
        simulation: &Simulation,
    ) -> OpenRequest {
        let pasts = self.clients[client.index()].pasts.each_ref().map(|past| past.length);
        let (side, acks) = (side_index(node, &mut self.sides, simulation), self.keys[key.index()].acks);
        let action = action.clone();
        OpenRequest { op, client, node, key, action, at, side, acks, pasts, known: None, version: None }
    }

    #[inline(never)]
    fn on_accepted(
        &mut self,
        op: OperationId,
        (node, at): (NodeId, RunPosition),
        version: &Arc<Version>,
        simulation: &Simulation,
    ) {
        self.disturbed = at.at;
        self.suspects.wake(Some(version.key));
        self.suspects.has_seen_dependencies |= version.dependencies.is_some();
        self.written_keys.0.push(version.key);
        self.written_keys.1 = version.id;
        let request = self.open.get_mut(op).map(|open| {
            open.version = Some(Arc::clone(version));
            let OpenRequest { client, at, acks: (acks, _), pasts, .. } = *open;
            for kind in PASTS.into_iter().filter(|kind| pasts[*kind as usize] > 0) {
                self.clients[client.index()].checks[kind.write_guarantee() as usize].count += 1;
            }
            WriteRequest {
                client,
                only_at: simulation.is_keyboard(client).then_some(open.node),
                at: at.at,
                acks,
                pasts,
            }
        });
        if self.keys[version.key.index()].accept(version, (node, at), request, simulation) {
            self.times_to_consistency.push(SimDuration::ZERO);
            self.suspect(version.key, version.id);
        }
        if let Some(group) = simulation.settings().protocol.group_of(node) {
            self.judge_split_brain((op, &group.members), (node, version, at), simulation);
        }
    }

    /// Logs it once if two members of one set take writes as primaries.
    fn judge_split_brain(
        &mut self,
        (op, members): (OperationId, &[NodeId]),
        (node, version, at): (NodeId, &Arc<Version>, RunPosition),
        simulation: &Simulation,
    ) {
        let is_primary = |member: &NodeId| simulation.primaries().any(|primary| primary == *member);
        if !is_primary(&node) || !members.iter().any(|member| *member != node && is_primary(member)) {
            return self.rival_writes.retain(|(rival, ..)| !members.contains(rival));
        }
        let rivals: Vec<_> = self.rival_writes.iter().filter(|(rival, ..)| members.contains(rival)).collect();
        if let [first] = rivals[..]
            && first.0 != node
            && is_primary(&first.0)
        {
            let evidence = split_brain_evidence(first, (node, version, at), &simulation.names());
            let detail =
                AnomalyDetail::Described { kind: AnomalyKind::SplitBrain, write: Some(version.id), evidence };
            let client = self.open.get(op).map(|request| request.client);
            self.anomalies.push(AnomalyNote { at, key: version.key, node, client, op: Some(op), detail });
        }
        if self.rival_writes.iter().all(|(rival, ..)| *rival != node) {
            self.rival_writes.push((node, version.without_dependencies(), at));
        }
    }

    #[inline(never)]
    fn on_answer(
        &mut self,
        op: OperationId,
        outcome: &OperationOutcome,
        at: RunPosition,
        simulation: &Simulation,
    ) {
        if self.newest_read.take_if(|newest| *newest == op).is_none() {
            self.copy_known_versions();
        }
        let Some(request) = self.open.remove(op) else { return self.suspects.wake(None) };
        let history = &mut self.keys[request.key.index()];
        history.open_reads -= usize::from(request.action.is_read());
        let mut staleness = None;
        match outcome {
            OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => {
                self.tally.writes += 1;
                history.acknowledge(*write, at.at);
                let recent = request.recent(PastKind::Written, request.version.as_ref().map(|_| *write), at);
                self.clients[request.client.index()].on_success(recent);
                self.remember(&request, PastKind::Written, request.version.as_slice(), at);
            }
            OperationOutcome::Found(found) => staleness = self.on_read(&request, found, at, simulation),
            _ => self.on_failure(&request, outcome, at),
        }
        self.finish(request, (outcome.is_ok(), staleness), at);
    }

    #[expect(clippy::inline_always, reason = "as `on_read`")]
    #[inline(always)]
    fn finish(
        &mut self,
        request: OpenRequest,
        (is_ok, staleness): (bool, Option<Arc<Staleness>>),
        at: RunPosition,
    ) {
        let OpenRequest { op, client, node, key, action: act, at: asked, side, .. } = request;
        self.suspects.wake(Some(key));
        if let Some(side) = side.and_then(|side| self.sides.get_mut(side)) {
            side.total += 1;
            side.answered += u64::from(is_ok);
        }
        self.finished.push_with(
            |_| {},
            || FinishedOperation { op, client, node, key, act, at: asked.at, answered: at.at, staleness },
        );
    }

    /// Logs the first failure of a client since its last success.
    #[cold]
    fn on_failure(&mut self, request: &OpenRequest, outcome: &OperationOutcome, at: RunPosition) {
        self.tally.refused += u64::from(outcome.is_refusal());
        self.tally.timed_out += u64::from(outcome.is_uncertain());
        let history = &mut self.keys[request.key.index()];
        if let Some(record) = request.version.as_ref().and_then(|version| history.record_mut(version.id)) {
            record.reply = WriteReply::Failed;
        }
        let is_unserved = &mut self.clients[request.client.index()].is_unserved;
        let Some(why) = (!*is_unserved).then(|| unavailability_reason(outcome)).flatten() else { return };
        *is_unserved = true;
        let (action, may_have_happened) =
            (request.action.clone(), !outcome.is_refusal() && !request.action.is_read());
        let detail = AnomalyDetail::Unavailable { asked: request.at, action, may_have_happened, why };
        self.anomalies.push(request.note(at, detail));
    }
}
