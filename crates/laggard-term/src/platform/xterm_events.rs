//! Encodes the key, mouse and size events of a Windows console as the bytes that xterm sends (see
//! its `ctlseqs`), so that one parser can read the input on all systems.

use crossterm::event::{
    Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseButton, MouseEvent, MouseEventKind,
};

/// Returns the bytes for an event. They are empty for events that terminals do not send, such as a
/// released key or a change of focus.
pub(crate) fn encode_event(event: &Event) -> Vec<u8> {
    let encoded = match event {
        Event::Key(key) if key.kind != KeyEventKind::Release => encode_key(*key),
        Event::Mouse(mouse) => encode_mouse(*mouse),
        Event::Paste(text) => Some(format!("\x1b[200~{text}\x1b[201~")),
        Event::Resize(width, height) => Some(format!("\x1b[8;{height};{width}t")),
        _ => None,
    };
    encoded.unwrap_or_default().into_bytes()
}

fn encode_key(key: KeyEvent) -> Option<String> {
    let KeyEvent {
        code, modifiers, ..
    } = key;
    let held = 1 + modifier_bits(modifiers);
    let lettered = |letter: char| Some(format!("\x1b[1;{held}{letter}"));
    let numbered = |number: u8| Some(format!("\x1b[{number};{held}~"));
    let character = |c: char| Some(format!("\x1b[{};{held}u", u32::from(c)));
    let alt_gr = KeyModifiers::ALT | KeyModifiers::CONTROL;
    match code {
        // The console reports `AltGr` as Alt and Control, and has already applied it to the
        // character.
        KeyCode::Char(c) if modifiers.contains(alt_gr) || !modifiers.intersects(alt_gr) => {
            Some(c.into())
        }
        KeyCode::Char(c) => character(c),
        KeyCode::Enter => character('\r'),
        KeyCode::Tab => character('\t'),
        KeyCode::Esc => character('\x1b'),
        KeyCode::Backspace => character('\x7f'),
        KeyCode::BackTab => lettered('Z'),
        KeyCode::Up => lettered('A'),
        KeyCode::Down => lettered('B'),
        KeyCode::Right => lettered('C'),
        KeyCode::Left => lettered('D'),
        KeyCode::End => lettered('F'),
        KeyCode::Home => lettered('H'),
        KeyCode::Insert => numbered(2),
        KeyCode::Delete => numbered(3),
        KeyCode::PageUp => numbered(5),
        KeyCode::PageDown => numbered(6),
        KeyCode::F(number) => {
            // The numbers are not consecutive, because they follow the gaps between the groups of
            // function keys on a VT220.
            const NUMBERS: [u8; 12] = [11, 12, 13, 14, 15, 17, 18, 19, 20, 21, 23, 24];
            numbered(*NUMBERS.get(usize::from(number).checked_sub(1)?)?)
        }
        _ => None,
    }
}

fn encode_mouse(mouse: MouseEvent) -> Option<String> {
    let MouseEvent {
        kind,
        column,
        row,
        modifiers,
    } = mouse;
    let button = |button| match button {
        MouseButton::Left => 0,
        MouseButton::Middle => 1,
        MouseButton::Right => 2,
    };
    let (code, end) = match kind {
        MouseEventKind::Down(which) => (button(which), 'M'),
        MouseEventKind::Up(which) => (button(which), 'm'),
        MouseEventKind::Drag(which) => (button(which) + 32, 'M'),
        MouseEventKind::ScrollUp => (64, 'M'),
        MouseEventKind::ScrollDown => (65, 'M'),
        MouseEventKind::ScrollLeft => (66, 'M'),
        MouseEventKind::ScrollRight => (67, 'M'),
        // Motion without a pressed button would wake an idle program.
        MouseEventKind::Moved => return None,
    };
    let code = code + (modifier_bits(modifiers) << 2);
    Some(format!(
        "\x1b[<{code};{};{}{end}",
        u32::from(column) + 1,
        u32::from(row) + 1
    ))
}

/// Returns xterm's bit set for the modifiers: 1 for Shift, 2 for Alt and 4 for Control.
fn modifier_bits(modifiers: KeyModifiers) -> u8 {
    let mut bits = 0;
    for (modifier, bit) in [
        (KeyModifiers::SHIFT, 1),
        (KeyModifiers::ALT, 2),
        (KeyModifiers::CONTROL, 4),
    ] {
        if modifiers.contains(modifier) {
            bits |= bit;
        }
    }
    bits
}
