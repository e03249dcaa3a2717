//! The state of the knobs view.

use crate::tui::knobs::Knob;

/// The selected knob.
pub(crate) type KnobsViewState = Knob;
