//! Everything that a screen, a line of text or another program can request from the laboratory.

use std::sync::Arc;

use laggard_run::{CommandSource, check::AnomalyKind, script::AwaitedEvent};
use laggard_sim::{
    KeyId, NodeId, RunPosition, Seed, SimDuration, SimTime,
    action::{Command, Condition},
    scenario::Scenario,
};

use crate::{CompareWith, Speed};

#[derive(Debug, Clone, strum::IntoStaticStr)]
pub enum LaboratoryRequest {
    /// Gives these commands at the present instant.
    Execute(Vec<Command>, CommandSource),
    Play,
    Pause,
    SetSpeed(Speed),
    /// Pauses, and goes to the next visible event.
    Step,
    StepBack,
    Seek(RunPosition),
    SeekTime(SimTime),
    ToEnd,
    Undo,
    Redo,
    /// Stops a long replay. Everything stays as it was before.
    CancelReplay,
    /// Lets this much time pass, as fast as possible, and stops the clock there.
    Wait(SimDuration),
    /// Plays until the condition holds, then pauses. Its description names every key but this one, which people look at.
    RunUntil(Condition, KeyId),
    /// As [`Self::RunUntil`], but afterwards the clock is as the user last chose it.
    RunThrough(Condition),
    /// Plays until the event comes, then stops the clock.
    RunTo(AwaitedEvent),
    /// Runs as fast as possible until the next anomaly of this kind, or of any. The limit is [`ANOMALY_SEARCH_LIMIT`].
    SearchAnomaly(Option<AnomalyKind>),
    /// Goes to the next known anomaly; without one, searches for it.
    NextAnomaly,
    /// Goes to an anomaly and describes it.
    SeekAnomaly(RunPosition),
    PreviousAnomaly,
    /// Plays, and stops the clock at the next anomaly of this kind, or of any.
    SetBreakpoint(Option<AnomalyKind>),
    ClearBreakpoint,
    /// Performs the next step of the script.
    NextStep,
    /// Goes on to the next sentence or question of the script. If the script is on its way there, the rest is fast.
    NextSentence,
    /// Begins the preset again, so that the user can try to reach the goal of the lesson or the challenge.
    Try,
    PreviousSentence,
    /// Performs the script as fast as possible until this step comes next.
    RunScriptTo(usize),
    /// Goes to a branch, by its index.
    Switch(usize),
    /// Tries what would help this replica with this key, and explains it in every snapshot; or none.
    Explain(Option<(NodeId, KeyId)>),
    /// As [`Self::Explain`], but explains the latest anomaly whenever there is one.
    ExplainLatest(NodeId, KeyId),
    /// Plays the changes of the present explanation under many seeds.
    TryCures,
    /// Finds out when the explained anomaly was decided, or else the last one; or ends that.
    ToggleRecurrenceCurve,
    /// Shows another run beside the line, or none.
    Comparison(Option<CompareWith>),
    /// Publishes a snapshot, for an animation between two events.
    Frame,
    /// Opens another scenario.
    Load(Arc<Scenario>, Seed),
    /// Plays the run again with a changed preset, up to the same step of its story or the same time.
    #[cfg(feature = "reload")]
    Reload(Arc<Scenario>, Seed),
}

impl LaboratoryRequest {
    /// False if it changes only the contents of snapshots.
    pub(crate) fn changes_the_run(&self) -> bool {
        use LaboratoryRequest::{
            CancelReplay, Explain, ExplainLatest, Frame, ToggleRecurrenceCurve, TryCures,
        };
        !matches!(
            self,
            CancelReplay
                | Frame
                | Explain(_)
                | ExplainLatest(..)
                | TryCures
                | ToggleRecurrenceCurve
        )
    }
}
