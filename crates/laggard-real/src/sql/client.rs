//! Translates the operations of clients to SQL, and the results back to the model's terms.

use std::{
    fmt::Write as _,
    sync::{Arc, Mutex, PoisonError},
    thread,
    time::Duration,
};

use laggard_sim::{
    KeyId,
    action::{CausalContext, ClientOperation, KeyOperation, WritePrecondition},
    data::Value,
    protocol::sql::policy::SqlPolicy,
    scenario::{PredictionChoice, Scenario},
};

use super::{
    database::{ClientQuery, SqlDatabase},
    session::{SessionError, SessionPool},
};
use crate::{
    attempts,
    clock::now,
    record::RecordedOutcome,
    servers::{ServerReply, StepError},
};

#[derive(Debug)]
pub(super) struct SqlRequest {
    key: KeyId,
    /// The value to write, or `None` for a read.
    written: Option<Value>,
    /// True if the write is a plain `INSERT`, which fails if the row exists.
    is_insert: bool,
    timeout: Duration,
    /// The client's token under `wait_for_own_write`. A write stores its log position there, and a
    /// read waits for that position.
    pub(super) token: Option<Arc<SessionToken>>,
}

/// The log position of a client's last write.
pub(super) type SessionToken = Mutex<Option<String>>;

impl SqlRequest {
    pub(super) fn new(operation: &ClientOperation, scenario: &Scenario) -> Result<Self, StepError> {
        let is_postgres = scenario.settings.sql().is_some_and(SqlPolicy::is_postgres);
        let (written, is_insert) = match &operation.action {
            KeyOperation::Read => (None, false),
            KeyOperation::Write {
                value,
                context: CausalContext::Conditional(WritePrecondition::Absent),
                ..
            } if is_postgres && !value.is_tombstone() => (Some(value.clone()), true),
            KeyOperation::Write {
                context: CausalContext::Conditional(_),
                ..
            }
            | KeyOperation::Update(_) => {
                return Err(StepError::Unsupported(
                    "this tool has SQL only for plain reads, writes and deletes, and for \
                     PostgreSQL's inserts",
                ));
            }
            KeyOperation::Write { value, .. } => (Some(value.clone()), false),
        };
        Ok(Self {
            key: operation.key,
            written,
            is_insert,
            timeout: attempts::timeout(operation, scenario),
            token: None,
        })
    }

    pub(super) fn send(&self, database: &dyn SqlDatabase, sessions: &SessionPool) -> ServerReply {
        let since = now();
        let query = |sql: &str| sessions.query(sql, self.timeout.saturating_sub(since.elapsed()));
        let answer = match &self.written {
            None => self
                .read(database, &query)
                .map(|value| (RecordedOutcome::Found(value), None)),
            Some(value) => self
                .write(database, &query, value)
                .map(|old| (RecordedOutcome::Written, Some(old))),
        };
        let (outcome, previous) = answer.unwrap_or_else(|error| match error {
            SessionError::Failed(text) => (database.failure(&text), None),
            SessionError::TimedOut => (RecordedOutcome::Unknown, None),
        });
        ServerReply {
            outcome,
            value: None,
            previous,
        }
    }

    fn read(&self, database: &dyn SqlDatabase, query: ClientQuery) -> Result<String, SessionError> {
        let token = self
            .token
            .as_ref()
            .and_then(|token| token.lock().unwrap_or_else(PoisonError::into_inner).clone());
        if let Some(token) = token {
            while query(&database.applied_query(&token))?.is_empty() {
                thread::sleep(Duration::from_millis(5));
            }
        }
        Ok(model_value(
            query(&select_statement(self.key))?.get("value"),
        ))
    }

    /// Performs the write and returns the value that it replaced.
    fn write(
        &self,
        database: &dyn SqlDatabase,
        query: ClientQuery,
        value: &Value,
    ) -> Result<String, SessionError> {
        let encoded = if value.is_tombstone() {
            None
        } else {
            Some(encode(value))
        };
        let row = if self.is_insert {
            query(&insert_statement(self.key, value))?
        } else {
            database.write(query, self.key, encoded.as_deref())?
        };
        if let Some(token) = &self.token {
            let position = query(database.token_query())?.remove("token");
            *token.lock().unwrap_or_else(PoisonError::into_inner) = position;
        }
        Ok(model_value(row.get("previous")))
    }
}

pub(super) fn select_statement(key: KeyId) -> String {
    format!("SELECT value FROM lab.data WHERE id = {}", key.index())
}

pub(super) fn insert_statement(key: KeyId, value: &Value) -> String {
    format!(
        "INSERT INTO lab.data (id, value) VALUES ({}, '{}')",
        key.index(),
        encode(value)
    )
}

/// Encodes a value as `x` followed by hexadecimal digits, so that the command-line client cannot
/// mistake any part of it for SQL or for a command.
fn encode(value: &Value) -> String {
    let mut text = "x".to_owned();
    for byte in value.to_string().bytes() {
        let _ = write!(text, "{byte:02x}");
    }
    text
}

/// Decodes a column, and formats it in the way that the model formats a value.
pub(super) fn model_value(column: Option<&String>) -> String {
    let Some(digits) = column.and_then(|text| text.strip_prefix('x')) else {
        return PredictionChoice::describe(&[]);
    };
    let byte = |at: usize| u8::from_str_radix(digits.get(at..at + 2)?, 16).ok();
    let bytes: Vec<u8> = (0..digits.len()).step_by(2).filter_map(byte).collect();
    String::from_utf8_lossy(&bytes).into_owned()
}
