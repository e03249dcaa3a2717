//! Queries about SQL servers for the simulation: their true state, what their monitoring reports,
//! and the writes that they still hide.

use std::{iter::successors, sync::Arc};

use super::{
    ApplyState, LeaderLock, ProcessState, ReceiverState, ReplicationFault, SqlMessage, SqlRole,
    SqlServer,
    message::{SqlMessageBody, StandbyReport},
    policy::{AdminOrder, SemiSyncMode, SqlPolicy},
    replica::{CommitStage, PendingCommit, StandbyLink},
};
use crate::{
    action::NodeStatus,
    base::{KeyId, NodeId, SimDuration, SimTime, WriteId},
    data::{KeyState, Version},
    protocol::{Divergence, LogEntryView, LogView, MAX_SHOWN_ENTRIES, ProtocolMessage},
    sim::{NetworkMessage, Simulation},
};

/// One SQL server at one instant.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SqlServerView {
    /// Its role.
    pub role: SqlRole,
    /// The state of its database process.
    pub process: ProcessState,
    /// The server that it is configured to follow.
    pub follows: Option<NodeId>,
    /// The server whose writes reach it: the one that it follows, or the start of the chain if that
    /// one is a standby which passes its log on.
    pub fed_by: Option<NodeId>,
    /// The state of its connection to the primary.
    pub receiver: ReceiverState,
    /// True if it cannot replicate until it has got the data of another server, by a copy or a rewind.
    pub needs_copy: bool,
    /// Whether it applies its log.
    pub apply: ApplyState,
    /// The reason why it has stopped replicating.
    pub fault: Option<ReplicationFault>,
    /// The number of writes in its log.
    pub received: u64,
    /// The number of writes that its readers see.
    pub applied: u64,
    /// The oldest writes (at most 64) that the server has in its log but that its readers do not
    /// see yet.
    pub hidden: Vec<(KeyId, WriteId)>,
    /// The number of commits that wait for a standby.
    pub waiting_commits: usize,
    /// The standbys whose confirmation counts now.
    pub synchronous: Vec<NodeId>,
    /// True if MariaDB has fallen back to asynchronous commits.
    pub is_semi_sync_suspended: bool,
    /// Its lag as operators see it, or `None` on a primary.
    pub monitored_lag: Option<MonitoredLag>,
    /// PostgreSQL's `now() - pg_last_xact_replay_timestamp()` on a standby. It also grows while
    /// nobody writes. `None` before the standby has applied a write.
    pub last_commit_age: Option<SimDuration>,
    /// The state of its Patroni, or `None` without Patroni.
    pub patroni: Option<PatroniStatus>,
}

/// The largest number of writes in [`SqlServerView::hidden`].
const MAX_HIDDEN: usize = 64;

/// A standby's lag as operators see it: PostgreSQL's `replay_lag`, or MariaDB's
/// `Seconds_Behind_Master`. Both are wrong during a partition (PostgreSQL rule 16, MariaDB rules 10
/// to 13).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MonitoredLag {
    /// The monitoring reports this lag.
    Of(SimDuration),
    /// `replay_lag` is NULL, as the standby was current and idle at its last report.
    Idle,
    /// The standby has no row in `pg_stat_replication`; `Seconds_Behind_Master` is NULL.
    Unknown,
}

/// The state of the Patroni beside a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PatroniStatus {
    /// It does not run.
    Down,
    /// It does not believe that it holds the lock.
    Member,
    /// It believes that it holds the lock.
    Leader,
    /// It no longer reaches etcd.
    WithoutEtcd,
}

/// Returns true if `to` would add a write from this message to its log, or would replace its data
/// by the copy in the message.
pub(crate) fn brings_new_data(
    run: &Simulation,
    from: NodeId,
    to: NodeId,
    message: &SqlMessage,
    _: impl Fn(NodeId, KeyId, &KeyState) -> bool,
) -> bool {
    let Some(server) = run.sql_server(to) else {
        return false;
    };
    if !server.is_upstream(from, message.connection) {
        return false;
    }
    match &message.body {
        SqlMessageBody::Entries { entries, .. } => match &server.binlog {
            Some(binlog) => entries.iter().any(|entry| {
                let is_read = server.upstream.state == ReceiverState::Streaming
                    && entry.end <= binlog.read_to;
                !is_read && entry.gtid.is_some_and(|gtid| binlog.wants(gtid))
            }),
            None => entries
                .last()
                .is_some_and(|last| last.end.writes > server.log.end().writes),
        },
        SqlMessageBody::Copy(_) => server.upstream.needs.is_some(),
        _ => false,
    }
}

fn standby_report(message: &NetworkMessage) -> Option<StandbyReport> {
    let ProtocolMessage::Sql(contents) = &message.body else {
        return None;
    };
    if let SqlMessageBody::Status { report, .. } = contents.body {
        report
    } else {
        None
    }
}

impl Simulation {
    /// Returns the SQL server on `node`, or `None` under another protocol.
    pub(crate) fn sql_server(&self, node: NodeId) -> Option<&SqlServer> {
        self.replica_at(node).sql()
    }

    /// Returns the standbys whose confirmation of `write` counts at the server `node`, or `None` if
    /// its log does not have the write.
    pub(crate) fn sql_acknowledgements(&self, node: NodeId, write: WriteId) -> Option<Vec<NodeId>> {
        let server = self.sql_server(node)?;
        let mut entries = server.log.newest_first();
        let entry = entries.find(|entry| entry.version().is_some_and(|it| it.id == write))?;
        let links = server.confirming_links(entry.end, self.settings().sql()?);
        Some(links.iter().map(|link| link.standby).collect())
    }

    fn sql_servers(&self) -> impl Iterator<Item = (NodeId, &SqlServer)> {
        self.node_ids()
            .map_while(|node| Some((node, self.sql_server(node)?)))
    }

    /// Returns the primary that was promoted most recently, if it is running. Only SQL servers and
    /// Redis without Sentinel have one, because their old primaries can stay for ever.
    pub fn newest_primary(&self) -> Option<NodeId> {
        if self.settings().needs_replicaof() {
            return self.last_promoted_member();
        }
        let primaries = self
            .sql_servers()
            .filter(|(_, server)| server.role == SqlRole::Primary);
        let (node, server) = primaries.max_by_key(|(_, server)| server.promoted_at())?;
        (self.is_up(node) && server.is_running()).then_some(node)
    }

    /// Returns the reason why `node` cannot carry out this order now, or `None` if it can.
    pub(crate) fn order_error(&self, node: NodeId, order: AdminOrder) -> Option<&'static str> {
        let error = self
            .sql_server(node)?
            .order_error(node, order, &self.etcd.unreachable_from);
        error.or_else(|| {
            self.closes_ring(node, order)
                .then_some("circular replication is not modelled, so promote its new primary first")
        })
    }

    /// Returns true if the order makes a MariaDB or MySQL server follow one of its own replicas.
    /// Real servers would then exchange their writes.
    fn closes_ring(&self, node: NodeId, order: AdminOrder) -> bool {
        let sources = successors(order.primary, |source| {
            self.sql_server(*source)?.upstream.primary
        });
        order.task.needs_primary()
            && self.settings().has_binlog()
            && sources
                .take(self.replicas().len())
                .any(|source| source == node)
    }

    /// Returns the server whose writes reach `standby`, directly or through running standbys.
    fn start_of_chain(&self, standby: &SqlServer) -> Option<NodeId> {
        let passes_on = self.settings().sql()?.logs_applied_commits();
        let sources = successors(standby.upstream.primary, |node| {
            let server = self.sql_server(*node)?;
            let is_streaming =
                self.is_up(*node) && server.upstream.state == ReceiverState::Streaming;
            if passes_on && is_streaming {
                server.upstream.primary
            } else {
                None
            }
        });
        sources.take(self.replicas().len()).last()
    }

    /// Returns the server that a replica of MariaDB or MySQL follows, if the replica reports no
    /// error and has applied all that this server has logged.
    fn caught_up_with(&self, node: NodeId) -> Option<NodeId> {
        let replica = self.sql_server(node)?;
        let read_to = replica.binlog.as_ref()?.read_to;
        let primary = replica.upstream.primary?;
        let source = self.sql_server(primary)?;
        let is_current = |link: &StandbyLink| {
            link.standby == node && link.connection == replica.upstream.connection
        };
        let is_caught_up = self.is_up(node)
            && self.is_up(primary)
            && replica.is_running()
            && source.is_running()
            && source.links.iter().any(is_current)
            && replica.upstream.state == ReceiverState::Streaming
            && replica.replay.state == ApplyState::Running
            && replica.replay.backlog.is_empty()
            && read_to >= source.served_end();
        is_caught_up.then_some(primary)
    }

    /// Returns the server that `node` follows, if they differ in silence: they have different values
    /// of `key`, although replication reports no error and has nothing left to send. Only MariaDB
    /// and MySQL allow that.
    pub fn silent_difference(&self, node: NodeId, key: KeyId) -> Option<NodeId> {
        let primary = self.caught_up_with(node)?;
        let value = |node| {
            let version = self.held(node, key).versions().first()?;
            (!version.value.is_tombstone()).then_some(&version.value)
        };
        // A replica may show a commit for whose confirmation the primary still waits.
        let pending = &self.sql_server(primary)?.commits.pending;
        let is_waiting = pending.iter().any(|commit| commit.version.key == key);
        (value(node) != value(primary) && !is_waiting).then_some(primary)
    }

    /// Returns each replica and key with a [silent difference](Self::silent_difference).
    pub fn silent_differences(&self) -> impl Iterator<Item = (NodeId, KeyId)> {
        self.sql_servers()
            .map(|(node, _)| node)
            .filter(|node| {
                self.caught_up_with(*node)
                    .is_some_and(|primary| self.differ(*node, primary))
            })
            .flat_map(|node| self.key_ids().map(move |key| (node, key)))
            .filter(|(node, key)| self.silent_difference(*node, *key).is_some())
    }

    /// Returns true for a replaced primary with `read_only`. Every such server starts read-only
    /// (MariaDB rule 25), and an operator makes only the current primary writable again.
    pub(crate) fn starts_read_only(&self, node: NodeId) -> bool {
        let (Some(policy), Some(server)) = (self.settings().sql(), self.sql_server(node)) else {
            return false;
        };
        let is_successor = |other: &SqlServer| match other.role {
            SqlRole::Primary => other.promoted_at() > server.promoted_at(),
            SqlRole::Promoting(_) => true,
            SqlRole::Standby => false,
        };
        policy.mariadb.read_only
            && server.role == SqlRole::Primary
            && self.sql_servers().any(|(_, other)| is_successor(other))
    }

    /// Returns true if a running server has writes in its log that its readers do not see yet.
    pub(crate) fn has_hidden_writes(&self) -> bool {
        self.sql_servers()
            .any(|(node, server)| self.is_up(node) && server.hidden_writes().next().is_some())
    }

    /// Returns the servers that have `write` in their log, and do not show it yet.
    pub fn hiding(&self, write: &Version) -> impl Iterator<Item = NodeId> {
        let hides =
            move |server: &SqlServer| server.hidden_writes().any(|hidden| hidden.id == write.id);
        self.sql_servers()
            .filter(move |(_, server)| hides(server))
            .map(|(node, _)| node)
    }

    /// Returns true if some server has `write`, or a later write that descends from it, in its log
    /// but does not show it to readers yet.
    pub fn is_only_logged(&self, write: &Version) -> bool {
        let keeps = |hidden: &Arc<Version>| hidden.key == write.key && hidden.reflects(write);
        self.sql_servers()
            .any(|(_, server)| server.hidden_writes().any(keeps))
    }

    /// Returns the writes that a running standby has received, if no pause or error keeps it from
    /// applying them.
    pub(crate) fn writes_to_apply(&self) -> impl Iterator<Item = WriteId> {
        let applies = |server: &SqlServer| {
            !server.is_down()
                && matches!(
                    server.replay.state,
                    ApplyState::Running | ApplyState::BlockedByQuery
                )
        };
        self.sql_servers()
            .filter(move |(node, server)| self.is_up(*node) && applies(server))
            .flat_map(|(_, server)| server.hidden_writes())
            .map(|hidden| hidden.id)
    }

    /// Returns true if a running standby has received a write, and only needs time to apply it.
    pub(crate) fn has_standby_with_backlog(&self) -> bool {
        self.sql_servers().any(|(node, server)| {
            self.is_up(node)
                && server.role == SqlRole::Standby
                && server.is_running()
                && matches!(
                    server.replay.state,
                    ApplyState::Running | ApplyState::BlockedByQuery
                )
                && server.hidden_writes().next().is_some()
        })
    }

    /// Returns true if the running server `node` hides a semi-synchronous commit, which it will show
    /// after its timeout at the latest.
    pub(crate) fn hides_commit_until_timeout(&self, node: NodeId) -> bool {
        let is_semi_sync = |policy: &SqlPolicy| policy.semi_sync != SemiSyncMode::Off;
        let is_hidden = |commit: &PendingCommit| commit.stage == CommitStage::Hidden;
        self.settings().sql().is_some_and(is_semi_sync)
            && self.is_up(node)
            && self.sql_server(node).is_some_and(|server| {
                server.is_running() && server.commits.pending.iter().any(is_hidden)
            })
    }

    /// Returns true if `message` is a standby's report that may complete a waiting commit.
    pub(crate) fn confirms_commit(&self, message: &NetworkMessage) -> bool {
        let Some((report, policy)) = standby_report(message).zip(self.settings().sql()) else {
            return false;
        };
        let oldest = self
            .sql_server(message.to)
            .and_then(|server| server.commits.pending.first());
        oldest.is_some_and(|commit| report.confirmed(policy) >= commit.position)
    }

    /// Returns true if a standby's report is in flight and will give the primary a new
    /// `replay_lag`.
    pub fn has_lag_report_in_flight(&self) -> bool {
        let reports_lag =
            |message| standby_report(message).is_some_and(|report| report.lag_since.is_some());
        self.settings().sql().is_some() && self.arrivals().any(|(_, message)| reports_lag(message))
    }

    /// Returns the lag of a standby as operators see it. The result is `None` for a primary, and
    /// under another protocol.
    pub fn monitored_lag(&self, node: NodeId) -> Option<MonitoredLag> {
        let server = self
            .sql_server(node)
            .filter(|server| server.role != SqlRole::Primary)?;
        if self.settings().sql()?.is_postgres() {
            let primary = server
                .upstream
                .primary
                .and_then(|primary| self.sql_server(primary));
            let link =
                primary.and_then(|primary| primary.links.iter().find(|link| link.standby == node));
            let Some(link) = link else {
                return Some(MonitoredLag::Unknown);
            };
            return Some(link.replay_lag.map_or(MonitoredLag::Idle, MonitoredLag::Of));
        }

        let is_applying = server.replay.state == ApplyState::Running;
        if server.upstream.state != ReceiverState::Streaming || !is_applying {
            return Some(MonitoredLag::Unknown);
        }
        let next = server.log.next(server.replay.applied);
        let age = next.map_or(SimDuration::ZERO, |entry| {
            self.position().time.since(entry.written_at)
        });
        // `Seconds_Behind_Master` counts whole seconds.
        let seconds = age.whole(SimDuration::secs(1));
        Some(MonitoredLag::Of(SimDuration::secs(seconds)))
    }

    /// Returns the state of the SQL server on `node`, or `None` under another protocol.
    pub fn sql_view(&self, node: NodeId) -> Option<SqlServerView> {
        let server = self.sql_server(node)?;
        let policy = self.settings().sql()?;
        let agent = &server.patroni;
        let received = server.log.end().writes;
        let applied = match server.role {
            SqlRole::Primary => received - server.hidden_writes().count() as u64,
            SqlRole::Promoting(_) | SqlRole::Standby => server.replay.applied.writes,
        };
        let hidden = server.hidden_writes().take(MAX_HIDDEN);
        let is_synchronous =
            policy.is_postgres() && server.takes_writes() && policy.synchronous_standbys() > 0;
        let links = if is_synchronous {
            server.synchronous_links(policy)
        } else {
            Vec::new()
        };
        let last_commit_at = if policy.is_postgres() {
            server.replay.last_commit_at
        } else {
            None
        };
        let apply_fault = if let ApplyState::Failed(fault) = server.replay.state {
            Some(fault)
        } else {
            None
        };

        Some(SqlServerView {
            role: server.role,
            process: server.process,
            follows: server.upstream.primary,
            fed_by: self.start_of_chain(server),
            receiver: server.upstream.state,
            needs_copy: server.upstream.needs.is_some(),
            apply: server.replay.state,
            fault: apply_fault.or(server.upstream.fault),
            received,
            applied,
            hidden: hidden.map(|version| (version.key, version.id)).collect(),
            waiting_commits: if server.is_running() {
                server.commits.pending.len()
            } else {
                0
            },
            synchronous: links.iter().map(|link| link.standby).collect(),
            is_semi_sync_suspended: server.commits.is_semi_sync_suspended
                && policy.semi_sync != SemiSyncMode::Off,
            monitored_lag: self.monitored_lag(node),
            last_commit_age: last_commit_at.map(|at| self.position().time.since(at)),
            patroni: policy.patroni.map(|_| match agent.round_at {
                None => PatroniStatus::Down,
                Some(_) if agent.etcd_lost_at.is_some() => PatroniStatus::WithoutEtcd,
                Some(_) if agent.holds_lock => PatroniStatus::Leader,
                Some(_) => PatroniStatus::Member,
            }),
        })
    }

    /// Returns the end of a SQL server's log, or `None` under another protocol.
    pub(crate) fn sql_log(&self, node: NodeId) -> Option<LogView> {
        let server = self.sql_server(node)?;
        let length = server.log.end().writes;
        let mut entries: Vec<LogEntryView> = server
            .log
            .newest_first()
            .filter_map(|entry| {
                Some(LogEntryView {
                    number: entry.end.writes,
                    version: Arc::clone(entry.version()?),
                })
            })
            .take(MAX_SHOWN_ENTRIES)
            .collect();
        entries.reverse();

        let applied = match server.role {
            SqlRole::Primary => length.saturating_sub(server.hidden_writes().count() as u64),
            SqlRole::Promoting(_) | SqlRole::Standby => server.replay.applied.writes,
        };
        let diverged_from = self.newest_primary().and_then(|primary| {
            let other = self.sql_server(primary)?;
            // A binary log can have the same commit at another position.
            let last = server
                .log
                .newest_first()
                .next()
                .and_then(|entry| entry.gtid);
            let has_last = (other.binlog.as_ref().zip(last))
                .is_some_and(|(binlog, gtid)| binlog.has_committed(gtid));
            let shared = server
                .log
                .history()
                .common_prefix(other.log.history())
                .writes;
            (shared < length && !has_last).then_some(Divergence { primary, shared })
        });
        let applies_next_at = if self.status(node) == NodeStatus::Up {
            applies_next_at(server)
        } else {
            None
        };

        Some(LogView {
            length,
            entries,
            applied,
            committed: None,
            applies_next_at,
            diverged_from,
            discarded: server.discarded.clone(),
        })
    }

    /// Returns Patroni's leader lock, or `None` if no member holds it.
    pub fn leader_lock(&self) -> Option<LeaderLock> {
        self.etcd.valid_lock(self.position().time)
    }
}

/// Returns the time at which a standby will apply its next write, unless a pause or an error blocks
/// it.
fn applies_next_at(server: &SqlServer) -> Option<SimTime> {
    if server.is_down() || server.replay.state != ApplyState::Running {
        return None;
    }
    let applied = server.replay.applied.writes;
    let batch = server
        .replay
        .backlog
        .iter()
        .find(|batch| batch.end.writes > applied)?;
    Some(batch.applied_at)
}
