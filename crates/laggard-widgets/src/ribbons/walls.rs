//! Draws partitions. A wall is a solid line between its sides. The
//! cut of a link has no line, because it would part replicas whose link works.

use std::ops::Range;

use laggard_sim::{NodeId, net::PartitionShape};
use laggard_support::text_layout::cells;
use laggard_term::theme::ColourRole;
use laggard_view::{MaskedSnapshot, chart::Cut};
use ratatui::layout::Position;

use super::{
    grid::{Content, Grid, padded},
    scene::Scene,
};

pub(super) const NAME: &str = "partition";
pub(super) const SOLID: &str = "━";

/// The line of a cut in one gap between the ribbons.
pub(super) struct Wall<'a> {
    pub(super) cut: &'a Cut,
    pub(super) row: u16,
    pub(super) columns: Range<u16>,
}

/// Returns the lines of the partitions that have begun.
pub(super) fn walls(scene: Scene<'_>) -> Vec<Wall<'_>> {
    let mut walls = Vec::new();
    for cut in cuts(scene).filter(|cut| cut.shape.is_wall()) {
        let rows = &scene.layout.rows;
        let uppers = lanes_above(scene, cut).into_iter();
        let mut lines: Vec<u16> = uppers.map(|upper| rows.wall_row(upper)).collect();
        let has_gaps = !lines.is_empty() && !lines.iter().any(|row| rows.is_ribbon(*row));
        // Without gaps between the ribbons, the line lies on the axis.
        if rows.gap == 0 && !has_gaps && separates_replicas(scene, cut) {
            lines.retain(|row| !rows.is_ribbon(*row));
            lines.push(rows.all.end);
        }
        walls.extend(lines.into_iter().map(|row| Wall {
            cut,
            row,
            columns: columns(scene, cut),
        }));
    }

    walls
}

fn cuts(scene: Scene<'_>) -> impl Iterator<Item = &Cut> {
    scene.chart.cuts.iter().filter(move |cut| {
        scene.has_happened(cut.from) && cut.to.is_none_or(|to| to.time >= scene.layout.axis.start())
    })
}

/// Returns false for a cut that concerns only clients.
fn separates_replicas(scene: Scene<'_>, cut: &Cut) -> bool {
    scene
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
    let node = |lane: usize| rows.lanes[lane].nodes[0];
    let is_cut = |upper: &usize| {
        !rows.lanes[*upper].is_cache() && cut.shape.blocks(node(*upper), node(upper + 1))
    };
    (0..rows.lanes.len().saturating_sub(1))
        .filter(is_cut)
        .collect()
}

impl Wall<'_> {
    pub(super) fn draw(&self, scene: Scene<'_>, grid: &mut Grid<'_>) {
        for x in self.columns.clone() {
            grid.put(
                Position::new(x, self.row),
                SOLID,
                scene.styles.style(ColourRole::Trouble),
                Content::Wall,
            );
        }
    }

    /// Returns false if marks have covered the line. On the axis, only a line with its name counts,
    /// because pins may cover a short one.
    pub(super) fn is_visible(&self, scene: Scene<'_>, grid: &Grid<'_>) -> bool {
        if self.row == scene.layout.rows.all.end {
            return self.has_room_for_name() && !self.has_pin_on_name(scene);
        }
        let mut columns = self.columns.clone();
        columns.any(|x| grid.all(x..x + 1, self.row, |content| content == Content::Wall))
    }

    /// Returns true if the pin of a command stands where a line on the axis has its name.
    fn has_pin_on_name(&self, scene: Scene<'_>) -> bool {
        let name = self.columns.start + 2..self.columns.start + 2 + cells(NAME.len());
        let commands = super::commands::latest(scene.snapshot);
        commands
            .iter()
            .any(|logged| name.contains(&scene.layout.x_at(logged.position)))
    }

    /// Returns true if the line can hold its name between blanks.
    pub(super) fn has_room_for_name(&self) -> bool {
        self.columns.len() > NAME.len() + 4
    }

    /// Writes the name on or below the line, or after the present if the cut still stands. Anywhere else
    /// it would stand over a healthy time. Returns false if there is no room.
    pub(super) fn label(&self, scene: Scene<'_>, grid: &mut Grid<'_>) -> bool {
        let Range { start, end } = self.columns;
        let word = scene.styles.span(NAME, ColourRole::Trouble);
        let label = padded([word.clone()]);
        let width = cells(label.width());
        let centred = |width: u16, y: u16, test: fn(Content) -> bool| {
            let starts = (start..(end + 1).saturating_sub(width))
                .filter(|x| grid.all(*x..x + width, y, test));
            starts.min_by_key(|x| (2 * x + width).abs_diff(start + end))
        };
        if let Some(x) = centred(width + 2, self.row, |content| content == Content::Wall) {
            grid.text(x + 1, self.row, &label);
        } else if end > scene.layout.x(scene.end.time)
            && grid.all(end..end + width, self.row, |content| {
                content == Content::Free
            })
        {
            grid.text(end, self.row, &label);
        } else if let Some(x) = centred(width - 2, self.row + 1, |content| content == Content::Free)
        {
            grid.text(x, self.row + 1, &word.into());
        } else {
            return false;
        }
        true
    }
}

/// Returns `oslo ↔ lima` for the cut of a link, and `None` for any other shape.
pub(super) fn link_name(shape: &PartitionShape, snapshot: &MaskedSnapshot) -> Option<String> {
    let (from, arrow, to) = match *shape {
        PartitionShape::Link(from, to) => (from, '↔', to),
        PartitionShape::OneWay { from, to } => (from, '→', to),
        _ => return None,
    };
    Some(format!(
        "{} {arrow} {}",
        snapshot.names().node(from),
        snapshot.names().node(to)
    ))
}
