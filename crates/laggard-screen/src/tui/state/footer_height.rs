//! The height of the footer, which one frame passes on to the next.

use std::sync::Arc;

use laggard_sim::scenario::Scenario;

/// The height of the footer in the last frame. It is kept until the preset or the space changes.
#[derive(Debug, Clone)]
pub(crate) struct FooterHeight {
    pub(crate) scenario: Arc<Scenario>,
    pub(crate) space: FooterSpace,
    pub(crate) rows: u16,
}

/// What the height of the footer depends on, besides the preset.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct FooterSpace {
    pub(crate) width: u16,
    /// The blank rows between the picture and the caption.
    pub(crate) blank: u16,
    pub(crate) is_export: bool,
}
