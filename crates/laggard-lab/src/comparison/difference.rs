//! Finds the first operation whose client gets a different answer in the other run of a comparison.

use std::ops::Range;

use laggard_explain::sentences::possessive;
use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{OperationOutcome, RunPosition};
use laggard_support::text::capitalize;

/// Follows the answers of two runs. Operations are paired in the order of their invocation.
#[derive(Debug, Default)]
pub(super) struct DifferenceWatch {
    /// The playhead and the generation of the main run at the last check.
    last_look: Option<(RunPosition, u64)>,
    /// The number of operations at the start of both runs that have the same answers.
    alike: usize,
    differs: bool,
}

impl DifferenceWatch {
    /// Returns a sentence about the first difference, if it has appeared since the last check.
    pub(super) fn look(&mut self, this: &Timeline, other: &Timeline) -> Option<String> {
        let last_look = self.last_look.replace((this.position(), this.generation()));
        let has_gone_on = last_look.is_some_and(|(position, generation)| {
            position <= this.position() && generation == this.generation()
        });
        if !has_gone_on {
            self.alike = 0;
            self.differs = false;
        }
        if self.differs {
            return None;
        }
        let sentence = self.first_difference(this, other)?;
        self.differs = true;
        has_gone_on.then_some(sentence)
    }

    fn first_difference(&mut self, this: &Timeline, other: &Timeline) -> Option<String> {
        let here = kept_numbers(this);
        let there = kept_numbers(other);
        self.alike = self.alike.max(here.start).max(there.start);
        for number in self.alike..here.end.min(there.end) {
            let one = this.history().operations.get(number - here.start)?;
            let two = other.history().operations.get(number - there.start)?;
            if differ(one, two) {
                let client = capitalize(this.simulation().names().client(one.client));
                let owner = possessive(&client);
                return Some(format!(
                    "Here the two runs first differ. {owner} {} {} in this run, and {} in the other.",
                    one.act.verb(),
                    describe(one),
                    describe(two)
                ));
            }
            if number == self.alike && one.answer.is_some() && two.answer.is_some() {
                self.alike += 1;
            }
        }
        None
    }
}

/// Returns the numbers of the operations that a run still keeps.
fn kept_numbers(run: &Timeline) -> Range<usize> {
    let operations = &run.history().operations;
    let forgotten = usize::try_from(operations.forgotten()).unwrap_or(usize::MAX);
    forgotten..forgotten.saturating_add(operations.len())
}

/// Returns true if the answers differ. An answer that has arrived in only one run counts only if it
/// is stale or a failure.
fn differ(one: &RunOperation, two: &RunOperation) -> bool {
    if one.client != two.client || one.key != two.key || one.act.verb() != two.act.verb() {
        return false;
    }
    match (&one.answer, &two.answer) {
        (Some(_), Some(_)) => describe(one) != describe(two),
        (Some(answer), None) => one.staleness.is_some() || !answer.is_ok(),
        (None, Some(answer)) => two.staleness.is_some() || !answer.is_ok(),
        (None, None) => false,
    }
}

/// Returns what became of an operation, as the predicate of a sentence.
fn describe(operation: &RunOperation) -> String {
    match &operation.answer {
        None => "still waits".to_owned(),
        Some(OperationOutcome::Found(state)) if state.is_empty() => "returns nothing".to_owned(),
        Some(OperationOutcome::Found(state)) => {
            let versions = state.versions().iter();
            let mut values: Vec<String> =
                versions.map(|version| version.value.to_string()).collect();
            values.sort_unstable();
            format!("returns {}", values.join(" and "))
        }
        Some(answer) if answer.is_ok() => "succeeds".to_owned(),
        Some(answer) if answer.is_uncertain() => "has an unknown outcome".to_owned(),
        Some(_) => "is refused".to_owned(),
    }
}
