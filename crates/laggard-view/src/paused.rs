//! Snapshots of a timeline without a session, for exported images and handouts.

use laggard_run::{Timeline, script::LessonPrompt};
use laggard_sim::{KeyId, scenario::PresetChange};

use crate::{
    comparison::{CompareWith, ComparisonRun},
    snapshot::{ClockState, Comparison, Snapshot, cache::SnapshotCache, step_focus::StepFocus},
};

/// Takes many snapshots of one timeline, more cheaply than [`paused_snapshot`] does.
#[derive(Debug, Default)]
pub struct SnapshotSeries(SnapshotCache);

impl SnapshotSeries {
    /// Returns a snapshot at the playhead of `timeline`, with the clock stopped.
    pub fn take(&mut self, timeline: &Timeline, focus: KeyId) -> Snapshot {
        self.0.forget_past();
        self.take_later(timeline, focus)
    }

    /// Works like [`Self::take`], but more cheaply, if `timeline` has only moved forward since the
    /// last snapshot.
    pub fn take_later(&mut self, timeline: &Timeline, focus: KeyId) -> Snapshot {
        Snapshot::of(timeline, focus, &mut self.0)
    }
}

/// Returns the run with `change` at the playhead of `main_run`, or `None` if it cannot be built.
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

/// Returns a snapshot at the playhead, with the clock stopped. `said` is the script's prompt there.
pub fn paused_snapshot(timeline: &Timeline, focus: KeyId, said: Option<LessonPrompt>) -> Snapshot {
    let mut snapshot = SnapshotSeries::default().take(timeline, focus);
    if let Some(said) = &said {
        let mut steps = snapshot.scenario.script.iter();
        let step = steps.position(|step| step.prompt() == Some(said.text()));
        snapshot.script.focus = step.map(|step| StepFocus::of(&snapshot.scenario, step));
    }
    snapshot.script.said = said;
    snapshot
}
