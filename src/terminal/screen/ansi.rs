//! Cells as escape sequences. The cursor moves within a row to a column (ECMA-48 `CHA`), never by a distance: so the next
//! move corrects a terminal that draws a glyph wider than we think. Colours and attributes (`SGR`) are sent only where they
//! change, and reset at the end.

use std::fmt::Write as _;

use ratatui::{
    buffer::Cell,
    style::{Color, Modifier},
};
use unicode_width::UnicodeWidthStr;

use crate::terminal::theme::{ansi_index, visible_modifier};

#[derive(Clone, Copy, PartialEq, Eq)]
struct AnsiStyle {
    foreground: Color,
    background: Color,
    modifier: Modifier,
}

const PLAIN: AnsiStyle = AnsiStyle {
    foreground: Color::Reset,
    background: Color::Reset,
    modifier: Modifier::empty(),
};

/// Each modifier with its SGR parameter.
const MODIFIERS: [(Modifier, u8); 9] = [
    (Modifier::BOLD, 1),
    (Modifier::DIM, 2),
    (Modifier::ITALIC, 3),
    (Modifier::UNDERLINED, 4),
    (Modifier::SLOW_BLINK, 5),
    (Modifier::RAPID_BLINK, 6),
    (Modifier::REVERSED, 7),
    (Modifier::HIDDEN, 8),
    (Modifier::CROSSED_OUT, 9),
];

/// Writes cells with their columns and rows. The terminal must have its default style.
pub(super) fn write<'a>(out: &mut Vec<u8>, cells: impl Iterator<Item = (u16, u16, &'a Cell)>) {
    let (mut style, mut text) = (PLAIN, String::new());
    let mut cursor: Option<(u16, u16)> = None;
    for (x, y, cell) in cells {
        // Writing to memory cannot fail.
        let _ = match cursor {
            Some(at) if at == (x, y) => Ok(()),
            Some((_, row)) if row == y => write!(text, "\x1b[{}G", x + 1),
            _ => write!(text, "\x1b[{};{}H", y + 1, x + 1),
        };
        let next = AnsiStyle {
            foreground: cell.fg,
            background: cell.bg,
            modifier: visible_modifier(cell.modifier),
        };
        write_style_change(&mut text, style, next);
        style = next;
        text.push_str(cell.symbol());
        cursor = Some((x + u16::try_from(cell.symbol().width()).unwrap_or(1), y));
    }
    write_style_change(&mut text, style, PLAIN);
    out.extend_from_slice(text.as_bytes());
}

/// Changes from one style to another in one sequence.
fn write_style_change(text: &mut String, from: AnsiStyle, to: AnsiStyle) {
    if from == to {
        return;
    }
    if to == PLAIN {
        text.push_str("\x1b[m");
        return;
    }
    let mut parts = Vec::new();
    // One parameter ends both bold and dim. So to remove a modifier, reset all and start again.
    let kept = if to.modifier.contains(from.modifier) {
        from
    } else {
        parts.push("0".to_owned());
        PLAIN
    };
    let more = MODIFIERS
        .into_iter()
        .filter(|(modifier, _)| (to.modifier - kept.modifier).contains(*modifier));
    parts.extend(more.map(|(_, parameter)| parameter.to_string()));
    if kept.foreground != to.foreground {
        parts.push(colour_parameters(to.foreground, 30));
    }
    if kept.background != to.background {
        parts.push(colour_parameters(to.background, 40));
    }
    let _ = write!(text, "\x1b[{}m", parts.join(";"));
}

/// The SGR parameters of a colour. `base` is 30 for the foreground, 40 for the background.
fn colour_parameters(colour: Color, base: u8) -> String {
    match colour {
        Color::Indexed(index) => format!("{};5;{index}", base + 8),
        Color::Rgb(red, green, blue) => format!("{};2;{red};{green};{blue}", base + 8),
        own => match ansi_index(own) {
            None => base + 9,
            Some(dark @ 0..8) => base + dark,
            Some(bright) => base + 52 + bright,
        }
        .to_string(),
    }
}
