//! Arranges all cards in one row.
//!
//! ```text
//! ring  oslo ───► lima ───► tokyo ───►        the ring, with a row for each key
//!       ╭─── load balancer ─────────╮         balancer
//!  Ann wrote green OK      ┃  Ben read blue   clients
//!       │                  ┃        │         their stems, or the quorum of a write
//! ╭ eu ───────────────────╮┃╭ us ────────╮    zones
//! │1 oslo       2 lima    │┃│3 tokyo     │    names
//! │░░░░░░░░░░   ░░░░░░░░░░│┃│░░░░░░░░░░░░│    cards
//! │     ╰── v2 ► ──╯      │┃│            │    the layers below the cards
//! ```
//!
//! Each layer has rows of its own. These depend only on the area and on the kind of cluster, and
//! never on what is happening in it, so that the cards hold still.

mod low;

use laggard_sim::{NodeId, data::Value};
use laggard_support::{text::join, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{Highlight, Place};
use ratatui::{
    buffer::Buffer,
    layout::{Margin, Position, Rect},
    text::Line,
    widgets::{Clear, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{
    anomaly_steps::AnomalySteps,
    banner::{Banner, LETTERED_HEIGHT, Tone},
    below_cards::{Above, BelowCards, wants_fork},
    canvas::{Canvas, middle},
    clients::{AnchoredLine, ClientLine, draw_lines, is_balanced},
    counter_sums::has_counters,
    network::{
        Network,
        arcs::Stop,
        layout::{Layer, NetworkLayout},
        links::Link,
        surface::Surface,
        walls::Walls,
    },
    placement::{Placement, row_along},
    printed::draw_printed_lines,
    quorum::Quorums,
    ring::{KeyRing, MIN_RING_HEIGHT},
    scene::{CardLabels, Scene},
    strip::{STRIP_HEIGHT, Strip, strip_cells},
    verdict::CardVerdict,
    zones::draw_boxes,
};
use crate::{
    drawn::{Drawn, Statement},
    spacing::{RowBudget, row_if, split_top},
};

const MIN_CARD_WIDTH: u16 = 11;
/// The maximum width of a card. It keeps a lone card from being wider than a card in a two-replica
/// cluster on a large screen.
const MAX_CARD_WIDTH: u16 = 96;
/// The usual height of a card, which has room for a verdict in block letters.
pub(super) const CARD_HEIGHT: u16 = 8;
/// A narrower card has no room for letters of twice the size, so more rows would stay empty.
const MIN_WIDTH_FOR_DOUBLING: u16 = 42;
/// A narrower card would hold block letters for hardly any value.
const MIN_WIDTH_FOR_LETTERS: u16 = 16;
/// The height of a card that has room for a verdict of three rows.
const SMALL_CARD_HEIGHT: u16 = 5;
/// The height of a card whose value and verdict are in ordinary type.
const PLAIN_CARD_HEIGHT: u16 = 5;
/// With fewer columns for a card and its gap, a word of five block letters does not fit.
const MIN_PITCH_FOR_WORDS: u16 = 22;
/// A value of this many block letters fits into a narrow card too.
const SHORT_VALUE_WIDTH: usize = 3;
/// The height of a card with block letters of twice the size.
pub(super) const DOUBLED_CARD_HEIGHT: u16 = 13;
/// The rows below the cards that have room for two lanes and the sides, or for a fork.
const LOW_HEIGHT_BELOW: u16 = 4;
/// This many rows below the cards have room for everything, with blank rows between.
const FULL_HEIGHT_BELOW: u16 = 11;
/// The rows below the cards that the end of the zones' boxes and the trunk take.
const ZONE_HEIGHT_BELOW: u16 = 2;
/// In a lower area, the cards need the rows more than the wires do.
const MIN_HEIGHT_FOR_WIRES: u16 = 8;

/// The rows of each layer, from the top.
#[derive(Debug, Default, Clone, Copy)]
struct Heights {
    /// The rows of the ring if it is above the clients. Otherwise it takes the place of the strip.
    ring: u16,
    ring_gap: u16,
    balancer: u16,
    clients: u16,
    strip: u16,
    stems: u16,
    zones: u16,
    names: u16,
    cards: u16,
}

/// The areas of the layers. `below` has all that are below the cards.
#[derive(Debug, Clone, Copy)]
struct Areas {
    ring: Rect,
    balancer: Rect,
    clients: Rect,
    strip: Rect,
    stems: Rect,
    zones: Rect,
    names: Rect,
    cards: Rect,
    below: Rect,
}

impl Heights {
    fn divide(self, area: Rect) -> Areas {
        let mut rest = area;
        let mut next = |rows| {
            let layer;
            [layer, rest] = split_top(rest, rows);
            layer
        };
        let ring = next(self.ring);
        next(self.ring_gap);
        Areas {
            ring,
            balancer: next(self.balancer),
            clients: next(self.clients),
            strip: next(self.strip),
            stems: next(self.stems),
            zones: next(self.zones),
            names: next(self.names),
            cards: next(self.cards),
            below: next(FULL_HEIGHT_BELOW),
        }
    }
}

pub(super) struct CardRow<'a> {
    scene: &'a Scene<'a>,
    area: Rect,
    /// The columns of each card, from left to right.
    columns: Vec<Placement>,
    /// The width of a card beside a wall. The letters suit it, so that a partition does not change them.
    least_width: u16,
    /// The column of each wall.
    walls: Vec<u16>,
    /// The columns of the box of each zone. A zone that a wall divides has a box on each side.
    zones: Vec<Stop>,
    ring: Option<KeyRing<'a>>,
}

impl<'a> CardRow<'a> {
    /// Arranges a card for each of `nodes`. Returns `None` if the cards would be too narrow.
    pub(super) fn new(scene: &'a Scene<'a>, nodes: &[NodeId], area: Rect) -> Option<Self> {
        let order = scene.sides(nodes).concat();
        let are_together = |left: &NodeId, right: &NodeId| {
            !scene.has_wall_between(*left, *right)
                && scene.zone_name(*left) == scene.zone_name(*right)
        };
        let groups: Vec<&[NodeId]> = order.chunk_by(are_together).collect();
        let count = cells(nodes.len());
        let borders = cells(groups.len().checked_sub(1)?);
        let gap = match area.width / count {
            0..=16 => 1,
            17..=22 => 2,
            _ => 3,
        };
        // A wall has a margin on each side, in which the edge of a zone's box stands.
        let margin = if gap == 1 || (gap == 2 && !scene.has_zones()) {
            1
        } else {
            2
        };
        let border_gap = 2 * margin + 1;
        let outer_margin = margin * u16::from(scene.has_zones());
        let gaps = (count - 1 - borders) * gap + borders * border_gap + 2 * outer_margin;
        let width = (area.width.checked_sub(gaps)? / count).min(MAX_CARD_WIDTH);
        let first_wall = (border_gap - gap) * u16::from(borders == 0);
        let least_width = width.min(area.width.saturating_sub(gaps + first_wall) / count);
        // Walls may push the cards up to two columns below their minimum width, so that a partition
        // does not change the arrangement.
        if (area.width + 1) / count <= MIN_CARD_WIDTH || width + 2 < MIN_CARD_WIDTH {
            return None;
        }

        let mut x = area.x + (area.width - gaps - width * count) / 2 + outer_margin;
        let mut columns: Vec<Placement> = Vec::new();
        let mut walls = Vec::new();
        let mut zones = Vec::new();
        for group in groups {
            let first = columns.len();
            if columns
                .last()
                .is_some_and(|left| scene.has_wall_between(left.node, group[0]))
            {
                walls.push(x - margin - 1);
            }
            for &node in group {
                let area = Rect::new(x, area.y, width, area.height);
                columns.push(Placement { node, area });
                x += width + gap;
            }
            x += border_gap - gap;
            if scene.has_zones() {
                zones.push(Stop {
                    nodes: group.to_vec(),
                    area: row_along(&columns[first..], area.y).outer(Margin::new(margin, 0)),
                });
            }
        }
        // A strip must have a cell for each replica, because any of them may have a client.
        let needs_strip = nodes.len() < scene.replicas.len();
        let ring = KeyRing::new(scene, area).filter(|ring| !needs_strip || ring.has_all_replicas());
        Some(Self {
            scene,
            area,
            columns,
            least_width,
            walls,
            zones,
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

    /// Returns the rows that a card can use. Cards that will hold one word in ordinary type leave
    /// more rows to the network. Only the preset decides that, so that no write moves a card.
    fn card_height(&self) -> u16 {
        let snapshot = self.scene.snapshot;
        let initial = snapshot.initial_version(snapshot.scenario.focus);
        let holds_one_word = snapshot.scenario.keys.len() == 1
            && initial.is_some_and(|version| {
                matches!(&version.value, Value::Text(text) if text.width() > SHORT_VALUE_WIDTH)
            });
        if holds_one_word && self.area.width / cells(self.columns.len()) < MIN_PITCH_FOR_WORDS {
            PLAIN_CARD_HEIGHT
        } else {
            CARD_HEIGHT
        }
    }

    /// Divides the rows among the layers, the most important first. Those below the cards get all
    /// that remain.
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
        // Below a strip, this row holds the verdict on a replica that has no card.
        heights.stems = budget.take(row_if(heights.strip > 0));

        let has_details = scene.has_logs() || has_counters(scene);
        let has_wires = self.columns.len() > 1 || scene.has_logs();
        if height < MIN_HEIGHT_FOR_WIRES && !scene.has_cache() {
            heights.cards += budget.take(1);
        }
        let mut below = budget.take_up_to(LOW_HEIGHT_BELOW * row_if(has_wires));
        heights.cards += budget.take_up_to(4 - heights.cards);
        let mut clients = scene.snapshot.active_clients();
        if clients.any(|(_, client)| is_balanced(client)) {
            heights.balancer = budget.take(client_rows);
        }
        heights.zones = budget.take(row_if(!self.zones.is_empty() && below == LOW_HEIGHT_BELOW));
        // This row has the line that closes the ring.
        let has_numbers = self.ring.as_ref().is_some_and(KeyRing::has_numbers);
        heights.ring += budget.take(row_if(heights.ring > 0 && !has_numbers));
        // The row of the stems matters for the quorum of a write, but less than block letters do if
        // the balancer or the reports of SQL servers take a row.
        let is_sql = scene.snapshot.replica(NodeId(0)).sql.is_some();
        let prefers_stems = !is_sql && heights.balancer == 0;
        if prefers_stems && heights.stems == 0 {
            heights.stems = budget.take(client_rows);
        }
        // The score of a workload takes its row from the wires, so that the cards keep their height.
        let has_score = scene.snapshot.has_had_workload();
        let spare_row = budget.take(row_if(has_wires && !has_score));
        below += spare_row;
        heights.cards += budget.take_up_to(SMALL_CARD_HEIGHT - heights.cards);
        let width = self.columns[0].area.width;
        let has_letters = width >= MIN_WIDTH_FOR_LETTERS;
        // Block letters matter more than space around the trunk, but less than the details.
        let needs_zone_rows = heights.zones > 0 && (has_details || !has_letters);
        below +=
            budget.take_up_to(ZONE_HEIGHT_BELOW * row_if(needs_zone_rows) + row_if(has_details));
        heights.ring_gap = budget.take(row_if(heights.ring > 0));

        // The last row of a program's card has its printed line.
        let usual = self.card_height() + row_if(scene.snapshot.runs_program());
        heights.cards += budget.take_up_to(usual - heights.cards);
        // If a single row is missing, the wires do without it, so that the cards keep their letters.
        // The sums of a counter and the reports of standbys need it more.
        let can_spare = !has_counters(scene) && !is_sql;
        if can_spare && heights.cards + spare_row == usual {
            heights.cards = usual;
        }

        budget.take_up_to((FULL_HEIGHT_BELOW * row_if(has_wires)).saturating_sub(below + 1));
        if heights.stems == 0 {
            heights.stems = budget.take(client_rows);
        }

        // Under a workload the cards change all the time, and larger ones would only flash more.
        if self.least_width >= MIN_WIDTH_FOR_DOUBLING && !has_score {
            heights.cards += budget.take_up_to(DOUBLED_CARD_HEIGHT - heights.cards);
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

    /// Like [`Self::in_rows`], but cards that are sliding have not reached their columns yet.
    fn sliding(&self, rows: Rect) -> Vec<Placement> {
        let Some(slide) = &self.scene.slide else {
            return self.in_rows(rows);
        };
        let mut places = slide.places(self.in_rows(rows));
        for place in &mut places {
            place.area = place.area.clamp(rows);
        }
        places
    }

    /// Draws all layers. Returns the area of each replica.
    pub(super) fn draw(&self, buffer: &mut Buffer, layout: &mut NetworkLayout) -> Vec<Placement> {
        let scene = self.scene;
        let areas = self.heights().divide(self.area);
        if let Some(ring) = &self.ring
            && !areas.ring.is_empty()
        {
            ring.draw(areas.ring, buffer);
        }
        let mut places = self.draw_strip(areas.strip, buffer);

        let quorums = Quorums::of(scene);
        let stray_verdict = self.verdict_without_card();
        let has_banners = areas.below.height >= LOW_HEIGHT_BELOW
            && stray_verdict.is_none()
            && (!areas.stems.is_empty() || quorums.read.is_none());
        let has_write_banner = has_banners && quorums.write.is_some();
        // Without a row of stems, the banner of the write takes the place of the read's.
        let write_row = if areas.stems.is_empty() {
            areas.below.y
        } else {
            areas.stems.y
        };
        let (anchors, client_rows) = match (places.is_empty(), has_write_banner) {
            (true, false) => (&self.columns, areas.clients.union(areas.stems)),
            (true, true) => (&self.columns, areas.clients),
            (false, _) => (&places, areas.clients),
        };
        // The walls begin below a strip, which has the replicas of all sides.
        let top = if places.is_empty() {
            areas.clients
        } else {
            areas.stems
        };
        let walls = Walls {
            columns: self.walls.clone(),
            area: Rect::new(
                self.area.x,
                top.y,
                self.area.width,
                areas.below.bottom() - top.y,
            ),
        };
        let (clients, client_lines) = draw_clients(scene, anchors, &walls, client_rows, buffer);
        let steps = self.draw_anomaly_steps(&clients, anchors, client_rows, buffer);
        scene.report(steps.unwrap_or(client_lines));
        self.draw_balancer(&clients, anchors, areas.balancer, buffer);

        for place in self.sliding(areas.names) {
            Clear.render(place.area, buffer);
            scene.draw_name(place, Vec::new(), buffer);
        }
        let cards = self.in_rows(areas.cards);
        let nodes: Vec<NodeId> = cards.iter().map(|card| card.node).collect();
        let links = Link::between_all(scene, &nodes);
        let enlarged = self.verdict_to_enlarge(areas.cards.height);
        let above = Above {
            scene,
            cards: &cards,
            zones: if areas.zones.is_empty() {
                &[]
            } else {
                &self.zones
            },
            links: &links,
            has_quorum: (has_banners && quorums.read.is_some())
                || (has_write_banner && areas.stems.is_empty()),
            wants_verdict: enlarged.is_some(),
        };
        let below = BelowCards::new(above, areas.below);

        let mut labels = self.card_labels(has_banners.then_some(&quorums));
        if let Some(verdict) = enlarged
            && !below.layers.verdict.is_empty()
        {
            labels.extend(verdict.full_label(scene.snapshot));
            let band = below.layers.verdict;
            scene.report(verdict.banner.draw_word(band, scene.styles, buffer));
        }
        let faces = draw_printed_lines(
            scene.snapshot,
            &self.sliding(areas.cards),
            scene.styles,
            buffer,
        );
        scene.draw_labelled_cards(&faces, &labels, self.least_width, buffer);

        *layout = self.draw_below(areas, walls, above, below, buffer);
        if has_banners {
            quorums.draw_write(scene, &self.columns, write_row, buffer);
            quorums.draw_read(scene, &self.columns, areas.below.y, buffer);
        }
        if let Some(banner) = stray_verdict {
            scene.report(banner.draw(areas.stems, scene.styles, buffer));
        }
        places.extend(self.in_rows(areas.names.union(areas.cards)));
        places
    }

    /// Replaces the clients' `lines` with the steps of an anomaly, unless they show them already.
    fn draw_anomaly_steps(
        &self,
        lines: &[ClientLine],
        anchors: &[Placement],
        area: Rect,
        buffer: &mut Buffer,
    ) -> Option<Drawn> {
        let scene = self.scene;
        let anomaly = AnomalySteps::of(scene)?;
        let has_line = |op| lines.iter().any(|line| line.operation == Some(op));
        if !anomaly.is_long() && anomaly.steps.iter().all(|step| has_line(step.operation)) {
            return None;
        }
        let rows = anomaly.rows(area.as_size(), scene.styles);
        let width = rows.iter().map(Line::width).max()?;
        Clear.render(area, buffer);
        let mut canvas = Canvas::new(area, buffer);
        let x = canvas.centred_on(
            anchor_of(anchors, anomaly.node).unwrap_or(middle(area)),
            width,
        );
        let mut drawn = Drawn::default();
        let last = Highlight::Operation(anomaly.steps.last()?.operation);
        drawn.add([last], join(&rows, "\n"), area);
        for (y, row) in (area.y..).zip(rows) {
            canvas.put(x, y, row);
        }
        Some(drawn)
    }

    /// Returns the newest verdict if only a band across the screen has room for its block letters.
    /// While the user changes a link, the wires need the rows.
    fn verdict_to_enlarge(&self, card_height: u16) -> Option<&CardVerdict<'a>> {
        let scene = self.scene;
        let verdict = scene.verdicts.first()?;
        let Place::Replica(node) = verdict.place else {
            return None;
        };
        // A fork says which writes are lost.
        if verdict.is_loss() && wants_fork(scene) {
            return None;
        }
        let card = self.columns.iter().find(|column| column.node == node);
        let has_letters = |width| verdict.banner.has_letters_within(width, scene.styles);
        // A verdict takes at most half of the rows that its key has on a card.
        let is_high = card_height / cells(scene.views.len()) / 2 >= LETTERED_HEIGHT;
        let fits_card = is_high && card.is_some_and(|card| has_letters(card.area.width));
        let needs_band = !fits_card && has_letters(self.area.width);
        (needs_band && scene.picked_link.is_none()).then_some(verdict)
    }

    /// Returns the banner of the newest verdict if its replica has no card, because it is only in the
    /// strip.
    fn verdict_without_card(&self) -> Option<Banner> {
        let verdict = self.scene.verdicts.first()?;
        let Place::Replica(node) = verdict.place else {
            return None;
        };
        if self.columns.iter().any(|column| column.node == node) {
            return None;
        }
        let name = self.scene.snapshot.replica_name(node);
        let mut banner = verdict.banner.standing_alone();
        banner
            .forms
            .insert(0, format!("{} at {name}", banner.forms[0]));
        Some(banner)
    }

    /// Returns the labels of the replicas that lead, are in both `quorums`, or have changed since
    /// they answered.
    fn card_labels(&self, quorums: Option<&Quorums<'_>>) -> CardLabels {
        let rivals = self.scene.snapshot.split_brain_primaries();
        let mut labels = CardLabels::new();
        for &Placement { node, area } in &self.columns {
            if quorums.is_some_and(|quorums| quorums.is_in_both(node)) {
                labels.insert(node, Banner::new(Tone::Strong, ["IN BOTH"]));
            } else if !rivals.contains(&node) {
                labels.extend(
                    self.scene
                        .role_banner(node, area.width)
                        .map(|role| (node, role)),
                );
            }
        }
        if let Some(quorums) = quorums {
            labels.extend(quorums.outdated_answers(self.scene));
        }
        labels
    }

    /// Draws the boxes of the zones, the walls, and the layers below the cards.
    fn draw_below(
        &self,
        areas: Areas,
        mut walls: Walls,
        above: Above<'_>,
        mut below: BelowCards<'_>,
        buffer: &mut Buffer,
    ) -> NetworkLayout {
        let Above {
            scene,
            cards,
            zones,
            ..
        } = above;
        let layers = below.layers;
        draw_boxes(scene, zones, areas.zones.union(layers.box_end), buffer);
        below.draw_details(scene, buffer);
        if let Some(remarks) = Statement::first_fitting(below.remarks, layers.remarks.width) {
            scene.report_items(remarks.items, &remarks.line, layers.remarks);
            remarks.line.render(layers.remarks, buffer);
        }
        if !layers.sides.is_empty() {
            self.draw_sides(layers.sides.y, buffer);
        }

        // A wall ends above the first layer that runs across all sides.
        let wide_layers = [layers.fork, layers.remarks, layers.verdict].into_iter();
        let first_wide = wide_layers
            .filter(|layer| !layer.is_empty())
            .map(Rect::top)
            .next();
        walls.area.height = first_wide.unwrap_or(walls.area.bottom()) - walls.area.y;
        let with_names = self.in_rows(areas.names.union(areas.cards));
        let with_names = with_names.iter().map(|place| place.area).collect();
        let mut surface = Surface::new(self.area, with_names, buffer);
        let [above_wires, _] = split_top(
            self.area,
            areas.below.y - self.area.y + row_if(above.has_quorum),
        );
        let [_, below_wires] = split_top(
            self.area,
            walls.area.bottom().min(layers.sides.y) - self.area.y,
        );
        for taken in [above_wires, layers.details, layers.box_end, below_wires] {
            surface.reserve(taken);
        }
        let network = Network {
            scene,
            wires: below.wires,
            wall_name_rows: areas.below.intersection(walls.area),
            walls,
            cards,
        };
        network.draw_lines(&mut surface);
        let layers = [
            (Layer::Clients, areas.clients),
            (Layer::Names, areas.names),
            (Layer::Cards, areas.cards),
            (Layer::Fork, layers.fork),
            (Layer::Sides, layers.sides),
            (Layer::Verdict, layers.verdict),
        ];
        NetworkLayout {
            layers: layers
                .into_iter()
                .filter(|(_, area)| !area.is_empty())
                .collect(),
            ..network.draw_details(&mut surface)
        }
    }

    /// Says in the row `y` what each side of a partition can do. Sides that can do the same get
    /// the form that fits the narrowest of them.
    fn draw_sides(&self, y: u16, buffer: &mut Buffer) {
        let scene = self.scene;
        let are_together =
            |left: &Placement, right: &Placement| !scene.has_wall_between(left.node, right.node);
        let sides: Vec<(Banner, Rect)> = self
            .columns
            .chunk_by(are_together)
            .map(|side| (scene.side_banner(side[0].node), row_along(side, y)))
            .collect();
        for (banner, area) in &sides {
            let alike = sides
                .iter()
                .filter(|(other, _)| other.forms.last() == banner.forms.last());
            let width = alike.fold(area.width, |width, (_, other)| width.min(other.width));
            banner.shortened_to(width).draw(*area, scene.styles, buffer);
        }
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

/// Draws the clients of `cards`, each on its side of the walls. Returns the lines that had room, and
/// what they tell.
///
/// If the latest operation does not fit between two walls, it is drawn across them.
fn draw_clients(
    scene: &Scene<'_>,
    cards: &[Placement],
    walls: &Walls,
    area: Rect,
    buffer: &mut Buffer,
) -> (Vec<ClientLine>, Drawn) {
    let mut anchored = Vec::new();
    let mut waiting_mark = None;
    for line in &scene.clients {
        let Some(place) = cards.iter().find(|place| place.node == line.node) else {
            continue;
        };
        let is_other_line = |other: &ClientLine| other.node == line.node && !other.is_marked;
        if line.is_marked && scene.clients.iter().any(is_other_line) {
            waiting_mark = Some((line.shortest_named_form(), place.area.x));
        } else {
            anchored.push(AnchoredLine {
                line,
                card: place.area,
            });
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
            .any(|side| contains(side, latest.anchor()))
    });
    if !has_room {
        sides = vec![area];
    }

    let mut lines = Vec::new();
    let mut drawn = Drawn::default();
    for side in sides {
        let here: Vec<AnchoredLine<'_>> = anchored
            .extract_if(.., |line| contains(&side, line.anchor()))
            .collect();
        let count = draw_lines(
            &mut Canvas::new(side, buffer),
            &here,
            scene.styles,
            &mut drawn,
        );
        lines.extend(here[..count].iter().map(|anchored| anchored.line.clone()));
    }
    // Where another client has the row, the acting one stands beside that one's stem.
    if let Some((mark, x)) = waiting_mark {
        Canvas::new(area, buffer).put_if_free(x, area.y + 1, mark);
    }
    (lines, drawn)
}

fn anchor_of(places: &[Placement], node: NodeId) -> Option<u16> {
    let place = places.iter().find(|place| place.node == node)?;
    Some(middle(place.area))
}
