//! Playing a preset's script step by step, while the user sends other requests.

use std::sync::Arc;

use laggard_run::{
    CommandSource,
    script::{LessonPrompt, StepPart},
};
use laggard_session::{AutoPause, LiveSession, SessionOptions, SessionRequest};
use laggard_sim::{
    CommandError, KeyId, NodeId, RunPosition, SimDuration,
    action::{
        ClientSpec, Command, Condition, ConsistencyLevel, CountRange, KeyOperation, NodeFault,
        NodeStatus, ReadCondition, ReplicaCondition,
    },
    data::Value,
    net::PartitionShape,
    scenario::{PredictionChoice, StepAction, StepTiming},
};
use laggard_testkit::built_in;
use laggard_view::{ClaimResult, ClockState, PlayheadCount, Snapshot, Speed, StatusMessage};

use crate::actor::support::{TestActor, X, all_held, ms, read, scripted, submit, wall_ms, write};

const CONVERGED: Condition = Condition::Converged { within: None };

/// Returns a step that reads at replica `at` and expects the value `returns`.
fn read_step(at: u16, level: Option<ConsistencyLevel>, returns: &str) -> StepAction {
    StepAction::Request {
        command: submit(at, KeyOperation::Read, level),
        returns: Some(vec![Value::text(returns)]),
    }
}

fn until(condition: Condition) -> StepAction {
    StepAction::Until(condition, SimDuration::secs(5))
}

async fn next_step(actor: &mut TestActor) -> Arc<Snapshot> {
    actor.request(SessionRequest::NextStep).await
}

/// Returns the index and the description of the script's next step.
fn upcoming_step(snapshot: &Snapshot) -> (usize, Option<&str>) {
    (snapshot.script.next, snapshot.script.upcoming.as_deref())
}

fn a_lesson() -> TestActor {
    let choices = vec![
        PredictionChoice::new('a', "tea"),
        PredictionChoice::new('b', "jam"),
    ];
    let mut scenario = scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Predict {
            question: "What will n3 say?".into(),
            choices,
        },
        read_step(2, None, "tea"),
        until(CONVERGED),
        StepAction::Say("Now all agree.".into()),
        StepAction::Pause(SimDuration::secs(2)),
        read_step(2, None, "tea"),
        until(Condition::LostWrites(CountRange::at_least(1))),
        StepAction::Do(Command::Fault(NodeFault::Thaw, NodeId(0))),
    ]);
    scenario.script[4].claim = Some(CONVERGED);
    scenario.script[5].timing = StepTiming::After(SimDuration::secs(1));
    TestActor::new(scenario)
}

#[tokio::test(start_paused = true)]
async fn a_script_is_performed_step_by_step() {
    let mut actor = a_lesson();
    let first = actor.request(SessionRequest::Pause).await;
    assert_eq!(upcoming_step(&first), (0, Some("write")));

    let wrote = next_step(&mut actor).await;
    assert_eq!(
        (upcoming_step(&wrote), all_held(&wrote)),
        ((1, Some("ask")), "jam tea tea".into())
    );
    assert_eq!(wrote.recent.events[0].cause.as_deref(), Some("line 1"));

    let asked = next_step(&mut actor).await;
    assert!(
        matches!(&asked.script.said, Some(LessonPrompt::Question { choices, .. }) if choices.len() == 2)
    );

    let read = next_step(&mut actor).await;
    assert_eq!(
        (upcoming_step(&read), &read.script.claim_result),
        (
            (3, Some("run until converged")),
            &Some(ClaimResult {
                what: StepPart::Answer,
                holds: true
            })
        )
    );
    assert_eq!(read.clock.state, ClockState::Stopped);

    let under_way = next_step(&mut actor).await;
    assert_eq!(
        (under_way.clock.state, under_way.script.next),
        (ClockState::Running, 3)
    );
    assert_eq!(
        under_way.clock.run_until.as_deref(),
        Some("this step is done: run until converged")
    );

    let reached = actor.until(|snapshot| snapshot.script.next == 4).await;
    assert_eq!(
        (reached.clock.state, reached.view.position.time),
        (ClockState::Stopped, ms(80)),
        "the clock stops again"
    );

    let said = next_step(&mut actor).await;
    assert_eq!(
        said.script.said,
        Some(LessonPrompt::Text("Now all agree.".into()))
    );
    assert_eq!(
        said.script.claim_result,
        Some(ClaimResult {
            what: StepPart::Claim,
            holds: true
        })
    );

    next_step(&mut actor).await;
    let waited = actor.until(|snapshot| snapshot.script.next == 6).await;
    assert_eq!(
        waited.view.position.time,
        ms(3_080),
        "a second after the step before, two seconds long"
    );

    let wrong = next_step(&mut actor).await;
    assert_eq!(
        wrong.script.claim_result,
        Some(ClaimResult {
            what: StepPart::Answer,
            holds: false
        }),
        "n3 says jam by now"
    );
}

#[tokio::test(start_paused = true)]
async fn a_step_that_fails_says_which_and_why_and_the_script_goes_on() {
    let mut actor = a_lesson();
    while actor.latest().script.next < 7 {
        next_step(&mut actor).await;
        actor.until_wait_ends().await;
    }
    next_step(&mut actor).await;
    let failed = actor.until(|snapshot| snapshot.script.next == 8).await;
    assert_status!(failed, StatusMessage::StepFailed { step: 7, .. });
    assert_eq!(failed.view.position.time, ms(8_080), "it waited in vain");
    assert_eq!(
        failed.clock.state,
        ClockState::Stopped,
        "as it was since the script last spoke"
    );

    let refused = next_step(&mut actor).await;
    let why = CommandError::NotInStatus(NodeStatus::Frozen).to_string();
    assert_eq!(
        refused.session.notification.message,
        Some(StatusMessage::StepFailed { step: 8, why })
    );
    assert_eq!(upcoming_step(&refused), (9, None));

    let end = next_step(&mut actor).await;
    assert_status!(end, StatusMessage::ScriptOver);
    assert_eq!(end.script.next, 9);
}

#[tokio::test(start_paused = true)]
async fn of_two_judgements_the_failing_one_is_shown() {
    let mut scenario = scripted([read_step(2, None, "jam")]);
    scenario.script[0].claim = Some(CONVERGED);
    let judged = next_step(&mut TestActor::new(scenario))
        .await
        .script
        .claim_result
        .clone();
    assert_eq!(
        judged,
        Some(ClaimResult {
            what: StepPart::Answer,
            holds: false
        })
    );
}

#[tokio::test(start_paused = true)]
async fn one_press_performs_one_step_though_its_read_stops_the_clock() {
    let scenario = scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Do(Command::Fault(NodeFault::Freeze, NodeId(0))),
        StepAction::Do(Command::Partition {
            name: None,
            shape: PartitionShape::Link(NodeId(0), NodeId(2)),
        }),
        read_step(2, Some(ConsistencyLevel::One), "tea"),
        StepAction::Say("Stale.".into()),
        StepAction::Say("And why?".into()),
    ]);
    let mut actor = TestActor::with(scenario, AutoPause::Reads);
    for step in 1..=6 {
        let done = next_step(&mut actor).await;
        assert_eq!(done.script.next, step);
        assert_eq!(
            done.clock.state,
            if step < 4 {
                ClockState::Running
            } else {
                ClockState::Stopped
            }
        );
    }
}

#[tokio::test(start_paused = true)]
async fn one_press_performs_one_step_though_its_answer_stops_the_clock_later() {
    let mut scenario = scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Do(Command::Partition {
            name: None,
            shape: PartitionShape::Isolate(NodeId(0)),
        }),
        read_step(2, Some(ConsistencyLevel::Two), "tea"),
        StepAction::Say("Stale.".into()),
        StepAction::Say("And why?".into()),
    ]);
    scenario.clients.push(ClientSpec::new("other", NodeId(2)));
    let mut actor = TestActor::with(scenario, AutoPause::Reads);
    for _ in 0..3 {
        next_step(&mut actor).await;
    }
    let read = actor.until(|snapshot| snapshot.script.next == 3).await;
    assert_eq!(
        (read.view.position.time, read.clock.state),
        (ms(160), ClockState::Stopped)
    );
    assert_eq!(
        read.script.claim_result,
        Some(ClaimResult {
            what: StepPart::Answer,
            holds: true
        })
    );
    assert!(read.clock.run_until.is_none());
    assert_eq!(next_step(&mut actor).await.script.next, 4);
    assert_eq!(next_step(&mut actor).await.script.next, 5);
}

#[tokio::test(start_paused = true)]
async fn repeated_requests_neither_skip_a_step_nor_start_the_clock() {
    let mut actor = TestActor::new(scripted([
        StepAction::Do(write(0, "jam")),
        until(CONVERGED),
        StepAction::Say("So.".into()),
    ]));
    actor.request(SessionRequest::Pause).await;
    next_step(&mut actor).await;
    next_step(&mut actor).await;
    tokio::time::sleep(wall_ms(10)).await;
    for _ in 0..3 {
        assert_eq!(next_step(&mut actor).await.script.next, 1);
    }
    let done = actor.until_wait_ends().await;
    assert_eq!(
        (done.script.next, done.clock.state, done.view.position.time),
        (2, ClockState::Stopped, ms(80))
    );
}

#[tokio::test(start_paused = true)]
async fn a_pause_in_the_middle_of_a_step_holds_and_the_step_goes_on_when_asked() {
    let mut actor = TestActor::new(scripted([
        StepAction::Do(write(0, "jam")),
        until(CONVERGED),
    ]));
    next_step(&mut actor).await;
    next_step(&mut actor).await;
    tokio::time::sleep(wall_ms(10)).await;
    actor.request(SessionRequest::Pause).await;
    assert_eq!(actor.published_in(wall_ms(60_000)).await, 0);
    next_step(&mut actor).await;
    let done = actor.until(|snapshot| snapshot.script.next == 2).await;
    assert_eq!(
        (done.view.position.time, done.clock.state),
        (ms(80), ClockState::Running),
        "the request for the step has ended the pause"
    );
}

#[tokio::test(start_paused = true)]
async fn no_request_during_a_step_breaks_the_script() {
    let interruptions = [
        SessionRequest::Undo,
        SessionRequest::StepBack,
        SessionRequest::Step,
        SessionRequest::SeekTime(ms(0)),
        SessionRequest::ToEnd,
        SessionRequest::RunUntil(Condition::InFlight(CountRange::ZERO), KeyId(0)),
        SessionRequest::Execute(vec![write(1, "egg"), read(2)], CommandSource::Program),
        SessionRequest::Redo,
        SessionRequest::Switch(0),
        SessionRequest::SetSpeed(Speed::NORMAL.faster()),
    ];
    let holds_fig = ReplicaCondition::Holds(Value::text("fig"));
    for interruption in interruptions {
        let mut actor = TestActor::new(scripted([
            StepAction::Do(write(0, "jam")),
            until(CONVERGED),
            StepAction::Do(submit(
                0,
                KeyOperation::write(Value::text("fig")),
                Some(ConsistencyLevel::All),
            )),
            until(Condition::All(vec![
                CONVERGED,
                Condition::Replica {
                    node: NodeId(1),
                    key: X,
                    expected: holds_fig.clone(),
                },
            ])),
            StepAction::Say("Done.".into()),
        ]));
        next_step(&mut actor).await;
        next_step(&mut actor).await;
        tokio::time::sleep(wall_ms(10)).await;
        actor.request(interruption.clone()).await;
        for _ in 0..8 {
            next_step(&mut actor).await;
            actor.until_wait_ends().await;
        }
        let end = actor.latest();
        assert_eq!(
            end.script.said,
            Some(LessonPrompt::Text("Done.".into())),
            "after {interruption:?}"
        );
        assert_eq!(all_held(&end), "fig fig fig", "after {interruption:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_step_performed_in_the_past_says_that_a_branch_starts() {
    let mut actor = TestActor::new(scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Do(write(1, "fig")),
    ]));
    next_step(&mut actor).await;
    actor.after(1_000).await;
    actor.request(SessionRequest::SeekTime(ms(50))).await;
    let branched = next_step(&mut actor).await;
    assert_eq!(branched.run().branches().len(), 1);
    assert_status!(branched, StatusMessage::NewBranch);
}

#[tokio::test(start_paused = true)]
async fn a_step_waits_until_its_client_is_free() {
    let scenario = scripted([
        StepAction::Do(submit(
            0,
            KeyOperation::write(Value::text("jam")),
            Some(ConsistencyLevel::All),
        )),
        read_step(0, None, "jam"),
        StepAction::Do(write(0, "fig")),
    ]);
    let mut actor = TestActor::new(scenario);
    next_step(&mut actor).await;
    let waiting = next_step(&mut actor).await;
    assert_eq!(waiting.script.next, 1);

    let read = actor.until(|snapshot| snapshot.script.next == 2).await;
    assert_eq!(
        (read.view.position.time, read.script.claim_result.clone()),
        (
            ms(160),
            Some(ClaimResult {
                what: StepPart::Answer,
                holds: true
            })
        )
    );

    let claim = Condition::LastRead(ReadCondition::Stale(CountRange::ZERO));
    let already = actor
        .request(SessionRequest::RunUntil(claim, KeyId(0)))
        .await;
    assert_status!(already, StatusMessage::Already(_));
}

#[tokio::test(start_paused = true)]
async fn a_sentence_stops_the_clock_and_goes_when_anything_changes() {
    let scenario = || {
        scripted([
            StepAction::Say("All hold tea.".into()),
            StepAction::Say("Still tea.".into()),
        ])
    };
    let mut actor = TestActor::new(scenario());
    let said = next_step(&mut actor).await;
    assert_eq!(
        (said.clock.state, &said.script.said),
        (
            ClockState::Stopped,
            &Some(LessonPrompt::Text("All hold tea.".into()))
        )
    );

    let written = actor.execute(write(0, "jam")).await;
    assert_eq!(written.script.said, None, "it is no longer so");

    let mut actor = TestActor::new(scenario());
    next_step(&mut actor).await;
    actor.request(SessionRequest::Play).await;
    assert_eq!(
        actor.after(500).await.script.said,
        None,
        "time has passed since"
    );

    let again = next_step(&mut actor).await;
    assert_eq!(
        again.script.said,
        Some(LessonPrompt::Text("Still tea.".into()))
    );
}

#[tokio::test(start_paused = true)]
async fn a_long_pause_in_a_script_takes_little_wall_time() {
    let mut actor = TestActor::new(scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Pause(SimDuration::secs(3_600)),
        read_step(2, None, "jam"),
    ]));
    actor.request(SessionRequest::Pause).await;
    next_step(&mut actor).await;
    next_step(&mut actor).await;
    tokio::time::sleep(wall_ms(1_000)).await;
    let passed = actor.request(SessionRequest::Pause).await;
    assert_eq!(
        (passed.script.next, passed.view.position.time),
        (2, ms(3_600_000))
    );
}

fn sentence_of(snapshot: &Snapshot) -> Option<&str> {
    snapshot.script.said.as_ref().map(LessonPrompt::text)
}

/// One request performs all steps up to the next sentence, and another returns to the previous one.
#[tokio::test(start_paused = true)]
async fn the_script_goes_from_sentence_to_sentence_and_back() {
    let scenario = scripted([
        StepAction::Say("All hold tea.".into()),
        StepAction::Do(write(0, "jam")),
        until(CONVERGED),
        StepAction::Pause(SimDuration::secs(10)),
        StepAction::Say("All hold jam.".into()),
        StepAction::Do(write(1, "egg")),
    ]);
    let mut actor = TestActor::new(scenario);
    assert_eq!(
        sentence_of(&*actor.request(SessionRequest::NextSentence).await),
        Some("All hold tea.")
    );

    let wrote = actor.request(SessionRequest::NextSentence).await;
    assert_eq!(
        (wrote.clock.state, all_held(&wrote)),
        (ClockState::Running, "jam tea tea".into()),
        "one sees it travel"
    );

    let waits = actor.until(|snapshot| snapshot.script.next == 3).await;
    assert_eq!(
        (sentence_of(&waits), all_held(&waits)),
        (None, "jam jam jam".into())
    );

    let began = actor.wall_millis();
    actor.request(SessionRequest::NextSentence).await;
    let shown = actor.until(|snapshot| snapshot.script.said.is_some()).await;
    assert!(
        actor.wall_millis() - began < 1_000,
        "a second request skips the wait"
    );
    assert_eq!(
        (
            sentence_of(&shown),
            shown.clock.state,
            shown.script.prompt_counts
        ),
        (
            Some("All hold jam."),
            ClockState::Stopped,
            PlayheadCount {
                so_far: 2,
                total: 2
            }
        )
    );

    let back = actor.request(SessionRequest::PreviousSentence).await;
    assert_eq!(
        (sentence_of(&back), all_held(&back)),
        (Some("All hold tea."), "tea tea tea".into())
    );
    assert_eq!(
        sentence_of(&*actor.request(SessionRequest::NextSentence).await),
        Some("All hold jam."),
        "the same sentence is shown again"
    );
    assert_eq!(
        all_held(&*actor.request(SessionRequest::NextSentence).await),
        "jam egg jam",
        "to the end of the script"
    );
    assert_status!(
        actor.request(SessionRequest::NextSentence).await,
        StatusMessage::ScriptOver
    );
}

/// Handles `request` to completion, and returns the session's position in the lesson afterwards.
fn position_after(live: &mut LiveSession, request: SessionRequest) -> LessonPosition {
    drop(live.handle(request));
    drop(live.run_to_completion(1_000, usize::MAX, |_| ()));
    let snapshot = live.snapshot();
    LessonPosition {
        next_step: snapshot.script.next,
        run_position: snapshot.view.position,
        sentence: sentence_of(&snapshot).map(str::to_owned),
    }
}

#[derive(Debug, PartialEq)]
struct LessonPosition {
    next_step: usize,
    run_position: RunPosition,
    sentence: Option<String>,
}

#[test]
fn a_resumed_lesson_equals_an_uninterrupted_one() {
    for name in laggard_testkit::sample(laggard_testkit::lesson_names(), 5) {
        let scenario = Arc::new(built_in(name));
        let start = SessionOptions {
            seed: scenario.seed,
            auto_pause: AutoPause::Reads,
            clock: ClockState::Running,
        };
        let fresh = || LiveSession::new(Arc::clone(&scenario), start);
        let mut played = fresh();
        let mut sentences = 0;
        while played.snapshot().script.next < scenario.script.len() {
            let position = position_after(&mut played, SessionRequest::NextSentence);
            let mut resumed = fresh();
            assert_eq!(
                position_after(
                    &mut resumed,
                    SessionRequest::RunScriptTo(position.next_step)
                ),
                position,
                "{name}"
            );
            let before = position_after(&mut played, SessionRequest::PreviousSentence);
            assert_eq!(
                position_after(&mut resumed, SessionRequest::PreviousSentence),
                before,
                "{name}: one goes back, too"
            );
            assert_eq!(
                position_after(&mut played, SessionRequest::NextSentence),
                position,
                "{name}"
            );
            sentences += 1;
        }

        assert!(sentences > 3, "{name}");
    }
}
