//! Convergence by retransmission alone and by hinted handoff alone, and the limits of each.

use std::{collections::BTreeMap, sync::Arc};

use laggard_explain::why_never;
use laggard_run::Timeline;
use laggard_sim::{
    EventKind, Fact, KeyId, NodeId, Probability, SimDuration, SimTime, WriteId,
    action::{
        AntiEntropySchedule, Command, ConsistencyLevel::All, CoordinatorRule, Durability,
        HealTarget, HintHolder, HintRules, NodeFault, Quorum, ReadRepair, ReadTargets,
        WritePropagation,
    },
    data::{ConflictResolution, Version},
    net::{LinkChange, LinkSelector},
    protocol::primary::DiscardReason,
    scenario::Scenario,
};
use laggard_testkit::{
    Cluster, expect_at_least,
    generate::{Family, Move, Plan, for_plans, play_moves, run, run_moves},
    sampled,
};
use proptest::prelude::*;

use super::{
    CONVERGED, MergePolicy, POLICIES, all_hold_the_same, check_converges_within,
    never::suggested_commands, quiesce, remove_repair_commands, with_policy,
};
use crate::laws::{examples::three_empty, plan_parts::leaderless_policy};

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
    plan.scenario.settings.anti_entropy = AntiEntropySchedule::Off;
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
            kept += check_hints_are_delivered(&plan)?;
            Ok(())
        });
    }
    expect_at_least(kept, 100, "hints");
}

#[test]
fn a_frozen_holder_keeps_its_hints_in_memory_until_it_thaws() {
    for (thaws, delivered) in [(false, 0), (true, 1)] {
        let mut cluster = three_empty(LONG_HINTS);
        cluster.crash("c");
        cluster.write("jam").at("a").send();
        cluster.wait_ms(500);
        cluster.freeze("a");
        cluster.wait_ms(1_000);
        if thaws {
            cluster.thaw("a");
        }
        cluster.crash("a");

        let mut now = SimTime::ZERO;
        let mut moves = Vec::new();
        for logged in cluster.run.log() {
            moves.push(Move::Advance(logged.position.time.since(now)));
            moves.push(Move::Apply(logged.command.clone()));
            now = logged.position.time;
        }
        let plan = Plan {
            scenario: Scenario::clone(cluster.simulation().scenario()),
            seed: cluster.run.seed(),
            moves,
        };
        assert_eq!(
            check_hints_are_delivered(&plan).expect("the law holds"),
            delivered
        );
    }
}

/// Plays `plan` and ends its faults. Returns the number of hints that had to reach their targets.
fn check_hints_are_delivered(plan: &Plan) -> Result<usize, TestCaseError> {
    let mut versions: BTreeMap<WriteId, Arc<Version>> = BTreeMap::new();
    let mut hinted: Vec<(NodeId, KeyId, WriteId)> = Vec::new();
    let mut fresh: Vec<(SimTime, NodeId, WriteId)> = Vec::new();
    let mut frozen_at: BTreeMap<NodeId, SimTime> = BTreeMap::new();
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
            fault: NodeFault::Freeze,
            ..
        } => {
            frozen_at.insert(*node, fact.position.time);
        }
        EventKind::NodeFault { node, fault, count } => {
            // A frozen holder writes nothing to disk, however long the freeze lasts.
            let ran_until = frozen_at.remove(node).unwrap_or(fact.position.time);
            let is_lost = |write: &WriteId| {
                fresh.iter().any(|(at, holder, hinted_write)| {
                    holder == node
                        && hinted_write == write
                        && ran_until.since(*at) <= HINTS.replay_every
                })
            };
            if *fault == NodeFault::Crash && *count > 0 {
                hinted.retain(|(.., write)| !is_lost(write));
            }
        }
        _ => {}
    };

    let mut simulation = run(plan, |_, new| new.iter().for_each(&mut note));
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
    let mut kept = 0;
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
    Ok(kept)
}

/// Asserts that the replicas still differ an hour later, and that the suggested fix is a manual
/// repair.
#[track_caller]
fn assert_never_converges(mut cluster: Cluster) {
    cluster.wait_ms(30_000);
    let suggested = suggested_commands(&cluster.run);
    assert!(
        matches!(suggested[..], [Command::Repair(_)]),
        "{suggested:?}"
    );
    assert!(cluster.simulation().settled() && !all_hold_the_same(cluster.simulation()));
    cluster.wait_ms(3_600_000);
    assert!(!all_hold_the_same(cluster.simulation()), "never");
}

#[track_caller]
fn assert_converges_within(cluster: &Cluster, seconds: u64) {
    check_converges_within(&mut cluster.simulation().clone(), seconds)
        .expect("the replicas converge");
}

const LONG_HINTS: &str = "hints: {window: 1000000s, replay_every: 1s}";
const SHORT_HINTS: &str = "hints: {window: 10s, replay_every: 1s}";

#[test]
fn hints_do_not_converge_if_the_hint_is_lost_or_never_stored() {
    // The holder's disk is destroyed, with the hint and the holder's own copy.
    let mut cluster = three_empty(LONG_HINTS);
    cluster.crash("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_000);
    cluster.destroy("a");
    cluster.restart("a");
    cluster.restart("c");
    assert_never_converges(cluster);

    // The target had been down for longer than the hint window when the write came.
    let mut cluster = three_empty(SHORT_HINTS);
    cluster.crash("c");
    cluster.wait_ms(11_000);
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_000);
    cluster.restart("c");
    assert_never_converges(cluster);

    // The coordinator crashes before the write times out, so it never stores a hint.
    let mut cluster = three_empty(LONG_HINTS);
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(500);
    cluster.crash("a");
    cluster.wait_ms(3_000);
    cluster.heal();
    cluster.restart("a");
    assert_never_converges(cluster);

    // The hint becomes older than `gc_grace`. It is discarded, because it could bring back deleted
    // data.
    let mut cluster = three_empty(&format!(
        "{LONG_HINTS}, tombstones: {{gc_grace: 20s, compact_every: 5s}}"
    ));
    cluster.crash("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(30_000);
    cluster.restart("c");
    assert_never_converges(cluster);
}

#[test]
fn the_same_schedules_converge_where_the_premise_holds() {
    let mut cluster = three_empty(SHORT_HINTS);
    cluster.crash("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_000);
    cluster.crash("a");
    cluster.restart("a");
    cluster.restart("c");
    assert_converges_within(&cluster, 30);

    let mut cluster = three_empty(SHORT_HINTS);
    cluster.crash("c");
    cluster.wait_ms(9_000);
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_000);
    cluster.restart("c");
    assert_converges_within(&cluster, 30);

    let mut cluster = three_empty(SHORT_HINTS);
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_500);
    cluster.crash("a");
    cluster.wait_ms(3_000);
    cluster.heal();
    cluster.restart("a");
    assert_converges_within(&cluster, 30);
}

/// A coordinator keeps the writes that it has to resend only in memory.
#[test]
fn retransmission_does_not_survive_a_crash_of_the_coordinator() {
    let mut cluster = three_empty("retransmit: 500ms");
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_200);
    cluster.crash("a");
    cluster.wait_ms(500);
    cluster.heal();
    cluster.restart("a");
    assert_never_converges(cluster);

    // A frozen process forgets nothing.
    let mut cluster = three_empty("retransmit: 500ms");
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_000);
    cluster.freeze("a");
    cluster.heal();
    cluster.thaw("a");
    assert_converges_within(&cluster, 30);
}

/// If a fault blocks the repair, the diagnosis suggests undoing that fault.
#[test]
fn the_diagnosis_names_the_fault_that_blocks_the_repair() {
    let set_loss = |scope, loss| Command::SetLink {
        scope,
        change: LinkChange::Loss(loss),
    };

    let mut cluster = three_empty(LONG_HINTS);
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    assert_suggests(Command::Heal(HealTarget::All), cluster);

    let mut cluster = three_empty(LONG_HINTS);
    cluster.crash("c");
    cluster.write("jam").at("a").send();
    assert_suggests(
        Command::Fault(NodeFault::Restart, cluster.node("c")),
        cluster,
    );

    let mut cluster = three_empty(LONG_HINTS);
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(3_500);
    cluster.crash("a");
    cluster.wait_ms(500);
    cluster.heal();
    assert_suggests(
        Command::Fault(NodeFault::Restart, cluster.node("a")),
        cluster,
    );

    let mut cluster = three_empty(LONG_HINTS);
    let link = LinkSelector::OneWay {
        from: cluster.node("a"),
        to: cluster.node("c"),
    };
    cluster.apply(set_loss(link, Probability::ALWAYS));
    cluster.write("jam").at("a").send();
    assert_suggests(set_loss(link, Probability::NEVER), cluster);

    let mut cluster = three_empty("retransmit: 500ms");
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    assert_suggests(Command::Heal(HealTarget::All), cluster);

    // No repair is needed here, because the message waits at the frozen replica.
    let mut cluster = three_empty("");
    cluster.freeze("c");
    cluster.write("jam").at("a").send();
    assert_suggests(Command::Fault(NodeFault::Thaw, cluster.node("c")), cluster);

    // A partition between two other replicas is not the cause.
    let mut cluster = three_empty("anti_entropy: {every: 200ms, style: push_pull}");
    cluster.cut("a", "b");
    cluster.apply(set_loss(LinkSelector::All, Probability::ALWAYS));
    cluster.write("jam").at("a").send();
    assert_suggests(set_loss(LinkSelector::All, Probability::NEVER), cluster);
}

/// Asserts that the diagnosis suggests a command like `undo`, and that `undo` lets the replicas agree.
#[track_caller]
fn assert_suggests(undo: Command, mut cluster: Cluster) {
    cluster.wait_ms(5_000);
    let suggested = suggested_commands(&cluster.run);
    let [suggestion] = &suggested[..] else {
        panic!("{suggested:?}")
    };
    // A manual repair that bypasses the fault is also a valid suggestion.
    let repairs = matches!(suggestion, Command::Repair(_));
    assert!(
        repairs || std::mem::discriminant(suggestion) == std::mem::discriminant(&undo),
        "{suggestion:?}, not {undo:?}"
    );

    cluster.apply(undo);
    assert_eq!(why_never(&CONVERGED, &cluster.run), None);
    cluster.wait_ms(20_000);
    assert!(all_hold_the_same(cluster.simulation()));
}

/// With read repair alone, the replicas converge only after a client reads the key.
#[test]
fn read_repair_alone_converges_only_after_a_read() {
    let after_a_missed_write = || {
        let mut cluster = three_empty("read_repair: async");
        cluster.isolate("c");
        cluster.write("jam").at("a").send();
        cluster.wait_ms(3_000);
        cluster.heal();
        cluster
    };
    assert_never_converges(after_a_missed_write());

    let mut cluster = after_a_missed_write();
    cluster.read().at("a").level(All).send();
    assert_converges_within(&cluster, 10);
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
