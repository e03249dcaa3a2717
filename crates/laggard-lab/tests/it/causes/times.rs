//! The durations and times in an explanation.

use laggard_explain::{
    diagnosis::{DiagnosisSubject, WriteHistory},
    sentences::WriteFinding,
};
use laggard_run::check::AnomalyKind;
use laggard_sim::{KeyId, NodeId, WriteId};

use super::support::{at_first, explained, runs, scenario};

#[test]
fn a_replica_that_has_just_lost_its_disk_has_not_been_behind_since_the_write() {
    let preset = "title: A late failure
script:
  - write: {key: x, value: 1}
  - pause: 30s
  - destroy: b
  - restart: b
  - pause: 2s";
    for run in runs(scenario(preset)) {
        let subject = DiagnosisSubject::Replica(NodeId(1), KeyId(0));
        let details = explained(&run, &subject).details;
        assert!(!details.contains("behind for"), "{details}");
        assert!(details.contains("that it lacks is 32s old"), "{details}");
    }
}

#[test]
fn times_that_are_milliseconds_apart_look_different() {
    let preset = |pause: &str| {
        format!(
            "title: A fast network
network: {{latency: 4ms}}
script:
  - pause: 5s
  - write: {{key: x, value: 1}}
  - pause: {pause}
  - read: {{key: x, at: b}}"
        )
    };
    let (run, subject) = at_first(AnomalyKind::StaleRead, &preset("3ms"));
    let details = explained(&run, &subject).details;
    assert!(details.contains("has been behind for 3ms"), "{details}");

    let (run, subject) = at_first(AnomalyKind::StaleRead, &preset("0s"));
    let details = explained(&run, &subject).details;
    assert!(details.contains("has just fallen behind"), "{details}");

    let run = runs(scenario(&preset("1s"))).next().expect("a run");
    let history = WriteHistory::of(&run, WriteId(0)).expect("a write");
    let names = run.simulation().names();
    let text = WriteFinding::texts(&history.findings, &history.version, &names).join(" ");
    assert!(text.contains("a (5.000s), b (5.004s)"), "{text}");
}
