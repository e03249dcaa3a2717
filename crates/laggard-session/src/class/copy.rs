//! Answers a class from copies of the run, so that phones cannot change a run whose script plays.
//!
//! ```text
//!   the run on the screen ── fork at this instant ──► one read, after which the fork is dropped
//!             │
//!             └─ faults, settings, time ────────────► a second cluster that holds each participant's own key
//! ```
//!
//! A copy simulates ahead until it has the answer, so a phone never waits for a paused clock.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline, check::run_history::RunOperation};
use laggard_sim::{
    ClientId, CommandError, KeyId, NodeId, SimDuration, SimTime,
    action::{ClientOperation, ClientSpec, Command, ConsistencyLevel, KeyOperation, RoutingPolicy},
    data::Value,
    scenario::{Scenario, limits::MAX_CLIENTS},
};
use laggard_view::sentences::CallError;

use crate::class::participants::{ClassState, Participant};

/// An operation that leaves no trace in the run. The ids in its answer are those of a copy.
#[derive(Debug, Clone)]
pub struct CopyCall {
    /// The operation to perform.
    pub operation: CopyOperation,
    /// The replica to contact, or `None` to let the load balancer pick one.
    pub at: Option<NodeId>,
    /// The consistency level, or `None` for the cluster's default.
    pub level: Option<ConsistencyLevel>,
}

/// An operation that is performed in a copy of the run.
#[derive(Debug, Clone)]
pub enum CopyOperation {
    /// Reads a key of the run.
    Read(Arc<str>),
    /// Reads or writes a participant's own key, which lives in a second cluster.
    OwnKey {
        /// The participant whose key it is.
        owner: Box<Participant>,
        /// The read or the write.
        action: KeyOperation,
        /// The class, which has the initial values in case the second cluster must be rebuilt.
        class: Arc<ClassState>,
    },
}

#[derive(Debug, Default)]
pub(crate) struct ClassCopy {
    /// The number of reads of the run's keys so far. Each read goes to the next replica.
    reads: usize,
    cluster: Option<OwnKeyCluster>,
}

/// A second instance of the preset's cluster. It has its own clock, which also advances while a
/// request waits.
#[derive(Debug)]
struct OwnKeyCluster {
    timeline: Timeline,
    /// The generation of the run that this cluster follows.
    generation: u64,
    /// The number of the run's commands that this cluster has processed.
    followed_commands: usize,
    /// The time of the run up to which this cluster has followed it.
    followed_until: SimTime,
}

/// One wait in a copy ends after this many steps, which take a few hundredths of a second.
const MAX_STEPS: usize = 50_000;
/// The longest time that the second cluster simulates between two commands. Replication and
/// failovers finish within it.
const MAX_PAUSE: SimDuration = SimDuration::secs(120);
/// The second cluster is rebuilt after this many commands, which limits its memory.
const MAX_COMMANDS: usize = 10_000;
/// The client that reads in a fork. The dot keeps its name distinct from those of participants.
const READER: &str = "@class.reader";

impl ClassCopy {
    /// Performs `call` in a copy of `main_timeline`, whose playhead must be at its end.
    pub(crate) fn answer(
        &mut self,
        main_timeline: &Timeline,
        call: CopyCall,
    ) -> Result<RunOperation, CallError> {
        let CopyCall {
            operation,
            at: node,
            level,
        } = call;
        let request = |client, key, action| ClientOperation {
            node,
            level,
            ..ClientOperation::new(client, key, action)
        };
        match operation {
            CopyOperation::Read(key) => {
                let key = main_timeline
                    .simulation()
                    .key_named(&key)
                    .ok_or(CommandError::NoSuchKey)?;
                let mut fork = main_timeline.fork();
                let client = find_or_join(&mut fork, READER, self.reads)?;
                self.reads += 1;
                complete(&mut fork, request(client, key, KeyOperation::Read))
            }
            CopyOperation::OwnKey {
                owner,
                action,
                class,
            } => {
                let timeline = self.update_cluster(main_timeline, &class);
                let name = unique_name(&owner);
                let client = find_or_join(timeline, &name, owner.number as usize)?;
                let key = find_or_add_key(timeline, name)?;
                complete(timeline, request(client, key, action))
            }
        }
    }

    /// Brings the second cluster up to date, rebuilding it if necessary, and returns its timeline.
    fn update_cluster(&mut self, main_timeline: &Timeline, class: &ClassState) -> &mut Timeline {
        self.cluster
            .take_if(|cluster| !cluster.can_follow(main_timeline));
        let cluster = self
            .cluster
            .get_or_insert_with(|| OwnKeyCluster::new(main_timeline, class));
        cluster.follow(main_timeline);
        &mut cluster.timeline
    }
}

impl OwnKeyCluster {
    /// Builds a cluster in which every replica holds the last acknowledged write of each
    /// participant.
    fn new(main_timeline: &Timeline, class: &ClassState) -> Self {
        let preset = Scenario::clone(main_timeline.simulation().scenario());
        let mut scenario = Scenario {
            workload: None,
            script: Vec::new(),
            ..preset
        };
        for participant in class.present() {
            if let Some(text) = &participant.own_value {
                scenario
                    .initial
                    .push((KeyId::next_free(&scenario.keys), Value::parse(text)));
                scenario.keys.push(unique_name(participant));
            }
        }
        let timeline = Timeline::new(Arc::new(scenario), main_timeline.seed());
        Self {
            timeline,
            generation: main_timeline.generation(),
            followed_commands: 0,
            followed_until: SimTime::ZERO,
        }
    }

    /// Returns false if the past of the run has changed, or if this cluster is full.
    fn can_follow(&self, main_timeline: &Timeline) -> bool {
        self.generation == main_timeline.generation()
            && self.timeline.log().len() < MAX_COMMANDS
            && self.timeline.simulation().clients().len() < MAX_CLIENTS
    }

    /// Repeats the run's new faults and settings, and lets as much time pass as the run did.
    fn follow(&mut self, main_timeline: &Timeline) {
        let new = main_timeline.log().iter().skip(self.followed_commands);
        for logged in new.filter(|logged| changes_cluster(&logged.command)) {
            self.pass_time_until(logged.position.time);
            // A refusal is harmless. It can happen because this cluster may have a different
            // primary after its own failover.
            let _ = self
                .timeline
                .apply(logged.command.clone(), CommandSource::Program);
        }
        self.pass_time_until(main_timeline.position().time);
        self.followed_commands = main_timeline.log().len();
    }

    /// Lets as much time pass as the main run needed to reach `time`.
    fn pass_time_until(&mut self, time: SimTime) {
        let end = self.timeline.position().time + time.since(self.followed_until).min(MAX_PAUSE);
        for _ in 0..MAX_STEPS {
            if self.timeline.step_within(end) != Ok(true) {
                self.timeline.rest_until(end);
                break;
            }
        }
        self.followed_until = time;
    }
}

/// Returns true for faults and settings, and false for commands about clients, keys and messages.
fn changes_cluster(command: &Command) -> bool {
    match command {
        Command::Partition { .. }
        | Command::Heal(_)
        | Command::Fault(..)
        | Command::Skew { .. }
        | Command::SetLink { .. }
        | Command::Set(_)
        | Command::Promote(..)
        | Command::Admin(..)
        | Command::Members(_)
        | Command::Repair(_)
        | Command::Sync(_) => true,
        Command::Submit(_)
        | Command::AddKey(_)
        | Command::Join(_)
        | Command::Leave(_)
        | Command::SetClient { .. }
        | Command::Workload(_)
        | Command::Traffic(_)
        | Command::Cache(_)
        | Command::DropNext(..)
        | Command::Message { .. }
        | Command::Copy(_) => false,
    }
}

/// Names a participant's client and key in the second cluster. An earlier participant may have had the same name.
fn unique_name(participant: &Participant) -> Arc<str> {
    format!("{}.{}", participant.name, participant.number).into()
}

fn find_or_add_key(timeline: &mut Timeline, name: Arc<str>) -> Result<KeyId, CommandError> {
    if let Some(key) = timeline.simulation().key_named(&name) {
        return Ok(key);
    }
    let key = KeyId::next_free(timeline.simulation().keys());
    timeline
        .apply(Command::AddKey(name), CommandSource::Program)
        .map(|()| key)
}

/// Returns the client called `name`, and adds it if necessary. A new client uses the replicas in
/// rotation, starting at index `turn`.
fn find_or_join(
    timeline: &mut Timeline,
    name: &str,
    turn: usize,
) -> Result<ClientId, CommandError> {
    let simulation = timeline.simulation();
    if let Some(client) = simulation.client_named(name) {
        return Ok(client);
    }
    let client = ClientId::at(simulation.clients().len());
    let next = NodeId::at(turn % simulation.replicas().len());
    let mut spec = ClientSpec::new(name, simulation.settings().home_near(next));
    spec.policy.route = RoutingPolicy::RoundRobin;
    timeline
        .apply(Command::Join(spec), CommandSource::Program)
        .map(|()| client)
}

/// Submits an operation, and runs until it has its answer.
fn complete(
    timeline: &mut Timeline,
    operation: ClientOperation,
) -> Result<RunOperation, CallError> {
    let op = timeline.simulation().next_op();
    timeline.apply(Command::Submit(operation), CommandSource::Program)?;
    for _ in 0..MAX_STEPS {
        let operation = timeline
            .history()
            .operation(op)
            .ok_or(CallError::Forgotten)?;
        if operation.answer.is_some() {
            return Ok(operation.clone());
        }
        if timeline.step_within(SimTime::MAX) != Ok(true) {
            break;
        }
    }
    Err(CallError::NoAnswer)
}
