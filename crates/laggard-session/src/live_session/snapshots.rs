//! Takes a snapshot of a session, and does the work that is put off until one is needed.

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_view::{
    ClockState, ClockView, Comparison, DiagnosisView, PauseKind, SessionParts, SessionView,
    Snapshot, sentences::StatusMessage,
};

use super::state::{Breakpoint, LiveSession};

/// The number of new operations after which the consistency checker must run. A run keeps 1,000
/// operations and the checker examines 256 consecutive ones together, so at this limit the run
/// still has every operation that the checker needs.
const MAX_UNCHECKED_OPERATIONS: u64 = 512;

/// The number of slices by which the other run of a comparison may advance for one snapshot. One
/// is too few, because a fast main run performs several slices between two snapshots.
const COMPARISON_SLICES: usize = 3;

impl LiveSession {
    /// Returns a snapshot of the current instant, with a copy of the run and the state of the
    /// script, the clock and the diagnoses.
    ///
    /// It takes `&mut self` because it first brings the comparison, the consistency checker and the
    /// caches up to date. The main run does not advance, but the comparison may end or stop the clock.
    pub fn snapshot(&mut self) -> Snapshot {
        self.make_snapshot(false)
    }

    /// Like [`Self::snapshot`]. If `expects_calls`, the run is not idle, which saves finding out.
    pub(crate) fn make_snapshot(&mut self, expects_calls: bool) -> Snapshot {
        self.update_diagnosis_inputs();
        let comparison = self.update_comparison();
        // A paused run keeps its state, so the snapshot can share that state instead of cloning it.
        if self.clock() == ClockState::Stopped {
            self.timeline.share_state();
        }

        let base = Snapshot::of(&self.timeline, self.focus, &mut self.cache);
        self.update_checker(base.run());
        self.add_session_state(base, comparison, expects_calls)
    }

    /// Completes `base`, which describes only the run. The explanation, the forecast and the
    /// progress towards the goal are recomputed if they are outdated.
    fn add_session_state(
        &mut self,
        base: Snapshot,
        comparison: Option<Arc<Comparison>>,
        expects_calls: bool,
    ) -> Snapshot {
        let explanation = self.diagnoses.explanation(&self.timeline, self.clock());
        let risks = self.risk_report();
        let awaited = self.run_until.as_ref().map(|run_until| &run_until.target);
        // A prompt, and the totals of a burst of operations, disappear when the clock moves on.
        let will_lapse = self.shows_prompt() || base.has_recent_burst();
        // A comparison counts the messages of its runs, and heartbeats are among them.
        let counts_heartbeats = comparison.as_ref().is_some_and(|comparison| {
            let runs = [base.run(), comparison.other.run()];
            runs.iter().any(|run| run.simulation().next_at().is_some())
        });
        // The last test may run a copy of the whole simulation ahead, so the others come first.
        let is_idle = self.is_running()
            && !expects_calls
            && !will_lapse
            && !counts_heartbeats
            && !self.is_searching_risks()
            && self.next_visible_at().is_none();
        let forecast = self.forecaster.at(&self.timeline, awaited);
        let diagnosis = DiagnosisView {
            explained: self.diagnoses.explained,
            explains_latest: self.diagnoses.explains_latest,
            explanation,
            reported_read: self.diagnoses.reported_read,
            convergence_plan: self.diagnoses.convergence_plan(),
            asks_risks: self.risks.is_asked,
            risks,
        };
        base.with_session(SessionParts {
            focus_changes: self.focus_changes,
            checker: Arc::clone(&self.checker),
            clock: self.clock_view(is_idle),
            script: self.script_view(),
            diagnosis,
            session: self.session_view(),
            comparison,
            forecast,
        })
    }

    /// Leaves out the actual speed, which only the driver can measure.
    fn clock_view(&mut self, is_idle: bool) -> ClockView {
        ClockView {
            state: self.clock(),
            pause_kind: self.pause.unwrap_or(PauseKind::Automatic),
            is_ready: self.is_ready(),
            is_idle,
            shown_time: self.cache.rest.shown_time(&self.timeline, is_idle),
            speed: self.speed,
            actual_speed: None,
            run_until: self
                .run_until
                .as_ref()
                .map(|run_until| run_until.description.clone()),
            script_target: self
                .awaited_by_script()
                .map(|until| Box::new(until.target.clone())),
            breakpoint: self.stops.breakpoint.map(Breakpoint::target),
        }
    }

    /// Leaves out the chosen drawing and the journal's failure, which the screen and the driver
    /// add.
    fn session_view(&mut self) -> SessionView {
        SessionView {
            goal_attempt: self
                .goal_attempt
                .as_mut()
                .map(|attempt| attempt.update_to_playhead(&self.timeline)),
            chosen_drawing: None,
            restarts: self.restarts_view(),
            replay_status: self.replay_status(),
            reload_report: self.reload_report.clone(),
            replay_warnings: self.replay_warnings(),
            journal_failure: None,
            notification: self.notification.clone(),
        }
    }

    /// Moves the other run of a comparison towards the playhead, and returns its snapshot if it has
    /// arrived there.
    fn update_comparison(&mut self) -> Option<Arc<Comparison>> {
        self.end_comparison_if_pruned();
        self.advance_comparison(self.steps_per_slice().saturating_mul(COMPARISON_SLICES));
        let clock = self.clock();
        let other_run = self.comparison.as_mut().filter(|other| !other.lags)?;
        let comparison = other_run.snapshot(&self.timeline, self.focus, clock);
        Some(Arc::new(comparison))
    }

    /// Ends the comparison if the run has forgotten the past that it shared with the other run.
    fn end_comparison_if_pruned(&mut self) {
        if let Some(pruned) = self.timeline.pruned()
            && let Some(comparison) = &self.comparison
            && comparison.is_over(&self.timeline)
        {
            self.comparison = None;
            self.notify(StatusMessage::NoComparison(format!(
                "the comparison is over: {pruned}"
            )));
        }
    }

    /// Passes new operations to the consistency checker before the run forgets them. Operations in
    /// the past have been checked already.
    ///
    /// Checking costs more than the rest of a frame, so it is done rarely. The newest operations are
    /// checked only when somebody reads the verdicts.
    fn update_checker(&mut self, timeline: &Timeline) {
        let operations = &timeline.history().operations;
        let count = operations.forgotten() + operations.len() as u64;
        let can_wait = count.abs_diff(self.checked_operations) < MAX_UNCHECKED_OPERATIONS;
        if timeline.is_in_past() || can_wait {
            return;
        }
        Arc::make_mut(&mut self.checker).follow(
            timeline.history(),
            timeline.generation(),
            timeline.simulation(),
        );
        self.checked_operations = count;
    }
}
