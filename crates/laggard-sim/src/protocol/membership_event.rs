//! The events of a change of members.

use strum::IntoStaticStr;

/// What has happened to a replica that joins or leaves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum MembershipEvent {
    /// The replica was added, and will copy the data before it is a full member.
    BeganJoining,
    /// The replica had left and was added again. A copy will replace the data that it has kept.
    BeganRejoining,
    /// The replica was added without bootstrap. It owns its keys, and has none of their data.
    JoinedEmpty,
    /// An empty machine has taken the place of the replica, and will copy its keys.
    BeganReplacing,
    /// The replica runs, and will hand its keys over (Cassandra: `nodetool decommission`).
    BeganLeaving,
    /// The replica is down, and others will copy its keys (Cassandra: `nodetool removenode`).
    BeganRemoval,
    /// The wait before the copy is over.
    CopyBegan,
    /// The new replica has its copy, and is a full member.
    Joined,
    /// The replacement has its copy, and serves again.
    Replaced,
    /// The keys of the leaving replica belong to others now.
    HandedOver,
    /// The replica is no member any more, and its data is gone.
    Left,
    /// The replica is no member any more, but keeps its data and runs as a primary of its own
    /// (Redis: `REPLICAOF NO ONE`).
    Detached,
    /// The replacement went down before it had its copy.
    ReplacementFailed,
    /// The replica has deleted the keys that it no longer replicates.
    CleanedUp,
}

impl MembershipEvent {
    /// Returns the name in JSON.
    pub fn name(self) -> &'static str {
        self.into()
    }
}
