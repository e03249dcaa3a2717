//! Divides a wide window between the cards and the message diagram.

use laggard_view::Snapshot;
use laggard_widgets::{cluster::ClusterPicture, diagram::TimelineState};
use ratatui::layout::{Constraint::Fill, Layout, Rect, Size};

/// The columns within the margins of a window of 80x24.
const MIN_PANE_WIDTH: u16 = 78;
const MIN_GAP: u16 = 2;
const MAX_GAP: u16 = 6;
/// The least width within the margins that has room for both.
pub(super) const MIN_WIDTH: u16 = 2 * MIN_PANE_WIDTH + MIN_GAP;
const MIN_WINDOW_HEIGHT: u16 = 24;

/// Returns the areas of the cards and of the diagram, if both keep the room that they have at 80x24.
/// A grid and a run without a diagram have their ribbons instead, and a comparison has two runs.
pub(super) fn divide(body: Rect, window: Size, snapshot: &Snapshot) -> Option<[Rect; 2]> {
    if body.width < MIN_WIDTH || window.height < MIN_WINDOW_HEIGHT {
        return None;
    }
    let gap = MAX_GAP.min(body.width - 2 * MIN_PANE_WIDTH);
    let [cards, diagram] = Layout::horizontal([Fill(1); 2]).spacing(gap).areas(body);
    let has_both = snapshot.comparison.is_none()
        && !ClusterPicture::is_grid(snapshot)
        && TimelineState::has_diagram(snapshot, diagram.width);
    has_both.then_some([cards, diagram])
}
