//! The comparison run gives the same results as `laggard run --set`. In both, a client has one
//! operation open at a time.

use std::sync::Arc;

use laggard_preset::WithChanges as _;
use laggard_run::check::run_history::{Point, RunHistory};
use laggard_session::{AutoPause, LiveSession, SessionOptions, SessionRequest};
use laggard_sim::{
    Seed, SimDuration,
    scenario::{PresetChange, Scenario},
};
use laggard_testkit::{sample, scenario};
use laggard_view::{ClockState, CompareWith};

fn perform(live: &mut LiveSession, request: SessionRequest) {
    drop(live.handle(request));
    drop(live.run_to_completion(1_000, 100_000, |_| {}));
}

/// Plays the whole script with a comparison run beside it, and leaves the clock stopped.
fn played(scenario: &Arc<Scenario>, seed: Seed, change: &PresetChange) -> LiveSession {
    let auto_pause = AutoPause::Never;
    let clock = ClockState::Stopped;
    let mut live = LiveSession::new(
        Arc::clone(scenario),
        SessionOptions {
            seed,
            auto_pause,
            clock,
        },
    );
    perform(
        &mut live,
        SessionRequest::Comparison(Some(CompareWith::Change(change.clone()))),
    );
    for _ in &scenario.script {
        perform(&mut live, SessionRequest::NextStep);
        // The comparison run catches up at each snapshot.
        drop(live.snapshot());
    }
    live
}

/// When each operation began and ended, and its answer.
fn operations(history: &RunHistory) -> Vec<String> {
    let times = history.operations.iter().map(|operation| {
        (
            operation.invoked.time(),
            operation.returned.map(Point::time),
            &operation.answer,
        )
    });
    times.map(|operation| format!("{operation:?}")).collect()
}

const TWO_CLIENTS: &str = "
title: Reads, pauses and faults
cluster: {replication: {leaderless: {write: quorum, read: quorum}}}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: 0}
script:
  - write: {by: ann, key: x, value: 1}
  - read: {by: ann, key: x, at: c}
  - write: {by: ben, key: x, value: 2}
    after: 7ms
  - pause: 33ms
  - read: {by: ben, key: x, at: a}
  - isolate: c
  - write: {by: ann, key: x, value: 3}
  - pause: 1013ms
  - read: {by: ann, key: x, at: c}
  - at: 9s
    heal: all
  - read: {by: ben, key: x, at: c}
";

#[test]
fn side_by_side_and_from_the_beginning_clients_get_the_same_answers_at_the_same_times() {
    // The two methods differ only if an `until` step ends sooner than in the original run, so use a
    // pause.
    let github = include_str!("../../cases/outages/github-2018.yaml")
        .replace("until: converged", "pause: 20s");
    let cases = [
        (
            include_str!("../../cases/stale-reads/replica-fix.yaml"),
            "cluster.replication.primary.acks=majority",
        ),
        (&github, "cluster.replication.primary.failover.after=10s"),
        (TWO_CLIENTS, "levels=all"),
        (TWO_CLIENTS, "levels=one"),
        (TWO_CLIENTS, "network.latency=301ms"),
        (TWO_CLIENTS, "title=The same"),
    ];
    for (preset, set) in cases {
        let scenario = Arc::new(scenario(preset));
        let change = PresetChange::new(set, set);
        for seed in sample(1..=20, 10).map(Seed) {
            let mut live = played(&scenario, seed, &change);
            perform(&mut live, SessionRequest::Wait(SimDuration::secs(90)));
            let beside = live.snapshot().comparison.expect("a comparison");
            let changed = scenario
                .with_changes(&change.set)
                .expect("a change that fits");
            let from_the_beginning =
                laggard_explain::run(&Arc::new(changed), seed, |_, _| {}).timeline;
            assert_eq!(
                operations(&beside.other.operations),
                operations(from_the_beginning.history()),
                "{set}, {seed:?}"
            );
        }
    }
}

#[test]
fn a_command_that_still_waits_in_the_comparison_is_counted() {
    let change = PresetChange::new("cluster.replication.primary.acks=majority", "a majority");
    let mut live = played(
        &Arc::new(scenario(include_str!(
            "../../cases/stale-reads/replica-fix.yaml"
        ))),
        Seed(1),
        &change,
    );
    let beside = live.snapshot().comparison.expect("a comparison");
    assert_eq!((beside.waiting, beside.other.findings.tally.reads), (1, 0));
}
