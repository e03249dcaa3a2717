//! The waypoints of the old run, which a run of the changed preset follows. Each waypoint keeps its
//! distance from the end of the preceding script step. If there is no script, each waypoint keeps
//! its time.
//!
//! ```text
//! old    write ── OK  say ── 2 s ── playhead
//! new    write ─────────── OK  say ── 2 s ── playhead        with a higher latency
//! ```

use laggard_run::LoggedCommand;
use laggard_sim::RunPosition;
use laggard_view::sentences::ReloadProblem;

/// Two corresponding positions in the old run and in the new run.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Anchor {
    pub(crate) old: RunPosition,
    pub(crate) new: RunPosition,
}

/// A position in the old run, and what happened there.
#[derive(Debug, Clone)]
pub(crate) struct Waypoint {
    pub(crate) position: RunPosition,
    pub(crate) action: WaypointAction,
}

impl Waypoint {
    pub(crate) fn new(position: RunPosition, action: WaypointAction) -> Self {
        Self { position, action }
    }
}

#[derive(Debug, Clone)]
pub(crate) enum WaypointAction {
    /// Lets the new script run until the step with this index is next. It is `None` if the new
    /// script no longer has the old step.
    BeginStep(Option<usize>),
    /// The run waits for the script, however long that takes now.
    FinishStep,
    /// A command that the user gave by hand.
    Repeat(Box<LoggedCommand>),
    Playhead,
    /// The position of the playhead, which was in the middle of a script step. If the edit has
    /// shortened that step, the playhead goes to the end of the step.
    PlayheadInStep,
    /// The end of the run, if the playhead was before it.
    End,
}

/// The waypoints of a reload that has ended early, because the program failed. The next reload
/// follows them again, so that a mistake in the code does not cost the user's commands.
#[derive(Debug)]
pub(crate) struct InterruptedReload {
    pub(crate) waypoints: Vec<Waypoint>,
    /// The commands of the run at that time. If they have changed, the user has gone another way.
    pub(crate) log: Vec<LoggedCommand>,
}

#[derive(Debug, Default)]
pub(crate) struct ReloadPlan {
    /// The waypoints in the order of their times.
    pub(crate) waypoints: Vec<Waypoint>,
    /// The number of waypoints that the new run has passed.
    pub(crate) passed: usize,
    /// The script may run until this step is next.
    pub(crate) script_end: usize,
    /// The end of the last finished step.
    pub(crate) anchor: Anchor,
    /// The position of the playhead in the new run.
    pub(crate) playhead: RunPosition,
    pub(crate) steps_before_playhead: usize,
    /// The problems of the repeated steps and commands.
    pub(crate) problems: Vec<ReloadProblem>,
    /// The reason why none of the user's own commands are repeated.
    pub(crate) lost_commands: Option<ReloadProblem>,
}

impl ReloadPlan {
    /// Returns the position in the new run that corresponds to one in the old run.
    pub(crate) fn shifted(&self, moment: RunPosition) -> RunPosition {
        let Anchor { old, new } = self.anchor;
        let steps = moment.step.saturating_sub(old.step);
        let time = moment.time.since(old.time);
        RunPosition {
            step: new.step + steps,
            time: new.time + time,
        }
    }
}
