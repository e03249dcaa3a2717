//! Running until a condition holds. The condition is reached, times out, holds already, or can
//! never hold.

use laggard_session::{AutoPause, SessionRequest};
use laggard_sim::{
    KeyId, NodeId, Probability, SimDuration,
    action::{
        AntiEntropy, Command, Condition, CountRange, HealTarget, NodeFault, ReplicaCondition,
        SettingChange,
    },
    data::Value,
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
};
use laggard_view::{ClockState, Playhead, Snapshot, StatusMessage};

use crate::actor::support::{
    TestActor, X, all_held, gossiping, ms, read, three_replicas, wall_ms, write,
};

const CONVERGED: Condition = Condition::Converged { within: None };

fn isolate(node: u16) -> Command {
    Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(NodeId(node)),
    }
}

#[tokio::test(start_paused = true)]
async fn a_run_ends_at_the_very_event_that_fulfils_it() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    actor.request(SessionRequest::Pause).await;
    let running = actor
        .request(SessionRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    assert_eq!(
        (running.clock.state, running.clock.run_until.as_deref()),
        (ClockState::Running, Some("all replicas agree"))
    );

    let end = actor.until_wait_ends().await;
    assert_status!(end, StatusMessage::Reached(_), Stopped);
    assert_eq!((end.view.position.time, actor.wall_millis()), (ms(80), 80));

    let expected = ReplicaCondition::Holds(Value::text("tea"));
    let first = Condition::Replica {
        node: NodeId(0),
        key: X,
        expected,
    };
    assert_eq!(actor.published_in(wall_ms(9_000)).await, 0);

    let never = actor
        .request(SessionRequest::RunUntil(first, KeyId(0)))
        .await;
    assert_eq!(
        never.clock.state,
        ClockState::Running,
        "acknowledgements are in flight, so the run starts"
    );

    let end = actor.until_wait_ends().await;
    assert_status!(end, StatusMessage::Quiescent, Stopped);
    assert_eq!(end.view.position.time, ms(160));
}

#[tokio::test(start_paused = true)]
async fn a_run_for_time_ends_on_time_though_nothing_happens() {
    let mut actor = TestActor::new(three_replicas());
    let until = Condition::Not(Box::new(Condition::Not(Box::new(Condition::Elapsed(
        SimDuration::secs(70),
    )))));
    actor
        .request(SessionRequest::RunUntil(until, KeyId(0)))
        .await;
    let end = actor.until_wait_ends().await;
    assert_status!(end, StatusMessage::NotReached(_), Stopped);
    assert_eq!(
        (end.view.position.time, actor.wall_millis()),
        (ms(60_000), 60_000)
    );
}

#[tokio::test(start_paused = true)]
async fn a_condition_that_holds_already_starts_no_run() {
    let mut actor = TestActor::new(three_replicas());
    let already = actor
        .request(SessionRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    assert_status!(already, StatusMessage::Already(_), Running);
    assert!(already.clock.run_until.is_none());
}

const HEAL: Command = Command::Heal(HealTarget::All);

/// Returns the commands that the status message suggests for replicas that will never converge.
fn suggested_commands(snapshot: &Snapshot) -> &[Command] {
    match &snapshot.session.notification.message {
        Some(StatusMessage::NeverConverges { repairs, .. }) => repairs,
        other => panic!("{other:?}"),
    }
}

/// Asserts that a run until convergence is refused at once, with these suggested commands.
async fn assert_never_converges(mut actor: TestActor, expected: &[Command]) {
    let never = actor
        .request(SessionRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    assert_eq!(
        (suggested_commands(&never), never.clock.state),
        (expected, ClockState::Running)
    );
    assert!(never.clock.run_until.is_none());
}

#[tokio::test(start_paused = true)]
async fn impossible_convergence_is_reported_at_once_with_a_fix() {
    let actor_after = |scenario, commands: Vec<Command>| async move {
        let mut actor = TestActor::new(scenario);
        for command in commands {
            actor.execute(command).await;
        }
        actor
    };

    let jam = || write(0, "jam");
    let mut actor = actor_after(three_replicas(), vec![isolate(2), jam()]).await;
    actor.after(2_000).await;
    assert_never_converges(actor, &[HEAL, Command::Repair(Some(NodeId(2)))]).await;

    let mut actor = actor_after(
        three_replicas(),
        vec![Command::Fault(NodeFault::Freeze, NodeId(2)), jam()],
    )
    .await;
    actor.after(2_000).await;
    assert_never_converges(actor, &[Command::Fault(NodeFault::Thaw, NodeId(2))]).await;

    let mut actor = actor_after(gossiping(), vec![isolate(2), jam()]).await;
    actor.after(2_000).await;
    assert_never_converges(actor, &[HEAL]).await;

    let mut actor = actor_after(
        gossiping(),
        vec![Command::Fault(NodeFault::Crash, NodeId(2)), jam()],
    )
    .await;
    actor.after(2_000).await;
    assert_never_converges(actor, &[Command::Fault(NodeFault::Restart, NodeId(2))]).await;

    let mut actor = actor_after(
        gossiping(),
        vec![
            isolate(1),
            Command::Fault(NodeFault::Crash, NodeId(2)),
            jam(),
        ],
    )
    .await;
    actor.after(2_000).await;
    assert_never_converges(
        actor,
        &[HEAL, Command::Fault(NodeFault::Restart, NodeId(2))],
    )
    .await;

    let lossy = |to| Command::SetLink {
        scope: LinkSelector::Between(NodeId(to), NodeId(2)),
        change: LinkChange::Loss(Probability::ALWAYS),
    };
    let mut actor = actor_after(gossiping(), vec![lossy(0), lossy(1), jam()]).await;
    actor.after(2_000).await;
    let change = LinkChange::Loss(Probability::NEVER);
    assert_never_converges(
        actor,
        &[Command::SetLink {
            scope: LinkSelector::All,
            change,
        }],
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_run_until_convergence_ends_when_that_becomes_impossible_and_the_clock_goes_on() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    actor.request(SessionRequest::RunThrough(CONVERGED)).await;
    tokio::time::sleep(wall_ms(30)).await;
    let partitioned = actor.execute(isolate(2)).await;
    assert_eq!(
        partitioned.clock.state,
        ClockState::Running,
        "n2 is still to come"
    );

    let end = actor.until_wait_ends().await;
    assert_eq!(
        (suggested_commands(&end), end.clock.state),
        (
            &[HEAL, Command::Repair(Some(NodeId(2)))][..],
            ClockState::Running
        )
    );
    assert_eq!(end.view.position.time, ms(80));

    let gossip = SettingChange::from(gossiping().settings.anti_entropy);
    actor.execute(Command::Set(gossip)).await;
    actor.execute(Command::Heal(HealTarget::All)).await;
    actor
        .request(SessionRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    let end = actor.until_wait_ends().await;
    assert_status!(end, StatusMessage::Reached(_));
    assert_eq!(all_held(&end), "jam jam jam");
}

#[tokio::test(start_paused = true)]
async fn other_requests_may_come_during_a_run() {
    let mut actor = TestActor::new(gossiping());
    let condition = Condition::StaleReads(CountRange::at_least(1));
    actor.execute(write(0, "jam")).await;
    actor
        .request(SessionRequest::RunUntil(condition, KeyId(0)))
        .await;
    let paused = actor.request(SessionRequest::Pause).await;
    assert!(
        paused.clock.run_until.is_some(),
        "a pause keeps the condition"
    );
    assert_eq!(actor.published_in(wall_ms(120_000)).await, 0);

    actor.request(SessionRequest::Play).await;
    let end = actor.execute(read(2)).await;
    assert_status!(end, StatusMessage::Reached(_), Stopped);

    actor
        .request(SessionRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    let back = actor.request(SessionRequest::StepBack).await;
    assert_eq!(
        (back.clock.run_until.as_deref(), back.playhead.place),
        (None, Playhead::InThePast),
        "stepping back drops the condition"
    );
}

#[tokio::test(start_paused = true)]
async fn a_run_in_the_past_goes_through_what_was_done_then() {
    let mut actor = TestActor::new(three_replicas());
    actor.after(1_000).await;
    actor.execute(write(0, "jam")).await;
    actor.after(1_000).await;
    actor.request(SessionRequest::SeekTime(ms(500))).await;
    actor
        .request(SessionRequest::RunUntil(Condition::Diverged, KeyId(0)))
        .await;
    let end = actor.until_wait_ends().await;
    assert_status!(end, StatusMessage::Reached(_), Stopped);
    assert_eq!(
        (end.view.position.time, end.run().branches().len()),
        (ms(1_000), 0)
    );
}

#[tokio::test(start_paused = true)]
async fn a_run_that_a_stale_read_fulfils_ends_there() {
    let mut actor = TestActor::with(three_replicas(), AutoPause::Reads);
    actor.execute(write(0, "jam")).await;
    actor
        .request(SessionRequest::RunUntil(
            Condition::StaleReads(CountRange::exactly(1)),
            KeyId(0),
        ))
        .await;
    let end = actor.execute(read(2)).await;
    assert_status!(end, StatusMessage::Reached(_), Stopped);
    assert!(end.clock.run_until.is_none());
}

#[tokio::test(start_paused = true)]
async fn gossip_enabled_later_makes_convergence_possible() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(isolate(2)).await;
    actor.execute(write(0, "jam")).await;
    actor.after(1_000).await;
    actor.execute(Command::Heal(HealTarget::All)).await;
    let gossip = AntiEntropy {
        every: SimDuration::millis(200),
        ..gossiping().settings.anti_entropy.periodic().unwrap()
    };
    actor
        .execute(Command::Set(SettingChange::AntiEntropy(Some(gossip))))
        .await;
    actor
        .request(SessionRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    let end = actor.until_wait_ends().await;
    assert_status!(end, StatusMessage::Reached(_));
}

#[tokio::test(start_paused = true)]
async fn a_command_does_not_hide_a_condition_that_was_just_reached() {
    let mut actor = TestActor::new(three_replicas());
    let scope = LinkSelector::Between(NodeId(0), NodeId(2));
    let change = LinkChange::Delay(LatencyDistribution::Fixed(SimDuration::millis(82)));
    actor.execute(Command::SetLink { scope, change }).await;
    actor.execute(write(0, "jam")).await;
    actor
        .request(SessionRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    tokio::time::sleep(wall_ms(83)).await;
    assert_eq!(
        actor.latest().view.position.time,
        ms(80),
        "the actor is to wake again at 84 ms"
    );
    let written = actor.execute(write(0, "fig")).await;
    assert_status!(written, StatusMessage::Reached(_), Stopped);
    assert_eq!(
        (all_held(&written), written.view.position.time),
        ("fig jam jam".into(), ms(82))
    );
}

#[tokio::test(start_paused = true)]
async fn a_run_through_leaves_the_clock_running() {
    for choice in [SessionRequest::Play, SessionRequest::Pause] {
        let mut actor = TestActor::new(three_replicas());
        actor.execute(write(0, "jam")).await;
        actor.request(choice).await;
        actor.request(SessionRequest::RunThrough(CONVERGED)).await;
        let reached = actor.until_wait_ends().await;
        assert_status!(reached, StatusMessage::Reached(_), Running);
    }

    let mut actor = TestActor::with(three_replicas(), AutoPause::Reads);
    actor.execute(write(0, "jam")).await;
    assert_eq!(
        actor.execute(read(2)).await.clock.state,
        ClockState::Stopped,
        "a stale read"
    );

    actor.request(SessionRequest::RunThrough(CONVERGED)).await;
    let reached = actor.until_wait_ends().await;
    assert_eq!(
        reached.clock.state,
        ClockState::Running,
        "nobody asked for the stop"
    );
}

#[tokio::test(start_paused = true)]
async fn a_lost_write_does_not_keep_the_replicas_from_converging() {
    let mut actor = TestActor::with(gossiping(), AutoPause::Reads);
    actor.execute(isolate(2)).await;
    actor.execute(write(0, "jam")).await;
    actor.after(10).await;
    actor.execute(write(2, "fig")).await;
    actor.execute(Command::Heal(HealTarget::All)).await;
    actor.request(SessionRequest::RunThrough(CONVERGED)).await;
    let end = actor.until_wait_ends().await;
    assert_eq!(end.findings.losses.len(), 1);
    assert_status!(end, StatusMessage::Reached(_), Running);
}
