//! Reads the wall clock, and detects when the machine is too busy for reliable timing.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

#[expect(clippy::disallowed_methods, reason = "real servers live in real time")]
pub(crate) fn now() -> Instant {
    Instant::now()
}

const TICK: Duration = Duration::from_millis(20);

/// Tracks the longest delay with which a sleeping thread was woken, in milliseconds.
#[derive(Debug, Default)]
pub(crate) struct WakeupLatency(Arc<AtomicU64>);

impl WakeupLatency {
    /// Starts to measure in a background thread, until the result is dropped. The servers run on
    /// the same machine, so they suffer similar delays.
    pub(crate) fn watch() -> Self {
        let lateness = Self::default();
        let worst = Arc::downgrade(&lateness.0);
        thread::spawn(move || {
            while let Some(worst) = worst.upgrade() {
                let since = now();
                thread::sleep(TICK);
                let late = since.elapsed().saturating_sub(TICK).as_millis();
                worst.fetch_max(u64::try_from(late).unwrap_or(u64::MAX), Ordering::Relaxed);
            }
        });
        lateness
    }

    pub(crate) fn worst(&self) -> Duration {
        Duration::from_millis(self.0.load(Ordering::Relaxed))
    }
}
