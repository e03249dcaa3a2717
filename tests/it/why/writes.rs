//! Tests of the history of a single write.

use std::sync::Arc;

use laggard::presets::builtin_presets;
use laggard_explain::{
    diagnosis::{Diagnosis, DiagnosisSubject, WriteHistory},
    sentences::{WriteEnding, WriteFinding},
};
use laggard_run::Timeline;
use laggard_sim::{NodeId, OperationOutcome, WriteId};
use laggard_testkit::built_in;

use crate::why::support::{run_with, runs};

fn history(timeline: &Timeline, write: u32) -> WriteHistory {
    WriteHistory::of(timeline, WriteId(write)).expect("a write")
}

/// The kinds of the findings, with the other write that each names.
fn kinds(history: &WriteHistory) -> String {
    let kind = |finding: &WriteFinding| match finding {
        WriteFinding::Initial => "initial".into(),
        WriteFinding::Written { .. } => "written".into(),
        WriteFinding::Repeated { versions, .. } => format!("attempts:{}", versions.len()),
        WriteFinding::Answer {
            answer: Some((outcome, _)),
            ..
        } if outcome.is_ok() => "ok".into(),
        WriteFinding::Answer { .. } => "unconfirmed".into(),
        WriteFinding::Stored(_) => "stored".into(),
        WriteFinding::Restored(_) => "restored".into(),
        WriteFinding::Read { later_reads, .. } => format!("read:{}", later_reads + 1),
        WriteFinding::Ended(WriteEnding::ReplacedBy(other), _) => format!("replaced:{}", other.id),
        WriteFinding::Ended(WriteEnding::LostTo(other), _) => format!("beaten:{}", other.id),
        WriteFinding::Ended(ending, _) => format!("{ending:?}"),
        WriteFinding::Unseen { was_overtaken, .. } => format!("overtook:{was_overtaken}"),
        WriteFinding::Shown(nodes) => format!("shown:{}", nodes.len()),
        WriteFinding::Unreadable(nodes) => format!("unreadable:{}", nodes.len()),
        WriteFinding::Beside { sibling, .. } => format!("beside:{}", sibling.id),
        WriteFinding::Hidden(nodes) => format!("hidden:{}", nodes.len()),
        WriteFinding::Merged(nodes) => format!("merged:{}", nodes.len()),
        WriteFinding::Logged(_) => "logged".to_owned(),
        WriteFinding::HeldNowhere => "gone".to_owned(),
    };
    history
        .findings
        .iter()
        .map(kind)
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn a_write_is_followed_to_whatever_end_it_has() {
    let preset = |top: &str, steps: &str| {
        format!("title: T\n{top}\nscript: [{{write: {{key: x, value: 1}}}}, {steps}]")
    };
    let concurrent = "{write: {key: x, value: 2, at: b, context: none}}";
    let later = "{pause: 1s}, {write: {key: x, value: 2}}";
    let many = format!("{later}, ").repeat(60) + later;
    let unconfirmed = "cluster: {replication: {primary: {acks: 2, durability: {snapshot: 1h}}}}";
    // Each case has a preset, the number of the write to follow, and the expected findings.
    let cases = [
        (
            include_str!("../../cases/primary/cancelled-wait.yaml").to_owned(),
            0,
            "written unconfirmed stored read:2 Discarded(Resynced) gone",
        ),
        (
            include_str!("../../cases/outages/dynamodb-2025.yaml").to_owned(),
            3,
            "written ok stored replaced:w4 overtook:true gone",
        ),
        (preset("", "{pause: 1s}"), 0, "written ok stored shown:3"),
        (
            preset("data: {x: 0}", "{pause: 1s}"),
            0,
            "initial replaced:w1 gone",
        ),
        (preset("", &many), 0, "written ok stored replaced:w1 gone"),
        (
            preset("cluster: {conflicts: siblings}", concurrent),
            0,
            "written ok stored shown:3 beside:w1",
        ),
        (
            preset("", "{pause: 1s}, {destroy: c}"),
            0,
            "written ok stored DiskLost shown:2",
        ),
        (
            preset(unconfirmed, "{isolate: a}, {crash: a}"),
            0,
            "written unconfirmed stored Discarded(Crashed) gone",
        ),
    ];
    for (preset, write, expected) in cases {
        for timeline in runs(&preset) {
            assert_eq!(
                kinds(&history(&timeline, write)),
                expected,
                "{:?}: {preset}",
                timeline.seed()
            );
        }
    }
}

#[test]
fn a_condition_refuses_the_older_write_that_came_later() {
    for timeline in runs(include_str!("../../cases/outages/dynamodb-2025.yaml")) {
        let subject = DiagnosisSubject::worst(&timeline).expect("a lost update");
        let findings = Diagnosis::new(&timeline, &subject).finish();
        let named = findings.fixes.named.first().expect("a fix");
        let other = run_with(&timeline, &named.fix.change);
        let is_refused =
            |answer: &OperationOutcome| matches!(answer, OperationOutcome::ConditionFailed { .. });
        let answers = other
            .history()
            .operations
            .iter()
            .filter_map(|operation| operation.answer.as_ref());
        assert_eq!(answers.filter(|answer| is_refused(answer)).count(), 1);
        assert!(kinds(&history(&other, 3)).ends_with("shown:3"));
    }
}

/// No copy vanishes without a cause, in any protocol.
#[test]
fn every_replica_that_a_write_reached_holds_it_or_has_a_reason() {
    for (name, _) in laggard_testkit::sample(builtin_presets(), 3) {
        let scenario = Arc::new(built_in(name));
        if scenario.workload.is_some() {
            continue;
        }
        let timeline = laggard_explain::run(&scenario, scenario.seed, |_, _| {}).timeline;
        for history in (0..6).filter_map(|write| WriteHistory::of(&timeline, WriteId(write))) {
            let mut reached = Vec::new();
            let mut ended = Vec::new();
            for finding in &history.findings {
                match finding {
                    WriteFinding::Stored(places) => {
                        reached.extend(places.iter().map(|(node, _)| *node));
                    }
                    WriteFinding::Ended(ending, places) => {
                        let is_merged = timeline
                            .simulation()
                            .settings()
                            .is_crdt(history.version.key);
                        assert!(
                            !is_merged || *ending == WriteEnding::DiskLost,
                            "{name}: {history:?}"
                        );
                        let has_lost_disk =
                            |(node, _): &(NodeId, _)| timeline.ledger().lost_its_disk(*node);
                        assert!(
                            *ending != WriteEnding::DiskLost || places.iter().all(has_lost_disk),
                            "{name}"
                        );
                        ended.extend(places.iter().map(|(node, _)| *node));
                    }
                    _ => {}
                }
            }
            let holds = |node| {
                timeline
                    .simulation()
                    .held(node, history.version.key)
                    .contains(&history.version)
            };
            assert!(
                reached
                    .iter()
                    .all(|node| holds(*node) || ended.contains(node)),
                "{name}: {history:?}"
            );
        }
    }
}
