//! The path of a value in a document: the keys and positions from the top.

use std::fmt;

/// One step down.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum PathSegment {
    /// Into a map, by key, as written in the file (without quotes).
    Key(String),
    /// Into a list, by position from zero.
    Index(usize),
}

/// The way from the top of a document to a value; empty for the document itself.
///
/// Shown as `script[3].write.level`, positions counted from one, as people count.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct DocumentPath(pub Vec<PathSegment>);

impl DocumentPath {
    /// The document itself.
    pub const fn root() -> Self {
        Self(Vec::new())
    }

    /// The value under `key` of the map here.
    #[must_use]
    pub fn key(&self, key: impl Into<String>) -> Self {
        self.child(PathSegment::Key(key.into()))
    }

    /// The item at `index` (from zero) of the list here.
    #[must_use]
    pub fn index(&self, index: usize) -> Self {
        self.child(PathSegment::Index(index))
    }

    /// The path without its last step; `None` at the root.
    pub fn parent(&self) -> Option<Self> {
        self.0.split_last().map(|(_, rest)| Self(rest.to_vec()))
    }

    /// The keys on the way, without the positions in lists.
    pub fn keys(&self) -> impl Iterator<Item = &str> {
        self.0.iter().filter_map(|segment| match segment {
            PathSegment::Key(key) => Some(&**key),
            PathSegment::Index(_) => None,
        })
    }

    fn child(&self, segment: PathSegment) -> Self {
        let mut longer = self.clone();
        longer.0.push(segment);
        longer
    }
}

/// A path that borrows its parents, so that a walk through a document allocates nothing. Only a problem needs a
/// [`DocumentPath`].
#[derive(Clone, Copy)]
pub(crate) enum BorrowedPath<'a> {
    Root,
    Key(&'a Self, &'a str),
    Index(&'a Self, usize),
}

pub(crate) type PathRef<'a> = &'a BorrowedPath<'a>;

impl<'a> BorrowedPath<'a> {
    pub(crate) const fn key(&'a self, key: &'a str) -> Self {
        BorrowedPath::Key(self, key)
    }

    pub(crate) const fn index(&'a self, index: usize) -> Self {
        BorrowedPath::Index(self, index)
    }

    pub(crate) fn path(&self) -> DocumentPath {
        match self {
            Self::Root => DocumentPath::root(),
            Self::Key(parent, key) => parent.path().key(*key),
            Self::Index(parent, index) => parent.path().index(*index),
        }
    }
}

impl From<PathRef<'_>> for DocumentPath {
    fn from(path: PathRef) -> Self {
        path.path()
    }
}

impl From<&Self> for DocumentPath {
    fn from(path: &Self) -> Self {
        path.clone()
    }
}

impl fmt::Display for DocumentPath {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (depth, segment) in self.0.iter().enumerate() {
            match segment {
                PathSegment::Key(key) if depth == 0 => f.write_str(key)?,
                PathSegment::Key(key) => write!(f, ".{key}")?,
                PathSegment::Index(index) => write!(f, "[{}]", index + 1)?,
            }
        }
        Ok(())
    }
}
