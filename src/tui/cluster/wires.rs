//! Draws wires below a row of cards. On each wire, one chip travels from the sender to the
//! receiver.

use laggard_sim::{NodeId, SharedSort};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::Line,
    widgets::Widget,
};

use super::{
    canvas::{Canvas, first_fitting, middle},
    chips::{Chip, has_lost_message},
    scene::{Placement, Scene},
};
use crate::{
    terminal::{paint::cells, theme::ColourRole},
    tui::spacing::row_if,
};

const MAX_WIRES: usize = 3;

pub(super) struct Wires<'a> {
    scene: &'a Scene<'a>,
    cards: &'a [Placement],
    /// The wires, the shortest first.
    by_length: Vec<Wire<'a>>,
    has_wall: bool,
}

struct Wire<'a> {
    chip: &'a Chip,
    from: Placement,
    to: WireEnd,
}

/// A direction along the row of cards.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Side {
    Left,
    Right,
}

#[derive(Clone, Copy)]
enum WireEnd {
    Card(Placement),
    /// The column of the wall that will stop the message.
    Wall(u16),
}

impl Wire<'_> {
    fn target_column(&self) -> u16 {
        match self.to {
            WireEnd::Card(card) => middle(card.area),
            WireEnd::Wall(x) => x,
        }
    }

    fn goes_right(&self) -> bool {
        self.target_column() > middle(self.from.area)
    }

    /// Returns the side of a card on which the wire lies, or `None` if it does not end at that
    /// card.
    fn side_of(&self, node: NodeId) -> Option<Side> {
        let (of_sender, of_receiver) = if self.goes_right() {
            (Side::Right, Side::Left)
        } else {
            (Side::Left, Side::Right)
        };
        match self.to {
            _ if self.from.node == node => Some(of_sender),
            WireEnd::Card(card) if card.node == node => Some(of_receiver),
            _ => None,
        }
    }
}

impl<'a> Wires<'a> {
    /// Lays out the wires. Returns `None` if there are too many messages for `height` rows, or if a
    /// sender has no card. `walls` has the column of each wall.
    pub(super) fn new(
        scene: &'a Scene<'a>,
        cards: &'a [Placement],
        walls: &[u16],
        height: u16,
    ) -> Option<Self> {
        let card_of = |node| cards.iter().find(|card| card.node == node).copied();
        let mut wires: Vec<Wire<'a>> = Vec::new();
        for chip in &scene.chips {
            let from = card_of(chip.message.from)?;
            let receiver = card_of(chip.message.to)?;
            let start = middle(from.area);
            let end = middle(receiver.area);
            let crossed = walls
                .iter()
                .filter(|x| (start.min(end)..start.max(end)).contains(x));
            let wall = crossed.min_by_key(|x| x.abs_diff(start));
            let to = match wall {
                Some(x) if chip.message.is_blocked() => WireEnd::Wall(*x),
                _ => WireEnd::Card(receiver),
            };

            let wire = Wire { chip, from, to };
            // Messages with the same write that are stopped by the same wall share one wire.
            let is_repeated = |other: &Wire<'_>| {
                other.from.node == from.node
                    && other.chip.message.carries == chip.message.carries
                    && other.target_column() == wire.target_column()
            };
            if matches!(to, WireEnd::Card(_)) || !wires.iter().any(is_repeated) {
                wires.push(wire);
            }
            if wires.len() > MAX_WIRES.min(usize::from(height.saturating_sub(1))) {
                return None;
            }
        }
        wires.shared_sort_by_key(|wire| middle(wire.from.area).abs_diff(wire.target_column()));
        Some(Self {
            scene,
            cards,
            by_length: wires,
            has_wall: !walls.is_empty(),
        })
    }

    /// Returns the column at which a wire meets a card. The longer a wire is, the further this
    /// column is from the wire's other end, so that long wires pass below short ones.
    fn port(&self, index: usize, card: Placement) -> u16 {
        let indices = 0..self.by_length.len();
        let side_of = |index: &usize| self.by_length[*index].side_of(card.node);
        let left = indices
            .clone()
            .filter(|index| side_of(index) == Some(Side::Left));
        let right = indices
            .rev()
            .filter(|index| side_of(index) == Some(Side::Right));
        let order: Vec<usize> = left.chain(right).collect();
        let rank = cells(order.iter().position(|other| *other == index).unwrap_or(0));
        let spacing = (card.area.width / 5).clamp(1, 4);
        let first = middle(card.area).saturating_sub(cells(order.len() - 1) * spacing / 2);
        first + rank * spacing
    }

    /// Draws the line of a wire. Returns the columns between which its chip travels.
    fn draw_line(&self, canvas: &mut Canvas<'_>, index: usize, y: u16) -> (u16, u16) {
        let styles = self.scene.styles;
        let wire = &self.by_length[index];
        let top = canvas.area.y;
        let start = self.port(index, wire.from);
        let mut corners = vec![Position::new(start, top), Position::new(start, y)];
        let end = match wire.to {
            WireEnd::Card(card) => {
                let end = self.port(index, card);
                canvas.put(end, top, styles.span("▲", ColourRole::Dim));
                corners.extend([Position::new(end, y), Position::new(end, top)]);
                end
            }
            WireEnd::Wall(x) => {
                let end = if wire.goes_right() {
                    x.saturating_sub(1)
                } else {
                    x + 1
                };
                canvas.put(end, y, styles.span("×", ColourRole::Trouble));
                corners.push(Position::new(end, y));
                end
            }
        };
        canvas.path(&corners, styles.style(ColourRole::Border));
        (start, end)
    }

    /// Draws the chip of a wire. Returns its middle column.
    fn draw_chip(&self, canvas: &mut Canvas<'_>, wire: &Wire<'_>, track: Rect) -> u16 {
        let styles = self.scene.styles;
        let label = wire.chip.label(&self.scene.views);
        let with_arrow = |text: &String| {
            if wire.goes_right() {
                format!("{text} ►")
            } else {
                format!("◄ {text}")
            }
        };
        let texts = label
            .forms
            .iter()
            .map(with_arrow)
            .chain(label.forms.last().cloned());
        let forms = texts.map(|text| Line::from(label.span(&text, styles)));
        let Some(chip) = first_fitting(forms, track.width) else {
            return middle(track);
        };

        let width = cells(chip.width());
        let distance = track.width - width;
        let covered = wire
            .chip
            .covered(distance, self.scene.snapshot.view.position.at);
        let offset = if wire.goes_right() {
            covered
        } else {
            distance - covered
        };
        let x = track.x + offset;
        canvas.put(x, track.y, chip);
        if wire.chip.note.is_some() && covered < distance {
            let ahead = if wire.goes_right() { x + width } else { x - 1 };
            canvas.put(ahead, track.y, styles.span("┃", ColourRole::Trouble));
        }
        x + width / 2
    }
}

impl Widget for Wires<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let styles = self.scene.styles;
        let mut canvas = Canvas::new(area, buffer);
        // The last row is kept for the label of a wall.
        let rows = area.height.saturating_sub(row_if(self.has_wall));
        let spacing = if 2 * cells(self.by_length.len()) <= rows {
            2
        } else {
            1
        };

        let mut tracks = Vec::new();
        for index in 0..self.by_length.len() {
            let y = area.y + 1 + spacing * cells(index);
            let (start, end) = self.draw_line(&mut canvas, index, y);
            tracks.push(Rect::new(
                start.min(end) + 1,
                y,
                start.abs_diff(end).saturating_sub(1),
                1,
            ));
        }

        let mut notes = Vec::new();
        for (wire, track) in self.by_length.iter().zip(tracks) {
            let x = self.draw_chip(&mut canvas, wire, track);
            if let Some(note) = &wire.chip.note {
                notes.push((note, x, track.y));
            }
        }
        for (note, x, y) in notes {
            let note = Line::from(styles.span(note, ColourRole::Trouble));
            let x = canvas.centred_on(x, note.width());
            let rows = [y + 1, y - 1, area.bottom() - 1];
            if !rows.into_iter().any(|y| canvas.put_if_free(x, y, &note)) && y + 1 < area.bottom() {
                canvas.put(x, y + 1, note);
            }
        }

        for card in self.cards {
            if has_lost_message(self.scene.snapshot, card.node) {
                let lost = Line::from(styles.span("× lost", ColourRole::Trouble));
                canvas.put_if_free(card.area.x + 1, area.y, &lost);
            }
        }
    }
}
