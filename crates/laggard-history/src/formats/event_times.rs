//! Reconciles the order of a file's events with their times.
//!
//! A file whose times put an operation wholly before one that the lines put wholly before it is
//! refused. Smaller differences are jitter, or come from a client that logs an operation after it
//! has ended. One operation then precedes another only if both the lines and the times say so.

use std::collections::BTreeMap;

use super::{
    moment::{Moment, ranking},
    place::{LineColumn, ParseResult},
};
use crate::history::{Phase, RecordedOperation};

/// What is kept of an event.
#[derive(Debug)]
pub(super) struct TimedEvent {
    pub(super) position: LineColumn,
    /// The index of its operation.
    pub(super) operation: usize,
    pub(super) phase: Phase,
    pub(super) time: Option<Moment>,
}

/// Fails at the first operation that ended before one began that had returned on an earlier line.
/// If only one event of an operation has a time, that time stands for both.
pub(super) fn refuse_reversal(
    events: &[TimedEvent],
    operations: &[RecordedOperation],
) -> ParseResult<()> {
    // The latest start among the operations that have returned, with its line.
    let mut latest: Option<(Moment, usize)> = None;
    // The start of each operation, and `latest` at its invocation.
    let mut invocations = Vec::with_capacity(operations.len());
    for event in events {
        let lines = operations[event.operation].lines;
        if event.phase == Phase::Invoke {
            invocations.push((event.time, latest));
            // An operation that never returns may be the end of a log, so its one line is all of it.
            if lines.returned.is_none() {
                latest = latest.max(event.time.map(|start| (start, lines.invoked)));
            }
            continue;
        }
        let (start, earlier) = invocations[event.operation];
        let Some(start) = start.or(event.time) else {
            continue;
        };
        let end = event.time.map_or(start, |end| end.max(start));
        if let Some((earlier_start, line)) = earlier
            && end < earlier_start
        {
            let message = format!(
                "by its times, the operation on {lines} ended before that of line {line} began, but the file has it later"
            );
            let help =
                "sort the events by time; if the times come from clocks that disagree, remove them";
            return Err(event.position.error(message, help));
        }
        latest = latest.max(Some((start, lines.invoked)));
    }
    Ok(())
}

/// Orders the operations by the times of their events, if all have one. Operations that overlap in
/// the file still overlap, and each process keeps its order.
pub(super) fn order_by_time(events: &[TimedEvent], operations: &mut [RecordedOperation]) {
    let Some(mut times) = events
        .iter()
        .map(|event| event.time)
        .collect::<Option<Vec<_>>>()
    else {
        return;
    };
    let mut latest_invocation = None;
    let mut latest_of_process = BTreeMap::new();
    for (event, time) in events.iter().zip(&mut times) {
        let operation = &operations[event.operation];
        let own = latest_of_process.entry(&operation.process).or_insert(*time);
        *time = (*time).max(*own);
        if event.phase == Phase::Invoke {
            latest_invocation = latest_invocation.max(Some(*time));
        } else {
            *time = (*time).max(latest_invocation.unwrap_or(*time));
        }
        *own = *time;
    }

    // Among equal times, the lines decide.
    let rank = ranking(times.iter().copied().zip(0_usize..).collect());
    for (event, key) in events.iter().zip(times.into_iter().zip(0..)) {
        let operation = &mut operations[event.operation];
        if event.phase == Phase::Invoke {
            operation.invoked = rank(key);
        } else if operation.returned.is_some() {
            operation.returned = Some(rank(key));
        }
    }
    operations.sort_by_key(|operation| operation.invoked);
}
