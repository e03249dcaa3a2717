//! The workload W1 as a scenario, and the number of steps that its messages take.

use std::{sync::Arc, time::Duration};

use laggard_sim::{Probability, SimDuration, scenario::Scenario};

pub(crate) const KEYS: usize = laggard_testkit::W1_KEYS;

/// Returns W1 on this many replicas, with exponential delays of the given mean.
pub(crate) fn w1(replicas: usize, mean: SimDuration) -> Arc<Scenario> {
    let text = laggard_testkit::w1_preset(replicas, Duration::from_nanos(mean.0));
    Arc::new(laggard_testkit::scenario(&text))
}

/// Returns the number of steps in which W1 or W2 delivers this many messages.
///
/// Each message is one step, and so is each operation. W2 has nine reads for each write.
pub(crate) fn steps_for(messages: u64, scenario: &Scenario) -> u64 {
    let has_reads = scenario
        .workload
        .as_ref()
        .is_some_and(|workload| workload.reads != Probability::NEVER);
    let operations_per_write = if has_reads { 10 } else { 1 };
    let messages_per_write = 2 * (scenario.replicas.len() as u64 - 1);
    messages + messages / messages_per_write * operations_per_write
}
