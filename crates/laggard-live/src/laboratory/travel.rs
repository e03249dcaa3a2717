//! Moves the playhead, jumps between anomalies, and runs until an awaited event happens.

use std::{mem, sync::Arc};

use laggard_run::{
    CannotTravel, Timeline,
    check::{Anomaly, AnomalyKind},
    script::{AwaitedEvent, DEFAULT_LIMIT, RunTarget, TargetState},
};
use laggard_sim::{
    KeyId, RunPosition, SimTime,
    action::{Condition, SessionGuarantee},
};

use super::state::{Breakpoint, Laboratory, RunUntil, ScriptAdvance, StaleReadAction};
use crate::{
    comparison::ComparisonRun,
    sentences::{ANOMALY_SEARCH_LIMIT, StatusMessage},
    snapshot::{
        ClockState,
        incident::{Incident, IncidentKind, new_typed_incident},
    },
};
use laggard_explain::{is_quiescent, sentences::condition_text, why_never};

/// The search for the next visible event gives up after this many simulation steps.
const MAX_STEPS_TO_VISIBLE: u64 = 20_000;

impl Laboratory {
    pub(super) fn travel(&mut self, go: impl FnOnce(&mut Timeline) -> Result<(), CannotTravel>) {
        if let Err(why) = go(&mut self.timeline) {
            self.notify(why);
        }
        self.finish_travel();
    }

    /// Stops the clock and cancels any wait, after the playhead has moved.
    pub(super) fn finish_travel(&mut self) {
        self.run_until = None;
        // A loss that the playhead has jumped to must not stop the clock later.
        self.take_new_loss();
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
        let is_over = is_quiescent(&self.timeline);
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

    pub(super) fn next_anomaly(&mut self) {
        let here = self.timeline.position().step;
        if let Some(next) = self.timeline.known_anomalies().after(here) {
            let position = next.position;
            return self.seek_anomaly(position);
        }
        self.seek(self.timeline.end());
        if is_quiescent(&self.timeline) {
            let any = self.timeline.ledger().anomalies().count() > 0;
            self.notify(if any {
                StatusMessage::NoLaterAnomaly
            } else {
                StatusMessage::NoAnomaly
            });
        } else {
            self.search_anomaly(None);
        }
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

    pub(super) fn previous_anomaly(&mut self) {
        let here = self.timeline.position().step;
        match self
            .timeline
            .ledger()
            .anomalies()
            .before(here)
            .map(|anomaly| anomaly.position)
        {
            Some(position) => self.seek_anomaly(position),
            None => self.notify(StatusMessage::NoEarlierAnomaly),
        }
    }

    pub(super) fn seek_anomaly(&mut self, position: RunPosition) {
        self.seek(position);
        if self.timeline.check_reachable(position).is_ok() {
            self.report_anomalies_at(position);
        }
    }

    /// Describes the anomalies of the step that ended at this position.
    fn report_anomalies_at(&mut self, position: RunPosition) {
        // The user has now seen a stale read, so the clock need not stop for the first one.
        if self.timeline.ledger().commanded_stale_reads > 0 {
            self.stops.pending_stale_read_action = StaleReadAction::Ignore;
        }
        match anomalies_text(&self.timeline, position.step) {
            Some(text) => self.notify(StatusMessage::Anomaly(text)),
            None => self.withdraw_notification(),
        }
    }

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
    fn check_breakpoint(&mut self) -> bool {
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

    pub(super) fn run_until(&mut self, condition: Condition, key: KeyId, clock_after: ClockState) {
        let description = match condition {
            Condition::Converged { within: None } => "all replicas agree".to_owned(),
            _ => condition_text(&condition, key, &self.timeline.simulation().names()),
        };
        if self.timeline.meets(&condition) && self.unconverged_other_run(&condition).is_none() {
            self.notify(StatusMessage::Already(description));
        } else if let Some(why) = self.why_never(&condition) {
            self.notify(why);
        } else {
            let deadline = self.timeline.position().time + DEFAULT_LIMIT;
            let target = RunTarget::Condition {
                condition,
                deadline,
            };
            self.run_until = Some(RunUntil {
                target,
                description,
                by_script: false,
                clock_after,
            });
            self.set_clock(ClockState::Running);
        }
    }

    /// Returns the other run of a comparison, if `condition` asks for convergence and only the
    /// main run has reached it. The user sees both runs, so both must converge.
    fn unconverged_other_run(&self, condition: &Condition) -> Option<&ComparisonRun> {
        let other = self.comparison.as_ref()?;
        let is_awaited = matches!(condition, Condition::Converged { .. })
            && self.timeline.meets(condition)
            && !other.meets(condition);
        is_awaited.then_some(other)
    }

    /// Returns true if the user waits for convergence, and only the other run of a comparison has
    /// yet to reach it.
    fn awaits_other_run(&self) -> bool {
        match &self.run_until {
            Some(RunUntil {
                target: RunTarget::Condition { condition, .. },
                by_script: false,
                ..
            }) => self.unconverged_other_run(condition).is_some(),
            _ => false,
        }
    }

    /// Explains why the shown runs cannot meet `condition` without a command.
    fn why_never(&self, condition: &Condition) -> Option<StatusMessage> {
        match self.unconverged_other_run(condition) {
            Some(other) => other.why_never(condition),
            None if self.runs_program()
                && *condition == (Condition::Converged { within: None }) =>
            {
                self.look_ahead_for(condition)
            }
            None => why_never(condition, &self.timeline).map(StatusMessage::from),
        }
    }

    pub(super) fn run_to(&mut self, goal: AwaitedEvent) {
        let count = goal.count(&self.timeline);
        if goal.is_impossible(&self.timeline) {
            self.notify(StatusMessage::NoCopy);
        } else if goal.is_reached(count, &self.timeline) {
            self.notify(StatusMessage::AlreadyHappened(goal));
        } else if is_quiescent(&self.timeline) {
            self.notify(StatusMessage::Quiescent);
        } else {
            let deadline = self.timeline.position().time + DEFAULT_LIMIT;
            let target = RunTarget::Event {
                goal,
                count,
                deadline,
            };
            self.run_until = Some(RunUntil {
                target,
                description: goal.to_string(),
                by_script: false,
                clock_after: ClockState::Stopped,
            });
            self.set_clock(ClockState::Running);
        }
    }

    /// Returns the state of the awaited target. It is pending if nothing is awaited.
    fn awaited_state(&self) -> TargetState {
        let Some(RunUntil { target, .. }) = &self.run_until else {
            return TargetState::Pending;
        };
        if !self.awaits_other_run() {
            target.state(&self.timeline)
        } else if self.timeline.position().time >= target.limit() {
            TargetState::Missed
        } else {
            TargetState::Pending
        }
    }

    /// Stops the clock and returns true at a reached goal, a breakpoint, a lost write or the first stale
    /// read. A fast-forward ignores all but the goal.
    fn check_stops(&mut self) -> bool {
        let is_new_loss = self.take_new_loss();
        if self
            .goal_attempt
            .as_mut()
            .is_some_and(|attempt| attempt.check(&self.timeline))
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
        if self.check_breakpoint() {
            return true;
        }
        if is_new_loss && self.stops_at_loss() {
            self.give_up(StatusMessage::LostWrite);
            return true;
        }
        let is_new_incident = self.check_incident();
        self.check_stale_read() || is_new_incident
    }

    /// Stops the clock and returns true the first time that the user causes each kind of [`Incident`].
    fn check_incident(&mut self) -> bool {
        if self.stops.first_stale_read == StaleReadAction::Ignore
            || self.awaited_by_script().is_some()
        {
            return false;
        }
        let Some(Incident { kind, .. }) = new_typed_incident(&self.timeline) else {
            return false;
        };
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
        if !self.is_running() && !self.is_holding() {
            return false;
        }
        self.stop();
        self.notify(StatusMessage::Incident);
        true
    }

    /// Returns true if the write of a command was lost in the present step, and only once for that
    /// step.
    fn take_new_loss(&mut self) -> bool {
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
    fn stops_at_loss(&self) -> bool {
        self.stops.first_stale_read != StaleReadAction::Ignore
            && self.awaited_by_script().is_none()
            && !self.timeline.simulation().workload_running()
    }

    /// Stops the clock and returns true at the first stale read, unless the script is about to stop
    /// it.
    pub(super) fn check_stale_read(&mut self) -> bool {
        let stops = self.take_first_stale_read() && !self.is_prompt_imminent();
        if stops {
            self.stop();
            self.notify(StatusMessage::StaleRead);
        }
        stops
    }

    /// Returns true exactly once, after the first stale read.
    fn take_first_stale_read(&mut self) -> bool {
        self.timeline.ledger().commanded_stale_reads > 0
            && mem::replace(
                &mut self.stops.pending_stale_read_action,
                StaleReadAction::Ignore,
            ) != StaleReadAction::Ignore
    }

    /// If the awaited event has happened or can no longer happen, reports that or continues the
    /// script.
    pub(super) fn finish_wait_if_over(&mut self) {
        if self.replay.is_some() || self.stop_at_failure() {
            return;
        }
        if self.awaits_other_run() {
            self.advance_comparison(self.steps_per_slice());
        }
        let stopped = self.check_stops();
        self.give_up_if_unreachable();
        let state = self.awaited_state();
        if !state.is_decided() {
            return;
        }

        let Some(RunUntil {
            target,
            description,
            by_script,
            clock_after,
        }) = self.run_until.take()
        else {
            return;
        };

        if let RunTarget::Anomaly { kind, count, .. } = target {
            self.stop();
            match self
                .timeline
                .ledger()
                .anomalies()
                .since(count, kind)
                .map(|anomaly| anomaly.position)
            {
                Some(position) => self.report_anomalies_at(position),
                None => self.notify(StatusMessage::NoAnomalyInTime),
            }
            return;
        }

        self.set_clock(if stopped {
            ClockState::Stopped
        } else {
            clock_after
        });
        if by_script {
            if stopped {
                // The script finishes its present step, and goes no further.
                self.script_advance = ScriptAdvance::Step;
            }
            self.perform_script_step();
            return;
        }

        self.notify(if stopped {
            StatusMessage::StaleReadReached(description)
        } else if state == TargetState::Reached {
            StatusMessage::Reached(description)
        } else {
            StatusMessage::NotReached(description)
        });
    }

    /// Gives up waiting for an event that can never happen. The script has its own limits, so its
    /// waits are exempt.
    fn give_up_if_unreachable(&mut self) {
        let Some(RunUntil {
            target,
            by_script: false,
            ..
        }) = &self.run_until
        else {
            return;
        };
        if self.clock == ClockState::Stopped || self.awaited_state().is_decided() {
            return;
        }
        // A look ahead at every frame would cost too many calls.
        if self.runs_program() {
            return;
        }
        let why = match target {
            RunTarget::Condition { condition, .. } => self.why_never(condition),
            RunTarget::Event { .. } => {
                is_quiescent(&self.timeline).then_some(StatusMessage::Quiescent)
            }
            _ => None,
        };
        if let Some(why) = why {
            // The fault that has made the event impossible needs time to show its effect.
            self.set_clock(self.chosen_clock);
            self.run_until = None;
            self.notify(why);
        }
    }

    /// True if the laboratory searches for an anomaly although nothing more will happen.
    pub(super) fn is_search_futile(&self) -> bool {
        self.run_until
            .as_ref()
            .is_some_and(|awaited| matches!(awaited.target, RunTarget::Anomaly { .. }))
            && is_quiescent(&self.timeline)
    }

    pub(super) fn give_up(&mut self, why: StatusMessage) {
        self.run_until = None;
        self.stop();
        self.notify(why);
    }

    /// Performs at most `steps` of the steps that are due by `until`. Returns true if it stopped
    /// because of the limit `steps`.
    pub(super) fn run_due_steps(&mut self, until: SimTime, steps: usize) -> bool {
        if self.replay.is_some() {
            return self.advance_replay(steps);
        }
        if self.comparison_lags() {
            return self.advance_comparison(steps);
        }
        for _ in 0..steps {
            let ends =
                self.stop_at_failure() || self.awaited_state().is_decided() || self.check_stops();
            if ends || !self.step(until) {
                let now = self.timeline.position().time;
                // After a fast-forward, a running clock goes on from here.
                if self.fast_forward_to.is_some_and(|time| ends || now >= time) {
                    self.fast_forward_to = None;
                    self.clock_changed = true;
                }
                return false;
            }
        }
        true
    }

    /// Performs the next step if it is due. Otherwise lets time pass until `due`, but not beyond
    /// the awaited moment. The network actor may wake late, and that must not lengthen a script's
    /// durations.
    fn step(&mut self, due: SimTime) -> bool {
        match &self.run_until {
            Some(RunUntil {
                target, by_script, ..
            }) if *by_script || matches!(target, RunTarget::Moment(_)) => {
                target.advance(&mut self.timeline, due)
            }
            _ => RunTarget::Time(due).advance(&mut self.timeline, due),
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
