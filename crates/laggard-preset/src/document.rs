//! An index of the places of all keys and values of a YAML text.
//!
//! The types of a preset have no line numbers. With this index a later problem (an unknown replica, a quorum too large) can
//! still point at its line. The index also refuses, in bounded time and memory, everything that no preset may have: other
//! encodings, control characters, several documents, keys set twice, tags, merge keys, deep nesting, and aliases that unfold
//! into very many values.

mod build;
mod deserializer;
mod path;
mod syntax_mistakes;
mod tree;

pub use build::is_forbidden;
pub(crate) use path::{BorrowedPath, PathRef};
pub use path::{DocumentPath, PathSegment};
use syntax_mistakes::{SyntaxMistake, find_mistake};
use tree::{ByteRange, DocumentNode};
pub use tree::{DocumentTree, MAX_BYTES, MAX_NESTING, MAX_VALUES};
pub(crate) use tree::{LocatedValue, NodeContent};

pub use crate::read::read_bytes;

#[cfg(test)]
mod tests;
