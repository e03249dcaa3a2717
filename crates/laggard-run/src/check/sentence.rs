//! Formats a sentence with one allocation.

use std::fmt::{Arguments, Write as _};

/// As `format!`, which makes room only for the literal parts and then grows two or three times.
macro_rules! sentence {
    ($($part:tt)*) => { $crate::check::sentence::format_sentence(format_args!($($part)*)) };
}
pub(crate) use sentence;

pub(crate) fn format_sentence(parts: Arguments<'_>) -> String {
    let mut text = String::with_capacity(120);
    // Writing to a string cannot fail.
    _ = text.write_fmt(parts);
    text
}
