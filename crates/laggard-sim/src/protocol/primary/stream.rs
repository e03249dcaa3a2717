//! The connection between a replica and its primary.
//!
//! While a connection is open, the network delivers its messages in order and without loss. A
//! partition or a crash can still drop messages and leave a gap. The replica notices the gap when
//! the next write or ping has an offset beyond its own, and resynchronises. So the log itself never
//! has a gap.

use std::sync::Arc;

use crate::{
    action::{FailoverMode, ProtocolPolicy as _, majority},
    base::{NodeId, SimDuration, SimTime},
    data::Version,
};

use super::{
    ConnectionId, DataSetInfo, DiscardReason, MemberRole, MemberTimer, ReplicaSetMember,
    ReplicaSetMessage as Message, ReplicationEvent, Resync, ResyncAnswer,
    link::{ConnectionState, Follower, PeerLink},
    member_context::MemberContext,
};

/// The state that a primary reports in each ping.
#[derive(Clone, Copy)]
pub(super) struct PrimaryProgress {
    pub(super) term: u64,
    /// The end of the primary's log.
    pub(super) offset: u64,
    pub(super) commit_point: Option<u64>,
}

impl ReplicaSetMember {
    /// Does the periodic work, every `ack_every`: a primary pings, and a replica acknowledges or
    /// reconnects.
    pub(super) fn cron(&mut self, ctx: &mut MemberContext) {
        ctx.set_timer(MemberTimer::Cron, ctx.policy.ack_every);
        self.cron_count += 1;
        match self.role {
            MemberRole::Primary if self.has_lost_its_majority(ctx) => {
                self.follow(None, self.term, ctx);
            }
            MemberRole::Primary => {
                self.ping(ctx);
                self.regions_cron(ctx);
            }
            MemberRole::Replica { of: None } => {}
            MemberRole::Replica { of: Some(primary) } => match self.upstream {
                // If a process is gone, its machine resets the connection at once.
                _ if !ctx.is_believed_up(primary) => self.upstream = ConnectionState::Down,
                ConnectionState::Up { .. } if self.has_lost_its_primary(primary, ctx) => {
                    self.connect(ctx);
                }
                ConnectionState::Down => self.connect(ctx),
                ConnectionState::Connecting { session } => self.send_psync(primary, session, ctx),
                ConnectionState::Up { session } => {
                    let ack = Message::Ack {
                        session,
                        offset: self.log.end(),
                        round: Some(self.cron_count),
                    };
                    ctx.send(primary, ack);
                }
            },
        }
    }

    /// Returns true if the primary has been silent for so long that the connection times out.
    fn has_lost_its_primary(&self, primary: NodeId, ctx: &MemberContext) -> bool {
        let index = self.group.iter().position(|node| *node == primary);
        let silent = index.map_or(SimDuration::ZERO, |index| {
            ctx.now().since(self.last_heard[index])
        });
        ctx.policy
            .connection_timeout()
            .is_some_and(|timeout| silent > timeout)
    }

    /// Returns true if a MongoDB primary must step down, because no majority has been in contact
    /// within the election timeout.
    fn has_lost_its_majority(&self, ctx: &MemberContext) -> bool {
        let FailoverMode::Members { timeout } = ctx.policy.failover else {
            return false;
        };
        let now = ctx.now();
        let is_in_contact = |(node, last_heard): &(&NodeId, &SimTime)| {
            **node == ctx.me || now.since(**last_heard) < timeout
        };
        let members = self.group.iter().zip(&self.last_heard);
        members.filter(is_in_contact).count() < majority(self.group.len())
    }

    /// Tells the followers that the primary is alive. If the replica set has no monitors, the
    /// primary also pings all other members.
    pub(super) fn ping(&mut self, ctx: &mut MemberContext) {
        self.drop_crashed(ctx);
        let pings_all = !matches!(ctx.policy.failover, FailoverMode::Monitors(_));
        for to in self.others(ctx.me) {
            let follower = self.followers.iter().find(|follower| follower.node == to);
            let session = follower.map(|follower| follower.session);
            if (session.is_some() || pings_all) && ctx.is_believed_up(to) {
                let ping = Message::Ping {
                    session,
                    term: self.term,
                    offset: self.log.end(),
                    commit_point: self.commit_point,
                    round: self.cron_count,
                };
                ctx.send(to, ping);
            }
        }
    }

    fn drop_crashed(&mut self, ctx: &MemberContext) {
        self.followers
            .retain(|follower| ctx.is_believed_up(follower.node));
    }

    /// Opens a new connection to the primary, if this member believes that the primary is up.
    pub(super) fn connect(&mut self, ctx: &mut MemberContext) {
        let MemberRole::Replica { of: Some(primary) } = self.role else {
            return;
        };
        if !ctx.is_believed_up(primary) {
            self.upstream = ConnectionState::Down;
            return;
        }
        self.sessions += 1;
        let session = self.sessions;
        self.upstream = ConnectionState::Connecting { session };
        self.send_psync(primary, session, ctx);
    }

    fn send_psync(&self, primary: NodeId, session: ConnectionId, ctx: &mut MemberContext) {
        let message = Message::Psync {
            session,
            data: self.data_set(),
        };
        ctx.send(primary, message);
    }

    pub(super) fn data_set(&self) -> DataSetInfo {
        DataSetInfo {
            identity: self.identity,
            lineage: self.lineage.clone(),
            term: self.term,
            offset: self.log.end(),
        }
    }

    /// Answers a replica's request for the writes that it lacks, with a partial or a full resync.
    pub(super) fn on_psync(
        &mut self,
        link: PeerLink,
        theirs: &DataSetInfo,
        ctx: &mut MemberContext,
    ) {
        let PeerLink {
            node: from,
            session,
        } = link;
        if theirs.term > self.term && self.is_primary() {
            self.on_newer_term(theirs.term, None, ctx);
        }
        // With monitors, a primary stays in its role even if the replica knows a later term.
        if !self.is_primary() || theirs.term > self.term {
            let primary = match self.role {
                MemberRole::Replica { of } => of,
                MemberRole::Primary => None,
            };
            let refusal = Message::NotPrimary {
                session,
                term: self.term,
                primary,
            };
            return ctx.send(from, refusal);
        }

        // A new connection aborts any full resync that was begun for an older connection of the
        // same replica.
        self.running_resyncs
            .retain(|resync| resync.link.node != from || resync.link == link);

        if let Some(start) = self.resume_offset(theirs, ctx)
            && let Some(versions) = self.log.since(start)
        {
            let missed = self.log.end() - start;
            let answer = ResyncAnswer {
                how: Resync::Partial { missed },
                data: self.data_set(),
                versions,
            };
            ctx.send(from, Message::Resync { session, answer });
            self.add_follower(link, start, ctx);
        } else {
            self.request_full_resync(link, ctx);
        }
    }

    /// Returns the offset at which a replica that holds `theirs` can resume from the backlog.
    fn resume_offset(&self, theirs: &DataSetInfo, ctx: &MemberContext) -> Option<u64> {
        let end = self.log.end();
        let backlog_start = self.log.start().max(end.saturating_sub(ctx.policy.backlog));

        if let FailoverMode::Members { .. } = ctx.policy.failover {
            if !theirs.lineage.shares_an_epoch(&self.lineage) {
                // The initial values are not in the log, so only a full copy brings them.
                return None;
            }
            // MongoDB resumes where the logs diverge, if the oplog reaches back that far.
            let common = theirs
                .lineage
                .common_offset(theirs.offset, &self.lineage, end);
            (common >= backlog_start).then_some(common)
        } else {
            let can_resume = !theirs.identity.has_unshared_offset
                && self.identity.can_resume(
                    theirs.identity.replid,
                    theirs.offset,
                    backlog_start..end,
                );
            can_resume.then_some(theirs.offset)
        }
    }

    pub(super) fn add_follower(&mut self, link: PeerLink, acked: u64, ctx: &MemberContext) {
        let PeerLink { node, session } = link;
        self.followers.retain(|known| known.node != node);
        self.followers.push(Follower {
            node,
            session,
            acked,
            has_acked: false,
            last_heard: ctx.now(),
        });
        self.followers.sort_by_key(|follower| follower.node);
    }

    /// Returns true if a message belongs to the current connection to the primary. Otherwise
    /// answers the message with a reset.
    pub(super) fn accepts(&mut self, link: PeerLink, term: u64, ctx: &mut MemberContext) -> bool {
        let is_accepted = self.is_upstream(link) && term >= self.term;
        if is_accepted {
            self.term = term;
            self.note_primary_alive(ctx);
        } else {
            let message = Message::Reset {
                session: link.session,
            };
            ctx.send(link.node, message);
        }
        is_accepted
    }

    fn is_upstream(&self, link: PeerLink) -> bool {
        self.follows(link.node) && self.upstream.has_session(link.session)
    }

    /// Handles the answer to `Psync`. A repeated request may get two answers, and the second is
    /// ignored.
    pub(super) fn on_resync_answer(
        &mut self,
        link: PeerLink,
        answer: &ResyncAnswer,
        ctx: &mut MemberContext,
    ) {
        let PeerLink {
            node: from,
            session,
        } = link;
        if self.upstream == (ConnectionState::Up { session })
            || !self.accepts(link, answer.data.term, ctx)
        {
            return;
        }

        if let Resync::Partial { missed } = answer.how {
            let start = answer.data.offset - missed;
            if start > self.log.end() {
                return self.connect(ctx);
            }
            self.discard_after(start, DiscardReason::RolledBack, ctx);
            self.adopt(&answer.data);
            for version in answer.versions.iter() {
                self.append(version, ctx);
            }
        } else {
            self.install_snapshot(answer, ctx);
        }

        self.upstream = ConnectionState::Up { session };
        let replid = self.identity.replid;
        let offset = self.log.end();
        ctx.emit(ReplicationEvent::Resynced {
            from,
            how: answer.how,
            replid,
            offset,
        });
        let message = Message::Ack {
            session,
            offset,
            round: Some(session << 32),
        };
        ctx.send(from, message);
    }

    /// Handles the primary's write that follows offset `start`.
    pub(super) fn on_data(&mut self, start: u64, version: &Arc<Version>, ctx: &mut MemberContext) {
        if matches!(self.upstream, ConnectionState::Connecting { .. }) || start > self.log.end() {
            // The answer to `Psync` was lost, or there is a hole in the stream.
            self.connect(ctx);
        } else if start == self.log.end() {
            self.append(version, ctx);
        }
    }

    /// Appends a write to the primary's log, and sends it to the followers.
    pub(super) fn append_and_stream(&mut self, version: &Arc<Version>, ctx: &mut MemberContext) {
        let term = self.term;
        let start = self.log.end();
        self.append(version, ctx);
        self.drop_crashed(ctx);
        for &Follower { node, session, .. } in &self.followers {
            let message = Message::Data {
                session,
                term,
                start,
                version: Arc::clone(version),
            };
            ctx.send(node, message);
        }
    }

    /// Asks every replica to acknowledge at once.
    pub(super) fn request_acks(&self, ctx: &mut MemberContext) {
        for &Follower { node, session, .. } in &self.followers {
            ctx.send(node, Message::GetAck { session });
        }
    }

    pub(super) fn on_get_ack(
        &mut self,
        from: NodeId,
        session: ConnectionId,
        ctx: &mut MemberContext,
    ) {
        if self.upstream == (ConnectionState::Up { session }) {
            let message = Message::Ack {
                session,
                offset: self.log.end(),
                round: None,
            };
            ctx.send(from, message);
        } else if !self.upstream.has_session(session) {
            ctx.send(from, Message::Reset { session });
        }
    }

    pub(super) fn on_ack(&mut self, link: PeerLink, offset: u64, ctx: &mut MemberContext) {
        let Some(follower) = self
            .followers
            .iter_mut()
            .find(|follower| follower.link() == link)
        else {
            let message = Message::Reset {
                session: link.session,
            };
            return ctx.send(link.node, message);
        };
        follower.acked = follower.acked.max(offset);
        follower.last_heard = ctx.now();
        follower.has_acked = true;
        if Some(offset) > self.commit_point {
            self.advance_commit_point();
        }
        self.answer_acknowledged(ctx);
        self.advance_commit(ctx);
        self.finish_handover(ctx);
    }

    pub(super) fn on_ping(
        &mut self,
        from: NodeId,
        session: Option<ConnectionId>,
        progress: PrimaryProgress,
        ctx: &mut MemberContext,
    ) {
        let PrimaryProgress {
            term,
            offset,
            commit_point,
        } = progress;
        if term < self.term {
            let refusal = Message::NotPrimary {
                session: session.unwrap_or(0),
                term: self.term,
                primary: self.role.primary(ctx.me),
            };
            return ctx.send(from, refusal);
        }

        let is_newer = match self.role {
            // If an administrator has promoted two members in the same term, the member with the
            // lower id stays primary.
            MemberRole::Primary => term > self.term || from < ctx.me,
            MemberRole::Replica { of } => term > self.term || of.is_none(),
        };
        if is_newer && !matches!(ctx.policy.failover, FailoverMode::Monitors(_)) {
            self.follow(Some(from), term, ctx);
        }
        if self.follows(from) {
            self.note_primary_alive(ctx);
        }

        let Some(session) = session else { return };
        let link = PeerLink {
            node: from,
            session,
        };
        if !self.is_upstream(link) {
            ctx.send(from, Message::Reset { session });
        } else if self.upstream == (ConnectionState::Up { session }) {
            if offset > self.log.end() {
                // Writes arrive before the ping that follows them, so there is a gap.
                return self.connect(ctx);
            }
            self.commit_point = self.commit_point.max(commit_point);
        }
    }

    /// Closes a connection that the other end does not know. A replica then reconnects.
    pub(super) fn on_reset(&mut self, link: PeerLink, ctx: &mut MemberContext) {
        self.followers.retain(|follower| follower.link() != link);
        if self.is_upstream(link) {
            self.connect(ctx);
        }
    }

    /// Handles an answer in which `from` says that it is not the primary, or that this primary's
    /// term is over.
    pub(super) fn on_not_primary(
        &mut self,
        from: NodeId,
        term: u64,
        primary: Option<NodeId>,
        ctx: &mut MemberContext,
    ) {
        if term > self.term {
            self.on_newer_term(term, primary, ctx);
        } else if self.follows(from) {
            self.upstream = ConnectionState::Down;
            // An administrator promoted two members in the same term, and this member was following
            // the primary that has since stepped down.
            if term == self.term && ctx.policy.failover == FailoverMode::Manual {
                self.on_newer_term(term, primary, ctx);
            }
        }
    }

    /// Follows the primary of a later term. If there are monitors, only a monitor may make a member
    /// change its primary.
    fn on_newer_term(&mut self, term: u64, primary: Option<NodeId>, ctx: &mut MemberContext) {
        let primary = primary.filter(|primary| *primary != ctx.me);
        match ctx.policy.failover {
            FailoverMode::Members { .. } => self.follow(primary, term, ctx),
            FailoverMode::Manual if primary.is_some() => self.follow(primary, term, ctx),
            FailoverMode::Manual | FailoverMode::Monitors(_) => {}
        }
    }

    /// Returns how many replicas have acknowledged the log up to `offset`.
    pub(super) fn acknowledged(&self, offset: u64) -> u16 {
        let count = self
            .followers
            .iter()
            .filter(|follower| follower.acked >= offset)
            .count();
        u16::try_from(count).unwrap_or(u16::MAX)
    }

    /// Returns how many replicas have acknowledged anything within `max_lag`.
    pub(super) fn good_replicas(&mut self, max_lag: SimDuration, ctx: &MemberContext) -> u16 {
        self.drop_crashed(ctx);
        let good = |follower: &&Follower| ctx.now().since(follower.last_heard) <= max_lag;
        u16::try_from(self.followers.iter().filter(good).count()).unwrap_or(u16::MAX)
    }
}
