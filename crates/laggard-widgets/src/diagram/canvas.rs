//! The cells of a diagram, each with what it is used for, so that later parts can avoid earlier ones.

use std::ops::Range;

use laggard_support::text_layout::cells;
use laggard_term::theme::readable_on;
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::{Color, Modifier, Style},
    text::Span,
};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Use {
    Free,
    Lifeline,
    Wall,
    /// A horizontal line of the arrows that end in this column.
    Across(u16),
    /// A horizontal line that passes over a lifeline.
    Bridge,
    /// A vertical line.
    Upright,
    /// The top of a vertical line.
    TopCorner,
    /// The bottom of a vertical line, from which an arrow goes on to this column.
    BottomCorner(u16),
    /// Text, a tail or a tip.
    Solid,
}

pub(super) struct Canvas<'a> {
    pub(super) area: Rect,
    buffer: &'a mut Buffer,
    uses: Vec<Use>,
    texts: Vec<(Position, String)>,
}

impl<'a> Canvas<'a> {
    pub(super) fn new(area: Rect, buffer: &'a mut Buffer) -> Self {
        Self {
            area,
            buffer,
            uses: vec![Use::Free; usize::from(area.width) * usize::from(area.height)],
            texts: Vec::new(),
        }
    }

    pub(super) fn into_texts(self) -> Vec<(Position, String)> {
        self.texts
    }

    fn index(&self, x: u16, y: u16) -> Option<usize> {
        let area = self.area;
        area.contains(Position::new(x, y))
            .then(|| usize::from(y - area.y) * usize::from(area.width) + usize::from(x - area.x))
    }

    /// Returns the use of a cell. Those outside the canvas are solid.
    pub(super) fn at(&self, x: u16, y: u16) -> Use {
        self.index(x, y)
            .map_or(Use::Solid, |index| self.uses[index])
    }

    pub(super) fn all(
        &self,
        mut columns: Range<u16>,
        y: u16,
        is_wanted: impl Fn(Use) -> bool,
    ) -> bool {
        columns.all(|x| is_wanted(self.at(x, y)))
    }

    /// Draws one sign. Unless `style` has a background, the sign keeps that of the cell, and takes a
    /// colour that can be read there. A line therefore stays visible where it crosses a lifeline.
    pub(super) fn put(&mut self, x: u16, y: u16, symbol: &str, style: Style, usage: Use) {
        let Some(index) = self.index(x, y) else {
            return;
        };
        self.uses[index] = usage;
        let cell = &mut self.buffer[(x, y)];
        let own = style.fg.unwrap_or(Color::Reset);
        let colour = if style.bg.is_some() || cell.bg == Color::Reset {
            own
        } else if own == Color::Reset {
            cell.fg
        } else {
            readable_on(own, cell.bg)
        };
        cell.modifier = Modifier::empty();
        cell.set_symbol(symbol).set_style(style.fg(colour));
    }

    /// Draws a sign on a lifeline, in the colour that can be read there.
    pub(super) fn mark(&mut self, x: u16, y: u16, symbol: &str, style: Style, usage: Use) {
        let cell = self
            .buffer
            .cell((x, y))
            .filter(|cell| cell.bg != Color::Reset);
        let style = cell.map_or(style, |cell| style.fg(cell.fg));
        self.put(x, y, symbol, style, usage);
    }

    /// Draws text on its own background, if all of it lies within the canvas.
    pub(super) fn text(&mut self, x: u16, y: u16, text: &Span<'_>) {
        let width = cells(text.width());
        let (Some(first), Some(last)) =
            (self.index(x, y), self.index(x + width.saturating_sub(1), y))
        else {
            return;
        };
        self.uses[first..=last].fill(Use::Solid);
        for x in x..x + width {
            self.buffer[(x, y)].reset();
        }
        self.buffer.set_span(x, y, text, width);
        self.texts
            .push((Position::new(x, y), text.content.to_string()));
    }

    /// Returns the first column of `width` columns that are centred on `x` as far as possible.
    pub(super) fn centred_on(&self, x: u16, width: u16) -> u16 {
        let last = self.area.right().saturating_sub(width);
        x.saturating_sub(width / 2).min(last).max(self.area.x)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_differs_from_a_lifeline_of_its_own_colour() {
        for green in [Color::Indexed(36), Color::Rgb(58, 190, 132)] {
            let mut buffer = Buffer::empty(Rect::new(0, 0, 2, 1));
            let mut canvas = Canvas::new(buffer.area, &mut buffer);
            canvas.put(1, 0, " ", Style::new().bg(green), Use::Lifeline);
            for x in 0..2 {
                canvas.put(x, 0, "━", Style::new().fg(green), Use::Bridge);
            }
            assert_eq!(buffer[(0, 0)].fg, green);
            assert_eq!(buffer[(1, 0)].bg, green);
            assert_ne!(buffer[(1, 0)].fg, green);
        }
    }
}
