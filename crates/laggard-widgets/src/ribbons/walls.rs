//! Draws partitions. A wall is a solid line between its sides. The cut of one link or one direction
//! is a dashed line with its name, and a client's cut lies on that client's lane.

use std::ops::Range;

use laggard_live::chart::{Cut, KeyChart};
use laggard_sim::{
    ClientId, NodeId, SharedSort,
    net::{ClientCut, ClientMessage, PartitionShape},
};
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::layout::Position;

use super::{
    grid::{Content, Grid, padded},
    scene::Scene,
};

const SOLID: &str = "━";
const DASHED: &str = "╌";

/// The line of a cut in one gap between the ribbons.
pub(super) struct Wall<'a> {
    pub(super) cut: &'a Cut,
    pub(super) row: u16,
    pub(super) columns: Range<u16>,
}

/// Returns the lines of the cuts that have begun. Whole walls come last, so that they cover others.
pub(super) fn walls(scene: Scene<'_>) -> Vec<Wall<'_>> {
    let mut walls = Vec::new();
    for cut in cuts(scene) {
        let rows = &scene.layout.rows;
        let uppers = lanes_above(scene, cut).into_iter();
        let mut lines: Vec<u16> = uppers.map(|upper| rows.wall_row(upper)).collect();
        let has_gaps = cut.shape.is_wall()
            && !lines.is_empty()
            && !lines.iter().any(|row| rows.is_ribbon(*row));
        // Without gaps between the ribbons, the line lies on the axis.
        if rows.gap == 0 && !has_gaps && separates_replicas(scene, cut) {
            lines.retain(|row| cut.shape.is_wall() && !rows.is_ribbon(*row));
            lines.push(rows.all.end);
        }
        walls.extend(lines.into_iter().map(|row| Wall {
            cut,
            row,
            columns: columns(scene, cut),
        }));
    }
    walls.shared_sort_by_key(Wall::is_whole);
    walls
}

fn cuts(scene: Scene<'_>) -> impl Iterator<Item = &Cut> {
    scene
        .chart
        .cuts
        .iter()
        .filter(move |cut| scene.has_happened(cut.from))
}

/// Returns false for a cut that concerns only clients.
fn separates_replicas(scene: Scene<'_>, cut: &Cut) -> bool {
    matches!(
        cut.shape,
        PartitionShape::Link(..) | PartitionShape::OneWay { .. }
    ) || scene
        .snapshot
        .node_ids()
        .any(|node| cut.shape.blocks(NodeId(0), node))
}

/// Returns the columns of a cut. That of the heal is left free for the messages that then pass.
fn columns(scene: Scene<'_>, cut: &Cut) -> Range<u16> {
    let first = scene.layout.x_at(cut.from);
    match cut.to.filter(|to| scene.has_happened(*to)) {
        Some(heal) => first..scene.layout.x_at(heal).max(first + 1),
        None => first..scene.layout.x(scene.end.time) + 1,
    }
}

/// Returns the indexes of the lanes below which the line of a cut is drawn.
fn lanes_above(scene: Scene<'_>, cut: &Cut) -> Vec<usize> {
    let rows = &scene.layout.rows;
    if let PartitionShape::Link(from, to) | PartitionShape::OneWay { from, to } = cut.shape {
        // The line lies beside the receiver.
        return match (rows.lane_of(from), rows.lane_of(to)) {
            (Some(from), Some(to)) if from < to => vec![to - 1],
            (Some(_), Some(to)) => vec![to],
            _ => Vec::new(),
        };
    }
    let node = |lane: usize| rows.lanes[lane].nodes[0];
    let is_cut = |upper: &usize| {
        !rows.lanes[*upper].is_cache() && cut.shape.blocks(node(*upper), node(upper + 1))
    };
    (0..rows.lanes.len().saturating_sub(1))
        .filter(is_cut)
        .collect()
}

impl Wall<'_> {
    pub(super) fn is_whole(&self) -> bool {
        self.cut.shape.is_wall()
    }

    pub(super) fn covers(&self, at: Position) -> bool {
        at.y == self.row && self.columns.contains(&at.x)
    }

    /// Returns true if this cut drops the messages from one ribbon to another.
    pub(super) fn blocks(&self, from: NodeId, to: NodeId) -> bool {
        to != KeyChart::CACHE && self.cut.shape.blocks(from, to)
    }

    pub(super) fn symbol(&self) -> &'static str {
        if self.is_whole() { SOLID } else { DASHED }
    }

    pub(super) fn name(&self, scene: Scene<'_>) -> String {
        let name = |node: NodeId| scene.snapshot.replica_name(node);
        match self.cut.shape {
            PartitionShape::Link(from, to) => format!("{} ↔ {} cut", name(from), name(to)),
            PartitionShape::OneWay { from, to } => format!("{} → {} cut", name(from), name(to)),
            _ => "partition".to_owned(),
        }
    }

    pub(super) fn draw(&self, scene: Scene<'_>, grid: &mut Grid<'_>) {
        self.draw_line(self.symbol(), scene, grid);
    }

    fn draw_line(&self, symbol: &str, scene: Scene<'_>, grid: &mut Grid<'_>) {
        for x in self.columns.clone() {
            grid.put(
                Position::new(x, self.row),
                symbol,
                scene.styles.style(ColourRole::Trouble),
                Content::Wall,
            );
        }
    }

    /// Writes `text` as far to the right on the line as possible, or else beside the line.
    pub(super) fn label(&self, text: String, scene: Scene<'_>, grid: &mut Grid<'_>) {
        let Range { start, end } = self.columns;
        let label = padded([scene.styles.span(text, ColourRole::Trouble)]);
        let width = cells(label.width());
        let is_wall =
            |x: &u16| grid.all(*x..x + width, self.row, |content| content == Content::Wall);
        let is_free = |x: &u16| grid.all(*x..x + width, self.row, Content::is_crossable);
        let on_line = (start + 1..end.saturating_sub(width + 1)).rfind(is_wall);
        let beside = [start.saturating_sub(width), end].into_iter().find(is_free);
        if let Some(x) = on_line.or(beside) {
            grid.text(x, self.row, &label);
        }
    }
}

/// Draws the cuts that concern only the messages of `client`, on its lane in `row`.
pub(super) fn draw_client_cuts(scene: Scene<'_>, client: ClientId, row: u16, grid: &mut Grid<'_>) {
    for cut in cuts(scene) {
        let (symbol, text) = match &cut.shape {
            PartitionShape::Clients(ClientCut::Link {
                client: own,
                node,
                only,
            }) if *own == client => {
                let what = match only {
                    Some(ClientMessage::Request) => "requests to",
                    Some(ClientMessage::Answer) => "answers from",
                    None => "link to",
                };
                (
                    DASHED,
                    format!("{what} {} cut", scene.snapshot.replica_name(*node)),
                )
            }
            shape if isolates(shape, client) => (SOLID, "cut off".to_owned()),
            _ => continue,
        };
        let wall = Wall {
            cut,
            row,
            columns: columns(scene, cut),
        };
        wall.draw_line(symbol, scene, grid);
        wall.label(text, scene, grid);
    }
}

/// Returns true if `shape` lets `client` reach no replica.
fn isolates(shape: &PartitionShape, client: ClientId) -> bool {
    match shape {
        PartitionShape::Clients(ClientCut::Isolate(clients)) => clients.contains(&client),
        PartitionShape::GroupsWithClients { groups, clients } => {
            let mut sides = groups.iter().zip(clients);
            sides.any(|(nodes, clients)| nodes.is_empty() && clients.contains(&client))
        }
        _ => false,
    }
}
