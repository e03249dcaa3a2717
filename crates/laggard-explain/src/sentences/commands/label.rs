//! The few words that stand for a command in the row of the story and on the pictures of time.

use std::fmt;

use laggard_sim::{
    DisplayNames, NodeId, client_name,
    net::{ClientCut, LinkSelector, PartitionShape},
};
use laggard_support::text::join;

use crate::sentences::text::short_name;

/// More replicas than this are counted, and not named.
const MAX_NAMES: usize = 2;
/// A partition with more sides does not name them.
const MAX_SIDES: usize = 4;

/// What a command has done, such as `tokyo crashed`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CommandLabel {
    /// The replica, link or client that it has changed. A setting and a heal have none.
    pub subject: Option<String>,
    /// The rest of the label.
    pub predicate: String,
}

impl CommandLabel {
    pub(super) fn new(subject: impl Into<String>, predicate: impl Into<String>) -> Self {
        Self {
            subject: Some(subject.into()),
            predicate: predicate.into(),
        }
    }

    /// Returns a label without a subject.
    pub fn plain(predicate: impl Into<String>) -> Self {
        Self {
            subject: None,
            predicate: predicate.into(),
        }
    }

    pub(super) fn of_partition(shape: &PartitionShape, names: &DisplayNames) -> Self {
        let clients = |cut: &ClientCut| {
            let clients = cut.clients().iter();
            join(
                clients.map(|id| short_name(&client_name(names.client(*id)))),
                "+",
            )
        };
        match *shape {
            PartitionShape::Isolate(node) => Self::new(replicas_label(&[node], names), "cut off"),
            PartitionShape::Link(one, other) => {
                Self::new(link_label(LinkSelector::Between(one, other), names), "cut")
            }
            PartitionShape::OneWay { from, to } => {
                Self::new(link_label(LinkSelector::OneWay { from, to }, names), "cut")
            }
            PartitionShape::Clients(ref cut @ ClientCut::Isolate(_)) => {
                Self::new(clients(cut), "cut off")
            }
            PartitionShape::Clients(ref cut @ ClientCut::Link { node, .. }) => {
                let replica = replicas_label(&[node], names);
                Self::new(format!("{}↔{replica}", clients(cut)), "cut")
            }
            PartitionShape::Groups(ref groups)
            | PartitionShape::GroupsWithClients { ref groups, .. } => {
                // The replicas that are in no group form a side too.
                let listed = groups.concat();
                let all = (0..names.replicas().len()).map(NodeId::at);
                let others = all.filter(|node| !listed.contains(node)).collect();
                let mut sides = [groups, &[others][..]].concat();
                sides.retain(|side| !side.is_empty());
                Self::of_sides(&sides, names)
            }
        }
    }

    /// Names the smaller of two `sides`, and each of three or four.
    pub fn of_sides(sides: &[Vec<NodeId>], names: &DisplayNames) -> Self {
        match sides {
            [one, other] => {
                let smaller = if one.len() <= other.len() { one } else { other };
                Self::new(replicas_label(smaller, names), "cut off")
            }
            _ if (3..=MAX_SIDES).contains(&sides.len()) => {
                let mut sides = sides.to_vec();
                sides.sort();
                let labels = sides.iter().map(|side| replicas_label(side, names));
                Self::plain(format!("partition {}", join(labels, "|")))
            }
            _ => Self::plain("partition"),
        }
    }
}

impl fmt::Display for CommandLabel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(subject) = &self.subject {
            write!(f, "{subject} ")?;
        }
        f.write_str(&self.predicate)
    }
}

/// Returns `oslo`, `oslo+lima` or `3 replicas`.
pub fn replicas_label(nodes: &[NodeId], names: &DisplayNames) -> String {
    if nodes.len() > MAX_NAMES {
        return format!("{} replicas", nodes.len());
    }
    join(nodes.iter().map(|node| short_name(names.node(*node))), "+")
}

/// Names all replicas of each side: `oslo lima | tokyo`.
pub fn sides_text(sides: &[Vec<NodeId>], names: &DisplayNames) -> String {
    join(sides.iter().map(|side| join(names.nodes(side), " ")), " | ")
}

pub(super) fn link_label(scope: LinkSelector, names: &DisplayNames) -> String {
    let name = |node| short_name(names.node(node));
    match scope {
        LinkSelector::All => "every link".to_owned(),
        LinkSelector::Between(one, other) => format!("{}↔{}", name(one), name(other)),
        LinkSelector::OneWay { from, to } => format!("{}→{}", name(from), name(to)),
    }
}
