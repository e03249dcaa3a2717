//! Puts operations into words, for the rows of text below the picture.

use std::collections::BTreeMap;

use laggard_explain::sentences::{is_second_person, possessive, short_duration, short_name};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    KeyId, OperationOutcome,
    action::KeyOperation,
    data::{Operand, Value},
};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{MaskedSnapshot, OperationPart};
use ratatui::{style::Modifier, text::Span};

use super::{key_view::colour_of, labels::ValueLabels};

const MAX_VALUE_WIDTH: usize = 14;
/// More siblings than this are counted.
const MAX_SIBLINGS: usize = 3;

/// How much a row says of each entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Detail {
    /// Without implied entries.
    Least,
    /// The subject, the verb, the value and the verdict.
    Brief,
    /// With the replica of each operation.
    Placed,
    /// With the time that each operation took.
    Full,
}

/// One entry in words.
#[derive(Clone, PartialEq)]
pub(super) struct Clause {
    pub(super) subject: Option<String>,
    /// The least detail at which the clause is shown.
    pub(super) least: Detail,
    /// Each word, with the least detail at which it is shown.
    pub(super) words: Vec<(Detail, Span<'static>)>,
}

impl Clause {
    pub(super) fn words_at(&self, detail: Detail) -> impl Iterator<Item = Span<'static>> {
        let words = self.words.iter().filter(move |(least, _)| *least <= detail);
        words.map(|(_, word)| word.clone())
    }
}

pub(super) struct Clauses<'a> {
    pub(super) snapshot: &'a MaskedSnapshot,
    pub(super) styles: Styles<'a>,
    labels: BTreeMap<KeyId, ValueLabels>,
}

impl<'a> Clauses<'a> {
    pub(super) fn new(snapshot: &'a MaskedSnapshot, styles: Styles<'a>) -> Self {
        let keys = snapshot.shown_keys().into_iter();
        let labels = keys.map(|key| (key, ValueLabels::of(snapshot, key)));
        Self {
            snapshot,
            styles,
            labels: labels.collect(),
        }
    }

    pub(super) fn text(&self, text: impl Into<String>) -> Span<'static> {
        self.styles.span(text, ColourRole::Text)
    }

    pub(super) fn start(&self, subject: Option<String>, predicate: impl Into<String>) -> Clause {
        Clause {
            subject,
            least: Detail::Least,
            words: vec![(Detail::Least, self.text(predicate))],
        }
    }

    /// Returns the clause for a part of an operation, which ends with the word of its `verdict`.
    pub(super) fn operation(
        &self,
        operation: &RunOperation,
        part: OperationPart,
        verdict: Option<Span<'static>>,
    ) -> Clause {
        let name = short_name(&self.snapshot.client_name(operation.client));
        let verb = operation.act.verb_forms();
        let is_read = operation.act.is_read();
        let has_succeeded = operation.answer.as_ref().map(OperationOutcome::is_ok);
        let is_echo = matches!(part, OperationPart::Answer | OperationPart::Verdict);
        let (subject, predicate) = match has_succeeded {
            _ if part == OperationPart::Request => (name, format!("began to {}", verb.base)),
            Some(true) if !is_echo || is_read => (name, verb.past.to_owned()),
            Some(false) if verdict.is_none() => (name, format!("tried to {}", verb.base)),
            None if verdict.is_none() && !is_second_person(&name) => {
                (name, verb.present.to_owned())
            }
            _ if is_read => (possessive(&name), verb.noun.to_owned()),
            _ => (possessive(&name), format!("{} of", verb.noun)),
        };
        let mut clause = self.start(Some(subject), predicate);
        if let KeyOperation::Update(update) = &*operation.act
            && matches!(update.words().operand, Operand::Amount(_))
            && !self.names_key(operation.key)
            && part != OperationPart::Request
        {
            clause.words = vec![(Detail::Least, self.text(update.words().signed()))];
        } else if !is_read || part != OperationPart::Request {
            self.add_object(&mut clause, operation);
        }
        if !is_echo {
            self.add_place(&mut clause, operation);
        }
        if matches!(part, OperationPart::Whole | OperationPart::Answer) {
            let says_ok = is_echo && !is_read && verdict.is_none() && has_succeeded == Some(true);
            self.add_progress(&mut clause, operation, says_ok);
        }
        if let Some(word) = verdict {
            let words = [self.text(" "), word];
            clause.words.extend(words.map(|word| (Detail::Least, word)));
        }
        clause
    }

    fn add_place(&self, clause: &mut Clause, operation: &RunOperation) {
        let (detail, text) = match (operation.contacted().last(), operation.cached) {
            (Some(node), _) => (
                Detail::Placed,
                format!(" at {}", self.snapshot.replicas_label(&[*node])),
            ),
            (None, Some(hit)) => (
                Detail::Brief,
                format!(" from {}", self.snapshot.cache_text(hit.cache)),
            ),
            (None, None) => return,
        };
        let place = self.styles.span(text, ColourRole::Dim);
        clause.words.push((detail, place));
    }

    /// Adds how long the operation has taken, and its attempts.
    fn add_progress(&self, clause: &mut Clause, operation: &RunOperation, says_ok: bool) {
        let mut add =
            |detail, text: String, role| clause.words.push((detail, self.styles.span(text, role)));
        if says_ok {
            add(Detail::Least, " OK".into(), ColourRole::Text);
        }
        let has_succeeded = operation.has_succeeded();
        match operation.returned {
            None => add(Detail::Least, " …".into(), ColourRole::Dim),
            Some(end) if end.time() > operation.invoked.time() && has_succeeded => {
                let took = short_duration(end.time().since(operation.invoked.time()));
                add(Detail::Full, format!(" in {took}"), ColourRole::Dim);
            }
            Some(_) => {}
        }
        if let Some(attempts) = &operation.attempts
            && attempts.count > 1
        {
            let text = format!(" ({} attempts)", attempts.count);
            add(Detail::Least, text, ColourRole::Text);
        }
    }

    /// Returns false for the only key that the picture shows.
    fn names_key(&self, key: KeyId) -> bool {
        self.labels.len() > 1 || !self.labels.contains_key(&key)
    }

    /// Adds what an operation has written or found.
    fn add_object(&self, clause: &mut Clause, operation: &RunOperation) {
        let key = operation.key;
        let name = short_name(self.snapshot.key_name(key));
        let text = match (&*operation.act, operation.found()) {
            (KeyOperation::Write { value, .. }, _) if value.is_tombstone() => name,
            (KeyOperation::Write { value, .. }, _) => {
                return self.add_values(clause, key, &[value]);
            }
            (KeyOperation::Update(update), _) if self.names_key(key) => {
                clip(&update.words().object(&name), 2 * MAX_VALUE_WIDTH, "…")
            }
            (KeyOperation::Update(update), _) => {
                clip(&update.words().short_object(), MAX_VALUE_WIDTH, "…")
            }
            (KeyOperation::Read, Some(found)) => {
                let values = found.versions().iter().map(|version| &version.value);
                let present: Vec<_> = values.filter(|value| !value.is_tombstone()).collect();
                return self.add_values(clause, key, &present);
            }
            (KeyOperation::Read, None) => return,
        };
        clause
            .words
            .push((Detail::Least, self.text(format!(" {text}"))));
    }

    /// Adds values in their colours, after the name of their key if several keys are shown.
    pub(super) fn add_values(&self, clause: &mut Clause, key: KeyId, values: &[&Value]) {
        let mut add = |word| clause.words.push((Detail::Least, word));
        add(self.text(" "));
        if self.names_key(key) {
            add(self.text(format!("{}=", short_name(self.snapshot.key_name(key)))));
        }
        if values.is_empty() {
            return add(self.text("nothing"));
        }
        if values.len() > MAX_SIBLINGS {
            return add(self.text(format!("{} siblings", values.len())));
        }
        let labels = match self.labels.get(&key) {
            Some(labels) => labels,
            None => &ValueLabels::of(self.snapshot, key),
        };
        for (index, value) in values.iter().enumerate() {
            if index > 0 {
                add(self.text("+"));
            }
            let style = self
                .styles
                .ink(&colour_of(value))
                .add_modifier(Modifier::BOLD);
            add(Span::styled(labels.short(value, MAX_VALUE_WIDTH), style));
        }
    }
}
