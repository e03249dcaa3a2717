//! To decide whether anything will still change, the simulation runs a copy of itself for a limited
//! number of steps. The answer must depend only on the run, and must allow for changes after that
//! limit.

use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, Probability, SimDuration, Simulation,
    action::{
        AntiEntropy, AntiEntropyMode, ClientOperation, Command, ConsistencyLevel, DigestKind,
        FailureDetectorRules, HealTarget, HintRules, TombstoneRules,
    },
    data::Value,
    net::{LinkChange, LinkSelector, PartitionShape},
    scenario::Scenario,
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, Move, for_plans, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use crate::{
    laws::schedule::{isolate, plan_of, wait_ms, write},
    support::write_action,
};

fn with_push_gossip(every: SimDuration) -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    scenario.settings.anti_entropy = Some(AntiEntropy {
        every,
        style: AntiEntropyMode::Push,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    scenario
}

fn after(scenario: Scenario, moves: Vec<Move>) -> Simulation {
    run(&plan_of(scenario, moves), |_, _| ())
}

/// Returns moves after which replica 2 has missed a write and is still isolated.
fn missed_write() -> Vec<Move> {
    vec![
        isolate(2),
        Move::Apply(write(0, "jam", ConsistencyLevel::One)),
        wait_ms(6_000),
    ]
}

/// A clone of the simulation has no cached answers. It must give the same answers as the original,
/// which has cached them.
#[test]
fn earlier_questions_do_not_change_the_answer() {
    for_plans(Family::Leaderless, sampled(60), 0..=25, |mut plan| {
        plan.scenario.workload = None;
        let answers =
            |simulation: &Simulation| (simulation.settled(), simulation.status_may_change());
        let mut differs_at = None;
        run(&plan, |simulation, _| {
            let position = simulation.position();
            if position.step % 7 == 0 && answers(simulation) != answers(&simulation.clone()) {
                differs_at.get_or_insert(position);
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
        let change = LinkChange::Loss(Probability::percent(percent));
        let lossy = [
            Command::SetLink {
                scope: LinkSelector::All,
                change,
            },
            Command::Heal(HealTarget::All),
        ];
        let mut moves = missed_write();
        moves.extend(lossy.map(Move::Apply));
        let simulation = after(with_push_gossip(SimDuration::secs(3_600)), moves);
        assert_eq!(
            (simulation.converged(), simulation.settled()),
            (false, is_settled),
            "{percent} % loss"
        );
    }
}

/// Only a hint can deliver the write, and that takes two hours. The look-ahead copy of the
/// simulation uses up its steps on heartbeats long before then.
#[test]
fn a_copy_that_runs_out_of_steps_does_not_say_settled() {
    let mut scenario = Scenario::with_replicas(3);
    let rules = scenario.settings.leaderless_mut().expect("leaderless");
    rules.hints = Some(HintRules {
        replay_every: SimDuration::secs(3_600),
        ..HintRules::default()
    });
    rules.failure_detector = Some(FailureDetectorRules {
        timeout: SimDuration::secs(10),
        gossip_every: SimDuration::millis(100),
    });
    let mut simulation = after(scenario, missed_write());
    assert!(simulation.settled(), "the partition stands");
    run_moves(
        &mut simulation,
        &[Move::Apply(Command::Heal(HealTarget::All))],
        |_, _| (),
    );
    assert!(!simulation.settled());
    run_moves(&mut simulation, &[wait_ms(7_300_000)], |_, _| ());
    assert!(simulation.converged() && simulation.settled());
}

#[test]
fn a_hint_that_expires_in_ten_days_is_foreseen() {
    for tombstones in [None, Some(TombstoneRules::default())] {
        let mut scenario = Scenario::with_replicas(3);
        let rules = scenario.settings.leaderless_mut().expect("leaderless");
        rules.hints = Some(HintRules::default());
        rules.tombstones = tombstones;
        let simulation = after(
            scenario,
            missed_write()
                .into_iter()
                .chain([wait_ms(60_000)])
                .collect(),
        );
        assert_eq!(simulation.status_may_change(), tombstones.is_some());
    }
}

/// Replica 2 can send its old value, but never receives the tombstone.
#[test]
fn a_value_that_resurrects_in_ten_days_is_foreseen() {
    for tombstones in [None, Some(TombstoneRules::default())] {
        let mut scenario = with_push_gossip(SimDuration::secs(1));
        scenario.initial = vec![(KeyId(0), Value::text("old"))];
        scenario
            .settings
            .leaderless_mut()
            .expect("leaderless")
            .tombstones = tombstones;
        let cut = |from| {
            let shape = PartitionShape::OneWay {
                from: NodeId(from),
                to: NodeId(2),
            };
            Move::Apply(Command::Partition { name: None, shape })
        };

        let delete = Command::Submit(ClientOperation {
            client: ClientId(0),
            node: Some(NodeId(0)),
            key: KeyId(0),
            action: write_action(Value::Tombstone),
            level: None,
            wait: None,
        });
        let simulation = after(
            scenario,
            vec![cut(0), cut(1), Move::Apply(delete), wait_ms(10_000)],
        );
        assert_eq!(simulation.settled(), tombstones.is_none());
    }
}
