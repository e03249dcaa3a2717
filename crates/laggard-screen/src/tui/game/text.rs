//! The paragraphs, the log and the player's moves as styled lines.

use laggard_explain::EventCategory;
use laggard_game::{LogKind, LogLine, PageParagraph, TextTone, time_text};
use laggard_support::{
    text::join,
    text_layout::{cells, wrap_words},
};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::text::{Line, Span};

/// The maximum width of text, because longer lines are hard to read.
const MAX_TEXT_WIDTH: u16 = 110;
/// The width of a time in the log, including the gap after it.
const TIME_WIDTH: u16 = 9;
pub(super) const MOVE_LABEL: &str = "your move: ";

/// Wraps text to the width of a page.
#[derive(Clone, Copy)]
pub(super) struct TextWrapper<'a> {
    styles: Styles<'a>,
    width: u16,
}

impl<'a> TextWrapper<'a> {
    pub(super) fn new(styles: Styles<'a>, width: u16) -> Self {
        Self {
            styles,
            width: width.min(MAX_TEXT_WIDTH),
        }
    }

    /// Returns the lines of a paragraph. Only its lead has the colour of its tone.
    pub(super) fn paragraph(self, paragraph: &PageParagraph) -> Vec<Line<'static>> {
        let role = match paragraph.tone {
            TextTone::Plain | TextTone::Hint => ColourRole::Text,
            TextTone::Goal | TextTone::Success => ColourRole::Title,
            TextTone::Failure => ColourRole::Trouble,
            TextTone::Aside => ColourRole::Dim,
        };
        let mut lead_words = paragraph.lead.split_whitespace().count();
        let mut lines = Vec::new();
        for line in wrap(&paragraph.to_string(), self.width) {
            let (lead, rest) = split_after_words(&line, lead_words);
            lead_words -= lead.split_whitespace().count();
            let rest = self.styles.span(rest, ColourRole::Text);
            lines.push(Line::from(vec![self.styles.span(lead, role), rest]));
        }
        lines
    }

    /// Returns the lines of one entry of the log. The first line begins with the entry's time.
    pub(super) fn log_entry(self, entry: &LogLine) -> Vec<Line<'static>> {
        let mut time = time_text(entry.position.time);
        let mut lines = Vec::new();
        for text in wrap(&entry.text, self.width.saturating_sub(TIME_WIDTH)) {
            let column = format!("{time:<width$}", width = usize::from(TIME_WIDTH));
            lines.push(Line::from(vec![
                self.styles.span(column, ColourRole::Dim),
                self.styles.span(text, log_role(entry)),
            ]));
            time.clear();
        }
        lines
    }

    /// Returns the last entries of `log` that fit into `rows`, without the moves. If rows are short,
    /// the minor entries are left out.
    pub(super) fn last_entries(self, log: &[LogLine], rows: usize) -> Vec<Line<'static>> {
        let mut entries: Vec<&LogLine> = log
            .iter()
            .filter(|entry| entry.kind != LogKind::Move)
            .collect();
        if entries.len() > rows {
            entries.retain(|entry| log_role(entry) != ColourRole::Dim);
        }
        let mut lines = Vec::new();
        for entry in entries.into_iter().rev() {
            let mut longer = self.log_entry(entry);
            if !lines.is_empty() && lines.len() + longer.len() > rows {
                break;
            }
            longer.append(&mut lines);
            lines = longer;
        }
        lines.truncate(rows);
        lines
    }

    /// Returns the line for a move that the picture does not show on a wire.
    pub(super) fn move_line(self, text: &str) -> Line<'static> {
        let label = self.styles.span(MOVE_LABEL, ColourRole::Trouble);
        let room = self.width.saturating_sub(cells(MOVE_LABEL.len()));
        let text = wrap_words(text, room, 1).concat();
        Line::from(vec![label, Span::raw(text)])
    }
}

fn wrap(text: &str, width: u16) -> Vec<String> {
    wrap_words(&join(text.split_whitespace(), " "), width, usize::MAX)
}

fn split_after_words(line: &str, words: usize) -> (&str, &str) {
    let Some(last_word) = words.checked_sub(1) else {
        return ("", line);
    };
    let blank = line.match_indices(' ').nth(last_word);
    line.split_at(blank.map_or(line.len(), |(index, _)| index))
}

fn log_role(entry: &LogLine) -> ColourRole {
    use EventCategory::{Acknowledged, Anomaly, Failed, Read, StaleRead, Write, WriteDiscarded};
    match entry.kind {
        LogKind::Move | LogKind::Event(StaleRead | Anomaly | Failed) => ColourRole::Trouble,
        LogKind::Story => ColourRole::Title,
        LogKind::Event(Write | Acknowledged | Read | WriteDiscarded) => ColourRole::Text,
        LogKind::Event(_) => ColourRole::Dim,
    }
}
