//! The requests that a screen, the line mode or another program can send to the session.

use std::sync::Arc;

use laggard_explain::ShownProblem;
use laggard_run::{CommandSource, check::AnomalyKind, script::AwaitedEvent};
use laggard_sim::{
    KeyId, RunPosition, Seed, SimDuration, SimTime,
    action::{Command, Condition},
    scenario::Scenario,
};
use laggard_solver::BadRun;
use laggard_view::{CompareWith, KeyAtReplica, Speed};

/// A request for [`LiveSession::handle`](crate::LiveSession::handle).
#[derive(Debug, Clone, strum::IntoStaticStr)]
pub enum SessionRequest {
    /// Applies these commands at the current instant. If they come from a key, a write or a fault
    /// ends a pause that the user did not ask for, and a write is later than the write before it.
    Execute(Vec<Command>, CommandSource),
    /// Starts the clock.
    Play,
    /// Stops the clock until [`Self::Play`].
    Pause,
    /// Stops the clock for a panel that needs a still run. The user did not ask for this pause, so
    /// it also ends with the next typed write or fault.
    Interrupt,
    /// Gives the countdown of a pause its full time again, if one is under way.
    RestartCountdown,
    /// Sets how fast virtual time passes.
    SetSpeed(Speed),
    /// Pauses, and goes to the next visible event.
    Step,
    /// Pauses, and goes back to the previous visible event.
    StepBack,
    /// Moves the playhead to a position that the run has reached.
    Seek(RunPosition),
    /// Moves the playhead to a time, and simulates up to it if necessary.
    SeekTime(SimTime),
    /// Moves the playhead to the end of the run.
    ToEnd,
    /// Removes the last command before the playhead, and replays the run without it.
    Undo,
    /// Restores the command that was undone last.
    Redo,
    /// Cancels a long replay, and leaves everything as it was before.
    CancelReplay,
    /// Lets this much time pass, as fast as possible, and stops the clock there.
    Wait(SimDuration),
    /// Plays until the condition holds, then pauses. The `KeyId` is the key on the screen, which
    /// the description of the condition can omit.
    RunUntil(Condition, KeyId),
    /// Like [`Self::RunUntil`], but afterwards the clock returns to the state that the user last
    /// chose.
    RunThrough(Condition),
    /// Plays until the event comes, then stops the clock.
    RunTo(AwaitedEvent),
    /// Runs as fast as possible until the next anomaly of this kind, or of any kind. It gives up
    /// after a limited span of virtual time.
    SearchAnomaly(Option<AnomalyKind>),
    /// Goes to an anomaly and describes it.
    SeekAnomaly(RunPosition),
    /// Plays, and stops the clock at the next anomaly of this kind, or of any.
    SetBreakpoint(Option<AnomalyKind>),
    /// Removes the breakpoint.
    ClearBreakpoint,
    /// Performs the next step of the script.
    NextStep,
    /// Advances to the script's next prompt. If the script is already advancing, it fast-forwards.
    NextSentence,
    /// Restarts the preset, so that the user can try to reach the goal of the lesson.
    Try,
    /// Goes back to the script's previous prompt.
    PreviousSentence,
    /// Performs the script as fast as possible until this step is next.
    RunScriptTo(usize),
    /// Like [`Self::RunScriptTo`], but is done before the next request is taken. It gives up on a
    /// long script.
    SkipScriptTo(usize),
    /// Switches to the branch with this index.
    Switch(usize),
    /// Explains the state of this key at this replica in every snapshot, and tries what would help.
    /// `None` ends the explanation.
    Explain(Option<KeyAtReplica>),
    /// Like [`Self::Explain`], but explains the [`ShownProblem`] whenever there is one.
    ExplainLatest(KeyAtReplica),
    /// Makes [`Self::ExplainLatest`] stay with this problem while the clock runs on. Any command or
    /// jump ends that.
    KeepProblem(ShownProblem),
    /// Tests the fixes of the current explanation with many seeds.
    TryFixes,
    /// Begins or stops asking what could go wrong with the same operations. The findings are kept
    /// for as long as the commands stay the same.
    AskRisks(bool),
    /// Goes to a run that this search has found. [`Self::Undo`] returns to the present run, and so
    /// does a move in the script.
    ShowBadRun(Arc<BadRun>),
    /// Shows another run beside the main run. `None` ends the comparison.
    Comparison(Option<CompareWith>),
    /// Goes on with the other run of the comparison. Undo returns to the present one.
    KeepOtherRun,
    /// Does nothing but publish a snapshot, for an animation between two events.
    Frame,
    /// Opens another scenario, and forgets all earlier runs.
    Load(Arc<Scenario>, Seed),
    /// Opens another scenario. [`Self::Undo`] returns to the last run in which the user has acted.
    Open(Arc<Scenario>, Seed),
    /// Like [`Self::Execute`], but all such requests and all restarts up to [`Self::LeaveSettings`]
    /// are one action.
    ChangeSettings(Vec<Command>, CommandSource),
    /// Ends a visit to the settings.
    LeaveSettings {
        /// The preset of the run before the visit, if each setting has its old value again. That
        /// run then continues.
        back_to: Option<Arc<Scenario>>,
    },
    /// Begins a new run from a changed preset. [`Self::Undo`] returns to the present run.
    Restart(NewRun),
    /// Replays the run with a changed preset, up to the same script step or the same time.
    /// Without the feature `reload`, this request is ignored.
    Reload(Arc<Scenario>, Seed),
    /// Like [`Self::Reload`], but [`Self::Undo`] returns to the present run.
    ReadAgain(Arc<Scenario>, Seed),
}

/// A new run from a changed preset.
#[derive(Debug, Clone)]
pub struct NewRun {
    /// The changed preset, with the seed of the run.
    pub scenario: Arc<Scenario>,
    /// The commands that reapply the settings that were changed in the old run.
    pub commands: Vec<Command>,
    /// The source of these commands.
    pub source: CommandSource,
    /// What differs from the old run, such as `5 replicas`.
    pub change: String,
    /// The script is played at once until this step is next.
    pub next_step: usize,
}

impl SessionRequest {
    /// Returns true if another run may take the place of the present one.
    pub(crate) fn may_leave_the_run(&self) -> bool {
        use SessionRequest::{
            KeepOtherRun, LeaveSettings, Load, Open, ReadAgain, Redo, Reload, Restart, ShowBadRun,
            Try, Undo,
        };
        matches!(
            self,
            Load(..)
                | Open(..)
                | Reload(..)
                | ReadAgain(..)
                | Restart(_)
                | KeepOtherRun
                | ShowBadRun(_)
                | LeaveSettings { .. }
                | Try
                | Undo
                | Redo
        )
    }

    /// Returns true if the request goes forward or back in the script.
    pub(crate) fn moves_in_script(&self) -> bool {
        use SessionRequest::{NextSentence, NextStep, PreviousSentence, RunScriptTo, SkipScriptTo};
        matches!(
            self,
            NextStep | NextSentence | PreviousSentence | RunScriptTo(_) | SkipScriptTo(_)
        )
    }

    /// Returns true if the request only starts the clock, stops it or changes its speed.
    pub(crate) fn only_sets_the_clock(&self) -> bool {
        matches!(
            self,
            Self::Play | Self::Pause | Self::Interrupt | Self::SetSpeed(_)
        )
    }

    /// Returns false if the request changes only the contents of snapshots, or a countdown.
    pub(crate) fn changes_the_run(&self) -> bool {
        use SessionRequest::{
            AskRisks, CancelReplay, Explain, ExplainLatest, Frame, KeepProblem, RestartCountdown,
            TryFixes,
        };
        !matches!(
            self,
            CancelReplay
                | Frame
                | Explain(_)
                | ExplainLatest(_)
                | KeepProblem(_)
                | RestartCountdown
                | TryFixes
                | AskRisks(_)
        )
    }
}
