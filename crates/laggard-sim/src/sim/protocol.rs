//! The question about a message that only its protocol can answer: does it bring new data?

use super::{NetworkMessage, Simulation};
use crate::{
    base::{KeyId, NodeId},
    data::KeyState,
    protocol::{ProtocolMessage, table::each_protocol},
};

macro_rules! new_data_checks {
    ($($protocol:ident $folder:ident { $($_rest:tt)* })*) => {
        impl Simulation {
            /// True if `message` brings new data when it arrives. `learns` tells whether a state is new to a
            /// replica.
            pub(crate) fn brings_new_data(
                &self,
                message: &NetworkMessage,
                learns: impl Fn(NodeId, KeyId, &KeyState) -> bool,
            ) -> bool {
                let ends = (message.from, message.to);
                match &message.body {
                    $(ProtocolMessage::$protocol(contents) => crate::protocol::$folder::quiescence::brings_new_data(self, ends, contents, learns),)*
                    ProtocolMessage::Heartbeat(_) => false,
                }
            }
        }
    };
}

each_protocol!(new_data_checks);
