//! The context that the handlers of a member of a replica set receive.

use std::{
    collections::VecDeque,
    ops::{Deref, DerefMut},
};

use crate::{
    action::{PrimaryPolicy, SingleWriteRegion},
    base::{NodeId, SimDuration},
    data::Version,
    protocol::{EventKind, Timer, replica_protocol::ReplicaContext},
};

use super::{MemberTimer, RegionMessage, ReplicaSetMessage, ReplicationEvent};

/// A [`ReplicaContext`] together with the settings of replica sets.
pub(super) struct MemberContext<'c, 'd, 'a> {
    pub(super) replica: &'c mut ReplicaContext<'d, 'a>,
    pub(super) policy: &'a PrimaryPolicy,
    /// Messages between the member and the monitor on the same machine. They do not travel over the
    /// network.
    pub(super) local_messages: VecDeque<ReplicaSetMessage>,
}

impl<'d, 'a> Deref for MemberContext<'_, 'd, 'a> {
    type Target = ReplicaContext<'d, 'a>;

    fn deref(&self) -> &Self::Target {
        self.replica
    }
}

impl DerefMut for MemberContext<'_, '_, '_> {
    fn deref_mut(&mut self) -> &mut Self::Target {
        self.replica
    }
}

impl MemberContext<'_, '_, '_> {
    pub(super) fn send(&mut self, to: NodeId, message: ReplicaSetMessage) {
        if to == self.me {
            self.local_messages.push_back(message);
        } else {
            self.replica.send(to, Box::new(message));
        }
    }

    pub(super) fn send_to_region(&mut self, to: NodeId, message: RegionMessage) {
        self.send(to, ReplicaSetMessage::Region(Box::new(message)));
    }

    pub(super) fn set_timer(&mut self, timer: MemberTimer, after: SimDuration) {
        self.replica.set_timer(Timer::Primary(timer), after);
    }

    pub(super) fn emit(&mut self, event: ReplicationEvent) {
        self.replica.report(EventKind::Replication {
            node: self.replica.me,
            event,
        });
    }

    /// Returns this member's election timeout, without its random part.
    pub(super) fn election_timeout(&self) -> Option<SimDuration> {
        self.policy.election_timeout(self.me, self.inputs.network)
    }

    pub(super) fn is_mongodb(&self) -> bool {
        self.policy.mongodb.is_some()
    }

    pub(super) fn is_believed_up(&self, node: NodeId) -> bool {
        self.inputs
            .believed_up
            .get(node.index())
            .copied()
            .unwrap_or(false)
    }

    /// Returns the settings of the shared log, or `None` unless several regions share one.
    pub(super) fn one_log(&self) -> Option<SingleWriteRegion> {
        self.policy.regions.as_ref()?.one_log
    }

    /// Returns true if every region accepts writes. Timestamps then resolve conflicts between
    /// regions, and a leader confirms its role before a strong read.
    pub(super) fn uses_timestamps(&self) -> bool {
        self.policy
            .regions
            .as_ref()
            .is_some_and(|regions| regions.one_log.is_none())
    }

    /// Returns true if region `home` sends `version` to the other regions. With one log it sends
    /// every write, and otherwise only those that it accepted itself.
    pub(super) fn ships(&self, version: &Version, home: usize) -> bool {
        let accepted_by = self.inputs.placement.actors().node_of(version.dot.actor);
        self.one_log().is_some() || self.policy.group_index(accepted_by) == home
    }
}
