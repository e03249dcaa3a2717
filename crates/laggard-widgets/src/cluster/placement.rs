//! Where a replica is drawn.

use laggard_sim::NodeId;
use ratatui::layout::Rect;

/// The area that a replica takes on the screen.
#[derive(Debug, Clone, Copy)]
pub(super) struct Placement {
    pub(super) node: NodeId,
    pub(super) area: Rect,
}

/// Returns the part of the row `y` that runs along `cards`, from the leftmost to the rightmost.
pub(super) fn row_along(cards: &[Placement], y: u16) -> Rect {
    let all = cards.iter().map(|card| card.area).reduce(Rect::union);
    all.map_or(Rect::ZERO, |all| Rect::new(all.x, y, all.width, 1))
}
