//! The question, on a band across the screen.

use std::iter::repeat_n;

use laggard_support::text_layout::cells;
use laggard_widgets::{cluster::LargeText, flow::flow};
use ratatui::{
    layout::Rect,
    style::Style,
    text::{Line, Span},
};

use super::lines::QuestionLines;

/// Returns a band with `margin` rows above and below `text`.
pub(super) fn plain(text: &str, margin: u16, width: u16, style: Style) -> QuestionLines {
    let margin = repeat_n(String::new(), margin.into());
    let rows = margin.clone().chain(text_rows(text, width)).chain(margin);
    band(rows, width, style)
}

/// Returns a band with `text` in block letters, or `None` if they do not fit.
pub(super) fn large(text: &str, width: u16, style: Style) -> Option<QuestionLines> {
    let large = LargeText::wrapped(text.trim_end(), width)?;
    let place = Rect::new(0, 1, width, large.height());
    let rows = repeat_n(String::new(), usize::from(place.bottom()) + 1);
    let mut band = band(rows, width, style);
    band.large.push((place, large, style));
    Some(band)
}

/// Wraps the text, and indents it so that its widest row is centred. It keeps its line breaks, so
/// that it can list events.
fn text_rows(text: &str, width: u16) -> Vec<String> {
    let wrapped = |line: &str| flow(&[Span::raw(line.to_owned())], width.saturating_sub(2));
    let lines: Vec<Line<'_>> = text.lines().flat_map(wrapped).collect();
    let widest = lines.iter().map(Line::width).max().unwrap_or(0);
    let indent = " ".repeat(usize::from(width).saturating_sub(widest) / 2);
    lines.iter().map(|line| format!("{indent}{line}")).collect()
}

fn band(rows: impl Iterator<Item = String>, width: u16, style: Style) -> QuestionLines {
    let lines: Vec<_> = rows.map(|row| filled(&row, width, style).into()).collect();
    QuestionLines {
        band: Some(Rect::new(0, 0, width, cells(lines.len()))),
        ..lines.into()
    }
}

/// Returns `text` with blanks up to `width` columns.
pub(super) fn filled(text: &str, width: u16, style: Style) -> Span<'static> {
    let blanks = usize::from(width).saturating_sub(Span::raw(text).width());
    Span::styled(format!("{text}{}", " ".repeat(blanks)), style)
}
