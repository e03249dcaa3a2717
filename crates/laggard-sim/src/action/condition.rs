//! Conditions: a script waits for them, claims and expectations assert them. `check` judges them.

use std::fmt;

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;

use super::OperationKind;
use crate::{
    base::{ClientId, KeyId, NodeId, Probability, SimDuration},
    data::Value,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Condition {
    /// No pending event can change any replica's data (`docs/rules.md#terms`).
    Settled,
    /// All replicas of every key hold the same; `within` this span after the last heal, restart, thaw or write.
    Converged { within: Option<SimDuration> },
    /// Some replicas of a key hold different things.
    Diverged,
    /// What one replica holds of a key.
    Replica {
        node: NodeId,
        key: KeyId,
        expected: ReplicaCondition,
    },
    /// It is up and takes itself for the primary of its set.
    Primary(NodeId),
    /// What the last finished read returned, or how stale it was.
    LastRead(ReadCondition),
    /// How the last finished read or write ended, of one client or of any.
    LastOperation {
        kind: OperationKind,
        client: Option<ClientId>,
        expected: OperationCondition,
    },
    /// The history of all clients so far satisfies this consistency model.
    History(HistoryModel),
    /// Messages on their way.
    InFlight(CountRange),
    /// Reads that missed an acknowledged write.
    StaleReads(CountRange),
    /// Acknowledged writes that a concurrent one took the place of.
    LostWrites(CountRange),
    /// Operations answered with an error that promises nothing was done.
    Refused(CountRange),
    /// Operations that ended with an unknown outcome.
    TimedOut(CountRange),
    /// No session lost the guarantee.
    Upholds {
        guarantee: SessionGuarantee,
        client: Option<ClientId>,
    },
    /// A session lost it.
    Violated {
        guarantee: SessionGuarantee,
        client: Option<ClientId>,
    },
    /// The share of finished operations answered without error is at least this.
    Available(Probability),
    /// This quantile of the times to consistency is at most `at_most`.
    TimeToConsistency {
        quantile: Probability,
        at_most: SimDuration,
    },
    /// The run has lasted at least this long.
    Elapsed(SimDuration),
    /// Each of these.
    All(Vec<Self>),
    /// At least one of these.
    Any(Vec<Self>),
    /// Not this.
    Not(Box<Self>),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReplicaCondition {
    /// Exactly this one value.
    Holds(Value),
    /// No version with this value.
    Lacks(Value),
    /// Exactly these concurrent values, in any order; none: nothing, or a tombstone.
    Siblings(Vec<Value>),
    /// This number of values.
    SiblingCount(CountRange),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReadCondition {
    /// The last finished read returned exactly these values, in any order; none: it found nothing.
    Returns(Vec<Value>),
    /// This number of versions behind (`docs/verdicts.md#stale-lost-superseded`).
    Stale(CountRange),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OperationCondition {
    Outcome(ExpectedOutcome),
    /// The client waited at least this long for the answer.
    TookAtLeast(SimDuration),
}

/// How an operation ended for its client.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum ExpectedOutcome {
    /// A write was confirmed, or a read was answered.
    Ok,
    /// It was refused or timed out.
    Error,
    /// A read was answered, and it missed an acknowledged write.
    Stale,
}

/// A consistency model: the orders of operations that must explain all reads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum HistoryModel {
    /// One order for all clients, in which each operation lies between its request and its answer.
    Linearizable,
    /// One order for all clients that keeps the order of each client.
    Sequential,
    /// An order for each client, in which each write follows everything that its writer had seen.
    Causal,
    /// An order for each client that keeps the order of each writer.
    Pram,
}

/// A number, exact or bounded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CountRange {
    pub at_least: u64,
    pub at_most: u64,
}

/// What a session may promise to its client.
// The session guarantees of Terry et al. 1994 (`docs/rules.md#session-guarantees`).
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, IntoStaticStr,
)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case")]
pub enum SessionGuarantee {
    /// A read sees every earlier write of the same client.
    ReadYourWrites,
    /// A read sees nothing older than an earlier read of the same client did.
    MonotonicReads,
    /// Writes of one client take effect everywhere in the order they were made.
    MonotonicWrites,
    /// A write takes effect after the writes that its client had read before.
    WritesFollowReads,
}

impl ExpectedOutcome {
    /// To be read after "is".
    pub fn description(self) -> &'static str {
        match self {
            Self::Ok => "OK",
            Self::Error => "an error",
            Self::Stale => "stale",
        }
    }
}

impl HistoryModel {
    pub fn name(self) -> &'static str {
        match self {
            Self::Linearizable => "linearizable",
            Self::Sequential => "sequential",
            Self::Causal => "causal",
            Self::Pram => "PRAM",
        }
    }
}

impl CountRange {
    pub const ZERO: Self = Self::exactly(0);

    pub const fn exactly(count: u64) -> Self {
        Self {
            at_least: count,
            at_most: count,
        }
    }

    pub const fn at_least(count: u64) -> Self {
        Self {
            at_least: count,
            at_most: u64::MAX,
        }
    }

    pub fn contains(self, count: u64) -> bool {
        (self.at_least..=self.at_most).contains(&count)
    }
}

impl SessionGuarantee {
    /// Returns the name in presets.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// True if an answer can break it. The others break at a replica.
    pub fn is_read_guarantee(self) -> bool {
        matches!(self, Self::ReadYourWrites | Self::MonotonicReads)
    }

    pub const ALL: [Self; 4] = [
        Self::ReadYourWrites,
        Self::MonotonicReads,
        Self::MonotonicWrites,
        Self::WritesFollowReads,
    ];
}

impl fmt::Display for CountRange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.at_least, self.at_most) {
            (a, b) if a == b => write!(f, "{a}"),
            (a, u64::MAX) => write!(f, "at least {a}"),
            (0, b) => write!(f, "at most {b}"),
            (a, b) => write!(f, "{a} to {b}"),
        }
    }
}
