//! A preset client's operations in Cassandra's language, and their answers.

use std::{net::SocketAddr, time::Duration};

use laggard_sim::{
    KeyId,
    action::{
        CausalContext, ClientOperation, ClusterSettings, Command, KeyOperation, OperationKind,
    },
    data::{Timestamp, Value},
    scenario::{PredictionChoice, Scenario, StepAction},
};

use super::cql::{self, CellValue, CqlConnection, NODE_LOCAL, QueryError};
use crate::{
    model::to_duration,
    record::{NO_SERVER, RecordedOutcome},
    servers::{ServerReply, StepError},
};

/// Numbers have a column of their own. Among equal stamps the larger bytes win, and those of a number are not
/// its digits.
pub(super) fn column(scenario: &Scenario, key: KeyId) -> &'static str {
    let is_text = |it: &Value| !it.is_tombstone() && !matches!(it, Value::Number(_));
    let first = scenario
        .initial
        .iter()
        .any(|(it, value)| *it == key && is_text(value));
    let later = scenario.script.iter().any(|step| match &step.action {
        StepAction::Do(Command::Submit(ClientOperation {
            key: it,
            action: KeyOperation::Write { value, .. },
            ..
        })) => *it == key && is_text(value),
        _ => false,
    });
    if first || later { "word" } else { "number" }
}

pub(super) fn select(scenario: &Scenario, key: KeyId) -> String {
    format!(
        "SELECT {} FROM lab.data WHERE key = {}",
        column(scenario, key),
        name(scenario, key)
    )
}

/// `stamp`: in microseconds; `None`: the node's clock.
pub(super) fn write(scenario: &Scenario, key: KeyId, value: &Value, stamp: Option<i64>) -> String {
    let column = column(scenario, key);
    let key = name(scenario, key);
    let stamp = stamp.map_or(String::new(), |stamp| format!(" USING TIMESTAMP {stamp}"));
    if value.is_tombstone() {
        return format!("DELETE FROM lab.data{stamp} WHERE key = {key}");
    }
    let value = if column == "word" {
        quoted(&value.to_string())
    } else {
        value.to_string()
    };
    format!("INSERT INTO lab.data (key, {column}) VALUES ({key}, {value}){stamp}")
}

fn name(scenario: &Scenario, key: KeyId) -> String {
    quoted(&scenario.keys[key.index()])
}

fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', "''"))
}

/// A value as the model writes it.
pub(super) fn model_value(column: &str, cell: &CellValue) -> String {
    match cell {
        None => PredictionChoice::describe(&[]),
        Some(bytes) if column == "word" => String::from_utf8_lossy(bytes).into_owned(),
        Some(bytes) => bytes
            .as_slice()
            .try_into()
            .map_or(0, i64::from_be_bytes)
            .to_string(),
    }
}

#[derive(Debug)]
pub(super) struct CassandraRequest {
    select: String,
    column: &'static str,
    /// The value to write; `None` reads.
    change: Option<String>,
    level: u16,
    timeout: Duration,
}

impl CassandraRequest {
    /// `settings`: as the earlier steps have left them; `epoch`: the preset's start, in microseconds since
    /// 1970.
    pub(super) fn new(
        operation: &ClientOperation,
        scenario: &Scenario,
        settings: &ClusterSettings,
        epoch: i64,
    ) -> Result<Self, StepError> {
        let stamped = |stamp: &Timestamp| epoch + stamp.time / 1_000;
        let change = match &operation.action {
            KeyOperation::Read => None,
            KeyOperation::Write {
                context: CausalContext::Conditional(_),
                ..
            }
            | KeyOperation::Update(_) => {
                return Err(StepError::Unsupported(
                    "the model has neither Cassandra's transactions nor its counters",
                ));
            }
            KeyOperation::Write { value, stamp, .. } => Some(write(
                scenario,
                operation.key,
                value,
                stamp.as_ref().map(stamped),
            )),
        };
        let client = scenario.client(operation.client);
        let (own, usual) = match operation.action.kind() {
            OperationKind::Read => (client.and_then(|it| it.read_level), settings.read_level),
            OperationKind::Write => (client.and_then(|it| it.write_level), settings.write_level),
        };
        let level = cql::level_code(operation.level.or(own).unwrap_or(usual), settings.copies);
        Ok(Self {
            select: select(scenario, operation.key),
            column: column(scenario, operation.key),
            change,
            level: level.ok_or(StepError::Unsupported("Cassandra has no such level"))?,
            timeout: to_duration(
                client
                    .and_then(|client| client.timeout)
                    .unwrap_or(settings.timeout),
            ),
        })
    }

    pub(super) fn send(&self, at: SocketAddr) -> ServerReply {
        let mut previous = None;
        let done =
            CqlConnection::open(at, self.timeout).and_then(|mut connection| match &self.change {
                None => Ok(RecordedOutcome::Found(model_value(
                    self.column,
                    &connection.query(&self.select, self.level)?,
                ))),
                Some(change) => {
                    previous = Some(model_value(
                        self.column,
                        &connection.query(&self.select, NODE_LOCAL)?,
                    ));
                    connection
                        .query(change, self.level)
                        .map(|_| RecordedOutcome::Written)
                }
            });
        let outcome = done.unwrap_or_else(|fail| match fail {
            QueryError::Unavailable => RecordedOutcome::Refused("Unavailable".into()),
            QueryError::ConnectionRefused => RecordedOutcome::Refused(NO_SERVER.into()),
            QueryError::Server(why) => RecordedOutcome::Refused(why),
            QueryError::Unknown => RecordedOutcome::Unknown,
        });
        ServerReply {
            outcome,
            value: None,
            previous,
        }
    }
}
