//! Checks the advice of a diagnosis by following it, without the code that produced it.
//!
//! A suggested repair must bring the replica up to date. A setting that is said to prevent an
//! anomaly must prevent it when the run is saved as a preset, and played with that setting.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_explain::{
    diagnosis::{Diagnosis, DiagnosisSubject, RepairPlan},
    fixes::{FixOutcome, TestedFix},
};
use laggard_preset::WithChanges as _;
use laggard_run::{
    Timeline,
    check::{Anomaly, AnomalyKind, Ledger, run_history::RunOperation},
};
use laggard_session::encode_session;
use laggard_sim::{
    ClientId, KeyId, NodeId, Probability, Seed, SimDuration, Simulation, WriteId,
    action::{ClientOperation, Command, HealTarget, KeyOperation, NodeFault, WorkloadSwitch},
    data::KeyState,
    net::{LinkChange, LinkSelector},
    scenario::Scenario,
};
use laggard_testkit::{
    Cluster, UnlessHalted as _, built_in, expect_at_least, for_draws,
    generate::{Dice, Family, Move, any_move, any_value, for_plans, node, play_moves},
    runs,
};
use proptest::prelude::*;

use crate::{
    laws::{assumptions::durable, examples::example, plan_parts::wait_ms, saved::play_if_offered},
    support::{has_succeeded, play_to_end, write_action},
};

/// The key that these tests diagnose.
const KEY: KeyId = KeyId(0);

/// A copy of a timeline's current state that runs on independently, without the workload.
struct Fork {
    simulation: Simulation,
    ledger: Ledger,
    /// What each replica held of [`KEY`] when the copy was made.
    shown: Vec<KeyState>,
}

impl Fork {
    fn of(timeline: &Timeline) -> Self {
        let simulation = timeline.simulation().clone();
        let ledger = timeline.ledger().clone();
        let held = |node| simulation.held(node, KEY).clone();
        let shown = simulation.node_ids().map(held).collect();
        let mut fork = Self {
            simulation,
            ledger,
            shown,
        };
        if fork.simulation.workload_running() {
            fork.apply(&Command::Workload(WorkloadSwitch::Stop));
        }
        fork
    }

    fn apply(&mut self, command: &Command) {
        let mut facts = Vec::new();
        // A refused command changes nothing.
        let _ = self.simulation.apply(command, &mut facts);
        self.ledger.observe_all(&facts, &self.simulation);
    }

    fn apply_all(&mut self, commands: &[Command]) {
        for command in commands {
            self.apply(command);
        }
    }

    /// Returns true if `node` is no longer stale in [`KEY`] within this time, and has all `missing`
    /// writes.
    fn catches_up(&mut self, node: NodeId, missing: &[WriteId], within: SimDuration) -> bool {
        let until = self.simulation.position().time + within;
        loop {
            // A replica has not caught up if the write that it lacks merely became unreachable.
            let held = self.simulation.held(node, KEY);
            if *held != self.shown[node.index()]
                && self.ledger.staleness(KEY, held, &self.simulation).is_none()
                && missing.iter().all(|write| self.has_write(node, *write))
            {
                return true;
            }
            if self.simulation.next_at().is_none_or(|at| at > until) {
                return false;
            }
            let mut facts = Vec::new();
            self.simulation.step(&mut facts).unless_halted();
            self.ledger.observe_all(&facts, &self.simulation);
        }
    }

    /// Returns true if `node` reflects `write`. A write that the ledger no longer tracks counts as
    /// reflected unless it was lost.
    fn has_write(&self, node: NodeId, write: WriteId) -> bool {
        let Some(record) = self.ledger.record(KEY, write) else {
            let mut anomalies = self.ledger.anomalies().iter();
            return !anomalies.any(|anomaly| {
                anomaly.kind == AnomalyKind::LostWrite && anomaly.write == Some(write)
            });
        };
        let conflicts = self.simulation.settings().conflict_resolution(KEY);
        let held = self.simulation.held(node, KEY);
        record.reflected(node).is_some() || held.reflects(&record.version, conflicts)
    }
}

/// Returns commands that undo every kind of fault and then start a repair.
pub(crate) fn all_fixes(simulation: &Simulation) -> Vec<Command> {
    let nodes = || simulation.node_ids();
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
    Diagnosis::new(timeline, &DiagnosisSubject::Replica(node, KEY))
        .finish()
        .repair
}

/// Returns true if the replicas `a` and `b` hold the same state after the plan's commands have been
/// applied and its time has passed.
fn is_right_about_conflict(timeline: &Timeline, a: NodeId, b: NodeId, plan: &RepairPlan) -> bool {
    let (commands, after) = match plan {
        RepairPlan::ByItself(after) => (&[][..], *after),
        RepairPlan::Commands(commands, after) => (&commands[..], *after),
        RepairPlan::BeforeEviction { .. } => return false,
        RepairPlan::Nothing => return true,
    };
    let mut fork = Fork::of(timeline);
    fork.apply_all(commands);
    let simulation = &mut fork.simulation;
    let until = simulation.position().time + after;
    while simulation.held(a, KEY) != simulation.held(b, KEY) {
        if simulation.next_at().is_none_or(|at| at > until) {
            return false;
        }
        simulation.step(&mut Vec::new()).unless_halted();
    }
    true
}

#[test]
fn a_suggested_repair_is_sufficient_and_necessary() {
    let mut advice_counts: BTreeMap<&str, u32> = BTreeMap::new();
    for_plans(Family::Leaderless, runs(60, 1_000), 0..=40, |plan| {
        let mut plan = durable(plan);
        plan.scenario.workload = None;
        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        for moves in plan.moves.chunks(20) {
            play_moves(&mut timeline, moves);
            for node in timeline.simulation().owners(KEY).collect::<Vec<_>>() {
                if let Some(kind) = check_advice(&timeline, node)? {
                    *advice_counts.entry(kind).or_default() += 1;
                }
            }
        }
        Ok(())
    });

    expect_at_least(advice_counts.len(), 2, "kinds of advice");
    expect_at_least(advice_counts.values().sum::<u32>(), 50, "pieces of advice");
}

/// The second write loses every conflict, because its clock is behind. Replica b is stale until the
/// last copy of that write is gone, which happens in a step that stores nothing.
#[test]
fn a_replica_catches_up_by_itself_when_the_last_copy_of_a_losing_write_is_gone() {
    // The copy for e arrives last, so the last step either rejects a copy or drops one.
    for isolated in ["d", "e"] {
        let mut cluster = example(
            "data: {x: old}
cluster:
  replicas: [{name: a}, {name: b}, {name: c, clock: {skew: -1s}}, {name: d}, {name: e}]
  replication: {leaderless: {n: 5, write: one}}",
        );
        cluster.wait_ms(2_000);
        cluster.isolate(isolated);
        cluster.write("winner").at("a").send();
        cluster.wait_ms(40);
        cluster.write("loser").at("c").send();
        assert_eq!(
            remedy(&cluster.run, cluster.node("b")),
            Some(RepairPlan::ByItself(SimDuration::millis(80))),
            "{isolated}"
        );
        let advice = check_advice(&cluster.run, cluster.node("b")).expect("the law holds");
        assert_eq!(advice, Some("by itself"));
    }
}

/// Follows the advice for `node`, if there is any, and returns its kind.
fn check_advice(timeline: &Timeline, node: NodeId) -> Result<Option<&'static str>, TestCaseError> {
    let findings = Diagnosis::new(timeline, &DiagnosisSubject::Replica(node, KEY)).finish();
    if let Some(other) = findings.conflict_with {
        let plan = findings.repair.expect("every conflict has a repair plan");
        prop_assert!(
            is_right_about_conflict(timeline, node, other, &plan),
            "{}: {:?}",
            node,
            plan
        );
        return Ok(Some("a conflict"));
    }
    let Some(remedy) = findings.repair else {
        return Ok(None);
    };
    let mut fork = Fork::of(timeline);

    let held = fork.simulation.held(node, KEY);
    let simulation = &fork.simulation;
    let behind = fork
        .ledger
        .staleness(KEY, held, simulation)
        .expect("it asks for a remedy");
    let missing = behind.missing;
    let (name, right) = match &remedy {
        RepairPlan::ByItself(after) => ("by itself", fork.catches_up(node, &missing, *after)),
        RepairPlan::Commands(commands, after) => {
            let alone = fork.catches_up(node, &missing, SimDuration::secs(60));
            let mut fork = Fork::of(timeline);
            fork.apply_all(commands);
            prop_assert!(
                !alone,
                "{} catches up by itself, but the advice was {:?}",
                node,
                remedy
            );
            ("commands", fork.catches_up(node, &missing, *after))
        }
        RepairPlan::BeforeEviction { .. } => ("an eviction without a cache", false),
        RepairPlan::Nothing => {
            fork.apply_all(&all_fixes(timeline.simulation()));
            (
                "nothing",
                !fork.catches_up(node, &missing, SimDuration::secs(100)),
            )
        }
    };
    prop_assert!(right, "wrong advice for {}: {:?}", node, remedy);
    Ok(Some(name))
}

#[test]
fn gossip_bypasses_a_cut_link_but_an_isolated_replica_needs_a_heal() {
    let preset = "
title: Round a partition
seed: 1
cluster: {replication: {leaderless: {anti_entropy: {every: 500ms}}}}
data: {x: 0}
";
    let mut cluster = Cluster::new(preset);
    cluster.cut("a", "c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(1);
    let plan = remedy(&cluster.run, cluster.node("c"));
    assert!(matches!(plan, Some(RepairPlan::ByItself(_))));

    let mut cluster = Cluster::new(preset);
    cluster.isolate("c");
    cluster.write("jam").at("a").send();
    cluster.wait_ms(2_000);
    let Some(RepairPlan::Commands(commands, _)) = remedy(&cluster.run, cluster.node("c")) else {
        panic!("expected a plan with commands")
    };
    assert_eq!(commands, [Command::Heal(HealTarget::All)]);
}

fn submit_anywhere(dice: &mut Dice<'_>, scenario: &Scenario, action: KeyOperation) -> Command {
    let client = ClientId::at(dice.below(scenario.clients.len()));
    Command::Submit(ClientOperation {
        node: Some(node(dice, scenario)),
        ..ClientOperation::new(client, KEY, action)
    })
}

fn write_anywhere(dice: &mut Dice<'_>, scenario: &Scenario) -> Command {
    let value = any_value(dice);
    submit_anywhere(dice, scenario, write_action(value))
}

/// Returns the first anomaly of each kind that concerns a single operation or write.
fn first_anomaly_of_each_kind(timeline: &Timeline) -> Vec<Arc<Anomaly>> {
    let mut kinds = BTreeSet::new();
    let mut anomalies = Vec::new();
    for anomaly in timeline.ledger().anomalies().iter() {
        let concerns_cluster = matches!(
            anomaly.kind,
            AnomalyKind::SplitBrain | AnomalyKind::Unavailable
        );
        if !concerns_cluster && kinds.insert(anomaly.kind) {
            anomalies.push(Arc::clone(anomaly));
        }
    }
    anomalies
}

fn read_anywhere(dice: &mut Dice<'_>, scenario: &Scenario) -> Command {
    submit_anywhere(dice, scenario, KeyOperation::Read)
}

/// Returns the operation that has made `write`. An initial value has none.
fn writer_of(run: &Timeline, write: Option<WriteId>) -> Option<&RunOperation> {
    run.history().operations.iter().find(|operation| {
        let mut attempts = operation.all_accepted().iter();
        attempts.any(|attempt| Some(attempt.version.id) == write)
    })
}

/// A change that turns a lost write into a lost update, or the reverse, has saved nothing.
fn is_loss(kind: AnomalyKind) -> bool {
    matches!(kind, AnomalyKind::LostWrite | AnomalyKind::LostUpdate)
}

/// Returns the read or the write that `anomaly` is about.
fn subject_of<'a>(run: &'a Timeline, anomaly: &Anomaly) -> Option<&'a RunOperation> {
    match anomaly.op {
        Some(op) if !is_loss(anomaly.kind) && anomaly.dependency.is_none() => {
            run.history().operation(op)
        }
        _ => writer_of(run, anomaly.write),
    }
}

/// Returns true if `changed` has `anomaly` of the `original` run too.
fn recurs_in(changed: &Timeline, original: &Timeline, anomaly: &Anomaly) -> bool {
    let origin = |operation: Option<&RunOperation>| operation.map(|it| it.origin);
    let subject = origin(subject_of(original, anomaly));
    let is_reported = changed.ledger().anomalies().iter().any(|other| {
        (other.kind == anomaly.kind || is_loss(other.kind) && is_loss(anomaly.kind))
            && other.key == anomaly.key
            && origin(subject_of(changed, other)) == subject
    });
    // A write that only a standby has taken gives no anomaly, although the primary never gets it.
    let stranded = changed.ledger().stranded_writes(changed.simulation());
    let mut writers = stranded.iter().map(|it| writer_of(changed, Some(it.id)));
    is_reported || is_loss(anomaly.kind) && writers.any(|writer| origin(writer) == subject)
}

/// Returns true if the outcome of `tested` is that of `changed`, the run with its options.
fn has_outcome(
    changed: &Timeline,
    original: &Timeline,
    anomaly: &Anomaly,
    tested: &TestedFix,
) -> bool {
    let recurs = recurs_in(changed, original, anomaly);
    let before = subject_of(original, anomaly);
    let after = before.and_then(|it| changed.history().counterpart(it));
    match tested.outcome {
        // The checker may accept a read that still misses a write, if that write is lost.
        FixOutcome::NoEffect => {
            let staleness = before.and_then(|read| read.staleness.as_ref());
            let missing = staleness.iter().flat_map(|stale| stale.missing.iter());
            let still_misses = |write: &WriteId| {
                let writer = writer_of(original, Some(*write));
                let same = writer.and_then(|it| changed.history().counterpart(it)?.write());
                let found = after.and_then(RunOperation::found);
                found.is_some_and(|found| same.is_none_or(|it| !found.contains_id(it)))
            };
            recurs || missing.chain(&anomaly.write).any(still_misses)
        }
        FixOutcome::Prevents | FixOutcome::MayNeedSimplification => {
            let now_fails = before.is_some_and(has_succeeded) && !after.is_some_and(has_succeeded);
            !recurs && (!now_fails || tested.rerun.new_failures() > 0)
        }
        FixOutcome::ErrorInstead => !recurs,
        // These outcomes are decided by other runs, or after the end of this one.
        FixOutcome::NeedsLuck
        | FixOutcome::SameAnswers
        | FixOutcome::WrongInTheEnd
        | FixOutcome::HarmsOtherwise
        | FixOutcome::NoRarer
        | FixOutcome::BreaksCheck => true,
    }
}

/// Plays a move for each of `draws` on a preset's cluster, and returns that session as a preset.
fn save_session(scenario: &Arc<Scenario>, seed: Seed, draws: &[[u16; 18]]) -> String {
    let mut timeline = Timeline::new(Arc::clone(scenario), seed);
    for draws in draws {
        let mut dice = Dice::new(draws);
        let step = match dice.below(4) {
            0 => any_move(&mut dice, scenario),
            1 => Move::Apply(write_anywhere(&mut dice, scenario)),
            2 => Move::Apply(read_anywhere(&mut dice, scenario)),
            _ => wait_ms(dice.below(400) as u64),
        };
        play_if_offered(&mut timeline, &step);
    }
    encode_session(&timeline).expect("a preset can say what the screen offers")
}

#[test]
#[ignore = "slow"]
fn a_saved_session_confirms_which_changes_prevent_an_anomaly() {
    let mut outcomes = Vec::new();
    let draws = (
        any::<u16>().no_shrink(),
        prop::collection::vec(any::<[u16; 18]>().no_shrink(), 8..=40),
    );
    for name in laggard_testkit::preset_names() {
        let scenario = Arc::new(built_in(name));

        // Presets with a workload or with many replicas would take too long.
        if scenario.workload.is_some() || scenario.replicas.len() > 9 {
            continue;
        }
        for_draws(4, &draws, |(seed, moves)| {
            let text = save_session(&scenario, Seed(seed.into()), &moves);
            let preset = laggard_testkit::scenario(&text);
            let original = play_to_end(preset.clone());
            for anomaly in first_anomaly_of_each_kind(&original) {
                let subject = DiagnosisSubject::Anomaly(Arc::clone(&anomaly));
                let fixes = Diagnosis::new(&original, &subject).finish().fixes;
                // A fix for the order of writes is judged by a verdict, and not by the anomaly.
                let all = fixes.named.iter().chain(&fixes.others);
                for tested in all.filter(|tested| !tested.fix.is_for_order) {
                    let options = &tested.fix.change.set;
                    let changed = play_to_end(preset.with_changes(options).expect(&text));
                    prop_assert!(
                        has_outcome(&changed, &original, &anomaly, tested),
                        "{options:?} has not the outcome {:?} for {anomaly:?}\n{text}",
                        tested.outcome
                    );
                    outcomes.push(tested.outcome);
                }
            }
            Ok(())
        });
    }

    for outcome in [
        FixOutcome::NoEffect,
        FixOutcome::Prevents,
        FixOutcome::ErrorInstead,
    ] {
        let count = outcomes.iter().filter(|it| **it == outcome).count();
        expect_at_least(count, 10, &format!("fixes with the outcome {outcome:?}"));
    }
}
