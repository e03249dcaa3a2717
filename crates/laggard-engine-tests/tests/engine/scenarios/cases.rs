//! Regression tests with the presets in `tests/cases`, about stale and lost writes
//! (`docs/verdicts.md#stale-lost-superseded`) and `docs/rules.md#session-guarantees`.
//!
//! Each preset checks its own claims and expectations. These tests add what a preset cannot
//! express.

use std::sync::Arc;

use laggard_explain::cause::Cause;
use laggard_run::{
    RunReport,
    check::{
        AnomalyKind, LossReason, SideAvailability, StalenessForecast, Verdict, WriteOutcomeCounts,
    },
};
use laggard_sim::{KeyId, NodeId, Seed, SimDuration, SimTime};

use crate::scenarios::support::{everywhere, node, play, scenario};

macro_rules! case {
    ($name:literal) => {
        include_str!(concat!("../../../../../tests/cases/", $name, ".yaml"))
    };
}

/// Returns the value of each lost write, with the reason for its loss.
fn reasons(report: &RunReport) -> Vec<(String, LossReason)> {
    let losses = report
        .timeline
        .ledger()
        .losses(report.timeline.simulation());
    losses
        .into_iter()
        .map(|loss| (loss.value, loss.reason))
        .collect()
}

#[test]
fn a_later_write_that_a_wrong_clock_undoes_is_lost_by_that_clock() {
    for (preset, write, clock) in [
        (
            case!("lost-writes/clock-decides-not-quorum"),
            "2",
            "the clock of a was 5 s ahead",
        ),
        (
            case!("lost-writes/clock-decides-unheard"),
            "second",
            "the clock of b was 10 s behind",
        ),
    ] {
        let report = play(preset);
        assert_eq!(
            reasons(&report),
            [(write.to_owned(), LossReason::ClockSkew)]
        );

        let losses = report
            .timeline
            .ledger()
            .losses(report.timeline.simulation());
        let cause = Cause::summary_of_loss(&report.timeline, losses[0].key, losses[0].write);
        assert!(cause.contains(clock), "{cause}");
    }
}

#[test]
fn of_equal_stamps_the_value_decides_and_that_is_the_reason() {
    let report = play(case!("conflicts/equal-stamps"));
    assert_eq!(
        reasons(&report),
        [
            ("zebra".to_owned(), LossReason::DeleteWins),
            ("apple".to_owned(), LossReason::EqualStamps)
        ]
    );
}

#[test]
fn a_delete_is_undone_where_it_is_forgotten_too_early_and_not_where_a_repair_comes_first() {
    let preset = case!("lost-writes/tombstone-forgotten");
    assert_eq!(
        reasons(&play(preset)),
        [("(deleted)".to_owned(), LossReason::TombstonePurged)]
    );
    let (early, _) = preset.split_once("expect:").expect("expectations");
    let early = format!(
        "{}  - pause: 20s\n",
        early.replace("pause: 20s", "pause: 5s")
    );
    let report = play(&early);
    assert_eq!(reasons(&report), []);
    assert!(everywhere(report.timeline.simulation(), "x").is_empty());
}

#[test]
fn of_two_overlapping_writes_the_one_acknowledged_later_makes_nobody_stale() {
    let report = play(case!("stale-reads/overlapping-writes-not-stale"));
    assert_eq!(
        reasons(&report),
        [("slow".to_owned(), LossReason::Concurrent)]
    );
    assert_eq!(stale(&report), []);
}

#[test]
fn a_clients_own_later_write_supersedes_its_earlier_one() {
    let report = play(case!("conflicts/own-later-write-supersedes"));
    let ledger = report.timeline.ledger();
    let simulation = report.timeline.simulation();
    assert_eq!(
        ledger.write_outcomes(simulation),
        WriteOutcomeCounts {
            visible: 1,
            superseded: 1,
            ..WriteOutcomeCounts::default()
        }
    );
}

#[test]
fn what_a_deposed_primary_alone_took_is_rolled_back_for_good() {
    let report = play(case!("mongodb/rolled-back-is-gone"));
    let ledger = report.timeline.ledger();
    let simulation = report.timeline.simulation();
    assert_eq!(reasons(&report), [("1".to_owned(), LossReason::RolledBack)]);
    assert_eq!(
        ledger.write_outcomes(simulation),
        WriteOutcomeCounts {
            rolled_back: 1,
            ..WriteOutcomeCounts::default()
        }
    );
    assert_eq!(stale(&report), []);
}

#[test]
fn whether_replicas_will_agree_is_open_until_the_partition_is_healed() {
    let preset = case!("leaderless/converging-behind-a-partition");
    let unhealed = preset.replace("  - heal: all\n  - until: converged\n", "");
    let report = laggard_explain::run(&Arc::new(scenario(&unhealed)), Seed(1), |_, _| {});
    let [finding] = &report.findings[..] else {
        panic!("{:#?}", report.findings)
    };
    assert!(
        matches!(finding.verdict, Verdict::Unknown(_)),
        "{finding:?}"
    );
    assert_eq!(report.exit_code(), 3);
}

#[test]
fn availability_is_counted_for_each_side_of_a_partition() {
    let report = play(case!("leaderless/availability-per-side"));
    let side = |names: &str, answered, all| {
        let replicas: Vec<NodeId> = names.chars().map(node).collect();
        SideAvailability {
            replicas: replicas.into(),
            answered,
            total: all,
        }
    };
    let sides: Vec<SideAvailability> = report.timeline.ledger().sides().cloned().collect();
    assert_eq!(sides, [side("ab", 3, 3), side("c", 0, 2)]);
}

/// Two of five nodes hold no copy, so a write through them takes half a second to arrive. The
/// forecast ignores other writes, which often arrive first here, so it predicts somewhat too many
/// stale reads.
#[test]
fn the_staleness_forecast_allows_for_coordinators_without_a_copy() {
    let scenario = Arc::new(scenario(case!("stale-reads/prediction-any-coordinator")));
    let mut measured = 0;
    let mut predicted = 0;
    for seed in (1..=4).map(Seed) {
        let headless = laggard_explain::run(&scenario, seed, |_, _| {}).timeline;
        let mut timeline = headless.restarted();
        timeline.replay_to(&headless, headless.end());
        let prediction =
            StalenessForecast::of(timeline.simulation(), KeyId(0), seed).expect("quorums");
        for class in timeline.meters().staleness_by_age() {
            measured += 1_000 * class.reads.stale;
            predicted += class.reads.all * prediction.stale_between(class.start, class.end);
        }
    }
    assert!(
        3 * measured.abs_diff(predicted) < predicted,
        "{measured} against {predicted}"
    );
}

/// Returns the replicas that are stale in the first key.
fn stale(report: &RunReport) -> Vec<NodeId> {
    let simulation = report.timeline.simulation();
    let is_stale = |node: &NodeId| {
        let held = simulation.held(*node, KeyId(0));
        report
            .timeline
            .ledger()
            .staleness(KeyId(0), held, simulation)
            .is_some()
    };
    simulation.owners(KeyId(0)).filter(is_stale).collect()
}

#[test]
fn a_write_is_lost_in_the_step_that_removes_its_last_useful_copy() {
    for (preset, by) in [
        (
            case!("lost-writes/ledger-lost-late"),
            SimTime::ZERO + SimDuration::millis(500),
        ),
        (
            case!("lost-writes/ledger-lost-late-elsewhere"),
            SimTime::ZERO + SimDuration::millis(500),
        ),
        (
            case!("lost-writes/ledger-lost-untold"),
            SimTime::ZERO + SimDuration::secs(21),
        ),
    ] {
        let report = play(preset);
        let lost = report
            .timeline
            .ledger()
            .anomalies()
            .of(AnomalyKind::LostWrite)
            .expect("a loss");
        assert!(lost.count == 1 && lost.first.position.time < by, "{lost:?}");
    }
}

#[test]
fn a_rollback_also_takes_the_writes_that_the_ledger_has_forgotten() {
    let timeline = play(case!("redis/ledger-rollback-forgets")).timeline;
    let outcomes = timeline.ledger().write_outcomes(timeline.simulation());
    assert_eq!(
        outcomes,
        WriteOutcomeCounts {
            rolled_back: 141,
            ..WriteOutcomeCounts::default()
        }
    );
}

#[test]
fn a_write_that_only_an_expired_hint_kept_is_not_blamed_on_a_disk() {
    let timeline = play(case!("lost-writes/ledger-never-stored")).timeline;
    let losses = timeline.ledger().losses(timeline.simulation());
    assert_eq!(
        losses.iter().map(|loss| loss.reason).collect::<Vec<_>>(),
        [LossReason::NeverStored]
    );
}
