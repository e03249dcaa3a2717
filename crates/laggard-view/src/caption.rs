//! The caption of a run: its latest notable event, as two sentences. The first says who did what,
//! and the second says what follows from it.
//!
//! Start at [`Snapshot::caption`]. Each event has one method of [`Captions`] that gathers its facts
//! and words them.
//!
//! | module | subject |
//! |-|-|
//! | `latest` | which event the caption reports |
//! | `operations` | a read or a write that waits, succeeds, fails or is retried |
//! | `client_messages` | a request or an answer that is lost, and what the client does about it |
//! | `anomalies` | stale reads, lost writes and broken guarantees |
//! | `incidents` | the order and the textbook name of an anomaly of several operations |
//! | `mitigations` | read repair, redirected operations, gossip and merges |
//! | `cluster` | convergence, conflicts, leaders, and replicas that fail, join or leave |
//! | `network` | partitions and single links |
//! | `commands` | changes of settings, clocks and links, and other commands |
//! | `outlook` | what a wait is for, and how long it will take |
//! | `cache` | events at the cache |
//! | `busy` | the totals of a run with too many events to report each |
//! | `traffic` | the user's own events among those of a workload, and the score of each fault |
//! | `traffic_trouble` | why the requests of a workload have failed or were stale |
//! | `words` | the names and values that all captions use |

mod anomalies;
mod busy;
mod cache;
mod client_messages;
mod cluster;
mod commands;
mod fault_scores;
mod incidents;
mod latest;
mod mitigations;
mod network;
mod operations;
mod outlook;
mod traffic;
mod traffic_trouble;
mod words;

use laggard_explain::sentences::CopyState;
use laggard_sim::{
    KeyId, NodeId, OperationId,
    action::{NodeFault, SessionGuarantee},
    protocol::MembershipEvent,
};

use crate::{
    sentences::Headline,
    snapshot::{MaskedSnapshot, Snapshot},
};
use words::fits_row;

/// The columns for a long value, in the order in which they are tried.
const WIDER_VALUES: [usize; 2] = [40, 26];

/// Puts the events and the waits of one snapshot into words. Get it from [`Snapshot::captions`].
#[derive(Debug)]
pub struct Captions<'a> {
    snapshot: &'a MaskedSnapshot,
    /// The columns for a value with its key, if more than usual.
    value_width: usize,
}

impl Snapshot {
    /// Returns the caption for the latest notable event of the run.
    pub fn caption(&self) -> Caption {
        MaskedSnapshot::caption(self)
    }

    /// Gives access to the other captions of this instant, such as that of a link or a wait.
    pub fn captions(&self) -> Captions<'_> {
        MaskedSnapshot::captions(self)
    }
}

// A caption may answer a question, so a widget gets none.
impl MaskedSnapshot {
    pub(crate) fn caption(&self) -> Caption {
        let caption = self.captions().caption();
        if !caption.lead.contains('…') && !caption.rest.contains('…') {
            return caption;
        }
        // A value is shortened only as far as its row demands.
        let wider = WIDER_VALUES.map(|value_width| Captions {
            snapshot: self,
            value_width,
        });
        let mut captions = wider.iter().map(Captions::caption);
        captions
            .find(|wider| fits_row(&wider.lead) && fits_row(&wider.rest))
            .unwrap_or(caption)
    }

    pub(crate) fn captions(&self) -> Captions<'_> {
        Captions {
            snapshot: self,
            value_width: 0,
        }
    }
}

/// One notable event or state. With ordinary names, each sentence fits a row of 78 columns.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Caption {
    /// What the caption is about. Decide by this field, and never by the sentences.
    pub kind: CaptionKind,
    /// What has happened.
    pub lead: String,
    /// What follows from it. It may be empty.
    pub rest: String,
}

impl Caption {
    fn new(kind: CaptionKind, lead: impl Into<String>, rest: impl Into<String>) -> Self {
        Self {
            kind,
            lead: lead.into(),
            rest: rest.into(),
        }
    }
}

impl From<Caption> for Headline {
    fn from(Caption { lead, rest, .. }: Caption) -> Self {
        Self { lead, rest }
    }
}

/// The event or state that a caption reports, with the operations and replicas that it is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
pub enum CaptionKind {
    /// Nothing has happened yet.
    Start,
    /// The client of this operation waits for an answer.
    Waiting(OperationId),
    /// A write was acknowledged.
    Saved {
        /// The write.
        write: OperationId,
        /// The replica that the caption names because it still lacks the write.
        lagging: Option<LaggingReplica>,
    },
    /// A standby has received a write, but has not applied it.
    NotApplied {
        /// The write.
        write: OperationId,
        /// The standby.
        standby: NodeId,
    },
    /// One replica answered this read with a fresh value.
    Read(OperationId),
    /// Several replicas answered this read with a fresh value.
    QuorumRead(OperationId),
    /// A read missed a write.
    StaleRead {
        /// The read.
        read: OperationId,
        /// The write that it missed.
        missed: OperationId,
        /// Why the read should have returned that write.
        relation: MissedWrite,
        /// The replica that gave the stale answer.
        lagging: LaggingReplica,
    },
    /// A read missed a write that the run no longer remembers. The read may be forgotten too.
    StaleReadOfUnknownWrite(Option<OperationId>),
    /// The second read is not stale, but returned an older value than the first.
    Inversion([OperationId; 2]),
    /// This operation has repaired a replica, or was redirected or delayed to keep a guarantee.
    Mitigation(OperationId),
    /// Gossip is carrying a write to a replica.
    Gossiping {
        /// The write.
        write: OperationId,
        /// The replica.
        lagging: LaggingReplica,
    },
    /// Gossip has changed this replica.
    Gossiped(NodeId),
    /// This operation ended in an error.
    Failed(OperationId),
    /// A client repeats this write, or has repeated it.
    Retry(OperationId),
    /// The network has dropped the request of this operation, or the answer to it.
    MessageLost(OperationId),
    /// The retry of this write was refused, and its client has found its own write.
    ReadBack(OperationId),
    /// A counter includes two attempts of this update, which the run may have forgotten.
    CountedTwice(Option<OperationId>),
    /// An acknowledged write is lost. It is `None` if the run no longer remembers the write.
    LostWrite(Option<OperationId>),
    /// A client has overwritten a write that its read had not returned. The client's write comes
    /// first, and both are `None` if the run no longer remembers one of them.
    LostUpdate(Option<[OperationId; 2]>),
    /// Of two concurrent writes, both were stored and only one was acknowledged.
    OneAcknowledged {
        /// The write that was acknowledged.
        acknowledged: OperationId,
        /// The write that was not.
        other: OperationId,
    },
    /// These two acknowledged writes are concurrent.
    Conflict([OperationId; 2]),
    /// This session guarantee was broken by an operation, which the run may have forgotten.
    GuaranteeBroken(SessionGuarantee, Option<OperationId>),
    /// The replicas agree again.
    Converged,
    /// This replica became the leader.
    Promoted(NodeId),
    /// These replicas both act as the leader, and at most one has accepted a write.
    TwoLeaders([NodeId; 2]),
    /// These replicas both act as the leader, and both have accepted writes.
    SplitBrain([NodeId; 2]),
    /// A replica failed or recovered.
    Fault(NodeId, NodeFault),
    /// A replica joins or leaves the cluster.
    Membership(NodeId, MembershipEvent),
    /// The link between two replicas was picked, slowed, cut or restored.
    Link([NodeId; 2], LinkTopic),
    /// A command has changed a setting or a clock, or has not had its effect yet.
    Command,
    /// A partition divides the replicas into sides.
    Partitioned,
    /// A partition has healed, or the cuts of several links have ended.
    Healed,
    /// Something has happened to this key at the cache.
    Cache(KeyId),
    /// The cache has answered a read with a stale value.
    StaleCacheHit {
        /// The read.
        read: OperationId,
        /// Its key.
        key: KeyId,
    },
    /// The replicas have converged on another value of this key than the cache holds.
    StaleCacheEntry(KeyId),
    /// The user's program has failed at this replica.
    ProgramFailed(NodeId),
    /// So many messages are in flight that the run has stopped.
    Flooded,
    /// A workload has made all the events that the run remembers.
    Workload,
    /// Too much happens for each event to get a caption.
    Busy {
        /// Whether the run has had a stale read or a lost write.
        has_anomalies: bool,
    },
}

impl CaptionKind {
    /// Returns the operation whose outcome the caption reports.
    pub fn operation(self) -> Option<OperationId> {
        match self {
            Self::Waiting(op)
            | Self::Saved { write: op, .. }
            | Self::NotApplied { write: op, .. }
            | Self::Read(op)
            | Self::QuorumRead(op)
            | Self::StaleRead { read: op, .. }
            | Self::StaleCacheHit { read: op, .. }
            | Self::Inversion([_, op])
            | Self::Mitigation(op)
            | Self::Failed(op)
            | Self::Retry(op)
            | Self::MessageLost(op)
            | Self::ReadBack(op)
            | Self::LostUpdate(Some([op, _])) => Some(op),
            Self::StaleReadOfUnknownWrite(op)
            | Self::CountedTwice(op)
            | Self::LostWrite(op)
            | Self::GuaranteeBroken(_, op) => op,
            _ => None,
        }
    }

    /// Returns true if the event is an anomaly or a conflict, which has an explanation.
    pub fn is_trouble(self) -> bool {
        self.is_anomaly() || matches!(self, Self::Conflict(_))
    }

    /// Returns true if the caption reports an anomaly.
    pub fn is_anomaly(self) -> bool {
        matches!(
            self,
            Self::StaleRead { .. }
                | Self::StaleReadOfUnknownWrite(_)
                | Self::Inversion(_)
                | Self::CountedTwice(_)
                | Self::LostWrite(_)
                | Self::LostUpdate(_)
                | Self::GuaranteeBroken(..)
                | Self::SplitBrain(_)
                | Self::StaleCacheHit { .. }
                | Self::Busy {
                    has_anomalies: true
                }
        )
    }
}

/// A replica that lacks a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LaggingReplica {
    /// The replica.
    pub node: NodeId,
    /// The state of the message that carries the write to it.
    pub copy: CopyState,
}

/// How a read relates to the write that it missed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MissedWrite {
    /// The reader made the write, and it was acknowledged.
    Own,
    /// An earlier read of the same client returned it.
    ReadBefore,
    /// Another client made it, and it was acknowledged.
    Acknowledged,
}

/// The reason why a link is in the caption.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LinkTopic {
    /// It was picked or cut.
    State,
    /// Its latency has changed.
    Latency,
    /// A cut of it has ended.
    Restored,
}
