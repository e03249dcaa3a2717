//! The state of the knobs view.

use crate::tui::knobs::Knob;

#[derive(Debug, Default)]
pub(crate) struct KnobsViewState {
    pub(crate) selected: Knob,
}
