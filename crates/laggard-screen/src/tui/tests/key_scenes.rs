//! The table of key tests. It has a row for each chord of each action, in each layer that binds the
//! chord. The row says what pressing the chord changes on the screen.
//!
//! The module `keys` plays the rows. It also compares them with the program's key table,
//! so a new action, chord or layer needs a new row in a scene that suits it.

mod cluster;
mod endings;
mod goals;
mod inside;
mod presenting;
mod question;
mod typing;
mod views;

pub(super) use endings::ENDINGS;
pub(super) use goals::GOAL_KEYS;

use crate::tui::keys::KeymapLayer;

/// One session of the program, and the keys that are pressed in it.
pub(super) struct Scene {
    /// The name of the scene's test.
    pub(super) name: &'static str,
    pub(super) opens: Opens,
    pub(super) rows: &'static [Row],
}

/// What the program opens at the start of a scene.
#[derive(Clone, Copy)]
pub(crate) enum Opens {
    /// A preset with this text.
    Preset(&'static str),
    /// A preset with this text, with a presenter's remote switched on.
    Remote(&'static str),
    /// The built-in preset with this name.
    BuiltIn(&'static str),
}

/// One step of a scene.
#[derive(Clone, Copy)]
pub(super) enum Row {
    /// Keys that only prepare the next row, and their effect.
    ///
    /// Each character is one key. A symbol such as `⏎` or `↓` stands for a special key, and a
    /// control character stands for its letter with Ctrl.
    Lead(&'static str, Effect),
    /// The binding under test, and the effect of pressing its chord.
    Press(Binding, Effect),
}

/// One chord of an action in one layer.
#[derive(Clone, Copy)]
pub(crate) struct Binding {
    pub(super) layer: KeymapLayer,
    /// The command name of the action.
    pub(super) action: &'static str,
    /// The chord, written as for [`keys_of`].
    pub(super) chord: &'static str,
}

/// The change that a row waits for.
#[derive(Clone, Copy)]
pub(super) enum Effect {
    /// A line with these words, in this order, appears. There was no such line before.
    Shows(&'static [&'static str]),
    /// The lines with these words, in this order, disappear. There was such a line before.
    Hides(&'static [&'static str]),
    /// The whole screen is drawn again.
    Redraws,
    /// Text is sent to the terminal's clipboard.
    Copies,
    /// The text cursor moves this many columns to the right.
    Moves(i32),
}

/// Stops the clock.
const PAUSE: Row = lead(" ", &["PAUSED"]);

const fn press(
    layer: KeymapLayer,
    action: &'static str,
    chord: &'static str,
    effect: Effect,
) -> Row {
    Row::Press(
        Binding {
            layer,
            action,
            chord,
        },
        effect,
    )
}

/// Returns a row whose chord makes `words` appear.
const fn shows(
    layer: KeymapLayer,
    action: &'static str,
    chord: &'static str,
    words: &'static [&'static str],
) -> Row {
    press(layer, action, chord, Effect::Shows(words))
}

/// Returns a row whose chord makes `words` disappear.
const fn hides(
    layer: KeymapLayer,
    action: &'static str,
    chord: &'static str,
    words: &'static [&'static str],
) -> Row {
    press(layer, action, chord, Effect::Hides(words))
}

/// Returns a row whose chord moves the text cursor.
const fn moves(layer: KeymapLayer, action: &'static str, chord: &'static str, columns: i32) -> Row {
    press(layer, action, chord, Effect::Moves(columns))
}

const fn redraws(layer: KeymapLayer) -> Row {
    press(layer, "redraw", ":redraw", Effect::Redraws)
}

const fn copies(layer: KeymapLayer, chord: &'static str) -> Row {
    press(layer, "copy", chord, Effect::Copies)
}

/// Returns a preparing row whose keys make `words` appear.
const fn lead(keys: &'static str, words: &'static [&'static str]) -> Row {
    Row::Lead(keys, Effect::Shows(words))
}

/// Returns a preparing row whose keys make `words` disappear.
const fn close(keys: &'static str, words: &'static [&'static str]) -> Row {
    Row::Lead(keys, Effect::Hides(words))
}

/// Returns all scenes.
pub(super) fn scenes() -> impl Iterator<Item = &'static Scene> {
    let by_module = [
        cluster::SCENES,
        views::SCENES,
        inside::SCENES,
        typing::SCENES,
        question::SCENES,
        presenting::SCENES,
    ];
    by_module.into_iter().flatten()
}

/// Returns every binding that a scene or an ending presses.
pub(super) fn pressed_bindings() -> Vec<Binding> {
    let mut bindings = Vec::new();
    for row in scenes().flat_map(|scene| scene.rows) {
        if let Row::Press(binding, _) = row {
            bindings.push(*binding);
        }
    }
    for ending in &ENDINGS {
        bindings.extend(ending.bindings());
    }
    bindings
}

/// The name of each special key in a chord, and its symbol in a string of keys.
const SPECIAL_KEYS: [(&str, char); 18] = [
    ("Ctrl-Left", '⇐'),
    ("Ctrl-Right", '⇒'),
    ("Enter", '⏎'),
    ("Esc", '⎋'),
    ("Tab", '⇥'),
    ("Shift-Tab", '⇤'),
    ("Space", ' '),
    ("Backspace", '⌫'),
    ("Delete", '⌦'),
    ("Up", '↑'),
    ("Down", '↓'),
    ("Right", '→'),
    ("Left", '←'),
    ("Home", '⇱'),
    ("End", '⇲'),
    ("PageUp", '⇞'),
    ("PageDown", '⇟'),
    ("F1", '①'),
];

/// Returns the string of keys for a chord such as `w`, `Enter` or `Ctrl-O`. The chord `:name` runs
/// an action from the palette.
pub(super) fn keys_of(chord: &str) -> String {
    if chord.len() > 1 && chord.starts_with(':') {
        return format!("{chord}⏎");
    }
    if let Some((_, symbol)) = SPECIAL_KEYS.iter().find(|(name, _)| *name == chord) {
        return symbol.to_string();
    }
    match chord.strip_prefix("Ctrl-").map(str::as_bytes) {
        Some([letter]) => char::from(letter & 0x1F).to_string(),
        _ => chord.to_owned(),
    }
}

/// Returns true if a line of `text` contains all `words`, in their order.
pub(super) fn has_line(text: &str, words: &[&str]) -> bool {
    text.lines().any(|line| contains_in_order(line, words))
}

fn contains_in_order(line: &str, words: &[&str]) -> bool {
    let mut rest = line;
    for word in words {
        let Some((_, after)) = rest.split_once(word) else {
            return false;
        };
        rest = after;
    }
    true
}
