//! The ribbons, which show how long each replica held each value. They are the strip below the cards,
//! and the Timeline of a run that has no message diagram.
//!
//! ```text
//!                 ▼ Ann wrote                               marks
//! oslo    blue v1 ▓ green v2 ▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓      bands
//!                     ━━━━━ partition ━━━━━                 walls
//! lima    blue v1 ░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░░
//!        ┬────────────────┬────────────▲ healed ──────      axis, window, commands
//!        0                2 s                      now      ruler
//! ```

mod axis;
mod bands;
mod commands;
mod grid;
mod marks;
mod rows;
mod ruler;
mod scene;
mod time_row;
mod walls;
mod window;

use std::ops::Range;

use laggard_explain::sentences::short_duration;
use laggard_sim::{NodeId, SharedSort, net::PartitionShape};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{
    Highlight, MaskedSnapshot,
    chart::{Cut, Holding, KeyChart},
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    widgets::{Paragraph, StatefulWidget, Widget, Wrap},
};
use unicode_width::UnicodeWidthStr;

use crate::{clipping::clip_replica, cluster::cache_title, drawn::Drawn, spacing::TabHeights};
use commands::Named;
use grid::{Content, Grid};
use rows::{Lane, Rows};
pub use scene::RibbonsLayout;
use scene::Scene;
pub use time_row::{TimeRow, TimeRowLayout, TimeRowPlace};

const MIN_AXIS_WIDTH: u16 = 12;
const MIN_NAMES_WIDTH: u16 = 5;
/// The free columns after the longest name.
const NAME_GAP: u16 = 2;
/// The siblings among this many of the latest states of a replica get rows of their own.
const RECENT_HOLDINGS: usize = 16;
/// The legend gives way until this many replicas have a row.
const MIN_RIBBON_ROWS: u16 = 3;
/// Beyond this height, many ribbons would keep wide gaps while the cards above them get no row.
const MAX_LEAST_HEIGHT: u16 = 34;

/// The ribbons of the shown key. Their state receives their layout, which the mouse needs.
pub struct Ribbons<'a> {
    snapshot: &'a MaskedSnapshot,
    styles: Styles<'a>,
    selected: Option<NodeId>,
}

impl<'a> Ribbons<'a> {
    /// Creates the ribbons of `snapshot`, with no selection.
    pub fn new(snapshot: &'a MaskedSnapshot, styles: Styles<'a>) -> Self {
        Self {
            snapshot,
            styles,
            selected: None,
        }
    }

    /// Returns the number of ribbons for caches.
    pub fn cache_count(snapshot: &MaskedSnapshot) -> usize {
        if snapshot.has_cache() {
            snapshot.drawn_caches().count()
        } else {
            0
        }
    }

    /// Returns the rows in which the ribbons have room for their marks and walls.
    pub fn heights(snapshot: &MaskedSnapshot) -> TabHeights {
        let ribbons = snapshot.replicas().len() + Self::cache_count(snapshot);
        let usual = cells(Rows::full_height(ribbons)).saturating_add(ruler::HEIGHT);
        TabHeights {
            least: usual.min(MAX_LEAST_HEIGHT),
            usual,
        }
    }

    /// Highlights the name of the replica `node`.
    #[must_use]
    pub fn selected(mut self, node: NodeId) -> Self {
        self.selected = Some(node);
        self
    }

    /// Returns the replicas from top to bottom, sorted by the sides of the latest partition.
    ///
    /// If there are fewer than two rows per replica, replicas without a copy of the key are left
    /// out.
    fn replicas(&self, chart: &KeyChart, height: u16) -> Vec<NodeId> {
        let mut nodes: Vec<NodeId> = self.snapshot.node_ids().collect();
        if 2 * nodes.len() > usize::from(height) {
            let has_value =
                |holding: &Holding| holding.shown().is_some_and(|held| !held.is_empty());
            nodes.retain(|node| {
                self.snapshot.is_owner(*node) || chart.holdings[node.index()].iter().any(has_value)
            });
        }
        // Sort only if each replica has its own row. Otherwise several replicas share a ribbon with
        // a name like `1–4`, which requires their original order.
        if nodes.len() <= usize::from(height) {
            let end = self.snapshot.shown_end();
            for cut in chart.cuts.iter().filter(|cut| cut.from.step <= end.step) {
                sort_by_side(&mut nodes, &cut.shape);
            }
        }
        nodes
    }

    /// Returns the rows of the ribbons. The caches stand above the replicas. If there is too little
    /// room for all, only the latest one does.
    fn rows(&self, chart: &KeyChart, room: Range<u16>) -> Rows {
        let height = room.end - room.start;
        let mut nodes = self.replicas(chart, height);
        let end = self.snapshot.shown_end();
        let first_entry = chart.caches[0]
            .iter()
            .find(|holding| holding.held.is_some());
        let has_cache = first_entry.is_some_and(|first| first.from.step <= end.step);
        let free = usize::from(height).saturating_sub(nodes.len());
        if has_cache && free > 0 {
            let mut caches: Vec<_> = self.snapshot.drawn_caches().collect();
            if caches.len() > free {
                caches = vec![self.snapshot.latest_cache()];
            }
            nodes.splice(..0, caches.into_iter().map(KeyChart::cache_node));
        }
        let recent = chart
            .holdings
            .iter()
            .flat_map(|holdings| holdings.iter().rev().take(RECENT_HOLDINGS));
        let held = recent
            .filter(|holding| holding.from.step <= end.step)
            .filter_map(Holding::shown);
        let siblings = held.map(|held| held.versions().len()).max().unwrap_or(1);
        let mut rows = Rows::new(&nodes, siblings, room.clone());
        rows.open_for_walls(room.end, |upper, lower| {
            self.walls(chart).any(|cut| cut.shape.blocks(upper, lower))
        });
        rows
    }

    /// Returns the partitions with sides that have begun, oldest first.
    fn walls<'c>(&self, chart: &'c KeyChart) -> impl DoubleEndedIterator<Item = &'c Cut> {
        let end = self.snapshot.shown_end();
        chart
            .cuts
            .iter()
            .filter(move |cut| cut.shape.is_wall() && cut.from.step <= end.step)
    }

    /// Draws everything between the names and the axis. Returns what it has named.
    fn draw_plot(scene: Scene<'_>, buffer: &mut Buffer) -> Named {
        let rows = &scene.layout.rows;
        let mut outages = Drawn::default();
        for lane in &rows.lanes {
            if let Some(crash) = bands::draw(scene, lane, buffer) {
                outages.add([Highlight::Outage(lane.nodes[0])], "×", crash);
            }
        }
        let mut grid = Grid::new(scene.layout.area, rows, buffer);
        let walls = walls::walls(scene);
        for wall in &walls {
            wall.draw(scene, &mut grid);
        }
        let mut named = marks::draw(scene, &mut grid);
        named.drawn.merge(outages);
        let now = scene.snapshot.shown_position().step;
        for wall in &walls {
            let is_named = wall.label(scene, &mut grid);
            if is_named {
                named.partitions.push(wall.cut.from.step);
            }
            let stands = wall.cut.from.step <= now && wall.cut.to.is_none_or(|to| to.step > now);
            if stands && is_named {
                let (text, area) = &grid.last_text;
                named.drawn.add([Highlight::Partition], text, *area);
            } else if stands && wall.is_visible(scene, &grid) {
                let row = Rect {
                    y: wall.row,
                    height: 1,
                    ..scene.layout.area
                };
                named.drawn.add([Highlight::Partition], walls::SOLID, row);
            }
        }
        let mut notes = Vec::new();
        if rows.lanes.iter().any(|lane| lane.nodes.len() > 1) {
            notes.extend(
                [
                    "a ribbon shows the oldest value in its group",
                    "oldest of each group",
                ]
                .map(str::to_owned),
            );
        }
        if scene.snapshot.has_had_workload() {
            notes.push("traffic not marked".to_owned());
        } else {
            notes.extend(disagreement_note(scene));
        }
        draw_note(scene, notes, &mut grid);
        named
    }

    /// Returns the list of the links that are cut at the playhead. It is empty if there is none, or if
    /// the strip has no row to spare.
    fn cut_links(&self, chart: &KeyChart, area: Rect) -> String {
        let now = self.snapshot.position().step;
        let standing = chart
            .cuts
            .iter()
            .filter(|cut| cut.from.step <= now && cut.to.is_none_or(|to| to.step > now));
        let links: Vec<_> = standing
            .filter_map(|cut| walls::link_name(&cut.shape, self.snapshot))
            .collect();
        let has_room = area.height > cells(2 * chart.holdings.len()) + ruler::HEIGHT;
        if links.is_empty() || !has_room {
            return String::new();
        }
        let list = format!("Still cut: {}", links.join(", "));
        if cells(list.width()) <= area.width {
            list
        } else {
            format!("Links cut now: {}", links.len())
        }
    }

    fn name(&self, lane: &Lane) -> String {
        match lane.nodes[..] {
            [first, .., last] => format!("{}–{}", first.index() + 1, last.index() + 1),
            [node] => match lane.cache() {
                Some(cache) => self.snapshot.cache_label(cache),
                None => self.snapshot.replica_name(node).to_owned(),
            },
            [] => String::new(),
        }
    }

    /// Returns the name of the key, if the run shows others too.
    fn key_name(&self) -> Option<&str> {
        let snapshot = self.snapshot;
        (snapshot.shown_keys().len() > 1).then(|| snapshot.key_name(snapshot.key()))
    }

    /// Returns the width of the column of names, which takes at most a quarter of a wide area.
    fn names_width(&self, rows: &Rows, area: Rect) -> u16 {
        let names = rows.lanes.iter().map(|lane| self.name(lane).width());
        let longest = names.chain(self.key_name().map(str::width)).max();
        let wanted = cells(longest.unwrap_or(0)) + NAME_GAP;
        wanted.min(area.width / 4).max(MIN_NAMES_WIDTH)
    }

    fn draw_names(&self, rows: &Rows, area: Rect, buffer: &mut Buffer) {
        for lane in &rows.lanes {
            let room = usize::from(area.width) - 1;
            let name = match lane.cache() {
                Some(cache) => cache_title(self.snapshot, cache, room),
                None => match lane.nodes[..] {
                    [node] if self.name(lane) == self.snapshot.replica_name(node) => {
                        clip_replica(self.snapshot, node, room)
                    }
                    _ => clip(&self.name(lane), room, "…"),
                },
            };
            let role = match self.selected {
                Some(node) if lane.nodes.contains(&node) => ColourRole::Accent,
                _ => ColourRole::Title,
            };
            let y = lane.rows.start.midpoint(lane.rows.end - 1);
            buffer.set_string(area.x, y, name, self.styles.style(role));
        }
    }
}

impl StatefulWidget for Ribbons<'_> {
    type State = Option<RibbonsLayout>;

    fn render(self, area: Rect, buffer: &mut Buffer, state: &mut Self::State) {
        let area = area.intersection(buffer.area);
        let snapshot = self.snapshot;
        let chart = snapshot.chart();
        let legend = self
            .styles
            .span(self.cut_links(&chart, area), ColourRole::Trouble);
        let height = ribbons_height(&chart, &legend.content, area);
        if height == 0 {
            return;
        }

        let rows = self.rows(&chart, area.y..area.y + height);
        let names_width = self.names_width(&rows, area);
        let [names, plot] =
            Layout::horizontal([Length(names_width), Fill(1)]).areas(Rect { height, ..area });
        if plot.width < MIN_AXIS_WIDTH {
            return;
        }
        let mut layout = RibbonsLayout {
            area: Rect {
                height: rows.all.end - plot.y + ruler::HEIGHT,
                ..plot
            },
            key: snapshot.key(),
            drawn: Drawn::default(),
            axis: window::axis(snapshot, self.snapshot.shown_end(), &chart, plot.width),
            rows,
        };
        let [_, legend_area] = Layout::vertical([Length(layout.area.height), Fill(1)]).areas(area);
        let scene = Scene {
            snapshot,
            styles: self.styles,
            chart: &chart,
            layout: &layout,
            end: self.snapshot.shown_end(),
        };

        self.draw_names(&layout.rows, names, buffer);
        let mut marks = Self::draw_plot(scene, buffer);
        ruler::draw(scene, &mut marks, buffer);
        if let Some(key) = self.key_name() {
            let key = clip(key, usize::from(names.width) - 1, "…");
            let y = layout.rows.all.end;
            buffer.set_string(names.x, y, key, self.styles.style(ColourRole::Dim));
        }
        layout.drawn = marks.drawn;
        if !legend.content.is_empty() && !legend_area.is_empty() {
            let shapes = snapshot.partitions().iter().map(|cut| &cut.shape);
            let links = shapes.filter(|shape| walls::link_name(shape, snapshot).is_some());
            let cuts = links.flat_map(|shape| snapshot.faults_of(shape));
            layout.drawn.add(cuts, &legend, legend_area);
        }
        Paragraph::new(legend)
            .wrap(Wrap { trim: true })
            .render(legend_area, buffer);
        // The mouse and the keys select only replicas.
        layout.rows.lanes.retain(|lane| !lane.is_cache());
        *state = Some(layout);
    }
}

/// Returns the number of rows that the ruler and the legend leave for the ribbons.
fn ribbons_height(chart: &KeyChart, legend: &str, area: Rect) -> u16 {
    let reserved = cells(chart.holdings.len()).min(MIN_RIBBON_ROWS) + ruler::HEIGHT;
    let legend_lines = cells(legend.width().div_ceil(usize::from(area.width.max(1))));
    let legend_height = legend_lines.min(area.height.saturating_sub(reserved));
    area.height.saturating_sub(legend_height + ruler::HEIGHT)
}

/// Moves the replicas of each side together, and otherwise keeps their order.
fn sort_by_side(nodes: &mut [NodeId], shape: &PartitionShape) {
    if shape.is_wall() {
        let before = nodes.to_vec();
        // The first replica that can reach a node identifies its side.
        nodes.shared_sort_by_key(|node| {
            before.iter().position(|other| !shape.blocks(*other, *node))
        });
    }
}

/// Draws the first of `notes` that has room in the first row.
fn draw_note(scene: Scene<'_>, notes: Vec<String>, grid: &mut Grid<'_>) {
    let layout = scene.layout;
    for note in notes {
        let note = grid::padded([scene.styles.span(note, ColourRole::Dim)]);
        let width = cells(note.width());
        let y = layout.area.y;
        // The note keeps its distance from the name of an anomaly.
        let is_free = |x: &u16| {
            grid.all(
                x.saturating_sub(2).max(layout.area.x)..x + width,
                y,
                |content| content == Content::Free,
            )
        };
        let mut starts = layout.area.x..=layout.area.right().saturating_sub(width);
        if let Some(x) = starts.rfind(is_free) {
            return grid.text(x, y, &note);
        }
    }
}

/// Returns the note that says how long the replicas have differed.
fn disagreement_note(scene: Scene<'_>) -> Option<String> {
    let now = scene.snapshot.shown_position();
    let last = scene.snapshot.last_disagreement(scene.chart)?;
    let from = last.from?.time;
    let (verb, to) = match last.to {
        Some(to) if to.step > now.step => ("have differed", now.time),
        Some(to) if scene.chart.disagreements.front() == Some(last) => ("differed", to.time),
        Some(to) => ("last differed", to.time),
        // An idle screen is not drawn again, so it must not state a time that grows.
        None if scene.snapshot.clock.is_idle => {
            return Some("the replicas still differ".to_owned());
        }
        None => ("have differed", now.time),
    };
    if to == from {
        return None;
    }
    let duration = short_duration(to.since(from));
    if scene.snapshot.keys().len() > 1 {
        let key = scene.snapshot.key_name(scene.snapshot.key());
        return Some(format!("the replicas of {key} {verb} for {duration}"));
    }
    Some(format!("the replicas {verb} for {duration}"))
}
