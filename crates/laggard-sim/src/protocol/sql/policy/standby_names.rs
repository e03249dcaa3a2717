//! PostgreSQL's `synchronous_standby_names`.

use serde::{Deserialize, Serialize};

use crate::base::NodeId;

/// The standbys that must confirm a commit. The default has none: replication is asynchronous.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StandbyNames {
    /// Which of the listed standbys count.
    pub selection: StandbySelection,
    /// The number of standbys that must confirm.
    pub count: u16,
    /// The standbys in the order of their priority. `None` stands for `*`, which is every standby.
    pub standbys: Option<Vec<NodeId>>,
}

/// The way in which synchronous standbys are selected from the list.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum StandbySelection {
    /// The first standbys in the list that are connected must confirm.
    #[default]
    First,
    /// Any standbys in the list may confirm.
    Any,
}

impl StandbyNames {
    /// Splits `ANY 1 (a, b)`, `FIRST 2 (*)`, `2 (a, b)` or `a, b` into selection, count and names.
    /// An empty text has a count of 0. Returns `None` if the text has none of these forms.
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
        if names.contains(&"") {
            return None;
        }
        Some((selection, count, names))
    }

    /// Returns the setting as PostgreSQL and presets write it. `name` gives the name of a server.
    pub fn text<'a>(&self, name: impl Fn(NodeId) -> &'a str) -> String {
        if self.count == 0 {
            return String::new();
        }
        let list = match &self.standbys {
            Some(nodes) => {
                let names: Vec<&str> = nodes.iter().map(|node| name(*node)).collect();
                names.join(", ")
            }
            None => "*".to_owned(),
        };
        let selection = match self.selection {
            StandbySelection::First => "FIRST",
            StandbySelection::Any => "ANY",
        };
        format!("{selection} {} ({list})", self.count)
    }

    /// Returns the position of a standby in the list, or `None` if it is not listed.
    pub fn rank(&self, node: NodeId) -> Option<usize> {
        match &self.standbys {
            Some(list) => list.iter().position(|listed| *listed == node),
            None => Some(node.index()),
        }
    }
}
