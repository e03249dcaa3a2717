//! The cluster view: a card for each replica, network partitions, and the messages in flight. With many replicas the cards
//! shrink to tiles and the tiles to single cells.
//!
//! Three layouts arrange the cards and route the messages: rows ([`card_layout`]), the [`ring`], and a box for each of the
//! [`zones`].

mod card;
mod card_layout;
mod motion;
mod ring;
mod zones;

use std::collections::BTreeMap;

use unicode_width::UnicodeWidthStr;

use ratatui::{
    buffer::Buffer,
    layout::Size,
    widgets::{StatefulWidget, Widget},
};

use crate::{
    base::{KeyId, MessageId, NodeId, ZoneId},
    check::pluralize,
    lab::Snapshot,
    terminal::paint::{ColourRole, Painter, Rect, join, narrowed},
    terminal::theme::Styles,
};

use super::ui::{ClusterLayout, Ui};
pub(super) use card::{
    CardContext, answer_text, draw_frame, status_word, summary_line, summary_lines, value_spans,
};
pub(super) use card_layout::CardLayout;
use card_layout::{CardSize, LayoutGeometry, ZoneBox};
pub(super) use motion::{by_priority, has_arrived, index_on_path, label as message_label};

/// Draws the cluster. Returns its layout.
pub(super) fn draw(
    paint: &mut Painter<'_>,
    area: Rect,
    ui: &Ui,
    snapshot: &Snapshot,
) -> CardLayout {
    // Ring and zones have a line that explains them.
    let note_height = u16::from(ui.options.layout != ClusterLayout::Grid && area.height > 4);
    let room = Rect {
        height: area.height - note_height,
        ..area
    };
    let (mut layout, mut fallback) = choose_layout(ui.options.layout, snapshot, room);
    // Tiles and cells have no room for words: a line below them describes the selected replica.
    if !layout.size.has_frame() && room.height > 2 {
        let row = room.height - 1;
        (layout, fallback) = choose_layout(
            ui.options.layout,
            snapshot,
            Rect {
                height: row,
                ..room
            },
        );
        let line = summary_line(paint, CardContext::selected(ui, snapshot), area.width);
        paint.line(area, row, &line);
        let [fresh, stale] =
            [ColourRole::Fresh, ColourRole::Stale].map(|role| paint.glyphs.mark(role));
        let keys = if ui.export.is_none() {
            "  arrows pick "
        } else {
            " "
        };
        let legend = format!("{fresh} fresh  {stale} stale{keys}");
        if line.width() + legend.width() + 4 <= usize::from(area.width) {
            paint.text_right(area, row, &legend, ColourRole::Dim);
        }
    }
    if note_height > 0 {
        let note = match fallback {
            Some(why) => describe_fallback(why, layout.size, snapshot),
            None if ui.options.layout == ClusterLayout::Ring => describe_preference_lists(snapshot),
            None => describe_traffic(snapshot),
        };
        paint.text(
            area,
            area.height - 1,
            paint.clip(&note, area.width.into()),
            ColourRole::Dim,
        );
    }
    draw_background(paint, &layout, snapshot);
    if layout.shows_messages() {
        motion::draw(paint, &layout, snapshot);
    }
    for index in 0..layout.cards.len() {
        card::draw(
            paint,
            &layout,
            CardContext {
                ui,
                snapshot,
                node: NodeId::at(index),
            },
        );
    }
    layout.note_hidden(paint, snapshot.view.replicas.len());
    layout
}

/// Falls back to rows, with the reason, if the chosen layout has too little room or nothing to show.
fn choose_layout(
    chosen: ClusterLayout,
    snapshot: &Snapshot,
    area: Rect,
) -> (CardLayout, Option<&'static str>) {
    let count = snapshot.view.replicas.len();
    let has_zones = snapshot.view.zones.iter().any(Option::is_some);
    let (layout, why) = match chosen {
        ClusterLayout::Grid => return (CardLayout::new(count, area), None),
        ClusterLayout::Ring => (ring::layout(count, area), "too little room for a ring"),
        ClusterLayout::Zones if has_zones => (
            zones::layout(&snapshot.view.zones, area),
            "too little room for boxes of zones",
        ),
        ClusterLayout::Zones => (None, "no replica stands in a zone"),
    };
    layout.map_or_else(
        || (CardLayout::new(count, area), Some(why)),
        |layout| (layout, None),
    )
}

/// The line of the ring, or the frames of the zones.
fn draw_background(paint: &mut Painter<'_>, layout: &CardLayout, snapshot: &Snapshot) {
    match &layout.geometry {
        LayoutGeometry::Rows => {}
        LayoutGeometry::Ring(ellipse) => {
            let style = paint.style(ColourRole::Border);
            // Thinner than the trail of a message.
            for cell in ellipse
                .line()
                .into_iter()
                .step_by(4)
                .filter(|cell| layout.area.contains(*cell))
            {
                paint.cell(cell, paint.glyphs.dot, style);
            }
        }
        LayoutGeometry::Zones(boxes) => {
            for zone in boxes {
                draw_zone_frame(paint, zone, snapshot);
            }
        }
    }
}

fn draw_zone_frame(paint: &mut Painter<'_>, zone: &ZoneBox, snapshot: &Snapshot) {
    let (frame, style) = (paint.glyphs.frame, paint.style(ColourRole::Border));
    paint.outline(zone.area, &frame, style);
    let edge = narrowed(zone.area);
    let title = format!(
        " {} ",
        paint.clip(zone_name(snapshot, zone.zone), usize::from(edge.width / 2))
    );
    let free = usize::from(edge.width).saturating_sub(title.width() + 1);
    paint.text(edge, 0, title, ColourRole::Title);
    let replicas = zone.members.len();
    let counts = [
        format!(" {} ", pluralize(replicas as u64, "replica")),
        format!(" {replicas} "),
    ];
    if let Some(count) = counts.into_iter().find(|count| count.len() <= free) {
        paint.text_right(edge, 0, &count, ColourRole::Dim);
    }
}

fn zone_name(snapshot: &Snapshot, zone: Option<ZoneId>) -> &str {
    let Some(zone) = zone else { return "no zone" };
    let first = snapshot.view.zones.iter().position(|of| *of == Some(zone));
    first
        .and_then(|first| snapshot.view.replicas[first].zone.as_deref())
        .unwrap_or_default()
}

fn describe_fallback(why: &str, size: CardSize, snapshot: &Snapshot) -> String {
    let shown = match size {
        CardSize::Large | CardSize::Medium | CardSize::Small => "rows of cards",
        CardSize::Tile => "rows of tiles",
        CardSize::Cell => "a heat map",
    };
    format!(
        " {why}: {} replicas as {shown}",
        snapshot.view.replicas.len()
    )
}

/// `preference list of cart: fra, par, sfo; then ams, lon`. Several rings are separated by bars.
fn describe_preference_lists(snapshot: &Snapshot) -> String {
    if snapshot.preference.is_empty() {
        return " clockwise as listed; no ring places keys here: replicas follow a leader".into();
    }
    if snapshot
        .preference
        .iter()
        .flatten()
        .all(|(_, holds)| *holds)
    {
        let replicas = snapshot.view.replicas.len();
        return format!(" clockwise in ring order; N is {replicas}: every replica holds every key");
    }
    let names = |ring: &[(NodeId, bool)], wanted: bool| {
        let nodes = ring.iter().filter(|(_, holds)| *holds == wanted);
        join(nodes.map(|(node, _)| snapshot.replica_name(*node)), ", ")
    };
    let list = |ring: &Vec<(NodeId, bool)>| match (names(ring, true), names(ring, false)) {
        (holding, others) if holding.is_empty() => format!("none of {others}"),
        (holding, others) if others.is_empty() => holding,
        (holding, others) => format!("{holding}; then {others}"),
    };
    let lists = join(snapshot.preference.iter().map(list), "  |  ");
    format!(
        " preference list of {}: {lists}",
        snapshot.key_name(snapshot.focus)
    )
}

/// `on their way: eu → us 3, us → eu 1, within eu 2`.
fn describe_traffic(snapshot: &Snapshot) -> String {
    let mut counts: BTreeMap<(bool, Option<ZoneId>, Option<ZoneId>), usize> = BTreeMap::new();
    for message in &snapshot.view.messages {
        let (from, to) = (snapshot.zone_of(message.from), snapshot.zone_of(message.to));
        *counts.entry((from == to, from, to)).or_default() += 1;
    }
    if counts.is_empty() {
        return " nothing is on its way".into();
    }
    let name = |zone: &Option<ZoneId>| zone_name(snapshot, *zone);
    let parts = counts
        .iter()
        .map(|((is_within, from, to), count)| match is_within {
            true => format!("within {} {count}", name(from)),
            false => format!("{} → {} {count}", name(from), name(to)),
        });
    format!(" on their way: {}", join(parts, ", "))
}

/// The picture of the cluster: clients, replicas, messages and partitions.
pub(crate) struct ClusterPicture<'a> {
    snapshot: &'a Snapshot,
    styles: Styles<'a>,
    selected: Option<NodeId>,
}

impl<'a> ClusterPicture<'a> {
    pub(crate) fn new(snapshot: &'a Snapshot, styles: Styles<'a>) -> Self {
        Self {
            snapshot,
            styles,
            selected: None,
        }
    }

    /// Returns the rows that the picture wants of a body of this size.
    pub(crate) fn preferred_height(size: Size) -> u16 {
        size.height.min(15)
    }

    pub(crate) fn selected(mut self, node: NodeId) -> Self {
        self.selected = Some(node);
        self
    }

    pub(crate) fn keys(self, _keys: Vec<KeyId>) -> Self {
        self
    }

    pub(crate) fn message_note(self, _message: MessageId, _note: String) -> Self {
        self
    }
}

impl StatefulWidget for ClusterPicture<'_> {
    type State = Vec<Rect>;

    fn render(self, area: Rect, buffer: &mut Buffer, cards: &mut Vec<Rect>) {
        let mut ui = Ui::new(self.styles.theme, self.styles.glyphs);
        ui.selection.replica = self.selected.unwrap_or_default();
        let shapes = ui.assign_shapes(self.snapshot);
        let paint = &mut Painter {
            buffer,
            theme: &ui.theme,
            glyphs: ui.glyphs,
            shapes: &shapes,
        };
        *cards = draw(paint, area, &ui, self.snapshot).cards;
    }
}

impl Widget for ClusterPicture<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        StatefulWidget::render(self, area, buffer, &mut Vec::new());
    }
}
