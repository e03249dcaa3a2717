//! The faults that stand at the playhead.

use laggard_run::check::WriteRecord;
use laggard_sim::{
    NodeId, NodeStatus, SharedSort, action::Membership, net::PartitionShape,
    protocol::sql::ProcessState, scenario::DatabaseSystem,
};

use super::{MaskedSnapshot, freshness::ReplicaFreshness, highlight::Highlight};

impl MaskedSnapshot {
    /// Returns true if a replica has left the cluster and does not run. The screen leaves it out.
    pub fn is_gone(&self, node: NodeId) -> bool {
        crate::sides::is_gone(&self.view, node)
    }

    /// Returns the replicas that are not [gone](Self::is_gone), sorted by id.
    pub fn present_replicas(&self) -> Vec<NodeId> {
        let nodes = self.node_ids();
        nodes.filter(|node| !self.is_gone(*node)).collect()
    }

    /// Returns true if a new replica answers no reads because it is still copying the data. A Redis
    /// replica answers from the start.
    pub fn waits_for_copy(&self, node: NodeId) -> bool {
        self.view.replica(node).membership == Membership::Joining
            && self.scenario.system != Some(DatabaseSystem::Redis)
    }

    /// Returns the acknowledged write of the focused key that `node` holds and a later primary lacks.
    /// The replica will discard it when it follows that primary. A question hides it.
    pub fn write_at_risk(&self, node: NodeId) -> Option<&WriteRecord> {
        let simulation = self.run.simulation();
        let primary = simulation.log_view(node)?.diverged_from?.primary;
        let held = simulation.held(node, self.focus.key);
        let record = self.run.ledger().find(held.newest()?)?;
        let is_missing = match self.freshness(primary) {
            ReplicaFreshness::Stale(stale) => stale.missing.contains(&record.version.id),
            ReplicaFreshness::InConflict => record.acknowledged_at().is_some(),
            ReplicaFreshness::Fresh | ReplicaFreshness::Differs | ReplicaFreshness::Hidden => false,
        };
        is_missing.then_some(record)
    }

    /// Returns the items of the list that a partition of this shape makes while it stands.
    pub fn faults_of(&self, shape: &PartitionShape) -> Vec<Highlight> {
        match *shape {
            PartitionShape::Link(one, other)
            | PartitionShape::OneWay {
                from: one,
                to: other,
            } => {
                let is_seen = !self.is_gone(one) && !self.is_gone(other);
                Vec::from_iter(is_seen.then_some(Highlight::Cut([one.min(other), one.max(other)])))
            }
            PartitionShape::Clients(ref cut) => {
                let clients = cut.clients().iter();
                clients.map(|id| Highlight::ClientCut(*id)).collect()
            }
            PartitionShape::Groups(_)
            | PartitionShape::GroupsWithClients { .. }
            | PartitionShape::Isolate(_) => {
                let nodes = self.present_replicas();
                let divides = nodes.iter().any(|node| shape.blocks(nodes[0], *node));
                Vec::from_iter(divides.then_some(Highlight::Partition))
            }
        }
    }

    /// Returns the faults that stand, in the order of [`Highlight`].
    pub(crate) fn standing_faults(&self) -> Vec<Highlight> {
        let view = &self.view;
        let shapes = view.partitions.iter().map(|partition| &partition.shape);
        let mut faults: Vec<_> = shapes.flat_map(|shape| self.faults_of(shape)).collect();
        // A client that has left is cut off from nothing, and one may be alone on its side of a wall.
        faults.retain(|fault| !matches!(fault, Highlight::ClientCut(_)));
        if !view.partitions.is_empty() {
            let clients = view.active_clients().map(|(client, _)| client);
            let cut_off = clients.filter(|client| view.cuts_of_client(*client).next().is_some());
            faults.extend(cut_off.map(Highlight::ClientCut));
        }
        let outages = self.node_ids().filter(|node| self.is_out_of_service(*node));
        faults.extend(outages.map(Highlight::Outage));
        if self.has_cache() {
            let down = self.drawn_caches().filter(|it| view.is_cache_down(*it));
            faults.extend(down.map(Highlight::CacheOutage));
        }
        faults.shared_sort_by_key(|fault| *fault);
        faults.dedup();
        faults
    }

    fn is_out_of_service(&self, node: NodeId) -> bool {
        let replica = self.view.replica(node);
        if replica.status != NodeStatus::Up {
            return !self.is_gone(node);
        }
        // The database of a new SQL server starts only when it has its copy. That is no fault.
        let process = replica.sql.as_ref().map(|sql| sql.process);
        matches!(process, Some(ProcessState::Stopped | ProcessState::Killed))
            && !self.waits_for_copy(node)
    }
}
