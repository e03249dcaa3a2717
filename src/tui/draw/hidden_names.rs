//! Hides the names of participants in a finished frame.

use laggard_lab::class::participants::{ClassState, NAME_PREFIX, is_name_char};
use ratatui::buffer::{Buffer, Cell};
use unicode_width::UnicodeWidthStr;

/// Replaces the names of participants, which all begin with `NAME_PREFIX`, by their numbers. A name that is cut off, that has no
/// owner any more or that is shorter than its number becomes a dot.
pub(super) fn hide_names(buffer: &mut Buffer, class: &ClassState, cover: &str) {
    let width = usize::from(buffer.area.width).max(1);
    for line in buffer.content.chunks_mut(width) {
        let mut column = 0;
        while column < line.len() {
            column += 1;
            if !line[column - 1].symbol().starts_with(NAME_PREFIX) {
                continue;
            }
            let from = column;
            let mut name = String::from(NAME_PREFIX);
            while let Some(cell) = line
                .get(column)
                .filter(|cell| cell.symbol().starts_with(is_name_char))
            {
                name += cell.symbol();
                // A wide letter covers two cells.
                column += cell.symbol().width().max(1);
            }
            let participant = class
                .present()
                .find(|participant| *participant.name == *name);
            let number = participant.map(|participant| participant.number.to_string());
            let number_width = number.as_ref().map_or(0, String::len);
            let (from, to) = widen_name(line, (from, column.min(line.len())), number_width);
            let covered = &mut line[from..to];
            let shown = number.filter(|number| number.len() <= covered.len());
            let mut shown = shown.as_deref().unwrap_or(cover).chars();
            let mut free = from;
            for cell in covered {
                free += usize::from(!shown.as_str().is_empty());
                cell.set_char(shown.next().unwrap_or(' '));
            }
            // The rest of the sentence closes up: a gap would show the length of the name.
            let end = to + sentence_end(&line[to..]);
            line[free..end].rotate_left(to - free);
            column = free;
        }
    }
}

/// Makes a name as wide as its number: with blanks from behind the sentence, or else with cells of the rule before it. Gives the
/// new first and last column.
fn widen_name(line: &mut [Cell], (from, to): (usize, usize), number: usize) -> (usize, usize) {
    let more = number.saturating_sub(to - from);
    if more == 0 {
        return (from, to);
    }
    let letter = line[from].clone();
    let end = to + sentence_end(&line[to..]);
    let blank = line[end..]
        .iter()
        .take_while(|cell| cell.symbol() == " ")
        .count();
    // Before the name are its prefix and a blank.
    let before = from.saturating_sub(2);
    let rule = line[..before]
        .iter()
        .rev()
        .take_while(|cell| is_frame(cell))
        .count();
    if more < blank {
        line[to..end + more].rotate_right(more);
        line[to..to + more].fill(letter);
        (from, to + more)
    } else if more < rule {
        line[before - more..to].rotate_left(more);
        line[to - more..to].fill(letter);
        (from - more, to)
    } else {
        (from, to)
    }
}

/// A sentence ends before two blanks or a frame.
fn sentence_end(line: &[Cell]) -> usize {
    let is_end = |pair: &[Cell]| pair.iter().all(|cell| cell.symbol() == " ") || is_frame(&pair[0]);
    line.windows(2).position(is_end).unwrap_or(line.len())
}

fn is_frame(cell: &Cell) -> bool {
    cell.symbol()
        .starts_with(|c| ('\u{2500}'..='\u{257f}').contains(&c))
}
