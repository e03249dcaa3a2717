//! Translates a finished frame for terminals and fonts that have only ASCII.

use ratatui::buffer::{Buffer, Cell};

/// Replaces the signs that the program draws with. Letters in the user's text stay as they are.
pub(super) fn replace_with_ascii(buffer: &mut Buffer) {
    let width = usize::from(buffer.area.width).max(1);
    for row in buffer.content.chunks_mut(width) {
        for column in 0..row.len() {
            spell_out(row, column);
            let cell = &mut row[column];
            if let Some(ascii) = cell.symbol().chars().next().and_then(ascii_for) {
                cell.set_char(ascii);
            }
        }
    }
}

/// Writes a sign in several cells if one character would change its meaning, as in `3 > 5` for
/// `3 → 5`. It moves the rest of the phrase to the right, or else takes the blanks around the sign.
fn spell_out(row: &mut [Cell], column: usize) {
    let (usual, between_words) = match row[column].symbol() {
        "→" => ("->", "-->"),
        "←" => ("<-", "<--"),
        "↔" => ("<->", "<->"),
        "±" => ("+/-", "+/-"),
        "≥" => (">=", " >="),
        "≤" => ("<=", " <="),
        "°" => ("deg", "deg"),
        _ => return,
    };
    let sign = row[column].clone();
    let extra = usual.len() - 1;
    let (start, text) = if let Some(length) = phrase_length(&row[column..], extra) {
        row[column..column + length + extra].rotate_right(extra);
        (column, usual)
    } else if column > 0 && is_blank(&row[column - 1]) && row.get(column + 1).is_some_and(is_blank)
    {
        (column - 1, between_words)
    } else {
        return;
    };
    for (cell, character) in row[start..].iter_mut().zip(text.chars()) {
        cell.clone_from(&sign);
        cell.set_char(character);
    }
}

/// Returns the length of the phrase with which `cells` begin, if it can grow by `extra` cells and
/// still have a blank after it. Lines, fills and the next column of a table must not move.
fn phrase_length(cells: &[Cell], extra: usize) -> Option<usize> {
    let length = cells
        .windows(2)
        .position(|pair| pair.iter().all(is_blank))?;
    let moved = cells.get(..=length + extra)?;
    let is_shape = |sign| matches!(sign, '\u{2500}'..='\u{25ff}');
    let is_text = |cell: &Cell| cell.bg == cells[0].bg && !cell.symbol().starts_with(is_shape);
    (moved.iter().all(is_text) && moved[length..].iter().all(is_blank)).then_some(length)
}

fn is_blank(cell: &Cell) -> bool {
    cell.symbol() == " "
}

fn ascii_for(sign: char) -> Option<char> {
    Some(match sign {
        '─' | '╌' | '–' | '−' | '↔' | '▂' | '▃' => '-',
        '━' | '═' | '▄' | '▅' => '=',
        '│' | '╵' | '╷' => '|',
        '╎' | '╏' => '!',
        '╲' => '\\',
        '┃' | '║' | '▆' | '▇' | '█' | '▀' | '▌' | '▐' => '#',
        '\u{2500}'..='\u{257f}' => '+',
        '▁' => '_',
        '\u{2580}'..='\u{259f}' => ':',
        '▲' | '↑' => '^',
        '▼' | '↓' => 'v',
        '►' | '→' | '›' => '>',
        '◄' | '←' => '<',
        '×' => 'x',
        '●' | '•' => '*',
        '○' => 'o',
        '\u{2800}'..='\u{28ff}' | '·' => '.',
        '…' => '~',
        '°' => ' ',
        '±' | '≥' | '≤' => '?',
        'µ' => 'u',
        _ => return None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sign_keeps_its_meaning_and_moves_no_line_or_column() {
        for (unicode, ascii) in [
            ("stale 3 → 5   next", "stale 3 -> 5  next"),
            ("3 → 5 │    ", "3-->5 |    "),
            ("↔ 2 s   ", "<-> 2 s "),
            ("18 % ± 1", "18 %+/-1"),
            ("k ≥ 2  ", "k >= 2 "),
            ("oslo→lima", "oslo>lima"),
        ] {
            let mut buffer = Buffer::with_lines([unicode]);
            replace_with_ascii(&mut buffer);
            assert_eq!(buffer, Buffer::with_lines([ascii]));
        }
    }
}
