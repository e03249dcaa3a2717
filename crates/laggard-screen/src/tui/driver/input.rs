//! What a person does at the terminal, in a notation that she can follow and a test can read.
//!
//! ```text
//! (resize 120x36); 2 w; (300 ms); : "quorum" Enter; K Down×3 Right Esc; (click 12,5); (drag 3,9 40,9);
//! ```
//!
//! A semicolon ends a gesture. The screen is then drawn, and the laws are checked.

use std::fmt;

use laggard_term::platform::events::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::layout::{Position, Size};

use crate::tui::keys::{KeyChord, TABLE};

/// One thing that a person does.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Input {
    /// A single key. It is never a range.
    Key(KeyChord),
    /// Text for a prompt or a list. It has no double quotes.
    Text(String),
    /// Milliseconds of the wall clock.
    Wait(u64),
    /// The left button goes down at the first cell and up at the second. A click has equal cells.
    Drag(Position, Position),
    Resize(Size),
    /// The end of a gesture.
    Look,
}

/// Returns the event that the terminal reports for a chord, or for the first key of a range.
pub(crate) fn event_of(chord: KeyChord) -> KeyEvent {
    match chord {
        KeyChord::Key(code) => KeyEvent::new(code, KeyModifiers::NONE),
        KeyChord::Control(letter) => KeyEvent::new(KeyCode::Char(letter), KeyModifiers::CONTROL),
        KeyChord::ControlKey(code) => KeyEvent::new(code, KeyModifiers::CONTROL),
        KeyChord::Range(first, _) => KeyEvent::new(KeyCode::Char(first), KeyModifiers::NONE),
    }
}

impl fmt::Display for Input {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Key(chord) => write!(out, "{chord}"),
            Self::Text(text) => write!(out, "\"{text}\""),
            Self::Wait(millis) if millis.is_multiple_of(1_000) => {
                write!(out, "({} s)", millis / 1_000)
            }
            Self::Wait(millis) => write!(out, "({millis} ms)"),
            Self::Drag(from, to) if from == to => write!(out, "(click {},{})", to.x, to.y),
            Self::Drag(from, to) => write!(out, "(drag {},{} {},{})", from.x, from.y, to.x, to.y),
            Self::Resize(size) => write!(out, "(resize {size})"),
            Self::Look => out.write_str(";"),
        }
    }
}

/// Returns `inputs` in the notation.
pub fn notation(inputs: &[Input]) -> String {
    let mut text = String::new();
    for equal in inputs.chunk_by(|one, next| one == next && matches!(one, Input::Key(_))) {
        if !text.is_empty() && equal[0] != Input::Look {
            text.push(' ');
        }
        text += &equal[0].to_string();
        if equal.len() > 1 {
            text.extend(["×", &equal.len().to_string()]);
        }
    }
    text
}

/// Reads the notation. Panics at a word that it does not know.
pub fn parse(text: &str) -> Vec<Input> {
    let mut inputs = Vec::new();
    for word in words(text) {
        if word == ";" {
            inputs.push(Input::Look);
        } else if word.starts_with('"') {
            inputs.push(Input::Text(word.trim_matches('"').to_owned()));
        } else if word.starts_with('(') {
            inputs.push(parse_brackets(word));
        } else {
            let (name, count) = word.split_once('×').unwrap_or((word, "1"));
            inputs.extend(vec![
                Input::Key(parse_key(name));
                count.parse().expect(word)
            ]);
        }
    }
    inputs
}

/// Splits the notation at blanks and semicolons, except within quotes and brackets.
fn words(text: &str) -> Vec<&str> {
    let mut words = Vec::new();
    let mut rest = text.trim_start();
    while let Some(first) = rest.chars().next() {
        let closed_by = |last: char| Some(rest[1..].find(last)? + 2);
        let length = match first {
            ';' => Some(1),
            '"' => closed_by('"'),
            '(' => closed_by(')'),
            _ => None,
        };
        let length = length.or_else(|| rest.find(|sign: char| sign.is_whitespace() || sign == ';'));
        let (word, after) = rest.split_at(length.unwrap_or(rest.len()));
        words.push(word);
        rest = after.trim_start();
    }
    words
}

fn parse_brackets(word: &str) -> Input {
    let numbers: Vec<u16> = word
        .split(|sign: char| !sign.is_ascii_digit())
        .filter_map(|digits| digits.parse::<u16>().ok())
        .collect();
    match numbers[..] {
        [millis] if word.ends_with(" ms)") => Input::Wait(millis.into()),
        [seconds] if word.ends_with(" s)") => Input::Wait(1_000 * u64::from(seconds)),
        [width, height] if word.starts_with("(resize ") => Input::Resize(Size::new(width, height)),
        [x, y] if word.starts_with("(click ") => Input::Drag((x, y).into(), (x, y).into()),
        [x, y, to_x, to_y] if word.starts_with("(drag ") => {
            Input::Drag((x, y).into(), (to_x, to_y).into())
        }
        _ => panic!("{word} is no wait, click, drag or resize"),
    }
}

fn parse_key(name: &str) -> KeyChord {
    if let Ok(character) = name.parse() {
        return KeyChord::Key(KeyCode::Char(character));
    }
    let bindings = TABLE.iter().flat_map(|entry| entry.keys);
    let mut chords = bindings.flat_map(|(_, chords)| chords.iter().copied());
    let chord = chords.find(|chord| chord.to_string() == name);
    chord.unwrap_or_else(|| panic!("no key is called {name}"))
}
