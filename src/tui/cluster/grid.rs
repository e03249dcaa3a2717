//! Arranges low cards in several rows, grouped by zone or by side, or in one stack on a narrow
//! screen.

use laggard_lab::text::clip;
use laggard_sim::{NodeId, SharedSort};
use ratatui::{
    buffer::Buffer,
    layout::{Position, Rect},
    text::Line,
    widgets::Widget,
};

use super::{
    canvas::{Canvas, first_fitting},
    chips::Chip,
    lanes::{arrival_forms, arrivals},
    quorum::Quorums,
    scene::{Placement, Scene},
};
use crate::terminal::{paint::cells, theme::ColourRole};

const MIN_CARD_WIDTH: u16 = 15;
const MAX_CARD_HEIGHT: u16 = 6;
/// The columns on the right of a stack, for its wires.
const WIRE_COLUMNS: u16 = 11;
const MAX_WIRES: usize = 2;
/// The rows under each card for its log.
const LOG_ROWS: u16 = 2;

pub(super) struct CardGrid<'a> {
    scene: &'a Scene<'a>,
    area: Rect,
    /// The area of each card, including the row of its name.
    cards: Vec<Placement>,
    dividers: Vec<Divider>,
    is_stack: bool,
    /// The number of rows under each card.
    gap: u16,
}

/// A row above a group of cards.
struct Divider {
    y: u16,
    /// The name of a zone; `None` for a wall.
    zone: Option<String>,
}

/// Replicas whose cards stay together.
pub(super) struct Group {
    pub(super) nodes: Vec<NodeId>,
    pub(super) is_behind_wall: bool,
    pub(super) zone: Option<String>,
}

/// Whether the cards on one side of a partition are divided further.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Grouping {
    BySide,
    BySideAndZone,
}

impl<'a> CardGrid<'a> {
    /// Arranges the cards one below the other. Returns `None` if they do not fit.
    pub(super) fn stack(scene: &'a Scene<'a>, nodes: &[NodeId], area: Rect) -> Option<Self> {
        let groups = groups(scene, nodes, Grouping::BySide);
        let cards = Rect::new(
            area.x,
            area.y,
            area.width.checked_sub(WIRE_COLUMNS)?,
            area.height,
        );
        let grid = Self::arrange(scene, &groups, cards, 1)?;
        Some(Self {
            area,
            is_stack: true,
            ..grid
        })
    }

    /// Arranges the cards in rows, by zone if there is room for that. Returns `None` if they do not
    /// fit.
    pub(super) fn rows(scene: &'a Scene<'a>, nodes: &[NodeId], area: Rect) -> Option<Self> {
        if scene.has_zones() {
            let zones = groups(scene, nodes, Grouping::BySideAndZone);
            if let Some(grid) = Self::rows_of(scene, &zones, area) {
                return Some(grid);
            }
        }
        Self::rows_of(scene, &groups(scene, nodes, Grouping::BySide), area)
    }

    fn rows_of(scene: &'a Scene<'a>, groups: &[Group], area: Rect) -> Option<Self> {
        let max_columns = usize::from((area.width + 1) / (MIN_CARD_WIDTH + 1)).max(1);
        let largest = groups.iter().map(|group| group.nodes.len()).max()?;
        // Spread the largest group evenly over the rows that it needs.
        let columns = largest.div_ceil(largest.div_ceil(max_columns));
        let grid = Self::arrange(scene, groups, area, columns)?;
        (grid.cards[0].area.height > 2).then_some(grid)
    }

    fn arrange(scene: &'a Scene<'a>, groups: &[Group], area: Rect, columns: usize) -> Option<Self> {
        let rows: usize = groups
            .iter()
            .map(|group| group.nodes.len().div_ceil(columns))
            .sum();
        let walls = groups.iter().filter(|group| group.is_behind_wall).count();
        let zones = groups.iter().filter(|group| group.zone.is_some()).count();
        let dividers = walls + zones;
        let pitch = area
            .height
            .checked_sub(cells(dividers))?
            .checked_div(cells(rows))?;
        let gap = match pitch {
            0..=4 => 0,
            6.. if scene.has_logs() => LOG_ROWS,
            _ => 1,
        };
        let height = (pitch - gap).min(MAX_CARD_HEIGHT + 1);
        let width = ((area.width + 1) / cells(columns)).checked_sub(1)?;
        if height < 2 || width < MIN_CARD_WIDTH {
            return None;
        }

        let mut grid = Self {
            scene,
            area,
            cards: Vec::new(),
            dividers: Vec::new(),
            is_stack: false,
            gap,
        };

        let mut y = area.y;
        for group in groups {
            if group.is_behind_wall {
                grid.dividers.push(Divider { y, zone: None });
                y += 1;
            }
            if group.zone.is_some() {
                grid.dividers.push(Divider {
                    y,
                    zone: group.zone.clone(),
                });
                y += 1;
            }
            for row in group.nodes.chunks(columns) {
                for (column, &node) in (0..).zip(row) {
                    let area = Rect::new(area.x + column * (width + 1), y, width, height);
                    grid.cards.push(Placement { node, area });
                }
                y += height + gap;
            }
        }
        Some(grid)
    }

    /// Draws the cards. Returns the area of each replica.
    pub(super) fn draw(self, buffer: &mut Buffer) -> Vec<Placement> {
        let scene = self.scene;
        let has_wires = self.is_stack && self.wired_chips().count() <= MAX_WIRES;
        let quorums = Quorums::of(scene);
        let mut bodies = Vec::new();
        for &Placement { node, area } in &self.cards {
            let name = Rect { height: 1, ..area };
            let client = scene
                .clients
                .iter()
                .find(|line| line.node == node && line.operation.is_some());
            let mut remarks: Vec<Line<'static>> = Vec::new();
            if let Some(client) = client {
                remarks.extend(client.forms.iter().skip(1).cloned());
            }
            remarks.extend(quorums.marks(node, scene.styles));
            if let Some(chip) = arrivals(scene, node).next()
                && !has_wires
            {
                remarks.extend(arrival_forms(scene, chip, "▼ "));
            }
            scene.draw_name(Placement { node, area: name }, remarks, buffer);
            let area = Rect::new(area.x, area.y + 1, area.width, area.height - 1);
            bodies.push(Placement { node, area });
        }

        scene.draw_cards(scene.focus(), &bodies, buffer);
        for row in bodies.chunk_by(|one, other| one.area.y == other.area.y) {
            let cards = row[0].area.union(row[row.len() - 1].area);
            if let Some(logs) = scene.logs(row) {
                logs.render(
                    Rect::new(cards.x, cards.bottom(), cards.width, self.gap),
                    buffer,
                );
            }
        }

        let mut canvas = Canvas::new(self.area, buffer);
        for divider in &self.dividers {
            self.draw_divider(&mut canvas, divider);
        }
        if has_wires {
            self.draw_wires(&mut canvas, &bodies);
        }
        self.cards
    }

    fn draw_divider(&self, canvas: &mut Canvas<'_>, divider: &Divider) {
        let styles = self.scene.styles;
        let Rect { x, width, .. } = self.area;
        let (sign, role) = match divider.zone {
            Some(_) => ("─", ColourRole::Border),
            None => ("━", ColourRole::Trouble),
        };
        let label = match &divider.zone {
            Some(zone) => Some(Line::from(styles.span(zone, ColourRole::Title))),
            None => first_fitting(self.scene.wall_labels(), width),
        };
        canvas.put(x, divider.y, styles.span(sign.repeat(width.into()), role));
        if let Some(mut label) = label {
            label.push_span(" ");
            canvas.put(x, divider.y, label);
        }
    }

    fn wired_chips(&self) -> impl Iterator<Item = &Chip> {
        self.scene
            .chips
            .iter()
            .filter(|chip| !chip.message.is_blocked())
    }

    /// Draws a wire for each message on the right of a stack, the shortest next to the cards.
    fn draw_wires(&self, canvas: &mut Canvas<'_>, cards: &[Placement]) {
        let styles = self.scene.styles;
        let card_of = |node| {
            cards
                .iter()
                .find(|card| card.node == node)
                .map(|card| card.area)
        };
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
                self.scene.snapshot.view.position.at,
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

/// Divides `nodes` into the groups that dividers separate.
pub(super) fn groups(scene: &Scene<'_>, nodes: &[NodeId], grouping: Grouping) -> Vec<Group> {
    let by_zone = grouping == Grouping::BySideAndZone;
    let mut groups = Vec::new();
    let is_together =
        |one: &NodeId, other: &NodeId| !by_zone || scene.zone_name(*one) == scene.zone_name(*other);
    for (side_index, side) in scene.sides(nodes).iter().enumerate() {
        for (index, zone) in side.chunk_by(is_together).enumerate() {
            groups.push(Group {
                nodes: zone.to_vec(),
                is_behind_wall: side_index > 0 && index == 0,
                zone: by_zone.then(|| scene.zone_name(zone[0]).to_owned()),
            });
        }
    }
    groups
}
