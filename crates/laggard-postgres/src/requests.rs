//! Follows what a client sends, so that each answer of the server can be matched to its statement.

use std::{
    collections::{BTreeMap, VecDeque},
    hash::{DefaultHasher, Hash as _, Hasher as _},
    io,
    sync::Arc,
};

use laggard_support::text::is_unsafe_to_show;
use tokio::{io::AsyncRead, time::Instant};

use crate::{
    runtime::now,
    sql::{PositionUse, Purpose, Statement},
    wire::{Fields, MessageReader, Piece, from_client},
};

/// The most names that are remembered for one connection. A statement whose name was forgotten is
/// still compared, but the report cannot show its text.
const MAX_NAMES: usize = 10_000;
const MAX_PARAMETERS: u16 = 20;
const MAX_PARAMETER_LENGTH: usize = 100;

/// The bytes with which a client has described a statement's parameters and results.
#[derive(Debug, Clone, Default, Hash)]
pub(crate) struct Binding {
    /// The end of the `PARSE` message, which has the types.
    pub(crate) types: Option<Arc<[u8]>>,
    /// The end of the `BIND` message, which has the values and the formats.
    pub(crate) values: Option<Arc<[u8]>>,
}

/// One run of a statement.
#[derive(Debug, Clone)]
pub(crate) struct Execution {
    pub(crate) statement: Arc<Statement>,
    /// The first parameters as text. It is empty unless the user has asked for values.
    pub(crate) parameters: Vec<String>,
    /// `None` if the proxy knows too little to send the statement again.
    pub(crate) binding: Option<Binding>,
    pub(crate) sent_at: Instant,
}

impl Execution {
    pub(crate) fn new(statement: Arc<Statement>) -> Self {
        Self {
            statement,
            parameters: Vec::new(),
            binding: None,
            sent_at: now(),
        }
    }

    fn unknown() -> Self {
        Self::new(Statement::new("(an unknown statement)"))
    }

    /// Returns a hash of the text and the values, which does not depend on the calling code.
    pub(crate) fn identity(&self) -> u64 {
        let mut hasher = DefaultHasher::new();
        (self.statement.text(), &self.binding).hash(&mut hasher);
        hasher.finish()
    }

    /// Returns roughly how many bytes it keeps in memory.
    pub(crate) fn size(&self) -> usize {
        let values = self
            .binding
            .as_ref()
            .and_then(|binding| binding.values.as_deref());
        self.statement.size() + values.map_or(0, <[u8]>::len)
    }

    /// Returns the statement on one line, with its values and parameters.
    pub(crate) fn with_values(&self) -> String {
        // Such a statement may set the password of a role or a foreign server.
        if self.statement.purpose != Purpose::Rows
            && self.statement.has_word(&["password", "connection"])
        {
            return self.statement.shape();
        }
        let words: Vec<&str> = self.statement.text().split_whitespace().collect();
        let text = words.join(" ");
        if self.parameters.is_empty() {
            return text;
        }
        format!("{text} -- {}", self.parameters.join(", "))
    }
}

/// Something for which the server owes an answer.
#[derive(Debug)]
enum Awaited {
    /// A statement, which ends with a tag or an error.
    Result(Execution),
    /// The end of a simple query.
    QueryEnd,
    /// A `SYNC` message, and the last statement that was parsed before it.
    Sync(Option<Arc<Statement>>),
}

/// What the messages that a client has just sent need before they go to the server.
#[derive(Debug, Default)]
pub(crate) struct Needs {
    /// A statement may look at data.
    pub(crate) data: bool,
    /// A statement that they parse or run asks how far the standby has got.
    pub(crate) position: bool,
    /// The statements that the messages run.
    pub(crate) executions: Vec<Execution>,
}

impl Needs {
    fn add(&mut self, statement: &Statement) {
        self.data |= statement.purpose != Purpose::EndTransaction;
        self.position |= statement.position_use >= Some(PositionUse::Asks);
    }
}

#[derive(Debug)]
pub(crate) struct Requests {
    keeps_values: bool,
    prepared: BTreeMap<Vec<u8>, Execution>,
    portals: BTreeMap<Vec<u8>, Execution>,
    /// The cursors and prepared statements that were created in SQL.
    declared: BTreeMap<String, Execution>,
    last_parsed: Option<Arc<Statement>>,
    awaited: VecDeque<Awaited>,
    is_within_batch: bool,
}

impl Requests {
    pub(crate) fn new(keeps_values: bool) -> Self {
        Self {
            keeps_values,
            prepared: BTreeMap::new(),
            portals: BTreeMap::new(),
            declared: BTreeMap::new(),
            last_parsed: None,
            is_within_batch: false,
            // The server answers the login like a query.
            awaited: VecDeque::from([Awaited::QueryEnd]),
        }
    }

    /// Notes the messages that have arrived, and replaces the content of `bytes` with them.
    pub(crate) fn note_all(
        &mut self,
        client: &mut MessageReader<impl AsyncRead + Unpin>,
        bytes: &mut Vec<u8>,
    ) -> io::Result<Needs> {
        let mut needs = Needs::default();
        bytes.clear();
        while let Some(piece) = client.next_piece()? {
            self.note(piece, &mut needs);
            bytes.extend_from_slice(piece.bytes);
        }
        Ok(needs)
    }

    pub(crate) fn note(&mut self, piece: Piece<'_>, needs: &mut Needs) {
        if !piece.is_copy_data() {
            self.is_within_batch = !piece.ends_batch();
        }
        if !piece.is_first {
            return;
        }
        let mut fields = Fields::new(piece.body());
        match piece.kind {
            from_client::QUERY => {
                let text = fields.string();
                let is_whole = piece.is_last && str::from_utf8(text).is_ok();
                for statement in Statement::split(&String::from_utf8_lossy(text)) {
                    let mut execution = Execution::new(statement);
                    execution.binding = is_whole.then(Binding::default);
                    self.expect_result(execution, needs);
                }
                self.awaited.push_back(Awaited::QueryEnd);
            }
            from_client::PARSE => {
                let name = fields.string().to_vec();
                let text = fields.string();
                let statement = Statement::new(&String::from_utf8_lossy(text));
                needs.add(&statement);
                self.last_parsed = Some(Arc::clone(&statement));
                let mut prepared = Execution::new(statement);
                if piece.is_last && str::from_utf8(text).is_ok() {
                    prepared.binding = Some(Binding {
                        types: Some(fields.rest().into()),
                        values: None,
                    });
                }
                remember(&mut self.prepared, name, prepared);
            }
            from_client::BIND => self.bind(piece, needs),
            from_client::EXECUTE => {
                let portal = self.portals.get(fields.string()).cloned();
                self.expect_result(portal.unwrap_or_else(Execution::unknown), needs);
            }
            from_client::CLOSE => {
                let names = if fields.bytes(1) == b"S" {
                    &mut self.prepared
                } else {
                    &mut self.portals
                };
                names.remove(fields.string());
            }
            from_client::FUNCTION_CALL => {
                let statement = Statement::new("function call (as for a large object)");
                self.expect_result(Execution::new(statement), needs);
                self.awaited.push_back(Awaited::QueryEnd);
            }
            from_client::SYNC => {
                self.awaited
                    .push_back(Awaited::Sync(self.last_parsed.take()));
            }
            // The server ignores the `SYNC` messages that arrive during `COPY FROM`.
            from_client::COPY_DONE | from_client::COPY_FAIL => {
                while matches!(self.awaited.back(), Some(Awaited::Sync(_))) {
                    self.awaited.pop_back();
                }
            }
            _ => {}
        }
    }

    fn bind(&mut self, piece: Piece<'_>, needs: &mut Needs) {
        let mut fields = Fields::new(piece.body());
        let portal = fields.string().to_vec();
        let prepared = self.prepared.get(fields.string()).cloned();
        let mut execution = prepared.unwrap_or_else(Execution::unknown);
        execution.sent_at = now();
        match &mut execution.binding {
            Some(binding) if piece.is_last => binding.values = Some(fields.rest().into()),
            binding => *binding = None,
        }
        // The server takes its snapshot of the data at this message.
        needs.add(&execution.statement);
        if self.keeps_values {
            execution.parameters = parameters(&mut fields);
        }
        remember(&mut self.portals, portal, execution);
    }

    fn expect_result(&mut self, mut execution: Execution, needs: &mut Needs) {
        let purpose = execution.statement.purpose;
        if matches!(purpose, Purpose::Declare | Purpose::RunNamed)
            && let Some(name) = execution.statement.query_name()
        {
            if purpose == Purpose::Declare {
                remember(&mut self.declared, name, execution.clone());
            } else if let Some(declaration) = self.declared.get(&name) {
                execution.statement = if execution.statement.tags().role.is_some() {
                    declaration.statement.with_comments_of(&execution.statement)
                } else {
                    Arc::clone(&declaration.statement)
                };
                execution.parameters.clone_from(&declaration.parameters);
                execution.binding.clone_from(&declaration.binding);
            }
        }
        needs.add(&execution.statement);
        needs.executions.push(execution.clone());
        self.awaited.push_back(Awaited::Result(execution));
    }

    /// Returns the statement that a tag or an error of the server has just ended.
    pub(crate) fn finish_statement(&mut self) -> Execution {
        match self.awaited.pop_front() {
            Some(Awaited::Result(execution)) => execution,
            Some(end) => {
                // An error can also come from a statement that was only parsed.
                let execution = match &end {
                    Awaited::Sync(Some(parsed)) => Execution::new(Arc::clone(parsed)),
                    _ => Execution::unknown(),
                };
                self.awaited.push_front(end);
                execution
            }
            None => self
                .last_parsed
                .clone()
                .map_or_else(Execution::unknown, Execution::new),
        }
    }

    /// Notes that the server is ready again. It has skipped the statements that followed an error.
    pub(crate) fn finish_batch(&mut self) {
        while let Some(Awaited::Result(_)) = self.awaited.pop_front() {}
    }

    /// Returns true if the client has sent only a part of a batch, whose answers may be under way.
    pub(crate) fn is_within_batch(&self) -> bool {
        self.is_within_batch
    }

    /// Returns true if the server owes no result.
    pub(crate) fn is_idle(&self) -> bool {
        self.awaited.is_empty()
    }
}

fn remember<K: Ord, V>(names: &mut BTreeMap<K, V>, name: K, value: V) {
    if names.len() >= MAX_NAMES {
        names.clear();
    }
    names.insert(name, value);
}

/// Returns the parameters in the rest of a `BIND` message, as they might be written in SQL.
fn parameters(fields: &mut Fields<'_>) -> Vec<String> {
    let formats = usize::from(fields.u16());
    fields.bytes(2 * formats);
    let count = fields.u16().min(MAX_PARAMETERS);
    (1..=count)
        .map(|number| format!("${number} = {}", parameter_text(fields.value())))
        .collect()
}

/// The message does not give a parameter's type, so binary values are shown as their bytes.
fn parameter_text(value: Option<&[u8]>) -> String {
    let Some(value) = value else {
        return "NULL".to_owned();
    };
    match str::from_utf8(value) {
        Ok(text) if !text.contains(is_unsafe_to_show) => {
            let start: String = text.chars().take(MAX_PARAMETER_LENGTH).collect();
            format!("'{start}'")
        }
        _ => {
            let start = value.iter().take(MAX_PARAMETER_LENGTH / 2);
            let digits: Vec<String> = start.map(|byte| format!("{byte:02x}")).collect();
            format!("0x{}", digits.concat())
        }
    }
}
