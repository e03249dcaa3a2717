//! Arranges all cards in one row.
//!
//! ```text
//! ring  oslo ───► lima ───► tokyo ───►       the ring, with a row for each key
//! eu ──────────────────────   us ─────────   zones
//!      ╭─── load balancer ────────╮          balancer
//! Ann wrote green OK     Ben read blue       clients
//!      │                          │          stems, or the bracket of a write
//! 1 oslo       2 lima     ┃   3 tokyo        names
//! ░░░░░░░░░░   ░░░░░░░░░░ ┃   ░░░░░░░░░░     cards
//!      ╰── v2 ► ──╯  ╰─── ┃ ──────╯          band
//! ```
//!
//! The rows of each part depend only on the area and on the kind of cluster, and never on what is
//! happening in it, so that the cards hold still.

use laggard_explain::sentences::short_duration;
use laggard_sim::{NodeId, SimDuration, SimTime};
use laggard_support::text::clip;
use laggard_term::{paint::cells, theme::ColourRole};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Layout, Position, Rect},
    text::Line,
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::{
    band::Band,
    canvas::{Canvas, middle},
    clients::{AnchoredLine, ClientLine, draw_lines, is_balanced},
    network::{Network, NetworkLayout, links::Link, surface::Surface, walls::Walls},
    placement::Placement,
    quorum::Quorums,
    ring::{KeyRing, MIN_RING_HEIGHT},
    scene::Scene,
    strip::{STRIP_HEIGHT, Strip, strip_cells},
};
use crate::spacing::{RowBudget, row_if};

const MIN_CARD_WIDTH: u16 = 11;
/// The maximum width of a card. It keeps a lone card from being wider than a card in a two-replica
/// cluster on a large screen.
const MAX_CARD_WIDTH: u16 = 96;
/// The usual height of a card.
pub(super) const CARD_HEIGHT: u16 = 8;
/// The smallest height of a card whose block letters have a margin.
pub(super) const LOW_CARD_HEIGHT: u16 = 7;
/// A narrower card would hold block letters for hardly any value.
const MIN_WIDTH_FOR_LETTERS: u16 = 16;
/// The height of such a card, which has room for two badges.
const NARROW_CARD_HEIGHT: u16 = 5;
/// The height of a card with block letters of twice the size.
pub(super) const DOUBLED_CARD_HEIGHT: u16 = 13;
/// The lowest band that has room for a link and a fork.
const LOW_BAND_HEIGHT: u16 = 4;
/// A band of this height has room for everything, with blank rows between.
const FULL_BAND_HEIGHT: u16 = 9;
/// In a lower area, the cards need the rows more than the band does.
const MIN_HEIGHT_FOR_BAND: u16 = 8;
/// After a read has finished, its bracket hides a fork for this long.
const READ_BEFORE_FORK: SimDuration = SimDuration::millis(500);

/// The rows of each part, from the top.
#[derive(Debug, Default, Clone, Copy)]
struct Heights {
    /// The rows of the ring if it is above the clients. Otherwise it takes the place of the strip.
    ring: u16,
    zones: u16,
    balancer: u16,
    clients: u16,
    stems: u16,
    strip: u16,
    /// The blank row below the ring, wherever that is.
    ring_gap: u16,
    names: u16,
    cards: u16,
}

pub(super) struct CardRow<'a> {
    scene: &'a Scene<'a>,
    area: Rect,
    /// The columns of each card, from left to right.
    columns: Vec<Placement>,
    /// The column of each wall.
    walls: Vec<u16>,
    ring: Option<KeyRing<'a>>,
}

impl<'a> CardRow<'a> {
    /// Arranges a card for each of `nodes`. Returns `None` if the cards would be too narrow.
    pub(super) fn new(scene: &'a Scene<'a>, nodes: &[NodeId], area: Rect) -> Option<Self> {
        let sides = scene.sides(nodes);
        let count = cells(nodes.len());
        let wall_count = cells(sides.len().saturating_sub(1));
        let room = area.width;
        let gap = match room / count.max(1) {
            0..=16 => 1,
            17..=22 => 2,
            _ => 3,
        };
        let wall_gap = if gap == 1 { 3 } else { 5 };
        let gaps = (count.checked_sub(1)? - wall_count) * gap + wall_count * wall_gap;
        let width = (room.checked_sub(gaps)? / count).min(MAX_CARD_WIDTH);
        // Walls may push the cards up to two columns below their minimum width, so that a partition
        // does not change the arrangement.
        if (room + 1) / count <= MIN_CARD_WIDTH || width + 2 < MIN_CARD_WIDTH {
            return None;
        }

        let mut x = area.x + (room - gaps - width * count) / 2;
        let mut columns = Vec::new();
        let mut walls = Vec::new();
        for side in sides {
            if !columns.is_empty() {
                walls.push(x - gap + wall_gap / 2);
                x += wall_gap - gap;
            }
            for node in side {
                let area = Rect::new(x, area.y, width, area.height);
                columns.push(Placement { node, area });
                x += width + gap;
            }
        }
        // A strip must have a cell for each replica, because any of them may have a client.
        let needs_strip = nodes.len() < scene.replicas.len();
        let ring = KeyRing::new(scene, area).filter(|ring| !needs_strip || ring.has_all_replicas());
        Some(Self {
            scene,
            area,
            columns,
            walls,
            ring,
        })
    }

    fn has_strip(&self) -> bool {
        self.columns.len() < self.scene.replicas.len()
    }

    /// Takes the rows for the ring and for as many of its keys as possible.
    fn take_ring(&self, budget: &mut RowBudget) -> u16 {
        match &self.ring {
            Some(ring) if budget.left >= MIN_RING_HEIGHT => budget.take_up_to(ring.height()),
            _ => 0,
        }
    }

    /// Divides the rows among the parts, the most important first. The band gets all that remain.
    fn heights(&self) -> Heights {
        let scene = self.scene;
        let height = scene.height_for_cards(self.area);
        let mut budget = RowBudget { left: height };
        let client_rows = row_if(!scene.has_cache());
        let mut heights = Heights {
            cards: budget.take(1),
            names: budget.take(1),
            ..Heights::default()
        };
        heights.cards += budget.take(1);
        heights.clients = budget.take(client_rows);
        match (&self.ring, self.has_strip()) {
            (Some(_), false) => heights.ring = self.take_ring(&mut budget),
            (Some(_), true) => heights.strip = self.take_ring(&mut budget),
            (None, true) => heights.strip = budget.take(STRIP_HEIGHT),
            (None, false) => {}
        }

        let has_band = self.columns.len() > 1 || scene.has_logs();
        if height < MIN_HEIGHT_FOR_BAND && !scene.has_cache() {
            heights.cards += budget.take(1);
        }
        let mut band = budget.take_up_to(LOW_BAND_HEIGHT * row_if(has_band));
        if heights.ring > 0 {
            let view = &scene.snapshot.view;
            let has_grown = view.replicas.len() > scene.snapshot.scenario.replicas.len();
            // The cards give a row to the line that closes the ring. Once members change, they need
            // it for their notes, and the band gives one instead.
            if (has_grown || view.transfer.is_some()) && band == LOW_BAND_HEIGHT {
                band -= 1;
                budget.left += 1;
                heights.cards += budget.take_up_to(4 - heights.cards);
            } else {
                heights.cards += budget.take_up_to(3 - heights.cards);
            }
            heights.ring += budget.take(1);
        } else {
            heights.cards += budget.take_up_to(4 - heights.cards);
        }
        let mut clients = scene.snapshot.view.active_clients();
        if clients.any(|(_, client)| is_balanced(client)) {
            heights.balancer = budget.take(client_rows);
        }
        heights.zones = budget.take(row_if(scene.has_zones()));
        // The row of the stems matters for the bracket of a leaderless write, but less than block
        // letters do if the balancer has taken a row.
        let prefers_stems = !scene.has_logs() && heights.balancer == 0;
        if prefers_stems {
            heights.stems = budget.take(client_rows);
        }
        heights.ring_gap = budget.take(row_if(self.ring.is_some()));
        band += budget.take(row_if(has_band));
        let width = self.columns[0].area.width;
        let usual = if width < MIN_WIDTH_FOR_LETTERS {
            NARROW_CARD_HEIGHT
        } else {
            LOW_CARD_HEIGHT
        };
        heights.cards += budget.take_up_to(usual - heights.cards);

        budget.take_up_to(FULL_BAND_HEIGHT * row_if(has_band) - band);
        if !prefers_stems {
            heights.stems = budget.take(client_rows);
        }
        if width >= 3 * DOUBLED_CARD_HEIGHT {
            heights.cards += budget.take(DOUBLED_CARD_HEIGHT - heights.cards);
        }
        heights
    }

    /// Returns the part of each card's column that lies in `rows`.
    fn in_rows(&self, rows: Rect) -> Vec<Placement> {
        let place = |column: &Placement| Placement {
            node: column.node,
            area: column.area.intersection(rows),
        };
        self.columns.iter().map(place).collect()
    }

    /// Returns the quorums whose brackets have room.
    fn shown_quorums(&self, heights: Heights, band: Rect) -> Quorums<'a> {
        let scene = self.scene;
        let mut quorums = Quorums::of(scene);
        // A read's bracket and a fork compete for the band. The bracket takes priority for a short
        // time after the read.
        let now = scene.snapshot.view.position.time;
        let read_end = quorums.read.and_then(|read| read.returned);
        let is_read_old = read_end.is_some_and(|end| now.since(end.time()) > READ_BEFORE_FORK);
        if band.height < 3 || (scene.fork.is_some() && is_read_old) {
            quorums.read = None;
        }
        if heights.stems == 0 {
            quorums.write = None;
        }
        quorums
    }

    /// Draws the name of each replica. Marks the members of a quorum whose bracket is not drawn, and
    /// those that are in both.
    fn draw_names(&self, bracketed: &Quorums<'_>, row: Rect, buffer: &mut Buffer) {
        let quorums = Quorums::of(self.scene);
        let lacks_bracket = quorums.write.is_some() && bracketed.write.is_none();
        for place in self.in_rows(row) {
            let mut marks = quorums.marks(place.node, self.scene.styles);
            marks.retain(|_| lacks_bracket || quorums.is_in_both(place.node));
            self.scene.draw_name(place, marks, buffer);
        }
    }

    /// Draws all parts. Returns the area of each replica.
    pub(super) fn draw(&self, buffer: &mut Buffer, layout: &mut NetworkLayout) -> Vec<Placement> {
        let scene = self.scene;
        let heights = self.heights();
        let (gap_above, gap_below) = if heights.ring > 0 {
            (heights.ring_gap, 0)
        } else {
            (0, heights.ring_gap)
        };
        let [
            ring,
            _,
            zones,
            balancer,
            clients,
            strip,
            _,
            names,
            cards,
            band,
        ] = self.area.layout(&Layout::vertical([
            Constraint::Length(heights.ring),
            Constraint::Length(gap_above),
            Constraint::Length(heights.zones),
            Constraint::Length(heights.balancer),
            Constraint::Length(heights.clients + heights.stems),
            Constraint::Length(heights.strip),
            Constraint::Length(gap_below),
            Constraint::Length(heights.names),
            Constraint::Length(heights.cards),
            Constraint::Fill(1),
        ]));
        let quorums = self.shown_quorums(heights, band);

        if let Some(key_ring) = &self.ring
            && !ring.is_empty()
        {
            key_ring.draw(ring, buffer);
        }
        let mut places = self.draw_strip(strip, buffer);

        let anchors = if places.is_empty() {
            &self.columns
        } else {
            &places
        };
        // The walls end below a strip, which has the replicas of all sides.
        let top = if heights.strip > 0 { names.y } else { zones.y };
        let bottom = band.bottom().min(band.y + FULL_BAND_HEIGHT);
        let walls = Walls {
            columns: self.walls.clone(),
            area: Rect::new(self.area.x, top, self.area.width, bottom - top),
        };
        self.draw_zones(zones, buffer);
        let client_rows = Rect {
            height: clients.height - row_if(quorums.write.is_some()),
            ..clients
        };
        let lines = draw_client_row(scene, anchors, &walls, client_rows, buffer);
        self.draw_balancer(&lines, anchors, balancer, buffer);
        self.draw_names(&quorums, names, buffer);
        let fills = self.in_rows(cards);
        scene.draw_keys(&fills, buffer);

        let with_names = self.in_rows(names.union(cards));
        let areas = with_names.iter().map(|place| place.area).collect();
        let mut surface = Surface::new(self.area, areas, buffer);
        quorums.draw_write(scene, anchors, &mut surface, client_rows.bottom());
        let band = band.intersection(walls.area);
        *layout = self.draw_band(&quorums, &fills, walls, band, &mut surface);
        places.extend(with_names);
        places
    }

    fn draw_band(
        &self,
        quorums: &Quorums<'_>,
        cards: &[Placement],
        walls: Walls,
        area: Rect,
        surface: &mut Surface<'_>,
    ) -> NetworkLayout {
        let scene = self.scene;
        let nodes: Vec<NodeId> = cards.iter().map(|card| card.node).collect();
        let links = Link::between_all(scene, &nodes);
        let fork = scene.fork.as_ref().filter(|_| quorums.read.is_none());
        let mut band = Band::new(scene, fork, &links, cards, area);
        let details = band.draw_details(surface);
        let network = Network {
            scene,
            wires: band.wires,
            walls,
            cards,
        };
        network.draw_lines(surface);
        quorums.draw_read(scene, cards, surface, area.y);
        let layout = network.draw_details(surface);
        if details.is_empty() && area.height >= LOW_BAND_HEIGHT {
            draw_convergence(scene, surface, area.bottom() - 1);
        }
        layout
    }

    /// Draws the strip of all replicas, or the ring in its place. Returns the area of each replica.
    fn draw_strip(&self, area: Rect, buffer: &mut Buffer) -> Vec<Placement> {
        let scene = self.scene;
        if area.is_empty() {
            return Vec::new();
        }
        if let Some(ring) = &self.ring {
            return ring.draw(area, buffer);
        }
        let owners: Vec<NodeId> = self.columns.iter().map(|column| column.node).collect();
        Strip {
            scene,
            owners: &owners,
        }
        .render(area, buffer);
        strip_cells(scene, area)
    }

    fn draw_zones(&self, row: Rect, buffer: &mut Buffer) {
        let scene = self.scene;
        let mut canvas = Canvas::new(row, buffer);
        for zone in self
            .columns
            .chunk_by(|left, right| self.share_zone_label(left, right))
        {
            let left = zone[0].area.left();
            let width = usize::from(zone[zone.len() - 1].area.right() - left);
            let name = clip(scene.zone_name(zone[0].node), width, "…");
            let rule = format!(" {}", "─".repeat(width.saturating_sub(name.width() + 1)));
            let name = scene.styles.span(name, ColourRole::Title);
            canvas.put(
                left,
                row.y,
                name + scene.styles.span(rule, ColourRole::Border),
            );
        }
    }

    /// Returns true if two neighbouring cards are in one zone, and no wall stands between them.
    fn share_zone_label(&self, left: &Placement, right: &Placement) -> bool {
        let between = left.area.x..right.area.x;
        let has_wall = self.walls.iter().any(|x| between.contains(x));
        !has_wall && self.scene.zone_name(left.node) == self.scene.zone_name(right.node)
    }

    /// Draws the load balancer, with a line to the replica that it chose last.
    fn draw_balancer(
        &self,
        lines: &[ClientLine],
        anchors: &[Placement],
        row: Rect,
        buffer: &mut Buffer,
    ) {
        let styles = self.scene.styles;
        let mut canvas = Canvas::new(row, buffer);
        let centre = middle(row);
        let balanced = lines.iter().filter(|line| line.is_balanced);
        let mut text = " load balancer ".to_owned();
        if let Some(last) = balanced.max_by_key(|line| line.operation) {
            let anchor = anchor_of(anchors, last.node);
            if let Some(x) = anchor {
                let corners = [(centre, row.y), (x, row.y), (x, row.y + 1)].map(Position::from);
                canvas.path(&corners, styles.style(ColourRole::Text));
            }
            let name = self.scene.snapshot.replica_name(last.node);
            // The label hides the line to a card right below it.
            let reach = cells(text.width() + name.width()) / 2;
            let is_below = anchor.is_some_and(|x| x.abs_diff(centre) <= reach);
            let arrow = if is_below { '▼' } else { '→' };
            text = format!("{text}{arrow} {name} ");
        }
        let label = styles.span(text, ColourRole::Raised);
        let start = canvas.centred_on(centre, label.width());
        canvas.put(start, row.y, label);
    }
}

/// Draws the clients of `cards`, each on its side of the walls. Returns the lines that had room.
///
/// If the latest operation does not fit between two walls, it is drawn across them.
pub(super) fn draw_client_row(
    scene: &Scene<'_>,
    cards: &[Placement],
    walls: &Walls,
    area: Rect,
    buffer: &mut Buffer,
) -> Vec<ClientLine> {
    let mut anchored = Vec::new();
    for line in &scene.clients {
        if let Some(anchor) = anchor_of(cards, line.node) {
            anchored.push(AnchoredLine { line, anchor });
        }
    }
    let contains = |side: &Rect, x: u16| (side.left()..side.right()).contains(&x);
    let mut sides: Vec<Rect> = walls
        .sides()
        .iter()
        .map(|side| side.intersection(area))
        .collect();
    let has_room = anchored.first().is_none_or(|latest| {
        let width = latest.line.shortest_named_form().width();
        let fits = |side: &&Rect| width <= side.width.into() && !side.is_empty();
        sides
            .iter()
            .filter(fits)
            .any(|side| contains(side, latest.anchor))
    });
    if !has_room {
        sides = vec![area];
    }

    let mut drawn = Vec::new();
    for side in sides {
        let here: Vec<AnchoredLine<'_>> = anchored
            .extract_if(.., |line| contains(&side, line.anchor))
            .collect();
        let count = draw_lines(&mut Canvas::new(side, buffer), &here, scene.styles);
        drawn.extend(here[..count].iter().map(|anchored| anchored.line.clone()));
    }
    drawn
}

/// Says in the middle of the row `y` when the last write reached every replica, provided that
/// nothing is going on.
pub(super) fn draw_convergence(scene: &Scene<'_>, surface: &mut Surface<'_>, y: u16) {
    let snapshot = scene.snapshot;
    let ledger = snapshot.run.ledger();

    let was_written = ledger.records(scene.focus().key()).next().is_some();
    let Some(since) = ledger.converged_since else {
        return;
    };
    if is_calm(scene) && was_written && !snapshot.has_question() && scene.replicas.len() > 1 {
        let time = short_duration(since.since(SimTime::ZERO));
        // The blanks keep the words apart from a client's line in the same row.
        let text = format!("   converged at {time}   ");
        let line = Line::from(scene.styles.span(text, ColourRole::Dim));
        let area = surface.area();
        for centre in [middle(area), area.right(), area.left()] {
            let x = surface.canvas().centred_on(centre, line.width());
            if surface.put_if_clear(Position::new(x, y), &line).is_some() {
                return;
            }
        }
    }
}

/// Returns true if nothing is in flight, open or broken.
fn is_calm(scene: &Scene<'_>) -> bool {
    let snapshot = scene.snapshot;
    let is_idle = scene.chips.is_empty()
        && snapshot.view.open.is_empty()
        && snapshot.view.transfer.is_none()
        && snapshot.dropped_messages.is_empty();
    let is_healthy = snapshot.view.partitions.is_empty()
        && !snapshot.is_cache_wrong(scene.focus().key())
        && scene.replicas.iter().all(|node| snapshot.is_up(*node));
    is_idle && is_healthy
}

fn anchor_of(places: &[Placement], node: NodeId) -> Option<u16> {
    let place = places.iter().find(|place| place.node == node)?;
    Some(middle(place.area))
}
