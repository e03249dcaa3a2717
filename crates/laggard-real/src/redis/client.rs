//! Translates the operations of clients to Redis commands, and the replies back to the model's terms.

use std::{io::ErrorKind, net::SocketAddr, time::Duration};

use laggard_sim::{
    action::{CausalContext, ClientOperation, KeyOperation, ReplicaWait, WritePrecondition},
    data::CrdtUpdate,
    scenario::{PredictionChoice, Scenario},
};

use super::resp::{RedisConnection, RedisReply};
use crate::{
    advice::Advice,
    attempts,
    client_proxy::{self, OrderedLosses},
    model::to_duration,
    record::{KEY_EXISTS, NO_SERVER, RecordedOutcome},
    servers::{ServerReply, StepError},
};

#[derive(Debug)]
pub(super) struct RedisRequest {
    action: KeyOperation,
    command: Vec<String>,
    timeout: Duration,
    /// The arguments of a `WAIT` that follows the write.
    wait: Option<ReplicaWait>,
    /// True if the outcome of a write is unknown when `WAIT` returns too few replicas.
    checks_count: bool,
}

impl RedisRequest {
    pub(super) fn new(
        operation: &ClientOperation,
        scenario: &Scenario,
        advice: &Advice,
    ) -> Result<Self, StepError> {
        let key = scenario.keys[operation.key.index()].to_string();
        let words = |words: &[&str]| {
            words
                .iter()
                .map(|word| (*word).to_owned())
                .collect::<Vec<_>>()
        };
        let command = match &operation.action {
            KeyOperation::Read => words(&["GET", &key]),
            KeyOperation::Write { value, .. } if value.is_tombstone() => words(&["GETDEL", &key]),
            KeyOperation::Write { stamp: Some(_), .. } => {
                return Err(StepError::Unsupported("Redis has no stamps"));
            }
            KeyOperation::Write {
                value,
                context: CausalContext::Conditional(WritePrecondition::Absent),
                ..
            } => words(&["SET", &key, &value.to_string(), "NX", "GET"]),
            KeyOperation::Write {
                context: CausalContext::Conditional(_),
                ..
            } => {
                return Err(StepError::Unsupported("not written for Redis"));
            }
            KeyOperation::Write { value, .. } => words(&["SET", &key, &value.to_string(), "GET"]),
            KeyOperation::Update(CrdtUpdate::Increment(by)) => {
                words(&["INCRBY", &key, &by.to_string()])
            }
            KeyOperation::Update(CrdtUpdate::Decrement(by)) => {
                words(&["DECRBY", &key, &by.to_string()])
            }
            KeyOperation::Update(_) => return Err(StepError::Unsupported("not written for Redis")),
        };

        Ok(Self {
            action: operation.action.clone(),
            command,
            timeout: attempts::timeout(operation, scenario),
            wait: advice.wait.or(operation.wait),
            checks_count: advice.checks_count,
        })
    }

    /// Sends the request to each of the `addresses` in turn, until one does not refuse it as
    /// read-only.
    pub(super) fn send(
        &self,
        addresses: &[SocketAddr],
        lost_answers: &OrderedLosses,
    ) -> ServerReply {
        let is_read_only = |outcome: &RecordedOutcome| match outcome {
            RecordedOutcome::Refused(why) => why == "READONLY",
            _ => false,
        };
        let mut reply = self.ask(route(addresses[0], lost_answers));
        for address in &addresses[1..] {
            if !is_read_only(&reply.outcome) {
                break;
            }
            reply = self.ask(*address);
        }
        reply
    }

    fn ask(&self, address: SocketAddr) -> ServerReply {
        let without_values = ServerReply::without_values;

        let wait_time = match self.wait {
            None => Duration::ZERO,
            // `WAIT` with a timeout of 0 blocks for ever. An hour outlasts every preset.
            Some(wait) if wait.timeout.as_nanos() == 0 => Duration::from_secs(3_600),
            Some(wait) => to_duration(wait.timeout),
        };
        let longest = self.timeout + wait_time;
        let mut connection = match RedisConnection::open(address, longest) {
            Ok(connection) => connection,
            Err(error) if error.kind() == ErrorKind::ConnectionRefused => {
                return without_values(RecordedOutcome::Refused(NO_SERVER.into()));
            }
            Err(_) => return without_values(RecordedOutcome::Unknown),
        };

        let request: Vec<&str> = self.command.iter().map(String::as_str).collect();
        let reply = match connection.call(&request) {
            Ok(RedisReply::Error(error)) => {
                return without_values(RecordedOutcome::Refused(
                    error.split(' ').next().unwrap_or_default().to_owned(),
                ));
            }
            Ok(reply) => reply,
            Err(_) => return without_values(RecordedOutcome::Unknown),
        };

        let (value, previous) = match (&self.action, &reply) {
            (KeyOperation::Read, reply) => {
                return without_values(RecordedOutcome::Found(model_value(reply)));
            }
            (KeyOperation::Update(_), reply) => (Some(reply.text()), None),
            (
                KeyOperation::Write {
                    context: CausalContext::Conditional(_),
                    ..
                },
                RedisReply::Text(_),
            ) => {
                return without_values(RecordedOutcome::Refused(KEY_EXISTS.into()));
            }
            (KeyOperation::Write { .. }, reply) => (None, Some(model_value(reply))),
        };
        let outcome = match self.wait {
            Some(wait) => match wait_for_replicas(&mut connection, wait) {
                RecordedOutcome::Waited(count) if self.checks_count => {
                    if count < wait.replicas.into() {
                        RecordedOutcome::Unknown
                    } else {
                        RecordedOutcome::Written
                    }
                }
                outcome => outcome,
            },
            None => RecordedOutcome::Written,
        };
        ServerReply {
            outcome,
            value,
            previous,
        }
    }
}

/// Returns the address to which the client connects: that of a proxy if an answer must be lost, and
/// otherwise that of the server. A server that is down has no answer to lose.
fn route(server: SocketAddr, lost_answers: &OrderedLosses) -> SocketAddr {
    if lost_answers.is_empty() {
        return server;
    }
    let lost_answers = lost_answers.clone();
    client_proxy::open_tcp(server, move || lost_answers.take()).unwrap_or(server)
}

fn wait_for_replicas(connection: &mut RedisConnection, wait: ReplicaWait) -> RecordedOutcome {
    let replicas = wait.replicas.to_string();
    let millis = to_duration(wait.timeout).as_millis().to_string();
    match connection.call(&["WAIT", &replicas, &millis]) {
        Ok(RedisReply::Number(replicas)) => RecordedOutcome::Waited(replicas),
        _ => RecordedOutcome::Unknown,
    }
}

/// Formats a reply in the way that the model formats a value.
pub(super) fn model_value(reply: &RedisReply) -> String {
    if *reply == RedisReply::Nil {
        PredictionChoice::describe(&[])
    } else {
        reply.text()
    }
}
