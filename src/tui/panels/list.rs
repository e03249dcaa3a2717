//! A list to choose from: a title, the typed filter, and the entries that match it.

use laggard_live::{PlayheadCount, Snapshot};
use laggard_support::text::clip;
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Position, Rect,
    },
    text::{Line, Span},
    widgets::{
        Block, Borders, Clear, HighlightSpacing, List, ListState, Paragraph, StatefulWidget, Widget,
    },
};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use super::parts::{MARK, titled_rule, wrapped};
use crate::tui::state::{FilterList, LastFrame, ListEntry, ListKind, Ui};

/// Labels are cut to this width, unless two of them would then look the same.
const MIN_LABEL_WIDTH: usize = 19;
const MAX_LABEL_WIDTH: usize = 32;
/// The columns between a label and its text.
const LABEL_GAP: usize = 2;
/// The rows of the title and the filter.
const HEAD_HEIGHT: u16 = 2;
/// The preview of the chosen entry leaves at least this many rows to the list.
const MIN_LIST_HEIGHT: u16 = 3;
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
        let listed = self.list.entries.iter().filter(|entry| !entry.is_rare);
        let entries = cells(listed.count()).clamp(1, max_entries);
        HEAD_HEIGHT + entries + self.preview_height(width)
    }

    /// Returns the rows of the longest preview, with the rule above it. They stay the same for all
    /// entries, so that the list does not move.
    fn preview_height(&self, width: u16) -> u16 {
        let room = self.text_width(width);
        let longest = self
            .list
            .entries
            .iter()
            .map(|entry| self.preview(entry, room, width).len())
            .max();
        match longest {
            None | Some(0) => 0,
            Some(rows) => cells(rows + 1),
        }
    }

    /// Returns the preview of an entry, which begins with the entry's text if that is wider than
    /// the `room` in its row.
    fn preview(&self, entry: &ListEntry, room: usize, width: u16) -> Vec<Line<'static>> {
        let mut lines = Vec::new();
        if entry.text.width() > room {
            lines = wrapped(&entry.text, width, ColourRole::Text, self.styles);
        }
        for (index, paragraph) in entry.preview.iter().enumerate() {
            let role = if index == 0 {
                ColourRole::Text
            } else {
                ColourRole::Dim
            };
            lines.extend(wrapped(paragraph, width, role, self.styles));
        }
        lines
    }

    /// Returns the columns that a row leaves for the text of its entry.
    fn text_width(&self, width: u16) -> usize {
        let label = match self.label_width(width) {
            0 => 0,
            label => label + LABEL_GAP,
        };
        usize::from(width).saturating_sub(MARK.width() + label)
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
            let hint = match self
                .list
                .entries
                .iter()
                .filter(|entry| entry.is_rare)
                .count()
            {
                0 => "type to search".to_owned(),
                rare => format!("type to search {rare} more"),
            };
            line.push_span(self.styles.span(hint, ColourRole::Dim));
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
        let text_width = self.text_width(area.width);
        let text_column = usize::from(area.width).saturating_sub(text_width + MARK.width());
        let visible = shown.iter().enumerate().skip(first).take(height);
        let lines = visible.map(|(index, entry)| {
            if entry.is_heading() {
                let heading = clip(&entry.label, text_column + text_width, "…");
                return Line::from(self.styles.span(heading, ColourRole::Title));
            }
            let label = clip(&entry.label, label_width, "…");
            let gap = " ".repeat(text_column.saturating_sub(label.width()));
            let role = if index == self.list.selected {
                ColourRole::Selected
            } else {
                ColourRole::Text
            };
            Line::from(vec![
                self.styles.span(label, ColourRole::Accent),
                Span::raw(gap),
                self.styles.span(row_text(entry, text_width), role),
            ])
        });
        let list = List::new(lines)
            .highlight_symbol(self.styles.span(MARK, ColourRole::Accent))
            .highlight_spacing(HighlightSpacing::Always);
        let mut state = ListState::default().with_selected(Some(self.list.selected - first));
        StatefulWidget::render(list, area, buffer, &mut state);
    }

    fn render_preview(&self, entry: &ListEntry, area: Rect, buffer: &mut Buffer) {
        let lines = self.preview(entry, self.text_width(area.width), area.width);
        if lines.is_empty() {
            return;
        }
        let rule = Block::new()
            .borders(Borders::TOP)
            .border_style(self.styles.style(ColourRole::Border));
        Paragraph::new(lines).block(rule).render(area, buffer);
    }
}

/// Returns the longest form of an entry's text that fits `width` columns. If none fits, the whole
/// text is clipped.
fn row_text(entry: &ListEntry, width: usize) -> String {
    let mut forms = entry.short_texts.iter().chain([&entry.text]);
    let fitting = forms.rfind(|form| form.width() <= width);
    clip(fitting.unwrap_or(&entry.text), width, "…")
}

impl StatefulWidget for ListPanel<'_> {
    type State = LastFrame;

    fn render(self, area: Rect, buffer: &mut Buffer, frame: &mut LastFrame) {
        Clear.render(area, buffer);
        let shown = self.list.filtered();
        let spare = area
            .height
            .saturating_sub(HEAD_HEIGHT + MIN_LIST_HEIGHT.min(cells(self.list.entries.len())));
        let preview_height = self.preview_height(area.width).min(spare);
        let [rule, filter, entries, preview] =
            Layout::vertical([Length(1), Length(1), Fill(1), Length(preview_height)]).areas(area);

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
            self.render_preview(entry, preview, buffer);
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
    let title = match kind {
        ListKind::Help => "Help: all keys and words",
        ListKind::Preset => "Presets: Enter opens",
        ListKind::Branch => "Branches: Enter switches, and this run stays as a branch",
        ListKind::Verdicts => {
            &format!("Verdicts, {here} of {known} anomalies so far: Enter goes there")
        }
        ListKind::RunUntil => "Run until …",
        ListKind::Messages => "Messages in flight: Enter picks one",
        ListKind::Promotion => "How should it become the primary?",
        ListKind::Admin => &format!("Administer {server}: Enter does it"),
        ListKind::MessageFault => "What should happen to the message?",
        ListKind::Compare => "Side by side, on one clock: Enter chooses",
        ListKind::Fixes => "Changes tried so far: Enter shows one beside this run",
        ListKind::Copy => "Share this run: Enter copies",
        ListKind::Palette => "Actions and settings: type a name",
    };
    title.to_owned()
}
