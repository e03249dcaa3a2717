//! Network partitions and messages in the streets between the cards, and the routes of messages in rows: straight across to a
//! neighbour, else out into the street, along it, and in again. No route runs under a card.

use std::cmp::Ordering;

use crate::{
    base::NodeId,
    data::KeyState,
    lab::{DroppedMessage, Snapshot},
    net::PartitionShape,
    protocol::MessageKind,
    sim::{DropReason, MessageView},
    terminal::paint::{ColourRole, Line, Painter, Position, Rect, Span, Style, cells},
};

use super::{
    card_layout::{CardLayout, LayoutGeometry, PathQuery, detour, walk},
    ring, zones,
};

/// Draws partitions and messages.
pub(super) fn draw(paint: &mut Painter<'_>, layout: &CardLayout, snapshot: &Snapshot) {
    let partitions = partition_cells(layout, snapshot);
    for cell in &partitions {
        paint.mark_cell(*cell, ColourRole::Partition);
    }
    draw_broken_links(paint, layout, snapshot);
    let labels = vec![false; paint.buffer.content.len()];
    Streets {
        layout,
        snapshot,
        partitions,
        labels,
    }
    .draw_messages(paint);
}

/// The cells of partitions between cards on different sides.
fn partition_cells(layout: &CardLayout, snapshot: &Snapshot) -> Vec<Position> {
    let sides = &snapshot.view.sides;
    if sides.len() <= 1 {
        return Vec::new();
    }
    let side = |index: usize| {
        sides
            .iter()
            .position(|side| side.contains(&NodeId::at(index)))
    };
    let side: Vec<Option<usize>> = (0..snapshot.view.replicas.len()).map(side).collect();
    match &layout.geometry {
        LayoutGeometry::Rows => layout.partitions_between_rows(&side),
        LayoutGeometry::Ring(ellipse) => ring::partitions(layout, *ellipse, &side),
        LayoutGeometry::Zones(boxes) => zones::partitions(layout, boxes, &side),
    }
}

/// A partitioned link is drawn as a path with a partition in the middle.
fn draw_broken_links(paint: &mut Painter<'_>, layout: &CardLayout, snapshot: &Snapshot) {
    for partition in &snapshot.view.partitions {
        let ends = match &partition.shape {
            PartitionShape::Link(a, b) => vec![(*a, *b), (*b, *a)],
            PartitionShape::OneWay { from, to } => vec![(*from, *to)],
            PartitionShape::Groups(_) | PartitionShape::Isolate(_) => Vec::new(),
        };
        for (from, to) in ends {
            let path = route(layout, from.index(), to.index());
            draw_trail(paint, &path);
            if let Some(middle) = path.get(path.len() / 2) {
                paint.mark_cell(*middle, ColourRole::Partition);
            }
        }
    }
}

fn draw_trail(paint: &mut Painter<'_>, path: &[Position]) {
    let style = paint.style(ColourRole::Dim);
    for cell in path {
        paint.cell(*cell, paint.glyphs.dot, style);
    }
}

/// The room between the cards.
struct Streets<'a> {
    layout: &'a CardLayout,
    snapshot: &'a Snapshot,
    partitions: Vec<Position>,
    /// For each cell of the buffer: whether a message's label covers it.
    labels: Vec<bool>,
}

impl Streets<'_> {
    /// Draws each message at its position, and a mark where one was just dropped.
    fn draw_messages(&mut self, paint: &mut Painter<'_>) {
        let messages = &self.snapshot.view.messages;
        for message in messages
            .iter()
            .filter(|message| message.kind == MessageKind::Write)
        {
            let path = self.path(paint, message);
            let length = if message.is_blocked() {
                self.blocked_length(&path)
            } else {
                path.len()
            };
            draw_trail(paint, &path[..length]);
        }
        for drop in &*self.snapshot.dropped_messages {
            let path = route(self.layout, drop.from.index(), drop.to.index());
            let length = if has_arrived(drop) {
                path.len()
            } else {
                self.blocked_length(&path)
            };
            if let Some(cell) = path.get(length.saturating_sub(1)) {
                paint.mark_cell(*cell, ColourRole::Lost);
            }
        }
        for message in by_priority(messages) {
            self.draw_message(paint, message);
        }
    }

    /// A message that no partition stops goes around them.
    fn path(&self, paint: &Painter<'_>, message: &MessageView) -> Vec<Position> {
        let (from, to) = (message.from.index(), message.to.index());
        let straight = route(self.layout, from, to);
        if message.is_blocked() || !straight.iter().any(|cell| self.partitions.contains(cell)) {
            return straight;
        }
        let query = PathQuery::between(self.layout, from, to);
        let query = query.map(|it| PathQuery {
            area: it.area.intersection(paint.buffer.area),
            ..it
        });
        query
            .and_then(|query| detour(&query, &self.partitions))
            .unwrap_or(straight)
    }

    /// The part of its path that a message covers before it is dropped: up to the partition, else half of it.
    fn blocked_length(&self, path: &[Position]) -> usize {
        let partition = path.iter().position(|cell| self.partitions.contains(cell));
        // 0: the partition fills the street along the path.
        partition
            .filter(|partition| *partition > 0)
            .unwrap_or(path.len() / 2)
            .max(1)
            .min(path.len())
    }

    fn draw_message(&mut self, paint: &mut Painter<'_>, message: &MessageView) {
        let path = self.path(paint, message);
        // A message that the link will lose covers half its path. Until then it looks like any other.
        let is_stopped = message.is_blocked() || message.is_lost();
        let length = if is_stopped {
            self.blocked_length(&path)
        } else {
            path.len()
        };
        let index = index_on_path(message, length, self.snapshot);
        let Some(at) = path.get(index) else { return };
        let (from, to) = (message.from.index(), message.to.index());
        let [.., up, down] = paint.glyphs.arrows;
        let arrow = if message.held_since().is_some() {
            paint.glyphs.mark(ColourRole::Halted)
        } else if self.layout.are_stacked(from, to) {
            // Such a message moves sideways for most of its path: the arrow shows where it goes.
            if from < to { down } else { up }
        } else if let Some(next) = path.get(index + 1) {
            arrow(paint, *at, *next)
        } else {
            arrow(paint, path[index.saturating_sub(1)], *at)
        };
        let (text, style) = label(paint, self.snapshot, message, arrow);
        self.draw_label(
            paint,
            &path[..length.max(index + 1)],
            index,
            &Span::styled(text, style),
        );
    }

    /// Draws a label as near to its position on the path as there is room. It covers no card, partition or other label. If no
    /// street is wide enough, only its first character is drawn.
    fn draw_label(
        &mut self,
        paint: &mut Painter<'_>,
        path: &[Position],
        index: usize,
        label: &Span<'_>,
    ) {
        let width = cells(label.width());
        // A partition may fill the street: then messages are drawn on it.
        let in_partition = self.partitions.contains(&path[index]);
        let is_clear = |cell: Position| {
            paint.buffer.area.contains(cell)
                && !self.labels[paint.buffer.index_of(cell.x, cell.y)]
                && self.layout.is_free(cell)
                && (in_partition || !self.partitions.contains(&cell))
        };
        let covered = |start: Position| {
            (start.x..start.x.saturating_add(width)).map(move |x| Position::new(x, start.y))
        };
        let starts = |at: Position| {
            let starts = [
                at.x.saturating_sub(width / 2),
                at.x,
                (at.x + 1).saturating_sub(width),
            ];
            starts.map(|x| Position::new(x, at.y))
        };
        let (behind, ahead) = path.split_at(index);
        let reach = usize::from(width) + 1;
        let near = || {
            ahead
                .iter()
                .take(reach)
                .chain(behind.iter().rev().take(reach))
                .copied()
        };
        if let Some(start) = near()
            .flat_map(starts)
            .find(|start| covered(*start).all(is_clear))
        {
            paint
                .buffer
                .set_line(start.x, start.y, &Line::from(label.clone()), width);
            covered(start)
                .for_each(|cell| self.labels[paint.buffer.index_of(cell.x, cell.y)] = true);
        } else if let Some(at) = near().find(|cell| is_clear(*cell)) {
            paint.cell(
                at,
                &label.content.chars().take(1).collect::<String>(),
                label.style,
            );
            self.labels[paint.buffer.index_of(at.x, at.y)] = true;
        }
    }
}

/// The cell that a message has reached on a path of `length` cells.
pub(crate) fn index_on_path(message: &MessageView, length: usize, snapshot: &Snapshot) -> usize {
    let flight = message.arrives.since(message.sent).0.max(1);
    let flown = message
        .held_since()
        .unwrap_or(snapshot.view.position.at)
        .since(message.sent)
        .0
        .min(flight);
    let index = u128::from(flown) * length.saturating_sub(1) as u128 / u128::from(flight);
    usize::try_from(index).unwrap_or(0)
}

/// Labels are drawn in this order, while there is room: clients' writes, requests and answers, gossip.
pub(crate) fn by_priority(messages: &[MessageView]) -> Vec<&MessageView> {
    let mut messages: Vec<&MessageView> = messages.iter().collect();
    messages.sort_by_key(|message| (message.kind.is_gossip(), message.carries.is_none()));
    messages
}

/// True if the message was dropped at its receiver, and not on its way.
pub(crate) fn has_arrived(message: &DroppedMessage) -> bool {
    matches!(
        message.reason,
        DropReason::Down | DropReason::InboxFull | DropReason::Expired
    )
}

fn arrow(paint: &Painter<'_>, from: Position, to: Position) -> &'static str {
    let [left, right, up, down] = paint.glyphs.arrows;
    match (to.x.cmp(&from.x), to.y < from.y) {
        (Ordering::Less, _) => left,
        (Ordering::Greater, _) => right,
        (Ordering::Equal, true) => up,
        (Ordering::Equal, false) => down,
    }
}

/// The shape of its value and its write, or the kind of message.
pub(crate) fn label(
    paint: &Painter<'_>,
    snapshot: &Snapshot,
    message: &MessageView,
    arrow: &str,
) -> (String, Style) {
    use MessageKind::{
        Compare, Digest, Heartbeat, Hint, HintAck, Read, ReadReply, Repair, RepairAck, Sync,
        SyncReply, Write, WriteAck,
    };
    let is_ack = matches!(message.kind, WriteAck | HintAck | RepairAck);
    let role = if is_ack {
        ColourRole::Ack
    } else {
        ColourRole::Message
    };
    let Some(write) = message.carries else {
        let word = match message.kind {
            _ if is_ack => "ack",
            Read => "?",
            ReadReply => "=",
            Digest | Compare => "#",
            Write | Hint | Repair | Sync | SyncReply | Heartbeat => "~",
            kind => kind.name(),
        };
        return (format!("{word}{arrow}"), paint.style(role));
    };
    let held = snapshot
        .view
        .replicas
        .iter()
        .flat_map(|replica| &replica.held);
    let version = held
        .flat_map(KeyState::versions)
        .find(|version| version.id == write);
    let value = version.map(|version| version.value.to_string());
    let style = value
        .as_ref()
        .map_or_else(|| paint.style(role), |value| paint.theme.value(value));
    let lead = match &value {
        _ if message.kind.is_gossip() => "~",
        Some(value) => paint.shape(value),
        None => "",
    };
    (format!("{lead}{write}{arrow}"), style)
}

/// Every cell between two cards, in order. Empty if there is no room.
pub(super) fn route(layout: &CardLayout, from: usize, to: usize) -> Vec<Position> {
    let (Some(a), Some(b)) = (layout.cards.get(from), layout.cards.get(to)) else {
        return Vec::new();
    };
    match &layout.geometry {
        LayoutGeometry::Rows => {}
        LayoutGeometry::Ring(ellipse) => return ring::route(layout, *ellipse, (from, to)),
        LayoutGeometry::Zones(boxes) => return zones::route(layout, boxes, (from, to)),
    }
    let ((row_a, column_a), (row_b, column_b)) =
        (layout.row_and_column(from), layout.row_and_column(to));
    // The two directions of a link use different cells.
    let shift = u16::from(from > to);
    let (above_a, above_b) = (a.y.saturating_sub(1), b.y.saturating_sub(1));
    let corners = if row_a == row_b && column_a.abs_diff(column_b) == 1 {
        let y = a.y + a.height / 2 - u16::from(a.height > 3) + shift;
        if a.x < b.x {
            vec![(a.right(), y), (b.x - 1, y)]
        } else {
            vec![(a.x.saturating_sub(1), y), (b.right(), y)]
        }
    } else if layout.are_stacked(from, to) {
        // Along the street: down in its left half, up in its right half.
        let middle = a.x + a.width / 2;
        if a.y < b.y {
            vec![
                (a.x + 1, a.bottom()),
                (middle - 3, a.bottom()),
                (middle - 3, above_b),
            ]
        } else {
            vec![
                (a.right() - 2, above_a),
                (middle + 2, above_a),
                (middle + 2, b.bottom()),
            ]
        }
    } else if column_a == column_b && row_a.abs_diff(row_b) == 1 {
        let x = a.x + a.width / 2 - 1 + 2 * shift;
        if a.y < b.y {
            vec![(x, a.bottom()), (x, above_b)]
        } else {
            vec![(x, above_a), (x, b.bottom())]
        }
    } else {
        street_corners(layout, (*a, row_a), (*b, row_b), shift)
    };
    walk(&corners)
}

/// Out of `a`, along the streets, into `b`.
fn street_corners(
    layout: &CardLayout,
    (a, row_a): (Rect, usize),
    (b, row_b): (Rect, usize),
    shift: u16,
) -> Vec<(u16, u16)> {
    let half_street = layout.gap.1.saturating_sub(1) / 2 * shift;
    let lane = |card: Rect| card.x + card.width / 2 - 2 + 4 * shift;
    let below = |card: Rect| card.bottom() + half_street;
    let above = |card: Rect| card.y.saturating_sub(1 + half_street);
    if row_a == row_b {
        // Through the street below.
        let street = below(a);
        let start = a.bottom().min(street);
        return vec![
            (lane(a), start),
            (lane(a), street),
            (lane(b), street),
            (lane(b), start),
        ];
    }
    let (first, out, enter, last) = if row_a < row_b {
        (a.bottom(), below(a), above(b), b.y.saturating_sub(1))
    } else {
        (a.y.saturating_sub(1), above(a), below(b), b.bottom())
    };
    if row_a.abs_diff(row_b) == 1 {
        return vec![
            (lane(a), first),
            (lane(a), out),
            (lane(b), out),
            (lane(b), last),
        ];
    }
    // Over several rows: down the street beside the target's column.
    let beside = if a.x <= b.x {
        b.x.saturating_sub(1 + shift)
    } else {
        b.right() + shift
    };
    vec![
        (lane(a), first),
        (lane(a), out),
        (beside, out),
        (beside, enter),
        (lane(b), enter),
        (lane(b), last),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_route_is_connected_and_runs_in_the_streets() {
        for (count, width, height) in [
            (2, 80, 13),
            (3, 80, 13),
            (6, 80, 14),
            (6, 130, 30),
            (9, 130, 40),
            (12, 180, 40),
        ] {
            let placed = CardLayout::new(
                count,
                Rect {
                    x: 0,
                    y: 0,
                    width,
                    height,
                },
            );
            for from in 0..count {
                for to in (0..count).filter(|to| *to != from) {
                    let cells = route(&placed, from, to);
                    assert!(!cells.is_empty());
                    for pair in cells.windows(2) {
                        let apart = pair[0].x.abs_diff(pair[1].x) + pair[0].y.abs_diff(pair[1].y);
                        assert!(apart <= 1, "{from}→{to} of {count}: {pair:?}");
                    }
                    let hidden = cells
                        .iter()
                        .filter(|cell| placed.cards.iter().any(|card| card.contains(**cell)));
                    assert_eq!(
                        hidden.count(),
                        0,
                        "{from}→{to} of {count} at {width}x{height}"
                    );
                }
            }
        }
    }
}
