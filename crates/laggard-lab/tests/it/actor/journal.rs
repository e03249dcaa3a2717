//! A journal restores its session: the run, the position in the script, and the class.
//!
//! These tests abort the actor's task, so that it cannot clean up, as if its process were killed.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_lab::{
    CallError, ExternalCall, JournalFolder, LaboratoryRequest as Request, PausedClockPolicy,
    Snapshot, StatusMessage, class::participants::Classroom, encode_session,
};
use laggard_run::{CommandSource, script::LessonPrompt};
use laggard_sim::{
    NodeId, Seed,
    action::{CausalContext, ClientSpec, KeyOperation},
    data::Value,
    scenario::Scenario,
};
use proptest::{
    prelude::Rng as _,
    test_runner::{RngAlgorithm, TestRng},
};

use crate::actor::stage::{Stage, latency, read, write};

/// Returns an empty folder for the journals of one test.
fn folder(name: &str) -> JournalFolder {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("journals")
        .join(name);
    let _ = fs::remove_dir_all(&folder);
    JournalFolder(folder)
}

fn preset(name: &str) -> Scenario {
    laggard_preset::parse(name, laggard_testkit::preset_text(name).as_bytes())
        .expect("a built-in preset")
}

fn files(folder: &JournalFolder) -> Vec<PathBuf> {
    fs::read_dir(&folder.0)
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.path())
        .collect()
}

async fn kill(stage: Stage) {
    stage.task.abort();
    drop(stage.task.await);
}

/// Kills the actor, and resumes its journal in another one.
async fn kill_and_resume(stage: Stage, folder: &JournalFolder, class: &Arc<Classroom>) -> Stage {
    kill(stage).await;
    let (run, file) = folder
        .last_session(None)
        .expect("a session")
        .open()
        .expect("a valid journal");
    let mut stage = Stage::with_journal(preset("quorum"), folder, class);
    stage.handle.resume(Arc::new(run), file);
    stage
        .until(|it| matches!(it.notification.message, Some(StatusMessage::Resumed(_))))
        .await;
    stage
}

/// Returns the log and the state of the run as text, for comparisons.
fn run_of(snapshot: &Snapshot) -> String {
    let log: Vec<_> = snapshot.run.log().iter().collect();
    format!(
        "{log:#?} {:?} {:?} {:?}",
        snapshot.view, snapshot.tally, snapshot.operations
    )
}

#[tokio::test(start_paused = true)]
async fn the_run_comes_back_after_commands_undos_and_branches() {
    for seed in 0..40 {
        let folder = folder("random");
        let class = Arc::default();
        let mut stage = Stage::with_journal(preset("split-brain"), &folder, &class);
        let mut rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[seed; 32]);
        stage.give(latency(90)).await;
        for _ in 0..3 {
            for number in 0..15 {
                let give = |command| Request::Execute(vec![command], CommandSource::Program);
                let node = u16::try_from(rng.next_u32() % 3).expect("a small number");
                let request = match rng.next_u32() % 11 {
                    0..3 => give(write(node, &format!("v{number}"))),
                    3 => give(read(node)),
                    4 => Request::Undo,
                    5 => Request::Redo,
                    6 => Request::StepBack,
                    7 => Request::Switch(0),
                    8 => Request::NextSentence,
                    _ => Request::Play,
                };
                stage.ask(request).await;
                stage.after((rng.next_u32() % 300).into()).await;
            }
            let before = stage.ask(Request::ToEnd).await;
            stage = kill_and_resume(stage, &folder, &class).await;
            assert_eq!(run_of(&stage.latest()), run_of(&before), "seed {seed}");
        }
        assert_eq!(
            files(&folder).len(),
            1,
            "a resumed session goes on in its file"
        );
    }
}

/// Returns the progress of the script and the state of the run as text, for comparisons.
fn story_of(snapshot: &Snapshot) -> String {
    let script = &snapshot.script;
    let compares = snapshot.comparison.is_some();
    format!(
        "{} {:?} {:?} {:?} {compares} {}",
        script.next,
        script.said,
        script.judged,
        script.claim_result,
        run_of(snapshot)
    )
}

/// Plays the script up to its next sentence.
async fn next_sentence(stage: &mut Stage) -> Arc<Snapshot> {
    stage.ask(Request::NextSentence).await;
    stage
        .until(|it| !it.is_running() && it.run_until.is_none() && it.replay_status.is_none())
        .await
}

#[tokio::test(start_paused = true)]
async fn a_lesson_that_is_killed_at_every_sentence_and_between_them_tells_the_same() {
    for name in laggard_testkit::lesson_names() {
        let folder = folder("lessons");
        let class = Arc::default();
        let mut calm = Stage::new(preset(name));
        let mut killed = Stage::with_journal(preset(name), &folder, &class);
        loop {
            let expected = next_sentence(&mut calm).await;
            if killed.ask(Request::NextSentence).await.run_until.is_some()
                && expected.script.next > 3
            {
                killed = kill_and_resume(killed, &folder, &class).await;
                next_sentence(&mut killed).await;
            }
            killed
                .until(|it| !it.is_running() && it.run_until.is_none())
                .await;
            killed = kill_and_resume(killed, &folder, &class).await;
            let resumed = killed.until(|it| it.replay_status.is_none()).await;
            assert_eq!(story_of(&resumed), story_of(&expected), "{name}");
            if expected.script.next == expected.script.steps {
                break;
            }
        }
        // The resumed session can also go back to earlier sentences.
        let calm = calm.ask(Request::PreviousSentence).await;
        let killed = killed.ask(Request::PreviousSentence).await;
        assert_eq!(
            killed.script.said.as_ref().map(LessonPrompt::text),
            calm.script.said.as_ref().map(LessonPrompt::text)
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_attempt_at_a_goal_goes_on() {
    let folder = folder("attempt");
    let class = Arc::default();
    let mut stage = Stage::with_journal(preset("lesson-quorum"), &folder, &class);
    stage.ask(Request::Try).await;
    let before = stage
        .give(latency(90))
        .await
        .goal_attempt
        .as_ref()
        .expect("an attempt")
        .progress();
    let mut stage = kill_and_resume(stage, &folder, &class).await;
    assert_eq!(
        stage
            .latest()
            .goal_attempt
            .as_ref()
            .map(laggard_lab::GoalAttempt::progress),
        Some(before)
    );
}

fn call(client: &str, key: &str, value: Value) -> ExternalCall {
    ExternalCall {
        client: ClientSpec::new(client, NodeId(0)),
        participant: None,
        at: None,
        key: key.into(),
        action: KeyOperation::Write {
            value,
            context: CausalContext::None,
            stamp: None,
        },
        caller: laggard_lab::CallerKind::Presenter,
        level: None,
        when_paused: PausedClockPolicy::Advance,
        cause: CommandSource::Program,
    }
}

#[tokio::test(start_paused = true)]
async fn a_text_is_refused_at_the_door_or_a_preset_can_say_it() {
    let stage = Stage::new(preset("user-profile"));
    let characters = ('\0'..='\u{a1}')
        .chain('\u{2000}'..='\u{202f}')
        .chain(['\u{feff}', '\u{fffe}', '\u{ffff}', '😀']);
    let mut refused = 0;
    for text in characters.flat_map(|c| [c.to_string(), format!("a{c}b")]) {
        let number = Value::Number(1);
        for call in [
            call("ann", "x", Value::text(&text)),
            call("ann", &text, Value::Tombstone),
            call(&text, "x", number),
        ] {
            refused += usize::from(matches!(
                stage.handle.call(call).await,
                Err(CallError::InvalidText)
            ));
        }
    }
    let snapshot = stage.handle.fresh_snapshot().await;
    let log = snapshot.commands_so_far().expect("the whole log");
    assert_eq!(
        encode_session(&snapshot.scenario, Seed(42), log, snapshot.end).err(),
        None
    );
    assert!(
        refused > 100 && log.len() > 1_000,
        "{refused} refused, {} commands",
        log.len()
    );
}

#[tokio::test(start_paused = true)]
async fn a_journal_that_ends_anywhere_or_is_damaged_gives_the_commands_before() {
    let folder = folder("torn");
    let class = Arc::default();
    let mut stage = Stage::with_journal(preset("quorum"), &folder, &class);
    for value in ["a", "b", "c"] {
        stage.give(write(0, value)).await;
    }
    assert!(
        folder.last_session(None).is_none(),
        "its process still writes it"
    );
    kill(stage).await;
    let session = folder.last_session(None).expect("a session");
    let text = fs::read_to_string(&session.path).expect("a journal");
    let commands_of = |text: &str| {
        fs::write(&session.path, text).expect("a file");
        let (run, _) = session.open().expect("a valid beginning");
        (
            run.damage_warning().is_some(),
            run.into_session().expect("a session").script.len() - 1,
        )
    };
    for length in (text.find('\n').expect("a first line") + 1..=text.len()).step_by(7) {
        let whole = text[..length]
            .split_inclusive('\n')
            .filter(|line| line.ends_with('\n'));
        assert_eq!(
            commands_of(&text[..length]),
            (false, whole.filter(|line| line.contains("Submit")).count())
        );
    }
    let damaged = text.replace(r#""Text":"b""#, r#""Text":"B""#);
    assert_eq!(commands_of(&damaged), (true, 1));
    assert_eq!(
        fs::read_to_string(session.path.with_extension("damaged")).ok(),
        Some(damaged)
    );
}

#[tokio::test(start_paused = true)]
async fn old_journals_make_room_and_a_running_one_stays() {
    let folder = folder("many");
    let class = Arc::default();
    let mut running = Stage::with_journal(preset("quorum"), &folder, &class);
    running.after(5_000).await;
    assert_eq!(
        files(&folder).len(),
        0,
        "a run without a command is no session"
    );
    running.give(latency(90)).await;
    let first = files(&folder);
    for _ in 0..30 {
        let mut stage = Stage::with_journal(preset("quorum"), &folder, &class);
        stage.give(latency(90)).await;
        kill(stage).await;
    }
    assert!(
        first[0].exists() && files(&folder).len() <= 22,
        "{:?}",
        files(&folder)
    );
}
