//! Plays a preset's script against real servers, in real time.

pub(crate) mod lived_in;

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::mpsc::{self, Receiver},
    thread,
    time::{Duration, Instant},
};

use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{ClientOperation, Command, Condition, KeyOperation, ReadCondition, ReplicaCondition},
    data::Value,
    net::ClientMessage,
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction, StepTiming},
};

use crate::{
    attempts::{Attempts, ClientLosses, LastReply},
    clock::now,
    error::InconclusiveRun,
    model::to_duration,
    network_proxy::NetworkProxy,
    record::{Answer, RecordedOutcome, RunRecord, WAITED_IN_VAIN, last_action},
    servers::{RealCluster, StepError},
};

/// The interval at which conditions are checked.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How long the script waits for the answer to a request before it goes on. Clients reach their
/// server without a network delay, so any answer that needs no other server arrives within this
/// time.
const IMMEDIATE: Duration = Duration::from_millis(100);
/// How long the tool waits after the last server event before it stops expecting the servers to
/// settle.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

const NOT_OBSERVABLE: &str = "cannot be told of real servers";

struct PresetPlayer<'a> {
    scenario: &'a Scenario,
    servers: &'a mut dyn RealCluster,
    proxy: &'a NetworkProxy,
    started_at: Instant,
    record: RunRecord,
    /// The unanswered request of each client.
    pending: BTreeMap<ClientId, PendingRequest>,
    losses: BTreeMap<ClientId, ClientLosses>,
    writes: Vec<TrackedWrite>,
    last_read: Option<String>,
    /// The time at which the current step gave a command to a SQL server. Such a command takes no
    /// time in the model, so the step counts as having ended at this time, and the command's real
    /// duration counts towards the next step.
    command_began: Option<Duration>,
}

struct PendingRequest {
    /// The index of the step that sent the request.
    step: usize,
    operation: ClientOperation,
    at: NodeId,
    reply: Receiver<LastReply>,
}

/// How a step that could be performed has ended.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StepEnd {
    Done,
    /// The step waited for a condition that never became true.
    WaitedInVain,
}

/// A write that succeeded, or may have.
struct TrackedWrite {
    key: KeyId,
    value: String,
    previous: Option<String>,
    client: ClientId,
    at: NodeId,
    acknowledged: bool,
}

/// Plays the script on `servers` and records the results.
pub(crate) fn play(
    scenario: &Scenario,
    servers: &mut dyn RealCluster,
    proxy: &NetworkProxy,
) -> Result<RunRecord, InconclusiveRun> {
    let mut player = PresetPlayer::new(scenario, servers, proxy);
    player.play_script()?;
    player.wait_until_settled();
    player.check_conclusive()?;
    Ok(player.finish())
}

impl<'a> PresetPlayer<'a> {
    fn new(
        scenario: &'a Scenario,
        servers: &'a mut dyn RealCluster,
        proxy: &'a NetworkProxy,
    ) -> Self {
        Self {
            scenario,
            started_at: servers.started_at(),
            servers,
            proxy,
            record: RunRecord::default(),
            pending: BTreeMap::new(),
            losses: BTreeMap::new(),
            writes: Vec::new(),
            last_read: None,
            command_began: None,
        }
    }

    fn play_script(&mut self) -> Result<(), InconclusiveRun> {
        for (index, step) in self.scenario.script.iter().enumerate() {
            self.play_step(index, step);
            self.check_conclusive()?;
        }
        Ok(())
    }

    fn play_step(&mut self, index: usize, step: &ScriptStep) {
        match self.perform(index, step) {
            Ok(StepEnd::Done) => {}
            Ok(StepEnd::WaitedInVain) => {
                self.record
                    .failures
                    .insert(step.line, WAITED_IN_VAIN.into());
            }
            Err(StepError::Unsupported(why)) => {
                self.record.skipped.insert(index, why.into());
            }
            Err(StepError::Failed(why)) => {
                self.record.failures.insert(step.line, why);
            }
        }

        let end = self
            .command_began
            .take()
            .unwrap_or_else(|| self.started_at.elapsed());
        self.record.step_ends.push(end);
        self.collect_replies();
        if let Some(claim) = &step.claim {
            self.check_condition(step.line, claim);
        }
    }

    /// Returns an error if the servers report that this run cannot be judged.
    fn check_conclusive(&self) -> Result<(), InconclusiveRun> {
        match self.servers.invalid_run_reason() {
            Some(reason) => Err(reason),
            None => Ok(()),
        }
    }

    /// Checks the expectations and records the final state.
    fn finish(mut self) -> RunRecord {
        let scenario = self.scenario;
        for expectation in &scenario.expect {
            self.check_condition(expectation.line, &expectation.condition);
        }
        self.record.lost_writes = self.lost_writes();
        self.record.last_states = self
            .nodes()
            .filter_map(|node| self.last_state(node))
            .collect();

        let mut record = self.record;
        for mut event in self.servers.events() {
            event.after_step = last_action(scenario, |step| record.had_begun(step, event.at));
            record.events.push(event);
        }
        record
    }

    /// Waits until a step is due, and performs it.
    fn perform(&mut self, index: usize, step: &ScriptStep) -> Result<StepEnd, StepError> {
        let before = self.record.step_ends.last().copied().unwrap_or_default();
        match &step.timing {
            StepTiming::Next => {}
            StepTiming::At(at) => self.sleep_until(Duration::from_nanos(at.0)),
            StepTiming::AtPosition(moment) => {
                self.sleep_until(Duration::from_nanos(moment.time.as_nanos()));
            }
            StepTiming::After(span) => self.sleep_until(before + to_duration(*span)),
            StepTiming::Since { step, span, .. } => {
                self.sleep_until(self.record.step_ends[*step] + to_duration(*span));
            }
            StepTiming::When(condition, limit) => {
                if self.wait(condition, to_duration(*limit))? == StepEnd::WaitedInVain {
                    return Ok(StepEnd::WaitedInVain);
                }
            }
        }
        for client in &step.after_answer_to {
            self.wait_for_reply(*client, Duration::MAX);
        }
        match &step.action {
            StepAction::Do(Command::Submit(operation)) => {
                self.submit(index, operation, IMMEDIATE)?;
            }
            StepAction::Request {
                command: Command::Submit(operation),
                ..
            } => {
                self.submit(index, operation, Duration::MAX)?;
            }
            StepAction::Do(command) | StepAction::Request { command, .. } => {
                self.execute(command)?;
            }
            StepAction::Say(_)
            | StepAction::Predict { .. }
            | StepAction::Judge { .. }
            | StepAction::Compare(_) => {}
            StepAction::Until(condition, limit) => {
                return self.wait(condition, to_duration(*limit));
            }
            StepAction::Pause(span) => {
                self.sleep_until(self.started_at.elapsed() + to_duration(*span));
            }
        }
        Ok(StepEnd::Done)
    }

    /// Sleeps until this time after the start.
    fn sleep_until(&self, until: Duration) {
        thread::sleep(until.saturating_sub(self.started_at.elapsed()));
    }

    /// Polls `condition` until it holds, for at most `limit`.
    fn wait(&mut self, condition: &Condition, limit: Duration) -> Result<StepEnd, StepError> {
        let since = now();
        loop {
            self.collect_replies();
            match self.holds(condition) {
                Some(false)
                    if since.elapsed() < limit && self.servers.invalid_run_reason().is_none() =>
                {
                    thread::sleep(POLL_INTERVAL);
                }
                Some(false) => return Ok(StepEnd::WaitedInVain),
                Some(true) => return Ok(StepEnd::Done),
                None => return Err(StepError::Unsupported(NOT_OBSERVABLE)),
            }
        }
    }

    fn execute(&mut self, command: &Command) -> Result<(), StepError> {
        self.command_began = self
            .scenario
            .settings
            .sql()
            .map(|_| self.started_at.elapsed());
        match command {
            Command::Fault(fault, node) => self.servers.apply_fault(*fault, *node),
            Command::Join(_) | Command::Leave(_) | Command::AddKey(_) => Ok(()),
            Command::DropNext(message, client) => self.order_loss(*message, *client),
            command if self.proxy.execute(command) => Ok(()),
            command => self.servers.apply_command(command),
        }
    }

    fn order_loss(&mut self, message: ClientMessage, client: ClientId) -> Result<(), StepError> {
        self.collect_replies();
        if self.pending.contains_key(&client) {
            return Err(StepError::Unsupported(
                "the client's request has already been sent, without the proxy",
            ));
        }
        self.losses.entry(client).or_default().add(message);
        Ok(())
    }

    /// Sends a client's request, and waits at most `timeout` for its answer.
    fn submit(
        &mut self,
        index: usize,
        operation: &ClientOperation,
        timeout: Duration,
    ) -> Result<(), StepError> {
        let client = self.scenario.client(operation.client);
        let losses = self.losses.entry(operation.client).or_default().clone();
        let attempts = Attempts::new(operation, self.scenario, &losses)?;
        if operation.action.ttl().is_some() {
            return Err(StepError::Unsupported(
                "the real clients send no time to live",
            ));
        }
        // A client has at most one request in flight.
        self.wait_for_reply(operation.client, Duration::MAX);
        let home = client.map_or(NodeId(0), |client| client.node);
        let at = operation.node.unwrap_or(home);
        if operation.action == KeyOperation::Read
            && let Some(standbys) = self.servers.offered_standbys()
        {
            self.record.offered_standbys.insert(index, standbys);
        }

        let send_request = self
            .servers
            .prepare_request(operation, at, losses.answers)?;
        let (sender, receiver) = mpsc::channel();
        thread::spawn(move || drop(sender.send(attempts.make(&send_request))));

        let request = PendingRequest {
            step: index,
            operation: operation.clone(),
            at,
            reply: receiver,
        };
        self.pending.insert(operation.client, request);
        self.wait_for_reply(operation.client, timeout);
        Ok(())
    }

    /// Records all answers that have arrived, without waiting.
    fn collect_replies(&mut self) {
        let waiting: Vec<ClientId> = self.pending.keys().copied().collect();
        for client in waiting {
            self.wait_for_reply(client, Duration::ZERO);
        }
    }

    fn wait_for_reply(&mut self, client: ClientId, timeout: Duration) {
        let Some(request) = self.pending.remove(&client) else {
            return;
        };
        // `Duration::MAX` would overflow the clock.
        let timeout = timeout.min(Duration::from_secs(3_600));
        let Ok(LastReply {
            reply,
            took,
            was_repeated,
        }) = request.reply.recv_timeout(timeout)
        else {
            self.pending.insert(client, request);
            return;
        };

        let written = match &request.operation.action {
            KeyOperation::Read => None,
            KeyOperation::Write { value, .. } if value.is_tombstone() => Some(absent_value()),
            KeyOperation::Write { value, .. } => Some(value.to_string()),
            KeyOperation::Update(_) => reply.value.clone(),
        };
        let acknowledged = reply.outcome.is_acknowledged();
        if let Some(value) = written
            && (acknowledged || was_repeated || reply.outcome.is_uncertain())
        {
            self.writes.push(TrackedWrite {
                key: request.operation.key,
                value,
                previous: reply.previous,
                client,
                at: request.at,
                acknowledged,
            });
        }

        if let RecordedOutcome::Found(value) = &reply.outcome {
            self.last_read = Some(value.clone());
        }
        let answer = Answer {
            outcome: reply.outcome,
            took,
        };
        self.record.answers.insert(request.step, answer);
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.scenario.replicas.len()).map(NodeId::at)
    }

    /// Returns each server's value of `key`, or `None` for a server that does not answer.
    fn held_values(&self, key: KeyId) -> Vec<Option<String>> {
        self.nodes()
            .map(|node| self.servers.local_value(node, key))
            .collect()
    }

    fn keys(&self) -> impl Iterator<Item = KeyId> + use<> {
        (0..self.scenario.keys.len()).map(KeyId::at)
    }

    fn last_state(&self, node: NodeId) -> Option<String> {
        let value = |key| self.servers.local_value(node, key).unwrap_or_default();
        Some(self.servers.role(node)?.describe(self.scenario, value))
    }

    fn converged(&self) -> bool {
        self.keys().all(|key| {
            self.held_values(key)
                .windows(2)
                .all(|pair| pair[0].is_some() && pair[0] == pair[1])
        })
    }

    /// Returns whether `condition` holds now, or `None` if that cannot be observed on real servers.
    fn holds(&self, condition: &Condition) -> Option<bool> {
        let count = |is_counted: fn(&RecordedOutcome) -> bool| {
            self.record
                .answers
                .values()
                .filter(|answer| is_counted(&answer.outcome))
                .count() as u64
        };
        Some(match condition {
            Condition::Settled => self.pending.is_empty() && self.servers.is_settled(),
            Condition::Converged { .. } => self.converged(),
            Condition::Diverged => !self.converged(),
            Condition::Replica {
                node,
                key,
                expected,
            } => {
                let held = self.servers.local_value(*node, *key)?;
                match expected {
                    ReplicaCondition::Holds(value) => held == value.to_string(),
                    ReplicaCondition::Lacks(value) => held != value.to_string(),
                    ReplicaCondition::Siblings(values) => {
                        held == PredictionChoice::describe(values)
                    }
                    ReplicaCondition::SiblingCount(_) | ReplicaCondition::Vector(_) => return None,
                }
            }
            Condition::Primary(node) => self.servers.is_primary(*node),
            Condition::LastRead(ReadCondition::Returns(values)) => {
                *self.last_read.as_ref()? == PredictionChoice::describe(values)
            }
            Condition::LostWrites(wanted) => wanted.contains(self.lost_writes().len() as u64),
            Condition::Refused(wanted) => wanted.contains(count(|answer| {
                matches!(answer, RecordedOutcome::Refused(_))
            })),
            Condition::TimedOut(wanted) => wanted.contains(count(RecordedOutcome::is_uncertain)),
            Condition::Elapsed(span) => self.started_at.elapsed() >= to_duration(*span),
            Condition::All(parts) => all_hold(&self.evaluate_each(parts))?,
            Condition::Any(parts) => any_holds(&self.evaluate_each(parts))?,
            Condition::Not(inner) => !self.holds(inner)?,
            _ => return None,
        })
    }

    fn evaluate_each(&self, conditions: &[Condition]) -> Vec<Option<bool>> {
        conditions.iter().map(|part| self.holds(part)).collect()
    }

    /// Records a failure if `condition` is false. A condition that cannot be observed is ignored.
    fn check_condition(&mut self, line: usize, condition: &Condition) {
        if self.holds(condition) == Some(false) {
            self.record.failures.insert(line, "does not hold".into());
        }
    }

    /// Waits until all requests are answered and the servers have finished replicating or gone
    /// idle.
    fn wait_until_settled(&mut self) {
        let since = self.started_at.elapsed();
        loop {
            self.collect_replies();
            let last = self
                .servers
                .events()
                .last()
                .map_or(since, |event| event.at.max(since));
            let given_up = self.started_at.elapsed() > last + IDLE_TIMEOUT;
            if self.pending.is_empty() && (self.servers.is_settled() || given_up) {
                return;
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Returns the acknowledged writes that were lost, each as `key = value`.
    ///
    /// A write is lost unless it survives on some server, or its own client replaced it with a
    /// write that survives.
    fn lost_writes(&self) -> Vec<String> {
        let surviving = self.surviving_writes();
        let mut lost = Vec::new();
        for (index, write) in self.writes.iter().enumerate() {
            let is_replaced = surviving.range(index + 1..).any(|later| {
                let later = &self.writes[*later];
                later.client == write.client && later.key == write.key
            });
            if !write.acknowledged || surviving.contains(&index) || is_replaced {
                continue;
            }

            let key = &self.scenario.keys[write.key.index()];
            if write.value == absent_value() {
                lost.push(format!("{key} = {}", Value::Tombstone));
            } else {
                lost.push(format!("{key} = {}", write.value));
            }
        }
        lost.sort();
        lost
    }

    /// Returns the indices of the writes that some server holds, and of the writes that those
    /// replaced.
    fn surviving_writes(&self) -> BTreeSet<usize> {
        let mut surviving = BTreeSet::new();
        for node in self.nodes() {
            for key in self.keys() {
                if let Some(value) = self.servers.local_value(node, key) {
                    surviving.extend(self.history_of(key, &value));
                } else if !self.servers.has_lost_data(node) {
                    // A server that does not answer may still have the writes that it received.
                    let indices = 0..self.writes.len();
                    surviving.extend(indices.filter(|index| self.writes[*index].at == node));
                }
            }
        }
        surviving
    }

    /// Returns the index of the write that gave `key` this `value`, followed by the indices of the
    /// writes that it replaced, directly or indirectly.
    fn history_of(&self, key: KeyId, value: &str) -> Vec<usize> {
        let mut history = Vec::new();
        let mut value = value;
        let mut earlier = &self.writes[..];
        while let Some(index) = earlier
            .iter()
            .rposition(|write| write.key == key && write.value == value)
        {
            history.push(index);
            let write = &earlier[index];
            earlier = &earlier[..index];

            // A write without an answer did not report what it replaced. Assume that it replaced
            // the previous write to the same server.
            let same_server = |other: &&TrackedWrite| other.key == key && other.at == write.at;
            if let Some(previous) = &write.previous {
                value = previous;
            } else if let Some(previous) = earlier.iter().rfind(same_server) {
                value = &previous.value;
            } else {
                break;
            }
        }
        history
    }
}

/// Returns the text that the clients of all servers report for a missing or deleted key.
fn absent_value() -> String {
    PredictionChoice::describe(&[])
}

/// Combines three-valued results with "and", where `None` means unknown.
fn all_hold(results: &[Option<bool>]) -> Option<bool> {
    if results.contains(&Some(false)) {
        Some(false)
    } else if results.contains(&None) {
        None
    } else {
        Some(true)
    }
}

/// Combines three-valued results with "or", where `None` means unknown.
fn any_holds(results: &[Option<bool>]) -> Option<bool> {
    if results.contains(&Some(true)) {
        Some(true)
    } else if results.contains(&None) {
        None
    } else {
        Some(false)
    }
}
