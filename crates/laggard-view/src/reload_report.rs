//! The outcome of replaying a run with a changed preset.

use crate::sentences::ReloadProblem;

/// Reports what was lost or went wrong when a run was replayed with a changed preset.
#[derive(Debug, Default)]
pub struct ReloadReport {
    /// The problems. There are none if all claims hold and the user gave no commands.
    pub problems: Vec<ReloadProblem>,
    /// True if a user's program is the protocol, so that a bare line number would be ambiguous.
    pub runs_program: bool,
}
