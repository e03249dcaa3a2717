//! Encodes a console's key, mouse and size events in the bytes that xterm sends (its `ctlseqs`). So one
//! parser reads the input on all systems.

use crossterm::event::{
    Event, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, MouseButton, MouseEvent, MouseEventKind,
};

/// Empty for events that terminals do not send, such as a released key or a change of focus.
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

fn encode_key(
    KeyEvent {
        code, modifiers, ..
    }: KeyEvent,
) -> Option<String> {
    let held = 1 + bits(modifiers, [1, 2, 4]);
    let lettered = |letter: char| Some(format!("\x1b[1;{held}{letter}"));
    let numbered = |number: u8| Some(format!("\x1b[{number};{held}~"));
    let character = |c: char| Some(format!("\x1b[{};{held}u", u32::from(c)));
    let alt_gr = KeyModifiers::ALT | KeyModifiers::CONTROL;
    match code {
        // Consoles report AltGr as both, and the character already includes it.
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
            // The numbers skip where a VT220 has gaps between its keys.
            const NUMBERS: [u8; 12] = [11, 12, 13, 14, 15, 17, 18, 19, 20, 21, 23, 24];
            numbered(*NUMBERS.get(usize::from(number).checked_sub(1)?)?)
        }
        _ => None,
    }
}

fn encode_mouse(
    MouseEvent {
        kind,
        column,
        row,
        modifiers,
    }: MouseEvent,
) -> Option<String> {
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
        // Bare motion would wake an idle program.
        MouseEventKind::Moved => return None,
    };
    let code = code + bits(modifiers, [4, 8, 16]);
    Some(format!(
        "\x1b[<{code};{};{}{end}",
        u32::from(column) + 1,
        u32::from(row) + 1
    ))
}

/// The sum of the bits for Shift, Alt and Control, if they are held.
fn bits(modifiers: KeyModifiers, bits: [u8; 3]) -> u8 {
    let all = [
        KeyModifiers::SHIFT,
        KeyModifiers::ALT,
        KeyModifiers::CONTROL,
    ];
    all.into_iter()
        .zip(bits)
        .filter(|(modifier, _)| modifiers.contains(*modifier))
        .map(|(_, bit)| bit)
        .sum()
}
