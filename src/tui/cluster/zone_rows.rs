//! Arranges one row of low cards for each zone, with the zone's name on the left and its clients on
//! the right.
//!
//! ```text
//!       1 ams      2 ber      3 par
//! eu    ░░░░░░░░   ░░░░░░░░   ░░░░░░░░   Ann wrote 15 OK
//!       ░░░░░░░░   ░░░░░░░░   ░░░░░░░░   via ams+ber
//! ━━━━━━━━━━━━━━━━━━━━━━━━━━━━ PARTITION ━━━━━━━━━━━━━━━
//!       4 hkg      5 sin      6 tyo
//! asia  ░░░░░░░░   ░░░░░░░░   ░░░░░░░░   Ben read 12 STALE
//! ```

use laggard_lab::text::{clip, join};
use laggard_sim::NodeId;
use ratatui::{buffer::Buffer, layout::Rect, text::Line};
use unicode_width::UnicodeWidthStr;

use super::{
    canvas::{Canvas, first_fitting},
    clients::ClientLine,
    grid::{Group, Grouping, groups},
    lanes::{arrival_forms, arrivals},
    scene::{Placement, Scene},
};
use crate::{
    terminal::{paint::cells, theme::ColourRole},
    tui::spacing::row_if,
};

const MIN_CARD_WIDTH: u16 = 14;
const MAX_CARD_WIDTH: u16 = 24;
/// The rows of a card, including the row of its name.
const MIN_CARD_HEIGHT: u16 = 3;
const MAX_CARD_HEIGHT: u16 = 7;
const MAX_ZONE_WIDTH: usize = 8;
const MIN_CLIENT_WIDTH: u16 = 21;
const GAP: u16 = 2;

pub(super) struct ZoneRows<'a> {
    scene: &'a Scene<'a>,
    area: Rect,
    zones: Vec<Group>,
    /// The columns on the left of the cards.
    margin: u16,
    card_width: u16,
    card_height: u16,
    /// The rows from one zone to the next, without walls.
    pitch: u16,
    /// The first column of the clients.
    clients_x: u16,
}

impl<'a> ZoneRows<'a> {
    /// Arranges a card for each of `nodes`. Returns `None` if there are no zones, or if a zone does
    /// not fit into one row.
    pub(super) fn new(scene: &'a Scene<'a>, nodes: &[NodeId], area: Rect) -> Option<Self> {
        if !scene.has_zones() || scene.has_logs() {
            return None;
        }
        let zones = groups(scene, nodes, Grouping::BySideAndZone);
        let names = zones.iter().filter_map(|zone| zone.zone.as_deref());
        let margin = cells(names.map(str::width).max()?.min(MAX_ZONE_WIDTH) + 1);
        let columns = cells(zones.iter().map(|zone| zone.nodes.len()).max()?);
        let room = area.width.checked_sub(margin + MIN_CLIENT_WIDTH)?;
        let card_width = (room / columns).checked_sub(GAP)?.min(MAX_CARD_WIDTH);

        let walls = zones.iter().filter(|zone| zone.is_behind_wall).count();
        let pitch = area.height.checked_sub(cells(walls))? / cells(zones.len());
        let pitch = pitch.min(MAX_CARD_HEIGHT + 1);
        let card_height = pitch - row_if(pitch > MIN_CARD_HEIGHT);
        if card_width < MIN_CARD_WIDTH || card_height < MIN_CARD_HEIGHT {
            return None;
        }
        Some(Self {
            scene,
            area,
            zones,
            margin,
            card_width,
            card_height,
            pitch,
            clients_x: area.x + margin + columns * (card_width + GAP),
        })
    }

    /// Draws all zones. Returns the area of each replica.
    pub(super) fn draw(&self, buffer: &mut Buffer) -> Vec<Placement> {
        let scene = self.scene;
        let mut places = Vec::new();
        let mut bodies = Vec::new();
        let mut y = self.area.y;
        for zone in &self.zones {
            if zone.is_behind_wall {
                self.draw_wall(y, buffer);
                y += 1;
            }
            for (column, &node) in (0..).zip(&zone.nodes) {
                let x = self.area.x + self.margin + column * (self.card_width + GAP);
                let area = Rect::new(x, y, self.card_width, self.card_height);
                places.push(Placement { node, area });

                let next = arrivals(scene, node).next();
                let remarks = next.map_or_else(Vec::new, |chip| arrival_forms(scene, chip, "▼ "));
                let area = Rect::new(x, y, self.card_width, 1);
                scene.draw_name(Placement { node, area }, remarks, buffer);
                let area = Rect::new(x, y + 1, self.card_width, self.card_height - 1);
                bodies.push(Placement { node, area });
            }
            self.draw_margins(zone, y + 1, buffer);
            y += self.pitch;
        }
        scene.draw_cards(scene.focus(), &bodies, buffer);
        places
    }

    fn draw_wall(&self, y: u16, buffer: &mut Buffer) {
        let Rect { x, width, .. } = self.area;
        let mut canvas = Canvas::new(self.area, buffer);
        let wall = "━".repeat(width.into());
        canvas.put(x, y, self.scene.styles.span(wall, ColourRole::Trouble));
        if let Some(mut label) = first_fitting(self.scene.wall_labels(), width / 2) {
            label.spans.insert(0, " ".into());
            label.push_span(" ");
            canvas.put(canvas.centred_on(x + width / 2, label.width()), y, label);
        }
    }

    /// Draws the name of a zone, and as many of its clients as fit, from the row `top` on.
    fn draw_margins(&self, zone: &Group, top: u16, buffer: &mut Buffer) {
        let scene = self.scene;
        let mut canvas = Canvas::new(self.area, buffer);
        let name = zone.zone.as_deref().unwrap_or_default();
        let label = clip(name, MAX_ZONE_WIDTH, "…");
        canvas.put(
            self.area.x,
            top,
            scene.styles.span(label, ColourRole::Title),
        );

        let sides = &scene.snapshot.view.sides;
        let side = sides.iter().find(|side| side.contains(&zone.nodes[0]));
        let is_here = |client: &&ClientLine| {
            scene.zone_name(client.node) == name
                && side.is_some_and(|side| side.contains(&client.node))
        };
        let width = self.area.right() - self.clients_x;
        let rows = (top..top + self.pitch.saturating_sub(2).max(1)).step_by(2);
        for (y, client) in rows.zip(scene.clients.iter().filter(is_here)) {
            if let Some(line) = first_fitting(client.forms[1..].iter().cloned(), width) {
                canvas.put(self.clients_x, y, line);
            }
            if let Some(line) = first_fitting(self.place_forms(client), width) {
                canvas.put(self.clients_x, y + 1, line);
            }
        }
    }

    /// Returns the forms of the line below a client: the replicas of its quorum, or else the replica
    /// that it uses.
    fn place_forms(&self, client: &ClientLine) -> Vec<Line<'static>> {
        let snapshot = self.scene.snapshot;
        let mut forms = vec![format!("at {}", snapshot.replica_name(client.node))];
        let operation = client
            .operation
            .and_then(|op| snapshot.operations.operation(op));
        if let Some(operation) = operation
            && operation.answered.len() > 1
        {
            let answered = operation.answered.iter();
            let names = join(answered.map(|node| snapshot.replica_name(*node)), "+");
            forms.insert(0, format!("via {names}"));
        }
        let dim = |text| Line::from(self.scene.styles.span(text, ColourRole::Dim));
        forms.into_iter().map(dim).collect()
    }
}
