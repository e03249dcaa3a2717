//! The strip at the bottom of a card, with the last line that the replica's program has printed.
//! Every card of a program has it, so that no card changes its size when a line is printed.

use laggard_live::Snapshot;
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{buffer::Buffer, layout::Rect, text::Line, widgets::Widget};

use super::placement::Placement;
use crate::spacing::split_top;

/// A lower card needs all its rows for the value and a verdict.
const MIN_CARD_HEIGHT: u16 = 4;

/// Draws the strip of each card. Returns the places that remain for the cards.
pub(super) fn draw_printed_lines(
    snapshot: &Snapshot,
    placements: &[Placement],
    styles: Styles<'_>,
    buffer: &mut Buffer,
) -> Vec<Placement> {
    let mut cards = placements.to_vec();
    for card in &mut cards {
        if let Some(program) = &snapshot.replica(card.node).program
            && card.area.height >= MIN_CARD_HEIGHT
        {
            let strip;
            [card.area, strip] = split_top(card.area, card.area.height - 1);
            let printed = program.printed.as_deref().unwrap_or_default();
            draw_strip(printed, strip, styles, buffer);
        }
    }
    cards
}

/// Returns the last line of `printed` that is not blank.
pub(super) fn last_line(printed: &str) -> Option<&str> {
    printed.lines().rfind(|line| !line.trim().is_empty())
}

fn draw_strip(printed: &str, area: Rect, styles: Styles<'_>, buffer: &mut Buffer) {
    let room = usize::from(area.width).saturating_sub(2);
    let text = clip(last_line(printed).unwrap_or_default(), room, "…");
    let line = Line::from(vec![
        styles.span("> ", ColourRole::Dim),
        styles.span(text, ColourRole::Text),
    ]);
    line.render(area, buffer);
}
