//! The replicas of a snapshot, by their ids.

use laggard_explain::sentences::{client_name, replicas_label};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationOutcome, WriteId,
    action::{SessionGuarantee, SessionMechanism},
};

use crate::snapshot::MaskedSnapshot;

impl MaskedSnapshot {
    /// Returns the number of a write among the versions of its key. The initial value is version 1.
    ///
    /// Code that has the version itself reads [`Version::number`](laggard_sim::data::Version::number).
    pub fn version_number(&self, write: WriteId) -> Option<u32> {
        let name = self
            .run
            .ledger()
            .version_name(write, self.run.simulation())?;
        Some(name.number)
    }

    /// Returns the name of a write, such as `v2`, or `cart:v2` if the run has several keys.
    pub fn version_text(&self, write: WriteId) -> String {
        self.run.ledger().version_text(write, self.run.simulation())
    }

    /// Returns the newest version of a key that a client's session token demands of a read.
    pub fn token_version(&self, client: ClientId, key: KeyId) -> Option<WriteId> {
        let view = self.view.clients.get(client.index())?;
        if view.policy.mechanism != SessionMechanism::Token {
            return None;
        }
        let has_guarantee = |guarantee| view.policy.guarantees.contains(&guarantee);
        let demands = |operation: &RunOperation, write: WriteId| match &operation.answer {
            Some(OperationOutcome::Found(found)) => {
                has_guarantee(SessionGuarantee::MonotonicReads) && found.contains_id(write)
            }
            _ => {
                has_guarantee(SessionGuarantee::ReadYourWrites) && operation.write() == Some(write)
            }
        };
        let is_demanded = |write: &WriteId| {
            let mut operations = self.operations.operations.iter().rev();
            operations.any(|operation| operation.client == client && demands(operation, *write))
        };
        let (_, writes) = view
            .required_versions
            .iter()
            .find(|(known, _)| *known == key)?;
        writes.iter().copied().filter(is_demanded).max()
    }

    /// Returns the name of a client as sentences write it: `Ann`.
    pub fn client_name(&self, client: ClientId) -> String {
        // The workload of a preset without clients shares this client with the user.
        if self.scenario.workload.is_some() && self.run.simulation().is_keyboard(client) {
            return "Client".to_owned();
        }
        let client = self.view.clients.get(client.index());
        client.map_or_else(String::new, |client| client_name(&client.name))
    }

    /// Returns the ids of all replicas.
    pub fn node_ids(&self) -> impl Iterator<Item = NodeId> + use<> {
        self.run.simulation().node_ids()
    }

    /// Returns true if a partition stops the messages from one replica to the other. With some
    /// protocols, a cut in the opposite direction does that too.
    pub fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        self.run.simulation().partitions().blocks(from, to)
    }

    /// Returns the ids of all keys.
    pub fn key_ids(&self) -> impl Iterator<Item = KeyId> + use<> {
        self.run.simulation().key_ids()
    }

    /// Returns true if `node` is a replica of the focused key.
    pub fn is_owner(&self, node: NodeId) -> bool {
        self.view.replica(node).owns[self.focus.key.index()]
    }

    /// Returns `oslo`, `oslo+lima` or `3 replicas`.
    pub fn replicas_label(&self, nodes: &[NodeId]) -> String {
        replicas_label(nodes, &self.view.names)
    }
}
