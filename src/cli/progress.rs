//! One line on a terminal that tells how far many runs have come, and the time left. Elsewhere it prints nothing.

use std::{
    io::{self, IsTerminal as _, Write as _},
    time::{Duration, Instant},
};

use laggard_sim::units::group_digits;

/// The time before the first line, and between two.
const INTERVAL: Duration = Duration::from_millis(250);
const ERASE_LINE: &str = "\r\x1b[K";

#[derive(Debug)]
pub(super) struct ProgressLine {
    total: u64,
    /// The runs that were done before the start.
    resumed: u64,
    done: u64,
    /// `None` without a terminal.
    started: Option<Instant>,
    /// The time of the last line since the start; zero before the first one.
    shown_at: Duration,
}

impl ProgressLine {
    #[expect(clippy::disallowed_methods, reason = "the time left reaches no result")]
    pub(super) fn new(resumed: u64, total: u64) -> Self {
        let started = io::stderr().is_terminal().then(Instant::now);
        Self {
            total,
            resumed,
            done: resumed,
            started,
            shown_at: Duration::ZERO,
        }
    }

    pub(super) fn advance(&mut self, runs: usize) {
        self.done += runs as u64;
        let elapsed = self.started.map(|started| started.elapsed());
        let Some(elapsed) = elapsed.filter(|elapsed| *elapsed >= self.shown_at + INTERVAL) else {
            return;
        };
        self.shown_at = elapsed;
        let [played, left] = [
            self.done - self.resumed,
            self.total.saturating_sub(self.done),
        ]
        .map(u128::from);
        let time = match (elapsed.as_millis() * left / played.max(1)).div_ceil(1_000) {
            seconds @ ..120 => format!("{seconds} s"),
            seconds @ ..7_200 => format!("{} min", seconds / 60),
            seconds => format!("{} h", group_digits(seconds / 3_600)),
        };
        let [done, total] = [self.done, self.total].map(group_digits);
        let _ = write!(
            io::stderr(),
            "{ERASE_LINE}{done} of {total} runs, about {time} left"
        );
    }
}

impl Drop for ProgressLine {
    fn drop(&mut self) {
        if !self.shown_at.is_zero() {
            let _ = write!(io::stderr(), "{ERASE_LINE}");
        }
    }
}
