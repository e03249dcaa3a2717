//! The mistakes of a watched preset, or the problems of its run, over the lower part of the picture.

use unicode_width::UnicodeWidthStr;

use crate::{
    terminal::paint::{ColourRole, Line, Painter, Rect, Span, cells, wrap_words},
    tui::ui::WatchNotice,
};

/// The header, a sentence and the headline stay visible.
const ROWS_ABOVE: u16 = 4;
/// A high terminal keeps most of its picture, too.
const MAX_ROWS: u16 = 14;

/// Draws the notice at the bottom of `area`.
pub(crate) fn draw_watch_notice(paint: &mut Painter<'_>, area: Rect, notice: &WatchNotice) {
    // A question may leave only a few rows.
    let room = usize::from(
        area.height
            .saturating_sub(ROWS_ABOVE)
            .clamp(3, MAX_ROWS)
            .min(area.height),
    );
    let rows = room.saturating_sub(1);
    let mark = format!(" {} ", paint.glyphs.mark(ColourRole::Error));
    let wrapped = |lead: &str, text: &str, role| {
        let width = area.width.saturating_sub(cells(lead.width() + 1));
        let lines = wrap_words(text, (width, width), rows + 1, paint.glyphs.ellipsis);
        paint.hanging_lines(&paint.span(lead, role), lines, role)
    };
    let (title, more, mut lines): (_, _, Vec<Line<'_>>) = match notice {
        WatchNotice::Mistake(text) => {
            let lines = text.lines().flat_map(|line| match line.trim_start() {
                "" | "|" => Vec::new(),
                // A quoted line and the marks below it must keep their columns.
                rest if is_quoted(rest) => {
                    vec![Line::from(vec![Span::raw("   "), Span::raw(line)])]
                }
                rest if rest.starts_with("error") => wrapped(&mark, rest, ColourRole::Error),
                rest => wrapped(
                    &" ".repeat(3 + line.len() - rest.len()),
                    rest,
                    ColourRole::Text,
                ),
            });
            let title = "The file has a mistake: this is the last good run";
            (title, "`laggard check` shows all", lines.collect())
        }
        WatchNotice::Problems(problems) => {
            let lines = problems
                .iter()
                .flat_map(|problem| wrapped(&mark, problem, ColourRole::Error));
            (
                "Played again, with problems (Esc closes)",
                "and more",
                lines.take(rows + 1).collect(),
            )
        }
    };
    if lines.len() > rows {
        lines.truncate(rows.saturating_sub(1));
        lines.push(paint.span_line(
            format!("   {} {more}", paint.glyphs.ellipsis),
            ColourRole::Dim,
        ));
    }
    paint.bottom_panel(area, cells(room.min(lines.len() + 1)), title, &lines);
}

/// True for `12 | text` and `| ^^^`.
fn is_quoted(line: &str) -> bool {
    line.trim_start_matches(|c: char| c.is_ascii_digit() || c == ' ')
        .starts_with('|')
}
