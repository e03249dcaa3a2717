//! The option `--threads`.

use std::{num::NonZeroUsize, thread};

const MAX_THREADS: u16 = 1_024;

/// Parses `--threads`.
pub(super) fn threads_parser() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(1..=i64::from(MAX_THREADS))
}

/// Returns the `wanted` number of threads, or else one for each core that the process may use.
pub(super) fn thread_count(wanted: Option<u16>) -> NonZeroUsize {
    let wanted = wanted.and_then(|count| NonZeroUsize::new(count.into()));
    wanted
        .or_else(|| thread::available_parallelism().ok())
        .unwrap_or(NonZeroUsize::MIN)
}
