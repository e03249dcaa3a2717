//! A client as a preset or a `join` describes it.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::base::{NodeId, SimDuration};

use super::{ClientPolicy, ConsistencyLevel};

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientSpec {
    /// Unique among all names of the run.
    pub name: Arc<str>,
    /// The replica that coordinates for it.
    pub node: NodeId,
    pub write_level: Option<ConsistencyLevel>,
    pub read_level: Option<ConsistencyLevel>,
    pub timeout: Option<SimDuration>,
    pub policy: ClientPolicy,
}

impl ClientSpec {
    /// A client without settings of its own.
    pub fn new(name: &str, at: NodeId) -> Self {
        Self {
            name: name.into(),
            node: at,
            ..Self::default()
        }
    }
}
