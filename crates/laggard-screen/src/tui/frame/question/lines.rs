//! The rows of a question, with the places of its parts.

use laggard_support::text_layout::cells;
use laggard_widgets::cluster::LargeText;
use ratatui::{
    layout::{Offset, Rect},
    style::Style,
    text::Line,
};

/// Some rows of the footer. All places are relative to the first line.
#[derive(Default)]
pub(crate) struct QuestionLines {
    pub(crate) lines: Vec<Line<'static>>,
    /// The band with the question.
    pub(crate) band: Option<Rect>,
    /// The tile of each choice. The list is empty unless all are shown.
    pub(crate) choices: Vec<Rect>,
    /// The block letters that are drawn over the lines.
    pub(crate) large: Vec<(Rect, LargeText, Style)>,
    /// True if the last line must not touch the key line.
    pub(crate) wants_row_below: bool,
}

impl From<Vec<Line<'static>>> for QuestionLines {
    fn from(lines: Vec<Line<'static>>) -> Self {
        Self {
            lines,
            ..Self::default()
        }
    }
}

impl QuestionLines {
    /// Returns the number of rows, including the free one below them.
    pub(crate) fn height(&self) -> u16 {
        cells(self.lines.len() + usize::from(self.wants_row_below))
    }

    /// Adds `other` below these lines, after `gap` blank rows.
    pub(super) fn append(&mut self, gap: u16, other: impl Into<Self>) {
        let other = other.into();
        if other.lines.is_empty() {
            return;
        }
        let top = self.lines.len() + usize::from(gap);
        self.lines.resize(top, Line::default());
        self.lines.extend(other.lines);
        let lowered = |place: Rect| place.offset(Offset::new(0, cells(top).into()));
        self.band = self.band.or(other.band.map(lowered));
        self.choices.extend(other.choices.into_iter().map(lowered));
        for (place, text, style) in other.large {
            self.large.push((lowered(place), text, style));
        }
        self.wants_row_below = other.wants_row_below;
    }
}
