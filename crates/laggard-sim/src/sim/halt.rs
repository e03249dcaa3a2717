//! Decides when a run must stop. [`Simulation::step_within`] refuses every step from then on, so no
//! loop that drives a run has to ask.

use super::{
    Simulation,
    halt_reason::{Flood, FloodKind, Halt},
    network::message::NetworkMessage,
};
use crate::protocol::MessageKind;

/// The pending events that are allowed in the smallest cluster without clients.
const BASE_BACKLOG: u64 = 50_000;
/// The pending events that are allowed for each operation and replica.
const BACKLOG_PER_COPY: u64 = 8;
/// The most pending events that all operations together may add. Without this limit, a flood could
/// fill the memory of a server that has run for a day.
const MAX_BACKLOG_OF_OPERATIONS: u64 = 500_000;
/// The kilobytes that the lists in all messages may have together, apart from those of a repair.
/// Even a few messages can fill the memory if each repeats all earlier writes.
const BASE_KILOBYTES: u64 = 200_000;
/// The bytes that a repair needs for each key and pair of replicas, in both directions.
const REPAIR_BYTES_PER_KEY: u64 = 48;

impl Simulation {
    /// Returns why the run cannot go on, or `None` if it can. Commands are still accepted.
    #[inline]
    pub fn halt(&self) -> Option<Halt> {
        if self.program_failure.is_some() {
            Some(Halt::ProgramFailed)
        } else if self.has_too_many_events() || self.has_too_much_data() {
            Some(Halt::Flooded)
        } else {
            None
        }
    }

    /// Describes the flood that has halted the run, if one has. This looks at every message.
    pub fn flood(&self) -> Option<Flood> {
        if self.halt() != Some(Halt::Flooded) {
            return None;
        }
        let count = self.arrivals().count();
        let timers = usize::try_from(self.queue.len()).unwrap_or(usize::MAX) - count;
        if timers > count && !self.has_too_much_data() {
            return Some(Flood {
                count: timers,
                kind: FloodKind::Timers,
            });
        }
        let is_majority = |kind: &FloodKind| {
            let own = self
                .arrivals()
                .filter(|(_, message)| self.flood_kind_of(message) == *kind);
            2 * own.count() > count
        };
        let mechanisms = [FloodKind::Retransmission, FloodKind::AntiEntropy];
        let kind = mechanisms
            .into_iter()
            .find(is_majority)
            .unwrap_or(FloodKind::Messages);
        Some(Flood { count, kind })
    }

    #[inline]
    fn has_too_many_events(&self) -> bool {
        let pending = self.queue.len();
        if pending <= BASE_BACKLOG {
            return false;
        }
        let nodes = self.nodes.len() as u64;
        // In a repair, each replica sends to every other one, and gets an answer.
        let of_repair = 2 * nodes * nodes;
        let of_operations = BACKLOG_PER_COPY * nodes * u64::from(self.next_op.0);
        pending - BASE_BACKLOG > of_repair + of_operations.min(MAX_BACKLOG_OF_OPERATIONS)
    }

    #[inline]
    fn has_too_much_data(&self) -> bool {
        if self.kilobytes_in_flight <= BASE_KILOBYTES {
            return false;
        }
        let nodes = self.nodes.len() as u64;
        let of_repair = nodes * nodes * self.keys.len() as u64 * REPAIR_BYTES_PER_KEY / 1_000;
        self.kilobytes_in_flight - BASE_KILOBYTES > of_repair
    }

    fn flood_kind_of(&self, message: &NetworkMessage) -> FloodKind {
        let resends = self.settings.protocol.retransmit().is_some();
        match message.label.kind {
            // An acknowledgement repeats the number of the attempt that it answers.
            MessageKind::Write | MessageKind::WriteAck
                if resends && message.body.header().attempt > 0 =>
            {
                FloodKind::Retransmission
            }
            MessageKind::Sync | MessageKind::SyncReply
                if self.settings.anti_entropy.is_periodic() =>
            {
                FloodKind::AntiEntropy
            }
            _ => FloodKind::Messages,
        }
    }
}
