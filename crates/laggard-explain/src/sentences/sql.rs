//! The events and faults of PostgreSQL, Patroni, MariaDB and MySQL.

use laggard_sim::{
    DisplayNames, MonitoredLag, NodeId, Phrase, SqlServerView, WriteId, phrase,
    protocol::sql::{
        DemotionCause, ProcessState, ReplicationFault, ServerPool, SqlEvent,
        policy::{AdminOrder, AdminTask as Task, SqlDialect},
    },
};
use laggard_support::text::pluralize;

use super::{in_prose, short_duration, spaced_duration};

/// Returns the database that this run simulates, or `None` if it is not a SQL database.
pub(crate) fn sql_dialect(names: &DisplayNames) -> Option<SqlDialect> {
    names.scenario().settings.sql().map(|policy| policy.dialect)
}

/// Returns the sentence for an event at the server `node`. `write` names a write with
/// its value.
#[expect(clippy::too_many_lines, reason = "one arm for each event")]
pub(crate) fn sql_event_text(
    node: NodeId,
    event: SqlEvent,
    names: &DisplayNames,
    write: impl Fn(WriteId) -> Phrase,
) -> Phrase {
    let name = |node: NodeId| names.replica(node);
    let subject = format!("Replica {}", names.node(node));
    let node = name(node);
    let is_postgres = sql_dialect(names).is_none_or(|dialect| dialect == SqlDialect::Postgres);
    let text = match event {
        SqlEvent::Ordered(order) => order_text(&node, order, names).report(),

        SqlEvent::Promoted { .. } => format!("{subject} became the primary"),
        SqlEvent::Repointed { primary } => format!("{subject} began to follow {}", name(primary)),
        SqlEvent::Connected { primary, missed: 0 } => {
            format!("{subject} connected to {}", name(primary))
        }
        SqlEvent::Connected { primary, missed } => {
            format!(
                "{subject} connected to {} and was {} behind",
                name(primary),
                pluralize(missed, "write")
            )
        }
        SqlEvent::TimedOut { primary } => {
            format!(
                "{subject} gave up its connection to {} after a long silence",
                name(primary)
            )
        }
        SqlEvent::Disconnected { primary } => {
            format!("{subject} lost its connection to {}", name(primary))
        }
        SqlEvent::DroppedStandby { standby } => {
            format!(
                "{subject} gave up its silent connection to {}",
                name(standby)
            )
        }
        SqlEvent::Received { write: newest } => {
            return phrase![
                subject,
                " received ",
                write(newest),
                " but did not apply it yet"
            ];
        }
        SqlEvent::DiscardedRelayLog { writes } => format!(
            "{subject} discarded its relay log with {} that it had not applied",
            pluralize(writes, "write")
        ),
        SqlEvent::Failed(fault) => format!("{subject} {}", fault_event_text(fault, names)),
        SqlEvent::CommitCancelled { write: commit } => {
            let warning = if is_postgres {
                "with WARNING 01000"
            } else {
                "without a warning"
            };
            return phrase![
                subject,
                " stopped waiting for a confirmation of ",
                write(commit),
                " and reported success ",
                warning
            ];
        }
        SqlEvent::SemiSyncSuspended => {
            format!(
                "{subject} got no acknowledgement in time and fell back to asynchronous commits"
            )
        }
        SqlEvent::SemiSyncResumed => {
            format!("{subject} resumed semi-synchronous commits because a replica had caught up")
        }
        SqlEvent::QueryBlocksApply => {
            format!("{subject} stopped applying its log because a long query needed the old rows")
        }
        SqlEvent::QueryCancelled => {
            format!("{subject} cancelled the long query (40001) and resumed applying its log")
        }
        SqlEvent::Ready => format!("{subject} began to accept connections"),
        SqlEvent::DatabaseStopped => format!("The database on {node} stopped"),
        SqlEvent::StartRefused => {
            format!(
                "PostgreSQL on {node} did not start because its log had diverged from its primary's"
            )
        }
        SqlEvent::Rewound { from } => {
            format!("{subject} was rewound to match {}", name(from))
        }
        SqlEvent::RewindNeedless => {
            format!("{subject} was left unchanged by the rewind, which found no divergence")
        }
        SqlEvent::RewindFailed => {
            format!(
                "{subject} could not be rewound because its log lacked the last common checkpoint"
            )
        }
        SqlEvent::Copied { from } => {
            format!("{subject} replaced its data with a copy of {}", name(from))
        }
        SqlEvent::TookLock => format!("Patroni on {node} took the leader lock"),
        SqlEvent::LostEtcd => format!("Patroni on {node} lost contact with etcd"),
        SqlEvent::Demoted(cause) => format!(
            "Patroni began to stop the primary on {node} {}",
            demotion_text(cause)
        ),
        SqlEvent::TooFarBehind => {
            format!(
                "{subject} could not take over because it lagged by more than maximum_lag_on_failover"
            )
        }
        SqlEvent::LacksVote { voter } => {
            format!(
                "{subject} could not take over because it got no vote from {}",
                name(voter)
            )
        }
        SqlEvent::SwitchoverRefused { candidate } => {
            format!("Patroni could not switch over to {}", name(candidate))
        }
        SqlEvent::ChoseStandbys { first: None, .. } => {
            format!("Patroni on {node} found no synchronous standby")
        }
        SqlEvent::ChoseStandbys {
            first: Some(first),
            count: 1,
        } => {
            format!(
                "Patroni on {node} made {} the synchronous standby",
                name(first)
            )
        }
        SqlEvent::ChoseStandbys { count, .. } => {
            format!("Patroni on {node} let any of {count} standbys confirm commits")
        }
        SqlEvent::Offered(pool) => format!(
            "The balancer added {node} to its pool for {}",
            pool_text(pool)
        ),
        SqlEvent::Withdrawn(pool) => {
            format!(
                "The balancer removed {node} from its pool for {}",
                pool_text(pool)
            )
        }
    };
    text.into()
}

fn pool_text(pool: ServerPool) -> &'static str {
    match pool {
        ServerPool::Primary => "writes",
        ServerPool::Replica => "reads",
    }
}

fn demotion_text(cause: DemotionCause) -> &'static str {
    match cause {
        DemotionCause::EtcdUnreachable => "because it could not renew the leader lock",
        DemotionCause::LockTaken => "because another member had taken the leader lock",
        DemotionCause::Switchover => "for a switchover",
    }
}

/// Returns why a standby has stopped replicating, as a clause that follows its name.
pub fn fault_text(fault: ReplicationFault, names: &DisplayNames) -> String {
    let why = match fault {
        ReplicationFault::Diverged => "cannot follow: its log has entries that its primary lacks",
        ReplicationFault::UnknownPosition => {
            "cannot follow: its primary's binary log lacks its last commit"
        }
        ReplicationFault::LogRemoved => {
            "cannot follow: its primary has removed the log that it needs"
        }
        ReplicationFault::DuplicateKey => {
            "stopped applying: the primary inserts a row that it already has"
        }
        ReplicationFault::MissingRow => "stopped applying: the primary changes a row that it lacks",
        ReplicationFault::OutOfOrder => "stopped applying: it has used the next GTID number itself",
        ReplicationFault::GaveUp => "gave up connecting to its primary",
    };
    with_error_number(why, fault, names)
}

/// Works like [`fault_text`], for the moment at which the standby stopped.
fn fault_event_text(fault: ReplicationFault, names: &DisplayNames) -> String {
    let why = match fault {
        ReplicationFault::Diverged => {
            "could not follow its primary because their logs had diverged"
        }
        ReplicationFault::UnknownPosition => {
            "could not follow its primary, whose binary log lacked its last commit"
        }
        ReplicationFault::LogRemoved => {
            "could not follow its primary, which had removed the log that it needed"
        }
        ReplicationFault::DuplicateKey => {
            "stopped applying the log at the insert of a row that it already had"
        }
        ReplicationFault::MissingRow => {
            "stopped applying the log at a change to a row that it lacked"
        }
        ReplicationFault::OutOfOrder => {
            "stopped applying the log because it had used the next GTID number itself"
        }
        ReplicationFault::GaveUp => "gave up connecting to its primary",
    };
    with_error_number(why, fault, names)
}

fn with_error_number(why: &str, fault: ReplicationFault, names: &DisplayNames) -> String {
    match sql_dialect(names).and_then(|dialect| fault.error_number(dialect)) {
        Some(number) => format!("{why} (error {number})"),
        None => why.to_owned(),
    }
}

/// An administrator's order in words.
pub(super) struct OrderText {
    imperative: &'static str,
    past: &'static str,
    object: String,
}

impl OrderText {
    /// Returns the order as advice to the user.
    pub(super) fn advice(&self) -> String {
        format!("{} {}", self.imperative, self.object)
    }

    /// Returns the order as an action that an operator took.
    pub(super) fn report(&self) -> String {
        format!("An operator {} {}", self.past, self.object)
    }
}

/// Describes an order that an administrator gives to `node`.
pub(super) fn order_text(node: &str, order: AdminOrder, names: &DisplayNames) -> OrderText {
    let primary = order
        .primary
        .map_or_else(String::new, |primary| names.replica(primary));
    // Each verb is a pair of its imperative and its past tense.
    let tell = ("tell", "told");
    let run = ("run", "ran");
    let start = ("start", "started");
    let kill = ("kill", "killed");
    let stop = ("stop", "began to stop");
    let can_cancel =
        sql_dialect(names).is_none_or(|dialect| dialect.traits().can_interrupt_commits);
    let ((imperative, past), object) = match order.task {
        Task::Follow => (tell, format!("{node} to follow {primary}")),
        Task::Rewind => (
            ("rewind", "began to rewind"),
            format!("{node} to match {primary}"),
        ),
        Task::Copy => (
            ("make", "began to make"),
            format!("{node} a new copy of {primary}"),
        ),
        Task::MoveAddress => (
            ("move", "moved"),
            format!("the primary's address to {node}"),
        ),
        Task::Cancel if !can_cancel => (
            ("try", "tried"),
            format!("in vain to cancel the waiting commits on {node}"),
        ),
        Task::Cancel => (
            ("cancel", "cancelled"),
            format!("the waiting commits on {node}"),
        ),
        Task::Terminate => (
            ("end", "ended"),
            format!("the sessions of the waiting commits on {node}"),
        ),
        Task::LongQuery => (
            start,
            format!(
                "a query of {} on {node}",
                short_duration(order.duration.unwrap_or_default())
            ),
        ),
        Task::EndQuery => (("end", "ended"), format!("the long query on {node}")),
        Task::Vacuum => (run, format!("VACUUM on {node}")),
        Task::VacuumTruncate => (run, format!("a VACUUM that shortens the table on {node}")),
        Task::PauseApply => (tell, format!("{node} to stop applying its log")),
        Task::ResumeApply => (tell, format!("{node} to apply its log again")),
        Task::PauseReceive => (tell, format!("{node} to stop receiving the log")),
        Task::ResumeReceive => (tell, format!("{node} to connect again")),
        Task::PurgeLogs => (("purge", "purged"), format!("the binary logs of {node}")),
        Task::StopDatabase => (stop, format!("the database on {node}")),
        Task::KillDatabase => (kill, format!("the database on {node}")),
        Task::StartDatabase => (
            ("start", "tried to start"),
            format!("the database on {node}"),
        ),
        Task::KillPatroni => (kill, format!("Patroni on {node}")),
        Task::StartPatroni => (start, format!("Patroni on {node}")),
        Task::CutEtcd => (("cut", "cut"), format!("{node} off from etcd")),
        Task::HealEtcd => (("let", "let"), format!("{node} reach etcd again")),
    };
    OrderText {
        imperative,
        past,
        object,
    }
}

/// Explains an acknowledged write that the newest primary lacks, but that another server still has.
pub fn stranded_text(newest: NodeId, names: &DisplayNames) -> String {
    let (state, repair) = match sql_dialect(names) {
        Some(SqlDialect::Postgres) => ("lacks it", "a rewind or a new copy"),
        // Its binary log may have the commit, although the row has been overwritten since.
        Some(SqlDialect::Mariadb | SqlDialect::Mysql) => ("does not show it", "a new copy"),
        None => ("lacks it", "following that primary"),
    };
    format!(
        "the newest primary, {}, {state}, and {repair} would discard it",
        names.node(newest)
    )
}

/// Says what the monitoring of a running standby shows.
pub(crate) fn monitoring_text(
    node: NodeId,
    view: &SqlServerView,
    names: &DisplayNames,
) -> Option<String> {
    if view.process != ProcessState::Running {
        return None;
    }
    let lag = view.monitored_lag?;
    Some(format!(
        "The database's monitoring shows {}.",
        monitored_lag_text(&in_prose(names.node(node)), lag, names)
    ))
}

/// Returns the lag of `standby` as the database's own monitoring reports it.
fn monitored_lag_text(standby: &str, lag: MonitoredLag, names: &DisplayNames) -> String {
    let dialect = sql_dialect(names).unwrap_or(SqlDialect::Postgres);
    let figure = dialect.traits().lag_figure;
    match (dialect, lag) {
        (SqlDialect::Mariadb | SqlDialect::Mysql, MonitoredLag::Of(lag)) => {
            format!("{figure}: {}", lag.as_secs_f64())
        }
        (SqlDialect::Mariadb | SqlDialect::Mysql, _) => format!("{figure}: NULL"),
        (SqlDialect::Postgres, MonitoredLag::Of(lag)) => {
            format!(
                "a replay_lag of {}, based on the last report from {standby}",
                spaced_duration(lag)
            )
        }
        (SqlDialect::Postgres, MonitoredLag::Idle) => {
            format!(
                "no replay_lag, because {standby} last reported that it had applied everything it had received"
            )
        }
        (SqlDialect::Postgres, MonitoredLag::Unknown) => {
            format!("no row for {standby} in pg_stat_replication")
        }
    }
}
