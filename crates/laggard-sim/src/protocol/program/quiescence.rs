//! Queries about a program's run for the simulation: where its writes are, and whether it has failed.

use std::sync::Arc;

use super::{
    FailureCause, ProgramFailure, failure::most_frequent_line, message::ProgramMessage,
    replica::Memory,
};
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

    fn program_messages(&self) -> impl Iterator<Item = &ProgramMessage> {
        self.arrivals()
            .filter_map(|(_, message)| match &message.body {
                ProtocolMessage::Program(body) => Some(&**body),
                _ => None,
            })
    }

    /// Returns true for an old entry of a log: a replica has shown it, and now all replicas keep it
    /// but show something else.
    fn is_retired(&self, write: &Version) -> bool {
        let is_replaced_at = |node| {
            let held = self.held(node, write.key);
            self.program_keeps(node, write) && !held.is_empty() && !held.contains(write)
        };
        let mut replicas = self.nodes.iter().filter_map(|node| node.replica.program());
        self.node_ids().all(is_replaced_at)
            && replicas.any(|replica| replica.once_shown.contains(write.id))
    }

    /// Returns true if a state or a message has a write that a replica may yet come to show. Only
    /// then can a program that has converged still show something else.
    pub(crate) fn program_hides_writes(&self) -> bool {
        let memories = self.node_ids().filter_map(|node| self.program_memory(node));
        let messages = self.program_messages().map(|message| &message.writes);
        let is_shown_everywhere = |version: &Arc<Version>| {
            self.node_ids()
                .all(|node| self.held(node, version.key).contains(version))
        };
        let mut sets = memories.map(|memory| &memory.kept).chain(messages);
        sets.any(|set| {
            set.all()
                .iter()
                .any(|write| !is_shown_everywhere(write) && !self.is_retired(write))
        })
    }

    /// Returns the failure of a program that has too many messages in flight after a call at `node`,
    /// or has needed too many calls there.
    pub(crate) fn flood_of_program(&mut self, node: NodeId, pending: u64) -> Option<EventKind> {
        let policy = self.settings().program()?;
        let limit = policy.max_messages_in_flight();
        let is_flood = pending > limit as u64 && self.arrivals().count() > limit;
        let work = self.nodes[node.index()].replica.program()?.work;
        let is_overworked = work > policy.max_work(self.position().time, self.next_op().0);
        if !(is_flood || is_overworked) || self.program_failure.is_some() {
            return None;
        }
        let at = most_frequent_line(self.program_messages().map(|message| message.line));
        let cause = if is_flood {
            FailureCause::Flood { at, limit }
        } else {
            FailureCause::TooMuchWork { at }
        };
        let failure = Arc::new(ProgramFailure {
            node,
            program: policy.program.name().into(),
            handler: None,
            cause,
        });
        self.program_failure = Some(Arc::clone(&failure));
        Some(EventKind::ProgramFailed(failure))
    }
}
