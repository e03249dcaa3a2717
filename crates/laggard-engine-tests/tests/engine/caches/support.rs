//! Presets with a cache, and the results of their reads.

use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{
    NodeId, OperationOutcome, cache::CacheStrategy, data::KeyState, scenario::Scenario,
};
use laggard_testkit::scenario;

/// Returns a shop on PostgreSQL whose standby `db2` is `lag` behind. `cache` holds the settings of
/// its cache, and `steps` is its script.
pub(super) fn shop(lag: &str, cache: &str, steps: &[&str]) -> Scenario {
    let steps: Vec<String> = steps.iter().map(|step| format!("{{{step}}}")).collect();
    scenario(&format!(
        "title: Shop
system: postgres
cluster: {{replicas: [db1, db2], replication: {{postgres: {{apply: {lag}}}}}}}
network: {{latency: 1ms}}
cache: {{latency: 1ms, {cache}}}
clients: [{{name: ann}}, {{name: ben}}, {{name: cat}}]
data: {{price: 10, stock: 5, size: 3}}
script: [{}]",
        steps.join(", ")
    ))
}

pub(super) fn with_strategy(mut scenario: Scenario, strategy: CacheStrategy) -> Scenario {
    let change = strategy.change(NodeId(1));
    scenario.settings.set_cache(Some(&change));
    scenario
}

pub(super) fn reads(run: &Timeline) -> Vec<&RunOperation> {
    let operations = run.history().operations.iter();
    operations
        .filter(|operation| operation.act.is_read())
        .collect()
}

pub(super) fn found(read: &RunOperation) -> &KeyState {
    match &read.answer {
        Some(OperationOutcome::Found(found)) => found,
        other => panic!("the read ended with {other:?}"),
    }
}

pub(super) const READ: &str = "read: {by: ben, key: price}";
pub(super) const WRITE: &str = "write: {by: ann, key: price, value: 12}";
pub(super) const SETTLE: &str = "pause: 20ms";
pub(super) const HOLD_FILL: &str = "cache: {do: hold, message: fill}";
pub(super) const DELIVER_FILL: &str = "cache: {do: deliver, message: fill}";
pub(super) const HOLD_INVALIDATION: &str = "cache: {do: hold, message: invalidation}";
pub(super) const EVICT: &str = "cache: {do: evict, key: price}";
