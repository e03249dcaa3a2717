//! Arranges four to six equal replicas around their links.
//!
//! ```text
//! Ann wrote green OK   ┃                           clients
//! 1 oslo               ┃   3 tokyo
//! ░░░░░░░░░ ⠒⠒⠒ v2 ►  ┃ ⠒ ░░░░░░░░░ ⢄   5 cairo
//!     ⡇                ┃       ⡇      ⡱ ░░░░░░░░░
//! ░░░░░░░░░ ⠤⠤⠤⠤⠤⠤⠤⠤⠤⠤ ┃ ⠤ ░░░░░░░░░ ⠊
//! 2 lima               ┃   4 rome
//!                      ┃   Ben read blue           clients
//! 2 of 5: no quorum  PARTITION    3 of 5: a quorum
//! ```
//!
//! The cards stand in columns of one or two. Each side of a partition has its own
//! columns. Names and clients are on the outside, so that the inside is left to the links.

use std::ops::RangeInclusive;

use laggard_sim::NodeId;
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Margin, Position, Rect},
    widgets::Widget,
};

use super::{
    canvas::{Canvas, middle},
    fork::Fork,
    network::{
        Network, NetworkLayout, Wire,
        links::{Link, LinkState},
        route::Route,
        surface::Surface,
        walls::Walls,
    },
    placement::Placement,
    quorum::Quorums,
    row::{draw_client_row, draw_convergence},
    scene::Scene,
};
use crate::spacing::row_if;

const REPLICAS: RangeInclusive<usize> = 4..=6;
const MAX_COLUMNS: usize = 4;
const MIN_CARD_WIDTH: u16 = 12;
/// A card that is too low for block letters needs no more than this.
const MAX_LOW_CARD_WIDTH: u16 = 19;
/// The rows of both tiers with cards of two rows, and of the shortest link between them.
const MIN_HEIGHT: u16 = 11;
/// The rows of a tier besides its cards: the clients and the names.
const TIER_MARGIN: u16 = 2;
/// From this height on, every link is labelled with its latency. Those of four cards always are.
const SPACIOUS_HEIGHT: u16 = 20;
/// The columns between two cards that a wall with a chip on each side needs.
const WALL_GAP: u16 = 17;
/// The width of the narrowest fork.
const MIN_FORK_WIDTH: u16 = 38;

/// The place of a card in its column.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Tier {
    Top,
    Middle,
    Bottom,
}

#[derive(Debug, Clone, Copy)]
struct Seat {
    card: Placement,
    tier: Tier,
}

impl Seat {
    fn name(self) -> Placement {
        let area = self.card.area;
        let y = match self.tier {
            Tier::Top | Tier::Middle => area.y - 1,
            Tier::Bottom => area.bottom(),
        };
        Placement {
            node: self.card.node,
            area: Rect::new(area.x, y, area.width, 1),
        }
    }

    /// Returns the part of the card at whose centre the link to `other` aims. A link to the middle
    /// tier aims at the inner row, so that it passes the next column.
    fn port(self, other: Self) -> Rect {
        let area = self.card.area;
        let y = match (self.tier, other.tier) {
            (Tier::Top, Tier::Middle) => area.bottom() - 1,
            (Tier::Bottom, Tier::Middle) => area.y,
            _ => return area,
        };
        Rect::new(area.x, y, area.width, 1)
    }

    fn with_name(self) -> Placement {
        Placement {
            node: self.card.node,
            area: self.card.area.union(self.name().area),
        }
    }
}

pub(super) struct Mesh<'a> {
    scene: &'a Scene<'a>,
    area: Rect,
    /// The rows from the upper clients to the lower ones.
    stage: Rect,
    seats: Vec<Seat>,
    walls: Walls,
    links: Vec<Link>,
}

impl<'a> Mesh<'a> {
    /// Arranges all replicas. Returns `None` if they are not equals, if they do not fit, or if a
    /// link would pass behind a card.
    pub(super) fn new(scene: &'a Scene<'a>, area: Rect) -> Option<Self> {
        if !REPLICAS.contains(&scene.replicas.len()) || !are_equals(scene) {
            return None;
        }
        let sides = scene.sides(&scene.replicas);
        // The last row has the labels of the walls.
        let height = area.height.checked_sub(row_if(sides.len() > 1))?;
        let columns = columns(&sides);
        if height < MIN_HEIGHT || columns.len() > MAX_COLUMNS {
            return None;
        }

        let stage = Rect { height, ..area };
        let (width, rows) = card_size(stage, cells(columns.len()), sides.len())?;
        let mut mesh = Self {
            scene,
            area,
            stage,
            seats: Vec::new(),
            walls: Walls {
                columns: Vec::new(),
                area,
            },
            links: Link::between_all(scene, &scene.replicas),
        };
        let distance = usize::from(area.width - width);
        for (index, column) in columns.iter().enumerate() {
            let x = area.x + cells(distance * index / (columns.len() - 1));
            mesh.add_column(column, Rect::new(x, stage.y, width, rows));
        }
        let is_hidden = |link: &Link| {
            let route = mesh.route(link);
            let mut others = mesh
                .seats
                .iter()
                .filter(|other| !link.ends.contains(&other.card.node));
            link.state != LinkState::Walled && others.any(|seat| route.crosses(seat.card.area))
        };
        (!mesh.links.iter().any(is_hidden)).then_some(mesh)
    }

    /// Seats the replicas of the next column. `card` gives its position and the size of its cards.
    fn add_column(&mut self, nodes: &[NodeId], card: Rect) {
        if let Some(Seat { card: previous, .. }) = self.seats.last()
            && self.scene.has_wall_between(previous.node, nodes[0])
        {
            let wall = previous.area.right().midpoint(card.x);
            self.walls.columns.push(wall);
        }

        let top = self.stage.y + TIER_MARGIN;
        let bottom = self.stage.bottom() - TIER_MARGIN - card.height;
        let tiers = match nodes {
            [_] => vec![(Tier::Middle, top.midpoint(bottom))],
            _ => vec![(Tier::Top, top), (Tier::Bottom, bottom)],
        };
        for (&node, (tier, y)) in nodes.iter().zip(tiers) {
            let area = Rect { y, ..card };
            self.seats.push(Seat {
                card: Placement { node, area },
                tier,
            });
        }
    }

    fn route(&self, link: &Link) -> Route {
        let seat_of = |node| self.seats.iter().find(|seat| seat.card.node == node);
        let [Some(from), Some(to)] = link.ends.map(seat_of) else {
            return Route::straight(Rect::ZERO, Rect::ZERO, [Rect::ZERO; 2]);
        };
        let cards = [from.card.area, to.card.area];
        Route::straight(from.port(*to), to.port(*from), cards)
    }

    /// Draws all parts. Returns the area of each replica.
    pub(super) fn draw(&self, buffer: &mut Buffer, layout: &mut NetworkLayout) -> Vec<Placement> {
        let scene = self.scene;
        let cards: Vec<Placement> = self.seats.iter().map(|seat| seat.card).collect();
        let places: Vec<Placement> = self.seats.iter().map(|seat| seat.with_name()).collect();
        let quorums = Quorums::of(scene);
        for seat in &self.seats {
            let marks = quorums.marks(seat.card.node, scene.styles);
            scene.draw_name(seat.name(), marks, buffer);
        }
        scene.draw_keys(&cards, buffer);
        self.draw_clients(buffer);

        let areas = places.iter().map(|place| place.area).collect();
        let mut surface = Surface::new(self.area, areas, buffer);
        let fork = self.draw_fork(&mut surface);
        let is_spacious = self.stage.height >= SPACIOUS_HEIGHT || cards.len() == *REPLICAS.start();
        let mut wires = Vec::new();
        for link in &self.links {
            let route = self.route(link);
            // The remains of idle links around a fork would only make it harder to read.
            if !link.is_idle() || fork.is_none_or(|fork| !route.crosses(fork)) {
                let latency = (is_spacious || link.is_notable()).then_some(link.latency);
                wires.push(Wire {
                    link,
                    route,
                    latency,
                });
            }
        }
        let network = Network {
            scene,
            wires,
            walls: self.walls.clone(),
            cards: &cards,
        };
        network.draw_lines(&mut surface);
        *layout = network.draw_details(&mut surface);
        draw_convergence(scene, &mut surface, self.area.bottom() - 1);
        places
    }

    /// Draws the clients of the lower cards below them, and all others in the first row.
    fn draw_clients(&self, buffer: &mut Buffer) {
        let scene = self.scene;
        let (lower, upper): (Vec<&Seat>, Vec<&Seat>) = self
            .seats
            .iter()
            .partition(|seat| seat.tier == Tier::Bottom);
        for (seats, y) in [(upper, self.stage.y), (lower, self.stage.bottom() - 1)] {
            let row = Rect::new(self.area.x, y, self.area.width, 1);
            let cards: Vec<Placement> = seats.iter().map(|seat| seat.card).collect();
            let lines = draw_client_row(scene, &cards, &self.walls, row, buffer);
            let has_line = |seat: &&&Seat| lines.iter().any(|line| line.node == seat.card.node);
            for seat in seats.iter().filter(has_line) {
                if seat.tier == Tier::Middle {
                    let x = middle(seat.card.area);
                    let stem = [y + 1, seat.name().area.y - 1].map(|y| Position::new(x, y));
                    let style = scene.styles.style(ColourRole::Border);
                    Canvas::new(self.area, buffer).path(&stem, style);
                }
            }
        }
    }

    /// Draws the fork in the widest free space between the tiers. Returns its area.
    fn draw_fork(&self, surface: &mut Surface<'_>) -> Option<Rect> {
        let fork = self.scene.fork.as_ref()?;
        let top = self.seats.iter().find(|seat| seat.tier == Tier::Top)?;
        let margin = top.card.area.bottom() - self.stage.y;
        let rows = self.stage.height - 2 * margin;
        // A blank row above and below keeps the fork's chips from the cards.
        let mut heights = [Fork::HEIGHT, Fork::MIN_HEIGHT].into_iter();
        let height = heights.find(|height| height + 2 <= rows)?;

        let mut spaces = self.walls.sides();
        for seat in self.seats.iter().filter(|seat| seat.tier == Tier::Middle) {
            let card = seat.card.area;
            for space in spaces.iter_mut().filter(|space| space.intersects(card)) {
                let left = (card.x - space.x).saturating_sub(1);
                let right = space.right().saturating_sub(card.right() + 1);
                if right > left {
                    space.x = card.right() + 1;
                }
                space.width = left.max(right);
            }
        }
        let widest = spaces.into_iter().max_by_key(|space| space.width);
        let space = widest.filter(|space| space.width >= MIN_FORK_WIDTH)?;
        let between = Rect::new(space.x, self.stage.y + margin, space.width, rows);
        let width = fork.width(space.width);
        let area = between.centered(Constraint::Length(width), Constraint::Length(height));
        fork.render(area, surface.canvas().buffer);
        surface.reserve(area.outer(Margin::new(1, 0)));
        Some(area)
    }
}

/// Returns true if every replica holds every key and none has a role or a zone. Otherwise the order
/// of a row of cards tells more than a mesh.
fn are_equals(scene: &Scene<'_>) -> bool {
    let settings = &scene.snapshot.view.settings;
    settings.protocol.has_no_leader()
        && usize::from(settings.copies) >= scene.replicas.len()
        && !scene.has_zones()
        && !scene.has_cache()
}

/// Divides the replicas into columns, from left to right. A card that is alone in its column stands
/// on the outside, where no link passes it.
fn columns(sides: &[Vec<NodeId>]) -> Vec<Vec<NodeId>> {
    let mut columns = Vec::new();
    for (index, side) in sides.iter().enumerate() {
        let is_leftmost = index == 0 && sides.len() > 1;
        let begins_alone = side.len() == *REPLICAS.end() || (is_leftmost && side.len() % 2 == 1);
        let (alone, rest) = side.split_at(usize::from(begins_alone));
        columns.extend(alone.iter().map(|node| vec![*node]));
        columns.extend(rest.chunks(2).map(<[NodeId]>::to_vec));
    }
    columns
}

/// Returns the width and the height of the cards, or `None` if they would be too narrow. A card is
/// either low, or large enough for block letters.
fn card_size(stage: Rect, columns: u16, sides: usize) -> Option<(u16, u16)> {
    let mut width = stage.width / 3 * 2 / columns;
    if sides > 1 {
        // Leave room for the chips that wait at a wall.
        let beside_wall = ((stage.width + WALL_GAP) / columns).saturating_sub(WALL_GAP);
        width = width.min(beside_wall.max(MIN_CARD_WIDTH + 1));
    }
    let between = (stage.height / 4).max(3);
    let room = (stage.height - between) / 2 - TIER_MARGIN;
    let size = match (width, room) {
        (..MIN_CARD_WIDTH, _) => return None,
        (42.., 13..) => (width.min(48), 13),
        (23.., 7..) => (width.min(32), 7),
        _ => (
            width.min(MAX_LOW_CARD_WIDTH),
            room.min(3 + row_if(room > 4)),
        ),
    };
    Some(size)
}
