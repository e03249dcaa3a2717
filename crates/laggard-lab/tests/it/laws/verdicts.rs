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
use proptest::prelude::*;
use strum::VariantArray;

use crate::laws::generate::{Move, for_plans, make, meets};

fn verdicts(judge: &mut ConsistencyChecker, timeline: &Timeline) -> Vec<PropertyVerdict> {
    let history = (timeline.history(), timeline.generation());
    judge.verdicts(history, timeline.ledger(), timeline.simulation())
}

/// Returns the verdict on `subject`. A missing verdict counts as unknown.
fn sign(judged: &[PropertyVerdict], subject: VerdictSubject) -> i32 {
    let found = judged.iter().find(|judged| judged.subject == subject);
    match found.map(|judged| &judged.verdict) {
        Some(Verdict::Holds) => 1,
        Some(Verdict::Violated(_)) => -1,
        Some(Verdict::Unknown(_)) | None => 0,
    }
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
fn judged_by_values(history: &RunHistory, simulation: &Simulation) -> Result<bool, Unmodelled> {
    let keys = (0..simulation.keys().len()).map(|key| KeyId(u32::try_from(key).expect("few")));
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
    refused.map_or(Ok(false), Err)
}

/// Returns true if a write began at an instant at which both its own client and another one had
/// finished an operation. The order of the history's lines then implies more than the run does.
fn has_write_in_a_busy_instant(history: &RunHistory) -> bool {
    let all = || history.operations.iter();
    all()
        .filter(|write| matches!(*write.act, KeyOperation::Write { .. }))
        .any(|write| {
            let touches =
                |at: Point| at.at.at == write.invoked.at.at && at.order < write.invoked.order;
            let ended = || all().filter(|other| other.returned.is_some_and(touches));
            ended().any(|other| other.client == write.client)
                && ended().any(|other| other.client != write.client)
        })
}

#[test]
fn where_every_value_is_written_once_the_live_verdict_is_that_of_the_judge_of_histories() {
    let seen = std::cell::Cell::new([0; 2]);
    for_plans(1_000, 92, 60, |mut plan| {
        plan.scenario.workload = None;
        for (number, step) in (1_000..).zip(&mut plan.moves) {
            if let Move::Give(Command::Submit(ClientOperation {
                action: KeyOperation::Write { value, .. },
                ..
            })) = step
            {
                *value = Value::Number(number);
            }
        }
        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        for step in &plan.moves {
            make(&mut timeline, step);
        }
        let simulation = timeline.simulation();
        let mut keys =
            (0..simulation.keys().len()).map(|key| KeyId(u32::try_from(key).expect("few")));
        if keys.any(|key| simulation.settings().is_crdt(key)) {
            return Ok(());
        }
        let live = verdicts(&mut ConsistencyChecker::default(), &timeline);
        let broken = judged_by_values(timeline.history(), simulation);
        let judged = live
            .iter()
            .find(|judged| judged.subject == VerdictSubject::Linearizable);
        let says_so = judged.is_some_and(|judged| matches!(judged.verdict, Verdict::Violated(_)));
        // The live verdict may admit that it skipped operations, such as a read that found nothing.
        // The checker of histories may then find a violation that it misses.
        let leaves_out = judged.is_some_and(|judged| {
            matches!(judged.verdict, Verdict::Unknown(_))
                || judged.says.contains("could not be judged")
        });
        let agree = broken.ok().is_none_or(|broken| broken == says_so)
            || has_write_in_a_busy_instant(timeline.history());
        prop_assert!(agree || !says_so && leaves_out, "{judged:#?}");
        let mut counts = seen.get();
        counts[usize::from(says_so)] += 1;
        seen.set(counts);
        Ok(())
    });
    assert!(
        seen.get().iter().all(|count| *count >= meets(10, 0)),
        "{:?}",
        seen.get()
    );
}

#[test]
fn the_models_stand_in_their_order_of_strength_and_agree_with_the_judge_of_histories() {
    let seen = std::cell::Cell::new([0; 4]);
    for_plans(200, 91, 60, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);
        let mut judge = ConsistencyChecker::default();
        for step in &plan.moves {
            make(&mut timeline, step);
            let live = verdicts(&mut judge, &timeline);
            let signs = MODELS.map(|subject| sign(&live, subject));
            // A violation of a weaker model violates every stronger one, and a stronger model
            // implies every weaker one.
            prop_assert!(
                signs[..3].is_sorted_by(|weak, strong| weak >= strong),
                "{signs:?}"
            );
            if signs[2] == -1 {
                prop_assert_eq!(signs[3], -1, "{:#?}", live);
            }
            // If PRAM is violated, one of its three guarantees is violated too.
            let parts = [
                SessionGuarantee::ReadYourWrites,
                SessionGuarantee::MonotonicReads,
                SessionGuarantee::MonotonicWrites,
            ];
            let parts = parts.map(|guarantee| sign(&live, VerdictSubject::Guarantee(guarantee)));
            prop_assert!(signs[0] != -1 || parts.contains(&-1), "{live:#?}");
            // Conversely, a violation of one of them that a client has observed violates PRAM.
            let pram = live
                .iter()
                .find(|judged| judged.subject == VerdictSubject::Model(ConsistencyModel::Pram));
            let leaves_out = pram.is_some_and(|pram| pram.says.contains("could not be judged"));
            let shown = live.iter().any(|judged| {
                matches!(judged.subject, VerdictSubject::Guarantee(promise) if promise != SessionGuarantee::WritesFollowReads)
                    && matches!(judged.verdict, Verdict::Violated(_))
                    && !judged.says.contains("no client could tell")
            });
            prop_assert!(signs[0] == -1 || leaves_out || !shown, "{live:#?}");
            // A new checker without cached results reaches the same verdicts.
            let fresh = verdicts(&mut ConsistencyChecker::default(), &timeline);
            prop_assert_eq!(MODELS.map(|subject| sign(&fresh, subject)), signs);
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
                        .is_some_and(|(at, _)| at <= timeline.position())
                );
                prop_assert!((1..=12).contains(&evidence.len()), "{evidence:#?}");
                prop_assert!(evidence.iter().all(|one| one.at <= timeline.position()));
            }
        }
        let signs = MODELS.map(|subject| sign(&verdicts(&mut judge, &timeline), subject));
        if judged_by_values(timeline.history(), timeline.simulation()) == Ok(true)
            && !has_write_in_a_busy_instant(timeline.history())
        {
            prop_assert_eq!(signs[3], -1);
        }
        let mut counts = seen.get();
        for (count, sign) in counts.iter_mut().zip(signs) {
            *count += usize::from(sign == -1);
        }
        seen.set(counts);
        Ok(())
    });
    let broken = seen.get();
    assert!(
        broken[0] >= meets(2, 0) && broken[3] >= meets(10, 1),
        "{broken:?}"
    );
}

#[test]
fn going_back_before_a_violation_there_is_none_and_going_forth_it_is_there_again() {
    for_plans(60, 92, 60, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);
        let mut judge = ConsistencyChecker::default();
        let mut seen = Vec::new();
        for step in &plan.moves {
            make(&mut timeline, step);
            let signs = MODELS.map(|subject| sign(&verdicts(&mut judge, &timeline), subject));
            seen.push((timeline.position(), signs));
        }
        for (at, signs) in (0..seen.len()).map(|i| &seen[(i * 7_919) % seen.len()]) {
            timeline.seek(*at);
            let now = MODELS.map(|subject| sign(&verdicts(&mut judge, &timeline), subject));
            prop_assert_eq!(&now, signs);
        }
        Ok(())
    });
}

/// Checks the outcome of each acknowledged write against the replicas and the facts, and counts the
/// outcomes in `met`.
fn check_fates(timeline: &Timeline, met: &mut WriteOutcomeCounts) -> Result<(), TestCaseError> {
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
    prop_assert_eq!(write_outcomes.total(), acked.len() as u64);
    prop_assert_eq!(
        write_outcomes.overwritten + write_outcomes.rolled_back + write_outcomes.lost,
        ledger.lost_writes(simulation)
    );
    let given_up = |write: WriteId| {
        timeline.journal().facts().any(|fact| match &fact.kind {
            EventKind::Discarded {
                write: other,
                why: DiscardReason::Resynced | DiscardReason::RolledBack,
                ..
            } => *other == write,
            _ => false,
        })
    };
    for version in acked {
        let Some(fate) = ledger.write_outcome(version.key, version.id, simulation) else {
            continue;
        };
        let key = version.key;
        let by_log = simulation.settings().conflict_resolution(key) == ConflictResolution::LogOrder;
        let owners: Vec<NodeId> = simulation.owners(key).collect();
        let showing = owners
            .iter()
            .filter(|node| simulation.held(**node, key).contains(version))
            .count();
        let mut nodes = (0..simulation.scenario().replicas.len()).map(NodeId::at);
        let anybody = nodes.any(|node| simulation.held(node, key).contains(version));
        if 2 * showing > owners.len() {
            prop_assert_eq!(fate, WriteOutcome::Visible);
        }
        let rivals = || {
            accepted
                .iter()
                .filter(|other| other.key == key && other.id != version.id)
        };
        match fate {
            WriteOutcome::Visible => prop_assert!(showing > 0),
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
        met.visible += u64::from(fate == WriteOutcome::Visible);
        met.superseded += u64::from(fate == WriteOutcome::Superseded);
        met.overwritten += u64::from(fate == WriteOutcome::Overwritten);
        met.stranded += u64::from(fate == WriteOutcome::Stranded);
        met.rolled_back += u64::from(fate == WriteOutcome::RolledBack);
        met.lost += u64::from(fate == WriteOutcome::Lost);
    }
    Ok(())
}

#[test]
fn every_acknowledged_write_is_in_one_class_and_the_replicas_bear_it_out() {
    let met = std::cell::Cell::new(WriteOutcomeCounts::default());
    for_plans(200, 93, 60, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario.clone()), plan.seed);
        let mut seen = met.get();
        for step in plan.moves.iter().chain(&[Move::Steps(200)]) {
            make(&mut timeline, step);
            check_fates(&timeline, &mut seen)?;
        }
        met.set(seen);
        Ok(())
    });
    let met = met.get();
    // The random plans have no failover. The next test covers rollbacks with presets.
    let mut chance = WriteOutcome::VARIANTS
        .iter()
        .copied()
        .filter(|fate| *fate != WriteOutcome::RolledBack);
    assert!(
        chance.all(|fate| met.of(fate) >= meets(1_u64, 0)),
        "{met:?}"
    );
}

#[test]
fn what_a_member_gives_up_to_follow_its_primary_is_rolled_back() {
    for name in ["mongodb-rollback", "redis-failover"] {
        let text = laggard_testkit::preset_text(name);
        let scenario = laggard_preset::parse(name, text.as_bytes())
            .unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
        let seed = scenario.seed;
        let timeline = laggard_lab::run(&Arc::new(scenario), seed, |_, _| {}).timeline;
        let mut met = WriteOutcomeCounts::default();
        check_fates(&timeline, &mut met).unwrap_or_else(|why| panic!("{name}: {why}"));
        assert!(met.rolled_back > 0, "{name}: {met:?}");
    }
}

fn run(yaml: &str) -> Vec<PropertyVerdict> {
    let scenario = laggard_preset::parse("test.yaml", yaml.as_bytes())
        .unwrap_or_else(|problems| panic!("{}", problems.render(RenderStyle::Plain)));
    let seed = scenario.seed;
    let report = laggard_lab::run(&Arc::new(scenario), seed, |_, _| {});
    verdicts(&mut ConsistencyChecker::default(), &report.timeline)
}

/// Returns the text of the verdict on `subject`, followed by one line for each piece of evidence.
fn told(judged: &[PropertyVerdict], subject: VerdictSubject) -> String {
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

/// Scenario 16 of `docs/rules.md#scenarios`: each side of a partition sees one write but not the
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
        MODELS.map(|subject| sign(&judged, subject)),
        [1, 1, -1, -1],
        "{judged:#?}"
    );
    let sequential = told(&judged, VerdictSubject::Model(ConsistencyModel::Sequential));
    assert_eq!(
        sequential.lines().count(),
        7,
        "all six are needed: {sequential}"
    );
    assert!(
        sequential.contains("cat read x=1") && sequential.contains("dan read nothing of x"),
        "{sequential}"
    );
    let linearizable = told(&judged, VerdictSubject::Linearizable);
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
    assert_eq!(MODELS.map(|subject| sign(&judged, subject)), [0; 4]);
    assert_eq!(
        told(&judged, VerdictSubject::Linearizable).trim(),
        "nothing was read"
    );
    assert_eq!(
        told(&judged, VerdictSubject::WriteOutcomes).trim(),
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
        MODELS.map(|subject| sign(&judged, subject)),
        [1, 1, 1, -1],
        "{judged:#?}"
    );
    let k = told(&judged, VerdictSubject::Atomicity(KeyId(0)));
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
    let signs = MODELS.map(|subject| sign(&judged, subject));
    assert!(signs.iter().all(|sign| *sign >= 0), "{judged:#?}");
    assert_eq!(signs[3], 1, "{judged:#?}");
}
