//! Finds replicas, keys and clients by their names.

use laggard_sim::{ClientId, KeyId, NodeId, Simulation};

/// The name of a replica, a key or a client. An id that a test has computed can stand for a name.
pub trait Name<Id>: Copy {
    /// Returns the id, and panics if the simulation has no such name.
    fn id_in(self, simulation: &Simulation) -> Id;
}

impl Name<NodeId> for &str {
    fn id_in(self, simulation: &Simulation) -> NodeId {
        let id = simulation.names().node_named(self);
        id.unwrap_or_else(|| panic!("no replica is called `{self}`"))
    }
}

impl Name<KeyId> for &str {
    fn id_in(self, simulation: &Simulation) -> KeyId {
        let mut names = simulation.keys().iter();
        let id = names.position(|name| &**name == self).map(KeyId::at);
        id.unwrap_or_else(|| panic!("no key is called `{self}`"))
    }
}

impl Name<ClientId> for &str {
    fn id_in(self, simulation: &Simulation) -> ClientId {
        let id = simulation.client_named(self);
        id.unwrap_or_else(|| panic!("no client is called `{self}`"))
    }
}

impl Name<Self> for NodeId {
    fn id_in(self, _: &Simulation) -> Self {
        self
    }
}

impl Name<Self> for KeyId {
    fn id_in(self, _: &Simulation) -> Self {
        self
    }
}
