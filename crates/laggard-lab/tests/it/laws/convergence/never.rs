//! Checks the claim that a cluster will never converge, and the fix that is suggested with it. Each
//! claim is tested by running a copy of the simulation from that moment.

use std::{cell::RefCell, collections::BTreeMap, sync::Arc};

use laggard_lab::{
    diagnosis::{Diagnosis, RepairPlan},
    why_never,
};
use laggard_run::Timeline;
use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration, Simulation,
    action::{
        CausalContext, ClientOperation, Command, Durability, FailoverMode, HealTarget,
        KeyOperation, MonitorRules, NodeFault, PrimaryPolicy, Protocol, SettingChange,
        TombstoneRules, WritePropagation,
    },
    data::{ConflictResolution, Value},
    net::{LinkChange, LinkSelector, PartitionShape},
    scenario::Scenario,
};
use proptest::{prelude::*, test_runner::TestCaseError};

use super::{CONVERGED, for_deeds};
use crate::laws::{
    experiments::everything,
    generate::{Dice, Move, Plan, any_delay, durable, for_plans, make},
    schedule::{isolate, millis, write},
};

/// Returns true if a copy of the simulation converges within this time after the commands.
fn agree(simulation: &Simulation, hands: &[Command], within: SimDuration) -> bool {
    let mut copy = simulation.clone();
    let mut facts = Vec::new();
    for hand in hands {
        // A command is refused if the fault that it would undo is absent.
        let _ = copy.apply(hand, &mut facts);
    }
    let end = copy.position().at + within;
    while !copy.converged() && copy.next_at().is_some_and(|at| at <= end) {
        copy.step(&mut facts);
        facts.clear();
    }
    copy.converged()
}

/// Asserts that the cluster will not converge by itself, and returns the commands that the
/// diagnosis suggests.
pub(super) fn helps(timeline: &Timeline) -> Vec<Command> {
    assert!(why_never(&CONVERGED, timeline).is_some());
    match Diagnosis::for_convergence(timeline).finish().repair {
        Some(RepairPlan::Commands(hands, _)) => hands,
        _ => Vec::new(),
    }
}

/// Checks that the cluster does not converge by itself within `span`, and that the suggested fix
/// works. Returns the names of the suggested commands.
fn is_true(timeline: &Timeline, span: SimDuration) -> Result<String, TestCaseError> {
    let simulation = timeline.simulation();
    prop_assert!(
        !agree(simulation, &[], span),
        "they came to agree by themselves"
    );
    let remedy = Diagnosis::for_convergence(timeline).finish().repair;
    match &remedy {
        Some(RepairPlan::Commands(hands, after)) => {
            prop_assert!(agree(simulation, hands, *after), "{:?}", remedy);
            let name = |hand: &Command| {
                format!("{hand:?}")
                    .split(['(', ' '])
                    .next()
                    .unwrap_or_default()
                    .to_owned()
            };
            Ok(hands.iter().map(name).collect::<Vec<_>>().join(" "))
        }
        Some(RepairPlan::Nothing) => {
            prop_assert!(
                !agree(simulation, &everything(simulation), span),
                "something helps"
            );
            Ok("nothing".into())
        }
        _ => Err(TestCaseError::fail(format!("{remedy:?}"))),
    }
}

/// Plays the plan, and checks the diagnosis after every `every` moves and at the end. Counts the
/// fixes in `suggestions`.
fn along(
    plan: &Plan,
    every: usize,
    span: SimDuration,
    told: &RefCell<BTreeMap<String, u32>>,
) -> Result<(), TestCaseError> {
    let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);
    for (index, step) in plan.moves.iter().enumerate() {
        make(&mut timeline, step);
        if index % every == every - 1 || index + 1 == plan.moves.len() {
            // Let the messages in flight arrive first.
            make(&mut timeline, &Move::Advance(SimDuration::secs(3)));
            if timeline.simulation().converged() {
                continue;
            }
            if why_never(&CONVERGED, &timeline).is_some() {
                *told
                    .borrow_mut()
                    .entry(is_true(&timeline, span)?)
                    .or_default() += 1;
            }
        }
    }
    Ok(())
}

#[test]
fn never_is_said_of_leaderless_replicas_only_where_it_is_true_and_what_is_said_to_help_helps() {
    let told = RefCell::default();
    for_plans(300, 7_800, 40, |plan| {
        let mut plan = plan;
        plan.scenario.workload = None;
        along(&plan, 8, SimDuration::secs(120), &told)
    });
    // These plans have no anti-entropy. Some of them have retransmission, hints or read repair.
    for_plans(300, 7_801, 40, |mut plan| {
        plan.scenario.workload = None;
        plan.scenario.settings.propagation = WritePropagation::Direct;
        plan.scenario.settings.anti_entropy = None;
        plan.moves.retain(|step| {
            !matches!(
                step,
                Move::Give(Command::Set(SettingChange::AntiEntropy(_)))
            )
        });
        along(&durable(plan), 8, SimDuration::secs(120), &told)
    });
    let told = told.into_inner();
    assert!(
        told.len() >= 8 && told.values().sum::<u32>() > 150,
        "{told:#?}"
    );
}

fn set_of(dice: &mut Dice<'_>, failover: fn(usize) -> FailoverMode) -> Scenario {
    let count = 2 + dice.below(4);
    let mut scenario = Scenario::with_replicas(count);
    let mut policy = PrimaryPolicy::of(count);
    policy.backlog = [1 << 20, 300][dice.below(2)];
    policy.failover = failover(count);
    if dice.below(4) == 3 {
        policy.priorities[count - 1] = 0;
    }
    if matches!(policy.failover, FailoverMode::Manual) && dice.below(3) == 2 {
        policy.durability = Durability::Snapshot {
            every: SimDuration::secs(20),
        };
    }
    scenario.settings.protocol = Protocol::Primary(Box::new(policy));
    scenario.settings.conflicts = ConflictResolution::LogOrder;
    let delay = any_delay(dice);
    scenario
        .network
        .change(LinkSelector::All, &LinkChange::Delay(delay));
    scenario
}

#[test]
fn never_is_said_of_replica_sets_only_where_it_is_true_and_what_is_said_to_help_helps() {
    let manual: fn(usize) -> FailoverMode = |_| FailoverMode::Manual;
    let members: fn(usize) -> FailoverMode = |_| FailoverMode::Members {
        timeout: SimDuration::secs(2),
    };
    let monitors: fn(usize) -> FailoverMode = |count| {
        let quorum = u16::try_from(count / 2 + 1).expect("few");
        let places = (0..count).map(NodeId::at).collect();
        FailoverMode::Monitors(MonitorRules {
            down_after: SimDuration::secs(3),
            quorum,
            nodes: places,
        })
    };
    for (index, failover, sentences) in [(0, manual, 3), (1, monitors, 2), (2, members, 3)] {
        let told = RefCell::default();
        for_deeds(
            40,
            7_810 + index,
            30,
            |dice| set_of(dice, failover),
            |plan| along(&plan, 16, SimDuration::secs(600), &told),
        );
        let told = told.into_inner();
        assert!(
            told.len() >= sentences && told.values().sum::<u32>() > 15,
            "{told:#?}"
        );
    }
}

/// If the primary is missing or unreachable, the diagnosis names the command that restores
/// replication.
#[test]
fn a_replica_set_without_a_primary_says_what_would_make_one() {
    let told = |policy: PrimaryPolicy, commands: &[Command]| {
        let mut scenario = Scenario::with_replicas(3);
        scenario.settings.protocol = Protocol::Primary(Box::new(policy));
        scenario.settings.conflicts = ConflictResolution::LogOrder;
        let mut timeline = Timeline::new(Arc::new(scenario), Seed(5));
        for command in commands {
            make(&mut timeline, &Move::Give(command.clone()));
            make(&mut timeline, &millis(500));
        }
        make(&mut timeline, &millis(30_000));
        helps(&timeline)
    };
    let partition = |from, to| Command::Partition {
        name: None,
        shape: PartitionShape::Link(NodeId(from), NodeId(to)),
    };
    let jam = write(0, "jam", laggard_sim::action::ConsistencyLevel::One);
    let manual = PrimaryPolicy::of(3);
    let orphaned = [
        Command::Fault(NodeFault::Crash, NodeId(2)),
        jam.clone(),
        Command::Fault(NodeFault::Crash, NodeId(0)),
        Command::Fault(NodeFault::Restart, NodeId(2)),
    ];
    let elected = PrimaryPolicy {
        failover: FailoverMode::Members {
            timeout: SimDuration::secs(2),
        },
        ..manual.clone()
    };
    assert_eq!(
        told(manual.clone(), &orphaned),
        [Command::Fault(NodeFault::Restart, NodeId(0))],
    );
    let alone = [
        Command::Fault(NodeFault::Crash, NodeId(2)),
        jam.clone(),
        Command::Fault(NodeFault::Crash, NodeId(1)),
    ];
    assert_eq!(
        told(elected.clone(), &alone),
        [Command::Fault(NodeFault::Restart, NodeId(2))],
    );
    let split: Vec<Command> = vec![partition(0, 2), jam, partition(0, 1), partition(1, 2)];
    assert_eq!(told(elected, &split), [Command::Heal(HealTarget::All)],);
    assert_eq!(told(manual, &split), [Command::Heal(HealTarget::All)]);
}

/// Only the crashed replica has the tombstone. After its restart it purges the tombstone, and the
/// replicas are equal.
#[test]
fn what_is_forgotten_in_good_order_is_waited_for() {
    let mut scenario = Scenario::with_replicas(3);
    let rules = scenario.settings.leaderless_mut().expect("leaderless");
    rules.tombstones = Some(TombstoneRules {
        gc_grace: SimDuration::secs(10),
        compact_every: SimDuration::secs(1),
    });
    let mut timeline = Timeline::new(Arc::new(scenario), Seed(1));
    let act = KeyOperation::Write {
        value: Value::Tombstone,
        context: CausalContext::Last,
        stamp: None,
    };
    let delete = ClientOperation {
        client: ClientId(0),
        node: Some(NodeId(2)),
        key: KeyId(0),
        action: act,
        level: None,
        wait: None,
    };
    let moves = [
        isolate(2),
        Move::Give(Command::Submit(delete)),
        millis(1_000),
        Move::Give(Command::Fault(NodeFault::Crash, NodeId(2))),
        Move::Give(Command::Heal(HealTarget::All)),
        millis(5_000),
    ];
    for step in &moves {
        make(&mut timeline, step);
    }
    assert_eq!(
        helps(&timeline),
        [Command::Fault(NodeFault::Restart, NodeId(2))]
    );
    make(
        &mut timeline,
        &Move::Give(Command::Fault(NodeFault::Restart, NodeId(2))),
    );
    make(&mut timeline, &millis(12_000));
    assert!(timeline.simulation().converged(), "all have nothing");
}
