//! Quantities with a unit, which [`units`](crate::units) reads and writes.

use std::fmt;

use serde::{
    Deserialize, Deserializer, Serialize, Serializer,
    de::{self, Error as _, Visitor},
};

use crate::{
    action::SpeculationDelay,
    base::{Probability, SimDuration},
    units::{
        Rate, UnitError, parse_drift, parse_duration, parse_duration_or_off,
        parse_duration_or_unlimited, parse_rate, parse_share, parse_signed_duration, parse_size,
        write_duration, write_share, write_signed_duration,
    },
};

/// A span of time that may be negative, in nanoseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SignedDuration(pub i64);

/// A duration, or `None` for `off`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DurationOrOff(pub Option<SimDuration>);

/// A duration, or `None` for `-1`, which means no limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DurationOrUnlimited(pub Option<SimDuration>);

/// How long a read waits before it asks one more replica, or `None` for `off`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SpeculativeRetry(pub Option<SpeculationDelay>);

/// A number of bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ByteSize(pub u64);

/// How much faster a clock runs than true time, in parts per million.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClockDrift(pub i32);

/// A serde visitor that reads the text of a quantity. Zero needs no unit, so it may arrive as a
/// number instead of a string.
struct QuantityText;

impl Visitor<'_> for QuantityText {
    type Value = String;

    fn expecting(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        out.write_str("a number with its unit")
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<String, E> {
        Ok(text.to_owned())
    }

    fn visit_u64<E: de::Error>(self, number: u64) -> Result<String, E> {
        Ok(number.to_string())
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<String, E> {
        Ok(number.to_string())
    }
}

/// Implements `Deserialize` and `JsonSchema` for a quantity, and `Serialize` if a writer is given.
/// The four literals are the schema's name, unit, pattern and description. A literal after `or` is
/// a number besides 0 that needs no unit.
macro_rules! quantity {
    ($quantity:ty => $name:literal $unit:literal $pattern:literal $shown:literal $(or $number:literal)?, $read:expr $(, $write:expr)?) => {
        impl<'de> Deserialize<'de> for $quantity {
            fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
                let read: fn(&str) -> Result<Self, UnitError> = $read;
                read(&deserializer.deserialize_any(QuantityText)?).map_err(D::Error::custom)
            }
        }

        $(impl Serialize for $quantity {
            /// Writes zero as a bare number, because it needs no unit, and every other value as a
            /// string.
            fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
                let write: fn(Self) -> String = $write;
                let text = write(*self);
                if text == "0" { serializer.serialize_u8(0) } else { serializer.serialize_str(&text) }
            }
        })?

        #[cfg(feature = "schema")]
        impl schemars::JsonSchema for $quantity {
            fn schema_name() -> std::borrow::Cow<'static, str> {
                $name.into()
            }

            fn json_schema(_: &mut schemars::SchemaGenerator) -> schemars::Schema {
                schemars::json_schema!({
                    "description": $shown,
                    "anyOf": [{ "type": "string", "pattern": $pattern }, { "enum": [0 $(, $number)?] }],
                    "x-unit": $unit,
                })
            }
        }
    };
}

quantity!(
    SimDuration => "Duration" "duration" r"^\+?([0-9]+(\.[0-9]+)? *(ns|us|µs|μs|ms|s|m|min|h|d)|0)$"
    "A span of time with its unit (ns, us, ms, s, min, h, d), such as 80ms, 1.5s or 3h; 0 needs none.",
    |text| parse_duration(text).map(Self), |span| write_duration(span.0)
);

quantity!(
    SignedDuration => "SignedDuration" "signed-duration"
    r"^[-+]?([0-9]+(\.[0-9]+)? *(ns|us|µs|μs|ms|s|m|min|h|d)|0)$"
    "A span of time with its unit (ns, us, ms, s, min, h, d) that may be negative, such as +2s or -250ms.",
    |text| parse_signed_duration(text).map(Self), |span| write_signed_duration(span.0)
);

quantity!(
    Probability => "Share" "share" r"^\+?([0-9]+(\.[0-9]+)? *%|0)$"
    "A share from 0% to 100%, such as 5% or 0.25%; 0 needs no unit.",
    |text| parse_share(text).map(|parts| Self::new(parts).unwrap_or(Self::ALWAYS)), |share| write_share(share.per_million())
);

quantity!(
    DurationOrOff => "DurationOrOff" "duration-or-off"
    r"^(off|\+?([0-9]+(\.[0-9]+)? *(ns|us|µs|μs|ms|s|m|min|h|d)|0))$"
    "A span of time with its unit (ns, us, ms, s, min, h, d), such as 500ms; or `off`.",
    |text| parse_duration_or_off(text).map(|span| Self(span.map(SimDuration))),
    |span| span.0.map_or_else(|| "off".to_owned(), |span| write_duration(span.0))
);

quantity!(
    DurationOrUnlimited => "DurationOrUnlimited" "duration-or-unlimited"
    r"^(-1|\+?([0-9]+(\.[0-9]+)? *(ns|us|µs|μs|ms|s|m|min|h|d)|0))$"
    "A span of time with its unit (ns, us, ms, s, min, h, d), such as 30s; or -1 for no limit." or -1,
    |text| parse_duration_or_unlimited(text).map(|span| Self(span.map(SimDuration)))
);

quantity!(
    SpeculativeRetry => "SpeculativeRetry" "speculative-retry"
    r"^(off|[0-9]{1,2}p|\+?([0-9]+(\.[0-9]+)? *(ns|us|µs|μs|ms|s|m|min|h|d)|0))$"
    "A span of time with its unit (ns, us, ms, s, min, h, d), such as 50ms; a percentile, such as 99p; or `off`.",
    |text| match text.strip_suffix('p').and_then(|percentile| percentile.parse().ok()) {
        Some(percentile @ 1..100) => Ok(Self(Some(SpeculationDelay::Percentile(percentile)))),
        _ => parse_duration_or_off(text).map(|after| Self(after.map(|after| SpeculationDelay::After(SimDuration(after))))),
    }
);

quantity!(
    ByteSize => "ByteSize" "size" r"^\+?([0-9]+(\.[0-9]+)? *(B|kB|KiB|MB|MiB|GB|GiB)|0)$"
    "A number of bytes with its unit (B, kB, KiB, MB, MiB, GB, GiB), such as 512B or 1MiB.",
    |text| parse_size(text).map(Self)
);

quantity!(
    Rate => "Rate" "rate"
    r"^\+?([0-9]+(\.[0-9]+)? */ *([0-9]+(\.[0-9]+)? *)?(ns|us|µs|μs|ms|s|m|min|h|d)|0)$"
    "Events per time, such as 50/s, 2/min or 1/20ms.", parse_rate
);

quantity!(
    ClockDrift => "ClockDrift" "drift" r"^[-+]?([0-9]+ *ppm|0)$"
    "How much faster (or slower, if negative) a clock runs, in parts per million, such as +200ppm or -50ppm.",
    |text| parse_drift(text).map(Self)
);
