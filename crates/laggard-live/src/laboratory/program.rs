//! What differs while a user's program is the protocol. Its failure stops the clock, and nothing is
//! known about its future without calling it.

use laggard_run::{Player, Progress, check::Verdict};
use laggard_sim::{action::Condition, protocol::program::ProgramPolicy, scenario::Scenario};

use super::{request::LaboratoryRequest, state::Laboratory};
use crate::{sentences::StatusMessage, snapshot::ProgramResult};

/// A look ahead ends without a result after this many steps, because each may call the program.
const MAX_STEPS_AHEAD: usize = 4_000;
/// The same limit for the end of a run, after which its expectations are judged.
const MAX_ENDING_STEPS: u64 = 20_000;

impl Laboratory {
    pub(super) fn runs_program(&self) -> bool {
        self.scenario.settings.program().is_some()
    }

    /// Returns true if the program has failed at or before the playhead.
    pub(super) fn has_program_failed(&self) -> bool {
        self.timeline.simulation().program_failure().is_some()
    }

    /// Stops the clock, cancels any wait and returns true if the program has failed.
    pub(super) fn stop_at_failure(&mut self) -> bool {
        if !self.has_program_failed() {
            return false;
        }
        if self.is_running() || self.is_holding() || self.run_deadline().is_some() {
            self.run_until = None;
            self.stop();
        }
        true
    }

    /// Returns true if `request` would take the run beyond a failure of its program.
    pub(super) fn is_blocked_by_failure(&self, request: &LaboratoryRequest) -> bool {
        use LaboratoryRequest as Request;
        if !self.has_program_failed() {
            return false;
        }
        match request {
            Request::Execute(..)
            | Request::ChangeSettings(..)
            | Request::Play
            | Request::Step
            | Request::Wait(_)
            | Request::RunUntil(..)
            | Request::RunThrough(_)
            | Request::RunTo(_)
            | Request::SearchAnomaly(_)
            | Request::NextAnomaly
            | Request::SetBreakpoint(_) => true,
            Request::SeekTime(time) => *time > self.timeline.position().time,
            // A script that has not begun starts a run of its own.
            Request::NextStep
            | Request::NextSentence
            | Request::RunScriptTo(_)
            | Request::SkipScriptTo(_) => !self.is_before_script(),
            _ => false,
        }
    }

    /// Runs a copy ahead, and returns a message if it neither meets `condition` nor fails.
    pub(super) fn look_ahead_for(&self, condition: &Condition) -> Option<StatusMessage> {
        if self.timeline.is_in_past() {
            return None;
        }
        let span = ProgramPolicy::REST_LIMIT;
        let limit = self.timeline.position().time + span;
        let mut copy = self.timeline.copy(None);
        for _ in 0..MAX_STEPS_AHEAD {
            if copy.meets(condition) || copy.simulation().is_halted() {
                break;
            }
            if !copy.step_within(limit) {
                return Some(StatusMessage::NoAgreement(span));
            }
        }
        None
    }

    /// Judges the program at the last step of the script. Like a run without a screen, it judges
    /// the expectations after the last answers, for which it plays a copy to its end. Returns `None`
    /// if there is no program, or if the result is not known.
    pub(super) fn judge_program(&self) -> Option<ProgramResult> {
        if !self.runs_program() || self.performed_steps.len() + 1 < self.scenario.script.len() {
            return None;
        }
        let mut steps = self.performed_steps.iter();
        if let Some(problem) = steps.find_map(|step| step.problem.clone()) {
            return Some(ProgramResult::Failed(problem));
        }

        let mut copy = self.timeline.copy(None);
        let mut player = Player::ending();
        let mut budget = MAX_ENDING_STEPS;
        loop {
            let progress = player.advance(&mut copy, &mut budget);
            if let Some(failure) = copy.simulation().program_failure() {
                return Some(ProgramResult::Failed(failure.to_string()));
            }
            match progress {
                Progress::Ended => break,
                Progress::OutOfSteps => return None,
                _ => {}
            }
        }
        let mut expectations = self.scenario.expect.iter();
        let unmet = expectations.find_map(|expected| objection(&copy.judge(&expected.condition)));
        Some(unmet.map_or(ProgramResult::Passed, |why| {
            ProgramResult::Failed(format!("when the run continues to its end, {why}"))
        }))
    }

    /// Returns the message that says that `next`, such as a practice problem, lacks the program of
    /// this run.
    pub(super) fn loss_of_program(&self, next: &Scenario) -> Option<StatusMessage> {
        let name = self.scenario.settings.program()?.program.name();
        let is_lost = next.settings.program().is_none();
        is_lost.then(|| StatusMessage::WithoutProgram(name.to_owned()))
    }
}

/// Returns why a claim or an expectation does not hold, or `None` if it holds.
pub(super) fn objection(verdict: &Verdict) -> Option<String> {
    match verdict {
        Verdict::Holds => None,
        Verdict::Unknown(why) => Some(why.clone()),
        Verdict::Violated(evidence) => {
            let texts: Vec<&str> = evidence.iter().map(|piece| &*piece.text).collect();
            Some(texts.join("; "))
        }
    }
}
