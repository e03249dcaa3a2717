//! The words for traffic, and for the phases of a score.

use laggard_explain::sentences::short_duration;
use laggard_sim::{
    SimDuration,
    action::{ClusterSettings, Protocol, TrafficLevel},
};
use laggard_support::text::pluralize;

/// Returns the rates of a level of traffic, as a clause.
pub(crate) fn traffic_meaning(level: TrafficLevel) -> String {
    let Some(pace) = level.pace() else {
        return "with traffic, clients read and write by themselves".to_owned();
    };
    format!(
        "clients make {} a second, with a write about every {}",
        pluralize(SimDuration::secs(1).whole(pace.interval), "operation"),
        short_duration(pace.write_interval)
    )
}

/// Returns the consistency levels of a cluster in a word or two, such as `QUORUM` or `W=ALL R=ONE`.
/// For a primary, it says what a write waits for. Returns `None` if the protocol has no such choice.
pub fn level_label(settings: &ClusterSettings) -> Option<String> {
    let write = settings.write_level;
    let read = settings.read_level;
    if read.freshness().is_some() {
        return Some(read.to_string());
    }
    match &settings.protocol {
        Protocol::Leaderless(_) if write == read => Some(write.to_string()),
        Protocol::Leaderless(_) => Some(format!("W={write} R={read}")),
        Protocol::Sql(policy) => Some(followers_label(policy.synchronous_standbys())),
        Protocol::Primary(policy) if policy.regions.is_none() => {
            let followers = settings.block_for(write, None).count.saturating_sub(1);
            Some(followers_label(followers))
        }
        Protocol::Primary(_) | Protocol::Chain(_) | Protocol::Program(_) => None,
    }
}

fn followers_label(awaited: u16) -> String {
    match awaited {
        0 => "async".to_owned(),
        count => format!("sync to {count}"),
    }
}
