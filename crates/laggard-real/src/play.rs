//! Plays a preset's script against real servers, in real time.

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
    scenario::{PredictionChoice, Scenario, ScriptStep, StepAction, StepTiming},
};

use crate::{
    clock::now,
    model::to_duration,
    network_proxy::NetworkProxy,
    record::{RecordedOutcome, RunRecord, last_action},
    servers::{RealCluster, ServerReply, StepError},
};

/// The interval at which conditions are checked.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// A client stands beside its server: an answer within this time comes before the next step.
const IMMEDIATE: Duration = Duration::from_millis(100);
/// Servers without news for this long will not agree any more.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);

const NOT_OBSERVABLE: &str = "cannot be told of real servers";

struct PresetPlayer<'a> {
    scenario: &'a Scenario,
    servers: &'a mut dyn RealCluster,
    proxy: &'a NetworkProxy,
    started_at: Instant,
    record: RunRecord,
    /// By client: its unanswered request, and the step that made it.
    pending: BTreeMap<ClientId, (usize, PendingRequest)>,
    writes: Vec<TrackedWrite>,
    last_read: Option<String>,
    /// The start of this step's command to a SQL server. In the model that step ends at once, and the next one
    /// waits. Here the command's time counts for the next step, too.
    command_began: Option<Duration>,
}

struct PendingRequest {
    operation: ClientOperation,
    at: NodeId,
    reply: Receiver<(ServerReply, Duration)>,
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

/// The servers' results; an error if the run means nothing.
pub fn play(
    scenario: &Scenario,
    servers: &mut dyn RealCluster,
    proxy: &NetworkProxy,
) -> Result<RunRecord, &'static str> {
    let started_at = servers.started_at();
    let record = RunRecord::default();
    let pending = BTreeMap::new();
    let writes = Vec::new();
    let mut player = PresetPlayer {
        scenario,
        servers,
        proxy,
        started_at,
        record,
        pending,
        writes,
        last_read: None,
        command_began: None,
    };
    for (index, step) in scenario.script.iter().enumerate() {
        match player.perform(index, step) {
            Ok(true) => {}
            Ok(false) => drop(
                player
                    .record
                    .failures
                    .insert(step.line, "waited in vain".into()),
            ),
            Err(StepError::Unsupported(why)) => {
                drop(player.record.skipped.insert(index, why.into()));
            }
            Err(StepError::Failed(why)) => drop(player.record.failures.insert(step.line, why)),
        }
        let end = player
            .command_began
            .take()
            .unwrap_or_else(|| player.started_at.elapsed());
        player.record.step_ends.push(end);
        player.collect_replies();
        if let Some(claim) = &step.claim {
            player.check_condition(step.line, claim);
        }
        player.servers.invalid_run_reason().map_or(Ok(()), Err)?;
    }
    player.wait_until_settled();
    player.servers.invalid_run_reason().map_or(Ok(()), Err)?;
    for expectation in &scenario.expect {
        player.check_condition(expectation.line, &expectation.condition);
    }
    player.record.lost_writes = player.lost_writes();
    player.record.last_states = player
        .nodes()
        .filter_map(|node| player.last_state(node))
        .collect();
    let PresetPlayer {
        servers,
        mut record,
        ..
    } = player;
    record.events = servers.events();
    for news in &mut record.events {
        // A step begins when the previous one is done.
        let start = |step: usize| {
            step.checked_sub(1)
                .map_or(Duration::ZERO, |before| record.step_ends[before])
        };
        news.after_step = last_action(scenario, |step| start(step) <= news.at);
    }
    Ok(record)
}

impl PresetPlayer<'_> {
    /// True if the step's condition holds.
    fn perform(&mut self, index: usize, step: &ScriptStep) -> Result<bool, StepError> {
        let before = self.record.step_ends.last().copied().unwrap_or_default();
        match &step.timing {
            StepTiming::Next => {}
            StepTiming::At(at) => self.sleep_until(Duration::from_nanos(at.0)),
            StepTiming::AtPosition(moment) => self.sleep_until(Duration::from_nanos(moment.at.0)),
            StepTiming::After(span) => self.sleep_until(before + to_duration(*span)),
            StepTiming::Since { step, span, .. } => {
                self.sleep_until(self.record.step_ends[*step] + to_duration(*span));
            }
            StepTiming::When(condition, limit) => {
                if !self.wait(condition, to_duration(*limit))? {
                    return Ok(false);
                }
            }
        }
        match &step.action {
            StepAction::Do(Command::Submit(ask)) => self.submit(index, ask, IMMEDIATE)?,
            StepAction::Request {
                command: Command::Submit(ask),
                ..
            } => {
                self.submit(index, ask, Duration::MAX)?;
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
        Ok(true)
    }

    /// Sleeps until this time after the start.
    fn sleep_until(&self, until: Duration) {
        thread::sleep(until.saturating_sub(self.started_at.elapsed()));
    }

    fn wait(&mut self, condition: &Condition, limit: Duration) -> Result<bool, StepError> {
        let since = now();
        loop {
            self.collect_replies();
            match self.holds(condition) {
                Some(false)
                    if since.elapsed() < limit && self.servers.invalid_run_reason().is_none() =>
                {
                    thread::sleep(POLL_INTERVAL);
                }
                Some(holds) => return Ok(holds),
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
            command if self.proxy.execute(command) => Ok(()),
            command => self.servers.apply_command(command),
        }
    }

    /// Sends a client's request, and waits a limited time for its answer.
    fn submit(
        &mut self,
        index: usize,
        operation: &ClientOperation,
        patience: Duration,
    ) -> Result<(), StepError> {
        // A client does one thing at a time.
        self.wait_for_reply(operation.client, Duration::MAX);
        let home = self
            .scenario
            .client(operation.client)
            .map_or(NodeId(0), |client| client.node);
        let at = operation.node.unwrap_or(home);
        if operation.action == KeyOperation::Read {
            self.record
                .offered_standbys
                .extend(self.servers.offered_standbys().map(|it| (index, it)));
        }
        let request = self.servers.prepare_request(operation, at)?;
        let (tell, reply) = mpsc::channel();
        let since = now();
        thread::spawn(move || {
            let told = request();
            drop(tell.send((told, since.elapsed())));
        });
        self.pending.insert(
            operation.client,
            (
                index,
                PendingRequest {
                    operation: operation.clone(),
                    at,
                    reply,
                },
            ),
        );
        self.wait_for_reply(operation.client, patience);
        Ok(())
    }

    /// Takes in all answers that have arrived.
    fn collect_replies(&mut self) {
        let waiting: Vec<ClientId> = self.pending.keys().copied().collect();
        for client in waiting {
            self.wait_for_reply(client, Duration::ZERO);
        }
    }

    fn wait_for_reply(&mut self, client: ClientId, patience: Duration) {
        let Some((index, request)) = self.pending.remove(&client) else {
            return;
        };
        // Longer times would overflow the clock.
        let Ok((reply, took)) = request
            .reply
            .recv_timeout(patience.min(Duration::from_secs(3_600)))
        else {
            self.pending.insert(client, (index, request));
            return;
        };
        let value = match &request.operation.action {
            KeyOperation::Read => None,
            KeyOperation::Write { value, .. } if value.is_tombstone() => {
                Some(PredictionChoice::describe(&[]))
            }
            KeyOperation::Write { value, .. } => Some(value.to_string()),
            KeyOperation::Update(_) => reply.value.clone(),
        };
        let acknowledged = matches!(
            reply.outcome,
            RecordedOutcome::Written | RecordedOutcome::Waited(_)
        );
        if let (Some(value), true) = (value, acknowledged || reply.outcome.is_uncertain()) {
            let key = request.operation.key;
            let at = request.at;
            self.writes.push(TrackedWrite {
                key,
                value,
                previous: reply.previous,
                client,
                at,
                acknowledged,
            });
        }
        if let RecordedOutcome::Found(value) = &reply.outcome {
            self.last_read = Some(value.clone());
        }
        self.record.answers.insert(index, (reply.outcome, took));
    }

    fn nodes(&self) -> impl Iterator<Item = NodeId> + use<> {
        (0..self.scenario.replicas.len()).map(NodeId::at)
    }

    /// The values of a key at all servers.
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

    /// Whether it holds now; `None` if that is unknown.
    fn holds(&self, condition: &Condition) -> Option<bool> {
        let count = |answers: fn(&RecordedOutcome) -> bool| {
            self.record
                .answers
                .values()
                .filter(|(answer, _)| answers(answer))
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
                    ReplicaCondition::SiblingCount(_) => return None,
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
            Condition::All(parts) => return all_hold(parts.iter().map(|part| self.holds(part))),
            Condition::Any(parts) => !all_hold(
                parts
                    .iter()
                    .map(|part| self.holds(part).map(|holds| !holds)),
            )?,
            Condition::Not(inner) => !self.holds(inner)?,
            _ => return None,
        })
    }

    /// Records the expectations that do not hold, without the unknown ones.
    fn check_condition(&mut self, line: usize, condition: &Condition) {
        if self.holds(condition) == Some(false) {
            self.record.failures.insert(line, "does not hold".into());
        }
    }

    /// Waits until the servers' own work is done.
    fn wait_until_settled(&mut self) {
        let since = self.started_at.elapsed();
        loop {
            self.collect_replies();
            let last = self
                .servers
                .events()
                .last()
                .map_or(since, |news| news.at.max(since));
            let given_up = self.started_at.elapsed() > last + IDLE_TIMEOUT;
            if self.pending.is_empty() && (self.servers.is_settled() || given_up) {
                return;
            }
            thread::sleep(POLL_INTERVAL);
        }
    }

    /// Acknowledged writes that no server has, neither as its value nor in that value's past, and that their
    /// own client has not replaced.
    fn lost_writes(&self) -> Vec<String> {
        let mut kept = BTreeSet::new();
        for (node, key) in self
            .nodes()
            .flat_map(|node| self.keys().map(move |key| (node, key)))
        {
            let mut value = self.servers.local_value(node, key);
            if value.is_none() && !self.servers.has_lost_data(node) {
                // A server that gives no answer may still have the write.
                kept.extend((0..self.writes.len()).filter(|place| self.writes[*place].at == node));
            }
            let mut later = self.writes.len();
            while let Some(now) = value {
                let is_it = |write: &TrackedWrite| write.key == key && write.value == now;
                let Some(place) = self.writes[..later].iter().rposition(is_it) else {
                    break;
                };
                kept.insert(place);
                later = place;
                let write = &self.writes[place];
                // A write without an answer did not report the previous value.
                let before = || {
                    self.writes[..place]
                        .iter()
                        .rfind(|it| it.key == key && it.at == write.at)
                };
                value = write
                    .previous
                    .clone()
                    .or_else(|| before().map(|it| it.value.clone()));
            }
        }
        let all = || self.writes.iter().enumerate();
        let replaced = |place: usize, write: &TrackedWrite| {
            let later = all()
                .skip(place + 1)
                .filter(|(later, _)| kept.contains(later));
            later
                .map(|(_, it)| it)
                .any(|it| (it.client, it.key) == (write.client, write.key))
        };
        let lost = all().filter(|(place, it)| {
            it.acknowledged && !kept.contains(place) && !replaced(*place, it)
        });
        let name = |key: KeyId| &self.scenario.keys[key.index()];
        let value = |write: &TrackedWrite| {
            if write.value == PredictionChoice::describe(&[]) {
                Value::Tombstone.to_string()
            } else {
                write.value.clone()
            }
        };
        let mut lost: Vec<_> = lost
            .map(|(_, it)| format!("{} = {}", name(it.key), value(it)))
            .collect();
        lost.sort();
        lost
    }
}

/// True if all hold. One that does not hold decides, even if others are unknown.
fn all_hold(parts: impl Iterator<Item = Option<bool>>) -> Option<bool> {
    let parts: Vec<_> = parts.collect();
    if parts.contains(&Some(false)) {
        Some(false)
    } else {
        (!parts.contains(&None)).then_some(true)
    }
}
