//! The labels for the phases of a score, which name the consistency levels.

use laggard_sim::action::{ClusterSettings, Protocol};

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
            // The count includes the primary itself.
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
