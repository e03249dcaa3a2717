//! Tells the messages that flow all the time from those that the screen shows.

use laggard_sim::{Simulation, protocol::MessageKind};

/// Returns true for messages that are sent whether or not anything has happened.
pub(crate) fn is_background(kind: MessageKind, simulation: &Simulation) -> bool {
    match kind {
        MessageKind::Sync | MessageKind::SyncReply => {
            simulation.settings().anti_entropy.is_periodic()
        }
        _ => kind.is_gossip(),
    }
}
