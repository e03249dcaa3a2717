//! Builds an explanation from the state of a replica and the results of the experiments. Also
//! explains why a script would wait for ever.

use laggard_preset::as_step;
use laggard_run::{
    Timeline,
    check::{StalenessExplanation, explain, run_history::RunOperation},
};
use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, NodeStatus, OperationId, OperationOutcome, SharedSort,
    SimDuration,
    action::{Command, Membership},
    data::KeyState,
};
use laggard_support::text::join;

use crate::{
    cached_read::cached_read,
    cause::{Cause, CauseDepth, read_question, short_name},
    conflicts::{VersionConflict, find_conflicts, undecided_by_program},
    diagnosis::{DeliveryPreviews, DiagnosisResult, RepairPlan, delivery_effects},
    fixes::{FixReport, SearchState},
    lagging_replica::lagging_replica,
    narrate::{EventCategory, Narrator},
    quiescence::EndlessWait,
    sentences::{
        FRESH_READ, OutlivedBy, ReplicaBehind, ReplicaFinding, commands_text, delivery_text,
        endless_wait_text, monitoring_text, outlived_text, read_text, standby_lines, stranded_text,
    },
    subject::DiagnosisSubject,
};

/// The maximum number of messages that get a delivery preview.
const MAX_PREVIEWS: usize = 32;
/// The number of facts that take the place of a cause.
const MAX_SHOWN_FACTS: usize = 3;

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
    /// The state of the replica at the playhead.
    pub facts: Vec<String>,
    /// What will repair the replica. `None` if it recovers by itself or no repair is known yet.
    pub repair: Option<String>,
    /// What would have prevented it, as far as the experiments have come.
    pub fixes: FixReport,
}

impl Explanation {
    /// Returns the sentences without a time that end the cause, or the first facts if there is none.
    pub fn remarks(&self) -> Vec<&str> {
        match &self.cause {
            Some(cause) => cause.closing_sentences().collect(),
            None => self
                .facts
                .iter()
                .take(MAX_SHOWN_FACTS)
                .map(String::as_str)
                .collect(),
        }
    }

    /// Returns the number of entries to choose from: each fix, and the list of all changes.
    pub fn choice_count(&self) -> usize {
        let has_all_changes = self.fixes.state == SearchState::Done;
        self.fixes.named.len() + usize::from(has_all_changes)
    }
}

/// Describes, for each of the next messages to arrive, what it would do if it arrived now.
pub fn preview_deliveries(timeline: &Timeline, focus: KeyId) -> DeliveryPreviews {
    let names = timeline.simulation().names();
    let mut messages = timeline.simulation().view().messages;
    messages.retain(|message| !message.is_lost() && !message.is_blocked());
    messages.shared_sort_by_key(|message| (message.arrives, message.id));
    let preview = |id| {
        (
            id,
            delivery_text(&delivery_effects(timeline, id), focus, &names),
        )
    };
    messages
        .iter()
        .take(MAX_PREVIEWS)
        .map(|message| preview(message.id))
        .collect()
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
        let facts = self.facts(cause.as_ref(), subject, read);
        let mut lines = cause.as_ref().map(Cause::sentences).unwrap_or_default();
        lines.extend_from_slice(&facts);
        let question = match (&cause, subject) {
            (Some(cause), _) => Some(cause.question.clone()),
            (None, DiagnosisSubject::Replica(node, _)) if read.is_none() => Some(format!(
                "What is the state of {}?",
                short_name(names.node(*node))
            )),
            (None, _) => read.and_then(|read| read_question(self.timeline, read)),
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
        }
    }

    /// Returns the details about `subject` that `cause` does not give.
    fn facts(
        self,
        cause: Option<&Cause>,
        subject: &DiagnosisSubject,
        read: Option<OperationId>,
    ) -> Vec<String> {
        let report = |node, key| {
            explain(
                node,
                key,
                self.timeline.simulation(),
                self.timeline.ledger(),
            )
        };

        let mut lines = Vec::new();
        if cause.is_none() {
            lines.extend(
                read.and_then(|read| self.read_lines(read))
                    .unwrap_or_default(),
            );
        }
        match subject {
            DiagnosisSubject::Replica(node, key) => {
                let report = report(*node, *key);
                lines.extend(self.staleness_lines(&report));
                match self.timeline.simulation().status(*node) {
                    _ if report.lost_disk.is_some() => {}
                    NodeStatus::Up => {}
                    NodeStatus::Crashed => lines.push("The replica is down.".into()),
                    NodeStatus::Frozen => lines.push("The replica is frozen.".into()),
                }
            }
            DiagnosisSubject::Anomaly(anomaly) => {
                if cached_read(self.timeline, anomaly).is_none() {
                    let replica = lagging_replica(self.timeline, anomaly);
                    let report = report(replica, anomaly.lagging_key());
                    if report.staleness.is_some() {
                        lines.extend(self.staleness_lines(&report));
                    }
                }
            }
            DiagnosisSubject::CacheEntry(_) | DiagnosisSubject::Violation(_) => {}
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
            lines.extend(operation.and_then(|operation| self.outlived_line(operation)));
        }
        Some(lines)
    }

    /// Says why the store no longer has what the cache gave to `read`, if that is so.
    fn outlived_line(self, read: &RunOperation) -> Option<String> {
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

    /// Describes the state of a replica.
    fn staleness_lines(self, report: &StalenessExplanation) -> Vec<String> {
        let simulation = self.timeline.simulation();
        let now = self.timeline.position().time;
        let node = report.node;
        let names = simulation.names();
        let owners: Vec<NodeId> = simulation.owners(report.key).collect();
        let conflicts = find_conflicts(self.timeline, report.key);
        let text = |finding: ReplicaFinding| finding.text(node, report.key, &names);
        if simulation.membership(node) == Membership::Left {
            return vec![text(ReplicaFinding::HasLeft)];
        }
        if !owners.contains(&node) {
            let finding = if simulation.held(node, report.key).is_empty() {
                ReplicaFinding::NoCopy { owners }
            } else {
                ReplicaFinding::UnreadCopy { owners }
            };
            return vec![text(finding)];
        }
        if let Some(Some(VersionConflict { here, with, there })) = conflicts.get(node.index()) {
            return vec![text(ReplicaFinding::Conflict {
                here,
                other: *with,
                there,
            })];
        }

        let lost_disk = report.lost_disk.map(ReplicaFinding::LostDisk).map(text);
        let Some(staleness) = &report.staleness else {
            if let Some(conflict) = undecided_by_program(simulation, node, report.key) {
                return vec![text(ReplicaFinding::Undecided(&conflict))];
            }
            let leads =
                lost_disk.is_none() && simulation.primaries().any(|primary| primary == node);
            let mut lines = vec![lost_disk.unwrap_or_else(|| text(ReplicaFinding::Fresh))];
            if leads && let Some(role) = simulation.settings().protocol.leader_role() {
                let later = simulation.promoted_after(node);
                lines.push(text(ReplicaFinding::Leader { role, later }));
            }
            return lines;
        };

        let versions = staleness.versions;
        let time = now.since(staleness.since);
        let gap = self.timeline.ledger().last_gap(node, report.key);
        let finding = if gap.is_some_and(|gap| gap.position.time > staleness.since) {
            ReplicaFinding::StaleSinceGap {
                versions,
                age: time,
            }
        } else {
            ReplicaFinding::Stale { versions, time }
        };
        let mut lines = vec![text(finding)];
        lines.extend(lost_disk);
        let stranded = self.timeline.ledger().stranded_writes(simulation);
        let newest = simulation.newest_primary();
        for trace in &report.traces {
            let is_stranded = stranded.iter().any(|write| write.id == trace.write);
            if is_stranded && let Some(newest) = newest {
                lines.push(format!(
                    "The write {} is stranded: {}.",
                    names.version(trace.name),
                    stranded_text(newest, &names)
                ));
            }
        }
        if let Some(view) = simulation.sql_view(node) {
            lines.extend(standby_lines(node, &view, newest, &names));
            lines.extend(monitoring_text(node, &view, &names));
        }
        lines
    }

    /// Returns the message that the replicas will never converge, with the commands that would
    /// help. Returns `None` if they converge by themselves.
    pub(crate) fn never_converges(self, findings: &DiagnosisResult) -> Option<EndlessWait> {
        let (repairs, words) = match findings.repair.as_ref() {
            None => (Vec::new(), String::new()),
            Some(RepairPlan::ByItself(_)) => return None,
            Some(
                RepairPlan::Commands(commands, _) | RepairPlan::BeforeEviction { commands, .. },
            ) => {
                let names = self.timeline.simulation().names();
                (
                    commands.clone(),
                    format!("; what helps: {}", commands_text(commands, &names)),
                )
            }
            Some(RepairPlan::Nothing) => (Vec::new(), "; no repair that was tried helps".into()),
        };
        Some(EndlessWait::NeverConverges { repairs, words })
    }

    /// Explains why a script would wait for convergence for ever, and which earlier steps would
    /// help.
    pub(crate) fn endless_wait_text(self, repairs: &[Command]) -> String {
        let simulation = self.timeline.simulation();
        let ledger = self.timeline.ledger();
        let names = simulation.names();
        let copies = simulation
            .key_ids()
            .flat_map(|key| simulation.owners(key).map(move |node| (node, key)));
        let behind = copies
            .map(|(node, key)| explain(node, key, simulation, ledger))
            .find_map(|report| {
                report.staleness.as_ref()?;
                let subject = DiagnosisSubject::Replica(report.node, report.key);
                let text = join(
                    Cause::find(self.timeline, &subject, CauseDepth::Events)?
                        .lines
                        .iter(),
                    " ",
                );
                Some(ReplicaBehind {
                    name: names.node(report.node),
                    reason: text,
                })
            });
        let step =
            |repair: &Command| Some(format!("`- {}`", as_step(simulation.scenario(), repair)?));
        let steps: Option<Vec<String>> = repairs.iter().map(step).collect();
        let settings = simulation.settings();
        let lacks_repair = settings.leaderless().is_some() && settings.anti_entropy.is_none();
        endless_wait_text(
            behind,
            &steps.unwrap_or_default(),
            lacks_repair.then_some("anti_entropy"),
        )
    }
}

#[cfg(test)]
mod tests {

    use std::sync::Arc;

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
            report.contains("b is fresh") && !report.contains("nothing repairs"),
            "{report}"
        );
    }
}
