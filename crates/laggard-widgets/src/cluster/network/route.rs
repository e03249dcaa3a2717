//! The way of a link across the screen.

use ratatui::layout::{Position, Rect};

#[derive(Debug, Clone)]
pub(crate) struct Route {
    /// The cells along which labels stand and messages travel, from the start to the end.
    pub(super) track: Vec<Position>,
    /// The start, the two corners and the end.
    pub(super) corners: [Position; 4],
}

/// The direction of a route.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Heading {
    Left,
    Right,
}

impl Heading {
    pub(super) fn arrow(self) -> &'static str {
        match self {
            Self::Left => "◄",
            Self::Right => "►",
        }
    }

    /// Returns `text` with an arrow on the side towards which it moves.
    pub(crate) fn attach(self, text: &str) -> String {
        match self {
            Self::Right => format!("{text} ►"),
            Self::Left => format!("◄ {text}"),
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
            corners: corners.map(Position::from),
        }
    }

    pub(super) fn reversed(&self) -> Self {
        let mut route = self.clone();
        route.track.reverse();
        route.corners.reverse();
        route
    }

    /// Returns the index of the middle cell of the track.
    pub(super) fn middle(&self) -> usize {
        self.track.len() / 2
    }

    pub(crate) fn heading(&self) -> Heading {
        let [start, .., end] = self.corners;
        if end.x < start.x {
            Heading::Left
        } else {
            Heading::Right
        }
    }

    /// Returns all cells of the line, from the start to the end.
    pub(super) fn cells(&self) -> Vec<Position> {
        let [start, bottom, _, end] = self.corners;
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
        let [start, .., end] = self.corners;
        let is_inside = spot.x > start.x.min(end.x) && spot.right() <= start.x.max(end.x);
        is_inside.then_some(spot)
    }
}
