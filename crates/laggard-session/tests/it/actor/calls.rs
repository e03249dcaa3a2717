//! An external call returns when its operation completes in virtual time, or fails with the reason.

use std::{sync::Arc, thread};

use laggard_run::{CommandSource, check::run_history::RunOperation};
use laggard_session::{
    AutoPause, CallerKind, ExternalCall, PausedClockPolicy, SessionOptions, SessionRequest,
    class::participants::{ParticipantClients, active_client_names},
    spawn,
};
use laggard_sim::{
    CommandError, NodeId, RunPosition, Seed,
    action::{ClientSpec, ConsistencyLevel, KeyOperation},
    data::Value,
    scenario::{PhoneAccess, StepAction},
};
use laggard_view::{CallError, ClockState};
use tokio::task::JoinHandle;

use crate::actor::support::{TestActor, held, scripted, three_replicas, wall_ms, write};

type Answer = Result<RunOperation, CallError>;

/// Returns a call of the presenter that uses replica `at` as its coordinator.
fn call(at: u16, key: &str, action: KeyOperation, level: ConsistencyLevel) -> ExternalCall {
    ExternalCall {
        client: ClientSpec::new("you", NodeId(0)),
        participant: None,
        at: Some(NodeId(at)),
        key: key.into(),
        action,
        level: Some(level),
        when_paused: PausedClockPolicy::Reject,
        cause: CommandSource::Key("GET".into()),
        caller: CallerKind::Presenter,
    }
}

fn writing(value: &str) -> KeyOperation {
    KeyOperation::write(Value::text(value))
}

/// Makes the call in a task of its own, so that the test can continue while the call waits.
fn spawn_call(actor: &TestActor, call: ExternalCall) -> JoinHandle<Answer> {
    let handle = actor.handle.clone();
    tokio::spawn(async move { handle.call(call).await })
}

/// Returns the value that a read has returned.
fn value_read(answer: Answer) -> String {
    answer.expect("an answer").versions()[0].value.to_string()
}

#[tokio::test(start_paused = true)]
async fn an_answer_comes_when_the_operation_has_it() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    let at_once = spawn_call(
        &actor,
        call(1, "x", KeyOperation::Read, ConsistencyLevel::One),
    )
    .await
    .expect("no panic");
    assert_eq!(
        (value_read(at_once), actor.wall_millis()),
        ("tea".into(), 0)
    );

    let all = spawn_call(
        &actor,
        call(1, "x", KeyOperation::Read, ConsistencyLevel::All),
    )
    .await
    .expect("no panic");
    assert_eq!(
        (value_read(all), actor.wall_millis()),
        ("jam".into(), 160),
        "there and back"
    );
}

#[tokio::test(start_paused = true)]
async fn a_call_is_a_command_of_the_log() {
    let mut actor = TestActor::new(three_replicas());
    spawn_call(&actor, call(0, "x", writing("jam"), ConsistencyLevel::One))
        .await
        .expect("no panic")
        .expect("written");
    let after = actor.handle.fresh_snapshot().await;
    assert_eq!(
        (after.run().log().len(), held(&after, 0)),
        (1, "jam".into())
    );
    let first = after.run().log().iter().next().expect("a command");
    assert_eq!(first.cause, CommandSource::Key("GET".into()));
    let undone = actor.request(SessionRequest::Undo).await;
    assert_eq!(held(&undone, 0), "tea");
}

#[tokio::test(start_paused = true)]
async fn a_call_is_rejected_while_the_clock_is_paused() {
    let mut actor = TestActor::new(three_replicas());
    actor.request(SessionRequest::Pause).await;
    let answer = spawn_call(&actor, call(0, "x", writing("jam"), ConsistencyLevel::One))
        .await
        .expect("no panic");
    assert_eq!(answer, Err(CallError::ClockPaused));
    let after = actor.latest();
    assert_eq!(
        (after.run().log().len(), held(&after, 0)),
        (0, "tea".into())
    );
}

#[tokio::test(start_paused = true)]
async fn a_pending_call_fails_when_the_clock_is_paused_or_the_run_is_rewound() {
    for (request, why) in [
        (SessionRequest::Pause, CallError::PausedDuringCall),
        (SessionRequest::Undo, CallError::Reverted),
        (
            SessionRequest::Seek(RunPosition::default()),
            CallError::Reverted,
        ),
    ] {
        let mut actor = TestActor::new(three_replicas());
        tokio::time::sleep(wall_ms(10)).await;
        let pending = spawn_call(&actor, call(0, "x", writing("jam"), ConsistencyLevel::All));
        tokio::time::sleep(wall_ms(10)).await;
        assert!(!pending.is_finished());
        actor.request(request).await;
        assert_eq!(pending.await.expect("no panic"), Err(why));
        assert_eq!(actor.wall_millis(), 20, "at once");
    }
}

#[tokio::test(start_paused = true)]
async fn a_call_that_may_wait_is_answered_after_the_clock_resumes() {
    let mut actor = TestActor::new(three_replicas());
    actor.request(SessionRequest::Pause).await;
    let patient = ExternalCall {
        when_paused: PausedClockPolicy::Wait,
        ..call(0, "x", writing("jam"), ConsistencyLevel::All)
    };
    let pending = spawn_call(&actor, patient);
    tokio::time::sleep(wall_ms(100)).await;
    assert!(!pending.is_finished());

    actor.request(SessionRequest::Play).await;
    tokio::time::sleep(wall_ms(10)).await;
    actor.request(SessionRequest::Pause).await;
    assert!(
        !pending.is_finished(),
        "that it was stopped again is no answer either"
    );

    actor.request(SessionRequest::Play).await;
    assert!(
        pending
            .await
            .expect("no panic")
            .expect("an answer")
            .write()
            .is_some()
    );
}

#[tokio::test(start_paused = true)]
async fn a_call_is_rejected_in_the_past_and_starts_no_branch() {
    let mut actor = TestActor::new(three_replicas());
    actor.execute(write(0, "jam")).await;
    actor
        .request(SessionRequest::Seek(RunPosition::default()))
        .await;
    for when_paused in [
        PausedClockPolicy::Reject,
        PausedClockPolicy::Wait,
        PausedClockPolicy::Advance,
    ] {
        let read = ExternalCall {
            when_paused,
            ..call(0, "x", KeyOperation::Read, ConsistencyLevel::One)
        };
        assert_eq!(
            spawn_call(&actor, read).await.expect("no panic"),
            Err(CallError::InPast)
        );
    }

    let after = actor.request(SessionRequest::ToEnd).await;
    assert_eq!(
        (after.run().branches().len(), held(&after, 0)),
        (0, "jam".into())
    );
}

#[tokio::test(start_paused = true)]
async fn a_call_that_advances_the_clock_stops_at_its_answer() {
    let mut actor = TestActor::new(three_replicas());
    actor.request(SessionRequest::Pause).await;
    let advancing_call = |action, level| ExternalCall {
        when_paused: PausedClockPolicy::Advance,
        ..call(0, "x", action, level)
    };
    for (level, passed, why) in [
        (ConsistencyLevel::One, 0, "it has its answer at once"),
        (ConsistencyLevel::All, 160, "there and back"),
    ] {
        spawn_call(&actor, advancing_call(writing("jam"), level))
            .await
            .expect("no panic")
            .expect("written");
        let now = actor.handle.fresh_snapshot().await.view.position.time;
        assert_eq!(
            (now.0 / 1_000_000, actor.wall_millis()),
            (passed, 0),
            "{why}, and nobody waits"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn only_an_accepted_write_creates_a_key() {
    let actor = TestActor::new(three_replicas());
    let refused = spawn_call(
        &actor,
        call(7, "new", writing("jam"), ConsistencyLevel::One),
    )
    .await
    .expect("no panic");
    assert_eq!(
        refused,
        Err(CallError::Refused(CommandError::NoSuchReplica(NodeId(7))))
    );

    let unknown = spawn_call(
        &actor,
        call(0, "new", KeyOperation::Read, ConsistencyLevel::One),
    )
    .await
    .expect("no panic");
    assert_eq!(unknown, Err(CallError::Refused(CommandError::NoSuchKey)));
    assert_eq!(actor.handle.fresh_snapshot().await.view.keys.len(), 1);

    spawn_call(
        &actor,
        call(0, "new", writing("jam"), ConsistencyLevel::One),
    )
    .await
    .expect("no panic")
    .expect("written");
    assert_eq!(&*actor.handle.fresh_snapshot().await.view.keys[1], "new");
}

#[tokio::test(start_paused = true)]
async fn a_new_client_joins_with_its_first_call_and_a_rewind_removes_it() {
    let mut actor = TestActor::new(three_replicas());
    let by_ada = |action| ExternalCall {
        client: ClientSpec::new("ada", NodeId(1)),
        ..call(0, "x", action, ConsistencyLevel::One)
    };
    for action in [writing("jam"), KeyOperation::Read] {
        spawn_call(&actor, by_ada(action))
            .await
            .expect("no panic")
            .expect("an answer");
    }

    let names = async |actor: &TestActor| {
        let names = actor.handle.inspect(active_client_names).await;
        names.expect("an answer").join(" ")
    };

    assert_eq!(names(&actor).await, "you ada");

    actor
        .request(SessionRequest::Seek(RunPosition::default()))
        .await;
    assert_eq!(names(&actor).await, "you");
}

#[tokio::test(start_paused = true)]
async fn a_participant_who_reuses_a_name_becomes_a_new_client() {
    let mut actor = TestActor::new(three_replicas());
    let people: [Arc<ParticipantClients>; 2] = Default::default();
    let client_id_of = async |actor: &TestActor, person: usize| {
        let read = ExternalCall {
            client: ClientSpec::new("@ann", NodeId(0)),
            participant: Some(Arc::clone(&people[person])),
            ..call(0, "x", KeyOperation::Read, ConsistencyLevel::One)
        };
        spawn_call(actor, read)
            .await
            .expect("no panic")
            .expect("an answer")
            .client
    };

    let first = client_id_of(&actor, 0).await;
    assert_eq!(client_id_of(&actor, 0).await, first);

    let second = client_id_of(&actor, 1).await;
    assert_ne!(second, first);
    assert_eq!(client_id_of(&actor, 1).await, second);

    // Undo the second participant's two reads and join, and the first participant's leave.
    for _ in 0..4 {
        actor.request(SessionRequest::Undo).await;
    }
    assert_ne!(client_id_of(&actor, 1).await, first);
}

/// During a lesson the server sends the class's calls to a copy of the run. A call can still arrive
/// here if the server has not yet noticed that the lesson has begun.
#[tokio::test(start_paused = true)]
async fn a_running_script_refuses_calls_of_the_class_but_not_of_the_presenter() {
    let mut actor = TestActor::new(scripted(
        ["one", "two"].map(|text| StepAction::Say(text.into())),
    ));
    actor.request(SessionRequest::NextSentence).await;
    for (caller, refusal) in [
        (
            CallerKind::Class(PhoneAccess::Offered),
            Some(CallError::AccessChanged),
        ),
        (CallerKind::Presenter, None),
    ] {
        let write = ExternalCall {
            caller,
            when_paused: PausedClockPolicy::Wait,
            ..call(0, "x", writing("jam"), ConsistencyLevel::One)
        };
        assert_eq!(
            spawn_call(&actor, write).await.expect("no panic").err(),
            refusal
        );
    }
}

/// The HTTP server, like this test, makes its calls from a different thread than the actor's.
#[test]
fn a_participant_on_another_thread_finds_its_new_client_in_the_snapshot() {
    let runtime = || {
        tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()
            .expect("a runtime")
    };
    let cluster = runtime();
    let asker = runtime();
    let (handle, task) = {
        let _here = cluster.enter();
        let start = SessionOptions {
            seed: Seed(1),
            auto_pause: AutoPause::Never,
            clock: ClockState::Stopped,
        };
        spawn(Arc::new(three_replicas()), start)
    };
    let cluster = thread::spawn(move || cluster.block_on(task));
    for number in 0..100 {
        let name = format!("pupil{number}");
        let call = ExternalCall {
            client: ClientSpec::new(&name, NodeId(0)),
            participant: Some(Arc::default()),
            when_paused: PausedClockPolicy::Advance,
            ..call(0, "x", writing("jam"), ConsistencyLevel::One)
        };
        asker.block_on(handle.call(call)).expect("written");
        assert_eq!(
            handle
                .snapshots
                .borrow()
                .view
                .clients
                .last()
                .map(|client| &*client.name),
            Some(&*name)
        );
    }

    drop(handle);
    cluster
        .join()
        .expect("no panic")
        .expect("it ends in good order");
}
