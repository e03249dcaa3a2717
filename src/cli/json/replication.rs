//! The facts of replica sets and SQL servers, as `laggard run --json` prints them.

use laggard_sim::{
    DisplayNames,
    action::AdminTask,
    protocol::{
        primary::{PromotionCause, ReplicationEvent, Resync},
        sql::{DemotionCause, ReplicationFault, ServerPool, SqlEvent},
    },
};
use serde::Serialize;

/// What happened at a member of a replica set. The field `fact` holds the name of the variant.
#[derive(Serialize)]
#[serde(tag = "fact", rename_all = "snake_case")]
pub(super) enum ReplicationFact<'a> {
    /// The member became the primary.
    BecamePrimary {
        /// The term in which it leads.
        term: u64,
        /// The replication id of its new data set.
        replid: String,
        /// The offset in the log from which it leads.
        offset: u64,
        /// The cause of the promotion.
        how: PromotionCause,
    },
    /// The member became a replica.
    BecameReplica {
        /// The primary that it follows, if it follows one.
        of: Option<&'a str>,
        /// The member's term.
        term: u64,
    },
    /// The member is connected to its primary again.
    Resynced {
        /// The primary.
        from: &'a str,
        #[serde(flatten)]
        resync: ResyncJson,
        /// The replication id of the data set that the member holds now.
        replid: String,
        /// The offset up to which the member has the log.
        offset: u64,
    },
    /// The member's region receives the writes of another region again.
    RegionResynced {
        /// The leader of the other region.
        from: &'a str,
        #[serde(flatten)]
        resync: ResyncJson,
        /// The offset up to which the member has that region's log.
        offset: u64,
    },
    /// The monitor believes that a replica is down.
    Suspected {
        /// The silent replica.
        replica: &'a str,
    },
    /// The monitor believes that a replica is up again.
    Trusted {
        /// The replica that answers again.
        replica: &'a str,
    },
    /// Enough monitors agree that the primary is down.
    AgreedDown {
        /// The primary.
        replica: &'a str,
        /// The number of monitors that agree.
        agreeing: u16,
    },
    /// The monitor has enough votes for a failover.
    Authorised {
        /// The term of the failover.
        term: u64,
        /// The number of votes.
        votes: u16,
    },
    /// The monitor found no replica to promote.
    NoCandidate {
        /// The term of the failover.
        term: u64,
    },
    /// The primary began to copy all its data.
    FullResyncStarted {
        /// The replica that receives the copy.
        replica: &'a str,
        /// The time that the copy will take.
        duration_ns: u64,
    },
    /// The member asked whether the others would elect it, without waiting for the timeout.
    AskedForPreVotes,
    /// The member started an election.
    #[serde(rename = "stood")]
    StartedElection {
        /// The term of the election.
        term: u64,
    },
    /// The member has won an election, and first copies the writes that it lacks.
    CatchingUp {
        /// The member that has those writes.
        from: &'a str,
    },
    /// The member has missed more than the log of its source holds.
    TooStale {
        /// The member that was asked for the writes.
        from: &'a str,
    },
    /// The primary delays its shutdown until a secondary has caught up.
    AwaitsSuccessor,
    /// The member wrote a snapshot to its disk.
    Saved {
        /// The offset up to which the snapshot has the log.
        offset: u64,
    },
    /// The member deleted an expired key.
    Expired {
        /// The key.
        key: &'a str,
    },
    /// An event of PostgreSQL, Patroni or MariaDB.
    #[serde(untagged)]
    Sql {
        /// The name of the event, with the prefix `sql_`.
        fact: String,
        #[serde(flatten)]
        details: Option<SqlDetails<'a>>,
    },
}

impl<'a> ReplicationFact<'a> {
    pub(super) fn new(event: ReplicationEvent, names: &'a DisplayNames) -> Self {
        match event {
            ReplicationEvent::BecamePrimary {
                term,
                replid,
                offset,
                how,
            } => Self::BecamePrimary {
                term,
                replid: replid.to_string(),
                offset,
                how,
            },
            ReplicationEvent::BecameReplica { of, term } => Self::BecameReplica {
                of: of.map(|node| names.node(node)),
                term,
            },
            ReplicationEvent::Resynced {
                from,
                how,
                replid,
                offset,
            } => Self::Resynced {
                from: names.node(from),
                resync: how.into(),
                replid: replid.to_string(),
                offset,
            },
            ReplicationEvent::RegionResynced { from, how, offset } => Self::RegionResynced {
                from: names.node(from),
                resync: how.into(),
                offset,
            },
            ReplicationEvent::Suspected { node } => Self::Suspected {
                replica: names.node(node),
            },
            ReplicationEvent::Trusted { node } => Self::Trusted {
                replica: names.node(node),
            },
            ReplicationEvent::AgreedDown { node, agreeing } => Self::AgreedDown {
                replica: names.node(node),
                agreeing,
            },
            ReplicationEvent::Authorised { term, votes } => Self::Authorised { term, votes },
            ReplicationEvent::NoCandidate { term } => Self::NoCandidate { term },
            ReplicationEvent::StartedFullResync { replica, duration } => Self::FullResyncStarted {
                replica: names.node(replica),
                duration_ns: duration.0,
            },
            ReplicationEvent::AskedForPreVotes => Self::AskedForPreVotes,
            ReplicationEvent::StartedElection { term } => Self::StartedElection { term },
            ReplicationEvent::CatchingUp { from } => Self::CatchingUp {
                from: names.node(from),
            },
            ReplicationEvent::TooStale { source } => Self::TooStale {
                from: names.node(source),
            },
            ReplicationEvent::AwaitsSuccessor => Self::AwaitsSuccessor,
            ReplicationEvent::Expired { key } => Self::Expired {
                key: names.key(key),
            },
            ReplicationEvent::Saved { offset } => Self::Saved { offset },
            ReplicationEvent::Sql(event) => Self::Sql {
                fact: format!("sql_{}", event.name()),
                details: SqlDetails::of(event, names),
            },
        }
    }
}

#[derive(Serialize)]
pub(super) struct ResyncJson {
    /// `partial` or `full`.
    how: &'static str,
    /// The number of bytes that the member had missed; `null` after a full resync.
    missed: Option<u64>,
}

impl From<Resync> for ResyncJson {
    fn from(resync: Resync) -> Self {
        match resync {
            Resync::Partial { missed } => Self {
                how: "partial",
                missed: Some(missed),
            },
            Resync::Full => Self {
                how: "full",
                missed: None,
            },
        }
    }
}

/// The fields that some events of a SQL server have beside their name.
#[derive(Serialize)]
#[serde(untagged)]
pub(super) enum SqlDetails<'a> {
    Order {
        /// What the administrator ordered.
        task: AdminTask,
        /// The primary, if the task needs one.
        primary: Option<&'a str>,
        /// The duration of a long query.
        duration_ns: Option<u64>,
    },
    Promotion {
        /// The timeline on which the server takes writes.
        timeline: u32,
    },
    Connection {
        /// The primary to which the standby is connected.
        primary: &'a str,
        /// The number of writes that the standby lacks.
        missed: u64,
    },
    Primary {
        /// The primary that the event is about.
        primary: &'a str,
    },
    Standby {
        /// The standby that the event is about.
        replica: &'a str,
    },
    Write {
        /// The write that the event is about.
        write: String,
    },
    Fault {
        /// The reason why replication has stopped.
        why: ReplicationFault,
    },
    Demotion {
        /// The reason why Patroni stops its primary.
        why: DemotionCause,
    },
    Source {
        /// The server whose data was copied.
        from: &'a str,
    },
    SynchronousStandbys {
        /// The first of the standbys that confirm commits.
        first: Option<&'a str>,
        /// The number of such standbys.
        count: u16,
    },
    Pool {
        /// The pool of the load balancer that the server entered or left.
        pool: ServerPool,
    },
}

impl<'a> SqlDetails<'a> {
    /// Returns the details of `event`, or `None` if it has none.
    fn of(event: SqlEvent, names: &'a DisplayNames) -> Option<Self> {
        let details = match event {
            SqlEvent::Ordered(order) => Self::Order {
                task: order.task,
                primary: order.primary.map(|node| names.node(node)),
                duration_ns: order.duration.map(|duration| duration.0),
            },
            SqlEvent::Promoted { timeline } => Self::Promotion { timeline },
            SqlEvent::Connected { primary, missed } => Self::Connection {
                primary: names.node(primary),
                missed,
            },
            SqlEvent::Repointed { primary }
            | SqlEvent::TimedOut { primary }
            | SqlEvent::Disconnected { primary } => Self::Primary {
                primary: names.node(primary),
            },
            SqlEvent::DroppedStandby { standby }
            | SqlEvent::SwitchoverRefused { candidate: standby } => Self::Standby {
                replica: names.node(standby),
            },
            SqlEvent::Received { write } | SqlEvent::CommitCancelled { write } => Self::Write {
                write: write.to_string(),
            },
            SqlEvent::Failed(why) => Self::Fault { why },
            SqlEvent::Demoted(why) => Self::Demotion { why },
            SqlEvent::Rewound { from } | SqlEvent::Copied { from } => Self::Source {
                from: names.node(from),
            },
            SqlEvent::ChoseStandbys { first, count } => Self::SynchronousStandbys {
                first: first.map(|node| names.node(node)),
                count,
            },
            SqlEvent::Offered(pool) | SqlEvent::Withdrawn(pool) => Self::Pool { pool },
            _ => return None,
        };
        Some(details)
    }
}
