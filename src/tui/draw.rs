//! One picture: what goes where at each size of terminal.
//!
//! ```text
//! ≥ 180×50, ≥ 110×34   cluster │ details     ≥ 80×24   header        ≥ 60×18   header
//!                      ────────┼────────               advice                  advice
//!                      events  │ events                hero                    hero
//!                                                      cluster                 one line a replica
//!                                                      events                  events
//! ```
//!
//! From 40×28 on, a narrow and tall screen has the layout of 80×24.

use ratatui::buffer::Cell;
use unicode_width::UnicodeWidthStr;

use crate::{
    classroom::participants::{ClassState, NAME_PREFIX, NameVisibility, is_name_char},
    lab::Snapshot,
    system::IS_WEB_PAGE,
    terminal::paint::{Buffer, Line, Painter, Position, Rect, RemainingArea, cells, inside},
};

use crate::terminal::theme::replace_with_ascii;

use super::{
    big, fog, panels, timebar, timeline_lanes,
    ui::{FogMode, LastFrame, SidePanel, Toggle, Ui, View},
    views::{Dock, cluster_with_partitions, definition},
};

/// A terminal needs one of these sizes: wide and low, or narrow and tall as a phone. A smaller one shows a single line.
const MIN_SIZES: [(u16, u16); 2] = [(60, 18), (40, 28)];
/// From this height on, a view without the cluster has a row about the cluster.
const SITUATION_MIN_HEIGHT: u16 = 22;

const NEXT_VIEW: &str = "Tab: next view";

/// Draws one picture. Gives the position of the cursor while the user types.
pub fn draw(ui: &mut Ui, snapshot: &Snapshot, buffer: &mut Buffer) -> Option<Position> {
    let area = buffer.area;
    let (theme, shapes) = (ui.theme, ui.assign_shapes(snapshot));
    let paint = &mut Painter {
        buffer,
        theme: &theme,
        glyphs: ui.glyphs,
        shapes: &shapes,
    };
    ui.frame = LastFrame {
        size: area.as_size(),
        columns: ui.frame.columns,
        ..LastFrame::default()
    };
    if MIN_SIZES
        .iter()
        .all(|(width, height)| area.width < *width || area.height < *height)
    {
        let [wide, tall, own] = [MIN_SIZES[0], MIN_SIZES[1], (area.width, area.height)]
            .map(|(width, height)| format!("{width}x{height}"));
        let text = format!("laggard needs {wide} or {tall}; this is {own}");
        paint.line(area, 0, &Line::from(text));
        return None;
    }
    draw_body(paint, ui, snapshot);
    draw_overlays(paint, ui, snapshot)
}

fn draw_body(paint: &mut Painter<'_>, ui: &mut Ui, snapshot: &Snapshot) {
    let area = paint.buffer.area;
    let mut rest = RemainingArea(area);
    if let Some(history) = ui.history() {
        history.draw_above(paint, &mut rest);
        panels::draw_key_hints(paint, rest.take_bottom(1), ui, snapshot);
        panels::draw_status_line(paint, rest.take_bottom(1), ui, snapshot);
        return draw_narrow(paint, rest.0, ui, snapshot);
    }
    panels::draw_header(paint, rest.take_top(1), ui, snapshot);
    if ui.fog != FogMode::Off {
        panels::draw_key_hints(paint, rest.take_bottom(1), ui, snapshot);
        return fog::draw(paint, rest.0, ui, snapshot);
    }
    if ui.options.big == Toggle::On {
        return draw_big_mode(paint, rest, ui, snapshot);
    }
    let advice = panels::advice_rows(area, ui, snapshot);
    panels::draw_advice(paint, rest.take_top(advice), ui, snapshot);
    if ui.view != View::Compare || snapshot.comparison.is_none() {
        panels::draw_headline(paint, rest.take_top(1), snapshot);
    }
    if ui.export.is_none() {
        panels::draw_key_hints(paint, rest.take_bottom(1), ui, snapshot);
    }
    panels::draw_status_line(paint, rest.take_bottom(1), ui, snapshot);
    if ui.view == View::Operations {
        // A question covers no operation: the newest are at the bottom.
        rest.take_bottom(panels::question_rows(ui, area.width));
    }
    if !draw_lanes(paint, &mut rest, ui, snapshot) && timebar::is_shown(area, rest.0, ui, snapshot)
    {
        ui.frame.timebar = timebar::draw(paint, rest.take_bottom(1), ui, snapshot);
    }
    let is_wide = area.width >= 110 && area.height >= 34;
    if !is_wide && definition(ui.view).heading.is_some() && area.height >= SITUATION_MIN_HEIGHT {
        panels::draw_situation(paint, rest.take_top(1), ui, snapshot);
    }
    if is_wide && definition(ui.view).dock != Dock::FullScreen {
        draw_wide(paint, rest.0, ui, snapshot);
    } else {
        draw_narrow(paint, rest.0, ui, snapshot);
    }
}

/// The user has asked for the lanes, so they and their bar are shown at every size. Returns false if there are none.
fn draw_lanes(
    paint: &mut Painter<'_>,
    rest: &mut RemainingArea,
    ui: &mut Ui,
    snapshot: &Snapshot,
) -> bool {
    let height = timeline_lanes::height(paint.buffer.area, snapshot);
    if height == 0 {
        return false;
    }
    let lanes = rest.take_bottom(height);
    ui.frame.timebar = timebar::draw(paint, rest.take_bottom(1), ui, snapshot);
    if let Some(scale) = ui.frame.timebar {
        timeline_lanes::draw(paint, lanes, scale, snapshot);
    }
    true
}

/// One view, and a line that ends in the only key hint.
fn draw_big_mode(
    paint: &mut Painter<'_>,
    mut rest: RemainingArea,
    ui: &mut Ui,
    snapshot: &Snapshot,
) {
    let foot = rest.take_bottom(1);
    if ui.export.is_none() {
        panels::draw_help_hint(paint, foot, ui);
    }
    // A question covers no replica.
    rest.take_bottom(panels::question_rows(ui, foot.width));
    let hint = ui
        .frame
        .hints
        .first()
        .map_or(0, |(place, _)| place.width + 2);
    panels::draw_status_line(
        paint,
        Rect {
            width: foot.width.saturating_sub(hint),
            ..foot
        },
        ui,
        snapshot,
    );
    draw_lanes(paint, &mut rest, ui, snapshot);
    if ui.view != View::Cluster {
        let below = big::draw_caption(paint, rest.0, ui, snapshot);
        return draw_narrow(paint, below, ui, snapshot);
    }
    if ui.side_panel != SidePanel::Closed {
        let area = rest.0;
        let needed = panels::detail_lines(paint, area.width, ui, snapshot).len();
        let max = (area.height / 2).max(4);
        let below = rest.take_bottom(cells(needed).clamp(1, max));
        panels::draw_details_panel(paint, (rest.take_bottom(1), below), ui, snapshot);
    }
    big::draw(paint, rest.0, ui, snapshot);
}

fn draw_overlays(paint: &mut Painter<'_>, ui: &mut Ui, snapshot: &Snapshot) -> Option<Position> {
    let area = paint.buffer.area;
    panels::draw_summary_page(
        paint,
        Rect {
            height: area.height - 1,
            ..area
        },
        ui,
        snapshot,
    );
    // The status line stays visible.
    let below = if ui.is_big() { 1 } else { 2 };
    ui.frame.choices = panels::draw_question(
        paint,
        Rect {
            height: area.height - below,
            ..area
        },
        ui,
    );
    if let Some(notice) = ui
        .watch_notice
        .as_ref()
        .filter(|_| !IS_WEB_PAGE && ui.export.is_none())
    {
        let height = area
            .height
            .saturating_sub(below + panels::question_rows(ui, area.width));
        panels::draw_watch_notice(paint, Rect { height, ..area }, notice);
    }
    let cursor = panels::draw_overlay(
        paint,
        Rect {
            height: area.height - 1,
            ..area
        },
        ui,
        snapshot,
    );
    if ui.export.is_none() {
        panels::draw_warning(paint, RemainingArea(area).take_bottom(1), ui);
    }
    let class = ui.class.state();
    if class.names == NameVisibility::Hidden {
        hide_names(paint.buffer, &class, ui.glyphs.dot);
    }
    if ui.glyphs.is_ascii() {
        replace_with_ascii(paint.buffer);
    }
    cursor
}

/// Replaces the names of participants, which all begin with `NAME_PREFIX`, by their numbers. A name that is cut off, that has no
/// owner any more or that is shorter than its number becomes a dot.
fn hide_names(buffer: &mut Buffer, class: &ClassState, cover: &str) {
    let width = usize::from(buffer.area.width).max(1);
    for line in buffer.content.chunks_mut(width) {
        let mut column = 0;
        while column < line.len() {
            column += 1;
            if !line[column - 1].symbol().starts_with(NAME_PREFIX) {
                continue;
            }
            let from = column;
            let mut name = String::from(NAME_PREFIX);
            while let Some(cell) = line
                .get(column)
                .filter(|cell| cell.symbol().starts_with(is_name_char))
            {
                name += cell.symbol();
                // A wide letter covers two cells.
                column += cell.symbol().width().max(1);
            }
            let participant = class
                .present()
                .find(|participant| *participant.name == *name);
            let number = participant.map(|participant| participant.number.to_string());
            let number_width = number.as_ref().map_or(0, String::len);
            let (from, to) = widen_name(line, (from, column.min(line.len())), number_width);
            let covered = &mut line[from..to];
            let shown = number.filter(|number| number.len() <= covered.len());
            let mut shown = shown.as_deref().unwrap_or(cover).chars();
            let mut free = from;
            for cell in covered {
                free += usize::from(!shown.as_str().is_empty());
                cell.set_char(shown.next().unwrap_or(' '));
            }
            // The rest of the sentence closes up: a gap would show the length of the name.
            let end = to + sentence_end(&line[to..]);
            line[free..end].rotate_left(to - free);
            column = free;
        }
    }
}

/// Makes a name as wide as its number: with blanks from behind the sentence, or else with cells of the rule before it. Gives the
/// new first and last column.
fn widen_name(line: &mut [Cell], (from, to): (usize, usize), number: usize) -> (usize, usize) {
    let more = number.saturating_sub(to - from);
    if more == 0 {
        return (from, to);
    }
    let letter = line[from].clone();
    let end = to + sentence_end(&line[to..]);
    let blank = line[end..]
        .iter()
        .take_while(|cell| cell.symbol() == " ")
        .count();
    // Before the name are its prefix and a blank.
    let before = from.saturating_sub(2);
    let rule = line[..before]
        .iter()
        .rev()
        .take_while(|cell| is_frame(cell))
        .count();
    if more < blank {
        line[to..end + more].rotate_right(more);
        line[to..to + more].fill(letter);
        (from, to + more)
    } else if more < rule {
        line[before - more..to].rotate_left(more);
        line[to - more..to].fill(letter);
        (from - more, to)
    } else {
        (from, to)
    }
}

/// A sentence ends before two blanks or a frame.
fn sentence_end(line: &[Cell]) -> usize {
    let is_end = |pair: &[Cell]| pair.iter().all(|cell| cell.symbol() == " ") || is_frame(&pair[0]);
    line.windows(2).position(is_end).unwrap_or(line.len())
}

fn is_frame(cell: &Cell) -> bool {
    cell.symbol()
        .starts_with(|c| ('\u{2500}'..='\u{257f}').contains(&c))
}

/// Cluster and details side by side, events below both.
fn draw_wide(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    let mut rows = RemainingArea(area);
    let dock = definition(ui.view).dock;
    let is_tall = matches!(dock, Dock::Below | Dock::Across);
    let below = rows.take_bottom(area.height / if is_tall { 2 } else { 3 });
    let side = (area.width / 3).clamp(40, 72);
    let left = Rect {
        width: area.width - side,
        ..rows.0
    };
    let right = Rect {
        x: area.x + left.width,
        width: side,
        ..rows.0
    };
    let title = format!("Cluster  {} replicas", snapshot.view.replicas.len());
    let inner = paint.frame(left, &title);
    panels::draw_next_on_rule(paint, left, &title, ui, snapshot);
    cluster_with_partitions(paint, inner, ui, snapshot);
    if dock == Dock::Beside {
        draw_framed_view(paint, right, ui.view, ui, snapshot);
    } else {
        let title = if ui.side_panel == SidePanel::Explanation {
            "Why?"
        } else {
            "Inspector"
        };
        let inner = paint.frame(
            right,
            &format!("{title}  {}", snapshot.replica_name(ui.selection.replica)),
        );
        panels::draw_details(paint, inner, ui, snapshot);
    }
    if dock == Dock::Across {
        return draw_framed_view(paint, below, ui.view, ui, snapshot);
    }
    let events = (below.width / 3).max(44);
    let docked = Rect {
        width: below.width - events,
        ..below
    };
    let view = if dock == Dock::Below {
        ui.view
    } else {
        View::SpaceTime
    };
    draw_framed_view(paint, docked, view, ui, snapshot);
    let events = Rect {
        x: docked.right(),
        width: events,
        ..below
    };
    let inner = paint.frame(events, &panels::events_title("Events", ui));
    panels::draw_events(paint, inner, ui, snapshot);
}

/// One view at a time.
fn draw_narrow(paint: &mut Painter<'_>, area: Rect, ui: &mut Ui, snapshot: &Snapshot) {
    let heading = definition(ui.view).heading;
    let mut rows = RemainingArea(area);
    let rule = rows.take_top(u16::from(heading.is_some()));
    draw_view(paint, rows.0, ui.view, ui, snapshot);
    if let Some(heading) = heading {
        paint.rule(rule, &heading(ui, snapshot, (area.width, NEXT_VIEW)));
    }
}

fn draw_framed_view(
    paint: &mut Painter<'_>,
    area: Rect,
    view: View,
    ui: &mut Ui,
    snapshot: &Snapshot,
) {
    draw_view(paint, inside(area), view, ui, snapshot);
    let heading = definition(view)
        .heading
        .map_or_else(String::new, |heading| {
            heading(ui, snapshot, (area.width, ""))
        });
    paint.frame(area, &heading);
}

fn draw_view(paint: &mut Painter<'_>, area: Rect, view: View, ui: &mut Ui, snapshot: &Snapshot) {
    ui.frame.views.push((area, view));
    (definition(view).draw)(paint, area, ui, snapshot);
}
