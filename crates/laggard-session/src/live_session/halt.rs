//! What the clock and the requests do in a run that is halted, by a flood or by its program's error.

use laggard_sim::{Flood, Halt, action::Command};
use laggard_view::sentences::StatusMessage;

use super::{request::SessionRequest, state::LiveSession};

impl LiveSession {
    /// Returns true if the run cannot go on from the playhead.
    pub(super) fn is_halted(&self) -> bool {
        self.timeline.simulation().halt().is_some()
    }

    /// Describes the flood that has halted the run, if one has.
    pub(super) fn flood(&self) -> Option<Flood> {
        self.timeline.simulation().flood()
    }

    /// Stops the clock of a halted run, and cancels any wait.
    pub(super) fn stop_at_halt(&mut self) {
        if self.is_running() || self.is_counting_down() || self.run_deadline().is_some() {
            self.run_until = None;
            self.stop();
            if let Some(flood) = self.flood() {
                self.notify(StatusMessage::Flooded(flood));
            }
        }
    }

    /// Returns the refusal of `request`, if it would take a halted run further.
    pub(super) fn refusal_at_halt(&self, request: &SessionRequest) -> Option<StatusMessage> {
        use SessionRequest as Request;
        let has_failed = self.timeline.simulation().halt()? == Halt::ProgramFailed;
        let is_refused = match request {
            // A flooded run accepts other settings, with which the user can start over.
            Request::Execute(commands, _) | Request::ChangeSettings(commands, _) => {
                let is_operation = |command| matches!(command, &Command::Submit(_));
                has_failed || commands.iter().any(is_operation)
            }
            Request::Play
            | Request::Step
            | Request::Wait(_)
            | Request::RunUntil(..)
            | Request::RunThrough(_)
            | Request::RunTo(_)
            | Request::SearchAnomaly(_)
            | Request::SetBreakpoint(_) => true,
            Request::SeekTime(time) => *time > self.timeline.position().time,
            // A script that has not begun starts a run of its own.
            Request::NextStep
            | Request::NextSentence
            | Request::RunScriptTo(_)
            | Request::SkipScriptTo(_) => !self.is_before_script(),
            _ => false,
        };
        is_refused.then(|| {
            let flood = self.flood();
            flood.map_or(StatusMessage::ProgramFailed, StatusMessage::Flooded)
        })
    }
}
