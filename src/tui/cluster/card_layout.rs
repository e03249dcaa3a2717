//! The positions of all cards in one picture. This file lays out rows and columns, with streets between them for messages;
//! [`ring`](super::ring) and [`zones`](super::zones) lay out the others. Also the paths of messages around cards, cell by
//! cell.

use std::{cmp::Reverse, collections::VecDeque};

use crate::{
    base::ZoneId,
    terminal::paint::{ColourRole, Painter, Position, Rect, cells, inside},
};

/// How much of a replica is drawn.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CardSize {
    /// Seven rows: everything.
    Large,
    /// Five rows.
    Medium,
    /// Three rows: value, version, freshness.
    Small,
    /// One row: number, value, and what else there is room for.
    Tile,
    /// A few columns: a shape, and whether it is stale.
    Cell,
}

#[derive(Debug, Clone)]
pub(crate) struct CardLayout {
    pub(crate) size: CardSize,
    /// How far the keys up and down move the selection. 1 unless the cards stand in rows.
    pub(crate) columns: usize,
    pub(super) geometry: LayoutGeometry,
    /// By node. Nodes without room are missing at the end.
    pub(crate) cards: Vec<Rect>,
    /// All the room for cards and messages.
    pub(super) area: Rect,
    /// Free columns and rows between cards: the streets.
    pub(super) gap: (u16, u16),
}

#[derive(Debug, Clone)]
pub(super) enum LayoutGeometry {
    Rows,
    Ring(Ellipse),
    /// Sorted by zone. The box for replicas without a zone is last.
    Zones(Vec<ZoneBox>),
}

/// The centres of the cards lie on this line. In cells.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Ellipse {
    pub(super) centre: (f64, f64),
    pub(super) radii: (f64, f64),
}

/// The frame around the replicas of one zone.
#[derive(Debug, Clone)]
pub(super) struct ZoneBox {
    /// `None`: the replicas without a zone.
    pub(super) zone: Option<ZoneId>,
    pub(super) area: Rect,
    /// Node indexes, row by row.
    pub(super) members: Vec<usize>,
    /// Replicas in a row.
    pub(super) columns: usize,
    /// Row and column among the boxes.
    pub(super) grid_position: (usize, usize),
}

impl ZoneBox {
    pub(super) fn edge_has(&self, cell: Position) -> bool {
        self.area.contains(cell) && !inside(self.area).contains(cell)
    }

    /// The column of a member within the box.
    pub(super) fn column_of(&self, node: usize) -> Option<usize> {
        Some(self.members.iter().position(|member| *member == node)? % self.columns)
    }
}

/// In a street with fewer rows nobody would see a message move down.
const MIN_VISIBLE_GAP: u16 = 5;

impl CardSize {
    /// Framed cards have streets between them for messages.
    pub(crate) fn has_frame(self) -> bool {
        matches!(self, Self::Large | Self::Medium | Self::Small)
    }
}

impl CardLayout {
    /// True if the layout has room to draw messages in flight.
    pub(super) fn shows_messages(&self) -> bool {
        self.size.has_frame() || !matches!(self.geometry, LayoutGeometry::Rows)
    }

    /// True if neither a card nor the frame of a zone covers the cell.
    pub(super) fn is_free(&self, cell: Position) -> bool {
        let is_on_frame = matches!(&self.geometry, LayoutGeometry::Zones(boxes)
            if boxes.iter().any(|zone| zone.edge_has(cell)));
        !is_on_frame && !self.cards.iter().any(|card| card.contains(cell))
    }

    /// Shows how many replicas have no room.
    pub(super) fn note_hidden(&self, paint: &mut Painter<'_>, count: usize) {
        let (area, hidden) = (self.area, count.saturating_sub(self.cards.len()));
        if hidden > 0 && area.height > 0 {
            let note = format!(" +{hidden} more: enlarge the terminal ");
            paint.text_right(area, area.height - 1, &note, ColourRole::Selected);
        }
    }

    /// True if one card is right above the other, with too few rows between them to see a message move.
    pub(super) fn are_stacked(&self, one: usize, other: usize) -> bool {
        let is_below = self.columns == one.abs_diff(other) && self.gap.1 < MIN_VISIBLE_GAP;
        matches!(self.geometry, LayoutGeometry::Rows) && is_below
    }

    pub(super) fn row_and_column(&self, index: usize) -> (usize, usize) {
        (index / self.columns, index % self.columns)
    }
}

/// The room for a message's path, and the obstacles in it.
#[derive(Debug, Clone)]
pub(super) struct PathQuery {
    pub(super) area: Rect,
    pub(super) start: Rect,
    pub(super) goal: Rect,
    pub(super) obstacles: Vec<Rect>,
}

impl PathQuery {
    /// From one card to another, around all cards. Within a zone only its cards are obstacles, between zones all boxes are.
    pub(super) fn between(layout: &CardLayout, from: usize, to: usize) -> Option<Self> {
        let (start, goal) = (*layout.cards.get(from)?, *layout.cards.get(to)?);
        let LayoutGeometry::Zones(boxes) = &layout.geometry else {
            return Some(Self {
                area: layout.area,
                start,
                goal,
                obstacles: layout.cards.clone(),
            });
        };
        let (home, away) = (box_of(boxes, from)?, box_of(boxes, to)?);
        if home.grid_position == away.grid_position {
            let obstacles = home
                .members
                .iter()
                .map(|member| layout.cards[*member])
                .collect();
            return Some(Self {
                area: inside(home.area),
                start,
                goal,
                obstacles,
            });
        }
        let obstacles = boxes.iter().map(|zone| zone.area).collect();
        Some(Self {
            area: layout.area,
            start: home.area,
            goal: away.area,
            obstacles,
        })
    }
}

pub(super) fn box_of(boxes: &[ZoneBox], node: usize) -> Option<&ZoneBox> {
    boxes.iter().find(|zone| zone.members.contains(&node))
}

/// The shortest path around obstacles and partitions, by breadth-first search.
pub(super) fn detour(query: &PathQuery, partitions: &[Position]) -> Option<Vec<Position>> {
    let PathQuery {
        area,
        start,
        goal,
        obstacles,
    } = query;
    let index = |cell: Position| {
        usize::from(cell.y - area.y) * usize::from(area.width) + usize::from(cell.x - area.x)
    };
    let mut came_from: Vec<Option<Position>> =
        vec![None; usize::from(area.width) * usize::from(area.height)];
    let blocked = obstacles
        .iter()
        .map(|obstacle| obstacle.intersection(*area))
        .flat_map(Rect::positions);
    for cell in blocked.chain(
        partitions
            .iter()
            .copied()
            .filter(|cell| area.contains(*cell)),
    ) {
        came_from[index(cell)] = Some(cell);
    }
    let mut frontier: VecDeque<Position> = VecDeque::new();
    let (middle_x, middle_y) = (start.x + start.width / 2, start.y + start.height / 2);
    let doors = [
        (middle_x, start.bottom()),
        (middle_x, start.y.wrapping_sub(1)),
        (start.right(), middle_y),
        (start.x.wrapping_sub(1), middle_y),
    ];
    for door in doors
        .into_iter()
        .map(Position::from)
        .filter(|door| area.contains(*door))
    {
        if came_from[index(door)].is_none() {
            came_from[index(door)] = Some(door);
            frontier.push_back(door);
        }
    }
    while let Some(cell) = frontier.pop_front() {
        let Position { x, y } = cell;
        let sides = [
            (x.wrapping_sub(1), y),
            (x + 1, y),
            (x, y.wrapping_sub(1)),
            (x, y + 1),
        ];
        for next in sides.into_iter().map(Position::from) {
            if goal.contains(next) {
                let before =
                    |cell: &Position| came_from[index(*cell)].filter(|before| before != cell);
                let mut path: Vec<Position> = std::iter::successors(Some(cell), before).collect();
                path.reverse();
                return Some(path);
            }
            if area.contains(next) && came_from[index(next)].is_none() {
                came_from[index(next)] = Some(cell);
                frontier.push_back(next);
            }
        }
    }
    None
}

/// Every cell from corner to corner.
pub(super) fn walk(corners: &[(u16, u16)]) -> Vec<Position> {
    let mut cells: Vec<Position> = corners
        .first()
        .map(|(x, y)| Position::new(*x, *y))
        .into_iter()
        .collect();
    for pair in corners.windows(2) {
        let ((mut x, mut y), (to_x, to_y)) = (pair[0], pair[1]);
        while (x, y) != (to_x, to_y) {
            x = toward(x, to_x);
            if x == to_x {
                y = toward(y, to_y);
            }
            cells.push(Position::new(x, y));
        }
    }
    cells
}

fn toward(at: u16, goal: u16) -> u16 {
    if at < goal {
        at + 1
    } else {
        at - u16::from(at > goal)
    }
}

/// Cards of one size, and the minimal free columns and rows between them.
pub(super) struct CardDimensions {
    pub(super) size: CardSize,
    /// Width and height. In rows the cards may be wider.
    pub(super) card: (u16, u16),
    pub(super) gap: (u16, u16),
}

impl CardDimensions {
    pub(super) const fn new(size: CardSize, card: (u16, u16), gap: (u16, u16)) -> Self {
        Self { size, card, gap }
    }
}

/// The cards of rows, with their maximal widths.
const DIMENSIONS: [(CardDimensions, u16); 4] = [
    (CardDimensions::new(CardSize::Large, (24, 7), (10, 3)), 34),
    (CardDimensions::new(CardSize::Medium, (20, 5), (6, 1)), 26),
    (CardDimensions::new(CardSize::Small, (16, 3), (4, 1)), 22),
    (CardDimensions::new(CardSize::Tile, (12, 1), (1, 0)), 30),
];

/// Tiles are at least this wide if there is room.
const WIDE_TILE: u16 = 20;

impl CardLayout {
    pub(crate) fn new(count: usize, area: Rect) -> Self {
        let fits = DIMENSIONS
            .iter()
            .find_map(|dimensions| Self::fit(count, area, dimensions));
        fits.unwrap_or_else(|| Self::heat_map(count, area))
    }

    /// Cards of this size in the usual number of columns, or the nearest number that fits. The usual number does not depend on
    /// the height, so cards do not jump about when a panel opens.
    fn fit(
        count: usize,
        area: Rect,
        (dimensions, max_width): &(CardDimensions, u16),
    ) -> Option<Self> {
        let &CardDimensions {
            size,
            card: (min_width, height),
            gap,
        } = dimensions;
        let usual = match size {
            // So that there is room for more than a value.
            CardSize::Tile => usize::from(area.width / WIDE_TILE).clamp(1, count.max(1)),
            _ => usual_columns(count),
        };
        let arrange = |columns: usize| {
            let rows = count.div_ceil(columns);
            let (c, r) = (u16::try_from(columns).ok()?, u16::try_from(rows).ok()?);
            let each = area.width / c;
            // Only messages need streets, and there are none between tiles.
            let width = if size.has_frame() {
                each * 2 / 3
            } else {
                each.saturating_sub(gap.0)
            };
            let width = width.clamp(min_width, *max_width);
            let gap_x = area.width.checked_sub(width.saturating_mul(c))? / c;
            let gap_y = area.height.checked_sub(height.saturating_mul(r))? / r.max(1);
            // A single card in a row needs no street beside it; a single row needs one below.
            let suits_columns = columns == 1 || (gap_x >= gap.0 && (columns - 1) * rows < count);
            (suits_columns && gap_y >= gap.1).then_some((columns, width, (gap_x, gap_y)))
        };
        let (columns, width, gap) =
            (1..=count.max(1))
                .filter_map(arrange)
                .min_by_key(|(columns, _, gap)| {
                    (
                        columns.abs_diff(usual),
                        Reverse(gap.0.min(gap.1.saturating_mul(5))),
                    )
                })?;
        let cards = grid(
            count,
            columns,
            (area.x + gap.0 / 2, area.y + gap.1 / 2),
            (width, height),
            gap,
        );
        Some(Self {
            size,
            columns,
            geometry: LayoutGeometry::Rows,
            cards,
            area,
            gap,
        })
    }

    /// The heat map: as many cells as there is room for.
    fn heat_map(count: usize, area: Rect) -> Self {
        let room = |width: u16| usize::from(area.width / width) * usize::from(area.height);
        let width = [6, 4, 2, 1]
            .into_iter()
            .find(|width| room(*width) >= count)
            .unwrap_or(1);
        let columns = usize::from((area.width / width).max(1));
        let cards = grid(
            count.min(room(width)),
            columns,
            (area.x, area.y),
            (width, 1),
            (0, 0),
        );
        Self {
            size: CardSize::Cell,
            columns,
            geometry: LayoutGeometry::Rows,
            cards,
            area,
            gap: (0, 0),
        }
    }

    /// The cells of partitions between rows and columns. `side` is the side of each card.
    pub(super) fn partitions_between_rows(&self, side: &[Option<usize>]) -> Vec<Position> {
        let mut cells = Vec::new();
        let (gap_x, gap_y) = self.gap;
        for (index, card) in self.cards.iter().enumerate() {
            let (_, column) = self.row_and_column(index);
            let right = (column + 1 < self.columns)
                .then_some(index + 1)
                .filter(|other| *other < self.cards.len());
            let top = card.y.saturating_sub(gap_y / 2);
            let bottom = card.bottom() + gap_y.div_ceil(2);
            if right.is_some_and(|other| side[other] != side[index]) {
                let x = card.right() + gap_x / 2;
                cells.extend((top..bottom).map(|y| Position::new(x, y)));
            }
            let below = index + self.columns;
            if below < self.cards.len() && side[below] != side[index] {
                let y = card.bottom() + gap_y / 2;
                let left = card.x.saturating_sub(gap_x / 2);
                cells.extend((left..=card.right() + gap_x / 2).map(|x| Position::new(x, y)));
            }
        }
        cells
    }
}

/// Equal cards, row by row.
pub(super) fn grid(
    count: usize,
    columns: usize,
    (x, y): (u16, u16),
    (width, height): (u16, u16),
    gap: (u16, u16),
) -> Vec<Rect> {
    let card = |index: usize| {
        let (row, column) = (cells(index / columns), cells(index % columns));
        Rect {
            x: x + column * (width + gap.0),
            y: y + row * (height + gap.1),
            width,
            height,
        }
    };
    (0..count).map(card).collect()
}

/// A little wider than high: 3 and 4 cards stand in two columns, 5 and 6 in three.
fn usual_columns(count: usize) -> usize {
    (1..=count)
        .find(|columns| columns * columns >= count)
        .unwrap_or(1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::tests::every;

    #[test]
    fn cards_shrink_as_replicas_come_and_never_overlap_or_leave_the_area() {
        for width in (1..200).step_by(7) {
            for height in (1..60).step_by(every(5)) {
                let area = Rect {
                    x: 3,
                    y: 2,
                    width,
                    height,
                };
                let mut last = 0;
                for count in [1, 2, 3, 5, 6, 9, 16, 64, 300, 1000] {
                    let placed = CardLayout::new(count, area);
                    assert!(
                        placed.size as u8 >= last,
                        "{count} replicas at {width}x{height}"
                    );
                    last = placed.size as u8;
                    assert!(!placed.cards.is_empty() && placed.cards.len() <= count);
                    for card in &placed.cards {
                        assert!(
                            area.contains((*card).as_position()) && area.union(*card) == area,
                            "{card}"
                        );
                    }
                    for pair in placed.cards.windows(2) {
                        assert!(pair[0].intersection(pair[1]).is_empty());
                    }
                }
            }
        }
    }

    #[test]
    fn the_projector_shows_three_cards_in_two_columns_and_sixty_four_tiles() {
        let area = Rect {
            x: 0,
            y: 0,
            width: 80,
            height: 13,
        };
        assert_eq!(
            (
                CardLayout::new(3, area).size,
                CardLayout::new(3, area).columns
            ),
            (CardSize::Medium, 2)
        );
        assert_eq!(CardLayout::new(6, area).columns, 3);
        assert_eq!(CardLayout::new(64, area).cards.len(), 64);
    }
}
