//! The way of an old run, which a run of the changed preset follows. Each moment keeps its distance from the end of the
//! story's last step. Without a story, it keeps its time.
//!
//! ```text
//! old    write ── OK  say  your read ── 2 s ── playhead
//! new    write ─────────── OK  say  your read ── 2 s ── playhead        with a higher latency
//! ```

use laggard_run::LoggedCommand;
use laggard_sim::RunPosition;

use crate::{comparison::command_translation::CommandTranslator, sentences::ReloadProblem};

/// What became of the old run.
#[derive(Debug, Default)]
pub struct ReloadReport {
    /// Empty if all claims hold and the new run has all commands of the user.
    pub problems: Vec<ReloadProblem>,
    /// The number of the old run, if its journal has no command of the user that the new one lacks.
    pub(crate) superseded_run: Option<u64>,
}

/// A moment of the old run.
#[derive(Debug, Clone)]
pub(crate) struct Waypoint {
    pub(crate) at: RunPosition,
    pub(crate) action: WaypointAction,
}

#[derive(Debug, Clone)]
pub(crate) enum WaypointAction {
    /// The script may go on until this step of the new script comes next. 0 for a deleted step.
    BeginStep(usize),
    /// The run waits for the script, however long that takes now.
    FinishStep,
    Command(LoggedCommand),
    Playhead,
    /// The playhead while a step was under way. If the step is shorter now, the playhead is at its end.
    PlayheadInStep,
    /// The end of the line, if the playhead was before it.
    End,
}

#[derive(Debug, Default)]
pub(crate) struct ReloadPlan {
    /// In the order of their times.
    pub(crate) waypoints: Vec<Waypoint>,
    pub(crate) translator: CommandTranslator,
    /// The number of waypoints that the new run has passed.
    pub(crate) passed: usize,
    /// The script may go on until this step comes next.
    pub(crate) script_end: usize,
    /// The end of the last step in the old run, and in the new one.
    pub(crate) anchor: (RunPosition, RunPosition),
    /// The playhead in the new run, and the number of performed steps before it.
    pub(crate) playhead: (RunPosition, usize),
    pub(crate) story_problems: Vec<ReloadProblem>,
    pub(crate) skipped: Vec<ReloadProblem>,
}

impl ReloadPlan {
    /// The moment of the new run that stands for one of the old run.
    pub(crate) fn shifted(&self, moment: RunPosition) -> RunPosition {
        let (old, new) = self.anchor;
        let steps = moment.step.saturating_sub(old.step);
        let time = moment.at.since(old.at);
        RunPosition {
            step: new.step + steps,
            at: new.at + time,
        }
    }
}
