//! An external call returns when its operation completes in virtual time, or fails with the reason.

use std::{sync::Arc, thread};

use laggard_lab::{
    CallError, CallerKind, ClockState, ExternalCall, LaboratoryOptions, LaboratoryRequest,
    PausedClockPolicy, StaleReadAction, class::participants::ParticipantClients, spawn,
};
use laggard_run::{CommandSource, check::run_history::RunOperation};
use laggard_sim::{
    CommandError, NodeId, RunPosition, Seed,
    action::{CausalContext, ClientSpec, ConsistencyLevel, KeyOperation},
    data::Value,
    scenario::StepAction,
};
use tokio::task::JoinHandle;

use crate::actor::stage::{Stage, held, scripted, three, wall_ms, write};

type Answer = Result<RunOperation, CallError>;

/// Returns a call of the presenter that uses replica `at` as its coordinator.
fn call(at: u16, key: &str, act: KeyOperation, level: ConsistencyLevel) -> ExternalCall {
    let client = ClientSpec::new("you", NodeId(0));
    let at = Some(NodeId(at));
    let level = Some(level);
    let patience = PausedClockPolicy::Reject;
    let cause = CommandSource::Key("GET".into());
    ExternalCall {
        client,
        participant: None,
        at,
        key: key.into(),
        action: act,
        level,
        when_paused: patience,
        cause,
        caller: CallerKind::Presenter,
    }
}

fn writing(value: &str) -> KeyOperation {
    KeyOperation::Write {
        value: Value::text(value),
        context: CausalContext::Last,
        stamp: None,
    }
}

/// Makes the call in a task of its own, so that the test can continue while the call waits.
fn calls(stage: &Stage, call: ExternalCall) -> JoinHandle<Answer> {
    let handle = stage.handle.clone();
    tokio::spawn(async move { handle.call(call).await })
}

/// Returns the value that a read has returned.
fn found(answer: Answer) -> String {
    answer.expect("an answer").versions()[0].value.to_string()
}

#[tokio::test(start_paused = true)]
async fn an_answer_comes_when_the_operation_has_it() {
    let mut stage = Stage::new(three());
    stage.give(write(0, "jam")).await;
    let at_once = calls(
        &stage,
        call(1, "x", KeyOperation::Read, ConsistencyLevel::One),
    )
    .await
    .expect("no panic");
    assert_eq!((found(at_once), stage.wall_millis()), ("tea".into(), 0));
    let all = calls(
        &stage,
        call(1, "x", KeyOperation::Read, ConsistencyLevel::All),
    )
    .await
    .expect("no panic");
    assert_eq!(
        (found(all), stage.wall_millis()),
        ("jam".into(), 160),
        "there and back"
    );
}

#[tokio::test(start_paused = true)]
async fn a_call_is_a_command_of_the_log() {
    let mut stage = Stage::new(three());
    calls(&stage, call(0, "x", writing("jam"), ConsistencyLevel::One))
        .await
        .expect("no panic")
        .expect("written");
    let after = stage.handle.fresh_snapshot().await;
    assert_eq!((after.run.log().len(), held(&after, 0)), (1, "jam".into()));
    let first = after.run.log().iter().next().expect("a command");
    assert_eq!(first.cause, CommandSource::Key("GET".into()));
    let undone = stage.ask(LaboratoryRequest::Undo).await;
    assert_eq!(held(&undone, 0), "tea");
}

#[tokio::test(start_paused = true)]
async fn while_the_clock_stands_nothing_is_asked() {
    let mut stage = Stage::new(three());
    stage.ask(LaboratoryRequest::Pause).await;
    let answer = calls(&stage, call(0, "x", writing("jam"), ConsistencyLevel::One))
        .await
        .expect("no panic");
    assert_eq!(answer, Err(CallError::ClockPaused));
    let after = stage.latest();
    assert_eq!((after.run.log().len(), held(&after, 0)), (0, "tea".into()));
}

#[tokio::test(start_paused = true)]
async fn who_waits_is_told_that_the_clock_was_stopped_or_that_the_run_went_back() {
    for (request, why) in [
        (LaboratoryRequest::Pause, CallError::PausedDuringCall),
        (LaboratoryRequest::Undo, CallError::Reverted),
        (
            LaboratoryRequest::Seek(RunPosition::default()),
            CallError::Reverted,
        ),
    ] {
        let mut stage = Stage::new(three());
        tokio::time::sleep(wall_ms(10)).await;
        let waits = calls(&stage, call(0, "x", writing("jam"), ConsistencyLevel::All));
        tokio::time::sleep(wall_ms(10)).await;
        assert!(!waits.is_finished());
        stage.ask(request).await;
        assert_eq!(waits.await.expect("no panic"), Err(why));
        assert_eq!(stage.wall_millis(), 20, "at once");
    }
}

#[tokio::test(start_paused = true)]
async fn who_stays_is_answered_once_the_clock_has_run() {
    let mut stage = Stage::new(three());
    stage.ask(LaboratoryRequest::Pause).await;
    let patient = ExternalCall {
        when_paused: PausedClockPolicy::Wait,
        ..call(0, "x", writing("jam"), ConsistencyLevel::All)
    };
    let waits = calls(&stage, patient);
    tokio::time::sleep(wall_ms(100)).await;
    assert!(!waits.is_finished());
    stage.ask(LaboratoryRequest::Play).await;
    tokio::time::sleep(wall_ms(10)).await;
    stage.ask(LaboratoryRequest::Pause).await;
    assert!(
        !waits.is_finished(),
        "that it was stopped again is no answer either"
    );
    stage.ask(LaboratoryRequest::Play).await;
    assert!(
        waits
            .await
            .expect("no panic")
            .expect("an answer")
            .write()
            .is_some()
    );
}

#[tokio::test(start_paused = true)]
async fn who_asks_while_people_look_at_the_past_leaves_no_future_behind() {
    let mut stage = Stage::new(three());
    stage.give(write(0, "jam")).await;
    stage
        .ask(LaboratoryRequest::Seek(RunPosition::default()))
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
            calls(&stage, read).await.expect("no panic"),
            Err(CallError::InPast)
        );
    }
    let after = stage.ask(LaboratoryRequest::ToEnd).await;
    assert_eq!(
        (after.run.branches().len(), held(&after, 0)),
        (0, "jam".into())
    );
}

#[tokio::test(start_paused = true)]
async fn who_drives_has_only_so_much_time_pass_as_the_answer_takes() {
    let mut stage = Stage::new(three());
    stage.ask(LaboratoryRequest::Pause).await;
    let asks = |act, level| ExternalCall {
        when_paused: PausedClockPolicy::Advance,
        ..call(0, "x", act, level)
    };
    for (level, passed, why) in [
        (ConsistencyLevel::One, 0, "it has its answer at once"),
        (ConsistencyLevel::All, 160, "there and back"),
    ] {
        calls(&stage, asks(writing("jam"), level))
            .await
            .expect("no panic")
            .expect("written");
        let now = stage.handle.fresh_snapshot().await.view.position.at;
        assert_eq!(
            (now.0 / 1_000_000, stage.wall_millis()),
            (passed, 0),
            "{why}, and nobody waits"
        );
    }
}

#[tokio::test(start_paused = true)]
async fn what_is_written_first_begins_a_key_and_what_is_refused_does_not() {
    let stage = Stage::new(three());
    let refused = calls(
        &stage,
        call(7, "new", writing("jam"), ConsistencyLevel::One),
    )
    .await
    .expect("no panic");
    assert_eq!(
        refused,
        Err(CallError::Refused(CommandError::NoSuchReplica(NodeId(7))))
    );
    let unknown = calls(
        &stage,
        call(0, "new", KeyOperation::Read, ConsistencyLevel::One),
    )
    .await
    .expect("no panic");
    assert_eq!(unknown, Err(CallError::Refused(CommandError::NoSuchKey)));
    assert_eq!(stage.handle.fresh_snapshot().await.view.keys.len(), 1);
    calls(
        &stage,
        call(0, "new", writing("jam"), ConsistencyLevel::One),
    )
    .await
    .expect("no panic")
    .expect("written");
    assert_eq!(&*stage.handle.fresh_snapshot().await.view.keys[1], "new");
}

#[tokio::test(start_paused = true)]
async fn who_is_not_there_joins_with_the_first_request_and_leaves_with_it() {
    let mut stage = Stage::new(three());
    let by_ada = |act| ExternalCall {
        client: ClientSpec::new("ada", NodeId(1)),
        ..call(0, "x", act, ConsistencyLevel::One)
    };
    for act in [writing("jam"), KeyOperation::Read] {
        calls(&stage, by_ada(act))
            .await
            .expect("no panic")
            .expect("an answer");
    }
    let names = |stage: &mut Stage| {
        let clients = stage.latest().view.clients.clone();
        clients
            .iter()
            .map(|client| client.name.to_string())
            .collect::<Vec<_>>()
    };
    assert_eq!(names(&mut stage), ["you", "ada"]);
    stage
        .ask(LaboratoryRequest::Seek(RunPosition::default()))
        .await;
    assert_eq!(names(&mut stage), ["you"]);
}

#[tokio::test(start_paused = true)]
async fn who_takes_a_name_is_never_taken_for_whoever_had_it() {
    let mut stage = Stage::new(three());
    let people: [Arc<ParticipantClients>; 2] = Default::default();
    let asked_by = async |stage: &Stage, person: usize| {
        let client = ClientSpec::new("@ann", NodeId(0));
        let participant = Some(Arc::clone(&people[person]));
        let read = ExternalCall {
            client,
            participant,
            ..call(0, "x", KeyOperation::Read, ConsistencyLevel::One)
        };
        calls(stage, read)
            .await
            .expect("no panic")
            .expect("an answer")
            .client
    };
    let first = asked_by(&stage, 0).await;
    assert_eq!(asked_by(&stage, 0).await, first);
    let second = asked_by(&stage, 1).await;
    assert_ne!(second, first);
    assert_eq!(asked_by(&stage, 1).await, second);
    // Undo both reads of the second participant, that participant's join, and the first one's
    // leave.
    for _ in 0..4 {
        stage.ask(LaboratoryRequest::Undo).await;
    }
    assert_ne!(asked_by(&stage, 1).await, first);
}

/// During a lesson the server sends the class's calls to a copy of the run. A call can still arrive
/// here if the server has not yet noticed that the lesson has begun.
#[tokio::test(start_paused = true)]
async fn a_story_refuses_a_call_of_the_class_and_takes_the_presenters() {
    let mut stage = Stage::new(scripted(
        ["one", "two"].map(|text| StepAction::Say(text.into())),
    ));
    stage.ask(LaboratoryRequest::NextSentence).await;
    for (caller, refusal) in [
        (CallerKind::Class, Some(CallError::StoryBegan)),
        (CallerKind::Presenter, None),
    ] {
        let when_paused = PausedClockPolicy::Wait;
        let write = ExternalCall {
            caller,
            when_paused,
            ..call(0, "x", writing("jam"), ConsistencyLevel::One)
        };
        assert_eq!(calls(&stage, write).await.expect("no panic").err(), refusal);
    }
}

/// The HTTP server also calls from another thread than the actor's.
#[test]
fn who_has_an_answer_on_another_thread_finds_it_in_the_picture() {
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
        let start = LaboratoryOptions {
            seed: Seed(1),
            first_stale_read: StaleReadAction::Ignore,
            clock: ClockState::Stopped,
        };
        spawn(Arc::new(three()), start)
    };
    let cluster = thread::spawn(move || cluster.block_on(task));
    for number in 0..100 {
        let name = format!("pupil{number}");
        let call = ExternalCall {
            client: ClientSpec::new(&name, NodeId(0)),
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
