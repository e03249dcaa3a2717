//! Actions that control the clock and the script, and that go to branches.

use laggard_explain::stage::is_stage;
use laggard_session::SessionRequest;
use laggard_sim::action::Condition;
use laggard_view::{Snapshot, Speed, sentences::Refusal};

use crate::tui::{
    frame::coach,
    keys::Action,
    state::{ActionResult, Effect, ListKind, Overlay, Ui, branch_entries, with_heading},
    views::branch_candidates,
};

impl Ui {
    pub(super) fn control_time(&mut self, action: Action, snapshot: &Snapshot) -> ActionResult {
        let restarts = &snapshot.session.restarts;
        // A bad run has the preset and the clients of the user's own, so the class and its votes stay.
        let changes_run = match action {
            Action::Undo => restarts.is_next_to_undo && !restarts.is_bad_run,
            Action::Redo => restarts.is_next_to_redo && !restarts.has_undone_bad_run,
            _ => false,
        };
        if changes_run {
            self.remember_run(snapshot);
            self.forget_old_run();
        }
        let request = match action {
            Action::PauseOrRun if snapshot.clock.is_running() => SessionRequest::Pause,
            Action::PauseOrRun => SessionRequest::Play,
            Action::StepForward => SessionRequest::Step,
            Action::StepBack => SessionRequest::StepBack,
            Action::Slower => self.set_speed(snapshot.clock.speed.slower()),
            Action::Faster => self.set_speed(snapshot.clock.speed.faster()),
            Action::ToLatest => SessionRequest::ToEnd,
            Action::Undo => SessionRequest::Undo,
            Action::Redo => SessionRequest::Redo,
            Action::NextSentence if snapshot.stage_hint().is_some() => {
                self.program.shows_hint = !self.program.shows_hint;
                return Ok(Vec::new());
            }
            Action::NextSentence if let Some(next) = snapshot.next_stage() => {
                return Ok(vec![Effect::OpenPreset(next.to_owned())]);
            }
            Action::NextSentence | Action::PreviousSentence
                if snapshot.script.steps == 0 && !is_stage(&snapshot.scenario) =>
            {
                return Err(Refusal::NoScript);
            }
            Action::NextSentence if self.question.is_open() => {
                return self.on_question_action(Action::Reveal, snapshot);
            }
            Action::NextSentence => SessionRequest::NextSentence,
            Action::PreviousSentence => SessionRequest::PreviousSentence,
            // The only remaining action of the clock is `RunUntilConverged`.
            _ => SessionRequest::RunThrough(Condition::Converged { within: None }),
        };
        Ok(vec![Effect::Request(request)])
    }

    fn set_speed(&mut self, speed: Speed) -> SessionRequest {
        self.status.show(format!("speed {speed}"));
        SessionRequest::SetSpeed(speed)
    }

    /// Handles the forward key of a presenter's remote by doing what a teacher would do next. It
    /// reveals an answer, continues the script, or follows the advice if the advice is a single
    /// key. Otherwise it steps to the next event.
    pub(super) fn forward(&mut self, snapshot: &Snapshot) -> ActionResult {
        if matches!(self.overlay, Overlay::Question) {
            return self.on_question_action(Action::Reveal, snapshot);
        }
        if snapshot.script.waits_for.is_some() || snapshot.next_stage().is_some() {
            return self.control_time(Action::NextSentence, snapshot);
        }
        if let Some(goal) = &snapshot.clock.run_until {
            return Err(Refusal::Running(goal.clone()));
        }
        let script = &snapshot.script;
        // Once the script has begun, the back key moves one sentence at a time, so the forward key
        // must do the same.
        if script.next < script.steps && (script.performed > 0 || !snapshot.playhead.is_in_past()) {
            return self.control_time(Action::NextSentence, snapshot);
        }
        if !snapshot.playhead.is_in_past() {
            let advised = coach::advised_action(self, snapshot);

            if let Some(action) = advised.filter(|action| suits_remote(*action)) {
                return Ok(vec![Effect::Action(action)]);
            }
        }
        Ok(vec![Effect::Request(SessionRequest::Step)])
    }

    /// Lists the branches.
    pub(super) fn open_branches(&mut self, snapshot: &Snapshot) -> ActionResult {
        if snapshot.run().branches().is_empty() {
            return Err(Refusal::NoBranches);
        }
        let entries = [
            with_heading("Branches", branch_entries(snapshot)),
            with_heading(
                "Side by side with this branch",
                branch_candidates(snapshot).collect(),
            ),
        ];
        Ok(self.open_list(ListKind::Branch, entries.concat()))
    }
}

/// Returns true if a presenter's remote follows this advice. It skips advice that goes back in
/// time, opens a list or a panel, or crashes a replica.
fn suits_remote(action: Action) -> bool {
    !matches!(
        action,
        Action::StepBack | Action::Branches | Action::Inspect | Action::Crash
    )
}
