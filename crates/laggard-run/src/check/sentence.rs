//! Formats a sentence with one allocation.

use std::fmt::{Arguments, Write as _};

/// Works like `format!`, but reserves room for a whole sentence, so the string seldom has to grow.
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
