//! Turns the sentence of an event into words and chips. The chips are faded, so that those of
//! the operations stand out.

use std::ops::Range;

use laggard_explain::{EventCategory, EventLine};
use laggard_sim::{WordKind, WriteMention, action::NodeStatus};
use laggard_support::{text::clip, text_layout::unbroken_words};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::MaskedSnapshot;
use ratatui::text::Span;

const MAX_VALUE_WIDTH: usize = 24;

pub(super) struct SentenceStyler<'a> {
    snapshot: &'a MaskedSnapshot,
    styles: Styles<'a>,
}

impl<'a> SentenceStyler<'a> {
    pub(super) fn new(snapshot: &'a MaskedSnapshot, styles: Styles<'a>) -> Self {
        Self { snapshot, styles }
    }

    /// Returns the sentence of an event as words and chips.
    pub(super) fn words(&self, event: &EventLine) -> Vec<Span<'static>> {
        let mut words = Vec::new();
        let mut start = 0;
        for write in &event.writes {
            self.push_words(&mut words, event, start..write.range.start);
            self.push_chip(&mut words, write);
            start = write.range.end;
        }
        self.push_words(&mut words, event, start..event.text.len());

        let names_trouble = event
            .marks
            .iter()
            .any(|mark| mark.kind == WordKind::Trouble);
        if is_trouble(event.category) && !names_trouble {
            words.insert(0, self.styles.span("×", ColourRole::Trouble));
        }
        words
    }

    /// Appends the words in `part`, which begins the sentence or follows a chip. Punctuation would
    /// stand alone after a chip, so a comma is left out, and a colon or semicolon becomes a dash.
    fn push_words(&self, words: &mut Vec<Span<'static>>, event: &EventLine, part: Range<usize>) {
        let mut start = part.start;
        for piece in unbroken_words(&event.text[part]) {
            let mark = event.marks.iter().find(|mark| mark.range.contains(&start));
            start += piece.len();
            words.push(match (piece.trim_end(), mark.map(|mark| mark.kind)) {
                ("" | ",", _) => continue,
                (":" | ";", _) => self.styles.span("–", ColourRole::Dim),
                (word, Some(WordKind::Client)) => self.styles.span(word, ColourRole::Dim),
                (word, Some(WordKind::Trouble)) => self.styles.span(word, ColourRole::Trouble),
                (word, None) => self.styles.span(word, plain_role(event.category)),
            });
        }
    }

    /// Appends a write as a chip. Its key is shown only if the run has several.
    fn push_chip(&self, words: &mut Vec<Span<'static>>, write: &WriteMention) {
        if let Some(key) = write.key
            && self.snapshot.keys().len() > 1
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
    use EventCategory::{
        ExtraWork, HeldBack, Hinted, MessageDropped, RepeatedMessage, Stored, WriteDiscarded,
    };
    matches!(
        category,
        Stored | HeldBack | Hinted | ExtraWork | WriteDiscarded | MessageDropped | RepeatedMessage
    )
}

pub(super) fn is_trouble(category: EventCategory) -> bool {
    use EventCategory::{Anomaly, Failed, MessageDropped, Partition, StaleRead, StatusChanged};
    match category {
        StatusChanged(status) => status != NodeStatus::Up,
        _ => matches!(
            category,
            StaleRead | MessageDropped | Failed | Anomaly | Partition
        ),
    }
}

/// Returns the colour of the unmarked words. Routine events are dim, so that operations and faults
/// stand out.
fn plain_role(category: EventCategory) -> ColourRole {
    if is_routine(category) {
        ColourRole::Dim
    } else {
        ColourRole::Text
    }
}
