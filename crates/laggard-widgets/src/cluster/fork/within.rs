//! Fits a fork into the few columns or rows of a legend.
//!
//! ```text
//! ╭  green v2  LOST
//! │ neither saw the
//! │ other
//! ╰  red v3  kept
//! ```

use laggard_support::text_layout::wrap;
use laggard_term::theme::ColourRole;
use ratatui::text::{Line, Span};

use super::Fork;

/// From this width on, a fork has its usual form.
const MIN_WIDE_FORK: u16 = 38;
/// The columns of a narrow row beside its value: the wire, the version and the outcome.
const NARROW_ROW_OVERHEAD: usize = 15;

impl Fork<'_> {
    /// Returns the fullest form that fits into `width` columns and `rows` rows. It is empty if not
    /// even two writes fit.
    pub(crate) fn lines_within(&self, width: u16, rows: usize) -> Vec<Line<'static>> {
        if rows < 2 {
            return Vec::new();
        }
        if width >= MIN_WIDE_FORK && rows >= Self::MIN_HEIGHT.into() {
            return self.lines(
                width.into(),
                rows.min(Self::HEIGHT.max(self.least_height()).into()),
            );
        }

        let branches = self.branches(rows, |index| self.narrow_spans(index, width));
        let count = branches.len();
        let sentences = self.sentences.iter();
        let mut sentences = sentences.map(|sentence| wrap(sentence, width.saturating_sub(2)));
        let sentence = sentences.find(|lines| lines.len() + count <= rows);
        let mut lines = Vec::new();
        for (index, spans) in branches.into_iter().enumerate() {
            let wire = match index {
                0 => "╭ ",
                _ if index + 1 == count => "╰ ",
                _ => "├ ",
            };
            lines.push(Line::from_iter([self.wire(wire)].into_iter().chain(spans)));
        }
        let told = sentence.into_iter().flatten();
        let told = told.map(|text| self.wire("│ ") + self.styles.span(text, ColourRole::Text));
        lines.splice(1..1, told);
        lines
    }

    /// Returns the write at `index`, with its outcome.
    fn narrow_spans(&self, index: usize, width: u16) -> Vec<Span<'static>> {
        let value_width = usize::from(width).saturating_sub(NARROW_ROW_OVERHEAD);
        let write = &self.writes[index];
        vec![
            self.styles.chip(&write.value, write.label(value_width)),
            Span::raw(" "),
            self.outcomes[index].clone(),
        ]
    }
}
