//! Registers in which no value is written twice: intervals alone decide linearizability, in O(n log n).
//!
//! The write of a value and the reads of that value form a cluster, whose operations are adjacent
//! in every valid order. Cluster A must come before cluster B if an operation of A returned before
//! an operation of B was invoked. Two clusters that must each come before the other are a
//! violation. A valid order exists if there is no such pair and no read returned before its write
//! was invoked (Gibbons and Korach, "Testing Shared Memories", 1997, §4).

use super::problem::{EncodedAction, EncodedOperation};

/// One value's cluster.
#[derive(Debug, Clone, Copy, Default)]
struct ValueZone {
    /// The earliest return, or `None` if none of its operations certainly happened.
    first_return: Option<u64>,
    /// The latest invocation.
    last_call: u64,
    /// The invocation of the write.
    written: Option<u64>,
    /// The earliest return of a read.
    earliest_read: Option<u64>,
}

/// The times of a cluster of which some operation certainly happened.
#[derive(Debug, Clone, Copy)]
struct CertainZone {
    first_return: u64,
    last_call: u64,
}

impl ValueZone {
    /// True if a read returned the value before any write of it was invoked.
    fn is_read_early(&self) -> bool {
        self.earliest_read
            .is_some_and(|read| self.written.is_none_or(|written| read < written))
    }

    fn certain(self) -> Option<CertainZone> {
        Some(CertainZone {
            first_return: self.first_return?,
            last_call: self.last_call,
        })
    }
}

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
    has_order(initial, ops, None)
}

/// Returns the operation whose return completes the first contradiction. Everything before that
/// return has a valid order. Requires [`applies`], and that the whole history has no valid order.
pub(super) fn first_contradiction(initial: u32, ops: &[EncodedOperation]) -> u32 {
    let mut due: Vec<u32> = (0..).take(ops.len()).collect();
    due.retain(|op| ops[*op as usize].returned.is_some());
    due.sort_by_key(|op| (ops[*op as usize].returned, ops[*op as usize].invoked));
    let index = due.partition_point(|op| has_order(initial, ops, ops[*op as usize].returned));
    due.get(index).or(due.last()).copied().unwrap_or(0)
}

/// True if there is an order of what had happened by `now`: later returns are not known yet.
/// With `None`, the whole history is known.
fn has_order(initial: u32, ops: &[EncodedOperation], now: Option<u64>) -> bool {
    let zones = zones(initial, ops, now);
    if zones.iter().any(ValueZone::is_read_early) {
        return false;
    }
    let (mut forward, backward): (Vec<CertainZone>, Vec<CertainZone>) = zones
        .into_iter()
        .filter_map(ValueZone::certain)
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

fn zones(initial: u32, ops: &[EncodedOperation], now: Option<u64>) -> Vec<ValueZone> {
    let value = |op: &EncodedOperation| {
        op.action
            .observed_value()
            .or(op.action.written_value())
            .unwrap_or(initial) as usize
    };
    let values = ops.iter().map(value).fold(initial as usize, usize::max) + 1;
    let mut zones = vec![ValueZone::default(); values];
    zones[initial as usize] = ValueZone {
        first_return: Some(0),
        written: Some(0),
        ..ValueZone::default()
    };
    let is_known = |time: u64| now.is_none_or(|now| time <= now);
    for op in ops.iter().filter(|op| is_known(op.invoked)) {
        // Times are shifted by one, so that the initial value precedes every operation.
        let invoked = op.invoked.saturating_add(1);
        let returned = op
            .returned
            .filter(|returned| is_known(*returned))
            .map(|at| at.saturating_add(1));
        let zone = &mut zones[value(op)];
        if !op.action.is_read() {
            zone.written = Some(invoked);
        } else if returned.is_some() {
            zone.earliest_read = earlier(zone.earliest_read, returned);
        } else {
            continue;
        }
        zone.first_return = earlier(zone.first_return, returned);
        zone.last_call = zone.last_call.max(invoked);
    }
    zones
}

/// Returns the earlier of the times that exist.
fn earlier(one: Option<u64>, other: Option<u64>) -> Option<u64> {
    one.into_iter().chain(other).min()
}
