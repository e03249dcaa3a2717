//! Verdicts, staleness, and the reasons why an acknowledged write can be lost
//! (`docs/verdicts.md#stale-lost-superseded`).

use std::{fmt, ops::Deref};

use laggard_sim::{LazyValue, Phrase, RunPosition, SimTime, WriteId, WriteMention};

use crate::check::sentence::sentence;

/// A verdict and its evidence.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// The property holds.
    Holds,
    /// The property is violated, as this evidence shows.
    Violated(EvidenceList),
    /// The run does not decide the property, for this reason.
    Unknown(String),
}

/// One event in plain words, with its position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Evidence {
    /// When it happened.
    pub position: RunPosition,
    /// A sentence that describes it.
    pub text: String,
    /// The writes that are marked in `text`. The last sentence of an anomaly marks its writes.
    pub writes: Vec<WriteMention>,
}

/// The evidence of a violation, oldest first.
#[derive(Clone, Eq)]
pub enum EvidenceList {
    /// Evidence whose sentences are already formatted.
    Worded(Vec<Evidence>),
    /// The evidence of an anomaly. Its sentences are formatted on first access.
    OnDemand(LazyValue<Vec<Evidence>>),
}

impl Deref for EvidenceList {
    type Target = [Evidence];

    fn deref(&self) -> &[Evidence] {
        match self {
            Self::Worded(evidence) => evidence,
            Self::OnDemand(evidence) => evidence,
        }
    }
}

impl PartialEq for EvidenceList {
    fn eq(&self, other: &Self) -> bool {
        **self == **other
    }
}

impl fmt::Debug for EvidenceList {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        (**self).fmt(f)
    }
}

impl Evidence {
    pub(crate) fn new(position: RunPosition, sentence: impl Into<Phrase>) -> Self {
        let Phrase { text, writes, .. } = sentence.into();
        Self {
            position,
            text,
            writes,
        }
    }

    /// States that a key had this value before the run began.
    pub(super) fn of_initial(value: &str) -> Self {
        Self::new(
            RunPosition::default(),
            sentence!("{value} was the initial value"),
        )
    }
}

impl Verdict {
    /// Creates a violation with this evidence.
    pub fn violated(evidence: Vec<Evidence>) -> Self {
        Self::Violated(EvidenceList::Worded(evidence))
    }

    /// Returns true for [`Self::Holds`].
    pub fn holds(&self) -> bool {
        matches!(self, Self::Holds)
    }

    /// The verdict in one word, and its evidence.
    pub fn name_and_evidence(&self) -> (&'static str, &[Evidence]) {
        match self {
            Self::Holds => ("holds", &[]),
            Self::Violated(evidence) => ("violated", evidence),
            Self::Unknown(_) => ("unknown", &[]),
        }
    }

    /// Returns a violation with `text` as its only evidence, or `Holds` if `text` is `None`.
    pub fn from_evidence(text: Option<String>, position: RunPosition) -> Self {
        text.map_or(Self::Holds, |text| {
            Self::violated(vec![Evidence::new(position, text)])
        })
    }
}

/// How far behind a value is (`docs/verdicts.md#stale-lost-superseded`).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Staleness {
    /// The number of newer acknowledged writes. Concurrent writes count as one.
    pub versions: u64,
    /// When the first newer write was acknowledged.
    pub since: SimTime,
    /// The newer writes, by order of acknowledgement; the initial value comes first.
    pub missing: Vec<WriteId>,
}

/// Why a write is lost although no replica saw a later write on top of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LossReason {
    /// Neither write followed the other, and the stamps decided.
    Concurrent,
    /// The lost write was made later but has the earlier timestamp, because a clock was wrong.
    ClockSkew,
    /// The stamps are equal, and the larger value won.
    EqualStamps,
    /// The stamps are equal, and a delete beats every value.
    DeleteWins,
    /// The same client wrote the key again, although the replicas could not tell that. This is not
    /// a real loss.
    Rewritten,
    /// A member of a replica set discarded it to follow its primary.
    RolledBack,
    /// It was a delete. Its tombstone was purged, and the deleted value came back.
    TombstonePurged,
    /// The replicas that kept it lost it, with a disk or in a crash.
    StorageLost,
    /// It was acknowledged while it was only a hint or held back, and no replica ever stored it.
    NeverStored,
    /// A user's program kept another value instead, by a rule of its own.
    Replaced,
}
