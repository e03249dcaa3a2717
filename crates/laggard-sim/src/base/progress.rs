//! The values that periodic work keeps increasing even when nothing else happens.

use super::SimTime;

/// How a value grows while a cluster is quiet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Growth {
    /// It counts rounds or messages, so it grows by the same amount in every period.
    Counter,
    /// It is a time, which either stays the same or is renewed in every period.
    Instant,
}

/// Visits the counters and times that periodic work increases, and may change them.
///
/// Each part of a simulation lists such values in a method `visit_progress`. A value that is
/// missing there does no harm, except that the simulation cannot pass over quiet time.
pub(crate) struct ProgressVisitor<'a>(pub(crate) &'a mut dyn FnMut(Growth, &mut u64));

impl ProgressVisitor<'_> {
    pub(crate) fn counter(&mut self, counter: &mut u64) {
        (self.0)(Growth::Counter, counter);
    }

    /// Visits a counter that stops at the largest `u32`.
    pub(crate) fn short_counter(&mut self, counter: &mut u32) {
        let mut wide = u64::from(*counter);
        self.counter(&mut wide);
        *counter = u32::try_from(wide).unwrap_or(u32::MAX);
    }

    pub(crate) fn instant(&mut self, instant: &mut SimTime) {
        (self.0)(Growth::Instant, &mut instant.0);
    }

    pub(crate) fn instants<'t>(&mut self, instants: impl IntoIterator<Item = &'t mut SimTime>) {
        for instant in instants {
            self.instant(instant);
        }
    }
}
