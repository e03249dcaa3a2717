//! Draws the cache as a card above the store, with the numbered steps of writers and readers.
//!
//! ```text
//! Ann wrote 12 OK        cache                   Ben read 10
//!                        ░░░░░░░░░░░░░░░░░░░░ ◄─────── 1 miss
//! ╭─ 3 commit 12         ░░░░░░ empty ░░░░░░░       2 load 10 ◄╮
//! │  4 delete ─────────► ░░░░░░░░░░░░░░░░░░░░ ╌╌╌╌╌ 5 fill 10  │
//! ╰─────────────────▼                      ╭───────────────────╯
//!          1 db1         PRIMARY   2 db2        standby
//!          ░░░░░░░░░░░░░░░░░░░░░   ░░░░░░░░░░░░░░░░░░░░
//! ```
//!
//! The store is drawn as it would be without a cache, except that it has no clients. Several
//! caches stand side by side in `columns`.

mod columns;
mod rails;
mod step_label;

use laggard_explain::sentences::short_duration;
use laggard_sim::{CacheId, NodeId, cache::CacheEventKind};
use laggard_support::{text::clip, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{
    Highlight, Maskable, MaskedSnapshot, OutdatedEntry, Place, TraceSide, TraceStep,
};
use ratatui::{
    buffer::Buffer,
    layout::{
        Constraint::{Fill, Length},
        Layout, Rect,
    },
    text::Line,
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::{
    arrangement::draw_scene,
    canvas::first_fitting,
    card::{Card, CardName, CardVersion, Face},
    key_view::KeyView,
    network::layout::NetworkLayout,
    placement::Placement,
    row::CARD_HEIGHT,
    scene::{MAX_OWNER_CARDS, Scene},
};
use crate::{
    drawn::Statement,
    spacing::{RowBudget, split_top},
};
use columns::columns;
use rails::{Rails, head_line};
use step_label::StepLabel;

/// In a lower area the cache stands beside the store, without any steps.
const MIN_STACKED_HEIGHT: u16 = 8;
/// In a narrower area the steps are a list beside the cache.
const MIN_WIDTH_FOR_RAILS: u16 = 56;
/// The rows of that list, unless the area is low.
const LIST_HEIGHT: u16 = 7;
/// The row between the cache and the store, for the wires that lead to the replicas.
const LINK_HEIGHT: u16 = 1;
/// The columns on each side of the cache that are enough for any step.
const SIDE_WIDTH: u16 = 36;
/// The cache of a picture that has only one.
const ONLY_CACHE: CacheId = CacheId(0);
const MIN_CARD_WIDTH: u16 = 12;
const MAX_CARD_WIDTH: u16 = 48;
/// The columns that a replica takes beyond the width of the cache, including its gap.
const REPLICA_MARGIN: u16 = 7;

pub(super) struct CacheAndStore<'a> {
    scene: &'a Scene<'a>,
    steps: Vec<TraceStep>,
}

impl<'a> CacheAndStore<'a> {
    pub(super) fn new(scene: &'a Scene<'a>) -> Self {
        Self {
            scene,
            steps: scene.focus().snapshot.cache_trace(),
        }
    }

    /// Draws the first arrangement that fits. Returns the area of each replica.
    pub(super) fn draw(
        &self,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut NetworkLayout,
    ) -> Vec<Placement> {
        if area.height < MIN_STACKED_HEIGHT || self.scene.is_low {
            self.draw_side_by_side(area, buffer, layout)
        } else if self.cache_count() > 1 {
            self.draw_in_columns(area, buffer, layout)
        } else if area.width < MIN_WIDTH_FOR_RAILS {
            self.draw_with_list(area, buffer, layout)
        } else {
            self.draw_with_rails(area, buffer, layout)
        }
    }

    fn cache_count(&self) -> u16 {
        cells(self.scene.snapshot.drawn_caches().count())
    }

    fn replica_count(&self) -> u16 {
        cells(self.scene.snapshot.replicas().len())
    }

    fn draw_side_by_side(
        &self,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut NetworkLayout,
    ) -> Vec<Placement> {
        let count = self.cache_count();
        let cards = self.replica_count().min(cells(MAX_OWNER_CARDS)) + count;
        let width = (area.width * count / cards)
            .saturating_sub(2)
            .max(MIN_CARD_WIDTH);
        let parts = Layout::horizontal([Length(width), Fill(1)]).spacing(3);
        let [mut caches, store] = area.layout(&parts);
        let places = self.draw_replicas(store, buffer, layout);
        let bottom = places.iter().map(|place| place.area.bottom()).max();
        let height = bottom.unwrap_or(area.bottom()).saturating_sub(area.y);
        caches.height = height.max(2).min(area.height);
        for (cache, card) in self
            .scene
            .snapshot
            .drawn_caches()
            .zip(columns(caches, count))
        {
            self.draw_cache(cache, card, buffer);
        }
        places
    }

    fn draw_with_list(
        &self,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut NetworkLayout,
    ) -> Vec<Placement> {
        let [head, rest] = split_top(area, 1);
        let height = (rest.height / 2).min(LIST_HEIGHT);
        let [top, store] = rest.layout(&Layout::vertical([Length(height), Fill(1)]).spacing(1));
        let parts = Layout::horizontal([Length(MIN_CARD_WIDTH), Fill(1)]).spacing(1);
        let [cache, list] = top.layout(&parts);

        let snapshot = &self.scene.focus().snapshot;
        let sides = [TraceSide::Writer, TraceSide::Reader].into_iter();
        let latest = sides.max_by_key(|side| {
            snapshot
                .last_operation_of(*side)
                .map(|operation| operation.op)
        });
        if let Some(Statement { line, items }) =
            latest.and_then(|side| head_line(self.scene, &self.steps, side, head.width))
        {
            self.scene.report_items(items, &line, head);
            line.render(head, buffer);
        }
        self.draw_cache(ONLY_CACHE, cache, buffer);
        let hidden = self.steps.len().saturating_sub(list.height.into());
        for (step, row) in self.steps[hidden..].iter().zip(list.rows()) {
            let label = StepLabel::new(self.scene, step).with_replica();
            label.line(row.width).render(row, buffer);
        }
        self.draw_replicas(store, buffer, layout)
    }

    fn draw_with_rails(
        &self,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut NetworkLayout,
    ) -> Vec<Placement> {
        let card_width = card_width(area);
        let store_width = match self.replica_count() {
            1 => card_width,
            count => count.saturating_mul(card_width + REPLICA_MARGIN),
        };
        let centre =
            area.centered_horizontally(Length(store_width.max(card_width + 2 * SIDE_WIDTH)));
        let cache_rows = cache_height(self.scene.height_for_cards(area));
        let [top, store] = split_top(centre, cache_rows + LINK_HEIGHT);
        let cache = Rect {
            height: top.height - LINK_HEIGHT,
            ..top.centered_horizontally(Length(card_width))
        };

        self.draw_cache(ONLY_CACHE, cache, buffer);
        let places = self.draw_replicas(
            store.centered_horizontally(Length(store_width)),
            buffer,
            layout,
        );
        let rails = Rails {
            scene: self.scene,
            steps: &self.steps,
            cache,
            replicas: &places,
            store_top: store.y,
        };
        rails.render(top, buffer);
        places
    }

    fn draw_replicas(
        &self,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut NetworkLayout,
    ) -> Vec<Placement> {
        let scene = self.scene;
        if area.is_empty() {
            return Vec::new();
        }
        if self.replica_count() > 1 {
            return draw_scene(scene, area, buffer, layout);
        }
        // A single replica sends no messages, so its card gets all rows.
        let node = NodeId(0);
        let [area, _] = split_top(area, scene.height_for_cards(area));
        let [name, card] = split_name(area);
        let card = Rect {
            height: card.height.min(2 * CARD_HEIGHT),
            ..card
        };
        scene.draw_name(Placement { node, area: name }, Vec::new(), buffer);
        scene.draw_cards(&[Placement { node, area: card }], buffer);
        let area = name.union(card);
        vec![Placement { node, area }]
    }

    fn draw_cache(&self, cache: CacheId, area: Rect, buffer: &mut Buffer) {
        let styles = self.scene.styles;
        let [top, card] = split_name(area);
        let title = cache_title(self.scene.snapshot, cache, top.width.into());
        let name = CardName {
            name: &title,
            others: &[],
            digit: None,
            is_selected: false,
        };
        let name = name.line(top.width, styles);
        let free = top.width.saturating_sub(cells(name.width() + 1));
        name.render(top, buffer);
        let remarks = self.remarks(cache).into_iter();
        let role = if self.scene.focus().snapshot.is_cache_down(cache) {
            ColourRole::Trouble
        } else {
            ColourRole::Text
        };
        let remarks = remarks.map(|text| Line::from(styles.span(text, role)));
        if let Some(remark) = first_fitting(remarks, free) {
            self.scene
                .report_items([Highlight::CacheOutage(cache)], &remark, top);
            remark.right_aligned().render(top, buffer);
        }
        let content = |view: &KeyView, _| Card {
            banner: self.scene.verdict_at(Place::Cache(cache), view.key()),
            ..Self::card(cache, view)
        };
        let rows = self.scene.key_rows(card.height);
        self.scene
            .report(rows.draw(&[card], card.width, content, buffer));
    }

    /// Returns the forms of the text beside the name of the cache, the longest first.
    fn remarks(&self, cache: CacheId) -> Vec<String> {
        let snapshot = &self.scene.focus().snapshot;
        let key = snapshot.key();
        if snapshot.is_cache_down(cache) {
            return vec!["DOWN".to_owned()];
        }
        if let Some(holder) = snapshot.lease_holder(cache, key) {
            let name = snapshot.client_name(holder);
            return vec![format!("lease: {name}"), "lease".to_owned()];
        }
        let forms = match snapshot.cache_expiry(cache) {
            Some(expires) => {
                let left = short_duration(expires.since(snapshot.position().time));
                vec![format!("expires in {left}"), format!("TTL {left}"), left]
            }
            None => Vec::new(),
        };
        // The bands of siblings leave no room for the card's own note.
        let card = Self::card(cache, self.scene.focus());
        match (&card.face, card.note.last()) {
            (Face::Siblings(_), Some(note)) if snapshot.shown_keys().len() == 1 => {
                let with_time = forms.iter().map(|time| format!("{note} · {time}"));
                with_time.chain([note.clone()]).collect()
            }
            _ => forms,
        }
    }

    fn card(cache: CacheId, view: &KeyView) -> Card {
        let snapshot = &view.snapshot;
        let Some(entry) = snapshot.cache_entry(cache) else {
            return Card {
                face: Face::Absent("empty"),
                version: CardVersion::NoEntry,
                note: Self::removal(cache, view)
                    .map(str::to_owned)
                    .into_iter()
                    .collect(),
                ..Card::default()
            };
        };
        let Maskable::Shown(entry) = entry else {
            return Card::default();
        };
        let mut card = view.card_of_state(&entry.value);
        card.note
            .extend(match snapshot.outdated_entry(cache, view.key()) {
                Some(OutdatedEntry::Behind(0)) => vec!["behind".to_owned()],
                Some(OutdatedEntry::Behind(count)) => {
                    vec![format!("{count} behind"), "behind".to_owned()]
                }
                Some(OutdatedEntry::Differs) => vec!["outdated".to_owned()],
                None => Vec::new(),
            });
        card
    }

    /// Returns the word for what has removed the last entry, unless a reader has missed since.
    fn removal(cache: CacheId, view: &KeyView) -> Option<&'static str> {
        let snapshot = &view.snapshot;
        let steps = snapshot.cache_events(snapshot.key()).rev();
        for step in steps.filter(|step| step.event.cache == cache) {
            match step.event.kind {
                CacheEventKind::Deleted { value: Some(_), .. } => return Some("deleted"),
                CacheEventKind::Expired(_) => return Some("expired"),
                CacheEventKind::Evicted(_) => return Some("evicted"),
                CacheEventKind::Miss { .. }
                | CacheEventKind::Stored { .. }
                | CacheEventKind::Restored(_) => return None,
                _ => {}
            }
        }
        None
    }
}

/// Returns `cache web1` in at most `width` columns. The name outlasts the word before it.
pub(crate) fn cache_title(snapshot: &MaskedSnapshot, cache: CacheId, width: usize) -> String {
    let label = snapshot.cache_label(cache);
    if label.width() <= width {
        return label;
    }
    snapshot
        .short_cache_name(cache, width)
        .unwrap_or_else(|| clip(&label, width, "…"))
}

fn card_width(area: Rect) -> u16 {
    cells(usize::from(area.width) * 2 / 7).min(MAX_CARD_WIDTH)
}

/// Returns the rows of the cache with its name. The store gets the rest of `height`.
fn cache_height(height: u16) -> u16 {
    let mut budget = RowBudget {
        left: height.saturating_sub(MIN_STACKED_HEIGHT),
    };
    // The fourth row of the card holds a fourth step. The store then needs two rows for its
    // messages or logs, and three more for cards as tall as the cache.
    let mut rows = 4 + budget.take(1);
    budget.take_up_to(2);
    rows += budget.take(1);
    budget.take_up_to(3);
    rows + (budget.left / 2).min(CARD_HEIGHT / 2)
}

/// Divides an area into the row of a name and the card. A single row goes to the card.
fn split_name(area: Rect) -> [Rect; 2] {
    split_top(area, area.height.saturating_sub(1).min(1))
}
