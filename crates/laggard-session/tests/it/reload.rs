//! Reloading a changed preset replays the script up to the same step, without the user's commands.

use std::sync::Arc;

use laggard_run::CommandSource;
use laggard_session::{
    AutoPause, LiveSession, SessionOptions, SessionRequest as Request, encode_session,
};
use laggard_sim::{
    ClientId, KeyId, NodeId, RunPosition, SimDuration, SimTime,
    action::{ClientOperation, Command, KeyOperation, NodeFault},
    data::Value,
};
use laggard_testkit::scenario;
use laggard_view::{
    ClockState, GoalAttempt, GoalProgress, MaskedSnapshot, Snapshot, Speed,
    sentences::ReloadProblem,
};

const CLUSTER: &str = "title: T
cluster: {replicas: [ams, bern, cork]}
network: {latency: 200ms}
clients: [{name: ida, at: ams}, {name: tom, at: bern}]
data: {seat: free, row: one}
";

const SCRIPT: &str = "script:
  - say: One seat is free.
  - write: {by: ida, key: seat, value: ida}
  - say: Ida books it.
  - until: converged
  - say: Now all know.
    claim: {replica: bern, key: seat, holds: ida}
  - pause: 3s
  - say: The end.
";

fn open(text: &str) -> LiveSession {
    let scenario = Arc::new(scenario(text));
    let start = SessionOptions {
        seed: scenario.seed,
        auto_pause: AutoPause::Never,
        clock: ClockState::Stopped,
    };
    LiveSession::opened(scenario, start)
}

/// Handles `request`, and runs until the session has nothing left to do for it.
fn handle(live: &mut LiveSession, request: Request) {
    drop(live.handle(request));
    drop(live.run_to_completion(1_000, 1_000_000, |_| ()));
}

/// Opens the preset, and plays its script up to the given sentence.
fn at_sentence(text: &str, sentence: usize) -> LiveSession {
    let mut live = open(text);
    for _ in 0..sentence {
        handle(&mut live, Request::NextSentence);
    }
    live
}

fn user_command(command: Command) -> Request {
    Request::Execute(vec![command], CommandSource::Key("a key".into()))
}

fn operation(client: usize, node: usize, key: usize, action: KeyOperation) -> Request {
    user_command(Command::Submit(ClientOperation {
        node: Some(NodeId::at(node)),
        ..ClientOperation::new(ClientId::at(client), KeyId::at(key), action)
    }))
}

fn write(value: &str) -> KeyOperation {
    KeyOperation::write(Value::text(value))
}

fn wait(millis: u64) -> Request {
    Request::Wait(SimDuration::millis(millis))
}

fn reload(live: &mut LiveSession, text: &str) -> Snapshot {
    let scenario = Arc::new(scenario(text));
    drop(live.handle(Request::Reload(Arc::clone(&scenario), scenario.seed)));
    let snapshot = live.snapshot();
    assert!(Arc::ptr_eq(&snapshot.scenario, &scenario));
    snapshot
}

fn sentence_of(snapshot: &Snapshot) -> Option<&str> {
    Some(snapshot.script.said.as_ref()?.text())
}

fn problems(snapshot: &Snapshot) -> &[ReloadProblem] {
    &snapshot
        .session
        .reload_report
        .as_ref()
        .expect("a report")
        .problems
}

fn millis(time: SimTime) -> u64 {
    time.0 / 1_000_000
}

/// Returns the run and the user's position in it as text, for comparisons.
fn state(snapshot: &Snapshot) -> String {
    let run = snapshot.run();
    let MaskedSnapshot {
        script,
        clock,
        playhead,
        ..
    } = &**snapshot;
    let Snapshot {
        findings,
        comparison,
        ..
    } = snapshot;
    let script_state = (
        script.next,
        script.performed,
        &script.said,
        &script.waits_for,
        &script.judged,
    );
    format!(
        "{:#?}",
        (
            run.position(),
            playhead.branch_end,
            script_state,
            clock.state,
            comparison.is_some(),
            findings.tally,
            run.log()
        )
    )
}

#[test]
fn a_new_comment_changes_nothing_wherever_the_user_stands() {
    for name in laggard_testkit::sample(laggard_testkit::preset_names(), 16) {
        let text = laggard_testkit::preset_text(name);
        let mut plain = open(text);
        let mut reloaded = open(text);
        let next = || Request::NextSentence;
        let back = || Request::PreviousSentence;
        let requests = [
            next(),
            next(),
            wait(130),
            next(),
            next(),
            back(),
            back(),
            next(),
            next(),
            next(),
        ];
        for (index, request) in requests.into_iter().enumerate() {
            handle(&mut plain, request.clone());
            handle(&mut reloaded, request);
            if plain.timeline().end().step > 20_000 {
                break;
            }
            let after = reload(&mut reloaded, &format!("{text}\n# save {index}\n"));
            assert_eq!(
                state(&after),
                state(&plain.snapshot()),
                "{name}, request {index}"
            );
        }
    }
}

#[test]
fn the_author_stays_at_the_sentence_whatever_changes_around_it() {
    let text = format!("{CLUSTER}{SCRIPT}");
    for (from, to, sentence) in [
        (
            "Now all know.",
            "Quite other words.",
            Some("Quite other words."),
        ),
        (
            "  - say: One",
            "  - say: Hello.\n  - pause: 1s\n  - say: One",
            Some("Now all know."),
        ),
        ("  - say: Ida books it.\n", "", Some("Now all know.")),
        (
            "  - say: Now all know.",
            "  - say: Wait.\n  - say: Now all three know.",
            Some("Now all three know."),
        ),
        (
            "  - pause: 3s",
            "  - say: Now all know more.\n  - pause: 3s",
            Some("Now all know."),
        ),
        (
            "  - say: Now all know.\n    claim: {replica: bern, key: seat, holds: ida}\n",
            "",
            None,
        ),
    ] {
        let mut live = at_sentence(&text, 3);
        let snapshot = reload(&mut live, &text.replace(from, to));
        assert_eq!(
            (sentence_of(&snapshot), problems(&snapshot)),
            (sentence, &[][..]),
            "{to}"
        );
        assert!(snapshot.run().simulation().converged() && !snapshot.clock.is_running());
    }
}

#[test]
fn the_playhead_keeps_its_distance_from_the_sentence() {
    let text = format!("{CLUSTER}{SCRIPT}");
    for latency in [50, 900] {
        let changed = text.replace("200ms", &format!("{latency}ms"));
        let mut live = at_sentence(&text, 3);
        let mut expected = at_sentence(&changed, 3);
        handle(&mut live, wait(30));
        handle(&mut expected, wait(30));
        let snapshot = reload(&mut live, &changed);
        assert_eq!(state(&snapshot), state(&expected.snapshot()));
        assert_eq!(millis(snapshot.view.position.time), latency + 30);
    }
}

#[test]
fn a_running_script_goes_on_to_its_next_sentence() {
    let text = format!("{CLUSTER}{SCRIPT}");
    for (pause, clock) in [
        (3, ClockState::Running),
        (5, ClockState::Stopped),
        (1, ClockState::Running),
    ] {
        let mut live = at_sentence(&text, 3);
        let began = live.timeline().position().time;
        drop(live.handle(Request::NextSentence));
        live.advance(began + SimDuration::secs(2), 1_000);
        if clock == ClockState::Stopped {
            drop(live.handle(Request::Pause));
        }
        let snapshot = reload(&mut live, &text.replace("3s", &format!("{pause}s")));
        assert_eq!(
            snapshot.view.position.time,
            began + SimDuration::secs(pause.min(2))
        );
        assert_eq!(
            snapshot.clock.state,
            if pause < 2 {
                ClockState::Stopped
            } else {
                clock
            }
        );

        handle(&mut live, Request::Frame);
        let snapshot = live.snapshot();
        assert_eq!(
            (sentence_of(&snapshot), snapshot.view.position.time),
            (Some("The end."), began + SimDuration::secs(pause))
        );
    }
}

#[test]
fn failed_claims_and_steps_are_reported_with_their_lines() {
    let text = format!("{CLUSTER}{SCRIPT}");
    let snapshot = reload(
        &mut at_sentence(&text, 4),
        &text.replace("until: converged", "heal: all"),
    );
    assert_eq!(sentence_of(&snapshot), Some("The end."));
    let reported = problems(&snapshot);
    assert!(
        matches!(
            reported,
            [
                ReloadProblem::StepFails { line: 10, .. },
                ReloadProblem::ClaimFails { line: 11, .. }
            ]
        ),
        "{reported:?}"
    );
}

#[test]
fn the_commands_of_the_user_are_left_out_and_the_report_says_so() {
    let text = format!("{CLUSTER}{SCRIPT}");
    let mut live = at_sentence(&text, 3);
    let mut expected = at_sentence(&text, 3);
    let crash = user_command(Command::Fault(NodeFault::Crash, NodeId(0)));
    let faster = Request::SetSpeed(Speed::NORMAL.faster());
    for request in [
        Request::Pause,
        crash,
        wait(500),
        operation(1, 1, 1, write("two")),
        faster,
    ] {
        handle(&mut live, request);
    }
    handle(&mut expected, wait(500));

    let snapshot = reload(&mut live, &text);
    assert_eq!(state(&snapshot), state(&expected.snapshot()));
    assert_eq!(problems(&snapshot), [ReloadProblem::OwnCommandsGone]);
    assert_eq!(snapshot.clock.speed, Speed::NORMAL.faster());
    assert_eq!(problems(&reload(&mut live, &text)), []);
}

#[test]
fn the_playhead_stays_in_the_past_and_lost_branches_are_reported() {
    let mut live = open(CLUSTER);
    let back = || Request::SeekTime(SimTime(400_000_000));
    for (value, delay) in [("ida", 1_000), ("tom", 500)] {
        for request in [
            wait(delay),
            operation(0, 0, 0, write(value)),
            wait(1_500),
            back(),
        ] {
            handle(&mut live, request);
        }
    }

    let snapshot = reload(&mut live, &CLUSTER.replace("200ms", "300ms"));
    assert_eq!(millis(snapshot.view.position.time), 400);
    assert_eq!(millis(snapshot.playhead.branch_end.time), 2_400);
    assert_eq!(
        problems(&snapshot),
        [ReloadProblem::OwnCommandsGone, ReloadProblem::BranchesGone]
    );
}

#[test]
fn an_attempt_begins_again_with_the_changed_goal() {
    let goal = "lesson: {minutes: 1, predict: P, rule: R., goal: {say: G., actions: 2, \
                reached: {replica: bern, key: seat, holds: ida}, solution: [write: {by: ida, key: seat, value: ida}]}}";
    let text = format!("{CLUSTER}{goal}\n{}", SCRIPT.replace("say", "note"));
    let mut live = open(&text);
    for request in [Request::Try, operation(0, 0, 0, write("tom")), wait(1_000)] {
        handle(&mut live, request);
    }
    let progress = |snapshot: Snapshot| {
        snapshot
            .session
            .goal_attempt
            .as_ref()
            .map(GoalAttempt::progress)
    };
    let more = text.replace("actions: 2", "actions: 4");
    assert_eq!(
        progress(reload(&mut live, &more)),
        Some(GoalProgress::ActionsLeft(4))
    );
}

#[test]
fn a_saved_session_keeps_its_playhead_and_its_future() {
    let mut live = open(CLUSTER);
    for request in [
        wait(100),
        operation(0, 0, 0, write("ida")),
        wait(900),
        operation(1, 1, 0, write("tom")),
    ] {
        handle(&mut live, request);
    }

    let text = encode_session(live.snapshot().run()).expect("a session");
    let mut live = open(&text);
    handle(&mut live, Request::SeekTime(SimTime(500_000_000)));
    let before = state(&live.snapshot());
    assert_eq!(
        state(&reload(&mut live, &text.replace("title: T", "title: U"))),
        before
    );
}

#[test]
fn a_goal_that_held_for_a_moment_is_still_reached_after_a_seek_back_and_forth() {
    let goal = "{say: G, reached: diverged, actions: 1, solution: [write: {key: row, value: 1}]}";
    let mut live = open(&format!(
        "{CLUSTER}lesson: {{minutes: 1, predict: P, rule: R, goal: {goal}}}\n"
    ));
    let action = KeyOperation::write(Value::text("ida"));
    let write = ClientOperation::new(ClientId(0), KeyId(0), action);
    let mut progress = Vec::new();
    let wait = Request::Wait(SimDuration::secs(1));
    let home = Request::Seek(RunPosition::default());
    for request in [
        Request::Try,
        user_command(Command::Submit(write)),
        wait,
        home,
        Request::ToEnd,
        Request::Undo,
    ] {
        handle(&mut live, request);
        progress.extend(
            live.snapshot()
                .session
                .goal_attempt
                .as_ref()
                .map(GoalAttempt::progress),
        );
    }

    let open = GoalProgress::ActionsLeft(1);
    let reached = GoalProgress::Reached(1);
    assert_eq!(progress, [open, reached, reached, open, reached, open]);
}
