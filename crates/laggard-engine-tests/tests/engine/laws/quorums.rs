//! Exact behaviour of quorums, read repair and changes of N.

use std::collections::BTreeMap;

use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, OperationOutcome, Probability, SimDuration, WriteId,
    action::{
        Command, ConsistencyLevel, HealTarget, ReadRepair, ReadTargets, ReplicationFactor,
        SettingChange, SpeculationDelay,
    },
    data::{ConflictResolution, KeyState, Value},
    net::{LatencyDistribution, LinkChange, LinkProfile, LinkSelector, Network},
    protocol::{CoordinatorAction, MessageKind},
    scenario::Scenario,
};
use proptest::prelude::*;

use crate::laws::{
    generate::{Move, for_plans, sampled},
    schedule::{
        all_facts, coordinator_actions, crash, isolate, leaderless_policy, outcomes, owners,
        plan_of, read, values_read, wait_ms, write,
    },
};

/// When N grows, a new replica of the key starts empty. When N shrinks, a former replica keeps its
/// data but is no longer asked.
#[test]
fn a_new_replica_starts_empty_and_a_former_one_keeps_its_data() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.settings.copies = 1;
    let (replicas, others) = owners(&scenario);
    let set = |n| {
        Move::Apply(Command::Set(SettingChange::Copies(
            ReplicationFactor::InAll(n),
        )))
    };
    let moves = vec![
        Move::Apply(write(replicas[0], "jam", ConsistencyLevel::One)),
        wait_ms(500),
        set(3),
        Move::Apply(write(replicas[0], "fig", ConsistencyLevel::All)),
        wait_ms(500),
        set(1),
        Move::Apply(write(replicas[0], "tea", ConsistencyLevel::All)),
        wait_ms(500),
        Move::Apply(read(others[0], ConsistencyLevel::One)),
        wait_ms(500),
    ];
    let plan = plan_of(scenario, moves);
    let mut after_join = None;
    let end = crate::laws::generate::run(&plan, |simulation, facts| {
        let changed = facts
            .iter()
            .any(|fact| matches!(fact.kind, EventKind::ConfigChanged(_)));
        if changed && after_join.is_none() {
            after_join = Some((
                simulation.held(NodeId(others[0]), KeyId(0)).clone(),
                simulation.converged(),
            ));
        }
    });
    assert_eq!(after_join, Some((KeyState::Empty, false)));

    let value = |node: u16| end.held(NodeId(node), KeyId(0)).versions()[0].value.clone();
    assert_eq!(
        (value(replicas[0]), value(others[0])),
        (Value::text("tea"), Value::text("fig"))
    );
    assert!(end.converged(), "a former replica does not count");
    assert_eq!(values_read(&all_facts(&plan)), [["tea"]]);
}

/// Leaves a partial write at replica 0 and reads it there. Then crashes that replica and reads at
/// the other two. Returns the results of both reads.
fn partial_then_gone(repair: ReadRepair, asks: ReadTargets) -> Vec<Vec<String>> {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    leaderless_policy(&mut scenario).read_repair = repair;
    leaderless_policy(&mut scenario).asks = asks;
    let moves = vec![
        isolate(0),
        Move::Apply(write(0, "partial", ConsistencyLevel::Quorum)),
        wait_ms(3_000),
        Move::Apply(Command::Heal(HealTarget::All)),
        Move::Apply(read(0, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
        crash(0),
        Move::Apply(read(1, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
    ];
    values_read(&all_facts(&plan_of(scenario, moves)))
}

#[test]
fn blocking_repair_keeps_quorum_reads_from_going_back_and_without_they_do() {
    for asks in [ReadTargets::All, ReadTargets::Exactly] {
        assert_eq!(
            partial_then_gone(ReadRepair::Off, asks),
            [["partial"], ["old"]]
        );
        assert_eq!(
            partial_then_gone(ReadRepair::Blocking, asks),
            [["partial"], ["partial"]]
        );
    }
}

/// A read fetches the value from one replica and digests from the other replicas. It fetches the
/// other replicas' values only if the digests differ.
#[test]
fn digests_that_differ_are_resolved_by_the_contents_and_equal_ones_ask_nobody_again() {
    let mut scenario = Scenario::with_replicas(3);
    scenario.initial = vec![(KeyId(0), Value::text("old"))];
    leaderless_policy(&mut scenario).asks = ReadTargets::Exactly;
    let moves = vec![
        isolate(2),
        Move::Apply(write(2, "new", ConsistencyLevel::One)),
        wait_ms(500),
        Move::Apply(Command::Heal(HealTarget::All)),
        // The first read asks replicas 0 and 1, which agree. The second asks 2 and 0, which differ.
        Move::Apply(read(0, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
        Move::Apply(read(2, ConsistencyLevel::Quorum)),
        wait_ms(1_000),
    ];
    let facts = all_facts(&plan_of(scenario, moves));
    assert_eq!(values_read(&facts), [["old"], ["new"]]);
    assert_eq!(
        coordinator_actions(&facts),
        [CoordinatorAction::DigestsDiffered]
    );

    let reads = |fact: &&Fact| {
        matches!(
            fact.kind,
            EventKind::Sent {
                kind: MessageKind::Read,
                ..
            }
        )
    };

    assert_eq!(
        facts.iter().filter(reads).count(),
        3,
        "one, one, and one again for the contents"
    );
}

#[test]
fn a_read_repairs_only_the_replicas_that_it_asked() {
    let repaired = |level| {
        let mut scenario = Scenario::with_replicas(5);
        leaderless_policy(&mut scenario).asks = ReadTargets::Exactly;
        leaderless_policy(&mut scenario).read_repair = ReadRepair::Blocking;
        let moves = vec![
            isolate(0),
            Move::Apply(write(0, "new", ConsistencyLevel::One)),
            wait_ms(500),
            Move::Apply(Command::Heal(HealTarget::All)),
            Move::Apply(read(0, level)),
            wait_ms(1_000),
        ];
        let mut nodes: Vec<u16> = coordinator_actions(&all_facts(&plan_of(scenario, moves)))
            .into_iter()
            .filter_map(|effort| match effort {
                CoordinatorAction::Repaired { to, .. } => Some(to.0),
                _ => None,
            })
            .collect();
        nodes.sort_unstable();
        nodes
    };

    assert!(repaired(ConsistencyLevel::One).is_empty());
    assert_eq!(repaired(ConsistencyLevel::Quorum), [1, 2]);
    assert_eq!(repaired(ConsistencyLevel::All), [1, 2, 3, 4]);
}

/// As in Dynamo, every replica that answers is repaired, even after the client has its result.
#[test]
fn asking_all_repairs_late_answers_too() {
    let mut scenario = Scenario::with_replicas(3);
    leaderless_policy(&mut scenario).read_repair = ReadRepair::Async;
    let slow = LinkChange::Delay(LatencyDistribution::Fixed(SimDuration::millis(700)));
    let scope = LinkSelector::Between(NodeId(0), NodeId(2));
    scenario.network.change(scope, &slow);
    let moves = vec![
        isolate(0),
        Move::Apply(write(0, "new", ConsistencyLevel::One)),
        wait_ms(1_000),
        Move::Apply(Command::Heal(HealTarget::All)),
        Move::Apply(read(0, ConsistencyLevel::Quorum)),
        wait_ms(300),
    ];
    let mut plan = plan_of(scenario, moves);
    assert_eq!(
        values_read(&all_facts(&plan)),
        [["new"]],
        "answered by 0 and 1"
    );

    plan.moves.push(wait_ms(3_000));
    let end = crate::laws::generate::run(&plan, |_, _| ());
    assert!(
        end.converged() && end.settled(),
        "2 answered late and was repaired all the same"
    );
    assert_eq!(end.coordinating(), 0);
}

#[test]
fn a_late_answer_makes_a_read_ask_one_more() {
    let with = |speculative| {
        let mut scenario = Scenario::with_replicas(3);
        leaderless_policy(&mut scenario).asks = ReadTargets::Exactly;
        leaderless_policy(&mut scenario).speculative = speculative;
        let moves = vec![
            isolate(1),
            Move::Apply(read(0, ConsistencyLevel::Quorum)),
            wait_ms(3_000),
        ];
        all_facts(&plan_of(scenario, moves))
    };

    let late = with(None);
    assert_eq!(
        outcomes(&late),
        [OperationOutcome::TimedOut {
            received: 1,
            required: 2
        }]
    );

    let saved = with(Some(SpeculationDelay::After(SimDuration::millis(50))));
    assert_eq!(outcomes(&saved), [OperationOutcome::Found(KeyState::Empty)]);
    assert_eq!(
        coordinator_actions(&saved),
        [CoordinatorAction::Speculated { to: NodeId(2) }]
    );

    let at = saved
        .iter()
        .find(|fact| matches!(fact.kind, EventKind::Answered { .. }))
        .expect("answered")
        .position
        .time;
    assert_eq!(at.0, SimDuration::millis(50 + 160).0);
}

/// The link duplicates the forwarded request, but the replica accepts it only once.
#[test]
fn a_forwarded_write_is_accepted_once_and_its_answer_finds_the_client() {
    let mut scenario = Scenario::with_replicas(4);
    scenario.settings.copies = 2;
    scenario.settings.conflicts = ConflictResolution::Siblings;
    let mut profile = LinkProfile::plain(LatencyDistribution::Fixed(SimDuration::millis(10)));
    profile.duplicate = Probability::ALWAYS;
    scenario.network = Network::new(4, profile);
    let (replicas, others) = owners(&scenario);
    let moves = vec![
        Move::Apply(write(others[0], "jam", ConsistencyLevel::All)),
        wait_ms(1_000),
    ];
    let facts = all_facts(&plan_of(scenario, moves));
    let accepted: Vec<NodeId> = facts
        .iter()
        .filter_map(|fact| {
            if let EventKind::Accepted { node, .. } = fact.kind {
                Some(node)
            } else {
                None
            }
        })
        .collect();
    assert_eq!(accepted, [NodeId(replicas[0])]);
    assert_eq!(outcomes(&facts), [OperationOutcome::Written(WriteId(0))]);
    assert_eq!(
        coordinator_actions(&facts),
        [CoordinatorAction::Forwarded {
            to: NodeId(replicas[0])
        }]
    );
}

#[test]
fn no_operation_is_answered_twice() {
    for_plans(sampled(150), 31, 60, |plan| {
        let mut answers: BTreeMap<_, u32> = BTreeMap::new();
        for fact in all_facts(&plan) {
            if let EventKind::Answered { op, .. } = fact.kind {
                *answers.entry(op).or_default() += 1;
            }
        }
        prop_assert!(answers.values().all(|times| *times == 1), "{:?}", answers);
        Ok(())
    });
}
