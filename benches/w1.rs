//! Workload W1: 1,000 Poisson writes a second to random coordinators, 100 keys, last-write-wins, exponential delays.

use std::sync::Arc;

use laggard_sim::{
    KeyId, Probability, SimDuration,
    net::{LatencyDistribution, LinkProfile, Network},
    scenario::{Scenario, WorkloadSpec},
};

pub(crate) const KEYS: usize = 100;

/// Each operation is one step, and each message is one. W2 has ten operations for each write.
pub(crate) fn steps_for(messages: u64, scenario: &Scenario) -> u64 {
    let has_reads = scenario
        .workload
        .as_ref()
        .is_some_and(|workload| workload.reads != Probability::NEVER);
    messages
        + messages / (2 * (scenario.replicas.len() as u64 - 1)) * if has_reads { 10 } else { 1 }
}

pub(crate) fn w1(replicas: usize, mean: SimDuration) -> Arc<Scenario> {
    let mut scenario = Scenario::with_replicas(replicas);
    scenario.keys = (0..KEYS).map(|i| format!("k{i}").into()).collect();
    scenario.network = Network::new(
        replicas,
        LinkProfile::plain(LatencyDistribution::Exponential { mean }),
    );
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: SimDuration::millis(1),
        reads: Probability::NEVER,
        keys: (0..).take(KEYS).map(KeyId).collect(),
        skew: 0.0,
        stop_at: None,
    });
    Arc::new(scenario)
}
