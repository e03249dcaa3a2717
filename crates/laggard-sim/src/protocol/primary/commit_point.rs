//! The commit point, and reads that return nothing beyond it (MongoDB: read concern `majority`).
//!
//! The commit point is the offset up to which a majority of the members has the log. The primary computes it
//! from acknowledgements, and replicas learn it from its pings. Where members elect their primary, no write
//! before it is ever rolled back. A read at the commit point asks no other member, so it may be stale.

use std::cmp::Reverse;

use crate::{
    action::{ConsistencyLevel, majority},
    data::KeyState,
    protocol::{ClientRequest, OperationOutcome},
};

use super::{ReplicaSetMember, link::Follower, member_context::MemberContext};

impl ReplicaSetMember {
    /// Answers a read from this member's own data.
    pub(super) fn read(
        &mut self,
        request: &ClientRequest,
        ctx: &MemberContext,
    ) -> OperationOutcome {
        let held = ctx.store.held(request.key);
        if request.level != ConsistencyLevel::Majority {
            return OperationOutcome::Found(held.clone());
        }
        // A primary without replicas gets no acknowledgements.
        self.advance_commit_point();
        let Some(mut uncommitted) = self
            .commit_point
            .and_then(|offset| self.log.entries_after(offset))
        else {
            return OperationOutcome::NoCommitPoint { member: ctx.me };
        };
        OperationOutcome::Found(
            match uncommitted.find(|entry| entry.version.key == request.key) {
                Some(first) => first
                    .replaced
                    .clone()
                    .map_or(KeyState::Empty, KeyState::One),
                None => held.clone(),
            },
        )
    }

    /// A primary counts only replicas that have acknowledged on their present connection. They have its term
    /// in their logs, and so vote for no candidate that lacks these writes (Raft §5.4.2).
    pub(super) fn advance_commit_point(&mut self) {
        if self.is_primary() {
            self.commit_point = self
                .commit_point
                .max(self.majority_offset(|follower| follower.has_acked));
        }
    }

    /// The offset that a majority of the members has reached: this primary, and the followers that count.
    pub(super) fn majority_offset(&self, counts: fn(&Follower) -> bool) -> Option<u64> {
        let acked = self
            .followers
            .iter()
            .filter(|follower| counts(follower))
            .map(|follower| follower.acked);
        let mut offsets: Vec<u64> = acked.chain([self.log.end()]).collect();
        let rank = majority(self.group.len()) - 1;
        (rank < offsets.len()).then(|| {
            *offsets
                .select_nth_unstable_by_key(rank, |it| Reverse(*it))
                .1
        })
    }
}
