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
use crate::limits::{FloodedRun, limit_work_of_case, limit_work_of_test, proptest_config};

/// A law may reject this many flooded runs, or a tenth of its cases if that is more.
const MAX_FLOODS: u32 = 3;

/// Checks `property` on `cases` values of `strategy`. A value whose run is
/// [flooded](crate::UnlessHalted) is rejected and counted, and another takes its place.
///
/// The property may update counters. Shrinking calls it again, but only after it has failed.
///
/// # Panics
///
/// Panics with the smallest input that was found to fail. If the property plays moves of the
/// engine, the message has their run as a preset. A case that takes too much work fails too, and so
/// does a law whose runs are flooded so often that it would check little.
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
        Ok(()) => limits.report_floods(cases),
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

/// What has happened to the cases of one law, apart from their verdicts.
#[derive(Default)]
struct CaseLimits {
    floods: Cell<u32>,
    has_overworked: Cell<bool>,
}

impl CaseLimits {
    /// Plays one case. This is not generic, so that it is compiled only once.
    fn check(&self, case: &mut dyn FnMut() -> TestCaseResult) -> TestCaseResult {
        if self.has_overworked.get() {
            // Each attempt to shrink such a case could take as long again.
            return Ok(());
        }
        limit_work_of_case();
        let result = panic::catch_unwind(AssertUnwindSafe(case));
        self.has_overworked.set(work::is_overdrawn());
        match result {
            Ok(verdict) => verdict,
            Err(payload) if payload.is::<FloodedRun>() => {
                self.floods.set(self.floods.get() + 1);
                Err(TestCaseError::reject("the run is flooded"))
            }
            Err(payload) => panic::resume_unwind(payload),
        }
    }

    #[track_caller]
    fn report_floods(&self, cases: u32) {
        let floods = self.floods.get();
        if floods == 0 {
            return;
        }
        if env::var("RUNS").as_deref() == Ok("all") {
            let thread = thread::current();
            let test = thread.name().unwrap_or("a law");
            // The test harness hides what a passing test prints with `eprintln!`.
            let _ = writeln!(io::stderr(), "{test}: flooded plans rejected: {floods}");
        }
        assert!(
            floods <= MAX_FLOODS.max(cases / 10),
            "{floods} runs were flooded beside {cases} others; make the generator avoid floods"
        );
    }
}
