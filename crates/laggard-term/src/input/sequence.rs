//! Input events and their escape sequences, as xterm and compatible terminals send them. The
//! sources are xterm's `ctlseqs`, urxvt(7), and ECMA-48 §5.4 for the syntax.
//!
//! The terminal's answer to the query for its background colour (OSC 11) is a sequence too. No part
//! of it may be taken for a key, even if it arrives late and in pieces.
//!
//! ```text
//! ESC ]          1 1 ;          r g b : f f f f / f f f f / f f f f     BEL, or ESC \
//! maybe keys     maybe keys     certainly an answer                     its end
//! ```

use std::str;

use ParseStatus::{Complete, Incomplete, Invalid};
use ratatui::layout::Size;

use crate::{
    platform::{
        TerminationSignal,
        events::{KeyCode, KeyEvent, KeyModifiers, MouseButton, MouseEvent, MouseEventKind},
    },
    theme::ThemeKind,
};

/// The maximum length of a sequence. Longer sequences are invalid.
const MAX_LENGTH: usize = 60;
/// The event type of a key release in the kitty keyboard protocol.
const RELEASED: u16 = 3;

/// Parses the bytes after `ESC O`.
pub(super) fn parse_ss3(rest: &[u8]) -> ParseStatus {
    match rest {
        [] => Incomplete,
        [.., b'0'..=b'9' | b';'] if rest.len() < MAX_LENGTH => Incomplete,
        [arrow @ b'a'..=b'd'] => Complete(rxvt_arrow(*arrow, KeyModifiers::CONTROL)),
        // The keypad in application mode adds 64 to Enter and to its operators.
        [.., key @ (b'M' | b'j' | b'k' | b'm' | b'o')] => {
            Complete(Some(char_event(char::from(key - 64), KeyModifiers::NONE)))
        }
        [parameters @ .., letter @ b'@'..=b'~'] => {
            let held = parameters
                .last()
                .map_or(0, |digit| digit.saturating_sub(b'1'));
            Complete(key_of_letter(*letter).map(|code| key_event(code, modifiers(held.into()))))
        }
        _ => Invalid,
    }
}

/// Decodes an arrow key with Shift or Control, for which rxvt sends the usual letter in lower case.
fn rxvt_arrow(letter: u8, modifiers: KeyModifiers) -> Option<InputEvent> {
    key_of_letter(letter.to_ascii_uppercase()).map(|code| key_event(code, modifiers))
}

/// Parses the bytes after `ESC [`.
pub(super) fn parse_csi(rest: &[u8]) -> ParseStatus {
    match rest {
        [] | [b'[' | b'<' | b'=' | b'>' | b'?'] => Incomplete,
        // The Linux console's own F1 to F5.
        [b'[', letter @ b'A'..=b'E'] => Complete(Some(key_event(
            KeyCode::F(letter - b'A' + 1),
            KeyModifiers::NONE,
        ))),
        [b'[', ..] => Invalid,
        // A report from the terminal would continue with a digit, so these bytes are key presses.
        [b'<' | b'=' | b'>' | b'?', next] if !next.is_ascii_digit() => Invalid,
        [b'<', numbers @ .., end @ (b'M' | b'm')] => Complete(parse_mouse(numbers, *end)),
        [b'<', .., last] if !last.is_ascii_digit() && *last != b';' => Invalid,
        // Mouse reports of old terminals: three bytes, each with 32 added.
        [b'M', button, x, y] => {
            let number = |byte: &u8| u16::from(byte.saturating_sub(32));
            Complete(mouse_event(number(button), number(x), number(y), b'M'))
        }
        [b'M', ..] => Incomplete,
        [arrow @ b'a'..=b'd'] => Complete(rxvt_arrow(*arrow, KeyModifiers::SHIFT)),
        // In ECMA-48 no sequence ends with `$`, but rxvt's keys with Shift do.
        [number @ .., b'$'] if number.iter().all(u8::is_ascii_digit) => {
            Complete(parse_key(number, b'$'))
        }
        [parameters @ .., end @ b'@'..=b'~'] => Complete(parse_key(parameters, *end)),
        [.., b' '..=b'?'] if rest.len() < MAX_LENGTH => Incomplete,
        _ => Invalid,
    }
}

/// Parses a control sequence for a key or a report. Returns `None` if it is unknown.
fn parse_key(parameters: &[u8], end: u8) -> Option<InputEvent> {
    let mut parameters = str::from_utf8(parameters).ok()?.split(';');
    let first = parse_number(parameters.next()?.split(':').next()?)?;
    let mut details = parameters.next().unwrap_or_default().split(':');
    let second = parse_number(details.next()?)?;
    if details.next().and_then(parse_number) == Some(RELEASED) {
        return None;
    }

    let modifiers = modifiers(second.saturating_sub(1));
    let numbered = |held| key_of_number(first).map(|code| key_event(code, held));
    match end {
        b'u' => char::from_u32(first.into()).map(|c| char_event(c, modifiers)),
        b'Z' => Some(key_event(KeyCode::BackTab, modifiers | KeyModifiers::SHIFT)),
        b'~' => numbered(modifiers),
        // rxvt puts the modifiers into the last byte.
        b'$' if first > 1 => numbered(KeyModifiers::SHIFT),
        b'^' if first > 1 => numbered(KeyModifiers::CONTROL),
        b'@' if first > 1 => numbered(KeyModifiers::SHIFT | KeyModifiers::CONTROL),
        // The terminal's size in rows and columns.
        b't' if first == 8 => Some(InputEvent::Resize(Size::new(
            parse_number(parameters.next()?)?,
            second,
        ))),
        // A report of the cursor's position. In the second row, it answers `WIDTH_QUERY`.
        b'R' => (first == 2).then_some(InputEvent::GlyphWidth(second.saturating_sub(1))),
        letter => key_of_letter(letter).map(|code| key_event(code, modifiers)),
    }
}

/// Parses a parameter. A missing one counts as 1.
fn parse_number(text: &str) -> Option<u16> {
    if text.is_empty() {
        Some(1)
    } else {
        text.parse().ok()
    }
}

fn key_of_letter(letter: u8) -> Option<KeyCode> {
    Some(match letter {
        b'A' => KeyCode::Up,
        b'B' => KeyCode::Down,
        b'C' => KeyCode::Right,
        b'D' => KeyCode::Left,
        b'F' => KeyCode::End,
        b'H' => KeyCode::Home,
        b'P'..=b'S' => KeyCode::F(letter - b'P' + 1),
        _ => return None,
    })
}

fn key_of_number(number: u16) -> Option<KeyCode> {
    // The numbers skip where a VT220 has gaps between its function keys.
    const FUNCTIONS: [u16; 20] = [
        11, 12, 13, 14, 15, 17, 18, 19, 20, 21, 23, 24, 25, 26, 28, 29, 31, 32, 33, 34,
    ];
    Some(match number {
        1 | 7 => KeyCode::Home,
        2 => KeyCode::Insert,
        3 => KeyCode::Delete,
        4 | 8 => KeyCode::End,
        5 => KeyCode::PageUp,
        6 => KeyCode::PageDown,
        _ => {
            let index = FUNCTIONS.iter().position(|known| *known == number)?;
            KeyCode::F(u8::try_from(index + 1).ok()?)
        }
    })
}

/// Parses the button, the column and the row of a mouse report, such as `0;12;7`.
fn parse_mouse(numbers: &[u8], end: u8) -> Option<InputEvent> {
    let mut numbers = str::from_utf8(numbers).ok()?.split(';');
    let code = numbers.next()?.parse().ok()?;
    let x = numbers.next()?.parse().ok()?;
    let y = numbers.next()?.parse().ok()?;
    mouse_event(code, x, y, end)
}

/// Decodes a mouse report, whose coordinates count from 1.
///
/// Bits 0 and 1 of `code` are the button, bits 2 to 4 the modifiers, bit 5 marks motion and bit 6
/// the wheel.
fn mouse_event(code: u16, x: u16, y: u16, end: u8) -> Option<InputEvent> {
    let button = match code & 3 {
        0 => MouseButton::Left,
        1 => MouseButton::Middle,
        _ => MouseButton::Right,
    };
    let moves = code & 32 != 0;
    let released = end == b'm';
    let kind = match code & !0b11_1100 {
        3 if moves => MouseEventKind::Moved,
        3 => MouseEventKind::Up(MouseButton::Left),
        0..3 if moves => MouseEventKind::Drag(button),
        0..3 if released => MouseEventKind::Up(button),
        0..3 => MouseEventKind::Down(button),
        64 => MouseEventKind::ScrollUp,
        65 => MouseEventKind::ScrollDown,
        66 => MouseEventKind::ScrollLeft,
        67 => MouseEventKind::ScrollRight,
        _ => return None,
    };
    let modifiers = modifiers(code >> 2);
    Some(InputEvent::Mouse(MouseEvent {
        kind,
        column: x.checked_sub(1)?,
        row: y.checked_sub(1)?,
        modifiers,
    }))
}

/// Decodes xterm's bit set for the modifiers: 1 for Shift, 2 for Alt and 4 for Control.
fn modifiers(bits: u16) -> KeyModifiers {
    let mut held = KeyModifiers::NONE;
    for (bit, modifier) in [
        (1, KeyModifiers::SHIFT),
        (2, KeyModifiers::ALT),
        (4, KeyModifiers::CONTROL),
    ] {
        if bits & bit != 0 {
            held = held.union(modifier);
        }
    }
    held
}

pub(super) const ESC: u8 = 0x1B;

/// The result of parsing the bytes received so far.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum ParseStatus {
    Incomplete,
    /// The last byte cannot continue the sequence that the earlier bytes began.
    Invalid,
    /// The sequence is complete. It has no event if it is unknown.
    Complete(Option<InputEvent>),
}

/// Returns the event of the key that sends `character`.
pub(super) fn char_event(character: char, modifiers: KeyModifiers) -> InputEvent {
    let control = |first: char, offset: u8| {
        let letter = char::from(offset + u8::try_from(first).unwrap_or(0));
        key_event(KeyCode::Char(letter), modifiers | KeyModifiers::CONTROL)
    };
    match character {
        // tmux and Alacritty can send a line feed for the keypad's Enter.
        '\r' | '\n' => key_event(KeyCode::Enter, modifiers),
        '\t' => key_event(KeyCode::Tab, modifiers),
        '\x1b' => key_event(KeyCode::Esc, modifiers),
        '\x7f' => key_event(KeyCode::Backspace, modifiers),
        '\0' => control(' ', 0),
        '\x01'..='\x1a' => control(character, b'a' - 1),
        '\x1c'..='\x1f' => control(character, b'4' - 0x1C),
        c if c.is_uppercase() => key_event(KeyCode::Char(c), modifiers | KeyModifiers::SHIFT),
        c => key_event(KeyCode::Char(c), modifiers),
    }
}

pub(super) fn key_event(code: KeyCode, modifiers: KeyModifiers) -> InputEvent {
    InputEvent::Key(KeyEvent::new(code, modifiers))
}

/// The query for the background colour. It ends with BEL, because the terminal ends its answer with
/// the same terminator, and a one-byte terminator cannot be split across two reads.
pub(crate) const BACKGROUND_QUERY: &str = "\x1b]11;?\x07";

/// Draws a half block, asks for the cursor's position, and erases the block. It uses the second row,
/// because a report from the first has the same bytes as F3 with a modifier.
pub(crate) const WIDTH_QUERY: &str = "\x1b[2;1H▀\x1b[6n\x1b[2K";

const BEL: u8 = 0x07;
const ANSWER_PREFIX: &[u8] = b"11;";
/// Begins our own sequence for a button of the web page, which `page.js` sends.
const BUTTON_PREFIX: &[u8] = b"7001;";

/// Returns true if the bytes after `ESC ]` can only be an answer, and not keys.
pub(super) fn is_surely_an_answer(rest: &[u8]) -> bool {
    rest.starts_with(ANSWER_PREFIX)
}

/// Parses the bytes after `ESC ]`. An answer with an unreadable colour is complete, but has no event.
pub(super) fn parse_osc(rest: &[u8]) -> ParseStatus {
    if let Some(actions) = rest.strip_prefix(BUTTON_PREFIX) {
        return parse_button(actions);
    }
    let Some(colour) = rest.strip_prefix(ANSWER_PREFIX) else {
        return if ANSWER_PREFIX.starts_with(rest) || BUTTON_PREFIX.starts_with(rest) {
            Incomplete
        } else {
            Invalid
        };
    };
    let parsed = |colour| {
        let background = str::from_utf8(colour).ok().and_then(parse_background);
        Complete(background.map(InputEvent::Background))
    };
    match colour {
        [colour @ .., BEL] | [colour @ .., ESC, b'\\'] => parsed(colour),
        [.., ESC, _] => Invalid,
        [] | [.., ESC] => Incomplete,
        _ if colour.len() > MAX_LENGTH => Invalid,
        [.., last] if last.is_ascii_alphanumeric() || b":/#".contains(last) => Incomplete,
        _ => Invalid,
    }
}

/// Parses the names of a button's actions, which end with BEL.
fn parse_button(rest: &[u8]) -> ParseStatus {
    match rest {
        [names @ .., BEL] => {
            let names = String::from_utf8_lossy(names).into_owned();
            Complete(Some(InputEvent::Button(names)))
        }
        [] | [.., b'a'..=b'z' | b'-' | b' '] if rest.len() < MAX_LENGTH => Incomplete,
        _ => Invalid,
    }
}

/// Parses a colour and decides whether it is light or dark. The forms are `#RRGGBB`, and
/// `rgb:R/G/B` or `rgba:R/G/B/A` with one to four hex digits for each channel.
fn parse_background(text: &str) -> Option<ThemeKind> {
    let channels: Vec<&str> = match text.split_once(':') {
        Some(("rgb" | "rgba", channels)) => channels.split('/').collect(),
        Some(_) => return None,
        None => {
            let digits = text
                .strip_prefix('#')
                .filter(|digits| digits.len() == 6 && digits.is_ascii())?;
            vec![&digits[..2], &digits[2..4], &digits[4..]]
        }
    };
    let [red, green, blue, ..] = channels[..] else {
        return None;
    };

    // This is the luma of Rec. 709, in thousandths.
    let brightness =
        (2_126 * per_mille(red)? + 7_152 * per_mille(green)? + 722 * per_mille(blue)?) / 10_000;
    Some(if brightness > 500 {
        ThemeKind::Light
    } else {
        ThemeKind::Dark
    })
}

/// Parses a channel of one to four hex digits, and returns it in thousandths of its maximum.
fn per_mille(digits: &str) -> Option<u32> {
    if !(1..=4).contains(&digits.len()) {
        return None;
    }
    let max = (1_u32 << (4 * digits.len())) - 1;
    Some(u32::from_str_radix(digits, 16).ok()? * 1_000 / max)
}

/// An event for the event loop.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum InputEvent {
    /// A key press or its repetition, never a release.
    Key(KeyEvent),
    /// A character right after an Esc. This is either one key with Alt, or two keys.
    AfterEsc(KeyEvent),
    /// An action of the mouse or its wheel.
    Mouse(MouseEvent),
    /// Text that the user has pasted.
    Paste(String),
    /// A button of the web page, with the names of its actions, which spaces separate.
    Button(String),
    /// The terminal may have a new size.
    Resize(Size),
    /// The program continues after a suspension. The screen's contents are lost, and its size may be new.
    Resumed(Size),
    /// The terminal has reported its background colour, which this theme suits.
    Background(ThemeKind),
    /// The terminal has reported how many cells a half block takes.
    GlyphWidth(u16),
    /// The program must end with the exit status of this signal. If it is still running one second
    /// later, it is ended by force.
    End(TerminationSignal),
}
