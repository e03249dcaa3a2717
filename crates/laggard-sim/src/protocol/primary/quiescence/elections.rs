//! Whether a future election may still move data. Elections depend on random draws, so the next
//! election may end differently from all earlier ones, and no bounded look-ahead can rule that out.

use crate::{
    action::{FailoverMode, PrimaryPolicy, majority},
    base::{NodeId, Probability},
    protocol::primary::ReplicaSetMember,
    sim::Simulation,
};

impl Simulation {
    /// Returns true if elections may recur, and a possible winner can connect to a member that would
    /// take data from it.
    pub(crate) fn election_may_change_data(&self) -> bool {
        let Some(policy) = self.settings().primary() else {
            return false;
        };
        let members_elect = matches!(policy.failover, FailoverMode::Members { .. });
        let may_recur = self.may_suspect_wrongly()
            || (members_elect
                && self
                    .node_ids()
                    .any(|node| self.keeps_standing(node, policy)));
        let mut sources = self
            .node_ids()
            .filter(|source| self.may_lead(*source, policy));
        may_recur
            && sources.any(|source| {
                self.node_ids()
                    .any(|receiver| self.would_take_data(receiver, source, policy))
            })
    }

    /// Returns true if `receiver` would copy data from `source` once that leads.
    fn would_take_data(&self, receiver: NodeId, source: NodeId, policy: &PrimaryPolicy) -> bool {
        let may_lead_region = || policy.regions.is_some() && self.may_lead(receiver, policy);
        let copies_from_source = || self.group(source).contains(&receiver) || may_lead_region();
        // A new leader feeds the index without being asked, and needs no answer from it.
        let can_connect = if self.settings().is_index(receiver) {
            self.can_reach(source, receiver)
        } else {
            self.can_talk(receiver, source)
        };
        can_connect
            && self.differ(receiver, source)
            && !policy.arbiters().contains(&receiver)
            && copies_from_source()
    }

    pub(super) fn group(&self, node: NodeId) -> &[NodeId] {
        self.member(node).map_or(&[], |member| &member.group)
    }

    fn can_talk(&self, a: NodeId, b: NodeId) -> bool {
        self.can_reach(a, b) && self.can_reach(b, a)
    }

    /// Returns true if a link may be silent for long enough to start a failover, because it loses
    /// messages or delays one in a million that long.
    pub(crate) fn may_suspect_wrongly(&self) -> bool {
        let Some(policy) = self.settings().primary() else {
            return false;
        };
        let delay = match &policy.failover {
            FailoverMode::Manual => return false,
            FailoverMode::Monitors(monitors) => monitors.down_after,
            // The silence begins with the last ping.
            FailoverMode::Members { timeout } => timeout.saturating_sub(policy.ack_every),
        };
        let is_unreliable = |from, to| {
            self.network().profile(from, to).loss != Probability::NEVER
                || self.network().tail_latency(from, to) >= delay
        };
        self.node_ids().any(|from| {
            self.group(from)
                .iter()
                .any(|to| *to != from && self.can_reach(from, *to) && is_unreliable(from, *to))
        })
    }

    /// Returns true if this member receives nothing from a primary, and its requests for votes
    /// reach others.
    fn keeps_standing(&self, node: NodeId, policy: &PrimaryPolicy) -> bool {
        let is_heard = |primary| {
            primary == node || self.follows(node) == Some(primary) && self.can_reach(primary, node)
        };
        policy.priority(node) > 0
            && self
                .member(node)
                .is_some_and(ReplicaSetMember::has_usable_data)
            && !self.primaries().any(is_heard)
            && self
                .group(node)
                .iter()
                .any(|other| *other != node && self.can_reach(node, *other))
    }

    /// Returns true if this member is primary, or may become primary without a command. A short log
    /// does not rule the member out, because it may first follow a primary with a later term, and
    /// votes compare terms before offsets.
    fn may_lead(&self, node: NodeId, policy: &PrimaryPolicy) -> bool {
        let group = self.group(node);
        let has_voters = if let Some(monitors) = policy.monitors() {
            monitors
                .nodes
                .iter()
                .any(|monitor| *monitor == node || self.can_reach(*monitor, node))
        } else {
            let voters = group
                .iter()
                .filter(|voter| policy.has_vote(**voter))
                .filter(|voter| **voter == node || self.can_talk(node, **voter));
            voters.count() >= majority(policy.voters(group))
        };
        (policy.priority(node) > 0 && has_voters) || self.primaries().any(|primary| primary == node)
    }
}
