//! Words for a replica that is not up.

use laggard_sim::{action::NodeStatus, protocol::sql::ProcessState};
use laggard_view::MaskedReplica;

/// The word that says why a replica does not serve.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OutageLabel {
    /// The form that is used within a sentence.
    pub word: &'static str,
    /// The form in capitals, for a card.
    pub large: &'static str,
}

impl OutageLabel {
    /// Returns the label of a status, or `None` for a replica that is up.
    pub fn of(status: NodeStatus) -> Option<Self> {
        let large = match status {
            NodeStatus::Up => return None,
            NodeStatus::Crashed => "DOWN",
            NodeStatus::Frozen => "FROZEN",
        };
        Some(Self {
            word: status.name(),
            large,
        })
    }

    /// Like [`Self::of`], but also labels a SQL server whose host is up while its database is not.
    pub fn of_replica(replica: MaskedReplica<'_>) -> Option<Self> {
        if replica.status != NodeStatus::Up {
            return Self::of(replica.status);
        }
        let (word, large) = match replica.sql?.process {
            ProcessState::Running => return None,
            ProcessState::Starting(_) => ("starting", "STARTING"),
            ProcessState::Stopping(_) => ("stopping", "STOPPING"),
            ProcessState::Stopped | ProcessState::Killed => ("database down", "DB DOWN"),
        };
        Some(Self { word, large })
    }
}

/// Describes what happens to the messages for a replica that is not up.
pub fn describe_messages(replica: MaskedReplica<'_>) -> String {
    if replica.status.queues_messages() {
        format!("messages waiting: {}", replica.inbox)
    } else if replica.status == NodeStatus::Up {
        "its host is up".to_owned()
    } else {
        "messages to it are dropped".to_owned()
    }
}
