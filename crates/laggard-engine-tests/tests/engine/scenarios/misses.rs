//! A client with `on_miss` repeats a read that found no value.

use std::sync::Arc;

use laggard_run::RunReport;
use laggard_sim::{
    EventKind, OperationOutcome, Seed, SimDuration, SimTime, Simulation,
    action::{Command, NodeFault},
    scenario::StepAction,
};
use laggard_testkit::{UnlessHalted as _, problems, scenario};

use crate::scenarios::support::{node, play_with_many_seeds};

const POSTGRES: &str = "{postgres: {apply: 250ms}}";
const RETRY: &str = "{retry_after: 100ms, times: 4}";
const WRITE_THEN_READ: &str = "  - write: {by: shop, key: order, value: 1}
  - until: {write: last, outcome: ok}
  - read: {by: mailer, key: order}";

/// Returns a preset in which a write takes at least 250 ms to show at c, where `mailer` reads.
fn preset(replication: &str, on_miss: &str, steps: &str) -> String {
    let delay = if replication == POSTGRES { 1 } else { 250 };
    format!(
        "title: An order and its mail
cluster: {{replication: {replication}}}
network: {{latency: 1ms, links: [{{from: a, to: c, latency: {delay}ms}}]}}
clients: [{{name: shop}}, {{name: mailer, at: c, on_miss: {on_miss}}}]
data: {{price: 0}}
script:
{steps}"
    )
}

fn duration_of_last_read(report: &RunReport) -> SimDuration {
    let ledger = report.timeline.ledger();
    let op = ledger.last_read.as_ref().expect("a read").op;
    let read = ledger.answered(op).expect("an answer");
    read.answered.since(read.at)
}

#[test]
fn the_primary_answers_after_a_miss() {
    let steps = format!("{WRITE_THEN_READ}\n    claim: {{read: last, returns: 1}}");
    for replication in [
        POSTGRES,
        "{mariadb: {}}",
        "{primary: {}}",
        "{multi_region: {}}",
    ] {
        for report in play_with_many_seeds(&preset(replication, "ask_primary", &steps)) {
            let tally = report.timeline.ledger().tally;
            assert_eq!((tally.reads, tally.stale_reads), (1, 0), "{replication}");
            if replication != "{multi_region: {}}" {
                assert_eq!(tally.primary_reads, 1, "{replication}");
            }
        }
    }
}

#[test]
fn a_client_reads_again_until_it_finds_a_value() {
    let steps = format!("{WRITE_THEN_READ}\n    claim: {{read: last, returns: 1}}");
    for replication in [POSTGRES, "{primary: {}}", "{leaderless: {}}"] {
        for report in play_with_many_seeds(&preset(replication, RETRY, &steps)) {
            assert_eq!(duration_of_last_read(&report), SimDuration::millis(300));
            assert_eq!(report.timeline.ledger().tally.primary_reads, 0);
        }
    }
}

/// Lets `mailer` read an absent key, applies `faults` to its replica during the first pause, and
/// returns the answer with its time.
fn answer_after(faults: &[NodeFault]) -> (OperationOutcome, SimTime) {
    let scenario = scenario(&preset(
        "{leaderless: {}}",
        RETRY,
        "  - read: {by: mailer, key: order}\nkeys: [order]",
    ));
    let StepAction::Request { command, .. } = scenario.script[0].action.clone() else {
        panic!("a read")
    };
    let mut simulation = Simulation::new(Arc::new(scenario), Seed(1));
    let mut facts = Vec::new();
    simulation.apply(&command, &mut facts).expect("a read");
    for fault in faults {
        let command = Command::Fault(*fault, node('c'));
        simulation.apply(&command, &mut facts).expect("a fault");
    }
    while simulation.open_operations() > 0 {
        simulation.step(&mut facts).unless_halted();
    }
    let answer = facts.into_iter().find_map(|fact| match fact.kind {
        EventKind::Answered { outcome, .. } => Some((outcome, fact.position.time)),
        _ => None,
    });
    answer.expect("an answer")
}

#[test]
fn a_restart_during_the_pause_does_not_fail_the_read() {
    let (outcome, at) = answer_after(&[NodeFault::Crash, NodeFault::Restart]);
    assert!(outcome.is_ok(), "{outcome:?}");
    assert_eq!(at, SimTime::ZERO + SimDuration::millis(400));
}

#[test]
fn a_repeated_read_has_a_timeout_of_its_own() {
    let (outcome, at) = answer_after(&[NodeFault::Freeze]);
    assert!(outcome.is_uncertain(), "{outcome:?}");
    assert_eq!(at, SimTime::ZERO + SimDuration::millis(2_100));
}

#[test]
fn settings_that_cannot_work_are_refused() {
    for (on_miss, words) in [
        ("ask_primary", "no primary"),
        ("{retry_after: 1s, times: 0}", "from 1 to 100"),
        ("{retry_after: 0s}", "retry_after"),
    ] {
        let text = preset("{leaderless: {}}", on_miss, WRITE_THEN_READ);
        let problems = problems(&text);
        assert!(problems.contains(words), "{problems}");
    }
}
