//! Facts: the events of a run, in the past tense. The simulation writes them and never reads them.

use crate::{base::RunPosition, protocol::EventKind};

/// Something that has happened in a run.
#[derive(Debug, Clone, PartialEq)]
pub struct Fact {
    /// The position right after the step in which it happened.
    pub position: RunPosition,
    /// What happened.
    pub kind: EventKind,
}
