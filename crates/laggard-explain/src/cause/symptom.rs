//! Recognises a problem in another run, in which all operations begin at the same times.

use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind, run_history::RunOperation},
};
use laggard_sim::{
    KeyId, NodeId, NodeStatus, OperationOutcome, RunPosition, Simulation, WriteId,
    action::KeyOperation,
    data::{CrdtUpdate, Version},
};

use super::{observation::has_write, past::run_at, words::RunWords};
use crate::{
    answers::{ClientAnswer, has_succeeded},
    sentences::guarantee_text,
    subject::DiagnosisSubject,
};

/// A problem, with the operations by which it is recognised.
pub(super) struct Symptom<'a> {
    pub(super) timeline: &'a Timeline,
    pub(super) subject: &'a DiagnosisSubject,
    /// The operation that revealed the anomaly or the violation.
    witness: Option<&'a RunOperation>,
    /// The write that is missed or lost.
    write: Option<&'a RunOperation>,
}

/// How a run without the problem differs from the original.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum RerunOutcome {
    /// The operations that make up the problem succeed.
    Prevented,
    /// The lost write survives, but some running replica never gets it.
    Partial,
    /// The lost write is acknowledged and survives, but the newest primary lacks it.
    Stranded,
    /// The operation that failed still fails, but with another error or without any answer.
    OtherFailure,
    /// The write that failed at a primary succeeds, but only as an errant write at a replica.
    Errant,
    /// The operation that revealed the problem fails.
    WitnessFails,
    /// The write that was missed is still waiting for its answer when the read ends.
    WritePending,
    /// The write that was missed or overwritten fails.
    WriteFails,
}

impl<'a> Symptom<'a> {
    pub(super) fn new(
        timeline: &'a Timeline,
        subject: &'a DiagnosisSubject,
        write: Option<&'a RunOperation>,
    ) -> Self {
        let witness = match subject {
            DiagnosisSubject::Anomaly(anomaly) => witness_of(timeline, anomaly),
            DiagnosisSubject::Violation(violation) => violation.last_read(timeline),
            _ => None,
        };
        Self {
            timeline,
            subject,
            witness,
            write,
        }
    }

    /// Returns the position at which the problem was seen.
    pub(super) fn position(&self) -> RunPosition {
        match self.subject {
            DiagnosisSubject::Anomaly(anomaly) => anomaly.position,
            _ => self.timeline.position(),
        }
    }

    /// Returns true for a problem that is a state at the playhead, and not an event.
    pub(super) fn is_state(&self) -> bool {
        matches!(
            self.subject,
            DiagnosisSubject::Replica(..) | DiagnosisSubject::CacheEntry(..)
        )
    }

    /// Returns true if no later event of `other` can change whether it has the problem.
    pub(super) fn is_settled_in(&self, other: &Timeline) -> bool {
        let DiagnosisSubject::Anomaly(anomaly) = self.subject else {
            return false;
        };
        let is_an_answer = anomaly.kind == AnomalyKind::Unavailable
            || self.witness.is_some_and(|witness| witness.act.is_read());
        if is_an_answer {
            self.answer_in(other).is_some()
        } else {
            self.recurs_in(other)
        }
    }

    /// Returns false if `other` has forgotten an operation of the problem, or if its workload has made
    /// other requests.
    pub(super) fn can_judge(&self, other: &Timeline) -> bool {
        let has_forgotten = other.history().operations.forgotten() > 0;
        let needs_history =
            matches!(self.subject, DiagnosisSubject::Violation(_)) || self.witness.is_none();
        if has_forgotten && !self.is_state() && needs_history {
            return false;
        }
        let mut operations = [self.witness, self.write].into_iter().flatten();
        operations.all(|original| {
            let may_be_missing = has_forgotten || original.by_workload;
            !may_be_missing || other.history().counterpart(original).is_some()
        })
    }

    /// Returns how `other` avoids the problem, or `None` if it has the problem too.
    pub(super) fn outcome_in(&self, other: &Timeline) -> Option<RerunOutcome> {
        if self.recurs_in(other) {
            return self
                .fails_otherwise_in(other)
                .then_some(RerunOutcome::OtherFailure);
        }
        if self.misses_lost_write_in(other) {
            return None;
        }
        if self.is_errant_in(other) {
            return Some(RerunOutcome::Errant);
        }
        for original in [self.witness, self.write].into_iter().flatten() {
            let same = other.history().counterpart(original);
            if has_succeeded(original) && !same.is_some_and(has_succeeded) {
                return Some(
                    if self
                        .witness
                        .is_some_and(|witness| witness.op == original.op)
                    {
                        RerunOutcome::WitnessFails
                    } else if same.is_some_and(|same| same.answer.is_none()) {
                        RerunOutcome::WritePending
                    } else {
                        RerunOutcome::WriteFails
                    },
                );
            }
        }
        let Some(version) = self.lost_version_in(other) else {
            return Some(RerunOutcome::Prevented);
        };
        let stranded = other.ledger().stranded_writes(other.simulation());
        Some(if stranded.iter().any(|write| write.id == version.id) {
            RerunOutcome::Stranded
        } else if is_left_behind(other.simulation(), version) {
            RerunOutcome::Partial
        } else {
            RerunOutcome::Prevented
        })
    }

    /// Returns false if a rerun with this `outcome` only has the same harm in another form. A write
    /// that is not acknowledged ends an anomaly, but does not say why a replica is behind.
    pub(super) fn is_ended_by(&self, outcome: RerunOutcome) -> bool {
        match outcome {
            RerunOutcome::Prevented | RerunOutcome::Partial => true,
            RerunOutcome::Stranded | RerunOutcome::OtherFailure | RerunOutcome::Errant => false,
            RerunOutcome::WitnessFails => self.witness.is_some_and(|it| !it.act.is_read()),
            RerunOutcome::WritePending | RerunOutcome::WriteFails => !self.is_state(),
        }
    }

    /// Returns the clause that says how the run `other`, which has this `outcome`, ends the problem.
    pub(super) fn outcome_text(&self, outcome: RerunOutcome, other: &Timeline) -> String {
        let witness = self.name(self.witness);
        match outcome {
            RerunOutcome::Partial => format!("{witness} would have survived at some replicas"),
            RerunOutcome::WitnessFails => format!("{witness} would not have been acknowledged"),
            RerunOutcome::WriteFails => format!(
                "{}, because {} would not have been acknowledged",
                self.prevention_text(other),
                self.name(self.write)
            ),
            _ => self.prevention_text(other),
        }
    }

    /// Returns the clause that says that the run `other` does not have the harm of the original.
    fn prevention_text(&self, other: &Timeline) -> String {
        let witness = self.name(self.witness);
        match self.subject {
            _ if self.parted_primary().is_some() => "the two servers would agree".into(),
            DiagnosisSubject::Replica(..) => "the replica would not be behind".into(),
            DiagnosisSubject::CacheEntry(..) => "the cache would not be outdated".into(),
            DiagnosisSubject::Violation(violation) => self
                .changed_answer_text(other)
                .unwrap_or_else(|| format!("{} would have held", violation.name)),
            DiagnosisSubject::Anomaly(anomaly) => match anomaly.kind {
                AnomalyKind::StaleRead => format!("{witness} would not have been stale"),
                AnomalyKind::Broken(guarantee) => format!(
                    "{witness} would not have broken \"{}\"",
                    guarantee_text(guarantee)
                ),
                AnomalyKind::LostWrite => format!("{witness} would not have been lost"),
                AnomalyKind::LostUpdate => "this lost update would not have occurred".into(),
                AnomalyKind::SplitBrain => "there would have been no split brain".into(),
                AnomalyKind::CountedTwice => format!("{witness} would not have been counted again"),
                AnomalyKind::Unavailable => format!("{witness} would have succeeded"),
            },
        }
    }

    /// Says what the witness reads in `other`, unless that is the same as in the original.
    fn changed_answer_text(&self, other: &Timeline) -> Option<String> {
        let read = self.witness?;
        let same = other.history().counterpart(read)?;
        let words = RunWords::new(self.timeline, read.key);
        let before = words.quoted_values(read.key, read.found()?);
        let after = words.quoted_values(read.key, same.found()?);
        (before != after).then(|| format!("{} would have read {after}", words.actor(read)))
    }

    /// Returns `Ann's read`. Only an initial value has no operation.
    fn name(&self, operation: Option<&RunOperation>) -> String {
        let Some(original) = operation else {
            return "the value".to_owned();
        };
        let noun = match &*original.act {
            KeyOperation::Update(CrdtUpdate::Add(_) | CrdtUpdate::Remove(_)) => "update",
            act => act.verb_forms().noun,
        };
        format!(
            "{} {noun}",
            RunWords::new(self.timeline, original.key).owner(operation)
        )
    }

    /// If the problem is a lost write, returns the version that this write has in `other`.
    fn lost_version_in<'b>(&self, other: &'b Timeline) -> Option<&'b Version> {
        match self.subject {
            DiagnosisSubject::Anomaly(anomaly) if anomaly.kind == AnomalyKind::LostWrite => {
                let write = other.history().counterpart(self.write?)?;
                Some(&write.accepted.as_ref()?.version)
            }
            _ => None,
        }
    }

    /// Returns the primary from which the replica of the subject differs in silence, if it does.
    fn parted_primary(&self) -> Option<NodeId> {
        let DiagnosisSubject::Replica(node, key) = *self.subject else {
            return None;
        };
        self.timeline.simulation().silent_difference(node, key)
    }

    fn recurs_in(&self, other: &Timeline) -> bool {
        let simulation = other.simulation();
        if let (Some(primary), DiagnosisSubject::Replica(node, key)) =
            (self.parted_primary(), self.subject)
        {
            let digest = |node| simulation.held(node, *key).digest();
            let is_member = |node| simulation.owners(*key).any(|owner| owner == node);
            return !is_member(*node) || !is_member(primary) || digest(*node) != digest(primary);
        }
        match self.subject {
            DiagnosisSubject::Anomaly(anomaly) => self.has_anomaly(other, anomaly),
            DiagnosisSubject::Violation(violation) => !violation.is_ruled_out_in(other),
            DiagnosisSubject::Replica(node, key) => {
                // A replica that does not own the key in `other` has not caught up either.
                !simulation.owners(*key).any(|owner| owner == *node)
                    || other
                        .ledger()
                        .staleness(*key, simulation.held(*node, *key), simulation)
                        .is_some()
            }
            DiagnosisSubject::CacheEntry(_, key) => {
                // The checker judges an entry only while the replicas agree.
                let entries = other.ledger().outdated_cache_entries(simulation);
                !simulation.converged() || entries.iter().any(|entry| entry.key == *key)
            }
        }
    }

    /// Returns true if a write that failed at a primary is accepted in `other` by a server that is
    /// no primary. Only MariaDB and MySQL allow that.
    fn is_errant_in(&self, other: &Timeline) -> bool {
        let (DiagnosisSubject::Anomaly(anomaly), Some(failed)) = (self.subject, self.witness)
        else {
            return false;
        };
        // The witness of another anomaly has not failed, although it may have no answer yet.
        anomaly.kind == AnomalyKind::Unavailable
            && other.simulation().settings().has_binlog()
            && other
                .history()
                .counterpart(failed)
                .is_some_and(|same| was_at_primary(other, same) == Some(false))
            && was_at_primary(self.timeline, failed) == Some(true)
    }

    fn fails_otherwise_in(&self, other: &Timeline) -> bool {
        let failed = self.witness.filter(|witness| !has_succeeded(witness));
        failed.is_some_and(|witness| {
            let same = other.history().counterpart(witness);
            same.is_some_and(|same| ClientAnswer::of(same) != ClientAnswer::of(witness))
        })
    }

    /// Returns true if the read or the replica misses the write in `other` too, and is no longer
    /// called stale only because that write is lost there. A read is judged when it gets its answer,
    /// so a later loss does not count.
    fn misses_lost_write_in(&self, other: &Timeline) -> bool {
        let same = |operation| other.history().counterpart(operation);
        let Some(accepted) = self
            .write
            .and_then(same)
            .and_then(|it| it.accepted.as_ref())
        else {
            return false;
        };
        let is_lost_in = |run: &Timeline| {
            let losses = run.ledger().losses(run.simulation());
            losses.iter().any(|loss| loss.write == accepted.version.id)
        };
        if let DiagnosisSubject::Replica(node, _) = *self.subject {
            return !has_write(other.simulation(), node, &accepted.version) && is_lost_in(other);
        }
        let Some(read) = self.witness.filter(|witness| witness.act.is_read()) else {
            return false;
        };
        same(read)
            .filter(|same| ClientAnswer::of(same) == ClientAnswer::of(read))
            .and_then(|same| run_at(other, same.returned?.position))
            .is_some_and(|then| is_lost_in(&then) && !self.was_write_lost())
    }

    /// Returns true if the write was already lost in the original run when the problem was seen.
    fn was_write_lost(&self) -> bool {
        let write = self.write.and_then(RunOperation::write);
        run_at(self.timeline, self.position()).is_some_and(|then| {
            let losses = then.ledger().losses(then.simulation());
            losses.iter().any(|loss| Some(loss.write) == write)
        })
    }

    /// Returns the answer that the witness gets in `other`.
    fn answer_in<'b>(&self, other: &'b Timeline) -> Option<&'b OperationOutcome> {
        other.history().counterpart(self.witness?)?.answer.as_ref()
    }

    fn has_anomaly(&self, other: &Timeline, anomaly: &Anomaly) -> bool {
        let anomalies = other.ledger().anomalies();
        match anomaly.kind {
            AnomalyKind::Unavailable => !self.answer_in(other).is_some_and(OperationOutcome::is_ok),
            // A split brain concerns the cluster, whichever write reveals it.
            AnomalyKind::SplitBrain => anomalies.of(anomaly.kind).is_some(),
            _ => {
                let counterpart = self
                    .witness
                    .and_then(|original| other.history().counterpart(original));
                if self.witness.is_some() && counterpart.is_none() {
                    return false;
                }
                anomalies.iter().any(|found| {
                    (found.kind, found.key) == (anomaly.kind, anomaly.key)
                        && witness_of(other, found).map(|it| it.op) == counterpart.map(|it| it.op)
                })
            }
        }
    }
}

/// Returns true if some replicas hold `version`, and a running owner of its key lacks it.
fn is_left_behind(simulation: &Simulation, version: &Version) -> bool {
    let lacks = |node| {
        simulation.status(node) == NodeStatus::Up
            && !simulation.settings().arbiters().contains(&node)
            && !has_write(simulation, node, version)
    };
    simulation
        .node_ids()
        .any(|node| has_write(simulation, node, version))
        && simulation.owners(version.key).any(lacks)
}

/// Returns whether the server that accepted `write` was a primary then, or `None` if none accepted it.
fn was_at_primary(run: &Timeline, write: &RunOperation) -> Option<bool> {
    let then = run_at(run, write.accepted.as_ref()?.position)?;
    Some(then.simulation().is_primary(write.coordinator?))
}

/// Returns the operation that revealed an anomaly, or else the one that made its write.
fn witness_of<'a>(timeline: &'a Timeline, anomaly: &Anomaly) -> Option<&'a RunOperation> {
    match anomaly.op {
        Some(op) => timeline.history().operation(op),
        None => writer_of(timeline, anomaly.key, anomaly.write?),
    }
}

fn writer_of(timeline: &Timeline, key: KeyId, write: WriteId) -> Option<&RunOperation> {
    RunWords::new(timeline, key).write(key, write)?.operation
}
