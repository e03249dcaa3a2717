//! What went wrong when the run was played again with a changed preset.

use laggard_sim::SimTime;
use thiserror::Error;

/// A problem that appeared when the run was replayed with a changed preset.
///
/// `line` is a line of the preset, `what` is "the claim" or "the answer", and `why` is the reason.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "the message of each variant describes it")]
pub enum ReloadProblem {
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
    #[error("your own commands are part of this run; `laggard check` checks the script alone")]
    HasOwnCommands,
    /// A command of the user was skipped. `at` is its time in the old run.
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
    /// The command names something that no longer exists. The fields are its kind ("replica",
    /// "client" or "key") and its name.
    #[error("this run has no {0} {1}")]
    UnknownName(&'static str, String),
    /// The command heals a partition that does not exist.
    #[error("this run does not have that partition")]
    NoSuchPartition,
    /// The command names a message or a version by its number, which may refer to a different one
    /// in the new run.
    #[error("this run differs before that moment")]
    OtherRun,
    /// The lesson's goal limits the number of actions.
    #[error("the goal allows no more actions")]
    NoActionLeft,
    /// The simulation refused the command, for this reason.
    #[error("{0}")]
    Refused(String),
}

impl ReloadProblem {
    /// Returns true if the new run lacks commands that the journal of the old run can still replay.
    pub fn loses_commands(&self) -> bool {
        matches!(self, Self::NotRepeated { .. } | Self::TooLong)
    }
}
