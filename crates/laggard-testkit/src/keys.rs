//! The table of key tests. It has a row for each chord of each action, in each layer that binds the
//! chord. The row says what pressing the chord changes on the screen.
//!
//! `src/tui/tests/keys.rs` plays the rows. It also compares them with the program's key table,
//! so a new action, chord or layer needs a new row in a scene that suits it.

mod endings;
mod goals;
mod inside;
mod laboratory;
mod presenting;
mod question;
mod typing;
mod views;

pub use endings::{ENDINGS, Ending};
pub use goals::GOAL_KEYS;

/// One session of the program, and the keys that are pressed in it.
pub struct Scene {
    /// The name of the scene's test.
    pub name: &'static str,
    pub opens: Opens,
    pub rows: &'static [Row],
}

/// What the program opens at the start of a scene.
#[derive(Clone, Copy)]
pub enum Opens {
    /// A preset with this text.
    Preset(&'static str),
    /// A preset with this text, with a presenter's remote switched on.
    Remote(&'static str),
    /// The built-in preset with this name.
    BuiltIn(&'static str),
}

/// One step of a scene.
#[derive(Clone, Copy)]
pub enum Row {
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
pub struct Binding {
    pub layer: Layer,
    /// The command name of the action.
    pub action: &'static str,
    /// The chord, written as for [`keys_of`].
    pub chord: &'static str,
}

/// The layers of the program's key map. This crate cannot depend on the program, so it repeats them.
#[derive(Clone, Copy, Debug)]
pub enum Layer {
    Main,
    Prompt,
    Choice,
    Help,
    Question,
    Events,
    Remote,
    RemoteQuestion,
}

/// The change that a row waits for.
#[derive(Clone, Copy)]
pub enum Effect {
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

const fn press(layer: Layer, action: &'static str, chord: &'static str, effect: Effect) -> Row {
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
    layer: Layer,
    action: &'static str,
    chord: &'static str,
    words: &'static [&'static str],
) -> Row {
    press(layer, action, chord, Effect::Shows(words))
}

/// Returns a row whose chord makes `words` disappear.
const fn hides(
    layer: Layer,
    action: &'static str,
    chord: &'static str,
    words: &'static [&'static str],
) -> Row {
    press(layer, action, chord, Effect::Hides(words))
}

/// Returns a row whose chord moves the text cursor.
const fn moves(layer: Layer, action: &'static str, chord: &'static str, columns: i32) -> Row {
    press(layer, action, chord, Effect::Moves(columns))
}

const fn redraws(layer: Layer) -> Row {
    press(layer, "redraw", ":redraw", Effect::Redraws)
}

const fn copies(layer: Layer, chord: &'static str) -> Row {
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
pub fn scenes() -> impl Iterator<Item = &'static Scene> {
    let by_module = [
        laboratory::SCENES,
        views::SCENES,
        inside::SCENES,
        typing::SCENES,
        question::SCENES,
        presenting::SCENES,
    ];
    by_module.into_iter().flatten()
}

/// Defines one test for each scene, which calls `$play(&scene)`.
#[macro_export]
macro_rules! test_each_scene {
    ($play:ident) => {
        $crate::test_each_scene!(
            $play:
            keys_that_write_and_read,
            keys_that_break_and_mend,
            keys_that_change_the_members,
            keys_of_time,
            keys_that_pick_a_replica,
            the_key_of_a_failover,
            keys_that_turn_the_view,
            keys_of_the_program,
            keys_of_the_table_of_operations,
            keys_of_the_timeline,
            keys_of_the_settings,
            keys_of_messages_in_flight,
            keys_of_the_palette,
            the_palette_and_help_find_by_every_word_in_any_order,
            keys_of_a_typed_line,
            keys_of_lists,
            keys_of_help,
            keys_of_a_question,
            keys_of_the_clipboard,
            keys_of_a_remote,
            the_key_of_a_remote_at_a_question,
        );
    };
    ($play:ident: $($name:ident,)*) => {
        $(
            #[test]
            fn $name() {
                let scene = $crate::keys::scenes().find(|scene| scene.name == stringify!($name));
                $play(scene.expect("a scene with the name of the test"));
            }
        )*

        #[test]
        fn every_scene_has_a_test() {
            let scenes: Vec<&str> = $crate::keys::scenes().map(|scene| scene.name).collect();
            assert_eq!(scenes, [$(stringify!($name)),*], "update `test_each_scene!`");
        }
    };
}

/// Returns every binding that a scene or an ending presses.
pub fn pressed_bindings() -> Vec<Binding> {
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
    ("S-Tab", '⇤'),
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
pub fn keys_of(chord: &str) -> String {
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
pub fn has_line(text: &str, words: &[&str]) -> bool {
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
