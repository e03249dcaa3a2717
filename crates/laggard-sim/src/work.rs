//! Limits the work of all simulations on a thread, so that a command ends although its preset asks
//! for years of heartbeats.
//!
//! Work is counted and never timed, so a limit is reached at the same moment on every machine. The
//! count belongs to the thread, because much of the work is done on copies of a run, and on copies of
//! those. One unit is about as much as one step of a copy that records nothing.
//!
//! A limit stops nothing by itself. Once it [is spent](is_spent), [`Simulation::settled`] says "no"
//! without looking ahead, and every wait ends with [`Halt::OutOfWork`]. The caller must then discard
//! what it was computing.
//!
//! [`Simulation::settled`]: crate::Simulation::settled
//! [`Halt::OutOfWork`]: crate::Halt::OutOfWork

use std::cell::Cell;

thread_local! {
    /// The units that are left. Without a limit, they never run out.
    static LEFT: Cell<u64> = const { Cell::new(u64::MAX) };
    /// The units that are left before [`panic_after`] strikes.
    static LEFT_BEFORE_PANIC: Cell<u64> = const { Cell::new(u64::MAX) };
}

/// Counts work that was done.
#[inline]
pub fn spend(units: u64) {
    LEFT.set(LEFT.get().saturating_sub(units));
    if cfg!(debug_assertions) {
        LEFT_BEFORE_PANIC.set(LEFT_BEFORE_PANIC.get().saturating_sub(units));
        assert!(!is_overdrawn(), "the test has exceeded its limit on work");
    }
}

/// Makes any work on this thread panic once `units` more have been done, so that a test fails where
/// it would hang. Unlike [`limited`], this changes no result. It needs debug assertions.
pub fn panic_after(units: u64) {
    LEFT_BEFORE_PANIC.set(units);
}

/// Returns true if the limit of [`panic_after`] has been reached.
#[inline]
pub fn is_overdrawn() -> bool {
    LEFT_BEFORE_PANIC.get() == 0
}

/// Returns true if the innermost limit has been reached.
#[inline]
pub fn is_spent() -> bool {
    LEFT.get() == 0
}

/// Calls `task` with at most `units` of work. These also count towards an outer limit.
pub fn limited<T>(units: u64, task: impl FnOnce() -> T) -> T {
    let outer = LEFT.get();
    let granted = units.min(outer);
    LEFT.set(granted);
    let result = task();
    LEFT.set(outer - granted + LEFT.get());
    result
}

/// Calls `task` with one of so many `shares` of the work that is left, so that later tasks get work
/// too. Returns `None` if that was not enough.
pub fn with_share<T>(shares: u64, task: impl FnOnce() -> T) -> Option<T> {
    limited(LEFT.get() / shares, || {
        let result = task();
        (!is_spent()).then_some(result)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_share_that_is_spent_leaves_the_rest_to_later_tasks() {
        limited(90, || {
            assert_eq!(with_share(3, || spend(1_000)), None);
            assert_eq!(with_share(3, || spend(19)), Some(()));
            spend(40);
            assert!(!is_spent());
            spend(1);
            assert!(is_spent());
        });
        assert!(!is_spent());
    }
}
