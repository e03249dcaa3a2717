//! Moves the playhead to a position, a time, the next visible event or an anomaly.

use std::sync::Arc;

use laggard_explain::is_quiescent;
use laggard_run::{
    CannotTravel, Timeline,
    check::{Anomaly, AnomalyKind},
    script::RunTarget,
};
use laggard_sim::{RunPosition, SimTime};
use laggard_view::{
    ClockState,
    sentences::{ANOMALY_SEARCH_LIMIT, StatusMessage},
};

use super::state::{LiveSession, RunUntil};

/// The search for the next visible event gives up after this many simulation steps.
const MAX_STEPS_TO_VISIBLE: u64 = 20_000;
/// A program may act at any tick, so a copy of a quiescent run looks this many steps ahead.
const PROGRAM_LOOK_AHEAD: u64 = 500;

impl LiveSession {
    pub(super) fn travel(&mut self, go: impl FnOnce(&mut Timeline) -> Result<(), CannotTravel>) {
        if let Err(why) = go(&mut self.timeline) {
            self.notify(why);
        }
        self.finish_travel();
    }

    /// Stops the clock, cancels any wait and updates the script's position, after the playhead has
    /// moved.
    pub(super) fn finish_travel(&mut self) {
        self.run_until = None;
        // An answer that the playhead has jumped to must not stop the clock later.
        self.stops.first_write = None;
        self.take_new_read();
        self.cache.forget_past();
        self.stop();
        self.sync_script_position();
    }

    /// Pauses, and goes back to the previous visible event.
    pub(super) fn step_back(&mut self) {
        self.pause();
        self.travel(Timeline::step_back);
    }

    /// Pauses, and goes to the next visible event.
    pub(super) fn step_forward(&mut self) {
        self.pause();
        let program_will_act = || {
            self.runs_program()
                && self
                    .timeline
                    .copy(None)
                    .step_visibly(PROGRAM_LOOK_AHEAD)
                    .is_ok()
        };
        let is_over = is_quiescent(&self.timeline) && !program_will_act();
        self.travel(|timeline| {
            if is_over {
                Err(CannotTravel::Quiescent)
            } else {
                timeline.step_visibly(MAX_STEPS_TO_VISIBLE)
            }
        });
    }

    /// Turns what follows the playhead into a branch, if anything does.
    pub(super) fn branch_at_playhead(&mut self) {
        if self.timeline.is_in_past() {
            self.skip_passed_steps();
            self.timeline.branch_off(self.timeline.position());
            self.forget_future();
            self.notify(StatusMessage::NewBranch);
        }
    }

    /// Goes to a position, but not beyond the end of the run.
    pub(super) fn seek(&mut self, to: RunPosition) {
        self.travel(|timeline| {
            timeline.seek(to.min(timeline.end()));
            timeline.check_reachable(to)
        });
    }

    pub(super) fn seek_end(&mut self) {
        // Withdraw the message that says that the saved session will play.
        if self.notification.message == Some(StatusMessage::SavedSession) {
            self.withdraw_notification();
        }
        self.seek(self.timeline.end());
    }

    /// Goes to a time. Beyond the end of the run, it fast-forwards in slices.
    pub(super) fn seek_time(&mut self, time: SimTime) {
        let end = self.timeline.end().time;
        self.travel(|timeline| {
            timeline.seek_time(time.min(end));
            timeline.check_reachable(RunPosition::end_of_instant(time))
        });
        self.fast_forward_to = (time > end).then_some(time);
    }

    /// Runs as fast as possible until the next anomaly of this kind, or of any.
    pub(super) fn search_anomaly(&mut self, kind: Option<AnomalyKind>) {
        self.stop();
        let deadline = self.timeline.position().time + ANOMALY_SEARCH_LIMIT;
        let count = self.timeline.ledger().anomalies().count();
        let target = RunTarget::Anomaly {
            kind,
            count,
            deadline,
        };
        self.run_until = Some(RunUntil {
            target,
            description: "the next anomaly".into(),
            by_script: false,
            clock_after: ClockState::Stopped,
        });
        self.fast_forward_to = Some(deadline);
    }

    pub(super) fn seek_anomaly(&mut self, position: RunPosition) {
        self.seek(position);
        if self.timeline.check_reachable(position).is_ok() {
            self.report_anomalies_at(position);
        }
    }

    /// Describes the anomalies of the step that ended at this position.
    pub(super) fn report_anomalies_at(&mut self, position: RunPosition) {
        match anomalies_text(&self.timeline, position.step) {
            Some(text) => self.notify(StatusMessage::Anomaly(text)),
            None => self.withdraw_notification(),
        }
    }
}

/// Describes the anomalies of a step, as `2/5 stale read at 3.2s: …` followed by the names of the
/// others.
fn anomalies_text(timeline: &Timeline, step: u64) -> Option<String> {
    let known = timeline.known_anomalies();
    let here: Vec<&Arc<Anomaly>> = known.in_step(step).collect();
    let (first, others) = here.split_first()?;
    let number = first.number?;
    let total = known.count();
    let text = first.told();
    if others.is_empty() {
        return Some(format!("{number}/{total} {text}"));
    }
    let kinds: Vec<&str> = others.iter().map(|anomaly| anomaly.kind.name()).collect();
    Some(format!(
        "{number}-{}/{total} {text}; and {}",
        number + others.len() as u64,
        kinds.join(", ")
    ))
}
