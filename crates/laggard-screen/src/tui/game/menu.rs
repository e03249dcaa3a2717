//! The choices of a page: a row of buttons if they fit, or else a numbered list.

use laggard_game::GameChoice;
use laggard_support::{
    text::pluralize,
    text_layout::{cells, wrap_words},
};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Rect},
    text::{Line, Span, Text},
    widgets::{HighlightSpacing, List, ListState, StatefulWidget, Widget},
};
use unicode_width::UnicodeWidthStr;

/// The columns between two buttons.
const BUTTON_GAP: u16 = 2;
const SELECTION_MARK: &str = "► ";

pub(super) struct ChoiceMenu<'a> {
    pub(super) choices: &'a [(String, GameChoice)],
    pub(super) selected: usize,
    /// The votes for each choice; empty without a class.
    pub(super) votes: Vec<u32>,
    pub(super) styles: Styles<'a>,
}

impl ChoiceMenu<'_> {
    /// Returns true if the choices are buttons at this width. Votes need the room of a list.
    pub(super) fn is_row(&self, width: u16) -> bool {
        let widths = self.choices.iter().map(|(text, _)| text.width() + 2);
        let gaps = self.choices.len().saturating_sub(1) * usize::from(BUTTON_GAP);
        self.votes.is_empty() && widths.sum::<usize>() + gaps <= usize::from(width)
    }

    /// Returns the rows that show all choices at this width.
    pub(super) fn height(&self, width: u16) -> u16 {
        if self.is_row(width) {
            1
        } else {
            let entries = (0..self.choices.len()).map(|index| self.entry(index, width, u16::MAX));
            cells(entries.map(|entry| entry.height()).sum())
        }
    }

    fn render_buttons(&self, area: Rect, buffer: &mut Buffer, drawn: &mut Vec<(usize, Rect)>) {
        let widths = self.choices.iter().map(|(text, _)| cells(text.width() + 2));
        let areas = Layout::horizontal(widths.map(Constraint::Length))
            .spacing(BUTTON_GAP)
            .split(area);
        for (index, (text, _)) in self.choices.iter().enumerate() {
            let role = if index == self.selected {
                ColourRole::Selected
            } else {
                ColourRole::Raised
            };
            let label = if self.styles.has_fills() || index == self.selected {
                self.styles.span(format!(" {text} "), role)
            } else {
                Span::raw(format!("[{text}]"))
            };
            label.render(areas[index], buffer);
            drawn.push((index, areas[index]));
        }
    }

    fn render_list(&self, area: Rect, buffer: &mut Buffer, drawn: &mut Vec<(usize, Rect)>) {
        let entries: Vec<Text<'_>> = (0..self.choices.len())
            .map(|index| self.entry(index, area.width, area.height))
            .collect();
        let heights: Vec<u16> = entries.iter().map(|entry| cells(entry.height())).collect();
        let list = List::new(entries)
            .highlight_symbol(self.styles.span(SELECTION_MARK, ColourRole::Accent))
            .highlight_spacing(HighlightSpacing::Always)
            .scroll_padding(1);
        let mut state = ListState::default().with_selected(Some(self.selected));
        StatefulWidget::render(list, area, buffer, &mut state);
        let mut below = self.choices.len() - state.offset();
        let mut y = area.y;
        for (index, height) in heights.into_iter().enumerate().skip(state.offset()) {
            if y + height > area.bottom() {
                break;
            }
            drawn.push((index, Rect { y, height, ..area }));
            y += height;
            below -= 1;
        }
        if below > 0
            && let Some(last_row) = area.rows().next_back()
        {
            let more = self
                .styles
                .span(format!(" ↓ {below} more"), ColourRole::Dim);
            Line::from(more).right_aligned().render(last_row, buffer);
        }
    }

    /// Returns a choice with its number and its votes, wrapped to at most `rows` rows.
    fn entry(&self, index: usize, width: u16, rows: u16) -> Text<'static> {
        let digits = self.choices.len().to_string().len();
        let number = format!("{:>digits$}", index + 1);
        let votes = match self.votes.get(index) {
            None | Some(0) => String::new(),
            Some(votes) => format!(" {}", pluralize(u64::from(*votes), "vote")),
        };
        let taken = SELECTION_MARK.width() + digits + votes.width() + 1;
        let (text, _) = &self.choices[index];
        let room = width.saturating_sub(cells(taken)).max(1);
        let mut lines = wrap_words(text, room, rows.into()).into_iter();
        let role = if index == self.selected {
            ColourRole::Selected
        } else {
            ColourRole::Text
        };
        let mut entry = Text::from(Line::from(vec![
            self.styles.span(number, ColourRole::Accent),
            Span::raw(" "),
            self.styles.span(lines.next().unwrap_or_default(), role),
            self.styles.span(votes, ColourRole::Title),
        ]));
        for line in lines {
            let indent = Span::raw(" ".repeat(digits + 1));
            entry.push_line(vec![indent, self.styles.span(line, role)]);
        }
        entry
    }
}

impl StatefulWidget for ChoiceMenu<'_> {
    /// The index and the area of each visible choice.
    type State = Vec<(usize, Rect)>;

    fn render(self, area: Rect, buffer: &mut Buffer, drawn: &mut Self::State) {
        if area.is_empty() {
            return;
        }
        if self.is_row(area.width) {
            self.render_buttons(area, buffer, drawn);
        } else {
            self.render_list(area, buffer, drawn);
        }
    }
}
