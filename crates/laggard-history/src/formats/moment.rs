//! The times of a file, which are numbers in any unit or dates. Only their order matters.

use std::time::UNIX_EPOCH;

use super::place::{LineColumn, ParseResult};

/// This leaves room for 64 bits before the point.
const FRACTION_BITS: u32 = 60;

/// What a time or a remark says, in EDN or in JSON.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Scalar<'a> {
    /// Nil, or a value with nothing in it.
    Empty,
    Flag(bool),
    Integer(i128),
    Float(f64),
    Word(&'a str),
    Other,
}

/// A time as a fixed-point number, because a float cannot tell the nanoseconds of today apart.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Moment(i128);

impl Moment {
    /// Reads the field called `name`. Returns `None` if it is empty.
    pub(super) fn read(
        name: &str,
        value: Scalar<'_>,
        position: LineColumn,
    ) -> ParseResult<Option<Self>> {
        if value == Scalar::Empty {
            return Ok(None);
        }
        Self::parse(value).map(Some).ok_or_else(|| {
            position.error(
                format!("the field `{name}` is neither a number nor a date"),
                r#"write a time as a number in any unit, or as "2026-12-01T10:00:00.123Z""#,
            )
        })
    }

    pub(super) fn parse(value: Scalar<'_>) -> Option<Self> {
        match value {
            Scalar::Integer(number) => Self::of_integer(number),
            Scalar::Float(number) => Self::of_float(number),
            Scalar::Word(text) => Self::of_text(text.trim()),
            Scalar::Empty | Scalar::Flag(_) | Scalar::Other => None,
        }
    }

    /// Returns the time if it is a natural number.
    pub(super) fn whole(self) -> Option<u64> {
        if self.0.trailing_zeros() < FRACTION_BITS {
            return None;
        }
        u64::try_from(self.0 >> FRACTION_BITS).ok()
    }

    fn of_integer(number: i128) -> Option<Self> {
        number.checked_mul(1 << FRACTION_BITS).map(Self)
    }

    #[expect(
        clippy::cast_possible_truncation,
        clippy::cast_precision_loss,
        reason = "the range is checked, and rounding keeps the order"
    )]
    fn of_float(number: f64) -> Option<Self> {
        let scaled = number * (1_u64 << FRACTION_BITS) as f64;
        (scaled.abs() < i128::MAX as f64).then_some(Self(scaled as i128))
    }

    fn of_text(text: &str) -> Option<Self> {
        // EDN marks exact numbers with these letters.
        let number = text.trim_end_matches(['M', 'N']);
        match (number.parse(), number.parse()) {
            (Ok(integer), _) => Self::of_integer(integer),
            (_, Ok(float)) => Self::of_float(float),
            (Err(_), Err(_)) => Self::of_date(text),
        }
    }

    /// Reads a date of RFC 3339 as nanoseconds. One without a zone counts as UTC.
    fn of_date(text: &str) -> Option<Self> {
        let (local, minutes_ahead) = split_zone(text).unwrap_or((text, 0));
        let time = humantime::parse_rfc3339_weak(&local.replace(',', ".")).ok()?;
        let nanos = i128::try_from(time.duration_since(UNIX_EPOCH).ok()?.as_nanos()).ok()?;
        Self::of_integer(nanos - minutes_ahead * 60_000_000_000)
    }
}

/// Splits off a zone such as `+02:00` or `-0500`, which `humantime` does not read, as minutes.
fn split_zone(date: &str) -> Option<(&str, i128)> {
    let (local, zone) = date.split_at(date.rfind(['+', '-'])?);
    let digits: i16 = zone.replace(':', "").parse().ok()?;
    let minutes = i128::from(digits / 100 * 60 + digits % 100);
    (local.contains(':') && zone.len() >= "+0200".len()).then_some((local.trim_end(), minutes))
}

/// Returns a function that gives each of `all` its place in their order. Equal ones share a place.
pub(super) fn ranking<T: Ord>(mut all: Vec<T>) -> impl Fn(T) -> u64 {
    all.sort();
    move |one| all.partition_point(|other| *other < one) as u64
}
