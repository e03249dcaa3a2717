//! Selects the moments of a run that a page shows. Each sentence, question and event gets a frame,
//! and further frames between them let the messages move. Frames become rarer while nothing
//! happens.

use std::iter;

use laggard_sim::{RunPosition, SharedSort, SimDuration, SimTime};

use super::content::HandoutContent;

/// The gap after a frame is the time since the last event, divided by this.
const GAP_DIVISOR: u64 = 8;
/// After this time without an event, `QUIET_GAP_DIVISOR` applies instead.
const QUIET_AFTER: SimDuration = SimDuration::secs(4);
const QUIET_GAP_DIVISOR: u64 = 2;

/// Returns the moments to show, in order. Moments without a sentence or a question are at least
/// `min_gap` apart.
pub(super) fn select_moments(content: &HandoutContent, min_gap: SimDuration) -> Vec<RunPosition> {
    let mut milestones: Vec<RunPosition> = content.narration().map(|line| line.position).collect();
    let times: Vec<SimTime> = milestones.iter().map(|milestone| milestone.time).collect();
    let events = content.event_times.iter().copied().chain([SimTime::ZERO]);
    milestones.extend(
        events
            .filter(|at| times.binary_search(at).is_err())
            .map(RunPosition::end_of_instant),
    );
    milestones.shared_sort_by_key(|milestone| milestone.by_time());
    milestones.dedup();

    let end = milestones.last().copied();
    let mut moments: Vec<RunPosition> = Vec::new();
    for milestone in milestones {
        if let Some(last) = moments.last().map(|last| last.time) {
            moments.extend(between(last, milestone.time, min_gap).map(RunPosition::end_of_instant));
        }
        let is_near = moments
            .last()
            .is_some_and(|last| milestone.time < last.time + min_gap);
        if content.is_narrated(milestone) || !is_near || Some(milestone) == end {
            moments.push(milestone);
        }
    }
    moments
}

/// Returns the times of the frames between two events.
fn between(from: SimTime, to: SimTime, min_gap: SimDuration) -> impl Iterator<Item = SimTime> {
    let next = move |now: &SimTime| Some(*now + gap_after(now.since(from)).max(min_gap));
    iter::successors(Some(from), next)
        .skip(1)
        .take_while(move |now| *now + min_gap <= to)
}

/// Returns the time until the next frame, which grows with the time since the last event.
fn gap_after(since_event: SimDuration) -> SimDuration {
    let divisor = if since_event < QUIET_AFTER {
        GAP_DIVISOR
    } else {
        QUIET_GAP_DIVISOR
    };
    SimDuration(since_event.as_nanos() / divisor)
}

/// Returns the name of each moment for URLs, such as `6.2s`. If several moments have the same time,
/// all but the last get a number: `6.2s/1`.
pub(super) fn moment_names(moments: &[RunPosition]) -> Vec<String> {
    let mut names: Vec<String> = moments.iter().map(|moment| name(moment.time)).collect();
    for group in names.chunk_by_mut(|name, next| name == next) {
        let last = group.len() - 1;
        for (number, name) in (1..).zip(&mut group[..last]) {
            *name = format!("{name}/{number}");
        }
    }
    names
}

fn name(time: SimTime) -> String {
    let hundredths = time.as_nanos() / 10_000_000;
    let text = format!("{}.{:02}", hundredths / 100, hundredths % 100);
    format!("{}s", text.trim_end_matches('0').trim_end_matches('.'))
}
