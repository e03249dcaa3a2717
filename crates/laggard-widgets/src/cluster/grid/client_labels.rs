//! Writes each client's line into the gap above its replica, with an arrow that points at the cell.

use laggard_sim::NodeId;
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::{Line, Span},
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::square::Square;
use crate::cluster::{clients::ClientLine, ink::without_fills, scene::Scene};

/// More labels than this would hide the gaps of the grid.
const MAX_LABELS: usize = 5;
/// A label may be this wide even if its cell is narrower.
const USUAL_WIDTH: u16 = 30;

/// The room that a label may take.
struct Gaps<'a> {
    square: &'a Square,
    /// The positions at which a wall crosses a row.
    walls: &'a [Position],
    /// The labels so far.
    taken: Vec<Rect>,
}

/// A label's place, and the arrow at the end that is next to its cell.
struct Spot {
    area: Rect,
    arrow: &'static str,
    is_arrow_first: bool,
}

/// Draws the labels, the newest first. Returns the clients that found no room.
pub(super) fn draw<'a>(
    scene: &'a Scene<'_>,
    square: &Square,
    walls: &[Position],
    buffer: &mut Buffer,
) -> Vec<&'a ClientLine> {
    let mut gaps = Gaps {
        square,
        walls,
        taken: Vec::new(),
    };
    let mut left_over = Vec::new();
    for client in &scene.clients {
        let forms = client.whole_forms().iter();
        let forms = forms.map(|form| without_fills(form.clone(), scene.styles));
        let Some((spot, mut line)) = gaps.find_spot(client.node, forms.collect()) else {
            left_over.push(client);
            continue;
        };
        let arrow = scene.styles.span(spot.arrow, ColourRole::Dim);
        if spot.is_arrow_first {
            line.spans.splice(0..0, [arrow, Span::raw(" ")]);
        } else {
            line.extend([Span::raw(" "), arrow]);
        }
        let margin = with_margin(spot.area).intersection(square.area);
        for position in margin.positions() {
            if spot.area.contains(position) || !walls.contains(&position) {
                Clear.render(Rect::new(position.x, position.y, 1, 1), buffer);
            }
        }
        line.render(spot.area, buffer);
        gaps.taken.push(spot.area);
    }
    left_over
}

impl Gaps<'_> {
    /// Returns the longest form of a client's line that has room, and its place. A line passes
    /// through a wall only if no form fits on its own side.
    fn find_spot(&self, node: NodeId, forms: Vec<Line<'static>>) -> Option<(Spot, Line<'static>)> {
        if self.square.gap.height == 0 || self.taken.len() == MAX_LABELS {
            return None;
        }
        let cell = self.square.cell_of(node)?;
        let mut spots = Vec::new();
        let mut forms = forms.into_iter().peekable();
        while let Some(form) = forms.next() {
            let width = cells("▼ ".width() + form.width());
            if width <= cell.width.max(USUAL_WIDTH) || forms.peek().is_none() {
                spots.extend(self.spots(cell, width).map(|spot| (spot, form.clone())));
            }
        }
        let crosses_wall = |spot: &Spot| self.walls.iter().any(|wall| spot.area.contains(*wall));
        spots.into_iter().min_by_key(|(spot, _)| crosses_wall(spot))
    }

    /// Returns the free places for a label of `width` columns, the best first.
    fn spots(&self, cell: Rect, width: u16) -> impl Iterator<Item = Spot> {
        let mut rows = Vec::from_iter(cell.y.checked_sub(1).map(|y| (y, "▼")));
        // Where the gap has two rows, the row below a card belongs to its messages.
        if self.square.gap.height == 1 {
            rows.push((cell.bottom(), "▲"));
        }
        let inset = cell.width.min(5) / 4;
        let starts = [
            (Some(cell.x + inset), true),
            ((cell.right() - inset).checked_sub(width), false),
        ];
        let mut spots = Vec::new();
        for (y, arrow) in rows {
            for (x, is_arrow_first) in starts {
                spots.extend(x.map(|x| Spot {
                    area: Rect::new(x, y, width, 1),
                    arrow,
                    is_arrow_first,
                }));
            }
        }
        spots.into_iter().filter(|spot| {
            let margin = with_margin(with_margin(spot.area));
            self.square.area.intersection(spot.area) == spot.area
                && self.taken.iter().all(|taken| !taken.intersects(margin))
        })
    }
}

fn with_margin(area: Rect) -> Rect {
    let left = area.x.saturating_sub(1);
    Rect::new(left, area.y, area.right() + 1 - left, 1)
}
