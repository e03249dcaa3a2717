//! Moving through a run: stepping, seeking, undoing and switching branches.

use std::sync::Arc;

use laggard_run::{CannotTravel, CommandSource};
use laggard_session::{AutoPause, SessionRequest};
use laggard_sim::{
    CommandError, KeyId, NodeId, RunPosition, Seed, SimTime,
    action::{
        ClientSpec, Command, ConsistencyLevel, HealTarget, KeyOperation, NodeFault, NodeStatus,
    },
    net::PartitionShape,
    scenario::Scenario,
};
use laggard_view::{
    ClockState, KeyAtReplica, Playhead, PlayheadCount, Snapshot, Speed, StatusMessage,
};

use crate::actor::support::{
    TestActor, all_held, event_lines, gossiping, held, ms, read, submit, three_replicas, wall_ms,
    write,
};

fn playback_state(snapshot: &Snapshot) -> (ClockState, Playhead, SimTime) {
    (
        snapshot.clock.state,
        snapshot.playhead.place,
        snapshot.view.position.time,
    )
}

/// Returns an actor one second after a write of "jam". All replicas had the write at 80 ms, and
/// their acknowledgements arrived at 160 ms.
async fn after_a_write() -> TestActor {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    actor.after(1_000).await;
    actor
}

#[tokio::test(start_paused = true)]
async fn stepping_goes_from_one_thing_to_see_to_the_next_and_stops_the_clock() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    for expected in ["jam jam tea", "jam jam jam"] {
        let stepped = actor.request(SessionRequest::Step).await;
        assert_eq!(
            (all_held(&stepped), stepped.view.position.time),
            (expected.into(), ms(80))
        );
        assert_eq!(stepped.clock.state, ClockState::Stopped);
    }
    let step = actor.request(SessionRequest::Step).await.view.position.step;
    let back = actor.request(SessionRequest::StepBack).await;
    assert_eq!(back.view.position.step, step - 1);
    assert_eq!(back.playhead.place, Playhead::InThePast);
}

#[tokio::test(start_paused = true)]
async fn stepping_back_ends_at_the_beginning_and_says_so() {
    let mut actor = after_a_write().await;
    let mut back = actor.request(SessionRequest::StepBack).await;
    while back.view.position != RunPosition::default() {
        back = actor.request(SessionRequest::StepBack).await;
    }
    assert_eq!(all_held(&back), "tea tea tea");
    assert_eq!(back.session.notification.message, None);

    let again = actor.request(SessionRequest::StepBack).await;
    assert_status!(
        again,
        StatusMessage::CannotTravel(CannotTravel::AtBeginning)
    );

    actor.request(SessionRequest::Play).await;
    let replayed = actor
        .until(|snapshot| all_held(snapshot) == "jam jam jam")
        .await;
    assert_eq!(
        replayed.view.position.time,
        ms(80),
        "the same future comes again"
    );
}

#[tokio::test(start_paused = true)]
async fn stepping_where_nothing_will_happen_goes_nowhere() {
    for scenario in [three_replicas(), gossiping()] {
        let mut actor = TestActor::new(scenario);
        actor.after(10_000).await;
        let before = actor.latest().view.position;
        let stepped = actor.request(SessionRequest::Step).await;
        assert_eq!(stepped.view.position, before);
        assert_status!(
            stepped,
            StatusMessage::CannotTravel(CannotTravel::Quiescent)
        );
    }
}

#[tokio::test(start_paused = true)]
async fn seeking_shows_the_moment_and_playing_goes_on_from_it() {
    let mut actor = after_a_write().await;
    let past = actor.request(SessionRequest::SeekTime(ms(50))).await;
    assert_eq!(
        playback_state(&past),
        (ClockState::Stopped, Playhead::InThePast, ms(50))
    );
    assert_eq!(all_held(&past), "jam tea tea");
    assert_eq!(past.view.messages.len(), 2);

    let begin = actor
        .request(SessionRequest::Seek(RunPosition::default()))
        .await;
    assert_eq!(
        (all_held(&begin), begin.playhead.commands),
        (
            "tea tea tea".into(),
            PlayheadCount {
                so_far: 0,
                total: 1
            }
        )
    );

    let head = actor.request(SessionRequest::ToEnd).await;
    assert_eq!(
        playback_state(&head),
        (ClockState::Stopped, Playhead::AtEnd, ms(1_000))
    );

    actor.request(SessionRequest::SeekTime(ms(50))).await;
    let played_at = actor.wall_millis();
    actor.request(SessionRequest::Play).await;
    actor.until(|snapshot| held(snapshot, 1) == "jam").await;
    assert_eq!(actor.wall_millis() - played_at, 30);
}

#[tokio::test(start_paused = true)]
async fn seeking_a_time_to_come_runs_there_at_once() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    let there = actor.request(SessionRequest::SeekTime(ms(100))).await;
    assert_eq!(
        playback_state(&there),
        (ClockState::Stopped, Playhead::AtEnd, ms(100))
    );
    assert_eq!(
        (all_held(&there), actor.wall_millis()),
        ("jam jam jam".into(), 0)
    );
}

#[tokio::test(start_paused = true)]
async fn a_seek_without_end_is_done_in_slices_and_can_be_stopped() {
    let mut actor = TestActor::new(gossiping());
    let far = actor
        .request(SessionRequest::SeekTime(SimTime(u64::MAX)))
        .await;
    assert!(far.view.position.step <= 20_000);
    assert!(
        actor.next().await.view.position.step > far.view.position.step,
        "it goes on by itself"
    );
    let stopped = actor.request(SessionRequest::Pause).await;
    assert!(stopped.view.position.step <= 80_000);
    assert_eq!(actor.published_in(wall_ms(1_000)).await, 0);
    let head = stopped.view.position;
    let beyond = actor
        .request(SessionRequest::Seek(RunPosition {
            step: u64::MAX,
            time: SimTime(u64::MAX),
        }))
        .await;
    assert_eq!(beyond.view.position, head, "no further than what has been");
}

#[tokio::test(start_paused = true)]
async fn undo_is_as_if_it_had_never_been_asked_and_redo_puts_it_back() {
    let mut actor = after_a_write().await;
    let undone = actor.request(SessionRequest::Undo).await;
    assert_eq!(
        playback_state(&undone),
        (ClockState::Running, Playhead::AtEnd, ms(1_000))
    );
    assert_eq!(
        (all_held(&undone), event_lines(&undone)),
        ("tea tea tea".into(), vec![])
    );
    assert_status!(undone, StatusMessage::Undone(_));
    assert!(undone.run().can_redo());

    let redone = actor.request(SessionRequest::Redo).await;
    assert_eq!(
        (all_held(&redone), redone.view.position.time),
        ("jam jam jam".into(), ms(1_000))
    );
    assert_status!(redone, StatusMessage::Redone(_));

    let number = redone.session.notification.number;
    for (request, message) in [
        (
            SessionRequest::Redo,
            StatusMessage::CannotTravel(CannotTravel::NothingToRedo),
        ),
        (SessionRequest::Undo, StatusMessage::Undone("write".into())),
        (
            SessionRequest::Undo,
            StatusMessage::CannotTravel(CannotTravel::NothingToUndo),
        ),
    ] {
        let snapshot = actor.request(request).await;
        assert_eq!(snapshot.session.notification.message, Some(message));
        assert!(snapshot.session.notification.number > number);
    }
}

#[tokio::test(start_paused = true)]
async fn undo_removes_the_messages_in_flight() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    let flying = actor.after(40).await;
    assert_eq!(flying.view.messages.len(), 2);
    let undone = actor.request(SessionRequest::Undo).await;
    assert_eq!(
        (undone.view.messages.len(), undone.view.position.time),
        (0, ms(40))
    );
    assert_eq!(actor.published_in(wall_ms(5_000)).await, 0);
}

#[tokio::test(start_paused = true)]
async fn a_command_in_the_past_starts_a_branch_and_says_so() {
    let mut actor = after_a_write().await;
    actor.request(SessionRequest::SeekTime(ms(50))).await;
    let branched = actor.execute(write(2, "fig")).await;
    assert_status!(branched, StatusMessage::NewBranch);
    assert_eq!(
        (branched.run().branches().len(), branched.playhead.commands),
        (
            1,
            PlayheadCount {
                so_far: 2,
                total: 2
            }
        )
    );
    assert_eq!(branched.playhead.place, Playhead::AtEnd);
    assert_eq!(branched.run().branches()[0].end.time, ms(1_000));
    let more = actor.execute(write(1, "egg")).await;
    assert_eq!(
        more.session.notification.number, branched.session.notification.number,
        "a branch is announced once"
    );
}

#[tokio::test(start_paused = true)]
async fn every_branch_is_announced_however_many_there_are() {
    let mut actor = after_a_write().await;
    for _ in 0..70 {
        let before = actor
            .request(SessionRequest::Seek(RunPosition {
                step: 1,
                time: ms(50),
            }))
            .await
            .session
            .notification
            .number;
        let branched = actor
            .execute(Command::Fault(NodeFault::Freeze, NodeId(2)))
            .await;
        assert_status!(branched, StatusMessage::NewBranch);
        assert_eq!(branched.session.notification.number, before + 1);
    }
}

#[tokio::test(start_paused = true)]
async fn an_undo_in_the_past_says_that_the_future_is_kept() {
    let mut actor = after_a_write().await;
    actor.request(SessionRequest::SeekTime(ms(50))).await;
    let undone = actor.request(SessionRequest::Undo).await;
    assert_status!(undone, StatusMessage::UndoneInThePast(_));
    assert_eq!(
        (all_held(&undone), undone.run().branches().len()),
        ("tea tea tea".into(), 1)
    );
}

#[tokio::test(start_paused = true)]
async fn a_switch_of_branches_brings_the_other_ones_events() {
    let mut actor = TestActor::new(three_replicas());
    actor.request(SessionRequest::Pause).await;
    let jam = actor.execute(write(0, "jam")).await;
    actor.request(SessionRequest::StepBack).await;
    let fig = actor.execute(write(2, "fig")).await;
    assert_eq!(
        jam.view.position, fig.view.position,
        "the same step, after as many commands"
    );
    assert_eq!(event_lines(&fig), ["0s You wrote x = \"fig\" (v2) at n3"]);
    let switched = actor.request(SessionRequest::Switch(0)).await;
    assert_eq!(
        event_lines(&switched),
        ["0s You wrote x = \"jam\" (v2) at n1"]
    );
    assert_eq!(all_held(&switched), "jam tea tea");
    let gone = actor.request(SessionRequest::Switch(7)).await;
    assert_status!(
        gone,
        StatusMessage::CannotTravel(CannotTravel::NoSuchBranch)
    );
}

#[tokio::test(start_paused = true)]
async fn an_undo_directly_followed_by_a_command_shows_the_new_events() {
    let mut actor = TestActor::new(three_replicas());
    actor.request(SessionRequest::Pause).await;
    actor.execute(write(0, "jam")).await;
    actor.send(SessionRequest::Undo);
    let fig = actor.execute(write(0, "fig")).await;
    assert_eq!(event_lines(&fig), ["0s You wrote x = \"fig\" (v2) at n1"]);
}

#[tokio::test(start_paused = true)]
async fn a_refused_command_changes_nothing_and_says_why() {
    let mut actor = after_a_write().await;
    let refusals = [
        (Command::Heal(HealTarget::All), CommandError::NothingToHeal),
        (
            Command::Fault(NodeFault::Restart, NodeId(0)),
            CommandError::NotInStatus(NodeStatus::Crashed),
        ),
        (
            Command::Fault(NodeFault::Thaw, NodeId(1)),
            CommandError::NotInStatus(NodeStatus::Frozen),
        ),
        (
            Command::Fault(NodeFault::Crash, NodeId(9)),
            CommandError::NoSuchReplica(NodeId(9)),
        ),
        (Command::AddKey("x".into()), CommandError::KeyExists),
        (
            Command::Join(ClientSpec::new("you", NodeId(0))),
            CommandError::NameTaken("you".into()),
        ),
    ];
    for (command, why) in refusals {
        let before = actor.request(SessionRequest::Frame).await;
        let after = actor.execute(command).await;
        assert_eq!(
            after.session.notification.message,
            Some(StatusMessage::Refused(why))
        );
        assert_eq!(
            after.session.notification.number,
            before.session.notification.number + 1
        );
        assert_eq!(after.view.position, before.view.position);
        assert_eq!(after.playhead.commands, before.playhead.commands);
        assert!(Arc::ptr_eq(&after.recent.events, &before.recent.events));
    }

    actor.request(SessionRequest::SeekTime(ms(50))).await;
    let refused = actor.execute(Command::Heal(HealTarget::All)).await;
    assert_eq!(
        (refused.run().branches().len(), refused.playhead.place),
        (0, Playhead::InThePast)
    );
}

#[tokio::test(start_paused = true)]
async fn a_key_in_focus_may_be_undone() {
    let mut actor = after_a_write().await;
    actor.send(SessionRequest::Execute(
        vec![Command::AddKey("y".into())],
        CommandSource::Program,
    ));
    let focused = actor
        .request(SessionRequest::Explain(Some(KeyAtReplica {
            node: NodeId(2),
            key: KeyId(1),
        })))
        .await
        .with_focus(KeyId(1));
    assert_eq!(
        (focused.focus.key, focused.focus.convergence.copies),
        (KeyId(1), 3)
    );
    assert!(!focused.diagnosis.explanation.lines.is_empty());

    let undone = actor
        .request(SessionRequest::Undo)
        .await
        .with_focus(KeyId(1));
    assert_eq!(undone.focus.key, KeyId(0), "the preset's key in its place");
    assert!(undone.diagnosis.explanation.lines.is_empty());
    assert_eq!(
        actor
            .request(SessionRequest::Redo)
            .await
            .with_focus(KeyId(1))
            .focus
            .key,
        KeyId(1)
    );
    assert_eq!(
        actor
            .request(SessionRequest::SeekTime(ms(50)))
            .await
            .with_focus(KeyId(1))
            .focus
            .key,
        KeyId(0)
    );
    assert_eq!(
        focused.with_focus(KeyId(77)).focus.key,
        KeyId(0),
        "what is not there is not shown"
    );
}

#[tokio::test(start_paused = true)]
async fn the_snapshot_explains_the_requested_replica() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    let behind = actor
        .request(SessionRequest::Explain(Some(KeyAtReplica {
            node: NodeId(2),
            key: KeyId(0),
        })))
        .await;
    assert!(
        behind.focus.convergence.is_stale(NodeId(2))
            && !behind.diagnosis.explanation.lines.is_empty()
    );

    let explanation = laggard_run::check::explain(
        NodeId(2),
        behind.focus.key,
        behind.run().simulation(),
        behind.run().ledger(),
    );
    assert_eq!((explanation.node, explanation.traces.len()), (NodeId(2), 1));
    assert_eq!(explanation.traces[0].in_flight[0].1, ms(80));

    let fresh = actor.until(|snapshot| held(snapshot, 2) == "jam").await;
    assert!(
        !fresh.focus.convergence.is_stale(NodeId(2))
            && !fresh.diagnosis.explanation.lines.is_empty(),
        "the explanation stays open"
    );
    assert!(
        actor
            .request(SessionRequest::Explain(Some(KeyAtReplica {
                node: NodeId(3),
                key: KeyId(0)
            })))
            .await
            .diagnosis
            .explanation
            .lines
            .is_empty()
    );
    assert!(
        actor
            .request(SessionRequest::Explain(None))
            .await
            .diagnosis
            .explanation
            .lines
            .is_empty()
    );
}

#[tokio::test(start_paused = true)]
async fn loading_begins_anew() {
    let mut actor = after_a_write().await;
    actor
        .request(SessionRequest::SetSpeed(Speed::NORMAL.slower()))
        .await;
    let before = actor.request(SessionRequest::StepBack).await;
    let mut other = Scenario::with_replicas(2);
    other.title = "Two".into();
    let loaded = actor
        .request(SessionRequest::Load(Arc::new(other), Seed(7)))
        .await;
    assert_eq!((&*loaded.scenario.title, loaded.seed), ("Two", Seed(7)));
    assert_eq!(
        (loaded.view.position, loaded.playhead.commands),
        (
            RunPosition::default(),
            PlayheadCount {
                so_far: 0,
                total: 0
            }
        )
    );
    assert_eq!(
        (
            loaded.clock.state,
            loaded.clock.speed,
            loaded.recent.events.len()
        ),
        (ClockState::Running, Speed::NORMAL, 0)
    );
    assert!(
        loaded.session.notification.number >= before.session.notification.number,
        "notification numbers never go back"
    );

    let began = actor.wall_millis();
    actor.execute(write(0, "jam")).await;
    actor.until(|snapshot| held(snapshot, 1) == "jam").await;
    assert_eq!(actor.wall_millis() - began, 80);
}

#[tokio::test(start_paused = true)]
async fn each_stale_read_stops_the_clock_once() {
    let mut actor = TestActor::with(three_replicas(), AutoPause::Reads);
    assert_eq!(
        actor.execute(read(2)).await.clock.state,
        ClockState::Running,
        "a fresh read does not"
    );

    actor.execute(write(0, "jam")).await;
    let stopped = actor.execute(read(2)).await;
    assert_eq!(stopped.clock.state, ClockState::Stopped);
    assert_eq!(actor.published_in(wall_ms(5_000)).await, 0);

    actor.request(SessionRequest::Play).await;
    assert!(
        actor
            .request(SessionRequest::Frame)
            .await
            .clock
            .is_running()
    );
    let second = actor.execute(read(1)).await;
    assert_eq!(second.clock.state, ClockState::Stopped);

    actor.request(SessionRequest::Play).await;
    actor.request(SessionRequest::Undo).await;
    assert!(
        actor
            .request(SessionRequest::Frame)
            .await
            .clock
            .is_running(),
        "an undo is no new read"
    );
}

#[tokio::test(start_paused = true)]
async fn a_stale_read_that_is_answered_later_stops_the_clock_at_its_answer() {
    let mut actor = TestActor::with(three_replicas(), AutoPause::Reads);
    actor.execute(write(0, "jam")).await;
    let level = Some(ConsistencyLevel::Two);
    actor
        .execute(Command::Fault(NodeFault::Freeze, NodeId(0)))
        .await;
    actor.execute(submit(1, KeyOperation::Read, level)).await;
    actor
        .execute(Command::Partition {
            name: None,
            shape: PartitionShape::Link(NodeId(0), NodeId(2)),
        })
        .await;
    let stopped = actor
        .until(|snapshot| snapshot.clock.state == ClockState::Stopped)
        .await;
    assert_eq!(
        stopped.view.position.time,
        ms(160),
        "n3 answers with tea, n2 has had jam for 80 ms"
    );
}

#[tokio::test(start_paused = true)]
async fn whether_a_stale_read_stops_the_clock_stays_as_it_was_chosen() {
    for (choice, clock) in [
        (AutoPause::Reads, ClockState::Stopped),
        (AutoPause::Never, ClockState::Running),
    ] {
        let mut actor = TestActor::with(three_replicas(), choice);
        for _ in 0..2 {
            actor.execute(write(0, "jam")).await;
            assert_eq!(
                actor.execute(read(2)).await.clock.state,
                clock,
                "{choice:?}"
            );
            actor
                .request(SessionRequest::Load(Arc::new(three_replicas()), Seed(1)))
                .await;
        }
    }
}
