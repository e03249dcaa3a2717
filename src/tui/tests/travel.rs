//! Tests of marks, of undo, and of running until a condition holds.

use std::sync::Arc;

use laggard_live::{LaboratoryRequest, sentences::Refusal};
use laggard_run::script::AwaitedEvent;
use laggard_sim::{KeyId, Probability, SimDuration, SimTime, scenario::WorkloadSpec};

use super::stage::{Stage, favourite_colour};
use crate::tui::keys::{Action, KeymapLayer};

#[test]
fn a_mark_on_another_branch_is_found_by_its_time_but_never_beyond_the_end() {
    let mut stage = Stage::after(3, "w||:mark⏎||||:mark⏎ ");
    let marks: Vec<SimTime> = stage
        .ui
        .marks
        .iter()
        .map(|mark| mark.position.time)
        .collect();
    stage.keys(":branches⏎⏎|");
    stage.keys("p");
    stage.keys(":branches⏎a mark⏎");
    assert_eq!(stage.snapshot().view.position.time, marks[0]);
    stage.keys(":branches⏎not reached⏎");
    assert!(
        matches!(
            stage.refusal(),
            Some(Refusal::MarkBeyondEnd { number: 2, .. })
        ),
        "{}",
        stage.status()
    );
}

#[test]
fn the_clock_runs_until_the_next_event_of_a_kind_and_stops_there() {
    let now = |stage: &Stage| stage.snapshot().view.position.time;
    // The write reaches the second replica after 2 s.
    let mut stage = Stage::after(3, "w");
    stage.keys("2ggnewest ack⏎|||");
    assert_eq!(
        now(&stage),
        SimTime(SimDuration::secs(2).0),
        "{}",
        stage.status()
    );
    assert!(!stage.snapshot().is_running() && stage.snapshot().convergence.staleness[1].is_none());
    assert!(
        stage.status().starts_with("the wait is over: "),
        "{}",
        stage.status()
    );
    // The partition drops the messages that reach it.
    let stage = Stage::after(3, "wggmessage is dropped⏎p||||||||");
    let snapshot = stage.snapshot();
    assert_eq!(
        snapshot.tally.partition + snapshot.tally.lost + snapshot.tally.down,
        1,
        "{}",
        stage.status()
    );
    assert!(!snapshot.is_running());
    let mut stage = Stage::after(3, "wggsettled⏎||||||");
    assert!(
        stage.status().starts_with("the wait is over: settled"),
        "{}",
        stage.status()
    );
    // No replica is stale, and no operation that could fail is pending.
    stage.keys(" wu");
    stage.request(LaboratoryRequest::RunTo(AwaitedEvent::Failed));
    assert!(
        stage.status().starts_with("the wait would never end: "),
        "{}",
        stage.status()
    );
}

#[test]
fn what_goes_wrong_without_a_key_is_known_as_it_happens() {
    let mut scenario = favourite_colour(3);
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: SimDuration::millis(400),
        reads: Probability::percent(70),
        keys: vec![KeyId(0)],
        skew: 0.0,
        stop_at: None,
    });
    let mut stage = Stage::new(scenario);
    let mut counts = Vec::new();
    for _ in 0..20 {
        stage.keys("|");
        if !stage.snapshot().is_running() {
            // The first stale read stops the clock.
            stage.keys(" ");
        }
        let snapshot = stage.snapshot();
        assert_eq!(
            snapshot.run.known_anomalies().iter().count() as u64,
            snapshot.anomaly_counts().total
        );
        counts.push(snapshot.run.known_anomalies().iter().count());
    }
    counts.dedup();
    assert!(counts.len() > 2, "{counts:?}");
}

#[test]
fn stepping_back_ends_a_run_to_a_condition() {
    let mut stage = Stage::after(3, "wg");
    stage.wait(500);
    assert!(stage.snapshot().run_until.is_some());
    stage.keys(",");
    assert!(stage.snapshot().run_until.is_none() && !stage.snapshot().is_running());
    stage.keys(" |||||");
    assert!(
        stage.snapshot().convergence.converged() && stage.snapshot().is_running(),
        "{}",
        stage.status()
    );
}

#[test]
fn what_was_undone_is_no_longer_among_the_events() {
    let mut stage = Stage::after(3, "w|2p|");
    let count_events = |stage: &Stage, words: &str| {
        stage
            .snapshot()
            .events
            .iter()
            .filter(|event| event.text.contains(words))
            .count()
    };
    let partitions = count_events(&stage, "lon");
    stage.keys("u");
    assert!(
        count_events(&stage, "lon") < partitions && count_events(&stage, "v2") > 0,
        "{:?}",
        stage.snapshot().events
    );
    stage.keys("u");
    assert_eq!(
        (count_events(&stage, "lon"), count_events(&stage, "v2")),
        (0, 0),
        "{:?}",
        stage.snapshot().events
    );
}

#[test]
fn after_another_command_what_was_undone_before_is_not_done_again() {
    let mut stage = Stage::after(3, "wu2p");
    stage.act(KeymapLayer::Main, Action::Redo);
    assert!(stage.status().contains("nothing"), "{}", stage.status());
    let snapshot = stage.snapshot();
    assert_eq!(
        (snapshot.tally.writes, snapshot.view.partitions.len()),
        (0, 1)
    );
}

#[test]
fn loading_a_smaller_cluster_selects_a_replica_that_exists() {
    let mut stage = Stage::after(6, "6");
    let seed = stage.snapshot().scenario.seed;
    stage.request(LaboratoryRequest::Load(Arc::new(favourite_colour(3)), seed));
    assert_eq!(stage.ui.selection.replica.index(), 2);
    stage.assert_shows(&["► 3 nyc"]);
}

#[test]
fn another_preset_begins_without_the_marks_of_the_last() {
    let mut stage = Stage::after(3, "w||:mark⏎");
    assert_eq!(stage.ui.marks.len(), 1);
    stage.ui.reset();
    assert!(stage.ui.marks.is_empty());
}
