//! The values of a document with their places.

use std::collections::{BTreeMap, BTreeSet};

use laggard_sim::SharedSort;
use serde_yaml::Value;

use crate::{
    document::{DocumentPath, PathSegment},
    problem::{SourceFile, SourceRange},
};

/// The longest text that is read, in bytes: 1 MiB.
pub const MAX_BYTES: usize = 1 << 20;

/// How many lists and maps may lie inside each other.
pub const MAX_NESTING: usize = 64;

/// The largest number of values in a document, with aliases unfolded.
pub const MAX_VALUES: usize = 100_000;

/// The tree of a document's values with their places.
#[derive(Debug)]
pub struct DocumentTree {
    pub(super) source: SourceFile,
    pub(super) nodes: Vec<DocumentNode>,
    /// The document itself.
    pub(crate) root: LocatedValue,
    /// Where each line begins, in bytes.
    pub(super) lines: Vec<usize>,
    /// Paths that this text brings in without writing them, and the range of the value that does.
    pub(super) implied: BTreeSet<DocumentPath>,
    pub(super) implied_by: ByteRange,
}

/// A value. An alias shares the node of its anchor.
#[derive(Debug)]
pub(super) struct DocumentNode {
    pub(super) content: NodeContent,
    /// Its own place, not that of an alias.
    pub(super) range: ByteRange,
    /// How many values are in here, itself included, aliases unfolded.
    pub(super) value_count: usize,
}

#[derive(Debug)]
pub(crate) enum NodeContent {
    /// As `serde_yaml` reads it.
    Scalar(Value),
    List(Vec<LocatedValue>),
    Map(BTreeMap<String, LocatedValue>),
}

/// Bytes of the text, from and to.
pub(super) type ByteRange = (usize, usize);

/// A value in its place, to be looked into with [`DocumentTree::content`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct LocatedValue {
    pub(super) node: usize,
    /// For an alias the place of the alias itself.
    pub(super) range: ByteRange,
    /// The place of its key; its own place if it stands in no map.
    pub(super) key: ByteRange,
}

/// The entries of a map as they stand in the file.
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
    /// The name and the text.
    pub const fn source(&self) -> &SourceFile {
        &self.source
    }

    /// The place of the value at `path`, or of its nearest ancestor that exists. A value that was left empty is where
    /// its key is.
    pub fn value_range(&self, path: &DocumentPath) -> SourceRange {
        let LocatedValue { key, range, .. } = self.find_nearest(path);
        self.place(path, if range.0 == range.1 { key } else { range })
    }

    /// The place of the key that `path` ends in; of the value, if it ends in a position or the key does not exist.
    pub fn key_range(&self, path: &DocumentPath) -> SourceRange {
        self.place(path, self.find_nearest(path).key)
    }

    /// The place of `range`, unless `path` is implied by a value elsewhere.
    fn place(&self, path: &DocumentPath, range: ByteRange) -> SourceRange {
        self.source.range(if self.is_implied(path) {
            self.implied_by
        } else {
            range
        })
    }

    /// The text of the value at `path` as it stands in the file, quotes and all; `None` if there is no such value.
    pub fn source_text(&self, path: &DocumentPath) -> Option<&str> {
        self.find_exact(path)
            .map(|value| self.source_text_of(value))
    }

    /// The text at `path` of a scalar that YAML takes for something else than text, such as a number: where text is
    /// wanted `2.50` is not `2.5`. `None` if it is text.
    pub fn non_text_scalar(&self, path: &DocumentPath) -> Option<&str> {
        let found = self.find_exact(path)?;
        match self.content(found) {
            NodeContent::Scalar(Value::String(_)) | NodeContent::List(_) | NodeContent::Map(_) => {
                None
            }
            NodeContent::Scalar(_) => {
                Some(self.scalar_source(found)).filter(|text| !text.is_empty())
            }
        }
    }

    /// The scalar at `path` as text, without its quotes; `None` if there is none, or nothing, a list or a map.
    pub fn scalar_text(&self, path: &DocumentPath) -> Option<String> {
        match self.content(self.find_exact(path)?) {
            NodeContent::Scalar(Value::String(text)) => Some(text.clone()),
            NodeContent::Scalar(Value::Bool(truth)) => Some(truth.to_string()),
            NodeContent::Scalar(Value::Number(number)) => Some(number.to_string()),
            NodeContent::Scalar(_) | NodeContent::List(_) | NodeContent::Map(_) => None,
        }
    }

    /// Whether the document is a map of settings.
    pub fn is_map(&self) -> bool {
        matches!(self.content(self.root), NodeContent::Map(_))
    }

    /// The line that the value at `path` begins on, from one: quicker than a whole place.
    pub fn line(&self, path: &DocumentPath) -> usize {
        let (start, _) = self.find_nearest(path).range;
        self.lines.partition_point(|line| *line <= start)
    }

    /// The keys of the map at `path` in the order of the file; none if there is no map.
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

    /// Every path of the document, aliases unfolded.
    pub fn paths(&self) -> Vec<DocumentPath> {
        let mut paths = Vec::new();
        let mut open = vec![(DocumentPath::root(), self.root.node)];
        while let Some((path, node)) = open.pop() {
            match &self.nodes[node].content {
                NodeContent::Scalar(_) => {}
                NodeContent::List(items) => {
                    open.extend(
                        items
                            .iter()
                            .enumerate()
                            .map(|(index, item)| (path.index(index), item.node)),
                    );
                }
                NodeContent::Map(entries) => {
                    open.extend(
                        entries
                            .iter()
                            .map(|(key, value)| (path.key(key), value.node)),
                    );
                }
            }
            paths.push(path);
        }
        paths.sort();
        paths
    }

    /// Reports problems at any of `paths` that this text leaves out at the value of the top-level `key`.
    pub(crate) fn set_implied(&mut self, key: &str, paths: BTreeSet<DocumentPath>) {
        self.implied_by = self.find_nearest(&DocumentPath::root().key(key)).range;
        self.implied = paths;
    }

    /// True if the value at `path` is a default that this text brings in without writing it.
    pub(crate) fn is_implied(&self, path: &DocumentPath) -> bool {
        self.implied.contains(path) && self.find_exact(path).is_none()
    }

    /// A value's text as it stands in the file, quotes and all.
    pub(crate) fn source_text_of(&self, value: LocatedValue) -> &str {
        let (start, end) = value.range;
        self.source.text.get(start..end).unwrap_or_default()
    }

    /// The source of a scalar, without its anchor; for an alias the source of the anchored scalar.
    pub(crate) fn scalar_source(&self, value: LocatedValue) -> &str {
        let (start, end) = self.nodes[value.node].range;
        let text = self.source.text.get(start..end).unwrap_or_default();
        let anchored = text
            .strip_prefix('&')
            .and_then(|text| text.split_once(char::is_whitespace));
        anchored.map_or(text, |(_, text)| text.trim_start())
    }

    /// The content of a value; for an alias that of the anchored value.
    pub(crate) fn content(&self, value: LocatedValue) -> &NodeContent {
        &self.nodes[value.node].content
    }

    fn find_exact(&self, path: &DocumentPath) -> Option<LocatedValue> {
        path.0
            .iter()
            .try_fold(self.root, |found, segment| self.child(found, segment))
    }

    /// The value at `path`, or its nearest ancestor that exists.
    fn find_nearest(&self, path: &DocumentPath) -> LocatedValue {
        let descend = |found, segment| self.child(found, segment).ok_or(found);
        path.0
            .iter()
            .try_fold(self.root, descend)
            .unwrap_or_else(|ancestor| ancestor)
    }

    fn child(&self, parent: LocatedValue, segment: &PathSegment) -> Option<LocatedValue> {
        match (self.content(parent), segment) {
            (NodeContent::Map(entries), PathSegment::Key(key)) => entries.get(key).copied(),
            (NodeContent::List(items), PathSegment::Index(index)) => items.get(*index).copied(),
            _ => None,
        }
    }
}
