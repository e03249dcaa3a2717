//! Quantities as people write them: `80ms`, `5%`, `64KiB`, `50/s`, `+200ppm`.
//!
//! The parsers return exact integers, and the writers return the shortest text that means the same.
//! Decimals are read as digits and never through a float, so `0.1s` is exactly 100,000,000 ns. A
//! quantity that cannot be held exactly is refused rather than rounded.

mod decimal;
mod duration;
mod error;
mod quantity;
mod rate;
mod share;
mod spelling;

use decimal::UnitScale;
pub use duration::{
    parse_duration, parse_duration_or_off, parse_duration_or_unlimited, parse_signed_duration,
    parse_size, parse_time, write_duration, write_signed_duration,
};
use error::QuantityKind;
pub use error::UnitError;
pub use quantity::{
    ByteSize, ClockDrift, DurationOrOff, DurationOrUnlimited, SignedDuration, SpeculativeRetry,
};
pub use rate::{Rate, parse_rate};
pub use share::{parse_drift, parse_share, write_share};
pub use spelling::{nearest, normalized};

/// Writes a number with separators, such as `10000` as `10,000`.
pub fn group_digits(number: impl std::fmt::Display) -> String {
    let digits = number.to_string();
    let groups = digits
        .as_bytes()
        .rchunks(3)
        .rev()
        .map(String::from_utf8_lossy);
    groups.collect::<Vec<_>>().join(",")
}

/// Writes durations for a sentence, with a space before each unit, so `1.5s` becomes `1.5 s`.
pub fn spaced_duration(durations: impl std::fmt::Display) -> String {
    let mut text = String::new();
    for c in durations.to_string().chars() {
        if c.is_alphabetic() && text.ends_with(|last: char| last.is_ascii_digit()) {
            text.push(' ');
        }
        text.push(c);
    }
    text
}
