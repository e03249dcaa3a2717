//! What a change did: the operation's new result, and each count that differs between two runs.
//!
//! A [`Rerun`] can be made only from the two runs, so advice cannot hide the harm that it does.

use std::fmt;

use laggard_run::{
    Timeline,
    check::{AnomalyKind, Ledger, run_history::RunOperation},
};
use laggard_sim::{
    KeyId, NodeId, OperationOutcome, SimDuration, Simulation,
    action::{OperationKind, SessionGuarantee},
    data::KeyState,
};
use laggard_support::text::{capitalize, join};
use serde::Serialize;
use strum::{EnumIter, IntoEnumIterator as _, IntoStaticStr};

use crate::{
    answers::has_succeeded,
    sentences::{
        client_name, count_word, in_prose, is_second_person, mid_sentence, possessive,
        short_duration,
    },
    statistics::Slowest,
    violation::Violation,
};

/// A latency is reported only if it exceeds this percentage of the original latency.
const NOTABLE_LATENCY_PERCENT: u32 = 110;

/// The difference that a fix or a repair has made to a run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rerun {
    /// The sentences about the problem and about other operations that now fail, without full stops.
    results: Vec<String>,
    counts: Vec<CountChange>,
    new_failures: u64,
    /// True if a write is lost that the original run has kept, although the total is the same.
    moves_the_loss: bool,
    slowest_before: Slowest,
    slowest_after: Slowest,
}

/// A count that differs between two runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct CountChange {
    /// What is counted.
    pub count: Count,
    /// The count without the change.
    pub before: u64,
    /// The count with the change.
    pub after: u64,
}

/// Something that goes wrong in a run, and can be counted.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, EnumIter, IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "title_case")]
pub enum Count {
    /// Acknowledged writes that are lost.
    LostWrites,
    /// Acknowledged writes that the newest primary lacks, and another server still has.
    StrandedWrites,
    /// Writes that replaced a write which their client had not read.
    LostUpdates,
    /// Updates that were counted twice.
    DoubleCounts,
    /// Reads that missed an acknowledged write.
    StaleReads,
    /// Violations of the four session guarantees.
    #[strum(serialize = "broken session guarantees")]
    SessionViolations,
    /// Entries of the cache that differ from replicas which agree.
    OutdatedEntries,
    /// The times that two primaries accepted writes at once.
    SplitBrains,
    /// Operations that were refused, or whose outcome is unknown.
    Errors,
}

/// The state in which a run or a fork has ended.
#[derive(Clone, Copy)]
pub(crate) struct RunEnd<'a> {
    pub(crate) simulation: &'a Simulation,
    pub(crate) ledger: &'a Ledger,
    /// Zero for a fork, whose operations are not timed.
    pub(crate) slowest: Slowest,
}

impl<'a> From<&'a Timeline> for RunEnd<'a> {
    fn from(run: &'a Timeline) -> Self {
        Self {
            simulation: run.simulation(),
            ledger: run.ledger(),
            slowest: Slowest::default(),
        }
    }
}

/// Returns how often `kind` has occurred up to the playhead, as every comparison of two runs counts it.
pub fn anomaly_count(timeline: &Timeline, kind: AnomalyKind) -> u64 {
    RunEnd::from(timeline).anomalies(kind)
}

impl RunEnd<'_> {
    fn anomalies(self, kind: AnomalyKind) -> u64 {
        let ledger = self.ledger;
        match kind {
            AnomalyKind::StaleRead => ledger.tally.stale_reads,
            AnomalyKind::LostWrite => ledger.lost_writes(self.simulation),
            AnomalyKind::Unavailable => ledger.tally.refused + ledger.tally.timed_out,
            AnomalyKind::Broken(_)
            | AnomalyKind::LostUpdate
            | AnomalyKind::CountedTwice
            | AnomalyKind::SplitBrain => ledger.anomalies().count_of(kind),
        }
    }

    pub(crate) fn count(self, count: Count) -> u64 {
        let Self {
            simulation, ledger, ..
        } = self;
        let anomalies = |kind| self.anomalies(kind);
        match count {
            Count::LostWrites => anomalies(AnomalyKind::LostWrite),
            Count::StrandedWrites => ledger.stranded_writes(simulation).len() as u64,
            Count::LostUpdates => anomalies(AnomalyKind::LostUpdate),
            Count::DoubleCounts => anomalies(AnomalyKind::CountedTwice),
            Count::StaleReads => anomalies(AnomalyKind::StaleRead),
            Count::SessionViolations => SessionGuarantee::ALL
                .into_iter()
                .map(AnomalyKind::Broken)
                .map(anomalies)
                .sum(),
            Count::OutdatedEntries => ledger.outdated_cache_entries(simulation).len() as u64,
            Count::SplitBrains => anomalies(AnomalyKind::SplitBrain),
            Count::Errors => anomalies(AnomalyKind::Unavailable),
        }
    }
}

impl Rerun {
    /// Returns every count that differs.
    pub fn counts(&self) -> &[CountChange] {
        &self.counts
    }

    /// Returns the number of operations that fail only with the change.
    pub fn new_failures(&self) -> u64 {
        self.new_failures
    }

    /// Returns true if a count rises, if another write is lost, or if an operation fails that had succeeded.
    pub fn adds_anomaly(&self) -> bool {
        self.new_failures > 0 || self.moves_the_loss || self.counts.iter().any(CountChange::rises)
    }

    /// Returns the time of the slowest operation of this kind, if the change makes it longer.
    pub fn slower(&self, kind: OperationKind) -> Option<SimDuration> {
        let after = self.slowest_after.get(kind);
        let before = self.slowest_before.get(kind);
        (after > before.scaled(NOTABLE_LATENCY_PERCENT)).then_some(after)
    }

    /// Returns the sentences about the operations, unless the counts say everything.
    pub fn result_text(&self) -> Option<String> {
        (!self.results.is_empty()).then(|| self.results.join(". ") + ".")
    }

    /// Returns the sentence about the counts and latencies, in pieces between which a line may break.
    pub fn figure_texts(&self) -> Vec<String> {
        let counts = self.counts.iter().map(ToString::to_string);
        let mut figures: Vec<String> = counts.chain(self.latency_texts()).collect();
        if self.is_empty() {
            figures.push("no count changes".to_owned());
        }
        let length = figures.len();
        for (number, figure) in (1..).zip(&mut figures) {
            if number == 1 {
                *figure = capitalize(figure);
            }
            figure.push(if number == length { '.' } else { ',' });
        }
        figures
    }

    /// Returns only the figures that get worse, for a narrow column.
    pub fn drawbacks_text(&self) -> String {
        let rising = self.counts.iter().filter(|change| change.rises());
        join(
            rising.map(ToString::to_string).chain(self.latency_texts()),
            ", ",
        )
    }

    pub(crate) fn between(before: RunEnd<'_>, after: RunEnd<'_>) -> Self {
        let counts = Count::iter().map(|count| CountChange {
            count,
            before: before.count(count),
            after: after.count(count),
        });
        Self {
            results: Vec::new(),
            moves_the_loss: false,
            counts: counts
                .filter(|change| change.before != change.after)
                .collect(),
            new_failures: after
                .count(Count::Errors)
                .saturating_sub(before.count(Count::Errors)),
            slowest_before: before.slowest,
            slowest_after: after.slowest,
        }
    }

    /// Drops the sentences about single operations, for a run whose versions have other numbers than
    /// those that the user sees.
    pub(crate) fn keep_only_counts(&mut self) {
        self.results.clear();
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.counts.is_empty() && self.results.is_empty() && self.latency_texts().is_empty()
    }

    /// Adds the answer that `operation` got in the changed `run`.
    pub(crate) fn add_answer(&mut self, run: &Timeline, operation: &RunOperation) {
        let client = client_of(run, operation);
        self.results.push(match &operation.answer {
            Some(OperationOutcome::Found(found)) => {
                let verb = if is_second_person(&client) {
                    "read"
                } else {
                    "reads"
                };
                format!("{client} {verb} {}", found_text(run, operation.key, found))
            }
            _ => format!(
                "{} {} {}",
                possessive(&client),
                operation.act.verb(),
                ending_text(operation)
            ),
        });
    }

    /// Works like [`Self::add_answer`] for a `read` that is correct although it returns the same
    /// value as before. `missed` is the write that it had missed, as the changed `run` has it.
    pub(crate) fn add_unchanged_answer(
        &mut self,
        run: &Timeline,
        read: &RunOperation,
        kind: AnomalyKind,
        missed: Option<&RunOperation>,
    ) {
        let Some(OperationOutcome::Found(found)) = &read.answer else {
            return self.add_answer(run, read);
        };
        let verdict = if kind == AnomalyKind::Broken(SessionGuarantee::MonotonicReads) {
            "no longer after a newer value"
        } else if missed.is_some_and(|write| !has_succeeded(write)) {
            "is not stale, because the newer write is no longer acknowledged"
        } else {
            "that is now correct"
        };
        self.results.push(format!(
            "{} read still returns {}, but {verdict}",
            possessive(&client_of(run, read)),
            found_text(run, read.key, found)
        ));
    }

    /// Adds that the changed `run` has acknowledged `write` and has not lost it, and whether it
    /// loses another write instead.
    pub(crate) fn add_kept_write(&mut self, run: &Timeline, write: &RunOperation) {
        let owner = possessive(&client_of(run, write));

        self.results
            .push(format!("{owner} {} is not lost", write.act.verb()));
        // An unchanged total would hide that the loss has only moved.
        let is_total_unchanged = self
            .counts
            .iter()
            .all(|change| change.count != Count::LostWrites);
        if is_total_unchanged && RunEnd::from(run).count(Count::LostWrites) > 0 {
            self.results
                .push("Another write is lost instead".to_owned());
            self.moves_the_loss = true;
        }
    }

    /// Adds the answer to a `read` that was made beside `node`, on a `fork` of the changed `run`.
    /// It names the client, because a session's guarantees hold only for that session.
    pub(crate) fn add_probe(
        &mut self,
        run: &Timeline,
        fork: &Timeline,
        node: NodeId,
        read: &RunOperation,
    ) {
        let result = match &read.answer {
            Some(OperationOutcome::Found(found)) => {
                format!("read {}", found_text(fork, read.key, found))
            }
            _ => "get an error".to_owned(),
        };
        let replica = in_prose(fork.simulation().names().node(node));
        let client = if read.client.index() < run.simulation().clients().len() {
            mid_sentence(&client_of(run, read)).to_owned()
        } else {
            "a new client".to_owned()
        };
        self.results
            .push(format!("At {replica}, {client} would {result}"));
    }

    /// Adds that the changed `run` keeps the guarantee, if it does.
    pub(crate) fn add_verdict(&mut self, run: &Timeline, violation: &Violation) {
        if violation.is_ruled_out_in(run) {
            self.results
                .push(format!("{} is not violated", capitalize(violation.name)));
        }
    }

    /// Counts and describes the `failed` operations of the changed `run`, which had succeeded
    /// without the change. The total would hide a new error behind an old one that the change
    /// removes. `reported` already has a sentence, so it is not described again.
    pub(crate) fn add_failures(
        &mut self,
        run: &Timeline,
        mut failed: Vec<&RunOperation>,
        reported: Option<&RunOperation>,
    ) {
        self.new_failures = self.new_failures.max(failed.len() as u64);
        failed.retain(|failed| reported.is_none_or(|reported| reported.op != failed.op));
        let Some(first) = failed.first() else {
            return;
        };
        let is_alike = |reported: &RunOperation| {
            (reported.client, reported.act.kind()) == (first.client, first.act.kind())
        };
        let resembles_reported = reported.is_some_and(is_alike);
        let sentence = if failed.len() > 1 {
            let which = if reported.is_some() {
                "other operations"
            } else {
                "operations"
            };
            format!("{} {which} now fail", capitalize(&count_word(failed.len())))
        } else {
            let article = if resembles_reported { "Another" } else { "A" };
            let kind = if first.act.is_read() { "read" } else { "write" };
            let client = client_of(run, first);
            format!(
                "{article} {kind} by {} {}",
                mid_sentence(&client),
                ending_text(first)
            )
        };
        // An earlier failure comes first, because a failed write explains why a later read may
        // return the old value. A sentence that says "another" or "other" must come second.
        if failed.len() == 1
            && !resembles_reported
            && reported.is_none_or(|reported| first.op < reported.op)
        {
            self.results.insert(0, sentence);
        } else {
            self.results.push(sentence);
        }
    }

    fn latency_texts(&self) -> Vec<String> {
        let growth = |kind| {
            let after = short_duration(self.slower(kind)?);
            let before = short_duration(self.slowest_before.get(kind));
            (before != after).then(|| format!("{before} → {after}"))
        };
        match (growth(OperationKind::Read), growth(OperationKind::Write)) {
            (Some(read), Some(write)) if read == write => {
                vec![format!("slowest read and write {read}")]
            }
            (read, write) => {
                let read = read.map(|read| format!("slowest read {read}"));
                let write = write.map(|write| format!("slowest write {write}"));
                read.into_iter().chain(write).collect()
            }
        }
    }
}

impl fmt::Display for Rerun {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&join(
            self.result_text().into_iter().chain(self.figure_texts()),
            " ",
        ))
    }
}

impl CountChange {
    fn rises(&self) -> bool {
        self.after > self.before
    }
}

impl fmt::Display for CountChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = <&str>::from(self.count).to_lowercase();
        write!(f, "{name} {} → {}", self.before, self.after)
    }
}

fn client_of(run: &Timeline, operation: &RunOperation) -> String {
    client_name(run.simulation().names().client(operation.client))
}

fn ending_text(operation: &RunOperation) -> &'static str {
    match &operation.answer {
        _ if has_succeeded(operation) => "succeeds",
        Some(OperationOutcome::TimedOut { .. }) => "times out",
        Some(outcome) if outcome.is_refusal() => "is refused",
        Some(_) => "ends in an error",
        None => "gets no answer",
    }
}

fn found_text(run: &Timeline, key: KeyId, found: &KeyState) -> String {
    let names = run.simulation().names();
    if found.shows_nothing() {
        format!("no value for {}", names.key(key))
    } else {
        join(
            found.versions().iter().map(|version| names.write(version)),
            " and ",
        )
    }
}
