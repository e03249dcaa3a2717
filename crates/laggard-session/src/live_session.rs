//! The session holds a run and its script, and handles all requests. It has no clock, task or
//! thread. Its driver tells it how far time has advanced.
//!
//! ```text
//!   handle(request) ──► advance(until, steps) ──► snapshot()
//!         ▲                                            │
//!         └────────────────────────────────────────────┘
//! ```
//!
//! The network actor drives this loop by the wall clock, and the line mode calls
//! `run_to_completion`.
//!
//! The methods that perform a request return no result. They call `notify`, because an outcome
//! such as the end of a wait can come long after its request. Each notification has a higher number
//! than the one before. `handle` compares the numbers before and after a request, and returns a new
//! notification as the result.

mod clock;
mod completion;
mod diagnoses;
mod external_calls;
mod first_write;
mod halt;
mod lesson;
mod program;
#[cfg(not(target_family = "wasm"))]
mod reload;
#[cfg(not(target_family = "wasm"))]
mod reload_plan;
mod replay;
mod reported_read;
pub(crate) mod request;
mod restart;
mod risks;
mod snapshots;
mod stage;
mod state;
mod stops;
mod stored_run;
mod travel;
mod waiting;

#[cfg(test)]
mod tests;

use std::sync::Arc;

pub(crate) use clock::COUNTDOWN_STEP;
pub(crate) use external_calls::PendingCall;
pub use external_calls::{CallerKind, ExternalCall, PausedClockPolicy};
use laggard_explain::{EventLine, is_quiescent};
use laggard_run::{CommandSource, Timeline, script::StepResult};
use laggard_sim::{Seed, SimTime, action::Command, scenario::Scenario};
use laggard_view::{
    ClockState, CompareWith, ComparisonRun, Speed, end_of_recent_drops, events_since,
    sentences::StatusMessage,
};
pub use lesson::long_wait;
pub(crate) use state::ScriptProgress;
pub use state::{AutoPause, LiveSession, SessionOptions};

use crate::{live_session::request::SessionRequest, saved::check_texts};
use state::{OldRun, ScriptAdvance};

/// The result of a request: an optional message for the user, or the reason why the request failed.
pub type RequestResult = Result<Option<StatusMessage>, StatusMessage>;

impl LiveSession {
    /// Performs a request at the current instant. If the request needs virtual time to finish,
    /// [`Self::run_to_completion`] lets that time pass.
    ///
    /// # Errors
    ///
    /// Returns the message that says why the request was refused.
    pub fn handle(&mut self, request: SessionRequest) -> RequestResult {
        let last_notification = self.notification.number;
        // The result of the replay will replace the run, so a change must wait for it.
        if self.replay.is_some() && request.changes_the_run() {
            self.deferred_requests.push(request);
        } else {
            self.execute(request);
            self.finish_wait_if_over();
        }
        self.result_since(last_notification)
    }

    /// Performs at most `steps` of the steps that are due by `until`. Returns true if more are due
    /// and nothing has changed the clock.
    pub fn advance(&mut self, until: SimTime, steps: usize) -> bool {
        let are_more_due = self.run_due_steps(until, steps);
        self.finish_wait_if_over();
        are_more_due && !self.clock_changed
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

    /// Returns the run.
    pub fn timeline(&self) -> &Timeline {
        &self.timeline
    }

    /// Returns the events after `step` as sentences, newest first.
    pub fn events_after(&self, step: u64) -> Vec<EventLine> {
        events_since(&self.timeline, step)
    }

    /// Takes the result of the script step that finished last, if it has not been taken yet.
    pub fn take_step_result(&mut self) -> Option<StepResult> {
        self.step_result.take()
    }

    /// Tells the diagnoses which read and which failure of a stage the screen shows.
    fn update_diagnosis_inputs(&mut self) {
        self.diagnoses.reported_read = self.reported_read();
        self.diagnoses.stage_failure = self.stage_failure();
    }

    /// Works on the diagnoses for one slice.
    pub(crate) fn advance_diagnoses(&mut self) {
        if self.replay.is_none() {
            self.update_diagnosis_inputs();
            self.diagnoses.advance(&self.timeline, self.clock());
            self.advance_risk_search();
        }
    }

    /// Returns true if [`Self::advance_diagnoses`] has work left.
    pub(crate) fn is_diagnosing(&self) -> bool {
        !self.diagnoses.are_over() || self.is_searching_risks()
    }

    /// Completes the diagnosis that the user asked for.
    pub fn finish_diagnosis(&mut self) {
        self.update_diagnosis_inputs();
        loop {
            self.diagnoses.advance_subject(&self.timeline, self.clock());
            self.advance_risk_search();
            if self.diagnoses.is_answered() && !self.is_searching_risks() {
                break;
            }
        }
    }

    /// Returns true if nothing is awaited and no scheduled event of the main run can change what is
    /// shown, whether the clock runs or not.
    pub(crate) fn is_settled(&self) -> bool {
        // A program may print, send or fail at any tick.
        !self.runs_program()
            && self.replay.is_none()
            && !self.timeline.is_in_past()
            && self.run_until.is_none()
            && !self.timeline.simulation().has_lag_report_in_flight()
            && is_quiescent(&self.timeline)
            && !self.cache.rest.will_change(&self.timeline)
    }

    /// Returns the time of the next event that changes what is shown, or `None` if the clock is
    /// stopped or no such event is scheduled.
    pub(crate) fn next_visible_at(&self) -> Option<SimTime> {
        if !self.is_running() {
            return None;
        }
        let awaited = self
            .run_until
            .as_ref()
            .and_then(|run_until| run_until.target.deadline());
        let event = if self.is_settled() {
            end_of_recent_drops(&self.timeline)
        } else {
            self.timeline.next_at()
        };
        let other_run = self.comparison.as_ref().and_then(ComparisonRun::wakes_at);
        let candidates = [
            event,
            other_run,
            awaited,
            self.next_partition_timeout(),
            self.planned_stop(),
        ];
        candidates.into_iter().flatten().min()
    }

    /// Returns the next time at which replicas give up on those behind a partition. That is no event,
    /// but it changes what each side can do.
    fn next_partition_timeout(&self) -> Option<SimTime> {
        let simulation = self.timeline.simulation();
        let timeout = simulation.settings().leaderless()?.partition_timeout?;
        let times = simulation
            .partitions()
            .active()
            .iter()
            .map(|partition| partition.since + timeout);
        times
            .filter(|time| *time > simulation.position().time)
            .min()
    }

    /// Returns the time of the next event, visible or not, or `None` if the clock is stopped. This
    /// is much cheaper than [`Self::next_visible_at`].
    pub(crate) fn next_at(&self) -> Option<SimTime> {
        if self.is_running() {
            let candidates = [self.timeline.next_at(), self.planned_stop()];
            candidates.into_iter().flatten().min()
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

    /// Returns the notification as a result if it is newer than the one with this `number`.
    fn result_since(&self, number: u64) -> RequestResult {
        if self.notification.number == number {
            return Ok(None);
        }
        match self.notification.message.clone() {
            Some(refusal) if refusal.is_error() => Err(refusal),
            message => Ok(message),
        }
    }

    fn execute(&mut self, request: SessionRequest) {
        use SessionRequest as Request;
        if let Some(refusal) = self.refusal_at_halt(&request) {
            return self.notify(refusal);
        }
        // A command or a jump ends `Request::KeepProblem`, but a change of the clock does not.
        if request.changes_the_run() && !request.only_sets_the_clock() {
            self.diagnoses.kept_problem = None;
        }
        if request.moves_in_script() {
            self.leave_bad_runs();
        }
        match request {
            Request::Execute(commands, cause) => self.give_commands(commands, &cause),
            Request::Play => self.play(),
            Request::Pause => self.pause(),
            Request::Interrupt => self.stop(),
            Request::RestartCountdown => self.restart_countdown(),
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
            Request::RunThrough(awaited) => self.run_through(awaited),
            Request::RunTo(awaited) => self.run_to(awaited),
            Request::SeekAnomaly(position) => self.seek_anomaly(position),
            Request::SearchAnomaly(kind) => self.search_anomaly(kind),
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
            Request::KeepOtherRun => self.keep_other_run(),
            Request::Explain(about) => self.diagnoses.explain(about),
            Request::ExplainLatest(about) => self.diagnoses.explain_latest(about),
            Request::KeepProblem(problem) => self.diagnoses.kept_problem = Some(problem),
            Request::TryFixes => self.diagnoses.try_fixes(&self.timeline, self.clock()),
            Request::AskRisks(is_asked) => self.risks.is_asked = is_asked,
            Request::ShowBadRun(bad) => self.show_bad_run(&bad),
            #[cfg(not(target_family = "wasm"))]
            Request::Reload(scenario, seed) => self.reload(scenario, seed, OldRun::Forget),
            #[cfg(not(target_family = "wasm"))]
            Request::ReadAgain(scenario, seed) => self.reload(scenario, seed, OldRun::Keep),
            #[cfg(target_family = "wasm")]
            Request::Reload(..) | Request::ReadAgain(..) => {}
            Request::Load(scenario, seed) => self.load_and_play(scenario, seed, OldRun::Forget),
            Request::Open(scenario, seed) => self.load_and_play(scenario, seed, OldRun::Keep),
            Request::ChangeSettings(commands, source) => self.change_settings(commands, &source),
            Request::LeaveSettings { back_to } => self.leave_settings(back_to.as_ref()),
            Request::Restart(new_run) => self.restart(new_run),
        }
    }

    fn load_and_play(&mut self, scenario: Arc<Scenario>, seed: Seed, old_run: OldRun) {
        let options = SessionOptions {
            seed,
            auto_pause: self.stops.auto_pause,
            clock: ClockState::Running,
        };
        let warning = self.missing_program_message(&scenario);
        self.load(scenario, options, old_run);
        if let Some(message) = warning {
            self.notify(message);
        }
    }

    /// Returns false if the attempt at a goal allows no further command.
    fn has_action_left(&self) -> bool {
        let attempt = self.goal_attempt.as_ref();
        attempt.is_none_or(|attempt| attempt.allows_command(&self.timeline))
    }

    /// Applies `commands` as one action. A refusal becomes the notification.
    fn give_commands(&mut self, commands: Vec<Command>, cause: &CommandSource) {
        if !self.has_action_left() {
            return self.notify(StatusMessage::NoActionLeft);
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
    }

    /// Starts a comparison, or ends the current one if `with` is `None`.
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
}
