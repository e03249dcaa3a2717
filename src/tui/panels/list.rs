//! A list to choose from: a title, the typed filter, and the entries that match it.

use laggard_lab::{PlayheadCount, Snapshot, text::clip};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Position, Rect,
    },
    text::{Line, Span},
    widgets::{Clear, HighlightSpacing, List, ListState, Paragraph, StatefulWidget, Widget},
};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::parts::{MARK, titled_rule, wrapped};
use crate::{
    terminal::{
        paint::cells,
        theme::{ColourRole, Styles},
    },
    tui::ui::{FilterList, LastFrame, ListEntry, ListKind, Ui},
};

/// Labels are cut to this width, unless two of them would then look the same.
const MIN_LABEL_WIDTH: usize = 19;
const MAX_LABEL_WIDTH: usize = 32;
/// The columns of the selection mark and of the gap after the label.
const GAPS: usize = 4;
/// The rows of the title and the filter.
const HEAD_HEIGHT: u16 = 2;
/// The rows that repeat the chosen entry in full.
const DETAIL_HEIGHT: u16 = 2;
/// A list below the cards shows at most this many entries. On a tall screen it may instead take up
/// to a third of the height.
const MAX_ENTRIES: u16 = 10;

/// The open list.
pub(crate) struct ListPanel<'a> {
    list: &'a FilterList,
    title: String,
    styles: Styles<'a>,
}

impl<'a> ListPanel<'a> {
    pub(crate) fn new(
        kind: ListKind,
        list: &'a FilterList,
        ui: &'a Ui,
        snapshot: &Snapshot,
    ) -> Self {
        Self {
            list,
            title: title(kind, ui, snapshot),
            styles: ui.styles(),
        }
    }

    /// Returns the number of rows that the list needs below the cards. It does not change with the
    /// filter.
    pub(crate) fn height(&self, width: u16, screen_height: u16) -> u16 {
        let max_entries = MAX_ENTRIES.max(screen_height / 3);
        let entries = cells(self.list.entries.len()).clamp(1, max_entries);
        let detail = if self.is_cut(width) { DETAIL_HEIGHT } else { 0 };
        HEAD_HEIGHT + entries + detail
    }

    /// Returns true if the text of an entry does not fit its row.
    fn is_cut(&self, width: u16) -> bool {
        let room = usize::from(width).saturating_sub(self.label_width(width) + GAPS);
        let mut entries = self.list.entries.iter();
        entries.any(|entry| entry.text.width() > room)
    }

    /// Returns the columns for labels: enough to tell different labels apart, within the limits.
    fn label_width(&self, width: u16) -> usize {
        let entries = self.list.entries.iter().filter(|entry| !entry.is_heading());
        let mut labels: Vec<&str> = entries.map(|entry| &*entry.label).collect();
        labels.sort_unstable();
        labels.dedup();
        let widest = labels.iter().map(|label| label.width()).max();
        // Two more columns show the first difference and an ellipsis.
        let apart = labels
            .windows(2)
            .map(|pair| common_width(pair[0], pair[1]) + 2)
            .max();
        let wanted = apart.unwrap_or(0).clamp(MIN_LABEL_WIDTH, MAX_LABEL_WIDTH);
        wanted.min(widest.unwrap_or(0)).min(usize::from(width / 2))
    }

    /// Draws the filter. Returns the position of the cursor.
    fn render_filter(&self, area: Rect, buffer: &mut Buffer) -> Option<Position> {
        let filter = clip(
            &self.list.filter,
            usize::from(area.width).saturating_sub(3),
            "…",
        );
        let mut line = self.styles.span("/ ", ColourRole::Accent) + Span::raw(filter);
        let cursor = Position::new(area.x.saturating_add(cells(line.width())), area.y);
        if self.list.filter.is_empty() {
            line.push_span(self.styles.span("type to search", ColourRole::Dim));
        }
        line.render(area, buffer);
        area.contains(cursor).then_some(cursor)
    }

    fn render_entries(&self, shown: &[&ListEntry], area: Rect, buffer: &mut Buffer) {
        if shown.is_empty() {
            let text = if self.list.filter.is_empty() {
                "  nothing here yet"
            } else {
                "  nothing matches; Ctrl-U erases"
            };
            return self.styles.span(text, ColourRole::Dim).render(area, buffer);
        }
        // Keep one entry visible below the chosen one, to show that the list goes on.
        let height = usize::from(area.height);
        let first = (self.list.selected + 2)
            .min(shown.len())
            .saturating_sub(height)
            .min(self.list.selected);
        let label_width = self.label_width(area.width);
        let text_width = usize::from(area.width).saturating_sub(label_width + GAPS);
        let visible = shown.iter().enumerate().skip(first).take(height);
        let lines = visible.map(|(index, entry)| {
            if entry.is_heading() {
                return Line::from(self.styles.span(&entry.label, ColourRole::Title));
            }
            let label = clip(&entry.label, label_width, "…");
            let gap = " ".repeat(label_width.saturating_sub(label.width()) + 2);
            let role = if index == self.list.selected {
                ColourRole::Selected
            } else {
                ColourRole::Text
            };
            Line::from(vec![
                self.styles.span(label, ColourRole::Accent),
                Span::raw(gap),
                self.styles.span(clip(&entry.text, text_width, "…"), role),
            ])
        });
        let list = List::new(lines)
            .highlight_symbol(self.styles.span(MARK, ColourRole::Accent))
            .highlight_spacing(HighlightSpacing::Always);
        let mut state = ListState::default().with_selected(Some(self.list.selected - first));
        StatefulWidget::render(list, area, buffer, &mut state);
    }

    /// Repeats the text of an entry that does not fit its row.
    fn render_detail(&self, entry: &ListEntry, area: Rect, buffer: &mut Buffer) {
        let room = usize::from(area.width).saturating_sub(self.label_width(area.width) + GAPS);
        if entry.text.width() > room {
            let lines = wrapped(&entry.text, area.width, ColourRole::Title, self.styles);
            Paragraph::new(lines).render(area, buffer);
        }
    }
}

impl StatefulWidget for ListPanel<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        Clear.render(area, buffer);
        let shown = self.list.filtered();
        let detail_height = match area.height {
            _ if !self.is_cut(area.width) => 0,
            0..5 => 0,
            5..18 => DETAIL_HEIGHT,
            // A full-screen list has rows to spare for long texts, even on a screen as narrow as a
            // phone's.
            _ => (200 / area.width.max(1) + 1).clamp(DETAIL_HEIGHT, 5),
        };
        let [rule, filter, entries, detail] =
            Layout::vertical([Length(1), Length(1), Fill(1), Length(detail_height)]).areas(area);

        let note = if shown.len() > usize::from(entries.height) {
            let count =
                |entries: &[&ListEntry]| entries.iter().filter(|entry| !entry.is_heading()).count();
            let before = shown.get(..self.list.selected).map_or(0, count);
            format!("{} of {}", before + 1, count(&shown))
        } else {
            String::new()
        };
        titled_rule(&self.title, &note, area.width, self.styles).render(rule, buffer);
        frame.cursor = self.render_filter(filter, buffer);
        self.render_entries(&shown, entries, buffer);
        if let Some(entry) = shown.get(self.list.selected) {
            self.render_detail(entry, detail, buffer);
        }
    }
}

/// Returns the width of the beginning that two labels share.
fn common_width(one: &str, other: &str) -> usize {
    let shared = one.chars().zip(other.chars()).take_while(|(a, b)| a == b);
    shared.map(|(letter, _)| letter.width().unwrap_or(0)).sum()
}

fn title(kind: ListKind, ui: &Ui, snapshot: &Snapshot) -> String {
    let PlayheadCount {
        so_far: here,
        total: known,
    } = snapshot.anomaly_counts();
    let server = clip(ui.selection.replica_name(snapshot), 20, "…");
    let client = clip(&snapshot.client_name(ui.selection.client), 20, "…");
    let title = match kind {
        ListKind::Help => "Help: all keys and words",
        ListKind::Preset => "Presets: Enter opens",
        ListKind::Branch => "Branches: Enter switches, and this run stays as a branch",
        ListKind::Verdicts => &format!(
            "Verdicts, {here} of {known} anomalies so far: Enter goes there, e then explains"
        ),
        ListKind::RunUntil => "Run until …",
        ListKind::Messages => "Messages in flight: Enter picks one",
        ListKind::Promotion => "How does it become the primary?",
        ListKind::Admin => &format!("Administer {server}: Enter does it"),
        ListKind::MessageFault => "What becomes of the message?",
        ListKind::Compare => "Side by side, on one clock: Enter chooses",
        ListKind::Cures => "Cures, no prices yet: Enter shows one beside this run",
        ListKind::Copy => "Share this run: Enter copies",
        ListKind::Palette => "Everything, by name: type, Enter",
        ListKind::Session => &format!("Session of {client}: Enter changes, Esc closes"),
    };
    title.to_owned()
}
