//! The connection between a replica and its primary.
//!
//! While a connection is open, the network delivers its messages in order and without loss. A
//! partition or a crash can still drop messages and leave a gap. The replica notices the gap when
//! the next write or ping has an offset beyond its own, and resynchronises. So the log itself never
//! has a gap.

use std::sync::Arc;

use crate::{
    action::{FailoverMode, ProtocolPolicy as _, majority},
    base::{NodeId, SharedSort, SimDuration},
    data::Version,
};

use super::{
    ConnectionId, DataSetInfo, DiscardReason, MemberRole, MemberState, MemberTimer,
    ReplicaSetMember, ReplicaSetMessage as Message, ReplicationEvent, ReplicationId, Resync,
    ResyncAnswer,
    link::{ConnectionState, Follower, PeerLink},
    member_context::MemberContext,
    message::PrimaryProgress,
    mongodb::message::MongoMessage,
};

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
                self.delete_expired_keys(ctx);
                self.ping(ctx);
                self.regions_cron(ctx);
            }
            MemberRole::Replica { .. } => {
                self.keep_connection(ctx);
                if ctx.is_mongodb() {
                    self.review_source(ctx);
                    self.send_heartbeats(ctx);
                }
            }
        }
    }

    /// Acknowledges the log to this replica's source, or connects to it again.
    fn keep_connection(&mut self, ctx: &mut MemberContext) {
        let Some(source) = self.source() else {
            return;
        };
        match self.upstream {
            // If a process is gone, its machine resets the connection at once.
            _ if !ctx.is_believed_up(source) => self.upstream = ConnectionState::Down,
            ConnectionState::Up { .. } if self.has_lost_its_primary(source, ctx) => {
                self.connect(ctx);
            }
            // Asking the same source again would bring the same answer.
            ConnectionState::Down if self.state == MemberState::TooStale => {}
            ConnectionState::Down => self.connect(ctx),
            ConnectionState::Connecting { connection } => self.send_psync(source, connection, ctx),
            ConnectionState::Up { connection } => {
                let ack = Message::Ack {
                    connection,
                    replid: self.identity.replid,
                    offset: self.log.end(),
                    round: Some(self.cron_count),
                };
                ctx.send(source, ack);
            }
        }
    }

    /// Returns true if the primary has been silent for so long that the connection times out.
    fn has_lost_its_primary(&self, primary: NodeId, ctx: &MemberContext) -> bool {
        let silent = self.silence_of(primary, ctx);
        ctx.policy
            .connection_timeout()
            .is_some_and(|timeout| silent > timeout)
    }

    /// Returns true if this replica is connected to its primary. A member of a set with elections
    /// keeps its connection during a partition, and gives its primary up after the election timeout.
    pub(super) fn has_live_primary(&self, ctx: &MemberContext) -> bool {
        if !matches!(self.upstream, ConnectionState::Up { .. }) {
            return false;
        }
        let Some(timeout) = ctx.election_timeout() else {
            return true;
        };
        let primary = self.role.primary(ctx.me);
        primary.is_some_and(|primary| self.silence_of(primary, ctx) < timeout)
    }

    /// Returns true if a MongoDB primary must step down, because no majority has been in contact
    /// within the election timeout.
    fn has_lost_its_majority(&self, ctx: &MemberContext) -> bool {
        let Some(timeout) = ctx.election_timeout() else {
            return false;
        };
        let is_in_contact = |node: &NodeId| {
            *node == ctx.me || (ctx.policy.has_vote(*node) && self.silence_of(*node, ctx) < timeout)
        };
        let members = self.group.iter().copied();
        members.filter(is_in_contact).count() < majority(ctx.policy.voters(&self.group))
    }

    /// Tells the followers that the primary is alive. A primary that announces itself also
    /// pings all other members.
    pub(super) fn ping(&mut self, ctx: &mut MemberContext) {
        self.drop_crashed(ctx);
        let pings_all = ctx.policy.announces_primary();
        for to in self.others(ctx.me) {
            let connection = self.follower(to).and_then(|follower| follower.connection);
            if (connection.is_some() || pings_all) && ctx.is_believed_up(to) {
                let ping = Message::Ping {
                    connection,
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
        let Some(primary) = self.source() else {
            return;
        };
        if !ctx.is_believed_up(primary) || !ctx.is_believed_up(ctx.me) {
            self.upstream = ConnectionState::Down;
            return;
        }
        self.connections += 1;
        let connection = self.connections;
        self.upstream = ConnectionState::Connecting { connection };
        self.send_psync(primary, connection, ctx);
    }

    fn send_psync(&self, primary: NodeId, connection: ConnectionId, ctx: &mut MemberContext) {
        let message = Message::Psync {
            connection,
            data: self.data_set(),
            hands_over: self.awaits_successor,
        };
        ctx.send(primary, message);
    }

    pub(super) fn data_set(&self) -> DataSetInfo {
        DataSetInfo {
            identity: self.identity,
            lineage: self.lineage.clone(),
            term: self.term,
            offset: self.log.end(),
            log_start: self.log.start(),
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
            connection,
        } = link;
        if ctx.is_mongodb() {
            self.enter_term(theirs.term, ctx);
        } else if theirs.term > self.term && self.is_primary() {
            self.on_newer_term(theirs.term, None, ctx);
        }
        let is_source = self.is_primary() || ctx.is_mongodb() && self.can_be_source_of(theirs);
        // With monitors, a primary stays in its role even if the replica knows a later term.
        if !is_source || (theirs.term > self.term && !ctx.policy.needs_replicaof()) {
            let primary = match self.role {
                // A Redis replica passes nothing on while it has no link to a primary.
                _ if ctx.policy.needs_replicaof() && !self.has_live_primary(ctx) => None,
                MemberRole::Replica { of } => of,
                MemberRole::Primary => None,
            };
            let refusal = Message::NotPrimary {
                connection: Some(connection),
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
            ctx.send(from, Message::Resync { connection, answer });
            self.add_follower(from, Some(connection), start, ctx);
        } else if ctx.is_mongodb() && self.rollback_offset(theirs).is_some() {
            ctx.send(from, Message::Mongo(MongoMessage::TooStale { connection }));
        } else {
            self.request_full_resync(link, ctx);
        }
    }

    /// Returns the oldest offset from which this member can send its log.
    pub(super) fn backlog_start(&self, ctx: &MemberContext) -> u64 {
        let oldest_kept = self.log.end().saturating_sub(ctx.policy.backlog);
        self.log.start().max(oldest_kept)
    }

    /// Returns the offset at which a replica that holds `theirs` can resume from the backlog.
    fn resume_offset(&self, theirs: &DataSetInfo, ctx: &MemberContext) -> Option<u64> {
        let end = self.log.end();
        let backlog_start = self.backlog_start(ctx);

        if let FailoverMode::Members { .. } = ctx.policy.failover {
            // MongoDB resumes where the logs diverge, if the oplog reaches back that far.
            let common = self.rollback_offset(theirs)?;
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

    /// Returns the offset at which the log of `theirs` leaves this member's log, or `None` if the
    /// other member cannot go back there.
    fn rollback_offset(&self, theirs: &DataSetInfo) -> Option<u64> {
        if !theirs.lineage.shares_an_epoch(&self.lineage) {
            // The initial values are not in the log, so only a full copy brings them.
            return None;
        }
        let common = theirs
            .lineage
            .common_offset(theirs.offset, &self.lineage, self.log.end());
        (common >= theirs.log_start).then_some(common)
    }

    pub(super) fn add_follower(
        &mut self,
        node: NodeId,
        connection: Option<ConnectionId>,
        acked: u64,
        ctx: &MemberContext,
    ) {
        self.followers.retain(|known| known.node != node);
        self.followers.push(Follower {
            node,
            connection,
            replid: self.identity.replid,
            acked,
            has_acked: false,
            last_heard: ctx.now(),
        });
        self.followers.shared_sort_by_key(|follower| follower.node);
        // The new follower does not know the commit point yet.
        self.mongo.announced = None;
    }

    /// Returns true if a message belongs to the current connection to the primary. Otherwise
    /// answers the message with a reset.
    pub(super) fn accepts(&mut self, link: PeerLink, term: u64, ctx: &mut MemberContext) -> bool {
        let is_accepted = self.is_upstream(link) && !self.is_past_term(term, ctx);
        if is_accepted {
            if term > self.term && self.mongo.chained_to.is_some() {
                // The source knows of an election that this member has missed.
                self.role = MemberRole::Replica { of: None };
                self.mongo.is_catching_up = false;
            }
            self.term = term;
            if self.follows(link.node) {
                self.note_primary_alive(ctx);
            }
        } else {
            let message = Message::Reset {
                connection: Some(link.connection),
            };
            ctx.send(link.node, message);
        }
        is_accepted
    }

    /// Returns true if this member refuses a primary of `term`, because it knows a later one.
    fn is_past_term(&self, term: u64, ctx: &MemberContext) -> bool {
        term < self.term && !ctx.policy.needs_replicaof()
    }

    pub(super) fn is_upstream(&self, link: PeerLink) -> bool {
        self.source() == Some(link.node) && self.upstream.has_connection(link.connection)
    }

    /// Handles the answer to `Psync`. A repeated request may get two answers, and the second is
    /// ignored if it describes the same data set.
    pub(super) fn on_resync_answer(
        &mut self,
        link: PeerLink,
        answer: &ResyncAnswer,
        ctx: &mut MemberContext,
    ) {
        let PeerLink {
            node: from,
            connection,
        } = link;
        if self.upstream == (ConnectionState::Up { connection }) {
            // The source has restarted or was promoted between its two answers, so its stream does
            // not continue the log that the first answer has brought.
            if answer.data.identity.replid != self.identity.replid {
                self.connect(ctx);
            }
            return;
        }
        if !self.accepts(link, answer.data.term, ctx) {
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

        self.upstream = ConnectionState::Up { connection };
        self.awaits_successor = false;
        let replid = self.identity.replid;
        let offset = self.log.end();
        ctx.emit(ReplicationEvent::Resynced {
            from,
            how: answer.how,
            replid,
            offset,
        });
        let message = Message::Ack {
            connection,
            replid,
            offset,
            round: Some(connection << 32),
        };
        ctx.send(from, message);
        if ctx.is_mongodb() {
            self.after_resync(ctx);
        }
    }

    /// Handles the primary's write that follows offset `start`.
    pub(super) fn on_data(&mut self, start: u64, version: &Arc<Version>, ctx: &mut MemberContext) {
        if matches!(self.upstream, ConnectionState::Connecting { .. }) || start > self.log.end() {
            // The answer to `Psync` was lost, or there is a hole in the stream.
            self.connect(ctx);
        } else if start == self.log.end() && ctx.is_mongodb() {
            self.append_and_stream(version, ctx);
            self.report_progress(ctx);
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
        for PeerLink { node, connection } in self.connected_followers() {
            let message = Message::Data {
                connection,
                term,
                start,
                version: Arc::clone(version),
            };
            ctx.send(node, message);
        }
    }

    /// Returns the connections of the followers that copy from this member directly.
    pub(super) fn connected_followers(&self) -> impl Iterator<Item = PeerLink> {
        self.followers.iter().filter_map(Follower::link)
    }

    /// Asks every replica to acknowledge at once.
    pub(super) fn request_acks(&self, ctx: &mut MemberContext) {
        if ctx.is_mongodb() {
            // Its secondaries acknowledge every write without being asked.
            return;
        }
        for PeerLink { node, connection } in self.connected_followers() {
            ctx.send(node, Message::GetAck { connection });
        }
    }

    pub(super) fn on_get_ack(
        &mut self,
        from: NodeId,
        connection: ConnectionId,
        ctx: &mut MemberContext,
    ) {
        if self.upstream == (ConnectionState::Up { connection }) {
            let message = Message::Ack {
                connection,
                replid: self.identity.replid,
                offset: self.log.end(),
                round: None,
            };
            ctx.send(from, message);
        } else if !self.upstream.has_connection(connection) {
            ctx.send(
                from,
                Message::Reset {
                    connection: Some(connection),
                },
            );
        }
    }

    /// Handles a replica's report that it has the data set `replid` up to `offset`.
    pub(super) fn on_ack(
        &mut self,
        link: PeerLink,
        replid: ReplicationId,
        offset: u64,
        ctx: &mut MemberContext,
    ) {
        let mut index = self
            .follower_index(link.node)
            .filter(|index| self.followers[*index].link() == Some(link));
        // A replica may have taken the answer of an earlier process to the same request. Its offset
        // then refers to another log, and it must connect again.
        if let Some(index) = index.take_if(|index| self.followers[*index].replid != replid) {
            self.followers.remove(index);
        }
        let Some(index) = index else {
            let message = Message::Reset {
                connection: Some(link.connection),
            };
            return ctx.send(link.node, message);
        };
        let follower = &mut self.followers[index];
        follower.acked = follower.acked.max(offset);
        follower.last_heard = ctx.now();
        follower.has_acked = true;
        if self.is_primary() {
            self.on_progress(offset, ctx);
        } else {
            self.relay_ack(link.node, offset, ctx);
        }
    }

    /// Does what a primary can do once a follower has the log up to `offset`.
    pub(super) fn on_progress(&mut self, offset: u64, ctx: &mut MemberContext) {
        if Some(offset) > self.commit_point {
            self.advance_commit_point(ctx);
        }
        self.answer_acknowledged(ctx);
        self.advance_commit(ctx);
        self.finish_handover(ctx);
    }

    pub(super) fn on_ping(
        &mut self,
        from: NodeId,
        connection: Option<ConnectionId>,
        progress: PrimaryProgress,
        ctx: &mut MemberContext,
    ) {
        let PrimaryProgress {
            term,
            offset,
            commit_point,
        } = progress;
        if self.is_past_term(term, ctx) {
            let refusal = Message::NotPrimary {
                connection,
                term: self.term,
                primary: self.role.primary(ctx.me),
            };
            return ctx.send(from, refusal);
        }

        if ctx.is_mongodb() && !self.is_primary() {
            self.enter_term(term, ctx);
        }
        let is_newer = match self.role {
            // If an administrator has promoted two members in the same term, the member with the
            // lower id stays primary.
            MemberRole::Primary => term > self.term || from < ctx.me,
            MemberRole::Replica { of } => term > self.term || of.is_none(),
        };
        if is_newer && ctx.policy.announces_primary() {
            self.follow(Some(from), term, ctx);
        }
        if self.follows(from) {
            self.note_primary_alive(ctx);
            if ctx.is_mongodb() {
                self.on_primary_ping(from, ctx);
            }
        }

        let Some(connection) = connection else { return };
        let link = PeerLink {
            node: from,
            connection,
        };
        self.on_source_progress(link, offset, commit_point, ctx);
    }

    /// Handles a source's report that its log ends at `offset`.
    pub(super) fn on_source_progress(
        &mut self,
        link: PeerLink,
        offset: u64,
        commit_point: Option<u64>,
        ctx: &mut MemberContext,
    ) {
        let PeerLink {
            node: from,
            connection,
        } = link;
        if !self.is_upstream(link) {
            ctx.send(
                from,
                Message::Reset {
                    connection: Some(connection),
                },
            );
        } else if self.upstream == (ConnectionState::Up { connection }) {
            if offset > self.log.end() {
                // Writes arrive before the ping that follows them, so there is a gap.
                return self.connect(ctx);
            }
            self.commit_point = self.commit_point.max(commit_point);
        }
    }

    /// Closes a connection that the other end does not know. A replica then reconnects.
    pub(super) fn on_reset(
        &mut self,
        node: NodeId,
        connection: Option<ConnectionId>,
        ctx: &mut MemberContext,
    ) {
        self.followers
            .retain(|follower| (follower.node, follower.connection) != (node, connection));
        if connection.is_some_and(|connection| self.is_upstream(PeerLink { node, connection })) {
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
        if ctx.policy.needs_replicaof() {
            // A real replica of a replica gets the writes through it. Here it gets them directly.
            if self.follows(from) && primary.is_some_and(|primary| primary != ctx.me) {
                self.follow(primary, term, ctx);
            }
        } else if term > self.term {
            if ctx.is_mongodb() && !self.is_primary() {
                self.enter_term(term, ctx);
            }
            if ctx.policy.monitors().is_some() {
                // This member stays a primary until a monitor demotes it. But a replica that has
                // gone over to a later one has closed its connection, and no longer counts.
                self.followers.retain(|follower| follower.node != from);
            }
            self.on_newer_term(term, primary, ctx);
        } else if self.mongo.chained_to == Some(from) {
            self.give_up_source(ctx);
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
