//! Zones: a box for each zone with its replicas in it, and streets between the boxes for the messages between zones.
//!
//! ```text
//! ╭ eu ─ 3 replicas ─────╮    ▒    ╭ us ─ 3 replicas ─────╮
//! │ ╭ 1 ams ─ w2 ╮       │    ▒    │ ╭ 4 nyc ─ w1 ╮       │
//! │ ╰ ▮ fresh ───╯  ▾    │ ▲w2✕▒   │ ╰ ▯ STALE -1 ╯       │
//! │ ╭ 2 ber ─ w1 ╮  ▲w2  │    ▒    │ ╭ 5 sfo ─ w1 ╮       │
//! ```

use std::{collections::BTreeMap, ops::Range};

use crate::{
    base::ZoneId,
    terminal::paint::{Position, Rect, inside},
};

use super::card_layout::{
    CardDimensions, CardLayout, CardSize, LayoutGeometry, PathQuery, ZoneBox, box_of, detour, grid,
    walk,
};

/// Each with its lane: the free columns at the right of a box for messages between cards above each other.
const DIMENSIONS: [(CardDimensions, u16); 8] = [
    (CardDimensions::new(CardSize::Small, (22, 3), (5, 1)), 6),
    (CardDimensions::new(CardSize::Small, (20, 3), (4, 0)), 5),
    (CardDimensions::new(CardSize::Small, (16, 3), (4, 1)), 4),
    (CardDimensions::new(CardSize::Small, (16, 3), (3, 0)), 3),
    (CardDimensions::new(CardSize::Tile, (20, 1), (4, 1)), 4),
    (CardDimensions::new(CardSize::Tile, (18, 1), (2, 0)), 2),
    (CardDimensions::new(CardSize::Tile, (12, 1), (1, 0)), 1),
    (CardDimensions::new(CardSize::Tile, (8, 1), (1, 0)), 0),
];

/// Free columns and rows between two boxes, tried in this order.
const BOX_GAPS: [(u16, u16); 2] = [(12, 3), (6, 2)];

/// A box is at most this much larger than its cards need.
const MAX_SPARE: (u16, u16) = (12, 2);
/// The widest streets.
const MAX_BOX_GAP: (u16, u16) = (60, 12);

/// A zone with the indexes of its replicas.
type ZoneMembers = (Option<ZoneId>, Vec<usize>);

/// A box for each zone; `None` if the replicas do not fit into boxes.
pub(super) fn layout(zones: &[Option<ZoneId>], area: Rect) -> Option<CardLayout> {
    // Replicas without a zone come last.
    let mut groups: BTreeMap<(bool, Option<ZoneId>), Vec<usize>> = BTreeMap::new();
    for (index, zone) in zones.iter().enumerate() {
        groups
            .entry((zone.is_none(), *zone))
            .or_default()
            .push(index);
    }
    let groups: Vec<ZoneMembers> = groups
        .into_iter()
        .map(|((_, zone), members)| (zone, members))
        .collect();
    // Many boxes in a row come first, because terminals are wide.
    let columns = || (1..=groups.len()).rev();
    let ways = DIMENSIONS
        .iter()
        .flat_map(|cards| BOX_GAPS.iter().map(move |gap| (cards, *gap)));
    ways.flat_map(|(cards, gap)| columns().map(move |columns| (cards, gap, columns)))
        .find_map(|way| fit(&groups, zones.len(), area, way))
}

fn fit(
    groups: &[ZoneMembers],
    count: usize,
    area: Rect,
    ((dimensions, lane), street, columns): (&(CardDimensions, u16), (u16, u16), usize),
) -> Option<CardLayout> {
    let &CardDimensions { size, card, gap } = dimensions;
    let rows = groups.len().div_ceil(columns);
    let (c, r) = (u16::try_from(columns).ok()?, u16::try_from(rows).ok()?);
    // Room for messages around a box in the middle of the only row or column.
    let margin = (
        u16::from(columns > 2),
        u16::from(rows > 2 && columns == 1) * 4,
    );
    let room = (
        area.width.checked_sub(margin.1)?,
        area.height.checked_sub(margin.0)?,
    );
    let width = room.0.checked_sub(street.0 * (c - 1))? / c;
    let height = room.1.checked_sub(street.1 * (r - 1))? / r;
    let free = (width.checked_sub(2)?, height.checked_sub(2)?);
    let largest = groups.iter().map(|(_, members)| members.len()).max()?;
    let (card_columns, used) = (1..=largest).find_map(|beside| {
        let (b, down) = (
            u16::try_from(beside).ok()?,
            u16::try_from(largest.div_ceil(beside)).ok()?,
        );
        let lane = if largest > beside { *lane } else { 0 };
        let across = b.checked_mul(card.0 + gap.0)?.checked_add(lane)? - gap.0;
        let deep = down.checked_mul(card.1 + gap.1)? - gap.1;
        (across <= free.0 && deep <= free.1).then_some((beside, (across, deep)))
    })?;
    // The streets get the room that the boxes do not need.
    let (width, height) = (
        width.min(used.0 + MAX_SPARE.0 + 2),
        height.min(used.1 + MAX_SPARE.1 + 2),
    );
    let widened = |room: u16, used: u16, parts: u16| {
        (room - used * parts).checked_div(parts - 1).unwrap_or(0)
    };
    let street = (
        widened(room.0, width, c).min(MAX_BOX_GAP.0),
        widened(room.1, height, r).min(MAX_BOX_GAP.1),
    );
    let spare = (
        room.0 - width * c - street.0 * (c - 1),
        room.1 - height * r - street.1 * (r - 1),
    );
    let corner = (area.x + spare.0 / 2, area.y + spare.1 / 2);
    let frames = grid(groups.len(), columns, corner, (width, height), street);
    let mut cards = vec![Rect::ZERO; count];
    let mut boxes = Vec::with_capacity(groups.len());
    for (index, ((zone, members), area)) in groups.iter().zip(frames).enumerate() {
        let inner = inside(area);
        let places = grid(members.len(), card_columns, (inner.x, inner.y), card, gap);
        members
            .iter()
            .zip(places)
            .for_each(|(member, place)| cards[*member] = place);
        let (zone, members, grid_position) =
            (*zone, members.clone(), (index / columns, index % columns));
        boxes.push(ZoneBox {
            zone,
            area,
            members,
            columns: card_columns,
            grid_position,
        });
    }
    Some(CardLayout {
        size,
        columns: 1,
        geometry: LayoutGeometry::Zones(boxes),
        cards,
        area,
        gap: street,
    })
}

/// Within a zone between its cards, else through the streets between the boxes.
pub(super) fn route(
    layout: &CardLayout,
    boxes: &[ZoneBox],
    (from, to): (usize, usize),
) -> Vec<Position> {
    let (Some(home), Some(away)) = (box_of(boxes, from), box_of(boxes, to)) else {
        return Vec::new();
    };
    let (a, b) = (layout.cards[from], layout.cards[to]);
    // The two directions of a link use different columns.
    let shift = u16::from(from > to);
    let corners = if home.grid_position == away.grid_position {
        let columns_apart = home
            .column_of(from)
            .zip(home.column_of(to))
            .map(|(a, b)| a.abs_diff(b));
        match columns_apart {
            Some(0) => lane_corners(home, a, b, shift),
            Some(1) => across_corners((a, a), (b, b)),
            _ => None,
        }
    } else {
        outer_corners((home, a), (away, b), shift)
    };
    let cells = corners.map(|corners| walk(&corners)).unwrap_or_default();
    if !cells.is_empty()
        && cells
            .iter()
            .all(|cell| layout.area.contains(*cell) && layout.is_free(*cell))
    {
        return cells;
    }
    PathQuery::between(layout, from, to)
        .and_then(|query| detour(&query, &[]))
        .unwrap_or_default()
}

/// The corners of a path, in order.
type Corners = Vec<(u16, u16)>;

/// Down the lane beside the cards of one column.
fn lane_corners(home: &ZoneBox, a: Rect, b: Rect, shift: u16) -> Option<Corners> {
    let (leave, enter) = (a.y + a.height / 2, b.y + b.height / 2);
    // Longer ways lie further out, so messages to different replicas do not cover each other.
    let beyond = a.y.abs_diff(b.y).saturating_sub(a.height) / a.height.max(1);
    let lane =
        (a.right() + 1 + 2 * shift + 5 * beyond).min(inside(home.area).right().checked_sub(1)?);
    Some(vec![
        (a.right(), leave),
        (lane, leave),
        (lane, enter),
        (b.right(), enter),
    ])
}

/// The first, the middle and the last cell of the street between two ranges of columns, or of rows.
fn crossing(from: Range<u16>, to: Range<u16>) -> Option<[u16; 3]> {
    let is_forward = from.start < to.start;
    let start = if is_forward {
        from.end
    } else {
        from.start.checked_sub(1)?
    };
    let end = if is_forward {
        to.start.checked_sub(1)?
    } else {
        to.end
    };
    Some([start, u16::midpoint(start, end), end])
}

/// Across the street between two areas, from the middle row of card `a` in one to that of card `b` in the other.
fn across_corners((from, a): (Rect, Rect), (to, b): (Rect, Rect)) -> Option<Corners> {
    let (leave, enter) = (a.y + a.height / 2, b.y + b.height / 2);
    let [start, lane, end] = crossing(from.x..from.right(), to.x..to.right())?;
    Some(vec![
        (start, leave),
        (lane, leave),
        (lane, enter),
        (end, enter),
    ])
}

/// Straight over the street between neighbouring boxes.
fn outer_corners(
    (home, a): (&ZoneBox, Rect),
    (away, b): (&ZoneBox, Rect),
    shift: u16,
) -> Option<Corners> {
    let (from, to) = (home.grid_position, away.grid_position);
    match (from.0.abs_diff(to.0), from.1.abs_diff(to.1)) {
        (0, 1) => across_corners((home.area, a), (away.area, b)),
        (1, 0) => {
            let column = |card: Rect| card.x + card.width / 2 + shift;
            let [start, lane, end] = crossing(
                home.area.y..home.area.bottom(),
                away.area.y..away.area.bottom(),
            )?;
            Some(vec![
                (column(a), start),
                (column(a), lane),
                (column(b), lane),
                (column(b), end),
            ])
        }
        _ => None,
    }
}

/// In the middle of the street between two boxes that share no side. Otherwise between single cards, where there is room.
pub(super) fn partitions(
    layout: &CardLayout,
    boxes: &[ZoneBox],
    side: &[Option<usize>],
) -> Vec<Position> {
    let is_on = |zone: &ZoneBox, wanted| zone.members.iter().any(|node| side[*node] == wanted);
    let mut cells = Vec::new();
    let (street_x, street_y) = layout.gap;
    let last_row = boxes
        .iter()
        .map(|zone| zone.grid_position.0)
        .max()
        .unwrap_or(0);
    for zone in boxes {
        let (area, (row, column)) = (zone.area, zone.grid_position);
        for other in boxes {
            if zone.members.iter().any(|node| is_on(other, side[*node])) {
                // Some replicas of the two boxes can reach each other.
                cells.extend(partitions_beside(layout, zone, other, side));
            } else if other.grid_position == (row, column + 1) {
                let x = area.right() + street_x / 2;
                let top = if row == 0 {
                    layout.area.y
                } else {
                    area.y - street_y / 2
                };
                let bottom = if row == last_row {
                    layout.area.bottom()
                } else {
                    area.bottom() + street_y.div_ceil(2)
                };
                cells.extend((top..bottom).map(|y| Position::new(x, y)));
            } else if other.grid_position == (row + 1, column) {
                let y = area.bottom() + street_y / 2;
                let left = if column == 0 {
                    layout.area.x
                } else {
                    area.x - street_x / 2
                };
                let right = (area.right() + street_x.div_ceil(2)).min(layout.area.right());
                cells.extend((left..right).map(|x| Position::new(x, y)));
            }
        }
        cells.extend(partitions_within(layout, zone, side));
    }
    cells.retain(|cell| layout.area.contains(*cell) && layout.is_free(*cell));
    cells
}

/// In the street between neighbouring boxes, in front of each replica that reaches no replica of the other box.
fn partitions_beside(
    layout: &CardLayout,
    zone: &ZoneBox,
    other: &ZoneBox,
    side: &[Option<usize>],
) -> Vec<Position> {
    let apart = |from: &ZoneBox, to: &ZoneBox| -> Vec<Rect> {
        let alone = |node: &&usize| to.members.iter().all(|there| side[*there] != side[**node]);
        from.members
            .iter()
            .filter(alone)
            .map(|node| layout.cards[*node])
            .collect()
    };
    let (row, column) = zone.grid_position;
    let mut cells = Vec::new();
    for card in apart(zone, other).into_iter().chain(apart(other, zone)) {
        if other.grid_position == (row, column + 1) {
            let x = zone.area.right() + layout.gap.0 / 2;
            cells.extend((card.y..card.bottom()).map(|y| Position::new(x, y)));
        } else if other.grid_position == (row + 1, column) {
            let y = zone.area.bottom() + layout.gap.1 / 2;
            cells.extend((card.x..card.right()).map(|x| Position::new(x, y)));
        }
    }
    cells
}

/// Between the cards of one box.
fn partitions_within(layout: &CardLayout, zone: &ZoneBox, side: &[Option<usize>]) -> Vec<Position> {
    let inner = inside(zone.area);
    let mut cells = Vec::new();
    for (at, node) in zone.members.iter().enumerate() {
        let card = layout.cards[*node];
        let differs =
            |other: Option<&usize>| other.is_some_and(|other| side[*other] != side[*node]);
        let next = zone
            .members
            .get(at + 1)
            .filter(|_| (at + 1) % zone.columns != 0);
        if differs(next) {
            let x = card.right() + 1;
            cells.extend((card.y..=card.bottom()).map(|y| Position::new(x, y)));
        }
        let below = zone.members.get(at + zone.columns);
        if differs(below) && below.is_some_and(|other| layout.cards[*other].y > card.bottom()) {
            let right = if zone.columns == 1 {
                inner.right()
            } else {
                card.right() + 2
            };
            cells.extend((card.x..right).map(|x| Position::new(x, card.bottom())));
        }
    }
    cells.retain(|cell| inner.contains(*cell));
    cells
}

#[cfg(test)]
mod tests {
    use super::*;

    fn zoned(zones: &str) -> Vec<Option<ZoneId>> {
        let zone = |letter: char| (letter != '-').then(|| ZoneId(letter as u16 - 'a' as u16));
        zones.chars().map(zone).collect()
    }

    #[test]
    fn every_replica_stands_in_the_box_of_its_zone() {
        for (width, height) in [(80, 12), (80, 15), (78, 20), (130, 33)] {
            let area = Rect {
                x: 2,
                y: 3,
                width,
                height,
            };
            for names in [
                "ab",
                "aabb",
                "aaabbb",
                "abab-",
                "aaaabbbb",
                "abcabcabc",
                "abcdef",
                "aaaaaaaab",
            ] {
                let zones = zoned(names);
                let placed = layout(&zones, area).expect("room");
                let LayoutGeometry::Zones(boxes) = &placed.geometry else {
                    panic!("boxes")
                };
                for (index, card) in placed.cards.iter().enumerate() {
                    let home = box_of(boxes, index).expect("a box");
                    assert_eq!(home.zone, zones[index], "{names}");
                    let inner = inside(home.area);
                    assert!(inner.union(*card) == inner, "{names} at {width}x{height}");
                    assert!(
                        placed.cards[index + 1..]
                            .iter()
                            .all(|other| !other.intersects(*card)),
                        "{names}"
                    );
                }
                for (index, zone) in boxes.iter().enumerate() {
                    assert!(area.union(zone.area) == area, "{names} at {width}x{height}");
                    assert!(
                        boxes[index + 1..]
                            .iter()
                            .all(|other| !other.area.intersects(zone.area))
                    );
                }
            }
        }
    }

    #[test]
    fn traffic_between_zones_goes_between_their_boxes_and_no_way_lies_under_a_card() {
        for (names, width, height) in [
            ("aabb", 80, 12),
            ("aaabbb", 80, 15),
            ("abcabcabc", 130, 33),
            ("abcd", 80, 20),
            ("aaabbb", 130, 30),
        ] {
            let zones = zoned(names);
            let placed = layout(
                &zones,
                Rect {
                    x: 1,
                    y: 1,
                    width,
                    height,
                },
            )
            .expect("room");
            let LayoutGeometry::Zones(boxes) = &placed.geometry else {
                panic!("boxes")
            };
            let pairs =
                (0..zones.len()).flat_map(|from| (0..zones.len()).map(move |to| (from, to)));
            for (from, to) in pairs.filter(|(from, to)| from != to) {
                let path = super::super::motion::route(&placed, from, to);
                assert!(
                    !path.is_empty(),
                    "{from}→{to} of {names} at {width}x{height}"
                );
                assert!(path.iter().all(|cell| placed.is_free(*cell)));
                if zones[from] != zones[to] {
                    assert!(
                        path.iter()
                            .all(|cell| boxes.iter().all(|zone| !zone.area.contains(*cell)))
                    );
                }
            }
        }
    }

    #[test]
    fn a_partition_between_zones_stops_what_goes_from_one_to_the_other() {
        for (width, height) in [(80, 12), (80, 15), (130, 30)] {
            let zones = zoned("aaabbb");
            let placed = layout(
                &zones,
                Rect {
                    x: 1,
                    y: 1,
                    width,
                    height,
                },
            )
            .expect("room");
            let LayoutGeometry::Zones(boxes) = &placed.geometry else {
                panic!("boxes")
            };
            let side: Vec<Option<usize>> = (0..6).map(|index| Some(index / 3)).collect();
            let partitions = partitions(&placed, boxes, &side);
            for (from, to) in (0..3).flat_map(|from| (3..6).map(move |to| (from, to))) {
                let path = super::super::motion::route(&placed, from, to);
                assert!(
                    path.iter().any(|cell| partitions.contains(cell)),
                    "{from}→{to} at {width}x{height}"
                );
                let query = PathQuery::between(&placed, from, to).expect("both stand");
                assert!(
                    detour(&query, &partitions).is_none(),
                    "{from}→{to} at {width}x{height}: a hole"
                );
            }
        }
    }
}
