//! Builds an explanation from the state of a replica and the results of the experiments.

use std::sync::Arc;

use laggard_run::check::{Staleness, StalenessExplanation, explain, run_history::RunOperation};
use laggard_sim::{
    DisplayNames, EventKind, Fact, KeyId, NodeId, NodeStatus, OperationId, OperationOutcome,
    SimDuration,
    action::Membership,
    data::{KeyState, Version},
};

use laggard_support::text::capitalize;

use crate::{
    cached_read::cached_read,
    calls::NotableCall,
    cause::{Cause, CauseDepth, RunWords, read_question, silent_difference_text, version_of},
    conflicts::{find_conflicts, has_stopped_behind, undecided_by_program},
    diagnosis::{DiagnosisResult, RepairPlan},
    fixes::{FixReport, SearchState},
    lagging_replica::lagging_replica,
    narrate::{EventCategory, Narrator},
    replication_state::ReplicationState,
    sentences::{
        FRESH_READ, OutlivedBy, ReplicaFinding, monitoring_text, outlived_text, prose_list,
        read_text, replication_lines, short_name, stranded_text,
    },
    short_timers::ShortTimer,
    subject::{DiagnosisSubject, troubled_keys},
};

/// Without a cause, [`Explanation::remarks`] returns this many sentences about the replica.
const MAX_SHOWN_FACTS: usize = 4;
/// A sentence names at most this many of the writes that a replica lacks.
const MAX_NAMED_WRITES: usize = 3;

/// Why something went wrong, what will repair it, and what would have prevented it.
#[derive(Debug, Clone, Default)]
pub struct Explanation {
    /// The whole explanation as sentences.
    pub lines: Vec<String>,
    /// The read that the question was about, if any.
    pub read: Option<OperationId>,
    /// What is being explained.
    pub subject: Option<DiagnosisSubject>,
    /// The question that is being answered.
    pub question: String,
    /// The cause, or `None` if nothing is wrong with the subject.
    pub cause: Option<Cause>,
    /// Sentences about the state of the replica at the playhead. Without a cause, they begin with
    /// the answer to `read`.
    pub facts: Vec<String>,
    /// What will repair the replica. `None` if it recovers by itself or no repair is known yet.
    pub repair: Option<String>,
    /// What would have prevented it, as far as the experiments have come.
    pub fixes: FixReport,
    /// A line for each simplification of the model that could reverse the outcome.
    pub simplifications: Vec<String>,
    /// The calls of a user's program that matter.
    pub calls: Arc<[NotableCall]>,
    /// True while a replay looks for those calls.
    pub awaits_calls: bool,
}

impl Explanation {
    /// Adds the result of a [search for calls](crate::calls::CallSearch).
    pub fn add_calls(&mut self, calls: Arc<[NotableCall]>, names: &DisplayNames) {
        self.lines
            .extend(calls.iter().flat_map(|call| call.sentences(names)));
        self.calls = calls;
    }

    /// Ends the explanation with these [lines](crate::simplification_lines). The caller finds them,
    /// because that takes a pass over the whole run.
    pub fn add_simplifications(&mut self, lines: &[String]) {
        self.lines.extend_from_slice(lines);
        self.simplifications.extend_from_slice(lines);
    }

    /// Returns the closing sentences of the cause, which follow its list of events. Without a
    /// cause, returns the first sentences of [`Self::facts`]. The simplifications come last.
    pub fn remarks(&self) -> Vec<&str> {
        let mut remarks: Vec<&str> = match &self.cause {
            Some(cause) => cause.closing_sentences().collect(),
            None => self
                .facts
                .iter()
                .take(MAX_SHOWN_FACTS)
                .map(String::as_str)
                .collect(),
        };
        remarks.extend(self.simplifications.iter().map(String::as_str));
        remarks
    }

    /// Returns the number of entries to choose from: each fix, and the list of all changes.
    pub fn choice_count(&self) -> usize {
        let has_all_changes = self.fixes.state == SearchState::Done;
        self.fixes.listed().count() + usize::from(has_all_changes)
    }
}

impl Narrator<'_> {
    /// Explains `subject` with the results that the experiments have produced so far. If `read` is
    /// given, the explanation begins with that read.
    pub fn explanation(
        self,
        subject: &DiagnosisSubject,
        read: Option<OperationId>,
        findings: &DiagnosisResult,
    ) -> Explanation {
        let cause = Cause::find_for_answer(self.timeline, subject, read, CauseDepth::Reruns);
        self.explanation_with(cause, subject, read, findings)
    }

    /// Works like [`Self::explanation`], for a caller that has kept the `cause`.
    pub fn explanation_with(
        self,
        cause: Option<Cause>,
        subject: &DiagnosisSubject,
        read: Option<OperationId>,
        findings: &DiagnosisResult,
    ) -> Explanation {
        let names = self.timeline.simulation().names();
        let facts = self.detail_lines(cause.as_ref(), subject, read);
        let mut lines = cause.as_ref().map_or_default(Cause::sentences);
        lines.extend_from_slice(&facts);
        let question = match (&cause, subject) {
            (Some(cause), _) => Some(cause.question.clone()),
            (None, DiagnosisSubject::Replica(node, _)) if read.is_none() => Some(format!(
                "What is the state of {}?",
                short_name(names.node(*node))
            )),
            (None, _) => read.and_then(|read| Some(read_question(self.timeline, read)?.text)),
        };
        let repair = match &findings.repair {
            Some(RepairPlan::ByItself(_)) => None,
            _ => findings.repair_text(&names),
        };
        lines.extend(findings.repair_text(&names));
        lines.extend(findings.fixes.sentences());
        Explanation {
            lines,
            read,
            subject: Some(subject.clone()),
            question: question.unwrap_or_else(|| "Why?".into()),
            cause,
            facts,
            repair,
            fixes: findings.fixes.clone(),
            ..Explanation::default()
        }
    }

    /// Returns the details about `subject` that `cause` does not give.
    fn detail_lines(
        self,
        cause: Option<&Cause>,
        subject: &DiagnosisSubject,
        read: Option<OperationId>,
    ) -> Vec<String> {
        let simulation = self.timeline.simulation();
        let report = |node, key| explain(node, key, simulation, self.timeline.ledger());

        let mut lines = Vec::new();
        if cause.is_none()
            && let Some(read) = read
        {
            lines.extend(self.read_lines(read).unwrap_or_default());
        }
        match subject {
            DiagnosisSubject::Replica(node, key) => {
                let report = report(*node, *key);
                lines.extend(self.replica_lines(&report));
                lines.extend(status_line(simulation.status(*node)));
                if report.staleness.is_some() {
                    lines.extend(ShortTimer::find(simulation).map(|timer| timer.text(simulation)));
                }
            }
            DiagnosisSubject::Anomaly(anomaly) => {
                // A read that the cache answered has asked no replica.
                if cached_read(self.timeline, anomaly).is_none() {
                    let replica = lagging_replica(self.timeline, anomaly);
                    let report = report(replica, anomaly.lagging_key());
                    if report.staleness.is_some() {
                        lines.extend(self.replica_lines(&report));
                    }
                }
            }
            DiagnosisSubject::CacheEntry(..) | DiagnosisSubject::Violation(_) => {}
        }
        lines
    }

    /// Describes the answer to a read. Returns `None` if the run has forgotten the answer.
    fn read_lines(self, read: OperationId) -> Option<Vec<String>> {
        self.timeline.ledger().answered(read)?;
        let is_answer =
            |fact: &&Fact| matches!(fact.kind, EventKind::Answered { op, .. } if op == read);
        let line = self.line(self.timeline.fact_log().facts().rev().find(is_answer)?)?;
        let mut lines = vec![read_text(&line.text, line.position.time)];
        if line.category == EventCategory::Read {
            let operation = self.timeline.history().operation(read);
            lines.push(FRESH_READ.to_owned());
            lines.extend(operation.and_then(|operation| self.only_in_cache_line(operation)));
        }
        Some(lines)
    }

    /// Returns a sentence if the cache answered `read` with a version that the store has lost, or
    /// that has expired there.
    fn only_in_cache_line(self, read: &RunOperation) -> Option<String> {
        let Some(OperationOutcome::Found(KeyState::One(version))) = &read.answer else {
            return None;
        };
        if read.cached.is_none() || version.is_expired() {
            return None;
        }
        let simulation = self.timeline.simulation();
        let losses = self.timeline.ledger().losses(simulation);
        let is_held = |node| simulation.held(node, read.key).contains(version);
        let has_expired = |node| simulation.time_left(node, version) == Some(SimDuration::ZERO);
        let is_lost = losses.iter().any(|loss| loss.write == version.id);
        let cause = if is_lost && !simulation.node_ids().any(is_held) {
            OutlivedBy::Loss
        } else if simulation.owners(read.key).all(has_expired) {
            OutlivedBy::Expiry
        } else {
            return None;
        };
        Some(outlived_text(
            cause,
            &simulation.names().write(version).text,
        ))
    }

    /// Says what a replica holds and lacks of a key, whom it follows, and whether it replicates.
    fn replica_lines(self, report: &StalenessExplanation) -> Vec<String> {
        let simulation = self.timeline.simulation();
        let node = report.node;
        let mut lines = self.data_lines(report);
        if let Some(state) = ReplicationState::of(simulation, node) {
            lines.extend(replication_lines(simulation, node, state));
        }
        // Monitoring is worth a sentence where it can hide a problem.
        let is_wrong =
            report.staleness.is_some() || simulation.silent_difference(node, report.key).is_some();
        if is_wrong
            && simulation.status(node) == NodeStatus::Up
            && let Some(view) = simulation.sql_view(node)
        {
            lines.extend(monitoring_text(node, &view, &simulation.names()));
        }
        lines
    }

    /// Describes the state of a key at a replica. The replica is called stale only if it owns the
    /// key and is neither in conflict with another replica nor parted from its primary.
    fn data_lines(self, report: &StalenessExplanation) -> Vec<String> {
        if let Some(finding) = self.non_owner_finding(report.node, report.key) {
            return vec![self.finding_line(report, &finding)];
        }
        if let Some(difference) = silent_difference_text(self.timeline, report.node, report.key) {
            return vec![format!("{}.", capitalize(&difference))];
        }
        if let Some(line) = self.conflict_line(report) {
            return vec![line];
        }
        match &report.staleness {
            Some(staleness) => self.stale_replica_lines(report, staleness),
            None => self.complete_replica_lines(report),
        }
    }

    /// Says what a replica shows, and which acknowledged writes it does not.
    fn contents_line(self, report: &StalenessExplanation) -> String {
        let simulation = self.timeline.simulation();
        let names = simulation.names();
        let held = simulation.held(report.node, report.key);
        let shown = if held.shows_nothing() {
            format!("no value for {}", names.key(report.key))
        } else {
            RunWords::new(self.timeline, report.key).quoted_values(report.key, held)
        };
        let missing = report
            .staleness
            .iter()
            .flat_map(|it| it.missing.iter().rev());
        let (logged, absent): (Vec<_>, Vec<_>) = missing
            .filter_map(|write| version_of(self.timeline, report.key, *write))
            .partition(|version| simulation.hiding(version).any(|node| node == report.node));
        let list = |versions: &[&Version]| {
            prose_list(
                versions.iter().map(|it| names.write(it).text),
                MAX_NAMED_WRITES,
            )
        };
        let mut clauses = vec![format!("It holds {shown}")];
        if !logged.is_empty() {
            clauses.push(format!("has {} only in its log", list(&logged)));
        }
        if !absent.is_empty() {
            clauses.push(format!("lacks {}", list(&absent)));
        }
        clauses.join(", and ") + "."
    }

    fn finding_line(self, report: &StalenessExplanation, finding: &ReplicaFinding<'_>) -> String {
        finding.text(report.node, report.key, &self.timeline.simulation().names())
    }

    /// Returns the finding for a replica that has left the cluster or does not own `key`.
    fn non_owner_finding(self, node: NodeId, key: KeyId) -> Option<ReplicaFinding<'static>> {
        let simulation = self.timeline.simulation();
        let owners: Vec<NodeId> = simulation.owners(key).collect();
        if simulation.membership(node) == Membership::Left {
            Some(ReplicaFinding::HasLeft)
        } else if owners.contains(&node) {
            None
        } else if simulation.held(node, key).is_empty() {
            Some(ReplicaFinding::NoCopy { owners })
        } else {
            Some(ReplicaFinding::UnreadCopy { owners })
        }
    }

    fn conflict_line(self, report: &StalenessExplanation) -> Option<String> {
        if has_stopped_behind(self.timeline, report.node, report.key) {
            return None;
        }
        let conflicts = find_conflicts(self.timeline, report.key);
        let conflict = conflicts.get(report.node.index())?.as_ref()?;
        let finding = ReplicaFinding::Conflict {
            here: &conflict.here,
            other: conflict.with,
            there: &conflict.there,
        };
        Some(self.finding_line(report, &finding))
    }

    /// Describes a replica that misses no write which the ledger remembers. That is not said if it
    /// has lost its disk, or if a user's program shows a concurrent write at another replica.
    fn complete_replica_lines(self, report: &StalenessExplanation) -> Vec<String> {
        let simulation = self.timeline.simulation();
        if let Some(conflict) = undecided_by_program(simulation, report.node, report.key) {
            return vec![self.finding_line(report, &ReplicaFinding::Undecided(&conflict))];
        }
        if report.lost_disk.is_some() {
            return vec![self.finding_line(report, &ReplicaFinding::LostDisk)];
        }
        let finding = match troubled_keys(self.timeline, report.node).next() {
            Some(_) => ReplicaFinding::CompleteKey,
            None => ReplicaFinding::Complete,
        };
        vec![
            self.finding_line(report, &finding),
            self.contents_line(report),
        ]
    }

    /// Says how far a replica is behind, what it lacks, and which of those writes are stranded.
    fn stale_replica_lines(
        self,
        report: &StalenessExplanation,
        staleness: &Staleness,
    ) -> Vec<String> {
        let mut lines = vec![self.lag_line(report, staleness), self.contents_line(report)];
        if report.lost_disk.is_some() {
            lines.push(self.finding_line(report, &ReplicaFinding::LostDisk));
        }
        lines.extend(self.stranded_write_lines(report));
        lines
    }

    fn lag_line(self, report: &StalenessExplanation, staleness: &Staleness) -> String {
        let versions = staleness.versions;
        let age = self.timeline.position().time.since(staleness.since);
        // A replica that lost data after the write may have had the write until then, so the age
        // of the write does not tell how long the replica has been behind.
        let gap = self.timeline.ledger().last_gap(report.node, report.key);
        let finding = if gap.is_some_and(|gap| gap.position.time > staleness.since) {
            ReplicaFinding::StaleSinceGap { versions, age }
        } else {
            ReplicaFinding::Stale {
                versions,
                time: age,
            }
        };
        self.finding_line(report, &finding)
    }

    /// Returns a sentence for each missing write that the newest primary lacks too, although
    /// another server still has it.
    fn stranded_write_lines(self, report: &StalenessExplanation) -> Vec<String> {
        let simulation = self.timeline.simulation();
        let Some(newest_primary) = simulation.newest_primary() else {
            return Vec::new();
        };
        let names = simulation.names();
        let reason = stranded_text(newest_primary, &names);
        let stranded = self.timeline.ledger().stranded_writes(simulation);
        report
            .traces
            .iter()
            .filter(|trace| stranded.iter().any(|write| write.id == trace.write))
            .map(|trace| {
                format!(
                    "The write {} is stranded: {reason}.",
                    names.version(trace.name)
                )
            })
            .collect()
    }
}

fn status_line(status: NodeStatus) -> Option<String> {
    match status {
        NodeStatus::Up => None,
        NodeStatus::Crashed => Some("The replica is down.".into()),
        NodeStatus::Frozen => Some("The replica is frozen.".into()),
    }
}

#[cfg(test)]
mod tests {

    use laggard_testkit::scenario;

    use super::*;
    use crate::diagnosis::Diagnosis;

    /// Runs `script` on two replicas that gossip, and explains the state of key `x` at `node`.
    fn explained(node: u16, script: &str) -> String {
        let yaml = format!(
            "
title: Disks
cluster:
  replicas: [a, b]
  replication: {{leaderless: {{n: 2, write: one, read: one, anti_entropy: {{every: 1s, style: push_pull}}}}}}
network: {{latency: 20ms}}
clients: [{{name: ann, at: a}}, {{name: ben, at: b}}]
data: {{x: 0}}
script:
{script}"
        );
        let scenario = scenario(&yaml);
        let seed = scenario.seed;
        let timeline = crate::headless::run(&Arc::new(scenario), seed, |_, _| {}).timeline;
        let subject = DiagnosisSubject::Replica(NodeId(node), KeyId(0));
        let findings = Diagnosis::new(&timeline, &subject).finish();
        Narrator {
            timeline: &timeline,
        }
        .explanation(&subject, None, &findings)
        .facts
        .join(" ")
    }

    #[test]
    fn replicas_with_concurrent_writes_are_in_conflict_and_neither_is_fresh() {
        let apart = "  - isolate: b\n  - write: {by: ann, key: x, value: 1}\n  - write: {by: ben, key: x, value: 2}\n";
        for (node, holds) in [
            (
                0,
                "Replica a is IN CONFLICT: it holds 1 (v2), replica b holds 2 (v3)",
            ),
            (1, "Replica b is IN CONFLICT"),
        ] {
            let report = explained(node, apart);
            assert!(
                report.starts_with(holds) && !report.contains("fresh"),
                "{report}"
            );
        }
    }

    #[test]
    fn a_replica_without_a_copy_is_neither_stale_nor_fresh() {
        let yaml = "title: Few\ncluster: {replicas: [a, b, c], replication: {leaderless: {n: 1}}}\ndata: {x: 0}\n\
                    script:\n  - write: {by: you, key: x, value: 1}\n";
        let scenario = scenario(yaml);
        let seed = scenario.seed;
        let timeline = crate::headless::run(&Arc::new(scenario), seed, |_, _| {}).timeline;
        let explained = |node| {
            let subject = DiagnosisSubject::Replica(node, KeyId(0));
            let findings = Diagnosis::new(&timeline, &subject).finish();
            Narrator {
                timeline: &timeline,
            }
            .explanation(&subject, None, &findings)
            .lines
            .join(" ")
        };
        let reports = [0, 1, 2].map(|node| explained(NodeId(node)));
        let without = reports
            .iter()
            .filter(|report| report.contains("does not store x, whose replicas are "));
        assert_eq!(without.count(), 2, "{reports:?}");
        assert!(
            !reports.iter().any(|report| report.contains("STALE")),
            "{reports:?}"
        );
    }

    #[test]
    fn a_replica_that_lost_its_disk_is_not_called_fresh() {
        let report = explained(1, "  - destroy: b\n");
        assert!(
            report.starts_with("Replica b is STALE") && report.contains("it lost its disk."),
            "{report}"
        );
    }

    #[test]
    fn a_write_lost_everywhere_is_not_blamed_on_missing_repair() {
        let lost = "  - isolate: b\n  - write: {by: ann, key: x, value: 1}\n  - pause: 1s\n  - destroy: a\n  - heal: all\n";
        let report = explained(1, lost);
        assert!(
            report.contains("b has every acknowledged write")
                && !report.contains("nothing repairs"),
            "{report}"
        );
    }
}
