//! Turns the sentence of an event into words and chips. The chips are faded, so that those of
//! the operations stand out.

use laggard_explain::{EventCategory, EventLine};
use laggard_live::Snapshot;
use laggard_sim::{ClientId, WriteMention, action::NodeStatus};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use ratatui::text::Span;

const MAX_VALUE_WIDTH: usize = 24;

pub(super) struct SentenceStyler<'a> {
    snapshot: &'a Snapshot,
    styles: Styles<'a>,
}

impl<'a> SentenceStyler<'a> {
    pub(super) fn new(snapshot: &'a Snapshot, styles: Styles<'a>) -> Self {
        Self { snapshot, styles }
    }

    /// Returns the sentence of an event as words and chips.
    pub(super) fn words(&self, event: &EventLine) -> Vec<Span<'static>> {
        let mut words = Vec::new();
        let mut start = 0;
        for write in &event.writes {
            self.push_words(
                &mut words,
                &event.text[start..write.range.start],
                event.category,
            );
            self.push_chip(&mut words, write);
            start = write.range.end;
        }
        self.push_words(&mut words, &event.text[start..], event.category);

        let names_trouble = words
            .iter()
            .any(|word| word_role(&word.content, event.category) == ColourRole::Trouble);
        if is_trouble(event.category) && !names_trouble {
            words.insert(0, self.styles.span("×", ColourRole::Trouble));
        }
        words
    }

    /// Appends the words of `text`, which begins the sentence or follows a chip. Punctuation would
    /// stand alone after a chip, so a comma is left out, and a colon or semicolon becomes a dash.
    fn push_words(&self, words: &mut Vec<Span<'static>>, text: &str, category: EventCategory) {
        for word in text.split_whitespace() {
            let client = words.is_empty().then(|| self.client_named(word)).flatten();
            words.push(match (word, client) {
                (_, Some(name)) => self.styles.span(name, ColourRole::Dim),
                (",", None) => continue,
                (":" | ";", None) => self.styles.span("–", ColourRole::Dim),
                (_, None) => self.styles.span(word, word_role(word, category)),
            });
        }
    }

    /// Returns the display name of the client that `word` names, if it names one.
    fn client_named(&self, word: &str) -> Option<String> {
        let clients = &self.snapshot.view.clients;
        let index = clients
            .iter()
            .position(|client| client.name.eq_ignore_ascii_case(word))?;
        Some(self.snapshot.client_name(ClientId::at(index)))
    }

    /// Appends a write as a chip. Its key is shown only if the run has several.
    fn push_chip(&self, words: &mut Vec<Span<'static>>, write: &WriteMention) {
        if let Some(key) = write.key
            && self.snapshot.view.keys.len() > 1
        {
            words.push(
                self.styles
                    .span(self.snapshot.key_name(key), ColourRole::Dim),
            );
        }
        let value = clip(&write.value, MAX_VALUE_WIDTH, "…");
        let label = format!("{value} {}", write.version);
        words.push(self.styles.faded_chip(&write.value, label));
    }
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
