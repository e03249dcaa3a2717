//! Input as a terminal sends it: clicks, pastes, torn escape sequences and keys that come at once.

use std::time::Duration;

use laggard_testkit::sample;

use super::{SLOW_INPUT, open, open_paused};
use crate::tui::{state::Motion, tests::emulator::Emulator};

/// Returns the column and the row at which `words` begin, counted from 1 as in a mouse report.
#[track_caller]
fn place(program: &Emulator, words: &str) -> (usize, usize) {
    let text = program.text();
    for (row, line) in (1..).zip(text.lines()) {
        if let Some((before, _)) = line.split_once(words) {
            return (before.chars().count() + 1, row);
        }
    }
    panic!("{words} is not on the screen:\n{text}")
}

#[track_caller]
fn click(program: &mut Emulator, words: &str) {
    let (column, row) = place(program, words);
    program.send(&format!("\x1b[<0;{column};{row}M\x1b[<0;{column};{row}m"));
}

#[test]
fn cards_hints_and_tabs_take_clicks() {
    let mut program = open_paused();
    for (target, result) in [
        ("2 lima", "► 2 lima"),
        ("w Ann writes", "version 2"),
        ("Tab timeline", "Metrics"),
        ("Events", "write  green v2"),
        ("Space run", "running"),
    ] {
        click(&mut program, target);
        program.assert_shows(&[result]);
    }
}

#[test]
fn the_wheel_moves_by_three_events_and_a_click_chooses_a_row() {
    const WHEEL_UP: &str = "\x1b[<64;40;10M";
    const WHEEL_DOWN: &str = "\x1b[<65;40;10M";

    let mut program = open_paused();
    let assert_chosen = |program: &Emulator, version: &str| {
        let text = program.text();
        let is_chosen = |line: &str| line.starts_with(" ►") && line.contains(version);
        assert!(text.lines().any(is_chosen), "{version}\n{text}");
    };
    program.send("wwwww\t\t");
    assert_chosen(&program, " v6 ");
    program.send(WHEEL_UP);
    assert_chosen(&program, " v3 ");
    program.send(WHEEL_DOWN);
    assert_chosen(&program, " v6 ");

    program.send(WHEEL_UP);
    assert_chosen(&program, " v3 ");
    click(&mut program, " v4 ");
    assert_chosen(&program, " v4 ");
    click(&mut program, " v4 ");
    program.assert_shows(&["asked oslo at"]);
}

#[test]
fn a_click_on_a_row_of_the_diagram_travels_in_time() {
    let mut program = open_paused();
    program.send("wg");
    program.advance_until("The replicas have converged");
    program.send("\t");
    let (column, row) = place(&program, "lima gets");
    program.send(&format!("\x1b[<0;{column};{row}M"));
    program.assert_shows(&["past"]);
}

#[test]
fn a_paste_arrives_whole_even_without_its_end() {
    for end in ["\x1b[201~", ""] {
        let mut program = open_paused();
        program.send("W");
        program.send(&format!("\x1b[200~crimson{end}"));
        program.advance(SLOW_INPUT);
        program.send("\r");
        program.assert_shows(&["Ann saved crimson at oslo"]);
    }
}

#[test]
fn a_partial_escape_sequence_swallows_no_key() {
    let mut program = open_paused();
    for beginning in ["\x1b[<", "\x1b[", "\x1bO", "\x1b[<0;5"] {
        program.send(beginning);
        program.send("é");
        program.assert_shows(&["é does nothing here"]);
        program.send("2");
        assert!(!program.text().contains("does nothing here"));
    }
    program.send("\x1b[<w");
    program.assert_shows(&["version 2"]);
    program.send("\x1b[?quorum");
    program.assert_shows(&["/ quorum"]);
}

#[test]
fn an_unfinished_escape_sequence_does_not_hold_up_frames() {
    let preset = "title: Quick\nnetwork: {latency: 10ms}\ndata: {color: blue}\n";
    let mut program = open(preset, Motion::Full);
    program.send("w\x1b[");
    program.assert_shows(&["version 1"]);
    // The parser waits longer than this for the rest of the sequence.
    program.advance(Duration::from_millis(80));
    assert!(!program.text().contains("version 1"), "{}", program.text());
}

#[test]
fn keys_typed_ahead_act_on_what_the_keys_before_them_did() {
    let mut program = open_paused();
    program.send("  ====1w2w");
    program.assert_shows(&["PAUSED", "10–15 s", "version 2", "red", "version 3"]);
}

#[test]
fn outside_a_text_field_esc_and_a_letter_both_count_if_they_arrive_together() {
    let mut program = open_paused();
    program.send("K\x1bw");
    program.assert_shows(&["Ann saved green", "Tab timeline"]);
}

#[test]
fn no_key_with_alt_changes_or_closes_a_text_field() {
    let characters = (' '..='\x7f').chain(['\x08', '\t', '\r']).map(String::from);
    let keys: Vec<_> = characters
        .chain(["\x1b[D".into(), "\x1bOc".into()])
        .collect();
    for field in ["Wred key=x", ":cra", "/red"] {
        let mut program = open_paused();
        program.send(field);
        let before = program.text();
        for key in sample(&keys, 1) {
            program.send("\x1b");
            program.advance(Duration::from_millis(90));
            program.send(key);
            program.advance(SLOW_INPUT);
            assert_eq!(program.text(), before, "{key:?}");
        }
    }
}

#[test]
fn in_a_window_that_is_too_small_only_quitting_works() {
    const SHRINK: &str = "\x1b[8;12;80t";

    let mut program = open_paused();
    let before = program.text();
    program.send(SHRINK);
    let keys: String = (' '..='~').filter(|key| *key != 'q').collect();
    program.send(&format!("{keys}\r\x1b[<65;40;10M\x1b[200~red\x1b[201~"));
    program.send("\x1b[8;24;80t");
    assert_eq!(program.text(), before);
    program.send(&format!("{SHRINK}q"));
    assert_eq!(program.exit_status, Some(0));
}

#[test]
fn a_button_runs_its_action_and_neither_answers_nor_types() {
    let button = |names: &str| format!("\x1b]7001;{names}\x07");
    let script = "script:
  - {predict: 'Which?', choices: {a: one, b: two, c: three, d: four, e: five}}
  - say: Afterwards.";
    let mut program = open(&format!("data: {{x: 1}}\n{script}"), Motion::Off);
    program.send(&button("write"));
    program.assert_shows(&["version 2"]);

    program.send(&format!(":zz{}", button("write")));
    program.assert_shows(&["that button does nothing here"]);

    let mut program = open(script, Motion::Off);
    program.send(&button("reveal tell-on"));
    program.send(&format!("a{}", button("explain")));
    program.assert_shows(&["► a", "that button does nothing here"]);
    program.send(&button("reveal tell-on"));
    program.assert_shows(&["Afterwards"]);
}
