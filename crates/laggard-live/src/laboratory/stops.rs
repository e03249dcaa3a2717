//! Stops the clock when something happens that the user should see, such as the first stale read.

use std::mem;

use laggard_run::check::AnomalyKind;
use laggard_sim::action::SessionGuarantee;

use super::state::{Breakpoint, Laboratory, StaleReadAction};
use crate::{
    sentences::StatusMessage,
    snapshot::incident::{Incident, IncidentKind, new_typed_incident},
};

impl Laboratory {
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

    /// Stops the clock and returns true at a reached goal, a breakpoint, a lost write, a new kind
    /// of incident or the first stale read. A fast-forward ignores all but the goal.
    pub(super) fn apply_automatic_stops(&mut self) -> bool {
        let is_new_loss = self.take_new_loss();
        if self
            .goal_attempt
            .as_mut()
            .is_some_and(|attempt| attempt.record_if_reached(&self.timeline))
        {
            self.stop();
            return true;
        }
        if self.fast_forward_to.is_some() {
            // The script must not stop later for a stale read that it has fast-forwarded past.
            if self.awaited_by_script().is_some() {
                self.take_first_stale_read();
            }
            return false;
        }
        if self.stop_at_breakpoint() {
            return true;
        }
        if is_new_loss && self.should_stop_at_loss() {
            self.give_up(StatusMessage::LostWrite);
            return true;
        }
        let is_new_incident = self.stop_at_new_incident();
        let is_first_stale_read = self.stop_at_first_stale_read();
        is_new_incident || is_first_stale_read
    }

    /// Stops the clock and returns true the first time that the user causes each kind of [`Incident`].
    fn stop_at_new_incident(&mut self) -> bool {
        if self.stops.first_stale_read == StaleReadAction::Ignore
            || self.awaited_by_script().is_some()
        {
            return false;
        }
        let Some(Incident { kind, .. }) = new_typed_incident(&self.timeline) else {
            return false;
        };
        // Stale reads and lost writes stop the clock by their own rules in `apply_automatic_stops`.
        let has_other_rule = matches!(
            kind,
            IncidentKind::StaleRead
                | IncidentKind::Broken(SessionGuarantee::ReadYourWrites)
                | IncidentKind::LostWrite
                | IncidentKind::Counted(_)
        );
        if has_other_rule || self.stops.seen_incidents.contains(&kind) {
            return false;
        }
        self.stops.seen_incidents.push(kind);
        // A stopped clock needs no stop, but a held one would run again after its countdown.
        if !self.is_running() && !self.is_holding() {
            return false;
        }
        self.stop();
        self.notify(StatusMessage::Incident);
        true
    }

    /// Returns true if the write of a command was lost in the present step, and only once for that
    /// step.
    pub(super) fn take_new_loss(&mut self) -> bool {
        let anomalies = self.timeline.ledger().anomalies();
        let losses = anomalies
            .of(AnomalyKind::LostWrite)
            .map_or(0, |losses| losses.count);
        let seen = mem::replace(&mut self.stops.seen_losses, losses);
        losses > seen
            && anomalies
                .in_step(self.timeline.position().step)
                .any(|anomaly| {
                    anomaly.kind == AnomalyKind::LostWrite && !self.timeline.is_by_workload(anomaly)
                })
    }

    /// Returns true if a lost write should stop the clock. A script narrates its own losses, and a
    /// workload may lose a write every second.
    fn should_stop_at_loss(&self) -> bool {
        self.stops.first_stale_read != StaleReadAction::Ignore
            && self.awaited_by_script().is_none()
            && !self.timeline.simulation().workload_running()
    }

    /// Stops the clock and returns true at the first stale read, unless the script is about to stop
    /// it.
    pub(super) fn stop_at_first_stale_read(&mut self) -> bool {
        let stops = self.take_first_stale_read() && !self.is_prompt_imminent();
        if stops {
            self.stop();
            self.notify(StatusMessage::StaleRead);
        }
        stops
    }

    /// Returns true exactly once, after the first stale read.
    fn take_first_stale_read(&mut self) -> bool {
        if self.timeline.ledger().commanded_stale_reads == 0 {
            return false;
        }
        let pending = &mut self.stops.pending_stale_read_action;
        mem::replace(pending, StaleReadAction::Ignore) != StaleReadAction::Ignore
    }
}
