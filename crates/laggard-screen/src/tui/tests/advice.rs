//! The advice in the caption: during the first minute, and in other situations.

use crate::tui::keys::Action;
use laggard_sim::{
    SimDuration,
    scenario::{ScriptStep, StepAction},
};
use laggard_testkit::{for_draws, runs};
use proptest::{collection::vec, sample::select};
use unicode_width::UnicodeWidthStr;

use super::driver::{Driver, favourite_colour};
use crate::tui::frame::coach;

/// The width of a caption on a screen of 80 columns.
const MAX_WIDTH: usize = 78;

fn advice(driver: &Driver) -> String {
    let snapshot = driver.snapshot();
    let text = coach::advice(&driver.ui, &snapshot).unwrap_or_default();
    assert!(
        text.width() <= MAX_WIDTH,
        "{} columns: {text}",
        text.width()
    );
    text
}

/// Presses the keys of each step, and asserts that the advice then begins with the step's text.
#[track_caller]
fn walk(driver: &mut Driver, steps: &[(&str, &str)]) {
    for (keys, expected) in steps {
        driver.keys(keys);
        let text = advice(driver);
        assert!(
            text.starts_with(expected),
            "after {keys:?}: {text}\n{}",
            driver.text(80, 24)
        );
    }
}

#[test]
fn the_advice_leads_through_the_first_minute() {
    let mut driver = Driver::new(favourite_colour(3));
    walk(
        &mut driver,
        &[
            ("", "Press w to"),
            ("w", "Press 2, then r to"),
            ("2", "Press r to"),
            ("r", "Press e to"),
            ("e", "Press g to"),
            ("g||", "Press p to"),
            ("p", "Press w to"),
            ("w", "Press 1, then w to"),
            ("1", "Press w to"),
            ("w", "Press P to"),
            (" |||", "Press P to"),
            ("P", "Press g to"),
            (
                "g|||||||||| ",
                "Press , to step back and see how red was lost",
            ),
        ],
    );
    while !driver.snapshot().findings.losses.is_empty() {
        driver.keys(",");
    }
    walk(&mut driver, &[("", "Press w to")]);
    driver.keys("w");
    assert_eq!(driver.snapshot().run().branches().len(), 1);
    assert_eq!(advice(&driver), "");
}

#[test]
fn the_tour_ends_by_offering_the_explanation_and_then_the_presets() {
    let mut driver = Driver::launched("favorite-color");
    driver.keys("w2rpw3w|||Pg");
    driver
        .wait_secs(10)
        .assert_shows(&["LOST", "its timestamp", "e why?"]);
    driver.keys("r");
    driver.assert_shows(&[":open-preset"]);
    driver.keys("pw");
    assert_eq!(advice(&driver), "");
}

#[test]
fn after_a_step_off_the_tour_no_experiment_is_suggested() {
    let detours = select(&["K►⎋", ":primary⏎⎋", "+", "cC", "l2+⎋", "Wteal⏎"]);
    let steps = vec(
        select(&["w", "r", "p", "P", "1", "2", "3", "||", " ", ","]),
        0..20,
    );
    for_draws(runs(10, 200), &(detours, steps), |(detour, steps)| {
        let mut driver = Driver::played(laggard_testkit::built_in("favorite-color"), detour);

        for keys in steps {
            driver.keys(keys);
            if let Some(Action::Write | Action::Read | Action::Isolate | Action::StepBack) =
                coach::advised_action(&driver.ui, &driver.snapshot())
            {
                assert_eq!(advice(&driver), "");
            }
        }
        Ok(())
    });
}

#[test]
fn whoever_follows_the_advice_about_siblings_merges_them() {
    for selected in ["1", "2", "3"] {
        let mut driver = Driver::launched("favorite-color");
        driver.keys(":siblings⏎⎋2pw3w|||Pg");
        driver.wait_secs(20).keys(selected);
        driver.assert_shows(&["2 siblings", "Press r to read the siblings"]);
        driver.keys("r|");
        driver.assert_shows(&["Press w to write one value"]);
        driver.keys("wg");
        let snapshot = driver.wait_secs(20).snapshot();
        assert!(snapshot.focus.convergence.converged());
        assert_eq!(snapshot.focus.convergence.groups[0].0.versions().len(), 1);
    }
}

#[test]
fn the_key_line_offers_space_while_the_clock_is_paused_with_messages_in_flight() {
    for keys in [
        "w ", " w", " wp", " wl2x⎋", "w 2", "wp w,", "wc ", "w|2r", " wz", "2pw1w|P ",
    ] {
        let mut driver = Driver::after(3, keys);
        let snapshot = driver.snapshot();
        if !snapshot.clock.is_running() && !snapshot.view.messages.is_empty() {
            let text = driver.text(80, 24);
            assert!(
                text.lines()
                    .last()
                    .is_some_and(|keys| keys.contains("Space") || text.contains("STALE")),
                "{keys:?}\n{text}"
            );
        }
    }
}

#[test]
fn the_advice_fits_eighty_columns_whatever_names_and_values_are() {
    for keys in [
        "",
        "w",
        "w2r",
        "wp",
        "wp 2",
        "p3w",
        "c",
        "z",
        "cw",
        "wl2x",
        "2pw1wP",
        "w,",
        "2pw1w|||Pg||||||||||",
    ] {
        for count in [3, 12] {
            let mut scenario = favourite_colour(count);
            for (index, replica) in scenario.replicas.iter_mut().enumerate() {
                replica.name =
                    format!("{index}-a-very-long-name-of-a-replica-in-a-far-country").into();
            }
            let mut driver = Driver::new(scenario);
            driver.keys(keys);
            for _ in 0..count {
                driver.keys("►");
                advice(&driver);
            }
        }
    }
}

#[test]
fn with_one_replica_the_advice_never_asks_for_a_second() {
    for keys in ["", "w", "w|r"] {
        let driver = Driver::after(1, keys);
        assert!(
            !advice(&driver).contains("then") && !advice(&driver).contains("cut"),
            "{}",
            advice(&driver)
        );
    }
}

#[test]
fn what_a_key_did_is_said_only_once_the_actor_has_done_it() {
    let mut driver = Driver::new(favourite_colour(3));
    let snapshot = driver.snapshot();
    let effects = driver.ui.on_action(Action::Isolate, &snapshot);
    assert_eq!(driver.status(), "", "nothing is said yet");
    driver.obey(effects);
    assert!(driver.status().contains("isolated"), "{}", driver.status());
}

#[test]
fn the_advice_is_to_continue_a_script_that_has_begun() {
    let mut scenario = favourite_colour(3);
    let say = |text: &str| StepAction::Say(text.into());
    let actions = [
        say("All hold blue."),
        StepAction::Pause(SimDuration::secs(1)),
        say("Still."),
    ];
    scenario.script = actions
        .into_iter()
        .map(|action| ScriptStep::new(1, action))
        .collect();
    let mut driver = Driver::new(scenario);
    assert!(driver.text(80, 24).contains("n play script"));
    walk(&mut driver, &[("n ", "Press n to continue the script")]);
    driver.keys("n||| ");
    assert!(
        advice(&driver).starts_with("Press w to"),
        "the story is over: {}",
        advice(&driver)
    );
}

#[test]
fn the_advice_knows_who_keeps_a_hint_and_for_whom() {
    let mut driver = Driver::new(super::pictures::hinting());
    walk(
        &mut driver,
        &[
            ("3c", "Press C to restart nyc from its disk"),
            ("1w|||", "Press 3, then C to restart nyc; ams keeps a hint"),
            ("3", "Press C to restart nyc; ams keeps a hint"),
        ],
    );
    assert_eq!(driver.snapshot().view.replicas[0].hints.len(), 1);
    driver.keys("C||||||||||||||||");
    assert!(
        driver.snapshot().focus.convergence.converged(),
        "{}",
        driver.text(80, 24)
    );
    assert!(driver.snapshot().view.replicas[0].hints.is_empty());
    walk(
        &mut driver,
        &[(":destroy⏎", "Press C to restart nyc; it comes back empty")],
    );
}

#[test]
fn the_advice_follows_a_failover() {
    let mut driver = Driver::new(super::pictures::monitored());
    walk(
        &mut driver,
        &[
            ("2", "Press 1, then w to"),
            ("1p", "Press w to"),
            ("w||||||||||", "Press P to"),
            (
                "P|||||||||||||||| ",
                "Press , to step back and see how green was lost",
            ),
        ],
    );
    let view = &driver.snapshot().view;
    let member = view.replicas[0].member.as_ref().expect("a member");
    assert_ne!(
        member.role,
        laggard_sim::protocol::primary::MemberRole::Primary,
        "the old primary follows"
    );
}

#[test]
fn the_inspector_compares_the_failure_detector_with_the_truth() {
    let mut driver = Driver::new(super::pictures::opinionated());
    driver.keys("3p1:delete⏎||||||||⏎");
    let text = driver.text(120, 36);
    assert!(text.contains("nyc down, but it is up"), "{text}");
    assert!(text.contains("deleted; remembered for"), "{text}");

    driver.keys("⎋P");
    walk(
        &mut driver,
        &[(
            "",
            "Press Enter to see that ams wrongly believes nyc is down",
        )],
    );
}

#[test]
fn the_advice_leads_from_the_index_to_the_table_and_back() {
    walk(
        &mut Driver::without_opening("dynamodb-index"),
        &[
            ("4", "Press 1, then w to write to the table"),
            ("1w|", "Press 4, then r to read the index"),
            ("|||4p", "Press 1, then w to write to the table"),
            ("1w|4r", "Press e to"),
            (" |", "Press P to heal"),
        ],
    );
}

#[test]
fn no_advice_and_no_key_offers_a_write_at_an_index() {
    let steps = vec(
        select(&["w", "r", "p", "P", "1", "2", "4", "4", "||", " ", ","]),
        0..30,
    );
    for_draws(runs(10, 200), &steps, |steps| {
        let mut driver = Driver::built_in("dynamodb-index");
        for keys in steps {
            driver.keys(keys);
            assert!(!advice(&driver).starts_with("Press 4, then w"));
            let snapshot = driver.snapshot();
            if snapshot.view.settings.is_index(driver.ui.selection.replica) {
                assert_ne!(
                    coach::advised_action(&driver.ui, &snapshot),
                    Some(Action::Write)
                );
            }
        }
        Ok(())
    });
}

#[test]
fn the_key_that_runs_until_all_agree_skips_most_of_a_long_wait() {
    for (preset, faults, repair) in [
        ("cassandra-hints", "3c1w", "3C"),
        ("redis-failover", "pw", "P"),
    ] {
        let mut driver = Driver::built_in(preset);
        driver.keys(faults);
        driver.wait_secs(8).keys(repair);
        driver.keys("g");
        driver.wait_secs(5);
        assert!(driver.snapshot().focus.convergence.converged(), "{preset}");
    }
}
