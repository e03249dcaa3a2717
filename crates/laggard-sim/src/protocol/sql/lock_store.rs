//! etcd, as Patroni uses it: the leader lock and a few keys. It never fails itself, and a call takes no time.

use super::{
    log::SqlPosition,
    policy::{PatroniSyncMode, SqlPolicy},
};
use crate::base::{NodeId, SimTime};

/// Empty without Patroni.
#[derive(Debug, Clone, Default)]
pub struct LockStore {
    /// The holder of the leader lock, and when the lock runs out.
    pub(super) lock: Option<(NodeId, SimTime)>,
    /// The end of the leader's log at its last round.
    pub(super) leader_position: SqlPosition,
    /// By node: when the member's own key runs out.
    pub(super) member_keys: Vec<SimTime>,
    /// The last leader, then its synchronous standbys. In a synchronous mode only these may take the lock.
    pub(super) synchronous: Vec<NodeId>,
    /// An administrator wants this member to lead.
    pub(super) candidate: Option<NodeId>,
    /// The end of the log of the leader that has stopped for this candidate.
    pub(super) handed_over: Option<SqlPosition>,
    /// Members that an administrator has cut off.
    pub(super) unreachable_from: Vec<NodeId>,
}

impl LockStore {
    pub(crate) fn new(policy: Option<&SqlPolicy>) -> Self {
        let Some((policy, rules)) = policy.and_then(|policy| Some((policy, policy.patroni?)))
        else {
            return Self::default();
        };
        let leader = policy.servers.initial_primary;
        let expires = SimTime::ZERO + rules.ttl;
        Self {
            lock: Some((leader, expires)),
            member_keys: vec![expires; policy.servers.members.len()],
            synchronous: [leader]
                .into_iter()
                .chain(initial_standbys(policy))
                .collect(),
            ..Self::default()
        }
    }

    pub(super) fn leader(&self, now: SimTime) -> Option<NodeId> {
        self.lock
            .filter(|(_, expires)| *expires > now)
            .map(|(leader, _)| leader)
    }

    pub(super) fn is_member(&self, node: NodeId, now: SimTime) -> bool {
        self.member_keys[node.index()] > now
    }
}

/// The synchronous standbys that Patroni has chosen before the run begins.
pub(super) fn initial_standbys(policy: &SqlPolicy) -> impl Iterator<Item = NodeId> {
    let count = match policy.patroni.map(|rules| rules.synchronous_mode) {
        None | Some(PatroniSyncMode::Off) => 0,
        Some(PatroniSyncMode::On | PatroniSyncMode::Strict) => 1,
        Some(PatroniSyncMode::Quorum) => usize::MAX,
    };
    policy
        .servers
        .members
        .iter()
        .copied()
        .filter(|node| *node != policy.servers.initial_primary)
        .take(count)
}
