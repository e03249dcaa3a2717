//! The pieces that several JSON outputs share.

use std::collections::BTreeMap;

use laggard_sim::{
    DisplayNames, OperationOutcome, RunPosition,
    action::{NodeFault, SessionGuarantee},
    data,
    data::VersionVector,
};
use serde::Serialize;

/// Returns `value` as compact JSON, followed by a line feed.
///
/// # Panics
///
/// Panics if JSON cannot represent `value`, such as a map whose keys are lists.
pub fn json_line(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("output types are valid JSON") + "\n"
}

/// Returns `value` as indented JSON, followed by a line feed.
///
/// # Panics
///
/// Panics in the same cases as [`json_line`].
pub fn json_document(value: &impl Serialize) -> String {
    serde_json::to_string_pretty(value).expect("output types are valid JSON") + "\n"
}

/// A position in a run.
#[derive(Debug, Clone, Copy, Serialize)]
pub struct PositionJson {
    /// The number of steps that the simulation has performed.
    step: u64,
    /// The virtual time, in nanoseconds.
    at_ns: u64,
}

impl From<RunPosition> for PositionJson {
    fn from(position: RunPosition) -> Self {
        Self {
            step: position.step,
            at_ns: position.time.as_nanos(),
        }
    }
}

/// The fields that some outcomes of an operation have beside their name.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(super) enum AnswerDetails {
    /// A write waited for replicas.
    Waited {
        /// The number of replicas that have the write.
        replicas: u16,
        /// The number of replicas that the client asked for.
        wanted: u16,
    },
    /// The coordinator believed that too few replicas were alive.
    Unavailable {
        /// The number of replicas that must answer.
        required: u16,
        /// The number of replicas that the coordinator believed alive.
        alive: u16,
    },
    /// The primary has had recent contact with too few replicas.
    NoReplicas {
        /// The number of replicas with recent contact.
        good: u16,
        /// The number of such replicas that a write needs.
        required: u16,
    },
    /// The condition of a write did not hold.
    ConditionFailed {
        /// The current write of the key, if it has one.
        found: Option<String>,
    },
    /// The write would have exceeded the bound on staleness.
    Throttled {
        /// The index of the region that is too far behind.
        region: usize,
    },
    /// No replica could serve the client's session.
    NotFresh {
        /// The guarantee that an answer would have broken.
        guarantee: SessionGuarantee,
    },
    /// Too few replicas answered in time.
    TimedOut {
        /// The number of replicas that answered.
        received: u16,
        /// The number of replicas that must answer.
        required: u16,
    },
    /// The network dropped a message between the client and its replica.
    Dropped {
        /// `request` or `answer`.
        dropped: &'static str,
    },
}

impl AnswerDetails {
    /// Returns the details of `answer`, or `None` if it has none.
    pub(super) fn of(answer: &OperationOutcome) -> Option<Self> {
        let details = match *answer.last_answer() {
            OperationOutcome::Waited {
                replicas, wanted, ..
            } => Self::Waited { replicas, wanted },
            OperationOutcome::Unavailable { required, alive } => {
                Self::Unavailable { required, alive }
            }
            OperationOutcome::NoReplicas { good, required } => Self::NoReplicas { good, required },
            OperationOutcome::ConditionFailed { found } => Self::ConditionFailed {
                found: found.map(|write| write.to_string()),
            },
            OperationOutcome::Throttled { region } => Self::Throttled { region },
            OperationOutcome::NotFresh(guarantee) => Self::NotFresh { guarantee },
            OperationOutcome::TimedOut {
                lost: Some(message),
                ..
            } => Self::Dropped {
                dropped: message.name(),
            },
            OperationOutcome::TimedOut {
                received,
                required,
                lost: None,
            } => Self::TimedOut { received, required },
            _ => return None,
        };
        Some(details)
    }
}

/// Returns the count of a fault under its name (`hints` or `queued`). The map is empty if the
/// fault counts nothing.
pub(super) fn fault_count(fault: NodeFault, count: u32) -> BTreeMap<&'static str, u32> {
    match fault.info().count_key {
        Some(name) => BTreeMap::from([(name, count)]),
        None => BTreeMap::new(),
    }
}

/// Returns the counters of a version vector by the names of their actors.
pub(super) fn vector_json(vector: &VersionVector, names: &DisplayNames) -> BTreeMap<String, u32> {
    super::words::vector_entries(vector, names)
        .into_iter()
        .collect()
}

/// Returns a stored value as a number, a string or a list of elements.
///
/// A tombstone becomes `null`. An update also becomes `null`, because each format writes updates in
/// its own way.
pub fn value_json(value: &data::Value) -> serde_json::Value {
    match value {
        data::Value::Text(text) => (**text).into(),
        data::Value::Number(number) => (*number).into(),
        data::Value::Set(elements) => elements.iter().map(value_json).collect(),
        data::Value::Update(_) | data::Value::Tombstone => serde_json::Value::Null,
    }
}
