//! Compares the fast methods with a brute-force check of every subset of unknown outcomes and every
//! order.

mod hand_made;
mod laws;
mod listed;
mod together;

use std::collections::BTreeSet;

use super::{
    decide::{CheckMethod, decide},
    problem::{Budget, EncodedAction, EncodedOperation, ObjectEncoding},
    search::LinearizationResult,
};

const PLENTY: Budget = Budget {
    steps: 10_000_000,
    memory: 1 << 28,
};

/// The value of an object, without any optimisation.
#[derive(Clone, PartialEq)]
enum Held {
    Value(u32),
    Text(String),
    Set(BTreeSet<u32>),
    Sum(i128),
}

fn first(kind: &ObjectEncoding) -> Held {
    match kind {
        ObjectEncoding::Register { initial } => Held::Value(*initial),
        ObjectEncoding::Text { texts, initial } => Held::Text(texts[*initial as usize].clone()),
        ObjectEncoding::Set { initial, .. } => Held::Set(initial.iter().copied().collect()),
        ObjectEncoding::Counter { initial, .. } => Held::Sum(*initial),
        ObjectEncoding::AnyInitial(_) => unreachable!("`with_every_initial` removes it"),
    }
}

/// Returns a copy of the object for each initial value that small histories can tell apart.
fn with_every_initial(kind: &ObjectEncoding) -> Vec<ObjectEncoding> {
    use ObjectEncoding::{AnyInitial, Counter, Register, Set, Text};
    let AnyInitial(kind) = kind else {
        return vec![kind.clone()];
    };
    match &**kind {
        Register { .. } => (0..8).map(|initial| Register { initial }).collect(),
        // The list `texts` includes every prefix of each of its texts.
        Text { texts, .. } => (0..)
            .zip(texts)
            .map(|(initial, _)| Text {
                texts: texts.clone(),
                initial,
            })
            .collect(),
        Set { reads, .. } => {
            let members = |bits: u32| (0..3).filter(|member| bits >> member & 1 == 1).collect();
            (0..8)
                .map(|bits| Set {
                    reads: reads.clone(),
                    initial: members(bits),
                })
                .collect()
        }
        Counter { numbers, .. } => (-12..12)
            .map(|initial| Counter {
                numbers: numbers.clone(),
                initial,
            })
            .collect(),
        AnyInitial(_) => unreachable!("it is not nested"),
    }
}

/// Returns the value after an action, or `None` if the action's result is impossible.
fn after(kind: &ObjectEncoding, held: &Held, act: EncodedAction) -> Option<Held> {
    let text = |number: u32| match kind {
        ObjectEncoding::Text { texts, .. } => texts[number as usize].clone(),
        _ => unreachable!("texts only"),
    };
    let number = |place: u32| match kind {
        ObjectEncoding::Counter { numbers, .. } => i128::from(numbers[place as usize]),
        _ => unreachable!("counters only"),
    };
    match (held, act) {
        (Held::Sum(sum), EncodedAction::Read(read)) => (*sum == number(read)).then(|| held.clone()),
        (Held::Sum(sum), EncodedAction::Add(amount)) => Some(Held::Sum(sum + number(amount))),
        (Held::Value(value), EncodedAction::Read(read)) => {
            (*value == read).then_some(Held::Value(read))
        }
        (Held::Value(_), EncodedAction::Write(value)) => Some(Held::Value(value)),
        (Held::Value(value), EncodedAction::Cas(from, to)) => {
            (*value == from).then_some(Held::Value(to))
        }
        (Held::Text(is), EncodedAction::Read(read)) => (*is == text(read)).then(|| held.clone()),
        (Held::Text(_), EncodedAction::Write(put)) => Some(Held::Text(text(put))),
        (Held::Text(is), EncodedAction::Append(tail)) => Some(Held::Text(is.clone() + &text(tail))),
        (Held::Set(is), EncodedAction::Read(read)) => match kind {
            ObjectEncoding::Set { reads, .. } => is
                .iter()
                .eq(reads[read as usize].iter())
                .then(|| held.clone()),
            _ => unreachable!("sets only"),
        },
        (Held::Set(is), EncodedAction::Add(member)) => {
            let mut is = is.clone();
            is.insert(member);
            Some(Held::Set(is))
        }
        (Held::Set(is), EncodedAction::Remove(member)) => {
            let mut is = is.clone();
            is.remove(&member);
            Some(Held::Set(is))
        }
        _ => unreachable!("another kind's act"),
    }
}

/// Checks linearizability by its definition. It holds if the known operations and some subset of
/// the operations of unknown outcome have an order that respects real time and explains every
/// answer.
fn by_definition(kind: &ObjectEncoding, ops: &[EncodedOperation]) -> bool {
    let kinds = with_every_initial(kind);
    let unknown: Vec<usize> = (0..ops.len())
        .filter(|n| ops[*n].returned.is_none())
        .collect();
    (0..1_u32 << unknown.len()).any(|chosen| {
        let happened: Vec<EncodedOperation> = (0..ops.len())
            .filter(|n| {
                unknown
                    .iter()
                    .position(|u| u == n)
                    .is_none_or(|bit| chosen & 1 << bit != 0)
            })
            .filter(|n| ops[*n].returned.is_some() || !ops[*n].action.is_read())
            .map(|n| ops[n])
            .collect();
        let mut order: Vec<usize> = (0..happened.len()).collect();
        permutations(&mut order, 0, &mut |order| {
            let keeps_time = (0..order.len()).all(|late| {
                let ended = happened[order[late]].returned.unwrap_or(u64::MAX);
                order[..late]
                    .iter()
                    .all(|early| ended >= happened[*early].invoked)
            });
            let explains = |kind: &ObjectEncoding| {
                order
                    .iter()
                    .try_fold(first(kind), |held, op| {
                        after(kind, &held, happened[*op].action)
                    })
                    .is_some()
            };
            keeps_time && kinds.iter().any(explains)
        })
    })
}

/// Whether any order of `items` from `fixed` on is accepted.
fn permutations(
    items: &mut [usize],
    fixed: usize,
    accept: &mut impl FnMut(&[usize]) -> bool,
) -> bool {
    if fixed == items.len() {
        return accept(items);
    }
    for n in fixed..items.len() {
        items.swap(fixed, n);
        let accepted = permutations(items, fixed + 1, accept);
        items.swap(fixed, n);
        if accepted {
            return true;
        }
    }
    false
}

fn found(
    kind: &ObjectEncoding,
    ops: &[EncodedOperation],
    method: CheckMethod,
) -> LinearizationResult {
    decide(kind, ops, PLENTY, method).result
}
