//! Settings that a script may change, or that several sections of a preset share.

use std::collections::BTreeMap;

use laggard_sim::{
    Probability, SimDuration, action,
    action::{
        AntiEntropyMode, DigestKind, GuaranteeFallback, HintRules, ProtocolOptions, RoutingPolicy,
        SessionGuarantee, SessionMechanism,
    },
};
use serde::{Deserialize, Serialize};

use super::{either::either, network::LatencyConfig};

/// Settings that can change while everything runs; the others stay.
#[derive(Debug, Clone, Default, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[cfg_attr(feature = "schema", schemars(extend("minProperties" = 1)))]
pub struct SettingsStep {
    /// The link on which latency, loss, duplicate and reorder change. Default: all links.
    pub link: Option<LinkEndpoints>,
    /// How long a message takes, one way.
    pub latency: Option<LatencyConfig>,
    /// The share of messages that never arrive.
    pub loss: Option<Probability>,
    /// The share of messages that arrive twice.
    pub duplicate: Option<Probability>,
    /// Whether a message may overtake an earlier one.
    pub reorder: Option<bool>,
    /// How long messages take that are sent from now on, in percent of the latency of their links, up to 10000.
    pub latency_percent: Option<u64>,
    /// How long a request may take before it times out, where its client has no timeout of its own.
    pub timeout: Option<SimDuration>,
    /// How many replicas hold each key: a number, `all`, or a number for each zone, as the replication has it.
    pub n: Option<ReplicationFactorConfig>,
    /// How many replicas must store a write before it is acknowledged.
    pub write: Option<ConsistencyLevelConfig>,
    /// How many replicas must answer before a read returns.
    pub read: Option<ConsistencyLevelConfig>,
    /// Whether replicas compare and exchange what they hold.
    pub anti_entropy: Option<AntiEntropyConfig>,
    /// Whether writes are kept from now on for replicas that cannot take them. Replicas still hand over the writes that
    /// they keep already.
    pub hints: Option<HintsConfig>,
    /// The client that gets new guarantees, `by`, `when_unable`, route or place (`at`).
    pub client: Option<String>,
    /// What its session promises it from now on; `[]` for nothing.
    pub guarantees: Option<Vec<SessionGuarantee>>,
    /// By what it gets its guarantees.
    pub by: Option<SessionMechanism>,
    /// What becomes of its operation at a replica that would break a guarantee.
    pub when_unable: Option<GuaranteeFallback>,
    /// Which replica its operations go to, where they name none.
    pub route: Option<RoutingPolicy>,
    /// Its replica from now on.
    pub at: Option<String>,
    /// Under a primary: how many good replicas it needs to take a write.
    pub min_replicas: Option<u64>,
    /// Under a primary: how long ago a good replica may have been heard from.
    pub max_lag: Option<SimDuration>,
    /// PostgreSQL and MariaDB: how long a replica takes to apply the writes that it receives from now on.
    pub apply: Option<LatencyConfig>,
    /// The replica whose `apply` changes. Default: all.
    pub standby: Option<String>,
    /// PostgreSQL: the standbys that must confirm a commit, such as `ANY 1 (db2, db3)`; `""` for none.
    pub synchronous_standby_names: Option<String>,
    /// Options of the running protocol. In YAML their keys stand beside the other settings.
    #[serde(flatten)]
    pub rules: ProtocolOptions,
}

/// A link by its ends: both ways (`between`) or one way (`from`, `to`).
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct LinkEndpoints {
    /// The two replicas or zones at its ends, for both ways.
    pub between: Option<[String; 2]>,
    /// The replica or zone that sends, for one way.
    pub from: Option<String>,
    /// The replica or zone that receives, for one way.
    pub to: Option<String>,
}

either! {
    /// How many replicas hold each key: a number, `all`, or a map from each zone to how many of its replicas do.
    #[derive(Debug, Clone, PartialEq, Eq, Serialize)]
    #[serde(untagged)]
    pub enum ReplicationFactorConfig {
        /// This many replicas of the whole cluster.
        Number => InAll(u64),
        /// Every replica.
        Text => Everywhere(EveryReplicaKeyword),
        /// This number in each zone; a zone that is left out holds none.
        List | Map => PerZone(BTreeMap<String, u64>),
    }
}

either! {
    /// How many replicas must take part: one, two, three, quorum (more than half of n), all, or a number up to n; where n
    /// is given for each zone also `local_one`, `local_quorum`, `each_quorum`; for writes also any. Under a primary a read has
    /// one or majority.
    #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
    #[serde(untagged)]
    pub enum ConsistencyLevelConfig {
        /// This many replicas.
        Number => Count(u64),
        /// A named level.
        Text | List | Map => Named(action::ConsistencyLevel),
    }
}

/// Defines an enum for a feature that is either `off` or a map with its settings.
macro_rules! or_off {
    ($name:ident($rules:ty), $doc:literal) => {
        either! {
            #[doc = $doc]
            #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
            #[serde(untagged)]
            pub enum $name {
                /// The feature is disabled.
                Number | Text => Off(OffKeyword),
                /// The feature is enabled with these settings.
                List | Map => On($rules),
            }
        }
    };
}

pub(crate) use or_off;

/// The word `all`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum EveryReplicaKeyword {
    /// Every replica.
    All,
}

/// The word `off`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum OffKeyword {
    /// Not at all.
    Off,
}

or_off!(
    AntiEntropyConfig(GossipConfig),
    "`off`, or how often and in which style replicas compare and exchange what they hold."
);

/// How replicas compare and exchange what they hold.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct GossipConfig {
    /// How long a replica waits between two exchanges: 1ms or more. Default: 1s.
    pub every: Option<SimDuration>,
    /// Which way data moves in an exchange. Default: `push_pull`.
    pub style: Option<AntiEntropyMode>,
    /// With how many replicas, picked at random, each exchange is held. Default: 1.
    pub fan_out: Option<u64>,
    /// What two replicas send each other to find out what differs. Default: `full`.
    pub digest: Option<DigestKind>,
}

or_off!(
    HintsConfig(HintRules),
    "`off`, or for how long, by whom and how writes are kept for replicas that cannot take them."
);

/// How the replicas distinguish the versions of a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct VersionVectorConfig {
    /// The versions of siblings: a dot and a context for each, or one vector for all. Default: `dotted`.
    pub kind: Option<VersionVectorKind>,
    /// The most entries that a version's vector may have; the one raised longest ago is dropped (Dynamo: 10), and then a
    /// value can look concurrent with one that it replaces. Default: no limit.
    pub truncate_at: Option<u64>,
}

/// The versions of siblings.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum VersionVectorKind {
    /// One vector of the server's for the whole set of siblings, as in Riak before 2.0: a write that has not seen the
    /// whole set replaces nothing, so siblings can multiply without end.
    Vector,
    /// Each sibling has a dot and a context of its own (dotted version vectors): a write replaces what its client had
    /// seen.
    Dotted,
}

either! {
    /// The word members (the members elect their primary by majority themselves), or a map with a timeout.
    #[derive(Debug, Clone, Copy, PartialEq, Eq)]
    pub enum ElectionConfig {
        /// Elections with the default settings.
        Number | Text => Named(MembersKeyword),
        /// Elections with these settings.
        List | Map => Members(ElectionTimeout),
    }
}

impl ElectionConfig {
    /// Returns true unless the preset turns the pre-vote off.
    pub(crate) fn has_pre_vote(self) -> bool {
        match self {
            Self::Named(_) => true,
            Self::Members(election) => election.pre_vote.unwrap_or(true),
        }
    }
}

/// The word `members`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum MembersKeyword {
    /// The members themselves.
    Members,
}

/// The members elect their primary by majority themselves.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ElectionTimeout {
    /// After this long without a primary a member stands for election, and a primary without a majority steps down: 1ms or
    /// more. Default: 10s.
    pub timeout: Option<SimDuration>,
    /// Whether a member first asks the others if they would elect it. Without that, each attempt begins a new term, and so
    /// a member that cannot win still deposes the primary. Default: true.
    pub pre_vote: Option<bool>,
}

either! {
    /// Which data survives a crash: journal (everything), or a map such as {snapshot: 1h} (the
    /// latest snapshot).
    #[derive(Debug, Clone, Copy, PartialEq, Eq)]
    pub enum DurabilityConfig {
        /// Everything that was written.
        Number | Text => Journal(JournalKeyword),
        /// The data of the latest snapshot.
        List | Map => Snapshot(SnapshotInterval),
    }
}

/// The word `journal`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum JournalKeyword {
    /// Everything that was written outlives a crash.
    Journal,
}

/// Periodic snapshots.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SnapshotInterval {
    /// How long after a snapshot the next one is written: 1ms or more.
    pub snapshot: SimDuration,
}

/// Waiting for replicas once the primary has a write.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ReplicaWaitConfig {
    /// For how many replicas, the primary not counted. Default: 1.
    pub replicas: Option<u64>,
    /// How long; then the answer has the number of replicas with the write. `0`: for ever. Default: 1s.
    pub timeout: Option<SimDuration>,
}
