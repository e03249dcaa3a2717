//! Runs until an awaited event, condition or time, and reports how the wait has ended.

use laggard_explain::{is_quiescent, sentences::condition_text, why_never};
use laggard_run::{
    check::AnomalyKind,
    script::{AwaitedEvent, DEFAULT_LIMIT, RunTarget, TargetState},
};
use laggard_sim::{Halt, KeyId, SimTime, action::Condition};
use laggard_view::{ClockState, ComparisonRun, sentences::StatusMessage};

use super::state::{LiveSession, RunUntil, ScriptAdvance};

impl LiveSession {
    /// Starts the clock and waits for `condition`, unless it holds already or never can. `key` is
    /// the key on the screen, which the description omits.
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
            self.play();
        }
    }

    /// Works like [`Self::run_until`], but the clock then runs on. A wait for convergence skips
    /// the countdown to anti-entropy, even if another fault remains, and most of any other long wait.
    pub(super) fn run_through(&mut self, condition: Condition) {
        let may_skip =
            matches!(condition, Condition::Converged { .. }) && !self.timeline.is_in_past();
        self.run_until(condition, self.focus, ClockState::Running);
        if !may_skip {
            return;
        }
        let end = self
            .run_until
            .as_ref()
            .and_then(|awaited| awaited.target.reached_at(&self.timeline));
        let lead_in = end.and_then(|end| self.lead_in_before(end));
        let catch_up = self.timeline.simulation().next_catch_up();
        // A hint may arrive before anti-entropy begins.
        let catch_up = catch_up.filter(|start| end.is_none_or(|end| *start <= end));
        self.fast_forward_to = catch_up.or(lead_in).or(self.fast_forward_to);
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

    /// Starts the clock and waits for an event, unless it has happened already or never can.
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
            self.play();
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

    /// Applies the automatic stops of the clock, and then ends the wait if its event has happened
    /// or can no longer happen. Does nothing during a replay.
    pub(super) fn finish_wait_if_over(&mut self) {
        if self.replay.is_some() {
            return;
        }
        if self.is_halted() {
            return self.stop_at_halt();
        }
        if self.awaits_other_run() {
            self.advance_comparison(self.steps_per_slice());
        }
        let stopped = self.apply_automatic_stops();
        self.give_up_if_unreachable();
        let state = self.awaited_state();
        if state.is_decided()
            && let Some(wait) = self.run_until.take()
        {
            match wait.target {
                RunTarget::Anomaly { kind, count, .. } => self.finish_anomaly_search(kind, count),
                _ => self.finish_wait(wait, state, stopped),
            }
        }
    }

    /// Stops the clock, and reports the anomaly of `kind` that follows the first `known` anomalies.
    fn finish_anomaly_search(&mut self, kind: Option<AnomalyKind>, known: u64) {
        self.stop();
        let found = self.timeline.ledger().anomalies().since(known, kind);
        match found.map(|anomaly| anomaly.position) {
            Some(position) => self.report_anomalies_at(position),
            None => self.notify(StatusMessage::NoAnomalyInTime),
        }
    }

    /// Sets the clock after `wait`, and continues the script or reports the result. `stopped` is
    /// true if an automatic stop came at the same moment.
    fn finish_wait(&mut self, wait: RunUntil, state: TargetState, stopped: bool) {
        let RunUntil {
            description,
            by_script,
            clock_after,
            ..
        } = wait;
        self.end_wait(clock_after);
        if by_script {
            if stopped {
                // The script finishes its present step, and goes no further.
                self.script_advance = ScriptAdvance::Step;
            }
            let is_paused_by_user = self.is_paused_by_user();
            self.perform_script_step();
            // A command has ended the wait during that pause, and the next step must not end it.
            if is_paused_by_user {
                self.pause();
            }
            return;
        }

        self.notify(if state == TargetState::Reached {
            StatusMessage::Reached(description)
        } else {
            StatusMessage::NotReached(description)
        });
    }

    /// Ends any fast-forward, and stops the clock if `clock_after` says so. The end of a wait never
    /// ends a pause.
    pub(super) fn end_wait(&mut self, clock_after: ClockState) {
        match clock_after {
            ClockState::Running => self.set_pause(self.pause),
            ClockState::Stopped => self.stop(),
        }
    }

    /// Gives up waiting for an event that can never happen. The script has its own limits, so its
    /// waits are exempt.
    fn give_up_if_unreachable(&mut self) {
        let Some(RunUntil {
            target,
            by_script: false,
            clock_after,
            ..
        }) = &self.run_until
        else {
            return;
        };
        if !self.is_running() || self.awaited_state().is_decided() {
            return;
        }
        // A look ahead at every frame would cost too many calls of the user's program.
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
            self.end_wait(*clock_after);
            self.run_until = None;
            self.notify(why);
        }
    }

    /// True if the session searches for an anomaly although nothing more will happen.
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

    /// Performs at most `steps` of the steps that are due by `until`. A replay or a lagging
    /// comparison gets these steps instead, because the main run waits for it. Returns true if it
    /// stopped because of the limit `steps`.
    pub(super) fn run_due_steps(&mut self, until: SimTime, steps: usize) -> bool {
        if self.replay.is_some() {
            return self.advance_replay(steps);
        }
        if self.comparison_lags() {
            return self.advance_comparison(steps);
        }
        for _ in 0..steps {
            if self.interrupt_if_needed() {
                self.end_fast_forward();
                return false;
            }
            let Ok(has_stepped) = self.step(until) else {
                self.stop_at_halt();
                return false;
            };
            if !has_stepped {
                let now = self.timeline.position().time;
                if self.fast_forward_to.is_some_and(|end| now >= end) {
                    self.end_fast_forward();
                }
                return false;
            }
        }
        true
    }

    /// Stops the clock at an automatic stop. Returns true if no further step may follow, for that
    /// reason or because the wait is over.
    fn interrupt_if_needed(&mut self) -> bool {
        self.awaited_state().is_decided() || self.apply_automatic_stops()
    }

    /// Ends any fast-forward, so that a running clock goes on from the playhead.
    fn end_fast_forward(&mut self) {
        if self.fast_forward_to.is_some() {
            self.fast_forward_to = None;
            self.clock_changed = true;
        }
    }

    /// Performs the next step if it is due. Otherwise lets time pass until `due`, but not beyond
    /// the awaited moment. The network actor may wake late, and that must not lengthen a script's
    /// durations or move a pause.
    fn step(&mut self, due: SimTime) -> Result<bool, Halt> {
        if let Some(stop) = self.planned_stop().filter(|stop| *stop < due) {
            self.advance_until(stop)?;
            // The caller looks for a reason to stop before it asks for the rest.
            return Ok(true);
        }
        self.advance_until(due)
    }

    fn advance_until(&mut self, due: SimTime) -> Result<bool, Halt> {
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
