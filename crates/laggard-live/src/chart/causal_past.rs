//! The causal past of one event (Lamport 1978). Causes spread through a replica or a client over
//! time, and along messages, requests and answers.

use std::collections::{BTreeMap, BTreeSet};

use laggard_run::Timeline;
use laggard_sim::{ClientId, EventKind, NodeId, OperationId, RunPosition};

/// Everything that may have caused an event, as far back as the log of facts reaches.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CausalPast {
    /// The last position of each replica that lies in the causal past.
    last: BTreeMap<NodeId, RunPosition>,
    /// Causes before this position are unknown.
    pub known_since: RunPosition,
}

impl CausalPast {
    /// Returns the causal past of what `node` did at `event`, which must not be after the playhead.
    pub fn of(timeline: &Timeline, node: NodeId, event: RunPosition) -> Self {
        let contacts = last_contacts(timeline);
        let mut last = BTreeMap::from([(node, event)]);
        let mut clients = BTreeSet::new();
        let mut messages = BTreeSet::new();
        // Every cause comes before its effect, so one pass from the latest fact finds them all.
        let facts = timeline.fact_log().facts().rev();
        for fact in facts.skip_while(|fact| fact.position.step > event.step) {
            match &fact.kind {
                EventKind::Delivered { message, to, .. } if last.contains_key(to) => {
                    messages.insert(*message);
                }
                EventKind::Sent { message, from, .. } if messages.contains(message) => {
                    last.entry(*from).or_insert(fact.position);
                }
                EventKind::Asked { client, node, .. } if last.contains_key(node) => {
                    clients.insert(*client);
                }
                EventKind::Redirected { from, to, .. }
                | EventKind::ReadRepeated { from, to, .. }
                | EventKind::WriteRepeated { from, to, .. }
                    if last.contains_key(to) =>
                {
                    last.entry(*from).or_insert(fact.position);
                }
                EventKind::Answered { op, .. } => {
                    if let Some((client, contact)) = contacts.get(op)
                        && clients.contains(client)
                    {
                        last.entry(*contact).or_insert(fact.position);
                    }
                }
                _ => {}
            }
        }
        Self {
            last,
            known_since: timeline.fact_log().complete_since(),
        }
    }

    /// Returns the last position of `node` that may have caused the event.
    pub fn last_of(&self, node: NodeId) -> Option<RunPosition> {
        self.last.get(&node).copied()
    }

    /// Returns true if what `node` did at `at` may have caused the event.
    pub fn contains(&self, node: NodeId, at: RunPosition) -> bool {
        self.last_of(node).is_some_and(|last| at.step <= last.step)
    }
}

/// Returns the client of each operation, and the replica that had its request last.
fn last_contacts(timeline: &Timeline) -> BTreeMap<OperationId, (ClientId, NodeId)> {
    let mut contacts = BTreeMap::new();
    for fact in timeline.fact_log().facts() {
        match fact.kind {
            EventKind::Asked {
                op, client, node, ..
            } => {
                contacts.insert(op, (client, node));
            }
            EventKind::Redirected { op, to, .. }
            | EventKind::ReadRepeated { op, to, .. }
            | EventKind::WriteRepeated { op, to, .. } => {
                if let Some((_, contact)) = contacts.get_mut(&op) {
                    *contact = to;
                }
            }
            _ => {}
        }
    }
    contacts
}
