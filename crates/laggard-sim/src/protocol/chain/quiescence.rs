//! Queries about a chain for the simulation: its order, and whether a message brings new data.

use crate::{
    base::{KeyId, NodeId},
    data::KeyState,
    sim::Simulation,
};

use super::{ChainMessage, ChainMessageBody};

/// Returns true if `to` would store data from this message, or if the message asks for a write.
pub(crate) fn brings_new_data(
    run: &Simulation,
    _from: NodeId,
    to: NodeId,
    message: &ChainMessage,
    _: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    if let ChainMessageBody::Forward(request) = &message.body {
        return !request.is_read();
    }
    run.master.configuration() == message.configuration
        && message.versions().any(|version| !run.reflects(to, version))
}

impl Simulation {
    /// Returns the replicas in the chain, from head to tail. The result has no meaning under
    /// another protocol.
    pub fn chain(&self) -> &[NodeId] {
        self.master.order()
    }
}
