//! The commit point, and reads that return nothing beyond it (MongoDB: read concern `majority`).
//!
//! The commit point is the offset up to which a majority of the members has the log. The primary
//! computes it from acknowledgements, and replicas learn it from the primary's pings. If members
//! elect their primary, no write before the commit point is ever rolled back. A read at the commit
//! point asks no other member, so it may be stale.

use std::cmp::Reverse;

use crate::{
    action::ConsistencyLevel,
    data::KeyState,
    protocol::{ClientRequest, OperationOutcome},
};

use super::{ReplicaSetMember, link::Follower, member_context::MemberContext};

impl ReplicaSetMember {
    /// Returns the offset up to which this member knows that a majority has the log.
    pub(crate) fn known_commit_point(&self) -> Option<u64> {
        self.commit_point
    }

    /// Answers a read from this member's own data.
    pub(super) fn read(
        &mut self,
        request: &ClientRequest,
        ctx: &MemberContext,
    ) -> OperationOutcome {
        let held = ctx.store.held(request.key);
        if request.level != ConsistencyLevel::Majority {
            return OperationOutcome::Found(held.shown_at(ctx.inputs.clock));
        }
        // A primary without replicas gets no acknowledgements.
        self.advance_commit_point(ctx);
        let uncommitted = self
            .commit_point
            .and_then(|offset| self.log.entries_after(offset));
        let Some(mut uncommitted) = uncommitted else {
            return OperationOutcome::NoCommitPoint { member: ctx.me };
        };

        // The first uncommitted write of the key replaced the newest committed one.
        let committed = match uncommitted.find(|entry| entry.version.key == request.key) {
            Some(first) => first
                .replaced
                .clone()
                .map_or(KeyState::Empty, KeyState::One),
            None => held.clone(),
        };
        OperationOutcome::Found(committed.shown_at(ctx.inputs.clock))
    }

    /// Advances a primary's commit point. Only replicas that have acknowledged on their current
    /// connection count. They have the primary's term in their logs, so they vote for no candidate
    /// that lacks these writes (Raft §5.4.2).
    pub(super) fn advance_commit_point(&mut self, ctx: &MemberContext) {
        if self.is_primary() {
            self.commit_point = self
                .commit_point
                .max(self.majority_offset(|follower| follower.has_acked, ctx));
        }
    }

    /// Returns the offset that a majority has reached, or `None` if too few members count. The
    /// primary always counts, and a follower does if `counts` returns true.
    pub(super) fn majority_offset(
        &self,
        counts: fn(&Follower) -> bool,
        ctx: &MemberContext,
    ) -> Option<u64> {
        let acked = self
            .followers
            .iter()
            .filter(|follower| counts(follower))
            .map(|follower| follower.acked);
        let mut offsets: Vec<u64> = acked.chain([self.log.end()]).collect();
        let rank = ctx.policy.write_majority(&self.group) - 1;
        if rank >= offsets.len() {
            return None;
        }
        let (_, offset, _) = offsets.select_nth_unstable_by_key(rank, |offset| Reverse(*offset));
        Some(*offset)
    }
}
