//! Parses the line of a prompt into commands.
//!
//! ```text
//! write: green key=user123 level=quorum by=bob at=nyc
//! write: +2 key=likes         to a counter;  -pen key=cart, to take an element out of a set
//! read:  key=user123 level=all
//! clock: -2s
//! ```

use std::sync::Arc;

use laggard_live::{LaboratoryRequest, Snapshot};
use laggard_preset::settings::{ValueError, requests::parse_level};
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{Command, Condition, KeyOperation, OperationKind, ReplicaCondition},
    data::Value,
    units,
};
use thiserror::Error;

use super::{Effect, Prompt, PromptKind, Selection, acting::submit_from_home, request_from_key};
use crate::tui::keys::Action;

/// An error message names at most this many replicas.
const MAX_LISTED_REPLICAS: usize = 6;

/// A mistake in the line of a prompt. Most messages give an example.
#[derive(Debug, Error)]
pub(crate) enum PromptError {
    #[error(transparent)]
    Value(#[from] ValueError),
    #[error("which key? For example key=user123")]
    MissingKey,
    #[error("no key {key} yet; W writes one: VALUE key={key}")]
    ReadOfUnknownKey { key: String },
    #[error("no key {key} yet")]
    UnknownKey { key: String },
    #[error("what value? For example green, or green key=other")]
    MissingValue,
    /// The value does not suit the kind of the key, such as a word for a counter.
    #[error("{reason}")]
    UnsuitableValue { reason: String },
    #[error("a read takes key=, level=, by=, at=; not {words}")]
    ReadWithValue { words: String },
    #[error("for example: lon holds green")]
    IncompleteCondition,
    #[error("holds or lacks; not {verb}")]
    UnknownVerb { verb: String },
    #[error("{replica} keeps no copy of {key}")]
    NoCopy { replica: String, key: String },
    #[error("no client {name}; there are {}", .clients.join(", "))]
    UnknownClient { name: String, clients: Vec<String> },
    #[error("no replica {name}; there are {}", .replicas.join(", "))]
    UnknownReplica { name: String, replicas: Vec<String> },
}

impl Prompt {
    /// Returns the effects that accepting the line has.
    pub(crate) fn effects(
        &self,
        selection: &Selection,
        snapshot: &Snapshot,
    ) -> Result<Vec<Effect>, PromptError> {
        let text = self.text().trim();
        Ok(match self.kind {
            // The screen itself handles these two.
            PromptKind::Filter | PromptKind::Setting(_) => Vec::new(),
            PromptKind::Until => {
                let condition = parse_condition(text, snapshot)?;
                vec![Effect::Request(LaboratoryRequest::RunUntil(
                    condition,
                    snapshot.focus,
                ))]
            }
            PromptKind::Write => request_from_key(
                Action::WriteTyped,
                self.parse_operation(selection, snapshot)?,
            ),
            PromptKind::Read => request_from_key(
                Action::ReadTyped,
                self.parse_operation(selection, snapshot)?,
            ),
            PromptKind::Clock => request_from_key(
                Action::SkewClock,
                vec![parse_skew(text, selection.replica)?],
            ),
        })
    }

    /// Returns the key of the read or the write that has been typed, if the text is valid.
    pub(crate) fn typed_key(&self, selection: &Selection, snapshot: &Snapshot) -> Option<KeyId> {
        if !matches!(self.kind, PromptKind::Write | PromptKind::Read) {
            return None;
        }
        let commands = self.parse_operation(selection, snapshot).ok()?;
        commands.into_iter().find_map(|command| match command {
            Command::Submit(operation) => Some(operation.key),
            _ => None,
        })
    }

    /// Parses a read or a write. A write to a new key also creates that key.
    fn parse_operation(
        &self,
        selection: &Selection,
        snapshot: &Snapshot,
    ) -> Result<Vec<Command>, PromptError> {
        let is_write = self.kind == PromptKind::Write;
        let kind = if is_write {
            OperationKind::Write
        } else {
            OperationKind::Read
        };
        let Arguments { words, pairs } = Arguments::split(self.text(), self.kind);

        let mut operation = selection.operation(KeyOperation::Read, snapshot);
        let names_client = pairs.iter().any(|(name, _)| *name == "by");
        let mut commands = Vec::new();
        for (name, value) in pairs {
            match name {
                "key" => match key_named(snapshot, value) {
                    Some(key) => operation.key = key,
                    None if value.is_empty() => return Err(PromptError::MissingKey),
                    None if is_write => {
                        operation.key = KeyId::next_free(&snapshot.view.keys);
                        commands.push(Command::AddKey(Arc::from(value)));
                    }
                    None => return Err(PromptError::ReadOfUnknownKey { key: value.into() }),
                },
                "level" => {
                    operation.level = Some(parse_level(value, kind, &snapshot.view.settings)?);
                }
                "by" => operation.client = client_named(snapshot, value)?,
                _ => operation.node = Some(node_named(snapshot, value)?),
            }
        }

        if is_write {
            operation.action = parse_write(&words, operation.key, snapshot)?;
        } else if !words.is_empty() {
            return Err(PromptError::ReadWithValue { words });
        }
        if names_client {
            commands.extend(submit_from_home(operation, snapshot));
        } else {
            commands.extend(selection.submit_on_side(operation, snapshot));
        }
        Ok(commands)
    }
}

fn parse_write(value: &str, key: KeyId, snapshot: &Snapshot) -> Result<KeyOperation, PromptError> {
    if value.is_empty() {
        return Err(PromptError::MissingValue);
    }
    let kind = snapshot.view.settings.kind(key);
    KeyOperation::parse(kind, value).map_err(|error| PromptError::UnsuitableValue {
        reason: error.to_string(),
    })
}

fn parse_skew(text: &str, node: NodeId) -> Result<Command, ValueError> {
    let example = "+2s or -300ms";
    let offset = units::parse_signed_duration(text)
        .map_err(|error| ValueError::Duration { error, example })?;
    Ok(Command::Skew { node, offset })
}

/// A typed line, divided into its named arguments and the rest.
struct Arguments<'a> {
    /// The words that are not named arguments, joined by spaces.
    words: String,
    /// The name and the value of each `name=value`.
    pairs: Vec<(&'a str, &'a str)>,
}

impl<'a> Arguments<'a> {
    /// Divides `text`. Only the names that `kind` knows count as named arguments.
    fn split(text: &'a str, kind: PromptKind) -> Self {
        let mut words = Vec::new();
        let mut pairs = Vec::new();
        for word in text.split_whitespace() {
            match word.split_once('=') {
                Some((name, value)) if kind.settings().contains(&name) => pairs.push((name, value)),
                _ => words.push(word),
            }
        }
        Self {
            words: words.join(" "),
            pairs,
        }
    }
}

/// Parses a condition such as `lon holds green` or `2 lacks blue key=cart`.
fn parse_condition(text: &str, snapshot: &Snapshot) -> Result<Condition, PromptError> {
    let Arguments { words, pairs } = Arguments::split(text, PromptKind::Until);
    let mut key = snapshot.focus;
    for (_, name) in pairs {
        key = key_named(snapshot, name)
            .ok_or_else(|| PromptError::UnknownKey { key: name.into() })?;
    }

    let (name, rest) = words
        .split_once(' ')
        .ok_or(PromptError::IncompleteCondition)?;
    let node = node_named(snapshot, name)?;
    let (verb, value) = rest
        .split_once(' ')
        .ok_or(PromptError::IncompleteCondition)?;
    if !snapshot.replica(node).owns[key.index()] {
        return Err(PromptError::NoCopy {
            replica: snapshot.replica_name(node).into(),
            key: snapshot.view.keys[key.index()].to_string(),
        });
    }

    let value = Value::parse(value);
    let expected = match verb {
        "holds" => ReplicaCondition::Holds(value),
        "lacks" => ReplicaCondition::Lacks(value),
        _ => return Err(PromptError::UnknownVerb { verb: verb.into() }),
    };
    Ok(Condition::Replica {
        node,
        key,
        expected,
    })
}

fn key_named(snapshot: &Snapshot, name: &str) -> Option<KeyId> {
    snapshot
        .view
        .keys
        .iter()
        .position(|key| **key == *name)
        .map(KeyId::at)
}

fn client_named(snapshot: &Snapshot, name: &str) -> Result<ClientId, PromptError> {
    let active = || snapshot.view.active_clients();
    if let Some((id, _)) = active().find(|(_, client)| &*client.name == name) {
        return Ok(id);
    }
    let mut clients = Vec::new();
    for (id, client) in active() {
        // The screen begins a name with a capital.
        if snapshot.client_name(id) == name {
            return Ok(id);
        }
        clients.push(client.name.to_string());
    }
    Err(PromptError::UnknownClient {
        name: name.into(),
        clients,
    })
}

/// Returns the replica that has `word` as its name, or else as its number, counted from 1.
pub(crate) fn find_replica(snapshot: &Snapshot, word: &str) -> Option<NodeId> {
    if let Some(node) = snapshot.view.names.node_named(word) {
        return Some(node);
    }
    let number: usize = word.parse().ok()?;
    snapshot.node_ids().nth(number.checked_sub(1)?)
}

fn node_named(snapshot: &Snapshot, name: &str) -> Result<NodeId, PromptError> {
    if let Some(node) = find_replica(snapshot, name) {
        return Ok(node);
    }
    let listed = snapshot.view.replicas.iter().take(MAX_LISTED_REPLICAS);
    let mut replicas: Vec<String> = listed.map(|replica| replica.name.to_string()).collect();
    if snapshot.view.replicas.len() > MAX_LISTED_REPLICAS {
        replicas.push("…".into());
    }
    Err(PromptError::UnknownReplica {
        name: name.into(),
        replicas,
    })
}
