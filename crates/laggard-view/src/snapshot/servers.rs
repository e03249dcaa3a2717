//! The replicas of a protocol with a leader: their logs, whom they follow, and what their monitors
//! believe.

use laggard_explain::{Promotion, promotions};
use laggard_sim::{
    NodeId, SimDuration,
    data::ConflictResolution,
    protocol::{LogView, primary::MemberRole, sql::LeaderLock},
};

use super::MaskedSnapshot;
use crate::maskable::Maskable;

/// A discarded branch is shown until the replica has a write that was made at least this much later.
const BRANCH_LIFETIME: SimDuration = SimDuration::secs(5);

/// On which side of the commit point the version is that a replica shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CommitState {
    /// It is committed, and the replica hides a newer one from its readers.
    LastCommitted,
    /// It comes after the commit point.
    Uncommitted,
}

/// What a Sentinel believes of a primary.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Belief {
    /// It is down.
    Down,
    /// It is the right one of several.
    Leads,
    /// It is up.
    Up,
}

impl MaskedSnapshot {
    /// Returns the end of a replica's log, with its discarded entries while they are news.
    pub fn log(&self, node: NodeId) -> Option<Maskable<LogView>> {
        let mut log = self.run.simulation().log_view(node)?;
        if self.hidden_replica() == Some(node) {
            return Some(Maskable::Hidden);
        }
        if !self.has_recent_branch(&log, node) {
            log.discarded = None;
        }
        Some(Maskable::Shown(log))
    }

    /// Returns true if `node` has recently discarded entries, and has not received them again.
    fn has_recent_branch(&self, log: &LogView, node: NodeId) -> bool {
        let Some(branch) = &log.discarded else {
            return false;
        };
        let Some(first) = branch.entries.first().map(|entry| &entry.version) else {
            return false;
        };
        let held = self.run.simulation().held(node, first.key);
        let is_back = held.reflects(first, ConflictResolution::LogOrder)
            || log.entries.iter().any(|entry| entry.version.id == first.id);
        let has_newer_write = log.entries.last().is_some_and(|entry| {
            let record = self
                .run
                .ledger()
                .record(entry.version.key, entry.version.id);
            record.is_none_or(|record| record.accepted.time >= branch.at + BRANCH_LIFETIME)
        });
        !is_back && !has_newer_write
    }

    /// Returns `None` if the newest version of the focused key at a replica is committed or hidden.
    pub fn commit_state(&self, node: NodeId) -> Option<CommitState> {
        let key = self.focus.key;
        if self.committed_state(node, key).is_some() {
            return Some(CommitState::LastCommitted);
        }
        let log = self.run.simulation().log_view(node)?;
        let committed = log.committed?;
        let held = self.held(node, key)?;
        let mut later = log.entries.iter().filter(|entry| entry.number > committed);
        later
            .any(|entry| held.contains_id(entry.version.id))
            .then_some(CommitState::Uncommitted)
    }

    /// Returns the replica from which `node` gets its writes, if it follows one.
    pub fn upstream(&self, node: NodeId) -> Option<NodeId> {
        let replica = self.view.replica(node);
        if let Some(server) = &replica.sql {
            return server.follows;
        }
        if let Some(member) = &replica.member {
            return member.source;
        }
        replica.role?;
        let chain = self.run.simulation().chain();
        let pair = chain.windows(2).find(|pair| pair[1] == node)?;
        Some(pair[0])
    }

    /// Returns a primary, and what the Sentinel beside `node` believes of it. After a failover, its
    /// opinion of the old primary tells more than that of the new one.
    pub fn sentinel_belief(&self, node: NodeId) -> Option<(NodeId, Belief)> {
        let simulation = self.run.simulation();
        let monitor = simulation.monitor_view(node)?;
        let is_primary = |node: &NodeId| {
            let member = self.view.replica(*node).member.as_ref();
            member.is_some_and(|member| member.role == MemberRole::Primary)
        };
        let suspect = if monitor.believes_down.contains(&monitor.primary) {
            Some(monitor.primary)
        } else if simulation.promoted_after(monitor.primary).is_some() {
            None
        } else {
            monitor.believes_down.iter().copied().find(is_primary)
        };
        Some(match suspect {
            Some(suspect) => (suspect, Belief::Down),
            None if simulation.primaries().count() > 1 => (monitor.primary, Belief::Leads),
            None => (monitor.primary, Belief::Up),
        })
    }

    /// Returns Patroni's leader lock, unless it is free.
    pub fn leader_lock(&self) -> Option<LeaderLock> {
        self.run.simulation().leader_lock()
    }

    /// Returns the primaries of a split brain. A question hides them.
    pub fn split_brain_primaries(&self) -> Vec<NodeId> {
        if self.script.has_question() {
            return Vec::new();
        }
        self.view.split_brain_primaries()
    }

    /// Returns the recent promotions, the oldest first.
    pub fn promotions(&self) -> impl Iterator<Item = Promotion> {
        promotions(&self.run)
    }
}
