//! Shows where the drag of a card will end: an outline at the pointer, the future walls, and a
//! caption.

use laggard_explain::sentences::{name_list, short_name};
use laggard_sim::NodeId;
use laggard_support::text_layout::cells;
use laggard_term::theme::ColourRole;
use laggard_view::{Snapshot, sentences::Headline};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::Line,
    widgets::{Block, BorderType, Clear, Paragraph, Widget},
};

use crate::tui::state::{LastFrame, Ui};

/// The outline has a border around one row for the name.
const OUTLINE_HEIGHT: u16 = 3;
/// The columns of its border, and of a blank on each side of the name.
const OUTLINE_MARGINS: u16 = 4;

/// Says what the release of the dragged card will do.
pub(super) fn headline(ui: &Ui, snapshot: &Snapshot) -> Option<Headline> {
    let drag = ui.card_drag?;
    let name_of = |node: NodeId| short_name(snapshot.view.replica_name(node));
    let outcome = drag.outcome(&ui.frame, snapshot)?;
    let name = name_of(drag.node);
    let sides = match outcome {
        Ok(sides) => sides,
        Err(why) => {
            return Some(Headline::new(
                "A release changes nothing.",
                format!("{why}."),
            ));
        }
    };
    let others = sides
        .side_of(drag.node)
        .iter()
        .filter(|node| **node != drag.node);
    let others: Vec<String> = others.map(|node| name_of(*node)).collect();
    let lead = if others.is_empty() {
        format!("Release to cut {name} off.")
    } else {
        format!("Release to let {name} join {}.", name_list(&others))
    };
    Some(Headline::new(
        lead,
        "To cancel, release it on its own card.",
    ))
}

/// Draws the outline and the future walls over the picture.
pub(super) fn draw(ui: &Ui, snapshot: &Snapshot, frame: &LastFrame, buffer: &mut Buffer) {
    let (Some(drag), Some((body, _))) = (ui.card_drag, frame.views.first()) else {
        return;
    };
    let Some(outcome) = drag.outcome(frame, snapshot) else {
        return;
    };
    let styles = ui.styles();
    if let Ok(sides) = outcome {
        for (left, right, gap) in frame.gaps() {
            if !sides.side_of(left).contains(&right) && !snapshot.view.has_wall(left, right) {
                for row in gap.rows() {
                    styles.span("╎", ColourRole::Trouble).render(row, buffer);
                }
            }
        }
    }

    let name = short_name(snapshot.view.replica_name(drag.node));
    let name = Line::from(styles.span(name, ColourRole::Accent)).centered();
    let width = cells(name.width()) + OUTLINE_MARGINS;
    let left = drag.pointer.x.saturating_sub(width / 2);
    let top = drag.pointer.y.saturating_sub(OUTLINE_HEIGHT / 2);
    let outline = Rect::new(left, top, width, OUTLINE_HEIGHT).clamp(*body);
    let border = Block::bordered()
        .border_type(BorderType::Rounded)
        .border_style(styles.style(ColourRole::Accent));
    Clear.render(outline, buffer);
    Paragraph::new(name).block(border).render(outline, buffer);
}
