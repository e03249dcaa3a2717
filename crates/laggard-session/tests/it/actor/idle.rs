//! The actor when it is idle, and when it is overloaded.

use std::{sync::Arc, time::Duration};

use laggard_run::{CommandSource, Timeline};
use laggard_session::SessionRequest;
use laggard_sim::{
    KeyId, NodeId, Probability, Seed, SimDuration,
    action::{Command, HealTarget, NodeFault},
    net::PartitionShape,
    scenario::{Scenario, WorkloadSpec},
};
use laggard_testkit::UnlessHalted as _;
use laggard_view::{ClockState, KeyAtReplica, Speed};

use crate::actor::support::{
    TestActor, X, all_held, event_lines, gossiping, ms, three_replicas, wall_ms, write,
};

const AN_HOUR: Duration = Duration::from_secs(3_600);

#[tokio::test(start_paused = true)]
async fn nothing_is_published_while_paused() {
    let mut actor = TestActor::new(gossiping());
    actor.execute(write(0, "jam")).await;
    actor.request(SessionRequest::Pause).await;
    assert_eq!(actor.published_in(AN_HOUR).await, 0);
}

#[tokio::test(start_paused = true)]
async fn nothing_is_published_once_everything_is_settled() {
    let mut actor = TestActor::new(three_replicas());
    assert_eq!(actor.published_in(AN_HOUR).await, 0, "from the start");
    actor.execute(write(0, "jam")).await;
    assert!(
        actor.published_in(Duration::from_secs(10)).await < 6,
        "two arrivals, two acknowledgements"
    );
    assert_eq!(actor.published_in(AN_HOUR).await, 0, "ever after");
}

#[tokio::test(start_paused = true)]
async fn gossip_among_equals_wakes_nobody() {
    let mut actor = TestActor::new(gossiping());
    assert_eq!(actor.published_in(AN_HOUR).await, 0);
    actor.execute(write(0, "jam")).await;
    actor
        .until(|snapshot| all_held(snapshot) == "jam jam jam")
        .await;
    actor.published_in(Duration::from_secs(1)).await;
    assert_eq!(actor.published_in(AN_HOUR).await, 0);
}

#[tokio::test(start_paused = true)]
async fn after_hours_of_idle_gossip_a_command_falls_where_the_clock_says() {
    let mut actor = TestActor::new(gossiping());
    actor.execute(write(0, "jam")).await;
    tokio::time::sleep(5 * AN_HOUR).await;
    let given = actor.execute(write(1, "fig")).await;
    let mut timeline = Timeline::new(Arc::new(gossiping()), Seed(42));
    timeline
        .apply(write(0, "jam"), CommandSource::Program)
        .unwrap();
    timeline.advance_to(ms(5 * 3_600_000)).unless_halted();
    timeline
        .apply(write(1, "fig"), CommandSource::Program)
        .unwrap();
    assert_eq!(
        given.view.position,
        timeline.position(),
        "every round of gossip took place"
    );
    assert!(timeline.position().step > 200_000, "many slices of them");

    let shown = event_lines(&given);
    assert!(
        shown[0].ends_with("You wrote x = \"jam\" (v2) at n1"),
        "idle gossip pushed it out: {shown:?}"
    );
    assert_eq!(shown.last().unwrap(), "5h You wrote x = \"fig\" (v3) at n2");
}

#[tokio::test(start_paused = true)]
async fn gossip_dropped_at_a_partition_is_shown_until_the_heal() {
    let mut actor = TestActor::new(gossiping());
    actor
        .execute(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(2)),
        })
        .await;
    actor.execute(write(0, "jam")).await;
    actor.published_in(Duration::from_secs(60)).await;
    let dropped = actor.latest().view.partitions[0].dropped;
    assert!(actor.published_in(Duration::from_secs(60)).await > 20);
    assert!(actor.latest().view.partitions[0].dropped > dropped + 20);
    actor.execute(Command::Heal(HealTarget::All)).await;
    actor
        .until(|snapshot| all_held(snapshot) == "jam jam jam")
        .await;
    actor.published_in(Duration::from_secs(1)).await;
    assert_eq!(actor.published_in(AN_HOUR).await, 0);
}

#[tokio::test(start_paused = true)]
async fn gossip_among_equal_replicas_is_not_shown_when_a_partition_drops_it() {
    let mut actor = TestActor::new(gossiping());
    actor
        .execute(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(2)),
        })
        .await;
    actor.published_in(Duration::from_secs(1)).await;
    assert_eq!(actor.published_in(AN_HOUR).await, 0);
    let later = actor.request(SessionRequest::Frame).await;
    assert!(
        later.view.partitions[0].dropped > 7_000,
        "it is counted all the same"
    );
    assert_eq!(event_lines(&later), ["0s A partition isolated n3"]);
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
async fn an_overloaded_actor_pauses_within_one_slice() {
    let mut actor = TestActor::new(busy(SimDuration::micros(100)));
    let mut speed = Speed::NORMAL;
    for _ in 0..10 {
        speed = speed.faster();
    }
    assert_eq!(speed.to_string(), "×1000");

    actor.request(SessionRequest::SetSpeed(speed)).await;
    tokio::time::advance(wall_ms(500)).await;
    let behind = actor.request(SessionRequest::Frame).await;
    assert!(
        behind.view.position.time < ms(100_000),
        "five hundred seconds are due"
    );
    assert!(
        behind
            .clock
            .actual_speed
            .is_some_and(|times| times < 1_000.0),
        "{}",
        behind.clock.speed_text()
    );

    let slice = 20_000;
    let paused = actor.request(SessionRequest::Pause).await;
    assert_eq!(
        (paused.clock.state, paused.clock.actual_speed),
        (ClockState::Stopped, None)
    );
    assert!(paused.view.position.step <= behind.view.position.step + slice);

    tokio::time::advance(wall_ms(1_000)).await;
    let later = actor.request(SessionRequest::Frame).await;
    assert_eq!(
        later.view.position, paused.view.position,
        "the actor does not catch up while paused"
    );
}

#[tokio::test(start_paused = true)]
async fn frequent_events_are_published_at_most_every_four_milliseconds() {
    let mut actor = TestActor::new(busy(SimDuration::millis(1)));
    let published = actor.published_in(Duration::from_secs(2)).await;
    assert!((300..=500).contains(&published), "{published} in 2 s");
}

#[tokio::test(start_paused = true)]
async fn a_busy_actor_ends_when_its_last_handle_is_dropped() {
    for scenario in [three_replicas(), busy(SimDuration::micros(100))] {
        let actor = TestActor::new(scenario);
        let second = actor.handle.clone();
        tokio::time::sleep(wall_ms(10)).await;
        let handle = actor.handle;
        let task = actor.task;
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
async fn session_snapshots() -> Vec<String> {
    let mut actor = TestActor::new(gossiping());
    let mut seen = Vec::new();
    let requests = [
        (
            0,
            SessionRequest::Execute(vec![write(0, "jam")], CommandSource::Key("w".into())),
        ),
        (
            33,
            SessionRequest::Execute(
                vec![Command::Fault(NodeFault::Crash, NodeId(1))],
                CommandSource::Key("c".into()),
            ),
        ),
        (900, SessionRequest::SetSpeed(Speed::NORMAL.faster())),
        (
            41,
            SessionRequest::Execute(vec![write(2, "fig")], CommandSource::Program),
        ),
        (700, SessionRequest::Undo),
        (
            5,
            SessionRequest::Execute(
                vec![Command::Fault(NodeFault::Restart, NodeId(1))],
                CommandSource::Program,
            ),
        ),
        (3_000, SessionRequest::StepBack),
        (
            10,
            SessionRequest::Explain(Some(KeyAtReplica {
                node: NodeId(2),
                key: KeyId(0),
            })),
        ),
        (
            10,
            SessionRequest::Execute(vec![write(1, "egg")], CommandSource::Program),
        ),
        (10, SessionRequest::Play),
        (90_000, SessionRequest::Switch(0)),
        (0, SessionRequest::Frame),
    ];
    for (millis, request) in requests {
        tokio::time::sleep(wall_ms(millis)).await;
        seen.push(format!("{:?}", actor.request(request).await));
    }
    seen
}

#[tokio::test(start_paused = true)]
async fn the_same_requests_at_the_same_instants_give_the_same_snapshots() {
    let first = session_snapshots().await;
    let second = session_snapshots().await;
    for (index, (one, other)) in first.iter().zip(&second).enumerate() {
        assert!(one == other, "snapshot {index} differs");
    }
}
