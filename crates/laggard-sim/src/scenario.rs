//! A checked preset: names are ids, literals are numbers, and every reference exists.

mod game;
mod lesson;
pub mod limits;
mod system;
mod what_if;

use std::sync::Arc;

pub use game::{CureConfig, GameLevel, MoveKind, MoveRule, TurnKind};
pub use lesson::{Lesson, PhoneAccess};
use serde::{Deserialize, Serialize};
pub use system::DatabaseSystem;
pub use what_if::{PresetChange, step_key};

use crate::{
    action::{ClientSpec, ClusterSettings, Command, Condition},
    base::{ClientId, KeyId, NodeId, Probability, RunPosition, Seed, SimDuration, SimTime},
    data::Value,
    net::{LatencyDistribution, LinkProfile, Network},
    protocol::{OperationOutcome, Topology, replica_of},
};

/// A checked preset. Indices in it are in range; levels can be met by N replicas; there is at least one
/// replica, one client and one key.
#[derive(Debug, Clone)]
pub struct Scenario {
    pub title: String,
    /// The preset as it was written; empty where there is no file.
    pub text: Arc<str>,
    pub about: String,
    pub system: Option<DatabaseSystem>,
    /// A warning about the name of its `system`.
    pub caveat: Option<&'static str>,
    pub lesson: Option<Arc<Lesson>>,
    /// What to bring about after the lesson, or in a challenge.
    pub goal: Option<Arc<Goal>>,
    pub level: Option<Arc<GameLevel>>,
    /// In a challenge: the actions of steps that a submission may use.
    pub allowed_actions: Option<Vec<String>>,
    /// Applies while the screen tells the script.
    pub phones: PhoneAccess,
    pub seed: Seed,
    /// The key that the screen shows first.
    pub focus: KeyId,
    pub replicas: Vec<ReplicaSpec>,
    pub settings: ClusterSettings,
    pub network: Network,
    pub clients: Vec<ClientSpec>,
    pub keys: Vec<Arc<str>>,
    pub initial: Vec<(KeyId, Value)>,
    pub workload: Option<WorkloadSpec>,
    pub script: Vec<ScriptStep>,
    pub expect: Vec<Expectation>,
}

/// A task for the user: after a lesson, or as a challenge.
#[derive(Debug, Clone)]
pub struct Goal {
    pub text: Arc<str>,
    /// The user begins as this client, at its replica.
    pub client: ClientId,
    /// The number of commands that the user may give.
    pub actions: usize,
    pub reached: Condition,
    pub hints: Vec<Arc<str>>,
    /// Steps that reach the goal: the proof that it is possible. A challenge may have none.
    pub solution: Vec<ScriptStep>,
    /// Its line in the file, from 1.
    pub line: usize,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ReplicaSpec {
    pub name: Arc<str>,
    pub zone: Option<Arc<str>>,
    /// How far its clock is ahead at the start, in nanoseconds; negative: behind.
    pub skew: i64,
    /// How much faster than true its clock runs, in parts per million.
    pub drift: i32,
}

/// The client of a scenario that names none.
pub const DEFAULT_CLIENT: &str = "you";

/// Random clients: a Poisson stream of operations, each at a random replica, or at the primary where only that may serve it.
#[derive(Debug, Clone, PartialEq)]
pub struct WorkloadSpec {
    /// The mean time between two operations.
    pub mean_interval: SimDuration,
    /// The share of reads.
    pub reads: Probability,
    pub keys: Vec<KeyId>,
    /// Zipf's exponent over `keys`; 0: every key as likely as the next.
    pub skew: f64,
    /// When it stops by itself.
    pub stop_at: Option<SimTime>,
    /// After how many operations it stops by itself.
    pub max_operations: Option<u64>,
}

/// One step of a script. A `set` with several settings becomes several steps with the same line.
#[derive(Debug, Clone)]
pub struct ScriptStep {
    pub timing: StepTiming,
    pub action: StepAction,
    /// Must hold right after the action.
    pub claim: Option<Condition>,
    /// For the speaker alone.
    pub note: Option<Arc<str>>,
    /// Its line in the file, from 1; 0 without a file.
    pub line: usize,
    /// The step as written, its first line; empty where there is no file.
    pub text: String,
}

#[derive(Debug, Clone)]
pub enum StepTiming {
    /// As soon as the step before is done.
    Next,
    At(SimTime),
    /// At an exact position of the simulation. Saved sessions have it for each command.
    AtPosition(RunPosition),
    /// This long after the end of the step before.
    After(SimDuration),
    /// `span` after the end of an earlier step, which has this index in the script and this label.
    Since {
        step: usize,
        label: Arc<str>,
        span: SimDuration,
    },
    /// Once the condition holds; an error if it does not within the limit.
    When(Condition, SimDuration),
}

#[derive(Debug, Clone)]
pub enum StepAction {
    /// Gives a command.
    Do(Command),
    /// Submits a read or a write and waits for its end, which must match the choice `returns` if that is set.
    Request {
        command: Command,
        returns: Option<Vec<Value>>,
    },
    /// Shown to everybody.
    Say(Arc<str>),
    /// Asks the audience.
    Predict {
        question: Arc<str>,
        choices: Vec<PredictionChoice>,
    },
    /// Answers the last question with the first choice whose condition holds. That must be `answer`.
    Judge {
        choices: Vec<(Arc<str>, Condition)>,
        answer: Arc<str>,
    },
    /// Shows another run beside this one while the next sentence is said.
    Compare(PresetChange),
    /// Runs on until the condition holds; an error if it does not within the limit.
    Until(Condition, SimDuration),
    /// Lets virtual time pass.
    Pause(SimDuration),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PredictionChoice {
    pub letter: char,
    pub text: Arc<str>,
}

impl PredictionChoice {
    /// The choice for an acknowledged write.
    pub const OK: &str = "OK";
    /// The choice for an operation that certainly did not happen.
    pub const REFUSED: &str = "refused";
    /// The choice for an operation without an answer in time.
    pub const TIMEOUT: &str = "a timeout";
    /// The choice for any failure, refusals and timeouts included.
    pub const ERROR: &str = "an error";
    pub const FAILURES: [&str; 3] = [Self::REFUSED, Self::TIMEOUT, Self::ERROR];

    /// The choices that are right for `outcome`, the most general last. Empty if a read was answered: its values decide.
    pub fn matching(outcome: &OperationOutcome) -> &'static [&'static str] {
        match outcome {
            OperationOutcome::Found(_) => &[],
            OperationOutcome::TimedOut { .. } => &[Self::TIMEOUT, Self::ERROR],
            _ if outcome.is_ok() => &[Self::OK],
            _ if outcome.is_refusal() => &[Self::REFUSED, Self::ERROR],
            _ => &[Self::ERROR],
        }
    }

    /// What a read that returns these is called among the choices.
    pub fn describe(values: &[Value]) -> String {
        let shown: Vec<String> = values.iter().map(ToString::to_string).collect();
        if shown.is_empty() {
            "nothing".to_owned()
        } else {
            shown.join(" and ")
        }
    }
}

impl ScriptStep {
    /// The limit of a `when` or `until` where the preset states none.
    pub const DEFAULT_TIMEOUT: SimDuration = SimDuration::secs(60);

    /// The sentence that the step says, or the question that it asks.
    pub fn prompt(&self) -> Option<&str> {
        match &self.action {
            StepAction::Say(text) | StepAction::Predict { question: text, .. } => Some(text),
            _ => None,
        }
    }
}

/// What must hold at the end of a run.
#[derive(Debug, Clone)]
pub struct Expectation {
    pub condition: Condition,
    /// Its line in the file, from 1; 0 without a file.
    pub line: usize,
    /// The condition as written, its first line; empty where there is no file.
    pub text: String,
}

impl Scenario {
    /// True if the preset names no clients. Then the user acts as a different client at each replica.
    pub fn has_no_clients(&self) -> bool {
        matches!(&self.clients[..], [one] if &*one.name == DEFAULT_CLIENT)
    }

    /// The client with this id: one of the preset, or one that joins by the script.
    pub fn client(&self, id: ClientId) -> Option<&ClientSpec> {
        let joins = self.script.iter().filter_map(|step| match &step.action {
            StepAction::Do(Command::Join(newcomer)) => Some(newcomer),
            _ => None,
        });
        self.clients.iter().chain(joins).nth(id.index())
    }

    /// The name of an entry in a vector: `ams#2` stands for the writes of ams on its second disk.
    pub fn actor_name(&self, actor: NodeId) -> String {
        let nodes = u16::try_from(self.replicas.len()).unwrap_or(u16::MAX);
        let (node, disk) = replica_of(actor, nodes);
        let name = &self.replicas[node.index()].name;
        if disk == 0 {
            name.to_string()
        } else {
            format!("{name}#{}", disk + 1)
        }
    }

    /// A plain cluster: `count` replicas n1, n2, …, every one a copy of the one key `x`, levels ONE, direct
    /// replication over links of 80 ms, last-write-wins, one client at the first replica.
    pub fn with_replicas(count: usize) -> Self {
        let replica = |i: usize| ReplicaSpec {
            name: format!("n{}", i + 1).into(),
            zone: None,
            skew: 0,
            drift: 0,
        };
        let profile = LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(80)));
        Self {
            title: "Untitled".into(),
            text: "".into(),
            about: String::new(),
            system: None,
            caveat: None,
            lesson: None,
            goal: None,
            level: None,
            allowed_actions: None,
            phones: PhoneAccess::default(),
            seed: Seed(42),
            focus: KeyId(0),
            replicas: (0..count).map(replica).collect(),
            settings: ClusterSettings::plain(u16::try_from(count).unwrap_or(u16::MAX)),
            network: Network::new(count, profile),
            clients: vec![ClientSpec::new(DEFAULT_CLIENT, NodeId(0))],
            keys: vec!["x".into()],
            initial: Vec::new(),
            workload: None,
            script: Vec::new(),
            expect: Vec::new(),
        }
    }

    /// Whether its script is a session that was saved: every command at its exact moment.
    pub fn is_saved_session(&self) -> bool {
        let exact = |step: &ScriptStep| matches!(step.timing, StepTiming::AtPosition(_));
        !self.script.is_empty() && self.script.iter().all(exact)
    }

    pub fn topology(&self) -> Topology {
        Topology::new(self.replicas.iter().map(|replica| replica.zone.as_ref()))
    }

    pub fn node_named(&self, name: &str) -> Option<NodeId> {
        self.replicas
            .iter()
            .position(|replica| &*replica.name == name)
            .map(NodeId::at)
    }
}
