//! The strip at the bottom of a card, with the program's status and the last line that it has printed.
//! Every card of a program has it, so that no card changes its size when a line is printed.

use laggard_support::text::{clip, join};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::MaskedSnapshot;
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::placement::Placement;
use crate::spacing::split_top;

/// A lower card needs all its rows for the value and a verdict.
const MIN_CARD_HEIGHT: u16 = 4;
/// Beside a status, a printed line needs this many columns.
const MIN_PRINTED_WIDTH: usize = 6;

/// Draws the strip of each card. Returns the places that remain for the cards.
pub(super) fn draw_printed_lines(
    snapshot: &MaskedSnapshot,
    placements: &[Placement],
    styles: Styles<'_>,
    buffer: &mut Buffer,
) -> Vec<Placement> {
    let mut cards = placements.to_vec();
    for card in &mut cards {
        if snapshot.runs_program() && card.area.height >= MIN_CARD_HEIGHT {
            let status = snapshot.program_status(card.node).map(|status| {
                // A status that only one replica has, such as that of a leader, stands out.
                let is_shared = snapshot.node_ids().any(|other| {
                    other != card.node && snapshot.program_status(other) == Some(status)
                });
                let role = if is_shared {
                    ColourRole::Dim
                } else {
                    ColourRole::Title
                };
                styles.span(fitted_status(status, card.area.width.into()), role)
            });
            let strip;
            [card.area, strip] = split_top(card.area, card.area.height - 1);
            let printed = snapshot.program_output(card.node).and_then(last_line);
            draw_strip(status, printed, strip, styles, buffer);
        }
    }
    cards
}

/// Returns the last line of `printed` that is not blank.
pub(super) fn last_line(printed: &str) -> Option<&str> {
    printed.lines().rfind(|line| !line.trim().is_empty())
}

/// Shortens a status to `width`. Its longest words lose letters first, so that its numbers remain.
fn fitted_status(status: &str, width: usize) -> String {
    const MIN_LETTERS: usize = 4;
    let with_letters = |letters: usize| {
        let words = status.split(' ').map(|word| {
            if word.contains(char::is_numeric) {
                word.to_owned()
            } else {
                clip(word, letters + 1, "…")
            }
        });
        join(words, " ")
    };
    let mut forms = (MIN_LETTERS..=status.width()).rev().map(with_letters);
    forms
        .find(|form| form.width() <= width)
        .unwrap_or_else(|| clip(status, width, "…"))
}

fn draw_strip(
    status: Option<Span<'_>>,
    printed: Option<&str>,
    area: Rect,
    styles: Styles<'_>,
    buffer: &mut Buffer,
) {
    let width = usize::from(area.width);
    let mut line = Line::default();
    if let Some(status) = status {
        line.push_span(status);
        line.push_span(" ");
    }
    let room = width.saturating_sub(line.width() + 2);
    if line.spans.is_empty() || (printed.is_some() && room >= MIN_PRINTED_WIDTH) {
        line.push_span(styles.span("> ", ColourRole::Dim));
        line.push_span(styles.span(
            clip(printed.unwrap_or_default(), room, "…"),
            ColourRole::Text,
        ));
    }
    line.render(area, buffer);
}
