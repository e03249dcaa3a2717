//! Times have two decimals. A list whose events are less than 10 ms apart shows milliseconds, or they would seem simultaneous.

use laggard_sim::{SimDuration, SimTime};

const HUNDREDTH: SimDuration = SimDuration::millis(10);
const MILLISECOND: SimDuration = SimDuration::millis(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TimePrecision {
    Hundredths,
    Milliseconds,
}

impl TimePrecision {
    /// The precision for a list of times, in either order. It has milliseconds if only they tell a time from its neighbour, or
    /// from the beginning of the run.
    pub fn of(times: impl IntoIterator<Item = SimTime>) -> Self {
        let mut before = SimTime::ZERO;
        let is_close = |one: SimTime, other: SimTime| {
            one.0 / HUNDREDTH.0 == other.0 / HUNDREDTH.0
                && one.0 / MILLISECOND.0 != other.0 / MILLISECOND.0
        };
        let needs_more =
            |at| is_close(std::mem::replace(&mut before, at), at) || is_close(SimTime::ZERO, at);
        if times.into_iter().any(needs_more) {
            Self::Milliseconds
        } else {
            Self::Hundredths
        }
    }

    pub fn format(self, at: SimTime) -> String {
        match self {
            Self::Hundredths => at.to_string(),
            Self::Milliseconds => format!("{at:#}"),
        }
    }
}
