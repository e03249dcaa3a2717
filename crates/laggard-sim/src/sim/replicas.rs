//! Which replicas each replica believes up, and its knowledge: the last state that it heard from each of the
//! others. Knowledge is for people: no replica reads it. It is lost with the replica's process.
//!
//! A message tells its sender's state (the answer to a read, gossip), or a state to store (a write, a repair,
//! a hint). An acknowledgement tells that this state arrived. A digest tells something only if it matches the
//! receiver's own state. The message that arrived last counts, even if it was sent earlier than others.

use super::{NetworkMessage, PeerKnowledge, Simulation, network::message::ReplicaKnowledge};
use crate::{
    base::NodeId,
    protocol::{EventKind, Liveness},
};

/// Larger clusters do not track knowledge.
const MAX_TRACKED_REPLICAS: usize = 64;

impl Simulation {
    pub fn believes_up(&self, by: NodeId, about: NodeId) -> bool {
        let liveness = self.nodes[by.index()]
            .liveness
            .as_deref()
            .unwrap_or(&self.shared_liveness);
        by == about || liveness.up[about.index()]
    }

    pub(super) fn set_liveness(&mut self, by: NodeId, about: NodeId, belief: Liveness) {
        let now = self.monotonic();
        if let Some(opinion) = &mut self.nodes[by.index()].liveness {
            opinion.set(about, belief, now);
            self.record(EventKind::LivenessChanged { by, about, belief });
        }
    }

    /// A restarted process believes all others up.
    pub(super) fn reset_liveness(&mut self, by: NodeId) {
        let Some(liveness) = &self.nodes[by.index()].liveness else {
            return;
        };
        let down = (0..liveness.up.len())
            .map(NodeId::at)
            .filter(|node| !liveness.up[node.index()]);
        for about in down.collect::<Vec<_>>() {
            self.set_liveness(by, about, Liveness::Up);
        }
    }

    /// Each replica comes to believe up all whose heartbeats can reach it, directly or through others. Then
    /// failure detection ends. For a copy with luck.
    pub(super) fn spread_heartbeats(&mut self) {
        if self
            .settings
            .leaderless_mut()
            .and_then(|rules| rules.failure_detector.take())
            .is_none()
        {
            return;
        }
        for about in self.node_ids() {
            let mut open = vec![about];
            let mut unreached = self.node_ids().collect::<Vec<_>>();
            while let Some(by) = open.pop() {
                if !self.believes_up(by, about) {
                    self.set_liveness(by, about, Liveness::Up);
                }
                open.extend(unreached.extract_if(.., |next| self.can_reach(by, *next)));
            }
        }
    }

    /// An error if the simulation cannot track knowledge, with the reason.
    pub fn check_knowledge_tracking(&self) -> Result<(), &'static str> {
        if !self.settings.protocol.has_no_leader() {
            Err("replicas that follow a log learn positions in it, not what others hold")
        } else if self.nodes.len() > MAX_TRACKED_REPLICAS {
            Err("there are too many replicas to track what each knows of the others")
        } else {
            Ok(())
        }
    }

    /// From now on replicas remember what they hear. Only a replay for the fog does that.
    pub fn track_knowledge(&mut self) {
        self.tracks_knowledge = self.check_knowledge_tracking().is_ok();
    }

    #[inline(never)]
    pub(super) fn record_knowledge(&mut self, message: &NetworkMessage) {
        let node = &mut self.nodes[message.to.index()];
        node.knowledge.on_message(
            message.from,
            self.now,
            message.body.sender_state(),
            &node.replica,
        );
    }

    /// A replica's knowledge is lost with its process.
    pub(super) fn clear_knowledge(&mut self, node: NodeId) {
        self.nodes[node.index()].knowledge = ReplicaKnowledge::default();
    }

    /// The last state that `by` heard from `of`; `None` if it never did, or if knowledge is not tracked.
    pub fn peer_knowledge(&self, by: NodeId, of: NodeId) -> Option<&PeerKnowledge> {
        self.nodes.get(by.index())?.knowledge.peer(of)
    }
}
