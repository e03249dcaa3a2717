//! Draws the pictures of the lab, which need Python.
//! `UPDATE_DOCS=1 cargo test -p laggard-screen --lib own_replica -- --ignored` writes them again.

use std::{fs, sync::Arc};

use laggard_program::{ChildProgram, TEMPLATE};
use laggard_search::story::Stories;
use laggard_sim::scenario::Scenario;
use laggard_term::{
    svg::svg,
    theme::{ColourDepth, ThemeKind},
};
use laggard_testkit::{built_in, repository};

use super::{driver::Driver, gallery::check_drawn};

/// Returns the solution of the stage with this number.
fn solution(number: u8) -> String {
    let path = repository().join(format!("tests/programs/stages/{number}.py"));
    fs::read_to_string(path).expect("a solution")
}

/// Returns the preset `stage` with `source` as the file `replica.py`.
fn with_source(stage: &str, source: &str) -> Scenario {
    with_file(stage, "replica.py", source)
}

/// Returns the preset `stage` with a Raft, which may lack one safety rule.
pub(super) fn with_raft(stage: &str, removed_rule: Option<&str>) -> Scenario {
    let source = include_str!("../../../../../tests/programs/rules/raft.py");
    let rule = removed_rule.unwrap_or_default();
    with_file(stage, "raft.py", &format!("{source}\nREMOVED = {rule:?}\n"))
}

pub(super) fn story_of(stage: Scenario, name: &str) -> Scenario {
    let stories = Stories::new(&stage.into()).expect("stories");
    let story = stories.draw(stories.find(name).expect("the name of a story"));
    Arc::unwrap_or_clone(story.expect("a story"))
}

fn with_file(stage: &str, name: &str, source: &str) -> Scenario {
    let folder = tempfile::tempdir().expect("a folder");
    let path = folder.path().join(name);
    fs::write(&path, source).expect("a file");
    let program = ChildProgram::load(&path).unwrap_or_else(|error| panic!("{error}"));
    let preset = built_in(stage);
    preset.with_program(Arc::new(program)).expect("suitable")
}

/// Returns the preset `stage` with the program that a student has on arriving there.
pub(super) fn before_solving(stage: &str) -> Scenario {
    let number = stage.trim_start_matches("lab-").parse::<u8>();
    match number.expect("a stage of the lab") {
        1 => with_source(stage, TEMPLATE),
        number => with_source(stage, &solution(number - 1)),
    }
}

/// Checks the picture `name`, which shows `scenario` after `keys`. Each `n` waits for the script.
fn check_picture(name: &str, title: &str, scenario: Scenario, keys: &str) {
    let mut driver = Driver::for_newcomer(scenario);
    for key in keys.chars() {
        driver.keys(&key.to_string());
        if key == 'n' {
            driver.wait_for_script();
        }
    }
    check_screen(name, title, &mut driver);
}

fn check_screen(name: &str, title: &str, driver: &mut Driver) {
    driver.theme(ThemeKind::Dark, ColourDepth::True);
    driver.frame();
    let title = format!("laggard: {title}");
    let picture = svg(&driver.buffer(80, 24), ThemeKind::Dark, &title);
    check_drawn(&format!("docs/pictures/lab/{name}.svg"), &picture);
}

#[test]
#[ignore = "needs Python"]
fn the_pictures_of_the_lab_show_what_the_program_draws() {
    let alone = before_solving("lab-1");
    check_picture("alone", "a write stays at one replica", alone, "nn");

    let mistake = TEMPLATE.replace("self.values[request.key]", "self.value[request.key]");
    let error = with_source("lab-1", &mistake);
    check_picture("error", "an exception stops the clock", error, "nn");

    let spread = with_source("lab-1", &solution(1));
    check_picture("spread", "the write reaches every replica", spread, "nn");

    let swapped = before_solving("lab-2");
    check_picture("swapped", "two replicas swap their values", swapped, "nn");

    let agreed = with_source("lab-2", &solution(2));
    check_picture("agreed", "all replicas choose one write", agreed, "nn");

    let inverted = before_solving("lab-9");
    check_picture(
        "not-linearizable",
        "a later read returns an older value",
        inverted,
        "nnnn⇥",
    );
}

/// Presses `key` until `is_there` holds.
fn repeat_key(driver: &mut Driver, key: &str, is_there: impl Fn(&mut Driver) -> bool) {
    for _ in 0..60 {
        driver.keys(key);
        if is_there(driver) {
            return;
        }
    }
    panic!("{}", driver.text(80, 24));
}

#[test]
#[ignore = "needs Python"]
fn the_pictures_of_the_guide_to_raft_show_what_the_program_draws() {
    let shows = |text| move |driver: &mut Driver| driver.text(80, 24).contains(text);
    let mut driver = Driver::for_newcomer(with_raft("lab-8", None));
    repeat_key(&mut driver, ".", shows("vote ►"));
    check_screen("raft-election", "a candidate asks for votes", &mut driver);

    driver.keys("w");
    repeat_key(&mut driver, ".", shows("append green"));
    check_screen("raft-replication", "the leader sends an entry", &mut driver);

    repeat_key(&mut driver, ".", |driver| driver.values()[2] == "green");
    check_screen("raft-commit", "the leader commits first", &mut driver);

    let mut driver = Driver::for_newcomer(with_raft("lab-8", None));
    for (keys, millis) in [("", 6_000), ("3p1w", 12_000), ("3r", 2_000)] {
        driver.keys(keys);
        driver.wait(millis);
    }
    driver.assert_shows(&["leader, term 1", "waits for an answer"]);
    check_screen("raft-read", "a deposed leader cannot answer", &mut driver);

    let wrong = with_raft("lab-9", Some("only a conflict deletes entries"));
    let mut driver = played_to_end(story_of(wrong, "late_heartbeat@oslo"));
    driver.keys("e");
    driver.wait(2_000);
    repeat_key(&mut driver, "▼", shows("- log["));
    check_screen("raft-calls", "the call that deleted an entry", &mut driver);
}

/// Plays the script of `scenario` to its end.
fn played_to_end(scenario: Scenario) -> Driver {
    let mut driver = Driver::for_newcomer(scenario);
    for _ in 0..driver.snapshot().script.steps {
        if driver.snapshot().script.upcoming.is_some() {
            driver.keys("n");
            driver.wait_for_script();
        }
    }
    driver
}

#[test]
#[ignore = "needs Python"]
fn a_stage_ends_with_its_result() {
    let mut failed = played_to_end(before_solving("lab-2"));
    failed.assert_shows(&["NOT PASSED: The replicas must agree"]);
    failed.keys("n");
    failed.assert_shows(&["Hint:", "conflicts"]);

    let mut passed = played_to_end(with_source("lab-2", &solution(2)));
    passed.assert_shows(&[
        "PASSED: Your program",
        "laggard grade",
        "The next stage is lab-3.",
        "n the next stage",
    ]);
    assert!(!passed.text(80, 24).contains("Hint"));

    // Only the end of the run shows that the write times out.
    let path = repository().join("tests/programs/wrong/never_acknowledges.py");
    let source = fs::read_to_string(path).expect("a program");
    played_to_end(with_source("lab-1", &source)).assert_shows(&["NOT PASSED"]);
}

#[test]
fn a_stage_without_a_program_ends_with_the_command_for_one() {
    let preset = built_in("lab-1");
    played_to_end(preset).assert_shows(&["A built-in protocol ran this stage."]);
}
