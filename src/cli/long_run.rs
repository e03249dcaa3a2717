//! Limits the work of a command without a screen, and warns on standard error if it takes long.
//! Standard output is the same regardless of how slow the run is.

use std::{
    io::{self, IsTerminal as _, Write as _},
    sync::mpsc,
    thread,
    time::Duration,
};

use laggard_run::{Outcome, Timeline, is_cut_off};
use laggard_sim::{scenario::Scenario, work};

use super::{args::WorkArg, error::exit_code, output::print_error};

/// A workload with more operations gets a warning before the run begins.
const MANY_OPERATIONS: u64 = 200_000;

/// The time after which a message says that the run is still going.
const PROGRESS_DELAY: Duration = Duration::from_secs(2);

/// The units of work for a run. They take one to three seconds in a release build.
const RUN_LIMIT: u64 = 6_000_000;

/// The units of work for a run together with all the experiments that explain it.
const EXPLANATION_LIMIT: u64 = 16_000_000;

/// What follows the output of a command that has reached the limit.
pub(super) const WAY_ON: &str = "the limit on work was reached\nhelp: add --no-work-limit to go on, or shorten the longest pause, timeout or latency";

impl WorkArg {
    fn limited<T>(self, units: u64, task: impl FnOnce() -> T) -> T {
        work::limited(if self.no_work_limit { u64::MAX } else { units }, task)
    }

    /// Calls `task`, which plays and explains a run, with the limit on work, unless that is lifted.
    pub(super) fn limit_explanation<T>(self, task: impl FnOnce() -> T) -> T {
        self.limited(EXPLANATION_LIMIT, task)
    }

    /// Works like [`with_progress_message`] under the limit, and says how to go on if that is reached.
    pub(super) fn play<T>(self, name: &str, scenario: &Scenario, task: impl FnOnce() -> T) -> T {
        self.limited(RUN_LIMIT, || {
            let result = with_progress_message(name, scenario, task);
            if work::is_spent() {
                print_error(&format!("warning: {WAY_ON}"));
            }
            result
        })
    }
}

/// Calls `work`, which plays `scenario`. Warns beforehand if the workload is large. On a terminal,
/// it also prints a message if the run turns out to be slow.
pub(super) fn with_progress_message<T>(
    name: &str,
    scenario: &Scenario,
    work: impl FnOnce() -> T,
) -> T {
    if laggard_run::workload_operations(scenario) > MANY_OPERATIONS {
        let why = format!("its workload asks for more than {MANY_OPERATIONS} operations");
        let help = "give the workload an earlier `stop` or a lower `rate`; Ctrl-C ends the run";
        let _ = writeln!(
            io::stderr(),
            "warning: {name} may be too long: {why}\nhelp: {help}"
        );
    }
    with_delayed_message(&format!("{name} is still running"), work)
}

/// Warns if the run has ended before its script. Returns the exit status of a command whose result
/// needs all of the run. A program that has failed ends its run for good, so that result is whole.
pub(super) fn warn_of_early_end(timeline: &Timeline) -> u8 {
    if !is_cut_off(timeline) {
        return 0;
    }
    let simulation = timeline.simulation();
    let (reason, outcome) = match (simulation.program_failure(), simulation.flood()) {
        (Some(failure), _) => (format!("the program has failed: {failure}"), Outcome::Holds),
        (_, Some(flood)) => (format!("{flood}; {}", flood.remedy()), Outcome::Unknown),
        _ => (
            "it is too long; shorten its longest pause".to_owned(),
            Outcome::Unknown,
        ),
    };
    let end = timeline.position().time;
    print_error(&format!("warning: the run ends at {end}, because {reason}"));
    exit_code(outcome)
}

/// Calls `work`, and prints `message` on a terminal if that turns out to be slow.
pub(super) fn with_delayed_message<T>(message: &str, work: impl FnOnce() -> T) -> T {
    if !io::stderr().is_terminal() {
        return work();
    }

    let (done, finished) = mpsc::channel::<()>();
    thread::scope(|scope| {
        scope.spawn(move || {
            if finished.recv_timeout(PROGRESS_DELAY) == Err(mpsc::RecvTimeoutError::Timeout) {
                let _ = writeln!(io::stderr(), "{message}; Ctrl-C ends it.");
            }
        });
        let result = work();
        drop(done);
        result
    })
}
