//! The way of a link across the screen.

use ratatui::layout::{Position, Rect};

/// A Braille character has this many dots across and down.
const DOTS: (i32, i32) = (2, 4);
/// The bit of each dot in a Braille character, by row and column.
const DOT_BITS: [[u8; 2]; 4] = [[0x01, 0x08], [0x02, 0x10], [0x04, 0x20], [0x40, 0x80]];

#[derive(Debug, Clone)]
pub(crate) struct Route {
    /// The cells along which labels stand and messages travel, from the start to the end.
    pub(super) track: Vec<Position>,
    pub(super) stroke: Stroke,
}

#[derive(Debug, Clone)]
pub(super) enum Stroke {
    /// Box-drawing lines through these corners.
    Arc([Position; 4]),
    /// The Braille dots in each cell of the track.
    Dots(Vec<u8>),
}

/// The main direction of a route.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Heading {
    Left,
    Right,
    Up,
    Down,
}

impl Heading {
    pub(super) fn arrow(self) -> &'static str {
        match self {
            Self::Left => "◄",
            Self::Right => "►",
            Self::Up => "▲",
            Self::Down => "▼",
        }
    }

    /// Returns `text` with an arrow on the side towards which it moves.
    pub(crate) fn attach(self, text: &str) -> String {
        match self {
            Self::Right => format!("{text} ►"),
            Self::Left | Self::Up | Self::Down => format!("{} {text}", self.arrow()),
        }
    }
}

impl Route {
    /// Returns a route that goes down from `start`, along the row `y`, and up again in the column
    /// `end`.
    pub(crate) fn arc(start: Position, end: u16, y: u16) -> Self {
        let columns = start.x.min(end) + 1..start.x.max(end);
        let mut track: Vec<Position> = columns.map(|x| Position::new(x, y)).collect();
        if end < start.x {
            track.reverse();
        }
        let corners = [(start.x, start.y), (start.x, y), (end, y), (end, start.y)];
        Self {
            track,
            stroke: Stroke::Arc(corners.map(Position::from)),
        }
    }

    /// Returns the straight line between the centres of two areas, without the cells that lie inside
    /// `cards`.
    pub(crate) fn straight(from: Rect, to: Rect, cards: [Rect; 2]) -> Self {
        let (start_x, start_y) = centre_dot(from);
        let (end_x, end_y) = centre_dot(to);
        let steps = (end_x - start_x).abs().max((end_y - start_y).abs()).max(1);
        let between = |start: i32, end: i32, step: i32| {
            (2 * (start * (steps - step) + end * step) + steps) / (2 * steps)
        };
        let mut track: Vec<Position> = Vec::new();
        let mut dots: Vec<u8> = Vec::new();
        for step in 0..=steps {
            let x = between(start_x, end_x, step);
            let y = between(start_y, end_y, step);
            let Some((cell, bit)) = cell_of_dot(x, y) else {
                continue;
            };
            if cards.iter().any(|card| card.contains(cell)) {
                continue;
            }
            if let Some(last) = dots.last_mut()
                && track.last() == Some(&cell)
            {
                *last |= bit;
            } else {
                track.push(cell);
                dots.push(bit);
            }
        }
        Self {
            track,
            stroke: Stroke::Dots(dots),
        }
    }

    pub(super) fn reversed(&self) -> Self {
        let mut route = self.clone();
        route.track.reverse();
        match &mut route.stroke {
            Stroke::Arc(corners) => corners.reverse(),
            Stroke::Dots(dots) => dots.reverse(),
        }
        route
    }

    pub(crate) fn crosses(&self, area: Rect) -> bool {
        self.track.iter().any(|cell| area.contains(*cell))
    }

    /// Returns the number of cells of the track before it reaches the column `x`.
    pub(crate) fn cells_before(&self, x: u16) -> usize {
        self.track.iter().take_while(|cell| cell.x != x).count()
    }

    /// Returns the index of the cell of the track at which a label is best understood. That is the
    /// middle, except on a slanting line, which others cross there.
    pub(super) fn place_for_label(&self) -> usize {
        let length = self.track.len();
        match self.track[..] {
            [start, .., end] if start.x != end.x && start.y != end.y => length * 7 / 10,
            _ => length / 2,
        }
    }

    pub(super) fn is_arc(&self) -> bool {
        matches!(self.stroke, Stroke::Arc(_))
    }

    pub(crate) fn heading(&self) -> Heading {
        let (start, end) = match (&self.stroke, &self.track[..]) {
            (Stroke::Arc([start, .., end]), _) | (Stroke::Dots(_), [start, .., end]) => {
                (*start, *end)
            }
            (Stroke::Dots(_), _) => return Heading::Right,
        };
        // A row is about twice as high as a column is wide.
        let is_steep = 2 * start.y.abs_diff(end.y) > start.x.abs_diff(end.x);
        match (is_steep, end.x < start.x, end.y < start.y) {
            (false, true, _) => Heading::Left,
            (false, false, _) => Heading::Right,
            (true, _, true) => Heading::Up,
            (true, _, false) => Heading::Down,
        }
    }

    /// Returns all cells of the line, from the start to the end.
    pub(super) fn cells(&self) -> Vec<Position> {
        let Stroke::Arc([start, bottom, _, end]) = self.stroke else {
            return self.track.clone();
        };
        let rows = start.y..=bottom.y;
        let down = rows.clone().map(|y| Position::new(start.x, y));
        let up = rows.rev().map(|y| Position::new(end.x, y));
        down.chain(self.track.iter().copied()).chain(up).collect()
    }

    /// Returns the area of a text that is centred on a cell of the track, or `None` if the text would
    /// cover a corner.
    pub(super) fn spot(&self, index: usize, width: u16) -> Option<Rect> {
        let centre = self.track.get(index)?;
        let spot = Rect::new(centre.x.checked_sub(width / 2)?, centre.y, width, 1);
        match self.stroke {
            Stroke::Arc([start, .., end]) => {
                let is_inside = spot.x > start.x.min(end.x) && spot.right() <= start.x.max(end.x);
                is_inside.then_some(spot)
            }
            Stroke::Dots(_) => Some(spot),
        }
    }
}

fn centre_dot(area: Rect) -> (i32, i32) {
    let x = i32::from(area.x) * DOTS.0 + i32::from(area.width) * DOTS.0 / 2;
    let y = i32::from(area.y) * DOTS.1 + i32::from(area.height) * DOTS.1 / 2;
    (x, y)
}

/// Returns the cell of a dot, and the dot's bit in that cell's Braille character.
fn cell_of_dot(x: i32, y: i32) -> Option<(Position, u8)> {
    let column = u16::try_from(x / DOTS.0).ok()?;
    let row = u16::try_from(y / DOTS.1).ok()?;
    let bit = DOT_BITS[usize::try_from(y % DOTS.1).ok()?][usize::try_from(x % DOTS.0).ok()?];
    Some((Position::new(column, row), bit))
}
