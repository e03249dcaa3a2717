//! The user's program, if that is the protocol of the run.

use laggard_explain::stage::StageResult;
use laggard_run::check::run_history::RunOperation;
use laggard_sim::{NodeId, protocol::program::ProgramFailure};

use super::{MaskedSnapshot, StageEnding};

impl MaskedSnapshot {
    /// Returns the status that the program reports at `node`, unless a question hides that replica.
    pub fn program_status(&self, node: NodeId) -> Option<&str> {
        self.shown_replica(node)?
            .program
            .as_ref()?
            .status
            .as_deref()
    }

    /// Returns what the program has last printed at `node`, unless a question hides that replica.
    pub fn program_output(&self, node: NodeId) -> Option<&str> {
        self.shown_replica(node)?
            .program
            .as_ref()?
            .printed
            .as_deref()
    }

    /// Returns the operation that went wrong in that failure.
    pub fn stage_witness(&self) -> Option<&RunOperation> {
        self.operations
            .operation(self.script.stage_failure()?.witness?)
    }

    /// Returns the hint and the lesson for that failure, if the stage has any.
    pub fn stage_hint(&self) -> Option<String> {
        let Some(StageEnding::Judged(result @ StageResult::Failed(_))) = &self.script.stage_ending
        else {
            return None;
        };
        Some(result.advice(&self.scenario).join(" ")).filter(|hint| !hint.is_empty())
    }

    /// Returns the argument that opens the next stage, if the program has passed this one.
    pub fn next_stage(&self) -> Option<&str> {
        let Some(StageEnding::Judged(StageResult::Passed)) = self.script.stage_ending else {
            return None;
        };
        self.scenario.stage.as_ref()?.next.as_deref()
    }

    /// Returns the failure at which the run has stopped.
    pub fn program_failure(&self) -> Option<&ProgramFailure> {
        self.run.simulation().program_failure().map(AsRef::as_ref)
    }
}
