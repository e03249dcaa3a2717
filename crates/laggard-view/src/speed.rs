//! The speed of virtual time.

use std::{fmt, time::Duration};

use laggard_sim::SimDuration;

/// The ratio of virtual time to wall time, in fixed levels from ×1/1000 to ×1000.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Speed(i8);

/// The levels of [`Speed`], which holds an index into this list. A negative index means slow
/// motion.
const FACTORS: [u32; 11] = [1, 2, 4, 5, 10, 20, 50, 100, 200, 500, 1000];
const MAX_INDEX: i8 = 10;
/// Replaces a duration that overflows. It is small enough to be added to any time of a run.
const MAX_NANOS: u64 = u64::MAX / 4;

impl Speed {
    /// Virtual time passes as fast as wall time.
    pub const NORMAL: Self = Self(0);

    /// Returns the next faster level, or the same one at the limit.
    #[must_use]
    pub fn faster(self) -> Self {
        Self((self.0 + 1).min(MAX_INDEX))
    }

    /// Returns the next slower level, or the same one at the limit.
    #[must_use]
    pub fn slower(self) -> Self {
        Self((self.0 - 1).max(-MAX_INDEX))
    }

    /// Returns the ratio as a pair of virtual time and wall time.
    fn parts(self) -> (u32, u32) {
        let factor = FACTORS[usize::from(self.0.unsigned_abs())];
        if self.0 < 0 { (1, factor) } else { (factor, 1) }
    }

    /// Returns the virtual time that passes in `wall`.
    pub fn virtual_span(self, wall: Duration) -> SimDuration {
        let (virtual_part, wall_part) = self.parts();
        let nanos = wall.as_nanos() * u128::from(virtual_part) / u128::from(wall_part);
        SimDuration(u64::try_from(nanos).unwrap_or(MAX_NANOS))
    }

    /// Returns the wall time in which `span` passes, rounded up.
    pub fn wall_duration(self, span: SimDuration) -> Duration {
        let (virtual_part, wall_part) = self.parts();
        let nanos = (u128::from(span.as_nanos()) * u128::from(wall_part))
            .div_ceil(u128::from(virtual_part));
        Duration::from_nanos(u64::try_from(nanos).unwrap_or(MAX_NANOS))
    }
}

impl fmt::Display for Speed {
    fn fmt(&self, f: &mut fmt::Formatter) -> fmt::Result {
        match self.parts() {
            (fast, 1) => write!(f, "×{fast}"),
            (_, slow) => write!(f, "×1/{slow}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn slower_undoes_faster_and_both_stop_at_the_ends() {
        let mut speed = Speed::NORMAL;
        for _ in 0..30 {
            speed = speed.faster();
        }
        assert_eq!(speed.to_string(), "×1000");
        for _ in 0..30 {
            speed = speed.slower();
        }
        assert_eq!(speed.to_string(), "×1/1000");
        assert_eq!(Speed::NORMAL.faster().slower(), Speed::NORMAL);
    }

    #[test]
    fn waiting_is_never_too_short() {
        for speed in (-MAX_INDEX..=MAX_INDEX).map(Speed) {
            for nanos in [1, 7, 999, 1_000_001] {
                assert!(
                    speed
                        .virtual_span(speed.wall_duration(SimDuration(nanos)))
                        .0
                        >= nanos
                );
            }
        }
    }
}
