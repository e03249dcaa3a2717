//! Convergence by retransmission alone and by hinted handoff alone, and the limits of each.

use std::{collections::BTreeMap, sync::Arc};

use laggard_lab::why_never;
use laggard_run::Timeline;
use laggard_sim::{
    EventKind, KeyId, NodeId, Probability, Seed, SimDuration, SimTime, WriteId,
    action::{
        Command, ConsistencyLevel, CoordinatorRule, Durability, HealTarget, HintHolder, HintRules,
        NodeFault, Quorum, ReadRepair, ReadTargets, TombstoneRules, WritePropagation,
    },
    data::{ConflictResolution, ValueKind, Version},
    net::{LinkChange, LinkSelector, PartitionShape},
    protocol::primary::DiscardReason,
    scenario::Scenario,
};
use proptest::prelude::*;

use super::{
    CONVERGED, POLICIES, all_hold_the_same, comes_to_agree, never::helps, quiet, under,
    without_knobs_of_repair,
};
use crate::laws::{
    generate::{Move, Plan, for_plans, make, play, run, run_on},
    schedule::{crash, isolate, millis, restart, rules, write},
};

/// Returns the plan with direct replication, no repair of any kind, no crashes, and a fixed N.
fn bare(mut plan: Plan) -> Plan {
    without_knobs_of_repair(&mut plan);
    plan.moves.retain(|step| {
        !matches!(
            step,
            Move::Give(Command::Fault(NodeFault::Crash | NodeFault::Destroy, _))
        )
    });
    plan.scenario.settings.propagation = WritePropagation::Direct;
    plan.scenario.settings.anti_entropy = None;
    plan.scenario.settings.truncate_at = None;
    let rules = rules(&mut plan.scenario);
    rules.hints = None;
    rules.retransmit = None;
    rules.tombstones = None;
    rules.read_repair = ReadRepair::Off;
    rules.quorum = Quorum::Strict;
    plan
}

/// Returns the policies whose result does not depend on the order of merging, each with its index.
/// That excludes one version vector for all siblings.
fn policies_of_no_order() -> impl Iterator<Item = (u64, (ConflictResolution, ValueKind))> {
    (0..)
        .zip(POLICIES)
        .filter(|(_, (conflicts, _))| *conflicts != ConflictResolution::VectorSiblings)
}

/// The coordinator resends a write until every replica has it, which is enough unless it crashes.
#[test]
fn retransmission_alone_converges_where_no_coordinator_goes_down() {
    for (index, policy) in policies_of_no_order() {
        for_plans(40, 7_700 + index, 50, |plan| {
            let mut plan = under(policy, bare(plan));
            rules(&mut plan.scenario).retransmit = Some(SimDuration::millis(500));
            let mut simulation = run(&plan, |_, _| ());
            run_on(
                &mut simulation,
                &quiet(&plan.scenario, Probability::percent(20)),
                |_, _| (),
            );
            comes_to_agree(&mut simulation, 120)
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
    for (index, policy) in policies_of_no_order() {
        for_plans(40, 7_720 + index, 50, |plan| {
            let mut plan = under(policy, bare(plan));
            rules(&mut plan.scenario).hints = Some(HINTS);
            let mut simulation = run(&plan, |_, _| ());
            run_on(
                &mut simulation,
                &quiet(&plan.scenario, Probability::percent(20)),
                |_, _| (),
            );
            comes_to_agree(&mut simulation, 120)
        });
    }
}

/// A hint reaches its target despite partitions, crashes and freezes, unless a disk is destroyed. A
/// crash loses only the hints that the holder has not yet written to disk.
#[test]
fn every_hint_is_handed_back_while_the_disk_of_its_holder_lives() {
    let kept = std::cell::Cell::new(0);
    for (index, policy) in policies_of_no_order() {
        for_plans(50, 7_740 + index, 60, |mut plan| {
            let moves = std::mem::take(&mut plan.moves);
            let mut plan = under(
                policy,
                Plan {
                    moves,
                    ..bare(plan)
                },
            );
            without_knobs_of_repair(&mut plan);
            plan.moves
                .retain(|step| !matches!(step, Move::Give(Command::Fault(NodeFault::Destroy, _))));
            let rules = rules(&mut plan.scenario);
            let holder =
                [HintHolder::Coordinator, HintHolder::Next][usize::from(plan.seed.0 % 2 == 1)];
            rules.hints = Some(HintRules { holder, ..HINTS });
            rules.durability = Durability::Journal;
            rules.quorum = Quorum::Strict;
            rules.asks = ReadTargets::All;
            rules.coordinator = CoordinatorRule::Any;
            let mut versions: BTreeMap<WriteId, Arc<Version>> = BTreeMap::new();
            let mut hinted: Vec<(NodeId, KeyId, WriteId)> = Vec::new();
            let mut fresh: Vec<(SimTime, NodeId, WriteId)> = Vec::new();
            let mut note = |fact: &laggard_sim::Fact| match &fact.kind {
                EventKind::Accepted { version, .. } => {
                    drop(versions.insert(version.id, Arc::clone(version)));
                }
                EventKind::HintStored {
                    holder,
                    target,
                    key,
                    write,
                    ..
                } => {
                    hinted.push((*target, *key, *write));
                    fresh.push((fact.at.at, *holder, *write));
                }
                EventKind::NodeFault {
                    node,
                    fault: NodeFault::Crash,
                    count,
                } if *count > 0 => {
                    let gone = |write: &WriteId| {
                        let young = |at: &SimTime| fact.at.at.since(*at) <= HINTS.replay_every;
                        fresh
                            .iter()
                            .any(|(at, holder, it)| holder == node && it == write && young(at))
                    };
                    hinted.retain(|(.., write)| !gone(write));
                }
                _ => {}
            };
            let mut simulation = run(&plan, |_, new| new.iter().for_each(&mut note));
            let mut moves = quiet(&plan.scenario, Probability::percent(20));
            moves.push(Move::Advance(SimDuration::secs(60)));
            run_on(&mut simulation, &moves, |_, new| {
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
                kept.set(kept.get() + 1);
                let held = simulation.held(target, key);
                let conflicts = simulation.settings().conflict_resolution(key);
                // The hint may have arrived and still be held back, because a write that it depends
                // on had no hint.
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
    assert!(kept.get() > 100, "only {} hints were kept", kept.get());
}

/// Plays `moves` and ends all faults. Asserts that the replicas still differ an hour later, and
/// that the suggested fix is a manual repair.
fn never_agrees(scenario: Scenario, moves: &[Move]) {
    let last = quiet(&scenario, Probability::NEVER);
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(5));
    play(&mut timeline, moves);
    play(&mut timeline, &last);
    make(&mut timeline, &Move::Advance(SimDuration::secs(30)));
    assert!(
        matches!(&helps(&timeline)[..], [Command::Repair(_)]),
        "{:?}",
        helps(&timeline)
    );
    assert!(timeline.simulation().settled() && !all_hold_the_same(timeline.simulation()));
    make(&mut timeline, &Move::Advance(SimDuration::secs(3_600)));
    assert!(!all_hold_the_same(timeline.simulation()), "never");
}

fn with_hints(hints: HintRules) -> Scenario {
    let mut scenario = Scenario::with_replicas(3);
    rules(&mut scenario).hints = Some(hints);
    scenario
}

#[test]
fn where_a_hint_is_gone_or_never_was_the_promise_of_hints_ends() {
    let written = || Move::Give(write(0, "jam", ConsistencyLevel::One));
    // The holder's disk is destroyed, with the hint and the holder's own copy.
    let destroyed = Move::Give(Command::Fault(NodeFault::Destroy, NodeId(0)));
    let moves = [crash(2), written(), millis(3_000), destroyed];
    never_agrees(with_hints(HINTS), &moves);
    // The target had been down for longer than the hint window when the write came.
    let short = HintRules {
        window: SimDuration::secs(10),
        ..HINTS
    };
    let moves = [crash(2), millis(11_000), written(), millis(3_000)];
    never_agrees(with_hints(short), &moves);
    // The coordinator crashes before the write times out, so it never stores a hint.
    let moves = [isolate(2), written(), millis(500), crash(0), millis(3_000)];
    never_agrees(with_hints(HINTS), &moves);
    // The hint becomes older than `gc_grace`. It is discarded, because it could bring back deleted
    // data.
    let mut scenario = with_hints(HINTS);
    rules(&mut scenario).tombstones = Some(TombstoneRules {
        gc_grace: SimDuration::secs(20),
        compact_every: SimDuration::secs(5),
    });
    let moves = [crash(2), written(), millis(30_000)];
    never_agrees(scenario, &moves);
}

#[test]
fn the_same_schedules_converge_where_the_premise_holds() {
    let written = || Move::Give(write(0, "jam", ConsistencyLevel::One));
    for moves in [
        vec![crash(2), written(), millis(3_000), crash(0), restart(0)],
        vec![crash(2), millis(9_000), written(), millis(3_000)],
        vec![
            isolate(2),
            written(),
            millis(3_500),
            crash(0),
            millis(3_000),
        ],
    ] {
        let scenario = with_hints(HintRules {
            window: SimDuration::secs(10),
            ..HINTS
        });
        let last = quiet(&scenario, Probability::NEVER);
        let mut simulation = run(
            &Plan {
                scenario,
                seed: Seed(5),
                moves,
            },
            |_, _| (),
        );
        run_on(&mut simulation, &last, |_, _| ());
        comes_to_agree(&mut simulation, 30).expect("hints are enough");
    }
}

/// A coordinator keeps the writes that it has to resend only in memory.
#[test]
fn where_the_coordinator_crashes_the_promise_of_retransmission_ends() {
    let mut scenario = Scenario::with_replicas(3);
    rules(&mut scenario).retransmit = Some(SimDuration::millis(500));
    let written = || Move::Give(write(0, "jam", ConsistencyLevel::One));
    let moves = [isolate(2), written(), millis(3_200), crash(0), millis(500)];
    never_agrees(scenario.clone(), &moves);
    let moves = [
        isolate(2),
        written(),
        millis(3_000),
        Move::Give(Command::Fault(NodeFault::Freeze, NodeId(0))),
    ];
    let last = quiet(&scenario, Probability::NEVER);
    let mut simulation = run(
        &Plan {
            scenario,
            seed: Seed(5),
            moves: moves.into(),
        },
        |_, _| (),
    );
    run_on(&mut simulation, &last, |_, _| ());
    comes_to_agree(&mut simulation, 30).expect("a frozen process forgets nothing");
}

/// If a fault blocks the repair, the diagnosis suggests undoing that fault.
#[test]
fn what_waits_is_told_with_what_it_waits_for() {
    let told = |scenario: &Scenario, moves: &[Move], undo: Command| {
        let mut timeline = Timeline::new(Arc::new(scenario.clone()), Seed(5));
        play(&mut timeline, moves);
        make(&mut timeline, &millis(5_000));
        let [hand] = &helps(&timeline)[..] else {
            panic!("{:?}", helps(&timeline))
        };
        // A manual repair that bypasses the fault is also a valid suggestion.
        let repairs = matches!(hand, Command::Repair(_));
        assert!(
            repairs || std::mem::discriminant(hand) == std::mem::discriminant(&undo),
            "{hand:?}, not {undo:?}"
        );
        make(&mut timeline, &Move::Give(undo));
        assert_eq!(why_never(&CONVERGED, &timeline), None);
        make(&mut timeline, &millis(20_000));
        assert!(all_hold_the_same(timeline.simulation()));
    };
    let written = || Move::Give(write(0, "jam", ConsistencyLevel::One));
    let partition = vec![isolate(2), written()];
    let heal = Command::Heal(HealTarget::All);
    let hints = with_hints(HINTS);
    told(&hints, &partition, heal.clone());
    told(
        &hints,
        &[crash(2), written()],
        Command::Fault(NodeFault::Restart, NodeId(2)),
    );
    let holder = [
        isolate(2),
        written(),
        millis(3_500),
        crash(0),
        millis(500),
        Move::Give(heal.clone()),
    ];
    told(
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
    told(
        &hints,
        &[Move::Give(lossy(Probability::ALWAYS)), written()],
        lossy(Probability::NEVER),
    );

    let mut again = Scenario::with_replicas(3);
    rules(&mut again).retransmit = Some(SimDuration::millis(500));
    told(&again, &partition, heal.clone());
    // No repair is needed here, because the message waits at the frozen replica.
    let frozen = [
        Move::Give(Command::Fault(NodeFault::Freeze, NodeId(2))),
        written(),
    ];
    told(
        &Scenario::with_replicas(3),
        &frozen,
        Command::Fault(NodeFault::Thaw, NodeId(2)),
    );
    // A partition between two other replicas is not the cause.
    let mut lossy_gossip = Scenario::with_replicas(3);
    lossy_gossip.settings.anti_entropy = Some(laggard_sim::action::AntiEntropy {
        every: SimDuration::millis(200),
        style: laggard_sim::action::AntiEntropyMode::PushPull,
        fan_out: 1,
        digest: laggard_sim::action::DigestKind::Full,
    });
    let all = |loss| Command::SetLink {
        scope: LinkSelector::All,
        change: LinkChange::Loss(loss),
    };
    let link = PartitionShape::Link(NodeId(0), NodeId(1));
    let partition_elsewhere = [
        Move::Give(Command::Partition {
            name: None,
            shape: link,
        }),
        Move::Give(all(Probability::ALWAYS)),
        written(),
    ];
    told(&lossy_gossip, &partition_elsewhere, all(Probability::NEVER));
}

/// With read repair alone, the replicas converge only after a client reads the key.
#[test]
fn where_only_reads_repair_it_is_never_by_itself() {
    let mut scenario = Scenario::with_replicas(3);
    rules(&mut scenario).read_repair = ReadRepair::Async;
    let moves = [
        isolate(2),
        Move::Give(write(0, "jam", ConsistencyLevel::One)),
        millis(3_000),
    ];
    never_agrees(scenario.clone(), &moves);
    let last = quiet(&scenario, Probability::NEVER);
    let mut simulation = run(
        &Plan {
            scenario,
            seed: Seed(5),
            moves: moves.into(),
        },
        |_, _| (),
    );
    run_on(&mut simulation, &last, |_, _| ());
    run_on(
        &mut simulation,
        &[Move::Give(crate::laws::schedule::read(
            0,
            ConsistencyLevel::All,
        ))],
        |_, _| (),
    );
    comes_to_agree(&mut simulation, 10).expect("read repair");
}

/// A clean shutdown keeps all data, however rarely the disk is synced.
#[test]
fn a_clean_shutdown_loses_nothing() {
    let stops = std::cell::Cell::new(0);
    for_plans(300, 7_830, 40, |mut plan| {
        for step in &mut plan.moves {
            if let Move::Give(Command::Fault(fault @ (NodeFault::Crash | NodeFault::Destroy), _)) =
                step
            {
                *fault = NodeFault::Stop;
            }
        }
        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        play(&mut timeline, &plan.moves);
        for fact in timeline.journal().facts() {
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
            stops.set(stops.get() + u32::from(stopped));
        }
        Ok(())
    });
    assert!(stops.get() > 100, "{}", stops.get());
}
