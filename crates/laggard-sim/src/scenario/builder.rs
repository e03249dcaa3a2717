//! Builds a scenario in code.

use std::sync::Arc;

use super::Scenario;
use crate::{
    action::ClientSpec,
    base::{ClientId, KeyId, NodeId},
};

/// Collects the replicas, clients and keys of a [`Scenario`], and hands out their ids.
///
/// Everything else starts as in [`Scenario::with_replicas`]. To change it, assign to the fields of
/// the built scenario, such as `scenario.settings.write_level`.
#[derive(Debug, Clone, Default)]
pub struct ScenarioBuilder {
    replicas: Vec<Arc<str>>,
    clients: Vec<ClientSpec>,
    keys: Vec<Arc<str>>,
}

impl ScenarioBuilder {
    /// Adds a replica, which holds every key.
    pub fn replica(&mut self, name: &str) -> NodeId {
        self.replicas.push(name.into());
        NodeId::at(self.replicas.len() - 1)
    }

    /// Adds a client that sends its operations to `replica`.
    pub fn client(&mut self, name: &str, replica: NodeId) -> ClientId {
        self.clients.push(ClientSpec::new(name, replica));
        ClientId::at(self.clients.len() - 1)
    }

    /// Adds a key without an initial value.
    pub fn key(&mut self, name: &str) -> KeyId {
        self.keys.push(name.into());
        KeyId::at(self.keys.len() - 1)
    }

    /// Returns the scenario. It gets the default client or key if none was added.
    ///
    /// # Panics
    /// Panics if no replica was added.
    pub fn build(self) -> Scenario {
        assert!(!self.replicas.is_empty(), "a scenario needs a replica");
        let mut scenario = Scenario::with_replicas(self.replicas.len());
        for (replica, name) in scenario.replicas.iter_mut().zip(self.replicas) {
            replica.name = name;
        }
        if !self.clients.is_empty() {
            scenario.clients = self.clients;
        }
        if !self.keys.is_empty() {
            scenario.keys = self.keys;
        }
        scenario
    }
}
