//! Moves the keys of a leaderless cluster to their new replicas.
//!
//! ```text
//! command ── wait ──► copy, in batches ──► the keys change owners ── wait ──► a leaving node stops
//!         └─ the pending owners get the writes ─┘
//! ```
//!
//! The first wait lets the writes end that began before their key had a pending owner, so that the
//! copy includes them. The second lets the requests end that still count on the leaving node.

use std::collections::BTreeMap;

use super::transfer_state::{KeyMove, Transfer, TransferKind, TransferPhase};
use crate::{
    action::{Membership, NodeFault, NodeStatus},
    base::{KeyId, NodeId, SimDuration},
    protocol::{MembershipEvent, MessageKind, ProtocolMessage, leaderless::LeaderlessMessage},
    sim::{NetworkMessage, Simulation, simulation::ScheduledEvent},
};

/// How long Cassandra waits until all nodes know of a change (`cassandra.ring_delay_ms`).
const RING_DELAY: SimDuration = SimDuration::secs(30);

/// The time between two batches of a stream. Sizes and bandwidth are not modelled.
const BATCH_INTERVAL: SimDuration = SimDuration::millis(500);

/// The most batches into which the keys of a stream are divided.
const MAX_BATCHES: usize = 10;

/// The keys that one replica sends to another.
#[derive(Default)]
struct Stream {
    total: usize,
    remaining: Vec<KeyId>,
}

impl Simulation {
    /// Returns true if a change of members will take another step without a command.
    pub(in crate::sim) fn is_transfer_scheduled(&self) -> bool {
        self.transfer
            .as_ref()
            .is_some_and(|transfer| transfer.wakes_at.is_some())
    }

    fn transfer_delay(&self) -> SimDuration {
        if self.scenario.follows_cassandra() {
            RING_DELAY
        } else {
            self.settings.timeout
        }
    }

    pub(super) fn begin_transfer(&mut self, node: NodeId, kind: TransferKind) {
        let mut transfer = Transfer {
            node,
            kind,
            copy_begins: self.now,
            moves: Vec::new(),
            phase: TransferPhase::Waiting,
            first_step: self.step,
            wakes_at: None,
        };
        if self.settings.protocol.has_no_leader() {
            let moves = self
                .key_ids()
                .filter_map(|key| self.plan_move(key, node, kind));
            transfer.moves = moves.collect();
            transfer.copy_begins = self.now + self.transfer_delay();
            self.wake_transfer(&mut transfer, self.transfer_delay());
        }
        self.transfer = Some(Box::new(transfer));
    }

    fn wake_transfer(&mut self, transfer: &mut Transfer, after: SimDuration) {
        transfer.wakes_at = Some(self.now + after);
        self.queue.push(self.now + after, ScheduledEvent::Transfer);
    }

    /// Returns how `key` is copied when `node` joins or leaves, or `None` if it stays where it is
    /// or no replica is left to copy it from.
    fn plan_move(&self, key: KeyId, node: NodeId, kind: TransferKind) -> Option<KeyMove> {
        let placement = self.placement();
        let giver = self
            .owners(key)
            .find(|owner| !placement.will_own(*owner, key));
        let to = match (kind, placement.pending_owner(key)) {
            (_, Some(pending)) => pending,
            (TransferKind::Replacement, None) if self.is_owner(node, key) => node,
            // N shrinks, so the key gets no new replica. A write may be only on the leaving one.
            (TransferKind::Decommission, None)
                if giver.is_some() && !self.scenario.follows_cassandra() =>
            {
                self.owners(key).find(|owner| *owner != node)?
            }
            _ => return None,
        };
        let giver = if kind == TransferKind::Removal {
            None
        } else {
            giver
        };
        Some(KeyMove {
            key,
            from: giver.or_else(|| self.nearest_survivor(key, to, node))?,
            to,
            is_handover: giver.is_some(),
            is_copied: false,
        })
    }

    /// Returns the replica of `key`, other than `lost`, from which `to` copies it.
    fn nearest_survivor(&self, key: KeyId, to: NodeId, lost: NodeId) -> Option<NodeId> {
        let zone = |node| self.topology.zone_of(node);
        self.owners(key)
            .filter(|owner| *owner != lost)
            .min_by_key(|owner| {
                let is_remote = zone(*owner) != zone(to);
                (
                    !self.can_reach(*owner, to),
                    is_remote,
                    self.network.typical(*owner, to),
                )
            })
    }

    /// Takes the next step of the change, unless the timer belongs to an earlier change.
    #[cold]
    pub(in crate::sim) fn continue_transfer(&mut self) {
        let now = self.now;
        let Some(mut transfer) = self
            .transfer
            .take_if(|transfer| transfer.wakes_at == Some(now))
        else {
            return;
        };
        transfer.wakes_at = None;
        let node = transfer.node;
        match transfer.phase {
            TransferPhase::Lingering => return self.finish_leaving(node),
            TransferPhase::Waiting => {
                transfer.phase = TransferPhase::Copying;
                if !transfer.moves.is_empty() {
                    self.announce(node, MembershipEvent::CopyBegan);
                }
            }
            TransferPhase::Copying => {}
        }

        let is_copied = transfer.moves.iter().all(|key_move| key_move.is_copied);
        if is_copied && (transfer.kind == TransferKind::Removal || self.is_up(node)) {
            return self.finish_copy(transfer);
        }
        if self.send_batches(&mut transfer) {
            self.wake_transfer(&mut transfer, BATCH_INTERVAL);
        }
        self.transfer = Some(transfer);
    }

    /// Sends the next batch of each stream whose last one is no longer in flight. Returns false if
    /// no stream can go on.
    fn send_batches(&mut self, transfer: &mut Transfer) -> bool {
        let mut streams: BTreeMap<(NodeId, NodeId), Stream> = BTreeMap::new();
        for key_move in &mut transfer.moves {
            if !key_move.is_copied
                && !key_move.is_handover
                && !self.can_reach(key_move.from, key_move.to)
            {
                key_move.from = self
                    .nearest_survivor(key_move.key, key_move.to, transfer.node)
                    .unwrap_or(key_move.from);
            }
            let stream = streams.entry((key_move.from, key_move.to)).or_default();
            stream.total += 1;
            if !key_move.is_copied {
                stream.remaining.push(key_move.key);
            }
        }

        let mut goes_on = false;
        for ((from, to), stream) in streams {
            let is_batch = |message: &NetworkMessage| {
                message.label.kind == MessageKind::RangeCopy
                    && message.from == from
                    && message.to == to
            };
            if stream.remaining.is_empty() || self.held_messages().any(is_batch) {
                continue;
            }
            if self.arrivals().any(|(_, message)| is_batch(message)) {
                goes_on = true;
            } else if self.can_reach(from, to) {
                let keys = stream
                    .remaining
                    .iter()
                    .take(stream.total.div_ceil(MAX_BATCHES));
                let message = LeaderlessMessage::RangeCopy {
                    batch: self.step,
                    contents: keys
                        .map(|key| (*key, self.held(from, *key).clone()))
                        .collect(),
                };
                self.send(from, to, message.into(), 0);
                goes_on = true;
            }
        }
        goes_on
    }

    /// Notes that a batch has reached its receiver.
    pub(super) fn on_range_copied(&mut self, message: &NetworkMessage) {
        let ProtocolMessage::Leaderless(LeaderlessMessage::RangeCopy { batch, contents }) =
            &message.body
        else {
            return;
        };
        let Some(transfer) = self
            .transfer
            .as_mut()
            .filter(|transfer| transfer.first_step < *batch)
        else {
            return;
        };
        for key_move in transfer
            .moves
            .iter_mut()
            .filter(|key_move| key_move.to == message.to)
        {
            key_move.is_copied |= contents
                .binary_search_by_key(&key_move.key, |(key, _)| *key)
                .is_ok();
        }
    }

    fn finish_copy(&mut self, mut transfer: Box<Transfer>) {
        let node = transfer.node;
        match transfer.kind {
            TransferKind::Join => {
                self.switch_rings();
                self.set_membership(node, Membership::Member);
                self.announce(node, MembershipEvent::Joined);
            }
            TransferKind::Replacement => {
                self.set_membership(node, Membership::Member);
                self.announce(node, MembershipEvent::Replaced);
                self.apply_node_fault(NodeFault::Restart, node);
                self.update_jobs();
            }
            TransferKind::Removal => self.finish_leaving(node),
            TransferKind::Decommission => {
                self.switch_rings();
                self.announce(node, MembershipEvent::HandedOver);
                transfer.phase = TransferPhase::Lingering;
                self.wake_transfer(&mut transfer, self.transfer_delay());
                self.transfer = Some(transfer);
            }
        }
    }

    /// Adapts the change that is under way to a command that may have ended a fault or begun one.
    #[cold]
    pub(in crate::sim) fn review_transfer(&mut self) {
        if !self.settings.protocol.has_no_leader() {
            return;
        }
        let Some(mut transfer) = self.transfer.take() else {
            return;
        };
        let node = transfer.node;
        let is_down = |node| self.status(node) == NodeStatus::Crashed;
        if transfer.kind == TransferKind::Replacement && is_down(node) {
            self.set_membership(node, Membership::Member);
            self.announce(node, MembershipEvent::ReplacementFailed);
            return self.apply_node_fault(NodeFault::Destroy, node);
        }

        for key_move in &mut transfer.moves {
            let has_lost_copy =
                is_down(key_move.to) && self.nodes[key_move.to.index()].has_blank_disk;
            if has_lost_copy && transfer.phase != TransferPhase::Lingering {
                key_move.is_copied = false;
            }
        }
        if transfer.wakes_at.is_none() {
            self.wake_transfer(&mut transfer, BATCH_INTERVAL);
        }
        self.transfer = Some(transfer);
    }
}
