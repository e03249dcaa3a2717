//! Draws the messages on their wires.
//!
//! A chip has covered as much of its wire as of its latency, but it never passes a wall or the mark
//! of a cut. It waits there until it is due, because the simulation drops a message only then. If the
//! cut heals first, the chip goes on.

use std::cmp::Reverse;

use laggard_sim::{DropReason, NodeId, NodeStatus, SharedSort};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{DroppedMessage, SeveredCopy};
use ratatui::{
    layout::{Position, Rect},
    text::{Line, Span},
};

use super::{
    layout::NetworkLayout,
    links::{Link, LinkState},
    route::{Heading, Route},
    surface::{Aim, FULL_PROGRESS, Surface, fill_of},
    wire::Wire,
};
use crate::cluster::{
    canvas::middle,
    chips::{Chip, Payload, recent_drops},
    placement::Placement,
    scene::Scene,
};

/// With more chips than this, chips have short forms.
const MAX_LONG_CHIPS: usize = 3;
/// A short form is so narrow that this many would fit into a row.
const CROWDED_CHIPS_IN_A_ROW: usize = 10;

/// A note on a card stands in one of this many rows below it.
const ROWS_NEAR_CARD: u16 = 3;
const MAX_NAME_WIDTH: usize = 8;

pub(super) struct Traffic<'a, 'b> {
    pub(super) scene: &'a Scene<'a>,
    pub(super) wires: &'a [Wire<'a>],
    /// The coloured part of each card.
    pub(super) cards: &'a [Placement],
    pub(super) layout: &'a mut NetworkLayout,
    pub(super) surface: &'a mut Surface<'b>,
}

/// Returns the colour of the write that a link carries, if it carries one.
pub(super) fn colour_on(link: &Link, scene: &Scene<'_>) -> Option<String> {
    if !link.has_traffic || scene.is_busy() {
        return None;
    }
    let chip = scene.chips.iter().rfind(|chip| {
        chip.payload() == Payload::Write && link.joins(chip.message.from, chip.message.to)
    })?;
    let colour = chip.label(&scene.views).colour;
    (!colour.is_empty()).then_some(colour)
}

impl<'a> Traffic<'a, '_> {
    pub(super) fn draw(mut self) {
        let scene = self.scene;
        for dropped in recent_drops(scene.snapshot) {
            self.draw_drop(dropped);
        }
        for copy in scene.snapshot.severed_copies() {
            self.draw_severed(copy);
        }
        // Writes get their places first, and a short way before a long one, which has more room. On one
        // way, a chip near an end pushes the others towards the middle, so that none seems to overtake.
        let now = scene.snapshot.position().time;
        let mut chips: Vec<&Chip> = scene.chips.iter().collect();
        chips.shared_sort_by_key(|chip| {
            let progress = chip.covered(FULL_PROGRESS, now);
            let has_left_lately = progress < FULL_PROGRESS / 2;
            let sent = has_left_lately.then_some(Reverse(chip.message.id));
            let is_minor = chip.payload() != Payload::Write && chip.note.is_none();
            let wire = self.wire_between(chip.message.from, chip.message.to);
            let length = wire.map(|wire| wire.route.track.len());
            (
                chip.payload() == Payload::Repetition,
                is_minor,
                length,
                progress.min(FULL_PROGRESS - progress),
                sent,
            )
        });
        let mut announced = Vec::new();
        for chip in chips {
            let message = &chip.message;
            if let Some(wire) = self.wire_between(message.from, message.to) {
                self.draw_chip(chip, wire);
            } else if chip.is_arriving(scene.snapshot) && !announced.contains(&message.to) {
                announced.push(message.to);
                self.put_at_card(message.to, &scene.arrival_forms(chip, "▲ "));
            }
        }
        if !scene.has_logs() {
            self.draw_inboxes();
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

    fn wire_between(&self, one: NodeId, other: NodeId) -> Option<&'a Wire<'a>> {
        self.wires.iter().find(|wire| wire.link.joins(one, other))
    }

    /// Returns the index of the first cell of a route at which messages from `from` to `to` are
    /// stopped, or the length of the route if nothing stops them.
    fn limit(&self, route: &Route, from: NodeId, to: NodeId) -> usize {
        let length = route.track.len();
        if !self.scene.snapshot.blocks(from, to) {
            return length;
        }
        let ends = [from.min(to), from.max(to)];
        let marks = self.layout.cuts.iter().filter(|(cut, _)| *cut == ends);
        let obstacles: Vec<&Rect> = marks
            .map(|(_, mark)| mark)
            .chain(&self.layout.walls)
            .collect();
        let is_stopped =
            |cell: &Position| obstacles.iter().any(|obstacle| obstacle.contains(*cell));
        route
            .track
            .iter()
            .position(is_stopped)
            .unwrap_or(length / 2)
    }

    fn draw_chip(&mut self, chip: &Chip, wire: &Wire<'_>) {
        let route = &wire.route_from(chip.message.from);
        let scene = self.scene;
        let message = &chip.message;
        let limit = self.limit(route, message.from, message.to);
        let now = scene.snapshot.position().time;
        if scene.is_busy() {
            // There are too many messages for words, so each is a dot.
            let index = usize::from(chip.covered(cells(route.track.len()), now));
            if let Some(at) = route.track[..limit].get(index.min(limit.saturating_sub(2))) {
                self.surface.put_on_line(*at, self.dot(chip));
            }
            return;
        }

        let destination = self
            .is_shared(wire)
            .then(|| clip(scene.snapshot.replica_name(message.to), MAX_NAME_WIDTH, "…"));
        let mut forms = self.forms(chip, route.heading(), destination.as_deref());
        if self.has_drawn_copy_of(chip, route) {
            // Where copies fan out on one wire, those that have no room for a chip are dots.
            forms.retain(|form| {
                fill_of(form).is_some() || form.width() == 1 || !scene.styles.has_fills()
            });
        }
        let progress = chip.covered(FULL_PROGRESS, now);
        let Some(spot) = self.surface.put_moving_chip(route, &forms, progress, limit) else {
            return;
        };
        self.layout.chips.push((message.id, spot));
        if let Some(note) = chip.note.as_deref().filter(|note| !note.is_empty()) {
            self.draw_note(note, spot, route.heading());
        }
    }

    /// Returns true if a chip of the same content is on its way from the same sender in the same row.
    fn has_drawn_copy_of(&self, chip: &Chip, route: &Route) -> bool {
        let content = |chip: &Chip| (chip.message.from, chip.message.kind, chip.message.carries);
        let mut copies = self.scene.chips.iter().filter(|other| {
            content(other) == content(chip) && other.message.content == chip.message.content
        });
        let row = route.corners[1].y;
        let is_drawn = |copy: &Chip| {
            self.layout
                .chips
                .iter()
                .any(|(id, spot)| *id == copy.message.id && spot.y == row)
        };
        chip.payload() != Payload::Gossip && chip.note.is_none() && copies.any(is_drawn)
    }

    fn dot(&self, chip: &Chip) -> Span<'static> {
        let scene = self.scene;
        let sign = match chip.payload() {
            Payload::Write => "●",
            Payload::Gossip | Payload::Answer | Payload::Signal(_) => "○",
            Payload::Repetition => return scene.styles.span("·", ColourRole::Dim),
        };
        Span::styled(sign, scene.styles.ink(&chip.label(&scene.views).colour))
    }

    /// Returns the forms of a chip, the longest first. Gossip has no fill, and neither has a chip
    /// that could only stand beside a card. A `destination` is named behind the arrow.
    fn forms(
        &self,
        chip: &Chip,
        heading: Heading,
        destination: Option<&str>,
    ) -> Vec<Line<'static>> {
        let scene = self.scene;
        let styles = scene.styles;
        let label = chip.label(&scene.views);

        let mut texts: Vec<String> = label
            .forms
            .iter()
            .map(|form| match (destination, heading) {
                (None, _) => heading.attach(form),
                (Some(name), Heading::Right) => format!("{form} ► {name}"),
                (Some(name), Heading::Left) => format!("{name} ◄ {form}"),
            })
            .collect();
        let width = usize::from(self.surface.area().width);
        if chip.payload() == Payload::Repetition {
            let shortest = texts
                .last()
                .map(|text| styles.span(format!(" {text} "), ColourRole::Dim));
            return shortest
                .into_iter()
                .chain([self.dot(chip)])
                .map(Line::from)
                .collect();
        }
        let prominent = scene
            .chips
            .iter()
            .filter(|chip| chip.payload() != Payload::Repetition);
        if prominent.count() > MAX_LONG_CHIPS && scene.views.len() == 1 {
            let room = width / CROWDED_CHIPS_IN_A_ROW;
            let fitting = label.forms.iter().position(|form| form.len() <= room);
            let shortest = if chip.payload() == Payload::Gossip {
                2
            } else {
                1
            };
            let longest_kept = texts.len().saturating_sub(shortest);
            texts.drain(..fitting.unwrap_or(longest_kept).min(longest_kept));
        }

        let mut forms = Vec::new();
        if chip.payload() != Payload::Gossip {
            forms.extend(
                texts
                    .iter()
                    .map(|text| Line::from(label.span(text, styles))),
            );
        }
        let ink = styles.ink(&label.colour).bold();
        let unfilled = texts.iter().map(|text| format!(" {text} "));
        let unfilled = unfilled.chain(label.forms.last().cloned());
        forms.extend(unfilled.map(|text| Line::from(Span::styled(text, ink))));
        if chip.payload() != Payload::Gossip {
            forms.push(self.dot(chip).into());
        }
        forms
    }

    /// Says beside a chip what the user has done to its message, and bars its way.
    fn draw_note(&mut self, note: &str, chip: Rect, heading: Heading) {
        let styles = self.scene.styles;
        let ahead = match heading {
            Heading::Right => Some(chip.right()),
            Heading::Left => chip.x.checked_sub(1),
        };
        if let Some(x) = ahead {
            let bar = styles.span("┃", ColourRole::Trouble);
            self.surface.put_on_line(Position::new(x, chip.y), bar);
        }

        let note = Line::from(styles.span(note, ColourRole::Trouble));
        let area = self.surface.area();
        let x = self.surface.canvas().centred_on(middle(chip), note.width());
        let below = chip.bottom()..area.bottom();
        let above = (area.top()..chip.y).rev();
        for y in below.chain(above) {
            if self
                .surface
                .put_if_clear(Position::new(x, y), &note)
                .is_some()
            {
                return;
            }
        }
    }

    /// Marks the place that a copy had reached when its sender crashed.
    fn draw_severed(&mut self, copy: &SeveredCopy) {
        let scene = self.scene;
        let message = &copy.message;
        let Some(wire) = self.wire_between(message.from, message.to) else {
            return;
        };
        let chip = Chip::of_severed(copy);
        let names = chip.label(&scene.views).forms;
        let forms: Vec<Line<'_>> = names
            .iter()
            .map(|name| format!(" × {name} dropped "))
            .chain(["×".to_owned()])
            .map(|text| scene.styles.span(text, ColourRole::Trouble).into())
            .collect();
        let route = wire.route_from(message.from);
        let progress = chip.covered(FULL_PROGRESS, copy.at);
        self.surface
            .put_moving_chip(&route, &forms, progress, route.track.len());
    }

    /// Marks the place at which a message has just been dropped.
    fn draw_drop(&mut self, dropped: &DroppedMessage) {
        let styles = self.scene.styles;
        let texts: &[&str] = match dropped.reason {
            DropReason::Partition(_) => &["×"],
            _ => &[" × dropped ", "×"],
        };
        let line = |text: &&str| Line::from(styles.span(*text, ColourRole::Trouble));
        let forms: Vec<Line<'_>> = texts.iter().map(line).collect();
        let Some(wire) = self.wire_between(dropped.from, dropped.to) else {
            return;
        };
        if wire.link.state == LinkState::Cut {
            // Its mark is a cross already.
            return;
        }
        let route = wire.route_from(dropped.from);
        let limit = self.limit(&route, dropped.from, dropped.to);
        if matches!(dropped.reason, DropReason::Partition(_)) && limit == route.track.len() {
            // The cut has healed since.
            return;
        }
        for form in &forms {
            // A short reach lets the drops on one wire share a mark.
            let aim = Aim {
                target: limit.saturating_sub(1),
                reach: Some(form.width() / 2 + 2),
                limit: Some(limit),
            };
            if self.surface.put_along(&route, form, aim).is_some() {
                return;
            }
        }
    }

    /// Counts the messages that wait until a frozen replica thaws.
    fn draw_inboxes(&mut self) {
        let scene = self.scene;
        for card in self.cards {
            let replica = scene.snapshot.replica(card.node);
            if replica.status == NodeStatus::Frozen && replica.inbox > 0 {
                let forms = [" waiting", " wait"].map(|words| {
                    let text = format!(" {}{words} ", replica.inbox);
                    Line::from(scene.styles.span(text, ColourRole::Trouble))
                });
                self.put_at_card(card.node, &forms);
            }
        }
    }

    /// Draws the first of `forms` that has room below a card.
    fn put_at_card(&mut self, node: NodeId, forms: &[Line<'_>]) {
        let Some(card) = self.cards.iter().find(|card| card.node == node) else {
            return;
        };
        let area = card.area;
        for form in forms
            .iter()
            .filter(|form| cells(form.width()) <= area.width)
        {
            let x = self.surface.canvas().centred_on(middle(area), form.width());
            for y in area.bottom()..area.bottom() + ROWS_NEAR_CARD {
                if self
                    .surface
                    .put_if_clear(Position::new(x, y), form)
                    .is_some()
                {
                    return;
                }
            }
        }
    }
}
