//! Prints the lines of a report as plain text or in the colours of a terminal.

use std::env;

use laggard_support::{Platform, text::join};
use laggard_term::{
    screen::styled_line,
    theme::{ColourDepth, ColourRole, Styles, Theme, ThemeKind, UNICODE, ValueColours},
};
use ratatui::{style::Modifier, text::Line};

use crate::cli::output::prints_to_terminal;

/// Returns the lines that `draw` makes, with colours if they go to a terminal.
pub(super) fn as_text(
    colours: &ValueColours,
    draw: impl FnOnce(Styles<'_>) -> Vec<Line<'static>>,
) -> String {
    let depth = if prints_to_terminal() {
        ColourDepth::detect(Platform::CURRENT, |name| env::var(name).ok())
    } else {
        ColourDepth::None
    };
    let is_plain = depth == ColourDepth::None;
    let kind = if is_plain {
        ThemeKind::Mono
    } else {
        ThemeKind::Dark
    };
    let styles = Styles {
        theme: Theme::new(kind, depth),
        glyphs: &UNICODE,
        colours,
    };
    let mut lines = draw(styles);
    if is_plain {
        return join(lines, "\n") + "\n";
    }
    // The background is unknown, so only text on a fill gets a colour.
    let dim = styles.style(ColourRole::Dim).fg;
    for span in lines.iter_mut().flat_map(|line| &mut line.spans) {
        if span.style.bg.is_none() && span.style.fg.take().is_some_and(|it| Some(it) == dim) {
            span.style = span.style.add_modifier(Modifier::DIM);
        }
    }
    join(lines.iter().map(styled_line), "\n") + "\n"
}
