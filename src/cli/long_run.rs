//! Warns on standard error if a run without a screen takes a long time. Standard output is the same
//! regardless of how slow the run is.

use std::{
    io::{self, IsTerminal as _, Write as _},
    sync::mpsc,
    thread,
    time::Duration,
};

use laggard_sim::scenario::Scenario;

/// A workload with more operations gets a warning before the run begins.
const MANY_OPERATIONS: u64 = 200_000;

/// The time after which a message says that the run is still going.
const PROGRESS_DELAY: Duration = Duration::from_secs(5);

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
            "warning: {name} may take minutes: {why}\nhelp: {help}"
        );
    }
    if !io::stderr().is_terminal() {
        return work();
    }

    let (done, finished) = mpsc::channel::<()>();
    thread::scope(|scope| {
        scope.spawn(move || {
            if finished.recv_timeout(PROGRESS_DELAY) == Err(mpsc::RecvTimeoutError::Timeout) {
                let _ = writeln!(io::stderr(), "{name} is still running; Ctrl-C ends it.");
            }
        });
        let result = work();
        drop(done);
        result
    })
}
