//! What differs while a user's program is the protocol. Nothing is known about its future without
//! calling it.

use laggard_sim::{action::Condition, protocol::program::ProgramPolicy, scenario::Scenario};
use laggard_view::sentences::StatusMessage;

use super::state::LiveSession;

/// A look ahead ends without a result after this many steps, because each may call the program.
const MAX_LOOK_AHEAD_STEPS: usize = 4_000;

impl LiveSession {
    pub(super) fn runs_program(&self) -> bool {
        self.scenario.settings.program().is_some()
    }

    /// Runs a copy ahead, and returns a message if it neither meets `condition` nor fails.
    pub(super) fn look_ahead_for(&self, condition: &Condition) -> Option<StatusMessage> {
        if self.timeline.is_in_past() {
            return None;
        }
        let span = ProgramPolicy::REST_LIMIT;
        let limit = self.timeline.position().time + span;
        let mut copy = self.timeline.copy(None);
        for _ in 0..MAX_LOOK_AHEAD_STEPS {
            if copy.meets(condition) {
                break;
            }
            if !copy.step_within(limit).ok()? {
                return Some(StatusMessage::NoAgreement(span));
            }
        }
        None
    }

    /// Returns the message that says that `next`, such as a practice problem, lacks the program of
    /// this run.
    pub(super) fn missing_program_message(&self, next: &Scenario) -> Option<StatusMessage> {
        let name = self.scenario.settings.program()?.program.name();
        let is_lost = next.settings.program().is_none();
        is_lost.then(|| StatusMessage::WithoutProgram(name.to_owned()))
    }
}
