//! The distinction between reads and writes, which levels, commands and conditions share.

/// Whether an operation reads or writes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OperationKind {
    /// A read.
    Read,
    /// A write, a delete, or an update of a counter or a set.
    Write,
}
