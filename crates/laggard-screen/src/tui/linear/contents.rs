//! What a replica or a cache holds of one key, in words.

use std::sync::Arc;

use laggard_sim::{
    DisplayNames,
    data::{KeyState, Version},
};

/// Returns a phrase such as `holds figs (v3) and keeps the loser jam (v2)`.
pub(super) fn describe_contents(held: &KeyState, names: &DisplayNames) -> String {
    let name =
        |version: &Arc<Version>| format!("{} ({})", version.value, names.version(version.name()));
    let shown = held
        .versions()
        .iter()
        .map(name)
        .collect::<Vec<_>>()
        .join(" and ");
    match &kept_losers(held).map(name).collect::<Vec<_>>()[..] {
        _ if held.is_empty() => "holds nothing".into(),
        [] => format!("holds {shown}"),
        [loser] => format!("holds {shown} and keeps the loser {loser}"),
        losers => format!(
            "holds {shown} and keeps the losers {}",
            losers.join(" and ")
        ),
    }
}

/// Returns the versions that lost a conflict but are still stored, except for tombstones.
pub(super) fn kept_losers(held: &KeyState) -> impl Iterator<Item = &Arc<Version>> {
    held.hidden_versions()
        .iter()
        .filter(|version| !version.value.is_tombstone())
}
