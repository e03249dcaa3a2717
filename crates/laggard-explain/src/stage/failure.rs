//! What is known about the failure of a stage.

use std::{fmt, sync::Arc};

use laggard_run::{Timeline, check::Anomaly};
use laggard_sim::{
    KeyId, NodeId, OperationId, RunPosition, action::HistoryModel, data::Version,
    protocol::program::ProgramFailure,
};

use super::hint::{hint_for_card, scripted_hint};

/// The kinds of requirement that a program can break.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Requirement {
    /// No call of the program fails.
    NoError,
    /// Each step of the script can be performed, and the run ends.
    Script,
    /// A replica shows a certain value.
    Value,
    /// The replicas show the same values.
    Agreement,
    /// Clients get answers.
    Answer,
    /// A read returns a certain value.
    ReadValue,
    /// Reads are not stale.
    Freshness,
    /// The history satisfies this consistency model.
    History(HistoryModel),
    /// A session guarantee holds.
    Guarantee,
    /// Writes and updates are not lost.
    Durability,
    /// The replicas send few messages.
    MessageRate,
    /// Any other condition holds.
    Other,
}

/// The first requirement of a stage that a program has broken. It is displayed as one paragraph.
#[derive(Debug, Clone, PartialEq)]
pub struct StageFailure {
    /// The kind of the requirement.
    pub kind: Requirement,
    /// The index of the step in which the failure was found, or `None` after the script.
    pub step: Option<usize>,
    /// The moment that shows the failure. It may lie before the end of the step.
    pub position: RunPosition,
    /// The key that the failure concerns.
    pub key: Option<KeyId>,
    /// The replica at which it appears.
    pub node: Option<NodeId>,
    /// The operation that went wrong.
    pub witness: Option<OperationId>,
    /// The latest of [`Self::operations`] that wrote or returned another value of the key.
    /// A write was acknowledged before the witness began, but a read may overlap the witness.
    pub contradicted: Option<OperationId>,
    /// The witness and the operations that prove it wrong, in the order in which they began.
    pub operations: Vec<OperationId>,
    /// The requirement as a sentence, or the error of the program.
    pub headline: String,
    /// What happened instead. It is empty for an error of the program.
    pub finding: String,
    /// A sentence for each of the operations, if they violate a consistency model.
    pub proof: Vec<String>,
    pub(super) subject: Option<FailureSubject>,
    /// True if the checker has reached its limits, so that the program may be right.
    pub(super) is_undecided: bool,
    /// The hint that fits this failure.
    pub(super) hint: Option<String>,
}

/// What the explanation of a failure follows.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum FailureSubject {
    /// The replica should have shown or returned this write.
    MissedWrite(Arc<Version>),
    Anomaly(Arc<Anomaly>),
}

impl StageFailure {
    /// Returns a failure at the playhead that concerns nobody in particular.
    pub(super) fn new(
        run: &Timeline,
        kind: Requirement,
        headline: impl Into<String>,
        finding: String,
    ) -> Self {
        Self {
            kind,
            step: None,
            position: run.position(),
            key: None,
            node: None,
            witness: None,
            contradicted: None,
            operations: Vec::new(),
            headline: headline.into(),
            finding,
            proof: Vec::new(),
            subject: None,
            is_undecided: false,
            hint: scripted_hint(run),
        }
    }

    pub(super) fn of_error(run: &Timeline, error: &ProgramFailure) -> Self {
        Self {
            node: Some(error.node),
            ..Self::new(run, Requirement::NoError, error.to_string(), String::new())
        }
    }

    pub(super) fn of_endless_run(run: &Timeline) -> Self {
        let finding = format!(
            "It was cut off at {}, after {} messages.",
            run.position().time,
            run.ledger().tally.sent
        );
        Self::new(run, Requirement::Script, "The run must end.", finding)
    }

    /// Adds the write that the card of [`Self::node`] should show, and the hint for that.
    pub(super) fn missing_on_card(self, run: &Timeline, missed: Option<Arc<Version>>) -> Self {
        let hint = match (self.node, &missed) {
            (Some(node), Some(missed)) => hint_for_card(run, node, missed),
            _ => scripted_hint(run),
        };
        Self {
            subject: missed.map(FailureSubject::MissedWrite),
            hint,
            ..self
        }
    }

    pub(super) fn in_step(self, step: Option<usize>) -> Self {
        Self { step, ..self }
    }

    /// Returns the sentences that follow the headline.
    pub fn details(&self) -> impl Iterator<Item = &String> {
        let finding = Some(&self.finding).filter(|finding| !finding.is_empty());
        finding.into_iter().chain(&self.proof)
    }
}

impl fmt::Display for StageFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.headline)?;
        self.details().try_for_each(|text| write!(f, " {text}"))
    }
}
