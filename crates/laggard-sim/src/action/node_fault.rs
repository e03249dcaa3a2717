//! Faults of one replica and their recovery: their names in presets and exports, and the status of
//! the replica afterwards.

use serde::{Deserialize, Serialize};

/// The state of a replica's process.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeStatus {
    /// The process runs.
    Up,
    /// The process is gone. Its disk may still exist.
    #[serde(rename = "down")]
    Crashed,
    /// The process is paused, and messages wait for it.
    Frozen,
}

impl NodeStatus {
    /// Every status, in the order of the variants.
    pub const ALL: [Self; 3] = [Self::Up, Self::Crashed, Self::Frozen];

    /// Returns the status as a word for sentences and JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Crashed => "down",
            Self::Frozen => "frozen",
        }
    }

    /// Returns true if messages wait until the replica runs again.
    pub fn queues_messages(self) -> bool {
        self == Self::Frozen
    }

    /// Returns the command that brings such a replica up again, or `None` if it is up.
    pub fn recovery(self) -> Option<NodeFault> {
        NodeFault::ALL.into_iter().find(|fault| {
            let info = fault.info();
            info.status_after == Self::Up && info.applies_to.contains(&self)
        })
    }
}

/// The names and effects of a fault.
#[derive(Debug)]
pub struct NodeFaultInfo {
    /// The name in presets and exports.
    pub name: &'static str,
    /// The name of the resulting fact in JSON Lines.
    pub fact: &'static str,
    /// The name that Jepsen's nemeses use.
    pub nemesis: &'static str,
    /// The JSON key for the fact's count, which is the number of lost hints or of queued messages.
    pub count_key: Option<&'static str>,
    /// The statuses in which a replica can have the fault.
    pub applies_to: &'static [NodeStatus],
    /// The status of the replica afterwards.
    pub status_after: NodeStatus,
}

/// A fault of one replica, or its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum NodeFault {
    /// The replica loses what it had not made durable.
    Crash,
    /// A clean shutdown: the replica saves its memory, and announces the shutdown if the protocol
    /// has a message for that.
    Stop,
    /// A replica that is down starts again from its disk.
    Restart,
    /// The machine is gone, and its disk with it; a restart brings it back empty.
    Destroy,
    /// The process pauses. Its messages and timers wait.
    Freeze,
    /// A frozen process continues.
    Thaw,
}

impl NodeFault {
    /// Every fault, in the order of the variants.
    pub const ALL: [Self; 6] = [
        Self::Crash,
        Self::Stop,
        Self::Restart,
        Self::Destroy,
        Self::Freeze,
        Self::Thaw,
    ];

    /// Returns the names and effects of this fault.
    pub const fn info(self) -> &'static NodeFaultInfo {
        use NodeStatus::{Crashed, Frozen, Up};
        match self {
            Self::Crash => &NodeFaultInfo {
                name: "crash",
                fact: "crashed",
                nemesis: "kill",
                count_key: Some("hints"),
                applies_to: &[Up, Frozen],
                status_after: Crashed,
            },
            Self::Stop => &NodeFaultInfo {
                name: "stop",
                fact: "stopped",
                nemesis: "stop",
                count_key: None,
                applies_to: &[Up],
                status_after: Crashed,
            },
            Self::Restart => &NodeFaultInfo {
                name: "restart",
                fact: "restarted",
                nemesis: "start",
                count_key: None,
                applies_to: &[Crashed],
                status_after: Up,
            },
            Self::Destroy => &NodeFaultInfo {
                name: "destroy",
                fact: "destroyed",
                nemesis: "destroy-disk",
                count_key: Some("hints"),
                applies_to: &[Up, Frozen, Crashed],
                status_after: Crashed,
            },
            Self::Freeze => &NodeFaultInfo {
                name: "freeze",
                fact: "frozen",
                nemesis: "pause",
                count_key: None,
                applies_to: &[Up],
                status_after: Frozen,
            },
            Self::Thaw => &NodeFaultInfo {
                name: "thaw",
                fact: "thawed",
                nemesis: "resume",
                count_key: Some("queued"),
                applies_to: &[Frozen],
                status_after: Up,
            },
        }
    }

    /// Returns the fault that has this name in presets.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|fault| fault.info().name == name)
    }

    /// Returns true if the replica loses its disk.
    pub fn destroys_disk(self) -> bool {
        self == Self::Destroy
    }
}
