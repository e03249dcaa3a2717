//! The part of a snapshot that is about one key.

use std::{
    cmp::Reverse,
    sync::{Arc, OnceLock},
};

use laggard_explain::{diagnosis::DeliveryPreviews, find_conflicts, preview_deliveries};
use laggard_run::{Timeline, check::Staleness};
use laggard_sim::{KeyId, LazyValue, NodeId, SharedSort, WriteId, data::KeyState};

use super::{
    availability::ProbedSide,
    freshness::{staleness, unconfirmed_writes},
    on_demand::on_demand,
};

/// The focused key, and the answers that depend on it.
#[derive(Debug, Clone)]
pub struct FocusView {
    /// The key that the answers are about. It is the one that the script named last, unless
    /// [`MaskedSnapshot::with_focus`](super::MaskedSnapshot::with_focus) has chosen another.
    pub key: KeyId,
    /// Increases whenever the script or a new preset names a key, which the screen then switches
    /// to.
    pub changes: u64,
    /// How far the replicas agree on the focused key.
    pub convergence: LazyValue<ConvergenceStatus>,
    /// The effects of the next messages if they arrived now.
    pub delivery_previews: LazyValue<DeliveryPreviews>,
    /// See [`MaskedSnapshot::side_availability`](super::MaskedSnapshot::side_availability).
    pub(crate) probed_sides: Arc<OnceLock<Vec<ProbedSide>>>,
}

/// How far the replicas of the focused key agree.
#[derive(Debug, Clone)]
pub struct ConvergenceStatus {
    /// The distinct states and the replicas that hold each, with the most common state first.
    pub groups: Vec<(KeyState, Vec<NodeId>)>,
    /// The number of replicas that hold the key.
    pub copies: usize,
    /// How far each replica is behind, or `None` for one that is not stale.
    pub staleness: Vec<Option<Staleness>>,
    /// For each replica, whether another replica holds a concurrent write.
    pub(super) conflicts: Vec<bool>,
    /// The writes that a replica accepted although their clients received an error.
    pub unconfirmed: Vec<WriteId>,
}

impl FocusView {
    pub(super) fn of(run: &Arc<Timeline>, key: KeyId) -> Self {
        Self {
            key,
            changes: 0,
            convergence: on_demand(run, move |run| ConvergenceStatus::of(run, key)),
            delivery_previews: on_demand(run, move |run| preview_deliveries(run, key)),
            probed_sides: Arc::default(),
        }
    }
}

impl ConvergenceStatus {
    fn of(timeline: &Timeline, focus: KeyId) -> Self {
        let simulation = timeline.simulation();
        let staleness = staleness(timeline, focus);
        let conflicts: Vec<bool> = find_conflicts(timeline, focus)
            .iter()
            .map(Option::is_some)
            .collect();

        let mut owners: Vec<NodeId> = simulation.owners(focus).collect();
        owners.sort();
        let mut groups: Vec<(KeyState, Vec<NodeId>)> = Vec::new();
        for node in &owners {
            let held = simulation.held(*node, focus);
            match groups.iter_mut().find(|(state, _)| state == held) {
                Some((_, nodes)) => nodes.push(*node),
                None => groups.push((held.clone(), vec![*node])),
            }
        }
        groups.shared_sort_by_key(|(_, nodes)| Reverse(nodes.len()));

        let unconfirmed = unconfirmed_writes(timeline, focus);
        Self {
            copies: owners.len(),
            groups,
            staleness,
            conflicts,
            unconfirmed,
        }
    }

    /// Returns true if all replicas of the key hold the same state.
    pub fn converged(&self) -> bool {
        self.groups.len() <= 1
    }

    /// Returns `CONVERGED` or `DIVERGED`.
    pub fn word(&self) -> &'static str {
        if self.converged() {
            "CONVERGED"
        } else {
            "DIVERGED"
        }
    }

    /// Returns true if the replica lacks an acknowledged write of the focused key, even while a
    /// question hides that.
    pub fn is_stale(&self, node: NodeId) -> bool {
        self.staleness
            .get(node.index())
            .is_some_and(Option::is_some)
    }
}
