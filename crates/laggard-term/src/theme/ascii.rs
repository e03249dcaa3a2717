//! Translates a finished frame for terminals and fonts that have only ASCII.

use ratatui::buffer::Buffer;

/// Replaces the signs that the program draws with. Letters in the user's text stay as they are.
pub(super) fn replace_with_ascii(buffer: &mut Buffer) {
    for cell in &mut buffer.content {
        if let Some(ascii) = cell.symbol().chars().next().and_then(ascii_for) {
            cell.set_char(ascii);
        }
    }
}

fn ascii_for(sign: char) -> Option<char> {
    Some(match sign {
        '─' | '╌' | '–' | '−' | '↔' | '▂' | '▃' => '-',
        '━' | '═' | '▄' | '▅' => '=',
        '│' | '╎' | '╵' | '╷' => '|',
        '┃' | '▆' | '▇' | '█' | '▀' | '▌' | '▐' => '#',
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
        '…' | '±' => '~',
        'µ' => 'u',
        _ => return None,
    })
}
