//! Turns the sentence of an event into words and chips. The chips are faded, so that those of
//! the operations stand out.

use laggard_explain::{EventCategory, EventLine};
use laggard_lab::Snapshot;
use laggard_sim::{ClientId, action::NodeStatus};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::text::Span;

const MAX_VALUE_WIDTH: usize = 24;
/// The number of recent writes of the shown key whose values are drawn as chips.
const RECENT_WRITES: usize = 8;

pub(super) struct SentenceStyler<'a> {
    snapshot: &'a Snapshot,
    styles: Styles<'a>,
    /// The values that become chips.
    values: Vec<String>,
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

impl<'a> SentenceStyler<'a> {
    pub(super) fn new(snapshot: &'a Snapshot, styles: Styles<'a>) -> Self {
        Self {
            snapshot,
            styles,
            values: recent_values(snapshot),
        }
    }

    /// Returns the sentence of an event as words and chips.
    pub(super) fn words(&self, event: &EventLine) -> Vec<Span<'static>> {
        let mut words = Vec::new();
        let mut rest = event.text.as_str();
        while let Some(word) = rest.split_whitespace().next() {
            rest = rest.trim_start();
            let values = event.value.iter().chain(&self.values);
            if let Some((chip, after)) = self.chip(rest, values) {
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
                words.push(self.styles.span(name, ColourRole::Dim));
                rest = &rest[word.len()..];
            } else {
                words.push(self.styles.span(word, word_role(word, event.category)));
                rest = &rest[word.len()..];
            }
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
    fn chip<'t, 'v>(
        &self,
        text: &'t str,
        mut values: impl Iterator<Item = &'v String>,
    ) -> Option<(Vec<Span<'static>>, &'t str)> {
        let keys = &self.snapshot.view.keys;
        let named = text.split_once('=');
        let named = named.filter(|(name, _)| keys.iter().any(|key| **key == **name));
        let text = named.map_or(text, |(_, rest)| rest);
        let (value, name, rest) = values.find_map(|value| {
            let rest = text.strip_prefix(value.as_str())?;
            let (name, rest) = version_name(rest)?;
            Some((value, name, rest))
        })?;

        let mut spans = Vec::new();
        if let Some((key, _)) = named
            && keys.len() > 1
        {
            spans.push(self.styles.span(key, ColourRole::Dim));
        }
        let label = format!("{} {name}", clip(value, MAX_VALUE_WIDTH, "…"));
        spans.push(self.styles.faded_chip(value, label));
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

/// Returns true for what happens to a single copy or message. A run has many such events.
pub(super) fn is_routine(category: EventCategory) -> bool {
    use EventCategory::{Effort, HeldBack, Hinted, MessageDropped, Stored, WriteDiscarded};
    matches!(
        category,
        Stored | HeldBack | Hinted | Effort | WriteDiscarded | MessageDropped
    )
}

pub(super) fn is_trouble(category: EventCategory) -> bool {
    use EventCategory::{Anomaly, Failed, MessageDropped, Partition, StaleRead, Stands};
    match category {
        Stands(status) => status != NodeStatus::Up,
        _ => matches!(
            category,
            StaleRead | MessageDropped | Failed | Anomaly | Partition
        ),
    }
}

/// Returns the colour of a word. Sentences mark trouble by capitals, as in `STALE` or `LOST WRITE`.
/// Routine events are dim, so that operations and faults stand out.
fn word_role(word: &str, category: EventCategory) -> ColourRole {
    let letters = word.trim_end_matches([':', ';', ',']);
    let is_in_capitals =
        letters.len() > 3 && letters.chars().all(|letter| letter.is_ascii_uppercase());
    if is_in_capitals && is_trouble(category) {
        ColourRole::Trouble
    } else if is_routine(category) {
        ColourRole::Dim
    } else {
        ColourRole::Text
    }
}
