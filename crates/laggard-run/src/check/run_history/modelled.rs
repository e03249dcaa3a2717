//! Converts a run into Jepsen's form: invocations and returns by processes, with the operations of
//! one model. Knossos and [`linear`](laggard_history::linear) can check the result.
//!
//! ```text
//! plain value   register   write, read; a deleted key, or one without a value, is nil
//! set           set        add, remove, read
//! counter       none
//! ```
//!
//! A separate process first writes the initial values, so that the history is complete. A
//! successful conditional write is a write. A read without an answer counts as failed.
//!
//! The order of the lines stands for time. So a write is invoked as early within its instant as its
//! own client allows, which makes it overlap the operations that end at that instant. This cannot
//! be exact if two clients both do several things at one instant.

use std::{collections::BTreeMap, sync::Arc};

use laggard_history::{
    HistoryOutcome, HistoryValue, ObjectModel, Phase, RecordedOperation, SourceLines,
};
use laggard_sim::{
    ClientId, KeyId, OperationId, SharedSort, SimTime, Simulation,
    action::KeyOperation,
    data::{CrdtUpdate, Value, ValueKind},
};

use super::{FirstReturns, Point, RunHistory, RunOperation, writer_at};

/// A history in Jepsen's form, for one model.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Modelled {
    /// The model of the keys.
    pub model: ObjectModel,
    /// The invocations and returns, in order.
    pub events: Vec<Event>,
}

/// One line of a history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// The event's number among the invocations, returns and faults of the run. `None` for the
    /// write of a key's initial value.
    pub order: Option<u64>,
    /// When it happened.
    pub at: SimTime,
    /// The process, which does one thing at a time. As in Jepsen, a process ends after an unknown
    /// outcome, and its thread continues under the old number plus the number of threads.
    pub process: u64,
    /// Whether this is an invocation or a return.
    pub kind: Phase,
    /// `read`, `write`, `add` or `remove`.
    pub function: &'static str,
    /// The argument of an invocation, or the result of a return.
    pub value: HistoryValue,
    /// The operation. `None` for the write of an initial value.
    pub op: Option<OperationId>,
}

/// Why a run cannot be expressed in one model.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum Unmodelled {
    /// This key is a counter.
    #[error("`{0}` is a counter, which the models of registers and sets cannot express")]
    Counter(Arc<str>),
    /// A write of this key has a time to live.
    #[error("`{0}` expires, which the model of a register cannot express")]
    Expiry(Arc<str>),
    /// The run uses both a register and a set.
    #[error("`{register}` is a register and `{set}` a set, and a history has one model")]
    Mixed {
        /// The name of the register.
        register: Arc<str>,
        /// The name of the set.
        set: Arc<str>,
    },
    /// A read returned siblings.
    #[error("a read of `{key}` ({op}) returned {count} values at once, and a register holds one")]
    Siblings {
        /// The read.
        op: OperationId,
        /// The name of its key.
        key: Arc<str>,
        /// The number of siblings.
        count: usize,
    },
    /// The run has no operations.
    #[error("the run has no operations")]
    Nothing,
}

/// One operation as a model sees it.
struct Draft {
    function: &'static str,
    argument: HistoryValue,
    result: HistoryValue,
    outcome: HistoryOutcome,
}

/// A sequence of one client's operations that do not overlap. A client with concurrent operations
/// has several threads.
struct Thread {
    client: ClientId,
    /// How many of its processes have ended.
    ended: u64,
    /// When the thread is free again, or `None` if it never is.
    free: Option<u64>,
}

impl RunHistory {
    /// Converts the operations on one key, or on all keys, into Jepsen's form. `simulation` must
    /// stand at the end of the run. For all keys, each value is a pair `[key value]`, as in
    /// Jepsen's independent tuples.
    ///
    /// # Errors
    ///
    /// Fails if no single model covers the operations.
    pub fn modelled(
        &self,
        key: Option<KeyId>,
        simulation: &Simulation,
    ) -> Result<Modelled, Unmodelled> {
        let chosen = |operation: &&RunOperation| key.is_none_or(|key| key == operation.key);
        let operations: Vec<&RunOperation> = self.operations.iter().filter(chosen).collect();
        let model = model(&operations, simulation)?;
        let first = first_values(&operations, model, simulation);
        let invocations = invocations(&operations, &FirstReturns::of(self), simulation);
        let (processes, threads) =
            processes(&operations, &invocations, u64::from(!first.is_empty()));
        let in_pairs = |id: KeyId, value: HistoryValue| match key {
            Some(_) => value,
            None => HistoryValue::List(vec![
                HistoryValue::text(&simulation.keys()[id.index()]),
                value,
            ]),
        };
        let mut events = Vec::with_capacity(2 * (first.len() + operations.len()));
        for (id, function, value) in first {
            for kind in [Phase::Invoke, Phase::Return(HistoryOutcome::Ok)] {
                let process = threads - 1;
                let value = in_pairs(id, value.clone());
                let at = SimTime::ZERO;
                events.push(Event {
                    order: None,
                    at,
                    process,
                    kind,
                    function,
                    value,
                    op: None,
                });
            }
        }
        for ((operation, process), order) in operations.into_iter().zip(processes).zip(invocations)
        {
            let Draft {
                function,
                argument,
                result,
                outcome,
            } = draft(operation, model, simulation)?;
            let event = |point: Point, kind, value| Event {
                order: Some(point.order),
                at: point.time(),
                process,
                kind,
                function,
                value: in_pairs(operation.key, value),
                op: Some(operation.op),
            };
            events.push(event(
                Point {
                    order,
                    ..operation.invoked
                },
                Phase::Invoke,
                argument,
            ));
            events.extend(
                operation
                    .returned
                    .map(|at| event(at, Phase::Return(outcome), result)),
            );
        }
        events.shared_sort_by_key(|event| {
            (
                event.order,
                event.op.is_some() && event.kind != Phase::Invoke,
            )
        });
        Ok(Modelled { model, events })
    }
}

impl Modelled {
    /// Pairs the events into operations. The number of an event, from 1, serves as its line and its
    /// time.
    pub fn recorded(&self) -> Vec<RecordedOperation> {
        let mut operations: Vec<RecordedOperation> = Vec::new();
        let mut open: BTreeMap<u64, usize> = BTreeMap::new();
        for (line, event) in (1..).zip(&self.events) {
            match event.kind {
                Phase::Invoke => {
                    open.insert(event.process, operations.len());
                    operations.push(RecordedOperation {
                        process: event.process.to_string(),
                        function: event.function.to_owned(),
                        key: None,
                        argument: event.value.clone(),
                        result: HistoryValue::Nil,
                        outcome: HistoryOutcome::Unknown,
                        invoked: line as u64,
                        returned: None,
                        lines: SourceLines {
                            invoked: line,
                            returned: None,
                        },
                    });
                }
                Phase::Return(outcome) => {
                    let Some(place) = open.remove(&event.process) else {
                        continue;
                    };
                    let operation = &mut operations[place];
                    operation.outcome = outcome;
                    operation.result = event.value.clone();
                    operation.returned =
                        (outcome != HistoryOutcome::Unknown).then_some(line as u64);
                    operation.lines.returned = Some(line);
                }
            }
        }
        operations
    }
}

/// The one model of all these operations.
fn model(operations: &[&RunOperation], simulation: &Simulation) -> Result<ObjectModel, Unmodelled> {
    let name = |key: KeyId| Arc::clone(&simulation.keys()[key.index()]);
    let mut register = None;
    let mut set = None;
    for operation in operations {
        if operation.act.ttl().is_some() {
            return Err(Unmodelled::Expiry(name(operation.key)));
        }
        match simulation.settings().kind(operation.key) {
            ValueKind::Value | ValueKind::Register(_) => {
                register = register.or(Some(operation.key));
            }
            ValueKind::Set => set = set.or(Some(operation.key)),
            ValueKind::Counter | ValueKind::GrowCounter => {
                return Err(Unmodelled::Counter(name(operation.key)));
            }
        }
    }
    match (register, set) {
        (Some(register), Some(set)) => Err(Unmodelled::Mixed {
            register: name(register),
            set: name(set),
        }),
        (Some(_), None) => Ok(ObjectModel::Register),
        (None, Some(_)) => Ok(ObjectModel::Set),
        (None, None) => Err(Unmodelled::Nothing),
    }
}

fn draft(
    operation: &RunOperation,
    model: ObjectModel,
    simulation: &Simulation,
) -> Result<Draft, Unmodelled> {
    let key = || Arc::clone(&simulation.keys()[operation.key.index()]);
    let (function, argument) = match &*operation.act {
        KeyOperation::Read => ("read", HistoryValue::Nil),
        KeyOperation::Write { value, .. } => ("write", term(value)),
        KeyOperation::Update(CrdtUpdate::Add(element)) => ("add", term(element)),
        KeyOperation::Update(CrdtUpdate::Remove(element)) => ("remove", term(element)),
        KeyOperation::Update(CrdtUpdate::Increment(_) | CrdtUpdate::Decrement(_)) => {
            return Err(Unmodelled::Counter(key()));
        }
    };
    let outcome = match (&*operation.act, operation.outcome()) {
        (KeyOperation::Read, HistoryOutcome::Unknown) => HistoryOutcome::Fail,
        (KeyOperation::Read | KeyOperation::Write { .. } | KeyOperation::Update(_), outcome) => {
            outcome
        }
    };
    let result = match &operation.answer {
        Some(laggard_sim::OperationOutcome::Found(held)) => match held.versions() {
            [] => model.initial(),
            [one] => term(&one.value),
            all => {
                return Err(Unmodelled::Siblings {
                    op: operation.op,
                    key: key(),
                    count: all.len(),
                });
            }
        },
        Some(_) | None => argument.clone(),
    };
    Ok(Draft {
        function,
        argument,
        result,
        outcome,
    })
}

pub(super) fn term(value: &Value) -> HistoryValue {
    match value {
        Value::Number(number) => HistoryValue::Integer(*number),
        Value::Text(text) => HistoryValue::text(text),
        Value::Set(elements) => HistoryValue::set(elements.iter().map(term).collect()),
        // A read never returns an update, so any text will do.
        Value::Update(update) => HistoryValue::text(&update.to_string()),
        Value::Tombstone => HistoryValue::Nil,
    }
}

/// Returns the writes of the initial values of those keys that `operations` use.
fn first_values(
    operations: &[&RunOperation],
    model: ObjectModel,
    simulation: &Simulation,
) -> Vec<(KeyId, &'static str, HistoryValue)> {
    let mut first = Vec::new();
    for (key, value) in &simulation.scenario().initial {
        if !operations.iter().any(|operation| operation.key == *key) {
            continue;
        }
        if model == ObjectModel::Set {
            first.extend(value.elements().map(|element| (*key, "add", term(element))));
        } else {
            first.push((*key, "write", term(value)));
        }
    }
    first
}

/// For each operation: the number of the event before which it is invoked.
fn invocations(
    operations: &[&RunOperation],
    first: &FirstReturns,
    simulation: &Simulation,
) -> Vec<u64> {
    // Each client's returns. If the client counts as a different writer at each replica, a return
    // also has that replica.
    let mut returns = BTreeMap::new();
    for operation in operations {
        let writer = writer_at(operation, simulation);
        returns.extend(
            operation
                .returned
                .map(|returned| ((operation.client, returned.order), writer)),
        );
    }
    let invocation = |operation: &&RunOperation| {
        let client = operation.client;
        let earliest = first.earliest(operation);
        let writer = writer_at(operation, simulation);
        let mut own = returns.range((client, earliest)..(client, operation.invoked.order));
        own.rfind(|(_, other)| other.is_none() || **other == writer)
            .map_or(earliest, |((_, order), _)| order + 1)
    };
    operations.iter().map(invocation).collect()
}

/// Returns the process of each operation, and the number of threads. `more` is 1 if an extra thread
/// writes initial values.
fn processes(operations: &[&RunOperation], invocations: &[u64], more: u64) -> (Vec<u64>, u64) {
    let mut threads: Vec<Thread> = Vec::new();
    let mut places = Vec::with_capacity(operations.len());
    for (operation, &invoked) in operations.iter().zip(invocations) {
        let client = operation.client;
        let idle = |thread: &Thread| {
            thread.client == client && thread.free.is_some_and(|free| free < invoked)
        };
        let place = threads.iter().position(idle).unwrap_or(threads.len());
        if place == threads.len() {
            threads.push(Thread {
                client,
                ended: 0,
                free: None,
            });
        }
        let thread = &mut threads[place];
        places.push((place as u64, thread.ended));
        thread.free = operation.returned.map(|returned| returned.order);
        let unknown =
            operation.outcome() == HistoryOutcome::Unknown && *operation.act != KeyOperation::Read;
        if unknown {
            thread.ended += 1;
        }
    }
    let count = threads.len() as u64 + more;
    (
        places
            .into_iter()
            .map(|(place, ended)| place + ended * count)
            .collect(),
        count,
    )
}
