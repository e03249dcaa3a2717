//! A preset client's operations in Redis commands, and their answers.

use std::{io::ErrorKind, net::SocketAddr, time::Duration};

use laggard_sim::{
    action::{CausalContext, ClientOperation, KeyOperation, WritePrecondition},
    data::CrdtUpdate,
    scenario::{PredictionChoice, Scenario},
};

use super::resp::{RedisConnection, RedisReply};
use crate::{
    model::to_duration,
    record::{NO_SERVER, RecordedOutcome},
    servers::{ServerReply, StepError},
};

#[derive(Debug)]
pub(super) struct RedisRequest {
    action: KeyOperation,
    command: Vec<String>,
    timeout: Duration,
    /// The number of replicas, and the timeout.
    wait: Option<(u16, Duration)>,
}

impl RedisRequest {
    pub(super) fn new(operation: &ClientOperation, scenario: &Scenario) -> Result<Self, StepError> {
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
        let timeout = scenario
            .client(operation.client)
            .and_then(|client| client.timeout);
        let timeout = to_duration(timeout.unwrap_or(scenario.settings.timeout));
        let wait = operation
            .wait
            .map(|wait| (wait.replicas, to_duration(wait.timeout)));
        Ok(Self {
            action: operation.action.clone(),
            command,
            timeout,
            wait,
        })
    }

    /// Asks the first of `places`, then each of the others if the previous one is no primary.
    pub(super) fn send(&self, addresses: &[SocketAddr]) -> ServerReply {
        let is_answer = |reply: &ServerReply| !matches!(&reply.outcome, RecordedOutcome::Refused(why) if why == "READONLY");
        let mut reply = self.ask(addresses[0]);
        for place in &addresses[1..] {
            if is_answer(&reply) {
                break;
            }
            reply = self.ask(*place);
        }
        reply
    }

    fn ask(&self, address: SocketAddr) -> ServerReply {
        let told = |answer| ServerReply {
            outcome: answer,
            value: None,
            previous: None,
        };
        // WAIT without a timeout waits for ever; an hour is as long here.
        let waits = |time: Duration| {
            if time.is_zero() {
                Duration::from_secs(3_600)
            } else {
                time
            }
        };
        let longest = self.timeout + self.wait.map_or(Duration::ZERO, |(_, time)| waits(time));
        let mut connection = match RedisConnection::open(address, longest) {
            Ok(connection) => connection,
            Err(error) if error.kind() == ErrorKind::ConnectionRefused => {
                return told(RecordedOutcome::Refused(NO_SERVER.into()));
            }
            Err(_) => return told(RecordedOutcome::Unknown),
        };
        let request: Vec<&str> = self.command.iter().map(String::as_str).collect();
        let reply = match connection.call(&request) {
            Ok(RedisReply::Error(error)) => {
                return told(RecordedOutcome::Refused(
                    error.split(' ').next().unwrap_or_default().to_owned(),
                ));
            }
            Ok(reply) => reply,
            Err(_) => return told(RecordedOutcome::Unknown),
        };
        let (value, previous) = match (&self.action, &reply) {
            (KeyOperation::Read, reply) => return told(RecordedOutcome::Found(model_value(reply))),
            (KeyOperation::Update(_), reply) => (Some(reply.text()), None),
            (
                KeyOperation::Write {
                    context: CausalContext::Conditional(_),
                    ..
                },
                RedisReply::Text(_),
            ) => {
                return told(RecordedOutcome::Refused("there was one".into()));
            }
            (KeyOperation::Write { .. }, reply) => (None, Some(model_value(reply))),
        };
        let outcome = self.wait.map_or(
            RecordedOutcome::Written,
            |(replicas, time)| match connection.call(&[
                "WAIT",
                &replicas.to_string(),
                &time.as_millis().to_string(),
            ]) {
                Ok(RedisReply::Number(replicas)) => RecordedOutcome::Waited(replicas),
                _ => RecordedOutcome::Unknown,
            },
        );
        ServerReply {
            outcome,
            value,
            previous,
        }
    }
}

/// A value as the model writes it.
pub(super) fn model_value(reply: &RedisReply) -> String {
    if *reply == RedisReply::Nil {
        PredictionChoice::describe(&[])
    } else {
        reply.text()
    }
}
