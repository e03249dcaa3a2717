//! How each kind of fact changes the ledger. The simulation must be in the state right after the
//! step that produced the fact.

use std::sync::Arc;

use laggard_sim::{
    DropReason, EventKind, Fact, IdleMessage, IdleTraffic, KeyId, NodeId, OperationId, RunPosition,
    SimTime, Simulation, WriteId,
    action::{Command, NodeFault, NodeStatus, SettingChange},
    data::{CausalOrder, KeyState},
    protocol::{CoordinatorAction, primary::DiscardReason},
};

use super::{
    operations::AskedOperation,
    state::{DataLoss, Ledger},
    write_record::{DroppedCopy, WriteRecord, WriteStorage},
};
use crate::check::{
    Discard, DiscardKind, GapKind, LossReason, TurningPoint,
    data_gap::{Outage, OwnerChange},
    sides::side_index,
};

/// The limit for remembered dropped copies of one write.
const MAX_DROPPED_COPIES: usize = 64;

/// The state of one key at one replica, right after it has changed.
#[derive(Clone, Copy)]
struct ReplicaState<'a> {
    node: NodeId,
    key: KeyId,
    held: &'a KeyState,
    digest: u64,
}

impl<'a> ReplicaState<'a> {
    #[inline]
    fn new(node: NodeId, key: KeyId, digest: u64, simulation: &'a Simulation) -> Self {
        Self {
            node,
            key,
            held: simulation.held(node, key),
            digest,
        }
    }
}

impl Ledger {
    /// Follows the facts of one step.
    pub fn observe_all(&mut self, facts: &[Fact], simulation: &Simulation) {
        for fact in facts {
            self.observe(fact, simulation);
        }
        self.end_step(facts.len(), simulation);
    }

    /// Counts the messages of quiet time, which have no facts.
    pub(crate) fn observe_idle(&mut self, traffic: &IdleTraffic) {
        for (idle, count) in traffic {
            match idle {
                IdleMessage::Sent(_) => self.tally.sent += count,
                IdleMessage::Delivered => self.tally.delivered += count,
                IdleMessage::Partitioned => self.tally.partition += count,
                IdleMessage::Down => self.tally.down += count,
            }
        }
    }

    /// Looks for the writes that were completed, lost or counted twice in the last step.
    /// `facts` is the number of facts in that step.
    #[inline]
    pub fn end_step(&mut self, facts: usize, simulation: &Simulation) {
        if !self.changed_states.is_empty() {
            self.complete_writes(simulation);
        }
        self.divergence
            .observe(self.diverged_keys > 0, simulation.position().time);
        if self.retried.is_some() {
            self.judge_changed_copies(simulation);
        }
        if !self.suspects.all.is_empty() && self.suspects.any_is_due(facts, simulation) {
            self.check_suspects(simulation);
        }
    }

    /// Updates the ledger with one fact. `simulation` must be in the state right after the step
    /// that produced the fact. Call [`Self::end_step`] after the last fact of each step.
    #[inline]
    pub fn observe(&mut self, fact: &Fact, simulation: &Simulation) {
        let position = fact.position;
        match fact.kind {
            EventKind::Sent { .. } => self.tally.sent += 1,
            EventKind::Delivered { .. } => {
                self.tally.delivered += 1;
                self.wake_suspects(&fact.kind, simulation);
            }
            EventKind::Stored {
                node,
                key,
                write,
                content,
                over,
            } => {
                let state = ReplicaState::new(node, key, content, simulation);
                self.on_stored(state, write, over, position, simulation);
            }
            EventKind::Asked {
                op,
                client,
                node,
                key,
                by_workload,
                ref action,
                ..
            } => {
                self.on_request(
                    &AskedOperation {
                        position,
                        op,
                        client,
                        node,
                        key,
                        by_workload,
                    },
                    action,
                    simulation,
                );
            }
            EventKind::Accepted {
                op,
                node,
                ref version,
            } => {
                self.on_accepted(op, node, position, version, simulation);
            }
            EventKind::Answered { op, ref outcome } => {
                self.on_answer(op, outcome, position, simulation);
            }
            ref kind => self.observe_rare(kind, position, simulation),
        }
    }

    #[inline(never)]
    fn on_stored(
        &mut self,
        state: ReplicaState<'_>,
        write: WriteId,
        over: Option<(WriteId, CausalOrder)>,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let ReplicaState {
            node, key, held, ..
        } = state;
        self.suspects.wake(Some(key));
        if let Some((loser, relation)) = over {
            self.on_drop(key, loser, write, relation, position);
            let history = &mut self.keys[key.index()];
            if relation != CausalOrder::After && history.conflicts.uses_log_order() {
                let kind = DiscardKind::RolledBack;
                history.note_discards(
                    Discard {
                        node,
                        position,
                        kind,
                    },
                    held,
                );
                history.roll_back(node, held);
                history.blame_rollback(loser, held, simulation);
                // The writes before `loser` in the replica's log are gone with it.
                self.suspect_key(key);
            }
        }
        self.on_state(state, position);
        self.judge_order(node, key, held, Some(write), position, simulation);
        if self.retried.is_some() {
            self.note_changed_copy(node, key, position);
        }
    }

    #[inline(never)]
    #[expect(clippy::too_many_lines, reason = "one arm for each kind of event")]
    fn observe_rare(&mut self, kind: &EventKind, at: RunPosition, simulation: &Simulation) {
        self.wake_suspects(kind, simulation);
        if matches!(
            kind,
            EventKind::PartitionStarted { .. }
                | EventKind::PartitionHealed { .. }
                | EventKind::NodeFault { .. }
                | EventKind::Membership { .. }
                | EventKind::ConfigChanged(_)
        ) {
            self.series.update_phase(simulation);
        }
        match *kind {
            EventKind::Dropped {
                to,
                carries,
                reason,
                ..
            } => {
                self.on_message_drop(
                    DroppedCopy {
                        to,
                        reason,
                        at: at.time,
                    },
                    carries,
                );
            }
            EventKind::Rejected {
                node,
                key,
                write,
                winner,
                relation,
            } => {
                self.on_drop(key, write, winner, relation.reversed(), at);
                // A replica also reflects a version that it has rejected in favour of another.
                let digest = simulation.held(node, key).digest();
                self.on_state(ReplicaState::new(node, key, digest, simulation), at);
            }
            EventKind::HintStored {
                key, write, over, ..
            } => {
                self.keys[key.index()].set_storage(write, WriteStorage::Hint);
                if let Some((loser, relation)) = over {
                    self.on_drop(key, loser, write, relation, at);
                }
            }
            EventKind::HintExpired {
                target, key, write, ..
            } => {
                self.note_discard(key, write, target, at, DiscardKind::HintExpired);
                self.keys[key.index()].set_storage(write, WriteStorage::Nowhere);
                self.suspect_all();
            }
            EventKind::Redirected { op, to, .. } | EventKind::ReadRepeated { op, to, .. } => {
                self.on_new_contact(op, to);
            }
            EventKind::AttemptFailed { op, .. } => self.on_failed_attempt(op),
            EventKind::WriteRepeated {
                op, to, has_key, ..
            } => {
                self.on_new_contact(op, to);
                self.on_repetition(op, has_key);
                if let Some(open) = self.open.get_mut(op) {
                    open.request.side = side_index(to, &mut self.sides, simulation);
                }
            }
            EventKind::CoordinatorActed {
                op,
                action: CoordinatorAction::Relayed { from },
                ..
            } => {
                if let Some(open) = self.open.get_mut(op) {
                    open.request.source = from;
                }
            }
            EventKind::Discarded {
                node,
                key,
                write,
                why,
                content,
                ..
            } => {
                let state = ReplicaState::new(node, key, content, simulation);
                self.on_discarded(state, write, why, at, simulation);
            }
            EventKind::Purged { node, key, write } => {
                self.note_discard(key, write, node, at, DiscardKind::Purged);
                self.keys[key.index()].purge(write);
                self.recheck_key(key, simulation);
                if simulation.is_owner(node, key) {
                    self.on_state(ReplicaState::new(node, key, 0, simulation), at);
                }
            }
            EventKind::Cache(ref event) => self.on_cache_event(event, at, simulation),
            EventKind::Membership { node, event } => {
                self.on_membership(node, event, at, simulation);
            }
            EventKind::Replication { node, event } if TurningPoint::is_made_by(event) => {
                self.turning_points.push(TurningPoint {
                    position: at,
                    node,
                    event,
                });
            }
            EventKind::PartitionHealed { .. } => self.disturbed = at.time,
            EventKind::NodeFault { node, fault, count } => {
                self.on_fault(node, fault, count, at, simulation);
            }
            EventKind::ConfigChanged(ref command) => match **command {
                Command::AddKey(_) | Command::Join(_) => {
                    self.add_keys_and_clients(simulation);
                    self.anomalies.set_names(simulation.names());
                }
                Command::Set(SettingChange::Copies(_)) => {
                    self.on_owners_changed(GapKind::BecameReplica, at, simulation);
                }
                _ => {}
            },
            _ => {}
        }
    }

    fn note_discard(
        &mut self,
        key: KeyId,
        write: WriteId,
        node: NodeId,
        position: RunPosition,
        kind: DiscardKind,
    ) {
        if let Some(record) = self.keys[key.index()].record_mut(write) {
            record.add_discard(Discard {
                node,
                position,
                kind,
            });
        }
    }

    fn on_discarded(
        &mut self,
        state: ReplicaState<'_>,
        write: WriteId,
        why: DiscardReason,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let ReplicaState { node, key, .. } = state;
        // A replica that loses many writes at once reports each of them. Whatever depends only on
        // its new state is done for the first.
        let loss = DataLoss {
            position,
            node,
            key,
            digest: state.digest,
            why,
        };
        let is_first = self.latest_data_loss != Some(loss);
        let history = &mut self.keys[key.index()];
        if is_first {
            let discard = Discard {
                node,
                position,
                kind: discard_after(why),
            };
            history.note_discards(discard, state.held);
            history.record_gap(node, position, gap_after(why));
            history.note_dropped_data(node, loss_after(why));
        }
        if loss_after(why) == LossReason::RolledBack
            && let Some(record) = history.record_mut(write)
        {
            record.removal = Some(LossReason::RolledBack);
            history.blame_rollback(write, simulation.held(node, key), simulation);
        }
        if !is_first {
            return;
        }
        if simulation.settings().protocol.has_no_leader() || history.conflicts.is_opaque() {
            // The replica has fallen back to the content of its disk, so it reflects only
            // the writes that are on the disk.
            history.wipe(node);
        }
        self.disturbed = position.time;
        self.on_data_loss(state, position, simulation);
        self.latest_data_loss = Some(loss);
    }

    pub(super) fn on_new_contact(&mut self, op: OperationId, contact: NodeId) {
        if let Some(open) = self.open.get_mut(op) {
            open.request.node = contact;
            open.request.source = contact;
        }
    }

    pub(super) fn on_owners_changed(
        &mut self,
        kind: GapKind,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        let at = position.time;
        // A hint no longer preserves a write if its target has ceased to be a replica of the key.
        self.suspect_all();
        self.disturbed = at;
        self.recheck_all_keys(simulation);
        self.keys_with_incomplete_pasts = self.keys.iter().map(|history| history.key).collect();
        for key in self.keys.iter_mut() {
            key.change_owners(OwnerChange { position, kind }, simulation);
        }
        self.set_diverged(
            self.keys.iter().filter(|key| key.replicas_differ()).count(),
            at,
        );
    }

    fn on_fault(
        &mut self,
        node: NodeId,
        fault: NodeFault,
        count: u32,
        position: RunPosition,
        simulation: &Simulation,
    ) {
        if fault.info().status_after == NodeStatus::Up {
            self.disturbed = position.time;
        }
        self.track_outage(node, fault.info().status_after, position);
        if fault.destroys_disk() {
            self.disks_lost.insert(node);
            self.recheck_all_keys(simulation);
            let kind = DiscardKind::DiskLost;
            for key in simulation.key_ids() {
                self.keys[key.index()].note_discards(
                    Discard {
                        node,
                        position,
                        kind,
                    },
                    &KeyState::Empty,
                );
                self.keys[key.index()].wipe(node);
                self.keys[key.index()].record_gap(node, position, GapKind::DiskLost);
                self.keys[key.index()].note_dropped_data(node, LossReason::StorageLost);
                if simulation.is_owner(node, key) {
                    self.on_data_loss(
                        ReplicaState::new(node, key, 0, simulation),
                        position,
                        simulation,
                    );
                }
            }
        }
        if fault.destroys_disk() || fault == NodeFault::Crash && count > 0 {
            self.suspect_all();
        }
    }

    fn track_outage(&mut self, node: NodeId, status: NodeStatus, at: RunPosition) {
        let current = self.outages.get_mut(&node);
        match current.filter(|outage| outage.ended.is_none()) {
            Some(outage) if status != NodeStatus::Crashed => outage.ended = Some(at),
            None if status == NodeStatus::Crashed => {
                let outage = Outage {
                    began: at,
                    ended: None,
                };
                self.outages.insert(node, outage);
            }
            Some(_) | None => {}
        }
    }

    fn on_data_loss(&mut self, state: ReplicaState<'_>, at: RunPosition, simulation: &Simulation) {
        let ReplicaState {
            node, key, held, ..
        } = state;
        let history = &mut self.keys[key.index()];
        if history.conflicts.uses_log_order() {
            history.roll_back(node, held);
        }
        if !self.keys_with_incomplete_pasts.contains(&key) {
            self.keys_with_incomplete_pasts.push(key);
        }
        self.suspect_key(key);
        self.on_state(state, at);
        self.judge_order(node, key, held, None, at, simulation);
    }

    fn on_message_drop(&mut self, copy: DroppedCopy, write: Option<WriteId>) {
        match copy.reason {
            DropReason::Lost => self.tally.lost += 1,
            DropReason::Partition(_) => self.tally.partition += 1,
            DropReason::Down
            | DropReason::InboxFull
            | DropReason::Expired
            | DropReason::NoMember => self.tally.down += 1,
        }
        let Some((write, key)) = write.and_then(|write| Some((write, self.key_of(write)?))) else {
            return;
        };
        let record = self.keys[key.index()].record_mut(write);
        let copies =
            record.map(|record| Arc::make_mut(record.dropped_copies.get_or_insert_default()));
        if let Some(copies) = copies.filter(|copies| copies.len() < MAX_DROPPED_COPIES) {
            copies.push(copy);
        }
    }

    #[inline]
    fn on_drop(
        &mut self,
        key: KeyId,
        loser: WriteId,
        winner: WriteId,
        relation: CausalOrder,
        at: RunPosition,
    ) {
        if self.retried.is_some() {
            self.supersede_own_attempt(key, loser, winner);
        }
        if self.keys[key.index()].drop_for(loser, winner, relation, at) {
            self.suspect(key, loser);
        }
    }

    /// Follows a change of a replica's state.
    fn on_state(&mut self, state: ReplicaState<'_>, at: RunPosition) {
        self.latest_data_loss = None;
        self.changed_states.push((state.key, state.node));
        let history = &mut self.keys[state.key.index()];
        let was_diverged = history.replicas_differ();
        history.store(state.node, state.held, state.digest, at.time);
        let is_diverged = history.replicas_differ();
        let may_resurrect = history.purged_tombstone.is_some();

        match (was_diverged, is_diverged) {
            (false, true) => self.set_diverged(self.diverged_keys + 1, at.time),
            (true, false) => self.set_diverged(self.diverged_keys - 1, at.time),
            _ => {}
        }
        if may_resurrect {
            self.suspect_where(state.key, WriteRecord::is_purged);
        }
    }

    fn set_diverged(&mut self, keys: usize, at: SimTime) {
        self.diverged_keys = keys;
        if keys == 0 {
            self.converged_since.get_or_insert(at);
        } else {
            self.converged_since = None;
        }
    }
}

fn discard_after(why: DiscardReason) -> DiscardKind {
    match why {
        DiscardReason::Crashed | DiscardReason::NoLongerShown => DiscardKind::MemoryLost,
        DiscardReason::CleanedUp => DiscardKind::CleanedUp,
        DiscardReason::Resynced | DiscardReason::RolledBack => DiscardKind::RolledBack,
    }
}

fn gap_after(discard: DiscardReason) -> GapKind {
    match discard {
        DiscardReason::Crashed | DiscardReason::NoLongerShown => GapKind::MemoryLost,
        DiscardReason::CleanedUp => GapKind::CleanedUp,
        DiscardReason::Resynced | DiscardReason::RolledBack => GapKind::RolledBack,
    }
}

/// Returns why a value is lost if its last copy is discarded for this reason.
fn loss_after(why: DiscardReason) -> LossReason {
    match why {
        DiscardReason::Crashed | DiscardReason::CleanedUp | DiscardReason::NoLongerShown => {
            LossReason::StorageLost
        }
        DiscardReason::Resynced | DiscardReason::RolledBack => LossReason::RolledBack,
    }
}
