//! Collects everything that the picture of the cluster shows, before it is arranged.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    fmt::Display,
};

use laggard_explain::sentences::short_duration;
use laggard_sim::{
    KeyId, NodeId, SharedSort, SimDuration,
    protocol::{RoleKind, chain::ChainPosition},
};
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Highlight, Highlights, MaskedSnapshot, Place, sides::Sides};
use ratatui::{buffer::Buffer, layout::Rect, text::Line, widgets::Widget};

use super::{
    acting_client::ActingClient,
    banner::{Banner, Tone},
    canvas::first_fitting,
    card::{Card, CardName},
    chips::{Chip, MessageNote, chips, keep_shown_keys_if_crowded, thin_out_if_overcrowded},
    clients::{ClientLine, client_lines},
    fork::Fork,
    key_rows::KeyRows,
    key_view::KeyView,
    logs::ReplicaLogs,
    placement::Placement,
    slide::Slide,
    verdict::CardVerdict,
};
use crate::{
    drawn::Drawn, members::membership_words, outage_label::OutageLabel, role_label::RoleLabel,
};

/// In a larger cluster only the owners of the key get cards, provided that there are at most this
/// many.
pub(super) const MAX_OWNER_CARDS: usize = 6;
/// Cards up to this width have only one blank column between them.
const NARROW_CARD_WIDTH: u16 = 15;

/// In a narrower card, the role of a leader has no room beside the name.
const MIN_WIDTH_FOR_ROLE: u16 = 20;
const MAX_KEYS_BELOW_ROLE: usize = 3;

/// The banner that some cards have unless they have a verdict.
pub(super) type CardLabels = BTreeMap<NodeId, Banner>;

/// The options that the caller of the picture has set.
#[derive(Debug, Clone, Default)]
pub(super) struct SceneOptions {
    pub(super) selected: Option<NodeId>,
    pub(super) acting: Option<ActingClient>,
    /// The keys to show. If it is empty, the snapshot chooses them.
    pub(super) keys: Vec<KeyId>,
    pub(super) note: Option<MessageNote>,
    pub(super) picked_link: Option<[NodeId; 2]>,
    pub(super) reserved_rows: u16,
    pub(super) slide: Option<Slide>,
    pub(super) is_low: bool,
}

pub(super) struct Scene<'a> {
    pub(super) snapshot: &'a MaskedSnapshot,
    pub(super) styles: Styles<'a>,
    pub(super) selected: Option<NodeId>,
    /// The ends of the link that the user is changing.
    pub(super) picked_link: Option<[NodeId; 2]>,
    pub(super) slide: Option<Slide>,
    /// True above another tab, where a cache has no steps.
    pub(super) is_low: bool,
    /// The rows at the bottom of the area that the cards must do without.
    reserved_rows: u16,
    /// The groups of replicas between which walls stand.
    wall_sides: Sides,
    /// The replicas that are drawn, sorted by id.
    pub(super) replicas: Vec<NodeId>,
    /// For each replica, its place in the order of the rings.
    ring_places: Vec<usize>,
    /// The shown keys. There is at least one.
    pub(super) views: Vec<KeyView>,
    pub(super) clients: Vec<ClientLine>,
    pub(super) chips: Vec<Chip>,
    pub(super) fork: Option<Fork<'a>>,
    pub(super) highlights: &'a Highlights,
    /// The verdicts and alarms that belong on the cards of the shown keys, the newest first.
    pub(super) verdicts: Vec<CardVerdict<'a>>,
    pub(super) acting: Option<ActingClient>,
    /// The keys that the cards have had room for. It is empty until cards are drawn.
    pub(super) drawn_keys: RefCell<Vec<KeyId>>,
    /// What has been drawn so far.
    pub(super) drawn: RefCell<Drawn>,
}

impl<'a> Scene<'a> {
    pub(super) fn new(
        snapshot: &'a MaskedSnapshot,
        styles: Styles<'a>,
        options: SceneOptions,
    ) -> Self {
        let keys = if options.keys.is_empty() {
            snapshot.shown_keys()
        } else {
            options.keys
        };
        let replicas = snapshot.present_replicas();
        let mut scene = Self {
            snapshot,
            styles,
            selected: options.selected,
            picked_link: options.picked_link,
            slide: options.slide,
            is_low: options.is_low,
            reserved_rows: options.reserved_rows,
            wall_sides: snapshot.wall_sides(),
            replicas,
            ring_places: snapshot.ring_places(),
            views: key_views(snapshot, &keys),
            acting: options.acting,
            drawn_keys: RefCell::default(),
            drawn: RefCell::default(),
            clients: Vec::new(),
            chips: Vec::new(),
            fork: None,
            verdicts: Vec::new(),
            highlights: snapshot.highlights(),
        };
        let announcements = scene.highlights.announcements.iter();
        let of_shown_keys = announcements.filter(|it| scene.view_of(it.key).is_some());
        scene.verdicts = of_shown_keys
            .filter_map(|announcement| CardVerdict::of(announcement, snapshot))
            .collect();
        if !scene.has_cache() {
            let acting = scene.acting.as_ref();
            scene.clients = client_lines(&scene.views, scene.highlights, acting, styles);
        }
        scene.chips = chips(snapshot, options.note.as_ref());
        keep_shown_keys_if_crowded(&mut scene.chips, &scene.views);
        thin_out_if_overcrowded(&mut scene.chips, snapshot.position().time);
        scene.fork = Fork::of(&scene.focus().snapshot, styles);
        scene
    }

    /// Returns true if a cache is drawn. The clients then stand beside it, and not above the cards.
    pub(super) fn has_cache(&self) -> bool {
        self.snapshot.has_cache()
    }

    /// Returns the view of the key that the user has chosen, or else of the first one.
    pub(super) fn focus(&self) -> &KeyView {
        let focus = self.view_of(self.snapshot.key());
        focus.unwrap_or(&self.views[0])
    }

    fn view_of(&self, key: KeyId) -> Option<&KeyView> {
        self.views.iter().find(|view| view.key() == key)
    }

    /// Returns the logs for these cards, which must be in one row, or `None` if no logs are shown.
    pub(super) fn logs(&self, cards: &[Placement]) -> Option<ReplicaLogs<'a>> {
        let keys = self.views.iter().map(KeyView::key);
        let logs = ReplicaLogs::of(self.snapshot, keys, self.styles)?;
        Some(logs.under(cards.iter().map(|card| (card.node, card.area))))
    }

    /// Returns true if logs are shown.
    pub(super) fn has_logs(&self) -> bool {
        ReplicaLogs::exist(self.snapshot)
    }

    /// Returns the replicas in ring order, or in the order of their ids if there is no ring.
    pub(super) fn replicas_in_ring_order(&self) -> Vec<NodeId> {
        let mut nodes = self.replicas.clone();
        nodes.shared_sort_by_key(|node| self.ring_places[node.index()]);
        nodes
    }

    /// Groups `nodes` by their side of the partition, and puts each side in the usual order. Empty sides
    /// are left out.
    pub(super) fn sides(&self, nodes: &[NodeId]) -> Vec<Vec<NodeId>> {
        let mut order = self.snapshot.in_usual_order(nodes);
        self.wall_sides.sort(&mut order);
        let sides = order.chunk_by(|one, other| !self.has_wall_between(*one, *other));
        sides.map(<[_]>::to_vec).collect()
    }

    /// Returns the rows of `area` without those that are reserved, unless too few would remain.
    pub(super) fn height_for_cards(&self, area: Rect) -> u16 {
        match area.height.checked_sub(self.reserved_rows) {
            Some(rest @ 2..) => rest,
            _ => area.height,
        }
    }

    /// Returns true if a workload is running, so that single messages cannot be followed.
    pub(super) fn is_busy(&self) -> bool {
        self.snapshot.has_fast_workload()
    }

    pub(super) fn has_walls(&self) -> bool {
        self.wall_sides.has_wall()
    }

    pub(super) fn has_wall_between(&self, one: NodeId, other: NodeId) -> bool {
        self.wall_sides.separate(one, other)
    }

    /// Returns the replicas that no wall separates from `node`, sorted by id.
    fn side_of(&self, node: NodeId) -> &[NodeId] {
        let side = self.wall_sides.index_of(node);
        side.map_or(&self.replicas, |side| &self.wall_sides.groups()[side])
    }

    /// Returns the banner that says what clients can do on the side of `node`. If that is uncertain,
    /// it only counts the side's replicas.
    pub(super) fn side_banner(&self, node: NodeId) -> Banner {
        let side = self.side_of(node);
        let Some(availability) = self.focus().snapshot.side_availability(node) else {
            let count = format!("{} of {}", side.len(), self.replicas.len());
            return Banner::new(Tone::Quiet, [format!("{count} replicas"), count]);
        };
        let is_available = availability.can_write && availability.can_read;
        let tone = if is_available {
            Tone::Quiet
        } else {
            Tone::Alarm
        };
        Banner::new(tone, availability.forms())
    }

    /// Returns the banner of the newest verdict at a place.
    pub(super) fn verdict_at(&self, place: Place, key: KeyId) -> Option<Banner> {
        let mut verdicts = self.verdicts.iter();
        let verdict = verdicts.find(|verdict| verdict.place == place && verdict.key == key)?;
        Some(verdict.banner.clone())
    }

    /// Returns one key of a replica's card, with its verdict or else its `label`. A label that is an
    /// event stands for the verdict.
    fn card(&self, view: &KeyView, node: NodeId, label: Option<&Banner>) -> Card {
        let mut card = view.card(node, self.styles);
        card.banner = self.verdict_at(Place::Replica(node), view.key());
        if card.banner.is_none() {
            card.banner = label.cloned();
            if !self.highlights.has_loss && view.key() == self.focus().key() {
                card.badges.extend(view.suspicion(node, self.styles));
            }
        } else {
            // A role that has no room beside the name must not vanish.
            if label.is_some()
                && let Some(role) = self.leading_role(node)
            {
                card.badges.push(vec![Line::from(role)]);
            }
            card.badges.truncate(1);
            if let Some(event) = label.filter(|label| label.is_event()) {
                card.banner = Some(event.clone());
            }
        }
        card
    }

    pub(super) fn has_zones(&self) -> bool {
        let zones = self.snapshot.zones();
        zones.iter().any(|zone| *zone != zones[0])
    }

    pub(super) fn zone_name(&self, node: NodeId) -> &str {
        self.snapshot.replica(node).zone.unwrap_or("no zone")
    }

    /// Returns the forms of a wall's label, the longest first.
    pub(super) fn wall_labels(&self) -> Vec<Line<'static>> {
        vec![self.styles.span("PARTITION", ColourRole::Trouble).into()]
    }

    /// Returns the ends of each single link that is cut, the lower id first. A link counts once,
    /// whether it is cut in one direction or in both.
    pub(super) fn cut_links(&self) -> BTreeSet<[NodeId; 2]> {
        let items = self.highlights.items.iter();
        let cuts = items.filter_map(|item| match item {
            Highlight::Cut(ends) => Some(*ends),
            _ => None,
        });
        cuts.collect()
    }

    /// Returns the forms of a chip with its sender, the longest first.
    pub(super) fn arrival_forms(&self, chip: &Chip, arrow: &str) -> Vec<Line<'static>> {
        let styles = self.styles;
        let label = chip.label(&self.views);
        let sender = self.snapshot.replica_name(chip.message.from);
        let suffix = match &chip.note {
            Some(note) => styles.span(format!(" {note}"), ColourRole::Trouble),
            None => styles.span(format!(" from {sender}"), ColourRole::Dim),
        };
        let chips = label
            .forms
            .iter()
            .map(|text| label.span(&format!("{arrow}{text}"), styles));
        let with_suffix = chips.clone().map(|chip| chip + suffix.clone());
        let mut forms: Vec<Line<'static>> = with_suffix.chain(chips.map(Line::from)).collect();
        // The value matters more than the sender.
        if label.forms.len() > 1 && chip.note.is_none() {
            let without_value = forms.remove(label.forms.len() - 1);
            forms.insert(forms.len() - 1, without_value);
        }
        forms
    }

    /// Returns the keys that have room in cards of this height.
    pub(super) fn key_rows(&self, height: u16) -> KeyRows<'_> {
        let focus = self.snapshot.key();
        let marked = self.selected.is_some().then_some(focus);
        KeyRows::new(&self.views, focus, marked, height, self.styles)
    }

    /// Draws a card in each place, with a row for each key that fits.
    pub(super) fn draw_cards(&self, placements: &[Placement], buffer: &mut Buffer) {
        self.draw_labelled_cards(placements, &CardLabels::new(), u16::MAX, buffer);
    }

    /// Like [`Self::draw_cards`], with labels, and with block letters that also suit `least_width`.
    pub(super) fn draw_labelled_cards(
        &self,
        placements: &[Placement],
        labels: &CardLabels,
        least_width: u16,
        buffer: &mut Buffer,
    ) {
        let areas: Vec<Rect> = placements.iter().map(|place| place.area).collect();
        let height = areas.iter().map(|area| area.height).min();
        let rows = self.key_rows(height.unwrap_or(0));
        // A quorum belongs to the chosen key, a role to the whole card, and an event to its own key.
        let labelled = if self.snapshot.settings().protocol.has_no_leader() {
            self.focus()
        } else {
            &rows.views[0]
        };
        let card_at = |view: &KeyView, index: usize| {
            let node = placements[index].node;
            let label = labels
                .get(&node)
                .filter(|label| match self.verdicts.first() {
                    Some(newest) if label.is_event() => view.key() == newest.key,
                    _ => view.key() == labelled.key(),
                });
            self.card(view, node, label)
        };
        self.report(rows.draw(&areas, least_width, card_at, buffer));
        self.drawn_keys
            .replace(rows.views.iter().map(KeyView::key).collect());
    }

    /// Adds what a part of the picture has drawn.
    pub(super) fn report(&self, drawn: Drawn) {
        self.drawn.borrow_mut().merge(drawn);
    }

    /// Notes that `items` can be read in `area`.
    pub(super) fn report_items(
        &self,
        items: impl IntoIterator<Item = Highlight>,
        text: impl Display,
        area: Rect,
    ) {
        self.drawn.borrow_mut().add(items, text, area);
    }

    /// Draws a replica's number and name. To their right goes the first of these that fits: its
    /// fault, the error of its clock, its membership, one of `remarks`, its role.
    pub(super) fn draw_name(
        &self,
        placement: Placement,
        remarks: Vec<Line<'static>>,
        buffer: &mut Buffer,
    ) {
        let Placement { node, area } = placement;
        let mut forms = self.fault(node);
        forms.extend(self.skew(node));
        forms.extend(self.membership(node));
        forms.extend(remarks);
        let has_role_banner = self.role_banner(node, area.width).is_some();
        if !has_role_banner {
            forms.extend(self.role(node));
        }
        let mut name = self.name(node, area.width);
        // The name makes room for a fault, for the error of the clock, or else for a leading role.
        let mut essential = self.fault(node);
        if essential.is_empty() {
            essential.extend(self.skew(node).pop());
        }
        if essential.is_empty() && !has_role_banner && self.leading_role(node).is_some() {
            essential = self.role(node);
        }
        let essential_width = essential.last().map_or(0, Line::width);
        if essential_width > 0 && name.width() + essential_width >= usize::from(area.width) {
            name = self.name(node, area.width.saturating_sub(cells(essential_width + 1)));
        }
        let free = area.width.saturating_sub(cells(name.width() + 1));
        name.render(area, buffer);
        if let Some(fault) = first_fitting(self.fault(node), free) {
            self.report_items([Highlight::Outage(node)], fault, area);
        }
        if let Some(remark) = first_fitting(forms, free) {
            // Narrow cards are only one column apart, so the remark could be read with the next name.
            let has_margin = area.width <= NARROW_CARD_WIDTH && cells(remark.width()) < free;
            let width = if has_margin {
                area.width - 1
            } else {
                area.width
            };
            remark
                .right_aligned()
                .render(Rect { width, ..area }, buffer);
        }
    }

    /// Returns true if the names have the digit that selects them. Either all have one, or none.
    pub(super) fn shows_digits(&self) -> bool {
        self.selected.is_some() && self.snapshot.replicas().len() <= 9
    }

    fn name(&self, node: NodeId, width: u16) -> Line<'static> {
        let replicas = self.snapshot.replicas();
        let others: Vec<&str> = replicas.map(|replica| replica.name).collect();
        let name = CardName {
            others: &others,
            name: self.snapshot.replica_name(node),
            digit: self.shows_digits().then(|| node.index() + 1),
            is_selected: self.selected == Some(node),
        };
        name.line(width, self.styles)
    }

    /// Returns the forms of the word for a replica's fault, the longest first.
    fn fault(&self, node: NodeId) -> Vec<Line<'static>> {
        let replica = self.snapshot.replica(node);
        // The database of a new SQL server starts only when it has its copy. That is no fault.
        let is_starting = self.snapshot.is_up(node) && self.snapshot.waits_for_copy(node);
        if is_starting {
            return Vec::new();
        }
        let outage = OutageLabel::of_replica(replica);
        let line = |outage: OutageLabel| self.styles.span(outage.large, ColourRole::Trouble).into();
        outage.map(line).into_iter().collect()
    }

    /// Returns the forms of the error of a replica's clock, the longest first.
    pub(super) fn skew(&self, node: NodeId) -> Vec<Line<'static>> {
        let skew = self.snapshot.replica(node).skew;
        let sign = match skew.signum() {
            0 => return Vec::new(),
            1 => '+',
            _ => '-',
        };
        let amount = short_duration(SimDuration(skew.unsigned_abs()));
        let forms = [format!("clock {sign}{amount}"), format!("{sign}{amount}")];
        let line = |form| Line::from(self.styles.span(form, ColourRole::Trouble));
        forms.map(line).into()
    }

    /// Returns the forms of the words for a replica that joins, leaves or gives up the shown key.
    fn membership(&self, node: NodeId) -> Vec<Line<'static>> {
        let line = |word: &str, role| Line::from(self.styles.span(word, role));
        let words = membership_words(self.snapshot, node);
        if words.is_empty() && self.focus().hands_over(node) {
            let words = ["hands over", "gives"];
            return words.map(|word| line(word, ColourRole::Dim)).into();
        }
        words
            .iter()
            .map(|word| line(word, ColourRole::Title))
            .collect()
    }

    /// Returns the word for a running replica that takes the writes, ends a chain or is an index.
    fn leading_role(&self, node: NodeId) -> Option<String> {
        let role = self.snapshot.replica(node).role?;
        let settings = self.snapshot.settings();
        // If every replica is a region that takes writes, none leads another.
        if settings.regions().is_some_and(|regions| {
            regions.one_log.is_none()
                && regions.index.is_none()
                && regions.names.len() == self.replicas.len()
        }) {
            return None;
        }
        let serves_reads = matches!(
            role.kind,
            RoleKind::InChain(ChainPosition::Tail) | RoleKind::Index
        );
        (role.is_leader() || serves_reads).then(|| RoleLabel::of(role).name.into_owned())
    }

    /// Returns the banner of a leading role that has no room beside the name on a card of `width`.
    pub(super) fn role_banner(&self, node: NodeId, width: u16) -> Option<Banner> {
        let word = self.leading_role(node)?;
        let remarks = [self.fault(node), self.skew(node), self.membership(node)];
        let has_room = width >= MIN_WIDTH_FOR_ROLE && remarks.iter().all(Vec::is_empty);
        // With more keys, the first may have no row to spare.
        (!has_room && self.views.len() <= MAX_KEYS_BELOW_ROLE)
            .then(|| Banner::new(Tone::Strong, [word]))
    }

    /// Returns the forms of a replica's role, or else the number of its siblings or hidden
    /// revisions. An ordinary follower needs no word.
    fn role(&self, node: NodeId) -> Vec<Line<'static>> {
        let dim = |text: &str| Line::from(self.styles.span(text, ColourRole::Dim));
        if let Some(word) = self.leading_role(node) {
            return vec![
                self.styles
                    .span(format!(" {word} "), ColourRole::Selected)
                    .into(),
            ];
        }
        match self.snapshot.replica(node).role {
            Some(role) if matches!(role.kind, RoleKind::Replica | RoleKind::Standby) => {
                return Vec::new();
            }
            Some(role) => return vec![dim(&RoleLabel::of(role).name)],
            None => {}
        }

        let Some(held) = self.focus().held(node) else {
            return Vec::new();
        };
        let hidden = held
            .hidden_versions()
            .iter()
            .filter(|version| !version.value.is_tombstone());
        match (held.versions().len(), hidden.count()) {
            (0 | 1, 0) => Vec::new(),
            (0 | 1, hidden) => vec![dim(&format!("+{hidden} hidden"))],
            (siblings, _) => vec![dim(&format!("{siblings} siblings"))],
        }
    }
}

/// Returns a view of each key. If only the owners have cards, and those of all keys would be too many
/// for a row, the chosen key is shown alone.
fn key_views(snapshot: &MaskedSnapshot, keys: &[KeyId]) -> Vec<KeyView> {
    let view = |key: &KeyId| KeyView::new(snapshot, *key, keys.len() > 1);
    let mut views: Vec<KeyView> = keys.iter().map(view).collect();
    let owners = snapshot
        .node_ids()
        .filter(|node| views.iter().any(|view| view.takes_writes(*node)));
    if owners.count() > MAX_OWNER_CARDS && !is_grid(snapshot) {
        views = vec![KeyView::new(snapshot, snapshot.key(), false)];
    }
    views
}

/// Returns true if the key in focus has more owners than a row has cards.
pub(super) fn is_grid(snapshot: &MaskedSnapshot) -> bool {
    let owners = snapshot.node_ids().filter(|node| snapshot.is_owner(*node));
    owners.count() > MAX_OWNER_CARDS
}
