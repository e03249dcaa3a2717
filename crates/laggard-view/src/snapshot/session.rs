//! The part of a snapshot that is about the session, and not about the simulated cluster.

use std::sync::Arc;

use laggard_sim::scenario::{Drawing, Scenario};

use crate::{goal::GoalAttempt, notification::Notification, reload_report::ReloadReport};

/// What the user does with the run, and what the session has to tell the user.
#[derive(Debug, Clone, Default)]
pub struct SessionView {
    /// The user's attempt to reach the goal of the lesson, if there is one.
    pub goal_attempt: Option<GoalAttempt>,
    /// The drawing that the user has asked for, in place of that of the script.
    pub chosen_drawing: Option<Drawing>,
    /// The restarts that led to this run.
    pub restarts: RestartsView,
    /// A description of the replay in progress, with its percentage.
    pub replay_status: Option<String>,
    /// The outcome of the reload that produced this run, if one did.
    pub reload_report: Option<Arc<ReloadReport>>,
    /// Warnings about the stored run that was opened: how its story has changed, and which of its
    /// commands were refused.
    pub replay_warnings: Vec<String>,
    /// A warning for the user, as long as the journal cannot be written.
    pub journal_failure: Option<Arc<str>>,
    /// The latest message for the user.
    pub notification: Notification,
}

/// What a snapshot says about the restarts that led to its run.
#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent facts")]
pub struct RestartsView {
    /// The preset before the first restart, or `None` if there was no restart.
    pub first_scenario: Option<Arc<Scenario>>,
    /// True if the next undo returns to the run before the last restart.
    pub is_next_to_undo: bool,
    /// True if the next redo returns to the run after an undone restart.
    pub is_next_to_redo: bool,
    /// True if the search for risks has found this run, so that undo returns to the user's own.
    pub is_bad_run: bool,
    /// True if redo leads to such a run.
    pub has_undone_bad_run: bool,
}
