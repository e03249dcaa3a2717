//! Words that several sentences share.

use std::fmt::{self, Display};

use laggard_sim::{
    DisplayNames, KeyId, SimDuration,
    action::SessionGuarantee,
    data::{KeyState, Value},
};
use laggard_support::text::{clip, join};

/// The maximum width of the name of a replica or a client, in columns.
const NAME_WIDTH: usize = 12;
const MICROSECOND: u64 = 1_000;
const MILLISECOND: u64 = 1_000 * MICROSECOND;
const SECOND: u64 = 1_000 * MILLISECOND;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;

/// Keeps a student from taking laggard's version numbers for the program's own.
pub const VERSION_NUMBERS_NOTE: &str =
    "Numbers such as v1 are laggard's. Your program does not see them.";

/// How much a line of the event list says.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Detail {
    /// The line names versions and election terms.
    Full,
    /// The line is for beginners, and for runs with so few writes that their values tell them
    /// apart. It leaves out the versions and the terms.
    Brief,
}

impl Detail {
    /// Returns `color=green`, or `green` in a brief line about a run with one key.
    pub fn assignment(self, key: KeyId, value: impl Display, names: &DisplayNames) -> String {
        if self == Self::Brief && names.key_count() == 1 {
            value.to_string()
        } else {
            format!("{}={value}", names.key(key))
        }
    }
}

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

/// Returns the values of a state with their versions, such as `x = 1 (v2) and x = 2 (v3)`.
pub(crate) fn versions_text(held: &KeyState, names: &DisplayNames) -> String {
    join_or_nothing(
        held.versions().iter().map(|version| names.write(version)),
        " and ",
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
pub(super) fn shortened(value: &dyn Display) -> String {
    const MAX_WIDTH: usize = 120;
    clip(&value.to_string(), MAX_WIDTH, "…")
}

/// Returns a value as a sentence quotes it: `"jam"`, but `12`. `label` is the text to show for it.
pub(crate) fn literal(value: &Value, label: &str) -> String {
    match value {
        Value::Text(_) | Value::Update(_) => format!("\"{label}\""),
        Value::Tombstone => "a tombstone".to_owned(),
        Value::Number(_) | Value::Set(_) => label.to_owned(),
    }
}

/// Works like [`list_text`], but puts `and` before the last thing.
pub(crate) fn prose_list(things: impl ExactSizeIterator<Item: ToString>, max: usize) -> String {
    let things: Vec<String> = things.map(|thing| thing.to_string()).collect();
    match &things[..] {
        [first @ .., last] if (2..=max).contains(&things.len()) => {
            format!("{} and {last}", first.join(", "))
        }
        _ => list_text(things.iter(), max),
    }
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
    RoundedDuration::of(duration).to_string()
}

/// Returns two durations as a range. A unit that they share is written once: `20–80 ms`.
pub fn short_duration_range(from: SimDuration, to: SimDuration) -> String {
    let from = RoundedDuration::of(from);
    let to = RoundedDuration::of(to);
    if from == to {
        to.to_string()
    } else if from.unit == to.unit {
        format!("{}–{to}", from.number)
    } else {
        format!("{from}–{to}")
    }
}

/// A duration in the unit that suits it.
#[derive(PartialEq, Eq)]
struct RoundedDuration {
    number: String,
    unit: &'static str,
}

impl Display for RoundedDuration {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(out, "{} {}", self.number, self.unit)
    }
}

impl RoundedDuration {
    fn of(duration: SimDuration) -> Self {
        let nanos = duration.as_nanos();
        let (unit, name) = match nanos {
            0 => (SECOND, "s"),
            _ if nanos < MILLISECOND / 10 => (MICROSECOND, "µs"),
            _ if nanos < SECOND - MILLISECOND / 2 => (MILLISECOND, "ms"),
            _ if nanos < 10 * MINUTE => (SECOND, "s"),
            _ if nanos < 2 * HOUR => (MINUTE, "min"),
            _ => (HOUR, "h"),
        };
        // Both divisions round to the nearest. From 100 units on, the decimal is left out.
        let tenths = nanos.saturating_add(unit / 20) / (unit / 10);
        let number = if tenths >= 1_000 || tenths.is_multiple_of(10) {
            ((tenths + 5) / 10).to_string()
        } else {
            format!("{}.{}", tenths / 10, tenths % 10)
        };
        Self { number, unit: name }
    }
}

/// Shortens the name of a replica or a client for a sentence.
pub fn short_name(name: &str) -> String {
    name_within(name, NAME_WIDTH)
}

/// Shortens a name to `width` columns. The hosts of a cluster differ at the end of their first
/// label, so a host name keeps that end.
pub fn name_within(name: &str, width: usize) -> String {
    match name.split_once('.') {
        Some((label, _))
            if name.len() > width && name.is_ascii() && label.contains(char::is_alphabetic) =>
        {
            if label.len() <= width {
                label.to_owned()
            } else {
                format!("…{}", &label[label.len() + 1 - width..])
            }
        }
        _ => clip(name, width, "…"),
    }
}

/// Formats a percentage as a factor, so 150 becomes `1.5`.
pub fn ratio(percent: u32) -> String {
    let text = format!("{}.{:02}", percent / 100, percent % 100);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}
