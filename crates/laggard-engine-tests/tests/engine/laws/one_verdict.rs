//! A guarantee has one verdict, whichever output names it: a check of the preset, the summary of
//! `laggard run`, its JSON, `laggard why` or the screen's list of verdicts.

use std::sync::Arc;

use laggard_explain::{broken_guarantee_lines, diagnosis::DiagnosisSubject, undecided_verdicts};
use laggard_export::run_lines::result_lines;
use laggard_run::{
    RunReport, Timeline,
    check::{ConsistencyChecker, PropertyVerdict},
};
use laggard_sim::EventKind;
use laggard_testkit::{expect_at_least, random_preset, runs, scenario, seeds};
use serde_json::Value;

/// Each guarantee as a check, as its name in sentences, and as the start of its name in lists.
const GUARANTEES: [[&str; 3]; 8] = [
    [
        "upholds: read_your_writes",
        "read-your-writes",
        "read your writes",
    ],
    [
        "upholds: monotonic_reads",
        "monotonic reads",
        "monotonic reads",
    ],
    [
        "upholds: monotonic_writes",
        "monotonic writes",
        "monotonic writes",
    ],
    [
        "upholds: writes_follow_reads",
        "writes-follow-reads",
        "writes follow reads",
    ],
    ["history: pram", "PRAM", "PRAM"],
    ["history: causal", "causal consistency", "causal"],
    [
        "history: sequential",
        "sequential consistency",
        "sequential",
    ],
    ["history: linearizable", "linearizability", "linearizable"],
];

#[test]
fn the_summary_and_the_checks_of_a_random_preset_agree_on_each_guarantee() {
    let mut violations = 0;
    for seed in seeds(runs(200, 4_000)) {
        violations += u32::from(!assert_one_verdict(&random_preset(seed)).is_empty());
    }
    expect_at_least(violations, 200, "runs with a broken guarantee");
}

/// The general presets seldom read two keys at two replicas, or a key whose tombstone has expired.
#[test]
fn they_also_agree_when_a_client_reads_from_replicas_that_differ() {
    let mut only_pram = 0;
    for seed in seeds(runs(48, 1_000)) {
        let broken = assert_one_verdict(&story_of_a_wandering_reader(seed));
        only_pram += u32::from(broken.first() == Some(&"PRAM"));
    }
    expect_at_least(
        only_pram,
        20,
        "runs that break PRAM and no session guarantee",
    );
}

/// Returns a preset in which `c` misses two changes, and Ben then reads at random replicas. The
/// digits of `seed` make the choices.
fn story_of_a_wandering_reader(seed: u64) -> String {
    let mut digits = seed.wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 16;
    let mut pick = |choices: &[&'static str]| {
        let count = choices.len() as u64;
        let index = usize::try_from(digits % count).expect("a small index");
        digits /= count;
        choices[index]
    };
    let replication = pick(&[
        "postgres: {apply_at: {c: 10min}}",
        "mysql: {apply_at: {c: 10min}}",
        "leaderless: {write: one, read: one, hints: off, tombstones: {gc_grace: 20s}}",
    ]);
    let first = pick(&[
        "write: {by: ann, at: a, key: x, value: 1}",
        "delete: {by: ann, at: a, key: x}",
    ]);
    let pause = pick(&["1s", "1min"]);
    let reads = [(); 4].map(|()| {
        let node = pick(&["b", "c"]);
        let key = pick(&["x", "y"]);
        format!("  - read: {{by: ben, at: {node}, key: {key}}}\n")
    });
    format!(
        "
title: A wandering reader
cluster: {{replicas: [a, b, c], replication: {{{replication}}}}}
clients: [ann, ben]
data: {{x: 0, y: 0}}
script:
  - isolate: c
  - {first}
  - write: {{by: ann, at: a, key: y, value: 2}}
  - pause: {pause}
{}",
        reads.concat()
    )
}

/// Each replica shows the writes in their order, so only the model is broken.
#[test]
fn reads_at_two_replicas_can_break_pram_and_no_session_guarantee() {
    let preset = include_str!("../../../../../tests/cases/causes/line-item-without-its-order.yaml");
    let (story, _) = preset.split_once("expect:").expect("a case has checks");
    assert_eq!(
        assert_one_verdict(story),
        [
            "PRAM",
            "causal consistency",
            "sequential consistency",
            "linearizability"
        ]
    );
}

/// Ben misses his own write while Ann's delete is still in flight. Once a replica has accepted that
/// delete, it may explain the read.
#[test]
fn a_delete_that_arrives_late_changes_the_verdict_on_the_screen_too() {
    let broken = assert_one_verdict(
        "
title: A late delete
seed: 837
cluster:
  replicas: [{name: a, zone: us}, {name: b, zone: us}, {name: c, zone: eu}]
  replication: {multi_region: {}}
network: {latency: 200ms}
cache: {on_write: nothing, delete_again_after: off, instances: [ann-cache, ben-cache]}
clients:
  - {name: ann, at: a, route: round_robin, cache: ann-cache, on_timeout: {retry_after: 100ms, idempotency_key: false}}
  - {name: ben, at: b, route: nearest, cache: ben-cache}
keys: [x]
data: {}
script:
  - isolate: b
  - delete: {by: ann, at: b, key: x}
  - {write: {by: ben, at: c, key: x, value: new}, after: 50ms}
  - {heal: all, after: 3s}
  - {read: {by: ben, at: b, key: x}, after: 200ms}
  - pause: 60s
",
    );
    assert!(
        broken.contains(&"read-your-writes") && !broken.contains(&"PRAM"),
        "{broken:?}"
    );
}

/// Plays `story` with a check of each guarantee, compares all outputs, and returns the names of the
/// broken guarantees.
fn assert_one_verdict(story: &str) -> Vec<&'static str> {
    let checks = GUARANTEES.map(|[check, ..]| format!("{{{check}}}"));
    let text = format!("{story}expect: [{}, converged]\n", checks.join(", "));
    let (report, screen) = play_with_screen(&text);
    let run = &report.timeline;
    let findings = &report.findings[report.findings.len() - checks.len() - 1..];
    let summary = broken_guarantee_lines(run).join(" ");
    let (broken, fit) = summary.split_once(". ").unwrap_or((&summary, ""));
    let undecided = undecided_verdicts(run);
    let json: Vec<Value> = result_lines(&report, 0)
        .iter()
        .map(|line| serde_json::from_str(line).expect("JSON"))
        .collect();

    let mut violated = Vec::new();
    for ([_, name, label], finding) in GUARANTEES.into_iter().zip(findings) {
        let (verdict, _) = finding.verdict.name_and_evidence();
        let context = format!("{name}: {verdict}\n{summary}\n{text}");
        assert_eq!(broken.contains(name), verdict == "violated", "{context}");
        assert_eq!(undecided.contains(&name), verdict == "unknown", "{context}");
        assert!(!fit.contains(label) || verdict == "holds", "{context}");

        let is_named = |line: &&Value| {
            line["judged"]
                .as_str()
                .is_some_and(|it| it.starts_with(label))
        };
        let line = json.iter().find(is_named).expect(label);
        assert_eq!(line["verdict"], verdict, "{context}");

        let row = screen
            .iter()
            .find(|row| row.subject.name(&[]).starts_with(label));
        assert_eq!(
            row.expect(label).verdict.name_and_evidence().0,
            verdict,
            "{context}"
        );
        violated.extend((verdict == "violated").then_some(name));
    }

    // The check is about the present state, so it may fail while the verdict is still open.
    let (converged, _) = findings[checks.len()].verdict.name_and_evidence();
    let is_broken = broken.contains("convergence");
    let is_open = undecided.contains(&"convergence");
    assert_eq!(converged == "holds", !is_broken && !is_open, "{text}");
    assert!(!is_broken || converged == "violated", "{text}");

    match DiagnosisSubject::worst(run) {
        Some(DiagnosisSubject::Violation(violation))
            if GUARANTEES.iter().any(|it| it[1] == violation.name) =>
        {
            assert!(violated.contains(&violation.name), "{text}");
        }
        Some(_) => {}
        None => assert_eq!(summary, "", "{text}"),
    }
    violated
}

/// Plays a preset, and also returns the last verdicts of a checker that follows it as the screen's does.
fn play_with_screen(text: &str) -> (RunReport, Vec<PropertyVerdict>) {
    let mut checker = ConsistencyChecker::default();
    let mut verdicts = |run: &Timeline| {
        checker.verdicts(
            run.history(),
            run.generation(),
            run.ledger(),
            run.simulation(),
        )
    };
    let scenario = Arc::new(scenario(text));
    let report = laggard_explain::run(&scenario, scenario.seed, |run, fact| {
        if matches!(fact.kind, EventKind::Answered { .. }) {
            verdicts(run);
        }
    });
    let last = verdicts(&report.timeline);
    (report, last)
}
