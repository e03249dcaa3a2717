//! Notes the requests of clients, their answers, and the verdicts on them.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_explain::sentences::{Failure, ReplyCount};
use laggard_run::check::AnomalyKind;
use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, OperationId, OperationOutcome,
    action::{KeyOperation, NodeStatus},
    cache::{CacheEventKind, CacheMessage, CacheMessageKind},
    data::Value,
    net::ClientMessage,
};

use super::{Recorder, Step};
use crate::{
    diagram::{
        Selection,
        model::{Actor, Content, Fate, Label, Operation, Row, Sign},
    },
    incident::{incident_of_anomaly, incident_of_read, is_reported},
};

/// The number of ended operations whose late messages are still recognized.
const MAX_ENDED: usize = 256;

/// An operation on a shown key.
#[derive(Debug, Clone)]
pub(super) struct Request {
    pub(super) client: ClientId,
    pub(super) key: KeyId,
    pub(super) is_read: bool,
    pub(super) label: Label,
    /// The replica that has the request.
    pub(super) node: NodeId,
    /// Its level, if that is not the cluster's and no row has named it yet.
    pub(super) level: Option<Sign>,
    /// The replicas that the level waits for.
    required: u16,
    /// The id of the row in which a cache or the store behind it has answered.
    pub(super) answer: Option<u64>,
}

#[derive(Debug, Default)]
pub(super) struct Requests {
    open: BTreeMap<OperationId, Request>,
    ended: BTreeSet<OperationId>,
}

impl Requests {
    pub(super) fn get(&self, op: OperationId) -> Option<&Request> {
        self.open.get(&op)
    }

    pub(super) fn get_mut(&mut self, op: OperationId) -> Option<&mut Request> {
        self.open.get_mut(&op)
    }

    pub(super) fn has_open(&self) -> bool {
        !self.open.is_empty()
    }

    /// Returns true if `op` is a recent operation on a shown key.
    pub(super) fn has_shown(&self, op: OperationId) -> bool {
        self.open.contains_key(&op) || self.ended.contains(&op)
    }

    fn end(&mut self, op: OperationId) -> Option<Request> {
        let request = self.open.remove(&op)?;
        self.ended.insert(op);
        if self.ended.len() > MAX_ENDED {
            self.ended.pop_first();
        }
        Some(request)
    }
}

impl Recorder {
    /// Records each request that reaches a replica in this step. `to_caches` are the messages that
    /// the step has sent to a cache or through one.
    pub(super) fn record_requests(&mut self, step: Step<'_>, to_caches: &[CacheMessage]) {
        if self.selection == Selection::Copies {
            return self.record_writes(step);
        }
        for fact in step.facts {
            match fact.kind {
                EventKind::Asked {
                    op,
                    client,
                    node,
                    key,
                    required,
                    ref action,
                    ..
                } if self.shows(key) => {
                    let label = request_label(key, action);
                    let operation = Operation {
                        client,
                        key,
                        verb: action.verb_forms(),
                        is_read: action.is_read(),
                        content: label.content.clone(),
                        object: match &**action {
                            KeyOperation::Read => None,
                            KeyOperation::Write { value, .. } if !value.is_tombstone() => None,
                            _ => Some(action.object(self.simulation().names().key(key))),
                        },
                        counted: Vec::new(),
                        related: Vec::new(),
                    };
                    self.trace.operations.insert(op, Arc::new(operation));
                    let request = Request {
                        client,
                        key,
                        is_read: action.is_read(),
                        label,
                        level: self.own_level(&fact.kind),
                        node,
                        required,
                        answer: None,
                    };
                    self.requests.open.insert(op, request);
                    self.flights.allow_repeats();
                    self.count_waits(client);
                    if begins_at_cache(op, step, to_caches) {
                        self.follow_client(client, op, node, step);
                    } else {
                        self.send_request(op, node, step);
                    }
                }
                EventKind::Asked { .. } => self.other_requests += 1,
                EventKind::Redirected {
                    op,
                    from,
                    to,
                    guarantee,
                } => {
                    let word = if guarantee.is_some() {
                        "too old"
                    } else {
                        "not primary"
                    };
                    self.send_back(op, from, Label::new(word, None));
                    self.send_request(op, to, step);
                }
                EventKind::ReadRepeated { op, from, to, .. } => {
                    self.send_back(op, from, Label::new("nothing", None));
                    self.send_request(op, to, step);
                }
                EventKind::WriteRepeated { op, to, .. } => {
                    if let Some(request) = self.requests.get_mut(op) {
                        request.label.kinds = vec!["retry".into()];
                    }
                    self.send_request(op, to, step);
                }
                _ => {}
            }
        }
    }

    /// Records each write as an event of the replica that accepts it.
    fn record_writes(&mut self, step: Step<'_>) {
        for fact in step.facts {
            if let EventKind::Accepted {
                op,
                node,
                ref version,
            } = fact.kind
                && self.shows(version.key)
            {
                let replica = Actor::Replica(node);
                let writer = step
                    .judged
                    .history()
                    .operation(op)
                    .map(|write| write.client);
                let name = writer.map(|client| step.view.names.person(client));
                let mut signs = self.take_changes(replica);
                let forms = name
                    .map(|name| format!("write by {name}"))
                    .into_iter()
                    .chain(["write".to_owned()]);
                signs.push((replica, Sign::Note(forms.collect())));
                self.add_mark(signs).request = Some(op);
            }
        }
    }

    /// Draws the request of `op` to `node`, with what it changes there.
    pub(super) fn send_request(&mut self, op: OperationId, node: NodeId, step: Step<'_>) {
        let Some(request) = self.requests.get_mut(op) else {
            return;
        };
        request.node = node;
        let client = request.client;
        let label = request.label.clone();
        let level = request.level.take();
        self.follow_client(client, op, node, step);
        let client = Actor::Client(client);
        let is_dropped = step.facts.iter().any(|fact| {
            matches!(fact.kind, EventKind::ClientMessageDropped { op: lost, message: ClientMessage::Request, .. } if lost == op)
        });
        let is_down = self.simulation().status(node) == NodeStatus::Crashed;
        let replica = Actor::Replica(node);
        let (fate, signs) = if is_dropped || is_down {
            (Fate::Lost, Vec::new())
        } else {
            let mut signs = self.take_changes(replica);
            if signs.is_empty() {
                let effect = step
                    .facts
                    .iter()
                    .find_map(|fact| self.effect_of(&fact.kind));
                signs.extend(effect.map(|effect| (replica, Sign::Effect(effect))));
            }
            (Fate::Arrived, signs)
        };
        let row = self.add_instant(client, replica, label, fate);
        row.signs = signs;
        row.signs.extend(level.map(|level| (replica, level)));
        row.request = Some(op);
    }

    fn send_back(&mut self, op: OperationId, from: NodeId, label: Label) {
        if let Some(request) = self.requests.get(op) {
            self.add_instant(
                Actor::Replica(from),
                Actor::Client(request.client),
                label,
                Fate::Arrived,
            );
        }
    }

    pub(super) fn record_answers(&mut self, step: Step<'_>) {
        for fact in step.facts {
            match fact.kind {
                EventKind::ClientMessageDropped {
                    op,
                    client,
                    node,
                    message: ClientMessage::Answer,
                    ..
                } if self.is_awaited(op) => {
                    self.add_instant(
                        Actor::Replica(node),
                        Actor::Client(client),
                        Label::new("answer", None),
                        Fate::Lost,
                    );
                }
                EventKind::AttemptFailed { op, ref outcome } => {
                    if let Some(request) = self.requests.get(op).cloned() {
                        self.record_failure(op, &request, outcome, step);
                    }
                }
                EventKind::Answered { op, ref outcome } => {
                    if let Some(request) = self.requests.end(op) {
                        self.count_waits(request.client);
                        self.complete_operation(op, step);
                        self.record_answer(op, &request, outcome, step);
                    }
                }
                _ => {}
            }
        }
    }

    fn record_answer(
        &mut self,
        op: OperationId,
        request: &Request,
        outcome: &OperationOutcome,
        step: Step<'_>,
    ) {
        let [client, replica] = [Actor::Client(request.client), Actor::Replica(request.node)];
        if !outcome.is_ok() {
            return self.record_failure(op, request, outcome, step);
        }
        let settings = self.simulation().settings();
        let mut signs = Vec::new();
        if let OperationOutcome::Waited {
            replicas, wanted, ..
        } = *outcome
        {
            let text = format!("{replicas} of {wanted} followers");
            signs.push((replica, Sign::Reason(text, None)));
        } else if request.required > 1
            && settings.protocol.has_no_leader()
            && request.answer.is_none()
        {
            // A replica that is joining gets a copy beyond the usual number.
            let forms = if usize::from(request.required) <= usize::from(settings.copies) {
                let counts = format!("{} of {}", request.required, settings.copies);
                vec![format!("waited for {counts}"), counts]
            } else {
                vec![format!("waited for {}", request.required)]
            };
            signs.push((replica, Sign::Note(forms)));
        }
        let incident = match step.judged.history().operation(op) {
            Some(read) if request.is_read => {
                incident_of_read(step.judged, read).and_then(|it| it.narrowed_to_asked(step.judged))
            }
            _ => None,
        };
        signs.extend(
            incident
                .as_ref()
                .map(|incident| (client, Sign::Alarm(None, incident.word()))),
        );
        if let Some(incident) = incident {
            signs.extend(
                self.source_of_replica(incident.node)
                    .map(|it| (replica, it)),
            );
            self.relate(op, incident.operations);
        }

        let state = Arc::clone(&self.state);
        let step_now = self.position().step;
        let finish = |row: &mut Row| {
            row.signs.extend(signs);
            row.outcome_of = Some(op);
            if row.position.step == step_now {
                row.state = state;
            }
        };
        if let Some(id) = request.answer {
            return self.row_mut(id).map_or((), finish);
        }
        let label = outcome_label(request.key, outcome);
        finish(self.add_instant(replica, client, label, Fate::Arrived));
    }

    /// Returns what a client is told in `fact`, if that is the answer to a request on a shown key.
    pub(super) fn answer_label(&self, fact: &EventKind) -> Option<Label> {
        match fact {
            EventKind::Answered { op, outcome } => {
                Some(outcome_label(self.requests.get(*op)?.key, outcome))
            }
            _ => None,
        }
    }

    /// Draws an error. Only a refusal by a running replica is certainly a message.
    fn record_failure(
        &mut self,
        op: OperationId,
        request: &Request,
        outcome: &OperationOutcome,
        step: Step<'_>,
    ) {
        if *outcome == OperationOutcome::ClientLeft {
            return;
        }
        let Some(failure) = Failure::of(outcome) else {
            return;
        };
        let [client, replica] = [Actor::Client(request.client), Actor::Replica(request.node)];
        let mut signs = vec![(client, Sign::Alarm(None, failure.word()))];
        let is_up = self.simulation().status(request.node) == NodeStatus::Up;
        if failure == Failure::Refused && is_up {
            let label = outcome_label(request.key, outcome);
            let row = self.add_instant(replica, client, label, Fate::Arrived);
            row.signs = signs;
            row.outcome_of = Some(op);
            return;
        }
        if *outcome.last_answer() == OperationOutcome::CoordinatorDown {
            let name = self.simulation().names().node(request.node).to_owned();
            signs.push((replica, Sign::Reason(format!("{name} is down"), None)));
        }
        let settings = self.simulation().settings();
        if let Some(operation) = step.judged.history().operation(op)
            && let Some(ReplyCount { received, required }) =
                ReplyCount::of_timeout(operation, settings)
        {
            let long = format!("needed {required} replies, got {received}");
            signs.push((
                replica,
                Sign::Note(vec![long, format!("{received} of {required}")]),
            ));
        }
        self.add_mark(signs).outcome_of = Some(op);
    }

    /// Gives a row to each verdict of this step that is about a write.
    pub(super) fn record_losses_of_writes(&mut self, step: Step<'_>) {
        if self.selection == Selection::Copies {
            return;
        }
        let mut witnesses = Vec::new();
        for anomaly in step
            .judged
            .ledger()
            .anomalies()
            .in_step(self.position().step)
        {
            let incident = incident_of_anomaly(step.judged, anomaly);
            let witness = incident
                .as_ref()
                .and_then(|it| step.judged.history().operation(it.witness));
            let is_about_read = anomaly.kind == AnomalyKind::StaleRead
                || witness.is_some_and(|it| it.act.is_read());
            if is_about_read || !self.shows(anomaly.key) || !is_reported(step.judged, anomaly) {
                continue;
            }
            let (word, write) = match &incident {
                Some(incident) if incident.clone().narrowed_to_asked(step.judged).is_none() => {
                    continue;
                }
                Some(incident) => (
                    incident.word(),
                    witness.and_then(laggard_run::check::run_history::RunOperation::write),
                ),
                None if anomaly.kind == AnomalyKind::LostWrite => ("LOST", anomaly.write),
                None => continue,
            };
            if witnesses.contains(&(word, write)) {
                continue;
            }
            witnesses.push((word, write));
            let version = if anomaly.kind == AnomalyKind::LostWrite {
                self.shown_version(write)
            } else {
                None
            };
            let content = version
                .as_ref()
                .map(|version| Content::single(version.key, version.value.clone()));
            let stamps = version.and_then(|lost| self.deciding_stamps(&lost, step));
            let signs = [Sign::Alarm(content, word)].into_iter().chain(stamps);
            let signs = signs.map(|sign| (Actor::Replica(anomaly.node), sign));
            self.add_mark(signs.collect()).outcome_of = incident.as_ref().map(|it| it.witness);
            if let Some(incident) = incident {
                self.relate(incident.witness, incident.operations);
            }
        }
    }

    /// Notes what the client of `op` has got, and from whom.
    fn complete_operation(&mut self, op: OperationId, step: Step<'_>) {
        let Some(operation) = self.operation_mut(op) else {
            return;
        };
        let Some(ended) = step.judged.history().operation(op) else {
            return;
        };
        operation.counted = ended.answered.to_vec();
        let Some(found) = ended.found() else {
            return;
        };
        operation.content = Some(Content::of(ended.key, found));
        let returned = found.versions().iter().map(|version| version.id);
        let missed = ended.staleness.iter().filter_map(|it| it.missing.last());
        let records = returned
            .chain(missed.copied())
            .filter_map(|write| step.judged.ledger().record(ended.key, write));
        operation.related.extend(records.map(|record| record.op));
    }

    fn relate(&mut self, op: OperationId, others: Vec<OperationId>) {
        if let Some(operation) = self.operation_mut(op) {
            let others = others.into_iter().filter(|other| *other != op);
            operation.related.extend(others);
        }
    }

    fn count_waits(&mut self, client: ClientId) {
        let open = self
            .requests
            .open
            .values()
            .filter(|request| request.client == client)
            .count();
        let actors = &mut Arc::make_mut(&mut self.state).actors;
        actors.entry(Actor::Client(client)).or_default().pending = open;
    }
}

fn request_label(key: KeyId, action: &KeyOperation) -> Label {
    let (word, value) = match action {
        KeyOperation::Read => ("read", None),
        KeyOperation::Write { value, .. } if value.is_tombstone() => ("delete", None),
        KeyOperation::Write { value, .. } => ("write", Some(value.clone())),
        KeyOperation::Update(update) => (
            action.verb_forms().noun,
            Some(Value::Update(update.clone().into())),
        ),
    };
    Label {
        key: Some(key),
        ..Label::new(word, value.map(|value| Content::single(key, value)))
    }
}

/// Returns true if the first message of `op` takes time, because it goes to a cache or through one.
fn begins_at_cache(op: OperationId, step: Step<'_>, to_caches: &[CacheMessage]) -> bool {
    let has_committed = step.facts.iter().any(|fact| match &fact.kind {
        EventKind::Cache(event) => {
            event.op == Some(op) && matches!(event.kind, CacheEventKind::Committed { .. })
        }
        _ => false,
    });
    let mut own = to_caches.iter().filter(|message| message.op == Some(op));
    !has_committed && own.any(|message| message.kind != CacheMessageKind::WatcherDelete)
}

fn outcome_label(key: KeyId, outcome: &OperationOutcome) -> Label {
    let word = match outcome.last_answer() {
        OperationOutcome::Found(found) => return Label::value(Content::of(key, found)),
        answer if answer.is_ok() => "OK",
        OperationOutcome::Unavailable { .. } | OperationOutcome::NoReplicas { .. } => "too few",
        OperationOutcome::NotPrimary { .. } => "not primary",
        OperationOutcome::ReadOnly { .. } => "read-only",
        OperationOutcome::ConditionFailed { .. } | OperationOutcome::RevisionConflict => "conflict",
        OperationOutcome::NotFresh(_) => "too old",
        _ => Label::OTHER_ERROR,
    };
    Label::new(word, None)
}
