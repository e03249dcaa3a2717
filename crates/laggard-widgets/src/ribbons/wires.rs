//! Draws messages as wires between the ribbons. The network checks a cut when a message is due, so a
//! wire stays on its sender's side of a wall until it is dropped there or passes after the heal.

use laggard_live::chart::Wire;
use laggard_sim::protocol::MessageKind;
use laggard_sim::{DropReason, SharedSort};
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{layout::Position, style::Style, text::Span};

use super::{
    grid::{Content, Grid, padded},
    rows::Rows,
    scene::Scene,
    walls::{Wall, walls},
};
use crate::junction::{DOWN, LEFT, RIGHT, UP};

/// Draws the wires for which `is_wanted` returns true. Of two that would overlap, the first is drawn.
/// Returns false if they are too many to be drawn.
pub(super) fn draw_wires(
    scene: Scene<'_>,
    grid: &mut Grid<'_>,
    is_wanted: impl Fn(&Wire) -> bool,
) -> bool {
    let Some(ended) = &scene.chart.wires else {
        return false;
    };

    let all = ended.iter().chain(&scene.chart.in_flight);
    let wires: Vec<&Wire> = all
        .filter(|wire| is_shown(scene, wire) && is_wanted(wire))
        .collect();
    if wires.len() > scene.capacity() {
        return false;
    }
    let walls = walls(scene);
    let mut routes: Vec<Route> = Vec::new();
    for route in wires
        .into_iter()
        .filter_map(|wire| Route::of(scene, wire, &walls))
    {
        match routes.iter_mut().find(|other| other.can_carry(&route)) {
            Some(other) => other.destinations.extend(route.destinations),
            None => routes.push(route),
        }
    }
    routes.retain(|route| route.draw(grid));
    if !scene.snapshot.drawing().has_clocks() {
        for route in &routes {
            route.draw_remark(grid);
        }
    }
    true
}

/// Returns true if a message has been sent, and neither of its ends is hidden by a question.
fn is_shown(scene: Scene<'_>, wire: &Wire) -> bool {
    let is_hidden = scene.hidden == Some(wire.to) || scene.hidden == Some(wire.from);
    scene.has_happened(wire.sent) && !is_hidden
}

/// The path of one wire. It leaves the sender vertically, runs along a horizontal track, and then
/// goes vertically to its tip.
struct Route {
    first_column: u16,
    last_column: u16,
    /// The rows from the sender's ribbon to the tip, without the ribbon.
    rows: Vec<u16>,
    /// The indexes in `rows` of the possible tracks, the best first.
    tracks: Vec<usize>,
    /// The side of a cell that faces the sender. `ahead` is the side that faces the receiver.
    back: u8,
    ahead: u8,
    style: Style,
    /// `None` for a message in flight.
    tip: Option<Tip>,
    /// The names after the arrow of a message in flight, if clocks are drawn.
    destinations: Vec<String>,
}

/// The end of a wire whose message has arrived or was dropped.
#[derive(Clone, Copy)]
struct Tip {
    symbol: &'static str,
    style: Style,
    is_dropped: bool,
    /// The word beside the tip, for a message that is not a plain copy.
    remark: Option<&'static str>,
}

/// Returns the indexes in `path` of the rows along which a wire may run, the best first. `path`
/// must not be empty.
fn tracks(path: &[u16], rows: &Rows) -> Vec<usize> {
    let tip_index = path.len() - 1;
    let is_in_gap = |index: &usize| !rows.is_ribbon(path[*index]);
    let mut tracks: Vec<usize> = (0..tip_index).rev().take_while(is_in_gap).collect();
    tracks.push(tip_index);

    // In earlier gaps, the row above each ribbon is the last resort, because marks need it.
    let is_spare = |index: &usize| is_in_gap(index) && !rows.is_ribbon(path[*index] + 1);
    tracks.extend((0..tip_index).rev().filter(is_spare));
    tracks.extend((0..tip_index).rev().filter(is_in_gap));
    tracks
}

fn remark(kind: Option<MessageKind>, has_effect: bool) -> Option<&'static str> {
    match kind? {
        _ if !has_effect => None,
        MessageKind::Hint => Some("hint"),
        MessageKind::Repair => Some("repair"),
        MessageKind::Sync | MessageKind::SyncReply | MessageKind::Compare => Some("anti-entropy"),
        MessageKind::FullResync => Some("resync"),
        _ => None,
    }
}

impl Route {
    fn of(scene: Scene<'_>, wire: &Wire, walls: &[Wall<'_>]) -> Option<Self> {
        let layout = scene.layout;
        let from = layout.rows.lane_of(wire.from)?;
        let to = layout.rows.lane_of(wire.to)?;
        let sender = &layout.rows.lanes[from].rows;
        let receiver = &layout.rows.lanes[to].rows;
        let is_downward = from < to;
        let mut rows: Vec<u16> = if is_downward {
            (sender.end..receiver.start).collect()
        } else {
            (receiver.end..sender.start).rev().collect()
        };

        let end = wire.end.filter(|end| scene.has_happened(end.position));
        let dropped = end.and_then(|end| end.dropped);
        if let Some(DropReason::Partition(id)) = dropped {
            let has_wall = |row: &u16| {
                walls
                    .iter()
                    .any(|wall| wall.cut.id == id && wall.row == *row)
            };
            if let Some(index) = rows.iter().position(has_wall) {
                rows.truncate(index + 1);
            }
        }
        if rows.is_empty() {
            return None;
        }

        let is_faded = match end {
            Some(end) if scene.causes.is_some() => {
                dropped.is_some() || scene.is_faded(wire.to, end.position)
            }
            None if scene.causes.is_some() => true,
            _ => scene.is_faded(wire.from, wire.sent),
        };
        let style = if is_faded {
            scene.styles.style(ColourRole::Border)
        } else {
            scene.styles.ink(&wire.version.value.to_string())
        };
        let tip = end.map(|end| {
            if dropped.is_some() {
                return Tip {
                    symbol: "×",
                    style: scene.styles.style(ColourRole::Trouble),
                    is_dropped: true,
                    remark: None,
                };
            }
            let arrow = if is_downward { "▼" } else { "▲" };
            let symbol = if end.has_effect { arrow } else { "○" };
            Tip {
                symbol,
                style,
                is_dropped: false,
                remark: remark(wire.kind, end.has_effect),
            }
        });
        let (back, ahead) = if is_downward { (UP, DOWN) } else { (DOWN, UP) };
        let mut tracks = tracks(&rows, &layout.rows);
        let mut destinations = Vec::new();
        // Clocks are read by following the wires. A wire that crossed a third ribbon when it was
        // sent would seem to have arrived there, so it stays beside its sender.
        if scene.snapshot.drawing().has_clocks() {
            let crossing = rows.iter().position(|row| layout.rows.is_ribbon(*row));
            tracks.shared_sort_by_key(|track| crossing.is_some_and(|first| *track > first));
            if tip.is_none() {
                destinations.push(scene.snapshot.replica_name(wire.to).to_owned());
            }
        }
        let route = Self {
            first_column: layout.x_at(wire.sent),
            last_column: end.map_or(layout.x(scene.end.time), |end| layout.x_at(end.position)),
            tracks,
            destinations,
            rows,
            back,
            ahead,
            style,
            tip,
        };
        route.avoiding(walls, wire)
    }

    /// Removes the tracks on which the wire would cross a wall, or wait beyond one that may still drop
    /// it. Returns `None` if even its tip would lie on a wall that it has passed.
    fn avoiding(mut self, walls: &[Wall<'_>], wire: &Wire) -> Option<Self> {
        for wall in walls {
            let Some(index) = self.rows.iter().position(|row| *row == wall.row) else {
                continue;
            };
            let is_meanwhile =
                wall.columns.start <= self.last_column && self.first_column < wall.columns.end;
            if !is_meanwhile || !(wall.is_whole() || wall.blocks(wire.from, wire.to)) {
                continue;
            }
            self.tracks.retain(|track| *track < index);
            if let Some(tip) = self.tip
                && wall.columns.contains(&self.last_column)
            {
                if index + 1 < self.rows.len() {
                    self.tracks.clear();
                } else if !tip.is_dropped {
                    return None;
                }
            }
        }
        Some(self)
    }

    /// Returns true if two messages in flight left together, so that one arrow can name both ends.
    fn can_carry(&self, other: &Self) -> bool {
        let start = |route: &Self| (route.first_column, route.rows[0], route.ahead, route.style);
        !self.destinations.is_empty()
            && !other.destinations.is_empty()
            && start(self) == start(other)
    }

    /// Writes the remark on whichever side of the tip is free.
    fn draw_remark(&self, grid: &mut Grid<'_>) {
        let Some(Tip {
            remark: Some(word),
            style,
            ..
        }) = self.tip
        else {
            return;
        };
        let label = padded([Span::styled(word, style)]);
        let width = cells(label.width());
        let y = self.rows[self.rows.len() - 1];
        let is_free = |x: &u16| grid.all(*x..x + width, y, |content| content == Content::Free);
        let sides = [self.last_column + 1, self.last_column.saturating_sub(width)];
        if let Some(x) = sides.into_iter().find(is_free) {
            grid.text(x, y, &label);
        }
    }

    /// Returns false if there was no room for the wire.
    fn draw(&self, grid: &mut Grid<'_>) -> bool {
        let first = self.first_column;
        let last = self.last_column;
        let is_free =
            |track: &&usize| grid.all(first + 1..last, self.rows[**track], Content::is_crossable);
        let tip_index = self.rows.len() - 1;
        if let Some(&track) = self.tracks.iter().find(is_free) {
            self.draw_line(track, grid);
        } else if !self.tip.is_some_and(|tip| tip.is_dropped) {
            // There is no room for the wire. The only tip that is worth drawing without its wire is
            // the cross of a dropped message.
            return false;
        }
        if let Some(Tip { symbol, style, .. }) = self.tip {
            let at = Position::new(last, self.rows[tip_index]);
            grid.put(at, symbol, style, Content::Solid);
        }
        true
    }

    fn draw_line(&self, track: usize, grid: &mut Grid<'_>) {
        let first = self.first_column;
        let last = self.last_column;
        let track_row = self.rows[track];
        for row in &self.rows[..track] {
            grid.join(first, *row, UP | DOWN, self.style);
        }
        if first < last {
            grid.join(first, track_row, self.back | RIGHT, self.style);
        }
        for x in first + 1..last {
            grid.join(x, track_row, LEFT | RIGHT, self.style);
        }
        if self.tip.is_none() {
            if !self.destinations.is_empty() {
                let label = padded([Span::styled(self.destinations.join(", "), self.style)]);
                let columns = last + 1..last + 1 + cells(label.width());
                if grid.all(columns, track_row, |content| content == Content::Free) {
                    grid.text(last + 1, track_row, &label);
                } else if usize::from(last.saturating_sub(first)) > label.width() + 1 {
                    grid.text(last - 1 - cells(label.width()), track_row, &label);
                }
            }
            let at = Position::new(last, track_row);
            return grid.put(at, "►", self.style, Content::Solid);
        }
        let entry = if first < last { LEFT } else { self.back };
        grid.join(last, track_row, entry | self.ahead, self.style);
        for row in &self.rows[track + 1..] {
            grid.join(last, *row, UP | DOWN, self.style);
        }
    }
}
