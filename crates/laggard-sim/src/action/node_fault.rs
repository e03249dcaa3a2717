//! Faults of one replica and their recovery: their names in presets and exports, and the status of the replica afterwards.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeStatus {
    Up,
    /// The process is gone, the disk is not.
    #[serde(rename = "down")]
    Crashed,
    /// Process stopped; messages queue up.
    Frozen,
}

impl NodeStatus {
    pub const ALL: [Self; 3] = [Self::Up, Self::Crashed, Self::Frozen];

    /// Returns the status as a word for sentences and JSON.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Up => "up",
            Self::Crashed => "down",
            Self::Frozen => "frozen",
        }
    }

    pub fn queues_messages(self) -> bool {
        self == Self::Frozen
    }

    /// The command that brings such a replica up again; `None` if it is up.
    pub fn recovery(self) -> Option<NodeFault> {
        let ends = |words: &NodeFaultInfo| {
            words.status_after == Self::Up && words.applies_to.contains(&self)
        };
        NodeFault::ALL.into_iter().find(|fault| ends(fault.info()))
    }
}

/// The names and effects of a fault.
#[derive(Debug)]
pub struct NodeFaultInfo {
    /// The name in presets and exports.
    pub name: &'static str,
    /// The fact, in JSON lines.
    pub fact: &'static str,
    /// What Jepsen's nemeses call it.
    pub nemesis: &'static str,
    /// The name of its count in JSON: lost hints, or messages that had waited.
    pub count_key: Option<&'static str>,
    /// The statuses in which it is possible.
    pub applies_to: &'static [NodeStatus],
    pub status_after: NodeStatus,
}

/// A fault of one replica, or its end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum NodeFault {
    /// The replica loses what it had not made durable.
    Crash,
    /// A clean shutdown: the replica saves its memory, and announces the shutdown if the protocol has a message for that.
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

    /// By its name in presets.
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL
            .into_iter()
            .find(|fault| fault.info().name == name)
    }

    pub fn destroys_disk(self) -> bool {
        self == Self::Destroy
    }
}
