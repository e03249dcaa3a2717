//! The master of a chain: it watches every replica and decides which ones are in the chain, and in which
//! order.
//!
//! The paper has a replicated service for this, which does not fail. Here it is the simplest model of that:
//! no partition and no crash separates it from a replica, and each replica reads its decision before it acts.
//! The master removes a replica after a timeout of silence, or when it shuts down. So there is one chain at
//! any time, and no replica wrongly believes that it is the tail.

use crate::base::{NodeId, SimDuration, SimTime};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChainPosition {
    /// Takes the writes.
    Head,
    /// The number of replicas before it.
    Middle(u16),
    /// Answers the reads.
    Tail,
    /// Head and tail in one: no other replica is left.
    Alone,
}

#[derive(Debug, Clone, Default)]
pub struct ChainMaster {
    /// Counts the changes to the chain. Each message names the configuration under which it was sent.
    configuration: u64,
    /// From head to tail.
    order: Vec<NodeId>,
    /// By node: when the master last heard of it, by the node's monotonic clock; `None` after a clean
    /// shutdown.
    last_heard: Vec<Option<SimTime>>,
}

impl ChainMaster {
    /// A chain of `count` replicas in the order of their numbers.
    pub fn new(count: usize) -> Self {
        Self {
            configuration: 1,
            order: (0..count).map(NodeId::at).collect(),
            last_heard: vec![Some(SimTime::ZERO); count],
        }
    }

    pub fn configuration(&self) -> u64 {
        self.configuration
    }

    /// From head to tail.
    pub fn order(&self) -> &[NodeId] {
        &self.order
    }

    /// `None` if `node` is not in the chain.
    pub fn position(&self, node: NodeId) -> Option<ChainPosition> {
        let before = self.order.iter().position(|other| *other == node)?;
        Some(match (before, self.order.len() - before) {
            (0, 1) => ChainPosition::Alone,
            (0, _) => ChainPosition::Head,
            (_, 1) => ChainPosition::Tail,
            (before, _) => ChainPosition::Middle(u16::try_from(before).unwrap_or(u16::MAX)),
        })
    }

    pub(super) fn head(&self) -> Option<NodeId> {
        self.order.first().copied()
    }

    pub(super) fn tail(&self) -> Option<NodeId> {
        self.order.last().copied()
    }

    pub(super) fn predecessor(&self, node: NodeId) -> Option<NodeId> {
        self.order
            .windows(2)
            .find(|pair| pair[1] == node)
            .map(|pair| pair[0])
    }

    pub(super) fn successor(&self, node: NodeId) -> Option<NodeId> {
        self.order
            .windows(2)
            .find(|pair| pair[0] == node)
            .map(|pair| pair[1])
    }

    /// `node` is alive. Removes all replicas that have been silent for longer than `timeout`. If all have
    /// been, all stay: the first one to return has every acknowledged write.
    pub(super) fn on_heartbeat(&mut self, node: NodeId, now: SimTime, timeout: SimDuration) {
        self.last_heard[node.index()] = Some(now);
        let is_alive = |node: &NodeId| {
            self.last_heard[node.index()].is_some_and(|at| now.since(at) <= timeout)
        };
        if self.order.iter().any(is_alive) && !self.order.iter().all(is_alive) {
            self.order = self.order.iter().copied().filter(is_alive).collect();
            self.configuration += 1;
        }
    }

    /// `node` shuts down: the next heartbeat of another replica removes it.
    pub(super) fn on_shutdown(&mut self, node: NodeId) {
        self.last_heard[node.index()] = None;
    }

    /// `node` has lost its data: removes it unless it is the only one. Messages sent to it before become
    /// void.
    pub(super) fn on_data_loss(&mut self, node: NodeId) {
        if self.order.len() > 1 {
            self.order.retain(|other| *other != node);
        }
        self.configuration += 1;
    }

    /// `node` has all data and becomes the tail.
    pub(super) fn append(&mut self, node: NodeId) {
        self.order.push(node);
        self.configuration += 1;
    }
}
