//! The key table: every action with its keys. Dispatch, key hints, help and the README read it.
//!
//! At any time one layer of the key map receives the keys. A key has one action in a layer, and may
//! have another in a different layer.

mod chord;
mod table;
mod view;

use std::fmt::Write;

use chord::KeyPress;
pub use chord::{ActionGroup, HintVisibility, KeyChord, KeymapLayer};
use strum::VariantArray;
pub use table::{Action, ActionEntry, TABLE};
pub use view::View;

use laggard_term::platform::events::KeyEvent;

/// Returns the action of a pressed key. Releasing a key has no action, and modifiers must match
/// exactly.
pub fn lookup(layer: KeymapLayer, event: KeyEvent) -> Option<Action> {
    let press = KeyPress::of(event)?;
    for entry in &*TABLE {
        let mut chords = entry.own_keys_in(layer);
        if let Some(offset) = chords.find_map(|chord| chord.offset_of(press)) {
            return Some(entry.action.with_number(offset));
        }
    }
    lookup(layer.fallback()?, event)
}

/// Returns the character that a key types. Use it if [`lookup`] finds no action for the key.
pub fn typed_char(event: KeyEvent) -> Option<char> {
    KeyPress::of(event)?.typed_char()
}

/// Returns the row of the table for an action.
pub fn entry(action: Action) -> Option<&'static ActionEntry> {
    TABLE.iter().find(|entry| entry.action.is_kind_of(action))
}

/// Returns the command name of an action.
pub(crate) fn name_of(action: Action) -> &'static str {
    entry(action).map_or("", |entry| entry.name)
}

/// Returns the action with this command name.
pub fn named(name: &str) -> Option<Action> {
    TABLE
        .iter()
        .find(|entry| entry.name == name)
        .map(|entry| entry.action)
}

/// Returns the action of a key in a layer. The key is written as in the table, for example `w`,
/// `Enter`, `Ctrl-R`, `:redo`, or `3` for one key of a range.
pub fn action_of_key(layer: KeymapLayer, key: &str) -> Option<Action> {
    if let Some(action) = key.strip_prefix(':').and_then(named) {
        return Some(action);
    }

    TABLE.iter().find_map(|entry| {
        let offset = entry
            .keys_in(layer)
            .iter()
            .find_map(|chord| offset_of_key(*chord, key))?;
        Some(entry.action.with_number(offset))
    })
}

/// Returns the place of `key` in a range of keys, or 0 if `chord` is that very key.
fn offset_of_key(chord: KeyChord, key: &str) -> Option<u8> {
    match chord {
        KeyChord::Range(..) => chord.offset_in_range(key.parse().ok()?),
        KeyChord::Key(_) | KeyChord::Control(_) | KeyChord::ControlKey(_) => {
            (chord.to_string() == key).then_some(0)
        }
    }
}

/// Returns the keys of an action as text: `w`, `+ =`, or `:redo` for an action without a key.
pub fn keys_of(action: Action) -> String {
    entry(action).map_or_else(String::new, |entry| entry.key_names().join(" "))
}

/// Returns the key that a hint shows for an action in a layer, if it has one there. An action
/// without a key, or whose key a multiplexer takes, gives `:name` in the layers that can open the
/// palette.
pub fn key_in(layer: KeymapLayer, action: Action) -> Option<String> {
    let row = entry(action)?;
    let has_palette = entry(Action::Palette)?.is_bound_in(layer);
    if has_palette && let Some(command) = row.palette_command() {
        return Some(command);
    }

    let mut chords = row.keys_in(layer).iter().copied();
    let chord = (row.own_keys_in(layer).next())
        .or_else(|| chords.find(|chord| !is_shadowed(*chord, action, layer)))?;
    if chord.is_taken_by_multiplexer() {
        return has_palette.then(|| format!(":{}", row.name));
    }
    Some(chord.to_string())
}

/// Returns true if `layer` binds `chord` to another action, so that a key from the fallback layer
/// does not work there.
fn is_shadowed(chord: KeyChord, action: Action, layer: KeymapLayer) -> bool {
    let mut others = TABLE
        .iter()
        .filter(|other| !other.action.is_kind_of(action));
    others.any(|other| other.own_keys_in(layer).any(|own| own == chord))
}

/// Returns the key of an action on the main screen, for a sentence that names it. An action without
/// a key gives `:name`.
pub(crate) fn main_key(action: Action) -> String {
    key_in(KeymapLayer::Main, action).unwrap_or_default()
}

/// Returns the actions for the line of key hints, the most useful first. Those that are specific to
/// this layer come before all others.
pub fn hints(layer: KeymapLayer) -> impl Iterator<Item = &'static ActionEntry> {
    let shown = TABLE.iter().filter(move |entry| is_hinted(entry, layer));
    let specific = shown.clone().filter(|entry| is_specific(entry.group));
    specific.chain(shown.filter(|entry| !is_specific(entry.group)))
}

fn is_hinted(entry: &ActionEntry, layer: KeymapLayer) -> bool {
    let is_main = matches!(
        layer,
        KeymapLayer::Main | KeymapLayer::Table | KeymapLayer::Remote
    );
    let is_visible = match entry.hint {
        HintVisibility::Shown => true,
        HintVisibility::Secondary => !is_main,
        HintVisibility::Hidden => false,
    };
    is_visible && entry.is_bound_in(layer)
}

/// Returns true if the actions of `group` belong to a single layer.
fn is_specific(group: ActionGroup) -> bool {
    matches!(
        group,
        ActionGroup::Typing | ActionGroup::Question | ActionGroup::Remote
    )
}

/// Returns the actions of a group, in the order of the table.
pub fn group(group: ActionGroup) -> impl Iterator<Item = &'static ActionEntry> {
    TABLE.iter().filter(move |entry| entry.group == group)
}

/// Returns a Markdown table of the actions, with a heading for each group. An action without a key
/// is only named, because the list in which the user runs it has its description.
pub fn markdown_table() -> String {
    let mut table = String::from("| key | command | does |\n|---|---|---|\n");
    for &heading in ActionGroup::VARIANTS {
        // Writing to a String cannot fail.
        let _ = writeln!(table, "| **{}** | | |", heading.name());
        let mut commands = Vec::new();
        for entry in group(heading) {
            if let Some(command) = entry.palette_command() {
                commands.push(format!("`{command}`"));
                continue;
            }
            let keys: Vec<String> = entry
                .key_names()
                .iter()
                .map(|key| format!("`{key}`"))
                .collect();
            let _ = writeln!(
                table,
                "| {} | {} | {} |",
                keys.join(" "),
                entry.name,
                entry.doc
            );
        }
        if !commands.is_empty() {
            let _ = writeln!(table, "| no key | | {} |", commands.join(", "));
        }
    }
    table
}

#[cfg(test)]
mod tests;
