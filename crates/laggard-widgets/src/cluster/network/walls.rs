//! The walls between the sides of a partition.

use laggard_term::theme::ColourRole;
use ratatui::{
    layout::{Position, Rect},
    text::Line,
};

use super::surface::Surface;
use crate::cluster::scene::Scene;

/// Vertical walls of one height.
#[derive(Debug, Clone)]
pub(crate) struct Walls {
    /// The column of each wall, from left to right.
    pub(crate) columns: Vec<u16>,
    /// The area that the walls divide.
    pub(crate) area: Rect,
}

impl Walls {
    pub(super) fn areas(&self) -> Vec<Rect> {
        let wall = |x: &u16| Rect::new(*x, self.area.y, 1, self.area.height);
        self.columns.iter().map(wall).collect()
    }

    /// Returns the areas between the walls, each one column away from them.
    pub(crate) fn sides(&self) -> Vec<Rect> {
        let area = self.area;
        let lefts = std::iter::once(area.left()).chain(self.columns.iter().map(|x| x + 2));
        let rights = self.columns.iter().map(|x| x.saturating_sub(1));
        let side = |(left, right): (u16, u16)| {
            Rect::new(left, area.y, right.saturating_sub(left), area.height)
        };
        lefts.zip(rights.chain([area.right()])).map(side).collect()
    }

    /// Draws each wall behind any text. A wire that it crosses ends one column before it.
    pub(super) fn draw(&self, scene: &Scene<'_>, surface: &mut Surface<'_>) {
        for wall in self.areas() {
            for Position { x, y } in wall.positions() {
                for column in x.saturating_sub(1)..=x + 1 {
                    surface.erase_wire(Position::new(column, y));
                }
                let wall_cell = scene.styles.span("┃", ColourRole::Trouble);
                surface.canvas().put_behind_text(x, y, wall_cell);
            }
        }
    }

    /// Writes the word for a wall across each, in the lowest of `rows` in which it touches nothing.
    pub(super) fn draw_names(&self, scene: &Scene<'_>, rows: Rect, surface: &mut Surface<'_>) {
        let word = Line::from(scene.styles.span("PARTITION", ColourRole::Trouble));
        for &wall in &self.columns {
            let x = surface.canvas().centred_on(wall, word.width());
            for y in (rows.top()..rows.bottom()).rev() {
                let at = Position::new(wall, y);
                let wall_cell = std::mem::take(&mut surface.canvas().buffer[at]);
                if surface.put_if_blank(Position::new(x, y), &word).is_some() {
                    break;
                }
                surface.canvas().buffer[at] = wall_cell;
            }
        }
    }
}
