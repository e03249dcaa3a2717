//! To decide whether anything will still change, the simulation runs a copy of itself for a limited
//! number of steps. The answer must depend only on the run, and must allow for changes after that
//! limit.

use laggard_sim::{
    EventKind, Probability, Simulation,
    action::Command,
    net::{LinkChange, LinkSelector},
    work,
};
use laggard_testkit::{
    Cluster, expect_at_least,
    generate::{Family, for_plans, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use crate::laws::{
    examples::{three_empty, three_holding_old},
    plan_parts::wait_ms,
};

/// Returns a cluster in which c has missed a write and is still isolated.
fn after_a_missed_write(rules: &str) -> Cluster<Simulation> {
    let mut cluster = three_empty(rules).without_records();
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(6_000);
    cluster
}

/// A simulation that has just been seeded has no cached answers. It must give the same answers as
/// the original, which has cached them.
#[test]
fn earlier_questions_do_not_change_the_answer() {
    for_plans(Family::Leaderless, sampled(60), 0..=25, |mut plan| {
        plan.scenario.workload = None;
        let answers =
            |simulation: &Simulation| (simulation.settled(), simulation.status_may_change());
        let mut differs_at = None;
        run(&plan, |simulation, _| {
            let position = simulation.position();
            if position.step % 7 == 0 {
                let mut unasked = simulation.clone();
                unasked.reseed(simulation.seed());
                if answers(simulation) != answers(&unasked) {
                    differs_at.get_or_insert(position);
                }
            }
        });
        prop_assert_eq!(differs_at, None);
        Ok(())
    });
}

/// Plans with a failure detector are skipped, because a false suspicion can create a hint at any
/// time.
#[test]
fn hints_stay_as_they_are_once_no_status_may_change() {
    let mut unstable_runs = 0;
    let mut stable_runs = 0;

    for_plans(Family::Leaderless, sampled(600), 0..=40, |mut plan| {
        plan.scenario.workload = None;
        let mut simulation = run(&plan, |_, _| ());
        let rules = &simulation.settings().protocol;
        if rules.hints().is_none() || rules.failure_detector().is_some() {
            return Ok(());
        }
        let may_change = simulation.status_may_change();
        if may_change {
            unstable_runs += 1;
        } else {
            stable_runs += 1;
        }

        let mut has_changed = false;
        run_moves(&mut simulation, &[wait_ms(300_000)], |_, facts| {
            has_changed |= facts.iter().any(|fact| {
                use EventKind::{HintDelivered, HintExpired, HintStored};
                matches!(
                    fact.kind,
                    HintStored { .. } | HintDelivered { .. } | HintExpired { .. }
                )
            });
        });

        prop_assert!(may_change || !has_changed);
        Ok(())
    });

    expect_at_least(unstable_runs, 11, "runs whose status may change");
    expect_at_least(stable_runs, 11, "runs whose status stays");
}

#[test]
fn gossip_gets_through_some_day_unless_all_messages_are_lost() {
    for (percent, is_settled) in [(99, false), (100, true)] {
        let mut cluster = after_a_missed_write("anti_entropy: {every: 1h, style: push}");
        cluster.apply(Command::SetLink {
            scope: LinkSelector::All,
            change: LinkChange::Loss(Probability::percent(percent)),
        });
        cluster.heal();
        let simulation = cluster.simulation();
        assert!(!simulation.converged(), "{percent} % loss");
        assert_eq!(simulation.settled(), is_settled, "{percent} % loss");
    }
}

/// Only a hint can deliver the write, and that takes two hours. The look-ahead copy of the
/// simulation uses up its steps on heartbeats long before then.
#[test]
fn a_copy_that_runs_out_of_steps_does_not_say_settled() {
    let mut cluster = after_a_missed_write(
        "hints: {replay_every: 1h}, failure_detector: {timeout: 10s, gossip_every: 100ms}",
    );
    assert!(cluster.simulation().settled(), "the partition stands");
    cluster.heal();
    assert!(!cluster.simulation().settled());
    cluster.wait_ms(7_300_000);
    assert!(cluster.simulation().converged() && cluster.simulation().settled());
}

#[test]
fn a_hint_that_expires_in_ten_days_is_foreseen() {
    for (tombstones, expires) in [("off", false), ("{gc_grace: 10d}", true)] {
        let mut cluster = after_a_missed_write(&format!("hints: {{}}, tombstones: {tombstones}"));
        cluster.wait_ms(60_000);
        assert_eq!(cluster.simulation().status_may_change(), expires);
    }
}

/// Replica c can send its old value, but never receives the tombstone.
#[test]
fn a_value_that_resurrects_in_ten_days_is_foreseen() {
    for (tombstones, is_settled) in [("off", true), ("{gc_grace: 10d}", false)] {
        let mut cluster = three_holding_old(&format!(
            "anti_entropy: {{every: 1s, style: push}}, tombstones: {tombstones}"
        ));
        cluster.cut_one_way("a", "c");
        cluster.cut_one_way("b", "c");
        cluster.delete().at("a").send();
        cluster.wait_ms(10_000);
        assert_eq!(cluster.simulation().settled(), is_settled);
    }
}

/// The write at b makes the servers differ for ever, so only a look-ahead can tell that they are settled.
#[test]
fn a_commit_that_may_wait_for_a_day_costs_no_day_of_looking_ahead() {
    for is_confirmed in [true, false] {
        let mut cluster = Cluster::new(
            "system: mariadb
cluster: {replication: {mariadb: {semi_sync: after_sync, rpl_semi_sync_master_timeout: 1d}}}
data: {x: 0}",
        );
        if !is_confirmed {
            cluster.isolate("a");
        }
        for node in ["a", "b"] {
            cluster.write(node).at(node).send();
            cluster.wait_ms(1_000);
        }
        let ask = || work::with_share(1, || cluster.simulation().settled());
        assert_eq!(work::limited(5_000, ask), Some(is_confirmed));
    }
}
