//! The user's program, if that is the protocol of the run.

use laggard_sim::protocol::program::ProgramFailure;

use super::Snapshot;

impl Snapshot {
    /// Returns the name of the program, or `None` under a built-in protocol.
    pub fn program_name(&self) -> Option<&str> {
        Some(self.view.settings.program()?.program.name())
    }

    /// Returns true if a user's program is the protocol.
    pub fn runs_program(&self) -> bool {
        self.program_name().is_some()
    }

    /// Returns the failure at which the run has stopped.
    pub fn program_failure(&self) -> Option<&ProgramFailure> {
        self.run.simulation().program_failure().map(AsRef::as_ref)
    }
}
