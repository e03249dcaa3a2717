//! Draws the two rows of the time axis, with the playhead and forks of branches.

use laggard_explain::sentences::short_duration;
use laggard_sim::SimTime;
use laggard_support::text_layout::cells;
use laggard_term::theme::ColourRole;
use ratatui::buffer::{Buffer, Cell};
use unicode_width::UnicodeWidthStr;

use super::{
    commands::{self, Named, has_room_below},
    scene::Scene,
    walls::{self, walls},
};
use crate::scale::end_label;

pub(super) const HEIGHT: u16 = 2;

/// Draws the ruler, with a pin for each command that is not `named` above it.
pub(super) fn draw(scene: Scene<'_>, named: &mut Named, buffer: &mut Buffer) {
    let layout = scene.layout;
    let y = layout.rows.all.end;
    let mut put = |x: u16, symbol: &str, role| {
        buffer[(x, y)].reset();
        buffer.set_string(x, y, symbol, scene.styles.style(role));
    };

    for column in layout.axis.column(layout.axis.start())..layout.axis.width() {
        let (symbol, role) = if layout.axis.is_gap(column) {
            ("·", ColourRole::Text)
        } else {
            ("─", ColourRole::Border)
        };
        put(layout.area.x + column, symbol, role);
    }
    let ticks = layout.axis.ticks();
    for tick in &ticks {
        put(layout.area.x + tick.column, "┬", ColourRole::Border);
    }
    for wall in walls(scene).iter().filter(|wall| wall.row == y) {
        put(
            wall.columns.start,
            &walls::SOLID.repeat(wall.columns.len()),
            ColourRole::Trouble,
        );
        let name = format!(" {} ", walls::NAME);
        if wall.has_room_for_name() {
            put(wall.columns.start + 1, &name, ColourRole::Trouble);
        } else {
            put(wall.columns.start, "×", ColourRole::Trouble);
        }
    }

    for fork in scene.snapshot.fork_points() {
        if (layout.axis.start()..=scene.end.time).contains(&fork) {
            put(layout.x(fork), "╲", ColourRole::Title);
        }
    }

    draw_playhead(scene, buffer);
    commands::draw(scene, named, buffer);
    for tick in &ticks {
        let x = layout.area.x + tick.column;
        // With a single blank after it, a time would read as a part of the next label.
        let has_room = |x| has_room_below(scene, x, &tick.label, buffer);
        if has_room(x) && has_room(x + 1) {
            buffer.set_string(x, y + 1, &tick.label, scene.styles.style(ColourRole::Dim));
        }
    }
}

/// Draws the playhead.
fn draw_playhead(scene: Scene<'_>, buffer: &mut Buffer) {
    let layout = scene.layout;
    let now = scene.snapshot.shown_position().time;
    let x = layout.x(now);
    let y = layout.rows.all.end;
    if !scene.snapshot.shows_future() {
        let label = end_label(scene.snapshot);
        let start = (x + 1)
            .saturating_sub(cells(label.width()))
            .max(layout.area.x);
        buffer.set_string(start, y + 1, label, scene.styles.style(ColourRole::Title));
        return;
    }

    let accent = scene.styles.style(ColourRole::Accent);
    for row in layout.rows.all.clone() {
        let mut around = x - 1..(x + 2).min(layout.area.right());
        let is_blank = around.all(|x| buffer[(x, row)] == Cell::EMPTY);
        if is_blank && !layout.rows.is_ribbon(row) {
            buffer.set_string(x, row, "╎", accent);
        }
    }

    let time = short_duration(now.since(SimTime::ZERO));
    let width = cells(time.width()) + 2;
    let (start, label) = if x + width <= layout.area.right() {
        (x, format!("▲ {time}"))
    } else {
        ((x + 1).saturating_sub(width), format!("{time} ▲"))
    };
    buffer.set_string(start, y + 1, label, accent);
}
