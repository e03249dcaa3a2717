//! The same typed lines always get the same answers, and the answers are plain text.

mod typed_lines;

use std::{ops::ControlFlow, sync::Arc};

use laggard_sim::{Seed, scenario::Scenario};
use laggard_testkit::{built_in, sample};

use crate::{
    presets::lesson_names,
    tui::{
        keys::{KeyChord, KeymapLayer, TABLE},
        linear::Repl,
        tests::{driver::favourite_colour, pictures::lesson},
    },
};

/// Returns the typed lines, each after a `> `, together with their answers.
fn transcript(scenario: Scenario, lines: &str) -> String {
    let mut linear = Repl::new(Arc::new(scenario), Seed(42));
    let mut text = linear.greeting();
    for line in lines.lines() {
        text.extend(["> ", line, "\n"]);
        if execute(&mut linear, line, &mut text).is_break() {
            break;
        }
    }
    text
}

fn execute(linear: &mut Repl, line: &str, text: &mut String) -> ControlFlow<()> {
    linear.execute(line, &mut |sentence| {
        text.push_str(sentence);
        text.push('\n');
    })
}

const FIRST_MINUTE: &str = "\
status
w
wait 1s
lon
r
why
run until converged
p
w red
wait 3s
status
undo
P
run until
run until fresh
run until ams holds green
run until nyc holds puce
back
to-latest
start-ov
start-over
undo
messages
settings
set loss 5%
set read repair next
W x y z q=
nonsense
quit
status";

#[test]
fn the_first_minute_in_lines() {
    insta::assert_snapshot!(transcript(favourite_colour(3), FIRST_MINUTE));
}

#[test]
fn a_setting_of_the_design_begins_a_new_run() {
    let scenario = built_in("favorite-color");
    let lines =
        "w\nset replication ring\nset replication primary\nw\nsettings\nundo\nundo\nsettings";
    let text = transcript(scenario, lines);
    let mut rest = text.as_str();
    for expected in [
        "leaderless",
        "a new run with a primary",
        "green",
        "replication: primary.",
        "replication: leaderless.",
    ] {
        (_, rest) = rest
            .split_once(expected)
            .unwrap_or_else(|| panic!("{expected}\n{text}"));
    }
}

#[test]
fn the_same_lines_have_the_same_answers() {
    let output = || transcript(favourite_colour(3), FIRST_MINUTE);
    assert_eq!(output(), output());
}

#[test]
fn a_story_is_told_and_its_question_answered() {
    insta::assert_snapshot!(transcript(
        lesson(),
        "n\nn\nw\nwait 1s\nstatus\nn\nb\nb\n+\nz\nreveal\nn\nclose\nreveal\n"
    ));
}

#[test]
fn lists_are_chosen_from_by_words_and_numbers_and_one_after_the_other() {
    let output = transcript(
        favourite_colour(3),
        "w\nmessages\nmessages 1\nmessages 1, drop\nmessages 7\nset monotonic reads on\nsettings\n\
         open-preset sloppy\nopen-preset quorum\nstatus\n",
    );
    insta::assert_snapshot!(output);
}

#[test]
fn links_and_sides_are_edited_by_keys_and_by_names() {
    insta::assert_snapshot!(transcript(
        favourite_colour(3),
        "l\n3\n+\no\no\nundo\ncut-link lon\nx\nl ams\none-way paris\nP\np\n2\np\np\nstatus\n",
    ));
}

#[test]
fn nothing_that_is_typed_panics_hangs_or_answers_with_more_than_plain_lines() {
    let mut linear = Repl::new(Arc::new(favourite_colour(3)), Seed(42));
    let words = [
        "",
        "1",
        "9",
        "lon",
        "green",
        "next",
        "-5",
        "99999999999999999999",
        "é\u{1b}[2J\u{7}",
        "a=b c=d",
        ",,,",
    ];
    let names = TABLE
        .iter()
        .map(|entry| entry.name)
        .filter(|name| !["quit", "save", "open-preset"].contains(name));
    let own = [
        "status",
        "wait",
        "run until",
        "run",
        "why",
        "pick",
        "settings",
        "set",
        "set loss",
        "?",
        "\u{1b}",
    ];
    let lines = names
        .chain(own)
        .flat_map(|name| words.map(|word| (name, word)));
    for (name, word) in sample(lines, 3) {
        let mut text = String::new();
        assert_eq!(
            execute(&mut linear, &format!("{name} {word}"), &mut text),
            ControlFlow::Continue(())
        );
        let plain = |c: char| c == '\n' || !c.is_control();
        assert!(text.chars().all(plain), "{name} {word:?}: {text:?}");
    }
    let mut text = String::new();
    let _ = execute(&mut linear, &"w".repeat(5_000), &mut text);
    assert!(text.contains("too long"), "{text}");
}

#[test]
fn every_action_does_something_or_says_why_not() {
    let answer = |action: &str| {
        let output = transcript(favourite_colour(3), &format!("w\nwait 1s\n{action}"));
        let last = output
            .rsplit("\n> ")
            .next()
            .and_then(|last| last.split_once('\n'));
        last.map_or(String::new(), |(_, answer)| answer.trim().to_owned())
    };
    let names = TABLE
        .iter()
        .map(|entry| entry.name)
        .filter(|name| !["quit", "save"].contains(name));
    let silent: Vec<&str> = names.filter(|name| answer(name).is_empty()).collect();
    assert!(silent.is_empty(), "not execute: {silent:?}");
}

#[test]
fn every_key_of_the_cluster_is_understood() {
    for entry in &*TABLE {
        let chords = entry
            .keys
            .iter()
            .filter(|(layers, _)| layers.contains(&KeymapLayer::Main));
        for chord in chords.flat_map(|(_, chords)| *chords) {
            let key = if let KeyChord::Range(first, _) = chord {
                first.to_string()
            } else {
                chord.to_string()
            };
            if !["quit", "save"].contains(&entry.name) {
                let output = transcript(favourite_colour(3), &key);
                assert!(!output.contains("is not understood"), "{key}: {output}");
            }
        }
    }
}

#[test]
fn no_problem_is_read_out_with_a_verdict_and_each_can_be_heard_again() {
    for name in sample(lesson_names().filter(|name| name != "lesson-gossip"), 5) {
        let mut linear = Repl::new(Arc::new(built_in(&name)), Seed(42));
        let [mut first, mut again] = [String::new(), String::new()];
        assert!(execute(&mut linear, "practice", &mut first).is_continue());
        assert!(execute(&mut linear, "status", &mut again).is_continue());
        assert!(
            again.contains("Question: ") && first.contains(&again),
            "{first}{again}"
        );
        for verdict in ["STALE", "LOST", "BROKEN"] {
            assert!(!first.contains(verdict), "{first}");
        }
    }
}

#[test]
fn a_lesson_ends_with_its_rule_and_leads_to_the_next() {
    let scenario = Arc::new(built_in("lesson-histories"));
    let mut linear = Repl::new(scenario, Seed(42));
    linear.join_course("lesson-histories".into(), lesson_names().collect(), 0);
    let mut text = String::new();
    for _ in 0..13 {
        assert!(execute(&mut linear, "n", &mut text).is_continue());
    }
    insta::assert_snapshot!(text);
}

#[test]
fn a_round_of_practice_ends_with_its_score_and_does_not_tell_the_lesson() {
    let scenario = built_in("lesson-why");
    insta::assert_snapshot!(transcript(scenario, "practice\na\nn\nn\nn"));
}
