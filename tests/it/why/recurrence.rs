//! Tests of recurrence surveys, on runs whose turning point is known by construction and on the
//! anomalies of all built-in presets.

use std::sync::Arc;

use laggard::presets::builtin_presets;
use laggard_lab::{
    diagnosis::{RecurrenceCurve, RecurrenceSurvey},
    sentences::RecurrenceFinding,
};
use laggard_run::{
    CommandSource, Timeline,
    check::{Anomaly, AnomalyKind},
};
use laggard_sim::{
    ClientId, EventKind, KeyId, RunPosition, Seed, SimDuration,
    action::{ClientOperation, Command, KeyOperation, MessageFault},
};

use crate::why::support::{runs, scenario};

fn survey(timeline: &Timeline, anomaly: &Anomaly, slice: usize) -> RecurrenceCurve {
    let mut survey = RecurrenceSurvey::new(timeline, anomaly).expect("the line is complete");
    while !survey.is_over() {
        survey.advance(slice);
    }
    survey.curve().clone()
}

/// Returns the first runs that have an anomaly, each with the recurrence curve of its last anomaly.
fn curves(preset: &str) -> Vec<(Timeline, RecurrenceCurve)> {
    let with_curve = |timeline: Timeline| {
        let curve = survey(
            &timeline,
            timeline.ledger().anomalies().iter().next_back()?,
            10_000,
        );
        Some((timeline, curve))
    };
    let curves: Vec<_> = runs(preset).filter_map(with_curve).take(3).collect();
    assert_eq!(curves.len(), 3);
    curves
}

/// Ann writes x once, and Ben reads it at the other replica two seconds later. Writes of y are noise.
fn one_message(network: &str) -> String {
    let noise = |from: u32| {
        (from..from + 15)
            .map(|it| format!("  - {{after: 50ms, write: {{by: eve, key: y, value: {it}}}}}\n"))
    };
    let before = noise(0).collect::<String>();
    let between = noise(15).collect::<String>();
    format!(
        "title: One message decides
cluster: {{replicas: [a, b], replication: {{leaderless: {{n: 2, write: one, read: one, anti_entropy: off}}}}}}
network: {network}
clients: [{{name: ann, at: a}}, {{name: ben, at: b}}, {{name: eve, at: a}}]
data: {{x: 0, y: 0}}
script:
{before}  - {{at: 1s, write: {{by: ann, key: x, value: 1}}}}
{between}  - {{at: 3s, read: {{by: ben, key: x}}}}
"
    )
}

#[test]
fn the_turning_point_is_the_step_that_sent_the_deciding_message() {
    // Each network comes with the probability, in percent, that the message does not arrive before
    // the read.
    for (network, odds) in [
        ("{latency: 10ms, loss: 30%}", 30),
        ("{latency: {uniform: {min: 1s, max: 3s}}}", 50),
    ] {
        for (timeline, curve) in curves(&one_message(network)) {
            let missed = timeline
                .ledger()
                .anomalies()
                .iter()
                .next_back()
                .and_then(|anomaly| anomaly.write);
            let sends = |kind: &EventKind| matches!(kind, EventKind::Sent { carries, .. } | EventKind::Dropped { carries, .. } if *carries == missed);
            let sent = timeline
                .journal()
                .facts()
                .find(|fact| sends(&fact.kind))
                .expect("the write is sent")
                .at;
            assert_eq!(curve.turning_point(), Some(sent), "{network}");
            for moment in &curve.moments {
                let (expected, margin) = if moment.at < Some(sent) {
                    (odds, 15)
                } else {
                    (100, 0)
                };
                assert!(
                    moment.returns().abs_diff(expected) <= margin,
                    "{network}: {moment:?}"
                );
            }
            let anomaly = timeline
                .ledger()
                .anomalies()
                .iter()
                .next_back()
                .expect("an anomaly");
            assert_eq!(survey(&timeline, anomaly, 7), curve, "in other slices");
        }
    }
}

#[test]
fn randomness_that_cannot_change_the_anomaly_makes_no_turning_point() {
    for (_, curve) in curves(&one_message(
        "{latency: {uniform: {min: 3s, max: 9s}}, loss: 30%}",
    )) {
        assert!(
            matches!(
                curve.finding(),
                RecurrenceFinding::Always { since: None, .. }
            ),
            "{curve:?}"
        );
        assert_eq!(curve.turning_point(), None);
    }
}

#[test]
fn the_phase_of_a_timer_depends_on_the_seed_too() {
    let preset = "
title: Gossip may come in time
cluster: {replicas: [a, b], replication: {leaderless: {n: 2, write: one, read: one, anti_entropy: {every: 10s, style: push_pull}}}}
network: {latency: 1ms}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: 0}
script:
  - isolate: b
  - write: {by: ann, key: x, value: 1}
  - {at: 10ms, heal: all}
  - {at: 3s, read: {by: ben, key: x}}
";
    for (_, curve) in curves(preset) {
        assert_eq!(
            curve.turning_point(),
            Some(RunPosition::default()),
            "{curve:?}"
        );
    }
}

#[test]
fn a_message_that_the_user_dropped_is_dropped_also_where_it_has_another_id() {
    // The timing of gossip decides how many messages precede the write, and so which ID the write's
    // message gets. Gossip is too slow to deliver the write before the read.
    let preset = "
title: By hand
cluster: {replicas: [a, b], replication: {leaderless: {n: 2, write: one, read: one, anti_entropy: {every: 7s, style: push_pull}}}}
network: {latency: 2s}
clients: [{name: ann, at: a}, {name: ben, at: b}]
data: {x: 0}
script:
  - {at: 10s, write: {by: ann, key: x, value: 1}}
";
    let mut timeline = Timeline::new(scenario(preset), Seed(1));
    let give = |timeline: &mut Timeline, command| {
        timeline
            .apply(command, CommandSource::Program)
            .expect("possible");
    };
    let write = runs(preset).next().expect("a run").log()[0].clone();
    timeline.advance_to(write.at.at);
    give(&mut timeline, write.command);
    let id = timeline
        .simulation()
        .messages()
        .find(|it| !it.kind.is_gossip())
        .expect("the write")
        .id;
    give(
        &mut timeline,
        Command::Message {
            id,
            fault: MessageFault::Drop,
        },
    );
    timeline.advance_to(write.at.at + SimDuration::millis(2_001));
    let client = ClientId(1);
    let key = KeyId(0);
    let action = KeyOperation::Read;
    give(
        &mut timeline,
        Command::Submit(ClientOperation {
            client,
            node: None,
            key,
            action,
            level: None,
            wait: None,
        }),
    );
    let curve = survey(
        &timeline,
        timeline
            .ledger()
            .anomalies()
            .iter()
            .next()
            .expect("a stale read"),
        10_000,
    );
    assert!(
        matches!(curve.finding(), RecurrenceFinding::Always { .. }),
        "{curve:?}"
    );
}

#[test]
fn a_script_waits_for_its_condition_under_new_seeds_too() {
    let preset = "
title: The read follows the second copy, whenever that comes
cluster: {replicas: [a, b, c], replication: {leaderless: {n: 3, write: one, read: one, anti_entropy: off}}}
network: {latency: {uniform: {min: 1s, max: 9s}}}
clients: [{name: ann, at: a}, {name: ben, at: c}]
data: {x: 0}
script:
  - write: {by: ann, key: x, value: 1}
  - until: {replica: b, key: x, holds: 1}
  - read: {by: ben, key: x}
";
    for (_, curve) in curves(preset) {
        // Each of the two messages arrives first in half of the runs, whatever their times were in
        // the original run.
        assert!(curve.moments[0].returns().abs_diff(50) <= 15, "{curve:?}");
    }
}

#[test]
fn an_anomaly_of_each_preset_recurs_under_its_own_seed_and_from_its_own_moment() {
    let mut count = 0;
    for (name, _) in builtin_presets() {
        let scenario = Arc::new(laggard::presets::find(name).expect("built in"));
        let timeline = laggard_lab::run(&scenario, scenario.seed, |_, _| {}).timeline;
        let anomalies = timeline.ledger().anomalies();
        let firsts = AnomalyKind::ALL
            .into_iter()
            .filter_map(|kind| anomalies.of(kind))
            .map(|it| &it.first);
        let Some(anomaly) = firsts.filter(|it| it.at.step < 150).max_by_key(|it| it.at) else {
            continue;
        };
        let curve = survey(&timeline, anomaly, 10_000);
        assert_ne!(curve.finding(), RecurrenceFinding::Unrepeatable, "{name}");
        let own = curve
            .moments
            .last()
            .map(|moment| (moment.at, moment.returns()));
        assert_eq!(own, Some((Some(anomaly.at), curve.runs)), "{name}");
        count += 1;
    }
    assert!(count > 30, "{count}");
}
