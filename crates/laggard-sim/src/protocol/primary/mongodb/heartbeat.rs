//! Heartbeats of the members that are not the primary, and the spread of the commit point.

use crate::{
    base::NodeId,
    protocol::primary::{
        ConnectionState, MemberRole, ReplicaSetMember, ReplicaSetMessage as Message,
        link::PeerLink, member_context::MemberContext, timing::CONTACT_PERIODS,
    },
};

use super::message::{Heartbeat, MongoMessage};

impl ReplicaSetMember {
    /// Sends a heartbeat to every other member. A primary that gets acknowledgements needs none.
    pub(in crate::protocol::primary) fn send_heartbeats(&self, ctx: &mut MemberContext) {
        let is_connected = matches!(self.upstream, ConnectionState::Up { .. });
        let acknowledges_to_primary = is_connected && self.mongo.chained_to.is_none();
        for &to in self.group.iter() {
            let gets_acks = acknowledges_to_primary && self.follows(to);
            if to != ctx.me && !gets_acks && ctx.is_believed_up(to) {
                self.send_heartbeat(to, ctx);
            }
        }
    }

    pub(in crate::protocol::primary) fn send_heartbeat(&self, to: NodeId, ctx: &mut MemberContext) {
        let follower = self.follower(to);
        let heartbeat = Heartbeat {
            term: self.term,
            last: self.last_entry(),
            backlog_start: self.backlog_start(ctx),
            offset: self.log.end(),
            commit_point: self.commit_point,
            connection: follower.and_then(|follower| follower.connection),
            has_usable_data: self.has_usable_data(),
            hears_primary: self.hears_primary(ctx),
        };
        let round = self.cron_count;
        ctx.send(
            to,
            Message::Mongo(MongoMessage::Heartbeat { heartbeat, round }),
        );
    }

    /// Returns true if this member follows a primary that has missed no more than one ping.
    pub(super) fn hears_primary(&self, ctx: &MemberContext) -> bool {
        let MemberRole::Replica { of: Some(primary) } = self.role else {
            return false;
        };
        self.is_in_contact(primary, ctx)
    }

    /// Returns true if `node` has missed no more than one heartbeat.
    pub(super) fn is_in_contact(&self, node: NodeId, ctx: &MemberContext) -> bool {
        let limit = ctx.policy.ack_every * CONTACT_PERIODS;
        ctx.is_believed_up(node) && self.silence_of(node, ctx) <= limit
    }

    pub(super) fn on_heartbeat(
        &mut self,
        from: NodeId,
        heartbeat: Heartbeat,
        ctx: &mut MemberContext,
    ) {
        self.enter_term(heartbeat.term, ctx);
        self.mongo.heartbeats.insert(from, heartbeat);
        if self.follows(from) && heartbeat.term == self.term {
            // A primary sends pings, so this one has stepped down or was restarted.
            self.role = MemberRole::Replica { of: None };
            self.drop_source();
        }

        if let Some(connection) = heartbeat.connection {
            let link = PeerLink {
                node: from,
                connection,
            };
            if self.is_upstream(link) && heartbeat.hears_primary && heartbeat.term == self.term {
                // The writes still arrive, so there is no reason for an election (MongoDB rule 9).
                self.note_primary_alive(ctx);
            }
            self.on_source_progress(link, heartbeat.offset, heartbeat.commit_point, ctx);
        }
        self.review_source(ctx);
    }

    /// Sends the commit point to the followers at once (MongoDB rule 2).
    pub(super) fn announce_commit_point(&self, ctx: &mut MemberContext) {
        for PeerLink { node, connection } in self.connected_followers() {
            if !self.is_primary() {
                self.send_heartbeat(node, ctx);
                continue;
            }
            let ping = Message::Ping {
                connection: Some(connection),
                term: self.term,
                offset: self.log.end(),
                commit_point: self.commit_point,
                // The periodic pings have the small numbers.
                round: !self.commit_point.unwrap_or(0),
            };
            ctx.send(node, ping);
        }
    }
}
