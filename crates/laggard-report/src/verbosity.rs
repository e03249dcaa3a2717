//! The level of detail that `--quiet` and `--verbose` choose.

/// How many events `laggard run` prints.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Verbosity {
    /// No events.
    Quiet,
    /// The operations, faults and changes of role, and what becomes of each write at each replica.
    #[default]
    Normal,
    /// Every fact, which includes each message and each operation of a workload.
    Verbose,
}
