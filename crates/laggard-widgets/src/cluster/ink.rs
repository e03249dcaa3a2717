//! Turns chips into coloured text, for lines that touch cards. A chip would merge with a card of its
//! own colour.

use laggard_term::theme::{ColourRole, Styles};
use ratatui::{
    style::{Modifier, Style},
    text::Line,
};

/// Returns `line` with the text of each chip in a readable tint of its fill, and without its padding.
pub(super) fn without_fills(mut line: Line<'static>, styles: Styles<'_>) -> Line<'static> {
    for span in &mut line.spans {
        let is_reversed = span.style.add_modifier.contains(Modifier::REVERSED);
        if span.style.bg.is_none() && !is_reversed {
            continue;
        }
        let is_faded = !span.style.add_modifier.contains(Modifier::BOLD);
        span.content = span.content.trim().to_owned().into();
        span.style = match span.style.bg {
            _ if is_faded => styles.style(ColourRole::Dim),
            Some(fill) if Some(fill) != styles.fill("").bg => Style::new()
                .fg(styles.readable(fill))
                .add_modifier(Modifier::BOLD),
            _ => styles.style(ColourRole::Title),
        };
    }
    line
}
