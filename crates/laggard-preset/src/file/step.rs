//! The steps of a `script`.

use std::collections::BTreeMap;

use laggard_sim::{
    SimDuration,
    action::{AdminTask, CausalContext, NodeFault, PromotionMethod, WorkloadSwitch},
    units::SignedDuration,
};
use serde::{Deserialize, Serialize};

use super::{
    client::ClientConfig,
    condition::ConditionConfig,
    either::either,
    precondition::VersionPrecondition,
    settings::{ConsistencyLevelConfig, ReplicaWaitConfig, SettingsStep},
    value::{ExpectedValues, Literal, PauseDuration, present},
};

/// One step of a script: exactly one action, and when it happens.
#[derive(Debug, Clone, Default, PartialEq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StepConfig {
    /// When: this long after the start. Default: as soon as the previous step is done.
    pub at: Option<SimDuration>,
    /// The exact moment within that instant: the number of events and commands since the start. Saved sessions have it, so
    /// that they replay exactly. Stands beside `at`. Default: any moment of the instant.
    pub step: Option<u64>,
    /// When: this long after the previous step, or after the step that `since` names.
    pub after: Option<SimDuration>,
    /// The `label` of an earlier step, from whose end `after` counts. Stands beside `after`. Default: the previous step.
    pub since: Option<String>,
    /// A name for this step, which `since` of a later step can use. Default: none.
    pub label: Option<String>,
    /// When: as soon as this is true.
    pub when: Option<ConditionConfig>,
    /// How long a `when` or `until` may take before it is an error. Default: 60s.
    pub within: Option<SimDuration>,
    /// What must be true once the step is done; a run in which it is not is wrong.
    pub claim: Option<ConditionConfig>,

    /// A client writes a value.
    pub write: Option<WriteStep>,
    /// A client reads a key.
    pub read: Option<ReadStep>,
    /// A client deletes a key.
    pub delete: Option<DeleteStep>,

    /// A client counts a counter up.
    pub increment: Option<CounterStep>,
    /// A client counts a counter down.
    pub decrement: Option<CounterStep>,
    /// A client adds an element to a set.
    pub add: Option<SetElementStep>,
    /// A client removes an element from a set: every copy that the replica it asks has seen.
    pub remove: Option<SetElementStep>,

    /// A new client takes part from now on: later steps may name it.
    pub join: Option<ClientConfig>,
    /// A client leaves: it sends no more requests and receives no more answers. Its name is free again.
    pub leave: Option<String>,

    /// Creates a key that does not exist before this step.
    pub new_key: Option<String>,

    /// Splits the cluster into groups of replicas, or of zones; no message passes between them. Replicas in no group form
    /// one together. Or a map: one link, one replica, or groups, with a name.
    pub partition: Option<PartitionStep>,
    /// Separates one replica from all others. `heal` calls this partition by the replica's name.
    pub isolate: Option<String>,
    /// The old word for a `partition` of one link or one replica. It is still read.
    pub cut: Option<PartitionConfig>,
    /// Undoes a partition by its name, or by its number (`#0` is the first that was made), or `all` of them.
    pub heal: Option<String>,

    /// Stops a replica; it loses what it had not made durable.
    pub crash: Option<String>,
    /// Shuts a replica down cleanly: it saves all its data and announces the shutdown to replicas that watch its heartbeats
    /// (`failure_detector`) and to the master of a chain. An elected primary has the replica with most of its log stand for
    /// election at once. Monitors such as Redis Sentinel are not told.
    pub stop: Option<String>,
    /// Starts a crashed replica again.
    pub restart: Option<String>,
    /// Destroys a replica's machine with its disk: all that it held is gone. `restart` brings it back empty.
    pub destroy: Option<String>,
    /// One replica, or `all` of them one after the other, exchanges everything with every other, now.
    pub repair: Option<String>,
    /// Halts a replica without losing anything; messages wait.
    pub freeze: Option<String>,
    /// Lets a frozen replica go on.
    pub thaw: Option<String>,
    /// Moves a replica's clock.
    pub skew: Option<SkewStep>,
    /// Delivers, drops, duplicates, delays or holds one message in flight.
    pub message: Option<MessageStep>,

    /// Changes settings while everything runs.
    pub set: Option<SettingsStep>,
    /// Makes a replica the primary.
    pub promote: Option<PromoteStep>,
    /// An administrator acts on a server of PostgreSQL or MariaDB.
    pub admin: Option<AdminStep>,
    /// Starts or stops the workload.
    pub workload: Option<WorkloadSwitch>,

    /// A sentence for the audience.
    pub say: Option<String>,
    /// For the speaker alone: `laggard notes` shows it in a second terminal while the step is the last that was done, and the
    /// screen never does. Stands beside an action, or alone.
    pub note: Option<String>,
    /// A question for the audience, answered by a later read, write or `judge` with an `answer`.
    pub predict: Option<String>,
    /// The answers to choose from, by letter: values that a read may return, `OK` for a write, `refused`, `a timeout`, or
    /// `an error` for any failure. Stands beside `predict`.
    pub choices: Option<BTreeMap<String, ExpectedValues>>,
    /// The letter of the right choice of the latest `predict`; the operation must end that way. Stands beside a read or a
    /// write, and the script waits for its end.
    pub answer: Option<String>,
    /// Lets the run answer the latest `predict` without a read: a condition for each letter. The first one that holds is the
    /// answer, and `answer` beside it says which that must be.
    pub judge: Option<BTreeMap<String, ConditionConfig>>,
    /// While the next sentence is shown, compares the run with one that had other settings from the
    /// start.
    pub compare: Option<CompareStep>,
    /// What the audience should now bring about.
    pub goal: Option<String>,
    /// A hint for the audience.
    pub hint: Option<String>,
    /// Lets this much virtual time pass before the next step, so that people can look; without a length, 1s.
    #[serde(default, deserialize_with = "present")]
    pub pause: Option<PauseDuration>,
    /// Waits until this is true.
    pub until: Option<ConditionConfig>,
}

impl StepConfig {
    /// Returns the fault that this step applies and the name of the replica, if it applies one.
    pub fn node_fault(&self) -> Option<(NodeFault, &str)> {
        NodeFault::ALL.into_iter().find_map(|fault| {
            let replica = match fault {
                NodeFault::Crash => &self.crash,
                NodeFault::Stop => &self.stop,
                NodeFault::Restart => &self.restart,
                NodeFault::Destroy => &self.destroy,
                NodeFault::Freeze => &self.freeze,
                NodeFault::Thaw => &self.thaw,
            };
            Some((fault, replica.as_deref()?))
        })
    }

    /// Makes this step apply `fault` to the replica called `name`.
    pub fn set_node_fault(&mut self, fault: NodeFault, name: String) {
        let replica = match fault {
            NodeFault::Crash => &mut self.crash,
            NodeFault::Stop => &mut self.stop,
            NodeFault::Restart => &mut self.restart,
            NodeFault::Destroy => &mut self.destroy,
            NodeFault::Freeze => &mut self.freeze,
            NodeFault::Thaw => &mut self.thaw,
        };
        *replica = Some(name);
    }
}

either! {
    /// What a client has read: last, none, or a version vector such as {ams: 2, lon: 1}.
    #[derive(Debug, Clone, PartialEq, Eq, Serialize)]
    #[serde(untagged)]
    pub enum WriteContext {
        /// The keyword `last` or `none`.
        Number | Text => Word(CausalContext),
        /// A version vector, keyed by replica name. `ams#2` counts the writes of `ams` after its
        /// first disk was destroyed.
        List | Map => Vector(BTreeMap<String, u32>),
    }
}

/// A client writes a value.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct WriteStep {
    /// The client. Default: the first.
    pub by: Option<String>,
    /// The replica it asks. Default: the client's.
    pub at: Option<String>,
    /// The key.
    pub key: String,
    /// The value: text or a whole number.
    pub value: Literal,
    /// How many replicas must store it. Default: the client's level.
    pub level: Option<ConsistencyLevelConfig>,
    /// The versions that the client has read before: `last`, its latest read of the key, or `none`; or a version vector,
    /// such as {ams: 2, lon: 1}. Default: `last`.
    pub context: Option<WriteContext>,
    /// The stamp it carries, as a time since the start. Default: the coordinator's clock.
    pub stamp: Option<SignedDuration>,
    /// Under a primary: how many replicas to wait for once it has the write, and how long.
    pub wait: Option<ReplicaWaitConfig>,
    /// Under a primary: whether it is refused where the key has a value. Default: false.
    pub if_absent: Option<bool>,
    /// Under a primary: it is refused unless the key still has this version: `last`, which the client read or wrote
    /// last, or the id of a write as JSON and ETags give it, such as `w3`.
    pub if_version: Option<VersionPrecondition>,
}

/// A client reads a key.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ReadStep {
    /// The client. Default: the first.
    pub by: Option<String>,
    /// The replica it asks. Default: the client's.
    pub at: Option<String>,
    /// The key.
    pub key: String,
    /// How many replicas must answer. Default: the client's level.
    pub level: Option<ConsistencyLevelConfig>,
}

/// A client deletes a key.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct DeleteStep {
    /// The client. Default: the first.
    pub by: Option<String>,
    /// The replica it asks. Default: the client's.
    pub at: Option<String>,
    /// The key.
    pub key: String,
    /// How many replicas must store the deletion. Default: the client's level.
    pub level: Option<ConsistencyLevelConfig>,
    /// The versions that the client has read before, as for a write. Default: `last`.
    pub context: Option<WriteContext>,
    /// Under a primary: it is refused unless the key still has this version: `last`, which the client read or wrote
    /// last, or the id of a write as JSON and ETags give it, such as `w3`.
    pub if_version: Option<VersionPrecondition>,
    /// Under a primary: it is refused if the key has a value.
    pub if_absent: Option<bool>,
}

/// A client counts up or down.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CounterStep {
    /// The client. Default: the first.
    pub by: Option<String>,
    /// The replica it asks. Default: the client's.
    pub at: Option<String>,
    /// The counter.
    pub key: String,
    /// By how much: 1 to 1,000,000,000. Default: 1.
    pub amount: Option<u64>,
    /// How many replicas must store it. Default: the client's level.
    pub level: Option<ConsistencyLevelConfig>,
}

/// A client adds an element to a set, or removes one.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SetElementStep {
    /// The client. Default: the first.
    pub by: Option<String>,
    /// The replica it asks. Default: the client's.
    pub at: Option<String>,
    /// The set.
    pub key: String,
    /// The element: text or a whole number.
    pub value: Literal,
    /// How many replicas must store it. Default: the client's level.
    pub level: Option<ConsistencyLevelConfig>,
}

/// One message in flight, and the fault to apply to it.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MessageStep {
    /// Its number: messages are counted from 0 in the order of sending. With another seed or other
    /// steps before it, the number refers to another message.
    pub number: u64,
    /// The fault.
    #[serde(rename = "do")]
    pub fault: MessageFaultKind,
    /// How much later it arrives. Stands beside `do: delay`. Default: 1s.
    pub by: Option<SimDuration>,
}

/// A second run with the same seed and steps, but other settings.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct CompareStep {
    /// The changes, each as `PATH=VALUE`, as for `laggard run PRESET --set`: `levels=quorum`.
    pub set: Vec<String>,
    /// A description of the changes, which is shown after the word "with".
    pub words: String,
}

/// A fault of one message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum MessageFaultKind {
    /// It arrives now, if no partition stands in its way.
    Deliver,
    /// It is lost.
    Drop,
    /// A copy arrives together with the message.
    Duplicate,
    /// It arrives later by this much; a held message counts from now.
    Delay,
    /// It stays where it is until it is delivered, delayed or dropped.
    Hold,
}

either! {
    /// Groups of replicas or zones, or a map with the sides and a name.
    #[derive(Debug, Clone, PartialEq, Eq, Serialize)]
    #[serde(untagged)]
    pub enum PartitionStep {
        /// Groups of replicas or zones, between which no message passes.
        List => Groups(Vec<Vec<String>>),
        /// A map that describes the partition and may name it.
        Number | Text | Map => Described(PartitionConfig),
    }
}

/// A partition with a name, or of less than groups: one link both ways (`between`) or one way (`from`, `to`), or all
/// links of one replica (`around`).
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PartitionConfig {
    /// Groups of replicas, or of zones, between which no message passes.
    pub groups: Option<Vec<Vec<String>>>,
    /// The replica that is separated from all others.
    pub around: Option<String>,
    /// The two replicas at its ends, for both ways.
    pub between: Option<[String; 2]>,
    /// The replica that sends, for one way.
    pub from: Option<String>,
    /// The replica that receives, for one way.
    pub to: Option<String>,
    /// What `heal` calls it. Default: no name, only `heal: all` undoes it.
    pub name: Option<String>,
}

/// An administrator acts on a server of PostgreSQL or MariaDB.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct AdminStep {
    /// The server.
    pub at: String,
    /// The task.
    #[serde(rename = "do")]
    pub task: AdminTask,
    /// The server to follow. Stands beside `follow`, `rewind` and `copy`.
    pub primary: Option<String>,
    /// How long the query runs. Stands beside `long_query`.
    #[serde(rename = "for")]
    pub duration: Option<SimDuration>,
}

/// Moves a replica's clock.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct SkewStep {
    /// The replica.
    pub replica: String,
    /// How far its clock jumps ahead; back if negative.
    pub by: SignedDuration,
}

either! {
    /// A replica to make the primary: its name, or a map such as {replica: b, by: sentinel}.
    #[derive(Debug, Clone, PartialEq, Eq, Serialize)]
    #[serde(untagged)]
    pub enum PromoteStep {
        /// The name of a replica that is promoted by hand.
        Number | Text => Named(String),
        /// The replica and the method of its promotion.
        List | Map => By(PromotionConfig),
    }
}

/// Whom to make the primary, and how.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PromotionConfig {
    /// The replica.
    pub replica: String,
    /// How. Default: `hand`.
    #[serde(default)]
    pub by: PromotionMethod,
}
