//! Sorts the replicas into groups by what they hold of the shown key.

use std::collections::BTreeMap;

use laggard_sim::{NodeId, NodeStatus, WriteId, data::KeyState};
use laggard_support::text::clip;
use laggard_term::theme::Styles;
use ratatui::{layout::Rect, style::Style};

use super::{
    key_view::{KeyView, colour_of},
    scene::Scene,
};

/// A value in the legend is clipped to this width.
const MAX_VALUE_WIDTH: usize = 10;

/// What a replica shows. Groups are ordered from the oldest content to the newest.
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
pub(super) struct ValueGroup {
    /// The value that gives the group its colour, or `None` for a grey group.
    pub(super) value: Option<String>,
    /// The colour of each sibling. The list is empty for a single value.
    pub(super) siblings: Vec<String>,
    /// The words of the legend before the version.
    name: String,
    /// The text of a tile: `v2`, or `v2+` for siblings.
    pub(super) label: String,
    /// True if the label is a version, which the legend then repeats.
    has_version: bool,
    pub(super) count: usize,
}

/// The groups of all replicas.
pub(super) struct ValueGroups {
    /// The groups, the oldest content first. Those that show no content come last.
    pub(super) groups: Vec<ValueGroup>,
    /// The index of each replica's group.
    group_of: Vec<usize>,
    /// The status of each replica.
    pub(super) statuses: Vec<NodeStatus>,
}

impl ValueGroups {
    pub(super) fn of(scene: &Scene<'_>) -> Self {
        let view = scene.focus();
        let snapshot = &view.snapshot;

        let mut members: BTreeMap<Content, Vec<NodeId>> = BTreeMap::new();
        for &node in &scene.replicas {
            let content = match view.shown(node) {
                None => Content::Hidden,
                Some(held) if !held.is_empty() => Content::Versions {
                    newest: held.newest(),
                    digest: held.digest(),
                },
                Some(_) if snapshot.is_owner(node) => Content::Empty,
                Some(_) => Content::NoCopy,
            };
            members.entry(content).or_default().push(node);
        }

        let mut value_groups = Self {
            groups: Vec::new(),
            group_of: vec![0; snapshot.replicas().len()],
            statuses: snapshot.replicas().map(|it| it.status).collect(),
        };
        for (content, nodes) in members {
            for node in &nodes {
                value_groups.group_of[node.index()] = value_groups.groups.len();
            }
            let count = nodes.len();
            value_groups.groups.push(match view.shown(nodes[0]) {
                None => ValueGroup::grey("?", "?", count),
                Some(_) if content == Content::NoCopy => ValueGroup::grey("no copy", "·", count),
                Some(held) => ValueGroup::holding(&held, count, view),
            });
        }
        value_groups
    }

    pub(super) fn group_of(&self, node: NodeId) -> &ValueGroup {
        &self.groups[self.group_of[node.index()]]
    }

    /// Returns the group with the oldest content among `nodes`.
    pub(super) fn oldest_of(&self, nodes: &[NodeId]) -> Option<&ValueGroup> {
        let index = nodes.iter().map(|node| self.group_of[node.index()]).min()?;
        Some(&self.groups[index])
    }
}

impl ValueGroup {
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

    /// Returns each column of `area` with its fill. Siblings divide the columns among them.
    pub(super) fn column_fills(
        &self,
        area: Rect,
        styles: Styles<'_>,
    ) -> impl Iterator<Item = (Rect, Style)> {
        let whole = self.fill(styles);
        area.columns().enumerate().map(move |(index, column)| {
            let sibling = self
                .siblings
                .get(index * self.siblings.len() / usize::from(area.width));
            (column, sibling.map_or(whole, |colour| styles.fill(colour)))
        })
    }

    fn grey(name: &str, label: &str, count: usize) -> Self {
        Self {
            value: None,
            siblings: Vec::new(),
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
            siblings: match held.versions() {
                [_] => Vec::new(),
                all => all
                    .iter()
                    .map(|sibling| colour_of(&sibling.value))
                    .collect(),
            },
            name,
            label,
            has_version: number.is_some(),
            count,
        }
    }
}
