//! Finds the first operation whose client gets a different answer in the other run of a comparison.

use std::collections::BTreeMap;

use laggard_explain::sentences::{Failure, client_name, possessive};
use laggard_run::{
    Timeline,
    check::run_history::{OperationOrigin, RunOperation},
};
use laggard_sim::{OperationId, OperationOutcome, RunPosition};

/// Follows the answers of two runs.
#[derive(Debug, Default)]
pub(super) struct DifferenceWatch {
    last_check: Option<Check>,
    /// The first operation of the main run that is watched. Earlier ones are played without a stop.
    first: OperationId,
    /// The first operation that no check has seen.
    unseen: OperationId,
    /// The operations that have been seen, and still lack an answer in one of the runs. One that
    /// the other run never submits stays until the history of the main run forgets it.
    pending: Vec<OperationId>,
    other_operations: OriginIndex,
    differs: bool,
}

/// The playhead and the generation of the main run at one check.
#[derive(Debug, Clone, Copy)]
struct Check {
    position: RunPosition,
    generation: u64,
}

impl DifferenceWatch {
    /// Watches the operations that follow the playhead of `main_run`.
    pub(super) fn after(main_run: &Timeline) -> Self {
        Self {
            first: main_run.simulation().next_op(),
            ..Self::default()
        }
    }

    /// Returns a sentence about the first difference, if it has appeared since the last check.
    pub(super) fn check(&mut self, this: &Timeline, other: &Timeline) -> Option<String> {
        let now = Check {
            position: this.position(),
            generation: this.generation(),
        };
        let last = self.last_check.replace(now);
        let has_only_advanced = last
            .is_some_and(|last| last.position <= now.position && last.generation == now.generation);
        // A rewind or an undo invalidates what was compared, so the search starts again.
        if !has_only_advanced {
            self.first = self.first.min(this.simulation().next_op());
            self.unseen = self.first;
            self.pending.clear();
            self.differs = false;
        }
        if self.differs {
            return None;
        }
        let sentence = self.compare_new_answers(this, other)?;
        self.differs = true;
        // A difference that a restarted search finds has not just happened, so it is not reported.
        has_only_advanced.then_some(sentence)
    }

    /// Compares the pending and the unseen operations, and describes the first one that differs.
    /// Operations without both answers stay pending.
    fn compare_new_answers(&mut self, this: &Timeline, other: &Timeline) -> Option<String> {
        let next = this.simulation().next_op();
        self.pending
            .extend((self.unseen.0..next.0).map(OperationId));
        self.unseen = next;
        self.other_operations.update(other);
        for op in std::mem::take(&mut self.pending) {
            // The result of traffic is its totals, and not any one of its operations.
            if this.simulation().workload_running() && this.logged_op(op).is_none() {
                continue;
            }
            let Some(in_main) = this.history().operation(op) else {
                continue;
            };
            let Some(in_other) = self.other_operations.find(in_main.origin, other) else {
                self.pending.push(op);
                continue;
            };
            if in_main.is_same_request(in_other) && differ(in_main, in_other) {
                let client = client_name(this.simulation().names().client(in_main.client));
                let owner = possessive(&client);
                return Some(format!(
                    "{owner} {} {} in this run, and {} in the other.",
                    in_main.act.verb(),
                    Answer::of(in_main).text(),
                    Answer::of(in_other).text()
                ));
            }
            if in_main.answer.is_none() || in_other.answer.is_none() {
                self.pending.push(op);
            }
        }
        None
    }
}

/// Finds the operations of a run by their origins, without a search of its history.
#[derive(Debug, Default)]
pub(super) struct OriginIndex {
    ids: BTreeMap<OperationOrigin, OperationId>,
    /// The generation of the run at the last update.
    generation: u64,
    /// The first operation that no update has seen.
    unseen: OperationId,
}

impl OriginIndex {
    /// Adds the operations that are new since the last update.
    pub(super) fn update(&mut self, timeline: &Timeline) {
        let operations = &timeline.history().operations;
        let next = timeline.simulation().next_op();
        let has_gone_back = timeline.generation() != self.generation || next < self.unseen;
        let is_mostly_forgotten = self.ids.len() > 2 * operations.len();
        if has_gone_back || is_mostly_forgotten {
            *self = Self::default();
        }
        let newest_first = operations.iter().rev();
        for operation in newest_first.take_while(|operation| operation.op >= self.unseen) {
            self.ids.insert(operation.origin, operation.op);
        }
        self.generation = timeline.generation();
        self.unseen = next;
    }

    /// Returns the operation with `origin`. `timeline` must not have moved since the last update.
    pub(super) fn find<'a>(
        &self,
        origin: OperationOrigin,
        timeline: &'a Timeline,
    ) -> Option<&'a RunOperation> {
        timeline.history().operation(*self.ids.get(&origin)?)
    }
}

/// Returns true if the answers differ. An answer that has arrived in only one run counts only if it
/// is stale or a failure.
fn differ(in_main: &RunOperation, in_other: &RunOperation) -> bool {
    match (&in_main.answer, &in_other.answer) {
        (Some(_), Some(_)) => Answer::of(in_main) != Answer::of(in_other),
        (Some(answer), None) => in_main.staleness.is_some() || !answer.is_ok(),
        (None, Some(answer)) => in_other.staleness.is_some() || !answer.is_ok(),
        (None, None) => false,
    }
}

/// What became of an operation, as far as its client can distinguish it.
#[derive(PartialEq, Eq)]
enum Answer {
    Pending,
    Nothing,
    /// The values that a read returned, sorted.
    Values(Vec<String>),
    Success,
    Failed(Failure),
}

impl Answer {
    fn of(operation: &RunOperation) -> Self {
        match &operation.answer {
            None => Self::Pending,
            Some(OperationOutcome::Found(state)) if state.is_empty() => Self::Nothing,
            Some(OperationOutcome::Found(state)) => {
                let versions = state.versions().iter();
                let mut values: Vec<String> =
                    versions.map(|version| version.value.to_string()).collect();
                values.sort_unstable();
                Self::Values(values)
            }
            Some(answer) => Failure::of(answer).map_or(Self::Success, Self::Failed),
        }
    }

    /// Returns the predicate of a sentence about the operation.
    fn text(&self) -> String {
        match self {
            Self::Pending => "still waits".to_owned(),
            Self::Nothing => "returns nothing".to_owned(),
            Self::Values(values) => format!("returns {}", values.join(" and ")),
            Self::Success => "succeeds".to_owned(),
            Self::Failed(failure) => format!("gets {}", failure.noun()),
        }
    }
}
