//! Faults of one replica and their recovery. One table has their names in presets, exports and the log, their keys on the
//! screen, and the status of the replica afterwards.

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

    /// For sentences, and for places where it must be seen.
    pub const fn labels(self) -> (&'static str, &'static str) {
        match self {
            Self::Up => ("up", "UP"),
            Self::Crashed => ("down", "DOWN"),
            Self::Frozen => ("frozen", "FROZEN"),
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
    /// In presets, on the screen and in exports.
    pub name: &'static str,
    /// The key that does it, on the screen.
    pub key: &'static str,
    /// The fact, in JSON lines.
    pub fact: &'static str,
    /// What Jepsen's nemeses call it.
    pub nemesis: &'static str,
    /// The name of its count in JSON: lost hints, or messages that had waited.
    pub count_key: Option<&'static str>,
    /// The event, after the replica's name; the argument is the count.
    pub describe: fn(u32) -> String,
    /// The answer to the user who pressed the key, after the replica's name.
    pub confirmation: &'static str,
    /// The statuses in which it is possible.
    pub applies_to: &'static [NodeStatus],
    pub status_after: NodeStatus,
}

/// Rows of `Fault name key fact nemesis count_key, [statuses before] => status after, confirmation, describe`: see
/// [`NodeFaultInfo`].
macro_rules! faults {
    ($($(#[$doc:meta])* $fault:ident $name:literal $key:literal $fact:literal $nemesis:literal $count_key:expr,
        [$($before:ident)*] => $after:ident, $confirmation:literal, $describe:expr;)*) => {
        /// A fault of one replica, or its end.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
        pub enum NodeFault { $($(#[$doc])* $fault,)* }

        impl NodeFault {
            pub const ALL: [Self; [$($name),*].len()] = [$(Self::$fault),*];

            pub const fn info(self) -> &'static NodeFaultInfo {
                match self {
                    $(Self::$fault => &NodeFaultInfo {
                        name: $name,
                        key: $key,
                        fact: $fact,
                        nemesis: $nemesis,
                        count_key: $count_key,
                        describe: $describe,
                        confirmation: $confirmation,
                        applies_to: &[$(NodeStatus::$before),*],
                        status_after: NodeStatus::$after,
                    },)*
                }
            }
        }
    };
}

faults! {
    /// It loses what it had not made durable.
    Crash "crash" "c" "crashed" "kill" Some("hints"), [Up Frozen] => Crashed, "crashed",
        |hints| match hints {
            0 => "crashed".into(),
            1 => "crashed, and a hint in its memory is gone".into(),
            hints => format!("crashed, and {hints} hints in its memory are gone"),
        };
    /// A clean shutdown: the replica saves its memory, and announces the shutdown if the protocol has a message for that.
    Stop "stop" ":stop" "stopped" "stop" None, [Up] => Crashed,
        "is shut down, with all it had saved; C starts it again", |_| "shut down, with all it had saved".into();
    Restart "restart" "C" "restarted" "start" None, [Crashed] => Up, "is up again", |_| "is up again".into();
    /// The machine is gone, and its disk with it; a restart brings it back empty.
    Destroy "destroy" ":destroy" "destroyed" "destroy-disk" Some("hints"), [Up Frozen Crashed] => Crashed,
        "is gone, and its disk with it; C brings back an empty one, u undoes", |hints| match hints {
            0 => "lost its disk".into(),
            1 => "lost its disk, and a hint with it".into(),
            hints => format!("lost its disk, and {hints} hints with it"),
        };
    Freeze "freeze" "z" "frozen" "pause" None, [Up] => Frozen, "is frozen: messages wait", |_| "froze".into();
    Thaw "thaw" "Z" "thawed" "resume" Some("queued"), [Frozen] => Up, "goes on", |queued| match queued {
        1 => "thawed: 1 message had waited".into(),
        queued => format!("thawed: {queued} messages had waited"),
    };
}

impl NodeFault {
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
