//! A line that shows how many runs are done and how much time is left. It appears only if standard
//! error is a terminal.

use std::{
    io::{self, IsTerminal as _, Write as _},
    time::{Duration, Instant},
};

use laggard_sim::units::group_digits;

/// The time between two updates of the line, and before the first.
const INTERVAL: Duration = Duration::from_millis(250);
/// The number of cells in the bar.
const BAR_WIDTH: u64 = 20;
const ERASE_LINE: &str = "\r\x1b[K";

#[derive(Debug)]
pub(super) struct ProgressLine {
    total: u64,
    /// The number of runs that an earlier process had already done.
    resumed: u64,
    done: u64,
    /// The time of the start, or `None` without a terminal.
    started: Option<Instant>,
    /// The time from the start to the last update. It is zero before the first update.
    shown_at: Duration,
}

impl ProgressLine {
    #[expect(
        clippy::disallowed_methods,
        reason = "the estimate does not affect any result"
    )]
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
        let Some(started) = self.started else {
            return;
        };
        let elapsed = started.elapsed();
        if elapsed < self.shown_at + INTERVAL {
            return;
        }
        self.shown_at = elapsed;

        let played = u128::from(self.done - self.resumed);
        let left = u128::from(self.total.saturating_sub(self.done));
        let time = match (elapsed.as_millis() * left / played.max(1)).div_ceil(1_000) {
            seconds @ ..120 => format!("{seconds} s"),
            seconds @ ..7_200 => format!("{} min", seconds / 60),
            seconds => format!("{} h", group_digits(seconds / 3_600)),
        };
        let done = group_digits(self.done);
        let total = group_digits(self.total);
        let cells = (1..=BAR_WIDTH)
            .map(|cell| cell <= self.done.saturating_mul(BAR_WIDTH) / self.total.max(1));
        let bar: String = cells
            .map(|is_done| if is_done { '#' } else { '-' })
            .collect();
        let _ = write!(
            io::stderr(),
            "{ERASE_LINE}[{bar}] {done} of {total} runs, about {time} left"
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
