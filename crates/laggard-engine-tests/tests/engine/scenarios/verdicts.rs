//! Regression tests for verdicts, each with several seeds. They cover monotonic reads, initial
//! values, promotions and stranded writes.

use std::sync::Arc;

use laggard_history::models::ConsistencyModel;
use laggard_run::{
    Timeline,
    check::{AnomalyKind, ConsistencyChecker, Verdict, VerdictSubject, explain},
};
use laggard_sim::{
    KeyId, OperationOutcome, SimTime, WriteId,
    action::SessionGuarantee::{self, MonotonicReads, WritesFollowReads},
    data::Value,
};
use laggard_testkit::{play, play_with_seed, scenario};

use crate::scenarios::support::{case_text, many_seeds, node};

const X: KeyId = KeyId(0);
const PRAM: VerdictSubject = VerdictSubject::Model(ConsistencyModel::Pram);

/// Runs the preset with several seeds, and asserts that its claims and expectations hold.
fn runs(yaml: &str) -> impl Iterator<Item = Timeline> {
    let scenario = Arc::new(scenario(yaml));
    many_seeds().map(move |seed| play_with_seed(&scenario, seed).timeline)
}

fn play_all(yaml: &str) {
    runs(yaml).for_each(drop);
}

fn breaches(run: &Timeline, guarantee: SessionGuarantee) -> u64 {
    run.ledger()
        .anomalies()
        .of(AnomalyKind::Broken(guarantee))
        .map_or(0, |all| all.count)
}

fn verdict(run: &Timeline, subject: VerdictSubject) -> Verdict {
    let all = ConsistencyChecker::default().verdicts(
        run.history(),
        run.generation(),
        run.ledger(),
        run.simulation(),
    );
    all.into_iter()
        .find(|judged| judged.subject == subject)
        .expect("judged")
        .verdict
}

fn is_violated(run: &Timeline, subject: VerdictSubject) -> bool {
    matches!(verdict(run, subject), Verdict::Violated(_))
}

/// One writer writes increasing numbers, so a read goes back in time exactly if it returns less
/// than an earlier read.
#[test]
fn monotonic_reads_break_as_often_as_a_read_returns_less_than_an_earlier_one() {
    for replication in ["leaderless: {n: 3}", "primary: {reads_from: any}"] {
        let round = |value| {
            let reads = ["b", "c", "b"]
                .map(|at| format!("read: {{by: ann, key: x, at: {at}}}, pause: 70ms"));
            format!(
                "write: {{by: shop, key: x, value: {value}}}, {}",
                reads.join(", ")
            )
        };

        let script: Vec<String> = (1..=40).map(round).collect();
        let preset = format!(
            "title: T\ncluster: {{replication: {{{replication}}}}}\nclients: [{{name: shop, at: a}}, {{name: ann, at: b}}]\n\
             network: {{latency: 5ms, links: [{{from: a, to: c, latency: {{uniform: {{min: 20ms, max: 400ms}}}}}}]}}\n\
             data: {{x: 0}}\nscript: [{}]",
            script.join(", ")
        );
        for run in runs(&preset) {
            let mut newest = Value::Number(0);
            let mut went_back = 0;
            for operation in run.history().operations.iter() {
                let Some(OperationOutcome::Found(held)) = &operation.answer else {
                    continue;
                };
                let value = held.versions()[0].value.clone();
                if value < newest {
                    went_back += 1;
                }
                newest = newest.max(value);
            }

            assert!(went_back > 0);
            assert_eq!(breaches(&run, MonotonicReads), went_back, "{replication}");
        }
    }
}

#[test]
fn a_replica_without_the_initial_value_misses_it() {
    for run in runs(&case_text("stale-reads/first-values-are-never-missed")) {
        assert_eq!(run.ledger().tally.stale_reads, 1);
        let explanation = explain(node('b'), X, run.simulation(), run.ledger());
        let staleness = explanation.staleness.expect("stale");
        assert_eq!(
            (staleness.versions, staleness.since, staleness.missing),
            (1, SimTime::ZERO, vec![WriteId(0)])
        );
        assert_eq!(
            (
                &*explanation.traces[0].value,
                explanation.traces[0].coordinator
            ),
            ("old", None)
        );
    }
}

/// Returns the counts of stale reads, broken guarantees and missing versions, and whether each
/// model is violated.
fn judgement(run: &Timeline) -> (Vec<u64>, Vec<bool>) {
    let ledger = run.ledger();
    let simulation = run.simulation();
    let behind = |node| {
        ledger
            .staleness(X, simulation.held(node, X), simulation)
            .map_or(0, |staleness| staleness.versions)
    };
    let counts = [
        ledger.tally.stale_reads,
        breaches(run, MonotonicReads),
        breaches(run, WritesFollowReads),
    ];
    let models = [
        PRAM,
        VerdictSubject::Linearizable,
        VerdictSubject::Atomicity(X),
    ];
    (
        counts
            .into_iter()
            .chain(simulation.owners(X).map(behind))
            .collect(),
        models.map(|subject| is_violated(run, subject)).into(),
    )
}

#[test]
fn an_initial_value_is_judged_like_a_write_that_every_replica_has() {
    let reads = "read: {by: ann, key: x, at: a}, read: {by: ann, key: x, at: b}, read: {by: ann, key: x, at: c}";
    for (cluster, script) in [
        ("{}", "destroy: b, restart: b"),
        ("{conflicts: siblings}", "destroy: b, restart: b"),
        ("{conflicts: winner}", "destroy: b, restart: b"),
        (
            "{}",
            "destroy: a, destroy: b, destroy: c, restart: a, restart: b, restart: c",
        ),
        (
            "{}",
            "destroy: b, write: {by: bob, key: x, value: new}, pause: 1s, restart: b",
        ),
        (
            "{}",
            "read: {by: ann, key: x}, destroy: b, restart: b, write: {by: ann, key: y, value: 1}, pause: 1s",
        ),
        ("{replication: {leaderless: {n: 1}}}", "set: {n: 3}"),
        (
            "{replication: {primary: {reads_from: any}}}",
            "isolate: b, destroy: b, restart: b",
        ),
    ] {
        let preset = |data: &str, first: &str| {
            format!(
                "title: T\ncluster: {cluster}\nclients: [{{name: ann, at: a}}, {{name: bob, at: a}}]\n{data}\n\
                 script: [{first} pause: 1s, {script}, {reads}]"
            )
        };
        let given = preset("data: {x: old}", "");
        let written = preset("", "write: {by: bob, key: x, value: old},");
        for (given, written) in runs(&given).zip(runs(&written)) {
            assert!(
                is_violated(&given, VerdictSubject::Linearizable),
                "{script}"
            );
            assert_eq!(judgement(&given), judgement(&written), "{cluster} {script}");
        }
    }
}

#[test]
fn a_promoted_replica_is_stale_until_the_write_that_it_lacks_is_gone_everywhere() {
    let preset = case_text("stale-reads/stale-at-the-promoted");
    let read = "  - read: {by: bob, key: issue}\n";
    for failover in ["failover: {after: 1s}", "election: members"] {
        let preset = preset.replace("failover: {after: 1s}", failover);
        play_all(&format!(
            "{preset}  - pause: 20s\n{read}expect: [stale_reads: 3, lost_writes: 0]"
        ));
        play_all(&format!(
            "{preset}  - crash: east\n{read}expect: [stale_reads: 3]"
        ));
        play_all(&format!(
            "{preset}  - destroy: east\n  - pause: 20s\n{read}expect: [stale_reads: 2, lost_writes: 1]"
        ));
        let rolled_back =
            "  - write: {by: bob, key: other, value: 1}\n  - heal: all\n  - pause: 20s\n";
        play_all(&format!(
            "{preset}{rolled_back}{read}expect: [stale_reads: 2, lost_writes: 1]"
        ));
    }
}

#[test]
fn a_default_n_above_the_number_of_replicas_is_all_of_them_and_a_written_one_is_refused() {
    for system in ["dynamo", "cassandra", "riak", "couchdb"] {
        let preset =
            |more: &str| format!("{{title: T, system: {system}, cluster: {{replicas: 2{more}}}}}");
        assert_eq!(scenario(&preset("")).settings.copies, 2, "{system}");
        let written = preset(", replication: {leaderless: {n: 3}}");
        assert!(
            laggard_preset::parse("test", written.as_bytes()).is_err(),
            "{system}"
        );
    }
}

#[test]
fn a_write_behind_a_partition_is_stranded_unless_more_than_half_of_the_replicas_show_it() {
    for (sides, stranded) in [("[a, b], [c, d]", 1), ("[a, b, c], [d]", 0)] {
        let report = play(&format!(
            "title: A write on one side
cluster: {{replicas: 4, replication: {{leaderless: {{n: 4}}}}}}
script:
  - partition: [{sides}]
  - write: {{at: a, key: x, value: 1}}
  - pause: 5s"
        ));
        let timeline = &report.timeline;
        let outcomes = timeline.ledger().write_outcomes(timeline.simulation());
        assert_eq!(outcomes.stranded, stranded, "{sides}");
    }
}
