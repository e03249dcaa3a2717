//! Puts a label on or beside a bar whose width is fixed by its duration.
//!
//! ```text
//! ▼ wrote green       read blue STALE ▼       ▓▓▓ read red       ▓ wrote red ▓▓▓▓▓▓
//! ```

use std::ops::Range;

use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{
    style::Modifier,
    text::{Line, Span},
};
use unicode_width::UnicodeWidthStr;

use crate::lanes::bar::Bar;

/// The free columns between two operations in a row.
const DISTANCE: u16 = 2;

/// The columns of a bar and its label, counted from the left end of the axis.
#[derive(Clone)]
pub(super) struct BarShape {
    /// The columns from the request to the answer.
    pub(super) span: Range<u16>,
    /// The columns of the span and the label.
    pub(super) whole: Range<u16>,
    /// The text on the bar.
    inside: String,
    /// The text beside the bar. The verdict follows it.
    outside: String,
    has_verdict_inside: bool,
}

impl BarShape {
    /// Returns the shapes that fit into `width` columns, the best first.
    pub(super) fn all(bar: &Bar, span: &Range<u16>, width: u16) -> Vec<Self> {
        let verdict = bar
            .verdict
            .as_ref()
            .map_or(0, |verdict| verdict.word.width() + 2);
        let tip = if bar.end.is_none() { 2 } else { 0 };
        let long = bar.wait.as_ref().map(|wait| format!("{}{wait}", bar.text));
        let texts = || long.iter().chain([&bar.text]);
        let mut shapes = Vec::new();
        let mut add = |inside: &str, outside: &str, has_verdict_inside: bool| {
            let parts = [
                outside.width(),
                if has_verdict_inside { 0 } else { verdict },
            ];
            let label = cells(
                parts
                    .iter()
                    .filter(|part| **part > 0)
                    .map(|part| part + 1)
                    .sum::<usize>(),
            );
            let right = (span.end + label <= width).then_some(span.start..span.end + label);
            let left = span.start.checked_sub(label).map(|start| start..span.end);
            shapes.extend(right.into_iter().chain(left).map(|whole| Self {
                span: span.clone(),
                whole,
                inside: inside.to_owned(),
                outside: outside.to_owned(),
                has_verdict_inside,
            }));
        };
        for text in texts() {
            if let Some(spare) = span.len().checked_sub(text.width() + 2 + tip) {
                add(text, "", spare >= verdict);
            }
        }
        for text in texts() {
            add("", text, false);
        }
        shapes
    }

    pub(super) fn is_clear_of(&self, other: &Self) -> bool {
        self.whole.end + DISTANCE <= other.whole.start
            || other.whole.end + DISTANCE <= self.whole.start
    }

    /// Returns the bar with its label. A bar of one column is drawn as `pin`.
    pub(super) fn line(
        &self,
        bar: &Bar,
        pin: &'static str,
        is_faded: bool,
        styles: Styles<'_>,
    ) -> Line<'static> {
        let ink = if is_faded {
            styles.style(ColourRole::Dim)
        } else if styles.ink(&bar.colour) == styles.ink("") {
            // The value has no colour, and a dim text would look faded.
            styles.style(ColourRole::Title)
        } else {
            styles.ink(&bar.colour).add_modifier(Modifier::BOLD)
        };
        let verdict = bar
            .verdict
            .as_ref()
            .map(|verdict| verdict.span(" ", styles));
        let (inner, outer) = if self.has_verdict_inside {
            (verdict, None)
        } else {
            (None, verdict)
        };
        let body = match self.span.len() - inner.as_ref().map_or(0, Span::width) {
            1 => Span::styled(pin, ink),
            width => {
                let tip = if bar.end.is_none() && width > 2 {
                    "►"
                } else {
                    ""
                };
                let blanks = " ".repeat(width - 2 - self.inside.width() - tip.width());
                let text = format!("{}{blanks}{tip}", self.inside);
                if is_faded {
                    styles.faded_chip(&bar.colour, text)
                } else {
                    styles.chip(&bar.colour, text)
                }
            }
        };

        let text = (!self.outside.is_empty()).then(|| Span::styled(self.outside.clone(), ink));
        let label = text.into_iter().chain(outer);
        let body = [body].into_iter().chain(inner);
        if self.whole.start < self.span.start {
            label
                .flat_map(|part| [part, " ".into()])
                .chain(body)
                .collect()
        } else {
            body.chain(label.flat_map(|part| [" ".into(), part]))
                .collect()
        }
    }
}
