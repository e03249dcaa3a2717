//! The texts on and above the bar of one operation.

use std::ops::Range;

use laggard_run::check::run_history::{Point, RunOperation};
use laggard_sim::{
    ClientId, OperationOutcome,
    action::KeyOperation,
    data::{Operand, Verb},
};
use laggard_support::text::{clip, join};
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::MaskedSnapshot;
use ratatui::text::Line;
use unicode_width::UnicodeWidthStr;

use super::verdict::{LaneVerdict, failure_word};
use crate::waiting_time::waiting_time;

/// The moment at which an operation takes effect.
pub(crate) const POINT: &str = "●";
/// A longer value is clipped before an older operation gives way.
pub(crate) const LONG_VALUE_WIDTH: usize = 20;
/// The columns of a bar beside its text.
const PADDING: usize = 2;
/// Every caption has room for a verdict of this width.
const SHORT_VERDICT_WIDTH: usize = 5;

/// How much room the bars take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Form {
    /// The caption also says who answered and how long that took.
    Detailed,
    /// The value is on the bar, and a caption above it has the rest.
    Full,
    /// Long values are clipped, and a successful operation has no consistency level.
    Brief,
    /// Everything is on the bar: `wrote x = 1`.
    Inline,
    /// Without a caption, for a low area: `W x=1`.
    Flat,
}

/// One operation as plain data, so that a history can be drawn without its run.
pub(crate) struct Bar {
    pub(crate) client: ClientId,
    /// The bar begins just before the point of the history with this number.
    pub(crate) start: u64,
    /// The number of the point of the answer. An open bar has none.
    pub(crate) end: Option<u64>,
    /// The value that decides the colour. It is empty for a grey bar.
    pub(crate) colour: String,
    pub(crate) text: String,
    caption: Option<Caption>,
    /// The verdict for which room is kept, in the caption or else at the end of the bar.
    pub(crate) verdict: Option<LaneVerdict>,
}

struct Caption {
    verb: &'static str,
    /// The key and the level, each after a space, if they tell the operations apart.
    details: String,
    /// The replicas that answered and the client's wait, in [`Form::Detailed`].
    remark: Option<String>,
    /// Why the client has no OK and no value.
    failure: Option<&'static str>,
}

impl Caption {
    fn new(
        snapshot: &MaskedSnapshot,
        operation: &RunOperation,
        shown: &[&RunOperation],
        key: Option<&str>,
        form: Form,
    ) -> Self {
        let mut details = key.map_or_else(String::new, |key| format!(" {key}"));
        let has_level = does_level_matter(operation, shown, form);
        if has_level {
            details = format!("{details} at {}", operation.level);
        }
        let is_acknowledged = !operation.act.is_read() && operation.has_succeeded();
        if has_level && is_acknowledged && shown.iter().any(|other| !other.has_succeeded()) {
            details += " OK";
        }
        let remark = (form == Form::Detailed).then(|| {
            let mut parts = Vec::new();
            if !has_level {
                parts.extend(responders(snapshot, operation));
            }
            parts.extend(waiting_time(operation));
            join(parts.iter().map(|part| format!(" {part}")), "")
        });
        Self {
            verb: operation.act.verb(),
            details,
            remark,
            failure: failure(operation),
        }
    }
}

impl Bar {
    /// Returns the bar of `operation`, which is one of the `shown` operations.
    pub(crate) fn new(
        snapshot: &MaskedSnapshot,
        operation: &RunOperation,
        shown: &[&RunOperation],
        form: Form,
    ) -> Self {
        let has_other_keys = shown.iter().any(|other| other.key != snapshot.key());
        let key = has_other_keys.then(|| snapshot.key_name(operation.key));
        let text = match form {
            Form::Detailed | Form::Full => value_text(operation),
            Form::Brief => short_value_text(operation),
            Form::Inline if does_level_matter(operation, shown, form) => {
                format!(
                    "{} at {}",
                    outcome_text(operation, key, LONG_VALUE_WIDTH),
                    operation.level
                )
            }
            Form::Inline => outcome_text(operation, key, LONG_VALUE_WIDTH),
            Form::Flat => flat_text(operation, key),
        };
        let caption = match form {
            Form::Detailed | Form::Full | Form::Brief => {
                Some(Caption::new(snapshot, operation, shown, key, form))
            }
            Form::Inline | Form::Flat => None,
        };
        let verdict = match caption {
            Some(_) => None,
            None => failure_word(operation).map(LaneVerdict::alarm),
        };
        Self {
            client: operation.client,
            start: operation.start_among(shown),
            end: operation.returned.map(|point| point.order),
            colour: colour(operation),
            text,
            verdict,
            caption,
        }
    }

    /// Returns a bar between two points that has only a text, in the colour of `value`.
    pub(crate) fn plain(client: ClientId, points: Range<u64>, text: &str, value: &str) -> Self {
        Self {
            client,
            start: points.start,
            end: Some(points.end),
            colour: value.to_owned(),
            text: text.to_owned(),
            caption: None,
            verdict: None,
        }
    }

    /// Returns the least width of the bar.
    pub(crate) fn body_width(&self) -> usize {
        let verdict = self
            .verdict_on_body()
            .map_or(0, |verdict| verdict.word.width() + PADDING);
        self.text.width() + PADDING + self.tip().width() + verdict
    }

    fn verdict_on_body(&self) -> Option<&LaneVerdict> {
        match self.caption {
            Some(_) => None,
            None => self.verdict.as_ref(),
        }
    }

    fn tip(&self) -> &'static str {
        if self.end.is_none() { " ►" } else { "" }
    }

    /// Returns the bar in `width` columns, which must be at least [`Self::body_width`]. The column
    /// `point` of the bar gets a dot, if the text has room beside it.
    pub(crate) fn body(
        &self,
        width: usize,
        point: Option<usize>,
        styles: Styles<'_>,
    ) -> Line<'static> {
        let room = width - self.body_width() + self.text.width();
        let placed = |room: usize| {
            let spare = room - self.text.width();
            let indent = if self.caption.is_some() { spare / 2 } else { 0 };
            format!(
                "{}{}{}",
                " ".repeat(indent),
                self.text,
                " ".repeat(spare - indent)
            )
        };
        let sides = point.and_then(|point| point.checked_sub(1).zip(room.checked_sub(point)));
        let label = match sides {
            Some((left, right)) if left > self.text.width() => {
                format!("{}{POINT}{}", placed(left), " ".repeat(right))
            }
            Some((left, right)) if right > self.text.width() => {
                format!("{}{POINT} {}", " ".repeat(left), placed(right - 1))
            }
            _ => placed(room),
        };
        let mut line = Line::from(styles.chip(&self.colour, label + self.tip()));
        line.extend(
            self.verdict_on_body()
                .map(|verdict| verdict.span(" ", styles)),
        );
        line
    }

    /// Returns the least width of the caption.
    pub(crate) fn caption_width(&self) -> usize {
        self.caption.as_ref().map_or(0, |caption| {
            let verdict = self.verdict.as_ref().map(|verdict| verdict.word.as_str());
            let word = verdict
                .or(caption.failure)
                .map_or(0, |word| word.width() + 1);
            let words = match &caption.remark {
                Some(remark) => {
                    caption.verb.len() + word.max(SHORT_VERDICT_WIDTH + 1) + remark.width()
                }
                None => caption.verb.len().max(SHORT_VERDICT_WIDTH) + word,
            };
            words + caption.details.width()
        })
    }

    /// Returns the caption in at most `width` columns. A verdict may replace the verb, and a stale
    /// read is only called so if a longer verdict has no room.
    pub(crate) fn caption(
        &self,
        verdict: Option<&LaneVerdict>,
        width: usize,
        styles: Styles<'_>,
    ) -> Line<'static> {
        let Some(Caption {
            verb,
            details,
            remark,
            failure,
        }) = &self.caption
        else {
            return Line::default();
        };
        let role = ColourRole::Text;
        let plain = Line::from(styles.span(format!("{verb}{details}"), role));
        let mut words = Vec::from_iter(verdict.map(|verdict| verdict.span("", styles)));
        words.extend(failure.map(|word| styles.span(word, ColourRole::Trouble)));

        let mut forms = words.into_iter().flat_map(|word| {
            [
                plain.clone() + styles.span(" ", role) + word.clone(),
                Line::from(word.clone()) + styles.span(details, role),
                Line::from(word),
            ]
        });
        let mut line = forms
            .find(|line| line.width() <= width)
            .unwrap_or_else(|| plain.clone());
        if let Some(remark) = remark
            && line.width() + remark.width() <= width
        {
            line += styles.span(remark, ColourRole::Dim);
        }
        line
    }
}

/// Returns the value that decides the colour of an operation. It is empty if it was refused.
fn colour(operation: &RunOperation) -> String {
    if operation
        .answer
        .as_ref()
        .is_some_and(OperationOutcome::is_refusal)
    {
        return String::new();
    }
    value_text(operation)
}

/// Returns the replicas that answered a read, if there were several.
fn responders(snapshot: &MaskedSnapshot, operation: &RunOperation) -> Option<String> {
    let has_quorum = snapshot.settings().protocol.has_no_leader() && operation.answered.len() > 1;
    let names = operation
        .answered
        .iter()
        .map(|node| snapshot.replica_name(*node));
    (has_quorum && operation.act.is_read()).then(|| format!("via {}", join(names, "+")))
}

/// Returns what a bar shows as a sentence: `Ann: write x, 7. Requested at 0s, answered at 2s.`
pub(crate) fn sentence(snapshot: &MaskedSnapshot, operation: &RunOperation) -> String {
    let verb = operation.act.verb();
    let value = value_text(operation);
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

/// Returns the text of a bar that has no lane, such as `Ann: write x = 5`.
pub(crate) fn label(snapshot: &MaskedSnapshot, operation: &RunOperation) -> String {
    let client = snapshot.client_name(operation.client);
    let text = inline_text(
        operation,
        operation.act.verb(),
        Some(snapshot.key_name(operation.key)),
        LONG_VALUE_WIDTH,
    );
    match failure(operation) {
        Some(failure) => format!("{client}: {text} ({failure})"),
        None => format!("{client}: {text}"),
    }
}

/// Returns the text of a bar in [`Form::Inline`], without the level. Only an operation that has
/// succeeded is told in the past tense. The value is clipped to `width` columns.
pub(crate) fn outcome_text(operation: &RunOperation, key: Option<&str>, width: usize) -> String {
    let verb = operation.act.verb_forms();
    if operation.has_succeeded() {
        inline_text(operation, verb.past, key, width)
    } else if operation.act.is_read() {
        join([verb.base].into_iter().chain(key), " ")
    } else {
        inline_text(operation, verb.base, key, width)
    }
}

fn inline_text(operation: &RunOperation, verb: &str, key: Option<&str>, width: usize) -> String {
    if let KeyOperation::Update(update) = &*operation.act {
        let prefix = key.map_or_else(String::new, |key| format!("{key}: "));
        let object = clip(&update.words().short_object(), width, "…");
        return format!("{prefix}{verb} {object}");
    }
    let is_deletion = operation.act.verb_forms() == Verb::DELETE;
    let value = clip(&value_text(operation), width, "…");
    match key {
        Some(key) if is_deletion => format!("{verb} {key}"),
        Some(key) => format!("{verb} {key} = {value}"),
        None if is_deletion => verb.to_owned(),
        None => format!("{verb} {value}"),
    }
}

/// Returns the text of a bar in [`Form::Flat`].
pub(crate) fn flat_text(operation: &RunOperation, key: Option<&str>) -> String {
    let verb = match &*operation.act {
        KeyOperation::Read => "R",
        KeyOperation::Write { value, .. } if value.is_tombstone() => Verb::DELETE.base,
        KeyOperation::Write { .. } => "W",
        KeyOperation::Update(update) => {
            let prefix = key.map_or_else(String::new, |key| format!("{key}: "));
            return prefix + &clip(&update.to_string(), LONG_VALUE_WIDTH, "…");
        }
    };
    let value = short_value_text(operation);
    match key {
        Some(key) => format!("{verb} {key}={value}"),
        None => format!("{verb} {value}"),
    }
}

fn short_value_text(operation: &RunOperation) -> String {
    clip(&value_text(operation), LONG_VALUE_WIDTH, "…")
}

/// Returns the value that a client sent or received.
pub(crate) fn value_text(operation: &RunOperation) -> String {
    match &*operation.act {
        KeyOperation::Read if !operation.has_succeeded() => "?".to_owned(),
        KeyOperation::Read => {
            let values = operation.versions().iter().map(|version| &version.value);
            let found: Vec<_> = values.filter(|value| !value.is_tombstone()).collect();
            if found.is_empty() {
                "nothing".to_owned()
            } else {
                join(found, " and ")
            }
        }
        KeyOperation::Write { value, .. } if value.is_tombstone() => "×".to_owned(),
        KeyOperation::Write { value, .. } => value.to_string(),
        KeyOperation::Update(update) => match update.words().operand {
            Operand::Amount(_) => update.words().signed(),
            Operand::Element(element) => element.to_string(),
        },
    }
}

/// Returns the words for an operation that has not succeeded.
fn failure(operation: &RunOperation) -> Option<&'static str> {
    match &operation.answer {
        None => Some("still open"),
        Some(_) => failure_word(operation),
    }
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
        Form::Detailed | Form::Inline => differs,
        Form::Full => differs && has_failure,
        Form::Brief | Form::Flat => differs && has_failure && !operation.has_succeeded(),
    }
}
