//! Tests of `laggard play`. The search confirms every level, and plays the same games as a player.

use std::{collections::BTreeSet, fs, path::Path, sync::Arc};

use laggard_game::{
    GameChoice, GamePosition, GameProgress, GameSession, NamedLevel, TextTone, check_level,
    solution_text, start_level,
};
use laggard_run::{Outcome, Timeline, check::Verdict};
use laggard_screen::presets::{builtin_level, builtin_level_names};
use laggard_sim::{
    NodeId,
    action::{Command, NodeStatus},
    scenario::Scenario,
};
use laggard_testkit::{TestRng, sample, scenario, seeds};
use rand::{RngExt as _, SeedableRng as _};

fn shipped() -> Vec<NamedLevel> {
    builtin_level_names()
        .map(|name| builtin_level(name).unwrap_or_else(|| panic!("{name} is no preset")))
        .collect()
}

/// Returns a level in which Ann writes at replica a, her write reaches b after 100 ms and c after
/// 200 ms, and then Ben reads at c.
fn small_level(play: &str) -> String {
    format!(
        "title: Small\nplay: {{goal: G, debrief: D, {play}}}\ncluster: {{replicas: [a, b, c]}}\n\
         network: {{latency: 100ms, links: [{{between: [a, c], latency: 200ms}}]}}\n\
         clients: [{{name: ann, at: a}}, {{name: ben, at: c}}]\ndata: {{x: old}}\n\
         script: [write: {{by: ann, key: x, value: new}}, pause: 1s, read: {{by: ben, key: x}}]\n"
    )
}

const STALE: &str = "reached: {read: last, returns: old}";

fn first_position(scenario: &Arc<Scenario>) -> GamePosition {
    GamePosition::next(start_level(scenario).expect("a level"))
}

fn session(scenario: Arc<Scenario>) -> GameSession {
    let mut session = GameSession::new(
        vec![NamedLevel {
            name: "one".into(),
            scenario,
        }],
        GameProgress::default(),
    );
    session.choose(GameChoice::Level(0));
    session.choose(GameChoice::Begin);
    session
}

fn has_tone(session: &GameSession, tone: TextTone) -> bool {
    let page = session.page();
    page.outcome
        .iter()
        .chain(&page.text)
        .any(|paragraph| paragraph.tone == tone)
}

#[test]
#[ignore = "needs time"]
fn the_search_confirms_every_level() {
    for NamedLevel { name, scenario } in shipped() {
        let report = laggard_explain::run(&scenario, scenario.seed, |_, _| ());
        assert_eq!(
            report.outcome(),
            Outcome::Holds,
            "{name}: {:?}",
            report.findings
        );
        let results = check_level(&scenario);
        assert!(
            !results.is_empty() && results.iter().all(|result| result.verdict.holds()),
            "{name}: {results:?}"
        );
    }
}

/// Tries every choice that the menu offers, and returns the fewest moves of a win.
fn fewest_moves(session: &mut GameSession) -> Option<usize> {
    if has_tone(session, TextTone::Success) {
        return Some(0);
    }
    let choices: Vec<GameChoice> = session
        .page()
        .choices
        .iter()
        .map(|(_, choice)| *choice)
        .collect();
    let turns = choices
        .into_iter()
        .filter(|choice| matches!(choice, GameChoice::Pass | GameChoice::Move(_)));
    let fewest = turns.filter_map(|choice| {
        session.choose(choice);
        let later = fewest_moves(session);
        session.choose(GameChoice::Undo);
        if choice == GameChoice::Pass {
            later
        } else {
            Some(later? + 1)
        }
    });
    fewest.min()
}

#[test]
fn a_player_who_tries_everything_needs_as_many_moves_as_the_level_says() {
    for NamedLevel { name, scenario } in sample(shipped(), 7) {
        let claimed = scenario.level.as_ref().expect("a level").least_moves;
        let mut session = session(scenario);
        assert_eq!(fewest_moves(&mut session), claimed, "{name}");
        // The screen's smaller budget is enough for each proof.
        session.choose(GameChoice::ClaimImpossible);
        assert_eq!(
            has_tone(&session, TextTone::Success),
            claimed.is_none(),
            "{name}"
        );
    }
}

#[test]
fn the_game_has_its_levels() {
    let levels = shipped();
    let systems: BTreeSet<&str> = levels
        .iter()
        .filter_map(|named| Some(laggard_preset::systems::profile_of(named.scenario.system?).name))
        .collect();
    let is_unwinnable = |named: &&NamedLevel| {
        named
            .scenario
            .level
            .as_ref()
            .is_some_and(|level| level.least_moves.is_none())
    };
    assert!(levels.len() >= 14 && levels.iter().filter(is_unwinnable).count() >= 2);
    assert!(
        ["postgres", "redis", "cassandra"]
            .iter()
            .all(|name| systems.contains(name)),
        "{systems:?}"
    );
    let folder = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join("presets/levels"))
        .expect("a folder");
    let files: BTreeSet<String> = folder
        .flatten()
        .map(|file| file.file_name().to_string_lossy().into_owned())
        .collect();
    assert_eq!(
        files,
        builtin_level_names()
            .map(|name| format!("{name}.yaml"))
            .collect()
    );
}

#[test]
fn the_search_plays_as_many_games_as_one_counts_by_hand() {
    for (play, games, wins) in [
        // Two messages arrive. The player can drop neither, the first or the second. With two
        // moves, the player can also drop both.
        ("moves: 1, allow: [drop]", 3, 1),
        ("moves: 2, allow: [drop]", 4, 2),
        // The player can cut off one of three replicas at one of four turns, or make no move.
        // Cutting off a or c wins if it happens before the write reaches c.
        ("moves: 1, allow: [partition]", 13, 6),
        ("moves: 1, allow: [partition], turns: [story]", 7, 2),
        ("moves: 1, allow: [cut], turns: [data]", 7, 2),
        // The write reaches c after 200 ms. A partition of 150 ms covers that instant only if it
        // begins at the second or third turn.
        (
            "moves: 1, allow: [{do: partition, at: [c], for: 150ms}]",
            5,
            2,
        ),
        ("moves: 1, allow: [{do: delay, by: 500ms}]", 3, 0),
        (
            "moves: 2, allow: [{do: delay, by: 500ms}], turns: [data]",
            6,
            1,
        ),
        // A slow link delays the write only if the write has not been sent yet.
        ("moves: 1, allow: [{do: slow, at: [c]}]", 5, 1),
    ] {
        let text = solution_text(&Arc::new(scenario(&small_level(&format!(
            "least: 1, {STALE}, {play}"
        )))))
        .expect("a level");
        let line = text.lines().nth(1).expect("a summary");
        let numbers: Vec<u64> = line
            .split([' ', ','])
            .filter_map(|word| word.parse().ok())
            .collect();
        assert_eq!((numbers[0], numbers[2]), (games, wins), "{play}\n{text}");
    }
}

#[test]
fn a_released_message_arrives_before_the_script_continues() {
    let scenario = Arc::new(scenario(&small_level(&format!(
        "least: 1, {STALE}, moves: 2, allow: [hold, release]"
    ))));
    let at_c = first_position(&scenario).pass();
    let held = at_c.play(at_c.offers()[0]);
    assert!(held.clone().finish().is_won());
    assert!(!held.play(held.offers()[0]).finish().is_won());
}

#[test]
fn check_refuses_what_a_level_claims_wrongly() {
    let fix = |set: &str| format!("cures: [{{say: S, set: ['{set}']}}]");
    for (play, verdicts) in [
        (
            format!("least: 1, {STALE}, {}", fix("levels=all")),
            vec![true, true],
        ),
        (format!("least: 2, {STALE}"), vec![false]),
        (format!("least: never, {STALE}"), vec![false]),
        (
            "least: 1, reached: {read: last, returns: other}".into(),
            vec![false],
        ),
        (
            "least: never, reached: {read: last, returns: other}".into(),
            vec![true],
        ),
        (
            "least: 0, reached: {read: last, returns: new}".into(),
            vec![false],
        ),
        (
            format!("least: 1, {STALE}, {}", fix("network.loss=0%")),
            vec![true, false],
        ),
        (
            format!("least: 1, {STALE}, {}", fix("no.such=1")),
            vec![true, false],
        ),
        (
            format!("least: 1, {STALE}, {}", fix("cluster.replicas=[c, a, b]")),
            vec![true, false],
        ),
        (
            format!("least: 1, {STALE}, {}", fix("script.1.pause=3650d")),
            vec![true, false],
        ),
        (
            format!("least: never, {STALE}, turns: [story]"),
            vec![false],
        ),
        (
            format!("least: 1, {STALE}, {}", fix("play.moves=1")),
            vec![true, false],
        ),
    ] {
        let results = check_level(&Arc::new(scenario(&small_level(&format!(
            "moves: 2, allow: [drop], {play}"
        )))));
        assert_eq!(
            results
                .iter()
                .map(|result| result.verdict.holds())
                .collect::<Vec<_>>(),
            verdicts,
            "{play}: {results:?}"
        );
    }
}

#[test]
fn a_run_that_is_cut_off_proves_nothing() {
    let text = small_level(&format!("least: never, {STALE}, moves: 1, allow: [drop]"))
        .replace("1s,", "3650d,");
    let results = check_level(&Arc::new(scenario(&text)));
    assert!(
        matches!(results[..], [ref one] if matches!(one.verdict, Verdict::Unknown(_))),
        "{results:?}"
    );
}

#[test]
fn a_wrong_play_section_is_refused_at_its_place() {
    let level = |rest: &str| small_level(&format!("least: 1, {STALE}, {rest}"));
    for (text, place) in [
        (level("moves: 0, allow: [drop]"), "moves"),
        (level("moves: 9, allow: [drop]"), "moves"),
        (level("moves: 1, allow: [dorp]"), "allow"),
        (level("moves: 1, allow: [{do: crash, at: [q]}]"), "at"),
        (level("moves: 1, allow: [{do: drop, at: [a]}]"), "at"),
        (level("moves: 1, allow: [{do: slow, for: 1s}]"), "for"),
        (level("moves: 1, allow: [{do: delay, by: -1s}]"), "by"),
        (
            level("moves: 1, allow: [drop]") + "workload: {}\n",
            "workload",
        ),
    ] {
        let problems = laggard_preset::parse("level", text.as_bytes()).expect_err(&text);
        assert!(
            problems
                .list()
                .iter()
                .any(|problem| problem.path.keys().last() == Some(place)),
            "{place}: {problems}"
        );
    }
}

fn answers(timeline: &Timeline) -> String {
    let operations = timeline.history().operations.iter();
    format!(
        "{:?}",
        operations
            .map(|operation| (
                operation.invoked,
                operation.returned,
                operation.answer.clone()
            ))
            .collect::<Vec<_>>()
    )
}

#[test]
fn without_a_move_a_game_is_the_plain_run_of_its_preset() {
    for NamedLevel { name, scenario } in shipped() {
        let plain = laggard_explain::run(&scenario, scenario.seed, |_, _| ()).timeline;
        assert_eq!(
            answers(&first_position(&scenario).finish().run.timeline),
            answers(&plain),
            "{name}"
        );
    }
}

#[test]
fn every_game_is_an_ordinary_run_of_its_commands() {
    for NamedLevel { name, scenario } in shipped() {
        for seed in sample(seeds(12), 4) {
            let mut rng = TestRng::seed_from_u64(seed);
            let mut position = first_position(&scenario);
            while !position.offers().is_empty() {
                let index = rng.random_range(0..3 * position.offers().len());
                position = match position.offers().get(index) {
                    Some(offer) => position.play(*offer),
                    None => position.pass(),
                };
            }
            let played = &position.run.timeline;
            let again = laggard_run::replay(
                played.restarted(),
                played.log(),
                played.position(),
                |_, _| (),
            );
            assert_eq!(answers(&again), answers(played), "{name}, seed {seed}");
        }
    }
}

#[test]
fn a_harmless_move_changes_no_answer_and_no_time() {
    // The copy reaches c at the instant of Ben's first read.
    let play = format!(
        "least: never, {STALE}, moves: 2, allow: [{{do: clock, at: [b], by: 1ms}}, {{do: partition, at: [b], for: 0s}}]"
    );
    let scenario = Arc::new(scenario(&small_level(&play).replace(
        "pause: 1s",
        "pause: 200ms, read: {by: ben, key: x}, pause: 1s",
    )));
    let timed_answers = |position: GamePosition| {
        let timeline = position.finish().run.timeline;
        timeline
            .history()
            .operations
            .iter()
            .map(|operation| (operation.invoked.time(), operation.answer.clone()))
            .collect::<Vec<_>>()
    };
    let mut position = first_position(&scenario);
    let mut turns = 0;
    let calm = timed_answers(position.clone());
    while !position.offers().is_empty() {
        for offer in position.offers() {
            assert_eq!(timed_answers(position.play(*offer)), calm, "turn {turns}");
        }
        position = position.pass();
        turns += 1;
    }
    assert_eq!(turns, 5);
}

#[test]
fn the_end_of_a_move_does_not_undo_a_fault_of_the_script() {
    let play = format!("least: never, {STALE}, moves: 1, allow: [{{do: crash, at: [b], for: 3s}}]");
    let first = first_position(&Arc::new(scenario(
        &small_level(&play).replace("pause: 1s", "pause: 1s, destroy: b, pause: 5s"),
    )));
    let end = first.play(first.offers()[0]);
    assert_eq!(
        end.run.timeline.simulation().status(NodeId(1)),
        NodeStatus::Crashed
    );
}

#[test]
fn a_move_before_a_timer_that_a_fix_removes_keeps_its_time() {
    let mut session = session(builtin_level("razorpay-2019").expect("a level").scenario);
    while !session.page().question.contains("timer") {
        session.choose(GameChoice::Pass);
    }
    session.choose(session.page().choices[1].1);
    let crashed_at = |session: &GameSession| {
        let log = session.page().run.expect("a run").timeline.log();
        log.iter()
            .find(|logged| matches!(logged.command, Command::Fault(..)))
            .map(|logged| logged.position.time)
    };
    let first = crashed_at(&session);
    session.choose(GameChoice::Fix(1));
    assert!(
        has_tone(&session, TextTone::Success) && first.is_some() && crashed_at(&session) == first
    );
}

#[test]
fn a_fix_meets_the_same_attack_and_shows_its_price() {
    let fixes = "cures: [{say: A, set: ['network.latency=300ms']}, {say: B, set: [levels=all]}]";
    let mut session = session(Arc::new(scenario(&small_level(&format!(
        "least: 1, {STALE}, moves: 1, allow: [drop], {fixes}"
    )))));
    session.choose(GameChoice::Pass);
    let drop = session.page().choices[1].1;
    session.choose(drop);
    assert!(has_tone(&session, TextTone::Success));
    // With the slower links, the message for c arrives first instead of second. The repeated move
    // must still drop the message for c.
    session.choose(GameChoice::Fix(0));
    assert!(has_tone(&session, TextTone::Failure));
    let before = session.progress.clone();
    session.choose(GameChoice::Fix(1));
    assert!(has_tone(&session, TextTone::Success) && session.progress != before);
    let page = session.page();
    assert!(
        page.outcome
            .iter()
            .any(|paragraph| paragraph.to_string().contains("400ms")),
        "{:?}",
        page.outcome
    );
}
