//! Checks the result of a call and finds its writes, before any of it has an effect.

use std::sync::Arc;

use laggard_support::text::is_unsafe_to_show;

use super::{
    CallResult, FailureCause, OutgoingMessage, ProgramPolicy,
    failure::{ValueOutlet, most_frequent_line},
    marks::{VersionSet, marked_value, request_id, split_mark},
    policy::MAX_BYTES,
};
use crate::{
    base::{KeyId, NodeId, OperationId, Seed},
    data::{KeyState, Version},
    protocol::OperationOutcome,
};

/// The most characters that are kept of a text for people.
const MAX_TEXT_LENGTH: usize = 2_000;
/// The most characters that are kept of a status.
const MAX_STATUS_LENGTH: usize = 60;

/// A request that the program has not answered yet.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct PendingRequest {
    pub(super) op: OperationId,
    pub(super) key: KeyId,
    /// The version of a write, or `None` for a read.
    pub(super) version: Option<Arc<Version>>,
}

/// A result that keeps all rules.
pub(super) struct CheckedResult {
    pub(super) state: Arc<str>,
    pub(super) text: Arc<str>,
    pub(super) status: Option<Arc<str>>,
    /// The writes in the new state.
    pub(super) kept: VersionSet,
    /// The version that each key shows, indexed by [`KeyId`].
    pub(super) shown: Vec<Option<Arc<Version>>>,
    pub(super) messages: Vec<CheckedMessage>,
    pub(super) answers: Vec<(OperationId, OperationOutcome)>,
}

pub(super) struct CheckedMessage {
    pub(super) to: NodeId,
    pub(super) body: Arc<str>,
    pub(super) text: Arc<str>,
    pub(super) writes: VersionSet,
    pub(super) line: Option<u32>,
}

/// What a result is checked against.
pub(super) struct ResultChecker<'a> {
    pub(super) seed: Seed,
    pub(super) policy: &'a ProgramPolicy,
    pub(super) keys: &'a [Arc<str>],
    /// The writes in the old state and in the event. The call can know no others.
    pub(super) known: &'a VersionSet,
    pub(super) pending: &'a [PendingRequest],
}

impl ResultChecker<'_> {
    /// Checks `result`. `repetition` is the second result, if the call was made twice.
    pub(super) fn check(
        &self,
        result: &CallResult,
        repetition: Option<&CallResult>,
    ) -> Result<CheckedResult, FailureCause> {
        if let Some(mut error) = result.error.clone().or_else(|| repetition?.error.clone()) {
            error.text = self.text_for_people(&error.text, "").to_string();
            if let Some(at) = &mut error.at {
                at.function = self.text_for_people(&at.function, "").to_string();
                at.source = self.text_for_people(&at.source, "").to_string();
            }
            return Err(FailureCause::Reported(error));
        }
        if let Some(other) = repetition
            && !other.has_effect_of(result)
        {
            let attribute = result
                .differing_attribute(other)
                .map(|name| self.excerpt(name));
            return Err(FailureCause::Irregular { attribute });
        }
        check_size(&result.state, "the replica's data")?;
        let kept = self.known.marked_in(&result.state, self.seed);
        Ok(CheckedResult {
            state: result.state.as_str().into(),
            text: self.text_for_people(&result.text, &result.state),
            status: self.status(&result.status),
            shown: self.shown(result, &kept)?,
            messages: self.messages(&result.send)?,
            answers: self.answers(result)?,
            kept,
        })
    }

    /// Returns `text`, or `fallback` if that is empty, with version numbers for marks. The result is
    /// short, and has no control characters besides line breaks.
    pub(super) fn text_for_people(&self, text: &str, fallback: &str) -> Arc<str> {
        let text = if text.is_empty() { fallback } else { text };
        let readable = self.known.readable(text, self.seed);
        let harmless = |c: char| {
            if !matches!(c, ' '..='~' | '\n') && is_unsafe_to_show(c) {
                ' '
            } else {
                c
            }
        };
        let characters = readable.trim_end().chars().take(MAX_TEXT_LENGTH);
        characters.map(harmless).collect::<String>().into()
    }

    /// Returns the beginning of `text` in one line, unless it is blank.
    fn status(&self, text: &str) -> Option<Arc<str>> {
        if text.is_empty() {
            return None;
        }
        let line = self.text_for_people(text, "").replace('\n', " ");
        let status: String = line.trim().chars().take(MAX_STATUS_LENGTH).collect();
        (!status.is_empty()).then(|| status.into())
    }

    fn shown(
        &self,
        result: &CallResult,
        kept: &VersionSet,
    ) -> Result<Vec<Option<Arc<Version>>>, FailureCause> {
        let mut shown = Vec::with_capacity(self.keys.len());
        for (index, name) in self.keys.iter().enumerate() {
            let value = result.shows.get(&**name).and_then(Option::as_deref);
            shown.push(self.version_of(ValueOutlet::Shows, value, KeyId::at(index), kept)?);
        }
        Ok(shown)
    }

    fn messages(&self, sent: &[OutgoingMessage]) -> Result<Vec<CheckedMessage>, FailureCause> {
        let limit = self.policy.max_messages_per_call();
        let lines = || {
            sent.iter()
                .flat_map(|message| message.receivers().map(|_| message.line))
        };
        let count = lines().count();
        if count > limit {
            let at = most_frequent_line(lines());
            return Err(FailureCause::TooManyMessages { count, at, limit });
        }

        let mut checked = Vec::with_capacity(count);
        for message in sent {
            check_size(&message.body, "a message")?;
            let body: Arc<str> = message.body.as_str().into();
            let text = self.text_for_people(&message.text, &body);
            let writes = self.known.marked_in(&body, self.seed);
            for name in message.receivers() {
                let Some(to) = self.policy.node_named(name) else {
                    return Err(FailureCause::UnknownPeer(self.excerpt(name)));
                };
                checked.push(CheckedMessage {
                    to,
                    body: Arc::clone(&body),
                    text: Arc::clone(&text),
                    writes: writes.clone(),
                    line: message.line,
                });
            }
        }
        Ok(checked)
    }

    /// Returns the answers for which a client still waits. Late and repeated ones are left out.
    fn answers(
        &self,
        result: &CallResult,
    ) -> Result<Vec<(OperationId, OperationOutcome)>, FailureCause> {
        let mut pending: Vec<&PendingRequest> = self.pending.iter().collect();
        let mut answers = Vec::new();
        for reply in &result.reply {
            let Some(index) = pending
                .iter()
                .position(|request| request_id(request.op, self.seed) == reply.id)
            else {
                continue;
            };
            let request = pending.remove(index);
            let outcome = if let Some(version) = &request.version {
                OperationOutcome::Written(version.id)
            } else {
                let value = reply.value.as_deref();
                let found = self.version_of(ValueOutlet::Reply, value, request.key, self.known)?;
                OperationOutcome::Found(found.map_or_default(KeyState::One))
            };
            answers.push((request.op, outcome));
        }
        Ok(answers)
    }

    /// Returns the version of `key` that has this marked value. It must be among `allowed`.
    fn version_of(
        &self,
        outlet: ValueOutlet,
        marked: Option<&str>,
        key: KeyId,
        allowed: &VersionSet,
    ) -> Result<Option<Arc<Version>>, FailureCause> {
        let Some(marked) = marked else {
            return Ok(None);
        };
        let name = Arc::clone(&self.keys[key.index()]);
        if let Some((value, write)) = split_mark(marked, self.seed) {
            let Some(version) = allowed.get(write) else {
                let value = self.excerpt(value);
                return Err(FailureCause::SharedValue {
                    outlet,
                    key: name,
                    value,
                });
            };
            if version.key == key && marked_value(version, self.seed) == marked {
                return Ok(Some(Arc::clone(version)));
            }
        }
        let value = self.excerpt(marked);
        Err(FailureCause::InventedValue {
            outlet,
            key: name,
            value,
        })
    }

    /// Returns the beginning of `text`, for an error message.
    fn excerpt(&self, text: &str) -> String {
        let readable = self.text_for_people(text, "an empty text");
        let line = readable.lines().next().unwrap_or_default();
        line.chars().take(60).collect()
    }
}

fn check_size(text: &str, what: &'static str) -> Result<(), FailureCause> {
    if text.len() > MAX_BYTES {
        let limit = MAX_BYTES;
        return Err(FailureCause::TooLarge { what, limit });
    }
    Ok(())
}
