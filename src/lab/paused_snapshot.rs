//! Snapshots of one instant with the clock stopped, for pictures and handouts.

use super::{
    ClockState, CompareWith, Comparison, LessonPrompt, Snapshot, Timeline,
    comparison::ComparisonRun,
    events::SnapshotCache,
    snapshot::{MAX_WRITE_OUTCOMES, write_outcomes},
};
use crate::{
    base::{KeyId, SimDuration},
    check::ConsistencyChecker,
    scenario::PresetChange,
};

/// Makes many snapshots of one line, more cheaply than [`paused_snapshot`].
#[derive(Debug, Default)]
pub struct SnapshotSeries(SnapshotCache);

impl SnapshotSeries {
    pub fn take(&mut self, timeline: &Timeline, focus: KeyId) -> Snapshot {
        self.0.forget_past();
        snapshot(timeline, focus, &mut self.0)
    }
}

/// The run with this change at the playhead of `line`; `None` if the change makes no valid preset.
pub fn paused_comparison(line: &Timeline, change: PresetChange, focus: KeyId) -> Option<Comparison> {
    let mut other =
        ComparisonRun::new(line, line.simulation().scenario(), CompareWith::Change(change)).ok()?;
    other.follow(line, usize::MAX);
    Some(other.snapshot(line, focus, ClockState::Stopped))
}

/// The instant at the playhead, with the clock stopped. `chart` is the width of the space-time diagram around it,
/// `said` the sentence that the preset's script says there.
pub fn paused_snapshot(
    timeline: &Timeline,
    focus: KeyId,
    chart: Option<SimDuration>,
    said: Option<LessonPrompt>,
) -> Snapshot {
    let mut cache = SnapshotCache::default();
    cache.diagrams.set_width(chart);
    let mut snapshot = snapshot(timeline, focus, &mut cache);
    snapshot.script.said = said;
    snapshot
}

fn snapshot(timeline: &Timeline, focus: KeyId, cache: &mut SnapshotCache) -> Snapshot {
    let history = (timeline.history(), timeline.generation());
    Snapshot {
        write_outcomes: write_outcomes(timeline, MAX_WRITE_OUTCOMES),
        verdicts: ConsistencyChecker::default().verdicts(history, timeline.ledger(), timeline.simulation()),
        ..Snapshot::of(timeline, focus, cache)
    }
}
