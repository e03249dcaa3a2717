//! Draws the replication log in one row under each card. Applied entries are filled, entries that are
//! only received are in brackets, and discarded entries follow a cross. If a majority commits the
//! entries, a dot marks the commit point that the replica knows, and the entries after it are in
//! brackets. Notes below say what the replica waits for, and what its monitor believes.
//!
//! While the entries would only repeat the cards, just the notes are drawn, except in a lesson that
//! introduces the log.
//!
//! ```text
//! log  bob  × alice          log  free  [bob]       log  free  ● [bob]
//!                            applies in 350 ms
//! ```

mod entries;
pub(super) mod log_strip;
mod notes;

use laggard_explain::sentences::possessive;
use laggard_sim::{KeyId, NodeId, protocol::LogView};
use laggard_support::text_layout::cells;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{Maskable, MaskedSnapshot};
use ratatui::{
    buffer::Buffer,
    layout::Rect,
    text::{Line, Span},
    widgets::Widget,
};

use super::{canvas::first_fitting, placement::Placement};
use entries::{EntryChips, ShownKeys};
use log_strip::EntryRow;
use notes::{Note, Notes, Token};

/// The logs of all replicas, each under its card.
pub struct ReplicaLogs<'a> {
    snapshot: &'a MaskedSnapshot,
    styles: Styles<'a>,
    keys: ShownKeys,
    /// The replicas that have a card, from left to right.
    cards: Vec<Placement>,
}

/// The rows under one card.
struct Column {
    x: u16,
    width: u16,
    rows: Vec<Line<'static>>,
    /// What the replica's monitor believes. This goes in the same row for all replicas.
    monitor: Option<Line<'static>>,
}

impl<'a> ReplicaLogs<'a> {
    /// Returns true if the protocol keeps a log.
    pub(crate) fn exist(snapshot: &MaskedSnapshot) -> bool {
        let first = snapshot.replicas().next();
        first.is_some_and(|replica| replica.member.is_some() || replica.sql.is_some())
    }

    /// Returns `None` if the protocol keeps no log. Entries of `keys` are coloured, and the others
    /// are grey.
    pub fn of(
        snapshot: &'a MaskedSnapshot,
        keys: impl IntoIterator<Item = KeyId>,
        styles: Styles<'a>,
    ) -> Option<Self> {
        if !Self::exist(snapshot) {
            return None;
        }
        Some(Self {
            snapshot,
            styles,
            keys: ShownKeys::new(snapshot, keys),
            cards: Vec::new(),
        })
    }

    /// Puts the log of each of these replicas under its card. The cards go from left to right.
    #[must_use]
    pub fn under(mut self, cards: impl IntoIterator<Item = (NodeId, Rect)>) -> Self {
        let placement = |(node, area)| Placement { node, area };
        self.cards = cards.into_iter().map(placement).collect();
        self
    }

    /// Returns the number of rows that the logs fill now.
    pub(crate) fn height(&self) -> u16 {
        let columns = self.columns();
        let longest = columns.iter().map(|column| column.rows.len()).max();
        let has_monitor = columns.iter().any(|column| column.monitor.is_some());
        cells(longest.unwrap_or(0) + usize::from(has_monitor))
    }

    fn chips(&self) -> EntryChips<'_> {
        EntryChips {
            snapshot: self.snapshot,
            styles: self.styles,
            keys: &self.keys,
        }
    }

    fn columns(&self) -> Vec<Column> {
        let logs: Vec<_> = self
            .cards
            .iter()
            .map(|card| self.snapshot.log(card.node))
            .collect();
        let is_busy = self.snapshot.clock.is_running() && self.snapshot.has_workload();
        let token = if is_busy {
            None
        } else {
            Token::of_latest_client(self.snapshot)
        };

        let has_entries = token.is_some()
            || self.is_taught()
            || logs
                .iter()
                .flatten()
                .any(|log| matches!(log, Maskable::Shown(log) if self.adds_to_card(log)));
        let mut columns = Vec::new();
        for (index, &Placement { node, area: card }) in self.cards.iter().enumerate() {
            let Some(log) = &logs[index] else {
                continue;
            };
            let notes = Notes {
                snapshot: self.snapshot,
                styles: self.styles,
                node,
            };
            let width = self.width_of(index);
            let mut rows = Vec::new();
            if let Maskable::Shown(log) = log {
                rows = self.rows(notes, log, token.as_ref(), width);
                if !has_entries {
                    rows.remove(0);
                }
            }
            columns.push(Column {
                x: card.x,
                width,
                rows,
                monitor: first_fitting(notes.monitor(), width),
            });
        }
        columns
    }

    /// Returns true in a lesson that introduces the log.
    fn is_taught(&self) -> bool {
        let lesson = self.snapshot.scenario.lesson.as_ref();
        lesson.is_some_and(|lesson| lesson.terms.iter().any(|term| term == "log"))
    }

    /// Returns true if the entries of `log` show something that its card does not.
    fn adds_to_card(&self, log: &LogView) -> bool {
        // Under a workload, the row of a server that applies its log later would blink.
        let may_wait = self.snapshot.settings().sql().is_some() && self.snapshot.has_workload();
        let has_other_key = log
            .entries
            .iter()
            .any(|entry| self.keys.text_of(&entry.version).is_none());
        may_wait
            || has_other_key
            || log.applied < log.length
            || log.committed.is_some()
            || log.diverged_from.is_some()
            || log.discarded.is_some()
    }

    /// Returns the width of a log. It may take one column of the gap before a wall.
    fn width_of(&self, index: usize) -> u16 {
        let card = self.cards[index].area;
        let limit = match self.cards.get(index + 1) {
            Some(next) => next.area.x.saturating_sub(3).max(card.right()),
            None => card.right(),
        };
        limit
            .min(card.right().saturating_add(1))
            .saturating_sub(card.x)
    }

    /// Returns the entries of a log, and below them its notes with the most important first.
    fn rows(
        &self,
        notes: Notes<'_>,
        log: &LogView,
        token: Option<&Token>,
        width: u16,
    ) -> Vec<Line<'static>> {
        let entries = self.chips().row(log, width.into());
        let mut rows = vec![entries.line.clone()];
        let mut below = Vec::new();
        if let Some(token) = token.filter(|token| token.node == notes.node) {
            below.push(self.token_note(token, log, &entries));
        }
        below.push(notes.backlog(log));
        below.push(notes.inbox());
        below.push(notes.obstacle());
        below.push(notes.expiring_lock());
        below.push(notes.reported_lag(log));
        rows.extend(
            below
                .into_iter()
                .filter_map(|note| first_fitting(note, width)),
        );
        rows
    }

    /// Returns a note that points at the entry which a session token requires, or says that the log
    /// lacks it.
    fn token_note(&self, token: &Token, log: &LogView, entries: &EntryRow) -> Note {
        let text = |text: String| self.styles.span(text, ColourRole::Text);
        let name = format!("{} token", possessive(&token.owner));
        let entry = log
            .entries
            .iter()
            .find(|entry| entry.version.id == token.write);
        let Some(entry) = entry else {
            if !self.snapshot.lacks(token.node, token.write) {
                return Note::new();
            }
            let forms = [format!("{name} is ahead"), "token ahead".to_owned()];
            return forms.map(|form| Line::from(text(form))).into();
        };
        let Some(anchor) = entries.anchor(entry.number) else {
            return vec![Line::from(text(format!(
                "{name}: v{}",
                entry.version.number
            )))];
        };

        let indented =
            |indent: usize, form| Line::from(vec![Span::raw(" ".repeat(indent)), text(form)]);
        let mut forms = Note::new();
        for name in [name.as_str(), "token"] {
            forms.push(indented(anchor, format!("▲ {name}")));
            if let Some(indent) = anchor.checked_sub(Span::raw(name).width() + 1) {
                forms.push(indented(indent, format!("{name} ▲")));
            }
        }
        forms
    }
}

impl Widget for ReplicaLogs<'_> {
    fn render(self, area: Rect, buffer: &mut Buffer) {
        let mut columns = self.columns();
        let height = usize::from(area.height);
        let longest = columns.iter().map(|column| column.rows.len()).max();
        let monitor_row = longest.unwrap_or(0).min(height.saturating_sub(1));
        for column in &mut columns {
            if column.rows.len() <= monitor_row
                && let Some(monitor) = column.monitor.take()
            {
                column.rows.resize(monitor_row, Line::default());
                column.rows.push(monitor);
            }
        }

        for column in &columns {
            for (row, line) in area.rows().zip(&column.rows) {
                let place = Rect::new(column.x, row.y, column.width.min(cells(line.width())), 1);
                line.render(place.intersection(area), buffer);
            }
        }
    }
}
