//! The master of a chain: it watches every replica and decides which ones are in the chain, and in
//! which order.
//!
//! In the paper the master is a replicated service that does not fail. This module is the simplest
//! model of such a service. No partition or crash separates the master from a replica, and each
//! replica reads the master's decision before acting. The master removes a replica that shuts down
//! or is silent for too long. So there is one chain at any time, and no replica wrongly believes
//! that it is the tail.

use crate::base::{NodeId, ProgressVisitor, SimDuration, SimTime};

/// The position of a replica in the chain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChainPosition {
    /// The first replica, which accepts the writes.
    Head,
    /// A replica between head and tail, with the number of replicas before it.
    Middle(u16),
    /// The last replica, which answers the reads.
    Tail,
    /// The only replica, which is both head and tail.
    Alone,
}

/// The service that decides which replicas are in the chain, and in which order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ChainMaster {
    /// Counts the changes to the chain. Each message names the configuration under which it was
    /// sent.
    configuration: u64,
    /// The replicas of the chain, from head to tail.
    order: Vec<NodeId>,
    /// The time of each node's last heartbeat, by the node's monotonic clock. It is `None` after a
    /// clean shutdown.
    last_heard: Vec<Option<SimTime>>,
}

impl ChainMaster {
    /// Creates a chain of `count` replicas in the order of their ids.
    pub fn new(count: usize) -> Self {
        Self {
            configuration: 1,
            order: (0..count).map(NodeId::at).collect(),
            last_heard: vec![Some(SimTime::ZERO); count],
        }
    }

    /// Returns the number of the current configuration, which grows with each change to the chain.
    pub fn configuration(&self) -> u64 {
        self.configuration
    }

    /// Returns the replicas of the chain, from head to tail.
    pub fn order(&self) -> &[NodeId] {
        &self.order
    }

    /// Returns the position of `node`, or `None` if it is not in the chain.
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

    /// Records that `node` is alive, and removes the replicas that have been silent for longer than
    /// `timeout`. If all have been silent, all stay, because the first to return has every
    /// acknowledged write.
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

    /// Records that `node` shuts down. The next heartbeat of another replica removes it.
    pub(super) fn on_shutdown(&mut self, node: NodeId) {
        self.last_heard[node.index()] = None;
    }

    /// Removes `node`, which has lost its data, unless it is the only replica. The new
    /// configuration invalidates the messages in flight to it.
    pub(super) fn on_data_loss(&mut self, node: NodeId) {
        if self.order.len() > 1 {
            self.order.retain(|other| *other != node);
        }
        self.configuration += 1;
    }

    /// Watches one more node, which is not in the chain yet.
    pub(crate) fn add_node(&mut self, now: SimTime) {
        self.last_heard.push(Some(now));
    }

    /// Removes `node` for good.
    pub(crate) fn remove_node(&mut self, node: NodeId) {
        self.order.retain(|other| *other != node);
        self.configuration += 1;
    }

    /// Makes `node` the tail. It must have all data.
    pub(super) fn append(&mut self, node: NodeId) {
        self.order.push(node);
        self.configuration += 1;
    }
}

impl ChainMaster {
    /// Visits the values that periodic work increases.
    pub(crate) fn visit_progress(&mut self, visitor: &mut ProgressVisitor) {
        visitor.instants(self.last_heard.iter_mut().flatten());
    }
}
