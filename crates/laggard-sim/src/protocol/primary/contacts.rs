//! When a member of a replica set has last heard from the others.

use std::collections::BTreeMap;

use crate::base::{NodeId, ProgressVisitor, SimDuration, SimTime};

/// The time of the last message from each member. Most members of a large set hear from only a few
/// others, so the rest share one time.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Contacts {
    /// The time for the members that `last_heard` lacks.
    since: SimTime,
    /// Has only members of the set.
    last_heard: BTreeMap<NodeId, SimTime>,
}

impl Contacts {
    /// Returns the state in which every member has just been heard.
    pub(super) fn all_at(now: SimTime) -> Self {
        Self {
            since: now,
            last_heard: BTreeMap::new(),
        }
    }

    /// Records a message from `node`, if it belongs to `group`.
    pub(super) fn note(&mut self, node: NodeId, group: &[NodeId], now: SimTime) {
        if let Some(time) = self.last_heard.get_mut(&node) {
            *time = now;
        } else if group.contains(&node) {
            self.last_heard.insert(node, now);
        }
    }

    /// Returns the time since the last message from `node`, or zero if `group` lacks it.
    pub(super) fn silence_of(&self, node: NodeId, group: &[NodeId], now: SimTime) -> SimDuration {
        match self.last_heard.get(&node) {
            Some(time) => now.since(*time),
            None if group.contains(&node) => now.since(self.since),
            None => SimDuration::ZERO,
        }
    }

    /// Follows a change of members. A new member counts as just heard.
    pub(super) fn change_group(&mut self, old: &[NodeId], new: &[NodeId], now: SimTime) {
        self.last_heard.retain(|node, _| new.contains(node));
        for node in new.iter().filter(|node| !old.contains(node)) {
            self.last_heard.insert(*node, now);
        }
    }

    pub(super) fn visit_progress(&mut self, visitor: &mut ProgressVisitor) {
        visitor.instant(&mut self.since);
        visitor.instants(self.last_heard.values_mut());
    }
}
