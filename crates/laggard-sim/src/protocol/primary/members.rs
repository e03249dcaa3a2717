//! A member joins a replica set or leaves it (`docs/members.md#under-a-primary`).

use std::sync::Arc;

use super::{
    ConnectionState, MemberRole, PromotionCause, ReplicaSetMember, member_context::MemberContext,
};
use crate::{
    action::{FailoverMode, MongoRules, PrimaryPolicy, majority},
    base::NodeId,
    protocol::Reconfiguration,
    sim::Simulation,
};

impl PrimaryPolicy {
    /// Adds `node` to the only replica set, with the default priority and without a monitor.
    pub(crate) fn add_member(&mut self, node: NodeId) {
        self.groups[0].members.push(node);
        self.priorities.resize(node.index(), Self::DEFAULT_PRIORITY);
        self.priorities.push(match self.mongodb {
            Some(_) => MongoRules::DEFAULT_PRIORITY,
            None => Self::DEFAULT_PRIORITY,
        });
        if let Some(rules) = &mut self.mongodb {
            rules.newly_added = Some(node);
        }
    }

    /// Gives a new member its vote, because it has its copy.
    pub(crate) fn finish_join(&mut self) {
        if let Some(rules) = &mut self.mongodb {
            rules.newly_added = None;
        }
    }

    /// Adds a former member again. It keeps its priority, and gets no monitor.
    pub(crate) fn restore_member(&mut self, node: NodeId) {
        self.groups[0].members.push(node);
    }

    /// Removes `node` from the only replica set, together with its monitor.
    pub(crate) fn remove_member(&mut self, node: NodeId) {
        self.groups[0].members.retain(|member| *member != node);
        if let Some(rules) = &mut self.mongodb {
            rules.arbiters.retain(|arbiter| *arbiter != node);
            rules.newly_added.take_if(|member| *member == node);
        }
        if let FailoverMode::Monitors(monitors) = &mut self.failover {
            monitors.nodes.retain(|monitor| *monitor != node);
        }
    }
}

impl ReplicaSetMember {
    /// Starts a new member, which has no data in common with any other.
    pub(super) fn join(&mut self, primary: Option<NodeId>, ctx: &mut MemberContext) {
        self.wipe(ctx);
        self.role = MemberRole::Replica { of: primary };
        self.drop_source();
        self.election.last_heard = ctx.now();
        self.start(ctx);
        self.connect(ctx);
    }

    /// Makes this member a replica of `primary` (Redis: `REPLICAOF`). A former primary needs a full
    /// copy even if nothing was written. A member that is down connects when it restarts.
    pub(super) fn attach(&mut self, primary: Option<NodeId>, ctx: &mut MemberContext) {
        self.identity.has_unshared_offset |= self.is_primary();
        self.follow(primary, self.term, ctx);
    }

    /// Makes a removed member the primary of its own data.
    pub(super) fn detach(&mut self, ctx: &mut MemberContext) {
        self.become_primary(self.term, PromotionCause::Detached, ctx);
    }

    /// Takes over a new list of members. A member that is not on it is left alone in its set.
    pub(super) fn set_members(&mut self, me: NodeId, change: &Reconfiguration) {
        let Some(policy) = change.settings.primary() else {
            return;
        };
        let group: Arc<[NodeId]> = match policy.group_of(me) {
            Some(set) => set.members.as_slice().into(),
            None => Arc::new([me]),
        };
        self.contacts.change_group(&self.group, &group, change.now);
        self.group = group;

        if change.removed == Some(me) {
            self.monitor = None;
        }
        if let Some(monitor) = &mut self.monitor {
            monitor.set_members(&self.group, change);
        }
        if let Some(removed) = change.removed {
            self.forget_member(removed, change.primary.filter(|primary| *primary != me));
        }
    }

    /// Closes all connections to `removed`. If this member followed it, it follows `primary`.
    fn forget_member(&mut self, removed: NodeId, primary: Option<NodeId>) {
        self.followers.retain(|follower| follower.node != removed);
        self.awaiting_full_resync
            .retain(|link| link.node != removed);
        self.running_resyncs
            .retain(|resync| resync.link.node != removed);
        self.mongo.forget_member(removed);
        let ballots = [&mut self.election.pre_votes, &mut self.election.votes];
        for ballot in ballots.into_iter().flatten() {
            ballot.voters.retain(|voter| *voter != removed);
        }

        if self.source() == Some(removed) {
            self.drop_source();
        }
        if self.follows(removed) {
            self.role = MemberRole::Replica { of: primary };
        }
    }

    /// Returns true if a new member has received its first copy, or has become the primary.
    pub(crate) fn has_first_copy(&self) -> bool {
        self.is_primary() || matches!(self.upstream, ConnectionState::Up { .. })
    }

    /// Returns how many actors the member has used.
    pub(crate) fn leaderships(&self) -> u16 {
        self.leaderships
    }
}

impl Simulation {
    /// Returns true if a majority of the members is in the term of `primary` and has all that it
    /// has committed. Only then does every majority after the next change of members include one
    /// that has those writes (MongoDB: "oplog commitment").
    pub(crate) fn is_committed_among_members(&self, primary: NodeId) -> bool {
        let Some(leader) = self.member(primary) else {
            return true;
        };
        let Some(commit_point) = leader.commit_point else {
            return false;
        };
        let arbiters = self.settings().arbiters();
        let is_current = |node: &&NodeId| {
            let has_log = |member: &ReplicaSetMember| {
                self.behind(**node, primary).is_some() && member.log.end() >= commit_point
            };
            self.member(**node).is_some_and(|member| {
                member.term == leader.term && (has_log(member) || arbiters.contains(node))
            })
        };
        leader.group.iter().filter(is_current).count() >= majority(leader.group.len())
    }
}
