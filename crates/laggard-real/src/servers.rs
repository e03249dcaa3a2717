//! The interface of real servers against which presets can be played.

use std::{io, time::Instant};

use laggard_sim::{
    KeyId, NodeId,
    action::{ClientOperation, Command, NodeFault},
};

use crate::record::{RecordedOutcome, ServerEvent, ServerRole};

/// A client's answer.
#[derive(Debug, Clone)]
pub struct ServerReply {
    pub outcome: RecordedOutcome,
    /// The value after an update.
    pub value: Option<String>,
    /// The value that a write replaced, if the server reports it.
    pub previous: Option<String>,
}

/// The reason why a step was not done.
#[derive(Debug)]
pub enum StepError {
    /// The real servers do not have this feature.
    Unsupported(&'static str),
    /// They have it, and it failed with this message.
    Failed(String),
}

impl From<io::Error> for StepError {
    fn from(error: io::Error) -> Self {
        Self::Failed(error.to_string().replace('\n', " "))
    }
}

pub trait RealCluster {
    /// The time at which all servers were ready.
    fn started_at(&self) -> Instant;

    /// Performs a client's operation; returns with the answer.
    fn prepare_request(
        &self,
        operation: &ClientOperation,
        at: NodeId,
    ) -> Result<Box<dyn FnOnce() -> ServerReply + Send>, StepError>;

    /// A server's own value of a key; `None` if it does not answer.
    fn local_value(&self, node: NodeId, key: KeyId) -> Option<String>;

    /// True if a server lost data when it died: it was killed before it had written them to disk.
    fn has_lost_data(&self, node: NodeId) -> bool;

    fn is_primary(&self, node: NodeId) -> bool;

    /// `None` if the comparison of this system has no line for each server's last state.
    fn role(&self, _node: NodeId) -> Option<ServerRole> {
        None
    }

    /// The standbys that pass the balancer's check, `max_lag` or Patroni's; `None` without a check.
    fn offered_standbys(&self) -> Option<Vec<NodeId>> {
        None
    }

    /// True if the servers have no more work before they agree.
    fn is_settled(&self) -> bool;

    fn apply_fault(&mut self, fault: NodeFault, node: NodeId) -> Result<(), StepError>;

    /// Executes any other command that is not about links.
    fn apply_command(&mut self, command: &Command) -> Result<(), StepError>;

    /// An event that makes the run meaningless.
    fn invalid_run_reason(&self) -> Option<&'static str>;

    /// The servers' events since the clock began.
    fn events(&self) -> Vec<ServerEvent>;
}
