//! Convergence by retransmission alone and by hinted handoff alone, and the limits of each.

use std::{collections::BTreeMap, sync::Arc};

use laggard_explain::why_never;
use laggard_run::Timeline;
use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, Probability, Seed, SimDuration, SimTime, WriteId,
    action::{
        AntiEntropy, AntiEntropyMode, Command, ConsistencyLevel, CoordinatorRule, DigestKind,
        Durability, HealTarget, HintHolder, HintRules, NodeFault, Quorum, ReadRepair, ReadTargets,
        TombstoneRules, WritePropagation,
    },
    data::{ConflictResolution, Version},
    net::{LinkChange, LinkSelector, PartitionShape},
    protocol::primary::DiscardReason,
    scenario::Scenario,
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, Move, Plan, for_plans, play_move, play_moves, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use super::{
    CONVERGED, MergePolicy, POLICIES, all_hold_the_same, check_converges_within,
    never::suggested_commands, quiesce, remove_repair_commands, with_policy,
};
use crate::laws::schedule::{crash, isolate, leaderless_policy, restart, wait_ms, write};

/// Returns the plan with direct replication, no repair of any kind, no crashes, and a fixed N.
fn without_repair(mut plan: Plan) -> Plan {
    remove_repair_commands(&mut plan);
    plan.moves.retain(|step| {
        !matches!(
            step,
            Move::Apply(Command::Fault(NodeFault::Crash | NodeFault::Destroy, _))
        )
    });
    plan.scenario.settings.propagation = WritePropagation::Direct;
    plan.scenario.settings.anti_entropy = None;
    plan.scenario.settings.truncate_at = None;
    let rules = leaderless_policy(&mut plan.scenario);
    rules.hints = None;
    rules.retransmit = None;
    rules.tombstones = None;
    rules.read_repair = ReadRepair::Off;
    rules.quorum = Quorum::Strict;
    plan
}

/// Returns the policies whose result does not depend on the order of merging.
/// That excludes `VectorSiblings`, which keeps one version vector for all siblings.
fn order_independent_policies() -> impl Iterator<Item = MergePolicy> {
    POLICIES
        .into_iter()
        .filter(|policy| policy.conflicts != ConflictResolution::VectorSiblings)
}

/// The coordinator resends a write until every replica has it. That is enough for convergence
/// unless the coordinator crashes.
#[test]
fn retransmission_alone_converges_where_no_coordinator_goes_down() {
    for policy in order_independent_policies() {
        for_plans(Family::Leaderless, sampled(40), 0..=50, |plan| {
            let mut plan = with_policy(policy, without_repair(plan));
            leaderless_policy(&mut plan.scenario).retransmit = Some(SimDuration::millis(500));
            let mut simulation = run(&plan, |_, _| ());
            run_moves(
                &mut simulation,
                &quiesce(&plan.scenario, Probability::percent(20)),
                |_, _| (),
            );
            check_converges_within(&mut simulation, 120)
        });
    }
}

const HINTS: HintRules = HintRules {
    window: SimDuration::secs(1_000_000),
    holder: HintHolder::Coordinator,
    replay_every: SimDuration::secs(1),
};

/// The coordinator keeps a hint for each replica that has not answered when the write times out.
#[test]
fn hints_alone_converge_where_no_coordinator_goes_down() {
    for policy in order_independent_policies() {
        for_plans(Family::Leaderless, sampled(40), 0..=50, |plan| {
            let mut plan = with_policy(policy, without_repair(plan));
            leaderless_policy(&mut plan.scenario).hints = Some(HINTS);
            let mut simulation = run(&plan, |_, _| ());
            run_moves(
                &mut simulation,
                &quiesce(&plan.scenario, Probability::percent(20)),
                |_, _| (),
            );
            check_converges_within(&mut simulation, 120)
        });
    }
}

/// A hint reaches its target despite partitions, crashes and freezes, unless a disk is destroyed. A
/// crash loses only the hints that the holder has not yet written to disk.
#[test]
fn every_hint_is_delivered_unless_a_disk_is_destroyed() {
    let mut kept = 0;
    for policy in order_independent_policies() {
        for_plans(Family::Leaderless, sampled(50), 0..=60, |mut plan| {
            let moves = std::mem::take(&mut plan.moves);
            let mut plan = with_policy(
                policy,
                Plan {
                    moves,
                    ..without_repair(plan)
                },
            );
            remove_repair_commands(&mut plan);
            plan.moves
                .retain(|step| !matches!(step, Move::Apply(Command::Fault(NodeFault::Destroy, _))));
            let rules = leaderless_policy(&mut plan.scenario);
            let holder = if plan.seed.0 % 2 == 1 {
                HintHolder::Next
            } else {
                HintHolder::Coordinator
            };
            rules.hints = Some(HintRules { holder, ..HINTS });
            rules.durability = Durability::Journal;
            rules.quorum = Quorum::Strict;
            rules.asks = ReadTargets::All;
            rules.coordinator = CoordinatorRule::Any;
            let mut versions: BTreeMap<WriteId, Arc<Version>> = BTreeMap::new();
            let mut hinted: Vec<(NodeId, KeyId, WriteId)> = Vec::new();
            let mut fresh: Vec<(SimTime, NodeId, WriteId)> = Vec::new();
            let mut note = |fact: &Fact| match &fact.kind {
                EventKind::Accepted { version, .. } => {
                    versions.insert(version.id, Arc::clone(version));
                }
                EventKind::HintStored {
                    holder,
                    target,
                    key,
                    write,
                    ..
                } => {
                    hinted.push((*target, *key, *write));
                    fresh.push((fact.position.time, *holder, *write));
                }
                EventKind::NodeFault {
                    node,
                    fault: NodeFault::Crash,
                    count,
                } if *count > 0 => {
                    let is_lost = |write: &WriteId| {
                        let is_unsynced =
                            |at: &SimTime| fact.position.time.since(*at) <= HINTS.replay_every;
                        fresh.iter().any(|(at, holder, hinted_write)| {
                            holder == node && hinted_write == write && is_unsynced(at)
                        })
                    };
                    hinted.retain(|(.., write)| !is_lost(write));
                }
                _ => {}
            };

            let mut simulation = run(&plan, |_, new| new.iter().for_each(&mut note));
            let mut moves = quiesce(&plan.scenario, Probability::percent(20));
            moves.push(Move::Advance(SimDuration::secs(60)));
            run_moves(&mut simulation, &moves, |_, new| {
                new.iter().for_each(&mut note);
            });
            prop_assert!(
                !versions
                    .values()
                    .any(|version| simulation.is_hinted(version))
            );
            for (target, key, write) in hinted {
                let Some(version) = versions.get(&write) else {
                    continue;
                };
                kept += 1;
                let held = simulation.held(target, key);
                let conflicts = simulation.settings().conflict_resolution(key);
                // The hinted write may have arrived and still be held back, because no hint was
                // stored for a write that it depends on.
                let came = simulation
                    .held_back(target)
                    .any(|waiting| waiting.write == write);
                prop_assert!(
                    came || held.reflects(version, conflicts),
                    "{write} of {key} was kept for {target}"
                );
            }
            Ok(())
        });
    }
    expect_at_least(kept, 100, "hints");
}

/// Plays `moves` and ends all faults. Asserts that the replicas still differ an hour later, and
/// that the suggested fix is a manual repair.
fn assert_never_converges(scenario: Scenario, moves: &[Move]) {
    let recovery = quiesce(&scenario, Probability::NEVER);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(5));
    play_moves(&mut timeline, moves);
    play_moves(&mut timeline, &recovery);
    play_move(&mut timeline, &Move::Advance(SimDuration::secs(30)));
    assert!(
        matches!(&suggested_commands(&timeline)[..], [Command::Repair(_)]),
        "{:?}",
        suggested_commands(&timeline)
    );
    assert!(timeline.simulation().settled() && !all_hold_the_same(timeline.simulation()));
    play_move(&mut timeline, &Move::Advance(SimDuration::secs(3_600)));
    assert!(!all_hold_the_same(timeline.simulation()), "never");
}

fn with_hints(hints: HintRules) -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    leaderless_policy(&mut scenario).hints = Some(hints);
    scenario
}

#[test]
fn hints_do_not_converge_if_the_hint_is_lost_or_never_stored() {
    let written = || Move::Apply(write(0, "jam", ConsistencyLevel::One));

    // The holder's disk is destroyed, with the hint and the holder's own copy.
    let destroyed = Move::Apply(Command::Fault(NodeFault::Destroy, NodeId(0)));
    let moves = [crash(2), written(), wait_ms(3_000), destroyed];
    assert_never_converges(with_hints(HINTS), &moves);

    // The target had been down for longer than the hint window when the write came.
    let short = HintRules {
        window: SimDuration::secs(10),
        ..HINTS
    };
    let moves = [crash(2), wait_ms(11_000), written(), wait_ms(3_000)];
    assert_never_converges(with_hints(short), &moves);

    // The coordinator crashes before the write times out, so it never stores a hint.
    let moves = [
        isolate(2),
        written(),
        wait_ms(500),
        crash(0),
        wait_ms(3_000),
    ];
    assert_never_converges(with_hints(HINTS), &moves);

    // The hint becomes older than `gc_grace`. It is discarded, because it could bring back deleted
    // data.
    let mut scenario = with_hints(HINTS);
    leaderless_policy(&mut scenario).tombstones = Some(TombstoneRules {
        gc_grace: SimDuration::secs(20),
        compact_every: SimDuration::secs(5),
    });
    let moves = [crash(2), written(), wait_ms(30_000)];
    assert_never_converges(scenario, &moves);
}

#[test]
fn the_same_schedules_converge_where_the_premise_holds() {
    let written = || Move::Apply(write(0, "jam", ConsistencyLevel::One));
    for moves in [
        vec![crash(2), written(), wait_ms(3_000), crash(0), restart(0)],
        vec![crash(2), wait_ms(9_000), written(), wait_ms(3_000)],
        vec![
            isolate(2),
            written(),
            wait_ms(3_500),
            crash(0),
            wait_ms(3_000),
        ],
    ] {
        let scenario = with_hints(HintRules {
            window: SimDuration::secs(10),
            ..HINTS
        });
        let recovery = quiesce(&scenario, Probability::NEVER);
        let mut simulation = run(
            &Plan {
                scenario,
                seed: Seed(5),
                moves,
            },
            |_, _| (),
        );
        run_moves(&mut simulation, &recovery, |_, _| ());
        check_converges_within(&mut simulation, 30).expect("hints are enough");
    }
}

/// A coordinator keeps the writes that it has to resend only in memory.
#[test]
fn retransmission_does_not_survive_a_crash_of_the_coordinator() {
    let mut scenario = Scenario::with_replicas(3);
    leaderless_policy(&mut scenario).retransmit = Some(SimDuration::millis(500));
    let written = || Move::Apply(write(0, "jam", ConsistencyLevel::One));
    let moves = [
        isolate(2),
        written(),
        wait_ms(3_200),
        crash(0),
        wait_ms(500),
    ];
    assert_never_converges(scenario.clone(), &moves);

    let moves = [
        isolate(2),
        written(),
        wait_ms(3_000),
        Move::Apply(Command::Fault(NodeFault::Freeze, NodeId(0))),
    ];
    let recovery = quiesce(&scenario, Probability::NEVER);
    let mut simulation = run(
        &Plan {
            scenario,
            seed: Seed(5),
            moves: moves.into(),
        },
        |_, _| (),
    );
    run_moves(&mut simulation, &recovery, |_, _| ());
    check_converges_within(&mut simulation, 30).expect("a frozen process forgets nothing");
}

/// If a fault blocks the repair, the diagnosis suggests undoing that fault.
#[test]
fn the_diagnosis_names_the_fault_that_blocks_the_repair() {
    let check_suggestion = |scenario: &Scenario, moves: &[Move], undo: Command| {
        let mut timeline = Timeline::new(Arc::new(scenario.clone()), Seed(5));
        play_moves(&mut timeline, moves);
        play_move(&mut timeline, &wait_ms(5_000));
        let [suggestion] = &suggested_commands(&timeline)[..] else {
            panic!("{:?}", suggested_commands(&timeline))
        };

        // A manual repair that bypasses the fault is also a valid suggestion.
        let repairs = matches!(suggestion, Command::Repair(_));
        assert!(
            repairs || std::mem::discriminant(suggestion) == std::mem::discriminant(&undo),
            "{suggestion:?}, not {undo:?}"
        );

        play_move(&mut timeline, &Move::Apply(undo));
        assert_eq!(why_never(&CONVERGED, &timeline), None);

        play_move(&mut timeline, &wait_ms(20_000));
        assert!(all_hold_the_same(timeline.simulation()));
    };

    let written = || Move::Apply(write(0, "jam", ConsistencyLevel::One));
    let partition = vec![isolate(2), written()];
    let heal = Command::Heal(HealTarget::All);
    let hints = with_hints(HINTS);
    check_suggestion(&hints, &partition, heal.clone());
    check_suggestion(
        &hints,
        &[crash(2), written()],
        Command::Fault(NodeFault::Restart, NodeId(2)),
    );
    let holder = [
        isolate(2),
        written(),
        wait_ms(3_500),
        crash(0),
        wait_ms(500),
        Move::Apply(heal.clone()),
    ];
    check_suggestion(
        &hints,
        &holder,
        Command::Fault(NodeFault::Restart, NodeId(0)),
    );
    let link = LinkSelector::OneWay {
        from: NodeId(0),
        to: NodeId(2),
    };
    let lossy = |loss| Command::SetLink {
        scope: link,
        change: LinkChange::Loss(loss),
    };
    check_suggestion(
        &hints,
        &[Move::Apply(lossy(Probability::ALWAYS)), written()],
        lossy(Probability::NEVER),
    );

    let mut retransmitting = Scenario::with_replicas(3);
    leaderless_policy(&mut retransmitting).retransmit = Some(SimDuration::millis(500));
    check_suggestion(&retransmitting, &partition, heal.clone());
    // No repair is needed here, because the message waits at the frozen replica.
    let frozen = [
        Move::Apply(Command::Fault(NodeFault::Freeze, NodeId(2))),
        written(),
    ];
    check_suggestion(
        &Scenario::with_replicas(3),
        &frozen,
        Command::Fault(NodeFault::Thaw, NodeId(2)),
    );
    // A partition between two other replicas is not the cause.
    let mut lossy_gossip = Scenario::with_replicas(3);
    lossy_gossip.settings.anti_entropy = Some(AntiEntropy {
        every: SimDuration::millis(200),
        style: AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: DigestKind::Full,
    });
    let all = |loss| Command::SetLink {
        scope: LinkSelector::All,
        change: LinkChange::Loss(loss),
    };
    let link = PartitionShape::Link(NodeId(0), NodeId(1));
    let partition_elsewhere = [
        Move::Apply(Command::Partition {
            name: None,
            shape: link,
        }),
        Move::Apply(all(Probability::ALWAYS)),
        written(),
    ];
    check_suggestion(&lossy_gossip, &partition_elsewhere, all(Probability::NEVER));
}

/// With read repair alone, the replicas converge only after a client reads the key.
#[test]
fn read_repair_alone_converges_only_after_a_read() {
    let mut scenario = Scenario::with_replicas(3);
    leaderless_policy(&mut scenario).read_repair = ReadRepair::Async;
    let moves = [
        isolate(2),
        Move::Apply(write(0, "jam", ConsistencyLevel::One)),
        wait_ms(3_000),
    ];
    assert_never_converges(scenario.clone(), &moves);

    let recovery = quiesce(&scenario, Probability::NEVER);
    let mut simulation = run(
        &Plan {
            scenario,
            seed: Seed(5),
            moves: moves.into(),
        },
        |_, _| (),
    );
    run_moves(&mut simulation, &recovery, |_, _| ());
    run_moves(
        &mut simulation,
        &[Move::Apply(crate::laws::schedule::read(
            0,
            ConsistencyLevel::All,
        ))],
        |_, _| (),
    );
    check_converges_within(&mut simulation, 10).expect("read repair");
}

/// A clean shutdown keeps all data, however rarely the disk is synced.
#[test]
fn a_clean_shutdown_loses_nothing() {
    let mut stops = 0;
    for_plans(Family::Leaderless, sampled(300), 0..=40, |mut plan| {
        for step in &mut plan.moves {
            if let Move::Apply(Command::Fault(fault @ (NodeFault::Crash | NodeFault::Destroy), _)) =
                step
            {
                *fault = NodeFault::Stop;
            }
        }

        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        play_moves(&mut timeline, &plan.moves);
        for fact in timeline.fact_log().facts() {
            let lost = matches!(
                fact.kind,
                EventKind::Discarded {
                    why: DiscardReason::Crashed,
                    ..
                }
            );
            prop_assert!(!lost, "{:?}", fact);
            let stopped = matches!(
                fact.kind,
                EventKind::NodeFault {
                    fault: NodeFault::Stop,
                    ..
                }
            );
            if stopped {
                stops += 1;
            }
        }
        Ok(())
    });
    expect_at_least(stops, 100, "shutdowns");
}
