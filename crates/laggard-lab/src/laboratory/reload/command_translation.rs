//! Translates the commands of the old run for a changed preset. Commands refer to replicas, clients
//! and keys by index, and an edit can change the indexes, so they are looked up by name.

use std::sync::Arc;

use laggard_run::{LoggedCommand, Timeline};
use laggard_sim::{
    ClientId, KeyId, NodeId, PartitionId, Simulation,
    action::{
        CausalContext, Command, HealTarget, KeyOperation, MemberChange, SettingChange,
        WritePrecondition,
    },
    cache::CacheCommand,
    net::{LinkSelector, PartitionShape},
    scenario::ReplicaSpec,
};

use crate::sentences::SkipReason;

/// The names in the old run, in the order of their ids.
#[derive(Debug, Default)]
pub(crate) struct CommandTranslator {
    replicas: Vec<ReplicaSpec>,
    /// The number of `replicas` with which the old run started.
    founders: usize,
    clients: Vec<Arc<str>>,
    keys: Vec<Arc<str>>,
    partitions: Vec<(Option<Arc<str>>, PartitionShape)>,
}

impl CommandTranslator {
    pub(crate) fn of(old: &Timeline) -> Self {
        let scenario = old.simulation().scenario();
        let mut clients: Vec<_> = scenario
            .clients
            .iter()
            .map(|client| Arc::clone(&client.name))
            .collect();
        let mut keys = scenario.keys.clone();
        let mut partitions = Vec::new();
        let mut replicas = scenario.replicas.clone();
        for logged in old.log() {
            match &logged.command {
                Command::Join(client) => clients.push(Arc::clone(&client.name)),
                Command::Members(MemberChange::Add(replica)) => replicas.push(replica.spec()),
                Command::AddKey(key) => keys.push(Arc::clone(key)),
                Command::Partition { name, shape } => {
                    partitions.push((name.clone(), shape.clone()));
                }
                _ => {}
            }
        }
        Self {
            replicas,
            founders: scenario.replicas.len(),
            clients,
            keys,
            partitions,
        }
    }

    /// Returns the equivalent command for the current state of `new`.
    pub(crate) fn translate(
        &self,
        logged: &LoggedCommand,
        new: &Simulation,
    ) -> Result<Command, SkipReason> {
        let mut command = logged.command.clone();
        let is_same_run = || {
            new.position() == logged.at && new.scenario().replicas == self.replicas[..self.founders]
        };
        if names_an_event(&command) && !is_same_run() {
            return Err(SkipReason::OtherRun);
        }
        self.translate_nodes(nodes_of(&mut command), new)?;
        match &mut command {
            Command::Submit(operation) => {
                operation.client = self.client(operation.client, new)?;
                operation.key = self.key(operation.key, new)?;
            }
            Command::Leave(client) | Command::SetClient { client, .. } => {
                *client = self.client(*client, new)?;
            }
            Command::Cache(CacheCommand::Evict(key)) => *key = self.key(*key, new)?,
            Command::Cache(CacheCommand::Fault(fault)) => {
                if let Some(client) = &mut fault.client {
                    *client = self.client(*client, new)?;
                }
                if let Some(key) = &mut fault.key {
                    *key = self.key(*key, new)?;
                }
            }
            Command::Heal(HealTarget::One(id)) => {
                *id = self
                    .partition(*id, new)
                    .ok_or(SkipReason::NoSuchPartition)?;
            }
            _ => {}
        }
        Ok(command)
    }

    fn translate_nodes(&self, nodes: Vec<&mut NodeId>, new: &Simulation) -> Result<(), SkipReason> {
        for node in nodes {
            let name = &self.replicas[node.index()].name;
            *node = new
                .names()
                .node_named(name)
                .ok_or_else(|| unknown("replica", name))?;
        }
        Ok(())
    }

    fn client(&self, client: ClientId, new: &Simulation) -> Result<ClientId, SkipReason> {
        let name = &self.clients[client.index()];
        new.client_named(name)
            .ok_or_else(|| unknown("client", name))
    }

    fn key(&self, key: KeyId, new: &Simulation) -> Result<KeyId, SkipReason> {
        let name = &self.keys[key.index()];
        new.keys()
            .iter()
            .position(|key| key == name)
            .map(KeyId::at)
            .ok_or_else(|| unknown("key", name))
    }

    /// Returns the active partition of `new` with the same name and shape.
    fn partition(&self, id: PartitionId, new: &Simulation) -> Option<PartitionId> {
        let (name, mut shape) = self.partitions.get(id.0 as usize)?.clone();
        self.translate_nodes(nodes_of_shape(&mut shape), new).ok()?;
        let same = || {
            new.partitions()
                .active()
                .iter()
                .filter(|active| active.name == name && active.shape == shape)
        };
        same()
            .find(|active| active.id == id)
            .or_else(|| same().next())
            .map(|active| active.id)
    }
}

fn unknown(kind: &'static str, name: &str) -> SkipReason {
    SkipReason::UnknownName(kind, name.to_owned())
}

/// Returns true if the command refers to a message or a version, which have no names to look up.
fn names_an_event(command: &Command) -> bool {
    use CausalContext::{Conditional, Vector};
    let Command::Submit(operation) = command else {
        return matches!(command, Command::Message { .. });
    };
    let KeyOperation::Write { context, .. } = &operation.action else {
        return false;
    };
    matches!(
        context,
        Vector(_) | Conditional(WritePrecondition::Version(_))
    )
}

fn nodes_of(command: &mut Command) -> Vec<&mut NodeId> {
    match command {
        Command::Submit(operation) => operation.node.iter_mut().collect(),
        Command::Partition { shape, .. } => nodes_of_shape(shape),
        Command::Fault(_, node) | Command::Skew { node, .. } | Command::Promote(node, _) => {
            vec![node]
        }
        Command::SetLink { scope, .. } => match scope {
            LinkSelector::All => Vec::new(),
            LinkSelector::Between(from, to) | LinkSelector::OneWay { from, to } => vec![from, to],
        },
        Command::Repair(node) | Command::Set(SettingChange::Apply { standby: node, .. }) => {
            node.iter_mut().collect()
        }
        Command::Set(SettingChange::StandbyNames(names)) => {
            names.standbys.iter_mut().flatten().collect()
        }
        Command::Set(SettingChange::Cache(Some(change))) => change.nodes_mut(),
        Command::Join(client) => vec![&mut client.node],
        Command::Members(change) => match change {
            MemberChange::Add(replica) => Arc::make_mut(replica).before.iter_mut().collect(),
            MemberChange::Rejoin(node)
            | MemberChange::Remove { node, .. }
            | MemberChange::Replace(node) => vec![node],
            MemberChange::Cleanup(node) => node.iter_mut().collect(),
        },
        Command::SetClient { change, .. } => change.node.iter_mut().collect(),
        Command::Admin(node, order) => order.primary.iter_mut().chain([node]).collect(),
        Command::AddKey(_)
        | Command::Heal(_)
        | Command::Set(_)
        | Command::Leave(_)
        | Command::Workload(_)
        | Command::Cache(_)
        | Command::Message { .. } => Vec::new(),
    }
}

fn nodes_of_shape(shape: &mut PartitionShape) -> Vec<&mut NodeId> {
    match shape {
        PartitionShape::Groups(groups) => groups.iter_mut().flatten().collect(),
        PartitionShape::Isolate(node) => vec![node],
        PartitionShape::Link(from, to) | PartitionShape::OneWay { from, to } => vec![from, to],
    }
}
