//! The actor when it is idle, and when it is overloaded.

use std::{sync::Arc, time::Duration};

use laggard_lab::{ClockState, LaboratoryRequest, Speed};
use laggard_run::{CommandSource, Timeline};
use laggard_sim::{
    KeyId, NodeId, Probability, Seed, SimDuration,
    action::{Command, HealTarget, NodeFault},
    net::PartitionShape,
    scenario::{Scenario, WorkloadSpec},
};

use crate::actor::stage::{Stage, X, all_held, gossiping, lines, ms, three, wall_ms, write};

const AN_HOUR: Duration = Duration::from_secs(3_600);

#[tokio::test(start_paused = true)]
async fn nothing_is_published_while_paused() {
    let mut stage = Stage::new(gossiping());
    stage.give(write(0, "jam")).await;
    stage.ask(LaboratoryRequest::Pause).await;
    assert_eq!(stage.published_in(AN_HOUR).await, 0);
}

#[tokio::test(start_paused = true)]
async fn nothing_is_published_once_everything_is_settled() {
    let mut stage = Stage::new(three());
    assert_eq!(stage.published_in(AN_HOUR).await, 0, "from the start");
    stage.give(write(0, "jam")).await;
    assert!(
        stage.published_in(Duration::from_secs(10)).await < 6,
        "two arrivals, two acknowledgements"
    );
    assert_eq!(stage.published_in(AN_HOUR).await, 0, "ever after");
}

#[tokio::test(start_paused = true)]
async fn gossip_among_equals_wakes_nobody() {
    let mut stage = Stage::new(gossiping());
    assert_eq!(stage.published_in(AN_HOUR).await, 0);
    stage.give(write(0, "jam")).await;
    stage
        .until(|snapshot| all_held(snapshot) == "jam jam jam")
        .await;
    stage.published_in(Duration::from_secs(1)).await;
    assert_eq!(stage.published_in(AN_HOUR).await, 0);
}

#[tokio::test(start_paused = true)]
async fn after_hours_of_idle_gossip_a_command_falls_where_the_clock_says() {
    let mut stage = Stage::new(gossiping());
    stage.give(write(0, "jam")).await;
    tokio::time::sleep(5 * AN_HOUR).await;
    let given = stage.give(write(1, "fig")).await;
    let mut timeline = Timeline::new(Arc::new(gossiping()), Seed(42));
    timeline
        .apply(write(0, "jam"), CommandSource::Program)
        .unwrap();
    timeline.advance_to(ms(5 * 3_600_000));
    timeline
        .apply(write(1, "fig"), CommandSource::Program)
        .unwrap();
    assert_eq!(
        given.view.position,
        timeline.position(),
        "every round of gossip took place"
    );
    assert!(timeline.position().step > 200_000, "many slices of them");
    let shown = lines(&given);
    assert!(
        shown[0].ends_with("you wrote x=jam (v2) at n1"),
        "idle gossip pushed it out: {shown:?}"
    );
    assert_eq!(shown.last().unwrap(), "5h you wrote x=fig (v3) at n2");
}

#[tokio::test(start_paused = true)]
async fn gossip_that_dies_at_a_partition_is_shown_for_as_long_as_the_partition_stands() {
    let mut stage = Stage::new(gossiping());
    stage
        .give(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(2)),
        })
        .await;
    stage.give(write(0, "jam")).await;
    stage.published_in(Duration::from_secs(60)).await;
    let killed = stage.latest().view.partitions[0].dropped;
    assert!(stage.published_in(Duration::from_secs(60)).await > 20);
    assert!(stage.latest().view.partitions[0].dropped > killed + 20);
    stage.give(Command::Heal(HealTarget::All)).await;
    stage
        .until(|snapshot| all_held(snapshot) == "jam jam jam")
        .await;
    stage.published_in(Duration::from_secs(1)).await;
    assert_eq!(stage.published_in(AN_HOUR).await, 0);
}

#[tokio::test(start_paused = true)]
async fn gossip_among_equals_that_dies_at_a_partition_is_not_shown() {
    let mut stage = Stage::new(gossiping());
    stage
        .give(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(2)),
        })
        .await;
    stage.published_in(Duration::from_secs(1)).await;
    assert_eq!(stage.published_in(AN_HOUR).await, 0);
    let later = stage.ask(LaboratoryRequest::Frame).await;
    assert!(
        later.view.partitions[0].dropped > 7_000,
        "it is counted all the same"
    );
    assert_eq!(lines(&later), ["0s partition 1: n3 | all others"]);
}

/// Returns five replicas with a workload that writes every `gap` on average.
fn busy(gap: SimDuration) -> Scenario {
    let mut scenario = Scenario::with_replicas(5);
    scenario.workload = Some(WorkloadSpec {
        max_operations: None,
        mean_interval: gap,
        reads: Probability::NEVER,
        keys: vec![X],
        skew: 0.0,
        stop_at: None,
    });
    scenario
}

#[tokio::test(start_paused = true)]
async fn with_far_too_much_to_do_a_pause_is_heard_within_a_slice() {
    let mut stage = Stage::new(busy(SimDuration::micros(100)));
    let mut speed = Speed::NORMAL;
    (0..10).for_each(|_| speed = speed.faster());
    assert_eq!(speed.to_string(), "×1000");
    stage.ask(LaboratoryRequest::SetSpeed(speed)).await;
    tokio::time::advance(wall_ms(500)).await;
    let behind = stage.ask(LaboratoryRequest::Frame).await;
    assert!(
        behind.view.position.at < ms(100_000),
        "five hundred seconds are due"
    );
    assert!(
        behind.actual_speed.is_some_and(|times| times < 1_000.0),
        "{}",
        behind.speed_text()
    );
    let slice = 20_000;
    let paused = stage.ask(LaboratoryRequest::Pause).await;
    assert_eq!(
        (paused.clock, paused.actual_speed),
        (ClockState::Stopped, None)
    );
    assert!(paused.view.position.step <= behind.view.position.step + slice);
    tokio::time::advance(wall_ms(1_000)).await;
    let later = stage.ask(LaboratoryRequest::Frame).await;
    assert_eq!(
        later.view.position, paused.view.position,
        "what is left undone is not made good"
    );
}

#[tokio::test(start_paused = true)]
async fn events_that_come_thick_and_fast_are_shown_at_most_every_four_milliseconds() {
    let mut stage = Stage::new(busy(SimDuration::millis(1)));
    let published = stage.published_in(Duration::from_secs(2)).await;
    assert!((300..=500).contains(&published), "{published} in 2 s");
}

#[tokio::test(start_paused = true)]
async fn a_busy_actor_ends_when_its_last_handle_is_dropped() {
    for scenario in [three(), busy(SimDuration::micros(100))] {
        let stage = Stage::new(scenario);
        let second = stage.handle.clone();
        tokio::time::sleep(wall_ms(10)).await;
        let handle = stage.handle;
        let task = stage.task;
        drop(handle);
        tokio::time::sleep(wall_ms(10)).await;
        assert!(!task.is_finished(), "one handle is left");
        drop(second);
        tokio::time::timeout(wall_ms(10), task)
            .await
            .expect("it ends")
            .expect("in good order");
    }
}

/// Sends a fixed series of requests, and returns the snapshot after each as text.
async fn a_session() -> Vec<String> {
    let mut stage = Stage::new(gossiping());
    let mut seen = Vec::new();
    let requests = [
        (
            0,
            LaboratoryRequest::Execute(vec![write(0, "jam")], CommandSource::Key("w".into())),
        ),
        (
            33,
            LaboratoryRequest::Execute(
                vec![Command::Fault(NodeFault::Crash, NodeId(1))],
                CommandSource::Key("c".into()),
            ),
        ),
        (900, LaboratoryRequest::SetSpeed(Speed::NORMAL.faster())),
        (
            41,
            LaboratoryRequest::Execute(vec![write(2, "fig")], CommandSource::Program),
        ),
        (700, LaboratoryRequest::Undo),
        (
            5,
            LaboratoryRequest::Execute(
                vec![Command::Fault(NodeFault::Restart, NodeId(1))],
                CommandSource::Program,
            ),
        ),
        (3_000, LaboratoryRequest::StepBack),
        (10, LaboratoryRequest::Explain(Some((NodeId(2), KeyId(0))))),
        (
            10,
            LaboratoryRequest::Execute(vec![write(1, "egg")], CommandSource::Program),
        ),
        (10, LaboratoryRequest::Play),
        (90_000, LaboratoryRequest::Switch(0)),
        (0, LaboratoryRequest::Frame),
    ];
    for (millis, request) in requests {
        tokio::time::sleep(wall_ms(millis)).await;
        seen.push(format!("{:?}", stage.ask(request).await));
    }
    seen
}

#[tokio::test(start_paused = true)]
async fn the_same_requests_at_the_same_instants_give_the_same_snapshots() {
    let first = a_session().await;
    let second = a_session().await;
    for (index, (one, other)) in first.iter().zip(&second).enumerate() {
        assert!(one == other, "snapshot {index} differs");
    }
}
