//! Determines how far replicas are behind on a key.
//!
//! Two replicas that hold concurrent writes are in conflict, and neither is fresh or stale. The
//! conflict ends once a replica has received both writes. From then on, every replica without the
//! winner is stale.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{
        ForecastResult, Ledger, Staleness, StalenessForecast, WriteRecord,
        run_history::RunOperation,
    },
};
use laggard_sim::{
    KeyId, NodeId, Simulation, WriteId,
    action::ClusterSettings,
    data::{CausalOrder, Version},
    net::Network,
};

/// How the value of a replica compares with the acknowledged writes.
#[derive(Debug, Clone, Copy)]
pub enum ReplicaFreshness<'a> {
    /// The replica has every acknowledged write.
    Fresh,
    /// The replica lacks an acknowledged write.
    Stale(&'a Staleness),
    /// The replica and another one hold concurrent writes.
    InConflict,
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
pub(crate) fn unconfirmed(timeline: &Timeline, key: KeyId) -> Vec<WriteId> {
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

/// A conflict in which a replica holds the write `here`, and another replica holds the concurrent
/// write `there`.
#[derive(Debug, Clone)]
pub(crate) struct VersionConflict {
    pub(crate) here: Arc<Version>,
    pub(crate) with: NodeId,
    pub(crate) there: Arc<Version>,
}

/// Returns each replica's conflict with another replica about `key`. Counters and sets are merged,
/// so they never conflict.
pub(crate) fn find_conflicts(timeline: &Timeline, key: KeyId) -> Vec<Option<VersionConflict>> {
    conflicts_in(timeline.simulation(), timeline.ledger(), key)
}

/// Like [`find_conflicts`], for a simulation without a timeline.
pub(crate) fn conflicts_in(
    simulation: &Simulation,
    ledger: &Ledger,
    key: KeyId,
) -> Vec<Option<VersionConflict>> {
    let mut conflicts = vec![None; simulation.replicas().len()];
    if simulation.settings().is_crdt(key) {
        return conflicts;
    }
    let conflict = |a: NodeId, b: NodeId| {
        let here = simulation.held(a, key);
        let there = simulation.held(b, key);
        // Siblings that both replicas hold are not a conflict between them.
        let own = here
            .all_versions()
            .iter()
            .filter(|version| !there.contains(version));
        let others: Vec<_> = there
            .all_versions()
            .iter()
            .filter(|version| !here.contains(version))
            .collect();
        let mut pairs = own.flat_map(|a| others.iter().map(move |b| (a, *b)));
        pairs.find(|(a, b)| are_in_conflict(ledger, a, b))
    };

    let owners: Vec<NodeId> = simulation.owners(key).collect();
    // A thousand replicas make half a million pairs, but usually hold only two or three distinct
    // states. Comparing one replica for each state is enough to tell whether there is any conflict.
    let mut states: Vec<NodeId> = Vec::new();
    for node in &owners {
        if !states
            .iter()
            .any(|other| simulation.held(*node, key) == simulation.held(*other, key))
        {
            states.push(*node);
        }
    }
    if !pairs(&states).any(|(a, b)| conflict(a, b).is_some()) {
        return conflicts;
    }

    for (a, b) in pairs(&owners) {
        if let Some((here, there)) = conflict(a, b) {
            let side = |here: &Arc<Version>, with, there: &Arc<Version>| {
                Some(VersionConflict {
                    here: Arc::clone(here),
                    with,
                    there: Arc::clone(there),
                })
            };
            conflicts[a.index()] = side(here, b, there);
            conflicts[b.index()] = side(there, a, here);
        }
    }
    conflicts
}

/// Returns every pair of two different nodes once.
fn pairs(nodes: &[NodeId]) -> impl Iterator<Item = (NodeId, NodeId)> {
    let before = |index| nodes[..index].iter().copied();
    nodes
        .iter()
        .enumerate()
        .flat_map(move |(index, node)| before(index).map(|other| (*node, other)))
}

/// Returns the latest write that was accepted before `version`, if the two conflict.
pub(crate) fn conflicting_write(timeline: &Timeline, version: &Version) -> Option<WriteId> {
    if timeline.simulation().settings().is_crdt(version.key) {
        return None;
    }
    let accepted = timeline.ledger().find(version.id)?.accepted;
    let is_resolved =
        |record: &WriteRecord| record.dropped_for.is_some_and(|(.., at)| at <= accepted);
    let earlier = timeline.ledger().records(version.key);
    let earlier = earlier.filter(|record| record.accepted < accepted && !is_resolved(record));
    let last = earlier.max_by_key(|record| record.accepted)?;
    (version.relation(&last.version) == CausalOrder::Concurrent).then_some(last.version.id)
}

fn are_in_conflict(ledger: &Ledger, a: &Version, b: &Version) -> bool {
    let lost_against = |version: &Version, winner: &Version| {
        let record = ledger.find(version.id);
        record
            .and_then(|record| record.dropped_for)
            .is_some_and(|(write, ..)| write == winner.id)
    };
    a.relation(b) == CausalOrder::Concurrent && !lost_against(a, b) && !lost_against(b, a)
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
    pub(crate) fn of(&mut self, timeline: &Timeline, key: KeyId) -> Arc<ForecastResult> {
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
