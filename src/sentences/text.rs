//! Words that several sentences share.

use std::fmt::Display;

use crate::{
    action::SessionGuarantee,
    data::{KeyState, Version},
    terminal::paint::{clip, join},
};

/// `read your writes`.
pub fn guarantee_text(guarantee: SessionGuarantee) -> String {
    guarantee.name().replace('_', " ")
}

/// The values that a replica or a read shows: `jam + fig`.
pub fn values_text(held: &KeyState) -> String {
    join_or_nothing(held.versions().iter().map(|version| &version.value), " + ")
}

/// The same with the names of their writes: `jam (w1) + fig (w2)`.
pub fn versions_text(held: &KeyState) -> String {
    join_or_nothing(
        held.versions().iter().map(|version| version_text(version)),
        " + ",
    )
}

/// `jam (w1)`.
pub(super) fn version_text(version: &Version) -> String {
    format!("{} ({})", brief(&version.value), version.id)
}

/// A value, cut so that a long one leaves room for the sentence.
pub(super) fn brief(value: &dyn Display) -> String {
    clip(&value.to_string(), 120, "…")
}

/// `a, b and 3 more`: at most `max` things, and the number of the others.
pub fn list_text(things: impl ExactSizeIterator<Item: ToString>, max: usize) -> String {
    let more = things.len().saturating_sub(max);
    let listed = join(things.take(max), ", ");
    if more == 0 {
        listed
    } else {
        format!("{listed} and {more} more")
    }
}

/// `a and b`, or `nothing`.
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
