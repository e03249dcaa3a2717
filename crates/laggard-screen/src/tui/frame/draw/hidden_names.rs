//! Hides the names of participants in a finished frame. A run contains only the names of those who
//! acted while names were shown.

use std::ops::Range;

use laggard_session::class::participants::{ClassState, alias_number, is_name_char};
use laggard_view::{NAME_PREFIX, Snapshot};
use ratatui::buffer::{Buffer, Cell};
use unicode_width::UnicodeWidthStr;

/// Returns true if names are hidden now, but have been shown in this session or in a resumed one.
pub(super) fn has_names_to_hide(class: &ClassState, snapshot: &Snapshot) -> bool {
    let is_typed = |name: &str| name.starts_with(NAME_PREFIX) && alias_number(name).is_none();
    let mut clients = snapshot.view.clients.iter();
    !class.shows_names(&snapshot.scenario)
        && (class.names.is_some() || clients.any(|client| is_typed(&client.name)))
}

/// Replaces each participant's name, which begins with `NAME_PREFIX`, with the participant's
/// number.
///
/// A name becomes `cover` if it is cut off, if its owner has left, or if there is no room for the
/// number.
pub(super) fn hide_names(buffer: &mut Buffer, class: &ClassState, cover: &str) {
    let width = usize::from(buffer.area.width).max(1);
    for line in buffer.content.chunks_mut(width) {
        let mut column = 0;
        while column < line.len() {
            if line[column].symbol().starts_with(NAME_PREFIX) {
                column = hide_name(line, column + 1, class, cover);
            } else {
                column += 1;
            }
        }
    }
}

/// Hides the name whose first letter is in column `start`. Returns the column after its
/// replacement.
fn hide_name(line: &mut [Cell], start: usize, class: &ClassState, cover: &str) -> usize {
    let mut name = String::from(NAME_PREFIX);
    let mut end = start;
    while let Some(cell) = line.get(end)
        && cell.symbol().starts_with(is_name_char)
    {
        name += cell.symbol();
        // A wide letter covers two cells.
        end += cell.symbol().width().max(1);
    }
    if alias_number(&name).is_some() {
        return end;
    }

    let participant = class
        .present()
        .find(|participant| *participant.name == *name);
    let number = participant.map(|participant| participant.number.to_string());
    let number_width = number.as_ref().map_or(0, String::len);
    let columns = widen_name(line, start..end.min(line.len()), number_width);
    let replacement = match &number {
        Some(number) if number.len() <= columns.len() => number.as_str(),
        _ => cover,
    };
    let mut letters = replacement.chars();
    for cell in &mut line[columns.clone()] {
        cell.set_char(letters.next().unwrap_or(' '));
    }

    // Move the rest of the sentence to the left, because a gap would reveal the length of the name.
    let gap_start = columns.start + replacement.chars().count().min(columns.len());
    let rest_end = columns.end + sentence_end(&line[columns.end..]);
    line[gap_start..rest_end].rotate_left(columns.end - gap_start);
    gap_start
}

/// Widens the name in `columns` to `width` cells, if there is room. Returns its new columns.
///
/// The cells are taken from the spaces after the sentence, or else from the border before the name.
fn widen_name(line: &mut [Cell], columns: Range<usize>, width: usize) -> Range<usize> {
    let missing = width.saturating_sub(columns.len());
    if missing == 0 {
        return columns;
    }
    let Range { start, end } = columns;
    let letter = line[start].clone();
    let rest_end = end + sentence_end(&line[end..]);
    let spaces = line[rest_end..]
        .iter()
        .take_while(|cell| cell.symbol() == " ")
        .count();
    // A space and the prefix stand between the border and the name.
    let border_end = start.saturating_sub(2);
    let border = line[..border_end]
        .iter()
        .rev()
        .take_while(|cell| is_border(cell))
        .count();

    if missing < spaces {
        line[end..rest_end + missing].rotate_right(missing);
        line[end..end + missing].fill(letter);
        start..end + missing
    } else if missing < border {
        line[border_end - missing..end].rotate_left(missing);
        line[end - missing..end].fill(letter);
        start - missing..end
    } else {
        start..end
    }
}

/// Returns the column at which a sentence ends, which is at two spaces or at a border.
fn sentence_end(line: &[Cell]) -> usize {
    let is_end =
        |pair: &[Cell]| pair.iter().all(|cell| cell.symbol() == " ") || is_border(&pair[0]);
    line.windows(2).position(is_end).unwrap_or(line.len())
}

/// Returns true if the cell holds a box-drawing character.
fn is_border(cell: &Cell) -> bool {
    cell.symbol()
        .starts_with(|c| ('\u{2500}'..='\u{257f}').contains(&c))
}
