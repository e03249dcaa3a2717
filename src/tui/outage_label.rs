//! Words for a replica that is not up.

use laggard_sim::{ReplicaView, action::NodeStatus, protocol::sql::ProcessState};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct OutageLabel {
    /// For a sentence.
    pub(super) word: &'static str,
    /// In capitals.
    pub(super) large: &'static str,
}

impl OutageLabel {
    /// `None` for a replica that is up.
    pub(super) fn of(status: NodeStatus) -> Option<Self> {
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

    /// Also for a SQL server whose host is up, and whose database does not answer.
    pub(super) fn of_replica(replica: &ReplicaView) -> Option<Self> {
        Self::of(replica.status).or_else(|| {
            let (word, large) = match replica.sql.as_ref()?.process {
                ProcessState::Running => return None,
                ProcessState::Starting(_) => ("starting", "STARTING"),
                ProcessState::Stopping(_) => ("stopping", "STOPPING"),
                ProcessState::Stopped | ProcessState::Killed => ("database down", "DB DOWN"),
            };
            Some(Self { word, large })
        })
    }
}

/// What happened to the messages to a replica that is not up: in short, and in full.
pub(super) fn describe_messages(replica: &ReplicaView) -> (String, String) {
    if replica.status.queues_messages() {
        (
            format!(" {} wait", replica.inbox),
            format!("{} messages wait", replica.inbox),
        )
    } else if replica.status == NodeStatus::Up {
        (String::new(), "its host is up".to_owned())
    } else {
        (
            String::new(),
            format!("{} messages died here", replica.dropped),
        )
    }
}
