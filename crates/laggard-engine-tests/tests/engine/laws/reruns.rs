//! What `laggard why` reports agrees with the runs: the counts and answers of each fix with a run
//! that has its options, and the worst problem with the verdicts.

mod differences;
mod partitions;

use std::sync::Arc;

use laggard_explain::{
    cause::{Cause, CauseDepth},
    diagnosis::DiagnosisSubject,
    fixes::{FixSearch, TestedFix},
    rerun::{ClientAnswer, Count, CountChange},
    simplification_lines,
};
use laggard_preset::{WithChanges as _, settings::Entry};
use laggard_run::{
    CommandSource, QuietTime, Timeline,
    check::{
        AnomalyKind, ConsistencyChecker, Verdict,
        run_history::{OperationOrigin, RunOperation},
    },
};
use laggard_sim::{
    ClientId, KeyId, NodeId, OperationOutcome, SimDuration,
    action::{
        ClientOperation, Command, HealTarget, KeyOperation, NodeFault, NodeStatus, SessionGuarantee,
    },
    cache::CacheCommand,
    scenario::Scenario,
};
use laggard_testkit::{
    UnlessHalted as _, expect_at_least,
    generate::{Protocols, for_plans},
    random_preset, runs, scenario, seeds,
};
use proptest::prop_assert;
use strum::IntoEnumIterator as _;

fn play(scenario: Scenario) -> Timeline {
    let seed = scenario.seed;
    laggard_explain::run(&Arc::new(scenario), seed, |_, _| {}).timeline
}

fn count_in(run: &Timeline, count: Count) -> u64 {
    let ledger = run.ledger();
    let simulation = run.simulation();
    let logged = |kind| ledger.anomalies().count_of(kind);
    match count {
        Count::LostWrites => ledger.lost_writes(simulation),
        Count::StrandedWrites => ledger.stranded_writes(simulation).len() as u64,
        Count::LostUpdates => logged(AnomalyKind::LostUpdate),
        Count::DoubleCounts => logged(AnomalyKind::CountedTwice),
        Count::StaleReads => logged(AnomalyKind::StaleRead),
        Count::SessionViolations => SessionGuarantee::ALL
            .map(|guarantee| logged(AnomalyKind::Broken(guarantee)))
            .iter()
            .sum(),
        Count::OutdatedEntries => ledger.outdated_cache_entries(simulation).len() as u64,
        Count::SplitBrains => logged(AnomalyKind::SplitBrain),
        Count::Errors => ledger.tally.refused + ledger.tally.timed_out,
    }
}

/// Returns true if the client of the operation `origin` got `reported` in `run`.
fn has_got(run: &Timeline, origin: OperationOrigin, reported: &ClientAnswer) -> bool {
    let mut operations = run.history().operations.iter();
    let operation = operations
        .find(|it| it.origin == origin)
        .expect("the operation");
    is_answer_of(operation, reported)
}

fn is_answer_of(operation: &RunOperation, reported: &ClientAnswer) -> bool {
    match (reported, &operation.answer) {
        (ClientAnswer::Values(values), Some(OperationOutcome::Found(found))) => {
            let all = found.versions().iter().map(|version| &version.value);
            let mut read: Vec<_> = all.filter(|value| !value.is_tombstone()).collect();
            read.sort();
            values.iter().eq(read)
        }
        (ClientAnswer::Timeout, Some(OperationOutcome::TimedOut { .. }))
        | (ClientAnswer::Pending, None) => true,
        (ClientAnswer::Ok, Some(outcome)) => outcome.is_ok() && !operation.act.is_read(),
        (ClientAnswer::Refusal, Some(outcome)) => outcome.last_answer().is_refusal(),
        (ClientAnswer::Error, Some(outcome)) => {
            !outcome.is_ok() && !outcome.last_answer().is_refusal()
        }
        _ => false,
    }
}

/// Heals `ended`, restarts the replicas `restarted`, waits, and returns the successful reads of `key`
/// that `client` then makes by its own route and at each replica that follows a primary by itself.
fn last_reads(
    ended: &Timeline,
    restarted: &[NodeId],
    client: ClientId,
    key: KeyId,
) -> Vec<RunOperation> {
    let simulation = ended.simulation();
    let mut run = ended.fork();
    run.set_quiet_time(QuietTime::PassAll);
    let thaws = simulation
        .node_ids()
        .map(|node| Command::Fault(NodeFault::Thaw, node));
    let restarts = restarted
        .iter()
        .map(|node| Command::Fault(NodeFault::Restart, *node));
    let cache = simulation
        .is_any_cache_down()
        .then_some(Command::Cache(CacheCommand::Restart(None)));
    for command in [Command::Heal(HealTarget::All)]
        .into_iter()
        .chain(cache)
        .chain(thaws)
        .chain(restarts)
    {
        // A command is refused if there is no such fault to end.
        drop(run.apply(command, CommandSource::Program));
    }
    run.advance_to(run.position().time + SimDuration::secs(300))
        .unless_halted();

    let mut places = vec![None];
    if simulation.settings().sql().is_none() && !simulation.settings().needs_replicaof() {
        places.extend(run.simulation().owners(key).map(Some));
    }
    let mut reads = Vec::new();
    for node in places {
        let op = run.simulation().next_op();
        let read = ClientOperation {
            node,
            ..ClientOperation::new(client, key, KeyOperation::Read)
        };
        if run
            .apply(Command::Submit(read), CommandSource::Program)
            .is_ok()
        {
            run.advance_to(run.position().time + SimDuration::secs(10))
                .unless_halted();
            reads.extend(run.history().operation(op).cloned());
        }
    }
    reads.retain(|read| read.answer.as_ref().is_some_and(OperationOutcome::is_ok));
    reads
}

/// Returns true if reads get `stated` in the end. A result leaves open whether crashed replicas return.
fn is_final_value(ended: &Timeline, subject: &DiagnosisSubject, stated: &ClientAnswer) -> bool {
    let (key, client) = match subject {
        DiagnosisSubject::Anomaly(anomaly) => (anomaly.key, anomaly.client),
        DiagnosisSubject::Replica(_, key) | DiagnosisSubject::CacheEntry(_, key) => (*key, None),
        DiagnosisSubject::Violation(violation) => (violation.key, None),
    };
    let simulation = ended.simulation();
    let crashed: Vec<_> = simulation
        .node_ids()
        .filter(|node| simulation.status(*node) == NodeStatus::Crashed)
        .collect();
    [&[][..], &crashed].into_iter().any(|restarted| {
        last_reads(ended, restarted, client.unwrap_or(ClientId(0)), key)
            .iter()
            .all(|read| is_answer_of(read, stated))
    })
}

/// Returns random presets, and some of them once more with traffic.
fn presets() -> impl Iterator<Item = String> {
    let busy = seeds(runs(4, 100))
        .map(|seed| random_preset(seed) + "workload: {rate: 2/s, reads: 70%, stop: 8s}\n");
    seeds(runs(24, 670)).map(random_preset).chain(busy)
}

/// How often the laws of fixes have met the situations that they are about.
#[derive(Default)]
struct Seen {
    answers: usize,
    final_values: usize,
    under_traffic: usize,
    harmful: usize,
    settings: usize,
    crossings: usize,
}

#[test]
fn what_is_said_of_a_fix_is_true_of_a_run_with_its_options() {
    let mut seen = Seen::default();
    for text in presets() {
        let original = play(scenario(&text));
        let Some(subject) = DiagnosisSubject::worst(&original) else {
            continue;
        };
        let mut asked = original.copy(None);
        if let DiagnosisSubject::Anomaly(anomaly) = &subject {
            asked.seek(anomaly.position);
        }
        let mut search = FixSearch::new(&asked, &subject);
        while !search.is_over() {
            let mut unlimited_steps = u64::MAX;
            search.work(&mut unlimited_steps);
        }

        let report = search.report();
        assert!(
            report.named.is_sorted_by_key(TestedFix::drawback),
            "the named fixes are out of order\n{text}"
        );
        for tested in &report.named {
            check_present_value(tested, &text, &mut seen);
        }
        for tested in report.named.iter().chain(&report.others) {
            check_counts_and_answers(&original, &subject, tested, &text, &mut seen);
        }
        // The law of partitions is about the operations of a script.
        if original.simulation().scenario().workload.is_none() {
            seen.crossings += partitions::check_crossings(&original, search, &text);
        }
    }
    expect_at_least(seen.answers, 330, "reported answers");
    expect_at_least(seen.final_values, 33, "final values");
    expect_at_least(seen.under_traffic, 33, "changes under traffic");
    expect_at_least(seen.harmful, 33, "changes that raise a count");
    expect_at_least(seen.settings, 50, "settings");
    expect_at_least(seen.crossings, 1, "fixes that cross a partition");
}

/// Checks that the present value in the title of a fix belongs to one of its options, and can be set.
fn check_present_value(tested: &TestedFix, text: &str, seen: &mut Seen) {
    let Some(Entry { key, value, .. }) = &tested.present else {
        return;
    };
    let option = format!("{key}={value}");
    if let Err(error) = scenario(text).with_changes(std::slice::from_ref(&option)) {
        panic!("`--set {option}` is refused: {error}\n{text}");
    }
    assert!(
        !tested.fix.change.set.contains(&option),
        "the fix does not change {option}\n{text}"
    );
    seen.settings += 1;
}

/// Checks that each count and answer of a fix is that of a run with its options.
fn check_counts_and_answers(
    original: &Timeline,
    subject: &DiagnosisSubject,
    tested: &TestedFix,
    text: &str,
    seen: &mut Seen,
) {
    let options = &tested.fix.change.set;
    let changed = play(
        original
            .simulation()
            .scenario()
            .with_changes(options)
            .expect(text),
    );
    for answer in tested.rerun.answers() {
        let before = answer.before.as_ref().expect("an original answer");
        assert!(
            has_got(original, answer.origin, before)
                && has_got(&changed, answer.origin, &answer.after),
            "a wrong answer: {answer:?} with {options:?}\n{text}"
        );
        seen.answers += 1;
    }
    if let Some(stated) = tested.rerun.final_value() {
        assert!(
            is_final_value(&changed, subject, stated),
            "a wrong final value: {stated:?} with {options:?}\n{text}"
        );
        seen.final_values += 1;
    }
    for line in simplification_lines(&changed) {
        assert_ne!(
            tested.simplifications.contains(&line),
            simplification_lines(original).contains(&line),
            "a wrong simplification: {line} {options:?}\n{text}"
        );
    }
    seen.under_traffic += usize::from(changed.history().operations.iter().any(|it| it.by_workload));
    let differing: Vec<CountChange> = Count::iter()
        .map(|count| CountChange {
            count,
            before: count_in(original, count),
            after: count_in(&changed, count),
        })
        .filter(|change| change.before != change.after)
        .collect();
    assert_eq!(
        tested.rerun.counts(),
        differing,
        "wrong counts: {options:?}\n{text}"
    );
    if differing.iter().any(|change| change.after > change.before) {
        assert!(
            tested.rerun.adds_anomaly(),
            "hidden harm: {options:?}\n{text}"
        );
        seen.harmful += 1;
    }
}

#[test]
fn no_run_with_a_violated_verdict_is_called_clean() {
    let mut violations = 0;
    for_plans(Protocols::Any, runs(48, 2_000), 4..=30, |plan| {
        let run = plan.play();
        match DiagnosisSubject::worst(&run) {
            None => {
                let verdicts = ConsistencyChecker::default().verdicts(
                    run.history(),
                    run.generation(),
                    run.ledger(),
                    run.simulation(),
                );
                for judged in verdicts {
                    prop_assert!(
                        !matches!(judged.verdict, Verdict::Violated(_)),
                        "{:?}",
                        judged
                    );
                }
            }
            Some(ref subject @ DiagnosisSubject::Violation(ref violation)) => {
                prop_assert!(violation.recurs_in(&run));
                prop_assert!(Cause::find(&run, subject, CauseDepth::Events).is_some());
                violations += 1;
            }
            Some(_) => {}
        }
        Ok(())
    });
    expect_at_least(violations, 1, "violated verdicts without an anomaly");
}
