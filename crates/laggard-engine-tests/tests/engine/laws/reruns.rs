//! What `laggard why` reports agrees with the runs: the counts and answers of each fix with a run
//! that has its options, and the worst problem with the verdicts.

mod differences;
mod partitions;

use std::collections::BTreeSet;

use laggard_explain::{
    cause::{Cause, CauseDepth},
    diagnosis::DiagnosisSubject,
    fixes::{FixReport, FixSearch, TestedFix},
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
    UnlessHalted as _, expect_at_least, for_seeds,
    generate::{Protocols, for_plans},
    random_preset, runs, scenario,
};
use proptest::prop_assert;
use strum::IntoEnumIterator as _;

use self::differences::{Watched, check_operations, check_vacancy, watch};
use crate::support::has_succeeded;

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
    reads.retain(has_succeeded);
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

/// How often the laws of fixes have met the situations that they are about.
#[derive(Default)]
struct Seen {
    answers: usize,
    final_values: usize,
    under_traffic: usize,
    harmful: usize,
    settings: usize,
    crossings: usize,
    counted: usize,
    vacancies: usize,
}

/// Searching takes long, so all laws of fixes share one search for each preset.
#[test]
fn what_is_said_of_a_fix_is_true_of_a_run_with_its_options() {
    let mut seen = Seen::default();
    let mut presets = 0;
    for_seeds(runs(32, 2_000), |seed| {
        presets += 1;
        let has_traffic = seed % 8 == 0;
        let mut text = random_preset(seed);
        if has_traffic {
            text += "workload: {rate: 2/s, reads: 70%, stop: 8s}\n";
        }
        let original = watch(scenario(&text));
        let Some(subject) = DiagnosisSubject::worst(&original.run) else {
            return;
        };
        let mut asked = original.run.copy(None);
        if let DiagnosisSubject::Anomaly(anomaly) = &subject {
            asked.seek(anomaly.position);
        }
        let mut search = FixSearch::new(&asked, &subject);
        // Equal options are most likely among all changes, but trying those takes long.
        let tries_everything = seed % 4 == 0;
        if tries_everything {
            search.try_everything();
        }
        while !search.is_over() {
            let mut unlimited_steps = u64::MAX;
            search.work(&mut unlimited_steps);
        }

        check_report(&original, &subject, search.report(), &text, &mut seen);
        // The law of partitions is about the operations of a script, and needs all changes too.
        if !has_traffic && (tries_everything || presets <= runs(27, 560)) {
            seen.crossings += partitions::check_crossings(&original.run, search, &text);
        }
    });
    expect_at_least(seen.answers, 330, "reported answers");
    expect_at_least(seen.final_values, 33, "final values");
    expect_at_least(seen.under_traffic, 33, "changes under traffic");
    expect_at_least(seen.harmful, 33, "changes that raise a count");
    expect_at_least(seen.settings, 50, "settings");
    expect_at_least(seen.crossings, 1, "fixes that cross a partition");
    expect_at_least(seen.counted, 500, "operations that are only counted");
    expect_at_least(seen.vacancies, 10, "other times without a primary");
}

/// Plays the preset with the options of each fix, and compares that run with what `report` says.
fn check_report(
    original: &Watched,
    subject: &DiagnosisSubject,
    report: &FixReport,
    text: &str,
    seen: &mut Seen,
) {
    assert!(
        report.named.is_sorted_by_key(TestedFix::drawback),
        "the named fixes are out of order\n{text}"
    );
    let preset = original.run.simulation().scenario();
    for tested in &report.named {
        check_present_value(preset, tested, seen);
    }
    let mut known = BTreeSet::new();
    for tested in report.named.iter().chain(&report.others) {
        let options = &tested.fix.change.set;
        assert!(
            known.insert(BTreeSet::from_iter(options)),
            "two fixes have {options:?}\n{text}"
        );
        let changed = watch(preset.with_changes(options).expect(text));
        check_counts_and_answers(&original.run, &changed.run, subject, tested, text, seen);
        seen.counted += check_operations(original, &changed, tested, text);
        seen.vacancies += usize::from(check_vacancy(original, &changed, tested, text));
    }
}

/// Checks that the present value in the title of a fix belongs to one of its options, and can be set.
fn check_present_value(preset: &Scenario, tested: &TestedFix, seen: &mut Seen) {
    let Some(Entry { key, value, .. }) = &tested.present else {
        return;
    };
    let option = format!("{key}={value}");
    let text = &preset.text;
    if let Err(error) = preset.with_changes(std::slice::from_ref(&option)) {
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
    changed: &Timeline,
    subject: &DiagnosisSubject,
    tested: &TestedFix,
    text: &str,
    seen: &mut Seen,
) {
    let options = &tested.fix.change.set;
    for answer in tested.rerun.answers() {
        let before = answer.before.as_ref().expect("an original answer");
        assert!(
            has_got(original, answer.origin, before)
                && has_got(changed, answer.origin, &answer.after),
            "a wrong answer: {answer:?} with {options:?}\n{text}"
        );
        seen.answers += 1;
    }
    if let Some(stated) = tested.rerun.final_value() {
        assert!(
            is_final_value(changed, subject, stated),
            "a wrong final value: {stated:?} with {options:?}\n{text}"
        );
        seen.final_values += 1;
    }
    for line in simplification_lines(changed) {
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
            after: count_in(changed, count),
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
