//! Draws text and lines at any position inside an area. Whatever would leave the area is cut off.

use laggard_support::text_layout::cells;
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    style::{Color, Modifier, Style},
    text::{Line, Span},
};

use crate::junction::{DOWN, LEFT, RIGHT, UP, sides_of, symbol_of};

pub(super) struct Canvas<'a> {
    pub(super) buffer: &'a mut Buffer,
    pub(super) area: Rect,
}

impl<'a> Canvas<'a> {
    pub(super) fn new(area: Rect, buffer: &'a mut Buffer) -> Self {
        Self {
            area: area.intersection(buffer.area),
            buffer,
        }
    }

    pub(super) fn put<'t>(&mut self, x: u16, y: u16, text: impl Into<Line<'t>>) {
        if self.area.contains(Position::new(x, y)) {
            self.buffer
                .set_line(x, y, &text.into(), self.area.right() - x);
        }
    }

    /// Draws a line of text unless it would be cut off or touch something. Returns true if it was
    /// drawn.
    pub(super) fn put_if_free(&mut self, x: u16, y: u16, text: &Line<'_>) -> bool {
        let width = cells(text.width());
        let place = Rect::new(x, y, width, 1);
        if self.area.intersection(place) != place {
            return false;
        }
        let with_margin = Rect::new(x.saturating_sub(1), y, width + 2, 1).intersection(self.area);
        let is_free = with_margin.positions().all(|at| self.is_blank(at));
        if is_free {
            self.buffer.set_line(x, y, text, width);
        }
        is_free
    }

    /// Draws one character, unless it would cover a text or stand between two of its words.
    pub(super) fn put_behind_text(&mut self, x: u16, y: u16, sign: Span<'_>) {
        let is_text = |x: u16| {
            let at = Position::new(x, y);
            self.area.contains(at)
                && !self.is_blank(at)
                && matches!(sides_of(self.buffer[at].symbol()), None | Some(0))
        };
        let is_between_words = is_text(x.saturating_sub(1)) && is_text(x + 1);
        if !is_text(x) && !is_between_words {
            self.put(x, y, sign);
        }
    }

    /// Returns the column at which a text of `width` is centred on `x`, as far as the area allows.
    pub(super) fn centred_on(&self, x: u16, width: usize) -> u16 {
        let width = cells(width);
        x.saturating_sub(width / 2)
            .min(self.area.right().saturating_sub(width))
            .max(self.area.left())
    }

    fn is_blank(&self, at: Position) -> bool {
        let cell = &self.buffer[at];
        cell.symbol() == " "
            && cell.bg == Color::Reset
            && !cell.modifier.contains(Modifier::REVERSED)
    }

    /// Draws a line through `corners`. Each corner must share a row or a column with the one before
    /// it. The line joins other lines that it meets, and passes behind text.
    pub(super) fn path(&mut self, corners: &[Position], style: Style) {
        let Some(mut at) = corners.first().copied() else {
            return;
        };
        let mut came_from = 0;
        for corner in &corners[1..] {
            while at != *corner {
                let step = step_towards(at, *corner);
                self.join(at, came_from | step.forth, style);
                at = step.next;
                came_from = step.back;
            }
        }
        self.join(at, if came_from == 0 { UP } else { came_from }, style);
    }

    fn join(&mut self, at: Position, directions: u8, style: Style) {
        if !self.area.contains(at) {
            return;
        }
        let is_blank = self.is_blank(at);
        let cell = &mut self.buffer[at];
        if let Some(present) = sides_of(cell.symbol())
            && (present != 0 || is_blank)
        {
            cell.set_symbol(symbol_of(present | directions))
                .set_style(style);
        }
    }
}

/// A move from one cell to its neighbour.
struct Step {
    next: Position,
    /// The direction of the move.
    forth: u8,
    /// The opposite direction.
    back: u8,
}

fn step_towards(from: Position, to: Position) -> Step {
    let Position { x, y } = from;
    let step = |x, y, forth, back| Step {
        next: Position::new(x, y),
        forth,
        back,
    };
    if to.x > x {
        step(x + 1, y, RIGHT, LEFT)
    } else if to.x < x {
        step(x - 1, y, LEFT, RIGHT)
    } else if to.y > y {
        step(x, y + 1, DOWN, UP)
    } else {
        step(x, y - 1, UP, DOWN)
    }
}

/// Returns true if a character is blank, or part of a line that [`Canvas::path`] draws.
pub(super) fn is_junction(symbol: &str) -> bool {
    sides_of(symbol).is_some()
}

/// Returns the middle column of an area.
pub(super) fn middle(area: Rect) -> u16 {
    area.x + area.width / 2
}

/// Returns the first of `forms` that has at most `width` columns.
pub(super) fn first_fitting<'t>(
    forms: impl IntoIterator<Item = Line<'t>>,
    width: u16,
) -> Option<Line<'t>> {
    forms
        .into_iter()
        .find(|form| form.width() <= usize::from(width))
}
