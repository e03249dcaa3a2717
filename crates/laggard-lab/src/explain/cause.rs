//! Finds the cause of the problem that is being explained. `sentences::CauseStep` puts it into
//! words.

use laggard_run::Timeline;
use laggard_run::check::{
    Anomaly, AnomalyKind,
    run_history::{FaultKind, RunOperation},
};
use laggard_sim::{
    KeyId, NodeId, OperationOutcome, SharedSort, SimDuration, SimTime, WriteId,
    action::NodeFault,
    data::{CausalOrder, ClockKind, KeyState, Timestamp, Version},
};

use super::{
    cache_cause::cached_read,
    lagging_replica::late_copy,
    write_facts::{short_value, written_version},
};
use crate::{
    Explanation, ReplicaFreshness, Snapshot,
    diagnosis::DiagnosisSubject,
    sentences::{
        Cause, CauseStep, Confirmation, ConflictRule, CopyState, LossCause, Question, ReadSource,
        StepKind, StepPart, WriteKind, WriteWords,
    },
    snapshot::cache::SnapshotCache,
};

const MAX_STEPS: usize = 3;
/// A step shows at most this many siblings.
const MAX_CHIPS: usize = 2;

/// A write that a replica or a read misses.
pub(super) struct MissedVersion<'a> {
    version: &'a Version,
    words: WriteWords,
    /// The step that says where the write came from.
    pub(super) origin: CauseStep,
}

impl Snapshot {
    /// Returns the cause of the problem that is being explained, or `None` if there is no such
    /// problem.
    pub fn cause(&self) -> Option<Cause> {
        let mut cause = match self.explanation.subject.as_ref()? {
            DiagnosisSubject::Anomaly(anomaly) => self.anomaly_cause(anomaly),
            DiagnosisSubject::Replica(node, key) => self.replica_cause(*node, *key),
            DiagnosisSubject::Overwrite(_) => return None,
        };
        cause
            .steps
            .shared_sort_by_key(|step| step.at.unwrap_or(SimTime(u64::MAX)));
        Some(cause)
    }

    /// Returns the cause of an anomaly, a conflict or a stale replica, for callers that have no
    /// laboratory. Returns `None` if `explanation` is about anything else.
    pub fn plain_cause(timeline: &Timeline, explanation: &Explanation) -> Option<Cause> {
        let key = match explanation.subject.as_ref()? {
            DiagnosisSubject::Anomaly(anomaly) => anomaly.key,
            DiagnosisSubject::Replica(_, key) if explanation.read.is_none() => *key,
            DiagnosisSubject::Replica(..) | DiagnosisSubject::Overwrite(_) => return None,
        };
        let mut snapshot = Self::of(timeline, key, &mut SnapshotCache::default());
        snapshot
            .explanation
            .subject
            .clone_from(&explanation.subject);
        snapshot.cause().filter(|cause| !cause.steps.is_empty())
    }

    fn anomaly_cause(&self, anomaly: &Anomaly) -> Cause {
        let cause = if anomaly.kind == AnomalyKind::LostWrite {
            self.lost_write_cause(anomaly)
        } else if anomaly.kind == AnomalyKind::CountedTwice {
            None
        } else if anomaly.dependency.is_some() {
            self.broken_order_cause(anomaly)
        } else if cached_read(&self.run, anomaly).is_some() {
            self.cache_cause(anomaly)
        } else {
            self.stale_read_cause(anomaly)
        };
        cause.unwrap_or_else(|| evidence_cause(anomaly))
    }

    fn stale_read_cause(&self, anomaly: &Anomaly) -> Option<Cause> {
        let stale = self.stale_read(anomaly)?;
        let write = match stale.missed {
            Some((operation, _)) => operation.write()?,
            None => anomaly.write?,
        };
        let MissedVersion {
            version,
            words,
            origin,
        } = self.missed_version(anomaly.key, write)?;
        let client = self.short_client_name(stale.read);
        let source = match self.quorum_of(stale.read) {
            [] if stale.read.contacts.last() != Some(&anomaly.node) => ReadSource::Relayed {
                contact: self.contact_name(stale.read),
                source: self.short_replica_name(anomaly.node),
            },
            [] => ReadSource::At(self.contact_name(stale.read)),
            [only] if stale.read.asked.len() == 1 => {
                ReadSource::Only(self.short_replica_name(*only))
            }
            several => ReadSource::Answers(self.short_replica_names(several)),
        };
        let found = self.chips(stale.read.key, stale.found);
        let mut steps = vec![
            origin,
            CauseStep::stale_read(anomaly.at.at, &client, &source, found),
        ];
        let mut copy = self.copy_state(version, stale.replica);
        if let CopyState::CaughtUp(_) = copy {
            copy = late_copy(&self.run, anomaly, write, stale.replica).unwrap_or(copy);
        }
        // A replica that caught up before the answer explains nothing.
        if !matches!(copy, CopyState::CaughtUp(Some(at)) if at < anomaly.at.at) {
            let replica = self.short_replica_name(stale.replica);
            let step = CauseStep::copy(self.run.position().at, &words, &replica, copy);
            // The sort is stable, so a cause in the instant of the read must come before the read.
            let place = if let CopyState::Absent(_) = copy {
                1
            } else {
                2
            };
            steps.insert(place, step);
        }
        let value = self.held_text(stale.read.key, stale.found);
        Some(Cause {
            question: Question::Read {
                client: &client,
                value: &value,
            }
            .text(),
            steps,
        })
    }

    /// Returns the cause of a broken guarantee on writes, which ends with the copy of the write that
    /// was overtaken.
    fn broken_order_cause(&self, anomaly: &Anomaly) -> Option<Cause> {
        let (key, write) = anomaly.dependency?;
        let missed = self.missed_version(key, write)?;
        let replica = self.short_replica_name(anomaly.node);
        let copy = self.copy_state(missed.version, anomaly.node);
        let now = self.run.position().at;
        let mut cause = evidence_cause(anomaly);
        cause.steps.push(CauseStep::overtaken_copy(
            now,
            &missed.words,
            &replica,
            copy,
        ));
        Some(cause)
    }

    /// Returns a write of `key` or its initial value, or `None` if the run has forgotten the write.
    pub(super) fn missed_version(&self, key: KeyId, write: WriteId) -> Option<MissedVersion<'_>> {
        let initial = self.run.ledger().initial_version(key);
        if let Some(version) = initial.filter(|initial| initial.id == write) {
            let value = version.value.to_string();
            let words = WriteWords {
                client: String::new(),
                replica: String::new(),
                kind: WriteKind::Value,
                text: short_value(&value),
                value,
                number: Some(version.number),
            };
            let origin = CauseStep::initial_value(&words);
            return Some(MissedVersion {
                version,
                words,
                origin,
            });
        }
        let operation = self.writing_operation(write)?;
        let words = self.write_words(operation)?;
        Some(MissedVersion {
            version: written_version(operation)?,
            origin: self.write_step(operation, &words)?,
            words,
        })
    }

    fn lost_write_cause(&self, anomaly: &Anomaly) -> Option<Cause> {
        let write = self.writing_operation(anomaly.write?)?;
        let version = written_version(write)?;
        let words = self.write_words(write)?;
        let cause = self.loss_cause(version);
        let mut steps = Vec::new();
        match cause {
            LossCause::RolledBack(role) => {
                steps.push(self.write_step(write, &words)?);
                steps.extend(self.promotion_step(anomaly, &words, role));
            }
            LossCause::StorageLost | LossCause::NeverStored => {
                steps.push(self.write_step(write, &words)?);
                steps.extend(self.storage_fault_step(anomaly));
            }
            _ => match self.winner_over(version) {
                Some(winner) if winner.write() < write.write() => {
                    steps.extend(self.rival_steps(winner, write)?);
                }
                Some(winner) => steps.extend(self.rival_steps(write, winner)?),
                None => steps.push(self.write_step(write, &words)?),
            },
        }
        steps.push(CauseStep::loss(anomaly.at.at, &words, &cause));
        Some(Cause {
            question: Question::Loss(&words).text(),
            steps,
        })
    }

    fn write_step(&self, write: &RunOperation, words: &WriteWords) -> Option<CauseStep> {
        let is_acknowledged = write.answer.as_ref().is_some_and(OperationOutcome::is_ok);
        let confirmation = match (write.returned, self.quorum_of(write)) {
            (None, _) => Confirmation::NotAcknowledged,
            _ if !is_acknowledged => Confirmation::NotAcknowledged,
            (_, [only]) if write.contacts.last() == Some(only) => Confirmation::Alone,
            (Some(returned), []) => Confirmation::After(returned.at.at.since(write.invoked.at.at)),
            (_, several) => Confirmation::By(self.short_replica_names(several)),
        };
        Some(CauseStep::write(
            write.accepted.as_ref()?.at.at,
            words,
            &confirmation,
        ))
    }

    /// Returns the steps that describe two writes of one key, with their timestamps if the
    /// timestamps decide the winner.
    fn rival_steps(&self, first: &RunOperation, second: &RunOperation) -> Option<[CauseStep; 2]> {
        let earlier = first.accepted.as_ref()?;
        let later = second.accepted.as_ref()?;
        let first_words = self.write_words(first)?;
        let second_words = self.write_words(second)?;
        let mut stamps = [None, None];
        if self.conflict_rule(first.key) == ConflictRule::LastWriteWins {
            let pair = [earlier.version.stamp, later.version.stamp];
            stamps = timestamp_texts(pair, self.view.settings.clocks).map(Some);
        }
        let is_concurrent = later.version.relation(&earlier.version) == CausalOrder::Concurrent;
        // A history that was cut short makes an ancestor look concurrent.
        let is_unseen = is_concurrent && !later.version.covers(&earlier.version);
        let unseen = is_unseen.then_some(&first_words);
        Some([
            CauseStep::rival_write(earlier.at.at, &first_words, stamps[0].as_deref(), None),
            CauseStep::rival_write(later.at.at, &second_words, stamps[1].as_deref(), unseen),
        ])
    }

    /// Returns the last promotion before a loss.
    fn promotion_step(
        &self,
        anomaly: &Anomaly,
        words: &WriteWords,
        role: &str,
    ) -> Option<CauseStep> {
        let record = self.run.ledger().record(anomaly.key, anomaly.write?)?;
        let promotion = self
            .promotions(usize::MAX)
            .find(|promotion| promotion.at <= anomaly.at)?;
        let lacked_it = record.accepted < promotion.at
            && record
                .reflected(promotion.node)
                .is_none_or(|at| at > promotion.at.at);
        let replica = self.short_replica_name(promotion.node);
        Some(CauseStep::promotion(
            promotion.at.at,
            &replica,
            role,
            lacked_it.then_some(words),
        ))
    }

    /// Returns the last crash or loss of a disk between a write and its loss.
    fn storage_fault_step(&self, anomaly: &Anomaly) -> Option<CauseStep> {
        let record = self.run.ledger().record(anomaly.key, anomaly.write?)?;
        let faults = self.operations.faults.iter().rev();
        let mut between =
            faults.filter(|fault| (record.accepted..=anomaly.at).contains(&fault.at.at));
        between.find_map(|found| match found.kind {
            FaultKind::Node {
                node,
                fault: fault @ (NodeFault::Crash | NodeFault::Destroy),
                ..
            } => Some(CauseStep::storage_fault(
                found.at.at.at,
                &self.short_replica_name(node),
                fault,
            )),
            _ => None,
        })
    }

    fn replica_cause(&self, node: NodeId, key: KeyId) -> Cause {
        let explains_state = key == self.focus && self.explanation.read.is_none();
        let cause = match self.freshness(node) {
            ReplicaFreshness::InConflict if explains_state => self.conflict_cause(),
            ReplicaFreshness::Stale(_) if explains_state => self.stale_replica_cause(node),
            _ => None,
        };
        cause.unwrap_or_else(|| {
            let facts = self.explanation.facts.iter().take(MAX_STEPS);
            let read = self
                .explanation
                .read
                .and_then(|read| self.operations.operation(read));
            let question = match read.map(|read| (read, &read.answer)) {
                Some((read, Some(OperationOutcome::Found(found)))) => Question::Read {
                    client: &self.short_client_name(read),
                    value: &self.held_text(read.key, found),
                }
                .text(),
                _ => Question::Replica(&self.short_replica_name(node)).text(),
            };
            Cause {
                question,
                steps: facts
                    .map(|fact| CauseStep::plain(None, StepKind::Past, fact))
                    .collect(),
            }
        })
    }

    fn conflict_cause(&self) -> Option<Cause> {
        let [first, second] = self.conflicting_writes()?;
        let mut steps = Vec::from(self.rival_steps(first, second)?);
        steps.push(CauseStep::conflict_rule(self.conflict_rule(self.focus)));
        Some(Cause {
            question: Question::Conflict.text(),
            steps,
        })
    }

    fn stale_replica_cause(&self, node: NodeId) -> Option<Cause> {
        let staleness = self.convergence.staleness.get(node.index())?.as_ref()?;
        let MissedVersion {
            version,
            words,
            origin,
        } = self.missed_version(self.focus, *staleness.missing.first()?)?;
        let replica = self.short_replica_name(node);
        let now = self.run.position().at;
        let held = self.chips(self.focus, self.run.simulation().held(node, self.focus));
        let copy = self.copy_state(version, node);
        let steps = vec![
            origin,
            CauseStep::stale_replica(now, &replica, held),
            CauseStep::copy(now, &words, &replica, copy),
        ];
        Some(Cause {
            question: Question::Behind(&replica).text(),
            steps,
        })
    }

    /// Returns a chip for each version of a state.
    pub(super) fn chips(&self, key: KeyId, held: &KeyState) -> Vec<StepPart> {
        if held.versions().is_empty() {
            return vec![StepPart::Text("nothing.".into())];
        }
        let is_crdt = self.view.settings.is_crdt(key);
        let mut chips = Vec::new();
        for version in held.versions().iter().take(MAX_CHIPS) {
            let value = version.value.to_string();
            let number = if is_crdt {
                None
            } else {
                self.version_number(version.id)
            };
            let label = short_value(&version.value_text());
            chips.push(StepPart::version(value, &label, number));
        }
        if held.versions().len() > MAX_CHIPS {
            chips.push(StepPart::Text("and more.".into()));
        }
        chips
    }
}

/// Returns the evidence of an anomaly that has no steps of its own.
fn evidence_cause(anomaly: &Anomaly) -> Cause {
    let first = anomaly.evidence.len().saturating_sub(MAX_STEPS);
    let mut steps: Vec<CauseStep> = anomaly.evidence[first..]
        .iter()
        .map(|evidence| {
            CauseStep::plain(
                Some(evidence.at.at),
                StepKind::Past,
                format!("{}.", evidence.text),
            )
        })
        .collect();
    if let Some(last) = steps.last_mut() {
        last.kind = StepKind::Trouble;
    }
    Cause {
        question: Question::Anomaly(anomaly.kind).text(),
        steps,
    }
}

/// Returns two timestamps with as many decimals as it takes to tell them apart.
fn timestamp_texts(stamps: [Timestamp; 2], clocks: ClockKind) -> [String; 2] {
    const MAX_DECIMALS: usize = 9;
    if clocks == ClockKind::Lamport {
        return stamps.map(|stamp| stamp.time.to_string());
    }
    let seconds = |stamp: Timestamp, decimals: usize| {
        let sign = if stamp.time < 0 { "-" } else { "" };
        let seconds = SimDuration(stamp.time.unsigned_abs()).as_secs_f64();
        format!("{sign}{seconds:.decimals$} s")
    };
    let [first, second] = stamps;
    let decimals =
        (1..=MAX_DECIMALS).find(|decimals| seconds(first, *decimals) != seconds(second, *decimals));
    match decimals {
        Some(decimals) => stamps.map(|stamp| seconds(stamp, decimals)),
        None if first == second => stamps.map(|stamp| seconds(stamp, 1)),
        // Hybrid clocks count the events of one instant.
        None => stamps.map(|stamp| format!("{} + {}", seconds(stamp, 1), stamp.count)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_timestamps_never_look_equal() {
        let texts = |first, second| timestamp_texts([first, second], ClockKind::Hlc);
        let at = Timestamp::at;
        assert_eq!(
            texts(at(2_100_000_000), at(2_600_000_000)),
            ["2.1 s", "2.6 s"]
        );
        assert_eq!(
            texts(at(2_101_000_000), at(2_103_000_000)),
            ["2.101 s", "2.103 s"]
        );
        assert_eq!(texts(at(-500_000_000), at(0)), ["-0.5 s", "0.0 s"]);
        assert_eq!(
            texts(at(0), Timestamp { time: 0, count: 1 }),
            ["0.0 s + 0", "0.0 s + 1"]
        );
    }
}
