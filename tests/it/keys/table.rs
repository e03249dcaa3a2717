//! Every key of the registry, with an effect on the screen that was not there before: each chord of each action in each
//! layer that binds it. Two play this one table: the screen in process (`src/tui/tests/keys.rs`) and the real program in
//! a terminal (`tests/screen/keys.rs`). A new action, chord or layer fails the test that counts the rows, which names it:
//! add a row where the scene is right for it.

use std::collections::BTreeSet;

use crossterm::event::KeyCode;

use super::{KeyChord, KeymapLayer, TABLE, play};

/// One session and what is pressed in it, in this order.
pub(crate) struct Scene {
    pub(crate) opens: Opens,
    pub(crate) rows: &'static [Row],
}

/// What is on the screen at first.
#[derive(Clone, Copy)]
pub(crate) enum Opens {
    /// A preset with this text.
    Preset(&'static str),
    /// The same, with a presenter's remote.
    Remote(&'static str),
    BuiltIn(&'static str),
}

/// One row of a scene.
#[derive(Clone, Copy)]
pub(crate) enum Row {
    /// Keys that lead to the next press, and how the screen then looks.
    Lead(&'static str, Effect),
    /// One chord of an action in a layer, and its effect.
    Press {
        layer: KeymapLayer,
        action: &'static str,
        chord: &'static str,
        effect: Effect,
    },
}

/// What must come, and must not have been there before.
#[derive(Clone, Copy)]
pub(crate) enum Effect {
    /// A line with these words, in their order.
    Shows(&'static [&'static str]),
    /// No line with these words any more.
    Hides(&'static [&'static str]),
    /// The whole screen, written once more.
    Redraws,
    /// Something for the terminal's clipboard.
    Copies,
    /// The text cursor, so many columns further.
    Moves(i32),
}

/// A row that asserts that words come.
const fn shows(
    layer: KeymapLayer,
    action: &'static str,
    chord: &'static str,
    words: &'static [&'static str],
) -> Row {
    Row::Press {
        layer,
        action,
        chord,
        effect: Effect::Shows(words),
    }
}

/// A row that asserts that words go.
const fn hides(
    layer: KeymapLayer,
    action: &'static str,
    chord: &'static str,
    words: &'static [&'static str],
) -> Row {
    Row::Press {
        layer,
        action,
        chord,
        effect: Effect::Hides(words),
    }
}

/// A row that asserts that the text cursor moves.
const fn moves(layer: KeymapLayer, action: &'static str, chord: &'static str, columns: i32) -> Row {
    Row::Press {
        layer,
        action,
        chord,
        effect: Effect::Moves(columns),
    }
}

const fn redraws(layer: KeymapLayer) -> Row {
    Row::Press {
        layer,
        action: "redraw",
        chord: ":redraw",
        effect: Effect::Redraws,
    }
}

const fn copies(layer: KeymapLayer, chord: &'static str) -> Row {
    Row::Press {
        layer,
        action: "copy",
        chord,
        effect: Effect::Copies,
    }
}

/// Keys on the way to the next row, which bring these words.
const fn lead(keys: &'static str, words: &'static [&'static str]) -> Row {
    Row::Lead(keys, Effect::Shows(words))
}

/// Keys on the way to the next row, which take these words away.
const fn close(keys: &'static str, words: &'static [&'static str]) -> Row {
    Row::Lead(keys, Effect::Hides(words))
}

/// Scenes by their names, each a test.
macro_rules! scenes {
    ($($name:ident = $scene:expr),* $(,)?) => {
        pub(super) static SCENES: &[Scene] = &[$($scene),*];

        $(#[test]
        fn $name() {
            const SCENE: Scene = $scene;
            super::play(stringify!($name), &SCENE);
        })*
    };
}

pub(crate) mod endings;
mod inside;
mod laboratory;
mod presenting;
mod question;
mod typing;
mod views;

/// Layer, action and chord of every row.
fn pressed() -> impl Iterator<Item = (KeymapLayer, &'static str, &'static str)> {
    let all = [
        laboratory::SCENES,
        views::SCENES,
        inside::SCENES,
        typing::SCENES,
        question::SCENES,
        presenting::SCENES,
    ];
    let rows = all.into_iter().flatten().flat_map(|scene| scene.rows);
    let presses = rows.filter_map(|row| match row {
        Row::Press {
            layer,
            action,
            chord,
            ..
        } => Some((*layer, *action, *chord)),
        Row::Lead(..) => None,
    });
    presses.chain(endings::presses())
}

/// The chords as rows name them: a run is each of its characters.
fn spelled_out(chord: KeyChord) -> Vec<String> {
    match chord {
        KeyChord::Range(first, last) => (first..=last).map(String::from).collect(),
        KeyChord::Key(KeyCode::Delete) => vec!["Delete".into()],
        single => vec![single.to_string()],
    }
}

#[test]
fn every_chord_of_the_registry_has_a_row() {
    let mut bound = BTreeSet::new();
    for entry in &*TABLE {
        if let Some(command) = entry.palette_command() {
            bound.insert((KeymapLayer::Main, entry.name, command));
        }
        for (layers, chords) in entry.keys {
            let chords: Vec<String> = chords
                .iter()
                .flat_map(|chord| spelled_out(*chord))
                .collect();
            for layer in *layers {
                bound.extend(
                    chords
                        .iter()
                        .map(|chord| (*layer, entry.name, chord.clone())),
                );
            }
        }
    }
    let pressed: BTreeSet<_> = pressed()
        .map(|(layer, action, chord)| (layer, action, chord.to_owned()))
        .collect();
    let missing: Vec<_> = bound.difference(&pressed).collect();
    assert!(
        missing.is_empty(),
        "no scene of tests/keys presses (layer, action, key): {missing:#?}"
    );
    let unknown: Vec<_> = pressed.difference(&bound).collect();
    assert!(
        unknown.is_empty(),
        "the registry does not bind (layer, action, key): {unknown:#?}"
    );
}

/// A key that is no character: its name in a chord, its sign in keys on the way, what it is, what a terminal sends.
type Special = (&'static str, char, KeyCode, &'static str);

const SPECIAL: [Special; 18] = [
    ("Ctrl-Left", '⇐', KeyCode::Char('⇐'), "\x1b[1;5D"),
    ("Ctrl-Right", '⇒', KeyCode::Char('⇒'), "\x1b[1;5C"),
    ("Enter", '⏎', KeyCode::Enter, "\r"),
    ("Esc", '⎋', KeyCode::Esc, "\x1b"),
    ("Tab", '⇥', KeyCode::Tab, "\t"),
    ("S-Tab", '⇤', KeyCode::BackTab, "\x1b[Z"),
    ("Space", ' ', KeyCode::Char(' '), " "),
    ("Backspace", '⌫', KeyCode::Backspace, "\x7f"),
    ("Delete", '⌦', KeyCode::Delete, "\x1b[3~"),
    ("Up", '↑', KeyCode::Up, "\x1b[A"),
    ("Down", '↓', KeyCode::Down, "\x1b[B"),
    ("Right", '→', KeyCode::Right, "\x1b[C"),
    ("Left", '←', KeyCode::Left, "\x1b[D"),
    ("Home", '⇱', KeyCode::Home, "\x1b[H"),
    ("End", '⇲', KeyCode::End, "\x1b[F"),
    ("PageUp", '⇞', KeyCode::PageUp, "\x1b[5~"),
    ("PageDown", '⇟', KeyCode::PageDown, "\x1b[6~"),
    ("F1", '①', KeyCode::F(1), "\x1bOP"),
];

/// The keys on the way, one by one: what each is, and what a terminal sends for it. A control character is itself.
pub(crate) fn strokes(keys: &str) -> impl Iterator<Item = (KeyCode, String)> {
    keys.chars().map(
        |key| match SPECIAL.iter().find(|(_, sign, ..)| *sign == key) {
            Some((.., code, bytes)) => (*code, (*bytes).to_owned()),
            None => (KeyCode::Char(key), key.to_string()),
        },
    )
}

/// A chord of a row as keys on the way; for a run, one of its characters.
/// `:name` runs an action from the palette.
pub(crate) fn keys_of(chord: &str) -> String {
    if chord.len() > 1 && chord.starts_with(':') {
        return format!("{chord}⏎");
    }
    match (
        SPECIAL.iter().find(|(name, ..)| *name == chord),
        chord.strip_prefix("Ctrl-").map(str::as_bytes),
    ) {
        (Some((_, sign, ..)), _) => sign.to_string(),
        (None, Some([letter])) => char::from(letter & 0x1F).to_string(),
        (None, _) => chord.to_owned(),
    }
}

/// Whether a line has these words, in their order.
pub(crate) fn has_line(text: &str, words: &[&str]) -> bool {
    text.lines().any(|line| {
        let mut rest = line;
        words.iter().all(|word| match rest.split_once(word) {
            Some((_, after)) => {
                rest = after;
                true
            }
            None => false,
        })
    })
}
