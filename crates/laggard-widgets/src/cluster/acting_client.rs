//! The mark of the client that the next read or write will come from.

use laggard_sim::{ClientId, NodeId};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::text::Span;

/// The name of a client is clipped to this width.
pub(super) const MAX_NAME_WIDTH: usize = 12;

/// The client that the next read or write will come from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActingClient {
    /// Its id. A client that will join for the operation is not in the run yet.
    pub id: ClientId,
    /// Its name, as sentences write it.
    pub name: String,
    /// The replica at which it is drawn.
    pub node: NodeId,
}

impl ActingClient {
    /// Returns the name, marked like that of the selected replica.
    pub(super) fn mark(&self, styles: Styles<'_>) -> Span<'static> {
        let name = clip(&self.name, MAX_NAME_WIDTH, "…");
        styles.span(format!("► {name}"), ColourRole::Accent)
    }
}
