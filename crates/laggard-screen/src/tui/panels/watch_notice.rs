//! The panel that shows the errors in a watched preset, or the problems of its run.

use laggard_preset::ReportLine;
use laggard_support::text_layout::{cells, wrap_words};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    buffer::Buffer,
    layout::{Rect, Size},
    text::Line,
    widgets::{Paragraph, Widget},
};

use super::parts::plain_rule;
use crate::tui::state::WatchNotice;

/// The panel is never taller than this, so that the cluster keeps most of a tall terminal.
const MAX_HEIGHT: u16 = 14;

pub(crate) struct WatchNoticePanel<'a> {
    title: &'static str,
    lines: Vec<Line<'a>>,
    styles: Styles<'a>,
}

impl<'a> WatchNoticePanel<'a> {
    /// Lays out the notice within `room`.
    pub(crate) fn new(notice: &'a WatchNotice, room: Size, styles: Styles<'a>) -> Self {
        let rows = usize::from(room.height.min(MAX_HEIGHT).saturating_sub(1));
        // One line more than fits is enough to detect that the notice must be cut.
        let wrapped = |lead: &str, text: &str, role: ColourRole| {
            let indent = lead.chars().count();
            let width = room.width.saturating_sub(cells(indent));
            let mut lead = lead;
            let mut lines = Vec::new();
            for text in wrap_words(text, width, rows + 1) {
                lines.push(Line::from(
                    styles.span(format!("{lead:indent$}{text}"), role),
                ));
                lead = "";
            }
            lines
        };

        let mut lines = Vec::new();
        let (title, more) = match notice {
            WatchNotice::Mistake(report) => {
                for line in report {
                    match line {
                        ReportLine::Title(text) => {
                            lines.extend(wrapped("× ", text, ColourRole::Trouble));
                        }
                        ReportLine::Note { indent, text } => {
                            lines.extend(wrapped(&" ".repeat(2 + indent), text, ColourRole::Text));
                        }
                        ReportLine::Excerpt(text) => lines.push(Line::from(format!("  {text}"))),
                    }
                }
                (
                    "The file has a mistake: showing the last good run",
                    "`laggard check` shows all",
                )
            }
            WatchNotice::Problems(problems) => {
                for problem in problems.iter().take(rows + 1) {
                    lines.extend(wrapped("× ", problem, ColourRole::Trouble));
                }
                ("Replayed, with problems (Esc closes)", "and more")
            }
        };
        if lines.len() > rows {
            lines.truncate(rows.saturating_sub(1));
            lines.push(styles.span(format!("  … {more}"), ColourRole::Dim).into());
        }
        Self {
            title,
            lines,
            styles,
        }
    }

    pub(crate) fn height(&self) -> u16 {
        cells(self.lines.len() + 1)
    }
}

impl Widget for WatchNoticePanel<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let block = plain_rule(self.title, self.styles);
        Paragraph::new(self.lines).block(block).render(area, buffer);
    }
}
