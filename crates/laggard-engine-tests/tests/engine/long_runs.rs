//! A run that is too long is cut off, and says so.

use std::sync::Arc;

use laggard_run::{Outcome, RunOptions, run_with, workload_operations};
use laggard_sim::{Seed, action::Condition, scenario::Scenario};
use laggard_testkit::{sample, scenario};

fn limited_to(max_steps: u64) -> RunOptions {
    RunOptions {
        max_steps,
        ..RunOptions::default()
    }
}

#[test]
fn a_run_that_is_too_long_says_what_was_cut_off() {
    let text = "title: long\ncluster:\n  replicas: 3\n  replication: {leaderless: {anti_entropy: {every: 1s}}}\n\
                    network: {loss: 1%}\n\
                    script:\n  - pause: 30s\n  - pause: 3650d\n  - say: The end.\nexpect:\n  - converged\n";
    let scenario = Arc::new(scenario(text));
    let report = run_with(&scenario, Seed(1), limited_to(10_000), |_, _| ());
    let findings: Vec<String> = report
        .findings
        .iter()
        .map(|finding| format!("{}: {:?}", finding.what, finding.verdict))
        .collect();
    assert_eq!(findings.len(), 2, "{findings:?}");
    assert!(
        findings[0].starts_with(
            "step 2 and all after it: Unknown(\"the run is too long, and was cut off at "
        ),
        "{findings:?}"
    );
    assert!(
        findings[1].starts_with("expectation 1: Unknown("),
        "{findings:?}"
    );
    assert_eq!(report.outcome(), Outcome::Unknown);
}

fn preset(rest: &str) -> Arc<Scenario> {
    let text = format!("title: long\ncluster: {{replicas: 3}}\n{rest}");
    Arc::new(scenario(&text))
}

#[test]
fn a_run_without_expectations_is_unknown_if_it_was_cut_off() {
    let outcome = |stop| {
        run_with(
            &preset(&format!("workload: {{stop: {stop}}}")),
            Seed(1),
            limited_to(1_000),
            |_, _| (),
        )
        .outcome()
    };
    assert_eq!(
        (outcome("300000000s"), outcome("1s")),
        (Outcome::Unknown, Outcome::Holds)
    );
}

#[test]
fn the_workload_asks_for_operations_until_its_first_end() {
    for (rest, operations) in [
        ("", 0),
        ("workload: {stop: 300000000s}", 3_000_000_000),
        ("workload: {rate: 1000/s}", 10_000),
        ("workload: {stop: 50}", 50),
        ("workload: {}\nscript: [{pause: 1h}]", 36_100),
        (
            "workload: {stop: 300000000s}\nscript: [{pause: 5s}, {workload: stop}, {pause: 1h}]",
            50,
        ),
    ] {
        assert_eq!(workload_operations(&preset(rest)), operations, "{rest}");
    }
}

fn with_latency(system: &str, latency: &str, script: &str) -> Arc<Scenario> {
    preset(&format!(
        "system: {system}\nnetwork: {{latency: {latency}}}\nscript: [{script}]"
    ))
}

#[test]
fn a_run_in_which_messages_pile_up_is_unknown_and_says_why() {
    for system in sample(["redis", "mongodb", "postgres", "cassandra"], 3) {
        let scenario = with_latency(system, "30d", "pause: 29d");
        let report = run_with(&scenario, Seed(1), limited_to(400_000), |_, _| ());
        let verdict = format!("{:?}", report.findings[0].verdict);
        assert!(
            verdict.contains("messages are in flight"),
            "{system}: {verdict}"
        );
        assert_eq!(report.outcome(), Outcome::Unknown);
        assert!(laggard_run::is_cut_off(&report.timeline));
        assert!(report.timeline.simulation().messages().count() < 51_000);
    }
}

#[test]
fn a_large_redis_has_few_monitors_and_still_fails_over() {
    let names: Vec<String> = (1..=60).map(|number| format!("r{number}")).collect();
    let text = format!(
        "title: large\nsystem: redis\ncluster: {{replicas: [{}]}}\n\
         script: [write: {{key: x, value: 1}}, pause: 1s, crash: r1, pause: 50s]",
        names.join(", ")
    );
    let scenario = Arc::new(scenario(&text));
    let report = run_with(&scenario, Seed(1), limited_to(60_000), |_, _| ());
    assert_eq!(report.outcome(), Outcome::Holds, "{:?}", report.findings);
    let timeline = &report.timeline;
    let mut nodes = timeline.simulation().node_ids();
    assert!(nodes.any(|node| timeline.meets(&Condition::Primary(node))));
}
