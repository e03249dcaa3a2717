//! Paths that identify a value in a document.

use std::fmt;

/// One step of a [`DocumentPath`].
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum PathSegment {
    /// The key of a map entry, without quotes.
    Key(String),
    /// The index of a list item, counted from 0.
    Index(usize),
}

/// The keys and indices that lead from the top of a document to a value.
///
/// It is displayed as `script[3].write.level`. In that form, indices count from 1.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct DocumentPath(pub Vec<PathSegment>);

impl DocumentPath {
    /// Returns the empty path, which stands for the whole document.
    pub const fn root() -> Self {
        Self(Vec::new())
    }

    /// Returns the path of the entry `key` in the map at this path.
    #[must_use]
    pub fn key(&self, key: impl Into<String>) -> Self {
        self.child(PathSegment::Key(key.into()))
    }

    /// Returns the path of the item at `index`, counted from 0, in the list at this path.
    #[must_use]
    pub fn index(&self, index: usize) -> Self {
        self.child(PathSegment::Index(index))
    }

    /// Returns this path without its last segment, or `None` for the root.
    pub fn parent(&self) -> Option<Self> {
        self.0.split_last().map(|(_, rest)| Self(rest.to_vec()))
    }

    /// Returns the keys and indices, from the top of the document down.
    pub fn segments(&self) -> &[PathSegment] {
        &self.0
    }

    /// Returns the last key or index, or `None` for the root.
    pub fn last(&self) -> Option<&PathSegment> {
        self.0.last()
    }

    /// Returns true if this path equals `ancestor` or lies below it.
    pub fn starts_with(&self, ancestor: &Self) -> bool {
        self.0.starts_with(&ancestor.0)
    }

    /// Returns the keys of this path and skips its list indices.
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

/// A path that borrows its parent, so that walking through a document allocates nothing. It is
/// converted to a [`DocumentPath`] only when there is an error to report.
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
