//! Checks the advice of a diagnosis by following it, without the code that produced it.
//!
//! A suggested repair must bring the replica up to date. A setting that is said to prevent an
//! anomaly must prevent it when the run is replayed.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use laggard_explain::{
    diagnosis::{Diagnosis, DiagnosisSubject, RepairPlan},
    fixes::FixOutcome,
};
use laggard_preset::WithChanges as _;
use laggard_run::{
    LoggedCommand, Timeline,
    check::{Anomaly, AnomalyKind, Ledger},
};
use laggard_sim::{
    ClientId, EventKind, KeyId, NodeId, OperationId, OperationOutcome, Probability, Seed,
    SimDuration, SimTime, Simulation, WriteId,
    action::{ClientOperation, Command, HealTarget, KeyOperation, NodeFault, WorkloadSwitch},
    data::KeyState,
    net::{LinkChange, LinkSelector},
    scenario::{PresetChange, Scenario},
    work,
};
use laggard_testkit::{
    Cluster, UnlessHalted as _, WORK_OF_CASE, built_in, expect_at_least, for_draws,
    generate::{Dice, Family, Move, any_move, any_value, for_plans, node, play_move, play_moves},
    runs,
};
use proptest::prelude::*;

use crate::{
    laws::{assumptions::durable, examples::example, plan_parts::wait_ms},
    support::write_action,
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

/// Returns the outcome of an operation, or `None` if it has no answer yet.
fn outcome(timeline: &Timeline, op: OperationId) -> Option<OperationOutcome> {
    timeline
        .fact_log()
        .facts()
        .find_map(|fact| match &fact.kind {
            EventKind::Answered {
                op: answered,
                outcome,
            } if *answered == op => Some(outcome.clone()),
            _ => None,
        })
}

/// Returns the write that an operation made, whether or not its client heard of it.
fn write_of(timeline: &Timeline, op: OperationId) -> Option<WriteId> {
    timeline.history().operation(op)?.write()
}

/// Moves `replay` to the place that a command had among the events of its instant.
fn advance_to_command(replay: &mut Timeline, logged: &LoggedCommand) {
    let instant = logged.position.time;
    let Some(events) = logged.events_before else {
        replay.advance_to(instant).unless_halted();
        return;
    };
    if replay.position().time < instant {
        replay.advance_to(SimTime(instant.0 - 1)).unless_halted();
    }
    for _ in 0..events {
        replay.step_within(instant).unless_halted();
    }
    replay.rest_until(instant);
}

/// Returns true if `read` returned the version that `write` made.
fn returns_version_of(replay: &Timeline, read: OperationId, write: OperationId) -> bool {
    let Some(OperationOutcome::Found(found)) = outcome(replay, read) else {
        return false;
    };
    let write = write_of(replay, write);
    let mut versions = found.versions().iter();
    versions.any(|version| Some(version.id) == write)
}

/// What a replay shows about an anomaly.
#[derive(Debug, Clone, Copy)]
struct ReplayFinding {
    happens: bool,
    /// For a read, whether it now returns the write that it had missed.
    returns_missed_write: bool,
}

/// The change has made an operation so slow that a later command may have to wait for it. This
/// test has no rule for that. The law of fixes covers it, because a script says what waits.
struct Overlap;

/// Replays the run with `change` applied from the start. Returns `None` if the affected operation
/// does not succeed in the replay.
fn replay_with(
    change: &PresetChange,
    timeline: &Timeline,
    anomaly: &Anomaly,
) -> Result<Option<ReplayFinding>, Overlap> {
    let scenario = timeline.simulation().scenario().with_changes(&change.set);
    let mut replay = Timeline::new(
        Arc::new(scenario.expect("what was tried can be set")),
        timeline.seed(),
    );
    // A change that turns a lost write into a lost update, or the reverse, has saved nothing.
    let harms_write = |kind| matches!(kind, AnomalyKind::LostWrite | AnomalyKind::LostUpdate);
    // Two writes that a replica shows in reverse order have neither a dependency nor an operation.
    let is_about_write =
        harms_write(anomaly.kind) || anomaly.dependency.is_some() || anomaly.op.is_none();
    let wrote = |op: &OperationId| write_of(timeline, *op) == anomaly.write;
    let asked = || timeline.log().iter().map(|logged| logged.op);
    let read = if is_about_write { None } else { anomaly.op };
    // An initial value can be lost too, and no operation has written it.
    let start = replay.simulation();
    let holds_write = |node| {
        anomaly
            .write
            .is_some_and(|write| start.held(node, anomaly.key).ids().contains(&write))
    };
    let affected_op = if is_about_write && start.node_ids().any(holds_write) {
        None
    } else {
        let op = read.or_else(|| asked().find(wrote));
        Some(op.expect("nobody writes but us"))
    };
    let mut op = affected_op;
    // Each operation, with its id in the first run and in the replay.
    let mut operations: Vec<(OperationId, OperationId)> = Vec::new();
    let original = timeline.simulation().scenario();
    let changed = replay.simulation().scenario();
    let commands =
        laggard_preset::CommandChange::new(&change.set, original, changed).expect("a valid change");
    for (index, logged) in timeline.log().iter().enumerate() {
        advance_to_command(&mut replay, logged);
        for (first, own) in &operations {
            let end = timeline
                .history()
                .operation(*first)
                .and_then(|operation| operation.returned);
            let had_ended = end.is_some_and(|end| end.position.step <= logged.position.step);
            if had_ended && laggard_run::script::is_open(*own, &replay) {
                return Err(Overlap);
            }
        }
        if let Command::Submit(_) = &logged.command {
            operations.push((logged.op, replay.simulation().next_op()));
            if Some(logged.op) == affected_op {
                op = Some(replay.simulation().next_op());
            }
        }

        let earlier = timeline.log()[..index].iter().map(|logged| &logged.command);
        let Some(command) = commands.applied_to(&logged.command, &earlier) else {
            continue;
        };
        let _ = replay.apply(command, logged.cause.clone());
    }

    let until = timeline.position().time.max(replay.position().time) + SimDuration::secs(120);
    while (is_about_write || op.is_some_and(|op| outcome(&replay, op).is_none()))
        && replay.step_within(until).unless_halted()
    {}

    let own_write = op.map_or(anomaly.write, |op| write_of(&replay, op));
    let same = |other: &Arc<Anomaly>| {
        let is_same_subject = if is_about_write {
            other.write == own_write
        } else {
            other.op == op
        };
        let are_losses = harms_write(other.kind) && harms_write(anomaly.kind);
        (other.kind == anomaly.kind || are_losses) && is_same_subject
    };
    let is_reported = replay.ledger().anomalies().iter().any(same);
    // An operation that failed can neither be stale nor be lost, but a write may still be shown too early.
    let has_succeeded = |op| outcome(&replay, op).is_some_and(|outcome| outcome.is_ok());
    if !is_reported && !op.is_none_or(has_succeeded) {
        return Ok(None);
    }
    // A write that only a standby has taken gives no anomaly, although the primary never gets it.
    let losses = replay.ledger().losses(replay.simulation());
    let stranded = replay.ledger().stranded_writes(replay.simulation());
    let mut gone = losses
        .iter()
        .map(|loss| loss.write)
        .chain(stranded.iter().map(|version| version.id));
    let is_lost = harms_write(anomaly.kind) && gone.any(|id| Some(id) == own_write);
    let missed = operations.iter().find(|(first, _)| wrote(first));
    Ok(Some(ReplayFinding {
        happens: is_reported || is_lost,
        returns_missed_write: op
            .zip(missed)
            .is_some_and(|(op, (_, own))| returns_version_of(&replay, op, *own)),
    }))
}

/// Returns true if `anomaly` is about a write that fails without any change. A replica can show
/// such a write too early, and a fix for that adds no failure.
fn write_fails_anyway(timeline: &Timeline, anomaly: &Anomaly) -> bool {
    let mut asked = timeline.log().iter().map(|logged| logged.op);
    let writer = asked.find(|op| write_of(timeline, *op) == anomaly.write);
    let (None, Some(op)) = (anomaly.op, writer) else {
        return false;
    };
    let mut run = timeline.clone();
    let until = run.position().time + SimDuration::secs(120);
    while outcome(&run, op).is_none() && run.step_within(until).unless_halted() {}
    outcome(&run, op).is_some_and(|outcome| !outcome.is_ok())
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
        // A lost update depends on the order of three operations, which this test's replay does not
        // keep. The law of fixes checks it with scripts.
        let is_lost_update = anomaly.kind == AnomalyKind::LostUpdate;
        if !concerns_cluster && !is_lost_update && kinds.insert(anomaly.kind) {
            anomalies.push(Arc::clone(anomaly));
        }
    }
    anomalies
}

fn read_anywhere(dice: &mut Dice<'_>, scenario: &Scenario) -> Command {
    submit_anywhere(dice, scenario, KeyOperation::Read)
}

#[test]
#[ignore = "slow"]
fn a_replay_confirms_which_changes_prevent_an_anomaly() {
    let mut unchanged = 0;
    let mut prevented = 0;
    let mut refused = 0;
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
            let mut timeline = Timeline::new(Arc::clone(&scenario), Seed(seed.into()));
            for draws in &moves {
                let mut dice = Dice::new(draws);
                let step = match dice.below(4) {
                    0 => any_move(&mut dice, &scenario),
                    1 => Move::Apply(write_anywhere(&mut dice, &scenario)),
                    2 => Move::Apply(read_anywhere(&mut dice, &scenario)),
                    _ => wait_ms(dice.below(400) as u64),
                };
                // Skip the commands that could override the changed setting.
                if !matches!(
                    step,
                    Move::Apply(Command::Set(_) | Command::SetClient { .. } | Command::Skew { .. })
                ) {
                    play_move(&mut timeline, &step);
                }
            }

            for anomaly in first_anomaly_of_each_kind(&timeline) {
                let subject = DiagnosisSubject::Anomaly(Arc::clone(&anomaly));
                // Under heavy loss, elections may never end. `why` then stops at its limit on work too.
                let diagnose = || Diagnosis::new(&timeline, &subject).finish();
                let Some(findings) =
                    work::limited(WORK_OF_CASE / 10, || work::with_share(1, diagnose))
                else {
                    continue;
                };
                for tried in findings.fixes.named.iter().chain(&findings.fixes.others) {
                    // This test's own replay cannot insert steps. The law of fixes plays those.
                    let inserts =
                        |set: &String| set.starts_with("before.") || set.starts_with("after.");
                    if tried.fix.change.set.iter().any(inserts) {
                        continue;
                    }
                    let Ok(finding) = replay_with(&tried.fix.change, &timeline, &anomaly) else {
                        continue;
                    };
                    let happens = finding.map(|finding| finding.happens);
                    let is_right = match tried.outcome {
                        FixOutcome::NoEffect => {
                            unchanged += 1;
                            // The judge also looks at the value that is read, so it can reject a
                            // change under which the checker finds no stale read.
                            let is_judged_by_value = matches!(
                                anomaly.kind,
                                AnomalyKind::StaleRead
                                    | AnomalyKind::Broken(
                                        laggard_sim::action::SessionGuarantee::ReadYourWrites
                                    )
                            );
                            let still_misses =
                                finding.is_some_and(|finding| !finding.returns_missed_write);
                            happens == Some(true) || (is_judged_by_value && still_misses)
                        }
                        FixOutcome::Prevents | FixOutcome::MayNeedSimplification => {
                            prevented += 1;
                            let is_refused = happens.is_none()
                                && (tried.rerun.new_failures() > 0
                                    || write_fails_anyway(&timeline, &anomaly));
                            happens == Some(false) || is_refused
                        }
                        FixOutcome::ErrorInstead => {
                            refused += 1;
                            happens != Some(true)
                        }
                        // These outcomes are decided by other runs, or after the end of this one.
                        FixOutcome::NeedsLuck
                        | FixOutcome::SameAnswers
                        | FixOutcome::WrongInTheEnd
                        | FixOutcome::HarmsOtherwise
                        | FixOutcome::NoRarer
                        | FixOutcome::BreaksCheck => true,
                    };
                    prop_assert!(
                        is_right,
                        "{}: {:?}, {:?} of {:?}",
                        name,
                        happens,
                        (&tried.fix.change, tried.outcome),
                        anomaly
                    );
                }
            }
            Ok(())
        });
    }

    expect_at_least(unchanged, 10, "fixes without an effect");
    expect_at_least(prevented, 10, "fixes that prevent the anomaly");
    expect_at_least(refused, 10, "fixes that give an error instead");
}
