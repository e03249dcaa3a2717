use laggard_run::check::run_history::Point;
use laggard_sim::{OperationOutcome, data::KeyState};
use laggard_testkit::{built_in, expect_at_least, preset_names, runs, scenario, seeds};

use super::*;

const WRITE: &str = "write: {key: x, value: 1, at: a}";
const QUORUM: &str = "cluster: {replication: {leaderless: {write: 2, read: 2}}}";
const FIVE: &str = "cluster: {replicas: 5, replication: {leaderless: {n: 3}}}";
const PRIMARY: &str = "cluster: {replication: {primary: {at: a}}}";
const AHEAD: &str = "cluster: {replicas: [{name: a, clock: {skew: +5s}}, b, c]}";

fn play(scenario: Scenario) -> (Vec<String>, RunReport) {
    let scenario = Arc::new(scenario);
    let mut warnings = ScriptWarnings::new(&scenario);
    let report = crate::run(&scenario, scenario.seed, |timeline, fact| {
        warnings.observe(timeline, fact);
    });
    (warnings.finish(&report), report)
}

fn warnings(preset: &str) -> String {
    play(scenario(preset)).0.join("\n")
}

fn preset(settings: &str, steps: &str) -> String {
    let steps = steps
        .replace("WRITE", WRITE)
        .replace("READ", "read: {key: x, at: a}")
        .replace("WAIT", "pause: 5s");
    format!("{settings}\nnetwork: {{latency: 100ms}}\nscript: [{steps}]\n")
}

#[test]
fn a_fault_that_does_nothing_gets_its_reason() {
    for (settings, steps, reason) in [
        ("", "isolate: c, WRITE, heal: all", "begins and ends"),
        ("", "WRITE, crash: c, restart: c", "begins and ends"),
        ("", "WRITE, freeze: c, thaw: c", "begins and ends"),
        (QUORUM, "crash: c, WRITE, restart: c", "begins and ends"),
        ("", "crash: c, WRITE, pause: 9ms, restart: c", "longer"),
        (
            "",
            "crash: c, WAIT, restart: c, WRITE",
            "nothing is written or read",
        ),
        (
            "",
            "WRITE, WAIT, isolate: c, READ, WAIT, heal: all",
            "no read notices",
        ),
        ("", "WRITE, WAIT, crash: c", "after the last"),
        (PRIMARY, "WRITE, WAIT, isolate: c, WAIT", "after the last"),
        ("", "WRITE, WAIT, set: {latency: 3s}", "after the last"),
        ("", "WRITE, WAIT, set: {loss: 50%}", "after the last"),
        ("", "partition: {from: b, to: c}, WRITE, WAIT", "passes it"),
        (FIVE, "crash: OTHER, WRITE, WAIT", "holds none"),
        (FIVE, "isolate: OTHER, WRITE, WAIT", "separates no"),
        (
            AHEAD,
            "WRITE, pause: 6s, write: {key: x, value: 2, at: b}",
            "order",
        ),
        ("", "WRITE, skew: {replica: a, by: 1s}", "order"),
        (
            "clients: [ann]",
            "WRITE, WAIT, drop_request: ann",
            "no such message",
        ),
        (
            "cache: {}",
            "WRITE, cache: {do: evict, key: x}",
            "not cached",
        ),
    ] {
        let (_, plain) = play(scenario(&preset(settings, "WRITE")));
        let simulation = plain.timeline.simulation();
        let key = simulation.scenario().focus;
        let mut others = simulation.node_ids().skip(1);
        let other = others.find(|node| !simulation.is_owner(*node, key));
        let names = simulation.names();
        let steps = steps.replace("OTHER", other.map_or("", |node| names.node(node)));
        let found = warnings(&preset(settings, &steps));
        assert!(found.contains(reason), "{settings} {steps}: {found}");
    }
}

#[test]
fn a_fault_that_acts_or_is_survived_gets_no_warning() {
    for (settings, steps) in [
        ("", "isolate: c, WRITE, WAIT, heal: all"),
        ("", "freeze: c, WRITE, WAIT, thaw: c"),
        ("", "crash: a, WRITE, restart: a"),
        ("", "WRITE, WAIT, destroy: c, restart: c"),
        ("", "WRITE, WAIT, crash: a, restart: a, READ"),
        ("", "set: {latency: 3s}, WRITE, WAIT, set: {latency: 100ms}"),
        ("", "isolate: c"),
        ("", "WRITE, WAIT, crash: a, read: {key: x, at: b}"),
        (
            "",
            "isolate: a, WRITE, until: settled, read: {key: x, at: b}, heal: all",
        ),
        (QUORUM, "crash: c, WRITE, WAIT, restart: c"),
        (QUORUM, "WRITE, WAIT, crash: c, READ, restart: c"),
        (PRIMARY, "crash: c, WAIT, WRITE, WAIT, restart: c"),
        (PRIMARY, "WRITE, WAIT, crash: a, promote: b"),
        (AHEAD, "WRITE, pause: 1s, write: {key: x, value: 2, at: b}"),
    ] {
        assert_eq!(warnings(&preset(settings, steps)), "", "{settings} {steps}");
    }
}

/// Returns what the clients were told and when, and what the replicas hold in the end.
fn story(report: &RunReport) -> String {
    let simulation = report.timeline.simulation();
    let operations = report.timeline.history().operations.iter();
    let values = |state: &KeyState| Vec::from_iter(state.versions().iter().map(|it| it.id));
    let answers: Vec<_> = operations
        .map(|it| {
            let is_ok = it.answer.as_ref().map(OperationOutcome::is_ok);
            (is_ok, it.found().map(values), it.returned.map(Point::time))
        })
        .collect();
    let key = simulation.scenario().focus;
    let held: Vec<_> = (simulation.node_ids())
        .map(|node| values(simulation.held(node, key)))
        .collect();
    format!("{answers:?} {held:?}")
}

#[test]
fn a_run_is_the_same_without_a_fault_that_gets_a_warning() {
    let clusters = [
        "",
        QUORUM,
        FIVE,
        PRIMARY,
        "cluster: {replication: {leaderless: {hints: {window: 1h}, anti_entropy: {every: 1s}}}}",
        "cluster: {replication: {chain: {}}}",
    ];
    let faults = [
        ("crash: X", "restart: X"),
        ("freeze: X", "thaw: X"),
        ("isolate: X", "heal: all"),
        ("destroy: X", "restart: X"),
    ];
    let fillers = [
        "pause: 0",
        "pause: 30ms",
        "WAIT",
        "WRITE",
        "READ",
        "write: {key: x, value: 2, at: b}, WAIT",
        "read: {key: x, at: c}",
    ];
    let mut warned = 0;
    let mut false_warnings = Vec::new();
    for seed in seeds(runs(600, 3000)) {
        let mut digits = (seed + 1).wrapping_mul(0x9E37_79B9_7F4A_7C15) >> 16;
        let mut pick = |count: usize| {
            let digit = digits % count as u64;
            digits /= count as u64;
            usize::try_from(digit).expect("less than a length")
        };
        let cluster = clusters[pick(clusters.len())];
        let (start, end) = faults[pick(faults.len())];
        let node = ["a", "b", "c"][pick(3)];
        let [before, during, after] = [(); 3].map(|()| {
            let [one, other] = [(); 2].map(|()| fillers[pick(fillers.len())]);
            format!("{one}, {other}")
        });
        let steps = format!("{before}, {start}, {during}, {end}, {after}").replace('X', node);
        let (warnings, report) = play(scenario(&preset(cluster, &steps)));
        if !warnings.is_empty() {
            warned += 1;
            let without = preset(cluster, &format!("{before}, {during}, {after}"));
            let (_, plain) = play(scenario(&without));
            if story(&report) != story(&plain) {
                false_warnings.push(format!("{cluster} {steps}"));
            }
        }
    }
    assert!(false_warnings.is_empty(), "{false_warnings:#?}");
    expect_at_least(warned, 10, "a warning");
}

#[test]
fn no_built_in_preset_gets_a_warning() {
    let mut found = Vec::new();
    for name in preset_names() {
        let preset = built_in(name);
        let mut warnings = preset.doubts.clone();
        warnings.extend(play(preset).0);
        found.extend(warnings.iter().map(|it| format!("{name}: {it}")));
    }
    assert!(found.is_empty(), "{found:#?}");
}

#[test]
fn a_quick_look_gives_up_on_a_long_run() {
    for (operations, count) in [(10, 1), (1_000_000, 0)] {
        let settings = format!("workload: {{rate: 1000/s, stop: {operations}}}");
        let long = Arc::new(scenario(&preset(&settings, "crash: c, restart: c")));
        let found = work::limited(2 * QUICK_WORK, || {
            let found = quick_warnings(&long, long.seed);
            assert!(!work::is_spent());
            found
        });
        assert_eq!(found.len(), count, "{found:?}");
    }
}

#[test]
fn a_timeout_that_is_shorter_than_the_round_trip_gets_a_warning() {
    for (rules, warns) in [
        ("write: quorum", true),
        ("read: all", true),
        ("write: quorum, timeout: 7s", false),
        ("write: one, read: one", false),
    ] {
        let found = warnings(&format!(
            "title: T\ncluster: {{replication: {{leaderless: {{{rules}}}}}}}\n\
             network: {{latency: 3s}}\ndata: {{x: 0}}\n"
        ));
        assert_eq!(
            found.contains("round trip of 6s"),
            warns,
            "{rules}: {found}"
        );
    }
}

#[test]
fn a_lesson_without_claims_loads_and_gets_a_warning() {
    let preset = "title: T\nscript: [{say: Hello.}]\n";
    assert_eq!(warnings(preset), "");
    let lesson = format!("{preset}lesson: {{minutes: 1, predict: P, rule: R}}\n");
    assert!(warnings(&lesson).contains("(line 2): it has no claim"));
}
