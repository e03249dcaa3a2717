//! Gives each replica its place in the grid.

use laggard_preset::square;
use laggard_sim::NodeId;
use laggard_support::text_layout::cells;
use ratatui::layout::{Rect, Size};
use unicode_width::UnicodeWidthStr;

use crate::cluster::{placement::Placement, scene::Scene};

pub(super) const MAX_ZONE_WIDTH: usize = 8;
/// A zone with at most this many replicas gets a single row.
const MAX_ZONE_ROW: usize = 6;
const MAX_CELL: Size = Size::new(48, 14);
/// From this many rows for each cell on, walls and messages each have a row of their own.
const SPACIOUS_PITCH: u16 = 5;
/// The smallest card with block letters, including its name. They matter more than a spacious gap.
const LETTERED_CELL: Size = Size::new(21, 8);

/// The places of all replicas.
pub(super) struct Square {
    /// The area of the cells and of the gaps around them.
    pub(super) area: Rect,
    /// The cells, row by row.
    pub(super) cells: Vec<Cell>,
    pub(super) columns: usize,
    /// The free columns and rows between two cells.
    pub(super) gap: Size,
    /// The number of replicas that share a cell.
    pub(super) members: usize,
    /// For each zone, the row of its name and one of its replicas.
    pub(super) zones: Vec<(u16, NodeId)>,
}

/// A place on the square.
pub(super) struct Cell {
    pub(super) area: Rect,
    /// Empty where a replica has left, and after the last replica of a zone.
    pub(super) nodes: Vec<NodeId>,
}

/// The replicas of each cell, row by row.
struct CellAssignment {
    cells: Vec<Vec<NodeId>>,
    columns: usize,
}

impl Square {
    pub(super) fn new(scene: &Scene<'_>, area: Rect) -> Self {
        let margin = zone_margin(scene);
        let beside_zones = Rect {
            x: area.x + margin.min(area.width),
            width: area.width.saturating_sub(margin),
            ..area
        };
        if scene.has_zones()
            && let Some(mut square) = Self::arrange(CellAssignment::by_zone(scene), beside_zones)
        {
            square.zones = square.zone_rows(scene);
            return square;
        }
        Self::arrange(CellAssignment::by_id(scene), area)
            .or_else(|| Self::arrange(CellAssignment::packed(&scene.replicas, area)?, area))
            .unwrap_or_else(|| Self::empty(area))
    }

    pub(super) fn placements(&self) -> Vec<Placement> {
        let mut places = Vec::new();
        for Cell { area, nodes } in &self.cells {
            places.extend(nodes.iter().map(|&node| Placement { node, area: *area }));
        }
        places
    }

    fn empty(area: Rect) -> Self {
        Self {
            area,
            cells: Vec::new(),
            columns: 1,
            gap: Size::ZERO,
            members: 1,
            zones: Vec::new(),
        }
    }

    /// Returns `None` if the area lacks a character for each cell.
    fn arrange(assignment: CellAssignment, area: Rect) -> Option<Self> {
        let columns = cells(assignment.columns);
        let rows = cells(assignment.cells.len().div_ceil(assignment.columns));
        if rows == 0 || columns > area.width || rows > area.height {
            return None;
        }
        let gap_x = match (area.width + 1) / columns {
            0..=3 => 0,
            4..=17 => 1,
            _ => 3,
        };
        let width = ((area.width + gap_x) / columns - gap_x).min(MAX_CELL.width);

        // A cell with its gap is not drawn higher than it is wide.
        let max_pitch = width.midpoint(gap_x).max(1);
        let room = area.height.min(rows.saturating_mul(max_pitch));
        let (pitch, gap_y) = match (room + 1) / rows {
            pitch if pitch == LETTERED_CELL.height + 1 && width >= LETTERED_CELL.width => {
                (pitch, 1)
            }
            pitch @ SPACIOUS_PITCH.. => (pitch.min(MAX_CELL.height + 2), 2),
            pitch @ 2.. if max_pitch > 1 => (pitch, 1),
            _ => (1, 0),
        };

        let members = assignment.cells.iter().map(Vec::len).max()?;
        let place = |(index, nodes)| {
            let x = area.x + cells(index % assignment.columns) * (width + gap_x);
            let y = area.y + cells(index / assignment.columns) * pitch;
            let area = Rect::new(x, y, width, pitch - gap_y);
            Cell { area, nodes }
        };
        Some(Self {
            area,
            cells: assignment
                .cells
                .into_iter()
                .enumerate()
                .map(place)
                .collect(),
            columns: assignment.columns,
            gap: Size::new(gap_x, gap_y),
            members,
            zones: Vec::new(),
        })
    }

    fn zone_rows(&self, scene: &Scene<'_>) -> Vec<(u16, NodeId)> {
        let first_cells = self.cells.iter().step_by(self.columns);
        let mut rows: Vec<(u16, NodeId)> = first_cells
            .filter_map(|cell| Some((cell.area.y, *cell.nodes.first()?)))
            .collect();
        rows.dedup_by_key(|(_, node)| scene.zone_name(*node));
        rows
    }
}

impl CellAssignment {
    /// Seats the replicas as on the square that decides their latencies. A replica that joins a
    /// large cluster later does not change the number of columns.
    fn by_id(scene: &Scene<'_>) -> Self {
        let count = scene.replicas.last().map_or(0, |node| node.index() + 1);
        let mut cells = vec![Vec::new(); count];
        for &node in &scene.replicas {
            cells[node.index()].push(node);
        }
        let first_count = scene.snapshot.scenario.replicas.len();
        let is_large = first_count > MAX_ZONE_ROW;
        let columns = square::columns(if is_large { first_count } else { count });
        Self { cells, columns }
    }

    /// Begins a new row for each zone.
    fn by_zone(scene: &Scene<'_>) -> Self {
        let mut zones: Vec<Vec<NodeId>> = Vec::new();
        for &node in &scene.replicas {
            let name = scene.zone_name(node);
            match zones
                .iter_mut()
                .find(|zone| scene.zone_name(zone[0]) == name)
            {
                Some(zone) => zone.push(node),
                None => zones.push(vec![node]),
            }
        }
        let largest = zones.iter().map(Vec::len).max().unwrap_or(1);
        let max_columns = square::columns(scene.replicas.len()).max(MAX_ZONE_ROW);
        let columns = largest.div_ceil(largest.div_ceil(max_columns));
        let mut cells = Vec::new();
        for zone in zones {
            cells.extend(zone.into_iter().map(|node| vec![node]));
            cells.resize(cells.len().next_multiple_of(columns), Vec::new());
        }
        Self { cells, columns }
    }

    /// Uses all rows of an area in which the square does not fit. If there are more replicas than
    /// characters, several share a cell. Returns `None` for an empty area.
    fn packed(nodes: &[NodeId], area: Rect) -> Option<Self> {
        if area.is_empty() || nodes.is_empty() {
            return None;
        }
        let rows = usize::from(area.height);
        let members = nodes.len().div_ceil(usize::from(area.width) * rows);
        let cells: Vec<_> = nodes.chunks(members).map(<[NodeId]>::to_vec).collect();
        let columns = cells.len().div_ceil(rows);
        Some(Self { cells, columns })
    }
}

/// Returns the columns on the left of the cells for the names of the zones.
fn zone_margin(scene: &Scene<'_>) -> u16 {
    let names = scene.replicas.iter().map(|node| scene.zone_name(*node));
    cells(names.map(str::width).max().unwrap_or(0).min(MAX_ZONE_WIDTH) + 1)
}
