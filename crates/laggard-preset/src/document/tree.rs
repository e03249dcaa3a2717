//! The values of a document and their positions in its text.

use std::collections::BTreeMap;

use laggard_sim::SharedSort;
use serde_yaml::Value;

use crate::{
    document::{DocumentPath, PathSegment},
    problem::{SourceFile, SourceRange},
};

/// The maximum size of a document in bytes (1 MiB).
pub const MAX_BYTES: usize = 1 << 20;

/// The maximum depth to which lists and maps may be nested.
pub const MAX_NESTING: usize = 64;

/// The maximum number of values in a document, after aliases are expanded.
pub const MAX_VALUES: usize = 100_000;

/// The values of a YAML document, each with its position in the text.
#[derive(Debug)]
pub struct DocumentTree {
    pub(super) source: SourceFile,
    pub(super) nodes: Vec<DocumentNode>,
    /// The top-level value.
    pub(crate) root: LocatedValue,
    /// The byte offset at which each line begins.
    pub(super) lines: Vec<usize>,
    /// The document with the defaults that the preset's `system` provides.
    pub(super) implied: Option<&'static Self>,
    /// The position that errors about an implied default point at, which is the value of `system`.
    pub(super) implied_by: ByteRange,
}

/// A value in the document. An alias shares the node of its anchor.
#[derive(Debug)]
pub(super) struct DocumentNode {
    pub(super) content: NodeContent,
    /// The position where the value is written out, even if aliases repeat it elsewhere.
    pub(super) range: ByteRange,
    /// The number of values in this node, including itself, after aliases are expanded.
    pub(super) value_count: usize,
}

#[derive(Debug)]
pub(crate) enum NodeContent {
    /// A scalar with the type that `serde_yaml` would give it.
    Scalar(Value),
    List(Vec<LocatedValue>),
    Map(BTreeMap<String, LocatedValue>),
}

/// A range of byte offsets in the text, without `end`. Unlike `Range`, it is `Copy` and ordered.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct ByteRange {
    pub(super) start: usize,
    pub(super) end: usize,
}

impl ByteRange {
    /// Returns the range of the single byte at `offset`.
    pub(super) const fn at(offset: usize) -> Self {
        Self {
            start: offset,
            end: offset + 1,
        }
    }

    /// Adds the line and column that this range has in `source`.
    pub(super) fn locate(self, source: &SourceFile) -> SourceRange {
        source.range(self.start, self.end)
    }
}

/// A reference to a value at one position. [`DocumentTree::content`] returns its content.
#[derive(Debug, Clone, Copy)]
pub(crate) struct LocatedValue {
    pub(super) node: usize,
    /// The position of the value. For an alias, this is the position of the alias itself.
    pub(super) range: ByteRange,
    /// The position of the value's key, or of the value itself if it is not in a map.
    pub(super) key: ByteRange,
}

/// Returns the entries of a map in the order of the file.
pub(super) fn entries_in_order(
    entries: &BTreeMap<String, LocatedValue>,
) -> Vec<(&str, LocatedValue)> {
    let mut entries: Vec<_> = entries
        .iter()
        .map(|(key, value)| (key.as_str(), *value))
        .collect();
    entries.shared_sort_by_key(|(_, value)| value.key);
    entries
}

impl DocumentTree {
    /// Returns the name and the text of the document.
    pub const fn source(&self) -> &SourceFile {
        &self.source
    }

    /// Returns the position of the value at `path`, or of its nearest existing ancestor. An empty
    /// value has the position of its key.
    pub fn value_range(&self, path: &DocumentPath) -> SourceRange {
        let LocatedValue { key, range, .. } = self.find_nearest(path);
        self.source_range(path, if range.start == range.end { key } else { range })
    }

    /// Returns the position of the last key of `path`. If the path ends in a list index, returns
    /// the position of that item. If the path does not exist, uses its nearest existing ancestor.
    pub fn key_range(&self, path: &DocumentPath) -> SourceRange {
        self.source_range(path, self.find_nearest(path).key)
    }

    /// Locates `range`, or the value of `system` if `path` is one of that system's defaults.
    fn source_range(&self, path: &DocumentPath, range: ByteRange) -> SourceRange {
        if self.is_implied(path) {
            self.implied_by.locate(&self.source)
        } else {
            range.locate(&self.source)
        }
    }

    /// Returns the text of the value at `path` exactly as it is written, including any quotes.
    pub fn source_text(&self, path: &DocumentPath) -> Option<&str> {
        self.find_exact(path)
            .map(|value| self.source_text_of(value))
    }

    /// Returns the scalar at `path` as text without quotes, or `None` if the value is missing,
    /// null, a list or a map.
    pub fn scalar_text(&self, path: &DocumentPath) -> Option<String> {
        match self.content(self.find_exact(path)?) {
            NodeContent::Scalar(Value::String(text)) => Some(text.clone()),
            NodeContent::Scalar(Value::Bool(truth)) => Some(truth.to_string()),
            NodeContent::Scalar(Value::Number(number)) => Some(number.to_string()),
            NodeContent::Scalar(_) | NodeContent::List(_) | NodeContent::Map(_) => None,
        }
    }

    /// Returns true if the top-level value is a map.
    pub fn is_map(&self) -> bool {
        matches!(self.content(self.root), NodeContent::Map(_))
    }

    /// Returns the line on which the value at `path` begins, counted from 1. This is faster than
    /// [`Self::value_range`].
    pub fn line(&self, path: &DocumentPath) -> usize {
        let start = self.find_nearest(path).range.start;
        self.lines.partition_point(|line| *line <= start)
    }

    /// Returns the keys of the map at `path` in the order of the file, or nothing if there is no
    /// map.
    pub fn keys_in_order(&self, path: &DocumentPath) -> Vec<&str> {
        let Some(found) = self.find_exact(path) else {
            return Vec::new();
        };
        let NodeContent::Map(entries) = self.content(found) else {
            return Vec::new();
        };
        entries_in_order(entries)
            .into_iter()
            .map(|(key, _)| key)
            .collect()
    }

    /// Returns true if any map in the document has this key.
    pub(crate) fn has_key(&self, key: &str) -> bool {
        self.nodes.iter().any(
            |node| matches!(&node.content, NodeContent::Map(entries) if entries.contains_key(key)),
        )
    }

    /// Returns the sorted paths of all values, including those that aliases repeat.
    pub fn paths(&self) -> Vec<DocumentPath> {
        let mut paths = Vec::new();
        let mut open = vec![(DocumentPath::root(), self.root.node)];
        while let Some((path, node)) = open.pop() {
            match &self.nodes[node].content {
                NodeContent::Scalar(_) => {}
                NodeContent::List(items) => {
                    for (index, item) in items.iter().enumerate() {
                        open.push((path.index(index), item.node));
                    }
                }
                NodeContent::Map(entries) => {
                    for (key, value) in entries {
                        open.push((path.key(key), value.node));
                    }
                }
            }
            paths.push(path);
        }
        paths.sort();
        paths
    }

    /// Declares that the top-level setting `key` provides `defaults`. An error about such a
    /// default then points at the value of `key`.
    pub(crate) fn set_implied(&mut self, key: &str, defaults: &'static Self) {
        self.implied_by = self.find_nearest(&DocumentPath::root().key(key)).range;
        self.implied = Some(defaults);
    }

    /// Returns true if the value at `path` is a default that the text does not state itself.
    pub(crate) fn is_implied(&self, path: &DocumentPath) -> bool {
        self.implied
            .is_some_and(|defaults| defaults.find_exact(path).is_some())
            && self.find_exact(path).is_none()
    }

    /// Returns the text of `value` exactly as it is written, including any quotes.
    pub(crate) fn source_text_of(&self, value: LocatedValue) -> &str {
        let ByteRange { start, end } = value.range;
        self.source.text.get(start..end).unwrap_or_default()
    }

    /// Returns the source text of a scalar without its anchor. An alias is followed to its anchor.
    pub(crate) fn scalar_source(&self, value: LocatedValue) -> &str {
        let ByteRange { start, end } = self.nodes[value.node].range;
        let text = self.source.text.get(start..end).unwrap_or_default();
        let anchored = text
            .strip_prefix('&')
            .and_then(|text| text.split_once(char::is_whitespace));
        anchored.map_or(text, |(_, text)| text.trim_start())
    }

    /// Returns the content of `value`. An alias is followed to its anchor.
    pub(crate) fn content(&self, value: LocatedValue) -> &NodeContent {
        &self.nodes[value.node].content
    }

    pub(super) fn find_exact(&self, path: &DocumentPath) -> Option<LocatedValue> {
        path.segments()
            .iter()
            .try_fold(self.root, |found, segment| self.child(found, segment))
    }

    /// Returns the value at `path`, or its nearest existing ancestor.
    fn find_nearest(&self, path: &DocumentPath) -> LocatedValue {
        let mut nearest = self.root;
        for segment in path.segments() {
            let Some(child) = self.child(nearest, segment) else {
                break;
            };
            nearest = child;
        }
        nearest
    }

    fn child(&self, parent: LocatedValue, segment: &PathSegment) -> Option<LocatedValue> {
        match (self.content(parent), segment) {
            (NodeContent::Map(entries), PathSegment::Key(key)) => entries.get(key).copied(),
            (NodeContent::List(items), PathSegment::Index(index)) => items.get(*index).copied(),
            _ => None,
        }
    }
}
