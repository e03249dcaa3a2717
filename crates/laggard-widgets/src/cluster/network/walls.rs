//! The walls between the sides of a partition, and what each side can still do.

use laggard_sim::SharedSort;
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{
    layout::{Margin, Position, Rect},
    text::Line,
};

use super::surface::Surface;
use crate::cluster::{placement::Placement, scene::Scene};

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

    /// Draws each wall behind any text. The lines that it crosses end one column before it.
    pub(super) fn draw(&self, scene: &Scene<'_>, surface: &mut Surface<'_>) {
        for wall in self.areas() {
            for Position { x, y } in wall.positions() {
                for column in x.saturating_sub(1)..=x + 1 {
                    surface.erase_line(Position::new(column, y));
                }
                let brick = scene.styles.span("┃", ColourRole::Trouble);
                surface.canvas().put_behind_text(x, y, brick);
            }
        }
    }

    /// Names each wall, and says what each side can do, as low as there is room.
    pub(super) fn draw_labels(
        &self,
        scene: &Scene<'_>,
        cards: &[Placement],
        surface: &mut Surface<'_>,
    ) {
        let word = Line::from(scene.styles.span("PARTITION", ColourRole::Trouble));
        let mut named = None;
        for wall in self.areas() {
            named = self.name_wall(wall, &word, surface);
            surface.reserve(wall);
            if let Some(word) = named {
                // Other amber words must not read as its continuation.
                surface.reserve(word.outer(Margin::new(2, 0)));
            }
        }
        if self.columns.is_empty() {
            return;
        }

        // The side with the least room comes first, and equal sides repeat its words.
        let mut sides = self.sides();
        sides.shared_sort_by_key(|side| {
            let is_outer = side.x == self.area.x || side.right() == self.area.right();
            (is_outer, side.width)
        });
        let mut drawn = Vec::new();
        for area in sides {
            let is_inside = |card: &&Placement| (area.left()..area.right()).contains(&card.area.x);
            let Some(card) = cards.iter().find(is_inside) else {
                continue;
            };
            let forms = scene.availability(card.node);
            let start = drawn.iter().find(|(other, _)| *other == forms);
            let start = start.map_or(0, |(_, index)| *index);
            if let Some(index) = self.draw_availability(&forms[start..], area, surface) {
                drawn.push((forms, start + index));
            }
        }
        if let (Some(word), Some(count)) = (named, scene.stopped_count()) {
            let count = scene
                .styles
                .span(format!("× {count} stopped"), ColourRole::Dim);
            surface.put_if_blank(Position::new(word.right() + 2, word.y), &count.into());
        }
    }

    /// Writes `word` across a wall, or else beside it. Returns its area.
    fn name_wall(&self, wall: Rect, word: &Line<'_>, surface: &mut Surface<'_>) -> Option<Rect> {
        let rows = (self.area.top()..self.area.bottom()).rev();
        let x = surface.canvas().centred_on(wall.x, word.width());
        for y in rows.clone() {
            let at = Position::new(wall.x, y);
            let cell = surface.canvas().buffer.cell_mut(at);
            let Some(brick) = cell.filter(|cell| cell.symbol() == "┃").map(std::mem::take) else {
                continue;
            };
            if let Some(spot) = surface.put_if_blank(Position::new(x, y), word) {
                return Some(spot);
            }
            surface.canvas().buffer[at] = brick;
        }

        let beside = [wall.x.saturating_sub(cells(word.width() + 1)), wall.x + 2];
        let mut places = rows.flat_map(|y| beside.map(|x| Position::new(x, y)));
        let blank = places.clone().find_map(|at| surface.put_if_blank(at, word));
        blank.or_else(|| places.find_map(|at| surface.put_if_clear(at, word)))
    }

    /// Draws one of `forms` on the side that has `area`. Returns its index.
    fn draw_availability(
        &self,
        forms: &[Line<'_>],
        area: Rect,
        surface: &mut Surface<'_>,
    ) -> Option<usize> {
        for y in (area.top()..area.bottom()).rev() {
            for (index, form) in forms.iter().enumerate() {
                let Some(spare) = area.width.checked_sub(cells(form.width())) else {
                    continue;
                };
                let offset = if area.x == self.area.x {
                    0
                } else if area.right() == self.area.right() {
                    spare
                } else {
                    spare / 2
                };
                let at = Position::new(area.x + offset, y);
                if surface.put_if_blank(at, form).is_some() {
                    return Some(index);
                }
            }
        }
        None
    }
}
