//! The texts on and above the bar of one operation.

use laggard_live::Snapshot;
use laggard_run::{
    check::run_history::{Point, RunOperation},
    script::LessonPrompt,
};
use laggard_sim::{OperationOutcome, action::KeyOperation, data::CrdtUpdate};
use laggard_support::text::{clip, join};
use laggard_term::theme::{ColourRole, Styles};
use ratatui::text::{Line, Span};
use unicode_width::UnicodeWidthStr;

use crate::cluster::waiting_time;

/// A longer value is clipped before an older operation gives way.
const LONG_VALUE_WIDTH: usize = 20;
/// The columns of a bar beside its text.
const PADDING: usize = 2;
const STALE: &str = "STALE";

/// How much room the bars take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// The caption also says who answered and how long that took.
    Detailed,
    /// The value is on the bar, and a caption above it has the rest.
    Full,
    /// Long values are clipped, and a successful operation has no consistency level.
    Brief,
    /// Without a caption, for a low area: `W x=1`.
    Flat,
}

impl Form {
    pub(super) const ALL: [Self; 4] = [Self::Detailed, Self::Full, Self::Brief, Self::Flat];
}

pub(super) struct Bar<'a> {
    pub(super) operation: &'a RunOperation,
    /// The bar begins just before the point of the history with this number.
    pub(super) start: u64,
    /// The number of the point of the answer. An open bar has none.
    pub(super) end: Option<u64>,
    /// The value that decides the colour. It is empty for a grey bar.
    colour: String,
    text: String,
    caption: Option<Caption>,
}

struct Caption {
    verb: &'static str,
    /// The key and the level, each after a space, if they tell the operations apart.
    details: String,
    /// The replicas that answered and the client's wait, in [`Form::Detailed`].
    remark: Option<String>,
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
            Form::Detailed | Form::Full => value.clone(),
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
            let has_level = does_level_matter(operation, shown, form);
            if has_level {
                details = format!("{details} at {}", operation.level);
            }
            let is_acknowledged = !operation.act.is_read() && failure(operation).is_none();
            if has_level && is_acknowledged && shown.iter().any(|other| failure(other).is_some()) {
                details += " OK";
            }
            let remark = (form == Form::Detailed).then(|| {
                let responders = responders(snapshot, operation).filter(|_| !has_level);
                let parts = responders.into_iter().chain(waiting_time(operation));
                join(parts.map(|part| format!(" {part}")), "")
            });
            caption = Some(Caption {
                verb,
                details,
                remark,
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
            end: operation.returned.map(|point| point.order),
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
            let words = match &caption.remark {
                Some(remark) => caption.verb.len() + failure.max(STALE.len() + 1) + remark.width(),
                None => caption.verb.len().max(STALE.len()) + failure,
            };
            words + caption.details.width()
        })
    }

    /// Returns the caption. A verdict replaces the verb if both would need more than `width`.
    pub(super) fn caption(&self, width: usize, styles: Styles<'_>) -> Line<'static> {
        let Some(Caption {
            verb,
            details,
            remark,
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
        if let Some(remark) = remark {
            line += styles.span(remark, ColourRole::Dim);
        }
        line
    }
}

/// Returns the replicas that answered a read, if there were several.
fn responders(snapshot: &Snapshot, operation: &RunOperation) -> Option<String> {
    let has_quorum =
        snapshot.view.settings.protocol.has_no_leader() && operation.answered.len() > 1;
    let names = operation
        .answered
        .iter()
        .map(|node| snapshot.replica_name(*node));
    (has_quorum && operation.act.is_read()).then(|| format!("via {}", join(names, "+")))
}

/// Returns what a bar shows as a sentence: `Ann: write x, 7. Requested at 0s, answered at 2s.`
pub(super) fn sentence(snapshot: &Snapshot, operation: &RunOperation) -> String {
    let (verb, value) = verb_and_value(operation);
    let began = operation.invoked.time();
    let end = match operation.returned.map(Point::time) {
        None => String::new(),
        Some(ended) if ended == began => " at once".to_owned(),
        Some(ended) => format!(" at {ended}"),
    };
    format!(
        "{}: {verb} {}, {value}. Requested at {began}, {}{end}.",
        snapshot.client_name(operation.client),
        snapshot.key_name(operation.key),
        failure(operation).unwrap_or("answered"),
    )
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
        Some(outcome) if outcome.last_answer().is_refusal() => Some("REFUSED"),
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

/// Returns true if operations of this kind and key differ in their level. A shorter form names it
/// only where it explains a failure.
fn does_level_matter(operation: &RunOperation, shown: &[&RunOperation], form: Form) -> bool {
    let mut alike = shown
        .iter()
        .filter(|other| other.key == operation.key && other.act.kind() == operation.act.kind());
    let differs = alike.clone().any(|other| other.level != operation.level);
    let has_failure =
        alike.any(|other| other.answer.as_ref().is_some_and(|answer| !answer.is_ok()));
    match form {
        Form::Detailed => differs,
        Form::Full => differs && has_failure,
        Form::Brief | Form::Flat => differs && has_failure && failure(operation).is_some(),
    }
}
