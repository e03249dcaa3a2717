//! Queries about a program's run for the simulation: where its writes are, and whether it has failed.

use std::sync::Arc;

use super::{FailureCause, ProgramFailure, message::ProgramMessage, replica::Memory};
use crate::{
    base::{KeyId, NodeId},
    data::{KeyState, Version},
    protocol::{EventKind, ProtocolMessage},
    sim::Simulation,
};

/// Returns true if the message has a write that has not reached `to` since its start.
pub(crate) fn brings_new_data(
    run: &Simulation,
    _from: NodeId,
    to: NodeId,
    message: &ProgramMessage,
    _: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    let mut writes = message.writes.all().iter();
    writes.any(|version| !run.program_has_received(to, version))
}

impl Simulation {
    /// Returns the first failure of the program, after which the run calls it no more.
    pub fn program_failure(&self) -> Option<&Arc<ProgramFailure>> {
        self.program_failure.as_ref()
    }

    /// Returns true if the program at `node` has `write` in its state, whether it shows it or not.
    pub fn program_keeps(&self, node: NodeId, write: &Version) -> bool {
        self.program_memory(node)
            .is_some_and(|memory| memory.kept.contains(write.id))
    }

    /// Returns true if `write` has reached the program at `node` since its last start.
    pub fn program_has_received(&self, node: NodeId, write: &Version) -> bool {
        self.program_memory(node)
            .is_some_and(|memory| memory.has_received(write.id))
    }

    fn program_memory(&self, node: NodeId) -> Option<&Memory> {
        self.nodes[node.index()].replica.program()?.memory.as_ref()
    }

    /// Returns true if a state or a message has a write that a replica does not show. Only then can
    /// a program that has converged still show something else.
    pub(crate) fn program_hides_writes(&self) -> bool {
        let memories = self.node_ids().filter_map(|node| self.program_memory(node));
        let messages = self
            .arrivals()
            .filter_map(|(_, message)| match &message.body {
                ProtocolMessage::Program(body) => Some(&body.writes),
                _ => None,
            });
        let is_shown_everywhere = |version: &Arc<Version>| {
            self.node_ids()
                .all(|node| self.held(node, version.key).contains(version))
        };
        let mut sets = memories.map(|memory| &memory.kept).chain(messages);
        sets.any(|set| !set.all().iter().all(is_shown_everywhere))
    }

    /// Returns the failure of a program that has too many messages in flight after a call at `node`.
    pub(crate) fn flood_of_program(&mut self, node: NodeId, pending: u64) -> Option<EventKind> {
        let policy = self.settings().program()?;
        let limit = policy.max_messages_in_flight();
        let is_flood = pending > limit as u64 && self.arrivals().count() > limit;
        if !is_flood || self.program_failure.is_some() {
            return None;
        }
        let failure = Arc::new(ProgramFailure {
            node,
            program: policy.program.name().into(),
            handler: None,
            cause: FailureCause::Flood { limit },
        });
        self.program_failure = Some(Arc::clone(&failure));
        Some(EventKind::ProgramFailed(failure))
    }
}
