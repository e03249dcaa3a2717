//! The messages of the status line, which say what the session did or why it could not.

use laggard_run::{CannotTravel, check::AnomalyKind, script::AwaitedEvent};
use laggard_sim::{CommandError, Flood, SimDuration, SimTime, action::Command};
use thiserror::Error;

use laggard_explain::EndlessWait;
use laggard_explain::sentences::{command_error_text, short_duration};

/// The longest virtual time for which the session searches for the next anomaly.
pub const ANOMALY_SEARCH_LIMIT: SimDuration = SimDuration::secs(60);

/// The first sentence of [`StatusMessage::RunsDiffer`].
pub const RUNS_DIFFER: &str = "The two runs first differ here.";

/// A message of the status line. A `String` in it describes a command, a client or a condition.
#[derive(Debug, Clone, PartialEq, Error)]
#[expect(missing_docs, reason = "the message of each variant describes it")]
pub enum StatusMessage {
    /// The user gave a command after rewinding the run.
    #[error("a new branch starts here; the old future is kept (:branches)")]
    NewBranch,
    #[error("the script starts again; your own run is kept (:branches)")]
    ScriptRestarted,
    #[error("this saved session replays by itself; End jumps to its end")]
    SavedSession,
    #[error("the session is restored, paused at {0}")]
    Resumed(SimTime),
    #[error("the changed preset was replayed up to {0}")]
    Reloaded(SimTime),
    #[error("the run was replayed with the saved file, up to {0}")]
    ProgramReloaded(SimTime),
    /// A command was undone. Here and in the next two variants, the text names the command and its
    /// client.
    #[error("undone: {0}")]
    Undone(String),
    #[error("undone, and the old future kept as a branch (:branches): {0}")]
    UndoneInThePast(String),
    #[error("redone: {0}")]
    Redone(String),
    #[error("the settings are as before, so the old run continues")]
    SameSettings,
    #[error("your previous run is kept, and u leads back to it")]
    RunKept,
    #[error("the run goes on with {0}; u goes back")]
    OtherRunKept(String),
    /// A bad run has taken the place of the user's run. The text names the faults that it adds.
    #[error("the same operations with {0}; u returns to your run")]
    BadRunShown(String),
    #[error("a new run; u no longer reaches the oldest, because it keeps only {0}")]
    OldestRunDropped(usize),
    #[error("stopped: everything is as it was before")]
    ReplayCancelled,
    #[error("{0}")]
    Anomaly(String),
    /// The clock will stop at anomalies of this kind, or of any kind if it is `None`.
    #[error("the clock will stop at {}", .0.map_or("any anomaly", AnomalyKind::name))]
    BreakpointSet(Option<AnomalyKind>),
    #[error("the clock no longer stops at anomalies")]
    BreakpointCleared,
    #[error("nothing to wait for: {0}")]
    Already(String),
    #[error("this has already happened: {0}")]
    AlreadyHappened(AwaitedEvent),
    #[error("the wait is over: {0}")]
    Reached(String),
    #[error("{RUNS_DIFFER} {0}")]
    RunsDiffer(String),

    #[error("{}", command_error_text(.0))]
    Refused(#[from] CommandError),
    #[error("not done: the text is blank, too long, or has an invisible character")]
    InvalidText,
    #[error(transparent)]
    CannotTravel(#[from] CannotTravel),
    #[error("the wait would never end: {}", CannotTravel::Quiescent)]
    Quiescent,
    /// Replicas will never agree unless a user gives one of the commands in `helps`. `words` is a
    /// clause that names those commands.
    #[error("the replicas will not agree by themselves{words}")]
    NeverConverges {
        repairs: Vec<Command>,
        words: String,
    },
    /// A copy of a program's run has not converged within this time.
    #[error("no agreement after {} more, in a look-ahead copy of this run", short_duration(*.0))]
    NoAgreement(SimDuration),
    #[error("the run cannot continue after the program's error. Press , to step back.")]
    ProgramFailed,
    /// The run that was opened lacks the user's program, which has this name.
    #[error("this run uses a built-in protocol, not {0}")]
    WithoutProgram(String),
    #[error("this run has converged, but the other run never will by itself")]
    OtherRunNeverConverges,
    #[error("not reached in time: {0}")]
    NotReached(String),
    #[error("gave up at {at}, after {steps} steps")]
    GivenUp { at: SimTime, steps: usize },
    #[error("a flood has stopped the run: {0}; {remedy}", remedy = .0.remedy())]
    Flooded(Flood),
    #[error("this replica keeps no copy of the key")]
    NoCopy,
    #[error("nothing went wrong within {ANOMALY_SEARCH_LIMIT}")]
    NoAnomalyInTime,
    #[error("the clock does not stop at anomalies")]
    NoBreakpoint,
    /// A step of the preset's script failed. `step` counts from 0.
    #[error("step {}: {why}", step + 1)]
    StepFailed { step: usize, why: String },
    /// The claim of a step does not hold under changed settings. `step` counts from 0.
    #[error("step {} ends differently than the preset describes", step + 1)]
    ClaimChanged { step: usize },
    /// The user has used all actions that the goal of a lesson allows.
    #[error("no actions are left: u undoes one")]
    NoActionLeft,
    #[error("the preset's script has ended")]
    ScriptOver,
    #[error("{0}")]
    NoComparison(String),
}

impl StatusMessage {
    /// Returns true if the message says why a request was not carried out.
    pub fn is_error(&self) -> bool {
        !matches!(
            self,
            Self::NewBranch
                | Self::ScriptRestarted
                | Self::ScriptOver
                | Self::ClaimChanged { .. }
                | Self::SavedSession
                | Self::Resumed(_)
                | Self::Reloaded(_)
                | Self::ProgramReloaded(_)
                | Self::Undone(_)
                | Self::UndoneInThePast(_)
                | Self::Redone(_)
                | Self::SameSettings
                | Self::RunKept
                | Self::OtherRunKept(_)
                | Self::BadRunShown(_)
                | Self::OldestRunDropped(_)
                | Self::ReplayCancelled
                | Self::Anomaly(_)
                | Self::BreakpointSet(_)
                | Self::BreakpointCleared
                | Self::Already(_)
                | Self::AlreadyHappened(_)
                | Self::Reached(_)
                | Self::RunsDiffer(_)
        )
    }
}

impl From<EndlessWait> for StatusMessage {
    fn from(wait: EndlessWait) -> Self {
        match wait {
            EndlessWait::Quiescent => Self::Quiescent,
            EndlessWait::NeverConverges { repairs, words } => {
                Self::NeverConverges { repairs, words }
            }
        }
    }
}
