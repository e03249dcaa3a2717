//! Arranges a large cluster on a square, with a [`Legend`] beside it.
//!
//! ```text
//! ░1 oslo░░░░   ░2 lima░░░░ ┃ ▒3 tokyo▒A▒   Ann wrote green OK
//! ░░░green░░░   ░░░green░░░ ┃ ▒▒▒blue▒▒▒▒
//! ░v2░░░░░░░░   ░v2░░░░░░░░ ┃ ▒v1▒▒behind   green v2 2 ██
//!                           ┗━━━━━━━━━━━━   blue v1  7 ███████
//! ▒4 rome▒▒▒▒   ▒5 cairo▒▒▒   ▒6 perth▒▒▒   A 1 of 9: NO QUORUM
//! ```
//!
//! The [`square`] depends only on the area and the members, so nothing that happens in a run moves a
//! card. A [`cell`] is a card if it has room, and otherwise a tile or a single character. The gaps
//! between the cells hold the [`flights`] of messages and the [`walls`], each in rows of their own.
//! The clients stand in the legend.
//!
//! With more than twelve cards, the values are in ordinary type. If the square does not fit, its
//! rows are made longer.

mod cell;
mod flights;
mod square;
mod walls;

use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use ratatui::{buffer::Buffer, layout::Rect};

use super::{
    canvas::Canvas, legend::Legend, placement::Placement, quorum::Quorums, scene::Scene,
    sides::SideLetters, value_groups::ValueGroups,
};
use crate::spacing::row_if;
use cell::{Cells, is_card};
use square::{MAX_ZONE_WIDTH, Square};

/// From this width on, the legend is beside the square. Otherwise it is below.
const MIN_WIDTH_FOR_SIDE_LEGEND: u16 = 56;
/// The narrowest legend holds `Ben read blue STALE`, and leaves eight tiles of six columns at 80.
const MIN_LEGEND_WIDTH: u16 = 21;
const MAX_LEGEND_WIDTH: u16 = 52;
const MAX_LEGEND_HEIGHT: u16 = 12;
/// The rows that the legend keeps if the ribbons are below it.
const LEGEND_HEIGHT_ABOVE_RIBBONS: u16 = 16;
const MIN_RIBBONS_WIDTH: u16 = 40;
/// The rows above and below the ribbons, for their title and their axis.
const RIBBON_MARGINS: u16 = 3;
/// In an area that is lower than this, the legend is wider, because it has few rows.
const LOW_HEIGHT: u16 = 5;

/// Draws all replicas and the legend. Returns the area of each replica.
pub(super) fn draw_grid(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) -> Vec<Placement> {
    let count = scene.snapshot.replicas().len();
    let [room, mut legend_area] = divide(area, count);
    if let Some(ribbons) = ribbons_area(area, count) {
        legend_area.height -= ribbons.height + 1;
    }
    let square = Square::new(scene, room);
    let value_groups = ValueGroups::of(scene);
    let quorums = Quorums::of(scene);
    let sides = SideLetters::of(scene);

    let cells = Cells {
        scene,
        value_groups: &value_groups,
        quorums: &quorums,
        sides: &sides,
        are_cards: square.cells.iter().any(|cell| is_card(cell.area)),
        cut_links: scene.cut_links(),
    };
    cells.draw(&square, buffer);
    flights::draw(scene, &value_groups, &square, buffer);
    let mut canvas = Canvas::new(room, buffer);
    for &(y, node) in &square.zones {
        let name = clip(scene.zone_name(node), MAX_ZONE_WIDTH, "…");
        canvas.put(room.x, y, scene.styles.span(name, ColourRole::Title));
    }
    walls::draw(scene, &square, &sides, buffer);

    let clients: Vec<_> = scene.clients.iter().collect();
    let legend = Legend::new(scene, &clients, &quorums, &sides);
    legend
        .with_counts(&value_groups, square.members)
        .with_verdict(true)
        .touching_cards(legend_area.y == room.bottom())
        .draw(legend_area, buffer);
    square.placements()
}

/// Returns the part of `area` below the legend that a grid of `count` replicas leaves free for their
/// ribbons. Returns `None` unless there is room for a ribbon for each replica.
pub(super) fn ribbons_area(area: Rect, count: usize) -> Option<Rect> {
    let [_, legend] = divide(area, count);
    let spare = legend.height.checked_sub(LEGEND_HEIGHT_ABOVE_RIBBONS + 1)?;
    let rows = |per_ribbon: usize| cells(per_ribbon * count).saturating_add(RIBBON_MARGINS);
    let height = [2, 1].map(rows).into_iter().find(|rows| *rows <= spare)?;
    let ribbons = Rect::new(legend.x, legend.bottom() - height, legend.width, height);
    (legend.width >= MIN_RIBBONS_WIDTH).then_some(ribbons)
}

/// Divides an area between the square of `count` replicas and the legend. The legend always gets a
/// part, because it shows the latest operation.
fn divide(area: Rect, count: usize) -> [Rect; 2] {
    let mut square = area;
    let mut legend = area;
    if area.width >= MIN_WIDTH_FOR_SIDE_LEGEND {
        let share = if area.height < LOW_HEIGHT {
            area.width / 5 * 2
        } else {
            area.width / 11 * 3
        };
        legend.width = share.clamp(MIN_LEGEND_WIDTH, MAX_LEGEND_WIDTH);
        legend.x = area.right() - legend.width;
        square.width -= legend.width + 2 + area.width / 100 * 2;
    } else {
        let quarter = ((area.height + 1) / 4).clamp(1, MAX_LEGEND_HEIGHT);
        // The legend gives up rows if the square then has a gap between its rows.
        let rows = count.div_ceil(laggard_preset::square::columns(count));
        let spare = (area.height + 1).saturating_sub(cells(2 * rows));
        legend.height = match spare {
            0..=1 => quarter.min(area.height),
            2..=3 => quarter.min(2),
            _ => quarter.min(spare - 1),
        };
        legend.y = area.bottom() - legend.height;
        square.height -= legend.height + row_if(legend.height > 2);
    }
    [square, legend]
}
