//! Says how a cluster gets a new leader.

use laggard_sim::action::{FailoverMode, PrimaryPolicy, Protocol, SqlPolicy};

/// Returns who promotes a follower and when, or `None` if every replica takes writes.
pub fn promotion_text(protocol: &Protocol) -> Option<String> {
    Some(match protocol {
        Protocol::Leaderless(_) | Protocol::Program(_) => return None,
        Protocol::Primary(policy) => primary_failover(policy),
        Protocol::Sql(policy) => sql_failover(policy),
        Protocol::Chain(policy) => format!(
            "master. after {} of silence a master drops a replica",
            policy.timeout
        ),
    })
}

fn primary_failover(policy: &PrimaryPolicy) -> String {
    match &policy.failover {
        FailoverMode::Manual => manual_failover("replica"),
        FailoverMode::Monitors(rules) => format!(
            "monitors. after {} of silence {} of {} monitors may promote a replica",
            rules.down_after,
            rules.required_votes(),
            rules.nodes.len()
        ),
        FailoverMode::Members { timeout } => format!(
            "election. after {timeout} without a {} the members elect one by majority",
            policy.leader_name()
        ),
    }
}

fn sql_failover(policy: &SqlPolicy) -> String {
    match policy.patroni {
        None => manual_failover(policy.follower_name()),
        Some(rules) => format!(
            "Patroni. a standby takes over when the primary's lock of {} expires",
            rules.ttl
        ),
    }
}

fn manual_failover(follower: &str) -> String {
    format!("by hand. only you can promote a {follower} (:promote)")
}
