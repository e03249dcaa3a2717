//! The state of one SQL server.

use std::{collections::VecDeque, sync::Arc};

use super::{
    ReplicationFault,
    context::SqlContext,
    lock_store::initial_standbys,
    log::{SqlEntry, SqlLog, SqlPosition, TimelineId},
    message::{MemberAnswer, SqlMessage, SqlMessageBody, StandbyReport},
    policy::SqlPolicy,
};
use crate::{
    base::{NodeId, OperationId, Seed, SimDuration, SimTime},
    data::{KeyState, Version},
    protocol::{ClientRequest, DiscardedBranch},
};

/// One database server, with the Patroni that may run beside it.
#[derive(Debug, Clone)]
pub struct SqlServer {
    pub(super) role: SqlRole,
    pub(super) process: ProcessState,
    /// When the database last stopped answering.
    pub(super) away_since: SimTime,
    /// The timeline on which it writes, or wrote last.
    pub(super) timeline: TimelineId,
    pub(super) log: SqlLog,
    /// Its disk has the log up to here. It sends nothing beyond.
    pub(super) stored: SqlPosition,
    pub(super) commits: CommitState,
    /// The connections of the standbys that follow it.
    pub(super) links: Vec<StandbyLink>,
    pub(super) upstream: UpstreamLink,
    pub(super) replay: ReplayState,
    /// Requests that wait for a row lock, a table lock or a log position.
    pub(super) waiting: Vec<ClientRequest>,
    pub(super) patroni: PatroniAgent,
    /// The entries that it discarded last. Only the screen reads them.
    pub(super) discarded: Option<Arc<DiscardedBranch>>,
    /// The seed key of its last message.
    messages_sent: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SqlRole {
    Primary,
    /// It becomes a primary at this time, or once it has applied its log.
    Promoting(SimTime),
    Standby,
}

/// The state of the database process. The host may run without it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ProcessState {
    Running,
    /// It answers from this time on.
    Starting(SimTime),
    /// It stops at this time, or once its standbys have the log.
    Stopping(SimTime),
    Stopped,
    Killed,
}

/// The commits of a primary.
#[derive(Debug, Clone, Default)]
pub(super) struct CommitState {
    /// In the order of the log.
    pub(super) pending: Vec<PendingCommit>,
    /// Writes that are only in memory, each with the row that it replaced.
    pub(super) unflushed: Vec<(Arc<Version>, KeyState)>,
    /// The end of the log after the last note.
    pub(super) noted: SqlPosition,
    /// When the log last got a record.
    pub(super) appended_at: SimTime,
    pub(super) is_semi_sync_suspended: bool,
}

/// A commit that is in the log, and not yet answered.
#[derive(Debug, Clone)]
pub(super) struct PendingCommit {
    pub(super) op: OperationId,
    pub(super) version: Arc<Version>,
    pub(super) position: SqlPosition,
    pub(super) stage: CommitStage,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CommitStage {
    /// It waits for standbys, hides its row and holds its lock.
    Hidden,
    /// It waits for a replica, and others see its row (`AFTER_COMMIT`).
    Shown,
    /// It waits only for its own process, and still hides its row.
    Confirmed,
}

/// A connection, as the sending server knows it.
#[derive(Debug, Clone, Default)]
pub(super) struct StandbyLink {
    pub(super) standby: NodeId,
    pub(super) connection: u64,
    pub(super) sent: SqlPosition,
    pub(super) packets_sent: u64,
    /// Packets that TCP has not acknowledged: number, time, and the position before each.
    pub(super) unacknowledged: VecDeque<(u64, SimTime, SqlPosition)>,
    /// Retransmissions in vain. While there are any, TCP sends nothing new.
    pub(super) retries: u32,
    pub(super) retry_at: SimTime,
    pub(super) check_at: SimTime,
    pub(super) last_sent: SimTime,
    pub(super) last_heard: SimTime,
    pub(super) report: StandbyReport,
    /// The standby counts as synchronous only once it has received the log up to here.
    pub(super) catch_up_to: SqlPosition,
    pub(super) replay_lag: Option<SimDuration>,
    /// MariaDB: since when the send buffer is full.
    pub(super) blocked_since: Option<SimTime>,
    /// MariaDB: the replica's new connection and its position. It gets nothing before this one has ended.
    pub(super) successor: Option<(u64, SqlPosition)>,
}

impl StandbyLink {
    pub(super) fn new(standby: NodeId, connection: u64, from: SqlPosition, now: SimTime) -> Self {
        Self {
            standby,
            connection,
            sent: from,
            retry_at: now,
            check_at: now,
            last_sent: now,
            last_heard: now,
            report: StandbyReport {
                received: from,
                ..StandbyReport::default()
            },
            catch_up_to: from,
            ..Self::default()
        }
    }

    pub(super) fn has_caught_up(&self) -> bool {
        self.report.received >= self.catch_up_to
    }
}

/// A standby's connection, as it knows it itself.
#[derive(Debug, Clone, Default)]
pub(super) struct UpstreamLink {
    /// The server that it is configured to follow.
    pub(super) primary: Option<NodeId>,
    pub(super) connection: u64,
    pub(super) state: ReceiverState,
    /// The last heard of the primary, or the start of the attempt to connect.
    pub(super) since: SimTime,
    pub(super) check_at: SimTime,
    pub(super) last_packet: u64,
    /// The answer to its last attempt to connect.
    pub(super) fault: Option<ReplicationFault>,
    /// Set until it has got the copy that it needs. The database stays down so long.
    pub(super) needs: Option<CopyKind>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum ReceiverState {
    /// It follows nobody, or has given up.
    #[default]
    Idle,
    /// An administrator has stopped it.
    Paused,
    Connecting,
    /// It waits before its next attempt to connect.
    Resting,
    Streaming,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum CopyKind {
    Rewind,
    Full,
}

/// How far a standby has applied its log.
#[derive(Debug, Clone, Default)]
pub(super) struct ReplayState {
    /// On a primary: what it had applied as a standby.
    pub(super) applied: SqlPosition,
    /// The rest of the log, oldest first.
    pub(super) backlog: VecDeque<ReceivedBatch>,
    pub(super) state: ApplyState,
    /// When the primary committed the last write that this standby has applied.
    pub(super) last_commit_at: Option<SimTime>,
    /// When the long query ends.
    pub(super) query_until: SimTime,
}

/// Entries that arrived together.
#[derive(Debug, Clone, Copy)]
pub(super) struct ReceivedBatch {
    pub(super) end: SqlPosition,
    pub(super) received_at: SimTime,
    pub(super) stored_at: SimTime,
    pub(super) applied_at: SimTime,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ApplyState {
    #[default]
    Running,
    /// An administrator has stopped it.
    Paused,
    /// A long query needs rows that the next entry removes.
    BlockedByQuery,
    /// It runs, but will fail at the next entry with [`ReplicationFault::OutOfOrder`].
    Ahead,
    Failed(ReplicationFault),
}

/// Patroni on one server.
#[derive(Debug, Clone, Default)]
pub(super) struct PatroniAgent {
    /// The time of its next round; `None` while it does not run.
    pub(super) round_at: Option<SimTime>,
    /// True if it believes that it holds the leader lock.
    pub(super) holds_lock: bool,
    pub(super) etcd_lost_at: Option<SimTime>,
    /// The leader's position and the other members, as last read from etcd.
    pub(super) known_position: SqlPosition,
    pub(super) known_members: Vec<NodeId>,
    pub(super) poll: Option<MemberPoll>,
    pub(super) polls_begun: u64,
    /// The standbys of which one must confirm a commit, and the end of the log when Patroni chose them.
    pub(super) standbys: Vec<NodeId>,
    pub(super) standbys_since: SqlPosition,
    /// The leader's position for which it has reported that it is too far behind.
    pub(super) reported_lag: Option<SqlPosition>,
}

/// Patroni asks the other members for their state.
#[derive(Debug, Clone)]
pub(super) struct MemberPoll {
    pub(super) until: SimTime,
    pub(super) answers: Vec<(NodeId, MemberAnswer)>,
}

impl SqlServer {
    /// All standbys are connected before the run begins.
    pub(in crate::protocol) fn new(me: NodeId, policy: &SqlPolicy, _: Seed) -> Self {
        let primary = policy.servers.initial_primary;
        let now = SimTime::ZERO;
        let start = SqlPosition::default();
        let timeline = TimelineId {
            number: 1,
            primary,
            since: now,
        };
        let is_primary = me == primary;
        let others = || {
            policy
                .servers
                .members
                .iter()
                .copied()
                .filter(|node| *node != me)
        };
        let link = |node| StandbyLink::new(node, 0, start, now);
        Self {
            role: if is_primary {
                SqlRole::Primary
            } else {
                SqlRole::Standby
            },
            process: ProcessState::Running,
            away_since: now,
            timeline,
            log: SqlLog::new(timeline),
            stored: start,
            commits: CommitState::default(),
            links: others().filter(|_| is_primary).map(link).collect(),
            upstream: UpstreamLink {
                primary: (!is_primary).then_some(primary),
                state: if is_primary {
                    ReceiverState::Idle
                } else {
                    ReceiverState::Streaming
                },
                ..UpstreamLink::default()
            },
            replay: ReplayState::default(),
            waiting: Vec::new(),
            patroni: PatroniAgent {
                holds_lock: is_primary && policy.patroni.is_some(),
                known_members: others().filter(|_| policy.patroni.is_some()).collect(),
                standbys: initial_standbys(policy).filter(|_| is_primary).collect(),
                ..PatroniAgent::default()
            },
            discarded: None,
            messages_sent: 0,
        }
    }

    pub(super) fn send(
        &mut self,
        to: NodeId,
        connection: u64,
        body: SqlMessageBody,
        ctx: &mut SqlContext,
    ) {
        self.messages_sent += 1;
        ctx.send(
            to,
            Box::new(SqlMessage {
                cause: self.messages_sent,
                connection,
                body,
            }),
        );
    }

    /// Removes the entries after `end` from the log.
    pub(super) fn truncate_log(&mut self, end: SqlPosition, now: SimTime) {
        self.remember_discarded(end, now);
        self.log.truncate(end);
    }

    /// Remembers the writes after `end`, which the server is about to discard.
    pub(super) fn remember_discarded(&mut self, end: SqlPosition, now: SimTime) {
        let entries = self.log.between(end, self.log.end());
        let versions = entries.filter_map(SqlEntry::version);
        if let Some(branch) = DiscardedBranch::of(now, end.writes, versions) {
            self.discarded = Some(branch);
        }
    }

    pub(crate) fn role(&self) -> SqlRole {
        self.role
    }

    /// True if the database answers queries.
    pub(crate) fn is_running(&self) -> bool {
        self.process == ProcessState::Running
    }

    /// True if the database process is gone.
    pub(super) fn is_down(&self) -> bool {
        matches!(self.process, ProcessState::Stopped | ProcessState::Killed)
    }

    pub(crate) fn takes_writes(&self) -> bool {
        self.role == SqlRole::Primary && self.is_running()
    }

    /// When the server last became a primary.
    pub(crate) fn promoted_at(&self) -> SimTime {
        self.timeline.since
    }

    /// Writes in its log that its readers do not see yet.
    pub(super) fn hidden_writes(&self) -> impl Iterator<Item = &Arc<Version>> {
        let from = if self.role == SqlRole::Primary {
            self.log.end()
        } else {
            self.replay.applied
        };
        let commits = self
            .commits
            .pending
            .iter()
            .filter(|commit| commit.stage != CommitStage::Shown);
        let backlog = self
            .log
            .between(from, self.log.end())
            .filter_map(SqlEntry::version);
        commits.map(|commit| &commit.version).chain(backlog)
    }
}
