//! Draws several caches side by side. Each stays in its column, with its client above it and its
//! steps below it.
//!
//! ```text
//! Ann wrote 11 OK          Ben read 10 STALE
//! cache web1               cache web2
//! ░░░░░░ empty ░░░░░░░     ░░░░░░░░ 10 ░░░░░░░░
//! │ 2 commit 11            1 fill 10          │
//! │ 3 delete               4 hit 10           │
//! ╰─────────────────────┬─────────────────────╯
//! ```

use laggard_sim::{CacheId, ClientId, cache::CacheUse};
use laggard_support::{text::join, text_layout::cells};
use laggard_term::theme::ColourRole;
use laggard_view::{MAX_STEPS_OF_SEVERAL, MaskedSnapshot};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint::Length, Position, Rect},
    widgets::Widget,
};

use super::{
    CacheAndStore, LINK_HEIGHT, MAX_CARD_WIDTH, card_width, rails::client_line,
    step_label::StepLabel,
};
use crate::{
    cluster::{
        canvas::{Canvas, middle},
        network::layout::NetworkLayout,
        placement::Placement,
        row::CARD_HEIGHT,
    },
    drawn::Statement,
    spacing::{RowBudget, split_top},
};

/// The rows of a card with its name, without any room to spare.
const MIN_CARD_HEIGHT: u16 = 3;
/// The columns beside the steps: a wire and a blank.
const INDENT: u16 = 2;

/// The rows of the parts of a column.
struct Rows {
    card: u16,
    steps: u16,
}

impl Rows {
    /// Divides `height`, of which the store gets the rest.
    fn of(height: u16) -> Self {
        let mut budget = RowBudget {
            left: height.saturating_sub(1 + 2 * MIN_CARD_HEIGHT + LINK_HEIGHT),
        };
        let steps = budget.take_up_to(cells(MAX_STEPS_OF_SEVERAL));
        let mut card = MIN_CARD_HEIGHT + budget.take(1);
        budget.take_up_to(1);
        card += budget.take(1);
        budget.take_up_to(2);
        card += (budget.left / 2).min(CARD_HEIGHT / 2);
        Self { card, steps }
    }
}

/// Divides `area` into `count` columns of the same width.
pub(super) fn columns(area: Rect, count: u16) -> impl Iterator<Item = Rect> {
    let gap = if area.width / count > 16 { 2 } else { 1 };
    let width = ((area.width + gap) / count)
        .saturating_sub(gap)
        .min(MAX_CARD_WIDTH);
    let all = area.centered_horizontally(Length(count * (width + gap) - gap));
    (0..count).map(move |index| {
        let x = all.x + index * (width + gap);
        Rect { x, width, ..area }.intersection(area)
    })
}

impl CacheAndStore<'_> {
    pub(super) fn draw_in_columns(
        &self,
        area: Rect,
        buffer: &mut Buffer,
        layout: &mut NetworkLayout,
    ) -> Vec<Placement> {
        let rows = Rows::of(self.scene.height_for_cards(area));
        let [top, store] = split_top(area, 1 + rows.card + rows.steps);
        let [link, mut store] = split_top(store, LINK_HEIGHT);
        let caches = self.scene.snapshot.drawn_caches();
        let mut wires = Vec::new();
        for (cache, column) in caches.zip(columns(top, self.cache_count())) {
            let [head, rest] = split_top(column, 1);
            let [card, list] = split_top(rest, rows.card);
            self.draw_cache(cache, card, buffer);
            // Each wire runs down the outer edge of its column.
            let (wire, x) = if list.x < middle(area) {
                (list.x, list.x + INDENT)
            } else {
                (list.right() - 1, list.x)
            };
            wires.push(wire);
            let width = list.width.saturating_sub(INDENT);
            self.draw_column(cache, head, Rect { x, width, ..list }, buffer);
        }
        // With several replicas the wires would cross, so each step names its replica instead.
        if self.replica_count() == 1 {
            store = store.centered_horizontally(Length(card_width(area)));
            let style = self.scene.styles.style(ColourRole::Border);
            let below_cards = Rect {
                y: link.y - rows.steps,
                height: rows.steps + LINK_HEIGHT,
                ..link
            };
            let mut canvas = Canvas::new(below_cards, buffer);
            let port = middle(store);
            for x in wires {
                let corners = [
                    (x, below_cards.y - 1),
                    (x, link.y),
                    (port, link.y),
                    (port, link.bottom()),
                ];
                canvas.path(&corners.map(Position::from), style);
            }
        }
        self.draw_replicas(store, buffer, layout)
    }

    /// Draws the client of a cache into `head`, and the latest of its steps into `list`.
    fn draw_column(&self, cache: CacheId, head: Rect, list: Rect, buffer: &mut Buffer) {
        let snapshot = &self.scene.focus().snapshot;
        let operation = snapshot.last_operation_through(cache);
        let client = operation.map(|operation| snapshot.client_name(operation.client));
        let name = client.clone().unwrap_or_else(|| users_of(cache, snapshot));
        if let Some(Statement { line, items }) =
            client_line(self.scene, operation, Some(name), head.width)
        {
            self.scene.report_items(items, &line, head);
            line.render(head, buffer);
        }

        let steps: Vec<_> = self
            .steps
            .iter()
            .filter(|step| step.cache == cache)
            .collect();
        let hidden = steps.len().saturating_sub(list.height.into());
        for (step, row) in steps[hidden..].iter().zip(list.rows()) {
            let label = StepLabel::new(self.scene, step)
                .under(client.clone())
                .with_replica();
            label.line(row.width).render(row, buffer);
        }
    }
}

/// Returns the names of the clients whose requests go through `cache`.
fn users_of(cache: CacheId, snapshot: &MaskedSnapshot) -> String {
    let clients = snapshot.clients().iter().enumerate();
    let users = clients.filter(|(_, client)| client.policy.cache == CacheUse::Through(cache));
    join(
        users.map(|(index, _)| snapshot.client_name(ClientId::at(index))),
        ", ",
    )
}
