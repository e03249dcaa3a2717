//! The area in which the network is drawn. It knows which places are taken, so that a label or a
//! chip covers only lines.

use laggard_support::text_layout::cells;
use ratatui::{
    buffer::{Buffer, Cell},
    layout::{Position, Rect},
    style::{Color, Modifier, Style},
    text::{Line, Span},
};

use super::route::Route;
use crate::cluster::canvas::{Canvas, is_junction};

/// A chip makes way for others by its own width and this many cells, before it gets shorter.
const PUSH: usize = 6;
/// Positions along a route are given in this many parts.
pub(crate) const FULL_PROGRESS: u16 = 1_000;

pub(crate) struct Surface<'a> {
    canvas: Canvas<'a>,
    /// The cards. A filled chip must not touch one, because the two could have the same colour.
    cards: Vec<Rect>,
    /// The texts and walls. Text has blanks in it, so the cells alone do not tell what is free.
    taken: Vec<Rect>,
}

impl<'a> Surface<'a> {
    pub(crate) fn new(area: Rect, cards: Vec<Rect>, buffer: &'a mut Buffer) -> Self {
        Self {
            canvas: Canvas::new(area, buffer),
            cards,
            taken: Vec::new(),
        }
    }

    pub(crate) fn area(&self) -> Rect {
        self.canvas.area
    }

    pub(crate) fn canvas(&mut self) -> &mut Canvas<'a> {
        &mut self.canvas
    }

    /// Keeps lines, labels and chips out of an area.
    pub(crate) fn reserve(&mut self, area: Rect) {
        self.taken.push(area);
    }

    /// Draws a text whatever is there. Returns its area.
    fn put(&mut self, at: Position, text: &Line<'_>) -> Rect {
        let spot = Rect::new(at.x, at.y, cells(text.width()), 1).intersection(self.area());
        for position in spot.positions() {
            self.canvas.buffer[position].reset();
        }
        self.canvas.put(at.x, at.y, text.clone());
        self.taken.push(spot);
        spot
    }

    /// Draws a text if it would cover only lines. Returns its area in that case.
    pub(crate) fn put_if_clear(&mut self, at: Position, text: &Line<'_>) -> Option<Rect> {
        let spot = Rect::new(at.x, at.y, cells(text.width()), 1);
        if !self.is_clear(spot, fill_of(text)) {
            return None;
        }
        Some(self.put(at, text))
    }

    /// Draws a text if it would neither cover nor touch anything, not even a line. Returns its area
    /// in that case.
    pub(super) fn put_if_blank(&mut self, at: Position, text: &Line<'_>) -> Option<Rect> {
        let spot = Rect::new(at.x, at.y, cells(text.width()), 1);
        if self.is_taken(spot) || !self.canvas.put_if_free(at.x, at.y, text) {
            return None;
        }
        self.taken.push(spot);
        Some(spot)
    }

    /// Draws a text at the free place of a route that is nearest to the cell `target`, and at most
    /// `reach` cells from it. Only the first `limit` cells are tried.
    pub(super) fn put_along(
        &mut self,
        route: &Route,
        text: &Line<'_>,
        Aim {
            target,
            reach,
            limit,
        }: Aim,
    ) -> Option<Rect> {
        let width = cells(text.width());
        let fill = fill_of(text);
        let length = route.track.len();
        let limit = limit.map_or(length, |limit| limit.min(length));
        let reach = reach.map_or(length, |reach| reach.min(length));
        for distance in 0..=reach {
            let indices = [target.checked_sub(distance), Some(target + distance)];
            for index in indices.into_iter().flatten().filter(|index| *index < limit) {
                if let Some(spot) = route.spot(index, width)
                    && self.is_clear(spot, fill)
                {
                    return Some(self.put(spot.as_position(), text));
                }
            }
        }
        None
    }

    pub(crate) fn draw_route(&mut self, route: &Route, style: Style) {
        // The stems begin one row higher, so that they join the card or the box above them.
        let mut corners = route.corners;
        corners[0].y = corners[0].y.saturating_sub(1);
        corners[3].y = corners[3].y.saturating_sub(1);
        self.path(&corners, style);
    }

    /// Draws an arrowhead at the end of a route.
    /// A `sign` takes the place of the arrow.
    pub(crate) fn draw_tip(&mut self, route: &Route, sign: Option<&str>, style: Style) {
        let [.., corner, end] = route.corners;
        let (at, arrow) = match route.track.last() {
            _ if corner != end => (end, "▲"),
            Some(last) => (*last, route.heading().arrow()),
            None => return,
        };
        self.put_on_line(at, Span::styled(sign.unwrap_or(arrow), style));
    }

    /// Draws the first of a chip's `forms` that finds room near its place on a route. The chip has
    /// covered `progress` parts of [`FULL_PROGRESS`], but stays before the cell `limit`.
    pub(crate) fn put_moving_chip(
        &mut self,
        route: &Route,
        forms: &[Line<'_>],
        progress: u16,
        limit: usize,
    ) -> Option<Rect> {
        for (number, form) in (1..).zip(forms) {
            let Some((first, last)) = self.way_of(route, form) else {
                continue;
            };
            let covered = (last - first) * usize::from(progress) / usize::from(FULL_PROGRESS);
            let is_last = number == forms.len();
            let reached = first + covered;
            let aim = Aim {
                target: reached.min(limit.saturating_sub(1)),
                reach: (!is_last).then(|| form.width() + PUSH),
                limit: Some(limit),
            };
            if let Some(spot) = self.put_along(route, form, aim) {
                return Some(spot);
            }
        }
        None
    }

    /// Returns the first and the last cell of a route at which a text keeps clear of the cards.
    fn way_of(&self, route: &Route, text: &Line<'_>) -> Option<(usize, usize)> {
        let width = cells(text.width());
        let is_filled = fill_of(text).is_some();
        let fits = |index: &usize| {
            let spot = route.spot(*index, width);
            spot.is_some_and(|spot| self.avoids_cards(spot, is_filled))
        };
        let mut indices = 0..route.track.len();
        Some((indices.clone().find(fits)?, indices.rfind(fits)?))
    }

    fn avoids_cards(&self, spot: Rect, is_filled: bool) -> bool {
        let outline = grown(spot, 1, u16::from(is_filled));
        self.area().intersection(spot) == spot
            && !self.cards.iter().any(|card| card.intersects(outline))
    }

    /// Returns true if a text with the background `fill` may stand in `spot`.
    fn is_clear(&self, spot: Rect, fill: Option<Color>) -> bool {
        if !self.avoids_cards(spot, fill.is_some()) || self.is_taken(spot) {
            return false;
        }
        let buffer = &*self.canvas.buffer;
        let row = grown(spot, 1, 0).intersection(self.area());
        if !row.positions().all(|at| is_background(&buffer[at])) {
            return false;
        }
        let above_and_below = grown(spot, 0, 1).intersection(buffer.area);
        let merges = |at| fill.is_some_and(|fill| fill != Color::Reset && buffer[at].bg == fill);
        !above_and_below.positions().any(merges)
    }

    fn is_taken(&self, spot: Rect) -> bool {
        self.taken.iter().any(|taken| taken.intersects(spot))
    }

    /// Returns true if a cell has nothing but a line in it.
    fn is_open(&self, at: Position) -> bool {
        self.area().contains(at)
            && is_background(&self.canvas.buffer[at])
            && !self.taken.iter().any(|taken| taken.contains(at))
            && !self.cards.iter().any(|card| card.contains(at))
    }

    /// Draws one character, unless something other than a line is there.
    pub(super) fn put_on_line(&mut self, at: Position, sign: Span<'_>) -> bool {
        let is_open = self.is_open(at);
        if is_open {
            self.canvas.buffer[at].reset();
            self.canvas.put(at.x, at.y, sign);
        }
        is_open
    }

    /// Erases a cell that has only a horizontal line.
    pub(super) fn erase_wire(&mut self, at: Position) {
        if self
            .canvas
            .buffer
            .cell(at)
            .is_some_and(|cell| cell.symbol() == "─")
        {
            self.put_on_line(at, Span::raw(" "));
        }
    }

    /// Draws box-drawing lines through `corners`, except where they are inside a card.
    pub(super) fn path(&mut self, corners: &[Position], style: Style) {
        let area = self.area();
        let below_cards = self.cards.iter().map(|card| card.bottom()).max();
        let top = below_cards.unwrap_or(0).clamp(area.top(), area.bottom());
        let free = Rect::new(area.x, top, area.width, area.bottom() - top);
        Canvas::new(free, self.canvas.buffer).path(corners, style);
    }
}

/// Where on a route a text should stand, in cells of the route's track.
#[derive(Debug, Clone, Copy)]
pub(super) struct Aim {
    pub(super) target: usize,
    /// The greatest distance from `target`, if there is one.
    pub(super) reach: Option<usize>,
    /// The cell before which the text must stay, if there is one.
    pub(super) limit: Option<usize>,
}

impl Aim {
    /// Allows any place, the nearest to `target` first.
    pub(super) fn near(target: usize) -> Self {
        Self {
            target,
            reach: None,
            limit: None,
        }
    }
}

/// Returns the background of a text, or `None` if it has none. Reverse video counts as one.
pub(super) fn fill_of(text: &Line<'_>) -> Option<Color> {
    text.spans.iter().find_map(|span| {
        let is_reversed = span.style.add_modifier.contains(Modifier::REVERSED);
        span.style.bg.or(is_reversed.then_some(Color::Reset))
    })
}

/// Returns true if a cell is blank or holds a line.
fn is_background(cell: &Cell) -> bool {
    let is_filled = cell.bg != Color::Reset || cell.modifier.contains(Modifier::REVERSED);
    is_junction(cell.symbol()) && !is_filled
}

fn grown(area: Rect, columns: u16, rows: u16) -> Rect {
    let x = area.x.saturating_sub(columns);
    let y = area.y.saturating_sub(rows);
    Rect::new(x, y, area.right() + columns - x, area.bottom() + rows - y)
}
