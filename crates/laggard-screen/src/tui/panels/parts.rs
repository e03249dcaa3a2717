//! Parts that the settings, the lists, the question and the pages have in common.

use laggard_support::text_layout::wrap;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    style::{Color, Style},
    text::Line,
    widgets::{Block, Borders},
};
use unicode_width::UnicodeWidthStr;

/// Marks the chosen row of a list.
pub(crate) const MARK: &str = "► ";

/// Returns a rule with a title at its left end, and a note at its right end if both fit `width`.
pub(in crate::tui) fn titled_rule(
    title: &str,
    note: &str,
    width: u16,
    styles: Styles<'_>,
) -> Block<'static> {
    let block = plain_rule(title, styles).title_style(Style::reset());
    let title_width = title.width() + 1;
    let note = styles.glyphs.key_names(note);
    let note = styles.span(format!(" {note}"), ColourRole::Dim);
    let has_note = note.width() > 1 && title_width + note.width() < usize::from(width);
    if has_note {
        block.title(Line::from(note).right_aligned())
    } else {
        block
    }
}

/// Returns a rule with a title at its left end, and no note.
pub(super) fn plain_rule(title: &str, styles: Styles<'_>) -> Block<'static> {
    Block::new()
        .borders(Borders::TOP)
        .border_style(styles.style(ColourRole::Border))
        .title_style(Color::Reset)
        .title(styles.span(format!("{title} "), ColourRole::Title))
}

/// Returns `text` as lines of at most `width` columns.
pub(super) fn wrapped(
    text: &str,
    width: u16,
    role: ColourRole,
    styles: Styles<'_>,
) -> Vec<Line<'static>> {
    wrap(text, width)
        .into_iter()
        .map(|line| styles.span(line, role).into())
        .collect()
}

/// Joins paragraphs with blank lines. If `height` is too small, the last blank lines are left out.
pub(super) fn spaced(paragraphs: Vec<Vec<Line<'static>>>, height: u16) -> Vec<Line<'static>> {
    let needed: usize = paragraphs.iter().map(Vec::len).sum();
    let mut spare = usize::from(height).saturating_sub(needed);
    let mut lines = Vec::new();
    for paragraph in paragraphs {
        if spare > 0 && !lines.is_empty() {
            lines.push(Line::default());
            spare -= 1;
        }
        lines.extend(paragraph);
    }
    lines
}
