//! The message diagram tells the usual stories, and its keys move through them.

use laggard_session::SessionRequest;
use laggard_sim::NodeId;
use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{built_in, sample, scenario};
use laggard_view::diagram::{Actor, Selection};
use laggard_widgets::diagram::DiagramLayout;

use super::driver::Driver;
use crate::{presets::builtin_presets, tui::keys::View};

/// Presses each group of keys in the opening preset, and waits for so many seconds after it.
fn played(preset: &str, steps: &[(&str, usize)]) -> Driver {
    let mut driver = Driver::built_in(preset);
    for (keys, seconds) in steps {
        driver.keys(keys);
        driver.wait_secs(*seconds);
    }
    driver.keys("⇥");
    driver
}

/// Works like [`played`], and goes on to the full form.
fn in_full(preset: &str, steps: &[(&str, usize)]) -> Driver {
    let mut driver = played(preset, steps);
    driver.keys("m");
    driver
}

fn layout(driver: &mut Driver) -> DiagramLayout {
    driver.buffer(80, 24);
    driver.ui.frame.diagram.clone().expect("a diagram")
}

/// Plays the script of a built-in preset to its end, and opens the Timeline.
fn at_end_of_script(name: &str) -> Driver {
    let mut driver = Driver::built_in(name);
    while has_next_step(&driver) {
        driver.keys("n");
        driver.wait_for_script();
    }
    driver.ui.view = View::Timeline;
    driver
}

/// Returns true if `n` would take the script a step further.
pub(super) fn has_next_step(driver: &Driver) -> bool {
    let script = &driver.snapshot().script;
    script.next < driver.snapshot().scenario.script.len() || script.has_question()
}

/// Returns true if the screen of 80 by 24 has every row or line of its diagram.
fn fits(driver: &mut Driver) -> bool {
    let layout = layout(driver);
    match layout.brief {
        Some(brief) => brief.lines.len() == brief.brief.lines.len(),
        None => layout.rows.len() == layout.diagram.rows.len(),
    }
}

#[test]
fn a_long_story_keeps_its_cause() {
    let improvised = [("K►►⎋1p2p1w3w", 5), ("P", 12)];
    let waiting_copy = [("3p1w", 1), ("P", 5), ("1w", 1), ("3r", 0), ("2r", 0)];
    let wrong_clock = [("2:skew⏎-30s⏎1w", 5), ("2w", 5), ("r", 0), ("w", 5)];
    let election = [("pw", 19), ("P", 13)];
    let opening = "favorite-color";
    let stories = [
        (opening, &improvised[..]),
        (opening, &waiting_copy),
        (opening, &wrong_clock),
        ("mongodb-rollback", &election),
    ];
    let mut screens: Vec<_> = stories
        .iter()
        .map(|(preset, steps)| played(preset, steps))
        .collect();
    let presets = [
        "redis-failover",
        "quorum-goes-back",
        "dynamo-sloppy",
        "five-writes",
        "twelve-votes",
        "cache-old-price",
        "hlc",
    ];
    screens.extend(presets.into_iter().map(at_end_of_script));
    let screens = screens.iter_mut().map(|driver| driver.text(80, 24));
    insta::assert_snapshot!(screens.collect::<Vec<_>>().join("\n"));
}

#[test]
fn the_full_form_draws_the_causes_that_are_no_messages_and_lets_a_copy_wait_at_its_wall() {
    let stories: [&[(&str, usize)]; 3] = [
        &[("3p1w", 1), ("P", 5)],
        &[("K►►⎋1p2p", 0)],
        &[("2:skew⏎-30s⏎1w", 5), ("2w", 1)],
    ];
    let improvised = stories
        .into_iter()
        .map(|steps| in_full("favorite-color", steps));
    let presets = ["mysql-replica-gives-up", "mariadb-zero-lag"]
        .into_iter()
        .map(at_end_of_script)
        .map(|mut driver| {
            driver.keys("m");
            driver
        });
    let screens = improvised.chain(presets).map(|mut it| it.text(80, 24));
    insta::assert_snapshot!(screens.collect::<Vec<_>>().join("\n"));
}

#[test]
fn each_preset_fits_at_its_end_and_at_its_last_anomaly() {
    let names = builtin_presets().map(|(name, _)| name);
    for name in sample(names.filter(|name| built_in(name).goal.is_none()), 8) {
        let mut driver = at_end_of_script(name);
        driver.buffer(80, 24);
        if driver.ui.frame.diagram.is_none() || driver.snapshot().scenario.lesson.is_some() {
            continue;
        }
        assert!(fits(&mut driver), "{}", driver.text(80, 24));
        let anomalies: Vec<_> = driver
            .snapshot()
            .run()
            .known_anomalies()
            .positions()
            .collect();
        for position in sample(anomalies.into_iter().rev(), 8) {
            driver.request(SessionRequest::Seek(position));
            driver.ui.view = View::Timeline;
            assert!(fits(&mut driver), "{}", driver.text(80, 24));
        }
    }
}

#[test]
fn m_goes_from_the_brief_form_to_the_full_one_to_every_message_and_back() {
    let mut driver = played("favorite-color", &[("w", 4); 5]);
    let forms = [(); 4].map(|()| {
        let layout = layout(&mut driver);
        driver.keys("m");
        (layout.brief.is_some(), layout.diagram.selection)
    });
    let brief = (true, Selection::Relevant);
    assert_eq!(
        forms,
        [
            brief,
            (false, Selection::Relevant),
            (false, Selection::All),
            brief
        ]
    );
}

#[test]
fn the_keys_and_the_mouse_reach_each_line_of_the_brief_form_in_every_act() {
    let mut driver = at_end_of_script("split-brain");
    driver.assert_shows(&["↑ before: 3 requests, 1 LOST"]);
    let stops = layout(&mut driver)
        .brief
        .expect("the brief form")
        .brief
        .stops
        .clone();
    for row in stops.iter().rev() {
        driver.keys("▲");
        let layout = layout(&mut driver);
        assert_eq!(layout.chosen, Some(*row));
        assert!(
            layout.rows.iter().any(|(_, shown)| shown == row),
            "{}",
            driver.text(80, 24)
        );
    }
    driver.assert_shows(&["↓ after: 3 requests"]);

    let (area, row) = layout(&mut driver).rows[3];
    driver.mouse(MouseEventKind::Down(MouseButton::Left), 10, area.y);
    assert!(layout(&mut driver).chosen >= Some(row));
    let before = driver.buffer(80, 24);
    driver.keys("▼▼▼⏎");
    assert_ne!(before, driver.buffer(80, 24));
    driver.assert_shows(&["Bright: what may have caused this row."]);
}

#[test]
fn a_script_asks_for_a_form_and_marks_an_act() {
    let preset = |show: &str| {
        let writes = "{write: {key: x, value: 1}}, {until: converged}, ".repeat(6);
        let script = format!(
            "{writes}{{write: {{key: x, value: 2}}, act: Once more}}, {{say: Done., show: {show}}}"
        );
        Driver::played(
            scenario(&format!("{{data: {{x: 0}}, script: [{script}]}}")),
            "n|||",
        )
    };
    for (show, is_brief) in [("messages", true), ("full_messages", false)] {
        let mut driver = preset(show);
        driver.assert_shows(&["Once more"]);
        assert_eq!(layout(&mut driver).brief.is_some(), is_brief, "{show}");
    }
    let short =
        "{data: {x: 0}, script: [{write: {key: x, value: 1}}, {say: Done., show: brief_messages}]}";
    assert!(
        layout(&mut Driver::played(scenario(short), "n|"))
            .brief
            .is_some()
    );
}

#[test]
fn the_heading_has_the_settings_of_the_first_row() {
    let mut driver = at_end_of_script("quorum");
    driver.assert_shows(&[
        "at first: write waits for 2",
        "latency 400 ms",
        "write level ONE",
    ]);
    // Here, only the act after the change is in view.
    let text = at_end_of_script("split-brain").text(80, 24);
    assert!(
        text.contains("write waits for 3") && !text.contains("at first"),
        "{text}"
    );
}

#[test]
fn a_candidate_whose_log_is_behind_gets_refusals_and_no_votes() {
    let mut refusals = 0;
    // The former primary stands for election only if the heal comes at the right time.
    for seconds in 19..24 {
        let driver = played("mongodb-rollback", &[("pw", seconds), ("P", 13)]);
        let diagram = driver.snapshot().diagram(Selection::All).diagram;
        let count = |word: &str| {
            let arrows = diagram.arrows.iter();
            arrows
                .filter(|it| diagram.name(it.to) == "ams" && it.label.kinds == [word])
                .count()
        };
        assert_eq!(count("vote"), 0);
        refusals += count("refusal");
    }
    assert!(refusals > 0);
}

#[test]
fn the_stories_of_the_textbook() {
    let opening = "favorite-color";
    let stories: [(&str, &[(&str, usize)]); 10] = [
        (opening, &[("w", 1), ("i3r", 0)]),
        (opening, &[(":primary⏎3w", 12)]),
        (opening, &[(":quorum⏎:read repair⏎3p1w", 5), ("P2r", 12)]),
        (opening, &[("K⏎5⏎⎋:hints⏎4c1w", 6), ("4C", 30)]),
        (opening, &[("3pw", 1), ("1w", 5), ("P", 30)]),
        (opening, &[(":siblings⏎1wi3w", 9), ("r", 1)]),
        (opening, &[("1l3x⎋1wdh⎋", 3)]),
        (opening, &[("K⏎12⏎⎋:gossip⏎w ", 50)]),
        (
            "cache-per-process",
            &[("r", 1), ("ir", 1), ("iw", 1), ("ir", 1)],
        ),
        ("redis-failover", &[("pw", 8), ("2w", 1), ("P", 30)]),
    ];
    let screens = stories.map(|(preset, steps)| in_full(preset, steps).text(80, 24));
    insta::assert_snapshot!(screens.join("\n"));
}

#[test]
fn a_phone_has_three_replicas_and_its_clients_become_notes() {
    let mut driver = played("favorite-color", &[("w", 1), ("i3r", 0)]);
    insta::assert_snapshot!(driver.text(40, 28));
}

/// The first of the textbook's stories has the picture before the wait.
#[test]
fn a_long_wait_keeps_the_earlier_rows_and_adds_only_the_arrivals() {
    let mut driver = in_full("favorite-color", &[("w", 1), ("i3r ", 60)]);
    insta::assert_snapshot!(driver.text(80, 24));
}

#[test]
fn the_arrow_keys_choose_each_row_in_turn_and_take_the_playhead_there() {
    let mut driver = in_full("favorite-color", &[("w ", 9)]);
    let diagram = layout(&mut driver).diagram;
    let rows = 0..diagram.rows.len();
    for (key, row) in rows
        .clone()
        .rev()
        .map(|row| ("▲", row))
        .chain(rows.skip(1).map(|row| ("▼", row)))
    {
        driver.keys(key);
        let layout = layout(&mut driver);
        assert_eq!((layout.chosen, &layout.diagram), (Some(row), &diagram));
        assert_eq!(
            driver.snapshot().run().position(),
            diagram.rows[row].position
        );
    }
    driver.keys("►►►◄");
    assert_eq!(driver.ui.selection.replica, NodeId(1));
}

#[test]
fn a_click_chooses_a_row_or_a_replica_and_the_wheel_scrolls() {
    let mut driver = played(
        "favorite-color",
        &[("w ", 4), ("w", 4), ("w", 4), ("w", 4), ("w", 4)],
    );
    driver.keys("m");
    let end = layout(&mut driver);
    driver.mouse(MouseEventKind::ScrollUp, 40, 10);
    let scrolled = layout(&mut driver);
    assert!(scrolled.recent_rows.start < end.recent_rows.start);

    let (area, row) = scrolled.rows[2];
    driver.mouse(MouseEventKind::Down(MouseButton::Left), 40, area.y);
    let clicked = layout(&mut driver);
    assert_eq!((clicked.chosen, clicked.rows[2]), (Some(row), (area, row)));
    let mut lifelines = clicked.lifelines.iter();
    let (_, name, _) = lifelines
        .find(|(actor, ..)| *actor == Actor::Replica(NodeId(2)))
        .expect("tokyo");
    driver.mouse(MouseEventKind::Down(MouseButton::Left), name.x, name.y);
    assert_eq!(driver.ui.selection.replica, NodeId(2));
}

#[test]
fn enter_dims_what_is_no_cause_and_m_draws_what_was_counted() {
    let mut driver = in_full("favorite-color", &[("w", 1), ("i3r", 0)]);
    let before = driver.buffer(80, 24);
    driver.keys("⏎");
    let after = driver.buffer(80, 24);
    let layout = layout(&mut driver);
    let is_kept = |word: &str| {
        let (at, _) = layout
            .texts
            .iter()
            .find(|(_, text)| text.trim() == word)
            .expect(word);
        before[*at].style() == after[*at].style()
    };
    assert!(is_kept("read") && is_kept("STALE") && !is_kept("green"));

    driver.keys("⎋ ");
    driver
        .wait_secs(9)
        .assert_shows(&["not drawn: 2 late acks"]);
    driver.keys("m");
    let text = driver.text(80, 24);
    assert!(
        text.contains(" ack ") && !text.contains("not drawn"),
        "{text}"
    );
}

#[test]
fn clocks_relate_every_event_to_the_chosen_one() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("w2w");
    driver.wait_secs(9).keys(":vector clocks⏎▲▲▲▲⏎");
    insta::assert_snapshot!(driver.text(80, 24));
}

#[test]
#[ignore = "needs time"]
fn a_long_story_forgets_its_beginning_and_says_so() {
    let mut driver = played("favorite-color", &[(":primary⏎w", 12)]);
    driver.keys("mm");
    for _ in 0..40 {
        driver.wait_secs(20).keys("w");
    }
    driver.assert_shows(&["from ", " earlier"]);
    assert!(layout(&mut driver).diagram.rows.len() <= 2_048);
}
