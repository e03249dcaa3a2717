//! A cache of the results of the last look-aheads. A result is kept until the run passes the
//! position up to which it is valid, or until the run gets a command or another seed.

use std::{
    fmt,
    sync::{Mutex, MutexGuard, PoisonError},
};

use crate::base::RunPosition;

/// The kind of change that a look-ahead searches for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AwaitedChange {
    /// A replica stores or discards a write.
    Data,
    /// A role, a belief or a hint changes.
    Status,
}

/// The answer of one look-ahead.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct ChangeForecast {
    /// False only if the change never comes without a command.
    pub(super) may_come: bool,
    /// Until the run reaches this step or this time, a new look-ahead would give the same answer.
    pub(super) valid_before: RunPosition,
}

/// One forecast for each [`AwaitedChange`]. A clone keeps them, because it has the same future.
#[derive(Default)]
pub(in crate::sim) struct ForecastCache(Mutex<[ChangeForecast; 2]>);

impl ForecastCache {
    pub(super) fn may_come(
        &self,
        awaited: AwaitedChange,
        now: RunPosition,
        look_ahead: impl FnOnce() -> ChangeForecast,
    ) -> bool {
        // A look-ahead clones the simulation with this cache, so it must not run under the lock.
        let mut forecast = self.lock()[awaited as usize];
        if now.step >= forecast.valid_before.step || now.time >= forecast.valid_before.time {
            forecast = look_ahead();
            self.lock()[awaited as usize] = forecast;
        }
        forecast.may_come
    }

    pub(in crate::sim) fn clear(&mut self) {
        *self = Self::default();
    }

    fn lock(&self) -> MutexGuard<'_, [ChangeForecast; 2]> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Clone for ForecastCache {
    fn clone(&self) -> Self {
        Self(Mutex::new(*self.lock()))
    }
}

impl fmt::Debug for ForecastCache {
    /// Prints no contents, so that a query does not change the debug output of a simulation.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("ForecastCache")
    }
}
