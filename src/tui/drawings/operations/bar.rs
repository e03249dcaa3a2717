//! The texts on and above the bar of one operation.

use laggard_explain::text::{clip, join};
use laggard_lab::Snapshot;
use laggard_run::{check::run_history::RunOperation, script::LessonPrompt};
use laggard_sim::{OperationOutcome, action::KeyOperation, data::CrdtUpdate};
use ratatui::text::{Line, Span};
use unicode_width::UnicodeWidthStr;

use crate::terminal::theme::{ColourRole, Styles};

/// A longer value is clipped before an older operation gives way.
const LONG_VALUE_WIDTH: usize = 20;
/// The columns of a bar beside its text.
const PADDING: usize = 2;
const STALE: &str = "STALE";

/// How much room the bars take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// The value is on the bar, and a caption above it has the rest.
    Full,
    /// Long values are clipped, and a successful operation has no consistency level.
    Brief,
    /// Without a caption, for a low area: `W x=1`.
    Flat,
}

impl Form {
    pub(super) const ALL: [Self; 3] = [Self::Full, Self::Brief, Self::Flat];
}

pub(super) struct Bar<'a> {
    pub(super) operation: &'a RunOperation,
    /// The bar begins just before the point of the history with this number.
    pub(super) start: u64,
    /// The number of the point of the answer. An open bar ends after all points.
    pub(super) end: u64,
    /// The value that decides the colour. It is empty for a grey bar.
    colour: String,
    text: String,
    caption: Option<Caption>,
}

struct Caption {
    verb: &'static str,
    /// The key and the level, each after a space, if they tell the operations apart.
    details: String,
    /// Why the client has no OK and no value.
    failure: Option<&'static str>,
    verdict: Option<&'static str>,
}

impl<'a> Bar<'a> {
    /// Returns the bar of `operation`, which is one of the `shown` operations.
    pub(super) fn new(
        snapshot: &Snapshot,
        operation: &'a RunOperation,
        shown: &[&RunOperation],
        form: Form,
    ) -> Self {
        let (verb, value) = verb_and_value(operation);
        let has_other_keys = shown.iter().any(|other| other.key != snapshot.focus);
        let key = has_other_keys.then(|| snapshot.key_name(operation.key));
        let mut text = match form {
            Form::Full => value.clone(),
            Form::Brief | Form::Flat => clip(&value, LONG_VALUE_WIDTH, "…"),
        };
        let mut caption = None;
        if form == Form::Flat {
            let verb = match verb {
                "read" => "R",
                "write" => "W",
                other => other,
            };
            let subject = key.map_or_else(|| text.clone(), |key| format!("{key}={text}"));
            text = join([verb, &subject].into_iter().chain(failure(operation)), " ");
        } else {
            let mut details = key.map_or_else(String::new, |key| format!(" {key}"));
            let may_have_level = form == Form::Full || failure(operation).is_some();
            if may_have_level && does_level_matter(operation, shown) {
                details = format!("{details} at {}", operation.level);
            }
            caption = Some(Caption {
                verb,
                details,
                failure: failure(operation),
                verdict: verdict(snapshot, operation),
            });
        }
        let is_refused = operation
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_refusal);
        Self {
            operation,
            start: operation.start_among(shown),
            end: operation.returned.map_or(u64::MAX, |point| point.order),
            colour: if is_refused { String::new() } else { value },
            text,
            caption,
        }
    }

    /// Returns the least width of the bar.
    pub(super) fn body_width(&self) -> usize {
        self.text.width() + PADDING + self.tip().width()
    }

    fn tip(&self) -> &'static str {
        if self.operation.answer.is_none() {
            " ►"
        } else {
            ""
        }
    }

    /// Returns the bar in `width` columns, which must be at least [`Self::body_width`].
    pub(super) fn body(&self, width: usize, styles: Styles<'_>) -> Span<'static> {
        let spare = width - self.body_width();
        let [left, right] = [spare / 2, spare.div_ceil(2)].map(|count| " ".repeat(count));
        styles.chip(
            &self.colour,
            [left.as_str(), &self.text, &right, self.tip()].concat(),
        )
    }

    /// Returns the least width of the caption. It does not depend on the verdict, so that no bar
    /// moves when a question is answered.
    pub(super) fn caption_width(&self) -> usize {
        self.caption.as_ref().map_or(0, |caption| {
            let failure = caption.failure.map_or(0, |word| word.len() + 1);
            caption.verb.len().max(STALE.len()) + caption.details.width() + failure
        })
    }

    /// Returns the caption. A verdict replaces the verb if both would need more than `width`.
    pub(super) fn caption(&self, width: usize, styles: Styles<'_>) -> Line<'static> {
        let Some(Caption {
            verb,
            details,
            failure,
            verdict,
        }) = &self.caption
        else {
            return Line::default();
        };
        let mut line = Line::from(styles.span(format!("{verb}{details}"), ColourRole::Text));
        if let Some(word) = failure.or(*verdict) {
            line += styles.span(format!(" {word}"), ColourRole::Trouble);
            if line.width() > width {
                return styles
                    .span(format!("{word}{details}"), ColourRole::Trouble)
                    .into();
            }
        }
        line
    }
}

/// Returns what a client asked for, and the value that it sent or received.
fn verb_and_value(operation: &RunOperation) -> (&'static str, String) {
    match &*operation.act {
        KeyOperation::Read if failure(operation).is_some() => ("read", "?".to_owned()),
        KeyOperation::Read => {
            let values = operation.versions().iter().map(|version| &version.value);
            let found: Vec<_> = values.filter(|value| !value.is_tombstone()).collect();
            if found.is_empty() {
                ("read", "nothing".to_owned())
            } else {
                ("read", join(found, " and "))
            }
        }
        KeyOperation::Write { value, .. } if value.is_tombstone() => ("delete", "×".to_owned()),
        KeyOperation::Write { value, .. } => ("write", value.to_string()),
        KeyOperation::Update(CrdtUpdate::Add(element)) => ("add", element.to_string()),
        KeyOperation::Update(CrdtUpdate::Remove(element)) => ("remove", element.to_string()),
        KeyOperation::Update(update) => ("count", update.to_string()),
    }
}

/// Returns the words for an operation that has not succeeded.
fn failure(operation: &RunOperation) -> Option<&'static str> {
    match &operation.answer {
        None => Some("still open"),
        Some(outcome) if outcome.is_ok() => None,
        Some(OperationOutcome::TimedOut { .. }) => Some("TIMEOUT"),
        Some(outcome) if outcome.is_refusal() => Some("REFUSED"),
        Some(_) => Some("NO ANSWER"),
    }
}

/// Returns what the checkers have found, unless a question is open or the script is leading up
/// to one.
fn verdict(snapshot: &Snapshot, operation: &RunOperation) -> Option<&'static str> {
    let step = snapshot.script.focus.as_ref()?.step;
    let mut coming = snapshot.scenario.script.iter().skip(step);
    let prompt = coming.find_map(LessonPrompt::of);
    if snapshot.has_question() || matches!(prompt, Some(LessonPrompt::Question { .. })) {
        return None;
    }
    if operation.staleness.is_some() {
        return Some(STALE);
    }
    let write = operation.write()?;
    snapshot
        .losses
        .iter()
        .any(|loss| loss.write == write)
        .then_some("LOST")
}

/// Returns true if operations of this kind and key differ in their level, and one has failed.
fn does_level_matter(operation: &RunOperation, shown: &[&RunOperation]) -> bool {
    let mut alike = shown
        .iter()
        .filter(|it| it.key == operation.key && it.act.kind() == operation.act.kind());
    alike.clone().any(|it| it.level != operation.level)
        && alike.any(|it| it.answer.as_ref().is_some_and(|answer| !answer.is_ok()))
}
