//! The state of the view of two runs.

use crate::tui::knobs::Knob;

/// The knob in which the two runs differ, if it is a knob.
pub(crate) type CompareViewState = Option<Knob>;
