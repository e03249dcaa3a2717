//! `laggard why` is true of the whole run, and ends although the run would not.

use std::sync::Arc;

use laggard_explain::diagnosis::{Diagnosis, DiagnosisSubject};
use laggard_report::why_text;
use laggard_run::{Outcome, Timeline};
use laggard_sim::work;
use laggard_testkit::{expect_at_least, random_preset, runs, scenario, seeds};

use crate::binary::{RunToEnd as _, laggard};

const GOSSIP: &str = "anti_entropy: {every: 1s}";

fn play(text: &str) -> Timeline {
    let preset = Arc::new(scenario(text));
    laggard_explain::run(&preset, preset.seed, |_, _| {}).timeline
}

#[test]
fn a_replica_that_is_said_to_have_every_write_has_those_of_each_key() {
    let mut fresh = 0;
    let mut mixed = 0;
    for text in seeds(runs(40, 2_000)).map(random_preset) {
        let mut run = play(&text);
        let simulation = run.simulation().clone();
        if simulation.keys().len() <= 1 {
            continue;
        }
        for node in simulation.member_ids() {
            let is_stale = |key| {
                let held = simulation.held(node, key);
                simulation.is_owner(node, key)
                    && run.ledger().staleness(key, held, &simulation).is_some()
            };
            let stale = simulation.key_ids().filter(|key| is_stale(*key)).count();
            let name = simulation.names().node(node).to_owned();
            // These ask about the replica, and about a key that it may have.
            for what in [name.clone(), format!("{name}:{}", simulation.keys()[0])] {
                // Only the first sentences matter, so the search for fixes gets no work.
                let answer =
                    work::limited(0, || why_text(&mut run, &what).map_err(|it| it.to_string()));
                let is_fresh = answer
                    .expect(&text)
                    .contains(" has every acknowledged write that ");
                assert!(!is_fresh || stale == 0, "{what} is called fresh\n{text}");
                fresh += usize::from(is_fresh);
            }
            mixed += usize::from((1..simulation.keys().len()).contains(&stale));
        }
    }
    expect_at_least(fresh, 1_000, "fresh replicas");
    expect_at_least(mixed, 50, "replicas with a stale and a fresh key");
}

#[test]
fn looking_ahead_counts_as_work() {
    let preset = Arc::new(scenario(&format!(
        "title: A slow link
cluster: {{replication: {{leaderless: {{{GOSSIP}}}}}}}
network: {{links: [{{between: [b, c], latency: 8760h}}]}}
script: [{{write: {{key: x, value: 1, at: b}}}}]"
    )));
    let limited = || {
        work::limited(100_000, || {
            laggard_explain::run(&preset, preset.seed, |_, _| {})
        })
    };
    let report = limited();
    assert_eq!(report.outcome(), Outcome::Unknown);
    assert!(report.timeline.position().step < 10_000);
    assert_eq!(report.timeline.position(), limited().timeline.position());
}

#[test]
fn a_fix_that_is_too_long_leaves_work_for_the_others() {
    let mut run = play(&format!(
        "title: A long timeout
cluster: {{replication: {{leaderless: {{timeout: 8760h, {GOSSIP}}}}}}}
clients: [{{name: ann, at: a}}, {{name: ben, at: c}}]
script:
  - isolate: c
  - write: {{by: ann, key: x, value: 90}}
  - {{write: {{by: ben, key: x, value: 70}}, after: 4s}}
  - heal: all"
    ));
    let subject = DiagnosisSubject::worst(&run).expect("a lost write");
    if let DiagnosisSubject::Anomaly(anomaly) = &subject {
        run.seek(anomaly.position);
    }
    let fixes = work::limited(600_000, || Diagnosis::new(&run, &subject).finish().fixes);
    assert!(
        fixes.is_out_of_work && !fixes.named.is_empty(),
        "{:?}",
        fixes.notes()
    );
    assert!(!fixes.too_long.is_empty());
}

#[test]
#[ignore = "slow"]
fn a_command_at_the_limit_is_unknown_and_says_how_to_go_on() {
    let preset = format!(
        "title: A long pause
cluster: {{replication: {{leaderless: {{{GOSSIP}}}}}}}
network: {{loss: 1%}}
script: [pause: 3650d]"
    );
    for command in ["run", "check", "why"] {
        let output = laggard([command, "-"]).write_stdin(preset.clone()).finish();
        assert_eq!(output.status.code(), Some(3), "{command}");
        assert!(
            String::from_utf8_lossy(&output.stderr).contains("--no-work-limit"),
            "{command}"
        );
    }
}
