//! The option `--threads`.

use std::{num::NonZeroUsize, thread};

const MAX_THREADS: i64 = 1_024;

#[derive(Debug, clap::Args)]
pub(crate) struct ThreadsArg {
    /// The number of threads, which does not change the result [default: one for each core]
    #[arg(id = "threads", long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=MAX_THREADS))]
    pub(crate) value: Option<u16>,
}

/// Returns the `wanted` number of threads, or else one for each core that the process may use.
pub(super) fn thread_count(wanted: Option<u16>) -> NonZeroUsize {
    let wanted = wanted.and_then(|count| NonZeroUsize::new(count.into()));
    wanted
        .or_else(|| thread::available_parallelism().ok())
        .unwrap_or(NonZeroUsize::MIN)
}
