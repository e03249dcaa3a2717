//! Levels, commands and conditions all tell reads from writes.

/// Reading or writing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OperationKind {
    Read,
    Write,
}
