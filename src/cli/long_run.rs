//! Tells the user on standard error that a run without a screen takes long. Standard output stays the same at any speed.

use std::{
    io::{self, IsTerminal as _, Write as _},
    sync::mpsc,
    thread,
    time::Duration,
};

use laggard_sim::scenario::Scenario;

/// A workload with more operations gets a warning before the run begins.
const MANY_OPERATIONS: u64 = 200_000;

/// The time after which a message says that the work goes on.
const PROGRESS_DELAY: Duration = Duration::from_secs(5);

/// Does `work`, which plays `scenario`. It warns first if the preset asks for much. If the run is slow for any reason, a
/// person at the terminal also hears that it goes on.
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
    let (done, waits) = mpsc::channel::<()>();
    thread::scope(|scope| {
        scope.spawn(move || {
            if waits.recv_timeout(PROGRESS_DELAY) == Err(mpsc::RecvTimeoutError::Timeout) {
                let _ = writeln!(io::stderr(), "{name} is still running; Ctrl-C ends it.");
            }
        });
        let result = work();
        drop(done);
        result
    })
}
