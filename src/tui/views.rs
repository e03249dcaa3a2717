//! The views and the pages. Each has a file or a folder here: how it is drawn, its own keys, the
//! text that `y` copies, and its state.

mod compare;
mod definition;
mod events;
mod join;
mod operations;
mod states;
mod table;
mod timeline;

use super::ui::{SidePanel, Ui};

pub(super) use compare::{ComparisonPicture, branch_candidates};
pub(super) use definition::ViewDefinition;
pub(super) use join::JoinPage;
pub(super) use states::ViewStates;
pub use table::View;

pub(super) fn definition(view: View) -> &'static ViewDefinition {
    match view {
        View::Replicas => &compare::VIEW,
        View::Timeline => &timeline::VIEW,
        View::Events => &events::VIEW,
        View::Operations => &operations::VIEW,
        View::Metrics => &ViewDefinition::DEFAULT,
    }
}

/// Returns the page, panel or view that gets keys first.
pub(super) fn focused(ui: &Ui) -> &'static ViewDefinition {
    if ui.views.join.is_open {
        &join::VIEW
    } else if ui.side_panel == SidePanel::Closed {
        definition(ui.view)
    } else {
        &ViewDefinition::DEFAULT
    }
}
