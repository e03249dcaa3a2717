//! A parsed YAML document that knows the position of every key and value.
//!
//! The types of a preset have no line numbers. With a [`DocumentTree`], an error that is found
//! later, such as an unknown replica, can still point at its line.
//!
//! Parsing takes bounded time and memory. It rejects encodings other than UTF-8, control
//! characters, multiple documents, duplicate keys, tags, merge keys, deep nesting, and aliases that
//! expand to too many values.

mod build;
mod comments;
mod deserializer;
mod disk;
mod json_escapes;
mod path;
mod short_forms;
mod syntax_mistakes;
mod tree;

pub use build::is_forbidden;
pub use disk::read_bytes;
pub(crate) use disk::read_error;
pub(crate) use path::{BorrowedPath, PathRef};
pub use path::{DocumentPath, PathSegment};
use syntax_mistakes::{SyntaxMistake, find_mistake};
use tree::{ByteRange, DocumentNode};
pub use tree::{DocumentTree, MAX_BYTES, MAX_NESTING, MAX_VALUES};
pub(crate) use tree::{LocatedValue, NodeContent};

#[cfg(test)]
mod tests;
