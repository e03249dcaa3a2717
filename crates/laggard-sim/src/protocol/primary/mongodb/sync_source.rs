//! The member from which a secondary copies the log (MongoDB rules 9, 10, 14 and 15).
//!
//! A secondary copies from its primary while it can. Otherwise it copies from the member whose log
//! is the newest, and rolls back what that log lacks. This never undoes a committed write, for the
//! same reason that an election never does: a log with a newer last entry contains all of them.

use std::{cmp::Reverse, mem};

use crate::{
    action::FailoverMode,
    base::NodeId,
    protocol::primary::{
        ConnectionState, DataSetInfo, MemberState, ReplicaSetMember, ReplicaSetMessage as Message,
        ReplicationEvent, link::PeerLink, member_context::MemberContext,
    },
};

use super::message::{MongoMessage, RelayedAck};

impl ReplicaSetMember {
    /// Returns true if this secondary may send its log to a member that holds `theirs`.
    pub(in crate::protocol::primary) fn can_be_source_of(&self, theirs: &DataSetInfo) -> bool {
        self.has_usable_data() && self.last_entry() >= theirs.lineage.last_entry(theirs.offset)
    }

    /// Switches to a member that is ahead, if no writes can be expected from the present source.
    pub(in crate::protocol::primary) fn review_source(&mut self, ctx: &mut MemberContext) {
        if self.is_primary() || self.state == MemberState::Arbiter {
            return;
        }
        if self.state == MemberState::TooStale {
            return self.seek_longer_log(ctx);
        }
        if let Some(source) = self.mongo.chained_to
            && self.mongo.is_catching_up
        {
            if !self.is_in_contact(source, ctx) {
                self.give_up_source(ctx);
            }
            return;
        }
        if self
            .source()
            .is_some_and(|source| self.expects_writes_from(source, ctx))
        {
            return;
        }
        if let Some(ahead) = self.member_ahead(ctx)
            && self.source() != Some(ahead)
        {
            self.mongo.chained_to = Some(ahead);
            self.connect(ctx);
        }
    }

    /// Asks the member whose log reaches back furthest, if that may be far enough. The last source
    /// may have been a new member, whose log begins only at its first copy.
    fn seek_longer_log(&mut self, ctx: &mut MemberContext) {
        if self.is_seeking_longer_log(ctx) {
            return;
        }
        let candidates = self.mongo.heartbeats.iter().filter(|(node, heartbeat)| {
            heartbeat.has_usable_data
                && heartbeat.last > self.last_entry()
                && heartbeat.backlog_start <= self.log.end()
                && self.is_in_contact(**node, ctx)
        });
        if let Some((&node, _)) = candidates.min_by_key(|(_, heartbeat)| heartbeat.backlog_start) {
            self.mongo.chained_to = Some(node);
            self.connect(ctx);
        }
    }

    /// Returns true while a member that is too stale waits for the answer of a secondary.
    pub(super) fn is_seeking_longer_log(&self, ctx: &MemberContext) -> bool {
        self.state == MemberState::TooStale
            && self.upstream != ConnectionState::Down
            && self
                .mongo
                .chained_to
                .is_some_and(|source| self.is_in_contact(source, ctx))
    }

    fn expects_writes_from(&self, source: NodeId, ctx: &MemberContext) -> bool {
        let FailoverMode::Members { timeout } = ctx.policy.failover else {
            return true;
        };
        // With the defaults this is 14 s, as measured (MongoDB rule 9).
        let patience = timeout + ctx.policy.ack_every * 2;
        if !ctx.is_believed_up(source) || self.silence_of(source, ctx) > patience {
            return false;
        }
        self.mongo.chained_to.is_none()
            || self.mongo.heartbeats.get(&source).is_some_and(|heartbeat| {
                heartbeat.has_usable_data
                    && (heartbeat.hears_primary || heartbeat.last > self.last_entry())
            })
    }

    /// Returns the member in contact that has the newest log, if that is newer than this member's.
    fn member_ahead(&self, ctx: &MemberContext) -> Option<NodeId> {
        let own = self.last_entry();
        self.mongo
            .heartbeats
            .iter()
            .filter(|(node, heartbeat)| {
                heartbeat.has_usable_data && heartbeat.last > own && self.is_in_contact(**node, ctx)
            })
            .max_by_key(|(node, heartbeat)| (heartbeat.last, Reverse(*node)))
            .map(|(node, _)| *node)
    }

    /// Lets the winner of an election copy the writes that another member has. Returns false if
    /// there are none, which is always so without MongoDB's heartbeats.
    pub(in crate::protocol::primary) fn begin_catch_up(&mut self, ctx: &mut MemberContext) -> bool {
        let Some(from) = self.member_ahead(ctx) else {
            return false;
        };
        self.mongo.chained_to = Some(from);
        self.mongo.is_catching_up = true;
        ctx.emit(ReplicationEvent::CatchingUp { from });
        self.connect(ctx);
        true
    }

    /// Stops copying from a secondary. The winner of an election then leads with the log it has.
    pub(in crate::protocol::primary) fn give_up_source(&mut self, ctx: &mut MemberContext) {
        if let Some(source) = self.mongo.chained_to {
            self.mongo.heartbeats.remove(&source);
        }
        if self.mongo.is_catching_up {
            self.take_office(ctx);
        } else {
            self.drop_source();
        }
    }

    /// Continues after this member has received the log of its source.
    pub(in crate::protocol::primary) fn after_resync(&mut self, ctx: &mut MemberContext) {
        self.state = MemberState::Ready;
        // The log has changed without them, so those that copy from this member must ask again.
        for follower in mem::take(&mut self.followers) {
            let connection = follower.connection;
            ctx.send(follower.node, Message::Reset { connection });
        }
        if self.mongo.is_catching_up {
            self.take_office(ctx);
        }
    }

    pub(super) fn on_too_stale(&mut self, link: PeerLink, ctx: &mut MemberContext) {
        if !self.is_upstream(link) {
            return;
        }
        if self.mongo.is_catching_up {
            return self.give_up_source(ctx);
        }
        self.upstream = ConnectionState::Down;
        if self.state == MemberState::Ready {
            self.state = MemberState::TooStale;
            ctx.emit(ReplicationEvent::TooStale { source: link.node });
        }
    }

    /// Acknowledges a write to the source at once.
    pub(in crate::protocol::primary) fn report_progress(&self, ctx: &mut MemberContext) {
        if let (Some(source), ConnectionState::Up { connection }) = (self.source(), self.upstream) {
            let ack = Message::Ack {
                connection,
                replid: self.identity.replid,
                offset: self.log.end(),
                round: None,
            };
            ctx.send(source, ack);
        }
    }

    /// Passes the acknowledgement of a follower on towards the primary.
    pub(in crate::protocol::primary) fn relay_ack(
        &mut self,
        member: NodeId,
        offset: u64,
        ctx: &mut MemberContext,
    ) {
        // A follower's term is never later than that of its source. If this member knows a later
        // term than its log has, the follower may have voted in it, and must not count for the old
        // primary.
        if self.last_entry().term() == self.term {
            let ack = RelayedAck {
                member,
                term: self.term,
                offset,
                hops: 0,
            };
            self.on_relayed_ack(ack, ctx);
        }
    }

    pub(super) fn on_relayed_ack(&mut self, ack: RelayedAck, ctx: &mut MemberContext) {
        if let Some(source) = self.source() {
            // Two members may copy from each other for a moment.
            if ack.hops < self.group.len() {
                let hops = ack.hops + 1;
                let message = MongoMessage::Progress(RelayedAck { hops, ..ack });
                ctx.send(source, Message::Mongo(message));
            }
            return;
        }
        if !self.is_primary() || ack.term != self.term {
            return;
        }

        self.note_contact(ack.member, ctx);
        if self.follower(ack.member).is_none() {
            self.add_follower(ack.member, None, ack.offset, ctx);
        }
        if let Some(index) = self.follower_index(ack.member) {
            let follower = &mut self.followers[index];
            follower.acked = follower.acked.max(ack.offset);
            follower.last_heard = ctx.now();
            follower.has_acked = true;
        }
        self.on_progress(ack.offset, ctx);
    }
}
