//! The rules of a protocol in words: its options, its failover and its clocks.

use laggard_sim::{
    action::{
        CoordinatorRule, FailoverMode, PrimaryAccess, PrimaryPolicy, Protocol, ProtocolOption,
        ReadPreference, ReadRepair, SemiSyncMode, SqlPolicy, SynchronousCommit,
    },
    data::ClockKind,
};

use super::settings::Setting;

/// Returns the setting that says how a cluster gets a new leader, or `None` if every replica takes writes.
pub fn failover_setting(protocol: &Protocol) -> Option<Setting> {
    let name_and_meaning = match protocol {
        Protocol::Leaderless(_) | Protocol::Program(_) => return None,
        Protocol::Primary(policy) => primary_failover(policy),
        Protocol::Sql(policy) => sql_failover(policy),
        Protocol::Chain(policy) => (
            "master",
            format!(
                "after {} of silence a master drops a replica",
                policy.timeout
            ),
        ),
    };
    Some(Setting::Rule(name_and_meaning))
}

/// Returns the setting that says how writes get their timestamps.
pub fn clock_setting(clocks: ClockKind) -> Setting {
    Setting::Rule(match clocks {
        ClockKind::Physical => (
            "physical",
            "a write gets its timestamp from its coordinator's clock, right or wrong".into(),
        ),
        ClockKind::Hlc => (
            "hybrid",
            "timestamps follow the clock, but never fall behind one received".into(),
        ),
        ClockKind::Lamport => (
            "Lamport",
            "timestamps count earlier events, and are not times of day".into(),
        ),
        ClockKind::BoundedHlc { max_drift } => (
            "hybrid",
            format!(
                "timestamps follow the clock and those received; a replica refuses those {max_drift} ahead of its own clock"
            ),
        ),
    })
}

/// Returns the effect of an option in one sentence.
pub fn option_meaning(option: ProtocolOption) -> &'static str {
    match option {
        ProtocolOption::ReadRepair(ReadRepair::Off) => {
            "a read does not repair replicas that are behind"
        }
        ProtocolOption::ReadRepair(ReadRepair::Async) => {
            "a read answers first, and then repairs the stale replicas that it asked"
        }
        ProtocolOption::ReadRepair(ReadRepair::Blocking) => {
            "a read answers only when enough replicas for its level hold its result"
        }
        ProtocolOption::CoordinatorRule(CoordinatorRule::Any) => {
            "every replica coordinates requests to it"
        }
        ProtocolOption::CoordinatorRule(CoordinatorRule::Replica) => {
            "a replica without a copy forwards the request to one that has it"
        }
        ProtocolOption::ReadPreference(ReadPreference::Primary) => {
            "only a replica that acts as the primary answers reads"
        }
        ProtocolOption::ReadPreference(ReadPreference::Any) => {
            "every member answers reads: a replica may be behind its primary"
        }
        ProtocolOption::PrimaryAccess(PrimaryAccess::ReadWrite) => {
            "the primary accepts reads and writes"
        }
        ProtocolOption::PrimaryAccess(PrimaryAccess::ReadOnly) => {
            "the primary refuses writes, and still answers reads"
        }
        ProtocolOption::SynchronousCommit(SynchronousCommit::Off) => {
            "a commit waits for no disk: a crash loses the last 0.3 s"
        }
        ProtocolOption::SynchronousCommit(SynchronousCommit::Local) => {
            "a commit waits for the primary's disk, and for no standby"
        }
        ProtocolOption::SynchronousCommit(SynchronousCommit::RemoteWrite) => {
            "a commit waits until the synchronous standbys, if any, have received it"
        }
        ProtocolOption::SynchronousCommit(SynchronousCommit::On) => {
            "a commit waits until the synchronous standbys, if any, have it on disk"
        }
        ProtocolOption::SynchronousCommit(SynchronousCommit::RemoteApply) => {
            "a commit waits until the synchronous standbys, if any, have applied it"
        }
        ProtocolOption::SemiSyncMode(SemiSyncMode::Off) => "a commit waits for no replica",
        ProtocolOption::SemiSyncMode(SemiSyncMode::AfterCommit) => {
            "a commit waits for one replica's receipt, and others see its row meanwhile"
        }
        ProtocolOption::SemiSyncMode(SemiSyncMode::AfterSync) => {
            "a commit waits for one replica's receipt, and hides its row meanwhile"
        }
    }
}

fn primary_failover(policy: &PrimaryPolicy) -> (&'static str, String) {
    match &policy.failover {
        FailoverMode::Manual => manual_failover("replica"),
        FailoverMode::Monitors(rules) => (
            "monitors",
            format!(
                "after {} of silence {} of {} monitors may promote a replica",
                rules.down_after,
                rules.required_votes(),
                rules.nodes.len()
            ),
        ),
        FailoverMode::Members { timeout } => (
            "election",
            format!(
                "after {timeout} without a {} the members elect one by majority",
                policy.leader_name()
            ),
        ),
    }
}

fn sql_failover(policy: &SqlPolicy) -> (&'static str, String) {
    match policy.patroni {
        None => manual_failover(policy.follower_name()),
        Some(rules) => (
            "Patroni",
            format!(
                "a standby takes over when the primary's lock of {} expires",
                rules.ttl
            ),
        ),
    }
}

fn manual_failover(follower: &str) -> (&'static str, String) {
    (
        "by hand",
        format!("only you can promote a {follower} (:promote)"),
    )
}
