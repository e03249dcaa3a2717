//! Writes a log for ShiViz. Each event has two lines: its text, then its host with a vector clock.
//! The first line of the file is the regular expression that parses it. The second line is empty,
//! because the file holds only one run.
//!
//! ```text
//! alice  asks ────┐                        ┌──── hears        clients and replicas are hosts; a client stands
//! ams             └─ write ─┬────── ack ───┘                  beside its replica
//! lon                       └─ receives ─┘
//! ```
//!
//! Each host counts its own events from 1; a receiver merges the sender's clock into its own. A message that never arrived
//! is a send event that says why. Faults of links and clocks have no host, so they are left out.

mod cache;

use std::{collections::BTreeMap, fmt::Write as _};

use laggard_run::Timeline;
use laggard_sim::{
    CacheId, ClientId, DropReason, EventKind, Fact, MessageId, NodeId, OperationId,
    OperationOutcome, WriteId,
    action::Command,
    cache::WriteRule,
    protocol::{MessageKind, program::MessageContent},
    protocol::{primary::MongoError, sql::SqlError},
    scenario::Scenario,
};

use super::words::one_line;
use laggard_explain::{
    Narrator, node_of,
    sentences::{Detail, outcome_name, partition_name},
};

/// The expression is anchored, because an event's text might look like a host with its clock. No
/// group may match the empty string, so that the two header lines are skipped if a user pastes the
/// file instead of uploading it.
const PARSER_REGEX: &str = r"^(?<event>.+)\n(?<host>\S+) (?<clock>\{.*\})$";

/// For each host, the number of its events that are known.
type VectorClock = BTreeMap<usize, u64>;

/// Turns the facts of a run into events.
#[derive(Debug, Default)]
pub(crate) struct ShivizLog {
    /// The unique names of the replicas and the clients, without spaces.
    hosts: Vec<String>,
    /// The host of each replica.
    replicas: Vec<usize>,
    /// The host of each client.
    clients: Vec<usize>,
    clocks: Vec<VectorClock>,
    events: Vec<ShivizEvent>,
    /// The index of the send event of each message in flight.
    sent: BTreeMap<MessageId, usize>,
    pending: BTreeMap<OperationId, PendingOperation>,
    /// The host of each cache that has had an event.
    caches: BTreeMap<CacheId, usize>,
    /// For each operation that has used the cache, the event from which its next step follows.
    cache_steps: BTreeMap<OperationId, usize>,
}

#[derive(Debug)]
struct ShivizEvent {
    text: String,
    host: usize,
    clock: VectorClock,
}

/// An operation that has not been answered.
#[derive(Debug)]
struct PendingOperation {
    client: ClientId,
    /// The replica that its client has asked.
    node: NodeId,
    /// The request event, until the replica reacts to it.
    request_event: Option<usize>,
}

impl ShivizLog {
    pub(crate) fn new(scenario: &Scenario) -> Self {
        let mut log = Self::default();
        for replica in &scenario.replicas {
            log.add_replica(&replica.name);
        }
        for client in &scenario.clients {
            log.add_client(&client.name);
        }
        log
    }

    fn add_replica(&mut self, name: &str) {
        self.replicas.push(self.hosts.len());
        self.add_host(name);
    }

    fn add_client(&mut self, name: &str) {
        self.clients.push(self.hosts.len());
        self.add_host(name);
    }

    fn add_host(&mut self, name: &str) {
        let plain: String = name
            .chars()
            .map(|c| {
                if c.is_whitespace() || c.is_control() {
                    '_'
                } else {
                    c
                }
            })
            .collect();
        let mut host = if plain.is_empty() {
            "_".to_owned()
        } else {
            plain
        };
        while self.hosts.contains(&host) {
            host.push('\'');
        }
        self.hosts.push(host);
        self.clocks.push(VectorClock::new());
    }

    fn client_host(&self, client: ClientId) -> usize {
        self.clients[client.index()]
    }

    /// Adds an event on `host` that causally follows the event `after`. Returns its index.
    fn add_event(&mut self, host: usize, text: &str, after: Option<usize>) -> usize {
        if let Some(cause) = after.and_then(|event| self.events.get(event)) {
            for (other, count) in &cause.clock {
                let own = self.clocks[host].entry(*other).or_default();
                *own = (*own).max(*count);
            }
        }
        *self.clocks[host].entry(host).or_default() += 1;
        self.events.push(ShivizEvent {
            text: one_line(text),
            host,
            clock: self.clocks[host].clone(),
        });
        self.events.len() - 1
    }

    fn add_request(&mut self, op: OperationId, client: ClientId, node: NodeId, text: &str) {
        let request_event = Some(self.add_event(self.client_host(client), text, None));
        self.pending.insert(
            op,
            PendingOperation {
                client,
                node,
                request_event,
            },
        );
    }

    /// Returns the client's request event if `node` is the replica that it asked and has not
    /// reacted yet.
    fn take_request_event(&mut self, op: OperationId, node: NodeId) -> Option<usize> {
        self.pending
            .get_mut(&op)
            .filter(|ask| ask.node == node)?
            .request_event
            .take()
    }

    #[expect(clippy::too_many_lines, reason = "one arm for each kind of fact")]
    pub(crate) fn observe(&mut self, fact: &Fact, timeline: &Timeline) {
        let simulation = timeline.simulation();
        let line = || Narrator { timeline }.line(fact).map(|line| line.text);
        let name = |node: &NodeId| simulation.replicas()[node.index()].name.to_string();
        for added in simulation.replicas().iter().skip(self.replicas.len()) {
            self.add_replica(&added.name);
        }

        match &fact.kind {
            EventKind::Asked {
                op,
                client,
                node,
                key,
                level,
                action,
                ..
            } => {
                let key = &simulation.keys()[key.index()];
                let value = action
                    .argument()
                    .map_or_else(String::new, |value| format!("={value}"));
                let policy = simulation.settings().cache.as_ref();
                let begins_at_cache = action.is_read()
                    || policy.is_some_and(|it| it.on_write == WriteRule::DeleteFirst);
                // An operation that goes around the caches is with its replica already.
                let cache = if begins_at_cache {
                    simulation.awaited_cache(*op)
                } else {
                    None
                };
                let asks_cache = cache.is_some();
                let asked = match cache {
                    Some(cache) => simulation.names().cache(cache),
                    None => name(node),
                };
                let mut text = format!("asks {asked}: {} {key}{value}", action.verb());
                if simulation.settings().program().is_none() {
                    text = format!("{text} at {level}");
                }
                self.add_request(*op, *client, *node, &text);
                if asks_cache {
                    self.cache_steps.insert(*op, self.events.len() - 1);
                }
            }
            EventKind::Redirected { op, from, to, .. } => {
                let Some(client) = self.pending.get(op).map(|ask| ask.client) else {
                    return;
                };
                let text = format!("is redirected from {} to {}", name(from), name(to));
                self.add_request(*op, client, *to, &text);
            }
            EventKind::ReadRepeated { op, to, .. } => {
                let Some(client) = self.pending.get(op).map(|ask| ask.client) else {
                    return;
                };
                let text = format!("found nothing, and now asks {}", name(to));
                self.add_request(*op, client, *to, &text);
            }
            EventKind::WriteRepeated { op, to, .. } => {
                let Some(client) = self.pending.get(op).map(|ask| ask.client) else {
                    return;
                };
                let text = format!("sends the write again, to {}", name(to));
                self.add_request(*op, client, *to, &text);
            }
            EventKind::SessionMoved { client, to, .. } => {
                self.add_event(
                    self.client_host(*client),
                    &format!("is bound to {} now", name(to)),
                    None,
                );
            }
            EventKind::Accepted { op, node, .. }
            | EventKind::Deferred { op, node, .. }
            | EventKind::CoordinatorActed { op, node, .. } => {
                if let Some(text) = line() {
                    let after = self.take_request_event(*op, *node);
                    self.add_event(self.replicas[node.index()], &text, after);
                }
            }
            EventKind::Sent {
                message,
                from,
                to,
                kind,
                carries,
                op,
                content,
                ..
            } => {
                let after = op.and_then(|op| self.take_request_event(op, *from));
                let cargo = message_text(*kind, *carries, content.as_deref());
                let text = format!("sends {}: {cargo}", name(to));
                let sending = self.add_event(self.replicas[from.index()], &text, after);
                self.sent.insert(*message, sending);
            }
            EventKind::Delivered {
                message,
                from,
                to,
                kind,
                carries,
                content,
                ..
            } => {
                let after = self.sent.remove(message);
                let cargo = message_text(*kind, *carries, content.as_deref());
                let text = format!("receives from {}: {cargo}", name(from));
                self.add_event(self.replicas[to.index()], &text, after);
            }
            EventKind::Dropped {
                message, reason, ..
            } => {
                let end = match reason {
                    DropReason::Lost => "lost by the link".to_owned(),
                    DropReason::Partition(id) => format!("dropped at {}", partition_name(*id)),
                    DropReason::Down => "its target was down".to_owned(),
                    DropReason::InboxFull => "its target was frozen and its queue full".to_owned(),
                    DropReason::NoMember => "one end had left the cluster".to_owned(),
                    DropReason::Expired => "its target dropped it, too late".to_owned(),
                };
                let event = self
                    .sent
                    .remove(message)
                    .and_then(|event| self.events.get_mut(event));
                if let Some(event) = event {
                    let _ = write!(event.text, " ({end})");
                }
            }
            EventKind::Cache(event) => {
                self.add_cache_event(
                    event,
                    &simulation.names(),
                    &Narrator { timeline }.sentence(fact, Detail::Full),
                );
            }
            EventKind::Answered { op, outcome } => self.record_answer(*op, outcome),
            EventKind::ConfigChanged(command) => {
                if let Command::Join(newcomer) = &**command {
                    self.add_client(&newcomer.name);
                    let text = format!("joins, at {}", name(&newcomer.node));
                    self.add_event(self.hosts.len() - 1, &text, None);
                } else if let Command::Leave(client) = **command {
                    self.add_event(self.client_host(client), "leaves", None);
                }
            }
            other => {
                if let Some(node) = node_of(other)
                    && let Some(text) = line()
                {
                    self.add_event(self.replicas[node.index()], &text, None);
                }
            }
        }
    }

    /// Adds an event for the answer at the client, and one at its replica if the replica sent the
    /// answer.
    fn record_answer(&mut self, op: OperationId, outcome: &OperationOutcome) {
        let Some(ask) = self.pending.get(&op) else {
            return;
        };
        let client = self.client_host(ask.client);
        let node = ask.node;
        let text = match outcome {
            OperationOutcome::Found(held) => {
                let values: Vec<String> = held
                    .versions()
                    .iter()
                    .map(|version| format!("{} ({})", version.value, version.id))
                    .collect();
                if values.is_empty() {
                    "nothing is there".to_owned()
                } else {
                    values.join(", ")
                }
            }
            OperationOutcome::Written(write) => format!("{write} is written"),
            OperationOutcome::Waited {
                write, replicas, ..
            } => {
                format!("{write} is written; replicas that have it: {replicas}")
            }
            other => outcome_name(other).replace('_', " "),
        };
        let mut after = None;
        let cache_step = self.cache_steps.get(&op).copied();
        if outcome.is_ok() && cache_step.is_some() {
            after = cache_step;
        } else if comes_from_replica(outcome) && !matches!(outcome, OperationOutcome::NotFresh(_)) {
            let asked = self.take_request_event(op, node);
            let client_name = self.hosts[client].clone();
            after = Some(self.add_event(
                self.replicas[node.index()],
                &format!("answers {client_name}: {text}"),
                asked,
            ));
        }
        // The value may be a set, so the text needs two words before it. Otherwise ShiViz's default
        // expression, which applies to a pasted file, would mistake `word {…}` for a host with its
        // clock.
        let answer = self.add_event(client, &format!("receives the answer: {text}"), after);
        if cache_step.is_some() {
            // A fill or a second delete follows the answer.
            self.cache_steps.insert(op, answer);
        }
        self.pending.remove(&op);
    }

    pub(crate) fn text(&self) -> String {
        let mut text = format!("{PARSER_REGEX}\n\n");
        for ShivizEvent {
            text: event,
            host,
            clock,
        } in &self.events
        {
            // A clock begins with its host's own count.
            let own = clock.iter().filter(|(other, _)| *other == host);
            let others = clock.iter().filter(|(other, _)| *other != host);
            let name = |host: usize| serde_json::Value::from(&*self.hosts[host]);
            let counts = own
                .chain(others)
                .map(|(other, count)| format!("{}:{count}", name(*other)));
            let counts = counts.collect::<Vec<_>>().join(", ");
            let _ = writeln!(text, "{event}\n{} {{{counts}}}", self.hosts[*host]);
        }
        text
    }
}

fn message_text(
    kind: MessageKind,
    carries: Option<WriteId>,
    content: Option<&MessageContent>,
) -> String {
    match (content, carries) {
        (Some(content), _) => content.text.replace('\n', " "),
        (None, Some(write)) => format!("{} {write}", kind.name()),
        (None, None) => kind.name().to_owned(),
    }
}

/// Returns false if the client gave up without an answer from its replica.
fn comes_from_replica(answer: &OperationOutcome) -> bool {
    !matches!(
        answer.last_answer(),
        OperationOutcome::CoordinatorDown
            | OperationOutcome::ReplicaLeft
            | OperationOutcome::TimedOut { .. }
            | OperationOutcome::CoordinatorCrashed
            | OperationOutcome::Disconnected
            | OperationOutcome::ClientLeft
            | OperationOutcome::Mongo(MongoError::NoPrimaryFound)
            | OperationOutcome::Sql(SqlError::NoServer)
    )
}
