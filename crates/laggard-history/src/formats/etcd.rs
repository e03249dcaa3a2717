//! Reads the `operations.json` of etcd's robustness tests, which holds porcupine's operations with
//! etcd's requests as their input. Each request becomes operations on single keys, which all have
//! the time interval of the request. These operations are never stricter than the request, so a
//! linearizable report stays linearizable.
//!
//! ```text
//! range                          a read of each key in it; nil for a key that some put names and the answer lacks
//! put, delete                    a write; nil for a delete; a read of nil if the delete found nothing
//! the same if a revision holds   a cas, where the report tells the value of that revision
//! leaseRevoke                    for each put with that lease a cas to nil, of unknown outcome
//! an error                       the writes of both branches, of unknown outcome
//! ```

mod names;
mod report;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Bound,
};

use report::{
    EtcdCall, EtcdRequest, EtcdTransaction, KeyEntry, KeyRange, StepResult, TransactionStep,
};
use serde::Deserialize as _;

use super::{
    HistoryFormat, MAX_EVENTS, RecordedHistory,
    ignored::IgnoredParts,
    json::JsonReader,
    place::{LineColumn, ParseResult},
};
use crate::history::{HistoryOutcome, HistoryValue, RecordedOperation, SourceLines, shortened};

const FORMAT_HELP: &str = r#"each program has its own "Input" and "Output", and only etcd's are known here; write others as {"process": 0, "f": "write", "value": 3, "start": 0, "end": 10}"#;

/// True if the text begins with one of porcupine's operations.
pub(super) fn is_report(text: &str) -> bool {
    let Ok(Some((_, first))) = JsonReader::new(text).next() else {
        return false;
    };
    let has = |wanted: &str| {
        first
            .iter()
            .any(|(name, _)| name.eq_ignore_ascii_case(wanted))
    };
    has("Call") && !has("process")
}

pub(super) fn read(text: &str) -> ParseResult<RecordedHistory> {
    let mut ignored = IgnoredParts::default();
    let calls = read_calls(text, &mut ignored)?;
    let mut known = KnownKeys::default();
    for (_, call) in &calls {
        known.learn(call);
    }
    let mut operations = Vec::new();
    let mut skipped = 0;
    for (position, call) in &calls {
        let accesses = known.accesses(call);
        if accesses.is_empty() {
            skipped += 1;
        }
        operations.extend(
            accesses
                .into_iter()
                .map(|access| access.recorded(call, *position)),
        );
        if operations.len() > MAX_EVENTS {
            let message =
                format!("this history has more than {MAX_EVENTS} operations on single keys");
            return Err(position.error(message, "judge its first part alone"));
        }
    }
    operations.sort_by_key(|operation| operation.invoked);
    Ok(RecordedHistory {
        ignored: ignored.finish(&operations),
        operations,
        format: HistoryFormat::Etcd,
        skipped,
    })
}

fn read_calls(text: &str, ignored: &mut IgnoredParts) -> ParseResult<Vec<(LineColumn, EtcdCall)>> {
    let mut objects = JsonReader::new(text);
    let mut calls = Vec::new();
    while let Some((position, object)) = objects.next()? {
        let object = names::known_fields(object, position, ignored)?;
        let call = EtcdCall::deserialize(object).map_err(|error| {
            let why = shortened(&error.to_string().escape_debug().to_string());
            position.error(
                format!("this is not an operation of etcd's robustness tests: {why}"),
                FORMAT_HELP,
            )
        })?;
        if call.output.error.is_empty()
            && u64::try_from(call.returned)
                .ok()
                .is_none_or(|end| end < call.call)
        {
            let help = r#"only an operation with an "Error" may lack the time of its "Return""#;
            return Err(position.error("this operation returns before its call", help));
        }
        calls.push((position, call));
    }
    Ok(calls)
}

/// An operation on one key.
struct KeyAccess<'a> {
    key: &'a str,
    function: &'static str,
    value: HistoryValue,
    outcome: HistoryOutcome,
}

impl<'a> KeyAccess<'a> {
    fn read(key: &'a str, value: HistoryValue) -> Self {
        Self {
            key,
            function: "read",
            value,
            outcome: HistoryOutcome::Ok,
        }
    }

    /// Returns a write, or a compare-and-set if the key's previous value `before` is known.
    fn change(
        key: &'a str,
        before: Option<HistoryValue>,
        after: HistoryValue,
        outcome: HistoryOutcome,
    ) -> Self {
        match before {
            Some(before) => Self {
                key,
                function: "cas",
                value: HistoryValue::List(vec![before, after]),
                outcome,
            },
            None => Self {
                key,
                function: "write",
                value: after,
                outcome,
            },
        }
    }

    fn recorded(self, call: &EtcdCall, position: LineColumn) -> RecordedOperation {
        let Self {
            key,
            function,
            value,
            outcome,
        } = self;
        RecordedOperation {
            process: call.client_id.to_string(),
            function: function.to_owned(),
            key: Some(HistoryValue::text(key)),
            argument: if function == "read" {
                HistoryValue::Nil
            } else {
                value.clone()
            },
            result: value,
            outcome,
            invoked: call.call,
            returned: if outcome == HistoryOutcome::Ok {
                u64::try_from(call.returned).ok()
            } else {
                None
            },
            lines: SourceLines {
                invoked: position.line,
                returned: None,
            },
        }
    }
}

/// What the whole report tells about keys, revisions and leases.
#[derive(Default)]
struct KnownKeys<'a> {
    /// Every key that a put names.
    written: BTreeSet<&'a str>,
    /// The value of a key at a revision; `None` if the report has several.
    values: BTreeMap<(&'a str, i64), Option<HistoryValue>>,
    /// The puts with each lease.
    leased: BTreeMap<i64, Vec<&'a KeyEntry>>,
}

impl<'a> KnownKeys<'a> {
    fn learn(&mut self, call: &'a EtcdCall) {
        match &call.input {
            EtcdRequest::Range { range } if !range.keys_only => {
                for entry in call.output.range.iter().flat_map(entries) {
                    self.learn_value(entry, entry.mod_revision);
                }
            }
            EtcdRequest::Txn { txn } => {
                for put in txn.all_steps().filter_map(as_put) {
                    self.written.insert(&put.key);
                    self.leased.entry(put.lease).or_default().push(put);
                }
                let done = call.transaction_result().map(|result| txn.steps(result));
                for put in done.unwrap_or_default().iter().filter_map(as_put) {
                    self.learn_value(put, call.output.revision);
                }
            }
            _ => {}
        }
    }

    fn learn_value(&mut self, entry: &'a KeyEntry, revision: i64) {
        let known = self
            .values
            .entry((&entry.key, revision))
            .or_insert_with(|| Some(value(entry)));
        known.take_if(|known| *known != value(entry));
    }

    /// Returns the operations that a request stands for. There are none if it says nothing about
    /// the present value of a key.
    fn accesses(&self, call: &'a EtcdCall) -> Vec<KeyAccess<'a>> {
        match (&call.input, &call.output.range) {
            _ if !call.output.client_error.is_empty() => Vec::new(),
            (EtcdRequest::Range { range }, Some(found)) if call.output.error.is_empty() => {
                self.reads(range, found)
            }
            (EtcdRequest::Txn { txn }, _) => self.transaction(call, txn),
            (EtcdRequest::LeaseRevoke { lease_revoke }, _) if lease_revoke.id != 0 => {
                let puts = self.leased.get(&lease_revoke.id).into_iter().flatten();
                let removal = |put: &&'a KeyEntry| {
                    KeyAccess::change(
                        &put.key,
                        Some(value(put)),
                        HistoryValue::Nil,
                        HistoryOutcome::Unknown,
                    )
                };
                puts.map(removal).collect()
            }
            _ => Vec::new(),
        }
    }

    fn reads(&self, range: &'a KeyRange, found: &'a StepResult) -> Vec<KeyAccess<'a>> {
        // A read of an earlier revision is stale on purpose.
        if range.revision > 0 {
            return Vec::new();
        }
        let found = entries(found);
        let present: BTreeSet<&str> = found.iter().map(|entry| &*entry.key).collect();
        let is_cut = range.limit > 0 && found.len() >= range.limit;
        let end = if is_cut {
            present.last().copied().unwrap_or_default()
        } else {
            &*range.end
        };
        let asked: Vec<&str> = if range.end.is_empty() {
            vec![&range.start]
        } else {
            let from_start = self
                .written
                .range::<str, _>((Bound::Included(&*range.start), Bound::Unbounded));
            from_start
                .copied()
                .take_while(|key| end == "\0" || *key < end)
                .collect()
        };
        let absent = asked.into_iter().filter(|key| !present.contains(key));
        let mut reads = Vec::new();
        if !range.keys_only {
            reads.extend(
                found
                    .iter()
                    .map(|entry| KeyAccess::read(&entry.key, value(entry))),
            );
        }
        reads.extend(absent.map(|key| KeyAccess::read(key, HistoryValue::Nil)));
        reads
    }

    fn transaction(&self, call: &'a EtcdCall, txn: &'a EtcdTransaction) -> Vec<KeyAccess<'a>> {
        let Some(result) = call.transaction_result() else {
            let unknown = HistoryOutcome::Unknown;
            let mut expected = self.expected_values(txn);
            let on_success = txn
                .operations_on_success
                .iter()
                .flatten()
                .filter_map(change);
            let on_failure = txn
                .operations_on_failure
                .iter()
                .flatten()
                .filter_map(change);
            return on_success
                .map(|(key, after)| KeyAccess::change(key, expected.remove(key), after, unknown))
                .chain(on_failure.map(|(key, after)| KeyAccess::change(key, None, after, unknown)))
                .collect();
        };
        let mut expected = if result.failure {
            BTreeMap::new()
        } else {
            self.expected_values(txn)
        };
        let mut results = result.results.iter().flatten();
        let mut accesses = Vec::new();
        for step in txn.steps(result) {
            match (step, results.next()) {
                (TransactionStep::Range { range }, Some(found)) => {
                    accesses.extend(self.reads(range, found));
                }
                (
                    TransactionStep::Delete { delete },
                    Some(StepResult {
                        deleted: Some(0), ..
                    }),
                ) => {
                    accesses.push(KeyAccess::read(&delete.key, HistoryValue::Nil));
                }
                _ => accesses.extend(change(step).map(|(key, after)| {
                    KeyAccess::change(key, expected.remove(key), after, HistoryOutcome::Ok)
                })),
            }
        }
        accesses.extend(
            expected
                .into_iter()
                .map(|(key, value)| KeyAccess::read(key, value)),
        );
        accesses
    }

    /// The values that keys have if the conditions of `txn` are true, as far as the report tells them.
    fn expected_values(&self, txn: &'a EtcdTransaction) -> BTreeMap<&'a str, HistoryValue> {
        let on_revisions = txn
            .conditions
            .iter()
            .flatten()
            .filter(|condition| condition.expected_version == 0);
        on_revisions
            .filter_map(|condition| {
                let value = match condition.expected_revision {
                    0 => HistoryValue::Nil,
                    revision => self.values.get(&(&*condition.key, revision))?.clone()?,
                };
                Some((&*condition.key, value))
            })
            .collect()
    }
}

fn entries(result: &StepResult) -> &[KeyEntry] {
    result.entries.as_deref().unwrap_or_default()
}

fn value(entry: &KeyEntry) -> HistoryValue {
    HistoryValue::Text(entry.value.text())
}

fn as_put(step: &TransactionStep) -> Option<&KeyEntry> {
    if let TransactionStep::Put { put } = step {
        Some(put)
    } else {
        None
    }
}

/// The key that a step changes, and its value afterwards.
fn change(step: &TransactionStep) -> Option<(&str, HistoryValue)> {
    match step {
        TransactionStep::Put { put } => Some((&put.key, value(put))),
        TransactionStep::Delete { delete } => Some((&delete.key, HistoryValue::Nil)),
        TransactionStep::Range { .. } => None,
    }
}
