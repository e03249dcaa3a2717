//! The laboratory holds a run and its script, and handles all requests. It has no clock, task or
//! thread. Its driver tells it how far time has advanced.
//!
//! ```text
//!   handle(request) ──► advance(until, steps) ──► snapshot()
//!         ▲                                            │
//!         └────────────────────────────────────────────┘
//! ```
//!
//! The network actor drives this loop by the wall clock, and the line mode calls
//! `run_to_completion`. The newest notification is the answer to a request, and may come some time
//! after it.

mod clock;
mod diagnoses;
mod external_calls;
mod invitation;
mod lesson;
mod program;
#[cfg(feature = "reload")]
mod reload;
#[cfg(feature = "reload")]
mod reload_plan;
mod replay;
mod reported_read;
pub(crate) mod request;
mod restart;
mod stage;
mod state;
mod travel;

#[cfg(test)]
mod tests;

use std::sync::Arc;

pub(crate) use clock::COUNTDOWN_STEP;
pub(crate) use external_calls::PendingCall;
pub use external_calls::{CallerKind, ExternalCall, PausedClockPolicy};
use laggard_run::{
    CommandSource, QuietTime, Timeline,
    script::{CHECK_INTERVAL, RunTarget, StepResult},
};
use laggard_sim::{CommandError, Seed, SimTime, action::Command, scenario::Scenario};
pub(crate) use state::ScriptProgress;
use state::{Breakpoint, OldRun, RunUntil, ScriptAdvance};
pub use state::{Laboratory, LaboratoryOptions, StaleReadAction};

use crate::{
    comparison::{CompareWith, ComparisonRun},
    laboratory::request::LaboratoryRequest,
    saved::check_texts,
    sentences::StatusMessage,
    snapshot::{ClockState, Snapshot, events::events_since},
    speed::Speed,
};
use laggard_explain::{EventLine, is_quiescent};

/// The number of new operations after which the consistency checker must run. A run keeps 1,000
/// operations and the checker examines 256 consecutive ones together, so at this limit the run
/// still has every operation that the checker needs.
const MAX_UNCHECKED_OPERATIONS: u64 = 512;

/// The result of a request: an optional message for the user, or the reason why the request failed.
pub type RequestResult = Result<Option<StatusMessage>, StatusMessage>;

impl Laboratory {
    /// Performs a request at the current instant. If the request needs virtual time to finish,
    /// [`Self::run_to_completion`] lets that time pass.
    ///
    /// # Errors
    ///
    /// Returns the message that says why the request was refused.
    pub fn handle(&mut self, request: LaboratoryRequest) -> RequestResult {
        let before = self.notification.number;
        if self.replay.is_some() && request.changes_the_run() {
            self.deferred_requests.push(request);
        } else {
            self.execute(request);
            self.finish_wait_if_over();
        }
        self.result_since(before)
    }

    /// Performs at most `steps` of the steps that are due by `until`. Returns true if more are due
    /// and nothing has changed the clock.
    pub fn advance(&mut self, until: SimTime, steps: usize) -> bool {
        let more = self.run_due_steps(self.limit_to_invitation(until), steps);
        self.check_invitation();
        self.finish_wait_if_over();
        more && !self.clock_changed
    }

    /// Runs as fast as possible until nothing is awaited, and calls `on_slice` after every `steps`
    /// steps.
    ///
    /// # Errors
    ///
    /// Gives up after `max_steps` steps, where a second without events counts as one step, when
    /// the awaited event can no longer happen, or when messages pile up without end.
    pub fn run_to_completion(
        &mut self,
        steps: usize,
        max_steps: usize,
        mut on_slice: impl FnMut(&Self),
    ) -> RequestResult {
        let before = self.notification.number;
        let mut left = max_steps as u64;
        while let Some(limit) = self.run_deadline() {
            let began = self.timeline.position();
            if left == 0 {
                self.give_up(StatusMessage::GivenUp {
                    at: began.time,
                    steps: max_steps,
                });
                break;
            }
            if self.timeline.simulation().is_flooded() {
                self.give_up(StatusMessage::Flooded(began.time));
                break;
            }
            if self.is_search_futile() {
                self.give_up(StatusMessage::Quiescent);
                continue;
            }

            let is_for_time = matches!(
                &self.run_until,
                Some(RunUntil {
                    target: RunTarget::Time(_),
                    ..
                }) | None
            );
            let until = if is_for_time {
                limit
            } else {
                limit.min(began.time + CHECK_INTERVAL)
            };
            if is_for_time && self.pass_quiet_time(until) {
                on_slice(self);
                continue;
            }
            self.run_due_steps(until, steps);
            left = left.saturating_sub((self.timeline.position().step - began.step).max(1));
            on_slice(self);
            self.finish_wait_if_over();
        }
        self.result_since(before)
    }

    /// Passes over quiet time before `until`, unless something else must follow each step.
    fn pass_quiet_time(&mut self, until: SimTime) -> bool {
        if self.replay.is_some() || self.comparison.is_some() || self.goal_attempt.is_some() {
            return false;
        }
        self.timeline.set_quiet_time(QuietTime::PassUnseen);
        self.timeline.pass_quiet_time(until)
    }

    /// Returns the latest time at which the awaited event can happen, or `None` if nothing is
    /// awaited.
    pub(crate) fn run_deadline(&self) -> Option<SimTime> {
        self.fast_forward_to.or_else(|| {
            self.run_until
                .as_ref()
                .map(|run_until| run_until.target.limit())
        })
    }

    /// Returns a snapshot of the current instant, with a copy of the run and the state of the
    /// script, the clock and the diagnoses.
    pub fn snapshot(&mut self) -> Snapshot {
        self.update_question();
        self.end_comparison_if_pruned();
        // Allow several slices, because a fast run performs that many steps between two snapshots.
        self.advance_comparison(self.steps_per_slice().saturating_mul(3));
        let other_run = self.comparison.as_mut().filter(|other| !other.lags);
        let comparison =
            other_run.map(|other| Arc::new(other.snapshot(&self.timeline, self.focus, self.clock)));
        if self.clock == ClockState::Stopped {
            self.timeline.share_state();
        }

        let instant = Snapshot::of(&self.timeline, self.focus, &mut self.cache);
        let timeline = &instant.run;
        self.update_checker(timeline);
        let explanation = self.diagnoses.explanation(&self.timeline, self.clock);
        let awaited = self.run_until.as_ref().map(|run_until| &run_until.target);
        Snapshot {
            forecast: self.forecaster.at(&self.timeline, awaited),
            focus_changes: self.focus_changes,
            explained: self.diagnoses.explained,
            explains_latest: self.diagnoses.explains_latest,
            explanation,
            reported_read: self.diagnoses.reported_read,
            convergence_plan: self.diagnoses.convergence_plan(),
            clock: self.clock,
            pause_kind: self.pause_kind(),
            is_idle: self.is_running() && self.next_visible_at().is_none(),
            speed: self.speed,
            script: self.script_view(),
            goal_attempt: self
                .goal_attempt
                .as_mut()
                .map(|attempt| attempt.at_playhead(&self.timeline)),
            script_target: self
                .awaited_by_script()
                .map(|until| Box::new(until.target.clone())),
            run_until: self
                .run_until
                .as_ref()
                .map(|run_until| run_until.description.clone()),
            replay_status: self.replay_status(),
            reload_report: self.reload_report.clone(),
            restarts: self.restarts_view(),
            breakpoint: self.stops.breakpoint.map(Breakpoint::target),
            verdicts: crate::snapshot::verdicts_on_demand(timeline, self.checker.clone()),
            notification: self.notification.clone(),
            comparison,
            ..instant
        }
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
    /// Checking costs more than the rest of a frame, so it is done rarely while the clock runs. The
    /// newest operations are checked only when somebody reads the verdicts.
    fn update_checker(&mut self, timeline: &Timeline) {
        let operations = &timeline.history().operations;
        let count = operations.forgotten() + operations.len() as u64;
        let can_wait =
            self.is_running() && count.abs_diff(self.checked_operations) < MAX_UNCHECKED_OPERATIONS;
        if timeline.is_in_past() || can_wait {
            return;
        }
        self.checker.follow(
            timeline.history(),
            timeline.generation(),
            timeline.simulation(),
        );
        self.checked_operations = count;
    }

    /// Returns the run.
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// Returns the events after `step` as sentences, newest first.
    pub fn events_after(&self, step: u64) -> Arc<[EventLine]> {
        events_since(&self.timeline, step)
    }

    /// Takes the result of the script step that finished last, if it has not been taken yet.
    pub fn take_step_result(&mut self) -> Option<StepResult> {
        self.step_result.take()
    }

    /// Tells the diagnoses what the screen shows.
    fn update_question(&mut self) {
        self.diagnoses.reported_read = self.reported_read();
        self.diagnoses.stage_failure = self.stage_failure();
    }

    /// Works on the diagnoses for one slice.
    pub(crate) fn advance_diagnoses(&mut self) {
        if self.replay.is_none() {
            self.update_question();
            self.diagnoses.advance(&self.timeline, self.clock);
        }
    }

    /// Returns true if [`Self::advance_diagnoses`] has work left.
    pub(crate) fn is_diagnosing(&self) -> bool {
        !self.diagnoses.are_over()
    }

    /// Completes the diagnosis that the user asked for.
    pub fn finish_diagnosis(&mut self) {
        self.update_question();
        loop {
            self.diagnoses.advance_subject(&self.timeline, self.clock);
            if self.diagnoses.is_answered() {
                break;
            }
        }
    }

    /// Returns true if no scheduled event can change what is shown, so the driver may sleep until
    /// the next request.
    pub(crate) fn is_idle(&self) -> bool {
        // A program may print, send or fail at any tick.
        !self.runs_program()
            && self.replay.is_none()
            && !self.timeline.is_in_past()
            && self.run_until.is_none()
            && !self.timeline.simulation().has_lag_report_in_flight()
            && is_quiescent(&self.timeline)
    }

    /// Returns the time of the next event that changes what is shown, or `None` if the clock is
    /// stopped or the run is idle.
    pub(crate) fn next_visible_at(&self) -> Option<SimTime> {
        if !self.is_running() {
            return None;
        }
        let awaited = self
            .run_until
            .as_ref()
            .and_then(|run_until| run_until.target.deadline());
        let event = if self.is_idle() {
            None
        } else {
            self.timeline.next_at()
        };
        let other_run = self.comparison.as_ref().and_then(ComparisonRun::wakes_at);
        let candidates = [event, other_run, awaited, self.stops.invitation_at];
        candidates.into_iter().flatten().min()
    }

    /// Returns the time of the next event, visible or not, or `None` if the clock is stopped. This
    /// is much cheaper than [`Self::next_visible_at`].
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        if self.is_running() {
            self.timeline.next_at()
        } else {
            None
        }
    }

    /// Returns a time that the driver should advance to as fast as possible, even if the clock is
    /// stopped.
    pub(crate) fn fast_forward_to(&self) -> Option<SimTime> {
        let is_replaying = self.replay.is_some() || self.comparison_lags();
        if is_replaying {
            Some(SimTime::MAX)
        } else {
            self.fast_forward_to
        }
    }

    /// Returns the virtual time and the speed if the clock has changed since the last call, so that
    /// the driver can map wall time to virtual time again.
    pub(crate) fn take_clock_change(&mut self) -> Option<(SimTime, Speed)> {
        if !self.clock_changed {
            return None;
        }
        self.clock_changed = false;
        Some((self.timeline.position().time, self.speed))
    }

    fn result_since(&self, number: u64) -> RequestResult {
        if self.notification.number == number {
            return Ok(None);
        }
        match self.notification.message.clone() {
            Some(refusal) if refusal.is_error() => Err(refusal),
            message => Ok(message),
        }
    }

    fn execute(&mut self, request: LaboratoryRequest) {
        use LaboratoryRequest as Request;
        if self.is_blocked_by_failure(&request) {
            return self.notify(StatusMessage::ProgramFailed);
        }
        if request.changes_the_run() && !request.only_sets_the_clock() {
            self.diagnoses.kept_problem = None;
        }
        match request {
            Request::Execute(commands, cause) => self.give_commands(commands, &cause),
            Request::Play => self.play(),
            Request::Pause => self.pause(),
            Request::Interrupt => self.stop(),
            Request::SetSpeed(speed) => {
                self.speed = speed;
                self.clock_changed = true;
            }
            Request::Step => self.step_forward(),
            Request::StepBack => self.step_back(),
            Request::Seek(position) => self.seek(position),
            Request::SeekTime(time) => self.seek_time(time),
            Request::ToEnd => self.seek_end(),
            Request::Undo => self.undo(),
            Request::Redo => self.redo(),
            Request::CancelReplay => self.cancel_replay(),
            Request::Wait(span) => {
                self.stop();
                self.fast_forward_to = Some(self.timeline.position().time + span);
            }
            Request::RunUntil(awaited, key) => self.run_until(awaited, key, ClockState::Stopped),
            Request::RunThrough(awaited) => self.run_until(awaited, self.focus, self.chosen_clock),
            Request::RunTo(awaited) => self.run_to(awaited),
            Request::SeekAnomaly(position) => self.seek_anomaly(position),
            Request::SearchAnomaly(kind) => self.search_anomaly(kind),
            Request::NextAnomaly => self.next_anomaly(),
            Request::PreviousAnomaly => self.previous_anomaly(),
            Request::SetBreakpoint(kind) => self.set_breakpoint(kind),
            Request::ClearBreakpoint => self.clear_breakpoint(),
            Request::NextStep => self.advance_script(ScriptAdvance::Step),
            Request::NextSentence => self.next_sentence(),
            Request::Try => self.try_goal(),
            Request::PreviousSentence => self.previous_sentence(),
            Request::RunScriptTo(step) => self.run_script_to(step),
            Request::SkipScriptTo(step) => self.skip_script_to(step),
            Request::Switch(index) => self.start_rewrite(self.timeline.prepare_switch(index)),
            Request::Frame => {}
            Request::Comparison(with) => {
                self.compare_with(with);
                self.play_comparison();
            }
            Request::Explain(about) => self.diagnoses.explain(about),
            Request::ExplainLatest(about) => self.diagnoses.explain_latest(about),
            Request::KeepProblem(problem) => self.diagnoses.kept_problem = Some(problem),
            Request::TryFixes => self.diagnoses.try_fixes(&self.timeline, self.clock),
            #[cfg(feature = "reload")]
            Request::Reload(scenario, seed) => self.reload(scenario, seed),
            #[cfg(not(feature = "reload"))]
            Request::Reload(..) => {}
            Request::Load(scenario, seed) => self.load_and_play(scenario, seed, OldRun::Forget),
            Request::Open(scenario, seed) => self.load_and_play(scenario, seed, OldRun::Keep),
            Request::ChangeSettings(commands, source) => self.change_settings(commands, &source),
            Request::LeaveSettings { back_to } => self.leave_settings(back_to.as_ref()),
            Request::Restart(new_run) => self.restart(new_run),
        }
    }

    fn load_and_play(&mut self, scenario: Arc<Scenario>, seed: Seed, old_run: OldRun) {
        let options = LaboratoryOptions {
            seed,
            first_stale_read: self.stops.first_stale_read,
            clock: ClockState::Running,
        };
        let loss = self.missing_program_message(&scenario);
        self.load(scenario, options, old_run);
        if let Some(message) = loss {
            self.notify(message);
        }
    }

    /// Returns false, and says so, if the attempt at a goal allows no further command.
    fn has_action_left(&mut self) -> bool {
        let attempt = self.goal_attempt.as_ref();
        let is_allowed = attempt.is_none_or(|attempt| attempt.allows_command(&self.timeline));
        if !is_allowed {
            self.notify(StatusMessage::NoActionLeft);
        }
        is_allowed
    }

    fn give_commands(&mut self, commands: Vec<Command>, cause: &CommandSource) {
        if !self.has_action_left() {
            return;
        }
        if commands.iter().try_for_each(check_texts).is_err() {
            return self.notify(StatusMessage::InvalidText);
        }
        let result = match cause {
            CommandSource::Key(_) => self.apply_typed_commands(&commands, cause),
            CommandSource::Script(_) | CommandSource::Program => self.apply_action(commands, cause),
        };
        if let Err(refused) = result {
            self.notify(refused);
        }
        self.plan_invitation();
    }

    /// Applies commands from the keyboard. Unlike those of a program or a phone, they can move the
    /// clock.
    fn apply_typed_commands(
        &mut self,
        commands: &[Command],
        cause: &CommandSource,
    ) -> Result<(), CommandError> {
        self.separate_writes(commands);
        self.apply_action(commands.to_vec(), cause)?;
        self.resume_after(commands);
        Ok(())
    }

    fn compare_with(&mut self, with: Option<CompareWith>) {
        let Some(with) = with else {
            self.comparison = None;
            return;
        };
        match ComparisonRun::new(&self.timeline, &self.scenario, with) {
            Ok(comparison) => self.comparison = Some(comparison),
            Err(error) => self.notify(StatusMessage::NoComparison(error.to_string())),
        }
    }

    /// Replaces this laboratory with `fresh`, and keeps the deferred requests. Returns the old one.
    fn replace_with(&mut self, fresh: Self) -> Self {
        let mut old = std::mem::replace(self, fresh);
        self.notification.number += std::mem::take(&mut old.notification).number;
        self.last_run_number = old.last_run_number + 1;
        self.run_number = self.last_run_number;
        old.visit = None;
        self.focus_changes += std::mem::take(&mut old.focus_changes) + 1;
        self.slice = old.slice;
        self.deferred_requests = std::mem::take(&mut old.deferred_requests);
        old
    }
}
