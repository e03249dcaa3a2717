//! The program of a cluster, and the limits within which it must stay.

use std::sync::Arc;

use super::Program;
use crate::{
    action::{IdleRhythm, LeaderRole, ProtocolPolicy, SettingGroup},
    base::{NodeId, SimDuration, SimTime},
    data::ConflictResolution,
};

/// The time between two ticks of a replica.
pub(super) const TICK: SimDuration = SimDuration::secs(1);
/// The largest state or message, in bytes.
pub(super) const MAX_BYTES: usize = 256_000;
/// The most messages that a replica may send to itself because of one event.
pub(super) const MAX_OWN_MESSAGES: usize = 1_000;
/// A call counts as one more for each time that its result has this many bytes.
pub(super) const BYTES_PER_CALL: usize = 10_000;

/// A user's program as the protocol of a cluster.
#[derive(Debug, Clone)]
pub struct ProgramPolicy {
    /// The code of every replica.
    pub program: Arc<dyn Program>,
    /// The names of the replicas, indexed by [`NodeId`].
    names: Arc<[Arc<str>]>,
}

impl ProgramPolicy {
    /// How long a run goes on after its script if the program's replicas keep changing.
    pub const REST_LIMIT: SimDuration = SimDuration::secs(40);

    pub(super) fn new(program: Arc<dyn Program>, names: Arc<[Arc<str>]>) -> Self {
        Self { program, names }
    }

    pub(super) fn name_of(&self, node: NodeId) -> &str {
        &self.names[node.index()]
    }

    pub(super) fn peers_of(&self, me: NodeId) -> Vec<&str> {
        let mut names: Vec<&str> = self.names.iter().map(|name| &**name).collect();
        names.remove(me.index());
        names
    }

    pub(super) fn node_named(&self, name: &str) -> Option<NodeId> {
        let index = self.names.iter().position(|known| &**known == name)?;
        Some(NodeId::at(index))
    }

    /// Returns the most messages of one call. A large cluster may send a few to each peer.
    pub(super) fn max_messages_per_call(&self) -> usize {
        (4 * self.names.len()).max(100)
    }

    /// Returns the most calls of one replica until `now`. The limit grows with the run, so that a
    /// session on the screen can go on for ever. Gossip with all peers needs a twentieth of it.
    pub(super) fn max_work(&self, now: SimTime, operations: u32) -> u64 {
        let occasions = now.as_nanos() / TICK.as_nanos() + u64::from(operations);
        20_000 + 20 * self.names.len() as u64 * occasions
    }

    /// Returns the most messages in flight. A large cluster may have ten on each link.
    pub(crate) fn max_messages_in_flight(&self) -> usize {
        (10 * self.names.len().pow(2)).max(1_000)
    }
}

impl PartialEq for ProgramPolicy {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.program, &other.program) && self.names == other.names
    }
}

/// `has_no_leader` stays false, because it stands for rings, quorums and repairs.
impl ProtocolPolicy for ProgramPolicy {
    fn leader_role(&self) -> Option<LeaderRole> {
        None
    }

    fn supports(&self, _settings: SettingGroup) -> bool {
        false
    }

    fn conflicts(&self) -> Option<ConflictResolution> {
        Some(ConflictResolution::Opaque)
    }

    fn changes_actor_after_crash(&self) -> bool {
        true
    }

    /// This is an assumption, because nothing is known about the program's timers.
    fn reaction_time(&self) -> SimDuration {
        TICK * 10
    }

    fn idle_rhythm(&self, _others: u64) -> Option<IdleRhythm> {
        None
    }

    fn has_replica_status(&self) -> bool {
        false
    }

    fn may_exchange_messages_endlessly(&self) -> bool {
        true
    }
}
