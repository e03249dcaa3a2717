//! Fits a fork into the few columns or rows of a legend.
//!
//! ```text
//! ╭  green v2  LOST
//! │ neither saw the
//! │ other
//! ╰  red v3  kept
//! ```

use laggard_term::{paint::wrap, theme::ColourRole};
use ratatui::text::{Line, Span};

use super::Fork;

/// From this width on, a fork has its usual form.
const MIN_WIDE_FORK: u16 = 38;
/// The columns of a narrow row beside its value: the wire, the version and the outcome.
const NARROW_ROW_OVERHEAD: usize = 15;

impl Fork<'_> {
    /// Returns the fullest form that fits into `width` columns and `rows` rows. It is empty if not
    /// even the two writes fit.
    pub(crate) fn lines_within(&self, width: u16, rows: usize) -> Vec<Line<'static>> {
        if rows < 2 {
            return Vec::new();
        }
        if width >= MIN_WIDE_FORK && rows >= Self::MIN_HEIGHT.into() {
            let [first, upper, middle, lower, second] = self.lines(width.into());
            return if rows < Self::HEIGHT.into() || self.is_sequence {
                vec![first, middle, second]
            } else {
                vec![first, upper, middle, lower, second]
            };
        }

        let sentences = self.sentences.iter();
        let mut sentences = sentences.map(|sentence| wrap(sentence, width.saturating_sub(2)));
        let sentence = sentences.find(|lines| lines.len() + 2 <= rows);
        let mut lines = vec![self.narrow_row("╭ ", 0, width)];
        for text in sentence.unwrap_or_default() {
            lines.push(self.wire("│ ") + self.styles.span(text, ColourRole::Text));
        }
        lines.push(self.narrow_row("╰ ", 1, width));
        lines
    }

    /// Returns the row of the write at `index`, with its outcome.
    fn narrow_row(&self, wire: &str, index: usize, width: u16) -> Line<'static> {
        let value_width = usize::from(width).saturating_sub(NARROW_ROW_OVERHEAD);
        let write = &self.writes[index];
        Line::from(vec![
            self.wire(wire),
            self.styles.chip(&write.value, write.label(value_width)),
            Span::raw(" "),
            self.outcomes[index].clone(),
        ])
    }
}
