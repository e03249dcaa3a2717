//! Answers a class from copies of the run, so that nothing a phone does can change a story.
//!
//! ```text
//!   the run on the screen ── fork at this instant ──► a read of the story's key; then the fork is dropped
//!             │
//!             └─ faults, settings, time ────────────► a second cluster that holds each participant's own key
//! ```
//!
//! In a copy, time passes at once until the answer is there. So no phone waits for a paused clock.

use std::sync::Arc;

use laggard_run::{CommandSource, Timeline, check::run_history::RunOperation};
use laggard_sim::{
    ClientId, CommandError, KeyId, NodeId, SimDuration, SimTime,
    action::{ClientOperation, ClientSpec, Command, ConsistencyLevel, KeyOperation, RoutingPolicy},
    data::Value,
    scenario::{Scenario, limits::MAX_CLIENTS},
};

use crate::{
    CallError,
    class::participants::{ClassState, Participant},
};

/// An operation that leaves no trace in the run. The ids in its answer are those of a copy.
#[derive(Debug, Clone)]
pub struct CopyCall {
    pub operation: CopyOperation,
    /// `None`: the replica that the load balancer picks.
    pub at: Option<NodeId>,
    pub level: Option<ConsistencyLevel>,
}

#[derive(Debug, Clone)]
pub enum CopyOperation {
    /// Reads a key of the run.
    Read(Arc<str>),
    /// Reads or writes a participant's own key. `class` has the values with which a new second cluster begins.
    OwnKey {
        owner: Box<Participant>,
        action: KeyOperation,
        class: Arc<ClassState>,
    },
}

#[derive(Debug, Default)]
pub(crate) struct ClassCopy {
    /// Counts the reads of the run's keys: each goes to the next replica.
    reads: usize,
    cluster: Option<OwnKeyCluster>,
}

/// The preset's cluster once more. Its clock is its own: it also runs while a request waits.
#[derive(Debug)]
struct OwnKeyCluster {
    timeline: Timeline,
    /// The line of the run that it follows.
    generation: u64,
    /// The number of the run's commands that this cluster has processed.
    followed_commands: usize,
    /// The time of the run up to which this cluster has followed it.
    followed_until: SimTime,
}

/// One wait in a copy ends after this many steps, which take a few hundredths of a second.
const MAX_STEPS: usize = 50_000;
/// A longer pause of the run passes as this in the second cluster. Replication and failovers end within it.
const MAX_PAUSE: SimDuration = SimDuration::secs(120);
/// After this many commands the second cluster begins anew, which limits its memory.
const MAX_COMMANDS: usize = 10_000;
/// The client that reads in a fork. No participant has a name with a dot.
const READER: &str = "@class.reader";

impl ClassCopy {
    /// `run` stands at its end.
    pub(crate) fn answer(
        &mut self,
        run: &Timeline,
        call: CopyCall,
    ) -> Result<RunOperation, CallError> {
        let CopyCall {
            operation,
            at: node,
            level,
        } = call;
        match operation {
            CopyOperation::Read(key) => {
                let key = find_key(run, &key).ok_or(CommandError::NoSuchKey)?;
                let mut fork = run.fork();
                let client = find_or_join(&mut fork, READER, self.reads)?;
                self.reads += 1;
                let action = KeyOperation::Read;
                complete(
                    &mut fork,
                    ClientOperation {
                        client,
                        node,
                        key,
                        action,
                        level,
                        wait: None,
                    },
                )
            }
            CopyOperation::OwnKey {
                owner,
                action,
                class,
            } => {
                self.cluster.take_if(|cluster| !cluster.can_follow(run));
                let cluster = self
                    .cluster
                    .get_or_insert_with(|| OwnKeyCluster::new(run, &class));
                cluster.follow(run);
                let timeline = &mut cluster.timeline;
                let name = unique_name(&owner);
                let client = find_or_join(timeline, &name, owner.number as usize)?;
                let key = find_or_add_key(timeline, name)?;
                complete(
                    timeline,
                    ClientOperation {
                        client,
                        node,
                        key,
                        action,
                        level,
                        wait: None,
                    },
                )
            }
        }
    }
}

impl OwnKeyCluster {
    /// Every replica begins with the last acknowledged write of each participant.
    fn new(run: &Timeline, class: &ClassState) -> Self {
        let preset = Scenario::clone(run.simulation().scenario());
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
        let timeline = Timeline::new(Arc::new(scenario), run.seed());
        Self {
            timeline,
            generation: run.generation(),
            followed_commands: 0,
            followed_until: SimTime::ZERO,
        }
    }

    /// False if the past of the run has changed, or if this cluster is full.
    fn can_follow(&self, run: &Timeline) -> bool {
        self.generation == run.generation()
            && self.timeline.log().len() < MAX_COMMANDS
            && self.timeline.simulation().clients().len() < MAX_CLIENTS
    }

    /// Repeats the run's new faults and settings, and lets as much time pass as the run did.
    fn follow(&mut self, run: &Timeline) {
        let new = run.log().iter().skip(self.followed_commands);
        for logged in new.filter(|logged| changes_cluster(&logged.command)) {
            self.pass_time_until(logged.at.at);
            // A refusal is harmless: after a failover of its own this cluster may have another primary.
            let _ = self
                .timeline
                .apply(logged.command.clone(), CommandSource::Program);
        }
        self.pass_time_until(run.position().at);
        self.followed_commands = run.log().len();
    }

    /// `time` is a time of the run.
    fn pass_time_until(&mut self, time: SimTime) {
        let end = self.timeline.position().at + time.since(self.followed_until).min(MAX_PAUSE);
        for _ in 0..MAX_STEPS {
            if !self.timeline.step_within(end) {
                self.timeline.rest_until(end);
                break;
            }
        }
        self.followed_until = time;
    }
}

/// False for commands about the clients, keys and messages of the run.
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
        | Command::Repair(_) => true,
        Command::Submit(_)
        | Command::AddKey(_)
        | Command::Join(_)
        | Command::Leave(_)
        | Command::SetClient { .. }
        | Command::Workload(_)
        | Command::Message { .. } => false,
    }
}

/// Names a participant's client and key in the second cluster. An earlier participant may have had the same name.
fn unique_name(participant: &Participant) -> Arc<str> {
    format!("{}.{}", participant.name, participant.number).into()
}

fn find_key(timeline: &Timeline, name: &str) -> Option<KeyId> {
    timeline
        .simulation()
        .keys()
        .iter()
        .position(|key| **key == *name)
        .map(KeyId::at)
}

fn find_or_add_key(timeline: &mut Timeline, name: Arc<str>) -> Result<KeyId, CommandError> {
    if let Some(key) = find_key(timeline, &name) {
        return Ok(key);
    }
    let key = KeyId::next_free(timeline.simulation().keys());
    timeline
        .apply(Command::AddKey(name), CommandSource::Program)
        .map(|()| key)
}

/// A new client stands behind a load balancer. Its first request goes to replica number `turn`, counted around.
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
    let mut spec = ClientSpec::new(
        name,
        NodeId::at(turn % simulation.scenario().replicas.len()),
    );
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
        if !timeline.step_within(SimTime(u64::MAX)) {
            break;
        }
    }
    Err(CallError::NoAnswer)
}
