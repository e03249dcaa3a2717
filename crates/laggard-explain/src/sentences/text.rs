//! Words that several sentences share.

use std::fmt::Display;

use laggard_sim::{
    DisplayNames, SimDuration,
    action::SessionGuarantee,
    data::{KeyState, Version},
};
use laggard_support::text::{clip, join};

/// Returns the name of a guarantee in words, such as `read your writes`.
pub fn guarantee_text(guarantee: SessionGuarantee) -> String {
    guarantee.name().replace('_', " ")
}

/// Returns the values of a state, such as `jam + fig`.
pub fn values_text(held: &KeyState) -> String {
    join_or_nothing(
        held.versions().iter().map(|version| version.value_text()),
        " + ",
    )
}

/// Returns the values of a state with their versions, such as `jam (v2) + fig (v3)`.
pub(crate) fn versions_text(held: &KeyState, names: &DisplayNames) -> String {
    join_or_nothing(
        held.versions()
            .iter()
            .map(|version| version_text(version, names)),
        " + ",
    )
}

/// Returns a value with the name of its version: `jam (v2)`, or `jam (cart:v2)`.
pub(crate) fn version_text(version: &Version, names: &DisplayNames) -> String {
    if version.is_expired() {
        return format!("nothing ({} has expired)", names.version(version.name()));
    }
    format!(
        "{} ({})",
        brief(&version.value),
        names.version(version.name())
    )
}

/// Splits `cart:v2` into its key and number; `v2` has no key. Returns `None` for any other text.
pub fn split_version_name(text: &str) -> Option<(Option<&str>, u32)> {
    let (key, version) = match text.rsplit_once(':') {
        Some((key, version)) => (Some(key), version),
        None => (None, text),
    };
    let digits = version.strip_prefix('v')?;
    if !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    Some((key, digits.parse().ok()?))
}

/// Shortens a long value, so that it leaves room for the sentence.
pub(super) fn brief(value: &dyn Display) -> String {
    clip(&value.to_string(), 120, "…")
}

/// Lists at most `max` things and counts the rest, as in `a, b and 3 more`.
pub fn list_text(things: impl ExactSizeIterator<Item: ToString>, max: usize) -> String {
    let more = things.len().saturating_sub(max);
    let listed = join(things.take(max), ", ");
    if more == 0 {
        listed
    } else {
        format!("{listed} and {more} more")
    }
}

/// Joins `things` with `between`, or returns `nothing` if there are none.
pub(super) fn join_or_nothing(
    things: impl Iterator<Item = impl ToString>,
    between: &str,
) -> String {
    let things: Vec<String> = things.map(|thing| thing.to_string()).collect();
    if things.is_empty() {
        "nothing".into()
    } else {
        things.join(between)
    }
}

/// Returns a duration as the screen shows it, rounded to the last figure: `2.2 s`, `350 ms`.
pub fn short_duration(duration: SimDuration) -> String {
    const MILLISECOND: u64 = 1_000_000;
    const SECOND: u64 = 1_000 * MILLISECOND;
    const MINUTE: u64 = 60 * SECOND;
    const HOUR: u64 = 60 * MINUTE;
    let nanos = duration.0;
    let (unit, name) = match nanos {
        0 => return "0 s".to_owned(),
        _ if nanos < MILLISECOND / 10 => (1_000, "µs"),
        _ if nanos < SECOND - MILLISECOND / 2 => (MILLISECOND, "ms"),
        _ if nanos < 10 * MINUTE => (SECOND, "s"),
        _ if nanos < 2 * HOUR => (MINUTE, "min"),
        _ => (HOUR, "h"),
    };
    let tenths = nanos.saturating_add(unit / 20) / (unit / 10);
    if tenths >= 1_000 || tenths.is_multiple_of(10) {
        format!("{} {name}", (tenths + 5) / 10)
    } else {
        format!("{}.{} {name}", tenths / 10, tenths % 10)
    }
}
