//! States the result of a comparison: the anomalies that only one run has, and the longer waits.

use laggard_explain::{
    is_quiescent,
    rerun::anomaly_count,
    sentences::{guarantee_text, short_duration},
    why_never,
};
use laggard_run::check::{AnomalyKind, run_history::Point};
use laggard_sim::{
    SharedSort,
    action::{Condition, OperationKind},
};
use laggard_support::text::pluralize;

use crate::{
    sentences::Headline,
    snapshot::{ComparisonKind, Snapshot},
};

/// How often one kind of anomaly has happened in this run and in the other.
struct Difference {
    kind: AnomalyKind,
    here: u64,
    there: u64,
}

impl Snapshot {
    /// Returns the result of the comparison, once both runs have played all commands to their end.
    /// Under traffic, it returns the totals so far.
    pub fn comparison_result(&self) -> Option<Headline> {
        let comparison = self.comparison.as_ref()?;
        let other = &comparison.other;
        if comparison.waiting > 0
            || self.operations.operations.is_empty()
            || !has_ended(self)
            || !has_ended(other)
        {
            return None;
        }
        let lead = anomalies_text(self, other, &comparison.kind);
        Some(Headline::new(lead, waits_text(self, other)))
    }
}

/// Names an anomaly that the other run has less often and one that it has more often, or else one
/// that both runs have.
fn anomalies_text(this: &Snapshot, other: &Snapshot, comparison: &ComparisonKind) -> String {
    let (subject, prevents) = match comparison {
        ComparisonKind::Branch { .. } => ("The other branch", "avoids"),
        ComparisonKind::Changed { .. } => ("The change", "prevents"),
    };
    let mut differences = AnomalyKind::ALL.map(|kind| Difference {
        kind,
        here: anomaly_count(&this.run, kind),
        there: anomaly_count(&other.run, kind),
    });
    // Broken guarantees come last, because most of them are also a stale read or a lost write.
    differences.shared_sort_by_key(|difference| matches!(difference.kind, AnomalyKind::Broken(_)));
    let gain = differences
        .iter()
        .find(|difference| difference.there < difference.here);
    let cost = differences
        .iter()
        .find(|difference| difference.there > difference.here);
    let shared = differences.iter().find(|difference| difference.here > 0);
    match (gain, cost, shared) {
        (Some(gain), Some(cost), _) => format!(
            "{subject} {}, but {}.",
            gain.text(prevents),
            cost.text(prevents)
        ),
        (Some(only), None, _) | (None, Some(only), _) => {
            format!("{subject} {}.", only.text(prevents))
        }
        (None, None, Some(shared)) => {
            format!("Both runs have {}.", shared.count_text(shared.here))
        }
        (None, None, None) => "Nothing has gone wrong in either run.".to_owned(),
    }
}

impl Difference {
    /// Returns a count with its noun: `2 stale reads`.
    fn count_text(&self, count: u64) -> String {
        let noun = match self.kind {
            AnomalyKind::Broken(guarantee) => {
                return format!(
                    "{} of {}",
                    pluralize(count, "violation"),
                    guarantee_text(guarantee)
                );
            }
            AnomalyKind::LostWrite => "lost write",
            AnomalyKind::CountedTwice => "double count",
            AnomalyKind::StaleRead
            | AnomalyKind::LostUpdate
            | AnomalyKind::SplitBrain
            | AnomalyKind::Unavailable => self.kind.name(),
        };
        pluralize(count, noun)
    }

    fn text(&self, prevents: &str) -> String {
        match (self.here, self.there) {
            (here, 0) => format!("{prevents} {}", self.count_text(here)),
            (0, there) => format!("leads to {}", self.count_text(there)),
            (here, there) => format!("leads to {} instead of {here}", self.count_text(there)),
        }
    }
}

/// Returns true if all commands are answered and the replicas agree or never will. Traffic has no
/// end, so every moment counts as one.
fn has_ended(snapshot: &Snapshot) -> bool {
    let run = &snapshot.run;
    let simulation = run.simulation();
    if simulation.workload_running() {
        return true;
    }
    let converged = Condition::Converged { within: None };
    simulation.open_operations() == 0
        && snapshot.playhead.commands.so_far == snapshot.playhead.commands.total
        && (run.meets(&converged) || is_quiescent(run) || why_never(&converged, run).is_some())
}

/// Compares the slowest reads and writes. It is empty if they took equally long.
fn waits_text(this: &Snapshot, other: &Snapshot) -> String {
    let change = |kind| {
        let here = longest_wait_text(this, kind)?;
        let there = longest_wait_text(other, kind)?;
        (here != there).then(|| format!("up to {there} instead of {here}"))
    };
    match (change(OperationKind::Read), change(OperationKind::Write)) {
        (Some(read), Some(write)) if read == write => format!("Reads and writes then take {read}."),
        (Some(read), Some(write)) => format!("Reads then take {read}, writes {write}."),
        (Some(read), None) => format!("Reads then take {read}."),
        (None, Some(write)) => format!("Writes then take {write}."),
        (None, None) => String::new(),
    }
}

/// Formats the duration of the slowest operation of this kind. Returns `None` unless that is the
/// longest wait of a client who was served. A run would seem faster if a failure, a longer wait that
/// still lasts or a forgotten operation were left out.
fn longest_wait_text(snapshot: &Snapshot, kind: OperationKind) -> Option<String> {
    let operations = &snapshot.operations.operations;
    if operations.forgotten() > 0 {
        return None;
    }
    let mut longest = None;
    for operation in operations.iter() {
        if operation.act.kind() != kind {
            continue;
        }
        if operation
            .answer
            .as_ref()
            .is_some_and(|answer| !answer.is_ok())
        {
            return None;
        }
        let end = operation
            .returned
            .map_or(snapshot.view.position.time, Point::time);
        let is_waiting = operation.returned.is_none();
        longest = longest.max(Some((end.since(operation.invoked.time()), is_waiting)));
    }
    let (duration, is_waiting) = longest?;
    (!is_waiting).then(|| short_duration(duration))
}
