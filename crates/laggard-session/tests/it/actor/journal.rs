//! A journal restores its session: the run, the position in the script, and the class.
//!
//! These tests abort the actor's task, so that it cannot clean up, as if its process were killed.

use std::{
    fs,
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_run::{CommandSource, script::LessonPrompt};
use laggard_session::{
    CallerKind, ExternalCall, JournalFolder, PausedClockPolicy, SessionRequest as Request,
    class::participants::Classroom, encode_session,
};
use laggard_sim::{
    NodeId,
    action::{CausalContext, ClientSpec, KeyOperation},
    data::Value,
};
use laggard_testkit::{TestRng, built_in, lesson_names, sample, seeds};
use laggard_view::{CallError, GoalAttempt, Snapshot, StatusMessage};
use rand::{RngExt as _, SeedableRng as _};

use crate::actor::support::{TestActor, latency, read, write};

/// Returns an empty folder for the journals of one test.
pub(crate) fn folder(name: &str) -> JournalFolder {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("journals")
        .join(name);
    let _ = fs::remove_dir_all(&folder);
    JournalFolder(folder)
}

pub(crate) fn files(folder: &JournalFolder) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(&folder.0) else {
        return Vec::new();
    };
    entries.flatten().map(|entry| entry.path()).collect()
}

pub(crate) async fn kill(actor: TestActor) {
    actor.task.abort();
    drop(actor.task.await);
}

/// Kills the actor, and resumes its journal in another one.
pub(crate) async fn kill_and_resume(
    actor: TestActor,
    folder: &JournalFolder,
    class: &Arc<Classroom>,
) -> TestActor {
    kill(actor).await;
    resume(folder, class).await
}

pub(crate) async fn resume(folder: &JournalFolder, class: &Arc<Classroom>) -> TestActor {
    let (run, file) = folder
        .last_session(None)
        .expect("a session")
        .open()
        .expect("a valid journal");
    let mut actor = TestActor::with_journal(built_in("quorum"), folder, class);
    actor.handle.resume(Arc::new(run), file);
    actor
        .until(|snapshot| {
            matches!(
                snapshot.session.notification.message,
                Some(StatusMessage::Resumed(_))
            )
        })
        .await;
    actor
}

/// Returns the log and the state of the run as text, for comparisons.
pub(crate) fn describe_run(snapshot: &Snapshot) -> String {
    let log: Vec<_> = snapshot.run().log().iter().collect();
    format!(
        "{log:#?} {:?} {:?} {:?}",
        snapshot.view, snapshot.findings.tally, snapshot.operations
    )
}

#[tokio::test(start_paused = true)]
async fn the_run_comes_back_after_commands_undos_and_branches() {
    for seed in sample(seeds(40), 10) {
        let folder = folder("random");
        let class = Arc::default();
        let mut actor = TestActor::with_journal(built_in("split-brain"), &folder, &class);
        let mut rng = TestRng::seed_from_u64(seed);
        actor.execute(latency(90)).await;
        for _ in 0..3 {
            for number in 0..15 {
                let execute = |command| Request::Execute(vec![command], CommandSource::Program);
                let node = rng.random_range(0..3);
                let request = match rng.random_range(0..11) {
                    0..3 => execute(write(node, &format!("v{number}"))),
                    3 => execute(read(node)),
                    4 => Request::Undo,
                    5 => Request::Redo,
                    6 => Request::StepBack,
                    7 => Request::Switch(0),
                    8 => Request::NextSentence,
                    _ => Request::Play,
                };
                actor.request(request).await;
                actor.after(rng.random_range(0..300)).await;
            }

            let before = actor.request(Request::ToEnd).await;
            actor = kill_and_resume(actor, &folder, &class).await;
            assert_eq!(
                describe_run(&actor.latest()),
                describe_run(&before),
                "seed {seed}"
            );
        }

        assert_eq!(
            files(&folder).len(),
            1,
            "a resumed session goes on in its file"
        );
    }
}

/// Returns the progress of the script and the state of the run as text, for comparisons.
fn describe_script(snapshot: &Snapshot) -> String {
    let script = &snapshot.script;
    let compares = snapshot.comparison.is_some();
    format!(
        "{} {:?} {:?} {:?} {compares} {}",
        script.next,
        script.said,
        script.judged,
        script.claim_result,
        describe_run(snapshot)
    )
}

/// Plays the script up to its next sentence.
async fn next_sentence(actor: &mut TestActor) -> Arc<Snapshot> {
    actor.request(Request::NextSentence).await;
    actor
        .until(|snapshot| {
            !snapshot.clock.is_running()
                && snapshot.clock.run_until.is_none()
                && snapshot.session.replay_status.is_none()
        })
        .await
}

#[tokio::test(start_paused = true)]
async fn a_lesson_resumes_correctly_after_a_kill_at_or_between_any_sentences() {
    for name in sample(lesson_names(), 11) {
        let folder = folder("lessons");
        let class = Arc::default();
        let mut uninterrupted = TestActor::new(built_in(name));
        let mut killed = TestActor::with_journal(built_in(name), &folder, &class);
        loop {
            let expected = next_sentence(&mut uninterrupted).await;
            if killed
                .request(Request::NextSentence)
                .await
                .clock.run_until
                .is_some()
                && expected.script.next > 3
                // A lesson that begins with a pause has no journal yet.
                && !files(&folder).is_empty()
            {
                killed = kill_and_resume(killed, &folder, &class).await;
                next_sentence(&mut killed).await;
            }

            killed
                .until(|snapshot| {
                    !snapshot.clock.is_running() && snapshot.clock.run_until.is_none()
                })
                .await;
            killed = kill_and_resume(killed, &folder, &class).await;
            let resumed = killed
                .until(|snapshot| snapshot.session.replay_status.is_none())
                .await;
            assert_eq!(
                describe_script(&resumed),
                describe_script(&expected),
                "{name}"
            );
            if expected.script.next == expected.script.steps {
                break;
            }
        }
        // The resumed session can also go back to earlier sentences.
        let uninterrupted = uninterrupted.request(Request::PreviousSentence).await;
        let killed = killed.request(Request::PreviousSentence).await;
        assert_eq!(
            killed.script.said.as_ref().map(LessonPrompt::text),
            uninterrupted.script.said.as_ref().map(LessonPrompt::text)
        );
    }
}

#[tokio::test(start_paused = true)]
async fn an_attempt_at_a_goal_goes_on() {
    let folder = folder("attempt");
    let class = Arc::default();
    let mut actor = TestActor::with_journal(built_in("lesson-copies"), &folder, &class);
    actor.request(Request::Try).await;
    let before = actor
        .execute(latency(90))
        .await
        .session
        .goal_attempt
        .as_ref()
        .expect("an attempt")
        .progress();
    let mut actor = kill_and_resume(actor, &folder, &class).await;
    assert_eq!(
        actor
            .latest()
            .session
            .goal_attempt
            .as_ref()
            .map(GoalAttempt::progress),
        Some(before)
    );
}

pub(crate) fn call(client: &str, key: &str, value: Value) -> ExternalCall {
    ExternalCall {
        client: ClientSpec::new(client, NodeId(0)),
        participant: None,
        at: None,
        key: key.into(),
        action: KeyOperation::Write {
            value,
            context: CausalContext::None,
            stamp: None,
            ttl: None,
        },
        caller: CallerKind::Presenter,
        level: None,
        when_paused: PausedClockPolicy::Advance,
        cause: CommandSource::Program,
    }
}

#[tokio::test(start_paused = true)]
async fn every_text_that_a_call_accepts_can_be_saved_in_a_preset() {
    let actor = TestActor::new(built_in("user-profile"));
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
            if matches!(actor.handle.call(call).await, Err(CallError::InvalidText)) {
                refused += 1;
            }
        }
    }

    let snapshot = actor.handle.fresh_snapshot().await;
    let log = snapshot.commands_so_far().expect("the whole log");
    assert_eq!(encode_session(snapshot.run()).err(), None);
    assert!(
        refused > 100 && log.len() > 1_000,
        "{refused} refused, {} commands",
        log.len()
    );
}

#[tokio::test(start_paused = true)]
async fn a_journal_that_ends_anywhere_or_is_damaged_gives_every_whole_command() {
    let folder = folder("torn");
    let class = Arc::default();
    let mut actor = TestActor::with_journal(built_in("quorum"), &folder, &class);
    for value in ["a", "b", "c"] {
        actor.execute(write(0, value)).await;
    }
    assert!(
        folder.last_session(None).is_none(),
        "its process still writes it"
    );

    kill(actor).await;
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

    let lengths = (text.find('\n').expect("a first line") + 1..=text.len()).step_by(7);
    for length in sample(lengths, 5) {
        let whole = text[..length]
            .split_inclusive('\n')
            .filter(|line| text.lines().any(|whole| whole == line.trim_end()));
        assert_eq!(
            commands_of(&text[..length]),
            (false, whole.filter(|line| line.contains("Submit")).count())
        );
    }

    let damaged = text.replace(r#""Text":"b""#, r#""Text":"B""#);
    assert_eq!(commands_of(&damaged), (true, 2));
    assert_eq!(fs::read_to_string(&session.path).ok(), Some(damaged));
}

#[tokio::test(start_paused = true)]
async fn old_journals_are_deleted_but_a_running_one_stays() {
    let folder = folder("many");
    let class = Arc::default();
    let mut running = TestActor::with_journal(built_in("quorum"), &folder, &class);
    running.after(5_000).await;
    assert_eq!(
        files(&folder).len(),
        0,
        "a run without a command is no session"
    );

    running.execute(latency(90)).await;
    let first = files(&folder);
    for _ in 0..30 {
        let mut actor = TestActor::with_journal(built_in("quorum"), &folder, &class);
        actor.execute(latency(90)).await;
        kill(actor).await;
    }

    assert!(
        first[0].exists() && files(&folder).len() <= 22,
        "{:?}",
        files(&folder)
    );
}
