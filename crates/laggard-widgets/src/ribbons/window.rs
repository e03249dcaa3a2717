//! Chooses the part of the run that the axis covers. It begins with the first event, unless the
//! operations would then lie too close for their labels.

use laggard_sim::{RunPosition, SharedSort, SimDuration, SimTime, action::Command};
use laggard_view::{MaskedSnapshot, chart::KeyChart};

use super::{axis::TimeAxis, commands};

/// While the clock runs, the axis makes room for messages that arrive within this time.
const LOOKAHEAD: SimDuration = SimDuration::secs(10);
/// While a workload runs, the axis reaches at least this far.
const WORKLOAD_SPAN: SimTime = SimTime(SimDuration::secs(5).as_nanos());
/// The window has at most one operation for this many columns.
const COLUMNS_PER_OPERATION: u16 = 6;
/// The window moves on by this many operations at a time, and keeps at least as many.
const STEP: usize = 4;

/// Returns an axis of `width` columns for `chart` up to `end`.
pub(super) fn axis(
    snapshot: &MaskedSnapshot,
    end: RunPosition,
    chart: &KeyChart,
    width: u16,
) -> TimeAxis {
    let mut last = end.time;
    let mut busy = chart.busy.clone();
    let looks_ahead = snapshot.clock.is_running() && !snapshot.shows_future();
    if snapshot.has_workload() {
        if looks_ahead {
            last = last.max(WORKLOAD_SPAN);
        }
        busy.push(busy.last().map_or(SimTime::ZERO, |period| period.end)..last);
    } else if !snapshot.shows_future() && !snapshot.clock.is_idle {
        let messages = snapshot.messages().iter();
        for copy in
            messages.filter(|message| message.carries.is_some() && !message.kind.is_gossip())
        {
            if looks_ahead {
                last = last.max(copy.arrives.min(end.time + LOOKAHEAD));
            }
            busy.push(copy.sent..last);
        }
    }
    let commands = commands::latest(snapshot).iter();
    busy.extend(commands.map(|logged| logged.position.time..logged.position.time));
    busy.retain(|period| period.start <= last);
    busy.shared_sort_by_key(|period| period.start);

    let start = first_operation(snapshot, width).unwrap_or(chart.beginning());
    if snapshot.has_had_workload() {
        return TimeAxis::without_lead(width, &(start..last), &busy);
    }
    // The wait before the first event shows nothing that the columns before the axis do not.
    let first_event = busy.first().map_or(start, |first| first.start.max(start));
    TimeAxis::new(width, first_event..last, &busy)
}

/// Returns the time of the oldest operation that has room, or `None` if all have.
fn first_operation(snapshot: &MaskedSnapshot, width: u16) -> Option<SimTime> {
    let commands = commands::latest(snapshot).iter();
    let submitted = commands.filter(|logged| matches!(logged.command, Command::Submit(_)));
    let times: Vec<_> = submitted.map(|logged| logged.position.time).collect();
    let capacity = usize::from(width / COLUMNS_PER_OPERATION).max(2 * STEP);
    let skipped = times.len().saturating_sub(capacity).next_multiple_of(STEP);
    if skipped == 0 {
        return None;
    }
    let first = *times.get(skipped)?;
    (first <= snapshot.position().time).then_some(first)
}
