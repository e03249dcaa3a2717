//! The faults that a search may use.

use crate::{
    action::{Command, NodeFault},
    base::choices,
};

choices! {
    /// A fault, together with the command that ends it. It has the name of its step in presets.
    pub enum FaultKind {
        Partition "partition",
        Crash "crash",
        Freeze "freeze",
        Skew "skew",
        Promote "promote",
        Destroy "destroy",
    }
}

impl FaultKind {
    pub(super) fn severity(self) -> FaultSeverity {
        match self {
            Self::Partition | Self::Crash | Self::Freeze | Self::Skew => FaultSeverity::Ordinary,
            Self::Promote => FaultSeverity::Promotion,
            Self::Destroy => FaultSeverity::LostDisk,
        }
    }
}

/// A search prefers mild faults. A careless promotion or a lost disk breaks almost any cluster, so they explain least.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum FaultSeverity {
    NoFault,
    Ordinary,
    Promotion,
    LostDisk,
}

impl FaultSeverity {
    pub(super) fn of(command: &Command) -> Self {
        match command {
            Command::Submit(_) => Self::NoFault,
            Command::Fault(NodeFault::Destroy, _) => Self::LostDisk,
            Command::Promote(..) => Self::Promotion,
            _ => Self::Ordinary,
        }
    }
}
