//! The wall clock, read in one place, and whether it can be trusted.

use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    thread,
    time::{Duration, Instant},
};

#[expect(clippy::disallowed_methods, reason = "real servers live in real time")]
pub fn now() -> Instant {
    Instant::now()
}

const TICK: Duration = Duration::from_millis(20);

/// The largest delay of this machine, in milliseconds.
#[derive(Debug, Default)]
pub struct WakeupLatency(Arc<AtomicU64>);

impl WakeupLatency {
    /// Measures from now on how late a sleeping thread wakes: the servers are as late.
    pub fn watch() -> Self {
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

    pub fn worst(&self) -> Duration {
        Duration::from_millis(self.0.load(Ordering::Relaxed))
    }
}
