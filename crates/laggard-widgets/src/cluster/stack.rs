//! Arranges the cards of a narrow screen one below the other, with wires on their right and a
//! [`Legend`] below.

use laggard_sim::{NodeId, SharedSort};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::Highlight;
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    widgets::Widget,
};

use super::{
    canvas::{Canvas, first_fitting},
    chips::Chip,
    clients::ClientLine,
    fork::Fork,
    ink::without_fills,
    legend::Legend,
    marks::ReplicaMark,
    placement::Placement,
    quorum::Quorums,
    scene::Scene,
    sides::SideLetters,
};
use crate::spacing::row_if;

const MIN_CARD_WIDTH: u16 = 15;
/// The rows of a card, including the row of its name.
const MIN_CARD_HEIGHT: u16 = 2;
const MAX_CARD_HEIGHT: u16 = 7;
/// The columns on the right of a stack, for its wires.
const WIRE_COLUMNS: u16 = 11;
const MAX_WIRES: usize = 2;
/// The rows under each card for its log.
const LOG_ROWS: u16 = 2;

pub(super) struct CardStack<'a> {
    scene: &'a Scene<'a>,
    /// The area of the cards and the wires.
    area: Rect,
    /// The area of each card, including the row of its name.
    cards: Vec<Placement>,
    /// The row of each wall.
    walls: Vec<u16>,
    /// The number of rows under each card.
    gap: u16,
    legend: Rect,
}

impl<'a> CardStack<'a> {
    /// Arranges a card for each of `nodes`, sorted by side. Returns `None` if they do not fit.
    pub(super) fn new(scene: &'a Scene<'a>, nodes: &[NodeId], area: Rect) -> Option<Self> {
        let sides = scene.sides(nodes);
        let count = cells(nodes.len());
        let rows = area
            .height
            .checked_sub(cells(sides.len().saturating_sub(1)))?;
        // The legend has room for a fork if the cards can spare it.
        let has_fork_rows = rows > count * MIN_CARD_HEIGHT + Fork::MIN_HEIGHT;
        let legend_rows = if has_fork_rows { Fork::MIN_HEIGHT } else { 1 };
        let pitch = rows
            .checked_sub(legend_rows + row_if(has_fork_rows))?
            .checked_div(count)?;
        let gap = match pitch {
            0..=4 => 0,
            6.. if scene.has_logs() => LOG_ROWS,
            _ => 1,
        };
        let height = (pitch - gap).min(MAX_CARD_HEIGHT);
        let width = area.width.checked_sub(WIRE_COLUMNS)?;
        if height < MIN_CARD_HEIGHT || width < MIN_CARD_WIDTH {
            return None;
        }

        let mut cards = Vec::new();
        let mut walls = Vec::new();
        let mut y = area.y;
        for side in sides {
            if !cards.is_empty() {
                walls.push(y);
                y += 1;
            }
            for node in side {
                let area = Rect::new(area.x, y, width, height);
                cards.push(Placement { node, area });
                y += height + gap;
            }
        }
        let legend_top = y + row_if(has_fork_rows);
        Some(Self {
            scene,
            area: Rect::new(area.x, area.y, area.width, y - area.y),
            cards,
            walls,
            gap,
            legend: Rect::new(area.x, legend_top, area.width, area.bottom() - legend_top),
        })
    }

    /// Draws the cards. Returns the area of each replica.
    pub(super) fn draw(self, buffer: &mut Buffer) -> Vec<Placement> {
        let scene = self.scene;
        let quorums = Quorums::of(scene);
        let lacks_banners = self
            .cards
            .iter()
            .any(|card| card.area.height == MIN_CARD_HEIGHT);
        let mut bodies = Vec::new();
        for &Placement { node, area } in &self.cards {
            let name = Rect { height: 1, ..area };
            let mark = match ReplicaMark::of_verdict(scene, node) {
                Some(verdict) if lacks_banners => Some(verdict),
                _ => ReplicaMark::of_quorums(&quorums, node, scene.styles),
            };
            let marks = mark.map_or_default(ReplicaMark::lines);
            scene.draw_name(Placement { node, area: name }, marks, buffer);
            let area = Rect::new(area.x, area.y + 1, area.width, area.height - 1);
            bodies.push(Placement { node, area });
        }
        scene.draw_cards(&bodies, buffer);
        for body in &bodies {
            if let Some(logs) = scene.logs(&[*body]) {
                let Rect { x, width, .. } = body.area;
                logs.render(Rect::new(x, body.area.bottom(), width, self.gap), buffer);
            }
        }

        let mut canvas = Canvas::new(self.area, buffer);
        for &y in &self.walls {
            self.draw_wall(&mut canvas, y);
        }
        let mut left_over = Vec::new();
        for client in &scene.clients {
            if !self.draw_client(&mut canvas, client) && client.operation.is_some() {
                left_over.push(client);
            }
        }
        if self.wired_chips().count() <= MAX_WIRES {
            self.draw_wires(&mut canvas, &bodies);
        } else {
            self.draw_arrivals(&mut canvas, &bodies);
        }
        let sides = SideLetters::of(scene);
        let touches_cards = self
            .cards
            .iter()
            .any(|card| card.area.bottom() == self.legend.y);
        Legend::new(scene, &left_over, &quorums, &sides)
            .with_verdict(lacks_banners)
            .touching_cards(touches_cards)
            .draw(self.legend, buffer);
        self.cards
    }

    fn draw_wall(&self, canvas: &mut Canvas<'_>, y: u16) {
        let Rect { x, width, .. } = self.area;
        let wall = "━".repeat(width.into());
        canvas.put(x, y, self.scene.styles.span(wall, ColourRole::Trouble));
        self.scene
            .report_items([Highlight::Partition], "━", Rect::new(x, y, width, 1));
        if let Some(mut label) = first_fitting(self.scene.wall_labels(), width) {
            label.push_span(" ");
            canvas.put(x, y, label);
        }
    }

    /// Writes a client's line at the right end of its card's name. Returns false if it has no room.
    fn draw_client(&self, canvas: &mut Canvas<'_>, client: &ClientLine) -> bool {
        let Some(card) = self.cards.iter().find(|card| card.node == client.node) else {
            return false;
        };
        let [brief, bare, _] = client.named_forms();
        for form in [brief, bare] {
            let line = without_fills(form.line, self.scene.styles);
            let x = card.area.right().saturating_sub(cells(line.width()));
            if canvas.put_if_free(x, card.area.y, &line) {
                self.scene.report_items(form.items, line, card.area);
                return true;
            }
        }
        false
    }

    /// Draws the next message for each card beside it, if there are too many for wires.
    fn draw_arrivals(&self, canvas: &mut Canvas<'_>, cards: &[Placement]) {
        for Placement { node, area } in cards {
            let Some(chip) = self.wired_chips().find(|chip| chip.message.to == *node) else {
                continue;
            };
            let forms = self.scene.arrival_forms(chip, "◄ ");
            if let Some(line) = first_fitting(forms, WIRE_COLUMNS - 1) {
                canvas.put(area.right() + 1, area.y + area.height / 2, line);
            }
        }
    }

    fn wired_chips(&self) -> impl Iterator<Item = &Chip> {
        self.scene
            .chips
            .iter()
            .filter(|chip| chip.is_arriving(self.scene.snapshot))
    }

    /// Draws a wire for each message on the right of a stack, the shortest next to the cards.
    fn draw_wires(&self, canvas: &mut Canvas<'_>, cards: &[Placement]) {
        let styles = self.scene.styles;
        let card_of = |node| Some(cards.iter().find(|card| card.node == node)?.area);
        let mut wires: Vec<(&Chip, Rect, Rect)> = self
            .wired_chips()
            .filter_map(|chip| Some((chip, card_of(chip.message.from)?, card_of(chip.message.to)?)))
            .collect();
        wires.shared_sort_by_key(|(_, from, to)| from.y.abs_diff(to.y));

        let mut chips = Vec::new();
        for (index, (chip, from, to)) in (0..).zip(wires) {
            let edge = from.right();
            let x = edge + 3 + 5 * index;
            let start = from.y + from.height / 2;
            let end = to.y + to.height / 2;
            canvas.put(edge, end, styles.span("◄", ColourRole::Dim));
            let corners = [(edge, start), (x, start), (x, end), (edge, end)].map(Position::from);
            canvas.path(&corners, styles.style(ColourRole::Border));
            let covered = 1 + chip.covered(
                start.abs_diff(end).saturating_sub(2),
                self.scene.snapshot.position().time,
            );
            let y = if end > start {
                start + covered
            } else {
                start - covered
            };
            chips.push((chip, Position::new(x - 1, y)));
        }

        for (chip, at) in chips {
            let label = chip.label(&self.scene.views);
            let text = clip(label.forms.last().map_or("", String::as_str), 2, "…");
            canvas.put(at.x, at.y, label.span(&text, styles));
        }
    }
}
