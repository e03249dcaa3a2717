//! The list of what a frame must tell. [`highlights`](super::MaskedSnapshot::highlights)
//! computes it.

use std::sync::OnceLock;

use laggard_sim::{CacheId, ClientId, KeyId, NodeId, OperationId, WriteId};

use super::verdict::VerdictKind;
use crate::incident::Incident;

/// One thing that a frame must tell. A picture draws it, or else a row of text names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Highlight {
    /// An operation with its client, and with its value once it has one.
    Operation(OperationId),
    /// The word of the [verdict](super::MaskedSnapshot::verdict_on) on an operation.
    Verdict(OperationId),
    /// Trouble that belongs to no operation.
    Alarm(Alarm),
    /// A partition divides the replicas into sides.
    Partition,
    /// The link between two replicas is cut, in one direction or in both. The lower id is first.
    Cut([NodeId; 2]),
    /// A client is cut off from some or all replicas.
    ClientCut(ClientId),
    /// A replica has crashed or is frozen, or its database is down.
    Outage(NodeId),
    /// A cache is down.
    CacheOutage(CacheId),
}

/// Trouble that belongs to no operation of the history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Alarm {
    /// The user's program has failed.
    ProgramError,
    /// The user's program sends more messages than its stage allows.
    MessageRate,
    /// Several replicas act as the primary.
    SplitBrain,
    /// A replica holds this acknowledged write, and will discard it when it follows the new primary.
    AtRisk(WriteId),
    /// This write is lost. It is an initial value, or the run has forgotten its operation.
    Lost(WriteId),
}

/// What an [`Announcement`] says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Topic {
    /// The verdict on an operation.
    Verdict(OperationId, VerdictKind),
    /// Any other trouble.
    Alarm(Alarm),
}

/// The card at which something has happened.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Place {
    /// The card of a replica.
    Replica(NodeId),
    /// The card of a cache.
    Cache(CacheId),
}

/// A current verdict or alarm.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Announcement {
    /// What it says.
    pub topic: Topic,
    /// The key that it is about.
    pub key: KeyId,
    /// The card that shows it. It is `None` if that card is gone, has changed since, or shows a
    /// newer one.
    pub place: Option<Place>,
}

/// What a frame must tell.
#[derive(Debug, Clone, Default)]
pub struct Highlights {
    /// All items, the most important first: what the caption speaks of, the latest operation, the
    /// current verdicts and alarms, and the faults that stand.
    pub items: Vec<Highlight>,
    /// The item that the caption speaks of, if it speaks of one.
    pub subject: Option<Highlight>,
    /// The key that the caption names, if it names one.
    pub key: Option<KeyId>,
    /// The verdicts and alarms among the items, the newest first. Each card has at most one.
    pub announcements: Vec<Announcement>,
    /// Each client's last operation while its answer still holds, and the operations of `anomaly`.
    /// The newest is first.
    pub present: Vec<OperationId>,
    /// The anomaly of several operations that the latest one has completed.
    pub anomaly: Option<Incident>,
    /// True if the loss of a write is current, even if a newer verdict has taken its card.
    pub has_loss: bool,
}

impl Topic {
    /// Returns its item in the list.
    pub fn item(&self) -> Highlight {
        match self {
            Self::Verdict(op, _) => Highlight::Verdict(*op),
            Self::Alarm(alarm) => Highlight::Alarm(*alarm),
        }
    }

    /// Returns true for a lost write.
    pub fn is_loss(&self) -> bool {
        matches!(
            self,
            Self::Verdict(_, VerdictKind::Lost(_)) | Self::Alarm(Alarm::Lost(_))
        )
    }
}

impl Highlight {
    /// Returns the operation that the item is about.
    pub fn operation(self) -> Option<OperationId> {
        match self {
            Self::Operation(op) | Self::Verdict(op) => Some(op),
            _ => None,
        }
    }
}

impl Highlights {
    /// Returns the verdict on an operation, if it is among the items.
    pub fn verdict_on(&self, op: OperationId) -> Option<&VerdictKind> {
        self.announcements.iter().find_map(|it| match &it.topic {
            Topic::Verdict(judged, kind) if *judged == op => Some(kind),
            _ => None,
        })
    }
}

/// An answer that one snapshot computes once. A clone starts without it, because a snapshot is
/// cloned in order to be changed.
#[derive(Debug)]
pub(crate) struct Memo<T>(pub(crate) OnceLock<T>);

impl<T> Default for Memo<T> {
    fn default() -> Self {
        Self(OnceLock::new())
    }
}

impl<T> Clone for Memo<T> {
    fn clone(&self) -> Self {
        Self::default()
    }
}
