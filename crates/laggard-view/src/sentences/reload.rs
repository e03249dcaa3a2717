//! What went wrong when the run was played again with a changed preset.

use laggard_run::script::StepPart;
use laggard_sim::SimTime;
use thiserror::Error;

/// A problem that appeared when the run was replayed with a changed preset.
///
/// `line` is a line of the preset, `what` is the part that was judged, and `why` is the reason.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
#[expect(missing_docs, reason = "the message of each variant describes it")]
pub enum ReloadProblem {
    #[error("line {line}: {what} fails: {why}")]
    ClaimFails {
        line: usize,
        what: StepPart,
        why: String,
    },
    #[error("line {line}: the run cannot judge {what}: {why}")]
    ClaimUnknown {
        line: usize,
        what: StepPart,
        why: String,
    },
    #[error("line {line}: the step fails: {why}")]
    StepFails { line: usize, why: String },
    #[error("not repeated: your own commands, because saving replays only the script")]
    OwnCommandsGone,
    #[error("not repeated: your own commands, because the replicas, clients or keys have changed")]
    NamesChanged,
    #[error("not repeated: your {command} at {at}: {why}")]
    CommandRefused {
        command: &'static str,
        at: SimTime,
        why: String,
    },
    #[error("not repeated: the branches of the old run")]
    BranchesGone,
    #[error("not repeated: the old run was so long that its beginning is no longer kept")]
    TooLong,
}

impl ReloadProblem {
    /// Returns the message for a user who edits a program, and might look for the line there.
    pub fn text_beside_program(&self) -> String {
        match self {
            Self::ClaimFails { .. } | Self::ClaimUnknown { .. } | Self::StepFails { .. } => {
                format!("the stage's script, {self}")
            }
            _ => self.to_string(),
        }
    }

    /// Returns true if the new run lacks commands that the journal of the old run can still replay.
    #[cfg(not(target_family = "wasm"))]
    pub fn loses_commands(&self) -> bool {
        matches!(self, Self::OwnCommandsGone | Self::TooLong)
    }
}
