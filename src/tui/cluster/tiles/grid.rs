//! Chooses the largest tiles with which all replicas fit, and gives each replica its place.

use laggard_sim::NodeId;
use ratatui::layout::{Rect, Size};

use crate::terminal::paint::cells;

/// The size of a tile, and the gaps to its neighbours.
#[derive(Clone, Copy, PartialEq, Eq)]
struct TileShape {
    size: Size,
    gap: Size,
    /// The number of replicas that share a tile.
    members: usize,
}

const fn shape(width: u16, height: u16, gap_x: u16, gap_y: u16) -> TileShape {
    TileShape {
        size: Size::new(width, height),
        gap: Size::new(gap_x, gap_y),
        members: 1,
    }
}

/// The shapes of tiles with one replica each, the largest first.
const SHAPES: [TileShape; 7] = [
    shape(12, 3, 2, 1),
    shape(8, 2, 1, 1),
    shape(4, 1, 1, 1),
    shape(4, 1, 1, 0),
    shape(4, 1, 0, 0),
    shape(2, 1, 0, 0),
    shape(1, 1, 0, 0),
];

/// The columns between two sides: a wall, with a free column on each side.
const WALL_WIDTH: u16 = 3;

/// One tile, with the replicas that it stands for.
pub(super) struct Tile<'a> {
    pub(super) area: Rect,
    pub(super) nodes: &'a [NodeId],
}

/// The places of all tiles and walls.
pub(super) struct Grid<'a> {
    pub(super) tiles: Vec<Tile<'a>>,
    pub(super) walls: Vec<Rect>,
    /// The number of replicas that share a tile.
    pub(super) members: usize,
}

impl<'a> Grid<'a> {
    /// Lays out the sides next to each other. Returns `None` if `area` has no room for their walls.
    pub(super) fn new(sides: &'a [Vec<NodeId>], area: Rect) -> Option<Self> {
        let largest = sides.iter().map(Vec::len).max()?;
        let groups = (2..=largest).map(|members| TileShape {
            members,
            ..shape(1, 1, 0, 0)
        });
        SHAPES.into_iter().chain(groups).find_map(|shape| {
            let rows = shape.rows_for(sides, area)?;
            Some(Self::place(sides, area, shape, rows))
        })
    }

    fn place(sides: &'a [Vec<NodeId>], area: Rect, shape: TileShape, rows: usize) -> Self {
        let mut tiles = Vec::new();
        let mut wall_columns = Vec::new();
        let mut left = area.x;
        for side in sides {
            if !tiles.is_empty() {
                wall_columns.push(left + WALL_WIDTH / 2);
                left += WALL_WIDTH;
            }
            let columns = shape.columns_for(side, rows);
            for (index, nodes) in side.chunks(shape.members).enumerate() {
                let x = left + cells(index % columns) * (shape.size.width + shape.gap.width);
                let y = area.y + cells(index / columns) * (shape.size.height + shape.gap.height);
                let area = Rect::new(x, y, shape.size.width, shape.size.height);
                tiles.push(Tile { area, nodes });
            }
            left += cells(shape.width_of(columns));
        }
        let wall = |x| Rect::new(x, area.y, 1, area.height);
        Self {
            tiles,
            walls: wall_columns.into_iter().map(wall).collect(),
            members: shape.members,
        }
    }
}

impl TileShape {
    /// Returns the number of rows with which the sides fit into `area`. It prefers a square grid.
    fn rows_for(self, sides: &[Vec<NodeId>], area: Rect) -> Option<usize> {
        let pitch = usize::from(self.size.height + self.gap.height);
        let max_rows = (usize::from(area.height) + usize::from(self.gap.height)) / pitch;
        let tiles: usize = sides
            .iter()
            .map(|side| side.len().div_ceil(self.members))
            .sum();
        let walls = (sides.len() - 1) * usize::from(WALL_WIDTH);
        let fits = |rows: &usize| {
            let widths = sides
                .iter()
                .map(|side| self.width_of(self.columns_for(side, *rows)));
            widths.sum::<usize>() + walls <= usize::from(area.width)
        };
        let square_rows = tiles.isqrt().min(max_rows).max(1);
        (square_rows..=max_rows).find(fits)
    }

    fn columns_for(self, side: &[NodeId], rows: usize) -> usize {
        side.len().div_ceil(self.members).div_ceil(rows).max(1)
    }

    fn width_of(self, columns: usize) -> usize {
        columns * usize::from(self.size.width + self.gap.width) - usize::from(self.gap.width)
    }
}
