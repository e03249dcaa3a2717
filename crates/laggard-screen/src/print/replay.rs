//! Plays a finished run again, and takes snapshots that show what the screen shows while its script
//! plays: the same key, the same drawing and the same sentence.

use std::sync::Arc;

use laggard_run::{RunReport, Timeline, script::LessonPrompt};
use laggard_sim::{KeyId, RunPosition, scenario::Drawing};
use laggard_view::{Snapshot, SnapshotSeries, StepFocus, paused_comparison};

/// A point of a run, with the sentence or question that the script says there.
#[derive(Debug, Clone, Copy)]
pub struct Moment {
    pub position: RunPosition,
    /// The index of the step that speaks.
    pub step: Option<usize>,
}

impl Moment {
    /// Returns the moment at `position`. Of several prompts there, it has the question, or else the
    /// last.
    pub(crate) fn at(position: RunPosition, report: &RunReport) -> Self {
        let first = report.step_positions.partition_point(|at| *at < position);
        let here = report.step_positions[first..].iter();
        let steps = first..first + here.take_while(|at| **at == position).count();
        let script = &report.timeline.simulation().scenario().script;
        let prompts = steps.filter_map(|step| Some((step, LessonPrompt::of(&script[step])?)));
        let last = prompts.max_by_key(|(_, it)| matches!(it, LessonPrompt::Question { .. }));
        Self {
            position,
            step: last.map(|(step, _)| step),
        }
    }

    /// Returns the moment of each sentence and question, in order.
    pub fn of_sentences(report: &RunReport) -> impl Iterator<Item = Self> {
        let script = &report.timeline.simulation().scenario().script;
        let steps = report.step_positions.iter().enumerate();
        let spoken = steps.filter(|(step, _)| script[*step].prompt().is_some());
        spoken.map(|(step, position)| Self {
            position: *position,
            step: Some(step),
        })
    }
}

/// A replay, which moves only forward.
#[derive(Debug)]
pub struct Replay<'a> {
    report: &'a RunReport,
    timeline: Timeline,
    snapshots: SnapshotSeries,
    /// The key to show in place of the one that the script is about.
    chosen_key: Option<KeyId>,
}

impl<'a> Replay<'a> {
    pub fn new(report: &'a RunReport, chosen_key: Option<KeyId>) -> Self {
        Self {
            report,
            timeline: report.timeline.restarted(),
            snapshots: SnapshotSeries::default(),
            chosen_key,
        }
    }

    /// Goes to `position`, and returns the moment there.
    pub fn go_to(&mut self, position: RunPosition) -> Moment {
        self.timeline.replay_to(&self.report.timeline, position);
        Moment::at(self.timeline.position(), self.report)
    }

    /// Returns the snapshot of `moment`. That of a question gives no answer away.
    pub(crate) fn snapshot(&mut self, moment: Moment) -> Snapshot {
        self.timeline
            .replay_to(&self.report.timeline, moment.position);
        let scenario = self.report.timeline.simulation().scenario();
        let position = self.timeline.position();
        let positions = &self.report.step_positions;
        let running = positions.partition_point(|done| *done < position);
        let step = moment
            .step
            .unwrap_or(running.min(positions.len().saturating_sub(1)));
        // A step that names no key keeps that of the step before.
        let scripted = || {
            (0..=step)
                .rev()
                .find_map(|it| StepFocus::of(scenario, it).key)
        };
        let key = self.chosen_key.or_else(scripted).unwrap_or(scenario.focus);

        let mut snapshot = self.snapshots.take_later(&self.timeline, key);
        snapshot.script.focus = Some(StepFocus::of(scenario, step));
        if let Some(step) = moment.step {
            snapshot.script.said = LessonPrompt::of(&scenario.script[step]);
            snapshot.script.next = step + 1;
        }
        if snapshot.script.has_question() && snapshot.drawing() != Drawing::Operations {
            snapshot.operations = Arc::default();
        }
        snapshot
    }

    /// Returns the snapshot at the playhead, with the other run if the sentence compares two.
    pub fn snapshot_with_comparison(&mut self, moment: Moment) -> Snapshot {
        let mut snapshot = self.snapshot(moment);
        let focus = moment.step.and(snapshot.script.focus.as_ref());
        if let Some(change) = focus.and_then(|focus| focus.comparison.clone()) {
            let other = paused_comparison(&self.timeline, change, snapshot.focus.key);
            snapshot.comparison = other.map(Arc::new);
        }
        snapshot
    }
}
