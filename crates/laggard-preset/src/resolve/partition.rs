//! Resolves the steps `partition` and `isolate`, which name replicas, zones and clients.

use std::collections::BTreeMap;

use laggard_sim::{
    ClientId, NodeId,
    action::Command,
    net::{ClientCut, ClientMessage, PartitionShape},
};

use super::{PresetResolver, network::LinkEnd};
use crate::{
    document::{DocumentPath, PathRef},
    file::{PartitionConfig, PartitionStep},
    problem::quoted,
};

/// A replica or a client that a partition names.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Endpoint {
    Replica(NodeId),
    Client(ClientId),
}

/// The groups of a partition so far.
#[derive(Default)]
struct Groups {
    replicas: Vec<Vec<NodeId>>,
    clients: Vec<Vec<ClientId>>,
    /// Where each member was named.
    paths: BTreeMap<Endpoint, DocumentPath>,
    has_unknown_name: bool,
}

impl Groups {
    /// Returns the number of sides that have replicas, in a cluster of `count` replicas.
    fn replica_sides(&self, count: usize) -> usize {
        let named_sides = self.replicas.iter().filter(|side| !side.is_empty());
        let named: usize = self.replicas.iter().map(Vec::len).sum();
        // The replicas that no group names form one more side.
        named_sides.count() + usize::from(named < count)
    }

    /// Returns the clients whose group has no replica.
    fn isolated_clients(&self) -> Vec<ClientId> {
        let groups = self.replicas.iter().zip(&self.clients);
        groups
            .filter(|(replicas, _)| replicas.is_empty())
            .flat_map(|(_, clients)| clients.iter().copied())
            .collect()
    }
}

impl PresetResolver<'_> {
    pub(super) fn partition(&mut self, step: &PartitionStep, at: PathRef) -> Command {
        let partition = match step {
            PartitionStep::Groups(groups) => return Command::partition(self.groups(groups, at)),
            PartitionStep::Described(partition) => partition,
        };
        if let Some(name) = &partition.name {
            let named_at = at.key("name");
            self.check_name("partition", name, &named_at);
            if name == "all" {
                let help = "`heal: all` means every partition: use another name";
                self.add_error(&named_at, "a partition cannot be called `all`", help);
            }
        }
        let shape = if let Some(groups) = &partition.groups {
            self.groups(groups, &at.key("groups"))
        } else if let Some(name) = &partition.around {
            self.isolation(name, &at.key("around"))
        } else {
            self.link_partition(partition, at)
        };
        Command::Partition {
            name: partition.name.as_deref().map(Into::into),
            shape,
        }
    }

    pub(super) fn isolation(&mut self, name: &str, at: PathRef) -> PartitionShape {
        match self.endpoint(name, at) {
            Endpoint::Replica(node) => PartitionShape::Isolate(node),
            Endpoint::Client(client) => PartitionShape::Clients(ClientCut::Isolate(vec![client])),
        }
    }

    fn is_client(&self, name: &str) -> bool {
        self.replicas.find(name).is_none() && self.clients.find(name).is_some()
    }

    fn endpoint(&mut self, name: &str, at: PathRef) -> Endpoint {
        if self.is_client(name) {
            Endpoint::Client(self.present_client(name, at))
        } else {
            Endpoint::Replica(self.node(name, at))
        }
    }

    fn groups(&mut self, names: &[Vec<String>], at: PathRef) -> PartitionShape {
        let mut groups = Groups::default();
        for (index, group) in names.iter().enumerate() {
            self.add_group(group, &mut groups, &at.index(index));
        }

        if groups.replica_sides(self.replicas.list().len()) < 2 {
            let isolated = groups.isolated_clients();
            if isolated.is_empty() && !groups.has_unknown_name {
                let help = "name two groups, or one that leaves some replicas out";
                self.add_error(at, "this partition separates nobody", help);
            }
            PartitionShape::Clients(ClientCut::Isolate(isolated))
        } else if groups.clients.iter().all(Vec::is_empty) {
            PartitionShape::Groups(groups.replicas)
        } else {
            PartitionShape::GroupsWithClients {
                groups: groups.replicas,
                clients: groups.clients,
            }
        }
    }

    fn add_group(&mut self, names: &[String], groups: &mut Groups, at: PathRef) {
        if names.is_empty() {
            let help = "name its replicas, zones or clients, or remove it";
            self.add_error(at, "this group is empty", help);
        }
        let mut replicas = Vec::new();
        let mut clients = Vec::new();
        for (index, name) in names.iter().enumerate() {
            for member in self.new_members(name, groups, &at.index(index)) {
                match member {
                    Endpoint::Replica(node) => replicas.push(node),
                    Endpoint::Client(client) => clients.push(client),
                }
            }
        }
        groups.replicas.push(replicas);
        groups.clients.push(clients);
    }

    /// Returns what `name` stands for. Reports an error and returns nothing if the name is unknown,
    /// or if one of its members is in a group already.
    fn new_members(&mut self, name: &str, groups: &mut Groups, at: PathRef) -> Vec<Endpoint> {
        let members = if self.is_client(name) {
            vec![Endpoint::Client(self.present_client(name, at))]
        } else if let Some(nodes) = self.nodes_named(name, at) {
            nodes.into_iter().map(Endpoint::Replica).collect()
        } else {
            groups.has_unknown_name = true;
            return Vec::new();
        };

        for member in &members {
            let Some(first) = groups.paths.get(member) else {
                continue;
            };
            let (noun, name) = match member {
                Endpoint::Replica(node) => ("replica", &*self.replicas.list()[node.index()]),
                Endpoint::Client(_) => ("client", name),
            };
            let message = format!("{} is already in a group", quoted(name));
            let help = format!("a {noun} can only be on one side of a partition");
            self.add_related_error(at, message, &help, first, "here");
            return Vec::new();
        }
        let paths = members.iter().map(|member| (*member, at.path()));
        groups.paths.extend(paths);
        members
    }

    fn link_partition(&mut self, partition: &PartitionConfig, at: PathRef) -> PartitionShape {
        let between_at = at.key("between");
        let [from_end, to_end] = match &partition.between {
            Some(names) => LinkEnd::pair(names, &between_at),
            None => LinkEnd::directed(partition.from.as_deref(), partition.to.as_deref(), at),
        };
        let from = self.endpoint(from_end.name, &from_end.at);
        let to = self.endpoint(to_end.name, &to_end.at);
        let is_one_way = partition.between.is_none();

        let (client, node, message) = match (from, to) {
            (Endpoint::Replica(from), Endpoint::Replica(to)) => {
                if from_end.name == to_end.name {
                    self.reject_self_link(from_end.name, &to_end.at);
                }
                return if is_one_way {
                    PartitionShape::OneWay { from, to }
                } else {
                    PartitionShape::Link(from, to)
                };
            }
            (Endpoint::Client(client), Endpoint::Replica(node)) => {
                (client, node, ClientMessage::Request)
            }
            (Endpoint::Replica(node), Endpoint::Client(client)) => {
                (client, node, ClientMessage::Answer)
            }
            (Endpoint::Client(_), Endpoint::Client(_)) => {
                let help = "name a replica at one end of the link";
                self.add_error(
                    &to_end.at,
                    "clients do not send messages to each other",
                    help,
                );
                return PartitionShape::Clients(ClientCut::Isolate(Vec::new()));
            }
        };
        PartitionShape::Clients(ClientCut::Link {
            client,
            node,
            only: is_one_way.then_some(message),
        })
    }
}
