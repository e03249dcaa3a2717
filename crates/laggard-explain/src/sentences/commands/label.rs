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
            | PartitionShape::GroupsWithClients { ref groups, .. } => Self::of_sides(groups, names),
        }
    }

    /// Names the smaller of two sides. The replicas that are in no group form a side too.
    fn of_sides(groups: &[Vec<NodeId>], names: &DisplayNames) -> Self {
        let listed = groups.concat();
        let all = (0..names.replicas().len()).map(NodeId::at);
        let others: Vec<NodeId> = all.filter(|node| !listed.contains(node)).collect();
        let sides = groups.iter().chain([&others]);
        let sides: Vec<_> = sides.filter(|side| !side.is_empty()).collect();
        let [one, other] = sides[..] else {
            return Self::plain("partition");
        };
        let smaller = if one.len() <= other.len() { one } else { other };
        Self::new(replicas_label(smaller, names), "cut off")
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

pub(super) fn link_label(scope: LinkSelector, names: &DisplayNames) -> String {
    let name = |node| short_name(names.node(node));
    match scope {
        LinkSelector::All => "every link".to_owned(),
        LinkSelector::Between(one, other) => format!("{}↔{}", name(one), name(other)),
        LinkSelector::OneWay { from, to } => format!("{}→{}", name(from), name(to)),
    }
}
