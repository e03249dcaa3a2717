//! A client as a preset or a `join` describes it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::base::{NodeId, SimDuration};

use super::{ClientPolicy, ConsistencyLevel};

/// The name and the initial settings of a client.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientSpec {
    /// The client's name. No other client, replica or zone may have it.
    pub name: Arc<str>,
    /// The client's own replica, which coordinates its operations.
    pub node: NodeId,
    /// True if the client is beside `node` in the network, so that a partition which separates
    /// `node` from a replica also separates the client from it. A client without a home reaches
    /// every side.
    #[serde(default)]
    pub has_home: bool,
    /// The level of its writes, or `None` for the cluster's level.
    pub write_level: Option<ConsistencyLevel>,
    /// The level of its reads, or `None` for the cluster's level.
    pub read_level: Option<ConsistencyLevel>,
    /// How long it waits for an answer, or `None` for the cluster's timeout.
    pub timeout: Option<SimDuration>,
    /// Its session guarantees and its route.
    pub policy: ClientPolicy,
}

impl ClientSpec {
    /// Returns a client at the replica `at` that uses the cluster's settings.
    pub fn new(name: &str, at: NodeId) -> Self {
        Self {
            name: name.into(),
            node: at,
            has_home: true,
            ..Self::default()
        }
    }

    /// Returns a client that talks to the first replica, and reaches every side of a partition.
    pub fn without_home(name: &str) -> Self {
        Self {
            name: name.into(),
            ..Self::default()
        }
    }
}
