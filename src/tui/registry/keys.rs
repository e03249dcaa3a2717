//! Keys as the table, help and the README write them, and what the registry sorts actions by: layers and groups.

use std::fmt;

use strum::{IntoStaticStr, VariantArray};

use crate::system::events::{KeyCode, KeyEvent, KeyEventKind, KeyModifiers};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyChord {
    /// A key without modifiers. Capitals are characters of their own: Shift does not count.
    Key(KeyCode),
    /// A letter with Control, in lower case.
    Control(char),
    /// A key that is no letter, with Control.
    ControlKey(KeyCode),
    /// Characters that give the same action another number, both ends included.
    Range(char, char),
}

impl KeyChord {
    /// The index of a character in a range; `None` outside it, and for other chords.
    pub(super) fn offset_in_range(self, character: char) -> Option<u8> {
        let Self::Range(first, last) = self else {
            return None;
        };
        (first..=last)
            .position(|it| it == character)?
            .try_into()
            .ok()
    }

    /// `None` if the press is another key. All but a range have the offset 0.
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
            Self::Key(KeyCode::BackTab) => out.write_str("S-Tab"),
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

/// A key event without the differences between terminals. They send a capital with or without Shift, or the small letter with
/// Shift, and Shift-Tab as `BackTab` or as Tab with Shift.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct KeyPress {
    code: KeyCode,
    modifiers: KeyModifiers,
}

impl KeyPress {
    /// None for a release.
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
                // Caps Lock must not make another chord of Ctrl-R.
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

/// One layer has the keyboard at a time. It binds each key to one action.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, VariantArray)]
pub enum KeymapLayer {
    /// Most keys.
    Main,
    /// A line being typed. Keys without an action are text.
    Prompt,
    /// A list, filtered by typing. Keys without an action are text.
    Choice,
    /// A list of actions, searched by typing. Enter runs one.
    Help,
    /// A question to the class.
    Question,
    /// The table of operations. Its keys come before those of `Main`.
    Operations,
    /// A presenter's remote. Its few keys come before those of `Main`.
    Remote,
    /// A question to the class, while a remote is in use.
    RemoteQuestion,
}

impl KeymapLayer {
    /// The layer that takes the keys which this one does not bind.
    pub(super) fn fallback(self) -> Option<Self> {
        match self {
            Self::Operations | Self::Remote => Some(Self::Main),
            Self::RemoteQuestion => Some(Self::Question),
            Self::Main | Self::Prompt | Self::Choice | Self::Help | Self::Question => None,
        }
    }
}

/// How help and the README sort the actions, in this order and under these headings.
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
    /// While a line is typed or a list is up.
    Typing,
    /// While a question is up.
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
    /// If there is room.
    Shown,
    /// If there is room, but not in the main layer.
    Aside,
    /// Only help does.
    Hidden,
}
