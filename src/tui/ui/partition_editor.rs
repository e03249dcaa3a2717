//! The list in which one puts the two sides of a partition together, or heals one partition of several.

use crate::{
    action::Command,
    base::NodeId,
    lab::Snapshot,
    net::PartitionShape,
    sentences::{Refusal, partition_side},
};

use super::{ListChoice, ListEntry, PartitionEdit};

/// A partition of links is a command for each link: above this number it is not offered.
const MAX_ONE_WAY_LINKS: usize = 16;

#[derive(Debug, Default)]
pub(crate) struct PartitionEditor {
    /// In the order in which the replicas were chosen.
    first_side: Vec<NodeId>,
}

impl PartitionEditor {
    pub(crate) fn new(isolated: NodeId) -> Self {
        Self { first_side: vec![isolated] }
    }

    pub(crate) fn move_replica(&mut self, node: NodeId) {
        match self.first_side.iter().position(|other| *other == node) {
            Some(index) => drop(self.first_side.remove(index)),
            None => self.first_side.push(node),
        }
    }

    pub(crate) fn entries(&self, snapshot: &Snapshot) -> Vec<ListEntry> {
        let entry = |edit, label: &str, text| ListEntry::new(ListChoice::PartitionEdit(edit), label, text);
        let (first, second): (Vec<NodeId>, Vec<NodeId>) =
            nodes(snapshot).partition(|node| self.first_side.contains(node));
        let [from, to] = [&first, &second].map(|side| partition_side(&snapshot.scenario, side));
        let mut entries = vec![entry(PartitionEdit::Partition, "partition", format!("{from} | {to}"))];
        let one_way = match (&first[..], &second[..]) {
            ([from], [to]) => {
                Some(format!("{} → {} only", snapshot.replica_name(*from), snapshot.replica_name(*to)))
            }
            _ if first.len() * second.len() > MAX_ONE_WAY_LINKS => None,
            _ => Some(format!("nothing from {from} reaches {to}")),
        };
        entries.extend(one_way.map(|text| entry(PartitionEdit::PartitionOneWay, "one way", text)));
        entries.extend(snapshot.view.partitions.iter().map(|partition| {
            let age = snapshot.view.position.at.since(partition.since);
            let text =
                format!("partition {}, {age} old, {} died at it", partition.id.0 + 1, partition.dropped);
            entry(PartitionEdit::HealOne(partition.id), "heal", text)
        }));
        entries.extend(nodes(snapshot).map(|node| {
            let side = if self.first_side.contains(&node) { "first side" } else { "other side" };
            let text = format!("{}: {side}", snapshot.replica_name(node));
            entry(PartitionEdit::Move(node), &(node.index() + 1).to_string(), text)
        }));
        entries
    }

    pub(crate) fn commands(&self, edit: PartitionEdit, snapshot: &Snapshot) -> Result<Vec<Command>, Refusal> {
        let first = &self.first_side;
        let second: Vec<NodeId> = nodes(snapshot).filter(|node| !first.contains(node)).collect();
        if first.is_empty() || second.is_empty() {
            return Err(Refusal::EmptySide);
        }
        let one_way = |&from| second.iter().map(move |&to| PartitionShape::OneWay { from, to });
        let shapes = match edit {
            PartitionEdit::PartitionOneWay => first.iter().flat_map(one_way).collect(),
            _ => vec![PartitionShape::Groups(vec![first.clone(), second])],
        };
        Ok(shapes.into_iter().map(|shape| Command::Partition { name: None, shape }).collect())
    }
}

fn nodes(snapshot: &Snapshot) -> impl Iterator<Item = NodeId> {
    (0..snapshot.view.replicas.len()).map(NodeId::at)
}
