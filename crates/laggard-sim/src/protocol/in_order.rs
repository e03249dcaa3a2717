//! Helpers for protocols in which one log orders all writes. The later write replaces the earlier
//! one. Nothing is merged, and timestamps decide nothing.

use std::sync::Arc;

use crate::{
    action::{CausalContext, KeyOperation, WritePrecondition},
    base::SharedSet,
    data::{CausalOrder, CrdtUpdate, KeyState, Value, Version},
};

use super::{
    ClientRequest, EventKind, OperationOutcome, primary::DiscardReason,
    replica_protocol::ReplicaContext,
};

/// Replaces the contents of a key by `version`.
pub(super) fn put(version: &Arc<Version>, ctx: &mut ReplicaContext) {
    let key = version.key;
    let replaced = ctx.store.held(key).versions().first();
    let over = replaced.map(|old| (old.id, version.relation(old)));
    ctx.store.set(key, KeyState::One(Arc::clone(version)));
    ctx.report(EventKind::Stored {
        node: ctx.me,
        key,
        write: version.id,
        content: ctx.store.held(key).digest(),
        over,
    });
}

/// Reports that the replica discarded `version`. The store must already hold what replaces it.
pub(super) fn discard(version: &Version, why: DiscardReason, ctx: &mut ReplicaContext) {
    let held = ctx.store.held(version.key);
    let event = EventKind::Discarded {
        node: ctx.me,
        key: version.key,
        write: version.id,
        why,
        content: held.digest(),
        instead: held.newest(),
    };
    ctx.report(event);
}

/// Replaces the whole store by `contents`. Reports an old version as discarded unless a new version
/// follows it.
pub(super) fn replace_all(contents: &[Arc<Version>], why: DiscardReason, ctx: &mut ReplicaContext) {
    let before = ctx.store.versions();
    for old in before.iter() {
        if !contents.iter().any(|new| new.key == old.key) {
            ctx.store.set(old.key, KeyState::Empty);
            discard(old, why, ctx);
        }
    }

    for new in contents {
        let old = ctx.store.held(new.key).versions().first().cloned();
        let relation = old.as_ref().map(|old| new.relation(old));
        if relation == Some(CausalOrder::Same) {
            // The version may have expired in only one of the two.
            if new.expires.is_some() {
                ctx.store.set(new.key, KeyState::One(Arc::clone(new)));
            }
            continue;
        }
        put(new, ctx);
        if let Some(old) = old
            && relation != Some(CausalOrder::After)
        {
            discard(&old, why, ctx);
        }
    }
}

/// Returns the version of a client's write, which follows all versions of its key, or `None` for a
/// read.
pub(super) fn next_version(request: &ClientRequest, ctx: &mut ReplicaContext) -> Option<Version> {
    let held = ctx.store.held(request.key);
    let (value, stamp) = match &*request.action {
        KeyOperation::Read => return None,
        KeyOperation::Write { value, stamp, .. } => (value.clone(), *stamp),
        KeyOperation::Update(update) => (apply_update(held, update), None),
    };
    Some(Version {
        context: held.history(),
        ..ctx.new_version(request.key, value, stamp)
    })
}

/// Returns the plain value of a counter or set after `update`. One replica orders all updates, so
/// no CRDT is needed.
fn apply_update(held: &KeyState, update: &CrdtUpdate) -> Value {
    let before = held.versions().first().map(|version| &version.value);
    let number = if let Some(Value::Number(number)) = before {
        *number
    } else {
        0
    };
    let elements = if let Some(Value::Set(elements)) = before {
        elements.clone()
    } else {
        SharedSet::default()
    };
    match update {
        CrdtUpdate::Increment(amount) => Value::Number(number.saturating_add(i64::from(*amount))),
        CrdtUpdate::Decrement(amount) => Value::Number(number.saturating_sub(i64::from(*amount))),
        CrdtUpdate::Add(element) => Value::Set(elements.with(element)),
        CrdtUpdate::Remove(element) => Value::Set(elements.without(element)),
    }
}

/// Returns the answer to a conditional write whose condition does not hold, or `None` for any other
/// request.
pub(super) fn failed_condition(
    request: &ClientRequest,
    held: &KeyState,
) -> Option<OperationOutcome> {
    let KeyOperation::Write {
        context: CausalContext::Conditional(condition),
        ..
    } = &*request.action
    else {
        return None;
    };
    let holds = match condition {
        WritePrecondition::Absent => !has_value(held),
        // An expired version keeps its id, but its value is gone.
        _ if held.is_expired() => false,
        WritePrecondition::LastRead => held.newest() == request.last_read,
        WritePrecondition::Version(write) => held.newest() == Some(*write),
    };
    if holds {
        return None;
    }
    Some(OperationOutcome::ConditionFailed {
        found: held.newest(),
    })
}

/// Returns true if the key has a value that is not deleted.
pub(super) fn has_value(held: &KeyState) -> bool {
    held.versions()
        .iter()
        .any(|version| !version.value.is_tombstone())
}
