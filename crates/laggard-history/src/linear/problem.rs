//! One object's operations with every value as a small number, ready to be searched.

use std::collections::BTreeMap;

use crate::history::{
    HistoryValue, InitialState, ObjectAction, ObjectHistory, ObjectModel, Operation,
};

/// What an operation did, with numbers for values: equal numbers mean equal values.
pub(super) type EncodedAction = ObjectAction<u32>;

/// An operation in a closed interval. `returned` is `None` if the outcome is unknown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct EncodedOperation {
    pub(super) action: EncodedAction,
    pub(super) invoked: u64,
    pub(super) returned: Option<u64>,
}

/// The kind of an object, with its initial value and the tables that map numbers back to values,
/// where this kind needs them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ObjectEncoding {
    /// Reads and writes name values.
    Register { initial: u32 },
    /// All actions name texts.
    Text { texts: Vec<String>, initial: u32 },
    /// The number in a read is an index into `reads`, whose entries are sorted lists of members.
    /// The number in `Add` or `Remove` stands for a member.
    Set {
        reads: Vec<Vec<u32>>,
        initial: Vec<u32>,
    },
    /// The number in a read or in `Add` is an index into `numbers`.
    Counter { numbers: Vec<i64>, initial: i128 },
    /// The same object, but with any initial value in place of its own.
    AnyInitial(Box<Self>),
}

impl ObjectEncoding {
    pub(super) fn with_known_initial(&self) -> &Self {
        if let Self::AnyInitial(kind) = self {
            kind
        } else {
            self
        }
    }

    pub(super) fn is_counter(&self) -> bool {
        matches!(self.with_known_initial(), Self::Counter { .. })
    }
}

impl EncodedOperation {
    /// True if this operation returned before `other` was invoked.
    pub(super) fn precedes(&self, other: &Self) -> bool {
        self.returned
            .is_some_and(|returned| returned < other.invoked)
    }
}

/// The history as it was at the moment `now`: later returns are not known yet.
pub(super) fn known_by(ops: &[EncodedOperation], now: Option<u64>) -> Vec<EncodedOperation> {
    ops.iter()
        .filter(|op| Some(op.invoked) <= now)
        .map(|op| EncodedOperation {
            returned: op.returned.filter(|at| Some(*at) <= now),
            ..*op
        })
        .collect()
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct EncodedHistory {
    pub(super) kind: ObjectEncoding,
    pub(super) ops: Vec<EncodedOperation>,
}

impl EncodedAction {
    /// The amount that the action adds to a counter with these `numbers`.
    pub(super) fn amount(self, numbers: &[i64]) -> Option<i64> {
        if let Self::Add(amount) = self {
            Some(numbers[amount as usize])
        } else {
            None
        }
    }
}

/// Gives equal things equal numbers.
pub(super) struct Interner<T> {
    known: BTreeMap<T, u32>,
    pub(super) all: Vec<T>,
}

impl<T: Ord + Clone> Interner<T> {
    pub(super) fn new() -> Self {
        Self {
            known: BTreeMap::new(),
            all: Vec::new(),
        }
    }

    pub(super) fn intern(&mut self, thing: &T) -> u32 {
        if let Some(number) = self.known.get(thing) {
            return *number;
        }
        let number = u32::try_from(self.all.len()).unwrap_or(u32::MAX);
        self.known.insert(thing.clone(), number);
        self.all.push(thing.clone());
        number
    }
}

impl EncodedHistory {
    /// Encodes the operations on `object`. Each operation keeps its index.
    pub(super) fn new(object: &ObjectHistory, model: ObjectModel, initial: &InitialState) -> Self {
        let Some(initial) = initial.known() else {
            let Self { kind, ops } = Self::new(object, model, &model.initial().into());
            return Self {
                kind: ObjectEncoding::AnyInitial(Box::new(kind)),
                ops,
            };
        };
        if model == ObjectModel::Set {
            Self::of_set(object, initial)
        } else if model == ObjectModel::Counter {
            let number = |value: &HistoryValue| {
                if let HistoryValue::Integer(integer) = value {
                    *integer
                } else {
                    0
                }
            };
            let mut numbers = Interner::new();
            let ops = encode_all(object, |action| {
                action.map(|value| numbers.intern(&number(value)))
            });
            let kind = ObjectEncoding::Counter {
                numbers: numbers.all,
                initial: number(initial).into(),
            };
            Self { kind, ops }
        } else if object
            .operations
            .iter()
            .any(|operation| matches!(operation.action, ObjectAction::Append(_)))
        {
            let mut texts = Interner::new();
            let mut intern = |value: &HistoryValue| match value {
                HistoryValue::Text(text) => texts.intern(text),
                other => texts.intern(&other.to_string()),
            };
            let initial = intern(initial);
            let ops = encode_all(object, |action| action.map(&mut intern));
            Self {
                kind: ObjectEncoding::Text {
                    texts: texts.all,
                    initial,
                },
                ops,
            }
        } else {
            let mut values = Interner::new();
            let kind = ObjectEncoding::Register {
                initial: values.intern(initial),
            };
            Self {
                kind,
                ops: encode_all(object, |action| action.map(|value| values.intern(value))),
            }
        }
    }

    fn of_set(object: &ObjectHistory, initial: &HistoryValue) -> Self {
        let mut members = Interner::new();
        let mut reads = Interner::new();
        let initial = intern_members(initial, &mut members);
        let ops = encode_all(object, |action| match action {
            ObjectAction::Read(value) => {
                EncodedAction::Read(reads.intern(&intern_members(value, &mut members)))
            }
            change => change.map(|member| members.intern(member)),
        });
        Self {
            kind: ObjectEncoding::Set {
                reads: reads.all,
                initial,
            },
            ops,
        }
    }
}

/// The operations on `object`, each with the action that `encoded` returns.
fn encode_all(
    object: &ObjectHistory,
    mut encoded: impl FnMut(&ObjectAction) -> EncodedAction,
) -> Vec<EncodedOperation> {
    let operation = |operation: &Operation| EncodedOperation {
        action: encoded(&operation.action),
        invoked: operation.invoked,
        returned: operation.returned,
    };
    object.operations.iter().map(operation).collect()
}

/// The cost limit of the search for one object.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Budget {
    /// States visited and operations tried.
    pub steps: u64,
    /// Bytes.
    pub memory: usize,
}

impl Default for Budget {
    /// A hundred million steps, a gigabyte.
    fn default() -> Self {
        Self {
            steps: 100_000_000,
            memory: 1 << 30,
        }
    }
}

/// Returns the sorted numbers of the members of a set. Any other value counts as one member.
fn intern_members(term: &HistoryValue, members: &mut Interner<HistoryValue>) -> Vec<u32> {
    match term {
        HistoryValue::Set(list) | HistoryValue::List(list) => {
            let mut numbers: Vec<u32> = list.iter().map(|member| members.intern(member)).collect();
            numbers.sort_unstable();
            numbers.dedup();
            numbers
        }
        other => vec![members.intern(other)],
    }
}
