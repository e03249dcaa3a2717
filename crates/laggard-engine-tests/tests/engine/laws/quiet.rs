//! Passing over quiet time changes nothing but the cost of a run.

use std::{fmt::Write as _, sync::Arc};

use laggard_run::{RunDetail, RunOptions, RunReport, check::AnomalyKind, run_with};
use laggard_sim::{
    EventKind, Fact, Probability, Seed, SimDuration, Simulation,
    action::{Command, WorkloadSwitch},
    net::{LinkChange, LinkSelector},
    scenario::Scenario,
};
use laggard_testkit::runs;
use proptest::prelude::*;

use super::generate::{Dice, Move, coverage, for_draws, for_plans, min_coverage, run, run_moves};
use crate::support::built_in_preset;

const THREE: &str = "replicas: [a, b, c]";
const TWO_REGIONS: &str = "replicas: [{name: a, zone: us}, {name: b, zone: us}, \
    {name: c, zone: us}, {name: d, zone: eu}, {name: e, zone: eu}, {name: f, zone: eu}]";

/// The parts of a preset that describe its cluster.
#[derive(Debug)]
pub(super) struct ClusterText {
    /// The line `system`, or nothing.
    pub(super) system: String,
    /// The contents of `cluster`.
    pub(super) cluster: String,
}

impl ClusterText {
    pub(super) fn new(system: &str, cluster: &str) -> Self {
        Self {
            system: system.to_owned(),
            cluster: cluster.to_owned(),
        }
    }
}

/// Every system, and the protocols that no system uses.
pub(super) fn clusters() -> Vec<ClusterText> {
    let mut clusters = Vec::new();
    let of_three = "cassandra couchdb dynamo dynamodb mariadb mongodb mysql postgres redis riak";
    for system in of_three.split(' ') {
        clusters.push(ClusterText::new(&format!("system: {system}"), THREE));
    }
    for system in ["cosmos", "dynamodb-global"] {
        clusters.push(ClusterText::new(&format!("system: {system}"), TWO_REGIONS));
    }
    for (system, replication) in [
        ("system: postgres", "postgres: {failover: patroni}"),
        (
            "system: cassandra",
            "leaderless: {anti_entropy: {every: 2s}}",
        ),
        (
            "system: cassandra",
            "leaderless: {tombstones: {gc_grace: 7min, compact_every: 70s}}",
        ),
        ("", "chain: {}"),
        ("", "primary: {}"),
    ] {
        let cluster = format!("{THREE}, replication: {{{replication}}}");
        clusters.push(ClusterText::new(system, &cluster));
    }
    clusters
}

fn preset(cluster: &ClusterText, latency: &str, script: &str) -> Arc<Scenario> {
    let ClusterText { system, cluster } = cluster;
    let text = format!(
        "title: Quiet\n{system}\ncluster: {{{cluster}}}\nnetwork: {{latency: {latency}}}\n\
         data: {{x: 0}}\nscript:\n{script}"
    );
    match laggard_preset::parse("quiet", text.as_bytes()) {
        Ok(scenario) => Arc::new(scenario),
        Err(error) => panic!("{error}\n{text}"),
    }
}

fn play(scenario: &Arc<Scenario>, seed: Seed, detail: RunDetail) -> (RunReport, Vec<Fact>) {
    let options = RunOptions {
        detail,
        ..RunOptions::default()
    };
    let mut facts = Vec::new();
    let report = run_with(scenario, seed, options, |_, fact| facts.push(fact.clone()));
    (report, facts)
}

fn is_background(fact: &Fact) -> bool {
    match fact.kind {
        EventKind::Sent { kind, .. } | EventKind::Delivered { kind, .. } => kind.is_gossip(),
        EventKind::Dropped { kind, carries, .. } => kind.is_gossip() && carries.is_none(),
        _ => false,
    }
}

/// Plays a scenario with and without passing over quiet time, and asserts that the runs are the
/// same. Returns true if time was passed over.
pub(super) fn assert_same_run(scenario: &Arc<Scenario>, seed: Seed, name: &str) -> bool {
    let (whole, all_facts) = play(scenario, seed, RunDetail::Trace);
    let (short, facts) = play(scenario, seed, RunDetail::Story);

    // Each fact is the same, down to its step and the id and arrival of its message.
    let mut kept = facts.iter().peekable();
    for fact in &all_facts {
        if kept.next_if(|kept| *kept == fact).is_none() {
            assert!(is_background(fact), "{name}\n{fact:?}\n{:?}", kept.peek());
        }
    }
    assert_eq!(kept.next(), None, "{name}");

    let outcome = |report: &RunReport| {
        let timeline = &report.timeline;
        format!(
            "{:?}",
            (
                &report.findings,
                &report.step_positions,
                timeline.position(),
                timeline.ledger().tally,
                timeline.ledger().anomalies(),
                timeline.meters().messages(),
            )
        )
    };
    assert_eq!(outcome(&short), outcome(&whole), "{name}");

    // A replay passes over other stretches of time, and must find each command's position.
    let mut replay = short.timeline.restarted();
    replay.replay_to(&short.timeline, short.timeline.position());
    assert_eq!(replay.position(), whole.timeline.position(), "{name}");
    assert_eq!(replay.ledger().tally, whole.timeline.ledger().tally);

    // So does a seek.
    let middle = whole.step_positions[whole.step_positions.len() / 2];
    replay.seek(middle);
    assert_eq!(replay.position(), middle, "{name}");
    replay.seek(whole.timeline.position());
    assert_eq!(replay.ledger().tally, whole.timeline.ledger().tally);

    let simulation = short.timeline.simulation();
    simulation.performed_steps() < simulation.position().step
}

pub(super) fn any_script(dice: &mut Dice<'_>) -> String {
    let mut script = String::new();
    for value in 1..=8 {
        let node = dice.pick(&["a", "b", "c"]);
        let step = match dice.below(14) {
            0..=2 => format!("write: {{key: x, value: {value}}}"),
            3 | 4 => "read: {key: x}".to_owned(),
            5 => "delete: {key: x}".to_owned(),
            6 | 7 => format!("crash: {node}"),
            8 => format!("restart: {node}"),
            9 => format!("isolate: {node}"),
            10 => "heal: all".to_owned(),
            11 => format!("freeze: {node}"),
            12 => format!("thaw: {node}"),
            _ => format!("stop: {node}"),
        };
        let millis = match dice.below(3) {
            0 => 1 + dice.below(3_000),
            _ => 150_000 + 11 * dice.below(60_000),
        };
        writeln!(script, "  - {step}\n  - pause: {millis}ms").expect("a string grows");
    }
    script
}

#[test]
fn passing_over_quiet_time_changes_no_read_verdict_or_time_in_any_system() {
    let latencies = [
        "20ms",
        "80ms",
        "1300ms",
        "{uniform: {min: 5ms, max: 90ms}}",
        "{uniform: {min: 5ms, max: 3s}}",
        "{exponential: {mean: 2ms}}",
    ];
    let clusters = clusters();
    let mut passed = vec![0; clusters.len()];
    let mut case = 0;
    let draws = prop::collection::vec(any::<u16>(), 40);
    for_draws(runs(12, 400), 53, &draws, |draws| {
        let mut dice = Dice::new(&draws);
        let index = case % clusters.len();
        case += 1;
        let latency = dice.pick(&latencies);
        let seed = Seed(dice.below(1_000) as u64);
        let script = any_script(&mut dice);
        let scenario = preset(&clusters[index], latency, &script);
        let name = format!("{:?} {latency} {seed:?}\n{script}", clusters[index]);
        passed[index] += u32::from(assert_same_run(&scenario, seed, &name));
        Ok(())
    });
    let total: u32 = passed.iter().sum();
    assert!(total >= coverage(min_coverage(28, 20)), "{passed:?}");
}

/// Asserts that two simulations do the same in the next ten seconds.
fn assert_same_future(one: &mut Simulation, other: &mut Simulation) {
    let end = one.position().time + SimDuration::secs(10);
    let mut facts = Vec::new();
    let mut other_facts = Vec::new();
    one.advance_to(end, &mut facts);
    other.advance_to(end, &mut other_facts);
    assert_eq!(facts, other_facts);
    assert_eq!(format!("{:?}", one.view()), format!("{:?}", other.view()));
}

#[test]
fn passing_over_quiet_time_leads_to_the_same_state_under_any_settings() {
    let mut passed = 0;
    for_plans(runs(25, 1_000), 53, 12, |plan| {
        let mut whole = run(&plan, |_, _| ());
        let reliable = |change| Command::SetLink {
            scope: LinkSelector::All,
            change,
        };
        let calm = [
            Move::Apply(Command::Workload(WorkloadSwitch::Stop)),
            Move::Apply(reliable(LinkChange::Loss(Probability::NEVER))),
            Move::Apply(reliable(LinkChange::Duplicate(Probability::NEVER))),
            Move::Advance(SimDuration::secs(45)),
        ];
        run_moves(&mut whole, &calm, |_, _| ());

        let mut short = whole.clone();
        let until = short.position().time + SimDuration::secs(200);
        if short.pass_quiet_time(until, &|_| true).is_none() {
            prop_assert_eq!(short.position(), whole.position());
            return Ok(());
        }
        passed += 1;
        prop_assert!(short.position().time < until);
        whole.advance_to(short.position().time, &mut Vec::new());
        prop_assert_eq!(short.position(), whole.position());
        assert_same_future(&mut short, &mut whole);
        run_moves(&mut short, &plan.moves, |_, _| ());
        run_moves(&mut whole, &plan.moves, |_, _| ());
        assert_same_future(&mut short, &mut whole);
        Ok(())
    });
    assert!(passed >= coverage(min_coverage(25, 15)), "{passed}");
}

#[test]
fn a_hundred_idle_hours_take_hardly_more_steps_than_one_in_any_system() {
    let mut slow = Vec::new();
    for cluster in clusters() {
        for latency in ["80ms", "1300ms", "{uniform: {min: 5ms, max: 90ms}}"] {
            let steps = |pause: &str| {
                let script = format!("  - write: {{key: x, value: 1}}\n  - pause: {pause}\n");
                let options = RunOptions {
                    max_steps: 50_000,
                    detail: RunDetail::Figures,
                    ..RunOptions::default()
                };
                let scenario = preset(&cluster, latency, &script);
                let report = run_with(&scenario, Seed(1), options, |_, _| ());
                report.timeline.simulation().performed_steps()
            };
            let hour = steps("1h");
            let hundred = steps("100h");
            if hundred > 2 * hour || hundred > 10_000 {
                slow.push(format!("{cluster:?} {latency}: {hour}, {hundred}"));
            }
        }
    }
    assert!(slow.is_empty(), "{slow:#?}");
}

#[test]
fn the_hours_of_cassandras_hint_window_are_passed_over() {
    let scenario = Arc::new(built_in_preset("cassandra-hints"));
    assert!(assert_same_run(&scenario, scenario.seed, "as written"));
    for seed in 1..=20 {
        let (_, steps) = laggard_explain::measure(&scenario, Seed(seed));
        assert!(steps < 1_000, "seed {seed} takes {steps} steps");
    }
}

#[test]
fn the_first_requests_to_connect_are_not_taken_for_periodic_work() {
    // They come once a second, and later ones at longer and longer intervals.
    let mariadb = ClusterText::new("system: mariadb", THREE);
    let scenario = preset(&mariadb, "80ms", "  - isolate: a\n  - pause: 1s\n");
    let mut whole = run_with(&scenario, Seed(1), RunOptions::default(), |_, _| ())
        .timeline
        .simulation()
        .clone();
    whole.advance_by(SimDuration::secs(1_200), &mut Vec::new());
    for _ in 0..240 {
        whole.advance_by(SimDuration::millis(500), &mut Vec::new());
        let mut short = whole.clone();
        let until = short.position().time + SimDuration::secs(100);
        if short.pass_quiet_time(until, &|_| true).is_some() {
            let mut later = whole.clone();
            later.advance_to(short.position().time, &mut Vec::new());
            assert_eq!(short.position(), later.position());
            assert_same_future(&mut short, &mut later);
        }
    }
}

#[test]
fn timers_of_one_instant_keep_their_order() {
    // All snapshots are due after an hour. Only that of the crashed replica is not a chore.
    let redis = ClusterText::new("system: redis", THREE);
    let script = "  - write: {key: x, value: 1}\n  - crash: c\n  - pause: 10min\n  \
        - write: {key: x, value: 2}\n  - pause: 1h\n";
    assert!(assert_same_run(
        &preset(&redis, "20ms", script),
        Seed(1),
        "redis"
    ));
    let script = "  - crash: c\n  - pause: 10min\n  - write: {key: x, value: 2}\n  \
        - pause: 1h\n";
    assert!(assert_same_run(
        &preset(&redis, "20ms", script),
        Seed(1),
        "redis"
    ));
}

#[test]
fn a_long_wait_for_a_condition_ends_at_the_same_time() {
    let cluster = format!(
        "{THREE}, replication: {{leaderless: {{anti_entropy: {{every: 3h}}, hints: off}}}}"
    );
    let cassandra = ClusterText::new("system: cassandra", &cluster);
    let script = "  - crash: c\n  - write: {key: x, value: 1}\n  - pause: 1s\n  - restart: c\n  \
        - until: converged\n    within: 12h\n";
    let scenario = preset(&cassandra, "20ms", script);
    assert!(assert_same_run(&scenario, Seed(1), "until"));
}

#[test]
fn chores_with_different_intervals_keep_their_order() {
    // The compaction that purges the tombstone is due at the same instant as a snapshot.
    let cluster = format!(
        "{THREE}, replication: {{leaderless: {{durability: {{snapshot: 2min}}, \
         tombstones: {{gc_grace: 19min, compact_every: 10min}}}}}}"
    );
    let script = "  - delete: {key: x}\n  - pause: 1h\n";
    let scenario = preset(&ClusterText::new("", &cluster), "20ms", script);
    assert!(assert_same_run(&scenario, Seed(1), "chores"));
}

#[test]
fn a_write_is_found_lost_when_the_last_gossip_with_it_is_dropped() {
    let cluster = format!(
        "{THREE}, replication: {{leaderless: {{replicate: gossip, anti_entropy: {{every: 1s}}}}}}"
    );
    let script = "  - write: {key: x, value: 1}\n  - pause: 2s\n  - destroy: a\n  \
        - crash: b\n  - crash: c\n  - pause: 1h\n";
    let scenario = preset(&ClusterText::new("", &cluster), "40s", script);
    let found_at = |detail| {
        let (report, _) = play(&scenario, Seed(1), detail);
        let losses = report
            .timeline
            .ledger()
            .anomalies()
            .of(AnomalyKind::LostWrite);
        losses.map(|losses| losses.first.position)
    };
    let expected = found_at(RunDetail::Trace).expect("a loss");
    assert_eq!(found_at(RunDetail::Figures), Some(expected));
}

#[test]
fn a_period_in_which_heartbeats_came_unevenly_is_not_taken_for_the_rule() {
    // Counters that went on growing at that period's pace would make a healthy peer look dead.
    let cassandra = ClusterText::new("system: cassandra", THREE);
    let script = "  - pause: 200s\n  - stop: a\n  - pause: 100s\n";
    let scenario = preset(&cassandra, "{uniform: {min: 5ms, max: 3s}}", script);
    for seed in 1..=20 {
        assert_same_run(&scenario, Seed(seed), &format!("seed {seed}"));
    }
}
