//! The commands that a typed line means.
//!
//! ```text
//! write: green key=user123 level=quorum by=bob at=nyc
//! write: +2 key=likes         to a counter;  -pen key=cart, to take an element out of a set
//! read:  key=user123 level=all
//! clock: -2s
//! links: loss=5% duplicate=1% order=fifo link=ams-nyc
//! ```

use std::sync::Arc;

use laggard_lab::{LaboratoryRequest, Snapshot};
use laggard_sim::{
    ClientId, KeyId, NodeId,
    action::{Command, Condition, KeyOperation, OperationKind, ReplicaCondition},
    data::Value,
    net::{DeliveryOrder, LatencyDistribution, LinkChange, LinkSelector},
    units,
};

use super::{Effect, Prompt, PromptKind, Selection, request_from_key};
use crate::tui::{
    registry::Action,
    settings::{parse_duration, parse_level, parse_probability},
};

impl Prompt {
    /// # Errors
    ///
    /// A sentence about the mistake, with an example.
    pub(crate) fn effects(
        &self,
        selection: &Selection,
        snapshot: &Snapshot,
    ) -> Result<Vec<Effect>, String> {
        let request = |request| Ok(vec![Effect::Request(request)]);
        let condition = || parse_condition(self.text(), snapshot);
        let (action, commands) = match self.kind {
            // The screen itself acts on these.
            PromptKind::Filter | PromptKind::Replicas => return Ok(Vec::new()),
            PromptKind::Until => {
                return request(LaboratoryRequest::RunUntil(condition()?, snapshot.focus));
            }
            PromptKind::Write => (
                Action::WriteTyped,
                self.parse_operation(selection, snapshot)?,
            ),
            PromptKind::Read => (
                Action::ReadTyped,
                self.parse_operation(selection, snapshot)?,
            ),
            PromptKind::Clock => {
                let offset = units::parse_signed_duration(self.text().trim())
                    .map_err(|error| format!("{error}; for example +2s or -300ms"))?;
                (
                    Action::SkewClock,
                    vec![Command::Skew {
                        node: selection.replica,
                        offset,
                    }],
                )
            }
            PromptKind::Links => (
                Action::LinkFaults,
                parse_link_changes(self.text(), snapshot)?,
            ),
            PromptKind::Setting(setting) => {
                let parser = setting
                    .parser()
                    .ok_or("the arrow keys change that setting")?;
                (
                    Action::Settings,
                    vec![(parser.parse)(self.text().trim(), snapshot)?],
                )
            }
        };
        Ok(request_from_key(action, commands))
    }

    fn parse_operation(
        &self,
        selection: &Selection,
        snapshot: &Snapshot,
    ) -> Result<Vec<Command>, String> {
        let is_write = self.kind == PromptKind::Write;
        let (rest, pairs) = split_arguments(self.text(), self.kind);
        let mut operation = selection.operation(KeyOperation::Read, snapshot);
        let mut commands = Vec::new();
        for (name, value) in pairs {
            match name {
                "key" => match key_named(snapshot, value) {
                    Some(key) => operation.key = key,
                    None if is_write && !value.is_empty() => {
                        operation.key = KeyId::next_free(&snapshot.view.keys);
                        commands.push(Command::AddKey(Arc::from(value)));
                    }
                    None if value.is_empty() => {
                        return Err("which key? For example key=user123".into());
                    }
                    None => {
                        return Err(format!(
                            "no key {value} yet; W writes one: VALUE key={value}"
                        ));
                    }
                },
                "level" => {
                    let kind = if is_write {
                        OperationKind::Write
                    } else {
                        OperationKind::Read
                    };
                    operation.level = Some(parse_level(value, kind, snapshot)?);
                }
                "by" => operation.client = client_named(snapshot, value)?,
                _ => operation.node = Some(node_named(snapshot, value)?),
            }
        }
        match (is_write, &*rest) {
            (true, "") => return Err("what value? For example green, or green key=other".into()),
            (true, value) => {
                operation.action =
                    KeyOperation::parse(snapshot.view.settings.kind(operation.key), value)?;
            }
            (false, "") => {}
            (false, rest) => {
                return Err(format!("a read takes key=, level=, by=, at=; not {rest}"));
            }
        }
        commands.push(Command::Submit(operation));
        Ok(commands)
    }
}

/// Splits off the `name=value` pairs that a kind of line takes.
fn split_arguments(text: &str, kind: PromptKind) -> (String, Vec<(&str, &str)>) {
    let mut rest = Vec::new();
    let mut pairs = Vec::new();
    for word in text.split_whitespace() {
        match word.split_once('=') {
            Some(pair) if kind.settings().contains(&pair.0) => pairs.push(pair),
            _ => rest.push(word),
        }
    }
    (rest.join(" "), pairs)
}

/// `lon holds green`, `2 lacks blue key=cart`.
fn parse_condition(text: &str, snapshot: &Snapshot) -> Result<Condition, String> {
    const EXAMPLE: &str = "for example: lon holds green";
    let (rest, pairs) = split_arguments(text, PromptKind::Until);
    let mut key = snapshot.focus;
    for (_, name) in pairs {
        key = key_named(snapshot, name).ok_or_else(|| format!("no key {name} yet"))?;
    }
    let (name, rest) = rest.split_once(' ').ok_or(EXAMPLE)?;
    let node = node_named(snapshot, name)?;
    let (verb, value) = rest.split_once(' ').ok_or(EXAMPLE)?;
    if !snapshot.replica(node).owns[key.index()] {
        let key = &snapshot.view.keys[key.index()];
        return Err(format!(
            "{} keeps no copy of {key}",
            snapshot.replica_name(node)
        ));
    }
    let value = Value::parse(value);
    let expected = match verb {
        "holds" => ReplicaCondition::Holds(value),
        "lacks" => ReplicaCondition::Lacks(value),
        _ => return Err(format!("holds or lacks; not {verb}")),
    };
    Ok(Condition::Replica {
        node,
        key,
        expected,
    })
}

fn parse_link_changes(text: &str, snapshot: &Snapshot) -> Result<Vec<Command>, String> {
    let (rest, pairs) = split_arguments(text, PromptKind::Links);
    if !rest.is_empty() || pairs.is_empty() {
        return Err(format!(
            "{}: for example loss=5%",
            PromptKind::Links.usage()
        ));
    }
    let mut scope = LinkSelector::All;
    let mut changes = Vec::new();
    for (name, value) in pairs {
        changes.push(match (name, value) {
            ("link", _) => {
                let (from, to) = value
                    .split_once('-')
                    .ok_or("a link is two replicas: link=ams-nyc")?;
                scope =
                    LinkSelector::Between(node_named(snapshot, from)?, node_named(snapshot, to)?);
                continue;
            }
            ("latency", _) => LinkChange::Delay(LatencyDistribution::Fixed(parse_duration(
                value,
                "latency=80ms",
            )?)),
            ("order", "fifo") => LinkChange::Order(DeliveryOrder::Fifo),
            ("order", "any") => LinkChange::Order(DeliveryOrder::Unordered),
            ("order", _) => return Err("order is fifo or any".into()),
            ("loss", _) => LinkChange::Loss(parse_probability(value)?),
            _ => LinkChange::Duplicate(parse_probability(value)?),
        });
    }
    if changes.is_empty() {
        return Err("which setting? For example loss=5%".into());
    }
    Ok(changes
        .into_iter()
        .map(|change| Command::SetLink { scope, change })
        .collect())
}

fn key_named(snapshot: &Snapshot, name: &str) -> Option<KeyId> {
    snapshot
        .view
        .keys
        .iter()
        .position(|key| **key == *name)
        .map(KeyId::at)
}

fn client_named(snapshot: &Snapshot, name: &str) -> Result<ClientId, String> {
    let clients = || snapshot.view.active_clients();
    clients()
        .find(|(_, client)| &*client.name == name)
        .map(|(id, _)| id)
        .ok_or_else(|| {
            let names: Vec<&str> = clients().map(|(_, client)| &*client.name).collect();
            format!("no client {name}; there are {}", names.join(", "))
        })
}

/// A replica by its name or its number.
pub(crate) fn find_replica(snapshot: &Snapshot, word: &str) -> Option<NodeId> {
    let number = word
        .parse()
        .ok()
        .filter(|number| (1..=snapshot.view.replicas.len()).contains(number));
    snapshot
        .scenario
        .node_named(word)
        .or_else(|| Some(NodeId::at(number? - 1)))
}

fn node_named(snapshot: &Snapshot, name: &str) -> Result<NodeId, String> {
    let replicas = &snapshot.view.replicas;
    find_replica(snapshot, name).ok_or_else(|| {
        let known: Vec<&str> = replicas
            .iter()
            .take(6)
            .map(|replica| &*replica.name)
            .collect();
        let more = if replicas.len() > known.len() {
            ", …"
        } else {
            ""
        };
        format!("no replica {name}; there are {}{more}", known.join(", "))
    })
}
