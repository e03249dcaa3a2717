//! The failure detector, which decides which nodes a replica believes up. It can be wrong.
//!
//! ```text
//! every round   own heartbeat counter + 1;  table of all counters ──► the next other node in turn
//! on a table    the counter of a node has grown       → believed up
//! in a round    a counter has not grown for `timeout` → believed down
//! ```
//!
//! This is a simplified form of Cassandra's gossip (manual, "Gossip"). A fixed timeout replaces phi
//! accrual, and one message replaces the three-way exchange. A replica also gossips to nodes that
//! it believes down, so that a wrong belief is corrected. As in Cassandra, a replica that was
//! paused itself marks no node as down.
//!
//! Each replica begins its turns at a random node. That spreads a heartbeat as quickly as random
//! choices do (Doerr, Friedrich and Sauerwald, "Quasirandom rumor spreading", SODA 2008), and no
//! replica is believed down merely because chance has passed it over.

use std::sync::Arc;

use crate::base::{NodeId, ProgressVisitor, RandomPurpose, SimDuration, SimTime};

use super::{
    Heartbeat, Liveness, ProtocolMessage, ReplicaOutput, Timer, replica_protocol::ReplicaContext,
};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct FailureDetector {
    /// The newest known heartbeat counter of each node. The replica's own counter survives a crash,
    /// which takes the place of Cassandra's generation number.
    counters: Vec<u32>,
    /// The time at which each node's counter last grew here, by the monotonic clock.
    last_heard: Vec<SimTime>,
    last_round: SimTime,
    /// The receiver of the next heartbeat, as an index among the other nodes.
    turn: usize,
}

impl FailureDetector {
    /// Starts the detector as if every node had just sent a heartbeat.
    pub(super) fn start(&mut self, ctx: &mut ReplicaContext) {
        let Some(rules) = ctx.inputs.settings.protocol.failure_detector() else {
            return;
        };
        let nodes = usize::from(ctx.inputs.placement.nodes);
        let now = ctx.now();
        let own = self.last_heartbeat(ctx.me);
        *self = Self {
            counters: vec![0; nodes],
            last_heard: vec![now; nodes],
            last_round: now,
            turn: ctx
                .draws(RandomPurpose::HeartbeatPeers, u64::from(own))
                .index(nodes.max(2) - 1),
        };
        self.counters[ctx.me.index()] = own;

        let phase = ctx
            .draws(RandomPurpose::HeartbeatPhase, u64::from(own))
            .duration_below(rules.gossip_every);
        ctx.set_timer(Timer::Heartbeat, SimDuration::NANOSECOND + phase);
    }

    /// Runs one round: marks silent nodes as down, and sends the counters to one other node.
    pub(super) fn run_round(&mut self, ctx: &mut ReplicaContext) {
        let Some(rules) = ctx.inputs.settings.protocol.failure_detector() else {
            return;
        };
        ctx.set_timer(Timer::Heartbeat, rules.gossip_every);

        let own = ctx.me.index();
        let now = ctx.now();
        let was_paused = now.since(self.last_round) > rules.gossip_every * 2;
        self.last_round = now;
        if was_paused {
            self.last_heard.fill(now);
        }

        self.counters[own] = self.counters[own].saturating_add(1);
        for node in (0..self.last_heard.len()).filter(|node| *node != own) {
            if now.since(self.last_heard[node]) >= rules.timeout {
                set_belief(NodeId::at(node), Liveness::Down, ctx);
            }
        }

        let others = self.counters.len() - 1;
        if others == 0 {
            return;
        }
        let round = (u64::from(ctx.me.0) << 40) | u64::from(self.counters[own]);
        let topology = ctx.inputs.placement.topology();
        let mut turns = (0..others).map(|_| {
            let other = self.turn;
            self.turn = (other + 1) % others;
            NodeId::at(if other >= own { other + 1 } else { other })
        });
        let Some(to) = turns.find(|node| !topology.has_left(*node)) else {
            return;
        };
        let counters = Arc::from(self.counters.as_slice());
        let message = ProtocolMessage::Heartbeat(Heartbeat { round, counters });
        ctx.send(to, message);
    }

    /// Watches one more node, if the detector runs.
    pub(super) fn add_node(&mut self, now: SimTime) {
        if !self.counters.is_empty() {
            self.counters.push(0);
            self.last_heard.push(now);
        }
    }

    /// Returns the number of the last heartbeat sent, or 0 without failure detection.
    pub(super) fn last_heartbeat(&self, me: NodeId) -> u32 {
        self.counters.get(me.index()).copied().unwrap_or(0)
    }

    /// Marks `from` as down after its clean shutdown. `last` is its final heartbeat, so no table in
    /// flight has a larger counter that could mark it as up again.
    pub(super) fn on_peer_shutdown(&mut self, from: NodeId, last: u32, ctx: &mut ReplicaContext) {
        if let Some(counter) = self.counters.get_mut(from.index()) {
            *counter = last;
            set_belief(from, Liveness::Down, ctx);
        }
    }

    /// Merges another node's counters, and marks each node whose counter has grown as up.
    pub(super) fn on_heartbeat(&mut self, counters: &[u32], ctx: &mut ReplicaContext) {
        for (node, (known, received)) in self.counters.iter_mut().zip(counters).enumerate() {
            if node != ctx.me.index() && *received > *known {
                *known = *received;
                self.last_heard[node] = ctx.now();
                set_belief(NodeId::at(node), Liveness::Up, ctx);
            }
        }
    }
}

/// Reports a belief if it is new.
fn set_belief(about: NodeId, belief: Liveness, ctx: &mut ReplicaContext) {
    if ctx.inputs.believed_up[about.index()] != (belief == Liveness::Up) {
        ctx.out
            .push(ReplicaOutput::LivenessChanged { about, belief });
    }
}

impl FailureDetector {
    /// Visits the values that periodic work increases.
    pub(super) fn visit_progress(&mut self, visitor: &mut ProgressVisitor) {
        for counter in &mut self.counters {
            visitor.short_counter(counter);
        }
        visitor.instants(&mut self.last_heard);
        visitor.instant(&mut self.last_round);
    }
}
