//! Finds the first operation whose client gets a different answer in the other run of a comparison.

use std::ops::Range;

use laggard_explain::sentences::client_name;
use laggard_explain::sentences::possessive;
use laggard_run::{Timeline, check::run_history::RunOperation};
use laggard_sim::{OperationOutcome, RunPosition};

/// Follows the answers of two runs. Operations are paired in the order of their invocation.
#[derive(Debug, Default)]
pub(super) struct DifferenceWatch {
    last_check: Option<Check>,
    /// The number of operations at the start of both runs that have the same answers.
    alike: usize,
    differs: bool,
    /// The number of operations before the comparison began. They are played without a stop.
    earlier: usize,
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
            earlier: kept_numbers(main_run).end,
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
        let has_gone_on = last
            .is_some_and(|last| last.position <= now.position && last.generation == now.generation);
        if !has_gone_on {
            self.earlier = self.earlier.min(kept_numbers(this).end);
            self.alike = self.earlier;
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
                let client = client_name(this.simulation().names().client(one.client));
                let owner = possessive(&client);
                return Some(format!(
                    "{owner} {} {} in this run, and {} in the other.",
                    one.act.verb(),
                    Answer::of(one).text(),
                    Answer::of(two).text()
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
        (Some(_), Some(_)) => Answer::of(one) != Answer::of(two),
        (Some(answer), None) => one.staleness.is_some() || !answer.is_ok(),
        (None, Some(answer)) => two.staleness.is_some() || !answer.is_ok(),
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
    Unknown,
    Refusal,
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
            Some(answer) if answer.is_ok() => Self::Success,
            Some(answer) if answer.is_uncertain() => Self::Unknown,
            Some(_) => Self::Refusal,
        }
    }

    /// Returns the predicate of a sentence about the operation.
    fn text(&self) -> String {
        match self {
            Self::Pending => "still waits".to_owned(),
            Self::Nothing => "returns nothing".to_owned(),
            Self::Values(values) => format!("returns {}", values.join(" and ")),
            Self::Success => "succeeds".to_owned(),
            Self::Unknown => "has an unknown outcome".to_owned(),
            Self::Refusal => "is refused".to_owned(),
        }
    }
}
