//! The marks of replicas in a grid or a stack. The legend explains each by its shortest form.

use laggard_run::check::run_history::RunOperation;
use laggard_sim::NodeId;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, Place};
use ratatui::{
    style::Style,
    text::{Line, Span},
};

use super::{quorum::Quorums, scene::Scene};

pub(super) const WRITE: &str = "W";
pub(super) const READ: &str = "R";
pub(super) const BOTH: &str = "&";
pub(super) const CUT: &str = "/";

/// A word or a sign about a replica, beside its name.
pub(super) struct ReplicaMark {
    /// The forms, the longest first.
    pub(super) forms: Vec<String>,
    /// The style of a mark that does not take the colours of its cell.
    pub(super) style: Option<Style>,
    /// The item that each of the forms tells.
    pub(super) item: Option<Highlight>,
}

impl ReplicaMark {
    pub(super) fn new(forms: &[&str], style: Option<Style>) -> Self {
        let forms = forms.iter().map(|form| (*form).to_owned()).collect();
        Self {
            forms,
            style,
            item: None,
        }
    }

    /// Returns the mark of a replica that has a verdict, for a cell that has no room for its banner.
    pub(super) fn of_verdict(scene: &Scene<'_>, node: NodeId) -> Option<Self> {
        let banner = scene.verdict_at(Place::Replica(node), scene.focus().key())?;
        Some(Self::new(&[" ! ", "!"], Some(banner.style(scene.styles))))
    }

    /// Returns the mark of a replica that has confirmed the write or answered the read.
    pub(super) fn of_quorums(
        quorums: &Quorums<'_>,
        node: NodeId,
        styles: Styles<'_>,
    ) -> Option<Self> {
        if quorums.is_in_both(node) {
            let forms = ["IN BOTH", &format!(" {BOTH} "), BOTH];
            return Some(Self::new(&forms, Some(styles.style(ColourRole::Selected))));
        }
        let has_answered = |operation: Option<&RunOperation>| {
            operation.is_some_and(|operation| operation.answered.contains(&node))
        };
        let letters = match (has_answered(quorums.write), has_answered(quorums.read)) {
            (true, true) => &format!("{WRITE}{READ}"),
            (true, false) => WRITE,
            (false, true) => READ,
            (false, false) => return None,
        };
        Some(Self::new(&[letters], None))
    }

    /// Returns the forms as lines, for a name that stands on the terminal's background.
    pub(super) fn lines(self) -> Vec<Line<'static>> {
        let style = self.style.unwrap_or_default();
        let line = |form| Span::styled(form, style).into();
        self.forms.into_iter().map(line).collect()
    }
}
