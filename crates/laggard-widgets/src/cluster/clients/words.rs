//! Puts one operation into words, at several levels of detail.

use laggard_explain::sentences::{Failure, is_second_person};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    NodeId, OperationOutcome,
    action::{Command, KeyOperation},
    data::{Operand, UpdateWords, Value, Verb},
    net::ClientMessage,
};
use laggard_support::text::clip;
use laggard_term::theme::{ColourRole, Styles};
use laggard_view::{AnswerCount, VerdictKind, sentences::countdown_text};
use ratatui::text::{Line, Span};

use crate::cluster::{
    acting_client::MAX_NAME_WIDTH,
    key_view::{KeyView, colour_of, short_version},
};
use crate::waiting_time::waiting_time;

/// At most this many siblings of an answer get a chip.
const MAX_ANSWER_CHIPS: usize = 2;
/// An operation that needs more answers than this shows their number instead of a dot for each.
const MAX_DOTS: usize = 5;

/// How much detail a client's line gives about an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Detail {
    Full,
    /// Without the time that it took.
    Brief,
    /// With a shorter value, and without the session token.
    Bare,
    /// The client, the verb and the verdict. The value stands in for the verdict of a fresh read
    /// and of a plain write.
    Verdict,
    /// The same without the client.
    Least,
}

impl Detail {
    pub(super) const ALL: [Self; 5] = [
        Self::Full,
        Self::Brief,
        Self::Bare,
        Self::Verdict,
        Self::Least,
    ];
}

/// Returns the verb and the value of an operation: `read green`.
pub(in crate::cluster) fn verb_and_value(
    view: &KeyView,
    operation: &RunOperation,
    node: NodeId,
    styles: Styles<'_>,
) -> Line<'static> {
    let words = OperationWords::new(view, operation, node, styles);
    let verb = words.verb_for(&view.snapshot.client_name(operation.client));
    let mut line = Line::from(styles.span(verb, ColourRole::Text));
    for chip in words.chips(Detail::Brief) {
        line.extend([Span::raw(" "), chip]);
    }
    line
}

/// A piece of text about the outcome of an operation.
struct OutcomeWord {
    text: String,
    role: ColourRole,
}

impl OutcomeWord {
    fn new(text: impl Into<String>, role: ColourRole) -> Self {
        Self {
            text: text.into(),
            role,
        }
    }
}

/// Puts one operation into words.
pub(super) struct OperationWords<'a> {
    view: &'a KeyView,
    operation: &'a RunOperation,
    /// The replica that answers.
    node: NodeId,
    styles: Styles<'a>,
    /// The message of the latest attempt that the network has dropped.
    pub(super) lost: Option<ClientMessage>,
    verdict: Option<VerdictKind>,
}

impl<'a> OperationWords<'a> {
    pub(super) fn new(
        view: &'a KeyView,
        operation: &'a RunOperation,
        node: NodeId,
        styles: Styles<'a>,
    ) -> Self {
        let snapshot = &view.snapshot;
        Self {
            view,
            operation,
            node,
            styles,
            lost: snapshot.lost_message(operation),
            verdict: snapshot.verdict_on(operation).map(|verdict| verdict.kind),
        }
    }

    pub(super) fn line(&self, detail: Detail) -> Line<'static> {
        let name = self.view.snapshot.client_name(self.operation.client);
        let mut parts = Vec::new();
        let mut outcome = self.outcome(detail);
        if detail >= Detail::Verdict && self.is_plain_write() {
            outcome.clear();
        }
        let chips = self.chips(detail);
        let is_terse = detail >= Detail::Verdict && !outcome.is_empty();
        // A failure, or a verdict in the place of a written value, is said of the operation.
        let is_judged_write = self.has_succeeded()
            && !self.operation.act.is_read()
            && outcome.iter().any(|word| word.role == ColourRole::Trouble);
        let is_subject = self.failure().is_some() || (is_terse && is_judged_write);
        let noun = self.operation.act.verb_forms().noun;
        // The amount of a counter follows the noun directly: `increment by 1`.
        let is_amount_next = self.changes_counter() && !self.view.is_one_of_several;
        let action = if !is_subject {
            self.verb_for(&name).to_owned()
        } else if is_terse {
            format!("{noun}:")
        } else if chips.is_empty() || detail == Detail::Bare || is_amount_next {
            noun.to_owned()
        } else {
            format!("{noun} of")
        };
        let has_sign_for_verb = self.changes_counter() && detail >= Detail::Verdict && !is_terse;
        if !has_sign_for_verb {
            parts.push(self.styles.span(action, ColourRole::Text));
        }
        if !is_terse {
            parts.extend(chips);
        }
        for word in outcome {
            parts.push(self.styles.span(word.text, word.role));
        }
        for remark in self.remarks(detail) {
            parts.push(self.styles.span(remark, ColourRole::Dim));
        }

        let mut line = Line::default();
        if detail != Detail::Least {
            // The name is a span of its own, so that the acting client's can be marked.
            line.push_span(
                self.styles
                    .span(clip(&name, MAX_NAME_WIDTH, "…"), ColourRole::Title),
            );
            if is_subject {
                let ending = if is_second_person(&name) { "r" } else { "'s" };
                line.push_span(self.styles.span(ending, ColourRole::Title));
            }
        }
        for part in parts {
            if !line.spans.is_empty() {
                line.push_span(" ");
            }
            line.push_span(part);
        }
        line
    }

    fn remarks(&self, detail: Detail) -> Vec<String> {
        let remarks = match detail {
            Detail::Full => vec![
                self.token(),
                self.lower_level(),
                self.attempt(detail),
                waiting_time(self.operation),
            ],
            Detail::Brief => vec![self.token(), self.lower_level(), self.attempt(detail)],
            Detail::Bare => vec![self.lower_level(), self.attempt(detail)],
            Detail::Verdict | Detail::Least => Vec::new(),
        };
        remarks.into_iter().flatten().collect()
    }

    /// Returns true for a write that waits for its first answer or has simply succeeded. Its verb
    /// tells which, so its value matters more than its outcome.
    fn is_plain_write(&self) -> bool {
        let operation = self.operation;
        let is_plain = matches!(operation.answer, None | Some(OperationOutcome::Written(_)));
        is_plain && !operation.act.is_read() && operation.attempts.is_none() && self.lost.is_none()
    }

    /// Returns the failure of the operation, or of an attempt that its client will repeat.
    fn failure(&self) -> Option<Failure> {
        let outcome = match &self.operation.answer {
            Some(answer) => answer,
            None => self.operation.attempts.as_ref()?.paused_after.as_ref()?,
        };
        Failure::of(outcome)
    }

    fn changes_counter(&self) -> bool {
        matches!(&*self.operation.act, KeyOperation::Update(update)
            if matches!(update.words().operand, Operand::Amount(_)))
    }

    fn has_succeeded(&self) -> bool {
        self.operation.has_succeeded()
    }

    /// Returns the verb for a client of this name. In a preset without clients, the client is
    /// called "You", which needs the second person.
    fn verb_for(&self, name: &str) -> &'static str {
        if self.failure().is_some() {
            return "tried";
        }

        let verb = self.operation.act.verb_forms();
        if self.has_succeeded() {
            match verb {
                Verb::DELETE if !self.view.is_one_of_several => "deleted it",
                _ => verb.past,
            }
        } else if !is_second_person(name) {
            verb.present
        } else if verb == Verb::READ {
            // "You read" would look like the past tense.
            "are reading"
        } else {
            verb.base
        }
    }

    fn update_text(&self, words: UpdateWords<'_>, detail: Detail, width: usize) -> String {
        let (separator, text) = match words.operand {
            Operand::Amount(_) if detail >= Detail::Verdict => (": ", words.signed()),
            Operand::Amount(_) => (" ", words.short_object()),
            Operand::Element(_) => (": ", words.short_object()),
        };
        self.view.key_prefix(separator) + &clip(&text, width, "…")
    }

    fn chips(&self, detail: Detail) -> Vec<Span<'static>> {
        let width = match detail {
            Detail::Full => 16,
            Detail::Brief => 12,
            Detail::Bare | Detail::Verdict => 8,
            Detail::Least => 7,
        };

        let plain = |text: &str| Span::raw(clip(text, width, "…"));
        match (&*self.operation.act, &self.operation.answer) {
            (KeyOperation::Write { value, .. }, _) if value.is_tombstone() => Vec::from_iter(
                self.view
                    .is_one_of_several
                    .then(|| Span::raw(self.view.key_prefix(""))),
            ),
            // The caption of a failure names its key, so a short line can do without it.
            (KeyOperation::Write { value, .. }, Some(answer))
                if detail == Detail::Bare && !answer.is_ok() =>
            {
                vec![
                    self.styles
                        .chip(&colour_of(value), self.view.labels.short(value, width)),
                ]
            }
            (KeyOperation::Write { value, .. }, _) => vec![self.value_chip(value, width)],
            (KeyOperation::Update(update), _) => {
                vec![Span::raw(self.update_text(update.words(), detail, width))]
            }
            (KeyOperation::Read, Some(OperationOutcome::Found(found))) => {
                let versions = found.versions();
                if versions.iter().all(|version| version.value.is_tombstone()) {
                    return vec![self.styles.grey_chip(self.view.with_key("nothing"))];
                }
                if detail >= Detail::Verdict && versions.len() > 1 {
                    return vec![Span::raw(format!("{} values", versions.len()))];
                }
                let shown = versions.iter().take(MAX_ANSWER_CHIPS);
                let mut chips: Vec<_> = shown
                    .map(|version| self.value_chip(&version.value, width))
                    .collect();
                if versions.len() > chips.len() {
                    chips.push(plain(&format!("+{}", versions.len() - chips.len())));
                }
                chips
            }
            (KeyOperation::Read, _) => Vec::new(),
        }
    }

    fn value_chip(&self, value: &Value, width: usize) -> Span<'static> {
        let label = self.view.with_key(&self.view.labels.short(value, width));
        self.styles.chip(&colour_of(value), label)
    }

    /// Returns the words after the value: `OK`, `STALE`, `●●○`.
    fn outcome(&self, detail: Detail) -> Vec<OutcomeWord> {
        let operation = self.operation;
        let trouble = |word: &str| OutcomeWord::new(word, ColourRole::Trouble);
        let attempts = operation.attempts.as_ref();
        let failure = attempts.and_then(|attempts| attempts.paused_after.as_ref());

        let mut words = match operation.answer.as_ref().or(failure) {
            None => self.progress(detail),
            Some(OperationOutcome::Found(_)) => match &self.verdict {
                Some(VerdictKind::Anomaly(incident)) => vec![trouble(incident.word())],
                _ => Vec::new(),
            },
            Some(OperationOutcome::Written(_)) => vec![OutcomeWord::new("OK", ColourRole::Text)],
            Some(OperationOutcome::Waited {
                replicas, wanted, ..
            }) => vec![
                OutcomeWord::new("OK", ColourRole::Text),
                OutcomeWord::new(format!("{replicas} of {wanted}"), ColourRole::Dim),
            ],
            Some(_) => Vec::from_iter(self.failure().map(Failure::word).map(trouble)),
        };
        if let Some(message) = self.lost {
            let loss = trouble(&self.loss_text(message, detail));
            if detail < Detail::Verdict {
                words.insert(0, loss);
            } else if operation.answer.is_none() && failure.is_none() {
                words = vec![loss];
            }
        }
        if let Some(counted @ VerdictKind::Counted(_)) = &self.verdict {
            let verdict = counted.word();
            if detail >= Detail::Verdict {
                words = vec![trouble(verdict)];
            } else {
                words.push(trouble(&format!("but {verdict}")));
            }
        }
        words
    }

    /// Returns words such as `× answer lost,`. They name the replica if the line is not above it.
    fn loss_text(&self, message: ClientMessage, detail: Detail) -> String {
        let snapshot = &self.view.snapshot;
        let noun = message.name();
        match detail {
            Detail::Least => return format!("× {noun}"),
            Detail::Verdict => return format!("× {noun} lost"),
            Detail::Full | Detail::Brief | Detail::Bare => {}
        }
        if snapshot.replica_of_operation(self.operation) == Some(self.node) {
            return format!("× {noun} lost,");
        }
        let replica = clip(snapshot.replica_name(self.node), MAX_NAME_WIDTH, "…");
        match message {
            ClientMessage::Request => format!("× request to {replica} lost,"),
            ClientMessage::Answer => format!("× answer of {replica} lost,"),
        }
    }

    /// Returns the answers that a waiting operation has, and the countdown to its timeout.
    fn progress(&self, detail: Detail) -> Vec<OutcomeWord> {
        let wait = self.view.snapshot.wait_of(self.operation);
        let mut words = Vec::new();
        if let Some(AnswerCount {
            received, required, ..
        }) = wait.answers
        {
            let answers = if required <= MAX_DOTS {
                "●".repeat(received) + &"○".repeat(required - received)
            } else if detail == Detail::Least {
                format!("{received}/{required}")
            } else {
                format!("{received} of {required}")
            };
            words.push(OutcomeWord::new(answers, ColourRole::Text));
        }
        match wait.time_left.map(countdown_text) {
            Some(left) if detail == Detail::Full => {
                words.push(OutcomeWord::new(
                    format!("timeout in {left}"),
                    ColourRole::Trouble,
                ));
            }
            Some(left) if detail != Detail::Least || words.is_empty() => {
                // Right after a number, the time would read as a part of that value.
                let dot = if words.is_empty() { "· " } else { "" };
                words.push(OutcomeWord::new(
                    format!("{dot}{left}"),
                    ColourRole::Trouble,
                ));
            }
            _ if words.is_empty() => words.push(OutcomeWord::new("…", ColourRole::Dim)),
            _ => {}
        }
        words
    }

    /// Returns the attempt of a write that its client repeats: `· attempt 2, key known`.
    fn attempt(&self, detail: Detail) -> Option<String> {
        let attempts = self.operation.attempts.as_ref()?;
        if attempts.paused_after.is_some() {
            let words = match detail {
                Detail::Full | Detail::Brief => "· will retry",
                Detail::Bare | Detail::Verdict | Detail::Least => "· retries",
            };
            return Some(words.to_owned());
        }
        if detail == Detail::Bare {
            return None;
        }
        let key = match (attempts.has_key, attempts.recognised_by) {
            _ if self.view.snapshot.was_read_back(self.operation) => "read back",
            (false, _) => "no key",
            (true, Some(_)) => "key known",
            (true, None) => "same key",
        };
        Some(format!("· attempt {}, {key}", attempts.count))
    }

    /// Points out a read that asked one replica although the level in the header requires more.
    fn lower_level(&self) -> Option<String> {
        let snapshot = &self.view.snapshot;
        let settings = snapshot.settings();
        let usual = settings.block_for(settings.read_level, snapshot.zone_of(self.node));
        let asked_one = self.operation.act.is_read() && self.operation.required == 1;
        let is_shown = self.has_succeeded() && settings.protocol.has_no_leader();
        (is_shown && asked_one && usual.count > 1).then(|| "asked 1".to_owned())
    }

    /// Returns the version that the client's session token demands, if this is the client's last
    /// operation.
    fn token(&self) -> Option<String> {
        let snapshot = &self.view.snapshot;
        let client = snapshot.clients().get(self.operation.client.index())?;
        if client.policy.guarantees.is_empty() {
            return None;
        }
        let latest = snapshot
            .operations
            .operations
            .iter()
            .rev()
            .find(|operation| operation.client == self.operation.client)?;
        if latest.op != self.operation.op {
            return None;
        }
        // If a client's policy has just changed, the operation may have been sent without a token.
        let last_command = snapshot.past_commands().last();
        if last_command.is_some_and(|logged| matches!(logged.command, Command::SetClient { .. })) {
            return None;
        }
        let write = snapshot.token_version(self.operation.client, self.view.key())?;
        Some(format!("· token {}", short_version(snapshot, write)))
    }
}
