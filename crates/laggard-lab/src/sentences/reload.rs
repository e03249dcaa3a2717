//! What went wrong when the run was played again with a changed preset.

use laggard_sim::SimTime;
use thiserror::Error;

#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum ReloadProblem {
    /// `what` is "the claim" or "the answer"; as in the next one.
    #[error("line {line}: {what} fails: {why}")]
    ClaimFails {
        line: usize,
        what: &'static str,
        why: String,
    },
    #[error("line {line}: the run cannot judge {what}: {why}")]
    ClaimUnknown {
        line: usize,
        what: &'static str,
        why: String,
    },
    #[error("line {line}: the step fails: {why}")]
    StepFails { line: usize, why: String },
    #[error("your own commands are part of this run; `laggard check` judges the story alone")]
    HasOwnCommands,
    /// With the time of the command in the old run.
    #[error("not repeated: your {command} at {at}: {why}")]
    NotRepeated {
        command: &'static str,
        at: SimTime,
        why: SkipReason,
    },
    #[error("not repeated: the branches of the old run")]
    BranchesGone,
    #[error("not repeated: the old run was so long that its beginning is no longer kept")]
    TooLong,
}

/// Why a command of the user makes no sense in the new run.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum SkipReason {
    /// "replica", "client" or "key", and its name.
    #[error("this run has no {0} {1}")]
    UnknownName(&'static str, String),
    #[error("this run does not have that partition")]
    NoSuchPartition,
    /// The command names a message or a version by its number.
    #[error("this run went another way before it")]
    OtherRun,
    #[error("the goal allows no more actions")]
    NoActionLeft,
    /// With the answer of the simulation.
    #[error("{0}")]
    Refused(String),
}

impl ReloadProblem {
    /// True if the new run lacks commands that the journal of the old one can still play.
    pub fn loses_commands(&self) -> bool {
        matches!(self, Self::NotRepeated { .. } | Self::TooLong)
    }
}
