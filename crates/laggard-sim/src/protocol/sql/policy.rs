//! The rules of a SQL primary and its standbys.

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use crate::{
    action::{
        ConsistencyLevel, ErrorText, LevelUsage, PromotionMethod, ProtocolPolicy, SettingGroup,
    },
    base::{NodeId, SimDuration},
    net::LatencyDistribution,
    protocol::primary::policy::{ReadPreference, ReplicaSet},
};

mod admin_task;
mod standby_names;

pub use admin_task::{AdminOrder, AdminTask};
pub use standby_names::{StandbyNames, StandbySelection};

#[derive(Debug, Clone, PartialEq)]
pub struct SqlPolicy {
    pub dialect: SqlDialect,
    pub servers: ReplicaSet,
    /// By node: the time from storing an entry of the log until readers see it.
    pub apply: Vec<LatencyDistribution>,
    /// A standby gives its connection up after this silence (`wal_receiver_timeout`, `slave_net_timeout`).
    pub receiver_timeout: SimDuration,
    /// The pause after a failed attempt to connect (`wal_retrieve_retry_interval`, `MASTER_CONNECT_RETRY`).
    pub connect_retry: SimDuration,
    /// Linux's `tcp_syn_linear_timeouts`: the pauses of 1 s between requests to connect, before they begin to double.
    pub linear_syn_timeouts: u32,
    /// True if an attempt to connect across a partition fails at once.
    pub no_route_to_host: bool,
    /// `statement_timeout`, `max_statement_time`; `None` is no limit.
    pub statement_timeout: Option<SimDuration>,
    pub synchronous_commit: SynchronousCommit,
    pub semi_sync: SemiSyncMode,
    pub reads_from: ReadPreference,
    pub routing: RoutingRules,
    /// The defaults under MariaDB, which uses none of them.
    pub postgres: PostgresRules,
    /// The defaults under PostgreSQL, which uses none of them.
    pub mariadb: MariadbRules,
    pub patroni: Option<PatroniRules>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SqlDialect {
    Postgres,
    Mariadb,
}

/// How an application and its load balancer choose the server of a read.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RoutingRules {
    /// A client reads from the primary for this long after its last write.
    pub primary_after_write: SimDuration,
    /// The balancer skips a standby whose monitored lag is above this, or unknown.
    pub max_lag: Option<SimDuration>,
    /// True if a read waits until its server has applied the log position of the client's last write.
    pub wait_for_own_write: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub struct PostgresRules {
    pub standby_names: StandbyNames,
    /// `wal_sender_timeout`.
    pub sender_timeout: SimDuration,
    /// `max_standby_streaming_delay`.
    pub max_standby_delay: SimDuration,
    pub hot_standby_feedback: bool,
    /// `None`: a writer waits for a row for ever.
    pub lock_timeout: Option<SimDuration>,
    /// `max_wal_size` in bytes; `None` with replication slots, which keep the whole log.
    pub max_wal_size: Option<u64>,
    /// `wal_keep_size` in bytes.
    pub wal_keep_size: u64,
    /// The bytes that one write adds to the log.
    pub write_size: u64,
    /// The time until a writer's process runs again after its commit. Only then does the primary show the row.
    pub show_after: Option<LatencyDistribution>,
    pub awaited_position: AwaitedPosition,
}

/// The log position that a client remembers after its write, for `wait_for_own_write`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AwaitedPosition {
    /// The end of the commit.
    Commit,
    /// The start of the next record: `pg_current_wal_insert_lsn()`.
    Insert,
}

impl Default for PostgresRules {
    fn default() -> Self {
        Self {
            standby_names: StandbyNames::default(),
            sender_timeout: SimDuration::secs(60),
            max_standby_delay: SimDuration::secs(30),
            hot_standby_feedback: false,
            lock_timeout: None,
            max_wal_size: Some(1 << 30),
            wal_keep_size: 0,
            write_size: 100,
            show_after: None,
            awaited_position: AwaitedPosition::Commit,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MariadbRules {
    /// `rpl_semi_sync_master_timeout`.
    pub semi_sync_timeout: SimDuration,
    /// True if replicas refuse writes.
    pub read_only: bool,
    pub binlog_format: BinlogFormat,
    pub rejoin: RejoinMode,
}

impl Default for MariadbRules {
    fn default() -> Self {
        Self {
            semi_sync_timeout: SimDuration::secs(10),
            read_only: false,
            binlog_format: BinlogFormat::Mixed,
            rejoin: RejoinMode::SlavePos,
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PatroniRules {
    /// The life of the leader lock, and of each member's key.
    pub ttl: SimDuration,
    pub loop_wait: SimDuration,
    pub retry_timeout: SimDuration,
    /// `maximum_lag_on_failover` in bytes.
    pub max_failover_lag: u64,
    pub synchronous_mode: PatroniSyncMode,
    pub failsafe_mode: bool,
    /// A rewind keeps a server away for at least this long; `None` without `use_pg_rewind`.
    pub rewind_time: Option<SimDuration>,
    pub etcd: EtcdReach,
    /// The balancer checks `/replica?lag=` with this many bytes.
    pub replica_lag: Option<u64>,
}

/// What a commit waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum SynchronousCommit {
    /// Nothing, not even the primary's disk.
    Off,
    /// The primary's disk.
    Local,
    /// The synchronous standbys have received it.
    RemoteWrite,
    /// The synchronous standbys have it on disk.
    On,
    /// The synchronous standbys have applied it: their readers see it.
    RemoteApply,
}

/// Whether a commit waits until one replica has received it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum SemiSyncMode {
    /// It does not wait.
    Off,
    /// It waits, and other clients see the row meanwhile.
    AfterCommit,
    /// It waits, and the primary hides the row meanwhile.
    AfterSync,
}

/// What the binary log contains.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum BinlogFormat {
    /// Statements. An update of a row that the replica lacks does nothing.
    Mixed,
    /// Rows. An update of a row that the replica lacks stops replication.
    Row,
}

/// What happens to an old primary that returns as a replica with transactions that the new primary lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum RejoinMode {
    /// It follows, and keeps its extra rows without a word.
    SlavePos,
    /// It stops at the next transaction, with error 1950.
    GtidStrictMode,
    /// The new primary refuses it, with error 1236. `master_demote_to_slave` does the same.
    CurrentPos,
}

/// Whether Patroni chooses synchronous standbys.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum PatroniSyncMode {
    /// It does not.
    Off,
    /// It names one. Without any standby the primary confirms writes alone.
    On,
    /// It names one. Without any standby writes wait (`synchronous_mode_strict`).
    Strict,
    /// Any one standby confirms a write.
    Quorum,
}

/// Which servers reach etcd during a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum EtcdReach {
    /// Those on a side with more than half of the servers.
    MajoritySide,
    /// All: etcd has a network of its own.
    Everywhere,
}

impl SqlPolicy {
    pub fn is_postgres(&self) -> bool {
        self.dialect == SqlDialect::Postgres
    }

    /// The database's own word for a server that follows the primary.
    pub fn follower_name(&self) -> &'static str {
        if self.is_postgres() {
            "standby"
        } else {
            "replica"
        }
    }

    /// Sets the apply delay of one standby, or of all.
    pub fn set_apply(&mut self, standby: Option<NodeId>, delay: &LatencyDistribution) {
        let all = self.apply.iter_mut().enumerate();
        for (_, own) in all.filter(|(index, _)| standby.is_none_or(|node| node.index() == *index)) {
            own.clone_from(delay);
        }
    }

    /// How many standbys must confirm a commit while all are well.
    pub fn synchronous_standbys(&self) -> u16 {
        let managed = self
            .patroni
            .is_some_and(|rules| rules.synchronous_mode != PatroniSyncMode::Off);
        match self.synchronous_commit {
            _ if !self.is_postgres() => u16::from(self.semi_sync != SemiSyncMode::Off),
            SynchronousCommit::Off | SynchronousCommit::Local => 0,
            _ if managed => 1,
            _ => self.postgres.standby_names.count,
        }
    }

    /// Why `task` is impossible with these settings, and what to do instead.
    pub fn task_error(&self, task: AdminTask) -> Option<ErrorText> {
        use AdminTask as Task;
        match task {
            Task::Rewind if !self.is_postgres() => {
                Some(("MariaDB has no rewind", "write `do: copy`"))
            }
            Task::LongQuery | Task::Vacuum | Task::VacuumTruncate if !self.is_postgres() => Some((
                "under MariaDB no query stops replication",
                "`do: pause_apply` stops it",
            )),
            Task::PurgeLogs if self.is_postgres() => Some((
                "PostgreSQL removes its old log by itself",
                "set a small `max_wal_size`",
            )),
            Task::KillPatroni | Task::StartPatroni | Task::CutEtcd | Task::HealEtcd
                if self.patroni.is_none() =>
            {
                Some((
                    "Patroni does not run here",
                    "set `failover: patroni` under `postgres`",
                ))
            }
            Task::Follow | Task::Rewind | Task::MoveAddress | Task::StartDatabase
                if self.patroni.is_some() =>
            {
                Some(("Patroni does that by itself", "remove the step"))
            }
            _ => None,
        }
    }
}

impl ProtocolPolicy for SqlPolicy {
    fn leader_roles(&self) -> Option<(&'static str, &'static str)> {
        Some(("primary", "primaries"))
    }

    fn supports(&self, settings: SettingGroup) -> bool {
        settings == SettingGroup::Standbys
    }

    fn has_key(&self, key: &str) -> bool {
        match key {
            "synchronous_commit" => self.is_postgres(),
            "synchronous_standby_names" => self.is_postgres() && self.patroni.is_none(),
            "semi_sync" => !self.is_postgres(),
            _ => true,
        }
    }

    fn level_error(&self, _level: ConsistencyLevel, _used: LevelUsage) -> Option<ErrorText> {
        let help = if self.is_postgres() {
            "remove it: `synchronous_commit` says what a write waits for, `reads_from` who answers a read"
        } else {
            "remove it: `semi_sync` says what a write waits for, `reads_from` who answers a read"
        };
        Some(("a SQL database has no consistency levels", help))
    }

    fn settings_error(&self) -> Option<ErrorText> {
        let help = match (self.dialect, self.patroni) {
            (SqlDialect::Mariadb, _) => "it has `apply`, `semi_sync` and `reads_from`",
            (_, Some(_)) => "under Patroni it has `apply`, `synchronous_commit` and `reads_from`",
            (_, None) => {
                "it has `apply`, `synchronous_commit`, `synchronous_standby_names` and `reads_from`"
            }
        };
        Some(("this database has no such setting", help))
    }

    fn promotion_error(&self, how: PromotionMethod) -> Option<ErrorText> {
        let help = "remove `by`: under Patroni every promotion is a switchover";
        (how != PromotionMethod::Hand).then_some(("a SQL database has one way to promote", help))
    }

    fn has_primary(&self) -> bool {
        true
    }

    fn write_quorum(&self, _node: NodeId) -> Option<u16> {
        Some(1 + self.synchronous_standbys())
    }

    fn keeps_requests_while_frozen(&self) -> bool {
        true
    }

    /// Both sides give a connection up, TCP backs off for its longest, and the standby tries again. Then Patroni's lock
    /// runs out, and it acts in two rounds.
    fn reaction_time(&self) -> SimDuration {
        let failover = self.patroni.map(|rules| {
            [
                rules.ttl,
                rules.retry_timeout,
                rules.loop_wait,
                rules.loop_wait,
            ]
        });
        let timeout = self.receiver_timeout.max(self.postgres.sender_timeout);
        let spans = [timeout, SimDuration::secs(120), self.connect_retry].into_iter();
        SimDuration(
            spans
                .chain(failover.into_iter().flatten())
                .fold(0, |sum, it| sum.saturating_add(it.0)),
        )
    }
}
