//! The calls of a user's program in the explanation panel. Each has one row, and the chosen one is
//! unfolded.
//!
//! ```text
//!   3.885s ● tokyo stored "green"
//! ► 3.913s × tokyo dropped "green" (overtaken message)
//!      call  on_message from oslo, sent at 3.702s
//!   changed  - log[2]: (1, 'color', 'green v1')
//! ```

use laggard_explain::calls::{CALLS_HEADING, NotableCall};
use laggard_sim::SharedSort;
use laggard_support::{
    text::clip,
    text_layout::{cells, wrap_parts},
};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use ratatui::{style::Stylize, text::Line};

use crate::tui::state::LastFrame;

/// The columns before the text of a detail.
const LABEL_WIDTH: usize = 9;

pub(super) struct CallList<'a> {
    pub(super) snapshot: &'a Snapshot,
    pub(super) styles: Styles<'a>,
    pub(super) chosen: Option<usize>,
    /// The number of rows by which the details are scrolled.
    pub(super) scroll: usize,
}

/// A row, with the index of the call that it belongs to.
pub(super) type CallRow = (Line<'static>, Option<usize>);

impl CallList<'_> {
    pub(super) fn calls(&self) -> &[NotableCall] {
        &self.snapshot.diagnosis.explanation.calls
    }

    /// Returns the rows that the list needs with any one call unfolded.
    pub(super) fn unfolded_height(&self, width: u16) -> usize {
        let calls = self.calls().iter();
        let details = calls.map(|call| self.details(call, width).len());
        self.calls().len() + details.max().unwrap_or(0)
    }

    /// Returns the heading and the most important calls that fit.
    pub(super) fn overview(&self, width: u16, height: usize) -> Vec<CallRow> {
        let calls = self.calls();
        let mut shown: Vec<usize> = (0..calls.len()).collect();
        // The first loss tells more than the answers, which the cause has named already.
        let first_loss = calls.iter().position(NotableCall::is_loss);
        shown.shared_sort_by_key(|index| (Some(*index) != first_loss, &calls[*index].reasons));
        shown.truncate(height.saturating_sub(1));
        shown.sort_unstable();
        let heading = if shown.len() < calls.len() {
            format!("{CALLS_HEADING} ({} of {})", shown.len(), calls.len())
        } else {
            CALLS_HEADING.to_owned()
        };
        let mut rows = vec![(self.styles.span(heading, ColourRole::Title).into(), None)];
        rows.extend(shown.into_iter().map(|index| self.headline(index, width)));
        rows
    }

    /// Returns the call `chosen` with its details, and as many of its neighbours as fit.
    pub(super) fn unfolded(
        &self,
        chosen: usize,
        width: u16,
        height: usize,
        frame: &mut LastFrame,
    ) -> Vec<CallRow> {
        let calls = self.calls();
        let room = height.saturating_sub(1);
        let mut details = self.details(&calls[chosen], width);
        let scroll = self.scroll.min(details.len().saturating_sub(room));
        details.drain(..scroll);
        if details.len() > room {
            details.truncate(room.saturating_sub(1).max(1));
            frame.rest_of_call = Some((chosen, scroll + details.len()));
            let hint = format!("{:>LABEL_WIDTH$}", self.styles.glyphs.key_names("↓ more"));
            details.push(self.styles.span(hint, ColourRole::Title).into());
        }

        let neighbours = room.saturating_sub(details.len()).min(calls.len() - 1);
        let first = chosen
            .saturating_sub(neighbours / 2)
            .min(calls.len() - 1 - neighbours);
        let mut rows = Vec::new();
        for index in first..=first + neighbours {
            rows.push(self.headline(index, width));
            if index == chosen {
                rows.extend(details.drain(..).map(|line| (line, None)));
            }
        }
        rows
    }

    fn headline(&self, index: usize, width: u16) -> CallRow {
        let time = |call: &NotableCall| call.position.time.to_string();
        let time_width = self
            .calls()
            .iter()
            .map(|it| time(it).len())
            .fold(0, usize::max);
        let call = &self.calls()[index];
        let is_chosen = self.chosen == Some(index);
        let (mark, role) = if call.is_loss() {
            ("× ", ColourRole::Trouble)
        } else {
            ("● ", ColourRole::Text)
        };
        let mut line = Line::from(vec![
            self.styles
                .span(if is_chosen { "► " } else { "  " }, ColourRole::Title),
            self.styles
                .span(format!("{:>time_width$} ", time(call)), ColourRole::Dim),
            self.styles.span(mark, role),
        ]);
        let text = clip(
            &call.headline,
            usize::from(width).saturating_sub(line.width()),
            "…",
        );
        line.push_span(match self.chosen {
            _ if is_chosen => self.styles.span(text, ColourRole::Title).bold(),
            Some(_) => self.styles.span(text, ColourRole::Dim),
            None => self.styles.span(text, ColourRole::Text),
        });
        (line, Some(index))
    }

    fn details(&self, call: &NotableCall, width: u16) -> Vec<Line<'static>> {
        let room = width.saturating_sub(cells(LABEL_WIDTH + 1));
        let mut lines = Vec::new();
        for (mut label, parts) in call.details(&self.snapshot.view.names) {
            for row in wrap_parts(&parts, room) {
                lines.push(Line::from(vec![
                    self.styles
                        .span(format!("{label:>LABEL_WIDTH$} "), ColourRole::Dim),
                    self.styles.span(row, ColourRole::Text),
                ]));
                label = "";
            }
        }
        lines
    }
}
