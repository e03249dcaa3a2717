//! Gives each key that is not shown a grey band at the foot of a large card.

use laggard_live::Snapshot;
use laggard_support::text::clip;
use laggard_term::{paint::cells, theme::Styles};
use ratatui::{
    buffer::Buffer,
    layout::{Margin, Rect},
    style::Modifier,
    text::{Line, Span},
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::{canvas::first_fitting, card::Card, key_view::KeyView, placement::Placement};

/// On a narrower screen the cards show only the chosen key.
const MIN_SCREEN_WIDTH: u16 = 120;
const MIN_CARD_WIDTH: u16 = 20;
/// The rows that a card keeps for the shown key, which are enough for block letters.
const MIN_MAIN_HEIGHT: u16 = 7;
const MAX_BANDS: usize = 4;
const MAX_KEY_WIDTH: usize = 9;

/// Draws the bands if all other keys have room. Returns the parts of the cards that remain.
pub(super) fn draw_bands(
    snapshot: &Snapshot,
    shown: &[KeyView],
    styles: Styles<'_>,
    cards: &[Placement],
    buffer: &mut Buffer,
) -> Vec<Placement> {
    let mut cards = cards.to_vec();
    let count = snapshot.view.keys.len().saturating_sub(1);
    let has_room = |card: &Placement| {
        card.area.width >= MIN_CARD_WIDTH
            && card.area.height.saturating_sub(MIN_MAIN_HEIGHT) >= cells(count)
    };
    // Under a workload, the bands would change faster than anybody can read them.
    let is_wanted = shown.len() == 1 && snapshot.scenario.workload.is_none();
    let is_large = buffer.area.width >= MIN_SCREEN_WIDTH && cards.iter().all(has_room);
    if !is_wanted || !is_large || count > MAX_BANDS {
        return cards;
    }

    let mut keys: Vec<_> = snapshot.run.simulation().key_ids().collect();
    keys.retain(|key| *key != shown[0].key());
    let style = styles.grey_chip("").style;
    for key in keys.into_iter().rev() {
        let view = KeyView::new(snapshot, key);
        let name = clip(snapshot.key_name(key), MAX_KEY_WIDTH, "…");
        for Placement { node, area } in &mut cards {
            area.height -= 1;
            let band = Rect::new(area.x, area.bottom(), area.width, 1);
            buffer.set_style(band, style.remove_modifier(Modifier::BOLD));
            let card = view.card(*node, styles);
            draw_band(&name, &card, band.inner(Margin::new(1, 0)), buffer);
        }
    }
    cards
}

/// Draws the key and its value, and on the right the card's note if it fits, or else its version.
fn draw_band(key: &str, card: &Card, area: Rect, buffer: &mut Buffer) {
    let room = usize::from(area.width).saturating_sub(key.width() + 1);
    let value = Span::styled(clip(&card.summary(), room, "…"), Modifier::BOLD);
    let line = Span::raw(format!("{key} ")) + value;
    let free = area.width.saturating_sub(cells(line.width() + 1));
    line.render(area, buffer);

    let version = card.version.shortest_form();
    let notes = card.note.iter().chain(&version);
    if let Some(note) = first_fitting(notes.map(|note| Line::raw(note.as_str())), free) {
        note.right_aligned().render(area, buffer);
    }
}
