//! Shares independent tasks among threads. The calling thread does the work of every thread that
//! cannot start, so these functions also run in a web page, which has no threads.

use std::{
    num::NonZeroUsize,
    panic,
    sync::{
        OnceLock,
        atomic::{AtomicU64, AtomicUsize, Ordering},
        mpsc,
    },
    thread,
};

/// How many tasks a thread of [`fold`] takes at a time, so that short tasks do not queue for the
/// shared counter.
const TASKS_AT_ONCE: u64 = 32;
/// How many results a thread of [`try_for_each_in_order`] may be ahead of the consumer.
const MAX_RESULTS_AHEAD: usize = 16;

/// Calls `work` once on each of up to `threads` threads, and returns the results. The calling
/// thread is one of them. The calls have to divide the tasks among themselves.
pub fn run<R: Send>(threads: NonZeroUsize, work: impl Fn() -> R + Sync) -> Vec<R> {
    thread::scope(|scope| {
        let others: Vec<_> = (1..threads.get())
            .flat_map(|_| thread::Builder::new().spawn_scoped(scope, &work))
            .collect();
        let own = work();
        others
            .into_iter()
            .map(|other| other.join().unwrap_or_else(|why| panic::resume_unwind(why)))
            .chain([own])
            .collect()
    })
}

/// Applies `work` to every item, and returns the results in the order of the items.
pub fn map<T: Sync, R: Send + Sync>(
    items: &[T],
    threads: NonZeroUsize,
    work: impl Fn(&T) -> R + Sync,
) -> Vec<R> {
    let Some(item_count) = NonZeroUsize::new(items.len()) else {
        return Vec::new();
    };
    let next = AtomicUsize::new(0);
    let results: Vec<OnceLock<R>> = items.iter().map(|_| OnceLock::new()).collect();
    run(threads.min(item_count), || {
        while let index = next.fetch_add(1, Ordering::Relaxed)
            && let Some(item) = items.get(index)
        {
            results[index].get_or_init(|| work(item));
        }
    });
    results
        .into_iter()
        .filter_map(OnceLock::into_inner)
        .collect()
}

/// Performs the tasks numbered `0..count`, and returns the final state of each thread. The
/// assignment of tasks to threads differs from call to call, so the caller must merge the states in
/// a way that does not depend on that assignment, such as a sum.
pub fn fold<State: Send>(
    count: u64,
    threads: NonZeroUsize,
    new_state: impl Fn() -> State + Sync,
    perform: impl Fn(&mut State, u64) + Sync,
) -> Vec<State> {
    let next = AtomicU64::new(0);
    run(threads, || {
        let mut state = new_state();
        while let first = next.fetch_add(TASKS_AT_ONCE, Ordering::Relaxed)
            && first < count
        {
            for task in first..count.min(first + TASKS_AT_ONCE) {
                perform(&mut state, task);
            }
        }
        state
    })
}

/// Performs the tasks numbered `0..count`, and passes each result to `consume` on the calling
/// thread, in the order of the tasks. Only a few results wait in memory. Each thread has its own
/// state, made by `new_state`.
///
/// # Errors
///
/// Stops at the first error of `consume`, and returns it.
pub fn try_for_each_in_order<State, R: Send, E>(
    count: u64,
    threads: NonZeroUsize,
    new_state: impl Fn() -> State + Sync,
    perform: impl Fn(&State, u64) -> R + Sync,
    mut consume: impl FnMut(R) -> Result<(), E>,
) -> Result<(), E> {
    // The threads take turns with the tasks, so their channels are read in turn too.
    let work = |turn: usize, sender: mpsc::SyncSender<R>| {
        let state = new_state();
        for task in (0..count).skip(turn).step_by(threads.get()) {
            if sender.send(perform(&state, task)).is_err() {
                return;
            }
        }
    };
    thread::scope(|scope| {
        let mut receivers = Vec::new();
        for turn in 0..threads.get() {
            let (sender, receiver) = mpsc::sync_channel(MAX_RESULTS_AHEAD);
            // If the thread cannot start, its sender is dropped and `recv` fails below.
            drop(thread::Builder::new().spawn_scoped(scope, move || work(turn, sender)));
            receivers.push(receiver);
        }
        let mut own_state = None;
        for (task, receiver) in (0..count).zip(receivers.iter().cycle()) {
            let result = receiver
                .recv()
                .unwrap_or_else(|_| perform(own_state.get_or_insert_with(&new_state), task));
            consume(result)?;
        }
        Ok(())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn thread_counts() -> impl Iterator<Item = NonZeroUsize> {
        [1, 2, 7].into_iter().filter_map(NonZeroUsize::new)
    }

    #[test]
    fn map_keeps_the_order_of_the_items() {
        for threads in thread_counts() {
            assert_eq!(map(&[3, 1, 2], threads, |item| item * 2), [6, 2, 4]);
            assert!(map(&[0; 0], threads, |item| item * 2).is_empty());
        }
    }

    #[test]
    fn fold_performs_each_task_once() {
        for threads in thread_counts() {
            let mut tasks = fold(100, threads, Vec::new, Vec::push).concat();
            tasks.sort_unstable();
            assert!(tasks.into_iter().eq(0..100));
        }
    }

    #[test]
    fn results_arrive_in_order_until_the_consumer_fails() {
        for threads in thread_counts() {
            let mut seen = Vec::new();
            let consume = |task| {
                if task == 200 {
                    return Err("full");
                }
                seen.push(task);
                Ok(())
            };
            let result = try_for_each_in_order(u64::MAX, threads, || (), |(), task| task, consume);
            assert_eq!(result, Err("full"));
            assert!(seen.into_iter().eq(0..200));
        }
    }
}
