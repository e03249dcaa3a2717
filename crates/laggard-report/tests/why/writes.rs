//! Tests of the history of a single write.

use std::{collections::BTreeSet, sync::Arc};

use laggard_explain::{
    cause::WriteHistory,
    diagnosis::{Diagnosis, DiagnosisSubject},
    node_of,
};
use laggard_run::Timeline;
use laggard_sim::{EventKind, OperationOutcome, WriteId};
use laggard_testkit::{built_in, preset_names};

use crate::support::{run_with, runs};

fn history(timeline: &Timeline, write: u32) -> WriteHistory {
    WriteHistory::new(timeline, WriteId(write)).expect("a write")
}

/// The kinds of the events in alphabetical order, and the number of replicas that hold the write.
fn kinds(timeline: &Timeline, write: u32) -> String {
    let history = history(timeline, write);
    let kinds = history.facts.iter().map(|fact| match &fact.kind {
        EventKind::Answered {
            outcome: OperationOutcome::Found(_),
            ..
        } => "read".to_owned(),
        EventKind::Answered { outcome, .. } if outcome.is_ok() => "ok".to_owned(),
        EventKind::Answered { .. } => "unconfirmed".to_owned(),
        EventKind::Stored { write, .. } if *write != history.version.id => {
            format!("replaced:{write}")
        }
        EventKind::Discarded { why, .. } => format!("{why:?}"),
        EventKind::NodeFault { fault, .. } => format!("{fault:?}"),
        other => <&str>::from(other).to_owned(),
    });
    let kinds = Vec::from_iter(kinds.collect::<BTreeSet<_>>());
    let simulation = timeline.simulation();
    let holders = simulation.node_ids().filter(|node| {
        simulation
            .held(*node, history.version.key)
            .contains(&history.version)
    });
    format!("{} held:{}", kinds.join(" "), holders.count())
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
            include_str!("../../../../tests/cases/primary/cancelled-wait.yaml").to_owned(),
            0,
            "Resynced accepted read stored unconfirmed held:0",
        ),
        (
            include_str!("../../../../tests/cases/outages/dynamodb-2025.yaml").to_owned(),
            3,
            "accepted ok replaced:w4 stored held:0",
        ),
        (preset("", "{pause: 1s}"), 0, "accepted ok stored held:3"),
        (
            preset("data: {x: 0}", "{pause: 1s}"),
            0,
            "replaced:w1 held:0",
        ),
        (
            preset("", &many),
            0,
            "accepted ok replaced:w1 stored held:0",
        ),
        (
            preset("cluster: {conflicts: siblings}", concurrent),
            0,
            "accepted ok stored held:3",
        ),
        (
            preset("", "{pause: 1s}, {destroy: c}"),
            0,
            "Destroy accepted ok stored held:2",
        ),
        (
            preset(unconfirmed, "{isolate: a}, {crash: a}"),
            0,
            "Crashed accepted stored unconfirmed held:0",
        ),
    ];
    for (preset, write, expected) in cases {
        for timeline in runs(&preset) {
            assert_eq!(
                kinds(&timeline, write),
                expected,
                "{:?}: {preset}",
                timeline.seed()
            );
        }
    }
}

#[test]
fn a_condition_refuses_the_older_write_that_came_later() {
    for timeline in runs(include_str!(
        "../../../../tests/cases/outages/dynamodb-2025.yaml"
    )) {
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
        assert!(kinds(&other, 3).ends_with("held:3"));
    }
}

/// No copy vanishes without a cause, in any protocol.
#[test]
fn every_replica_that_a_write_reached_holds_it_or_has_a_reason() {
    for name in laggard_testkit::sample(preset_names(), 3) {
        let scenario = Arc::new(built_in(name));
        if scenario.workload.is_some() {
            continue;
        }
        let timeline = laggard_explain::run(&scenario, scenario.seed, |_, _| {}).timeline;
        for history in (0..6).filter_map(|write| WriteHistory::new(&timeline, WriteId(write))) {
            let simulation = timeline.simulation();
            let version = &history.version;
            for node in simulation.node_ids() {
                let last = history
                    .facts
                    .iter()
                    .rfind(|fact| node_of(&fact.kind) == Some(node));
                if last.is_some_and(|fact| matches!(fact.kind, EventKind::Stored { write, .. } if write == version.id)) {
   assert!(simulation.held(node, version.key).contains(version), "{name}: {history:?}");
  }
            }
        }
    }
}
