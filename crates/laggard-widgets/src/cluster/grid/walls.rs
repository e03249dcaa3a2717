//! Draws a partition as a border between neighbouring cells that are on different sides.

use std::collections::BTreeMap;

use laggard_term::theme::ColourRole;
use laggard_view::Highlight;
use ratatui::{buffer::Buffer, layout::Position};

use super::square::{Cell, Square};
use crate::cluster::{scene::Scene, sides::SideLetters};

const UP: usize = 1;
const DOWN: usize = 2;
const LEFT: usize = 4;
const RIGHT: usize = 8;

/// The heavy line for each combination of directions, indexed by their bits.
const JUNCTIONS: [&str; 16] = [
    " ", "┃", "┃", "┃", "━", "┛", "┓", "┫", "━", "┗", "┏", "┣", "━", "┻", "┳", "╋",
];

/// Draws the walls into those gaps that the square has.
pub(super) fn draw(scene: &Scene<'_>, square: &Square, sides: &SideLetters, buffer: &mut Buffer) {
    if !sides.has_wall() {
        return;
    }
    let mut segments = segments(square, sides);
    segments.retain(|position, _| square.area.contains(*position));
    if let Some(directions) = segments.values().next() {
        scene.report_items([Highlight::Partition], JUNCTIONS[*directions], square.area);
    }
    for (position, directions) in segments {
        buffer[position]
            .set_symbol(JUNCTIONS[directions])
            .set_style(scene.styles.style(ColourRole::Trouble));
    }
}

/// Returns the directions in which a wall leaves each of its positions.
fn segments(square: &Square, sides: &SideLetters) -> BTreeMap<Position, usize> {
    let differs = |cell: &Cell, other: usize| {
        let other = square.cells.get(other);
        other.is_some_and(|other| are_separated(cell, other, sides))
    };
    let gap = square.gap;
    let mut segments = BTreeMap::new();
    let mut join = |from: Position, forth: usize, to: Position, back: usize| {
        *segments.entry(from).or_default() |= forth;
        *segments.entry(to).or_default() |= back;
    };
    for (index, cell) in square.cells.iter().enumerate() {
        // The lines in the middle column and in the last row of the gaps around the cell.
        let area = cell.area;
        let left = area.left().saturating_sub(gap.width.div_ceil(2));
        let right = area.right() + gap.width / 2;
        let top = area.top().saturating_sub(gap.height.min(1));
        let bottom = area.bottom() + gap.height - 1;

        let is_last_column = (index + 1) % square.columns == 0;
        if gap.width > 0 && !is_last_column && differs(cell, index + 1) {
            for y in top..bottom.max(top + 1) {
                let next = (y + 1).min(bottom);
                join(
                    Position::new(right, y),
                    DOWN,
                    Position::new(right, next),
                    UP,
                );
            }
        }
        if gap.height > 0 && differs(cell, index + square.columns) {
            for x in left..right {
                join(
                    Position::new(x, bottom),
                    RIGHT,
                    Position::new(x + 1, bottom),
                    LEFT,
                );
            }
        }
    }
    segments
}

/// Returns true if two cells lie on different sides of a partition. An empty cell has no side.
fn are_separated(one: &Cell, other: &Cell, sides: &SideLetters) -> bool {
    match (one.nodes.first(), other.nodes.first()) {
        (Some(one), Some(other)) => sides.index_of(*one) != sides.index_of(*other),
        _ => false,
    }
}
