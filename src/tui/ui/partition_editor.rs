//! The list in which one puts the two sides of a partition together, or heals one partition of several.

use laggard_lab::{
    Snapshot,
    sentences::{Refusal, partition_name, partition_side},
};
use laggard_sim::{
    NodeId,
    action::{Command, HealTarget},
    net::PartitionShape,
};

use super::{CommandPlan, ListChoice, ListEntry};
use crate::tui::registry::Action;

/// A partition of links is a command for each link: above this number it is not offered.
const MAX_ONE_WAY_LINKS: usize = 16;

#[derive(Debug, Default)]
pub(crate) struct PartitionEditor {
    /// In the order in which the replicas were chosen.
    first_side: Vec<NodeId>,
}

impl PartitionEditor {
    pub(crate) fn new(isolated: NodeId) -> Self {
        Self {
            first_side: vec![isolated],
        }
    }

    pub(crate) fn move_replica(&mut self, node: NodeId) {
        match self.first_side.iter().position(|other| *other == node) {
            Some(index) => drop(self.first_side.remove(index)),
            None => self.first_side.push(node),
        }
    }

    pub(crate) fn entries(&self, snapshot: &Snapshot) -> Vec<ListEntry> {
        let (first, second): (Vec<_>, Vec<_>) = snapshot
            .node_ids()
            .partition(|node| self.first_side.contains(node));
        let [from, to] = [&first, &second].map(|side| partition_side(&snapshot.scenario, side));
        let both_ways = vec![PartitionShape::Groups(vec![
            self.first_side.clone(),
            second.clone(),
        ])];
        let choice = self.partition_choice(both_ways, snapshot);
        let mut entries = vec![ListEntry::new(
            choice,
            "partition",
            format!("{from} | {to}"),
        )];
        if first.len() * second.len() <= MAX_ONE_WAY_LINKS {
            let name = |node: &NodeId| snapshot.replica_name(*node);
            let text = match (&first[..], &second[..]) {
                ([from], [to]) => format!("{} → {} only", name(from), name(to)),
                _ => format!("nothing from {from} reaches {to}"),
            };
            let one_way = |&from| {
                second
                    .iter()
                    .map(move |&to| PartitionShape::OneWay { from, to })
            };
            let links = self.first_side.iter().flat_map(one_way).collect();
            entries.push(ListEntry::new(
                self.partition_choice(links, snapshot),
                "one way",
                text,
            ));
        }
        entries.extend(snapshot.view.partitions.iter().map(|partition| {
            let name = partition_name(partition.id);
            let age = snapshot.view.position.at.since(partition.since);
            let heal = Command::Heal(HealTarget::One(partition.id));
            let choice = ListChoice::Plan(
                Action::Groups,
                CommandPlan::new(heal, format!("{name} is healed")),
            );
            ListEntry::new(
                choice,
                "heal",
                format!("{name}, {age} old, {} died at it", partition.dropped),
            )
        }));
        entries.extend(snapshot.node_ids().map(|node| {
            let side = if self.first_side.contains(&node) {
                "first side"
            } else {
                "other side"
            };
            let text = format!("{}: {side}", snapshot.replica_name(node));
            ListEntry::new(
                ListChoice::OtherSide(node),
                (node.index() + 1).to_string(),
                text,
            )
        }));
        entries
    }

    /// What an entry does that begins these partitions.
    fn partition_choice(&self, shapes: Vec<PartitionShape>, snapshot: &Snapshot) -> ListChoice {
        if self.first_side.is_empty() || self.first_side.len() == snapshot.view.replicas.len() {
            return ListChoice::Refused(Refusal::EmptySide);
        }
        let commands = shapes
            .into_iter()
            .map(|shape| Command::Partition { name: None, shape })
            .collect();
        let confirmation = "partitioned: messages die between the two sides".into();
        ListChoice::Plan(
            Action::Groups,
            CommandPlan {
                commands,
                confirmation,
            },
        )
    }
}
