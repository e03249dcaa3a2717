//! Snapshots of one instant with the clock stopped, for pictures and handouts.

use laggard_run::{Timeline, script::LessonPrompt};
use laggard_sim::{KeyId, scenario::PresetChange};

use crate::{
    ClockState, CompareWith, Comparison, Snapshot, comparison::ComparisonRun,
    snapshot::cache::SnapshotCache,
};

/// Makes many snapshots of one line, more cheaply than [`paused_snapshot`].
#[derive(Debug, Default)]
pub struct SnapshotSeries(SnapshotCache);

impl SnapshotSeries {
    pub fn take(&mut self, timeline: &Timeline, focus: KeyId) -> Snapshot {
        self.0.forget_past();
        Snapshot::of(timeline, focus, &mut self.0)
    }
}

/// The run with this change at the playhead of `line`; `None` if the change makes no valid preset.
pub fn paused_comparison(
    main_run: &Timeline,
    change: PresetChange,
    focus: KeyId,
) -> Option<Comparison> {
    let mut other = ComparisonRun::new(
        main_run,
        main_run.simulation().scenario(),
        CompareWith::Change(change),
    )
    .ok()?;
    other.follow(main_run, usize::MAX);
    Some(other.snapshot(main_run, focus, ClockState::Stopped))
}

/// The instant at the playhead, with the clock stopped. `said` is the sentence that the preset's script says there.
pub fn paused_snapshot(timeline: &Timeline, focus: KeyId, said: Option<LessonPrompt>) -> Snapshot {
    let mut snapshot = SnapshotSeries::default().take(timeline, focus);
    snapshot.script.said = said;
    snapshot
}
