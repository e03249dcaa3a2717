//! Draws each zone as a box around its cards.

use laggard_support::text::clip;
use laggard_term::theme::ColourRole;
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    widgets::{Block, BorderType, Widget},
};

use super::{network::arcs::Stop, scene::Scene};

/// The columns of a box's first row that its name leaves to the corners and to two blanks.
const NAME_MARGINS: u16 = 4;

/// Draws the box of each of `zones` in the rows of `rows`.
pub(super) fn draw_boxes(scene: &Scene<'_>, zones: &[Stop], rows: Rect, buffer: &mut Buffer) {
    for zone in zones {
        let area = Rect::new(zone.area.x, rows.y, zone.area.width, rows.height);
        let room = area.width.saturating_sub(NAME_MARGINS);
        let name = clip(scene.zone_name(zone.nodes[0]), room.into(), "…");
        Block::bordered()
            .border_type(BorderType::Rounded)
            .border_style(scene.styles.style(ColourRole::Dim))
            .title(scene.styles.span(format!(" {name} "), ColourRole::Title))
            .render(area, buffer);
    }
}
