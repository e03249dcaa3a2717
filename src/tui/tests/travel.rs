//! Marks, undo, and what to run until.

use std::sync::Arc;

use laggard_lab::{LaboratoryRequest, sentences::Refusal};
use laggard_run::script::AwaitedEvent;
use laggard_sim::{KeyId, Probability, SimDuration, SimTime, scenario::WorkloadSpec};

use super::stage::{Stage, favourite_colour};
use crate::tui::{
    registry::{Action, KeymapLayer},
    ui::Effect,
};

#[test]
fn a_mark_on_another_line_is_gone_to_by_its_time_and_never_beyond_the_head() {
    let mut stage = Stage::after(3, "w||:mark⏎||||:mark⏎ ");
    let marks: Vec<SimTime> = stage.ui.marks.iter().map(|mark| mark.at.at).collect();
    stage.keys(":branches⏎⏎|");
    stage.keys("p");
    stage.keys(":branches⏎a mark⏎");
    assert_eq!(stage.snapshot().view.position.at, marks[0]);
    stage.keys(":branches⏎not come⏎");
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
    let since = |stage: &Stage| stage.snapshot().view.position.at;
    // Two seconds to the others: green is there when the message is.
    let mut stage = Stage::after(3, "w");
    stage.keys("2ggnewest ack⏎|||");
    assert_eq!(
        since(&stage),
        SimTime(SimDuration::secs(2).0),
        "{}",
        stage.status()
    );
    assert!(!stage.snapshot().is_running() && stage.snapshot().convergence.staleness[1].is_none());
    assert!(
        stage.status().starts_with("reached: "),
        "{}",
        stage.status()
    );
    // The partition kills what is sent against it.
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
        stage.status().starts_with("reached: settled"),
        "{}",
        stage.status()
    );
    // Nobody is stale, and nothing is ahead that could fail.
    stage.keys(" wu");
    stage.obey(vec![Effect::Request(LaboratoryRequest::RunTo(
        AwaitedEvent::Failed,
    ))]);
    assert!(stage.status().starts_with("never: "), "{}", stage.status());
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
            snapshot.anomaly_counts().1
        );
        counts.push(snapshot.run.known_anomalies().iter().count());
    }
    counts.dedup();
    assert!(counts.len() > 2, "{counts:?}");
}

#[test]
fn to_travel_ends_what_was_run_for() {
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
    let told = |stage: &Stage, words: &str| {
        stage
            .snapshot()
            .events
            .iter()
            .filter(|event| event.text.contains(words))
            .count()
    };
    let partitions = told(&stage, "lon");
    stage.keys("u");
    assert!(
        told(&stage, "lon") < partitions && told(&stage, "v2") > 0,
        "{:?}",
        stage.snapshot().events
    );
    stage.keys("u");
    assert_eq!(
        (told(&stage, "lon"), told(&stage, "v2")),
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
fn a_smaller_cluster_has_nobody_picked_whom_it_lacks() {
    let mut stage = Stage::after(6, "6");
    let seed = stage.snapshot().scenario.seed;
    stage.obey(vec![Effect::Request(LaboratoryRequest::Load(
        Arc::new(favourite_colour(3)),
        seed,
    ))]);
    assert_eq!(stage.ui.selection.replica.index(), 2);
    assert!(
        stage.text(80, 24).contains("► 3 nyc"),
        "{}",
        stage.text(80, 24)
    );
}

#[test]
fn another_preset_begins_without_the_marks_of_the_last() {
    let mut stage = Stage::after(3, "w||:mark⏎");
    assert_eq!(stage.ui.marks.len(), 1);
    stage.ui.reset();
    assert!(stage.ui.marks.is_empty());
}
