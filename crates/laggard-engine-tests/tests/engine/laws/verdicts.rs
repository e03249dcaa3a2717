//! Compares the live verdicts on consistency models, k-atomicity and acknowledged writes with naive
//! computations on the same run.

use std::{num::NonZeroUsize, sync::Arc};

use laggard_history::{History, HistoryOutcome, linear, linear::Budget, models::ConsistencyModel};
use laggard_preset::problem::RenderStyle;
use laggard_run::{
    Timeline,
    check::{
        ConsistencyChecker, Ledger, PropertyVerdict, Verdict, VerdictSubject, WriteOutcome,
        WriteOutcomeCounts,
        run_history::{Point, RunHistory, Unmodelled},
    },
};
use laggard_sim::{
    EventKind, KeyId, NodeId, Simulation, WriteId,
    action::{ClientOperation, Command, KeyOperation, SessionGuarantee},
    data::{CausalOrder, ConflictResolution, Value, Version},
    protocol::primary::DiscardReason,
};
use laggard_testkit::{
    expect_at_least,
    generate::{Family, Move, Protocols, for_plans, play_move},
    give_up, sampled,
};
use proptest::prelude::*;
use strum::VariantArray;

fn verdicts(judge: &mut ConsistencyChecker, timeline: &Timeline) -> Vec<PropertyVerdict> {
    let history = timeline.history();
    judge.verdicts(
        history,
        timeline.generation(),
        timeline.ledger(),
        timeline.simulation(),
    )
}

/// Returns the verdict on `subject`. A missing verdict counts as unknown.
fn status(judged: &[PropertyVerdict], subject: VerdictSubject) -> Status {
    let found = judged.iter().find(|judged| judged.subject == subject);
    match found.map(|judged| &judged.verdict) {
        Some(Verdict::Holds) => Status::Holds,
        Some(Verdict::Violated(_)) => Status::Violated,
        Some(Verdict::Unknown(_)) | None => Status::Unknown,
    }
}

/// A verdict without its evidence, ordered from the worst to the best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Status {
    Violated,
    Unknown,
    Holds,
}

/// Returns true if a client has observed a violation of one of the three guarantees of PRAM.
fn is_observed_violation_of_pram(judged: &PropertyVerdict) -> bool {
    let VerdictSubject::Guarantee(guarantee) = judged.subject else {
        return false;
    };
    guarantee != SessionGuarantee::WritesFollowReads
        && matches!(judged.verdict, Verdict::Violated(_))
        && !judged.says.contains("no client could see it")
}

/// The consistency models, from the weakest to the strongest.
const MODELS: [VerdictSubject; 4] = [
    VerdictSubject::Model(ConsistencyModel::Pram),
    VerdictSubject::Model(ConsistencyModel::Causal),
    VerdictSubject::Model(ConsistencyModel::Sequential),
    VerdictSubject::Linearizable,
];

/// Returns true if the checker of recorded histories, which sees only values, finds a key that is
/// not linearizable. Fails if it finds none but could not model every key.
pub(super) fn is_violated_by_values(
    history: &RunHistory,
    simulation: &Simulation,
) -> Result<bool, Unmodelled> {
    let keys = simulation.key_ids();
    let mut refused = None;

    // The live verdict also skips counters and sets.
    for key in keys.filter(|key| !simulation.settings().is_crdt(*key)) {
        let modelled = match history.modelled(Some(key), simulation) {
            Ok(modelled) => modelled,
            Err(why) => {
                refused = Some(why);
                continue;
            }
        };
        let initial = modelled.model.initial();
        let Ok(history) = History::new(modelled.model, initial, modelled.recorded()) else {
            continue;
        };
        let judged = linear::judge(&history, Budget::default(), NonZeroUsize::MIN);
        if judged
            .verdicts
            .iter()
            .any(|verdict| matches!(verdict, linear::ObjectVerdict::Violated(_)))
        {
            return Ok(true);
        }
    }

    match refused {
        Some(why) => Err(why),
        None => Ok(false),
    }
}

/// Returns true if a write began at an instant at which both its own client and another client had
/// finished an operation. The order of the history's lines then implies an order of operations that
/// the run does not have.
pub(super) fn has_write_in_a_busy_instant(history: &RunHistory) -> bool {
    let all = || history.operations.iter();
    all()
        .filter(|write| matches!(*write.act, KeyOperation::Write { .. }))
        .any(|write| {
            let touches =
                |at: Point| at.time() == write.invoked.time() && at.order < write.invoked.order;
            let ended = || all().filter(|other| other.returned.is_some_and(touches));
            ended().any(|other| other.client == write.client)
                && ended().any(|other| other.client != write.client)
        })
}

#[test]
fn where_every_value_is_written_once_the_live_verdict_is_that_of_the_judge_of_histories() {
    let mut violated = 0;
    let mut not_violated = 0;

    for_plans(Family::Leaderless, sampled(1_000), 0..=60, |mut plan| {
        plan.scenario.workload = None;
        for (number, step) in (1_000..).zip(&mut plan.moves) {
            if let Move::Apply(Command::Submit(ClientOperation {
                action: KeyOperation::Write { value, .. },
                ..
            })) = step
            {
                *value = Value::Number(number);
            }
        }

        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        for step in &plan.moves {
            play_move(&mut timeline, step);
        }
        let simulation = timeline.simulation();
        let mut keys = simulation.key_ids();
        if keys.any(|key| simulation.settings().is_crdt(key)) {
            return Ok(());
        }
        let mut checker = ConsistencyChecker::default();
        let live = verdicts(&mut checker, &timeline);
        let broken = is_violated_by_values(timeline.history(), simulation);
        let judged = live
            .iter()
            .find(|judged| judged.subject == VerdictSubject::Linearizable);
        let is_violated =
            judged.is_some_and(|judged| matches!(judged.verdict, Verdict::Violated(_)));
        // The live verdict may admit that it skipped operations, such as a read that found nothing.
        // The checker of histories may then find a violation that the live verdict misses.
        let skips_operations = judged.is_some_and(|judged| {
            matches!(judged.verdict, Verdict::Unknown(_)) || checker.unjudged() > 0
        });
        let agree = broken.ok().is_none_or(|broken| broken == is_violated)
            || has_write_in_a_busy_instant(timeline.history());
        prop_assert!(agree || !is_violated && skips_operations, "{judged:#?}");

        if is_violated {
            violated += 1;
        } else {
            not_violated += 1;
        }
        Ok(())
    });

    expect_at_least(violated, 10, "violations");
    expect_at_least(not_violated, 10, "runs without a violation");
}

#[test]
fn the_models_respect_their_order_of_strength_and_agree_with_the_history_checker() {
    let mut broken = [0; 4];
    for_plans(Family::Leaderless, sampled(200), 0..=60, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);
        let mut judge = ConsistencyChecker::default();
        for step in &plan.moves {
            play_move(&mut timeline, step);
            let live = verdicts(&mut judge, &timeline);
            let statuses = MODELS.map(|subject| status(&live, subject));

            // A history that violates a weaker model also violates every stronger one, and a
            // history that satisfies a stronger model also satisfies every weaker one.
            prop_assert!(
                statuses[..3].is_sorted_by(|weak, strong| weak >= strong),
                "{statuses:?}"
            );
            if statuses[2] == Status::Violated {
                prop_assert_eq!(statuses[3], Status::Violated, "{:#?}", live);
            }

            // If a client has observed a violation of one of the three guarantees of PRAM, that model
            // does not hold. It may be unknown, because a long history is checked in windows.
            let skips_operations = judge.unjudged() > 0;
            let shown = live.iter().any(is_observed_violation_of_pram);
            prop_assert!(
                statuses[0] != Status::Holds || skips_operations || !shown,
                "{live:#?}"
            );
            // A new checker without cached results reaches the same verdicts.
            let fresh = verdicts(&mut ConsistencyChecker::default(), &timeline);
            prop_assert_eq!(MODELS.map(|subject| status(&fresh, subject)), statuses);
            for judged in live
                .iter()
                .filter(|judged| MODELS.contains(&judged.subject))
            {
                let Verdict::Violated(evidence) = &judged.verdict else {
                    continue;
                };
                prop_assert!(
                    judged
                        .location
                        .is_some_and(|location| location.position <= timeline.position())
                );
                prop_assert!((1..=12).contains(&evidence.len()), "{evidence:#?}");
                prop_assert!(
                    evidence
                        .iter()
                        .all(|one| one.position <= timeline.position())
                );
            }
        }

        let statuses = MODELS.map(|subject| status(&verdicts(&mut judge, &timeline), subject));
        if is_violated_by_values(timeline.history(), timeline.simulation()) == Ok(true)
            && !has_write_in_a_busy_instant(timeline.history())
        {
            // The live checker has a smaller budget, of steps and of operations that it remembers.
            if statuses[3] == Status::Unknown {
                give_up(&format!("{:?}", verdicts(&mut judge, &timeline)));
            }
            prop_assert_eq!(statuses[3], Status::Violated);
        }

        for (count, status) in broken.iter_mut().zip(statuses) {
            if status == Status::Violated {
                *count += 1;
            }
        }

        Ok(())
    });

    expect_at_least(broken[0], 2, "violations of PRAM");
    expect_at_least(broken[3], 10, "violations of linearizability");
}

#[test]
fn going_back_before_a_violation_there_is_none_and_going_forth_it_is_there_again() {
    for_plans(Protocols::Any, sampled(60), 0..=60, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);
        let mut judge = ConsistencyChecker::default();
        let mut seen = Vec::new();
        for step in &plan.moves {
            play_move(&mut timeline, step);
            let statuses = MODELS.map(|subject| status(&verdicts(&mut judge, &timeline), subject));
            seen.push((timeline.position(), statuses));
        }
        for (at, statuses) in (0..seen.len()).map(|i| &seen[(i * 7_919) % seen.len()]) {
            timeline.seek(*at);
            let now = MODELS.map(|subject| status(&verdicts(&mut judge, &timeline), subject));
            prop_assert_eq!(&now, statuses);
        }
        Ok(())
    });
}

/// Checks the outcome of each acknowledged write against the replicas and the facts, and counts the
/// outcomes in `met`.
fn check_write_outcomes(
    timeline: &Timeline,
    met: &mut WriteOutcomeCounts,
) -> Result<(), TestCaseError> {
    // This check needs every operation, and the history of a busy run forgets the oldest.
    if timeline.history().operations.forgotten() > 0 {
        return Ok(());
    }
    let simulation: &Simulation = timeline.simulation();
    let ledger: &Ledger = timeline.ledger();
    let write_outcomes = ledger.write_outcomes(simulation);
    let accepted: Vec<&Arc<Version>> = timeline
        .history()
        .operations
        .iter()
        .filter_map(|operation| operation.accepted.as_ref())
        .map(|accepted| &accepted.version)
        .collect();
    let acked: Vec<&Arc<Version>> = timeline
        .history()
        .operations
        .iter()
        .filter(|operation| operation.outcome() == HistoryOutcome::Ok)
        .filter_map(|operation| operation.accepted.as_ref())
        .map(|accepted| &accepted.version)
        .collect();
    prop_assert_eq!(
        write_outcomes.total(),
        acked.len() as u64 + ledger.lost_initial_values()
    );
    prop_assert_eq!(
        write_outcomes.overwritten + write_outcomes.rolled_back + write_outcomes.lost,
        ledger.lost_writes(simulation)
    );

    let given_up = |write: WriteId| {
        timeline.fact_log().facts().any(|fact| match &fact.kind {
            EventKind::Discarded {
                write: other,
                why: DiscardReason::Resynced | DiscardReason::RolledBack,
                ..
            } => *other == write,
            _ => false,
        })
    };

    for version in acked {
        let Some(outcome) = ledger.write_outcome(version.key, version.id, simulation) else {
            continue;
        };
        let key = version.key;
        let by_log = simulation.settings().conflict_resolution(key) == ConflictResolution::LogOrder;
        let owners: Vec<NodeId> = simulation.owners(key).collect();
        let showing = owners
            .iter()
            .filter(|node| simulation.held(**node, key).contains(version))
            .count();
        let mut nodes = simulation.node_ids();
        let anybody = nodes.any(|node| simulation.held(node, key).contains(version));
        if 2 * showing > owners.len() {
            prop_assert_eq!(outcome, WriteOutcome::Visible);
        }
        let rivals = || {
            accepted
                .iter()
                .filter(|other| other.key == key && other.id != version.id)
        };
        match outcome {
            WriteOutcome::Visible => {
                let is_spreading = showing > 0 && simulation.is_spreading(version);
                prop_assert!(2 * showing > owners.len() || is_spreading);
            }
            WriteOutcome::Superseded => {
                let covered = rivals().any(|other| other.context.covers(version.dot));
                let operations = || timeline.history().operations.iter();
                let wrote =
                    |id: WriteId| operations().find(|operation| operation.write() == Some(id));
                let mine = wrote(version.id).expect("acknowledged");
                let again = operations().any(|later| {
                    later.client == mine.client
                        && later.key == key
                        && later.accepted.is_some()
                        && mine
                            .returned
                            .is_some_and(|returned| returned.order < later.invoked.order)
                });
                prop_assert!(
                    covered || again || version.value.is_tombstone(),
                    "{version:?}"
                );
            }
            WriteOutcome::Stranded => prop_assert!(2 * showing <= owners.len()),
            WriteOutcome::Overwritten => {
                prop_assert!(!anybody);
                prop_assert!(
                    rivals().any(|other| other.relation(version) == CausalOrder::Concurrent)
                );
            }
            WriteOutcome::RolledBack => prop_assert!(by_log && !anybody && given_up(version.id)),
            WriteOutcome::Lost => prop_assert!(!anybody),
        }
        count_outcome(outcome, met);
    }
    Ok(())
}

fn count_outcome(outcome: WriteOutcome, met: &mut WriteOutcomeCounts) {
    match outcome {
        WriteOutcome::Visible => met.visible += 1,
        WriteOutcome::Superseded => met.superseded += 1,
        WriteOutcome::Overwritten => met.overwritten += 1,
        WriteOutcome::Stranded => met.stranded += 1,
        WriteOutcome::RolledBack => met.rolled_back += 1,
        WriteOutcome::Lost => met.lost += 1,
    }
}

#[test]
fn every_acknowledged_write_has_one_outcome_that_matches_the_replicas() {
    let mut met = WriteOutcomeCounts::default();
    for_plans(Family::Leaderless, sampled(200), 0..=60, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);

        for step in plan.moves.iter().chain(&[Move::Steps(200)]) {
            play_move(&mut timeline, step);
            check_write_outcomes(&timeline, &mut met)?;
        }
        Ok(())
    });

    // The random plans have no failover. The next test covers rollbacks with presets.
    let expected_outcomes = WriteOutcome::VARIANTS
        .iter()
        .copied()
        .filter(|outcome| *outcome != WriteOutcome::RolledBack);
    for outcome in expected_outcomes {
        expect_at_least(
            met.of(outcome),
            1,
            &format!("writes that end as {outcome:?}"),
        );
    }
}

#[test]
fn what_a_member_gives_up_to_follow_its_primary_is_rolled_back() {
    for name in ["mongodb-rollback", "redis-failover"] {
        let text = laggard_testkit::preset_text(name);
        let scenario = laggard_preset::parse(name, text.as_bytes())
            .unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
        let seed = scenario.seed;
        let timeline = laggard_explain::run(&Arc::new(scenario), seed, |_, _| {}).timeline;
        let mut met = WriteOutcomeCounts::default();
        check_write_outcomes(&timeline, &mut met).unwrap_or_else(|why| panic!("{name}: {why}"));
        assert!(met.rolled_back > 0, "{name}: {met:?}");
    }
}

#[test]
fn an_update_of_a_counter_is_lost_together_with_the_later_ones() {
    let report = laggard_testkit::play(
        "
cluster: {replicas: [a, b, c], replication: {leaderless: {read: one, write: one, hints: off}}}
data: {likes: {counter: 0}}
script:
  - isolate: a
  - increment: {at: a, key: likes}
  - {increment: {at: a, key: likes}, after: 1s}
  - {destroy: a, after: 1s}
expect: [{lost_writes: 2}]
",
    );
    let timeline = &report.timeline;
    check_write_outcomes(timeline, &mut WriteOutcomeCounts::default()).expect("the counts agree");
    let anomalies = timeline.ledger().anomalies();
    assert_eq!(
        anomalies.count_of(laggard_run::check::AnomalyKind::LostWrite),
        2
    );
}

fn run(yaml: &str) -> Vec<PropertyVerdict> {
    let scenario = laggard_preset::parse("test.yaml", yaml.as_bytes())
        .unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
    let seed = scenario.seed;
    let report = laggard_explain::run(&Arc::new(scenario), seed, |_, _| {});
    verdicts(&mut ConsistencyChecker::default(), &report.timeline)
}

/// Returns the text of the verdict on `subject`, followed by one line for each piece of evidence.
fn verdict_text(judged: &[PropertyVerdict], subject: VerdictSubject) -> String {
    let judged = judged
        .iter()
        .find(|judged| judged.subject == subject)
        .expect("judged");
    let evidence = match &judged.verdict {
        Verdict::Violated(evidence) => evidence
            .iter()
            .map(|one| one.text.clone())
            .collect::<Vec<_>>(),
        Verdict::Holds | Verdict::Unknown(_) => Vec::new(),
    };
    format!("{}\n{}", judged.says, evidence.join("\n"))
}

/// Scenario 16 of `scenarios.rs`: each side of a partition sees one write but not the
/// other.
const IRIW: &str = "
title: Independent reads of independent writes
cluster: {replicas: [a, b], replication: {leaderless: {n: 2, write: one, read: one}}}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: bob, at: b}, {name: cat, at: a}, {name: dan, at: b}]
script:
  - isolate: a
  - write: {by: ann, key: x, value: 1}
  - write: {by: bob, key: y, value: 1}
  - pause: 100ms
  - read: {by: cat, key: x}
  - pause: 100ms
  - read: {by: cat, key: y}
  - read: {by: dan, key: y}
  - pause: 100ms
  - read: {by: dan, key: x}
";

#[test]
fn reads_on_both_sides_of_a_partition_are_causal_and_neither_sequential_nor_linearizable() {
    let judged = run(IRIW);
    assert_eq!(
        MODELS.map(|subject| status(&judged, subject)),
        [
            Status::Holds,
            Status::Holds,
            Status::Violated,
            Status::Violated
        ],
        "{judged:#?}"
    );

    let sequential = verdict_text(&judged, VerdictSubject::Model(ConsistencyModel::Sequential));
    assert_eq!(
        sequential.lines().count(),
        7,
        "all six are needed: {sequential}"
    );
    assert!(
        sequential.contains("Cat read x = 1") && sequential.contains("Dan read no value for x"),
        "{sequential}"
    );

    let linearizable = verdict_text(&judged, VerdictSubject::Linearizable);
    assert_eq!(linearizable.lines().count(), 3, "{linearizable}");
}

#[test]
fn where_nothing_was_read_nothing_is_known() {
    let judged = run("
title: Nobody reads
cluster: {replicas: [a, b]}
clients: [{name: ann, at: a}]
script:
  - write: {by: ann, key: x, value: 1}
");
    assert_eq!(
        MODELS.map(|subject| status(&judged, subject)),
        [Status::Unknown; 4]
    );
    assert_eq!(
        verdict_text(&judged, VerdictSubject::Linearizable).trim(),
        "nothing was read"
    );
    assert_eq!(
        verdict_text(&judged, VerdictSubject::WriteOutcomes).trim(),
        "of 1: 1 visible"
    );
}

#[test]
fn a_read_two_writes_behind_needs_k_of_three() {
    let judged = run("
title: Two behind
cluster: {replicas: [a, b], replication: {leaderless: {n: 2, write: one, read: one}}}
network: {latency: 10ms}
clients: [{name: ann, at: a}, {name: bob, at: b}]
data: {x: 0}
script:
  - isolate: b
  - write: {by: ann, key: x, value: 1}
  - pause: 100ms
  - write: {by: ann, key: x, value: 2}
  - pause: 100ms
  - read: {by: bob, key: x}
");
    assert_eq!(
        MODELS.map(|subject| status(&judged, subject)),
        [
            Status::Holds,
            Status::Holds,
            Status::Holds,
            Status::Violated
        ],
        "{judged:#?}"
    );

    let k = verdict_text(&judged, VerdictSubject::Atomicity(KeyId(0)));
    assert!(k.starts_with("k = 3: ") && k.lines().count() == 4, "{k}");
}

#[test]
fn one_primary_that_serves_all_reads_is_linearizable_on_the_screen_too() {
    let judged = run("
title: One primary
cluster: {replicas: [a, b], replication: {primary: {at: a, reads_from: primary}}}
clients: [{name: ann, at: a}, {name: bob, at: b}]
workload: {rate: 50/s, reads: 50%, keys: [x, y], stop: 4s}
script:
  - until: settled
    within: 1min
");
    let statuses = MODELS.map(|subject| status(&judged, subject));
    assert!(
        statuses.iter().all(|status| *status != Status::Violated),
        "{judged:#?}"
    );
    assert_eq!(statuses[3], Status::Holds, "{judged:#?}");
}
