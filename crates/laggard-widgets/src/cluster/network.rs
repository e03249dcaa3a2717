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
pub(super) mod layout;
pub(super) mod links;
pub(super) mod route;
pub(super) mod surface;
mod traffic;
pub(super) mod walls;
pub(super) mod wire;

use laggard_sim::SharedSort;
use laggard_term::theme::ColourRole;
use laggard_view::Highlight;
use ratatui::{
    layout::Rect,
    style::{Modifier, Style},
};

use super::{placement::Placement, scene::Scene};
use layout::NetworkLayout;
use links::{Link, LinkState};
use surface::Surface;
use traffic::Traffic;
use walls::Walls;
use wire::Wire;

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
                let is_cut =
                    wire.link.is_cut() && wire.link.state != LinkState::OneWay { from: source };
                let sign = is_cut.then_some("×");
                surface.draw_tip(&wire.route_from(source), sign, style);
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
            scene.report_items([Highlight::Partition], "┃", *wall);
        }
        for wire in &self.wires {
            let cells = wire.route.cells();
            layout.links.push((wire.link.ends, cells));
            if let Some((text, mark)) = labels::draw_fault(wire, scene.styles, surface) {
                layout.cuts.push((wire.link.ends, mark));
                scene.report_items([Highlight::Cut(wire.link.ends)], text, mark);
            }
        }
        for wire in &self.wires {
            labels::draw_remark(wire, scene.styles, surface);
        }

        let traffic = Traffic {
            scene,
            wires: &self.wires,
            cards: self.cards,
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
}
