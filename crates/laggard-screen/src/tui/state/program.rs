//! What the screen remembers about a user's program, and the actions that do not apply to one.

use laggard_sim::{NodeId, protocol::program::NotForPrograms};
use laggard_view::Snapshot;

use crate::tui::keys::Action;

/// The state of the user's program, as the screen last saw it.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ProgramState {
    /// True while the session does not answer, because it waits for the program.
    pub(crate) is_awaited: bool,
    /// The replica at which the program or its stage has failed.
    pub(crate) failed_at: Option<NodeId>,
    /// True while the hint takes the place of the failure of a stage.
    pub(crate) shows_hint: bool,
}

/// Returns the reason why `action` does not apply, if the run has a program.
pub(crate) fn program_obstacle(action: Action, snapshot: &Snapshot) -> Option<NotForPrograms> {
    if !snapshot.view.runs_program() {
        return None;
    }
    Some(match action {
        Action::Delete => NotForPrograms::Deletes,
        Action::RepairNow => NotForPrograms::Fixes,
        Action::Promote => NotForPrograms::Orders,
        Action::AddReplica
        | Action::AddEmptyReplica
        | Action::RemoveReplica
        | Action::ReplaceReplica
        | Action::Cleanup => NotForPrograms::Members,
        Action::Resume => NotForPrograms::Records,
        _ => return None,
    })
}
