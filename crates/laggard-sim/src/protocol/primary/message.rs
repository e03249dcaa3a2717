//! The messages between the members of a replica set and their monitors.
//!
//! ```text
//! replica                      primary
//!    │ ── Psync ────────────────► │   I have data set X up to offset o
//!    │ ◄─────────────── Resync ── │   continue there, or replace your data
//!    │ ◄────────── Data, Data … ─ │   each write as it happens
//!    │ ◄───────────────── Ping ── │   every second
//!    │ ── Ack ──────────────────► │   every second, and at once after GetAck
//! ```
//!
//! As in TCP, a member answers a message of an unknown connection with `Reset`.

use std::{slice, sync::Arc};

use crate::protocol::message_info::BYTES_OF_VERSION;
use crate::{
    base::{NodeId, OperationId, SimDuration, SimTime, WriteId},
    data::Version,
    protocol::{
        ClientRequest, Liveness, MessageHeader, MessageInfo, MessageKind, OperationOutcome,
        message_info::channel,
    },
};

use super::{
    ConnectionId, EpochHistory, LastEntry, MemberRole, RegionMessage, ReplicationId,
    ReplicationIdPair, Resync, mongodb::message::MongoMessage,
};

/// A description of a member's data set.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DataSetInfo {
    pub identity: ReplicationIdPair,
    pub lineage: EpochHistory,
    pub term: u64,
    /// The end of its log.
    pub offset: u64,
    /// The start of its log. The member cannot undo the writes before it.
    pub log_start: u64,
}

/// A primary's answer to `Psync`.
#[derive(Debug, Clone)]
pub struct ResyncAnswer {
    pub how: Resync,
    /// The primary's data set, which the replica holds afterwards.
    pub data: DataSetInfo,
    /// The writes that the replica missed; in a full resync, all data.
    pub versions: Arc<[Arc<Version>]>,
}

/// A message between the members of a replica set, or between their monitors.
#[derive(Debug, Clone)]
pub enum ReplicaSetMessage {
    /// A replica that holds `data` asks for all later writes.
    Psync {
        connection: ConnectionId,
        data: DataSetInfo,
        /// True if the sender has stepped down in favour of the receiver, which may not know that yet
        /// (Redis: `PSYNC … FAILOVER`).
        hands_over: bool,
    },
    /// The primary brings the replica up to date.
    Resync {
        connection: ConnectionId,
        answer: ResyncAnswer,
    },
    /// The primary has begun a full copy, which will be complete after `remaining`.
    Copying {
        connection: ConnectionId,
        remaining: SimDuration,
    },
    /// The write that follows `start`.
    Data {
        connection: ConnectionId,
        term: u64,
        start: u64,
        version: Arc<Version>,
    },
    /// A replica has the data set `replid` up to `offset`. `round` numbers the periodic
    /// acknowledgements, and is `None` in an answer to `GetAck`.
    Ack {
        connection: ConnectionId,
        replid: ReplicationId,
        offset: u64,
        round: Option<u64>,
    },
    /// The primary asks for an `Ack` at once.
    GetAck { connection: ConnectionId },
    /// The primary is alive, and its log ends at `offset`. A ping to a member that does not follow
    /// it has no connection.
    Ping {
        connection: Option<ConnectionId>,
        term: u64,
        offset: u64,
        commit_point: Option<u64>,
        round: u64,
    },
    /// The sender does not know this connection. It is `None` for a follower that had none.
    Reset { connection: Option<ConnectionId> },
    /// The sender is not the primary. `primary` is the one that it knows.
    NotPrimary {
        connection: Option<ConnectionId>,
        term: u64,
        primary: Option<NodeId>,
    },
    /// A client's request, for the primary.
    Forward(Arc<ClientRequest>),
    /// The answer for the client.
    ForwardReply {
        op: OperationId,
        answer: OperationOutcome,
    },
    /// A monitor asks a member for its state.
    Probe { round: u64 },
    /// A member's answer to `Probe`.
    Report { round: u64, report: MemberReport },
    /// A monitor asks another for its opinion of `primary`.
    AskDown { round: u64, primary: NodeId },
    /// A monitor's answer to `AskDown`.
    Opinion {
        round: u64,
        primary: NodeId,
        opinion: Liveness,
    },
    /// A monitor or a member asks for a vote in `term`. `last` is the end of a member's log.
    RequestVote {
        term: u64,
        last: LastEntry,
        from: ElectionKind,
    },
    /// The answer to `RequestVote`. A voter grants one vote in each term.
    Vote {
        term: u64,
        is_granted: bool,
        from: ElectionKind,
    },
    /// The primary shuts down, so the receiver may stand for election at once. This message travels
    /// behind all writes, so the receiver has them.
    StepUp { term: u64 },
    /// An administrator wants the sender to take over from the primary of `term`.
    TakeOver { term: u64 },
    /// The primary has stepped down. The receiver has every write, and may lead in `term`.
    HandOver { term: u64 },
    /// A monitor orders a member to become primary in `term`.
    Promote { term: u64 },
    /// A monitor orders a member to follow `primary`, the primary since `term`.
    Follow {
        term: u64,
        primary: NodeId,
        round: u64,
    },
    /// A message that only MongoDB's members send.
    Mongo(MongoMessage),
    /// A message between regions, or for a read within one.
    Region(Box<RegionMessage>),
}

/// A member's answer to a monitor.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MemberReport {
    pub role: MemberRole,
    pub term: u64,
    /// True if a failover has promoted the member in `term`, whatever its role is now.
    pub has_won_failover: bool,
    pub offset: u64,
    pub run_id: u64,
    /// When a replica lost the connection to its primary. It is `None` while the replica is
    /// connected, and also if it has not been connected since its restart.
    pub disconnected_since: Option<SimTime>,
}

/// The kind of an election.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ElectionKind {
    /// Monitors elect the monitor that performs a failover.
    Monitor,
    /// Members elect their primary.
    Member,
    /// A member asks whether the others would elect it. The number counts its pre-votes.
    PreVote(u32),
}

/// The state that a primary reports in each ping.
#[derive(Clone, Copy)]
pub(super) struct PrimaryProgress {
    pub(super) term: u64,
    /// The end of the primary's log.
    pub(super) offset: u64,
    pub(super) commit_point: Option<u64>,
}

impl MessageInfo for ReplicaSetMessage {
    fn list_bytes(&self) -> usize {
        self.versions().len() * BYTES_OF_VERSION
    }

    fn forwarded_request(&self) -> Option<&ClientRequest> {
        match self {
            Self::Forward(request) => Some(request),
            _ => None,
        }
    }

    fn header(&self) -> MessageHeader {
        use MessageKind as Kind;
        // Connections are numbered from 1, so the messages without one share a cause of their own.
        let cause_of = |connection: Option<ConnectionId>| connection.or(Some(0));
        let (channel, kind, own_cause) = match self {
            Self::Psync { connection, .. } => {
                (channel::REPLICATION, Kind::Psync, Some(*connection))
            }
            Self::Resync { connection, answer } => match answer.how {
                Resync::Partial { .. } => {
                    (channel::REPLICATION, Kind::PartialResync, Some(*connection))
                }
                Resync::Full => (channel::REPLICATION, Kind::FullResync, Some(*connection)),
            },
            Self::Copying { .. } => (channel::REPLICATION, Kind::Ping, None),
            Self::Data { .. } => (channel::REPLICATION, Kind::Stream, None),
            Self::Ack { round, .. } => (channel::REPLICATION, Kind::StreamAck, *round),
            Self::GetAck { .. } => (channel::REPLICATION, Kind::GetAck, None),
            Self::Ping { round, .. } => (channel::REPLICATION, Kind::Ping, Some(*round)),
            Self::Reset { connection } => {
                (channel::REPLICATION, Kind::Reset, cause_of(*connection))
            }
            Self::NotPrimary { connection, .. } => (
                channel::REPLICATION,
                Kind::NotPrimary,
                cause_of(*connection),
            ),
            Self::Forward(_) => (channel::REQUESTS, Kind::Forward, None),
            Self::ForwardReply { .. } => (channel::REQUESTS, Kind::ForwardReply, None),
            Self::Probe { round } => (channel::ELECTIONS, Kind::Probe, Some(*round)),
            Self::Report { round, .. } => (channel::ELECTIONS, Kind::Report, Some(*round)),
            Self::AskDown { round, .. } => (channel::ELECTIONS, Kind::AskDown, Some(*round)),
            Self::Opinion { round, .. } => (channel::ELECTIONS, Kind::Opinion, Some(*round)),
            Self::RequestVote { term, from, .. } => (
                channel::ELECTIONS,
                Kind::RequestVote,
                Some(from.seed_key(*term)),
            ),
            Self::Vote {
                term,
                is_granted,
                from,
            } => {
                let kind = if *is_granted {
                    Kind::Vote
                } else {
                    Kind::VoteRefusal
                };
                (channel::ELECTIONS, kind, Some(from.seed_key(*term)))
            }
            Self::StepUp { term } => (channel::REPLICATION, Kind::FailoverCommand, Some(*term)),
            Self::Promote { term } | Self::TakeOver { term } | Self::HandOver { term } => {
                (channel::ELECTIONS, Kind::FailoverCommand, Some(*term))
            }
            Self::Follow { round, .. } => (channel::ELECTIONS, Kind::FailoverCommand, Some(*round)),
            Self::Mongo(message) => return message.header(),
            Self::Region(message) => return message.header(),
        };
        let carries = match self {
            Self::ForwardReply {
                answer: OperationOutcome::Found(held),
                ..
            } => held.newest(),
            // The delete of an expired key brings no write.
            Self::Data { version, .. } if version.is_expired() => None,
            _ => self.versions().iter().map(|version| version.id).max(),
        };
        MessageHeader {
            own_cause,
            carries,
            ..MessageHeader::on_channel(channel, kind)
        }
    }

    fn is_streamed(&self) -> bool {
        matches!(
            self,
            Self::Data { .. }
                | Self::Ack { .. }
                | Self::GetAck { .. }
                | Self::Ping {
                    connection: Some(_),
                    ..
                }
        )
    }

    fn carries_single_version(&self) -> bool {
        self.versions().len() == 1
    }

    fn carries_write(&self, write: &Version) -> bool {
        self.versions().iter().any(|version| version.id == write.id)
    }

    fn list_writes(&self, writes: &mut Vec<WriteId>) {
        writes.extend(self.versions().iter().map(|version| version.id));
    }
}

impl ElectionKind {
    /// Returns the seed key of a vote or a request for one.
    fn seed_key(self, term: u64) -> u64 {
        if let Self::PreVote(round) = self {
            term + ((u64::from(round) + 1) << 32)
        } else {
            term
        }
    }
}

impl ReplicaSetMessage {
    /// Returns the versions that the receiver would store, oldest first.
    pub(super) fn versions(&self) -> &[Arc<Version>] {
        match self {
            Self::Resync { answer, .. } => &answer.versions,
            Self::Data { version, .. } => slice::from_ref(version),
            Self::Region(message) => message.versions(),
            _ => &[],
        }
    }
}
