//! The cells between the ribbons. The grid knows what each cell holds, so that texts do not cover each other.

use std::ops::Range;

use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::Style,
    text::{Line, Span},
};

use super::rows::Rows;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Content {
    Free,
    /// The line of a partition.
    Wall,
    /// A ribbon or a text. Nothing covers it.
    Solid,
}

pub(super) struct Grid<'a> {
    buffer: &'a mut Buffer,
    area: Rect,
    contents: Vec<Content>,
    /// The text that was written last, and its area.
    pub(super) last_text: (String, Rect),
}

impl<'a> Grid<'a> {
    pub(super) fn new(columns: Rect, rows: &Rows, buffer: &'a mut Buffer) -> Self {
        let area = Rect {
            y: rows.all.start,
            height: rows.all.end - rows.all.start,
            ..columns
        };
        let mut contents = Vec::new();
        for y in rows.all.clone() {
            let content = if rows.is_ribbon(y) {
                Content::Solid
            } else {
                Content::Free
            };
            contents.resize(contents.len() + usize::from(area.width), content);
        }
        Self {
            buffer,
            area,
            contents,
            last_text: Default::default(),
        }
    }

    fn index(&self, x: u16, y: u16) -> Option<usize> {
        if !self.area.contains(Position::new(x, y)) {
            return None;
        }
        let row = usize::from(y - self.area.y);
        Some(row * usize::from(self.area.width) + usize::from(x - self.area.x))
    }

    /// Returns the content of a cell. Everything outside the grid is solid.
    pub(super) fn content(&self, x: u16, y: u16) -> Content {
        let index = self.index(x, y);
        index.map_or(Content::Solid, |index| self.contents[index])
    }

    /// Returns true if every cell of `columns` in row `y` passes `test`.
    pub(super) fn all(&self, mut columns: Range<u16>, y: u16, test: fn(Content) -> bool) -> bool {
        columns.all(|x| test(self.content(x, y)))
    }

    /// Returns true if every cell of `columns` in row `y` is in the grid and shows no sign.
    pub(super) fn is_blank(&self, mut columns: Range<u16>, y: u16) -> bool {
        columns.all(|x| self.index(x, y).is_some() && self.buffer[(x, y)].symbol() == " ")
    }

    /// Draws a symbol unless the cell is solid.
    pub(super) fn put(&mut self, at: Position, symbol: &str, style: Style, content: Content) {
        if let Some(index) = self.index(at.x, at.y)
            && self.contents[index] != Content::Solid
        {
            self.contents[index] = content;
            self.buffer[at].reset();
            self.buffer[at].set_symbol(symbol).set_style(style);
        }
    }

    /// Writes a text over lines. The caller has checked that no solid cell is in the way.
    pub(super) fn text(&mut self, x: u16, y: u16, text: &Line<'_>) {
        let width = u16::try_from(text.width()).unwrap_or(0);
        for x in x..x + width {
            self.put(Position::new(x, y), " ", Style::new(), Content::Solid);
        }
        self.buffer.set_line(x, y, text, width);
        self.last_text = (text.to_string(), Rect::new(x, y, width, 1));
    }
}

/// Returns a label with a blank on each side. Every text between the ribbons gets them, so that no
/// two run together.
pub(super) fn padded(text: impl IntoIterator<Item = Span<'static>>) -> Line<'static> {
    let mut line = Line::from(" ");
    line.extend(text);
    line.push_span(" ");
    line
}
