//! Determines how far replicas are behind on a key.
//!
//! Two replicas that hold concurrent writes are in conflict, and neither is fresh or stale. The
//! conflict ends once a replica has received both writes. From then on, every replica without the
//! winner is stale.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{ForecastResult, Staleness, StalenessForecast, run_history::RunOperation},
};
use laggard_sim::{KeyId, NodeId, WriteId, action::ClusterSettings, net::Network};

/// How the value of a replica compares with the acknowledged writes.
#[derive(Debug, Clone, Copy)]
pub enum ReplicaFreshness<'a> {
    /// The replica has every acknowledged write.
    Fresh,
    /// The replica lacks an acknowledged write.
    Stale(&'a Staleness),
    /// The replica and another one hold concurrent writes.
    InConflict,
    /// The replica has every acknowledged write, but differs from its primary without an error.
    Differs,
    /// The class is being asked to predict the value of this replica, so the screen does not show
    /// the value.
    Hidden,
}

/// Returns how far each replica is behind on `key`.
pub(crate) fn staleness(timeline: &Timeline, key: KeyId) -> Vec<Option<Staleness>> {
    let simulation = timeline.simulation();
    let ledger = timeline.ledger();
    let mut behind = vec![None; simulation.replicas().len()];
    for node in simulation.owners(key) {
        behind[node.index()] = ledger.staleness(key, simulation.held(node, key), simulation);
    }
    behind
}

/// Returns the writes that a replica accepted although their clients received an error.
pub(crate) fn unconfirmed_writes(timeline: &Timeline, key: KeyId) -> Vec<WriteId> {
    let failed = |operation: &&RunOperation| {
        operation.key == key
            && operation
                .answer
                .as_ref()
                .is_some_and(|answer| !answer.is_ok())
    };
    timeline
        .history()
        .operations
        .iter()
        .filter(failed)
        .filter_map(RunOperation::write)
        .collect()
}

/// Keeps the last forecast until one of its inputs changes.
#[derive(Debug, Default)]
pub(crate) struct ForecastCache(Option<CachedForecast>);

#[derive(Debug)]
struct CachedForecast {
    settings: ClusterSettings,
    network: Network,
    key: KeyId,
    owners: Vec<NodeId>,
    forecast: Arc<ForecastResult>,
}

impl ForecastCache {
    pub(crate) fn get_or_compute(
        &mut self,
        timeline: &Timeline,
        key: KeyId,
    ) -> Arc<ForecastResult> {
        let simulation = timeline.simulation();
        let settings = simulation.settings();
        let network = simulation.network();
        self.0.take_if(|cached| {
            cached.key != key
                || !simulation.owners(key).eq(cached.owners.iter().copied())
                || cached.settings != *settings
                || !cached.network.has_same_delays(network)
        });
        let cached = self.0.get_or_insert_with(|| CachedForecast {
            settings: settings.clone(),
            network: network.clone(),
            key,
            owners: simulation.owners(key).collect(),
            forecast: Arc::new(StalenessForecast::of(simulation, key, timeline.seed())),
        });
        Arc::clone(&cached.forecast)
    }
}
