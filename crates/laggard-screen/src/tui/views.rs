//! The views and the pages, with their reactions to keys and to the mouse. Those of the Timeline are
//! in `act`, because they depend on the frame.

mod compare;
mod events;
mod join;

use laggard_view::Snapshot;
use ratatui::layout::Position;

use super::{
    keys::Action,
    panels::replica_fields::copy_selected_replica,
    state::{Effect, SidePanel, Ui, View},
};
pub(crate) use compare::ComparisonPicture;
pub(super) use compare::branch_candidates;
pub(super) use join::JoinPage;

/// Lets the open page or the current view handle an action. Returns `None` if the action has no
/// special meaning there.
pub(super) fn on_action(ui: &mut Ui, action: Action, snapshot: &Snapshot) -> Option<Vec<Effect>> {
    if ui.views.join.is_open {
        return join::act(ui, action, snapshot);
    }
    if ui.side_panel != SidePanel::Closed {
        return None;
    }
    match ui.view {
        View::Replicas => {
            let ends_comparison =
                action == Action::Close && snapshot.comparison.is_some() && !ui.question.is_open();
            if ends_comparison {
                Some(ui.end_comparison())
            } else {
                None
            }
        }
        View::Timeline => ui.on_timeline_action(action, snapshot),
        View::Events => ui.on_table_action(action, snapshot),
        View::Metrics => None,
    }
}

/// Lets the view under the pointer handle a click. Returns `None` if the view ignores it.
pub(super) fn on_click(ui: &mut Ui, at: Position, snapshot: &Snapshot) -> Option<Vec<Effect>> {
    match ui.frame.view_at(at)? {
        View::Events => ui.click_row(at, snapshot),
        View::Timeline => ui.click_diagram(at, snapshot),
        View::Replicas | View::Metrics => None,
    }
}

/// Scrolls the current view down by `by` rows, or up if `by` is negative.
pub(super) fn on_scroll(ui: &mut Ui, by: isize, snapshot: &Snapshot) {
    match ui.view {
        View::Events => events::scroll(ui, by, snapshot),
        View::Timeline => ui.scroll_diagram(by),
        View::Replicas | View::Metrics => {}
    }
}

/// Returns the effect that copies the selected item to the clipboard.
pub(super) fn copy_selection(ui: &Ui, snapshot: &Snapshot) -> Option<Effect> {
    if ui.views.join.is_open {
        return join::copy_selection(ui);
    }
    match (ui.side_panel, ui.view) {
        (SidePanel::Closed, View::Events) => events::copy_selection(ui, snapshot),
        _ => Some(copy_selected_replica(ui, snapshot)),
    }
}
