//! The list in which the user assigns replicas to the two sides of a partition, or heals one of
//! several partitions.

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
use crate::tui::{members::present_replicas, registry::Action};

/// A one-way partition takes one command for each link, so it is offered only up to this many
/// links.
const MAX_ONE_WAY_LINKS: usize = 16;

#[derive(Debug, Default)]
pub(crate) struct PartitionEditor {
    /// The replicas on the first side, in the order in which they were chosen.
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
            Some(index) => {
                self.first_side.remove(index);
            }
            None => self.first_side.push(node),
        }
    }

    pub(crate) fn entries(&self, snapshot: &Snapshot) -> Vec<ListEntry> {
        let mut entries = self.partition_entries(snapshot);
        entries.extend(heal_entries(snapshot));
        for node in present_replicas(snapshot) {
            let side = if self.first_side.contains(&node) {
                "first side"
            } else {
                "other side"
            };
            let number = (node.index() + 1).to_string();
            let text = format!("{}: {side}", snapshot.replica_name(node));
            entries.push(ListEntry::new(ListChoice::OtherSide(node), number, text));
        }
        entries
    }

    /// Returns the entries that partition the two sides, in both directions or in one.
    fn partition_entries(&self, snapshot: &Snapshot) -> Vec<ListEntry> {
        let (first, second): (Vec<_>, Vec<_>) = present_replicas(snapshot)
            .into_iter()
            .partition(|node| self.first_side.contains(node));
        let first_name = partition_side(&snapshot.view.names, &first);
        let second_name = partition_side(&snapshot.view.names, &second);

        let groups = PartitionShape::Groups(vec![self.first_side.clone(), second.clone()]);
        let choice = self.partition_choice(vec![groups], snapshot);
        let both_ways =
            ListEntry::new(choice, "partition", format!("{first_name} | {second_name}"));
        if first.len() * second.len() > MAX_ONE_WAY_LINKS {
            return vec![both_ways];
        }

        let mut links = Vec::new();
        for &from in &self.first_side {
            links.extend(second.iter().map(|&to| PartitionShape::OneWay { from, to }));
        }
        let name = |node: &NodeId| snapshot.replica_name(*node);
        let text = match (&first[..], &second[..]) {
            ([from], [to]) => format!("{} → {} only", name(from), name(to)),
            _ => format!("nothing from {first_name} reaches {second_name}"),
        };
        let one_way = ListEntry::new(self.partition_choice(links, snapshot), "one way", text);
        vec![both_ways, one_way]
    }

    /// Returns the choice that starts these partitions, or a refusal if one side is empty.
    fn partition_choice(&self, shapes: Vec<PartitionShape>, snapshot: &Snapshot) -> ListChoice {
        if self.first_side.is_empty() || self.first_side.len() == present_replicas(snapshot).len() {
            return ListChoice::Refused(Refusal::EmptySide);
        }
        let commands = shapes
            .into_iter()
            .map(|shape| Command::Partition { name: None, shape })
            .collect();
        let confirmation = "partitioned: no message passes between the two sides".into();
        ListChoice::Plan(
            Action::Groups,
            CommandPlan {
                commands,
                confirmation,
            },
        )
    }
}

/// Returns an entry for each existing partition, which heals it.
fn heal_entries(snapshot: &Snapshot) -> Vec<ListEntry> {
    let mut entries = Vec::new();
    for partition in &snapshot.view.partitions {
        let name = partition_name(partition.id);
        let heal = Command::Heal(HealTarget::One(partition.id));
        let plan = CommandPlan::new(heal, format!("{name} is healed"));
        let age = snapshot.view.position.at.since(partition.since);
        let text = format!("{name}, {age} old, {} dropped there", partition.dropped);
        entries.push(ListEntry::new(
            ListChoice::Plan(Action::Groups, plan),
            "heal",
            text,
        ));
    }
    entries
}
