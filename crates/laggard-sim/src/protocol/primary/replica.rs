//! One member of a replica set: its state, its messages, and its changes of role.

use std::sync::Arc;

use crate::{
    action::{Durability, FailoverMode, PrimaryPolicy},
    base::{ActorId, NodeId, OperationTable, RandomPurpose, Seed, SimDuration, SimTime, WriteId},
    data::Version,
    protocol::{ActorIds, ClientRequest, DiscardedBranch},
};

use super::{
    ConnectionId, DataSetInfo, ElectionKind, EpochHistory, LastEntry, LeaderEpoch, MemberReport,
    MemberRole, MemberTimer, PromotionCause, ReplicaSetMessage as Message, ReplicationEvent,
    ReplicationId, ReplicationIdPair,
    contacts::Contacts,
    link::{ConnectionState, Follower, PeerLink, index_of},
    log::ReplicationLog,
    member_context::MemberContext,
    message::PrimaryProgress,
    mongodb::state::{MemberState, MongoState},
    monitor::Monitor,
    regional::RegionalState,
};

/// One process of a replica set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct ReplicaSetMember {
    /// The members of the set, including this one.
    pub(super) group: Arc<[NodeId]>,

    // These fields survive a crash.
    pub(crate) role: MemberRole,
    /// The term of the current primary, as far as this member knows. The primary may be this member
    /// itself.
    pub(super) term: u64,
    /// The time of its last promotion. Only observers read it, where terms give no order.
    pub(super) promoted_at: Option<SimTime>,
    /// The last term in which a failover has promoted it.
    failover_term: Option<u64>,
    pub(super) log: ReplicationLog,
    /// The offset up to which a majority has the log, as far as this member knows. It never exceeds
    /// the end of the log, and is `None` after the data set was replaced.
    pub(super) commit_point: Option<u64>,
    pub(super) lineage: EpochHistory,
    pub(super) identity: ReplicationIdPair,
    /// The last snapshot; `None` with a journal.
    pub(super) disk: Option<DiskSnapshot>,
    pub(super) election: ElectionState,
    pub(super) monitor: Option<Monitor>,
    /// Whether the member has data that it may serve. Only MongoDB's rules change this.
    pub(super) state: MemberState,
    /// The state of replication between regions. It is empty unless several regions hold one table.
    pub(super) regional: RegionalState,
    /// The last writes rolled back, newest last. MongoDB keeps them in files.
    pub(super) rolled_back: Vec<WriteId>,
    pub(super) rolled_back_count: u64,
    /// The log entries that this member discarded last. Only the screen reads them.
    pub(super) discarded: Option<Arc<DiscardedBranch>>,

    // These counters only grow, so their values never repeat.
    pub(super) leaderships: u16,
    pub(super) starts: u64,
    pub(super) connections: ConnectionId,
    pub(super) cron_count: u64,

    // A crash resets these fields.
    pub(super) run_id: u64,
    pub(super) replicating_writes: OperationTable<ReplicatingWrite>,
    pub(super) followers: Vec<Follower>,
    pub(super) upstream: ConnectionState,
    /// When this replica was last seen to be connected to a primary. Only monitors ask for it.
    pub(super) last_connected: Option<SimTime>,
    /// Replicas that need all data, with their connections.
    pub(super) awaiting_full_resync: Vec<PeerLink>,
    pub(super) running_resyncs: Vec<RunningResync>,
    pub(super) incoming_copy: Option<IncomingCopy>,
    pub(super) handover: Option<Box<Handover>>,
    /// True from the moment at which this member steps down in a handover, until it is in sync with
    /// its successor (Redis: `failover-in-progress`).
    pub(super) awaits_successor: bool,
    /// The replicas that lagged when this primary was told to stop. Only Redis waits for them.
    pub(super) awaited_at_exit: Option<Vec<NodeId>>,
    pub(super) contacts: Contacts,
    pub(super) mongo: MongoState,
}

/// The last snapshot of a member without a journal. It is always a prefix of the member's log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct DiskSnapshot {
    pub(super) data: DataSetInfo,
    pub(super) contents: Arc<[Arc<Version>]>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ElectionState {
    /// The newest term in which the member has voted. This field survives a crash.
    pub(super) voted_term: u64,
    /// When the member last received a message from a primary, or voted.
    pub(super) last_heard: SimTime,
    /// The number of times that the member has asked for pre-votes.
    pub(super) pre_vote_round: u32,
    /// The members that would elect this member, according to their pre-votes.
    pub(super) pre_votes: Option<Ballot>,
    /// True if the member has asked for pre-votes although it may have a primary. A message from
    /// that primary then does not cancel them.
    pub(super) is_challenging: bool,
    /// The members that voted for this member.
    pub(super) votes: Option<Ballot>,
}

/// The votes that a candidate has collected in one term.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Ballot {
    pub(super) term: u64,
    pub(super) voters: Vec<NodeId>,
}

/// A copy of all data that a primary is making for a replica.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RunningResync {
    pub(super) link: PeerLink,
    pub(super) since: SimTime,
}

/// A copy of all data that a replica is loading.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct IncomingCopy {
    pub(super) connection: ConnectionId,
    /// If the copy is not complete by this time, the replica answers from its old data again.
    pub(super) overdue_at: SimTime,
}

/// A planned change of primary. Writes wait until the successor `to` has the whole log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Handover {
    pub(super) to: NodeId,
    pub(super) paused: Vec<Arc<ClientRequest>>,
}

/// A write that waits for replicas.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct ReplicatingWrite {
    pub(super) write: WriteId,
    pub(super) offset: u64,
    pub(super) request: Arc<ClientRequest>,
}

impl ReplicaSetMember {
    /// Creates a member at the start of a run, when all hold the same data and are connected.
    pub(in crate::protocol) fn new(me: NodeId, policy: &PrimaryPolicy, seed: Seed) -> Self {
        let group = &policy.groups[policy.group_index(me)];
        let primary = group.initial_primary;
        let actor = ActorIds::first_actor_of_founder(primary);
        let members = Arc::<[NodeId]>::from(group.members.as_slice());
        let is_primary = primary == me;
        let replid = ReplicationId::of(seed, actor);
        let follower = |node| Follower {
            node,
            connection: Some(1),
            replid,
            acked: 0,
            has_acked: true,
            last_heard: SimTime::ZERO,
        };
        let replicas = members
            .iter()
            .copied()
            .filter(|node| is_primary && *node != primary && !policy.arbiters().contains(node));
        let is_arbiter = policy.arbiters().contains(&me);
        let is_monitored = policy
            .monitors()
            .is_some_and(|monitors| monitors.nodes.contains(&me));
        Self {
            role: if is_primary {
                MemberRole::Primary
            } else {
                MemberRole::Replica { of: Some(primary) }
            },
            term: 1,
            promoted_at: None,
            failover_term: None,
            log: ReplicationLog::default(),
            commit_point: Some(0),
            lineage: EpochHistory::new(LeaderEpoch {
                actor,
                term: 1,
                start: 0,
            }),
            identity: ReplicationIdPair::new(replid),
            disk: None,
            election: ElectionState::default(),
            monitor: is_monitored.then(|| Monitor::new(primary, &members)),
            state: if is_arbiter {
                MemberState::Arbiter
            } else {
                MemberState::Ready
            },
            regional: RegionalState::new(me, policy),
            rolled_back: Vec::new(),
            rolled_back_count: 0,
            discarded: None,
            leaderships: u16::from(is_primary),
            starts: 0,
            connections: 1,
            cron_count: 0,
            run_id: run_id(seed, me, 0),
            replicating_writes: OperationTable::default(),
            followers: replicas.map(follower).collect(),
            upstream: if is_primary || is_arbiter {
                ConnectionState::Down
            } else {
                ConnectionState::Up { connection: 1 }
            },
            last_connected: None,
            awaiting_full_resync: Vec::new(),
            running_resyncs: Vec::new(),
            incoming_copy: None,
            handover: None,
            awaits_successor: false,
            awaited_at_exit: None,
            contacts: Contacts::default(),
            mongo: MongoState::new(),
            group: members,
        }
    }

    /// Starts the periodic work, each kind at its own random phase.
    pub(super) fn start(&mut self, ctx: &mut MemberContext) {
        if matches!(ctx.policy.durability, Durability::Snapshot { .. }) && self.disk.is_none() {
            self.disk = Some(self.snapshot(ctx));
        }
        self.contacts = Contacts::all_at(ctx.now());

        let phase = |kind: u64, period: SimDuration| {
            let mut draws = ctx.draws(RandomPurpose::CronPhase, (self.starts << 8) | kind);
            draws.duration_below(period)
        };
        let cron = phase(0, ctx.policy.ack_every);
        let monitor_phase = ctx
            .policy
            .monitors()
            .map(|monitors| phase(1, monitors.period()));

        ctx.set_timer(MemberTimer::Cron, cron);
        if let (Some(monitor), Some(phase)) = (&mut self.monitor, monitor_phase) {
            monitor.start(ctx.now());
            ctx.set_timer(MemberTimer::Monitor, phase);
        }
        if let Durability::Snapshot { every } = ctx.policy.durability {
            ctx.set_timer(MemberTimer::Snapshot, every);
        }
        self.start_election_timer(ctx);
    }

    /// Discards all state that is only in memory, including the writes since the last snapshot.
    pub(super) fn crash(&mut self, ctx: &mut MemberContext) {
        self.replicating_writes = OperationTable::default();
        self.disconnect();
        self.last_connected = None;
        self.handover = None;
        self.awaited_at_exit = None;
        self.regional.crash();
        self.restore_from_disk(ctx);
        if ctx.is_mongodb() {
            self.forget_volatile_state();
        }
    }

    /// Replaces the data by an empty data set with a new id, because the disk is lost.
    pub(super) fn wipe(&mut self, ctx: &mut MemberContext) {
        let (actor, replid) = self.next_leadership(ctx);
        self.log.reset_to(0);
        self.commit_point = None;
        self.lineage = EpochHistory::new(LeaderEpoch {
            actor,
            term: 0,
            start: 0,
        });
        self.identity = ReplicationIdPair::new(replid);
        self.disk = None;
        if ctx.is_mongodb() && self.state != MemberState::Arbiter {
            self.state = MemberState::InitialSync;
        }
    }

    /// Restarts the process. If members elect their primary, this member returns as a replica.
    /// Otherwise it resumes the role that its configuration file names.
    pub(super) fn restart(&mut self, ctx: &mut MemberContext) {
        self.starts += 1;
        self.run_id = run_id(ctx.inputs.seed, ctx.me, self.starts);
        self.start(ctx);
        if let FailoverMode::Members { .. } = ctx.policy.failover {
            self.role = MemberRole::Replica { of: None };
        } else if self.is_primary() || self.awaits_successor {
            self.become_primary(self.term, PromotionCause::Restarted, ctx);
        } else {
            // Redis restores its replication id and offset from a snapshot, but not if there is an
            // append-only file.
            self.identity.has_unshared_offset |= ctx.policy.durability == Durability::Journal;
            self.connect(ctx);
        }
    }

    pub(super) fn on_timer(&mut self, timer: MemberTimer, ctx: &mut MemberContext) {
        match timer {
            MemberTimer::Cron => {
                self.note_connection(ctx);
                self.cron(ctx);
            }
            MemberTimer::Monitor => {
                if let Some(monitor) = self.running_monitor() {
                    monitor.on_timer(ctx);
                }
            }
            MemberTimer::Election => self.check_election_timeout(ctx),
            MemberTimer::Takeover => self.try_takeover(ctx),
            MemberTimer::WaitTimeout(op) => self.on_wait_timeout(op, ctx),
            MemberTimer::Snapshot => self.save_snapshot(ctx),
            MemberTimer::RetryRead(op) => self.retry_read(op, ctx),
            MemberTimer::FullResync => self.start_full_resyncs(ctx),
            MemberTimer::FullResyncDone => self.finish_full_resyncs(ctx),
        }
    }

    pub(super) fn on_message(&mut self, from: NodeId, message: &Message, ctx: &mut MemberContext) {
        self.note_contact(from, ctx);
        let link = |&connection| PeerLink {
            node: from,
            connection,
        };
        match message {
            Message::Psync {
                connection,
                data,
                hands_over,
            } => {
                if *hands_over {
                    self.succeed(from, data.term, ctx);
                }
                self.on_psync(link(connection), data, ctx);
            }
            Message::Resync { connection, answer } => {
                self.on_resync_answer(link(connection), answer, ctx);
                self.commit_received_writes(ctx);
            }
            Message::Copying {
                connection,
                remaining,
            } => {
                self.on_copying(link(connection), *remaining, ctx);
            }
            Message::Data {
                connection,
                term,
                start,
                version,
            } => {
                if self.accepts(link(connection), *term, ctx) {
                    self.on_data(*start, version, ctx);
                    self.commit_received_writes(ctx);
                }
            }
            Message::Ack {
                connection,
                replid,
                offset,
                ..
            } => self.on_ack(link(connection), *replid, *offset, ctx),
            Message::GetAck { connection } => self.on_get_ack(from, *connection, ctx),
            Message::Ping {
                connection,
                term,
                offset,
                commit_point,
                ..
            } => {
                let progress = PrimaryProgress {
                    term: *term,
                    offset: *offset,
                    commit_point: *commit_point,
                };
                self.on_ping(from, *connection, progress, ctx);
            }
            Message::Reset { connection } => self.on_reset(from, *connection, ctx),
            Message::NotPrimary { term, primary, .. } => {
                self.on_not_primary(from, *term, *primary, ctx);
            }
            Message::Forward(request) => self.on_forward(request, ctx),
            Message::Mongo(message) => self.on_mongo_message(from, message, ctx),
            Message::Region(message) => self.on_region_message(from, message, ctx),
            Message::ForwardReply { op, answer } => {
                self.regional.abandon(*op);
                ctx.relay(*op, answer.clone(), from);
            }
            // Sentinel's pings queue behind its own `PUBLISH`, which waits like any other write.
            Message::Probe { .. } if self.awaited_at_exit.is_some() => {}
            Message::Probe { round } => {
                self.note_connection(ctx);
                let report = self.report(ctx);
                let round = *round;
                ctx.send(from, Message::Report { round, report });
            }
            Message::Promote { term } => self.on_promote(*term, ctx),
            Message::Follow { term, primary, .. } => self.on_follow(*term, *primary, ctx),
            Message::TakeOver { .. } => self.on_take_over(from, ctx),
            Message::HandOver { term } => self.succeed(from, *term, ctx),
            Message::RequestVote {
                from: ElectionKind::Monitor,
                ..
            }
            | Message::Vote {
                from: ElectionKind::Monitor,
                ..
            }
            | Message::Report { .. }
            | Message::AskDown { .. }
            | Message::Opinion { .. } => {
                if let Some(monitor) = self.running_monitor() {
                    monitor.on_message(from, message, ctx);
                }
            }
            Message::RequestVote { .. } | Message::Vote { .. } | Message::StepUp { .. } => {
                self.on_election_message(from, message, ctx);
            }
        }
    }

    /// Returns the monitor of this machine. A clean stop ends it at once, even if the server waits.
    fn running_monitor(&mut self) -> Option<&mut Monitor> {
        if self.awaited_at_exit.is_some() {
            return None;
        }
        self.monitor.as_mut()
    }

    fn note_connection(&mut self, ctx: &MemberContext) {
        if ctx.policy.monitors().is_some() && self.has_live_primary(ctx) {
            self.last_connected = Some(ctx.now());
        }
    }

    /// Returns the answer to a monitor's probe (Redis: `INFO`).
    fn report(&self, ctx: &MemberContext) -> MemberReport {
        // An append-only file restores the data, but not the offset.
        let has_lost_offset = ctx.policy.is_redis
            && ctx.policy.durability == Durability::Journal
            && self.starts > 0
            && self.last_connected.is_none();
        let disconnected_since = match self.last_connected {
            Some(time) if !self.has_live_primary(ctx) => Some(time),
            _ => None,
        };
        MemberReport {
            role: self.role,
            term: self.confirmed_term(),
            has_won_failover: self.failover_term == Some(self.confirmed_term()),
            offset: if has_lost_offset { 0 } else { self.log.end() },
            run_id: self.run_id,
            disconnected_since,
        }
    }

    pub(super) fn note_contact(&mut self, node: NodeId, ctx: &MemberContext) {
        self.contacts.note(node, &self.group, ctx.now());
    }

    /// Returns the time since the last message from `node`.
    pub(super) fn silence_of(&self, node: NodeId, ctx: &MemberContext) -> SimDuration {
        self.contacts.silence_of(node, &self.group, ctx.now())
    }

    /// Returns this member's record of the follower `node`.
    pub(super) fn follower(&self, node: NodeId) -> Option<&Follower> {
        Some(&self.followers[self.follower_index(node)?])
    }

    pub(super) fn follower_index(&self, node: NodeId) -> Option<usize> {
        index_of(node, &self.followers, |follower| follower.node)
    }

    /// Makes this member the primary of `term`, writing under a new actor.
    pub(super) fn become_primary(
        &mut self,
        term: u64,
        how: PromotionCause,
        ctx: &mut MemberContext,
    ) {
        let (actor, replid) = self.next_leadership(ctx);
        let offset = self.log.end();
        // A monitor's `REPLICAOF NO ONE` leaves the data set of a primary as it is.
        if !(self.is_primary() && how == PromotionCause::FailedOver) {
            self.identity.shift(replid, offset);
        }
        self.lineage = self.lineage.with(LeaderEpoch {
            actor,
            term,
            start: offset,
        });
        self.role = MemberRole::Primary;
        self.last_connected = None;
        self.awaits_successor = false;
        if how != PromotionCause::Restarted {
            self.promoted_at = Some(ctx.now());
        }
        if how == PromotionCause::FailedOver {
            self.failover_term = Some(term);
        }
        self.term = term;
        self.disconnect();
        self.contacts = Contacts::all_at(ctx.now());
        ctx.emit(ReplicationEvent::BecamePrimary {
            term,
            replid: self.identity.replid,
            offset,
            how,
        });
        self.start_leading_region(ctx);
    }

    /// Makes this member a replica of `of`, or of nobody if it knows no primary.
    pub(super) fn follow(&mut self, of: Option<NodeId>, term: u64, ctx: &mut MemberContext) {
        self.term = self.term.max(term);
        if self.role == (MemberRole::Replica { of }) {
            return;
        }
        if self.is_primary() {
            self.interrupt_reads(ctx);
        }
        self.role = MemberRole::Replica { of };
        self.awaits_successor = false;
        self.stop_leading_region();
        self.disconnect_waiting(ctx);
        self.disconnect();
        if self.state != MemberState::Arbiter {
            ctx.emit(ReplicationEvent::BecameReplica { of, term });
        }
        self.connect(ctx);
    }

    fn disconnect(&mut self) {
        self.followers.clear();
        self.awaiting_full_resync.clear();
        self.running_resyncs.clear();
        self.incoming_copy = None;
        self.drop_source();
    }

    /// Closes the connection to the member from which this one copies the log.
    pub(super) fn drop_source(&mut self) {
        self.upstream = ConnectionState::Down;
        self.mongo.chained_to = None;
        self.mongo.is_catching_up = false;
    }

    /// Returns the member from which this one copies the log. That is its primary, unless it copies
    /// from a secondary under MongoDB's rules.
    pub(super) fn source(&self) -> Option<NodeId> {
        match self.role {
            MemberRole::Replica { of } if self.state != MemberState::Arbiter => {
                self.mongo.chained_to.or(of)
            }
            MemberRole::Replica { .. } | MemberRole::Primary => None,
        }
    }

    pub(super) fn last_entry(&self) -> LastEntry {
        self.lineage.last_entry(self.log.end())
    }

    pub(crate) fn term(&self) -> u64 {
        self.term
    }

    /// Returns a new actor, and the id of the data set that begins with that actor. Each period as
    /// primary has its own actor, so that the member never reuses the dots of discarded writes.
    pub(super) fn next_leadership(&mut self, ctx: &MemberContext) -> (ActorId, ReplicationId) {
        let actor = ctx
            .inputs
            .placement
            .actors()
            .actor(ctx.me, self.leaderships);
        self.leaderships = self.leaderships.saturating_add(1);
        (actor, ReplicationId::of(ctx.inputs.seed, actor))
    }

    pub(crate) fn is_primary(&self) -> bool {
        self.role == MemberRole::Primary
    }

    pub(super) fn follows(&self, node: NodeId) -> bool {
        self.role == (MemberRole::Replica { of: Some(node) })
    }

    /// Returns the other members of the group.
    pub(super) fn others(&self, me: NodeId) -> Vec<NodeId> {
        self.group
            .iter()
            .copied()
            .filter(|node| *node != me)
            .collect()
    }
}

fn run_id(seed: Seed, me: NodeId, starts: u64) -> u64 {
    seed.stream(RandomPurpose::RunId, [u64::from(me.0), starts])
        .bits()
}
