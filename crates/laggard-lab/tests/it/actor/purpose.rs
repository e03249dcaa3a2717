//! Running until a condition holds. The condition is reached, times out, holds already, or can
//! never hold.

use laggard_lab::{
    ClockState, LaboratoryRequest, Playhead, Snapshot, StaleReadAction, StatusMessage,
};
use laggard_sim::{
    KeyId, NodeId, Probability, SimDuration,
    action::{
        AntiEntropy, Command, Condition, CountRange, HealTarget, NodeFault, ReplicaCondition,
        SettingChange,
    },
    data::Value,
    net::{LatencyDistribution, LinkChange, LinkSelector, PartitionShape},
};

use crate::actor::stage::{Stage, X, all_held, gossiping, ms, read, three, wall_ms, write};

const CONVERGED: Condition = Condition::Converged { within: None };

fn isolate(node: u16) -> Command {
    Command::Partition {
        name: None,
        shape: PartitionShape::Isolate(NodeId(node)),
    }
}

#[tokio::test(start_paused = true)]
async fn a_run_ends_at_the_very_event_that_fulfils_it() {
    let mut stage = Stage::new(three());
    stage.give(write(0, "jam")).await;
    stage.ask(LaboratoryRequest::Pause).await;
    let running = stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    assert_eq!(
        (running.clock, running.run_until.as_deref()),
        (ClockState::Running, Some("converged"))
    );
    let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_says!(end, StatusMessage::Reached(_), Stopped);
    assert_eq!((end.view.position.at, stage.wall_millis()), (ms(80), 80));
    let expected = ReplicaCondition::Holds(Value::text("tea"));
    let first = Condition::Replica {
        node: NodeId(0),
        key: X,
        expected,
    };
    assert_eq!(stage.published_in(wall_ms(9_000)).await, 0);
    let never = stage
        .ask(LaboratoryRequest::RunUntil(first, KeyId(0)))
        .await;
    assert_eq!(
        never.clock,
        ClockState::Running,
        "acknowledgements are on their way, so it is tried"
    );
    let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_says!(end, StatusMessage::Quiescent, Stopped);
    assert_eq!(end.view.position.at, ms(160));
}

#[tokio::test(start_paused = true)]
async fn a_run_for_time_ends_on_time_though_nothing_happens() {
    let mut stage = Stage::new(three());
    let until = Condition::Not(Box::new(Condition::Not(Box::new(Condition::Elapsed(
        SimDuration::secs(70),
    )))));
    stage
        .ask(LaboratoryRequest::RunUntil(until, KeyId(0)))
        .await;
    let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_says!(end, StatusMessage::NotReached(_), Stopped);
    assert_eq!(
        (end.view.position.at, stage.wall_millis()),
        (ms(60_000), 60_000)
    );
}

#[tokio::test(start_paused = true)]
async fn what_holds_already_is_not_run_for() {
    let mut stage = Stage::new(three());
    let already = stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    assert_says!(already, StatusMessage::Already(_), Running);
    assert!(already.run_until.is_none());
}

const HEAL: Command = Command::Heal(HealTarget::All);

/// Returns the commands that the status message suggests for replicas that will never converge.
fn helps(snapshot: &Snapshot) -> &[Command] {
    match &snapshot.notification.message {
        Some(StatusMessage::NeverConverges { helps, .. }) => helps,
        other => panic!("{other:?}"),
    }
}

/// Asserts that a run until convergence is refused at once, with these suggested commands.
async fn never(mut stage: Stage, what_helps: &[Command]) {
    let never = stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    assert_eq!(
        (helps(&never), never.clock),
        (what_helps, ClockState::Running)
    );
    assert!(never.run_until.is_none());
}

#[tokio::test(start_paused = true)]
async fn what_can_never_be_is_said_at_once_with_the_reason() {
    let set = |scenario, commands: Vec<Command>| async move {
        let mut stage = Stage::new(scenario);
        for command in commands {
            stage.give(command).await;
        }
        stage
    };
    let jam = || write(0, "jam");
    let mut stage = set(three(), vec![isolate(2), jam()]).await;
    stage.after(2_000).await;
    never(stage, &[HEAL, Command::Repair(Some(NodeId(2)))]).await;
    let mut stage = set(
        three(),
        vec![Command::Fault(NodeFault::Freeze, NodeId(2)), jam()],
    )
    .await;
    stage.after(2_000).await;
    never(stage, &[Command::Fault(NodeFault::Thaw, NodeId(2))]).await;
    let mut stage = set(gossiping(), vec![isolate(2), jam()]).await;
    stage.after(2_000).await;
    never(stage, &[HEAL]).await;
    let mut stage = set(
        gossiping(),
        vec![Command::Fault(NodeFault::Crash, NodeId(2)), jam()],
    )
    .await;
    stage.after(2_000).await;
    never(stage, &[Command::Fault(NodeFault::Restart, NodeId(2))]).await;
    let mut stage = set(
        gossiping(),
        vec![
            isolate(1),
            Command::Fault(NodeFault::Crash, NodeId(2)),
            jam(),
        ],
    )
    .await;
    stage.after(2_000).await;
    never(
        stage,
        &[HEAL, Command::Fault(NodeFault::Restart, NodeId(2))],
    )
    .await;
    let lossy = |to| Command::SetLink {
        scope: LinkSelector::Between(NodeId(to), NodeId(2)),
        change: LinkChange::Loss(Probability::ALWAYS),
    };
    let mut stage = set(gossiping(), vec![lossy(0), lossy(1), jam()]).await;
    stage.after(2_000).await;
    let change = LinkChange::Loss(Probability::NEVER);
    never(
        stage,
        &[Command::SetLink {
            scope: LinkSelector::All,
            change,
        }],
    )
    .await;
}

#[tokio::test(start_paused = true)]
async fn a_run_is_given_up_when_its_last_hope_dies() {
    let mut stage = Stage::new(three());
    stage.give(write(0, "jam")).await;
    stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    tokio::time::sleep(wall_ms(30)).await;
    let partitioned = stage.give(isolate(2)).await;
    assert_eq!(
        partitioned.clock,
        ClockState::Running,
        "n2 is still to come"
    );
    let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_eq!(
        (helps(&end), end.clock),
        (
            &[HEAL, Command::Repair(Some(NodeId(2)))][..],
            ClockState::Stopped
        )
    );
    assert_eq!(end.view.position.at, ms(80));
    let set = SettingChange::AntiEntropy(gossiping().settings.anti_entropy);
    stage.give(Command::Set(set)).await;
    stage.give(Command::Heal(HealTarget::All)).await;
    stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_says!(end, StatusMessage::Reached(_));
    assert_eq!(all_held(&end), "jam jam jam");
}

#[tokio::test(start_paused = true)]
async fn other_requests_may_come_while_something_is_run_for() {
    let mut stage = Stage::new(gossiping());
    let condition = Condition::StaleReads(CountRange::at_least(1));
    stage.give(write(0, "jam")).await;
    stage
        .ask(LaboratoryRequest::RunUntil(condition, KeyId(0)))
        .await;
    let paused = stage.ask(LaboratoryRequest::Pause).await;
    assert!(
        paused.run_until.is_some(),
        "a pause does not forget what for"
    );
    assert_eq!(stage.published_in(wall_ms(120_000)).await, 0);
    stage.ask(LaboratoryRequest::Play).await;
    let end = stage.give(read(2)).await;
    assert_says!(end, StatusMessage::Reached(_), Stopped);
    stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    let back = stage.ask(LaboratoryRequest::StepBack).await;
    assert_eq!(
        (back.run_until.as_deref(), back.playhead),
        (None, Playhead::InThePast),
        "travelling does"
    );
}

#[tokio::test(start_paused = true)]
async fn a_run_in_the_past_goes_through_what_was_done_then() {
    let mut stage = Stage::new(three());
    stage.after(1_000).await;
    stage.give(write(0, "jam")).await;
    stage.after(1_000).await;
    stage.ask(LaboratoryRequest::SeekTime(ms(500))).await;
    stage
        .ask(LaboratoryRequest::RunUntil(Condition::Diverged, KeyId(0)))
        .await;
    let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_says!(end, StatusMessage::Reached(_), Stopped);
    assert_eq!(
        (end.view.position.at, end.run.branches().len()),
        (ms(1_000), 0)
    );
}

#[tokio::test(start_paused = true)]
async fn a_run_that_a_stale_read_fulfils_says_both() {
    let mut stage = Stage::with(three(), StaleReadAction::Pause);
    stage.give(write(0, "jam")).await;
    stage
        .ask(LaboratoryRequest::RunUntil(
            Condition::StaleReads(CountRange::exactly(1)),
            KeyId(0),
        ))
        .await;
    let end = stage.give(read(2)).await;
    assert_says!(end, StatusMessage::StaleReadReached(_), Stopped);
    assert!(end.run_until.is_none());
}

#[tokio::test(start_paused = true)]
async fn gossip_switched_on_later_repairs_a_run_that_could_never_be() {
    let mut stage = Stage::new(three());
    stage.give(isolate(2)).await;
    stage.give(write(0, "jam")).await;
    stage.after(1_000).await;
    stage.give(Command::Heal(HealTarget::All)).await;
    let every = SimDuration::millis(200);
    let gossip = AntiEntropy {
        every,
        ..gossiping().settings.anti_entropy.unwrap()
    };
    stage
        .give(Command::Set(SettingChange::AntiEntropy(Some(gossip))))
        .await;
    stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_says!(end, StatusMessage::Reached(_));
}

#[tokio::test(start_paused = true)]
async fn what_was_reached_a_moment_ago_is_not_missed_for_a_command() {
    let mut stage = Stage::new(three());
    let scope = LinkSelector::Between(NodeId(0), NodeId(2));
    let change = LinkChange::Delay(LatencyDistribution::Fixed(SimDuration::millis(82)));
    stage.give(Command::SetLink { scope, change }).await;
    stage.give(write(0, "jam")).await;
    stage
        .ask(LaboratoryRequest::RunUntil(CONVERGED, KeyId(0)))
        .await;
    tokio::time::sleep(wall_ms(83)).await;
    assert_eq!(
        stage.latest().view.position.at,
        ms(80),
        "the actor is to wake again at 84 ms"
    );
    let written = stage.give(write(0, "fig")).await;
    assert_says!(written, StatusMessage::Reached(_), Stopped);
    assert_eq!(
        (all_held(&written), written.view.position.at),
        ("fig jam jam".into(), ms(82))
    );
}

#[tokio::test(start_paused = true)]
async fn a_run_through_leaves_the_clock_as_people_last_chose() {
    for (choice, after) in [
        (LaboratoryRequest::Play, ClockState::Running),
        (LaboratoryRequest::Pause, ClockState::Stopped),
    ] {
        let mut stage = Stage::new(three());
        stage.give(write(0, "jam")).await;
        stage.ask(choice).await;
        stage.ask(LaboratoryRequest::RunThrough(CONVERGED)).await;
        let reached = stage.until(|snapshot| snapshot.run_until.is_none()).await;
        assert_says!(reached, StatusMessage::Reached(_));
        assert_eq!(reached.clock, after);
    }
    let mut stage = Stage::with(three(), StaleReadAction::Pause);
    stage.give(write(0, "jam")).await;
    assert_eq!(
        stage.give(read(2)).await.clock,
        ClockState::Stopped,
        "a stale read"
    );
    stage.ask(LaboratoryRequest::RunThrough(CONVERGED)).await;
    let reached = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_eq!(
        reached.clock,
        ClockState::Running,
        "nobody asked for the stop"
    );
}

#[tokio::test(start_paused = true)]
async fn a_lost_write_ends_a_run_and_stops_the_clock_unless_anomalies_are_ignored() {
    for (choice, clock) in [
        (StaleReadAction::Pause, ClockState::Stopped),
        (StaleReadAction::Ignore, ClockState::Running),
    ] {
        let mut stage = Stage::with(gossiping(), choice);
        stage.give(isolate(2)).await;
        stage.give(write(0, "jam")).await;
        stage.after(10).await;
        stage.give(write(2, "fig")).await;
        stage.give(Command::Heal(HealTarget::All)).await;
        stage.ask(LaboratoryRequest::RunThrough(CONVERGED)).await;
        let end = stage.until(|snapshot| snapshot.run_until.is_none()).await;
        assert_eq!((end.losses.len(), end.clock), (1, clock), "{choice:?}");
        let says_so = end.notification.message == Some(StatusMessage::LostWrite);
        assert_eq!(says_so, clock == ClockState::Stopped);
    }
}
