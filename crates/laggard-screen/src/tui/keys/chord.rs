//! Key chords, the layers of the key map, and the groups by which help sorts actions.

use std::fmt;

use laggard_term::platform::events::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};
use strum::{IntoStaticStr, VariantArray};

/// A key, or a range of keys, that an action is bound to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyChord {
    /// A key without modifiers. Shift is ignored, because a capital letter counts as a separate
    /// character.
    Key(KeyCode),
    /// A letter with Control, in lower case.
    Control(char),
    /// A key other than a letter, with Control.
    ControlKey(KeyCode),
    /// A range of characters, both ends included. Each character runs the same action with a
    /// different number.
    Range(char, char),
}

impl KeyChord {
    /// Returns true if GNU screen (Ctrl-A), tmux (Ctrl-B) or zellij keeps this key for itself by default.
    pub(super) fn is_taken_by_multiplexer(self) -> bool {
        matches!(self, Self::Control(letter) if "abghnopqst".contains(letter))
    }

    /// Returns the index of a character in a range, or `None` outside it and for other chords.
    pub(super) fn offset_in_range(self, character: char) -> Option<u8> {
        let Self::Range(first, last) = self else {
            return None;
        };
        (first..=last)
            .position(|member| member == character)?
            .try_into()
            .ok()
    }

    /// Returns the index of `press` in this chord, or `None` if it is another key. Only a range has
    /// indices above 0.
    pub(super) fn offset_of(self, press: KeyPress) -> Option<u8> {
        let (code, modifiers) = match self {
            Self::Key(code) => (code, KeyModifiers::NONE),
            Self::Control(letter) => (KeyCode::Char(letter), KeyModifiers::CONTROL),
            Self::ControlKey(code) => (code, KeyModifiers::CONTROL),
            Self::Range(..) => return self.offset_in_range(press.typed_char()?),
        };
        (press == KeyPress { code, modifiers }).then_some(0)
    }
}

impl fmt::Display for KeyChord {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Key(KeyCode::Char(' ')) => out.write_str("Space"),
            Self::Key(KeyCode::Char(character)) => write!(out, "{character}"),
            Self::Key(KeyCode::BackTab) => out.write_str("Shift-Tab"),
            Self::Key(KeyCode::Delete) => out.write_str("Del"),
            Self::Key(KeyCode::F(number)) => write!(out, "F{number}"),
            Self::Key(code) => write!(out, "{code:?}"),
            Self::Control(letter) => write!(out, "Ctrl-{}", letter.to_ascii_uppercase()),
            Self::ControlKey(code) => write!(out, "Ctrl-{code:?}"),
            Self::Range(first, last) => write!(out, "{first}-{last}"),
        }
    }
}

pub(super) const fn key(character: char) -> KeyChord {
    KeyChord::Key(KeyCode::Char(character))
}

/// A key event in a form that is the same on all terminals.
///
/// Terminals send a capital letter with or without Shift, or as the small letter with Shift. They
/// send Shift-Tab as `BackTab` or as Tab with Shift.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct KeyPress {
    code: KeyCode,
    modifiers: KeyModifiers,
}

impl KeyPress {
    /// Normalises an event. Returns `None` for the release of a key.
    pub(super) fn of(event: KeyEvent) -> Option<Self> {
        if event.kind == KeyEventKind::Release {
            return None;
        }
        let mut press = Self {
            code: event.code,
            modifiers: event.modifiers,
        };
        let shifted = press.modifiers.contains(KeyModifiers::SHIFT);
        let controlled = press.modifiers.contains(KeyModifiers::CONTROL);
        match press.code {
            KeyCode::Char(letter) if controlled && !shifted => {
                // Ctrl-R is the same chord with and without Caps Lock.
                press.code = KeyCode::Char(letter.to_ascii_lowercase());
            }
            KeyCode::Char(letter) if shifted && !controlled => {
                press.code = KeyCode::Char(letter.to_ascii_uppercase());
                press.modifiers.remove(KeyModifiers::SHIFT);
            }
            KeyCode::Tab | KeyCode::BackTab if shifted => {
                press.code = KeyCode::BackTab;
                press.modifiers.remove(KeyModifiers::SHIFT);
            }
            _ => {}
        }
        Some(press)
    }

    pub(super) fn typed_char(self) -> Option<char> {
        match self.code {
            KeyCode::Char(character) if self.modifiers.is_empty() => Some(character),
            _ => None,
        }
    }
}

/// A layer of the key map. One layer receives the keys at a time, and binds each key to one action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub enum KeymapLayer {
    /// The main screen, with nothing open over it.
    Main,
    /// A line being typed. Keys without an action are text.
    Prompt,
    /// A list, filtered by typing. Keys without an action are text.
    Choice,
    /// A list of actions, searched by typing. Enter runs one.
    Help,
    /// A question to the class.
    Question,
    /// The table of the Events tab, or that of the settings. Its keys come before those of `Main`.
    Table,
    /// A presenter's remote. Its few keys come before those of `Main`.
    Remote,
    /// A question to the class, while a remote is in use.
    RemoteQuestion,
}

impl KeymapLayer {
    /// Returns the layer that receives the keys which this one does not bind.
    pub(super) fn fallback(self) -> Option<Self> {
        match self {
            Self::Table | Self::Remote => Some(Self::Main),
            Self::RemoteQuestion => Some(Self::Question),
            Self::Main | Self::Prompt | Self::Choice | Self::Help | Self::Question => None,
        }
    }
}

/// The groups of actions, in the order in which help lists them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
pub enum ActionGroup {
    /// Pick a replica, a client, a key.
    Move,
    /// Writes and reads.
    Data,
    /// Partitions, crashes, freezes, clocks.
    Faults,
    /// Latency and what links do to messages.
    Network,
    /// Pause, step, undo, branches.
    Time,
    /// What the screen shows.
    Views,
    /// Help, presets, quit.
    Program,
    /// While a line is typed or a list is open.
    Typing,
    /// While a question is open.
    Question,
    /// While a presenter's remote is in use.
    #[strum(serialize = "Presenter's remote")]
    Remote,
}

impl ActionGroup {
    /// Returns the heading of the group.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// Whether the line of key hints may show an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HintVisibility {
    /// It is shown if there is room.
    Shown,
    /// It is shown if there is room, but never on the main screen.
    Secondary,
    /// Only help lists it.
    Hidden,
}
