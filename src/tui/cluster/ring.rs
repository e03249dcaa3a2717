//! The ring: replicas clockwise in ring order, messages through the centre, partitions along rays from the centre.
//!
//! ```text
//!             ╭ 1 ams ─ w2 ╮
//!   ╭ 5 sfo ─ w1╮  ▲w2▸ · ╭ 2 ber ─ w1 ╮
//!   ╰ ▯ STALE -1╯   ·     ╰ ▯ STALE -1 ╯
//! ▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒▒
//!      ╭ 4 nyc ─ w1 ╮   ╭ 3 par ─ w1 ╮
//! ```
//!
//! Node order is ring order, for one ring or for one ring in each zone.

use std::collections::BTreeSet;
use std::f64::consts::{FRAC_PI_2, TAU};

use crate::terminal::paint::{Position, Rect};

use super::card_layout::{
    CardDimensions, CardLayout, CardSize, Ellipse, LayoutGeometry, PathQuery, detour,
};

const DIMENSIONS: [CardDimensions; 8] = [
    CardDimensions::new(CardSize::Small, (22, 3), (4, 1)),
    CardDimensions::new(CardSize::Small, (19, 3), (3, 1)),
    CardDimensions::new(CardSize::Small, (16, 3), (2, 1)),
    CardDimensions::new(CardSize::Small, (16, 3), (2, 0)),
    CardDimensions::new(CardSize::Tile, (18, 1), (2, 0)),
    CardDimensions::new(CardSize::Tile, (14, 1), (1, 0)),
    CardDimensions::new(CardSize::Tile, (11, 1), (1, 0)),
    CardDimensions::new(CardSize::Tile, (8, 1), (1, 0)),
];

/// Where the replicas of a side are not neighbours, partitions leave this part of the radius open.
const OPEN_CENTRE: f64 = 0.45;

/// An ellipse is measured as a polygon with this number of corners.
const CORNERS: u32 = 1_440;

/// Cards around an ellipse; `None` if even the smallest would touch.
pub(super) fn layout(count: usize, area: Rect) -> Option<CardLayout> {
    DIMENSIONS
        .iter()
        .find_map(|dimensions| fit(count, area, dimensions))
}

fn fit(count: usize, area: Rect, dimensions: &CardDimensions) -> Option<CardLayout> {
    let &CardDimensions {
        size,
        card: (width, height),
        gap,
    } = dimensions;
    let free = (
        area.width.checked_sub(width)?,
        area.height.checked_sub(height)?,
    );
    let middle = |start: u16, length: u16| f64::from(start) + f64::from(length) / 2.0;
    let centre = (middle(area.x, area.width), middle(area.y, area.height));
    let ellipse = Ellipse {
        centre,
        radii: (f64::from(free.0) / 2.0, f64::from(free.1) / 2.0),
    };
    let card = |(x, y): (f64, f64)| {
        let left = to_cell(x - f64::from(width) / 2.0).clamp(area.x, area.x + free.0);
        let top = to_cell(y - f64::from(height) / 2.0).clamp(area.y, area.y + free.1);
        Rect {
            x: left,
            y: top,
            width,
            height,
        }
    };
    let cards: Vec<Rect> = ellipse
        .spread(count, dimensions)
        .into_iter()
        .map(card)
        .collect();
    // With the gap to its right and below it.
    let roomy = |card: &Rect| Rect {
        width: width + gap.0,
        height: height + gap.1,
        ..*card
    };
    let touches = |(index, card): (usize, &Rect)| {
        cards[index + 1..]
            .iter()
            .any(|other| roomy(card).intersects(roomy(other)))
    };
    let fits = cards.len() == count && !cards.iter().enumerate().any(touches);
    fits.then_some(CardLayout {
        size,
        columns: 1,
        geometry: LayoutGeometry::Ring(ellipse),
        cards,
        area,
        gap,
    })
}

impl Ellipse {
    /// The corners of its polygon, clockwise from the top.
    fn corners(self) -> impl Iterator<Item = (f64, f64)> {
        (0..CORNERS).map(move |step| {
            let (sin, cos) = libm::sincos(TAU * f64::from(step) / f64::from(CORNERS) - FRAC_PI_2);
            (
                self.centre.0 + self.radii.0 * cos,
                self.centre.1 + self.radii.1 * sin,
            )
        })
    }

    /// All its cells, clockwise from the top.
    pub(super) fn line(self) -> Vec<Position> {
        let mut cells: Vec<_> = self
            .corners()
            .map(|(x, y)| Position::new(to_cell(x), to_cell(y)))
            .collect();
        cells.dedup();
        cells
    }

    /// Evenly spread points, clockwise from the top, as far apart as possible. Distance is measured in cards: one card's width
    /// across is as far as one card's height down. Returns fewer points if cards would touch.
    fn spread(
        self,
        count: usize,
        CardDimensions { card, gap, .. }: &CardDimensions,
    ) -> Vec<(f64, f64)> {
        let unit = (f64::from(card.0 + gap.0), f64::from(card.1 + gap.1));
        let corners: Vec<(f64, f64)> = self.corners().collect();
        let far = |a: (f64, f64), b: (f64, f64), apart: f64| {
            (b.0 - a.0).abs() >= apart * unit.0 || (b.1 - a.1).abs() >= apart * unit.1
        };
        let placed = |apart: f64| {
            let mut points = vec![corners[0]];
            for corner in &corners {
                let last = points[points.len() - 1];
                if points.len() < count
                    && far(last, *corner, apart)
                    && far(*corner, corners[0], apart)
                {
                    points.push(*corner);
                }
            }
            points
        };
        let (mut tight, mut loose) = (1.0, 64.0);
        for _ in 0..24 {
            let apart = f64::midpoint(tight, loose);
            if placed(apart).len() >= count {
                tight = apart;
            } else {
                loose = apart;
            }
        }
        placed(tight)
    }
}

fn centre(card: Rect) -> (f64, f64) {
    let middle =
        |start: u16, length: u16| f64::from(start) + f64::from(length.saturating_sub(1)) / 2.0;
    (middle(card.x, card.width), middle(card.y, card.height))
}

/// The nearest cell. Negative coordinates become 0.
#[expect(
    clippy::cast_possible_truncation,
    clippy::cast_sign_loss,
    reason = "clamped to the range of cells"
)]
fn to_cell(at: f64) -> u16 {
    at.round().clamp(0.0, f64::from(u16::MAX)) as u16
}

/// A Bézier curve from card to card that bends towards the centre, away from the cards between them. The two directions of a
/// link bend differently. If the curve would run under a card, the path goes around the cards instead.
pub(super) fn route(
    layout: &CardLayout,
    ellipse: Ellipse,
    (from, to): (usize, usize),
) -> Vec<Position> {
    let (a, b) = (layout.cards[from], layout.cards[to]);
    let (start, end) = (centre(a), centre(b));
    let bend = |start: f64, end: f64, centre: f64| f64::midpoint(f64::midpoint(start, end), centre);
    // A vector at a right angle to the path; it turns with the message's direction. A column is half as wide as a row is high.
    let across = ((end.1 - start.1) * 2.0, (start.0 - end.0) / 2.0);
    let length = libm::hypot(across.0, across.1).max(1.0);
    let control = (
        bend(start.0, end.0, ellipse.centre.0) + across.0 / length * 3.0,
        bend(start.1, end.1, ellipse.centre.1) + across.1 / length * 1.5,
    );
    let leg = |from: (f64, f64), to: (f64, f64)| (to.0 - from.0).abs().max((to.1 - from.1).abs());
    let steps = u32::from(to_cell(leg(start, control) + leg(control, end))) * 2 + 1;
    let mut cells: Vec<Position> = Vec::new();
    for step in 0..=steps {
        let t = f64::from(step) / f64::from(steps);
        let curve = |start: f64, control: f64, end: f64| {
            to_cell((1.0 - t) * (1.0 - t) * start + 2.0 * (1.0 - t) * t * control + t * t * end)
        };
        let here = Position::new(
            curve(start.0, control.0, end.0),
            curve(start.1, control.1, end.1),
        );
        if a.contains(here) {
            cells.clear();
        } else if b.contains(here) {
            break;
        } else if cells.last() != Some(&here) {
            cells.push(here);
        }
    }
    if !cells.is_empty()
        && cells
            .iter()
            .all(|cell| layout.is_free(*cell) && layout.area.contains(*cell))
    {
        return cells;
    }
    PathQuery::between(layout, from, to)
        .and_then(|query| detour(&query, &[]))
        .unwrap_or(cells)
}

/// Partitions run through each gap between neighbours of different sides. Two gaps are joined straight across; more meet in the
/// centre. The centre stays open for messages between replicas of one side that are not neighbours.
pub(super) fn partitions(
    layout: &CardLayout,
    ellipse: Ellipse,
    side: &[Option<usize>],
) -> Vec<Position> {
    let count = layout.cards.len();
    let gaps: Vec<(f64, f64)> = (0..count)
        .filter(|index| count > 1 && side[*index] != side[(index + 1) % count])
        .map(|index| {
            let (a, b) = (
                centre(layout.cards[index]),
                centre(layout.cards[(index + 1) % count]),
            );
            if count == 2 {
                // Both gaps lie between the same two cards: the partition runs across.
                let sign = if index == 0 { 1.0 } else { -1.0 };
                return (
                    ellipse.centre.0 + sign * ellipse.radii.0.max(1.0),
                    ellipse.centre.1,
                );
            }
            (f64::midpoint(a.0, b.0), f64::midpoint(a.1, b.1))
        })
        .collect();
    let sides: BTreeSet<Option<usize>> = side.iter().copied().collect();
    let open = if gaps.len() == sides.len() {
        0.0
    } else {
        OPEN_CENTRE
    };
    let clear = |from, to| {
        line(from, to)
            .into_iter()
            .flatten()
            .all(|cell| layout.is_free(cell))
    };
    let inner = match gaps.as_slice() {
        // Straight across, unless a card is in the way.
        [a, b] if clear(*a, *b) => (f64::midpoint(a.0, b.0), f64::midpoint(a.1, b.1)),
        _ => ellipse.centre,
    };
    let mut cells = Vec::new();
    for gap in gaps {
        let from = (
            inner.0 + (gap.0 - inner.0) * open,
            inner.1 + (gap.1 - inner.1) * open,
        );
        let away = (gap.0 - ellipse.centre.0, gap.1 - ellipse.centre.1);
        // Beyond the edge of the picture, between the two cards.
        let out = (gap.0 + away.0 * 4.0, gap.1 + away.1 * 4.0);
        for here in line(from, gap).into_iter().chain(line(gap, out)) {
            let here = here.filter(|here| layout.area.contains(*here) && layout.is_free(*here));
            cells.extend(here.filter(|here| !cells.contains(here)));
        }
    }
    cells
}

/// The cells of a straight line; `None` for those left of the picture or above it.
fn line(from: (f64, f64), to: (f64, f64)) -> Vec<Option<Position>> {
    let (across, down) = (to.0 - from.0, to.1 - from.1);
    let steps = u32::from(to_cell(across.abs().max(down.abs()))) * 2 + 1;
    let at = |step: u32| {
        let t = f64::from(step) / f64::from(steps);
        let (x, y) = (from.0 + across * t, from.1 + down * t);
        (x > -0.5 && y > -0.5).then(|| Position::new(to_cell(x), to_cell(y)))
    };
    (0..=steps).map(at).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::tests::every;

    #[test]
    fn cards_keep_apart_and_inside_and_go_clockwise() {
        for (width, height) in [(80, 12), (80, 15), (78, 20), (130, 33), (300, 90)] {
            let area = Rect {
                x: 2,
                y: 3,
                width,
                height,
            };
            for count in (1..130).step_by(every(6)) {
                let Some(placed) = layout(count, area) else {
                    continue;
                };
                assert_eq!(placed.cards.len(), count, "{width}x{height}");
                for (index, card) in placed.cards.iter().enumerate() {
                    assert!(
                        area.union(*card) == area,
                        "{card} of {count} at {width}x{height}"
                    );
                    assert!(
                        placed.cards[index + 1..]
                            .iter()
                            .all(|other| !other.intersects(*card))
                    );
                }
                let first = placed.cards[0];
                assert!(
                    placed.cards.iter().all(|card| card.y >= first.y),
                    "the first is on top"
                );
            }
            assert!(
                layout(6, area).is_some_and(|placed| placed.size == CardSize::Small),
                "{width}x{height}"
            );
        }
    }

    #[test]
    fn messages_go_from_card_to_card_and_underneath_none() {
        for (count, width, height) in [
            (2, 80, 12),
            (3, 80, 12),
            (6, 80, 13),
            (9, 130, 30),
            (40, 130, 33),
        ] {
            let placed = layout(
                count,
                Rect {
                    x: 1,
                    y: 1,
                    width,
                    height,
                },
            )
            .expect("room");
            for (from, to) in (0..count).flat_map(|from| (0..count).map(move |to| (from, to))) {
                if from == to {
                    continue;
                }
                let path = super::super::motion::route(&placed, from, to);
                assert!(!path.is_empty(), "{from}→{to} of {count}");
                assert!(
                    path.iter().all(|cell| placed.is_free(*cell)),
                    "{from}→{to} of {count}"
                );
                for pair in path.windows(2) {
                    assert!(
                        pair[0].x.abs_diff(pair[1].x) <= 1 && pair[0].y.abs_diff(pair[1].y) <= 1
                    );
                }
            }
        }
    }

    #[test]
    fn a_partition_lies_across_every_way_between_two_sides_and_leaves_a_way_within_each() {
        for (count, width, height) in [(3, 80, 12), (5, 80, 13), (6, 78, 20), (9, 130, 30)] {
            let placed = layout(
                count,
                Rect {
                    x: 1,
                    y: 1,
                    width,
                    height,
                },
            )
            .expect("room");
            let LayoutGeometry::Ring(ellipse) = placed.geometry else {
                panic!("a ring")
            };
            let sides = (0..count).flat_map(|first| (1..count).map(move |length| (first, length)));
            for (first, length) in sides.step_by(every(7)) {
                let side: Vec<Option<usize>> = (0..count)
                    .map(|index| Some(usize::from((index + count - first) % count < length)))
                    .collect();
                let partitions = partitions(&placed, ellipse, &side);
                let pairs = (0..count).flat_map(|from| (0..count).map(move |to| (from, to)));
                for (from, to) in pairs.filter(|(from, to)| from != to) {
                    let query = PathQuery::between(&placed, from, to).expect("both stand");
                    let around = detour(&query, &partitions).is_some();
                    let apart = side[from] != side[to];
                    assert!(
                        !apart || !around,
                        "{from}→{to} of {count} with {first}+{length}: a hole in the partition"
                    );
                    assert!(
                        apart || around,
                        "{from}→{to} of {count} with {first}+{length}: no path"
                    );
                }
            }
        }
    }
}
