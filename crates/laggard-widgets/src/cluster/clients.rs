//! The clients above the cards, each with its last operation and the answer.

use std::time::Duration;

use crate::failure::Failure;
use laggard_explain::sentences::{is_second_person, short_duration, times_label};
use laggard_live::{AnswerCount, Snapshot, sentences::countdown_text};
use laggard_run::check::run_history::{Point, RunOperation};
use laggard_sim::{
    ClientId, ClientView, NodeId, OperationId, OperationOutcome, SharedSort, SimTime,
    action::{Command, KeyOperation, RoutingPolicy},
    data::{Operand, UpdateWords, Value, Verb, Version},
    net::ClientMessage,
};
use laggard_support::text::clip;
use laggard_term::{
    paint::cells,
    theme::{ColourRole, Styles},
};
use ratatui::{
    layout::Position,
    text::{Line, Span},
};

use super::{
    acting_client::{ActingClient, MAX_NAME_WIDTH},
    canvas::Canvas,
    client_notes::ClientNote,
    key_view::{KeyView, colour_of, short_version},
};

/// The number of recent operations on the shown keys that are searched for each client's last
/// operation.
const SEARCHED_OPERATIONS: usize = 64;
/// At most this many siblings of an answer get a chip.
const MAX_ANSWER_CHIPS: usize = 2;
/// Under a workload, the user's operation stays in view for this wall time after its answer.
const OWN_OPERATION_TIME: Duration = Duration::from_secs(5);
/// The number of recent operations that are searched for the user's own.
const SEARCHED_FOR_OWN: usize = 1_000;
/// An operation that needs more answers than this shows their number instead of a dot for each.
const MAX_DOTS: usize = 5;
/// The number of free columns between the texts of two clients.
const GAP: u16 = 2;

/// How much detail a client's line gives about an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    Full,
    /// Without the replicas that were asked.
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
    const ALL: [Self; 5] = [
        Self::Full,
        Self::Brief,
        Self::Bare,
        Self::Verdict,
        Self::Least,
    ];
}

/// The line of text about a client, above the replica that it uses.
#[derive(Debug, Clone)]
pub(super) struct ClientLine {
    pub(super) node: NodeId,
    pub(super) client: ClientId,
    /// The operation that the line describes, or `None` if the line only names clients that have
    /// done nothing yet.
    pub(super) operation: Option<OperationId>,
    /// The line at each [`Detail`].
    pub(super) forms: [Line<'static>; Detail::ALL.len()],
    /// True if a load balancer chose the replica.
    pub(super) is_balanced: bool,
    /// True if the network has dropped the request of the operation, or the answer to it.
    has_lost_message: bool,
    /// True if the line has the mark of the acting client.
    pub(super) is_marked: bool,
}

impl ClientLine {
    /// Returns the line that only names a client.
    fn idle(client: ClientId, node: NodeId, snapshot: &Snapshot, styles: Styles<'_>) -> Self {
        let name = clip(&snapshot.client_name(client), MAX_NAME_WIDTH, "…");
        Self {
            node,
            client,
            operation: None,
            forms: Detail::ALL.map(|_| styles.span(&name, ColourRole::Dim).into()),
            is_balanced: false,
            has_lost_message: false,
            is_marked: false,
        }
    }

    /// Marks the name if the line is about the acting client.
    pub(super) fn mark_if_of(&mut self, acting: &ActingClient, styles: Styles<'_>) {
        if self.client != acting.id {
            return;
        }
        self.is_marked = true;
        let name = self.shortest_named_form().spans[0].clone();
        for form in &mut self.forms {
            if let Some(span) = form.spans.iter_mut().rfind(|span| **span == name) {
                *span = acting.mark(styles);
            }
        }
    }

    /// Appends the line of the acting client, which stands at the same replica.
    pub(super) fn follow_by(&mut self, acting: &Self) {
        for (form, mark) in self.forms[..Detail::Least as usize]
            .iter_mut()
            .zip(&acting.forms)
        {
            form.push_span("  ");
            form.extend(mark.spans.iter().cloned());
        }
    }

    /// Appends `note` to the forms that have room for remarks. `subject` is empty, or the name of
    /// another client and a space.
    fn add_note(&mut self, subject: &str, note: &ClientNote, styles: Styles<'_>) {
        for (detail, words) in [
            (Detail::Full, &note.long),
            (Detail::Brief, &note.short),
            (Detail::Bare, &note.short),
        ] {
            let form = &mut self.forms[detail as usize];
            form.push_span(styles.span(" · ", ColourRole::Dim));
            form.push_span(styles.span(format!("{subject}{words}"), ColourRole::Trouble));
        }
    }

    /// Puts an older operation at the same replica before this one, in the longest form. Both are
    /// short, so that they stay above their card.
    fn precede_by(&mut self, older: &Self, styles: Styles<'_>) {
        let mut both = older.shortest_named_form().clone();
        both.push_span(styles.span(" · ", ColourRole::Dim));
        both.extend(self.form(Detail::Bare).spans.clone());
        self.forms[Detail::Full as usize] = both;
    }

    fn form(&self, detail: Detail) -> &Line<'static> {
        &self.forms[detail as usize]
    }

    /// Returns the shortest form that names the client.
    pub(super) fn shortest_named_form(&self) -> &Line<'static> {
        self.form(Detail::Verdict)
    }

    /// Returns the forms that have the client, the value and the verdict.
    pub(super) fn whole_forms(&self) -> &[Line<'static>] {
        &self.forms[..=Detail::Bare as usize]
    }
}

/// Returns the operations of the shown keys, the newest first. The user's own operation comes before
/// those of a workload, which are left out if they are too many to follow.
pub(super) fn recent_operations(
    views: &[KeyView],
) -> impl Iterator<Item = (&KeyView, &RunOperation)> {
    let snapshot = &views[0].snapshot;
    let own = own_operation(snapshot);
    let is_busy = snapshot.is_busy();
    let newest_first = snapshot.operations.operations.iter().rev();
    let others = newest_first.filter(move |other| own.is_none_or(|own| own.op != other.op));
    own.into_iter()
        .chain(others)
        .filter_map(|operation| {
            let view = views.iter().find(|view| view.key() == operation.key)?;
            Some((view, operation))
        })
        .take(SEARCHED_OPERATIONS)
        .filter(move |(_, operation)| !is_busy || !operation.by_workload)
}

/// Returns the operation that fails a stage at this moment, if its key is shown.
pub(super) fn stage_witness(views: &[KeyView]) -> Option<(&KeyView, &RunOperation)> {
    let witness = views[0].snapshot.stage_witness()?;
    let view = views.iter().find(|view| view.key() == witness.key)?;
    Some((view, witness))
}

/// Returns the user's last operation, while a running workload must not push it out of view.
pub(super) fn own_operation(snapshot: &Snapshot) -> Option<&RunOperation> {
    if !snapshot.run.simulation().workload_running() {
        return None;
    }
    let newest_first = snapshot.operations.operations.iter().rev();
    let own = newest_first
        .take(SEARCHED_FOR_OWN)
        .find(|operation| !operation.by_workload)?;
    let now = snapshot.view.position.time;
    let is_recent =
        |end: Point| now.since(end.time()) <= snapshot.speed.virtual_span(OWN_OPERATION_TIME);
    own.returned.is_none_or(is_recent).then_some(own)
}

/// Returns at most one line for each replica, the newest first. The `acting` client may have
/// one more.
///
/// A client appears only with its last read and its last write, because an older operation would
/// look like the present answer. Only its write stays behind a partition. An
/// older operation that still waits shares the longest form of its replica's line.
///
/// An operation that fails a stage has the only line.
pub(super) fn client_lines(
    views: &[KeyView],
    acting: Option<&ActingClient>,
    styles: Styles<'_>,
) -> Vec<ClientLine> {
    let snapshot = &views[0].snapshot;
    if let Some((view, witness)) = stage_witness(views)
        && let Some(mut line) = operation_line(view, witness, styles)
    {
        if let Some(acting) = acting.filter(|acting| acting.node == line.node) {
            line.mark_if_of(acting, styles);
        }
        return vec![line];
    }

    let mut lines: Vec<ClientLine> = Vec::new();
    let mut readers = Vec::new();
    let mut writers = Vec::new();
    let mut busy_clients = Vec::new();
    let mut nodes_with_shared_line = Vec::new();
    for (view, operation) in recent_operations(views) {
        let seen = if operation.act.is_read() {
            &mut readers
        } else {
            &mut writers
        };
        if seen.contains(&operation.client) {
            continue;
        }
        seen.push(operation.client);
        // An old failure is hidden during a question, which would otherwise seem to be about it.
        // It stays if a replica has accepted its write, because that may affect the answer.
        let is_irrelevant = is_old_failure(snapshot, operation) && operation.accepted.is_none();
        if is_irrelevant && snapshot.has_question() {
            continue;
        }
        busy_clients.push(operation.client);
        if is_left_behind(snapshot, operation) {
            continue;
        }
        let Some(line) = operation_line(view, operation, styles) else {
            continue;
        };
        let can_share = operation.answer.is_none() && !nodes_with_shared_line.contains(&line.node);
        match lines.iter_mut().find(|newer| newer.node == line.node) {
            None => lines.push(line),
            Some(newer) if can_share => {
                nodes_with_shared_line.push(line.node);
                newer.precede_by(&line, styles);
            }
            Some(_) => {}
        }
    }

    if let Some(acting) = acting
        && mark_acting_client(&mut lines, acting, snapshot, styles)
    {
        busy_clients.push(acting.id);
    }
    // Of several idle clients at one replica, one with a note gets the line.
    let mut clients: Vec<_> = snapshot.view.active_clients().collect();
    clients.shared_sort_by_key(|(client, view)| ClientNote::of(*client, view, snapshot).is_none());
    for (client, view) in clients {
        if !busy_clients.contains(&client)
            && !is_balanced(view)
            && let Some(node) = snapshot.replica_of_client(client)
            && lines.iter().all(|line| line.node != node)
        {
            lines.push(ClientLine::idle(client, node, snapshot, styles));
        }
    }

    add_notes(&mut lines, snapshot, styles);
    lines
}

/// Marks the line of the acting client at its replica, or adds one there. Only the latest operation
/// matters more. Returns false if the client gets no mark.
fn mark_acting_client(
    lines: &mut Vec<ClientLine>,
    acting: &ActingClient,
    snapshot: &Snapshot,
    styles: Styles<'_>,
) -> bool {
    let own = lines
        .iter()
        .position(|line| (line.client, line.node) == (acting.id, acting.node));
    let mut line = match own {
        Some(index) => lines.remove(index),
        // A sentence of the script is about the operations, so the mark takes no room from them.
        None if snapshot.script.said.is_some() && !lines.is_empty() => return false,
        None => ClientLine::idle(acting.id, acting.node, snapshot, styles),
    };
    line.mark_if_of(acting, styles);
    lines.insert(own.unwrap_or(lines.len()).min(1), line);
    true
}

/// Shows the cuts and the ordered losses of each client. A client without a line of its own shares
/// the line at its replica.
fn add_notes(lines: &mut Vec<ClientLine>, snapshot: &Snapshot, styles: Styles<'_>) {
    for (client, view) in snapshot.view.active_clients() {
        let Some(note) = ClientNote::of(client, view, snapshot) else {
            continue;
        };
        if let Some(own) = lines.iter_mut().find(|line| line.client == client) {
            own.add_note("", &note, styles);
        } else if let Some(node) = snapshot.replica_of_client(client) {
            if let Some(shared) = lines.iter_mut().find(|line| line.node == node) {
                let name = clip(&snapshot.client_name(client), MAX_NAME_WIDTH, "…");
                shared.add_note(&format!("{name}: "), &note, styles);
            } else {
                let mut line = ClientLine::idle(client, node, snapshot, styles);
                line.add_note("", &note, styles);
                lines.push(line);
            }
        }
    }
}

/// Returns true if an operation failed before the latest fault, repair or change of a setting.
fn is_old_failure(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let last_change = snapshot.operations.faults.last();
    operation
        .answer
        .as_ref()
        .is_some_and(|answer| !answer.is_ok())
        && last_change.is_some_and(|change| operation.returned < Some(change.position))
}

/// Returns true if a partition separates a client from the replica of its finished operation. A
/// write that the replica has accepted does not count, because it explains the value on the card.
fn is_left_behind(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    if snapshot.view.sides.len() < 2 || snapshot.run.simulation().is_keyboard(operation.client) {
        return false;
    }
    let places = snapshot
        .replica_of_operation(operation)
        .zip(snapshot.replica_of_client(operation.client));
    places.is_some_and(|(then, now)| snapshot.has_wall(then, now))
        && operation.answer.is_some()
        && operation.accepted.is_none()
}

pub(super) fn operation_line(
    view: &KeyView,
    operation: &RunOperation,
    styles: Styles<'_>,
) -> Option<ClientLine> {
    let node = *operation.contacts.last()?;
    let place = view.snapshot.replica_of_operation(operation)?;
    let words = OperationWords::new(view, operation, node, styles);
    Some(ClientLine {
        node: place,
        client: operation.client,
        operation: Some(operation.op),
        forms: Detail::ALL.map(|detail| words.line(detail)),
        is_balanced: place == node && went_through_balancer(&view.snapshot, operation),
        has_lost_message: words.lost.is_some() && !words.is_faded,
        is_marked: false,
    })
}

/// Returns the verb and the value of an operation, however old it is: `read green`.
pub(super) fn deed(
    view: &KeyView,
    operation: &RunOperation,
    node: NodeId,
    styles: Styles<'_>,
) -> Line<'static> {
    let words = OperationWords {
        is_faded: false,
        ..OperationWords::new(view, operation, node, styles)
    };
    let verb = words.verb_for(&view.snapshot.client_name(operation.client));
    let mut line = Line::from(styles.span(verb, ColourRole::Text));
    for chip in words.chips(Detail::Brief) {
        line.extend([Span::raw(" "), chip]);
    }
    line
}

/// Returns how long a client waited for an answer that did not come at once: `· took 280 ms`.
pub(crate) fn waiting_time(operation: &RunOperation) -> Option<String> {
    let waited = operation.returned?.time().since(operation.invoked.time());
    (waited.as_nanos() > 0).then(|| format!("· took {}", short_duration(waited)))
}

/// Returns true if a load balancer chooses the replicas for this client.
pub(super) fn is_balanced(client: &ClientView) -> bool {
    matches!(
        client.policy.route,
        RoutingPolicy::RoundRobin | RoutingPolicy::Random | RoutingPolicy::Sticky
    )
}

/// Returns true if a load balancer chose the replica. A command that names a replica bypasses the
/// balancer.
fn went_through_balancer(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let client = snapshot.view.clients.get(operation.client.index());
    if !client.is_some_and(is_balanced) {
        return false;
    }
    let invoked = operation.invoked.time();
    let applied = &snapshot.run.log()[..snapshot.run.applied_commands()];
    let mut since_invoked = applied
        .iter()
        .rev()
        .take_while(|logged| logged.position.time >= invoked);
    !since_invoked.any(|logged| match &logged.command {
        Command::Submit(asked) => {
            logged.position.time == invoked
                && asked.client == operation.client
                && asked.node == operation.contacts.first().copied()
        }
        _ => false,
    })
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
struct OperationWords<'a> {
    view: &'a KeyView,
    operation: &'a RunOperation,
    /// The replica that answers.
    node: NodeId,
    styles: Styles<'a>,
    /// The message of the latest attempt that the network has dropped.
    lost: Option<ClientMessage>,
    /// The result of [`is_outdated`].
    is_faded: bool,
    /// The word for what is wrong with a read.
    anomaly: Option<&'static str>,
}

impl<'a> OperationWords<'a> {
    fn new(
        view: &'a KeyView,
        operation: &'a RunOperation,
        node: NodeId,
        styles: Styles<'a>,
    ) -> Self {
        let snapshot = &view.snapshot;
        let is_faded = is_outdated(view, operation, node);
        let is_judged = operation.act.is_read() && !is_faded && !snapshot.has_question();
        let incident = if is_judged {
            snapshot.incident_of(operation)
        } else {
            None
        };
        Self {
            view,
            operation,
            node,
            styles,
            lost: snapshot.lost_message(operation),
            is_faded,
            anomaly: incident.map(|incident| incident.kind.word()),
        }
    }

    fn line(&self, detail: Detail) -> Line<'static> {
        let is_faded = self.is_faded;
        let role = |role| if is_faded { ColourRole::Dim } else { role };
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
            parts.push(self.styles.span(action, role(ColourRole::Text)));
        }
        if !is_terse {
            parts.extend(chips);
        }
        for word in outcome {
            parts.push(self.styles.span(word.text, role(word.role)));
        }
        for remark in self.remarks(detail) {
            parts.push(self.styles.span(remark, ColourRole::Dim));
        }

        let mut line = Line::default();
        if detail != Detail::Least {
            // The name is a span of its own, which the mark of the acting client replaces.
            line.push_span(
                self.styles
                    .span(clip(&name, MAX_NAME_WIDTH, "…"), role(ColourRole::Title)),
            );
            if is_subject {
                let ending = if is_second_person(&name) { "r" } else { "'s" };
                line.push_span(self.styles.span(ending, role(ColourRole::Title)));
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
                self.responders(),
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
        is_plain
            && !operation.act.is_read()
            && operation.attempts.is_none()
            && self.lost.is_none()
            && !is_lost(&self.view.snapshot, operation)
    }

    /// Returns the failure of the operation, or of an attempt that its client will repeat.
    fn failure(&self) -> Option<Failure> {
        let outcome = match &self.operation.answer {
            Some(answer) => answer,
            None => self.operation.attempts.as_ref()?.paused_after.as_ref()?,
        };
        Failure::from_outcome(outcome, &self.view.snapshot)
    }

    fn changes_counter(&self) -> bool {
        matches!(&*self.operation.act, KeyOperation::Update(update)
            if matches!(update.words().operand, Operand::Amount(_)))
    }

    fn has_succeeded(&self) -> bool {
        self.operation
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_ok)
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
                Verb::READ if self.is_faded => "had read",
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
            // The banner of a failure stands in the row of its key, so a short line can do without the key.
            (KeyOperation::Write { value, .. }, Some(answer))
                if detail == Detail::Bare && !answer.is_ok() && !self.is_faded =>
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
        if self.is_faded {
            self.styles.faded_chip(&colour_of(value), label)
        } else {
            self.styles.chip(&colour_of(value), label)
        }
    }

    /// Returns the words after the value: `OK`, `STALE`, `●●○`.
    fn outcome(&self, detail: Detail) -> Vec<OutcomeWord> {
        let operation = self.operation;
        let snapshot = &self.view.snapshot;
        let trouble = |word: &str| OutcomeWord::new(word, ColourRole::Trouble);
        let attempts = operation.attempts.as_ref();
        let failure = attempts.and_then(|attempts| attempts.paused_after.as_ref());

        let mut words = match operation.answer.as_ref().or(failure) {
            None => self.progress(detail),
            Some(OperationOutcome::Found(_)) => self.anomaly.map(trouble).into_iter().collect(),
            Some(OperationOutcome::Written(_)) => vec![OutcomeWord::new("OK", ColourRole::Text)],
            Some(OperationOutcome::Waited {
                replicas, wanted, ..
            }) => vec![
                OutcomeWord::new("OK", ColourRole::Text),
                OutcomeWord::new(format!("{replicas} of {wanted}"), ColourRole::Dim),
            ],
            Some(_) if detail >= Detail::Verdict => {
                Vec::from_iter(self.failure().map(Failure::word).map(trouble))
            }
            Some(_) => Vec::from_iter(self.failure().map(Failure::predicate).map(trouble)),
        };
        if let Some(message) = self.lost {
            let loss = trouble(&self.loss_text(message, detail));
            if detail < Detail::Verdict {
                words.insert(0, loss);
            } else if operation.answer.is_none() && failure.is_none() {
                words = vec![loss];
            }
        }
        let times = if snapshot.has_question() {
            None
        } else {
            snapshot
                .run
                .ledger()
                .times_counted(operation.op)
                .map(times_label)
        };
        let lost = is_lost(snapshot, operation).then_some("LOST");
        for verdict in lost.into_iter().chain(times) {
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
                words.push(OutcomeWord::new(left, ColourRole::Trouble));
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
        let settings = &snapshot.view.settings;
        let usual = settings.block_for(settings.read_level, snapshot.zone_of(self.node));
        let asked_one = self.operation.act.is_read() && self.operation.required == 1;
        let is_shown = self.has_succeeded() && settings.protocol.has_no_leader();
        (is_shown && asked_one && usual.count > 1).then(|| "asked 1".to_owned())
    }

    /// Returns the replicas that made a quorum: `via ams+lon`.
    fn responders(&self) -> Option<String> {
        let snapshot = &self.view.snapshot;
        let answered = &self.operation.answered;
        let settings = &snapshot.view.settings;
        if !self.has_succeeded() || !settings.protocol.has_no_leader() {
            return None;
        }
        if answered.len() < 2 {
            return self.lower_level();
        }
        let names: Vec<&str> = answered
            .iter()
            .map(|node| snapshot.replica_name(*node))
            .collect();
        Some(format!("via {}", names.join("+")))
    }

    /// Returns the version that the client's session token demands, if this is the client's last
    /// operation.
    fn token(&self) -> Option<String> {
        let snapshot = &self.view.snapshot;
        let client = snapshot.view.clients.get(self.operation.client.index())?;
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
        let last_command = snapshot.run.log()[..snapshot.run.applied_commands()].last();
        if last_command.is_some_and(|logged| matches!(logged.command, Command::SetClient { .. })) {
            return None;
        }
        let write = snapshot.token_version(self.operation.client, self.view.key())?;
        Some(format!("· token {}", short_version(snapshot, write)))
    }
}

/// Returns true if an operation's write is lost, unless a question hides that.
fn is_lost(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let write = operation.write();
    write.is_some()
        && !snapshot.has_question()
        && snapshot.losses.iter().any(|loss| Some(loss.write) == write)
}

/// Returns true for a read that is the latest operation and was answered at this instant. Its
/// answer is not outdated even if the card differs, because the replica may have asked another.
fn has_just_read(snapshot: &Snapshot, operation: &RunOperation) -> bool {
    let latest = snapshot.operations.operations.iter().next_back();
    matches!(operation.answer, Some(OperationOutcome::Found(_)))
        && latest.is_some_and(|latest| latest.op == operation.op)
        && operation.returned.map(Point::time) == Some(snapshot.view.position.time)
}

/// Returns true if the replica `node` has changed since it answered an operation.
pub(super) fn is_outdated(view: &KeyView, operation: &RunOperation, node: NodeId) -> bool {
    let snapshot = &view.snapshot;
    let is_lost = is_lost(snapshot, operation);
    if is_old_failure(snapshot, operation) && !is_lost {
        return true;
    }
    // Above a hidden card, an earlier read must not look like the answer to the question.
    if snapshot.hidden_replica() == Some(node) {
        return matches!(operation.answer, Some(OperationOutcome::Found(_)));
    }
    let is_own =
        !operation.by_workload && own_operation(snapshot).is_some_and(|own| own.op == operation.op);
    let is_witness = snapshot
        .stage_witness()
        .is_some_and(|witness| witness.op == operation.op);
    if is_lost || is_own || is_witness || has_just_read(snapshot, operation) {
        return false;
    }
    if let (Some(_), Some(OperationOutcome::Found(found))) = (operation.cached, &operation.answer) {
        let entry = snapshot.cache_entry(view.key());
        return entry.is_none_or(|entry| entry.value != *found);
    }
    let held = view.shown(node);
    let conflicts = snapshot.view.settings.conflict_resolution(view.key());

    match (&operation.answer, &operation.accepted) {
        (Some(OperationOutcome::Found(found)), _) => held.versions().iter().any(|version| {
            !found.reflects(version, conflicts)
                && has_arrived_since(snapshot, version, node, operation.invoked.time())
        }),
        (Some(_), Some(accepted)) => {
            held.as_crdt().is_none()
                && !held.contains(&accepted.version)
                && held.reflects(&accepted.version, conflicts)
        }
        _ => false,
    }
}

/// Returns true unless the replica `node` already had `version` before `time`.
fn has_arrived_since(snapshot: &Snapshot, version: &Version, node: NodeId, time: SimTime) -> bool {
    let record = snapshot.run.ledger().record(version.key, version.id);
    let since = record.and_then(|record| record.reflected(node));
    since.is_none_or(|since| since >= time)
}

/// A client's line, and the column that its stem (the vertical line down to the card) points at.
pub(super) struct AnchoredLine<'a> {
    pub(super) line: &'a ClientLine,
    pub(super) anchor: u16,
}

/// Draws as many lines as fit into the first row of `canvas`, each with a stem down to the last
/// row. Returns the number drawn.
///
/// `lines` is ordered from newest to oldest. If room is short, the oldest lines are left out.
pub(super) fn draw_lines(
    canvas: &mut Canvas<'_>,
    lines: &[AnchoredLine<'_>],
    styles: Styles<'_>,
) -> usize {
    let area = canvas.area;
    if area.is_empty() {
        return 0;
    }
    // The name of an idle client is dropped before any answer is cut to its shortest form.
    let answers = lines
        .iter()
        .filter(|anchored| anchored.line.operation.is_some() || anchored.line.is_marked)
        .count();
    for count in (1..=lines.len()).rev() {
        let shown = &lines[..count];
        let least = match count {
            _ if count > answers => Detail::Brief,
            1 => Detail::Least,
            _ => Detail::Verdict,
        };
        for detail in Detail::ALL.into_iter().filter(|detail| *detail <= least) {
            let Some(columns) = place_lines(canvas, shown, detail) else {
                continue;
            };
            for (anchored, x) in shown.iter().zip(columns) {
                canvas.put(x, area.y, anchored.line.form(detail).clone());
                if area.height > 1 {
                    let stem =
                        [area.y + 1, area.bottom() - 1].map(|y| Position::new(anchored.anchor, y));
                    canvas.path(&stem, styles.style(ColourRole::Border));
                    if anchored.line.has_lost_message {
                        let cross = styles.span("×", ColourRole::Trouble);
                        canvas.put(anchored.anchor, area.y + 1, cross);
                    }
                }
            }
            return count;
        }
    }
    0
}

/// Returns the first column of each line, so that no two lines touch and each covers its anchor.
/// Returns `None` if they do not fit.
fn place_lines(
    canvas: &Canvas<'_>,
    lines: &[AnchoredLine<'_>],
    detail: Detail,
) -> Option<Vec<u16>> {
    let widths: Vec<u16> = lines
        .iter()
        .map(|anchored| cells(anchored.line.form(detail).width()))
        .collect();
    let mut order: Vec<usize> = (0..lines.len()).collect();
    order.shared_sort_by_key(|index| lines[*index].anchor);

    // From the left, centre each line on its anchor, or push it right of the previous line.
    let mut columns = vec![0; lines.len()];
    let mut free_from = canvas.area.left();
    for &index in &order {
        let centred = canvas.centred_on(lines[index].anchor, widths[index].into());
        columns[index] = centred.max(free_from);
        free_from = columns[index].saturating_add(widths[index] + GAP);
    }

    // From the right, pull back the lines that overflow or that have left their anchor.
    let mut free_until = canvas.area.right();
    for &index in order.iter().rev() {
        let anchor = lines[index].anchor;
        let x = columns[index]
            .min(anchor)
            .min(free_until.checked_sub(widths[index])?);
        if x < canvas.area.left() || x + widths[index] <= anchor {
            return None;
        }
        columns[index] = x;
        free_until = x.saturating_sub(GAP);
    }
    Some(columns)
}
