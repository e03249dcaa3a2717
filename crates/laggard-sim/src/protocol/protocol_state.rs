//! The state that a replica keeps for the protocol that runs.

use crate::{
    action::{ClusterSettings, Protocol},
    base::{NodeId, Seed},
};

use super::{replica_protocol::ReplicaProtocol, table::each_protocol};

macro_rules! protocol_state {
    ($($protocol:ident $folder:ident {
        policy: $($_policy:ident)+, message: $($_message:ident)+, replica: $replica:ident, $($_rest:tt)*
    })*) => {
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub(super) enum ProtocolState {
            $($protocol(Box<crate::protocol::$folder::replica::$replica>),)*
        }

        impl ProtocolState {
            /// Returns the state of `me` at the start of a run.
            pub(super) fn new(me: NodeId, settings: &ClusterSettings, seed: Seed) -> Self {
                match &settings.protocol {
                    $(Protocol::$protocol(policy) => {
                        Self::$protocol(Box::new(crate::protocol::$folder::replica::$replica::new(me, policy, seed)))
                    })*
                }
            }

            pub(super) fn as_protocol_mut(&mut self) -> &mut dyn ReplicaProtocol {
                match self {
                    $(Self::$protocol(replica) => &mut **replica,)*
                }
            }

            pub(super) fn as_protocol(&self) -> &dyn ReplicaProtocol {
                match self {
                    $(Self::$protocol(replica) => &**replica,)*
                }
            }
        }
    };
}

each_protocol!(protocol_state);
