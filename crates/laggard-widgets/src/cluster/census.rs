//! Sorts the replicas into classes by what they hold of the shown key.

use std::collections::BTreeMap;

use laggard_sim::{NodeId, NodeStatus, WriteId, data::KeyState};
use laggard_support::text::clip;
use laggard_term::theme::Styles;
use ratatui::style::Style;

use super::{
    key_view::{KeyView, colour_of},
    scene::Scene,
};

/// A value in the legend is clipped to this width.
const MAX_VALUE_WIDTH: usize = 10;

/// What a replica shows. Classes are ordered from the oldest content to the newest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Content {
    Empty,
    Versions {
        newest: Option<WriteId>,
        digest: u64,
    },
    /// The value is hidden during a question.
    Hidden,
    /// The replica is not an owner of the key.
    NoCopy,
}

/// The replicas that hold the same content.
pub(super) struct Class {
    /// The value that gives the class its colour, or `None` for a grey class.
    pub(super) value: Option<String>,
    /// The words of the legend before the version.
    name: String,
    /// The text of a tile: `v2`, or `v2+` for siblings.
    pub(super) label: String,
    /// True if the label is a version, which the legend then repeats.
    has_version: bool,
    pub(super) count: usize,
}

/// The classes of all replicas.
pub(super) struct Census {
    /// The classes, the oldest content first. Those that show no content come last.
    pub(super) classes: Vec<Class>,
    /// The index of each replica's class.
    class_of: Vec<usize>,
    /// The status of each replica.
    pub(super) statuses: Vec<NodeStatus>,
}

impl Census {
    pub(super) fn of(scene: &Scene<'_>) -> Self {
        let view = scene.focus();
        let snapshot = &view.snapshot;
        let simulation = snapshot.run.simulation();
        let hidden = snapshot.hidden_replica();
        let mut members: BTreeMap<Content, Vec<NodeId>> = BTreeMap::new();
        for &node in &scene.replicas {
            let held = view.shown(node);
            let content = if hidden == Some(node) {
                Content::Hidden
            } else if !held.is_empty() {
                Content::Versions {
                    newest: held.newest(),
                    digest: held.digest(),
                }
            } else if simulation.is_owner(node, snapshot.focus) {
                Content::Empty
            } else {
                Content::NoCopy
            };
            members.entry(content).or_default().push(node);
        }

        let mut census = Self {
            classes: Vec::new(),
            class_of: vec![0; simulation.node_ids().count()],
            statuses: simulation
                .node_ids()
                .map(|node| simulation.status(node))
                .collect(),
        };
        for (content, nodes) in members {
            for node in &nodes {
                census.class_of[node.index()] = census.classes.len();
            }
            let count = nodes.len();
            census.classes.push(match content {
                Content::Empty => Class::grey("nothing", "○", count),
                Content::Hidden => Class::grey("?", "?", count),
                Content::NoCopy => Class::grey("no copy", "·", count),
                Content::Versions { .. } => Class::holding(&view.shown(nodes[0]), count, view),
            });
        }
        census
    }

    pub(super) fn class_of(&self, node: NodeId) -> &Class {
        &self.classes[self.class_of[node.index()]]
    }

    /// Returns the class with the oldest content among `nodes`.
    pub(super) fn oldest_of(&self, nodes: &[NodeId]) -> Option<&Class> {
        let index = nodes.iter().map(|node| self.class_of[node.index()]).min()?;
        Some(&self.classes[index])
    }
}

impl Class {
    /// Returns the value with its version: `green v2`.
    pub(super) fn caption(&self) -> String {
        let name = clip(&self.name, MAX_VALUE_WIDTH, "…");
        if self.has_version {
            format!("{name} {}", self.label)
        } else {
            name
        }
    }

    pub(super) fn fill(&self, styles: Styles<'_>) -> Style {
        match &self.value {
            Some(value) => styles.fill(value),
            None => styles.grey_chip("").style,
        }
    }

    fn grey(name: &str, label: &str, count: usize) -> Self {
        Self {
            value: None,
            name: name.to_owned(),
            label: label.to_owned(),
            has_version: false,
            count,
        }
    }

    fn holding(held: &KeyState, count: usize, view: &KeyView) -> Self {
        let Some(version) = held.versions().last() else {
            return Self::grey("nothing", "○", count);
        };
        let value = colour_of(&version.value);
        let siblings = held.versions().len();
        // A counter or a set merges its updates, so it has no single version.
        let number = match held.as_crdt() {
            Some(_) => None,
            None => Some(version.number),
        };
        let label = match number {
            Some(number) if siblings > 1 => format!("v{number}+"),
            Some(number) => format!("v{number}"),
            None => view.labels.text(&version.value),
        };
        let name = if siblings > 1 {
            format!("{siblings} siblings")
        } else {
            view.labels.text(&version.value)
        };
        Self {
            value: Some(value),
            name,
            label,
            has_version: number.is_some(),
            count,
        }
    }
}
