//! Actions that control the clock and the script, and that go to branches and marks.

use laggard_explain::stage::is_stage;
use laggard_live::{LaboratoryRequest, Snapshot, Speed, sentences::Refusal};
use laggard_sim::{SharedSort, action::Condition};

use crate::tui::{
    frame::coach,
    keys::Action,
    state::{
        ActionResult, Effect, ListChoice, ListEntry, ListKind, Overlay, TimelineMark, Ui,
        branch_entries, stop_entries, with_heading,
    },
    views::branch_candidates,
};

/// The time axis shows each mark as one digit.
const MAX_MARKS: u8 = 9;

impl Ui {
    pub(super) fn control_time(&mut self, action: Action, snapshot: &Snapshot) -> ActionResult {
        let restarts = &snapshot.restarts;
        let changes_run = match action {
            Action::Undo => restarts.is_next_to_undo,
            Action::Redo => restarts.is_next_to_redo,
            _ => false,
        };
        if changes_run {
            self.remember_run(snapshot);
            self.forget_old_run();
        }
        let request = match action {
            Action::PauseOrRun if snapshot.is_running() => LaboratoryRequest::Pause,
            Action::PauseOrRun => LaboratoryRequest::Play,
            Action::StepForward => LaboratoryRequest::Step,
            Action::StepBack => LaboratoryRequest::StepBack,
            Action::Slower => self.set_speed(snapshot.speed.slower()),
            Action::Faster => self.set_speed(snapshot.speed.faster()),
            Action::ToLatest => LaboratoryRequest::ToEnd,
            Action::Undo => LaboratoryRequest::Undo,
            Action::Redo => LaboratoryRequest::Redo,
            Action::NextSentence if snapshot.stage_hint().is_some() => {
                self.program.shows_hint = !self.program.shows_hint;
                return Ok(Vec::new());
            }
            Action::NextStep | Action::NextSentence | Action::PreviousSentence
                if snapshot.script.steps == 0 && !is_stage(&snapshot.scenario) =>
            {
                return Err(Refusal::NoScript);
            }
            Action::NextStep | Action::NextSentence if self.question.is_open() => {
                return self.on_question_action(Action::Reveal, snapshot);
            }
            Action::NextStep => LaboratoryRequest::NextStep,
            Action::NextSentence => LaboratoryRequest::NextSentence,
            Action::PreviousSentence => LaboratoryRequest::PreviousSentence,
            Action::NextAnomaly => LaboratoryRequest::NextAnomaly,
            Action::PreviousAnomaly => LaboratoryRequest::PreviousAnomaly,
            Action::RunUntilConverged if snapshot.run_until.is_some() => {
                let entries = stop_entries(&self.selection, snapshot);
                return Ok(self.open_list(ListKind::RunUntil, entries));
            }
            // The only remaining action of the clock is `RunUntilConverged`.
            _ => LaboratoryRequest::RunThrough(Condition::Converged { within: None }),
        };
        Ok(vec![Effect::Request(request)])
    }

    fn set_speed(&mut self, speed: Speed) -> LaboratoryRequest {
        self.status.show(format!("speed {speed}"));
        LaboratoryRequest::SetSpeed(speed)
    }

    /// Handles the forward key of a presenter's remote by doing what a teacher would do next. It
    /// reveals an answer, continues the script, or follows the advice if the advice is a single
    /// key. Otherwise it steps to the next event.
    pub(super) fn forward(&mut self, snapshot: &Snapshot) -> ActionResult {
        if matches!(self.overlay, Overlay::Question) {
            return self.on_question_action(Action::Reveal, snapshot);
        }
        if snapshot.script.waits_for.is_some() {
            return self.control_time(Action::NextSentence, snapshot);
        }
        if let Some(goal) = &snapshot.run_until {
            return Err(Refusal::Running(goal.clone()));
        }
        let script = &snapshot.script;
        // Once the script has begun, the back key moves one sentence at a time, so the forward key
        // must do the same.
        if script.next < script.steps && (script.performed > 0 || !snapshot.is_in_past()) {
            return self.control_time(Action::NextSentence, snapshot);
        }
        if !snapshot.is_in_past() {
            let advised = coach::advised_action(self, snapshot);

            if let Some(action) = advised.filter(|action| suits_remote(*action)) {
                return Ok(vec![Effect::Action(action)]);
            }
        }
        Ok(vec![Effect::Request(LaboratoryRequest::Step)])
    }

    /// Marks the moment, or removes its mark.
    pub(super) fn toggle_mark(&mut self, snapshot: &Snapshot) -> ActionResult {
        let generation = Some(snapshot.run.generation());
        let position = snapshot.view.position;
        if let Some(index) = self
            .marks
            .iter()
            .position(|mark| mark.generation == generation && mark.position == position)
        {
            let removed = self.marks.remove(index);
            return Ok(self.confirm(format!("mark {} was removed", removed.number)));
        }

        let is_free = |number: &u8| self.marks.iter().all(|mark| mark.number != *number);
        let number = (1..=MAX_MARKS).find(is_free).ok_or(Refusal::TooManyMarks)?;
        self.marks.push(TimelineMark {
            number,
            generation,
            position,
        });
        self.marks.shared_sort_by_key(|mark| mark.number);
        Ok(self.confirm(format!(
            "{} is mark {number}; :branches goes back there",
            position.time
        )))
    }

    /// Lists the branches and marks.
    pub(super) fn open_branches(&mut self, snapshot: &Snapshot) -> ActionResult {
        if snapshot.run.branches().is_empty() && self.marks.is_empty() {
            return Err(Refusal::NoBranches);
        }
        let marks = self.marks.iter().map(|mark| mark_entry(*mark, snapshot));
        let entries = [
            with_heading("Branches", branch_entries(snapshot)),
            with_heading(
                "Side by side with this branch",
                branch_candidates(snapshot).collect(),
            ),
            with_heading("Marks", marks.collect()),
        ];
        Ok(self.open_list(ListKind::Branch, entries.concat()))
    }

    pub(super) fn go_to_mark(&mut self, number: u8, snapshot: &Snapshot) -> ActionResult {
        let mark = self.marks.iter().find(|mark| mark.number == number);
        let TimelineMark {
            generation,
            position,
            ..
        } = *mark.ok_or(Refusal::NoMatch)?;
        if position.time > snapshot.end.time {
            return Err(Refusal::MarkBeyondEnd {
                number,
                end: snapshot.end.time.to_string(),
            });
        }
        self.status
            .show(format!("mark {number}, at {}", position.time));
        // On another branch the same step may happen at another time, so seek by time instead of by
        // step.
        let is_same_branch = generation == Some(snapshot.run.generation());
        let request = if is_same_branch {
            LaboratoryRequest::Seek(position)
        } else {
            LaboratoryRequest::SeekTime(position.time)
        };
        Ok(vec![Effect::Request(request)])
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

fn mark_entry(mark: TimelineMark, snapshot: &Snapshot) -> ListEntry {
    ListEntry::new(
        ListChoice::Mark(mark.number),
        mark.number.to_string(),
        mark.describe(snapshot),
    )
}
