//! Checks a law on random input, and prints the smallest run that breaks it.

use std::{
    cell::{Cell, RefCell},
    env,
    io::{self, Write as _},
    panic::{self, AssertUnwindSafe},
    thread,
};

use laggard_sim::work;
use proptest::{
    strategy::Strategy,
    test_runner::{TestCaseError, TestCaseResult, TestError, TestRunner},
};

use super::recording::record;
use crate::limits::{Undecided, limit_work_of_case, limit_work_of_test, proptest_config, seeds};

/// A law may leave this many cases undecided, or a tenth of its cases if that is more.
const MAX_UNDECIDED: u32 = 3;
/// Of these, only this many may exceed the limit on work, because each takes very long.
const MAX_OVERWORKED: u32 = 3;

/// Checks `property` on `cases` values of `strategy`. A case that [gives up](crate::give_up) or takes
/// too much work is undecided. It is counted, and another takes its place.
///
/// The property may update counters. Shrinking calls it again, but only after it has failed.
///
/// # Panics
///
/// Panics with the smallest input that was found to fail. If the property plays moves of the
/// engine, the message has their run as a preset. A law also fails if so many cases are undecided
/// that it would check little.
#[track_caller]
pub fn for_draws<S: Strategy>(
    cases: u32,
    strategy: &S,
    property: impl FnMut(S::Value) -> TestCaseResult,
) {
    // The runner accepts only `Fn`.
    let property = RefCell::new(property);
    let limits = CaseLimits::default();
    let mut runner = TestRunner::new(proptest_config(cases));
    let result = runner.run(strategy, |value| {
        let mut value = Some(value);
        limits.check(&mut || property.borrow_mut()(value.take().expect("one call")))
    });
    limit_work_of_test();
    match result {
        Ok(()) => limits.report_undecided(cases),
        Err(TestError::Abort(reason)) => panic!("{reason}"),
        Err(TestError::Fail(reason, value)) => {
            let input = format!("The smallest failing input: {value:?}");
            limit_work_of_case();
            let run = record(|| drop(property.borrow_mut()(value)));
            limit_work_of_test();
            let input = match run {
                Some(run) => run.failure_text(&input),
                None => input,
            };
            panic!("{reason}\n{input}");
        }
    }
}

/// Checks `law` on `count` consecutive [`seeds`]. It counts undecided cases as [`for_draws`] does.
#[track_caller]
pub fn for_seeds(count: u32, mut law: impl FnMut(u64)) {
    let limits = CaseLimits::default();
    for seed in seeds(count) {
        // The law panics if it is broken, so an error only says that the case is undecided.
        let _ = limits.check(&mut || {
            law(seed);
            Ok(())
        });
    }
    limit_work_of_test();
    limits.report_undecided(count);
}

/// What has happened to the cases of one law, apart from their verdicts.
#[derive(Default)]
struct CaseLimits {
    undecided: Cell<u32>,
    overworked: Cell<u32>,
}

impl CaseLimits {
    /// Plays one case. This is not generic, so that it is compiled only once.
    fn check(&self, case: &mut dyn FnMut() -> TestCaseResult) -> TestCaseResult {
        if self.overworked.get() > MAX_OVERWORKED {
            // Each attempt to shrink such a case could take as long again.
            return Ok(());
        }
        limit_work_of_case();
        let payload = match panic::catch_unwind(AssertUnwindSafe(case)) {
            Ok(verdict) => return verdict,
            Err(payload) => payload,
        };
        let is_undecided = if work::is_overdrawn() {
            self.overworked.update(|count| count + 1);
            self.overworked.get() <= MAX_OVERWORKED
        } else {
            payload.is::<Undecided>()
        };
        if !is_undecided {
            panic::resume_unwind(payload);
        }
        self.undecided.update(|count| count + 1);
        Err(TestCaseError::reject("the case is undecided"))
    }

    #[track_caller]
    fn report_undecided(&self, cases: u32) {
        let undecided = self.undecided.get();
        if undecided > 0 && env::var("RUNS").as_deref() == Ok("all") {
            let thread = thread::current();
            let test = thread.name().unwrap_or("a law");
            // The test harness hides what a passing test prints with `eprintln!`.
            let _ = writeln!(io::stderr(), "{test}: undecided plans: {undecided}");
        }
        assert!(
            undecided <= MAX_UNDECIDED.max(cases / 10),
            "{undecided} cases were undecided beside {cases} others; make the generator avoid them"
        );
    }
}
