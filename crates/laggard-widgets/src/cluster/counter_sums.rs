//! Shows, below each card of a counter, the sums from which the replica computes its value.

use std::collections::BTreeMap;

use laggard_sim::{
    KeyId, NodeId,
    data::{CrdtUpdate, KeyState, Value, ValueKind, Version},
};
use laggard_support::text_layout::cells;
use laggard_term::theme::ColourRole;
use ratatui::{
    buffer::Buffer,
    layout::{Margin, Rect},
    text::Line,
    widgets::Widget,
};
use unicode_width::UnicodeWidthStr;

use super::{placement::Placement, scene::Scene};
use crate::spacing::row_if;

pub(super) struct CounterSums<'a> {
    scene: &'a Scene<'a>,
    cards: &'a [Placement],
    /// The updates, grouped by the replica that accepted them.
    updates: BTreeMap<NodeId, Vec<&'a Version>>,
}

/// Returns true if any key is a counter, whether it is shown or not.
pub(super) fn has_counters(scene: &Scene<'_>) -> bool {
    let mut keys = scene.snapshot.key_ids();
    keys.any(|key| is_counter(scene, key))
}

fn is_counter(scene: &Scene<'_>, key: KeyId) -> bool {
    let kind = scene.snapshot.settings().kind(key);
    matches!(kind, ValueKind::Counter | ValueKind::GrowCounter)
}

impl<'a> CounterSums<'a> {
    /// Returns `None` unless the key is a counter whose updates are all remembered.
    pub(super) fn new(scene: &'a Scene<'a>, cards: &'a [Placement]) -> Option<Self> {
        let view = scene.focus();
        let writes = || scene.snapshot.writes(view.key());
        let counters = scene
            .views
            .iter()
            .filter(|view| is_counter(scene, view.key()));
        let is_shown_alone = counters.count() == 1 && is_counter(scene, view.key());
        if !is_shown_alone || writes().count() != view.update_count() {
            return None;
        }
        let mut updates: BTreeMap<NodeId, Vec<&Version>> = BTreeMap::new();
        for write in writes() {
            updates
                .entry(write.coordinator)
                .or_default()
                .push(write.version);
        }
        Some(Self {
            scene,
            cards,
            updates,
        })
    }

    /// Returns the rows of the sums without the initial value.
    pub(super) fn least_height(&self) -> u16 {
        cells(self.updates.len())
    }

    /// Returns the rows of the sums with the initial value.
    pub(super) fn height(&self) -> u16 {
        self.least_height() + row_if(self.initial().is_some())
    }

    /// Returns the value to which the sums are added, unless it is zero or there are no sums.
    fn initial(&self) -> Option<i64> {
        let snapshot = self.scene.snapshot;
        match snapshot.initial_version(self.scene.focus().key())?.value {
            Value::Number(value) if value != 0 && !self.updates.is_empty() => Some(value),
            _ => None,
        }
    }

    /// Returns the rows below a card that shows `held`: the forms of each label, and its number.
    fn rows(&self, held: &KeyState, height: u16) -> Vec<([String; 2], String)> {
        let mut rows = Vec::new();
        if let Some(initial) = self.initial()
            && usize::from(height) > self.updates.len()
        {
            let labels = ["initial value", "initial"].map(str::to_owned);
            rows.push((labels, initial.to_string()));
        }
        for (origin, updates) in &self.updates {
            let name = self.scene.snapshot.replica_name(*origin);
            let labels = [format!("counted at {name}"), name.to_owned()];
            rows.push((labels, Self::sums(updates, held)));
        }
        rows
    }

    /// Returns the increments and decrements among `updates` that a replica has: `+1 -4`.
    fn sums(updates: &[&Version], held: &KeyState) -> String {
        let state = held.as_crdt();
        let mut added = 0;
        let mut taken = 0;
        for version in updates {
            if let Value::Update(update) = &version.value
                && state.is_some_and(|state| state.seen().covers(version.dot))
            {
                match **update {
                    CrdtUpdate::Increment(amount) => added += u64::from(amount),
                    CrdtUpdate::Decrement(amount) => taken += u64::from(amount),
                    CrdtUpdate::Add(_) | CrdtUpdate::Remove(_) => {}
                }
            }
        }
        match (added, taken) {
            (0, 0) => "?".to_owned(),
            (_, 0) => format!("+{added}"),
            (0, _) => format!("-{taken}"),
            _ => format!("+{added} -{taken}"),
        }
    }
}

impl Widget for CounterSums<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        for card in self.cards {
            let Some(held) = self.scene.focus().held(card.node) else {
                continue;
            };
            if !self.scene.focus().snapshot.is_owner(card.node) {
                continue;
            }
            let column = Rect::new(card.area.x, area.y, card.area.width, area.height);
            let rows = self.rows(held, area.height);
            let column = column.inner(Margin::new(1, 0));
            let fits = |label: &str, number: &str| {
                label.width() + 1 + number.width() <= usize::from(column.width)
            };
            // All rows of a card use the same form of their labels.
            let is_short = !rows.iter().all(|([long, _], number)| fits(long, number));
            for (row, (labels, number)) in column.rows().zip(&rows) {
                let label = &labels[usize::from(is_short)];
                if fits(label, number) {
                    let label = self.scene.styles.span(label.clone(), ColourRole::Dim);
                    label.render(row, buffer);
                }
                let sums = Line::from(number.as_str()).right_aligned();
                sums.render(row, buffer);
            }
        }
    }
}
