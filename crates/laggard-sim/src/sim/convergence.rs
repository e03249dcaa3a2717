//! Convergence: whether anything can still change a replica's data (`docs/rules.md#terms`).

pub(super) mod forecast;
mod look_ahead;

use super::{EventQueue, NetworkMessage, Simulation, simulation::ScheduledEvent};
use crate::{
    action::NodeStatus,
    base::{MessageId, NodeId, Probability, SimTime},
    data::Version,
    protocol::{MessageKind, Replica},
};

/// An obstacle that must end before the replicas' disagreement counts as final.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ConvergenceBlocker {
    Partition,
    /// Crashed or frozen.
    AbsentReplica(NodeId),
    Clients,
}

/// A queue up to this size is searched for the carriers of a write; a longer one has an index.
const MAX_SEARCHED: usize = if cfg!(test) { 4 } else { 256 };

impl Simulation {
    /// The first obstacle: a partition, a replica that is down, or clients at work.
    pub fn convergence_blocker(&self) -> Option<ConvergenceBlocker> {
        if !self.partitions.active().is_empty() {
            return Some(ConvergenceBlocker::Partition);
        }
        let absent = self.nodes.iter().find(|node| node.status != NodeStatus::Up);
        let absent = absent.map(|node| ConvergenceBlocker::AbsentReplica(node.replica.id));
        absent.or_else(|| {
            (self.workload.running || !self.open.is_empty()).then_some(ConvergenceBlocker::Clients)
        })
    }

    /// True if all replicas of every key hold the same state.
    pub fn converged(&self) -> bool {
        if self.placement().is_fully_replicated() {
            let first = self.nodes[0].replica.digest();
            return self.nodes.iter().all(|node| node.replica.digest() == first);
        }
        self.key_ids().all(|key| {
            let mut contents = self.owners(key).map(|node| self.held(node, key).digest());
            let first = contents.next();
            contents.all(|content| Some(content) == first)
        })
    }

    pub(crate) fn is_up(&self, node: NodeId) -> bool {
        self.status(node) == NodeStatus::Up
    }

    pub(crate) fn replica_at(&self, node: NodeId) -> &Replica {
        &self.nodes[node.index()].replica
    }

    /// True if the two replicas hold different data.
    pub(crate) fn differ(&self, a: NodeId, b: NodeId) -> bool {
        self.replica_at(a).digest() != self.replica_at(b).digest()
    }

    /// True if a replica can reach another one, and holds another state of one of that replica's keys.
    pub(super) fn connected_replicas_differ(&self) -> bool {
        let differs = |from, to, key| {
            let held = self.held(from, key);
            held.digest() != self.held(to, key).digest()
                && self.is_owner(to, key)
                && (!held.is_empty() || self.is_owner(from, key))
        };
        self.node_ids().any(|from| {
            self.node_ids().any(|to| {
                self.differ(from, to)
                    && self.can_reach(from, to)
                    && self.key_ids().any(|key| differs(from, to, key))
            })
        })
    }

    /// True if no client, message or replica has data that it could pass on. Most runs end so, and need no look-ahead.
    pub(super) fn has_no_data_to_move(&self) -> bool {
        let arriving = || {
            self.arrivals()
                .map(|(_, message)| message)
                .filter(|message| self.will_arrive(message))
        };
        let has_data = |message: &NetworkMessage| match message.label.kind {
            kind if kind.is_gossip() => self.carries_new_data(message),
            kind => kind == MessageKind::Forward || message.label.carries.is_some(),
        };
        let replicas_compare = || {
            !self.settings.protocol.has_no_leader()
                || self.settings.anti_entropy.is_some()
                || arriving().any(|message| message.label.kind.is_gossip())
        };
        // A write that has its version only waits for acknowledgements.
        let has_data_to_move = self.open.iter().any(|(_, open)| open.version.is_none())
            || arriving().any(has_data)
            || self.has_pending_deliveries()
            || self.has_hidden_writes()
            || replicas_compare() && self.connected_replicas_differ();
        !has_data_to_move
    }

    /// True if both processes run, and messages from `from` can arrive at `to`, sooner or later.
    pub fn can_reach(&self, from: NodeId, to: NodeId) -> bool {
        let profile = self.network.profile(from, to);
        // A lost message may have a copy that arrives.
        let carries =
            profile.loss != Probability::ALWAYS || profile.duplicate != Probability::NEVER;
        self.is_up(from) && self.is_up(to) && !self.partitions.blocks(from, to) && carries
    }

    /// True if a message on its way will bring `write` to a replica that lacks it, as things are now: the
    /// link does not lose it, no partition drops it, and its receiver runs.
    pub fn is_spreading(&self, write: &Version) -> bool {
        self.carriers(write).any(|message| {
            message.body.carries_write(write)
                && self.will_arrive(message)
                && self.carries_new_data(message)
        }) || self.will_apply(write)
    }

    #[inline]
    pub(super) fn schedule_arrival(&mut self, arrives: SimTime, message: NetworkMessage) {
        let slot = self.queue.push(arrives, ScheduledEvent::Arrival(message));
        if self.message_index.is_built() {
            self.index_message(slot);
        }
    }

    #[inline(never)]
    fn index_message(&mut self, slot: u32) {
        if let Some(message) = self.queue.get(slot).and_then(message_of) {
            self.message_index
                .add((slot, message), messages_by_slot(&self.queue));
        }
    }

    /// Returns whether the message `id` is in flight and carries `write`, alone or in a batch.
    pub fn message_carries(&self, id: MessageId, write: &Version) -> bool {
        self.carriers(write)
            .any(|message| message.id == id && message.body.carries_write(write))
    }

    /// Messages on their way that may carry `write`, and some others; without those that the user holds back.
    pub(crate) fn carriers(&self, write: &Version) -> impl Iterator<Item = &NetworkMessage> {
        let all = || messages_by_slot(&self.queue);
        let is_short = self.queue.slot_count() <= MAX_SEARCHED;
        let places = (!is_short)
            .then(|| self.message_index.of(write.id, all))
            .into_iter()
            .flatten();
        let indexed = places.filter_map(|place| {
            let message = self.queue.get(place.slot).and_then(message_of)?;
            (message.id == place.message).then_some(message)
        });
        let may_carry = |message: &&NetworkMessage| message.label.carries >= Some(write.id);
        let searched = is_short.then(|| all().map(|(_, message)| message).filter(may_carry));
        searched.into_iter().flatten().chain(indexed)
    }

    /// Messages that will arrive or be dropped, without those that the user holds back.
    pub(crate) fn arrivals(&self) -> impl Iterator<Item = (SimTime, &NetworkMessage)> {
        self.queue
            .iter()
            .filter_map(|(at, event)| Some((at, message_of(event)?)))
    }

    /// True if the link does not lose this message, no partition drops it, and its receiver runs.
    pub(super) fn will_arrive(&self, message: &NetworkMessage) -> bool {
        !message.lost && !self.partitions.blocks(message.from, message.to) && self.is_up(message.to)
    }

    /// True if the message has data that its receiver lacks, or asks for a write. The answer to gossip counts only
    /// once it is on its way: otherwise a later write would make news of a message that was sent before it.
    pub(super) fn carries_new_data(&self, message: &NetworkMessage) -> bool {
        self.brings_new_data(message, |node, key, held| self.is_new_to(node, key, held))
    }
}

fn message_of(event: &ScheduledEvent) -> Option<&NetworkMessage> {
    if let ScheduledEvent::Arrival(message) = event {
        Some(message)
    } else {
        None
    }
}

fn messages_by_slot(
    queue: &EventQueue<ScheduledEvent>,
) -> impl Iterator<Item = (u32, &NetworkMessage)> {
    queue
        .slots()
        .filter_map(|(slot, event)| Some((slot, message_of(event)?)))
}
