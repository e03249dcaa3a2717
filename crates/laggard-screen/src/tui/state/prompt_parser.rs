//! Parses the line of a prompt into commands.
//!
//! ```text
//! write: green key=user123 level=quorum by=bob at=nyc
//! write: +2 key=likes         to a counter;  -pen key=cart, to take an element out of a set
//! write: green if=blue        only if the key still holds blue;  also if=last and if=absent
//! read:  key=user123 level=all
//! clock: -2s
//! ```

use std::sync::Arc;

use laggard_preset::settings::{ValueError, requests::parse_level};
use laggard_sim::{
    ClientId, KeyId, NodeId, WriteId,
    action::{
        CausalContext, Command, Condition, KeyOperation, OperationKind, ReplicaCondition,
        WritePrecondition,
    },
    data::Value,
    protocol::ReplicaRole,
    units,
};
use laggard_view::{Snapshot, sentences::Refusal};
use thiserror::Error;

use super::{
    Prompt, PromptKind, Selection,
    acting::submit_from_home,
    command_plan::{next_removal, next_write},
};
use crate::tui::{
    keys::Action,
    vocabulary::{group, stem},
};

/// An error message names at most this many replicas.
const MAX_LISTED_REPLICAS: usize = 6;

/// A mistake in the line of a prompt. Most messages give an example.
#[derive(Debug, Error)]
pub(crate) enum PromptError {
    #[error(transparent)]
    Value(#[from] ValueError),
    #[error("no field {name}=; the fields are {}=", .fields.join("=, "))]
    UnknownField {
        name: String,
        fields: &'static [&'static str],
    },
    #[error("{name}= is given twice; leave one out")]
    RepeatedField { name: String },
    #[error("if= needs a leader to check it; :primary begins a run that has one")]
    NoConditionalWrites,
    #[error("an update of a counter or a set takes no condition; leave out if=")]
    ConditionalUpdate,
    #[error(
        "if={value}: no such value of this key is known; use one that it has held, last or absent"
    )]
    UnknownOldValue { value: String },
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
    #[error("a read or a delete takes key=, level=, by=, at=; not {words}")]
    ReadWithValue { words: String },
    #[error("{0}")]
    Removal(Refusal),
    #[error("for example: lon holds green")]
    IncompleteCondition,
    #[error("holds or lacks; not {verb}")]
    UnknownVerb { verb: String },
    #[error("{replica} keeps no copy of {key}")]
    NoCopy { replica: String, key: String },
    #[error("no client {name}; there are {}, and i offers a new one", .clients.join(", "))]
    UnknownClient { name: String, clients: Vec<String> },
    #[error("no replica {name}; there are {}", .replicas.join(", "))]
    UnknownReplica { name: String, replicas: Vec<String> },
}

impl Prompt {
    /// Returns the commands that accepting the line gives, and the action that they come from.
    pub(crate) fn commands(
        &self,
        selection: &Selection,
        snapshot: &Snapshot,
    ) -> Result<(Action, Vec<Command>), PromptError> {
        let action = match self.kind {
            PromptKind::Write => Action::WriteTyped,
            PromptKind::Read => Action::ReadTyped,
            _ => {
                return Ok((
                    Action::SkewClock,
                    vec![parse_skew(self.text().trim(), selection.replica)?],
                ));
            }
        };
        let arguments = Arguments::split(self.text(), self.kind.settings())?;
        Ok((action, arguments.commands(action, selection, snapshot)?))
    }
}

impl Arguments<'_> {
    /// Returns the commands of a read, a write or a delete. A write to a new key also creates that
    /// key, and [`Action::Write`] needs no value.
    pub(crate) fn commands(
        &self,
        action: Action,
        selection: &Selection,
        snapshot: &Snapshot,
    ) -> Result<Vec<Command>, PromptError> {
        let is_write = matches!(action, Action::Write | Action::WriteTyped);
        let kind = if is_write || action == Action::Delete {
            OperationKind::Write
        } else {
            OperationKind::Read
        };
        let Self { words, pairs } = self;

        let mut operation = selection.operation(KeyOperation::Read, snapshot);
        let names_client = pairs.iter().any(|(name, _)| *name == "by");
        let mut commands = Vec::new();
        let mut precondition = None;
        for &(name, value) in pairs {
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
                "if" => precondition = Some(value),
                _ => operation.node = Some(node_named(snapshot, value)?),
            }
        }

        let on_key = || snapshot.with_focus(operation.key);
        operation.action = match action {
            Action::Write if words.is_empty() && precondition.is_none() && commands.is_empty() => {
                next_write(&on_key())
            }
            _ if is_write => parse_write(words, precondition, operation.key, snapshot)?,
            _ if !words.is_empty() => {
                return Err(PromptError::ReadWithValue {
                    words: words.clone(),
                });
            }
            Action::Delete => next_removal(&on_key(), operation.node.unwrap_or(selection.replica))
                .map_err(PromptError::Removal)?,
            _ => KeyOperation::Read,
        };
        if names_client {
            commands.extend(submit_from_home(operation, snapshot));
        } else {
            commands.extend(selection.submit_on_side(operation, snapshot));
        }
        Ok(commands)
    }
}

fn parse_write(
    value: &str,
    precondition: Option<&str>,
    key: KeyId,
    snapshot: &Snapshot,
) -> Result<KeyOperation, PromptError> {
    if value.is_empty() {
        return Err(PromptError::MissingValue);
    }
    let kind = snapshot.view.settings.kind(key);
    let mut write =
        KeyOperation::parse(kind, value).map_err(|error| PromptError::UnsuitableValue {
            reason: error.to_string(),
        })?;
    if let Some(text) = precondition {
        let KeyOperation::Write { context, .. } = &mut write else {
            return Err(PromptError::ConditionalUpdate);
        };
        *context = CausalContext::Conditional(parse_precondition(text, key, snapshot)?);
    }
    Ok(write)
}

/// Parses the text after `if=`.
fn parse_precondition(
    text: &str,
    key: KeyId,
    snapshot: &Snapshot,
) -> Result<WritePrecondition, PromptError> {
    if !snapshot.view.settings.has_conditional_writes(key) {
        return Err(PromptError::NoConditionalWrites);
    }
    match text {
        "absent" => Ok(WritePrecondition::Absent),
        "last" => Ok(WritePrecondition::LastRead),
        _ => version_with(&Value::parse(text), key, snapshot)
            .map(WritePrecondition::Version)
            .ok_or_else(|| PromptError::UnknownOldValue { value: text.into() }),
    }
}

/// Returns the version that `value` stands for, because the stores compare versions. It is the one
/// that a leader holds, or else the newest with that value.
fn version_with(value: &Value, key: KeyId, snapshot: &Snapshot) -> Option<WriteId> {
    let mut versions = Vec::new();
    for replica in &snapshot.view.replicas {
        let is_at_leader = replica.role.is_some_and(ReplicaRole::is_leader);
        let held = replica.held.get(key.index())?.versions();
        versions.extend(held.iter().map(|version| (is_at_leader, &**version)));
    }
    let operations = snapshot.operations.operations.iter();
    let written = operations.filter_map(|operation| Some(&*operation.accepted.as_ref()?.version));
    let earlier = written.chain(snapshot.run().ledger().initial_version(key));
    versions.extend(earlier.map(|version| (false, version)));
    versions
        .into_iter()
        .filter(|(_, version)| version.key == key && version.value == *value)
        .max_by_key(|(is_at_leader, version)| (*is_at_leader, version.id))
        .map(|(_, version)| version.id)
}

pub(crate) fn parse_skew(text: &str, node: NodeId) -> Result<Command, ValueError> {
    let example = "+2s or -300ms";
    let offset = units::parse_signed_duration(text)
        .map_err(|error| ValueError::Duration { error, example })?;
    Ok(Command::Skew { node, offset })
}

/// A typed line, divided into its named arguments and the rest.
pub(crate) struct Arguments<'a> {
    /// The words that are not named arguments, joined by spaces.
    pub(crate) words: String,
    /// The name and the value of each `name=value`.
    pub(crate) pairs: Vec<(&'a str, &'a str)>,
}

impl<'a> Arguments<'a> {
    /// Divides `text`, and refuses a field other than `fields`. The text after `value=` counts
    /// as a word, so that a value can itself look like a field.
    pub(crate) fn split(
        text: &'a str,
        fields: &'static [&'static str],
    ) -> Result<Self, PromptError> {
        let mut words = Vec::new();
        let mut pairs = Vec::new();
        for word in text.split_whitespace() {
            match word.split_once('=').filter(|(name, _)| is_field_name(name)) {
                None => words.push(word),
                Some((name, _)) if !fields.contains(&name) => {
                    let name = name.into();
                    return Err(PromptError::UnknownField { name, fields });
                }
                Some(("value", value)) => words.push(value),
                Some((name, _)) if pairs.iter().any(|(earlier, _)| *earlier == name) => {
                    return Err(PromptError::RepeatedField { name: name.into() });
                }
                Some(pair) => pairs.push(pair),
            }
        }
        Ok(Self {
            words: words.join(" "),
            pairs,
        })
    }
}

/// Returns true if the text before an `=` is a name, and not the beginning of a URL or of JSON.
fn is_field_name(text: &str) -> bool {
    text.starts_with(char::is_alphabetic)
        && text
            .chars()
            .all(|c| c.is_alphanumeric() || "_-".contains(c))
}

/// Parses a condition such as `lon holds green` or `2 lacks blue key=cart`.
pub(crate) fn parse_condition(text: &str, snapshot: &Snapshot) -> Result<Condition, PromptError> {
    let Arguments { words, pairs } = Arguments::split(text, &["key", "value"])?;
    let mut key = snapshot.focus.key;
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
    if !snapshot.view.replica(node).owns[key.index()] {
        return Err(PromptError::NoCopy {
            replica: snapshot.view.replica_name(node).into(),
            key: snapshot.view.keys[key.index()].to_string(),
        });
    }

    let value = Value::parse(value);
    let expected = match stem(verb) {
        verb if group("holds").contains(&verb) => ReplicaCondition::Holds(value),
        verb if group("lacks").contains(&verb) => ReplicaCondition::Lacks(value),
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
