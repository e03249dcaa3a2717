//! How virtual time follows wall time: arrivals, changed settings, pausing and speed.

use laggard_session::SessionRequest;
use laggard_sim::{
    NodeId, SimDuration,
    action::Command,
    net::{LatencyDistribution, LinkChange, LinkSelector},
};
use laggard_view::{ClockState, Speed};

use crate::actor::support::{
    TestActor, all_held, event_lines, held, latency, ms, three_replicas, wall_ms, write,
};

#[tokio::test(start_paused = true)]
async fn a_write_shows_here_at_once_and_elsewhere_when_its_message_arrives() {
    let mut actor = TestActor::new(three_replicas());
    let first = actor.execute(write(0, "jam")).await;
    assert_eq!(
        (all_held(&first), first.view.position.time),
        ("jam tea tea".into(), ms(0))
    );
    assert_eq!(actor.wall_millis(), 0);

    let arrived = actor.until(|snapshot| held(snapshot, 1) == "jam").await;
    assert_eq!(
        (actor.wall_millis(), arrived.view.position.time),
        (80, ms(80))
    );
    assert_eq!(all_held(&arrived), "jam jam jam");
    assert_eq!(
        event_lines(&arrived),
        [
            "0s You wrote x = \"jam\" (v2) at n1",
            "80ms Replica n2 stored x = \"jam\" (v2)",
            "80ms Replica n3 stored x = \"jam\" (v2)"
        ]
    );
}

/// Checks that `change`, which must raise the delay from 80 to 240 ms, affects only later messages.
async fn check_only_later_messages_are_delayed(change: Command) {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    tokio::time::sleep(wall_ms(30)).await;
    actor.execute(change).await;
    actor.execute(write(0, "fig")).await;
    actor.until(|snapshot| held(snapshot, 2) == "jam").await;
    assert_eq!(actor.wall_millis(), 80, "it was already in flight");
    let end = actor.until(|snapshot| held(snapshot, 2) == "fig").await;
    assert_eq!(actor.wall_millis(), 270, "sent at 30 ms with 240 ms to go");
    let fig = event_lines(&end)
        .into_iter()
        .filter(|line| line.contains("stored x = \"fig\""))
        .collect::<Vec<_>>();
    assert_eq!(
        fig,
        [
            "270ms Replica n2 stored x = \"fig\" (v3)",
            "270ms Replica n3 stored x = \"fig\" (v3)"
        ]
    );
}

#[tokio::test(start_paused = true)]
async fn a_higher_latency_does_not_delay_a_message_in_flight() {
    check_only_later_messages_are_delayed(latency(300)).await;
}

#[tokio::test(start_paused = true)]
async fn a_longer_link_delay_does_not_delay_a_message_in_flight() {
    let change = LinkChange::Delay(LatencyDistribution::Fixed(SimDuration::millis(240)));
    check_only_later_messages_are_delayed(Command::SetLink {
        scope: LinkSelector::All,
        change,
    })
    .await;
}

#[tokio::test(start_paused = true)]
async fn one_links_delay_moves_that_link_alone() {
    let mut actor = TestActor::new(three_replicas());
    let scope = LinkSelector::Between(NodeId(0), NodeId(2));
    let change = LinkChange::Delay(LatencyDistribution::Fixed(SimDuration::millis(7)));
    actor.execute(Command::SetLink { scope, change }).await;
    actor.execute(write(0, "jam")).await;
    let end = actor
        .until(|snapshot| all_held(snapshot) == "jam jam jam")
        .await;
    let expected = [
        "7ms Replica n3 stored x = \"jam\" (v2)",
        "80ms Replica n2 stored x = \"jam\" (v2)",
    ];
    assert_eq!(event_lines(&end)[2..], expected);
}

#[tokio::test(start_paused = true)]
async fn a_latency_set_while_idle_applies_to_the_next_message() {
    let mut actor = TestActor::new(three_replicas());
    assert_eq!(actor.published_in(wall_ms(5_000)).await, 0);
    let changed = actor.execute(latency(50)).await;
    assert_eq!(
        changed.view.position.time,
        ms(5_000),
        "the clock has counted on in silence"
    );
    assert_eq!(
        actor.published_in(wall_ms(5_000)).await,
        0,
        "a changed setting schedules no event"
    );
    actor.execute(write(0, "jam")).await;
    let arrived = actor.until(|snapshot| held(snapshot, 2) == "jam").await;
    assert_eq!(
        (actor.wall_millis(), arrived.view.position.time),
        (10_040, ms(10_040))
    );
}

#[tokio::test(start_paused = true)]
async fn virtual_time_does_not_pass_while_paused() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    tokio::time::sleep(wall_ms(30)).await;
    let paused = actor.request(SessionRequest::Pause).await;
    assert_eq!(
        (paused.clock.state, paused.view.position.time),
        (ClockState::Stopped, ms(30))
    );

    let later = actor.after(3_600_000).await;
    assert_eq!(
        (later.view.position.time, all_held(&later)),
        (ms(30), "jam tea tea".into())
    );

    let given = actor.execute(write(1, "fig")).await;
    assert_eq!(
        (given.view.position.time, all_held(&given)),
        (ms(30), "jam fig tea".into())
    );

    actor.request(SessionRequest::Play).await;
    let arrived = actor.until(|snapshot| held(snapshot, 2) == "jam").await;
    assert_eq!(
        (actor.wall_millis(), arrived.view.position.time),
        (3_600_080, ms(80))
    );
}

#[tokio::test(start_paused = true)]
async fn a_change_of_speed_moves_an_arrival_only_in_wall_time() {
    for (speed, wall_arrival) in [(Speed::NORMAL.faster(), 60), (Speed::NORMAL.slower(), 120)] {
        let mut actor = TestActor::new(three_replicas());
        actor.execute(write(0, "jam")).await;
        tokio::time::sleep(wall_ms(40)).await;
        let changed = actor.request(SessionRequest::SetSpeed(speed)).await;
        assert_eq!(
            (changed.clock.speed, changed.view.position.time),
            (speed, ms(40))
        );
        let arrived = actor.until(|snapshot| held(snapshot, 1) == "jam").await;
        assert_eq!(
            (actor.wall_millis(), arrived.view.position.time),
            (wall_arrival, ms(80)),
            "{speed}"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn speed_may_be_changed_while_paused() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    actor.request(SessionRequest::Pause).await;
    actor
        .request(SessionRequest::SetSpeed(Speed::NORMAL.slower()))
        .await;
    let still = actor.after(1_000).await;
    assert_eq!(
        (still.clock.state, still.view.position.time),
        (ClockState::Stopped, ms(0))
    );
    actor.request(SessionRequest::Play).await;
    actor.until(|snapshot| held(snapshot, 1) == "jam").await;
    assert_eq!(actor.wall_millis(), 1_160);
}

#[tokio::test(start_paused = true)]
async fn repeated_play_requests_change_nothing() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    for _ in 0..7 {
        tokio::time::sleep(wall_ms(10)).await;
        actor.request(SessionRequest::Play).await;
    }
    actor.until(|snapshot| held(snapshot, 1) == "jam").await;
    assert_eq!(actor.wall_millis(), 80);
}
