//! Keeps a random test from hanging. A flood, or a budget that is used up, leaves a case undecided.

use std::{ops::Range, panic};

use laggard_sim::{Halt, work};
use laggard_testkit_core::{TestRng, runs};
use proptest::test_runner::Config;

/// The [`work`] that one plan or one walk may take.
pub const WORK_OF_CASE: u64 = 200_000_000;
/// The work that a test may take if it does not limit each of its cases.
const WORK_OF_TEST: u64 = 2_000_000_000;

/// Makes the thread panic if the case that begins now takes too much work.
pub fn limit_work_of_case() {
    work::panic_after(WORK_OF_CASE);
}

/// Makes the thread panic if the rest of the test takes too much work.
pub(crate) fn limit_work_of_test() {
    // A number in `RUNS` may ask for far more cases than the test was written for.
    let of_cases = u64::from(runs(1, 1)) * WORK_OF_CASE / 10;
    work::panic_after(WORK_OF_TEST.max(of_cases));
}

/// Works like [`laggard_testkit_core::rng`], and limits the work of the test.
pub fn rng() -> TestRng {
    limit_work_of_test();
    laggard_testkit_core::rng()
}

/// Works like [`laggard_testkit_core::seeds`], and limits the work of the test.
pub fn seeds(count: u32) -> Range<u64> {
    limit_work_of_test();
    laggard_testkit_core::seeds(count)
}

/// Works like [`laggard_testkit_core::sample`], and limits the work of the test.
pub fn sample<I: IntoIterator>(items: I, nth: usize) -> impl Iterator<Item = I::Item> {
    limit_work_of_test();
    laggard_testkit_core::sample(items, nth)
}

/// Works like [`laggard_testkit_core::proptest_config`], and limits the work of the test.
pub fn proptest_config(cases: u32) -> Config {
    limit_work_of_test();
    laggard_testkit_core::proptest_config(cases)
}

/// The payload with which an undecided case unwinds.
pub(crate) struct Undecided;

/// Ends a case that can neither confirm its law nor break it. [`for_draws`](crate::for_draws) counts
/// it and draws another. Anywhere else, the test fails.
#[track_caller]
#[expect(
    clippy::print_stderr,
    reason = "the harness shows this beside a failure"
)]
pub fn give_up(why: &str) -> ! {
    eprintln!("undecided at {}: {why}", panic::Location::caller());
    panic::resume_unwind(Box::new(Undecided))
}

/// The result of advancing a run that the test expects to go on.
pub trait UnlessHalted<T> {
    /// Returns the value.
    ///
    /// # Panics
    ///
    /// Panics if a user's program has failed. After any other halt, it [gives up](give_up).
    fn unless_halted(self) -> T;
}

impl<T> UnlessHalted<T> for Result<T, Halt> {
    #[track_caller]
    fn unless_halted(self) -> T {
        match self {
            Ok(value) => value,
            Err(Halt::Flooded) => give_up("a flood has halted the run"),
            Err(Halt::OutOfWork) => give_up("the run is out of work"),
            Err(Halt::ProgramFailed) => panic!("the run has halted, because a program has failed"),
        }
    }
}
