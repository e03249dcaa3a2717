//! Says how far the copy of the old keys has come while a replica joins or leaves.
//!
//! ```text
//! par → rom   copied ━━━━──────  2 of 5 keys
//! ```

use laggard_explain::sentences::short_duration;
use laggard_sim::{NodeId, StreamView, TransferView};
use laggard_support::text::{join, pluralize};
use laggard_term::theme::ColourRole;
use ratatui::{buffer::Buffer, layout::Rect, text::Line, widgets::Widget};

use super::{canvas::first_fitting, scene::Scene};

const BAR_WIDTH: usize = 20;

/// The change of members that is under way.
#[derive(Clone, Copy)]
pub(super) struct Transfer<'a> {
    scene: &'a Scene<'a>,
    view: &'a TransferView,
}

impl<'a> Transfer<'a> {
    /// Returns the change that is under way.
    pub(super) fn of(scene: &'a Scene<'a>) -> Option<Self> {
        let view = scene.snapshot.transfer()?;
        Some(Self { scene, view })
    }

    fn has_begun(self) -> bool {
        self.view.copy_begins <= self.scene.snapshot.position().time
    }

    /// Returns the distinct replicas at one end of the streams.
    fn ends(self, end: impl Fn(&StreamView) -> NodeId) -> Vec<NodeId> {
        let mut nodes: Vec<NodeId> = self.view.streams.iter().map(end).collect();
        nodes.sort();
        nodes.dedup();
        nodes
    }

    /// Returns the forms of the progress, the longest first.
    fn progress_forms(self) -> Vec<Line<'static>> {
        let styles = self.scene.styles;
        let dim = |text: &str| styles.span(text, ColourRole::Dim);
        let streams = self.view.streams.iter();
        let total: u64 = streams.clone().map(|stream| u64::from(stream.total)).sum();
        let copied: u64 = streams.map(|stream| u64::from(stream.copied)).sum();
        if !self.has_begun() {
            let now = self.scene.snapshot.position().time;
            let time = short_duration(self.view.copy_begins.since(now));
            let time = styles.span(time, ColourRole::Text);
            return vec![
                dim("the copy begins in ") + time.clone(),
                dim("copy begins in ") + time,
            ];
        }
        let Some(filled) = (copied * BAR_WIDTH as u64).checked_div(total) else {
            return vec![dim("nothing to copy").into()];
        };
        let filled = usize::try_from(filled).unwrap_or(BAR_WIDTH).min(BAR_WIDTH);
        let count = format!("{copied} of {}", pluralize(total, "key"));
        let count = styles.span(count, ColourRole::Text);
        let with_bar = Line::from(vec![
            dim("copied "),
            styles.span("━".repeat(filled), ColourRole::Text),
            styles.span("─".repeat(BAR_WIDTH - filled) + " ", ColourRole::Border),
            count.clone(),
        ]);
        vec![with_bar, dim("copied ") + count]
    }

    /// Returns the forms of the line that says who copies to whom, and how far the copy has come.
    pub(super) fn forms(self) -> Vec<Line<'static>> {
        let snapshot = self.scene.snapshot;
        let names =
            |nodes: Vec<NodeId>| join(nodes.iter().map(|node| snapshot.replica_name(*node)), ", ");
        let mut forms = Vec::new();
        if self.view.streams.is_empty() {
            let replica = snapshot.replica(self.view.node);
            let text = format!("{} is {}", replica.name, replica.membership.name());
            let dim = |text| Line::from(self.scene.styles.span(text, ColourRole::Dim));
            if snapshot.settings().protocol.has_no_leader() {
                forms.push(dim(format!("{text}, and no key is copied")));
            }
            forms.push(dim(text));
        } else {
            let progress = self.progress_forms();
            let senders = names(self.ends(|stream| stream.from));
            let receivers = names(self.ends(|stream| stream.to));
            let route = format!("{senders} → {receivers}   ");
            for form in &progress {
                let mut line = Line::from(self.scene.styles.span(&route, ColourRole::Text));
                line.extend(form.spans.clone());
                forms.push(line);
            }
            forms.extend(progress);
        }
        forms
    }
}

impl Widget for Transfer<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        if let Some(line) = first_fitting(self.forms(), area.width) {
            line.right_aligned().render(area, buffer);
        }
    }
}
