//! Chooses the number of decimals for times. Two are usual, but events less than 10 ms apart need
//! three, or they would seem simultaneous.

use laggard_sim::{SimDuration, SimTime};

const HUNDREDTH: SimDuration = SimDuration::millis(10);
const MILLISECOND: SimDuration = SimDuration::millis(1);

/// The number of decimals with which times are shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimePrecision {
    /// Two decimals.
    Hundredths,
    /// Three decimals.
    Milliseconds,
}

impl TimePrecision {
    /// Returns the precision for `times`, which must be in ascending or descending order. The
    /// precision is milliseconds if a time differs from its neighbor or from zero only in the third
    /// decimal.
    pub fn of(times: impl IntoIterator<Item = SimTime>) -> Self {
        let mut before = SimTime::ZERO;
        let is_close = |one: SimTime, other: SimTime| {
            let one = one.since(SimTime::ZERO);
            let other = other.since(SimTime::ZERO);
            one.whole(HUNDREDTH) == other.whole(HUNDREDTH)
                && one.whole(MILLISECOND) != other.whole(MILLISECOND)
        };
        let needs_more =
            |at| is_close(std::mem::replace(&mut before, at), at) || is_close(SimTime::ZERO, at);
        if times.into_iter().any(needs_more) {
            Self::Milliseconds
        } else {
            Self::Hundredths
        }
    }

    /// Works like [`Self::of`], for times in any order.
    pub fn of_unordered(times: impl IntoIterator<Item = SimTime>) -> Self {
        let mut times: Vec<SimTime> = times.into_iter().collect();
        times.sort_unstable();
        Self::of(times)
    }

    /// Formats a time with this precision.
    pub fn format(self, at: SimTime) -> String {
        self.apply(at)
    }

    /// Like [`Self::format`], with a space before the unit.
    pub fn format_spaced(self, at: SimTime) -> String {
        self.apply(at.spaced())
    }

    fn apply(self, at: impl std::fmt::Display) -> String {
        match self {
            Self::Hundredths => at.to_string(),
            Self::Milliseconds => format!("{at:#}"),
        }
    }
}
