//! Playing a preset's script step by step, while the user sends other requests.

use laggard_lab::{
    ClockState, Laboratory, LaboratoryOptions, LaboratoryRequest, Snapshot, StaleReadAction,
    StatusMessage,
};
use laggard_run::script::LessonPrompt;
use laggard_sim::{
    CommandError, KeyId, NodeId, RunPosition, SimDuration,
    action::{
        Command, Condition, ConsistencyLevel, CountRange, KeyOperation, NodeFault, NodeStatus,
        ReadCondition, ReplicaCondition,
    },
    data::Value,
    scenario::{PredictionChoice, StepAction, StepTiming},
};

use crate::actor::stage::{Stage, X, all_held, ask, ms, read, scripted, wall_ms, write};

const CONVERGED: Condition = Condition::Converged { within: None };

/// Returns a step that reads at replica `at` and expects the value `returns`.
fn reads(at: u16, level: Option<ConsistencyLevel>, returns: &str) -> StepAction {
    StepAction::Request {
        command: ask(at, KeyOperation::Read, level),
        returns: Some(vec![Value::text(returns)]),
    }
}

fn until(condition: Condition) -> StepAction {
    StepAction::Until(condition, SimDuration::secs(5))
}

async fn next(stage: &mut Stage) -> std::sync::Arc<Snapshot> {
    stage.ask(LaboratoryRequest::NextStep).await
}

/// Returns the index and the description of the script's next step.
fn stands(snapshot: &Snapshot) -> (usize, Option<&str>) {
    (snapshot.script.next, snapshot.script.upcoming.as_deref())
}

fn a_lesson() -> Stage {
    let choices = vec![
        PredictionChoice {
            letter: 'a',
            text: "tea".into(),
        },
        PredictionChoice {
            letter: 'b',
            text: "jam".into(),
        },
    ];
    let mut scenario = scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Predict {
            question: "What will n3 say?".into(),
            choices,
        },
        reads(2, None, "tea"),
        until(CONVERGED),
        StepAction::Say("Now all agree.".into()),
        StepAction::Pause(SimDuration::secs(2)),
        reads(2, None, "tea"),
        until(Condition::LostWrites(CountRange::at_least(1))),
        StepAction::Do(Command::Fault(NodeFault::Thaw, NodeId(0))),
    ]);
    scenario.script[4].claim = Some(CONVERGED);
    scenario.script[5].timing = StepTiming::After(SimDuration::secs(1));
    Stage::new(scenario)
}

#[tokio::test(start_paused = true)]
async fn a_script_is_performed_step_by_step() {
    let mut stage = a_lesson();
    let first = stage.ask(LaboratoryRequest::Pause).await;
    assert_eq!(stands(&first), (0, Some("write")));
    let wrote = next(&mut stage).await;
    assert_eq!(
        (stands(&wrote), all_held(&wrote)),
        ((1, Some("ask")), "jam tea tea".into())
    );
    assert_eq!(wrote.events[0].cause.as_deref(), Some("line 1"));
    let asked = next(&mut stage).await;
    assert!(
        matches!(&asked.script.said, Some(LessonPrompt::Question { choices, .. }) if choices.len() == 2)
    );
    let read = next(&mut stage).await;
    assert_eq!(
        (stands(&read), &read.script.claim_result),
        (
            (3, Some("run until converged")),
            &Some(("the answer".into(), true))
        )
    );
    assert_eq!(read.clock, ClockState::Stopped);
    let under_way = next(&mut stage).await;
    assert_eq!(
        (under_way.clock, under_way.script.next),
        (ClockState::Running, 3)
    );
    assert_eq!(
        under_way.run_until.as_deref(),
        Some("this step is done: run until converged")
    );
    let reached = stage.until(|snapshot| snapshot.script.next == 4).await;
    assert_eq!(
        (reached.clock, reached.view.position.at),
        (ClockState::Stopped, ms(80)),
        "it stands again"
    );
    let said = next(&mut stage).await;
    assert_eq!(
        said.script.said,
        Some(LessonPrompt::Text("Now all agree.".into()))
    );
    assert_eq!(said.script.claim_result, Some(("the claim".into(), true)));
    next(&mut stage).await;
    let waited = stage.until(|snapshot| snapshot.script.next == 6).await;
    assert_eq!(
        waited.view.position.at,
        ms(3_080),
        "a second after the step before, two seconds long"
    );
    let wrong = next(&mut stage).await;
    assert_eq!(
        wrong.script.claim_result,
        Some(("the answer".into(), false)),
        "n3 says jam by now"
    );
}

#[tokio::test(start_paused = true)]
async fn a_step_that_fails_says_which_and_why_and_the_script_goes_on() {
    let mut stage = a_lesson();
    while stage.latest().script.next < 7 {
        next(&mut stage).await;
        stage.until(|snapshot| snapshot.run_until.is_none()).await;
    }
    next(&mut stage).await;
    let failed = stage.until(|snapshot| snapshot.script.next == 8).await;
    assert_says!(failed, StatusMessage::StepFailed { step: 7, .. });
    assert_eq!(failed.view.position.at, ms(8_080), "it waited in vain");
    assert_eq!(
        failed.clock,
        ClockState::Stopped,
        "as it was since the script last spoke"
    );
    let refused = next(&mut stage).await;
    let why = CommandError::NotInStatus(NodeStatus::Frozen).to_string();
    assert_eq!(
        refused.notification.message,
        Some(StatusMessage::StepFailed { step: 8, why })
    );
    assert_eq!(stands(&refused), (9, None));
    let end = next(&mut stage).await;
    assert_says!(end, StatusMessage::ScriptOver);
    assert_eq!(end.script.next, 9);
}

#[tokio::test(start_paused = true)]
async fn of_two_judgements_the_failing_one_is_shown() {
    let mut scenario = scripted([reads(2, None, "jam")]);
    scenario.script[0].claim = Some(CONVERGED);
    let judged = next(&mut Stage::new(scenario))
        .await
        .script
        .claim_result
        .clone();
    assert_eq!(judged, Some(("the answer".into(), false)));
}

#[tokio::test(start_paused = true)]
async fn one_press_performs_one_step_though_its_read_stops_the_clock() {
    let scenario = scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Do(Command::Fault(NodeFault::Freeze, NodeId(0))),
        StepAction::Do(Command::Partition {
            name: None,
            shape: laggard_sim::net::PartitionShape::Link(NodeId(0), NodeId(2)),
        }),
        reads(2, Some(ConsistencyLevel::One), "tea"),
        StepAction::Say("Stale.".into()),
        StepAction::Say("And why?".into()),
    ]);
    let mut stage = Stage::with(scenario, StaleReadAction::Pause);
    for step in 1..=6 {
        let done = next(&mut stage).await;
        assert_eq!(done.script.next, step);
        assert_eq!(
            done.clock,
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
            shape: laggard_sim::net::PartitionShape::Isolate(NodeId(0)),
        }),
        reads(2, Some(ConsistencyLevel::Two), "tea"),
        StepAction::Say("Stale.".into()),
        StepAction::Say("And why?".into()),
    ]);
    scenario
        .clients
        .push(laggard_sim::action::ClientSpec::new("other", NodeId(2)));
    let mut stage = Stage::with(scenario, StaleReadAction::Pause);
    for _ in 0..3 {
        next(&mut stage).await;
    }
    let read = stage.until(|snapshot| snapshot.script.next == 3).await;
    assert_eq!(
        (read.view.position.at, read.clock),
        (ms(160), ClockState::Stopped)
    );
    assert_eq!(read.script.claim_result, Some(("the answer".into(), true)));
    assert!(read.run_until.is_none());
    assert_eq!(next(&mut stage).await.script.next, 4);
    assert_eq!(next(&mut stage).await.script.next, 5);
}

#[tokio::test(start_paused = true)]
async fn impatience_neither_skips_a_step_nor_starts_the_clock() {
    let mut stage = Stage::new(scripted([
        StepAction::Do(write(0, "jam")),
        until(CONVERGED),
        StepAction::Say("So.".into()),
    ]));
    stage.ask(LaboratoryRequest::Pause).await;
    next(&mut stage).await;
    next(&mut stage).await;
    tokio::time::sleep(wall_ms(10)).await;
    for _ in 0..3 {
        assert_eq!(next(&mut stage).await.script.next, 1);
    }
    let done = stage.until(|snapshot| snapshot.run_until.is_none()).await;
    assert_eq!(
        (done.script.next, done.clock, done.view.position.at),
        (2, ClockState::Stopped, ms(80))
    );
}

#[tokio::test(start_paused = true)]
async fn a_pause_in_the_middle_of_a_step_holds_and_the_step_goes_on_when_asked() {
    let mut stage = Stage::new(scripted([
        StepAction::Do(write(0, "jam")),
        until(CONVERGED),
    ]));
    next(&mut stage).await;
    next(&mut stage).await;
    tokio::time::sleep(wall_ms(10)).await;
    stage.ask(LaboratoryRequest::Pause).await;
    assert_eq!(stage.published_in(wall_ms(60_000)).await, 0);
    next(&mut stage).await;
    let done = stage.until(|snapshot| snapshot.script.next == 2).await;
    assert_eq!(
        (done.view.position.at, done.clock),
        (ms(80), ClockState::Stopped),
        "as the person left it"
    );
}

#[tokio::test(start_paused = true)]
async fn nothing_that_people_do_meanwhile_breaks_a_step() {
    let meddling = [
        LaboratoryRequest::Undo,
        LaboratoryRequest::StepBack,
        LaboratoryRequest::Step,
        LaboratoryRequest::SeekTime(ms(0)),
        LaboratoryRequest::ToEnd,
        LaboratoryRequest::RunUntil(Condition::InFlight(CountRange::ZERO), KeyId(0)),
        LaboratoryRequest::Execute(
            vec![write(1, "egg"), read(2)],
            laggard_run::CommandSource::Program,
        ),
        LaboratoryRequest::Redo,
        LaboratoryRequest::Switch(0),
        LaboratoryRequest::SetSpeed(laggard_lab::Speed::NORMAL.faster()),
    ];
    let holds_fig = ReplicaCondition::Holds(Value::text("fig"));
    for meddle in meddling {
        let mut stage = Stage::new(scripted([
            StepAction::Do(write(0, "jam")),
            until(CONVERGED),
            StepAction::Do(ask(
                0,
                KeyOperation::Write {
                    value: Value::text("fig"),
                    context: laggard_sim::action::CausalContext::Last,
                    stamp: None,
                },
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
        next(&mut stage).await;
        next(&mut stage).await;
        tokio::time::sleep(wall_ms(10)).await;
        stage.ask(meddle.clone()).await;
        for _ in 0..8 {
            next(&mut stage).await;
            stage.until(|snapshot| snapshot.run_until.is_none()).await;
        }
        let end = stage.latest();
        assert_eq!(
            end.script.said,
            Some(LessonPrompt::Text("Done.".into())),
            "after {meddle:?}"
        );
        assert_eq!(all_held(&end), "fig fig fig", "after {meddle:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_step_performed_in_the_past_says_that_a_branch_starts() {
    let mut stage = Stage::new(scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Do(write(1, "fig")),
    ]));
    next(&mut stage).await;
    stage.after(1_000).await;
    stage.ask(LaboratoryRequest::SeekTime(ms(50))).await;
    let branched = next(&mut stage).await;
    assert_eq!(branched.run.branches().len(), 1);
    assert_says!(branched, StatusMessage::NewBranch);
}

#[tokio::test(start_paused = true)]
async fn a_step_waits_until_its_client_is_free() {
    let scenario = scripted([
        StepAction::Do(ask(
            0,
            KeyOperation::Write {
                value: Value::text("jam"),
                context: laggard_sim::action::CausalContext::Last,
                stamp: None,
            },
            Some(ConsistencyLevel::All),
        )),
        reads(0, None, "jam"),
        StepAction::Do(write(0, "fig")),
    ]);
    let mut stage = Stage::new(scenario);
    next(&mut stage).await;
    let waiting = next(&mut stage).await;
    assert_eq!(waiting.script.next, 1);
    let read = stage.until(|snapshot| snapshot.script.next == 2).await;
    assert_eq!(
        (read.view.position.at, read.script.claim_result.clone()),
        (ms(160), Some(("the answer".into(), true)))
    );
    let claim = Condition::LastRead(ReadCondition::Stale(CountRange::ZERO));
    let already = stage
        .ask(LaboratoryRequest::RunUntil(claim, KeyId(0)))
        .await;
    assert_says!(already, StatusMessage::Already(_));
}

#[tokio::test(start_paused = true)]
async fn a_sentence_stops_the_clock_and_goes_when_anything_changes() {
    let scenario = || {
        scripted([
            StepAction::Say("All hold tea.".into()),
            StepAction::Say("Still tea.".into()),
        ])
    };
    let mut stage = Stage::new(scenario());
    let said = next(&mut stage).await;
    assert_eq!(
        (said.clock, &said.script.said),
        (
            ClockState::Stopped,
            &Some(LessonPrompt::Text("All hold tea.".into()))
        )
    );
    let written = stage.give(write(0, "jam")).await;
    assert_eq!(written.script.said, None, "it is no longer so");
    let mut stage = Stage::new(scenario());
    next(&mut stage).await;
    stage.ask(LaboratoryRequest::Play).await;
    assert_eq!(
        stage.after(500).await.script.said,
        None,
        "time has passed since"
    );
    let again = next(&mut stage).await;
    assert_eq!(
        again.script.said,
        Some(LessonPrompt::Text("Still tea.".into()))
    );
}

#[tokio::test(start_paused = true)]
async fn an_hour_that_a_script_lets_pass_is_not_sat_through() {
    let mut stage = Stage::new(scripted([
        StepAction::Do(write(0, "jam")),
        StepAction::Pause(SimDuration::secs(3_600)),
        reads(2, None, "jam"),
    ]));
    stage.ask(LaboratoryRequest::Pause).await;
    next(&mut stage).await;
    next(&mut stage).await;
    tokio::time::sleep(wall_ms(1_000)).await;
    let passed = stage.ask(LaboratoryRequest::Pause).await;
    assert_eq!(
        (passed.script.next, passed.view.position.at),
        (2, ms(3_600_000))
    );
}

fn said(snapshot: &Snapshot) -> Option<&str> {
    snapshot.script.said.as_ref().map(LessonPrompt::text)
}

/// One request performs all steps up to the next sentence, and another returns to the previous one.
#[tokio::test(start_paused = true)]
async fn the_story_goes_from_sentence_to_sentence_and_back() {
    let scenario = scripted([
        StepAction::Say("All hold tea.".into()),
        StepAction::Do(write(0, "jam")),
        until(CONVERGED),
        StepAction::Pause(SimDuration::secs(10)),
        StepAction::Say("All hold jam.".into()),
        StepAction::Do(write(1, "egg")),
    ]);
    let mut stage = Stage::new(scenario);
    assert_eq!(
        said(&*stage.ask(LaboratoryRequest::NextSentence).await),
        Some("All hold tea.")
    );
    let wrote = stage.ask(LaboratoryRequest::NextSentence).await;
    assert_eq!(
        (wrote.clock, all_held(&wrote)),
        (ClockState::Running, "jam tea tea".into()),
        "one sees it travel"
    );
    let waits = stage.until(|snapshot| snapshot.script.next == 3).await;
    assert_eq!(
        (said(&waits), all_held(&waits)),
        (None, "jam jam jam".into())
    );
    let began = stage.wall_millis();
    stage.ask(LaboratoryRequest::NextSentence).await;
    let told = stage.until(|snapshot| snapshot.script.said.is_some()).await;
    assert!(
        stage.wall_millis() - began < 1_000,
        "who presses again does not wait"
    );
    assert_eq!(
        (said(&told), told.clock, told.script.prompt_counts),
        (Some("All hold jam."), ClockState::Stopped, (2, 2))
    );
    let back = stage.ask(LaboratoryRequest::PreviousSentence).await;
    assert_eq!(
        (said(&back), all_held(&back)),
        (Some("All hold tea."), "tea tea tea".into())
    );
    assert_eq!(
        said(&*stage.ask(LaboratoryRequest::NextSentence).await),
        Some("All hold jam."),
        "what was told is told again"
    );
    assert_eq!(
        all_held(&*stage.ask(LaboratoryRequest::NextSentence).await),
        "jam egg jam",
        "to the end of the script"
    );
    assert_says!(
        stage.ask(LaboratoryRequest::NextSentence).await,
        StatusMessage::ScriptOver
    );
}

/// Handles `request` to completion, and returns where the laboratory then is.
fn asked(
    laboratory: &mut Laboratory,
    request: LaboratoryRequest,
) -> (usize, RunPosition, Option<String>) {
    drop(laboratory.handle(request));
    drop(laboratory.run_to_completion(1_000, usize::MAX, |_| ()));
    let snapshot = laboratory.snapshot();
    (
        snapshot.script.next,
        snapshot.view.position,
        said(&snapshot).map(str::to_owned),
    )
}

#[test]
fn a_lesson_goes_on_where_it_was_left_as_if_it_had_never_been() {
    for name in laggard_testkit::lesson_names() {
        let scenario = std::sync::Arc::new(
            laggard_preset::parse(name, laggard_testkit::preset_text(name).as_bytes())
                .expect("built in"),
        );
        let start = LaboratoryOptions {
            seed: scenario.seed,
            first_stale_read: StaleReadAction::Pause,
            clock: ClockState::Running,
        };
        let fresh = || Laboratory::new(std::sync::Arc::clone(&scenario), start);
        let mut told = fresh();
        let mut places = 0;
        while told.snapshot().script.next < scenario.script.len() {
            let place = asked(&mut told, LaboratoryRequest::NextSentence);
            let mut left = fresh();
            assert_eq!(
                asked(&mut left, LaboratoryRequest::RunScriptTo(place.0)),
                place,
                "{name}"
            );
            let before = asked(&mut told, LaboratoryRequest::PreviousSentence);
            assert_eq!(
                asked(&mut left, LaboratoryRequest::PreviousSentence),
                before,
                "{name}: one goes back, too"
            );
            assert_eq!(
                asked(&mut told, LaboratoryRequest::NextSentence),
                place,
                "{name}"
            );
            places += 1;
        }
        assert!(places > 3, "{name}");
    }
}
