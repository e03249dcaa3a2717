//! Checks the advice of a diagnosis by following it, without the code that produced it.
//!
//! A suggested repair must bring the replica up to date. A setting that is said to prevent an
//! anomaly must prevent it when the run is replayed.

use std::{
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_lab::diagnosis::{ChangeResult, Diagnosis, DiagnosisSubject, RepairPlan};
use laggard_preset::WithChanges as _;
use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind, Ledger},
};
use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, OperationId, OperationOutcome, Probability, Seed,
    SimDuration, Simulation, WriteId,
    action::{
        CausalContext, ClientOperation, Command, HealTarget, KeyOperation, NodeFault,
        WorkloadSwitch,
    },
    net::{LinkChange, LinkSelector, PartitionShape},
    scenario::{PresetChange, Scenario},
};
use laggard_testkit::runs;
use proptest::prelude::*;

use crate::laws::{
    generate::{
        Dice, Move, any_move, any_value, durable, for_draws, for_plans, make, meets, node, play,
    },
    schedule::{isolate, millis, write},
};

/// A copy of a timeline's current state that runs on independently, without the workload.
struct Apart {
    simulation: Simulation,
    ledger: Ledger,
}

impl Apart {
    fn of(timeline: &Timeline) -> Self {
        let simulation = timeline.simulation().clone();
        let ledger = timeline.ledger().clone();
        let mut apart = Self { simulation, ledger };
        if apart.simulation.workload_running() {
            apart.give(&Command::Workload(WorkloadSwitch::Stop));
        }
        apart
    }

    fn give(&mut self, command: &Command) {
        let mut facts = Vec::new();
        // A refused command changes nothing.
        let _ = self.simulation.apply(command, &mut facts);
        self.ledger.observe_all(&facts, &self.simulation);
    }

    fn give_all(&mut self, commands: &[Command]) {
        for command in commands {
            self.give(command);
        }
    }

    /// Returns true if `node` is no longer stale in [`KEY`] within this time, and has all `missing`
    /// writes.
    fn catches_up(
        &mut self,
        (node, key): (NodeId, KeyId),
        missing: &[WriteId],
        within: SimDuration,
    ) -> bool {
        let until = self.simulation.position().at + within;
        // Only a step that changes data counts. A replica has not caught up if the write that it
        // lacks merely became unreachable.
        let mut learned = true;
        loop {
            let fresh = self
                .ledger
                .staleness(key, self.simulation.held(node, key), &self.simulation)
                .is_none();
            let has = |write: &_| match self.ledger.record(key, *write) {
                Some(record) => {
                    let conflicts = self.simulation.settings().conflict_resolution(key);
                    record.reflected(node).is_some()
                        || self
                            .simulation
                            .held(node, key)
                            .reflects(&record.version, conflicts)
                }
                None => !self.ledger.anomalies().iter().any(|wrong| {
                    wrong.kind == AnomalyKind::LostWrite && wrong.write == Some(*write)
                }),
            };
            if learned && fresh && missing.iter().all(has) {
                return true;
            }
            if self.simulation.next_at().is_none_or(|at| at > until) {
                return false;
            }
            let mut facts = Vec::new();
            self.simulation.step(&mut facts);
            self.ledger.observe_all(&facts, &self.simulation);
            learned = facts.iter().any(|fact| fact.kind.changes_data());
        }
    }
}

/// Returns commands that undo every kind of fault and then start a repair.
pub(crate) fn everything(simulation: &Simulation) -> Vec<Command> {
    let nodes = || (0..simulation.scenario().replicas.len()).map(NodeId::at);
    let mut all = vec![Command::Heal(HealTarget::All)];
    all.extend(nodes().flat_map(|node| {
        [
            Command::Fault(NodeFault::Restart, node),
            Command::Fault(NodeFault::Thaw, node),
        ]
    }));
    all.push(Command::SetLink {
        scope: LinkSelector::All,
        change: LinkChange::Loss(Probability::NEVER),
    });
    all.push(Command::Repair(None));
    all
}

fn remedy(timeline: &Timeline, node: NodeId) -> Option<RepairPlan> {
    Diagnosis::new(timeline, &DiagnosisSubject::Replica(node, KeyId(0)))
        .finish()
        .repair
}

/// Returns true if the replicas `a` and `b` hold the same after the plan's commands and time.
fn is_right_about_conflict(
    timeline: &Timeline,
    (a, b): (NodeId, NodeId),
    plan: &RepairPlan,
) -> bool {
    let (commands, after) = match plan {
        RepairPlan::ByItself(after) => (&[][..], *after),
        RepairPlan::Commands(commands, after) => (&commands[..], *after),
        RepairPlan::Nothing => return true,
    };
    let mut apart = Apart::of(timeline);
    apart.give_all(commands);
    let simulation = &mut apart.simulation;
    let until = simulation.position().at + after;
    while simulation.held(a, KeyId(0)) != simulation.held(b, KeyId(0)) {
        if simulation.next_at().is_none_or(|at| at > until) {
            return false;
        }
        simulation.step(&mut Vec::new());
    }
    true
}

#[test]
fn what_is_said_to_mend_a_replica_mends_it_and_nothing_less_does() {
    let told: RefCell<BTreeMap<&'static str, u32>> = RefCell::default();
    for_plans(runs(300, 2_000), 7_830, 40, |plan| {
        let mut plan = durable(plan);
        plan.scenario.workload = None;
        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        for moves in plan.moves.chunks(20) {
            play(&mut timeline, moves);
            for node in timeline.simulation().owners(KeyId(0)).collect::<Vec<_>>() {
                let findings =
                    Diagnosis::new(&timeline, &DiagnosisSubject::Replica(node, KeyId(0))).finish();
                if let Some(other) = findings.conflict_with {
                    let plan = findings
                        .repair
                        .expect("every conflict is told what ends it");
                    prop_assert!(
                        is_right_about_conflict(&timeline, (node, other), &plan),
                        "{}: {:?}",
                        node,
                        plan
                    );
                    *told.borrow_mut().entry("a conflict").or_default() += 1;
                    continue;
                }
                let Some(remedy) = findings.repair else {
                    continue;
                };
                let mut apart = Apart::of(&timeline);
                let about = (node, KeyId(0));
                let held = apart.simulation.held(node, KeyId(0));
                let simulation = &apart.simulation;
                let behind = apart
                    .ledger
                    .staleness(KeyId(0), held, simulation)
                    .expect("it asks for a remedy");
                let missing = behind.missing;
                let (name, right) = match &remedy {
                    RepairPlan::ByItself(after) => {
                        ("by itself", apart.catches_up(about, &missing, *after))
                    }
                    RepairPlan::Commands(hands, after) => {
                        let alone = apart.catches_up(about, &missing, SimDuration::secs(60));
                        let mut apart = Apart::of(&timeline);
                        apart.give_all(hands);
                        prop_assert!(
                            !alone,
                            "{} catches up by itself, and was told {:?}",
                            node,
                            remedy
                        );
                        ("a hand", apart.catches_up(about, &missing, *after))
                    }
                    RepairPlan::Nothing => {
                        apart.give_all(&everything(timeline.simulation()));
                        (
                            "nothing",
                            !apart.catches_up(about, &missing, SimDuration::secs(100)),
                        )
                    }
                };
                *told.borrow_mut().entry(name).or_default() += 1;
                prop_assert!(right, "{} was told {:?}", node, remedy);
            }
        }
        Ok(())
    });
    let told = told.into_inner();
    assert!(
        told.len() >= meets(2, 2) && told.values().sum::<u32>() > 50,
        "{told:#?}"
    );
}

#[test]
fn gossip_goes_round_a_partition_and_a_partition_alone_needs_a_hand() {
    let text = "
title: Round a partition
cluster: {replication: {leaderless: {anti_entropy: {every: 500ms}}}}
data: {x: 0}
";
    let scenario = Arc::new(laggard_preset::parse("test", text.as_bytes()).expect("a preset"));
    let mut timeline = Timeline::new(Arc::clone(&scenario), Seed(1));
    let shape = PartitionShape::Link(NodeId(0), NodeId(2));
    let one = laggard_sim::action::ConsistencyLevel::One;
    let moves = [
        Move::Give(Command::Partition { name: None, shape }),
        Move::Give(write(0, "jam", one)),
        millis(1),
    ];
    play(&mut timeline, &moves);
    assert!(matches!(
        remedy(&timeline, NodeId(2)),
        Some(RepairPlan::ByItself(_))
    ));
    let mut timeline = Timeline::new(scenario, Seed(1));
    play(
        &mut timeline,
        &[isolate(2), Move::Give(write(0, "jam", one)), millis(2_000)],
    );
    let Some(RepairPlan::Commands(hands, _)) = remedy(&timeline, NodeId(2)) else {
        panic!("a hand")
    };
    assert_eq!(hands, [Command::Heal(HealTarget::All)]);
}

/// Returns the outcome of an operation, or `None` if it has no answer yet.
fn outcome(timeline: &Timeline, op: OperationId) -> Option<OperationOutcome> {
    timeline
        .journal()
        .facts()
        .find_map(|fact| match &fact.kind {
            EventKind::Answered {
                op: answered,
                outcome,
            } if *answered == op => Some(outcome.clone()),
            _ => None,
        })
}

fn written(outcome: &OperationOutcome) -> Option<WriteId> {
    match outcome {
        OperationOutcome::Written(write) | OperationOutcome::Waited { write, .. } => Some(*write),
        _ => None,
    }
}

/// Replays the run with `change` applied from the start, and returns whether the anomaly happens
/// again. Returns `None` if the affected operation does not succeed in the replay.
fn happens_with(change: &PresetChange, timeline: &Timeline, anomaly: &Anomaly) -> Option<bool> {
    let scenario = timeline.simulation().scenario().with_changes(&change.set);
    let mut again = Timeline::new(
        Arc::new(scenario.expect("what was tried can be set")),
        timeline.seed(),
    );
    let wrote = |op: &OperationId| {
        outcome(timeline, *op).and_then(|outcome| written(&outcome)) == anomaly.write
    };
    let asked = || timeline.log().iter().map(|logged| logged.op);
    let about = anomaly
        .op
        .or_else(|| asked().find(wrote))
        .expect("nobody writes but us");
    let mut op = about;
    for logged in timeline
        .log()
        .iter()
        .take_while(|logged| logged.at.step < anomaly.at.step)
    {
        // The replay may be late because an earlier command had to wait. Then the next command
        // follows at once, before any other event.
        if again.position().at <= logged.at.at {
            again.advance_to(logged.at.at);
        }
        if let Command::Submit(ask) = &logged.command {
            let limit = again.position().at + SimDuration::secs(60);
            while !logged.overlaps
                && again.simulation().is_waiting(ask.client)
                && again.step_within(limit)
            {}
            if logged.op == about {
                op = again.simulation().next_op();
            }
        }
        let Some(command) = change.applied_to(&logged.command, timeline.simulation().scenario())
        else {
            continue;
        };
        let _ = again.apply(command, logged.cause.clone());
    }
    let until = anomaly.at.at.max(again.position().at) + SimDuration::secs(120);
    let lost = anomaly.kind == AnomalyKind::LostWrite;
    while (lost || outcome(&again, op).is_none()) && again.step_within(until) {}
    // An operation that failed can neither be stale nor be lost.
    let outcome = outcome(&again, op).filter(OperationOutcome::is_ok)?;
    let same = |other: &Arc<Anomaly>| {
        other.kind == anomaly.kind
            && if lost {
                other.write == written(&outcome)
            } else {
                other.op == Some(op)
            }
    };
    Some(again.ledger().anomalies().iter().any(same))
}

fn ask(dice: &mut Dice<'_>, scenario: &Scenario, act: KeyOperation) -> Command {
    let client = ClientId(u16::try_from(dice.below(scenario.clients.len())).expect("few"));
    Command::Submit(ClientOperation {
        client,
        node: Some(node(dice, scenario)),
        key: KeyId(0),
        action: act,
        level: None,
        wait: None,
    })
}

fn write_anywhere(dice: &mut Dice<'_>, scenario: &Scenario) -> Command {
    let value = any_value(dice);
    ask(
        dice,
        scenario,
        KeyOperation::Write {
            value,
            context: CausalContext::Last,
            stamp: None,
        },
    )
}

fn read_anywhere(dice: &mut Dice<'_>, scenario: &Scenario) -> Command {
    ask(dice, scenario, KeyOperation::Read)
}

#[test]
fn what_is_said_to_have_prevented_a_mistake_would_have_and_the_rest_would_not() {
    let told = RefCell::new([0_u32; 3]);
    let draws = (
        any::<u16>(),
        prop::collection::vec(prop::collection::vec(any::<u16>(), 18), 8..=40),
    );
    for name in laggard_testkit::preset_names() {
        let scenario = Arc::new(
            laggard_preset::parse(name, laggard_testkit::preset_text(name).as_bytes())
                .expect("built in"),
        );
        // Presets with a workload or with many replicas would take too long.
        if scenario.workload.is_some() || scenario.replicas.len() > 9 {
            continue;
        }
        for_draws(runs(4, 25), 41, &draws, |(seed, moves)| {
            let mut timeline = Timeline::new(Arc::clone(&scenario), Seed(seed.into()));
            for draws in &moves {
                let mut dice = Dice::new(draws);
                let step = match dice.below(4) {
                    0 => any_move(&mut dice, &scenario),
                    1 => Move::Give(write_anywhere(&mut dice, &scenario)),
                    2 => Move::Give(read_anywhere(&mut dice, &scenario)),
                    _ => millis(dice.below(400) as u64),
                };
                // Skip the commands that could override the changed setting.
                if !matches!(
                    step,
                    Move::Give(Command::Set(_) | Command::SetClient { .. } | Command::Skew { .. })
                ) {
                    // `happens_with` applies each command after all events of its instant, so do
                    // the same here.
                    timeline.advance_to(timeline.position().at);
                    make(&mut timeline, &step);
                }
            }
            let wrong = timeline.ledger().anomalies();
            let mut kinds = BTreeSet::new();
            let asked = |anomaly: &&Arc<Anomaly>| {
                let kind = format!("{:?}", anomaly.kind);
                let of_one = !matches!(
                    anomaly.kind,
                    AnomalyKind::SplitBrain | AnomalyKind::Unavailable
                );
                of_one && kinds.insert(kind)
            };
            for anomaly in wrong.iter().filter(asked).cloned().collect::<Vec<_>>() {
                let findings =
                    Diagnosis::new(&timeline, &DiagnosisSubject::Anomaly(Arc::clone(&anomaly)))
                        .finish();
                for tried in &findings.tried {
                    let happens = happens_with(&tried.change, &timeline, &anomaly);
                    let (place, wanted) = match tried.result {
                        ChangeResult::Same => (0, Some(true)),
                        ChangeResult::Prevented(_) => (1, Some(false)),
                        ChangeResult::Refused | ChangeResult::RefusedOneOfTwo => (2, None),
                    };
                    told.borrow_mut()[place] += 1;
                    prop_assert_eq!(wanted, happens, "{}: {:?} of {:?}", name, tried, anomaly);
                }
            }
            Ok(())
        });
    }
    let told = told.into_inner();
    assert!(
        told.iter().all(|count| *count > 10),
        "the same, prevented, refused: {told:?}"
    );
}
