//! Plays a finished run again from its beginning, without knowledge of its future. (After a step back, a timeline still
//! shows the commands and anomalies that follow.) Also makes the snapshot of one instant for a picture.

use super::{
    ClockState, CompareWith, Comparison, LessonPrompt, LoggedCommand, Snapshot, Timeline,
    comparison::ComparisonRun,
    events::SnapshotCache,
    snapshot::{MAX_WRITE_OUTCOMES, write_outcomes},
};
use crate::{
    base::{KeyId, RunPosition, SimDuration, SimTime},
    check::ConsistencyChecker,
    scenario::PresetChange,
};

#[derive(Debug)]
pub struct RunPlayback {
    timeline: Timeline,
    /// The commands that are still to come, the next one last.
    rest: Vec<LoggedCommand>,
    cache: SnapshotCache,
}

impl RunPlayback {
    /// At the beginning of the line on which the playhead of `run` stands.
    pub fn of(run: &Timeline) -> Self {
        let rest = run.log().iter().rev().cloned().collect();
        Self { timeline: run.restarted(), rest, cache: SnapshotCache::default() }
    }

    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// Cheaper than [`paused_snapshot`] if many snapshots are needed.
    pub fn snapshot_at_playhead(&mut self, focus: KeyId) -> Snapshot {
        self.cache.forget_past();
        snapshot(&self.timeline, focus, &mut self.cache)
    }

    /// The run at the playhead beside one with this change; `None` if the change makes no valid preset.
    pub fn compare(&self, change: PresetChange, focus: KeyId) -> Option<Comparison> {
        let scenario = self.timeline.simulation().scenario();
        let mut other = ComparisonRun::new(&self.timeline, scenario, CompareWith::Change(change)).ok()?;
        other.follow(&self.timeline, usize::MAX);
        Some(other.snapshot(&self.timeline, focus, ClockState::Stopped))
    }

    /// Goes to the moment after the step that led there, before anything else of that instant.
    pub fn advance_to(&mut self, to: RunPosition) {
        self.apply_commands(|logged| logged.at.step < to.step);
        self.timeline.seek(to);
    }

    /// Goes to a time, after everything that happened by then.
    pub fn advance_to_time(&mut self, time: SimTime) {
        self.apply_commands(|logged| logged.at.at <= time);
        self.timeline.advance_to(time);
    }

    fn apply_commands(&mut self, due: impl Fn(&LoggedCommand) -> bool) {
        while let Some(logged) = self.rest.pop_if(|logged| due(logged)) {
            self.timeline.seek(logged.at);
            let again = self.timeline.apply(logged.command, logged.cause);
            debug_assert!(again.is_ok(), "a logged command is accepted again");
        }
    }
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
