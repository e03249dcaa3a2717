//! Finds the timers of real systems that end before an answer can arrive
//! (`docs/model.md#slow-links`). The timers that laggard has chosen follow the latency instead.

use std::cmp::Reverse;

use laggard_preset::protocol_section;
use laggard_sim::{
    KeyId, NodeId, SimDuration, Simulation,
    action::{FailoverMode, Protocol, SqlDialect},
};

use crate::sentences::short_duration;

/// A timer that is no longer than a round trip between two members.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ShortTimer {
    /// The setting, as `--set` takes it.
    pub setting: String,
    /// Its present value.
    pub limit: SimDuration,
    /// The two members that are furthest apart.
    pub between: [NodeId; 2],
    /// The time of a slow round trip between them.
    pub round_trip: SimDuration,
}

impl ShortTimer {
    /// Returns the timer that is too short for the present latencies, if there is one.
    pub fn find(simulation: &Simulation) -> Option<Self> {
        let protocol = &simulation.settings().protocol;
        let (key, limit) = answer_timeout(protocol)?;
        if simulation.network().slow_round_trip_bound() < limit {
            return None;
        }
        let members = || simulation.member_ids();
        let (round_trip, Reverse(between)) = members()
            .flat_map(|a| members().filter(move |b| a < *b).map(move |b| [a, b]))
            .map(|[a, b]| (simulation.network().slow_round_trip(a, b), Reverse([a, b])))
            .max()?;
        (limit <= round_trip).then(|| Self {
            setting: format!("{}.{key}", protocol_section(protocol)),
            limit,
            between,
            round_trip,
        })
    }

    /// Returns the sentence that names the timer.
    pub fn text(&self, simulation: &Simulation) -> String {
        let names = simulation.names();
        let [a, b] = self.between.map(|node| names.node(node));
        format!(
            "Too short: {} is {}, but a round trip between {a} and {b} can take {}.",
            self.setting,
            short_duration(self.limit),
            short_duration(self.round_trip)
        )
    }
}

/// Returns the typical time in which `coordinator` can collect answers from this many replicas of
/// `key`, itself included. Returns `None` if the key has fewer replicas.
pub fn shortest_round_trip(
    simulation: &Simulation,
    coordinator: NodeId,
    key: KeyId,
    answers: usize,
) -> Option<SimDuration> {
    let round_trip = |owner| round_trip_between(simulation, coordinator, owner);
    let mut round_trips: Vec<_> = simulation.owners(key).map(round_trip).collect();
    round_trips.sort();
    round_trips.get(answers.checked_sub(1)?).copied()
}

/// Returns the typical time of a message and its answer.
pub fn round_trip_between(simulation: &Simulation, one: NodeId, other: NodeId) -> SimDuration {
    if one == other {
        return SimDuration::ZERO;
    }
    let network = simulation.network();
    network.typical(one, other) + network.typical(other, one)
}

/// Returns the key and the value of the setting within which a member must get another's answer.
fn answer_timeout(protocol: &Protocol) -> Option<(&'static str, SimDuration)> {
    match protocol {
        Protocol::Primary(policy) if policy.regions.is_none() => match &policy.failover {
            FailoverMode::Manual => None,
            FailoverMode::Monitors(monitors) => Some(("failover.after", monitors.down_after)),
            FailoverMode::Members { timeout } => Some(("election.timeout", *timeout)),
        },
        Protocol::Sql(policy) => match policy.dialect {
            SqlDialect::Postgres => Some(("wal_sender_timeout", policy.postgres.sender_timeout?)),
            SqlDialect::Mariadb => Some(("slave_net_timeout", policy.receiver_timeout?)),
            SqlDialect::Mysql => Some(("replica_net_timeout", policy.receiver_timeout?)),
        },
        Protocol::Primary(_)
        | Protocol::Leaderless(_)
        | Protocol::Chain(_)
        | Protocol::Program(_) => None,
    }
}
