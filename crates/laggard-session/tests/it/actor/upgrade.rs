//! A journal outlives the version that wrote it. Other rules would give its commands other counts
//! of steps, so these tests change those counts and the version, and then resume.

use std::{fs, sync::Arc};

use laggard_explain::story_check::StoryNotice;
use laggard_history::fnv1a_32;
use laggard_preset::migrations::VERSION;
use laggard_run::{CommandSource, Timeline};
use laggard_session::{JournalFolder, JournalReadError, SavedRun, SessionRequest as Request};
use laggard_sim::{SimTime, action::Command, data::Value};
use laggard_testkit::{
    TestRng, built_in, for_draws,
    generate::{Move, Plan, Protocols, plans},
    runs,
};
use laggard_view::Snapshot;
use proptest::prelude::*;
use rand::{SeedableRng as _, seq::IndexedRandom as _};
use serde_json::{Value as Json, json};

use crate::actor::{
    journal::{call, describe_run, files, folder, kill, kill_and_resume, resume},
    support::{TestActor, latency, read, write},
};

/// Changes each record of a journal, and gives it a valid checksum again.
fn edited(journal: &str, mut edit: impl FnMut(&mut Json)) -> String {
    let line = |line: &str| {
        let (_, json) = line.split_once(' ').expect("a checksum");
        let mut record: Json = serde_json::from_str(json).expect("a record");
        edit(&mut record);
        let json = record.to_string();
        format!("{:08x} {json}\n", fnv1a_32(json.as_bytes()))
    };
    journal.trim_end().lines().map(line).collect()
}

/// Kills the actor, and edits its journal. Returns the new text.
async fn kill_and_edit(
    actor: TestActor,
    folder: &JournalFolder,
    edit: impl FnMut(&mut Json),
) -> String {
    kill(actor).await;
    let path = folder.last_session(None).expect("a session").path;
    let text = edited(&fs::read_to_string(&path).expect("a journal"), edit);
    fs::write(path, &text).expect("a file");
    text
}

fn set(record: &mut Json, pointer: &str, value: impl FnOnce(&Json) -> Json) {
    if let Some(old) = record.pointer_mut(pointer) {
        *old = value(old);
    }
}

fn commands_of(run: &Timeline) -> Vec<(SimTime, Command)> {
    let log = run.log().iter();
    log.map(|logged| (logged.position.time, logged.command.clone()))
        .collect()
}

async fn settled(actor: &mut TestActor, request: Request) -> Arc<Snapshot> {
    actor.request(request).await;
    actor
        .until(|snapshot| {
            snapshot.session.replay_status.is_none() && snapshot.clock.run_until.is_none()
        })
        .await
}

/// Plays the moves of a plan, with single steps, undos and branches between them.
async fn play(actor: &mut TestActor, moves: &[Move], rng: &mut TestRng) -> Arc<Snapshot> {
    actor.execute(latency(90)).await;
    let mut snapshot = settled(actor, Request::Pause).await;
    for next in moves {
        let request = match (next, next.command(snapshot.run().simulation())) {
            (_, Some(command)) => Request::Execute(vec![command], CommandSource::Program),
            (Move::Advance(span), None) => Request::Wait(*span),
            (_, None) => Request::Step,
        };
        snapshot = settled(actor, request).await;
        let detour = match rng.random_range(0..16) {
            0 | 1 => Request::Step,
            2 => Request::Undo,
            3 => Request::Redo,
            4 | 5 => Request::StepBack,
            6 => Request::Switch(0),
            _ => continue,
        };
        snapshot = settled(actor, detour).await;
    }
    settled(actor, Request::Pause).await;
    settled(actor, Request::ToEnd).await
}

async fn check_upgrade(plan: Plan, seed: u64) -> Result<(), TestCaseError> {
    let folder = folder("upgrade");
    let class = Arc::default();
    let mut rng = TestRng::seed_from_u64(seed);
    let mut actor = TestActor::with_journal(plan.scenario, &folder, &class);
    let before = play(&mut actor, &plan.moves, &mut rng).await;

    let mut actor = kill_and_resume(actor, &folder, &class).await;
    let unchanged = actor.latest();
    prop_assert_eq!(describe_run(&unchanged), describe_run(&before));
    prop_assert_eq!(&unchanged.session.replay_warnings, &[""; 0]);

    let version = *["0.0.7", "0.1.0", VERSION].choose(&mut rng).expect("one");
    let percent = *[0, 70, 100, 130].choose(&mut rng).expect("one");
    let text = kill_and_edit(actor, &folder, |record| {
        set(record, "/start/version", |_| version.into());
        for pointer in ["/command/at/step", "/end/step"] {
            set(record, pointer, |step| {
                let scaled = step.as_u64().expect("a count") * percent / 100;
                scaled.saturating_add_signed(rng.random_range(-2..3)).into()
            });
        }
    })
    .await;
    let mut actor = resume(&folder, &class).await;
    let resumed = actor.latest();

    // Each command is given at its time, or else named.
    let stored = commands_of(before.run());
    let given = commands_of(resumed.run());
    let mut rest = stored.iter();
    prop_assert!(given.iter().all(|one| rest.any(|other| other == one)));
    let warnings = &resumed.session.replay_warnings;
    let left_out = warnings.iter().filter(|text| text.contains("left out"));
    prop_assert_eq!(left_out.count(), (stored.len() - given.len()).min(9));
    prop_assert_eq!(resumed.run().end().time, before.run().end().time);
    let has_other_answers = answers(&resumed) != answers(&before);
    prop_assert!(!has_other_answers || warnings.iter().any(|text| text.contains("Then:")));

    // `laggard run` tells the same story.
    let session = Arc::new(SavedRun::read(text.as_bytes())?.into_session()?);
    let mut report = laggard_run::run(&session, session.seed);
    let notice = StoryNotice::of_report(&report).map(|notice| notice.to_string());
    prop_assert_eq!(
        notice.as_ref(),
        warnings.iter().find(|text| text.starts_with("This run"))
    );
    report.timeline.seek(resumed.run().end());
    prop_assert_eq!(&commands_of(&report.timeline)[..given.len()], &given[..]);
    prop_assert_eq!(report.timeline.ledger().tally, resumed.run().ledger().tally);

    // No record is gone, and what the session does from here on is exact again.
    let went_on = play(&mut actor, &plan.moves[..plan.moves.len() / 4], &mut rng).await;
    let mut actor = kill_and_resume(actor, &folder, &class).await;
    prop_assert_eq!(describe_run(&actor.latest()), describe_run(&went_on));
    let mut journals = files(&folder).into_iter().flat_map(fs::read_to_string);
    prop_assert!(journals.any(|journal| journal.starts_with(&text)));
    kill(actor).await;
    Ok(())
}

fn answers(snapshot: &Snapshot) -> [u64; 5] {
    let tally = snapshot.run().ledger().tally;
    [
        tally.reads,
        tally.stale_reads,
        tally.writes,
        tally.refused,
        tally.timed_out,
    ]
}

#[test]
fn a_journal_with_other_counts_of_steps_and_another_version_loses_no_command() {
    let savable = plans(Protocols::Any, 1..=24)
        .prop_filter("built in code", |plan| !plan.scenario.text.is_empty());
    for_draws(runs(6, 150), &(savable, any::<u64>()), |(plan, seed)| {
        let mut runtime = tokio::runtime::Builder::new_current_thread();
        let runtime = runtime.enable_time().start_paused(true).build()?;
        runtime.block_on(check_upgrade(plan, seed))
    });
}

#[tokio::test(start_paused = true)]
async fn a_refused_command_is_named_and_stays_in_its_file_while_the_rest_go_on() {
    let folder = folder("refused");
    let class = Arc::default();
    let mut actor = TestActor::with_journal(built_in("quorum"), &folder, &class);
    for command in [write(0, "a"), read(1), write(0, "b")] {
        actor.execute(command).await;
        actor.after(5_000).await;
    }
    actor.request(Request::Pause).await;
    let text = kill_and_edit(actor, &folder, |record| {
        if record.pointer("/command/command/Submit/action") == Some(&json!("Read")) {
            record["command"]["command"]["Submit"]["level"] = "any".into();
        }
    })
    .await;
    let path = folder.last_session(None).expect("a session").path;

    let snapshot = resume(&folder, &class).await.latest();
    assert_eq!(snapshot.run().ledger().tally.writes, 2);
    let [story, refusal] = &snapshot.session.replay_warnings[..] else {
        panic!("{:?}", snapshot.session.replay_warnings);
    };
    assert!(story.contains("Then: 1 read. Now: 0 reads."), "{story}");
    assert!(refusal.starts_with("the saved read"), "{refusal}");
    assert!(refusal.contains("at 5 s is left out: "), "{refusal}");
    assert_eq!(fs::read_to_string(path).ok(), Some(text));
}

#[tokio::test(start_paused = true)]
async fn a_journal_of_a_newer_version_is_refused_and_left_as_it_is() {
    let folder = folder("newer");
    let mut actor = TestActor::with_journal(built_in("quorum"), &folder, &Arc::default());
    actor.execute(write(0, "a")).await;
    let newer = |record: &mut Json| set(record, "/start/version", |_| "99.0.0".into());
    let text = kill_and_edit(actor, &folder, newer).await;

    let session = folder.last_session(None).expect("a session");
    assert!(matches!(session.open(), Err(JournalReadError::Newer(_))));
    assert_eq!(fs::read_to_string(session.path).ok(), Some(text));
}

#[tokio::test(start_paused = true)]
async fn a_preset_that_an_upgrade_has_reworded_finds_its_session() {
    let folder = folder("reworded");
    let mut actor = TestActor::with_journal(built_in("quorum"), &folder, &Arc::default());
    actor.execute(write(0, "a")).await;
    kill_and_edit(actor, &folder, |record| {
        set(record, "/start/version", |_| "0.1.0".into());
        set(record, "/start/preset", |text| {
            format!("# Old words.\n{}", text.as_str().expect("a text")).into()
        });
    })
    .await;
    assert!(folder.last_session(Some(&built_in("quorum"))).is_some());
    assert!(folder.last_session(Some(&built_in("cap"))).is_none());
}

#[tokio::test(start_paused = true)]
async fn no_write_reaches_the_wrong_key_after_a_damaged_line() {
    let folder = folder("lost-key");
    let class = Arc::default();
    let actor = TestActor::with_journal(built_in("user-profile"), &folder, &class);
    for (client, key) in [("eve", "one"), ("eve", "two"), ("max", "three")] {
        let write = call(client, key, Value::text(&format!("of {key}")));
        actor.handle.call(write).await.expect("an answer");
    }
    kill(actor).await;
    let path = folder.last_session(None).expect("a session").path;
    let text = fs::read_to_string(&path).expect("a journal");
    let damaged = text
        .replace(r#""AddKey":"one""#, r#""AddKey":"o?e""#)
        .replace(r#""name":"eve""#, r#""name":"e?e""#);
    fs::write(path, damaged).expect("a file");

    let snapshot = resume(&folder, &class).await.latest();
    let simulation = snapshot.run().simulation();
    let written = snapshot.run().history().operations.iter().map(|operation| {
        let client = &simulation.clients()[operation.client.index()].name;
        let key = &simulation.keys()[operation.key.index()];
        let value = operation.act.argument().expect("a write");
        let stand_in = |name: &str| name.replace(char::is_numeric, "");
        format!("{} {}: {value}", stand_in(client), stand_in(key))
    });
    assert_eq!(
        written.collect::<Vec<_>>(),
        [
            "line- line-: of one",
            "line- two: of two",
            "max three: of three"
        ]
    );
}
