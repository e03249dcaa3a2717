//! Converts a partition back to the step `partition` or `isolate`.

use laggard_sim::{
    ClientId, NodeId,
    net::{ClientCut, ClientMessage, PartitionShape},
};

use super::ScriptEncoder;
use crate::file::{PartitionConfig, PartitionStep, StepConfig};

impl ScriptEncoder<'_> {
    /// Returns the shortest step for a partition, or `None` for an unknown client.
    pub(super) fn partition_step(
        &self,
        name: Option<&str>,
        shape: PartitionShape,
    ) -> Option<StepConfig> {
        let mut step = StepConfig::default();
        let mut config = self.sides(shape)?;
        config.name = name.map(Into::into);
        if config.name.is_some() && config.name == config.around {
            step.isolate = config.name;
        } else if name.is_none()
            && let Some(groups) = config.groups.take()
        {
            step.partition = Some(PartitionStep::Groups(groups));
        } else {
            step.partition = Some(PartitionStep::Described(config));
        }
        Some(step)
    }

    fn sides(&self, shape: PartitionShape) -> Option<PartitionConfig> {
        let mut config = PartitionConfig::default();
        match shape {
            PartitionShape::Groups(groups) => config.groups = Some(self.groups(&groups, &[])?),
            PartitionShape::GroupsWithClients { groups, clients } => {
                config.groups = Some(self.groups(&groups, &clients)?);
            }
            PartitionShape::Isolate(node) => config.around = Some(self.node(node)),
            PartitionShape::Link(a, b) => config.between = Some([self.node(a), self.node(b)]),
            PartitionShape::OneWay { from, to } => {
                config.from = Some(self.node(from));
                config.to = Some(self.node(to));
            }
            PartitionShape::Clients(ClientCut::Isolate(clients)) => match clients[..] {
                [client] => config.around = Some(self.client(client)?),
                _ => config.groups = Some(self.groups(&[Vec::new()], &[clients])?),
            },
            PartitionShape::Clients(ClientCut::Link { client, node, only }) => {
                let client = self.client(client)?;
                let node = self.node(node);
                match only {
                    None => config.between = Some([client, node]),
                    Some(ClientMessage::Request) => {
                        [config.from, config.to] = [client, node].map(Some);
                    }
                    Some(ClientMessage::Answer) => {
                        [config.from, config.to] = [node, client].map(Some);
                    }
                }
            }
        }
        Some(config)
    }

    fn groups(
        &self,
        replicas: &[Vec<NodeId>],
        clients: &[Vec<ClientId>],
    ) -> Option<Vec<Vec<String>>> {
        let mut groups: Vec<Vec<String>> = replicas
            .iter()
            .map(|group| group.iter().map(|node| self.node(*node)).collect())
            .collect();
        for (names, clients) in groups.iter_mut().zip(clients) {
            for client in clients {
                names.push(self.client(*client)?);
            }
        }
        Some(groups)
    }
}
