//! Why a run has stopped, and what to change.

use std::fmt;

use crate::units::group_digits;

/// The reason why a run takes no further step, although events may be due.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Halt {
    /// So many or such large messages are in flight that going on would only fill the memory.
    /// [`Simulation::flood`](crate::Simulation::flood) describes them.
    Flooded,
    /// The user's program has failed. [`Simulation::program_failure`](crate::Simulation::program_failure) says how.
    ProgramFailed,
    /// The limit on [work](crate::work) is spent. This ends a wait, but not the replay of steps
    /// that were performed before, so a simulation never reports it by itself.
    OutOfWork,
}

/// What has piled up in a [flooded](Halt::Flooded) run. It is displayed as a clause, such as
/// "71,234 messages are in flight, mostly for resent writes".
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Flood {
    /// The number of messages in flight, or that of the timers for [`FloodKind::Timers`].
    pub count: usize,
    /// What most of the pending events are.
    pub kind: FloodKind,
}

/// What most of the pending events of a [`Flood`] are.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FloodKind {
    /// The writes that replicas resend for lack of an acknowledgement, and the answers to them.
    Retransmission,
    /// The messages with which replicas periodically compare their data.
    AntiEntropy,
    /// Other messages, such as heartbeats.
    Messages,
    /// The timers of operations, such as their timeouts.
    Timers,
}

impl Flood {
    /// Returns the change of the preset that keeps these events from piling up. It is an imperative
    /// without a capital or a full stop.
    pub fn remedy(&self) -> &'static str {
        match self.kind {
            FloodKind::Retransmission => "set `retransmit: off`",
            FloodKind::AntiEntropy => "run anti-entropy less often",
            FloodKind::Messages => "lower the latency",
            FloodKind::Timers => "lower the rate of operations",
        }
    }
}

impl fmt::Display for Flood {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let predicate = match self.kind {
            FloodKind::Retransmission => "messages are in flight, mostly for resent writes",
            FloodKind::AntiEntropy => "messages are in flight, mostly for anti-entropy",
            FloodKind::Messages => "messages are in flight",
            FloodKind::Timers => "timers of operations are running",
        };
        write!(out, "{} {predicate}", group_digits(self.count))
    }
}
