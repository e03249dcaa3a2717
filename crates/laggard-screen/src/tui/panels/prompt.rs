//! The line that the user types, below its usage or the reason why it was refused.

use laggard_explain::sentences::short_name;
use laggard_sim::data::ValueKind;
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::Snapshot;
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Position, Rect,
    },
    text::Line,
    widgets::{Paragraph, StatefulWidget, Widget},
};

use super::parts::wrapped;
use crate::tui::state::{LastFrame, Prompt, PromptKind, Selection, StatusLine, Ui};

/// The open prompt.
pub(crate) struct PromptPanel<'a> {
    prompt: &'a Prompt,
    /// The words before the typed text, which name what it is about.
    label: String,
    usage: &'static str,
    status: Option<&'a StatusLine>,
    styles: Styles<'a>,
}

impl<'a> PromptPanel<'a> {
    pub(crate) fn new(prompt: &'a Prompt, ui: &'a Ui, snapshot: &Snapshot) -> Self {
        Self {
            prompt,
            label: label(prompt.kind, &ui.selection, snapshot),
            usage: usage(prompt.kind, snapshot),
            status: ui.status.line.as_ref(),
            styles: ui.styles(),
        }
    }

    pub(crate) fn height(&self, width: u16) -> u16 {
        cells(self.note(width).len() + 1)
    }

    /// Returns the lines above the typed text.
    fn note(&self, width: u16) -> Vec<Line<'static>> {
        let (text, role) = match self.status {
            Some(StatusLine::Refused(why)) => (format!("× {why}"), ColourRole::Trouble),
            _ => (self.usage.to_owned(), ColourRole::Dim),
        };
        wrapped(&text, width, role, self.styles)
    }
}

/// Returns the syntax of the line. A counter and a set take an update instead of a value.
fn usage(kind: PromptKind, snapshot: &Snapshot) -> &'static str {
    match (kind, snapshot.view.settings.kind(snapshot.focus.key)) {
        (PromptKind::Write, ValueKind::Set) => {
            "+ITEM adds, -ITEM removes  key=K level=quorum by=CLIENT at=REPLICA"
        }
        (PromptKind::Write, ValueKind::Counter) => {
            "+N or -N  key=K level=quorum by=CLIENT at=REPLICA"
        }
        (PromptKind::Write, ValueKind::GrowCounter) => {
            "+N  key=K level=quorum by=CLIENT at=REPLICA"
        }
        _ => kind.usage(),
    }
}

fn label(kind: PromptKind, selection: &Selection, snapshot: &Snapshot) -> String {
    let replica = short_name(selection.replica_name(snapshot));
    let key = snapshot.view.key_name(snapshot.focus.key);
    match kind {
        PromptKind::Write | PromptKind::Read if selection.is_routed => {
            format!("{} {key}", kind.label())
        }
        PromptKind::Write | PromptKind::Read => format!("{} {key} at {replica}", kind.label()),
        PromptKind::Clock => format!("{} of {replica}", kind.label()),
        PromptKind::Setting(_) | PromptKind::Filter => kind.label().to_owned(),
    }
}

impl StatefulWidget for PromptPanel<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        let [note, line] = Layout::vertical([Fill(1), Length(1)]).areas(area);
        Paragraph::new(self.note(area.width)).render(note, buffer);

        // The typed text keeps half of the row.
        let label = format!("{}: ", clip(&self.label, usize::from(line.width / 2), "…"));
        let label = self.styles.span(label, ColourRole::Accent);
        let [head, field] = Layout::horizontal([Length(cells(label.width())), Fill(1)]).areas(line);
        label.render(head, buffer);

        // A long text scrolls, and the last column is left to the cursor.
        let input = &self.prompt.input;
        let scroll = input.visual_scroll(usize::from(field.width.saturating_sub(1)));
        Paragraph::new(input.value())
            .scroll((0, cells(scroll)))
            .render(field, buffer);
        let column = cells(input.visual_cursor().saturating_sub(scroll));
        let cursor = Position::new(field.x.saturating_add(column), field.y);
        frame.cursor = field.contains(cursor).then_some(cursor);
    }
}
