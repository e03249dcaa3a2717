//! Messages in big mode. They travel up and down in lanes to the right of the replicas, and die at a partition.

use crate::{
    base::NodeId,
    lab::Snapshot,
    sim::MessageView,
    terminal::paint::{ColourRole, Line, Modifier, Painter, Position, Rect},
    tui::cluster::{by_priority, has_arrived, index_on_path, message_label},
};

const LANE_COUNT: u16 = 3;

/// The columns of all lanes on a screen of this width.
pub(super) fn width(screen: u16) -> u16 {
    LANE_COUNT * (screen / 20).clamp(5, 10)
}

pub(super) struct MessageLanes<'a> {
    pub(super) area: Rect,
    /// By replica.
    pub(super) replicas: &'a [Rect],
    /// The rows of partitions.
    pub(super) partitions: &'a [u16],
}

impl MessageLanes<'_> {
    pub(super) fn draw(&self, paint: &mut Painter<'_>, snapshot: &Snapshot) {
        let mut parcels: Vec<(Rect, &MessageView)> = Vec::new();
        for message in by_priority(&snapshot.view.messages) {
            let is_stopped = message.is_blocked() || message.is_lost();
            let whole = self.rows_between(message.from, message.to);
            let rows = if is_stopped {
                self.until_stopped(&whole)
            } else {
                &whole
            };
            let Some(row) = rows.get(index_on_path(message, rows.len(), snapshot)) else {
                continue;
            };
            let mut places = (0..LANE_COUNT).map(|shift| self.parcel(message.to, shift, *row));
            if let Some(place) =
                places.find(|place| parcels.iter().all(|(other, _)| !other.intersects(*place)))
            {
                let receiver = (!is_stopped).then_some(message.to);
                self.draw_trail(paint, place.x + place.width / 2, rows, receiver);
                parcels.push((place, message));
            }
        }
        for dropped in &*snapshot.dropped_messages {
            let whole = self.rows_between(dropped.from, dropped.to);
            if let Some(row) = if has_arrived(dropped) {
                &whole
            } else {
                self.until_stopped(&whole)
            }
            .last()
            {
                let place = self.parcel(dropped.to, 0, *row);
                paint.mark_cell(
                    Position::new(place.x + place.width / 2, *row),
                    ColourRole::Lost,
                );
            }
        }
        for (place, message) in parcels {
            self.draw_parcel(paint, place, message, snapshot);
        }
    }

    /// From the middle of the sender to the middle of the receiver.
    fn rows_between(&self, from: NodeId, to: NodeId) -> Vec<u16> {
        match (self.middle(from), self.middle(to)) {
            (Some(from), Some(to)) if from < to => (from..=to).collect(),
            (Some(from), Some(to)) if from > to => (to..=from).rev().collect(),
            _ => Vec::new(),
        }
    }

    fn middle(&self, node: NodeId) -> Option<u16> {
        self.replicas
            .get(node.index())
            .map(|replica| replica.y + replica.height / 2)
    }

    /// The rows before the partition; without one, half of them.
    fn until_stopped<'r>(&self, rows: &'r [u16]) -> &'r [u16] {
        &rows[..rows
            .iter()
            .position(|row| self.partitions.contains(row))
            .unwrap_or(rows.len() / 2)]
    }

    /// The place of a message: in the lane of its receiver, or `shift` lanes further.
    fn parcel(&self, to: NodeId, shift: u16, row: u16) -> Rect {
        let (lane, width) = (
            (to.0 % LANE_COUNT + shift) % LANE_COUNT,
            self.area.width / LANE_COUNT,
        );
        let height = if self
            .replicas
            .first()
            .is_some_and(|replica| replica.height > 5)
        {
            3
        } else {
            1
        };
        Rect {
            x: self.area.x + lane * width,
            y: row - height / 2,
            width,
            height,
        }
    }

    /// Dots from the sender along the lane, and to the receiver if the message will arrive.
    fn draw_trail(&self, paint: &mut Painter<'_>, x: u16, rows: &[u16], to: Option<NodeId>) {
        let (style, end) = (
            paint.style(ColourRole::Dim),
            to.and_then(|to| self.middle(to)),
        );
        let across = rows.first().copied().into_iter().chain(end);
        let across = across.flat_map(|y| (self.area.x + 1..x).map(move |x| Position::new(x, y)));
        for cell in rows.iter().map(|y| Position::new(x, *y)).chain(across) {
            paint.cell(cell, paint.glyphs.dot, style);
        }
        if let Some(y) = end {
            paint.cell(Position::new(self.area.x, y), paint.glyphs.arrows[0], style);
        }
    }

    /// A solid block in the colour of the message, with its label.
    fn draw_parcel(
        &self,
        paint: &mut Painter<'_>,
        place: Rect,
        message: &MessageView,
        snapshot: &Snapshot,
    ) {
        let [.., up, down] = paint.glyphs.arrows;
        let arrow = match message.held_since() {
            Some(_) => paint.glyphs.mark(ColourRole::Halted),
            None if self.middle(message.from) < self.middle(message.to) => down,
            None => up,
        };
        let (label, style) = message_label(paint, snapshot, message, arrow);
        let style = style
            .add_modifier(Modifier::REVERSED)
            .remove_modifier(Modifier::DIM);
        let width = usize::from(place.width.saturating_sub(1));
        paint.clear(place);
        for row in 0..place.height {
            let text = if row == place.height / 2 { &*label } else { "" };
            paint.line(place, row, &Line::styled(format!("{text:^width$}"), style));
        }
    }
}
