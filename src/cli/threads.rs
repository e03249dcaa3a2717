//! Work that all cores share, and the number of threads for it.

use std::{
    num::NonZeroUsize,
    sync::atomic::{AtomicU32, Ordering},
    thread,
};

const MAX_THREADS: u16 = 1_024;
/// How many tasks a thread takes at a time.
const TASKS_AT_ONCE: u64 = 32;

/// Parses `--threads`.
pub(super) fn threads_parser() -> clap::builder::RangedI64ValueParser<u16> {
    clap::value_parser!(u16).range(1..=i64::from(MAX_THREADS))
}

/// Without a wish, one for each core that the process may use.
pub(super) fn thread_count(wanted: Option<u16>) -> NonZeroUsize {
    let wanted = wanted.and_then(|count| NonZeroUsize::new(count.into()));
    wanted
        .or_else(|| thread::available_parallelism().ok())
        .unwrap_or(NonZeroUsize::MIN)
}

/// Performs each of `count` tasks once, and returns the state of each thread. If no thread can start, this one does it all.
pub(super) fn share_out<State: Send>(
    count: u64,
    threads: usize,
    new: impl Fn() -> State + Sync,
    perform: impl Fn(&mut State, u64) + Sync,
) -> Vec<State> {
    let next = AtomicU32::new(0);
    let work = || {
        let mut state = new();
        loop {
            let first = u64::from(next.fetch_add(1, Ordering::Relaxed)) * TASKS_AT_ONCE;
            let tasks = first..count.min(first + TASKS_AT_ONCE);
            if tasks.is_empty() {
                return state;
            }
            tasks.for_each(|task| perform(&mut state, task));
        }
    };
    thread::scope(|scope| {
        let others: Vec<_> = (1..threads)
            .flat_map(|_| thread::Builder::new().spawn_scoped(scope, work))
            .collect();
        let own = work();
        others
            .into_iter()
            .map(|other| other.join().expect("tasks do not panic"))
            .chain([own])
            .collect()
    })
}
