//! Draws the two rows of the time axis, with the playhead and forks of branches.

use std::ops::Range;

use laggard_explain::sentences::short_duration;
use laggard_sim::{SharedSort, SimTime};
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::buffer::{Buffer, Cell};
use unicode_width::UnicodeWidthStr;

use super::{
    axis::{Pace, Tick},
    scene::{Scene, shown_failure},
    walls::walls,
};
use crate::lanes::columns::instant_mark;

pub(super) const HEIGHT: u16 = 2;
/// An instant that is stretched over this many columns gets a bracket.
const MIN_BRACKET: usize = 3;

/// Draws the ruler. `instants` has the columns of each instant at which bars begin or end.
pub(super) fn draw(scene: Scene<'_>, instants: &[(SimTime, Range<usize>)], buffer: &mut Buffer) {
    let layout = scene.layout;
    let y = layout.rows.all.end;
    let mut put = |x: u16, symbol: &str, role| {
        buffer[(x, y)].reset();
        buffer.set_string(x, y, symbol, scene.styles.style(role));
    };

    for column in 0..layout.axis.width() {
        let symbol = match layout.axis.pace(column) {
            Pace::Even => "─",
            Pace::Compressed => "╌",
            Pace::Stretched => "·",
        };
        put(layout.area.x + column, symbol, ColourRole::Border);
    }
    let mut ticks = layout.axis.ticks();
    if shown_failure(scene.snapshot).is_some() && !instants.is_empty() {
        // The intervals of the operations matter more than round times.
        let ends = instants.iter().map(|(time, columns)| Tick {
            column: cells(columns.start),
            label: short_duration(time.since(SimTime::ZERO)),
        });
        ticks = ends
            .filter(|tick| tick.column < layout.axis.width())
            .collect();
    }
    for tick in &ticks {
        put(layout.area.x + tick.column, "┬", ColourRole::Border);
    }
    for (time, columns) in instants
        .iter()
        .filter(|(_, columns)| columns.len() >= MIN_BRACKET)
    {
        let column = cells(columns.start);
        put(
            layout.area.x + column,
            &instant_mark(columns.len()),
            ColourRole::Dim,
        );
        ticks.retain(|tick| {
            usize::from(tick.column) + tick.label.width() < columns.start
                || usize::from(tick.column) >= columns.end
        });
        let time = short_duration(time.since(SimTime::ZERO));
        ticks.retain(|tick| tick.label != time);
        let label = format!("at {time}");
        ticks.push(Tick {
            column: column + cells(columns.len().saturating_sub(label.width()) / 2),
            label,
        });
    }
    ticks.shared_sort_by_key(|tick| tick.column);
    for wall in walls(scene).iter().filter(|wall| wall.row == y) {
        put(
            wall.columns.start,
            &wall.symbol().repeat(wall.columns.len()),
            ColourRole::Trouble,
        );
        let name = format!(" {} ", wall.name(scene));
        if wall.columns.len() > name.width() + 2 {
            put(wall.columns.start + 1, &name, ColourRole::Trouble);
        } else {
            put(wall.columns.start, "×", ColourRole::Trouble);
        }
    }

    for fork in scene.snapshot.fork_points() {
        if fork <= scene.end.time {
            put(layout.x(fork), "╲", ColourRole::Title);
        }
    }

    let present = draw_playhead(scene, buffer);
    let mut free_from = layout.area.x;
    for tick in &ticks {
        let x = layout.area.x + tick.column;
        let end = x.saturating_add(cells(tick.label.width()));
        let meets_playhead = x <= present.end && end >= present.start;
        if x >= free_from && end <= layout.area.right() && !meets_playhead {
            buffer.set_string(x, y + 1, &tick.label, scene.styles.style(ColourRole::Dim));
            free_from = end + 1;
        }
    }
}

/// Draws the playhead. Returns the columns that its label covers.
fn draw_playhead(scene: Scene<'_>, buffer: &mut Buffer) -> Range<u16> {
    let layout = scene.layout;
    let now = scene.playhead().time;
    let x = layout.area.x + scene.last_column_of(scene.playhead());
    let y = layout.rows.all.end;
    let is_in_past = scene.snapshot.is_in_past() && !scene.snapshot.has_question();
    if !is_in_past {
        let start = x.saturating_sub(2).max(layout.area.x);
        buffer.set_string(start, y + 1, "now", scene.styles.style(ColourRole::Title));
        return start..start + 3;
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
    start..start + width
}
