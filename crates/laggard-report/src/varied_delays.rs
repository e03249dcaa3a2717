//! Fixed delays give the same order of messages under every seed, so they can hide a race.

use laggard_sim::{SimDuration, net::LatencyDistribution, scenario::Scenario};

/// Returns a change for `--set` that draws the network's latency at random, around its shortest
/// fixed delay. Returns `None` if no link has a fixed delay.
pub(super) fn varied_delays(scenario: &Scenario) -> Option<String> {
    const LEAST_MEAN: SimDuration = SimDuration::millis(1);
    if scenario.replicas.len() < 2 {
        return None;
    }
    let profiles = scenario.network.profiles();
    let fixed = profiles.iter().filter_map(|profile| match profile.delay {
        LatencyDistribution::Fixed(delay) => Some(delay),
        _ => None,
    });
    let mean = fixed.min()?.max(LEAST_MEAN);
    Some(format!("network.latency={{exponential: {{mean: {mean}}}}}"))
}
