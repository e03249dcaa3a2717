//! Where a replica is drawn.

use laggard_sim::NodeId;
use ratatui::layout::Rect;

/// The area that a replica takes on the screen.
#[derive(Debug, Clone, Copy)]
pub(super) struct Placement {
    pub(super) node: NodeId,
    pub(super) area: Rect,
}
