//! The list of the Events tab: the oldest event first, with its time, its replica, its sentence
//! and the key that caused it.

use std::sync::Arc;

use laggard_lab::{EventCategory, EventLine, Snapshot, text::clip};
use laggard_sim::{ClientId, action::NodeStatus};
use ratatui::{
    buffer::Buffer,
    layout::{Constraint, Rect},
    style::Color,
    text::{Line, Span, Text},
    widgets::{Cell, HighlightSpacing, Row, StatefulWidget, Table, TableState, Widget},
};
use unicode_width::UnicodeWidthStr;

use super::{flow::wrap_spans, list_window::ListWindow, spacing::row_if};
use crate::terminal::{
    paint::cells,
    theme::{ColourRole, Styles},
};

/// A narrower list has no column for the replica.
const MIN_WIDTH_WITH_REPLICA: u16 = 56;
const MAX_REPLICA_WIDTH: u16 = 12;
const MAX_CAUSE_WIDTH: u16 = 10;
const MAX_VALUE_WIDTH: usize = 24;
/// The width of the marker in front of the selected row.
const MARKER_WIDTH: u16 = 2;
const MAX_LINES: usize = 2;
const MAX_SELECTED_LINES: usize = 4;
const SPACING: u16 = 2;
/// The number of recent writes of the shown key whose values are drawn as chips.
const RECENT_WRITES: usize = 8;

/// Returns the events, oldest first, without those that would give away the answer to an open
/// question.
pub(super) fn shown_events(snapshot: &Snapshot) -> Vec<&EventLine> {
    let hidden = snapshot.hidden_replica();
    let answers_question = |event: &EventLine| match event.category {
        EventCategory::Dropped | EventCategory::Anomaly => snapshot.has_question(),
        EventCategory::Stored => hidden.is_some() && event.node == hidden,
        _ => false,
    };
    let events = snapshot.events.iter().rev();
    events.filter(|event| !answers_question(event)).collect()
}

/// Returns the index of the chosen event in `events`, or of the next event if it is gone.
/// If no event is chosen, returns the index of the newest.
pub(super) fn place_of(chosen: Option<&EventLine>, events: &[&EventLine]) -> usize {
    let last = events.len().saturating_sub(1);
    let Some(chosen) = chosen else {
        return last;
    };
    let exact = events.iter().position(|event| *event == chosen);
    exact.unwrap_or_else(|| {
        events
            .partition_point(|event| event.at < chosen.at)
            .min(last)
    })
}

pub(super) struct EventList<'a> {
    pub(super) snapshot: &'a Snapshot,
    pub(super) styles: Styles<'a>,
    /// The chosen event. With `None`, the list follows the newest event.
    pub(super) chosen: Option<&'a EventLine>,
    /// The part of the list that the previous frame showed.
    pub(super) previous: &'a ListWindow,
}

impl StatefulWidget for EventList<'_> {
    type State = ListWindow;

    fn render(self, area: Rect, buffer: &mut Buffer, window: &mut ListWindow) {
        let events = shown_events(self.snapshot);
        if events.is_empty() || area.is_empty() {
            let text = "Nothing has happened yet.";
            return self.styles.span(text, ColourRole::Dim).render(area, buffer);
        }

        let selected = place_of(self.chosen, &events);
        let height = usize::from(area.height);
        let shown = self.previous.scrolled_to(selected, events.len(), height);
        let columns = Columns::new(self.snapshot, &events, area.width);
        let values = recent_values(self.snapshot);
        let sentence = |index: usize| {
            let words = self.words(events[index], &values, &columns);
            let limit = if index == selected {
                MAX_SELECTED_LINES
            } else {
                MAX_LINES
            };
            wrap_spans(words, columns.sentence, limit.min(height))
        };

        let sentences: Vec<Text<'_>> = shown.clone().map(sentence).collect();
        let heights: Vec<u16> = sentences.iter().map(|text| cells(text.height())).collect();
        let height_with_margins: u16 = heights.iter().map(|height| height + 1).sum();
        let margin = row_if(height_with_margins <= area.height);
        let rows = events[shown.clone()]
            .iter()
            .zip(sentences)
            .map(|(event, sentence)| {
                let height = cells(sentence.height());
                let row = Row::new(self.row_cells(event, sentence));
                row.height(height).bottom_margin(margin)
            });

        let mut state = TableState::new().with_selected(selected - shown.start);
        let widths = [
            columns.time,
            columns.replica,
            columns.sentence,
            columns.cause,
        ];
        let table = Table::new(rows, widths.map(Constraint::Length))
            .column_spacing(SPACING)
            .highlight_symbol(self.styles.span("► ", ColourRole::Accent))
            .highlight_spacing(HighlightSpacing::Always);
        StatefulWidget::render(table, area, buffer, &mut state);

        window.top = shown.start;
        window.height = height;
        let mut y = area.y;
        for (index, rows) in shown.zip(heights).skip(state.offset()) {
            let item = Rect::new(area.x, y, area.width, rows).intersection(area);
            if item.is_empty() {
                break;
            }
            if index == selected {
                raise(item, self.styles, buffer);
            }
            window.items.push((item, index));
            y = y.saturating_add(rows + margin);
        }
    }
}

/// Highlights a row by its background. Chips keep their own background.
pub(super) fn raise(row: Rect, styles: Styles<'_>, buffer: &mut Buffer) {
    let Some(background) = styles.style(ColourRole::Raised).bg else {
        return;
    };
    for position in row.positions() {
        let cell = &mut buffer[position];
        if cell.bg == Color::Reset {
            cell.set_bg(background);
        }
    }
}

/// The widths of the columns.
struct Columns {
    time: u16,
    replica: u16,
    sentence: u16,
    cause: u16,
}

impl Columns {
    fn new(snapshot: &Snapshot, events: &[&EventLine], width: u16) -> Self {
        let time = events.last().map(|event| time_text(snapshot, event));
        let time = cells(time.map_or(0, |text| text.width()));
        let names = snapshot
            .view
            .replicas
            .iter()
            .map(|replica| replica.name.width());
        let mut replica = cells(names.max().unwrap_or(0)).min(MAX_REPLICA_WIDTH);
        if width < MIN_WIDTH_WITH_REPLICA {
            replica = 0;
        }
        let causes = events.iter().filter_map(|event| key_press_of(event));
        let cause = cells(causes.map(|key| key.width()).max().unwrap_or(0)).min(MAX_CAUSE_WIDTH);
        Self {
            time,
            replica,
            sentence: width.saturating_sub(MARKER_WIDTH + time + replica + cause + 3 * SPACING),
            cause,
        }
    }
}

fn time_text(snapshot: &Snapshot, event: &EventLine) -> String {
    let time = snapshot.time_precision().format(event.at.at);
    match time.strip_suffix('s') {
        Some(seconds) => format!("{seconds} s"),
        None => time,
    }
}

/// Returns the key press that caused an event, or `None` if the script caused it.
fn key_press_of(event: &EventLine) -> Option<&Arc<str>> {
    let cause = event.cause.as_ref();
    cause.filter(|cause| !cause.starts_with("line ") && cause.as_ref() != "script")
}

/// Returns the values of the latest writes of the shown key, and its initial value.
fn recent_values(snapshot: &Snapshot) -> Vec<String> {
    let ledger = snapshot.run.ledger();
    let records: Vec<_> = ledger.records(snapshot.focus).collect();
    let recent = records.iter().rev().take(RECENT_WRITES);
    let versions = recent
        .map(|record| &*record.version)
        .chain(ledger.initial_version(snapshot.focus));
    versions.map(|version| version.value.to_string()).collect()
}

impl EventList<'_> {
    fn row_cells(&self, event: &EventLine, sentence: Text<'static>) -> [Cell<'static>; 4] {
        let styles = self.styles;
        let time = styles.span(time_text(self.snapshot, event), ColourRole::Dim);
        let replica = event
            .node
            .map_or("", |node| self.snapshot.replica_name(node));
        let cause = key_press_of(event).map_or("", |key| key);
        [
            Line::from(time).right_aligned().into(),
            styles
                .span(
                    clip(replica, MAX_REPLICA_WIDTH.into(), "…"),
                    ColourRole::Text,
                )
                .into(),
            sentence.into(),
            Line::from(styles.span(cause, ColourRole::Accent))
                .right_aligned()
                .into(),
        ]
    }

    /// Returns the sentence of an event as words and chips.
    fn words(&self, event: &EventLine, values: &[String], columns: &Columns) -> Vec<Span<'static>> {
        let mut text = event.text.clone();
        if let Some(node) = event.node
            && columns.replica > 0
        {
            text = without_replica(&text, self.snapshot.replica_name(node));
        }

        let mut words = Vec::new();
        let mut rest = text.as_str();
        let mut previous = "";
        while let Some(word) = rest.split_whitespace().next() {
            rest = rest.trim_start();
            let values = event.value.iter().chain(values);
            let is_answer = previous == "read";
            if let Some((chip, after)) = self.chip(rest, values, is_answer.then_some(event)) {
                let is_punctuation = |sign: char| matches!(sign, ',' | ':' | ';');
                words.extend(chip);
                rest = after.trim_start_matches(',');
                if rest.starts_with(is_punctuation) {
                    words.push(self.styles.span("–", ColourRole::Dim));
                    rest = &rest[1..];
                }
            } else if words.is_empty()
                && let Some(name) = self.client_named(word)
            {
                words.push(self.styles.span(name, ColourRole::Title));
                rest = &rest[word.len()..];
            } else {
                words.push(self.styles.span(word, word_role(word, event.category)));
                rest = &rest[word.len()..];
            }
            previous = word;
        }

        let names_trouble = words
            .iter()
            .any(|word| word_role(&word.content, event.category) == ColourRole::Trouble);
        if is_trouble(event.category) && !names_trouble {
            words.insert(0, self.styles.span("×", ColourRole::Trouble));
        }
        words
    }

    /// Returns the display name of the client that `word` names, if it names one.
    fn client_named(&self, word: &str) -> Option<String> {
        let clients = &self.snapshot.view.clients;
        let index = clients
            .iter()
            .position(|client| client.name.eq_ignore_ascii_case(word))?;
        Some(self.snapshot.client_name(ClientId::at(index)))
    }

    /// Turns `key=green (v2)` at the start of `text` into a chip, and returns the rest of the text.
    /// The value that a read returned has no version in the text, so `read` supplies it.
    fn chip<'t, 'v>(
        &self,
        text: &'t str,
        mut values: impl Iterator<Item = &'v String>,
        read: Option<&EventLine>,
    ) -> Option<(Vec<Span<'static>>, &'t str)> {
        let keys = &self.snapshot.view.keys;
        let named = text.split_once('=');
        let named = named.filter(|(name, _)| keys.iter().any(|key| **key == **name));
        let text = named.map_or(text, |(_, rest)| rest);
        let (value, name, rest) = values.find_map(|value| {
            let rest = text.strip_prefix(value.as_str())?;
            if let Some((name, rest)) = version_name(rest) {
                return Some((value, format!(" {name}"), rest));
            }
            let read = read.filter(|read| read.value.as_ref() == Some(value))?;
            let name = read
                .number
                .map_or_else(String::new, |number| format!(" v{number}"));
            Some((value, name, rest))
        })?;

        let mut spans = Vec::new();
        if let Some((key, _)) = named
            && keys.len() > 1
        {
            spans.push(self.styles.span(key, ColourRole::Text));
        }
        let label = format!("{}{name}", clip(value, MAX_VALUE_WIDTH, "…"));
        spans.push(self.styles.chip(value, label));
        Some((spans, rest))
    }
}

/// Splits ` (v2)` or ` (cart:v2)` off the start of a text.
fn version_name(text: &str) -> Option<(&str, &str)> {
    let (name, rest) = text.strip_prefix(" (")?.split_once(')')?;
    let number = name.rsplit(':').next()?.strip_prefix('v')?;
    number.parse::<u32>().ok()?;
    Some((name, rest))
}

/// Removes the replica's name from a sentence, because the replica's column already shows it.
fn without_replica(text: &str, name: &str) -> String {
    if let Some(rest) = text.strip_prefix(&format!("{name} ")) {
        return rest.to_owned();
    }
    match text.rsplit_once(&format!(" at {name}")) {
        Some((before, after)) if after.is_empty() || after.starts_with([' ', ';']) => {
            format!("{before}{after}")
        }
        _ => text.to_owned(),
    }
}

fn is_trouble(category: EventCategory) -> bool {
    use EventCategory::{Anomaly, Died, Failed, Partition, StaleRead, Stands};
    match category {
        Stands(status) => status != NodeStatus::Up,
        _ => matches!(category, StaleRead | Died | Failed | Anomaly | Partition),
    }
}

/// Returns the colour of a word. Sentences mark trouble by capitals, as in `STALE` or `LOST WRITE`.
fn word_role(word: &str, category: EventCategory) -> ColourRole {
    let letters = word.trim_end_matches([':', ';', ',']);
    let is_in_capitals =
        letters.len() > 3 && letters.chars().all(|letter| letter.is_ascii_uppercase());
    if is_in_capitals && is_trouble(category) {
        ColourRole::Trouble
    } else {
        ColourRole::Text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_whole_name_of_the_replica_is_removed() {
        assert_eq!(without_replica("n1 has x", "n1"), "has x");
        assert_eq!(
            without_replica("Ann read x at n1  STALE", "n1"),
            "Ann read x  STALE"
        );
        assert_eq!(without_replica("n10 died at n12", "n1"), "n10 died at n12");
    }
}
