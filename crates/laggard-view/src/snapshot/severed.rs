//! The copies in flight that have lost their connection, because their sender has crashed.
//!
//! The network still delivers such a copy, but a follower accepts it only until it notices the
//! crash. A copy of the run tells which of the two happens first.

use laggard_run::{Timeline, check::run_history::FaultKind};
use laggard_sim::{
    MessageView, NodeStatus, SharedSort, SimTime, action::NodeFault, protocol::MessageKind,
};

/// The run is played ahead by at most this many steps, because the user waits for the next frame.
const MAX_STEPS: u64 = 1_000;

/// A copy of a write that its receiver will not accept.
#[derive(Debug, Clone)]
pub struct SeveredCopy {
    /// The message with the write.
    pub message: MessageView,
    /// The time at which its sender crashed.
    pub at: SimTime,
}

/// Returns the severed copies, in the order in which they are due.
pub(super) fn severed_copies(timeline: &Timeline) -> Vec<SeveredCopy> {
    let mut copies = sent_before_crash(timeline);
    if copies.is_empty() {
        return copies;
    }
    copies.shared_sort_by_key(|copy| copy.message.arrives);
    let mut ahead = timeline.copy(None);
    let last_step = ahead.position().step + MAX_STEPS;
    copies.retain(|SeveredCopy { message, .. }| {
        while ahead.position().step < last_step {
            match ahead.step_within(message.arrives) {
                Ok(true) => {}
                Ok(false) => return was_refused(&ahead, message),
                Err(_) => break,
            }
        }
        false
    });
    copies
}

/// Returns the entries of a log that are in flight, and whose sender has crashed since it sent them.
fn sent_before_crash(timeline: &Timeline) -> Vec<SeveredCopy> {
    let simulation = timeline.simulation();
    let faults = &timeline.history().faults;
    if simulation.settings().primary().is_none() || faults.is_empty() {
        return Vec::new();
    }
    let with_crash = |message: MessageView| {
        let mut since = faults
            .iter()
            .rev()
            .take_while(|fault| fault.position.time() >= message.sent);
        let crash = since.find(|fault| {
            matches!(fault.kind, FaultKind::Node { node, fault: NodeFault::Crash | NodeFault::Destroy, .. } if node == message.from)
        })?;
        let at = crash.position.time();
        Some(SeveredCopy { message, at })
    };
    simulation
        .messages()
        .filter(|message| {
            matches!(
                message.kind,
                MessageKind::Stream | MessageKind::PartialResync
            )
        })
        .filter(|message| message.carries.is_some() && message.blocked_by.is_none())
        .filter_map(with_crash)
        .collect()
}

/// Returns true if the running receiver of a delivered message has neither logged nor applied its write.
fn was_refused(timeline: &Timeline, message: &MessageView) -> bool {
    let simulation = timeline.simulation();
    let record = message
        .carries
        .and_then(|write| timeline.ledger().find(write));
    let (Some(record), Some(log)) = (record, simulation.log_view(message.to)) else {
        return false;
    };
    simulation.status(message.to) == NodeStatus::Up
        && record.reflected(message.to).is_none()
        && log
            .entries
            .iter()
            .all(|entry| entry.version.id != record.version.id)
}
