//! The sentences about a client's operation, from its request to its answer.

use laggard_run::{
    Timeline,
    check::{Staleness, run_history::FaultKind},
};
use laggard_sim::{
    CacheId, EventKind, KeyId, NodeId, OperationId, OperationOutcome, Phrase, SimTime, WriteId,
    action::{Command, KeyOperation, OperationKind, SettingChange},
    cache::CacheEventKind,
    data::{CrdtUpdate, Value, Verb, Version},
    phrase,
};
use laggard_support::text::pluralize;

use super::words::FactWords;
use crate::sentences::{
    RequestRouter, ending_text, past_ending_of, past_outcome_text, short_duration,
};

/// An operation that has ended. The ledger remembers those that ended last, and the history those
/// that began last.
pub(super) struct EndedOperation<'a> {
    key: KeyId,
    /// The replica that the client asked last.
    contact: NodeId,
    /// The replica that gave the answer, or `None` if the cache did.
    pub(super) source: Option<NodeId>,
    /// The cache that gave the answer, if one did.
    cache: Option<CacheId>,
    pub(super) began: SimTime,
    /// The ledger knows it only if the operation failed.
    action: Option<&'a KeyOperation>,
    pub(super) staleness: Option<&'a Staleness>,
}

impl<'a> EndedOperation<'a> {
    pub(super) fn find(timeline: &'a Timeline, op: OperationId) -> Option<Self> {
        if let Some(finished) = timeline.ledger().answered(op) {
            return Some(Self {
                key: finished.key,
                contact: finished.node,
                source: finished.cached.is_none().then_some(finished.source),
                cache: finished.cached.map(|hit| hit.cache),
                began: finished.at,
                action: finished.failed_action.as_deref(),
                staleness: finished.staleness.as_deref(),
            });
        }
        let operation = timeline.history().operation(op)?;
        Some(Self {
            key: operation.key,
            contact: *operation.contacts.last()?,
            source: operation.cached.is_none().then_some(operation.source?),
            cache: operation.cached.map(|hit| hit.cache),
            began: operation.invoked.time(),
            action: Some(&*operation.act),
            staleness: operation.staleness.as_deref(),
        })
    }
}

impl FactWords<'_> {
    /// Names no replica, because a balancer or a driver may find none, and a cache may answer.
    pub(super) fn request_predicate(&self, key: KeyId, action: &KeyOperation) -> String {
        let object = match action {
            KeyOperation::Write { value, .. } if !value.is_tombstone() => {
                self.names.unnumbered_write(key, value)
            }
            _ => action.object(self.names.key(key)),
        };
        format!("began to {} {object}", action.verb())
    }

    /// Returns what the client of a write did, such as `wrote x = "jam" (v2)`.
    pub(super) fn write_predicate(&self, op: OperationId, version: &Version) -> Phrase {
        let key = self.names.key(version.key);
        let updating = |update: &CrdtUpdate| {
            let words = update.words();
            format!("{} {}", words.verb.past, words.object(key))
        };
        let text = match (
            &version.value,
            self.operation(op).map(|operation| &*operation.act),
        ) {
            (Value::Tombstone, _) => format!("{} {key}", Verb::DELETE.past),
            (Value::Update(update), _) => updating(update),
            // A leader logs the result of an update.
            (_, Some(KeyOperation::Update(update))) => {
                return phrase![updating(update), ", which made ", self.version(version)];
            }
            _ => return phrase![Verb::WRITE.past, " ", self.version(version)],
        };
        phrase![text, self.unless_brief(format!(" (v{})", version.number))]
    }

    pub(super) fn answer_sentence(&self, op: OperationId, outcome: &OperationOutcome) -> Phrase {
        let client = self.actor(op);
        match (outcome, EndedOperation::find(self.timeline, op)) {
            // With a cache, an operation may end long after the replica has answered.
            (OperationOutcome::Written(write), Some(ended))
                if !self.has_had_cache() && self.may_acknowledge(ended.contact, op) =>
            {
                let wait = self
                    .wait_clause(op, *write, ended.contact)
                    .unwrap_or_default();
                self.replica_did(
                    ended.contact,
                    phrase![
                        "acknowledged ",
                        self.write(*write),
                        " to ",
                        client.name,
                        wait
                    ],
                )
            }
            (OperationOutcome::Written(write), _) => client.did(phrase![
                "received the acknowledgement of ",
                self.write(*write)
            ]),
            (OperationOutcome::Found(state), Some(ended)) => {
                let found = self.state(Some(ended.key), state);
                client.did(phrase!["read ", found, " ", self.source_clause(op, &ended)])
            }
            (OperationOutcome::Found(state), None) => {
                client.did(phrase!["read ", self.state(None, state)])
            }
            (
                OperationOutcome::Waited {
                    write,
                    replicas,
                    wanted,
                },
                _,
            ) => {
                let result = match replicas {
                    0 => ", but none did".to_owned(),
                    _ if replicas < wanted => format!(", but only {replicas} did"),
                    _ => format!(", and {replicas} did"),
                };
                let wanted = pluralize(u64::from(*wanted), "replica");
                client.did(phrase![
                    "waited for ",
                    wanted,
                    " to confirm ",
                    self.write(*write),
                    result
                ])
            }
            (_, Some(ended)) => phrase![
                client.opening_possessive(),
                " ",
                self.failure_clause(op, outcome, &ended)
            ],
            (_, None) => phrase![client.opening_possessive(), " operation failed"],
        }
    }

    /// Returns true if a sentence may say that `contact` acknowledged the write `op`. A replica that only
    /// lies on the way of a driver does not.
    fn may_acknowledge(&self, contact: NodeId, op: OperationId) -> bool {
        RequestRouter::of(&self.names) != RequestRouter::Driver
            || self
                .operation(op)
                .is_some_and(|operation| operation.coordinator == Some(contact))
    }

    fn has_had_cache(&self) -> bool {
        let faults = self.timeline.history().faults.iter();
        let mut earlier = faults.take_while(|fault| fault.position.position <= self.position);
        self.names.scenario().settings.cache.is_some()
            || earlier.any(|fault| match &fault.kind {
                FaultKind::Turned(command) => {
                    matches!(**command, Command::Set(SettingChange::Cache(_)))
                }
                _ => false,
            })
    }

    /// Says what `contact` waited for before it acknowledged a write, if that is certain.
    fn wait_clause(&self, op: OperationId, write: WriteId, contact: NodeId) -> Option<String> {
        let operation = self.operation(op)?;
        if operation.attempts.is_some() || self.names.scenario().replicas.len() == 1 {
            return None;
        }
        let accepted = operation
            .all_accepted()
            .iter()
            .find(|accepted| accepted.version.id == write)?;
        if accepted.position == self.position && operation.coordinator == Some(contact) {
            return Some(" without waiting for other replicas".to_owned());
        }
        match self.quorum(op)? {
            [only] if *only == contact => None,
            [only] => Some(format!(" after a reply from {}", self.replica(*only))),
            several => Some(format!(" after replies from {}", self.replicas(several))),
        }
    }

    fn source_clause(&self, op: OperationId, read: &EndedOperation<'_>) -> String {
        let Some(source) = read.source else {
            let source = if self.has_shared_a_load(op) {
                "another reader's load".to_owned()
            } else {
                self.names.cache(read.cache.unwrap_or_default())
            };
            return format!("from {source}");
        };
        let contact = self.replica(read.contact);
        let sources = match self.quorum(op) {
            Some(quorum) => quorum,
            None if self.names.scenario().settings.leaderless().is_some() => {
                return format!("through {contact}");
            }
            None => &[source],
        };
        let route = match RequestRouter::of(&self.names) {
            _ if sources.contains(&read.contact) => String::new(),
            RequestRouter::Replica => format!(" (forwarded by {contact})"),
            RequestRouter::Driver => " (chosen by the driver)".to_owned(),
            RequestRouter::Application => " (chosen by the application)".to_owned(),
        };
        format!("from {}{route}", self.replicas(sources))
    }

    fn has_shared_a_load(&self, op: OperationId) -> bool {
        let newest_first = self.timeline.fact_log().facts().rev();
        newest_first
            .take_while(|fact| fact.position.step >= self.position.step)
            .any(|fact| match &fact.kind {
                EventKind::Cache(event) => {
                    event.op == Some(op) && matches!(event.kind, CacheEventKind::SharedLoad(_))
                }
                _ => false,
            })
    }

    /// Returns the replicas whose replies decided an operation without a leader. If more have
    /// replied than it needed, the record does not say which of them counted.
    fn quorum(&self, op: OperationId) -> Option<&[NodeId]> {
        let is_leaderless = self.names.scenario().settings.leaderless().is_some();
        let operation = self.operation(op)?;
        let replied: &[NodeId] = &operation.answered;
        let all_counted = !replied.is_empty() && replied.len() == usize::from(operation.required);
        (is_leaderless && all_counted).then_some(replied)
    }

    /// Returns the words that follow `Ann's`.
    fn failure_clause(
        &self,
        op: OperationId,
        outcome: &OperationOutcome,
        ended: &EndedOperation<'_>,
    ) -> Phrase {
        let key = self.names.key(ended.key);
        let subject = match ended.action {
            Some(action) => format!("{} of {} ", action.verb_forms().noun, action.object(key)),
            None => format!("request of {key} "),
        };
        if outcome.has_met_itself() {
            return phrase![
                subject,
                "was refused because its own earlier attempt had taken effect"
            ];
        }

        let kind = ended
            .action
            .map_or(OperationKind::Write, KeyOperation::kind);
        let recorded = self
            .operation(op)
            .filter(|operation| operation.answer.as_ref() == Some(outcome));
        let error = recorded
            .and_then(|it| past_ending_of(it, |node| self.replica(node), &self.names))
            .unwrap_or_else(|| {
                past_outcome_text(outcome, &self.replica(ended.contact), kind, &self.names)
            });
        let is_refused = outcome.last_answer().is_refusal();
        let verb = ending_text(outcome);
        let ending = match (outcome, error.code) {
            (OperationOutcome::TimedOut { .. }, _) => {
                let wait = short_duration(self.position.time.since(ended.began));
                phrase![Phrase::trouble(verb), " after ", wait]
            }
            (_, Some(code)) => phrase![verb, " with ", Phrase::trouble(code)],
            (_, None) => verb.into(),
        };
        let effect = if kind == OperationKind::Read || outcome.is_refusal() {
            ""
        } else if is_refused {
            ", but an earlier attempt may have taken effect"
        } else {
            ", which left its outcome unknown"
        };
        phrase![subject, ending, " because ", error.reason, effect]
    }
}
