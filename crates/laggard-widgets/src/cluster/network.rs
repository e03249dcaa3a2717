//! Draws the network between up to six cards: links, their faults, and the messages on them.
//!
//! ```text
//!    │    │            │     │      ┃      │    │
//!    │    ╰─ v2 ► ─────╯     ╰───── ┃ ─────╯    │
//!    ╰─────────────────────── v2 ►  ┃ ──────────╯
//! ```
//!
//! [`links`] lists what there is to draw. [`arcs`] gives each link a [`route`] below the
//! row of cards. A link with its route is a *wire*.
//! Labels and [`traffic`] then take free places on a [`surface`], so that nothing covers anything.

pub(super) mod arcs;
mod labels;
pub(super) mod links;
pub(super) mod route;
pub(super) mod surface;
mod traffic;
pub(super) mod walls;

use laggard_sim::{KeyId, MessageId, NodeId, SharedSort};
use laggard_term::theme::ColourRole;
use ratatui::{
    layout::{Position, Rect},
    style::{Modifier, Style},
};

use super::{placement::Placement, scene::Scene};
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
    /// The mark on each link that is cut.
    pub cuts: Vec<([NodeId; 2], Rect)>,
    /// The chip of each message in flight that is drawn.
    pub chips: Vec<(MessageId, Rect)>,
    /// The walls, from left to right.
    pub walls: Vec<Rect>,
    /// The rows of each layer of a row of cards, from the top.
    pub layers: Vec<(Layer, Rect)>,
    /// The keys on the cards, from the top. The list is empty if the replicas are too small for cards.
    pub keys: Vec<KeyId>,
}

/// A part of the picture that has rows of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layer {
    /// The clients with their last operations.
    Clients,
    /// The names of the replicas.
    Names,
    /// The values and versions.
    Cards,
    /// Links and the messages on them.
    Wires,
    /// The logs, or the sums of a counter.
    Details,
    /// A conflict.
    Fork,
    /// The links that have no wire of their own.
    Remarks,
    /// What each side of a partition can do.
    Sides,
}

impl NetworkLayout {
    /// Returns the ends of the link at a position, or else of one that passes directly beside it.
    ///
    /// Where links share a line, the shortest counts. On a stem, the link to the `selected` replica
    /// counts instead, so that every link can be clicked.
    pub fn link_at(&self, at: Position, selected: NodeId) -> Option<(NodeId, NodeId)> {
        let distance = |cell: &Position| cell.x.abs_diff(at.x) + cell.y.abs_diff(at.y);
        let mut candidates = Vec::new();
        for (ends, cells) in &self.links {
            if let Some(nearest @ 0..=1) = cells.iter().map(distance).min() {
                let stems = [cells[0], cells[cells.len() - 1]];
                let is_at_stem = stems.iter().any(|stem| stem.x.abs_diff(at.x) <= nearest);
                let is_meant = is_at_stem && ends.contains(&selected);
                candidates.push((nearest, !is_meant, cells.len(), *ends));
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

/// How much a line matters, from the least to the most.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum LineRank {
    Plain,
    Unusual,
    CarriesWrite,
    Cut,
    Picked,
}

/// The wires and walls of one picture.
pub(super) struct Network<'a> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) wires: Vec<Wire<'a>>,
    pub(super) walls: Walls,
    /// The rows in which the word for a wall may stand.
    pub(super) wall_name_rows: Rect,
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
                let style = if rank == LineRank::Plain { dim } else { style };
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
        self.walls.draw_names(scene, self.wall_name_rows, surface);
        for wall in &layout.walls {
            surface.reserve(*wall);
        }
        for wire in &self.wires {
            let cells = wire.route.cells();
            layout.links.push((wire.link.ends, cells));
            if let Some(mark) = labels::draw_fault(wire, scene.styles, surface) {
                layout.cuts.push((wire.link.ends, mark));
            }
        }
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

    /// Returns the rank and the style of a link's line.
    fn line_style(&self, link: &Link) -> (LineRank, Style) {
        let styles = self.scene.styles;
        let plain = |role| styles.style(role).remove_modifier(Modifier::BOLD);
        if link.is_picked {
            return (LineRank::Picked, plain(ColourRole::Accent));
        }
        match link.state {
            LinkState::Cut | LinkState::OneWay { .. } => {
                return (LineRank::Cut, plain(ColourRole::Trouble));
            }
            LinkState::Walled => return (LineRank::Plain, plain(ColourRole::Border)),
            LinkState::Open => {}
        }
        match traffic::colour_on(link, self.scene) {
            Some(colour) => (LineRank::CarriesWrite, styles.ink(&colour)),
            None if link.is_unusual() => (LineRank::Unusual, plain(ColourRole::Dim)),
            None => (LineRank::Plain, plain(ColourRole::Border)),
        }
    }

    /// Returns true if another link runs along the line of `wire`.
    fn is_shared(&self, wire: &Wire<'_>) -> bool {
        let [_, start, end, _] = wire.route.corners;
        let others = self
            .wires
            .iter()
            .filter(|other| other.link.ends != wire.link.ends);
        others
            .flat_map(|other| &other.route.corners[1..3])
            .any(|corner| [start, end].contains(corner))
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
