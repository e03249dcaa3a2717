//! Stops the clock when something happens that the user should see, such as a stale read.

use std::mem;

use laggard_run::{CommandSource, check::AnomalyKind, script::is_prompt};
use laggard_sim::OperationId;
use laggard_view::{incident_of_read, sentences::StatusMessage};

use super::state::{AutoPause, Breakpoint, LiveSession, ScriptAdvance};

impl LiveSession {
    pub(super) fn set_breakpoint(&mut self, kind: Option<AnomalyKind>) {
        self.stops.breakpoint = Some(Breakpoint {
            kind,
            count: self.timeline.ledger().anomalies().count(),
        });
        self.play();
        self.notify(StatusMessage::BreakpointSet(kind));
    }

    pub(super) fn clear_breakpoint(&mut self) {
        match self.stops.breakpoint.take() {
            Some(_) => self.notify(StatusMessage::BreakpointCleared),
            None => self.notify(StatusMessage::NoBreakpoint),
        }
    }

    /// Stops the clock and returns true if the anomaly of the breakpoint has come.
    fn stop_at_breakpoint(&mut self) -> bool {
        let anomalies = self.timeline.ledger().anomalies();
        let Some(Breakpoint { kind, count }) = &mut self.stops.breakpoint else {
            return false;
        };
        // After a step back, later anomalies are new again.
        *count = anomalies.count().min(*count);
        let Some(position) = anomalies
            .since(*count, *kind)
            .map(|anomaly| anomaly.position)
        else {
            return false;
        };
        self.stops.breakpoint = None;
        self.stop();
        self.report_anomalies_at(position);
        true
    }

    /// Stops the clock and returns true at a reached goal, a breakpoint, the first landing, or a
    /// read that shows an anomaly. A fast-forward ignores all but the goal.
    pub(super) fn apply_automatic_stops(&mut self) -> bool {
        if self
            .goal_attempt
            .as_mut()
            .is_some_and(|attempt| attempt.record_if_reached(&self.timeline))
        {
            self.take_new_read();
            self.stop();
            return true;
        }
        let has_paused = self.pause_before_first_landing();
        if self.fast_forward_to.is_some() {
            self.take_new_read();
            return false;
        }
        let has_stopped = self.stop_at_wrong_read();
        self.stop_at_breakpoint() || has_stopped || has_paused
    }

    /// Stops the clock and returns true if a read has just shown an anomaly. The replica would soon
    /// catch up, and the picture would no longer show the reason.
    pub(super) fn stop_at_wrong_read(&mut self) -> bool {
        let stops = self
            .take_new_read()
            .is_some_and(|read| self.pauses_for(read));
        if stops {
            // The user has had what the pause before the first landing is for.
            self.stops.first_write = None;
            self.stop();
        }
        stops
    }

    /// Returns the read that has ended since the last call.
    pub(super) fn take_new_read(&mut self) -> Option<OperationId> {
        let last = self
            .timeline
            .ledger()
            .last_read
            .as_ref()
            .map(|read| read.op);
        let seen = mem::replace(&mut self.stops.seen_read, last);
        if last == seen { None } else { last }
    }

    fn pauses_for(&self, read: OperationId) -> bool {
        if self.stops.auto_pause == AutoPause::Never {
            return false;
        }
        let Some(logged) = self.timeline.logged_op(read) else {
            return false;
        };
        // A script with sentences pauses at these, and a jump to a step pauses at its end.
        let has_own_pauses = match self.script_advance {
            ScriptAdvance::Step => false,
            ScriptAdvance::Sentence => self.scenario.script.iter().any(is_prompt),
            ScriptAdvance::To(_) => true,
        };
        if has_own_pauses && matches!(logged.cause, CommandSource::Script(_)) {
            return false;
        }
        let operation = self.timeline.history().operation(read);
        operation.is_some_and(|read| incident_of_read(&self.timeline, read).is_some())
    }
}
