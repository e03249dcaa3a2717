//! Tests which settings a diagnosis tries, and what counts as a prevention. A run with `--set`
//! confirms each prevention.

use laggard_explain::{
    diagnosis::{Diagnosis, DiagnosisResult, DiagnosisSubject, RepairPlan},
    fixes::FixOutcome,
};
use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{
    KeyId, NodeId,
    action::{Command, HealTarget},
};

use crate::support::{run_with, runs, tested, try_everything};

fn about_replica(node: u16, timeline: &Timeline) -> DiagnosisResult {
    Diagnosis::new(timeline, &DiagnosisSubject::Replica(NodeId(node), KeyId(0))).finish()
}

fn commands(findings: &DiagnosisResult) -> &[Command] {
    let Some(RepairPlan::Commands(commands, _)) = &findings.repair else {
        panic!("{findings:?}")
    };
    commands
}

const WRONG_SUCCESSOR: &str = "
title: The replica without the write is promoted
cluster: {replicas: [a, b, c], replication: {primary: {}}}
network: {latency: 10ms}
script:
  - partition: {between: [a, c]}
  - write: {key: x, value: 1}
  - pause: 1s
  - crash: a
  - promote: c
  - heal: all
  - pause: 5s
  - restart: a
  - pause: 5s
";

#[test]
fn every_setting_that_keeps_a_write_under_a_primary_is_found() {
    let cases: [(&str, &[&str]); 3] = [
        (
            include_str!("../../../../tests/cases/redis/restart-without-persistence.yaml"),
            &["durability=journal"],
        ),
        (
            include_str!("../../../../tests/cases/outages/razorpay-2019.yaml"),
            &["durability=journal"],
        ),
        (WRONG_SUCCESSOR, &["promote_instead_of.c=b"]),
    ];
    for (preset, settings) in cases {
        for mut timeline in runs(preset) {
            let report = try_everything(AnomalyKind::LostWrite, &mut timeline);
            for setting in settings {
                let tested = tested(&report, setting);
                assert_eq!(tested.outcome, FixOutcome::Prevents, "{setting}");
                let fixed = run_with(&timeline, &tested.fix.change);
                assert_eq!(
                    fixed.ledger().lost_writes(fixed.simulation()),
                    0,
                    "{setting}"
                );
            }
        }
    }
}

#[test]
fn a_replica_that_is_cut_off_could_have_refused_the_stale_read() {
    let preset = include_str!("../../../../tests/cases/primary/cut-off-for-hours.yaml")
        .replace("cut_off: refuse", "")
        .replace("3h", "70s");
    let preset = preset.replacen("  - read: {by: web, key: stock}\n", "", 1);
    for mut timeline in runs(&preset) {
        let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
        assert_eq!(
            tested(&report, "cut_off=refuse").outcome,
            FixOutcome::ErrorInstead
        );
    }
}

#[test]
fn a_setting_that_answers_a_failed_read_has_prevented_the_failure() {
    let preset = "title: T\ncluster: {replication: {leaderless: {read: quorum}}}\ndata: {x: 0}\n\
                  script: [{isolate: a}, {read: {key: x}}]";
    for mut timeline in runs(preset) {
        let report = try_everything(AnomalyKind::Unavailable, &mut timeline);
        assert_eq!(tested(&report, "levels=one").outcome, FixOutcome::Prevents);
        assert_eq!(tested(&report, "read: all").outcome, FixOutcome::NoEffect);
    }
}

#[test]
fn no_setting_prevents_a_conflict_by_choosing_its_winner_and_every_side_learns_what_ends_it() {
    let preset = include_str!("../../../../tests/cases/conflicts/conflict-and-its-fix.yaml");
    for cluster in [
        "{}",
        "{conflicts: siblings}",
        "{replication: {leaderless: {anti_entropy: {every: 1s}}}}",
    ] {
        for timeline in runs(&format!("{preset}cluster: {cluster}\n")) {
            for node in 0..3 {
                let findings = about_replica(node, &timeline);
                assert!(findings.conflict_with.is_some(), "{cluster}: {findings:#?}");
                assert_eq!(commands(&findings)[0], Command::Heal(HealTarget::All));
                let mut named = findings.fixes.named.iter();
                assert!(named.all(|tested| !tested.fix.change.set[0].contains("clocks")));
                // A write that times out is stored anyway, so the conflict remains.
                assert_eq!(
                    tested(&findings.fixes, "levels=quorum").outcome,
                    FixOutcome::NoEffect
                );
            }
        }
    }
}

#[test]
fn one_place_for_all_writes_prevents_a_conflict_that_ends_by_itself() {
    let preset = "title: T\nscript: [{write: {key: x, value: 1}}, {write: {key: x, value: 2, at: b, context: none}}]";
    for mut timeline in runs(preset) {
        timeline.seek_time(laggard_sim::SimTime::ZERO);
        let findings = about_replica(1, &timeline);
        assert!(
            findings.conflict_with.is_some()
                && matches!(findings.repair, Some(RepairPlan::ByItself(_)))
        );
        assert_eq!(
            tested(&findings.fixes, "writes_at=a").outcome,
            FixOutcome::Prevents
        );
    }
}

#[test]
fn a_setting_is_tried_for_the_whole_run_although_the_script_changes_it() {
    let away = "{isolate: c}, {write: {key: x, value: 1}}, {pause: 3s}, {heal: all}, {pause: 20s}";
    let at_once = "{write: {key: x, value: 1}}";
    let cases = [
        (
            "leaderless: {anti_entropy: {every: 1s}}",
            "anti_entropy: off",
            away,
            "anti_entropy=",
        ),
        (
            "leaderless: {hints: {replay_every: 1s}}",
            "hints: off",
            away,
            "hints=",
        ),
        (
            "primary: {reads_from: primary}",
            "reads_from: any",
            at_once,
            "reads_from=primary",
        ),
        ("primary: {acks: 2}", "write: one", at_once, "acks=2"),
    ];
    for (protocol, set, steps, setting) in cases {
        let preset = format!(
            "title: T\ncluster: {{replication: {{{protocol}}}}}\nnetwork: {{latency: 50ms}}\ndata: {{x: 0}}\n\
             script: [{{set: {{{set}}}}}, {steps}, {{read: {{key: x, at: c}}}}]"
        );
        for mut timeline in runs(&preset) {
            let report = try_everything(AnomalyKind::StaleRead, &mut timeline);
            let tested = tested(&report, setting);
            assert_eq!(tested.outcome, FixOutcome::Prevents, "{set}");
            let fixed = run_with(&timeline, &tested.fix.change);
            assert_eq!(fixed.ledger().tally.stale_reads, 0, "{set}");
        }
    }
}
