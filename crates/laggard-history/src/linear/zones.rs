//! Registers in which no value is written twice: intervals alone decide linearizability, in O(n log n).
//!
//! The write of a value and the reads of that value form a cluster, whose operations are adjacent
//! in every valid order. Cluster A must come before cluster B if an operation of A returned before
//! an operation of B was invoked. Two clusters that must each come before the other are a
//! violation. A valid order exists if there is no such pair and no read returned before its write
//! was invoked (Gibbons and Korach, "Testing Shared Memories", 1997, §4).

use super::problem::{EncodedAction, EncodedOperation};

/// One value's cluster.
#[derive(Debug, Clone, Copy)]
struct ValueZone {
    /// The earliest return.
    first_return: u64,
    /// The latest invocation.
    last_call: u64,
    written: Option<u64>,
    /// The earliest return of a read; `u64::MAX` without one.
    earliest_read: u64,
    /// True if some operation of it certainly happened.
    is_certain: bool,
}

const EMPTY: ValueZone = ValueZone {
    first_return: u64::MAX,
    last_call: 0,
    written: None,
    earliest_read: u64::MAX,
    is_certain: false,
};

/// True if each value is written at most once, none is the initial one, and there are only reads and writes.
pub(super) fn applies(initial: u32, ops: &[EncodedOperation]) -> bool {
    let mut written = vec![initial];
    for op in ops {
        match op.action {
            EncodedAction::Write(value) => written.push(value),
            EncodedAction::Read(_) => {}
            _ => return false,
        }
    }
    written.sort_unstable();
    written.windows(2).all(|pair| pair[0] != pair[1])
}

/// True if there is an order. Requires [`applies`].
pub(super) fn is_linearizable(initial: u32, ops: &[EncodedOperation]) -> bool {
    has_order(initial, ops, u64::MAX)
}

/// Returns the operation whose return completes the first contradiction. Everything before that
/// return has a valid order. Requires [`applies`], and that the whole history has no valid order.
pub(super) fn first_contradiction(initial: u32, ops: &[EncodedOperation]) -> u32 {
    let mut due: Vec<u32> = (0..).take(ops.len()).collect();
    due.retain(|op| ops[*op as usize].returned.is_some());
    due.sort_by_key(|op| (ops[*op as usize].returned, ops[*op as usize].invoked));
    let by = |op: u32| ops[op as usize].returned.unwrap_or(u64::MAX);
    let index = due.partition_point(|op| has_order(initial, ops, by(*op)));
    due.get(index).or(due.last()).copied().unwrap_or(0)
}

/// True if there is an order of what had happened by `now`: later returns are not known yet.
fn has_order(initial: u32, ops: &[EncodedOperation], now: u64) -> bool {
    let zones = zones(initial, ops, now);
    let is_read_early = |zone: &ValueZone| zone.earliest_read < zone.written.unwrap_or(u64::MAX);
    if zones.iter().any(is_read_early) {
        return false;
    }
    let (mut forward, backward): (Vec<ValueZone>, Vec<ValueZone>) = zones
        .into_iter()
        .filter(|zone| zone.is_certain)
        .partition(|zone| zone.first_return < zone.last_call);
    forward.sort_unstable_by_key(|zone| zone.first_return);
    if forward
        .windows(2)
        .any(|pair| pair[1].first_return < pair[0].last_call)
    {
        return false;
    }
    !backward.iter().any(|inner| {
        let before = forward.partition_point(|zone| zone.first_return < inner.last_call);
        before > 0 && inner.first_return < forward[before - 1].last_call
    })
}

fn zones(initial: u32, ops: &[EncodedOperation], now: u64) -> Vec<ValueZone> {
    let value = |op: &EncodedOperation| {
        op.action
            .observed_value()
            .or(op.action.written_value())
            .unwrap_or(initial) as usize
    };
    let mut zones = vec![EMPTY; ops.iter().map(value).fold(initial as usize, usize::max) + 1];
    zones[initial as usize] = ValueZone {
        first_return: 0,
        written: Some(0),
        is_certain: true,
        ..EMPTY
    };
    for op in ops.iter().filter(|op| op.invoked <= now) {
        // Times are shifted by one, so that the initial value precedes every operation.
        let invoked = op.invoked.saturating_add(1);
        let returned = op
            .returned
            .filter(|returned| *returned <= now)
            .map(|at| at.saturating_add(1));
        let zone = &mut zones[value(op)];
        if !op.action.is_read() {
            zone.written = Some(invoked);
        } else if let Some(returned) = returned {
            zone.earliest_read = zone.earliest_read.min(returned);
        } else {
            continue;
        }
        zone.first_return = zone.first_return.min(returned.unwrap_or(u64::MAX));
        zone.last_call = zone.last_call.max(invoked);
        zone.is_certain |= returned.is_some();
    }
    zones
}
