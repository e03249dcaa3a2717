//! Virtual time: the simulation's (`SimTime`), a replica's own clock (`LocalTime`), lengths of time
//! (`SimDuration`), and the total order of a run's steps (`RunPosition`).

use std::{fmt, ops};

use serde::{Deserialize, Serialize};

/// Nanoseconds since the start of the run. Only the scheduler owns it; replicas see [`LocalTime`].
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct SimTime(pub u64);

/// A length of time in nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct SimDuration(pub u64);

/// The reading of one replica's clock: nanoseconds since the start of the run, with its skew and
/// drift.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct LocalTime(pub i64);

/// A position in a run: after `step` steps (an event or a command each), with the clock at
/// `time`. Several steps share an instant, so the time alone is not enough.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Serialize, Deserialize,
)]
pub struct RunPosition {
    /// The number of steps that have been performed.
    pub step: u64,
    /// The simulated time.
    #[serde(rename = "at")]
    pub time: SimTime,
}

impl RunPosition {
    /// Returns the position after every event at `time`.
    pub const fn end_of_instant(time: SimTime) -> Self {
        Self {
            step: u64::MAX,
            time,
        }
    }

    /// Returns a key that orders positions by time first. Positions on different branches of a run
    /// can only be compared by their times.
    pub const fn by_time(self) -> (SimTime, u64) {
        (self.time, self.step)
    }
}

impl SimDuration {
    /// No time.
    pub const ZERO: Self = Self(0);

    /// The shortest duration that is not zero.
    pub const NANOSECOND: Self = Self(1);

    /// The longest duration, about 584 years. Sums and products stop there.
    pub const MAX: Self = Self(u64::MAX);

    /// Returns `n` microseconds.
    pub const fn micros(n: u64) -> Self {
        Self(n * 1_000)
    }

    /// Returns `n` milliseconds.
    pub const fn millis(n: u64) -> Self {
        Self(n * 1_000_000)
    }

    /// Returns `n` seconds.
    pub const fn secs(n: u64) -> Self {
        Self(n * 1_000_000_000)
    }

    /// Returns the duration in nanoseconds.
    #[inline]
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Returns the duration in nanoseconds, as a float.
    #[expect(
        clippy::cast_precision_loss,
        reason = "spans of interest are far below 2^53 ns"
    )]
    pub fn as_nanos_f64(self) -> f64 {
        self.0 as f64
    }

    /// Returns the duration in seconds.
    pub fn as_secs_f64(self) -> f64 {
        self.as_nanos_f64() / 1e9
    }

    /// Converts a sample of a distribution, clamped to between 0 and about 292 years.
    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_sign_loss,
        reason = "clamped to 0..2^63"
    )]
    pub fn from_nanos_f64(nanos: f64) -> Self {
        // The cast goes through `i64`, because the processor converts a float to a signed integer
        // in one instruction.
        Self(nanos.clamp(0.0, 9.2e18) as i64 as u64)
    }

    /// Returns the difference, or zero if `other` is longer.
    #[inline]
    #[must_use]
    pub const fn saturating_sub(self, other: Self) -> Self {
        Self(self.0.saturating_sub(other.0))
    }

    /// Divides the duration, and rounds up to the next nanosecond.
    #[inline]
    #[must_use]
    pub const fn div_ceil(self, divisor: u64) -> Self {
        Self(self.0.div_ceil(divisor))
    }

    /// Returns how many whole `unit`s fit into the duration. `unit` must not be zero.
    #[inline]
    pub const fn whole(self, unit: Self) -> u64 {
        self.0 / unit.0
    }

    /// Returns this duration times `percent` / 100, saturating.
    #[must_use]
    pub fn scaled(self, percent: u32) -> Self {
        if percent == 100 {
            self
        } else {
            self.multiplied(percent)
        }
    }

    #[inline(never)]
    fn multiplied(self, percent: u32) -> Self {
        let scaled = u128::from(self.0) * u128::from(percent) / 100;
        Self(u64::try_from(scaled).unwrap_or(u64::MAX / 2))
    }
}

impl SimTime {
    /// The start of a run.
    pub const ZERO: Self = Self(0);

    /// A time after every event. As a limit, it lets a run go on for as long as it has events.
    pub const MAX: Self = Self(u64::MAX);

    /// Returns the nanoseconds since the start of the run.
    #[inline]
    pub const fn as_nanos(self) -> u64 {
        self.0
    }

    /// Returns the time since `earlier`; zero if `earlier` is later.
    pub fn since(self, earlier: Self) -> SimDuration {
        SimDuration(self.0.saturating_sub(earlier.0))
    }

    /// Returns the last time that is printed like this one, because printing drops digits. A time
    /// that has such digits itself is returned unchanged.
    #[must_use]
    pub fn last_printed_alike(self) -> Self {
        let millisecond = SimDuration::millis(1).as_nanos();
        let unit = if self.0 < millisecond {
            SimDuration::micros(1).as_nanos()
        } else {
            millisecond
        };
        if self.0.is_multiple_of(unit) {
            Self(self.0.saturating_add(unit - 1))
        } else {
            self
        }
    }
}

impl ops::Add<SimDuration> for SimTime {
    type Output = Self;

    fn add(self, span: SimDuration) -> Self {
        Self(self.0.saturating_add(span.0))
    }
}

impl ops::Add for SimDuration {
    type Output = Self;

    #[inline]
    fn add(self, other: Self) -> Self {
        Self(self.0.saturating_add(other.0))
    }
}

impl ops::Mul<u64> for SimDuration {
    type Output = Self;

    #[inline]
    fn mul(self, factor: u64) -> Self {
        Self(self.0.saturating_mul(factor))
    }
}

impl ops::Div<u64> for SimDuration {
    type Output = Self;

    #[inline]
    fn div(self, divisor: u64) -> Self {
        Self(self.0 / divisor)
    }
}

impl fmt::Display for SimTime {
    /// Writes `50 ms`, `1.5 s` or `27 min 6.2 s`. The alternate form, `{:#}`, is one word, as for the
    /// name of a file: `12.40s`, and from one hour on `4:00:13.04`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const HOUR: u64 = 3_600;
        if !f.alternate() {
            return f.write_str(&with_units(*self));
        }
        let seconds = self.as_nanos() / 1_000_000_000;
        let rest = self.as_nanos() / 10_000_000 % 100;
        if seconds < HOUR {
            return write!(f, "{seconds}.{rest:02}s");
        }
        write!(
            f,
            "{}:{:02}:{:02}.{rest:02}",
            seconds / HOUR,
            seconds / 60 % 60,
            seconds % 60
        )
    }
}

fn with_units(at: SimTime) -> String {
    const MINUTE: u64 = 60_000;
    const HOUR: u64 = 60 * MINUTE;
    let micros = at.as_nanos() / 1_000;
    let millis = micros / 1_000;
    match millis {
        0 if micros > 0 => return format!("{} ms", thousandths(micros)),
        1..1_000 => return format!("{millis} ms"),
        _ if millis < 2 * MINUTE => return format!("{} s", thousandths(millis)),
        _ => {}
    }

    let mut parts = Vec::new();
    if millis >= HOUR {
        parts.push(format!("{} h", millis / HOUR));
    }
    if !millis.is_multiple_of(HOUR) {
        parts.push(format!("{} min", millis % HOUR / MINUTE));
    }
    if !millis.is_multiple_of(MINUTE) {
        parts.push(format!("{} s", thousandths(millis % MINUTE)));
    }
    parts.join(" ")
}

/// Returns `1.5` for 1,500.
fn thousandths(count: u64) -> String {
    let text = format!("{}.{:03}", count / 1_000, count % 1_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

impl fmt::Display for SimDuration {
    /// Writes about three digits in a suitable unit: `80ms`, `1.5s`, `3h`, `250us`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        const UNITS: [(u64, &str); 6] = [
            (3_600_000_000_000, "h"),
            (60_000_000_000, "min"),
            (1_000_000_000, "s"),
            (1_000_000, "ms"),
            (1_000, "us"),
            (1, "ns"),
        ];
        let Some(&(unit, name)) = UNITS.iter().find(|(unit, _)| self.0 >= *unit) else {
            return write!(f, "0s");
        };
        let whole = self.0 / unit;
        let decimals = match whole {
            0..10 => 2,
            10..100 => 1,
            _ => 0,
        };
        let scale = 10_u64.pow(decimals);
        let rest = u128::from(self.0 % unit) * u128::from(scale) / u128::from(unit);
        if rest == 0 {
            return write!(f, "{whole}{name}");
        }
        let digits = format!("{rest:0width$}", width = decimals as usize);
        write!(f, "{whole}.{}{name}", digits.trim_end_matches('0'))
    }
}

impl fmt::Display for RunPosition {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} (step {})", self.time, self.step)
    }
}

/// Describes a clock's offset in nanoseconds: `2s ahead`, `300ms behind` or `right`.
pub fn describe_skew(offset: i64) -> String {
    let span = SimDuration(offset.unsigned_abs());
    match offset {
        0 => "right".into(),
        1.. => format!("{span} ahead"),
        ..0 => format!("{span} behind"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_alternate_form_prints_as_seconds_and_from_an_hour_on_as_a_clock() {
        let check = |hundredths: u64, text: &str| {
            assert_eq!(format!("{:#}", SimTime(hundredths * 10_000_000)), text);
        };
        check(0, "0.00s");
        check(1_240, "12.40s");
        check(359_999, "3599.99s");
        check(360_000, "1:00:00.00");
        check(1_441_304, "4:00:13.04");
        check(360_000 * 100 + 6_005, "100:01:00.05");
    }

    #[test]
    fn spans_print_in_the_unit_that_suits() {
        let check = |nanos, text: &str| assert_eq!(SimDuration(nanos).to_string(), text);
        check(0, "0s");
        check(80_000_000, "80ms");
        check(1_500_000_000, "1.5s");
        check(1_849_000_000, "1.84s");
        check(250_000, "250us");
        check(3 * 3_600_000_000_000, "3h");
    }
}
