//! Asks the checker for the orders in which the drawn operations satisfy a consistency model.

use laggard_history::{
    linear::ConsistencyCheck,
    models::{Access, Interval, ModelVerdict, Order, ValueHistory, ValueOperation},
};
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{
    action::{Condition, HistoryModel, KeyOperation},
    scenario::Scenario,
};

/// The checker's budget, which is small because it runs while a frame is drawn.
const MAX_STEPS: u64 = 20_000;

/// Returns the orders that satisfy `model`, as indexes of `operations`, or none if the checker finds
/// none. The operations of each client must be listed in the order of their requests.
pub(super) fn valid_orders(
    scenario: &Scenario,
    operations: &[&RunOperation],
    model: HistoryModel,
) -> Vec<Order> {
    let check = match model {
        HistoryModel::Linearizable => ConsistencyCheck::Linearizable,
        HistoryModel::Sequential => ConsistencyCheck::Sequential,
        HistoryModel::Causal => ConsistencyCheck::Causal,
        HistoryModel::Pram => ConsistencyCheck::Pram,
    };
    let Some(mut history) = value_history(scenario, operations) else {
        return Vec::new();
    };
    if model == HistoryModel::Linearizable {
        // Only real time counts, so overlapping operations of one client may take either order.
        for (index, operation) in history.operations.iter_mut().enumerate() {
            operation.process = index;
        }
    }
    match history.judge(check, MAX_STEPS) {
        ModelVerdict::Holds(orders) => orders,
        ModelVerdict::Violated(_) | ModelVerdict::Unknown(_) => Vec::new(),
    }
}

/// Returns the model that a claim requires of the history.
pub(super) fn required_model(claim: &Condition) -> Option<HistoryModel> {
    match claim {
        Condition::History { model, .. } => Some(*model),
        Condition::All(parts) => parts.iter().find_map(required_model),
        _ => None,
    }
}

/// Returns `None` unless each operation is a successful read or write of at most one value.
fn value_history(scenario: &Scenario, operations: &[&RunOperation]) -> Option<ValueHistory> {
    let mut keys = Vec::new();
    let mut values = Vec::new();
    let mut numbered = Vec::new();
    for operation in operations {
        if !operation.answer.as_ref()?.is_ok() {
            return None;
        }
        let (access, value) = match (&*operation.act, operation.versions()) {
            (KeyOperation::Write { value, .. }, _) => (Access::Write, Some(value)),
            (KeyOperation::Read, []) => (Access::Read, None),
            (KeyOperation::Read, [version]) => (Access::Read, Some(&version.value)),
            (KeyOperation::Read | KeyOperation::Update(_), _) => return None,
        };
        numbered.push(ValueOperation {
            process: operation.client.index(),
            key: intern(&mut keys, operation.key),
            access,
            value: intern(&mut values, value.filter(|value| !value.is_tombstone())),
            interval: Some(Interval {
                start: operation.start_among(operations),
                end: operation.returned?.order,
            }),
        });
    }
    let initial = keys.iter().map(|key| {
        let entry = scenario.initial.iter().find(|(other, _)| other == key);
        intern(&mut values, entry.map(|(_, value)| value))
    });
    Some(ValueHistory {
        initial: initial.collect(),
        operations: numbered,
    })
}

/// Returns the index of `item` in `known`, to which it is added if it is new.
fn intern<T: PartialEq>(known: &mut Vec<T>, item: T) -> usize {
    let index = known.iter().position(|other| *other == item);
    index.unwrap_or_else(|| {
        known.push(item);
        known.len() - 1
    })
}
