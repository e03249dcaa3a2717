//! The state that a replica keeps for the protocol that runs.

use std::sync::LazyLock;

use crate::{
    action::{ClusterSettings, Protocol},
    base::{NodeId, Seed},
};

use super::{
    leaderless::LeaderlessReplica, primary::ReplicaSetMember, replica_protocol::ReplicaProtocol,
    sql::SqlServer, table::each_protocol,
};

macro_rules! protocol_state {
    ($($protocol:ident $folder:ident {
        policy: $($_policy:ident)+, message: $($_message:ident)+, replica: $replica:ident, $($_rest:tt)*
    })*) => {
        #[derive(Debug, Clone)]
        pub(super) enum ProtocolState {
            $($protocol(Box<crate::protocol::$folder::replica::$replica>),)*
        }

        impl ProtocolState {
            /// The state of `me` at the start of a run.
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

impl ProtocolState {
    /// An idle replica under another protocol.
    #[inline]
    pub(super) fn leaderless(&self) -> &LeaderlessReplica {
        static IDLE: LazyLock<LeaderlessReplica> = LazyLock::new(LeaderlessReplica::default);
        if let Self::Leaderless(replica) = self { replica } else { &IDLE }
    }

    pub(super) fn sql(&self) -> Option<&SqlServer> {
        if let Self::Sql(server) = self { Some(server) } else { None }
    }

    pub(super) fn member(&self) -> Option<&ReplicaSetMember> {
        if let Self::Primary(member) = self { Some(member) } else { None }
    }
}
