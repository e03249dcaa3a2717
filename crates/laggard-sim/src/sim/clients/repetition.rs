//! What an open operation remembers so that it can be sent again: by a driver after a failover,
//! after a read that found nothing, or after a write whose outcome is unknown.

use crate::{
    action::{ClientOperation, SharedOperation, TimeoutHandling, WriteRetries},
    base::{NodeId, OperationId, SimDuration, SimTime},
    protocol::OperationOutcome,
};

/// A driver's record of one operation.
#[derive(Debug, Clone)]
pub(in crate::sim) struct DriverState {
    pub(super) phase: DriverPhase,
    /// The error of the first attempt, once that has failed.
    pub(super) first_error: Option<OperationOutcome>,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum DriverPhase {
    /// The driver knows no primary.
    Selecting { since: SimTime },
    /// The driver has sent the operation, and waits for the answer.
    Sent { primary: NodeId },
}

/// What a read or a write needs to remember in order to be repeated.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct MissState {
    /// The replica that the operation itself names. A repetition after a pause asks it again.
    pub(super) named_replica: Option<NodeId>,
    /// The replica beside which the operation has put its client, if it has named one.
    pub(super) beside: Option<NodeId>,
    /// The number of repetitions so far.
    pub(super) repetitions: u8,
    /// The pause in which the client is, if any.
    pub(super) pause: Option<Pause>,
    /// The timeout of the current repetition. Those of earlier attempts no longer count.
    pub(super) deadline: SimTime,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Pause {
    pub(super) length: SimDuration,
    pub(super) end: SimTime,
}

impl MissState {
    pub(super) fn new(request: &ClientOperation, beside: Option<NodeId>) -> Self {
        Self {
            named_replica: request.node,
            beside,
            ..Self::default()
        }
    }

    /// Begins a pause of `length` at `now`, and returns its end.
    pub(super) fn begin_pause(&mut self, now: SimTime, length: SimDuration) -> SimTime {
        let end = now + length;
        self.pause = Some(Pause { length, end });
        end
    }

    /// Returns the number of repetitions so far.
    pub(super) fn repetitions(&self) -> u8 {
        self.repetitions
    }

    /// Returns true between a miss and the next repetition, when no replica works on the read.
    pub(super) fn is_paused(&self) -> bool {
        self.pause.is_some()
    }

    /// Returns true if a timeout that fires at `now` belongs to an attempt that has ended.
    pub(super) fn outdates_timeout(&self, now: SimTime) -> bool {
        self.is_paused() || now < self.deadline
    }
}

/// What a write needs to remember in order to be repeated.
#[derive(Debug, Clone)]
pub(in crate::sim) struct RetryState {
    /// The client's rules when it began the write.
    pub(super) rules: WriteRetries,
    /// True once an attempt has failed.
    pub(super) has_failed: bool,
}

impl RetryState {
    /// Returns `None` for a read, and if the client does not repeat writes.
    #[inline]
    pub(super) fn new(
        op: OperationId,
        action: &SharedOperation,
        handling: TimeoutHandling,
    ) -> Option<Box<Self>> {
        let rules = handling.retries()?;
        if action.is_read() || !op.can_be_repeated() {
            return None;
        }
        Some(Box::new(Self {
            rules,
            has_failed: false,
        }))
    }
}
