//! The names of replicas, clients, keys and writes, for display.

use std::{fmt, sync::Arc};

use crate::{
    Phrase,
    base::{ChunkedList, ClientId, KeyId, NodeId},
    data::{Version, VersionName},
    protocol::{ActorIds, actor_name},
    scenario::{ReplicaSpec, Scenario},
};

/// The text for a write whose version number the run no longer remembers.
pub const FORGOTTEN_VERSION: &str = "an old version";

type NameList = ChunkedList<Arc<str>, 64>;

/// The names in a run at one instant. An id that does not exist has the name `?`.
///
/// A clone is cheap and shares its lists, so a record can keep one and build its sentence later.
#[derive(Clone)]
pub struct DisplayNames {
    scenario: Arc<Scenario>,
    clients: Arc<NameList>,
    keys: Arc<NameList>,
    /// `None` until a replica is added.
    grown: Option<Arc<GrownCluster>>,
}

/// The replicas of a cluster to which some have been added.
struct GrownCluster {
    replicas: Vec<ReplicaSpec>,
    actors: ActorIds,
}

impl fmt::Debug for DisplayNames {
    /// Prints no contents, because they include the whole scenario.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Names")
    }
}

impl DisplayNames {
    pub(super) fn new(scenario: &Arc<Scenario>) -> Self {
        let clients = scenario.clients.iter();
        let clients = clients.map(|client| Arc::clone(&client.name));
        Self {
            scenario: Arc::clone(scenario),
            clients: Arc::new(clients.collect()),
            keys: Arc::new(scenario.keys.iter().cloned().collect()),
            grown: None,
        }
    }

    pub(super) fn add_client(&mut self, name: &Arc<str>) {
        Arc::make_mut(&mut self.clients).push(Arc::clone(name));
    }

    pub(super) fn add_key(&mut self, name: &Arc<str>) {
        Arc::make_mut(&mut self.keys).push(Arc::clone(name));
    }

    pub(super) fn add_replica(&mut self, replica: ReplicaSpec, actors: ActorIds) {
        let mut replicas = self.replicas().to_vec();
        replicas.push(replica);
        self.grown = Some(Arc::new(GrownCluster { replicas, actors }));
    }

    /// Returns every replica that has ever taken part, indexed by [`NodeId`]. The scenario has only
    /// those with which the run started.
    pub fn replicas(&self) -> &[ReplicaSpec] {
        match &self.grown {
            None => &self.scenario.replicas,
            Some(grown) => &grown.replicas,
        }
    }

    /// Returns the replica with this name, even if it has left.
    pub fn node_named(&self, name: &str) -> Option<NodeId> {
        self.replicas()
            .iter()
            .position(|replica| &*replica.name == name)
            .map(NodeId::at)
    }

    /// Returns the numbering of the actors in version vectors.
    pub fn actors(&self) -> ActorIds {
        match &self.grown {
            None => ActorIds::new(self.scenario.replicas.len()),
            Some(grown) => grown.actors,
        }
    }

    /// Returns the name of an actor in a version vector. For example, `ams#2` stands for the writes
    /// that the replica `ams` made on its second disk.
    pub fn actor(&self, actor: NodeId) -> String {
        let replica = self.actors().replica_of(actor);
        actor_name(self.node(replica.node), replica.epoch)
    }

    /// Returns the scenario of the run.
    pub fn scenario(&self) -> &Arc<Scenario> {
        &self.scenario
    }

    /// Returns the number of keys.
    pub fn key_count(&self) -> usize {
        self.keys.len()
    }

    /// Returns the name of a client.
    pub fn client(&self, client: ClientId) -> &str {
        self.clients.get(client.index()).map_or("?", |name| name)
    }

    /// Returns the name of a replica.
    pub fn node(&self, node: NodeId) -> &str {
        self.replicas()
            .get(node.index())
            .map_or("?", |replica| &replica.name)
    }

    /// Returns the names of several replicas.
    pub fn nodes(&self, nodes: &[NodeId]) -> Vec<&str> {
        nodes.iter().map(|node| self.node(*node)).collect()
    }

    /// Returns the name of a key.
    pub fn key(&self, key: KeyId) -> &str {
        self.keys.get(key.index()).map_or("?", |name| name)
    }

    /// Returns `v2`, or `cart:v2` if the run has several keys.
    pub fn version(&self, name: VersionName) -> String {
        if self.key_count() > 1 {
            format!("{}:v{}", self.key(name.key), name.number)
        } else {
            format!("v{}", name.number)
        }
    }

    /// Returns a write by its key, value and number: `cart=jam (v2)`.
    pub fn write(&self, version: &Version) -> Phrase {
        let key = self.key(version.key);
        let number = format!("v{}", version.number);
        if version.is_expired() {
            format!("{key}={} ({number})", version.value_text()).into()
        } else if version.value.is_tombstone() {
            format!("the deletion of {key} ({number})").into()
        } else {
            let value = &version.value;
            Phrase::write(
                format_args!("{key}={value}"),
                Some(version.key),
                value,
                number,
            )
        }
    }
}
