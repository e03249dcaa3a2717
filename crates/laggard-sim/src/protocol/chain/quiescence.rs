//! A chain seen from outside: its order, and the data that a message would bring a replica.

use crate::{
    base::{KeyId, NodeId},
    data::KeyState,
    sim::Simulation,
};

use super::{ChainMessage, ChainMessageBody};

/// True if `to` would store data from this message, or if the message asks for a write.
pub(crate) fn brings_new_data(
    run: &Simulation,
    (_, to): (NodeId, NodeId),
    message: &ChainMessage,
    _: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    matches!(&message.body, ChainMessageBody::Forward(request) if !request.is_read())
        || run.master.configuration() == message.configuration
            && message.versions().any(|version| !run.reflects(to, version))
}

impl Simulation {
    /// The replicas in the chain, from head to tail; meaningless under another protocol.
    pub fn chain(&self) -> &[NodeId] {
        self.master.order()
    }
}
