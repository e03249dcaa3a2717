//! The names of replicas, clients, keys and writes, for display.

use std::{fmt, sync::Arc};

use laggard_support::text::capitalize;

use super::phrase::{Phrase, WriteName};
use crate::{
    base::{ActorId, CacheId, ChunkedList, ClientId, KeyId, NodeId},
    data::{Value, Verb, Version, VersionName},
    protocol::{ActorIds, actor_name},
    scenario::{DEFAULT_CLIENT, ReplicaSpec, Scenario},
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
    pub fn actor(&self, actor: ActorId) -> String {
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

    /// Returns a client for the middle of a sentence: `Ann`, or `you`.
    pub fn person(&self, client: ClientId) -> String {
        match self.client(client) {
            DEFAULT_CLIENT => DEFAULT_CLIENT.to_owned(),
            name => client_name(name),
        }
    }

    /// Returns a replica for the middle of a sentence. See [`in_prose`].
    pub fn replica(&self, node: NodeId) -> String {
        in_prose(self.node(node))
    }

    /// Returns the name of a cache, or `None` if it is the only one.
    pub fn cache_name(&self, cache: CacheId) -> Option<&str> {
        self.scenario
            .cache_names
            .get(cache.index())
            .map(|name| &**name)
    }

    /// Returns `the cache` or `cache web1`, for the middle of a sentence.
    pub fn cache(&self, cache: CacheId) -> String {
        match self.cache_name(cache) {
            Some(name) => format!("cache {name}"),
            None => "the cache".to_owned(),
        }
    }

    /// Returns the word that stands before the name of `node` at the start of a sentence.
    pub fn title(&self, node: NodeId) -> &'static str {
        if self.scenario.settings.is_index(node) {
            "Index"
        } else {
            "Replica"
        }
    }

    /// Returns a write as every sentence names it: `cart = "jam" (v2)` or `the deletion of cart
    /// (v3)`. The state of a counter or a set combines many writes, so it has no number.
    pub fn write(&self, version: &Version) -> Phrase {
        if version.is_expired() {
            let key = self.key(version.key);
            format!("the expiry of {key} (v{})", version.number).into()
        } else if version.is_reading() {
            self.unnumbered_write(version.key, &version.value).into()
        } else {
            self.numbered_write(version.name(), &version.value)
        }
    }

    /// Works like [`Self::write`], for a write of which only the name and the value are known.
    pub fn numbered_write(&self, name: VersionName, value: &Value) -> Phrase {
        let words = self.write_name(name.key, value);
        Phrase::write(words, Some(name.key), value, format!("v{}", name.number))
    }

    /// Works like [`Self::write`], but leaves out the number of the version.
    pub fn unnumbered_write(&self, key: KeyId, value: &Value) -> String {
        self.write_name(key, value).to_string()
    }

    fn write_name(&self, key: KeyId, value: &Value) -> WriteName {
        let key = self.key(key);
        let noun = Verb::for_writing(value).noun;
        match value {
            Value::Tombstone => WriteName::Noun(format!("the {noun} of {key}")),
            Value::Update(update) => {
                WriteName::Noun(format!("the {noun} of {}", update.words().object(key)))
            }
            Value::Number(_) | Value::Text(_) | Value::Set(_) => WriteName::Assignment {
                key: key.to_owned(),
                literal: value.literal(),
            },
        }
    }
}

/// Returns a client's name for a sentence. A plain word such as `ann` gets a capital letter, and
/// any other name, such as `iPhone` or `api-1`, keeps its spelling.
pub fn client_name(name: &str) -> String {
    if name.chars().all(char::is_lowercase) {
        capitalize(name)
    } else {
        name.to_owned()
    }
}

/// Returns a replica's name for the middle of a sentence. A single letter becomes `replica a`,
/// because it could be mistaken for a word or a key.
pub fn in_prose(replica: &str) -> String {
    if replica.chars().count() == 1 {
        format!("replica {replica}")
    } else {
        replica.to_owned()
    }
}
