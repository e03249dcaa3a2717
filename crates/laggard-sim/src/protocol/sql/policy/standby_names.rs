//! PostgreSQL's `synchronous_standby_names`.

use serde::{Deserialize, Serialize};

use crate::base::NodeId;

/// The standbys that must confirm a commit. The default has none: replication is asynchronous.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandbyNames {
    pub selection: StandbySelection,
    pub count: u16,
    /// In the order of their priority; `None` is `*`, every standby.
    pub standbys: Option<Vec<NodeId>>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum StandbySelection {
    /// The first connected ones of the list must confirm.
    #[default]
    First,
    /// Any of the list may confirm.
    Any,
}

impl StandbyNames {
    /// Splits `ANY 1 (a, b)`, `FIRST 2 (*)`, `2 (a, b)` or `a, b` into selection, count and names. An empty text has
    /// a count of 0. `None` if the text has none of these forms.
    pub fn split(text: &str) -> Option<(StandbySelection, u16, Vec<&str>)> {
        let text = text.trim();
        if text.is_empty() {
            return Some((StandbySelection::First, 0, Vec::new()));
        }
        let (head, list) = match text.split_once('(') {
            Some((head, list)) => (head, list.strip_suffix(')')?),
            None => ("1", text),
        };
        let (selection, count) = match head.split_whitespace().collect::<Vec<_>>()[..] {
            [count] => (StandbySelection::First, count),
            [word, count] if word.eq_ignore_ascii_case("first") => (StandbySelection::First, count),
            [word, count] if word.eq_ignore_ascii_case("any") => (StandbySelection::Any, count),
            _ => return None,
        };
        let names: Vec<&str> = list
            .split(',')
            .map(|name| name.trim().trim_matches('"'))
            .collect();
        let count = count.parse().ok().filter(|count| *count > 0)?;
        names
            .iter()
            .all(|name| !name.is_empty())
            .then_some((selection, count, names))
    }

    /// As PostgreSQL and presets write it; `name` gives the name of a server.
    pub fn text<'a>(&self, name: impl Fn(NodeId) -> &'a str) -> String {
        if self.count == 0 {
            return String::new();
        }
        let list = |nodes: &Vec<NodeId>| {
            nodes
                .iter()
                .map(|node| name(*node))
                .collect::<Vec<_>>()
                .join(", ")
        };
        let word = if self.selection == StandbySelection::Any {
            "ANY"
        } else {
            "FIRST"
        };
        format!(
            "{word} {} ({})",
            self.count,
            self.standbys.as_ref().map_or_else(|| "*".into(), list)
        )
    }

    /// The priority of a standby, the lowest first; `None` if it is not in the list.
    pub fn rank(&self, node: NodeId) -> Option<usize> {
        self.standbys.as_ref().map_or(Some(node.index()), |list| {
            list.iter().position(|it| *it == node)
        })
    }
}
