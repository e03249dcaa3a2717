//! The facts behind an explanation: how a replica stands, what the experiments found, and which steps a script lacks.

use std::sync::Arc;

use laggard_run::{
    Timeline,
    check::{StalenessExplanation, explain},
};
use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, OperationId, SharedSort, action::Command,
    scenario::PresetChange,
};

use super::narrate::{EventCategory, Narrator};
use crate::{
    diagnosis::{
        ChangeResult, DeliveryPreviews, DiagnosisResult, DiagnosisSubject, RepairPlan,
        TestedChange, effect,
    },
    laboratory::notification::StatusMessage,
    saved::as_step,
    sentences::{
        FRESH_READ, ReplicaFinding, commands_text, delivery_text, endless_wait_text,
        missing_write_text, prevention_lines, read_text, repair_text, standby_lines, stranded_text,
    },
    snapshot::freshness::{VersionConflict, find_conflicts},
    statistics::CureRanking,
};

/// Messages whose delivery is tried for a preview.
const MAX_PREVIEWS: usize = 32;

#[derive(Debug, Clone, Default)]
pub struct Explanation {
    pub lines: Vec<String>,
    /// The changes that would have prevented it, for a comparison with the run.
    pub preventions: Vec<PresetChange>,
    /// All changes with their prices, once the user has asked for them.
    pub cures: Option<Arc<CureRanking>>,
    /// The read that it is about.
    pub read: Option<OperationId>,
    pub is_about_anomaly: bool,
    pub subject: Option<DiagnosisSubject>,
    /// The first of `lines`, which need no experiment.
    pub facts: Vec<String>,
    /// What will repair the replica, unless time alone does.
    pub repair: Option<String>,
    /// The results of the experiments so far.
    pub tried: Vec<TestedChange>,
    /// The experiment under way.
    pub trying: Option<String>,
}

impl Explanation {
    /// Returns the number of entries to choose from: each prevention, and the list of all changes.
    pub fn choice_count(&self) -> usize {
        if self.tried.is_empty() {
            0
        } else {
            self.preventions.len() + 1
        }
    }
}

/// Tries each of the first messages on their way: what would it do if it arrived now?
pub(crate) fn preview_deliveries(timeline: &Timeline, focus: KeyId) -> DeliveryPreviews {
    let names = timeline.simulation().names();
    let mut messages = timeline.simulation().view().messages;
    messages.retain(|message| !message.is_lost() && !message.is_blocked());
    messages.shared_sort_by_key(|message| (message.arrives, message.id));
    let preview = |id| (id, delivery_text(&effect(timeline, id), focus, &names));
    messages
        .iter()
        .take(MAX_PREVIEWS)
        .map(|message| preview(message.id))
        .collect()
}

impl Narrator<'_> {
    /// Why it is so, what will repair it and what would have prevented it, as far as the experiments have come.
    /// A question about a `read` begins with that read.
    pub fn explanation(
        self,
        subject: &DiagnosisSubject,
        read: Option<OperationId>,
        findings: &DiagnosisResult,
    ) -> Explanation {
        let story = |node, key| {
            explain(
                node,
                key,
                self.timeline.simulation(),
                self.timeline.ledger(),
            )
        };
        let mut lines = read
            .and_then(|read| self.read_lines(read, subject))
            .unwrap_or_default();
        match subject {
            DiagnosisSubject::Replica(node, key) => {
                lines.extend(self.staleness_lines(&story(*node, *key)));
            }
            DiagnosisSubject::Anomaly(anomaly) => {
                lines.push(format!("{}.", anomaly.told()));
                let story = story(anomaly.node, anomaly.key);
                if story.staleness.is_some() {
                    lines.extend(self.staleness_lines(&story));
                }
            }
            // The history of the write tells it.
            DiagnosisSubject::Overwrite(_) => {}
        }
        let names = self.timeline.simulation().names();
        let facts = lines.clone();
        let repair = match &findings.repair {
            None | Some(RepairPlan::ByItself(_)) => None,
            Some(plan) => Some(repair_text(plan, &names)),
        };
        lines.extend(
            findings
                .repair
                .as_ref()
                .map(|repair| repair_text(repair, &names)),
        );
        let tried: Vec<_> = findings
            .tried
            .iter()
            .map(|it| (&*it.change.description, it.result))
            .collect();
        lines.extend(prevention_lines(&tried));
        lines.extend(
            findings
                .trying
                .as_ref()
                .map(|change| format!("Trying: {change} …")),
        );
        let prevented = |tried: &&TestedChange| matches!(tried.result, ChangeResult::Prevented(_));
        let preventions = findings
            .tried
            .iter()
            .filter(prevented)
            .map(|tried| tried.change.clone())
            .collect();
        let is_about_anomaly = matches!(subject, DiagnosisSubject::Anomaly(_));
        Explanation {
            lines,
            preventions,
            cures: findings.cures.clone(),
            read,
            is_about_anomaly,
            subject: Some(subject.clone()),
            facts,
            repair,
            tried: findings.tried.clone(),
            trying: findings.trying.clone(),
        }
    }

    /// The answer to a read. `None` if the subject is the read's own anomaly, or once the run has forgotten the answer.
    fn read_lines(self, read: OperationId, subject: &DiagnosisSubject) -> Option<Vec<String>> {
        let is_own =
            matches!(subject, DiagnosisSubject::Anomaly(anomaly) if anomaly.op == Some(read));
        self.timeline.ledger().answered(read).filter(|_| !is_own)?;
        let is_answer =
            |fact: &&Fact| matches!(fact.kind, EventKind::Answered { op, .. } if op == read);
        let line = self.line(self.timeline.journal().facts().rev().find(is_answer)?)?;
        let verdict = (line.category == EventCategory::Read).then(|| FRESH_READ.to_owned());
        Some(
            std::iter::once(read_text(&line.text, line.at.at))
                .chain(verdict)
                .collect(),
        )
    }

    /// How a replica stands, then where the copies of the writes are that it misses.
    fn staleness_lines(self, story: &StalenessExplanation) -> Vec<String> {
        let simulation = self.timeline.simulation();
        let now = self.timeline.position().at;
        let node = story.node;
        let names = simulation.names();
        let owners: Vec<NodeId> = simulation.owners(story.key).collect();
        let conflicts = find_conflicts(self.timeline, story.key);
        let text = |finding: ReplicaFinding| finding.text((node, story.key), &names);
        if !owners.contains(&node) {
            return vec![text(ReplicaFinding::NoCopy { owners })];
        }
        if let Some(Some(VersionConflict { here, with, there })) = conflicts.get(node.index()) {
            return vec![text(ReplicaFinding::Conflict {
                here,
                other: *with,
                there,
            })];
        }
        let lost_disk = story.lost_disk.map(ReplicaFinding::LostDisk).map(text);
        let Some(staleness) = &story.staleness else {
            let leads =
                lost_disk.is_none() && simulation.primaries().any(|primary| primary == node);
            let role = simulation
                .settings()
                .protocol
                .leader_role()
                .filter(|_| leads);
            let leader = role.map(|role| ReplicaFinding::Leader {
                role,
                later: simulation.promoted_after(node),
            });
            let state = lost_disk.unwrap_or_else(|| text(ReplicaFinding::Fresh));
            return [state].into_iter().chain(leader.map(text)).collect();
        };
        let versions = staleness.versions;
        let time = now.since(staleness.since);
        let mut lines = vec![text(ReplicaFinding::Stale { versions, time })];
        lines.extend(lost_disk);
        let stranded = self.timeline.ledger().stranded_writes(simulation);
        let newest = simulation.newest_primary();
        for trace in &story.traces {
            lines.push(missing_write_text(node, trace, now, &names));
            if let Some(newest) = newest.filter(|_| stranded.iter().any(|it| it.id == trace.write))
            {
                lines.push(format!(
                    "{} is stranded: {}.",
                    names.version(trace.name),
                    stranded_text(newest, &names)
                ));
            }
        }
        if let Some(view) = simulation.sql_view(node) {
            lines.extend(standby_lines(node, &view, newest, &names));
        }
        lines
    }

    /// That replicas will differ for ever, and what would change that; `None` if they come to agree by themselves.
    pub(crate) fn never_converges(self, findings: &DiagnosisResult) -> Option<StatusMessage> {
        let (helps, words) = match findings.repair.as_ref() {
            None => (Vec::new(), String::new()),
            Some(RepairPlan::ByItself(_)) => return None,
            Some(RepairPlan::Commands(commands, _)) => {
                let names = self.timeline.simulation().names();
                (
                    commands.clone(),
                    format!("; what helps: {}", commands_text(commands, &names)),
                )
            }
            Some(RepairPlan::Nothing) => (
                Vec::new(),
                "; nothing that was tried helps but a new write".into(),
            ),
        };
        Some(StatusMessage::NeverConverges { helps, words })
    }

    /// Why a script that waits until replicas agree would wait for ever, and which steps before that would help.
    pub(crate) fn endless_wait_text(self, helps: &[Command]) -> String {
        let simulation = self.timeline.simulation();
        let ledger = self.timeline.ledger();
        let names = simulation.names();
        let now = self.timeline.position().at;
        let copies = simulation
            .key_ids()
            .flat_map(|key| simulation.owners(key).map(move |node| (node, key)));
        let missing = copies
            .map(|(node, key)| explain(node, key, simulation, ledger))
            .find_map(|story| {
                let text = missing_write_text(story.node, story.traces.first()?, now, &names);
                Some((names.node(story.node), text))
            });
        let step = |help: &Command| Some(format!("`- {}`", as_step(simulation.scenario(), help)?));
        let steps: Option<Vec<String>> = helps.iter().map(step).collect();
        let settings = simulation.settings();
        let lacks_repair = settings.leaderless().is_some() && settings.anti_entropy.is_none();
        endless_wait_text(
            missing,
            &steps.unwrap_or_default(),
            lacks_repair.then_some("anti_entropy"),
        )
    }
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::diagnosis::Diagnosis;

    /// The story of a replica of x after a script, in a cluster of two that gossips.
    fn told(node: u16, script: &str) -> String {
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
        let scenario = laggard_preset::parse("test.yaml", yaml.as_bytes())
            .unwrap_or_else(|problems| panic!("{problems:?}"));
        let seed = scenario.seed;
        let timeline = crate::run(&Arc::new(scenario), seed, |_, _| {}).timeline;
        let subject = DiagnosisSubject::Replica(NodeId(node), KeyId(0));
        let findings = Diagnosis::new(&timeline, &subject).finish();
        Narrator {
            timeline: &timeline,
        }
        .explanation(&subject, None, &findings)
        .lines
        .join(" ")
    }

    #[test]
    fn two_that_wrote_apart_are_in_conflict_and_neither_is_fresh() {
        let apart = "  - isolate: b\n  - write: {by: ann, key: x, value: 1}\n  - write: {by: ben, key: x, value: 2}\n";
        for (node, holds) in [
            (0, "a is IN CONFLICT: it holds 1 (v2), b holds 2 (v3)"),
            (1, "b is IN CONFLICT"),
        ] {
            let story = told(node, apart);
            assert!(
                story.starts_with(holds) && !story.contains("fresh"),
                "{story}"
            );
        }
    }

    #[test]
    fn who_keeps_no_copy_is_neither_stale_nor_fresh() {
        let yaml = "title: Few\ncluster: {replicas: [a, b, c], replication: {leaderless: {n: 1}}}\ndata: {x: 0}\n\
                    script:\n  - write: {by: you, key: x, value: 1}\n";
        let scenario = laggard_preset::parse("test.yaml", yaml.as_bytes()).expect("a preset");
        let seed = scenario.seed;
        let timeline = crate::run(&Arc::new(scenario), seed, |_, _| {}).timeline;
        let told = |node| {
            let subject = DiagnosisSubject::Replica(node, KeyId(0));
            let findings = Diagnosis::new(&timeline, &subject).finish();
            Narrator {
                timeline: &timeline,
            }
            .explanation(&subject, None, &findings)
            .lines
            .join(" ")
        };
        let stories = [0, 1, 2].map(|node| told(NodeId(node)));
        let without = stories
            .iter()
            .filter(|story| story.contains("keeps no copy of x; its replicas are "));
        assert_eq!(without.count(), 2, "{stories:?}");
        assert!(
            !stories.iter().any(|story| story.contains("STALE")),
            "{stories:?}"
        );
    }

    #[test]
    fn who_lost_its_disk_is_not_called_fresh() {
        let story = told(1, "  - destroy: b\n");
        assert!(
            story.starts_with("b is STALE") && story.contains("it lost its disk, and is down."),
            "{story}"
        );
    }

    #[test]
    fn what_nobody_has_any_more_is_not_put_down_to_a_lack_of_repair() {
        let lost = "  - isolate: b\n  - write: {by: ann, key: x, value: 1}\n  - pause: 1s\n  - destroy: a\n  - heal: all\n";
        let story = told(1, lost);
        assert!(
            story.contains("b is fresh") && !story.contains("nothing repairs"),
            "{story}"
        );
    }
}
