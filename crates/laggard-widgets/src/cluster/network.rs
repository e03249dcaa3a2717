//! Draws the network between up to six cards: links, their faults, and the messages on them.
//!
//! ```text
//!    │    │            │     │      ┃      │    │
//!    │    ╰─ v2 ► ─────╯     ╰───── ┃ ─────╯    │
//!    ╰─────────────────────── v2 ►  ┃ ──────────╯
//! ```
//!
//! [`links`] lists what there is to draw. An arrangement gives each link a [`route`]: an arc below
//! a row of cards ([`arcs`]), or a straight line in a mesh. A link with its route is a *wire*.
//! Labels and [`traffic`] then take free places on a [`surface`], so that nothing covers anything.

pub(super) mod arcs;
mod labels;
pub(super) mod links;
pub(super) mod route;
pub(super) mod surface;
mod traffic;
pub(super) mod walls;

use laggard_sim::{MessageId, NodeId, SharedSort};
use laggard_term::theme::ColourRole;
use ratatui::{
    layout::{Position, Rect},
    style::{Modifier, Style},
    text::Line,
};

use super::{cuts, placement::Placement, scene::Scene};
use crate::latency_range::LatencyRange;
use links::{Link, LinkState};
use route::Route;
use surface::Surface;
use traffic::Traffic;
use walls::Walls;

/// Where the last frame drew the parts of the network.
#[derive(Debug, Clone, Default)]
pub struct NetworkLayout {
    /// The cells of each wire, from its first end to its second.
    pub links: Vec<([NodeId; 2], Vec<Position>)>,
    /// The mark on each link that is cut without a wall.
    pub cuts: Vec<([NodeId; 2], Rect)>,
    /// The chip of each message in flight that is drawn.
    pub chips: Vec<(MessageId, Rect)>,
    /// The walls, from left to right.
    pub walls: Vec<Rect>,
}

impl NetworkLayout {
    /// Returns the ends of the link at a position, or else of one that passes directly beside it.
    /// Where links share a line, the shortest counts.
    pub fn link_at(&self, at: Position) -> Option<(NodeId, NodeId)> {
        let distance = |cell: &Position| cell.x.abs_diff(at.x) + cell.y.abs_diff(at.y);
        let mut candidates = Vec::new();
        for (ends, cells) in &self.links {
            if let Some(nearest @ 0..=1) = cells.iter().map(distance).min() {
                candidates.push((nearest, cells.len(), *ends));
            }
        }
        let (.., [one, other]) = candidates.into_iter().min()?;
        Some((one, other))
    }

    /// Returns the message whose chip covers a cell.
    pub fn message_at(&self, at: Position) -> Option<MessageId> {
        let (message, _) = self.chips.iter().find(|(_, area)| area.contains(at))?;
        Some(*message)
    }
}

/// A link with its way across the screen.
pub(super) struct Wire<'a> {
    pub(super) link: &'a Link,
    /// Leads from the link's first end to its second.
    pub(super) route: Route,
    /// The latency that the wire is labelled with. Links that share a line have one label.
    pub(super) latency: Option<LatencyRange>,
}

/// The wires and walls of one picture.
pub(super) struct Network<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) wires: Vec<Wire<'a>>,
    pub(super) walls: Walls,
    /// The coloured part of each card.
    pub(super) cards: &'a [Placement],
}

impl Network<'_> {
    /// Draws the lines of the wires. They pass behind whatever is on the surface already.
    pub(super) fn draw_lines(&self, surface: &mut Surface<'_>) {
        let mut lines: Vec<_> = self
            .wires
            .iter()
            .map(|wire| (self.line_style(wire.link), wire))
            .collect();
        // Where lines meet, the one that is drawn last decides the colour.
        lines.shared_sort_by_key(|((rank, _), _)| *rank);
        for ((_, style), wire) in &lines {
            surface.draw_route(&wire.route, *style);
        }
        for ((rank, style), wire) in lines {
            if let Some(source) = wire.link.source() {
                let dim = self.scene.styles.style(ColourRole::Dim);
                let style = if rank == 0 { dim } else { style };
                surface.draw_tip(&wire.route_from(source), style);
            }
        }
    }

    /// Draws the walls, the labels and the messages, each where there is room. Returns their places.
    pub(super) fn draw_details(&self, surface: &mut Surface<'_>) -> NetworkLayout {
        let scene = self.scene;
        let mut layout = NetworkLayout {
            walls: self.walls.areas(),
            ..NetworkLayout::default()
        };
        self.walls.draw(scene, surface);
        for wire in &self.wires {
            let cells = wire.route.cells();
            layout.links.push((wire.link.ends, cells));
            if let Some(mark) = labels::draw_fault(wire, scene.styles, surface) {
                layout.cuts.push((wire.link.ends, mark));
            }
        }
        if layout.cuts.len() < scene.cut_links().len() {
            surface.put_anywhere(&cuts::summary(scene));
        }
        surface.put_anywhere(&self.unseen_sides());
        self.walls.draw_labels(scene, self.cards, surface);
        for wire in &self.wires {
            labels::draw_remark(wire, scene.styles, surface);
        }

        let traffic = Traffic {
            network: self,
            layout: &mut layout,
            surface,
        };
        traffic.draw();
        for wire in &self.wires {
            labels::draw_usual_latency(wire, scene.styles, surface);
        }
        layout
    }

    /// Returns the style of a link's line, with a rank that is higher if the line matters more.
    fn line_style(&self, link: &Link) -> (u8, Style) {
        let styles = self.scene.styles;
        let plain = |role| styles.style(role).remove_modifier(Modifier::BOLD);
        if link.is_picked {
            return (4, plain(ColourRole::Accent));
        }
        match link.state {
            LinkState::Cut | LinkState::OneWay { .. } => return (3, plain(ColourRole::Trouble)),
            LinkState::Walled => return (0, plain(ColourRole::Border)),
            LinkState::Open => {}
        }
        match traffic::colour_on(link, self.scene) {
            Some(colour) => (2, styles.ink(&colour)),
            None if link.is_unusual() => (1, plain(ColourRole::Dim)),
            None => (0, plain(ColourRole::Border)),
        }
    }

    /// Returns the forms of a line that names the replicas on the sides that have no card.
    fn unseen_sides(&self) -> Vec<Line<'static>> {
        let scene = self.scene;
        let is_unseen = |node: &&NodeId| {
            self.cards
                .iter()
                .all(|card| scene.has_wall_between(card.node, **node))
        };
        let unseen = scene.replicas.iter().filter(is_unseen);
        let names: Vec<&str> = unseen
            .map(|node| scene.snapshot.replica_name(*node))
            .collect();
        if names.is_empty() {
            return Vec::new();
        }
        let line = |who| {
            let text = format!("PARTITION cuts off {who}");
            Line::from(scene.styles.span(text, ColourRole::Trouble))
        };
        vec![line(names.join(", ")), line(names.len().to_string())]
    }

    fn wire_between(&self, one: NodeId, other: NodeId) -> Option<&Wire<'_>> {
        self.wires.iter().find(|wire| wire.link.joins(one, other))
    }
}

impl Wire<'_> {
    /// Returns the route in the direction that leaves `node`.
    fn route_from(&self, node: NodeId) -> Route {
        if node == self.link.ends[0] {
            self.route.clone()
        } else {
            self.route.reversed()
        }
    }
}
