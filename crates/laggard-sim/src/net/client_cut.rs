//! The messages between a client and a replica, and the cuts that drop only those.

use serde::{Deserialize, Serialize};

use crate::base::{ClientId, NodeId};

/// One of the two messages of an attempt.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ClientMessage {
    /// From the client to the replica. If it is lost, the attempt does not happen.
    Request,
    /// From the replica to the client. If it is lost, the attempt has happened all the same.
    Answer,
}

impl ClientMessage {
    /// Returns `request` or `answer`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Request => "request",
            Self::Answer => "answer",
        }
    }
}

/// The connection of one operation to its replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClientRoute {
    /// The client.
    pub client: ClientId,
    /// The replica beside which the client is, or `None` if it has no home.
    pub place: Option<NodeId>,
    /// The replica that it asks.
    pub node: NodeId,
}

/// A cut that leaves all replicas connected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ClientCut {
    /// These clients reach no replica.
    Isolate(Vec<ClientId>),
    /// The link between a client and a replica.
    Link {
        /// The client.
        client: ClientId,
        /// The replica.
        node: NodeId,
        /// The message that the link drops, or `None` if it drops both.
        only: Option<ClientMessage>,
    },
}

impl ClientCut {
    /// Returns the clients that this cut names.
    pub fn clients(&self) -> &[ClientId] {
        match self {
            Self::Isolate(clients) => clients,
            Self::Link { client, .. } => std::slice::from_ref(client),
        }
    }

    pub(super) fn blocks(&self, route: ClientRoute, message: ClientMessage) -> bool {
        match self {
            Self::Isolate(clients) => clients.contains(&route.client),
            Self::Link { client, node, only } => {
                (*client, *node) == (route.client, route.node)
                    && only.is_none_or(|only| only == message)
            }
        }
    }
}
