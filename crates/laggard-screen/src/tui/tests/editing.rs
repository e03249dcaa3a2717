//! Sides, links and clients are edited by keys. Whatever is made that way can be undone, saved and
//! shared.

use std::sync::Arc;

use laggard_session::encode_session;
use laggard_sim::{LinkCut, NodeId, RunPosition, SimDuration, action::Command};
use laggard_term::platform::events::{MouseButton, MouseEventKind};
use laggard_testkit::{proptest_config, runs, scenario};
use laggard_view::Snapshot;
use proptest::{prelude::*, sample::select};
use ratatui::layout::{Position, Rect};

use super::driver::{Driver, values};
use crate::{link::RunLink, tui::frame::caption::Caption};

/// The keys that give the first preset five replicas.
pub(super) const FIVE: &str = "K►►⎋";

pub(super) fn after(keys: &str) -> Driver {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys(keys);
    driver
}

/// Returns the sides by the numbers of their replicas, as in `12|345`.
fn sides(driver: &Driver) -> String {
    let snapshot = driver.snapshot();
    let nodes: Vec<NodeId> = snapshot.node_ids().collect();
    let numbers = |side: &Vec<NodeId>| {
        let numbers = side.iter().map(|node| (node.index() + 1).to_string());
        numbers.collect::<String>()
    };
    let sides: Vec<_> = snapshot
        .view
        .divide_by_walls(&nodes)
        .iter()
        .map(numbers)
        .collect();
    sides.join("|")
}

pub(super) fn caption(driver: &Driver) -> String {
    let lines = Caption::new(&driver.ui, &driver.snapshot()).lines(78);
    let lines: Vec<_> = lines.iter().map(ToString::to_string).collect();
    lines.join(" ")
}

/// Returns who made each operation, and where: `Ann 1`.
pub(super) fn operations(driver: &Driver) -> Vec<String> {
    let snapshot = driver.snapshot();
    let operations = snapshot.operations.operations.iter();
    operations
        .map(|operation| {
            format!(
                "{} {}",
                snapshot.client_name(operation.client),
                operation.contacts[0].index() + 1
            )
        })
        .collect()
}

#[test]
fn p_cuts_off_crosses_the_wall_stands_alone_and_returns() {
    let mut driver = after(FIVE);
    for (keys, expected) in [
        ("1p", "1|2345"),
        ("2p", "12|345"),
        ("p", "1|2|345"),
        ("p", "1|2345"),
        ("2p", "12|345"),
        ("wp", "1|2345"),
        ("u", "12|345"),
        ("2p1p", "12345"),
    ] {
        driver.keys(keys);
        assert_eq!(sides(&driver), expected, "after {keys}");
    }
}

#[test]
fn a_cut_link_outlasts_a_change_of_sides_and_a_heal_ends_both() {
    let mut driver = after("1l2x3pp");
    assert_eq!(sides(&driver), "123");
    assert_eq!(
        driver.snapshot().view.link_cut(NodeId(0), NodeId(1)),
        LinkCut::Both
    );
    driver.keys("pP");
    assert!(driver.snapshot().view.partitions.is_empty());
}

#[test]
fn any_link_among_five_replicas_is_slowed_or_cut_by_four_keys() {
    let mut driver = after(&format!("{FIVE} "));
    for (from, to) in (0..25).map(|pair| (NodeId(pair / 5), NodeId(pair % 5))) {
        if from == to {
            continue;
        }
        let pick = format!("{}l{}", from.0 + 1, to.0 + 1);
        let before = driver.snapshot().link_latency(from, to);
        driver.keys(&format!("{pick}+"));
        assert_eq!(driver.snapshot().link_latency(to, from), before.scaled(200));
        for (key, cut) in [("x", LinkCut::Both), ("o", LinkCut::Outgoing)] {
            driver.keys(&format!("u{pick}{key}"));
            assert_eq!(driver.snapshot().view.link_cut(from, to), cut);
            assert_eq!(driver.snapshot().view.partitions.len(), 1);
        }
        driver.keys("u");
    }
}

#[test]
fn only_the_digit_after_l_names_the_other_end_and_other_keys_end_the_picking() {
    let driver = after("2l3+w3r");
    assert_eq!(operations(&driver), ["Ann 2", "Ann 3"]);
    assert_eq!(driver.ui.selection.link, None);

    let driver = after("2l3+1r+");
    assert_eq!(operations(&driver), ["Ann 1"]);
    assert_eq!(driver.snapshot().view.latency_percent, 150);
}

#[test]
fn the_keys_on_the_first_page_of_help_make_the_four_demonstrations() {
    let page = after("?").text(80, 24);
    let demonstrate = |label: &str| {
        let row = page.lines().find_map(|row| row.strip_suffix(label));
        let keys = row
            .expect(label)
            .trim_end()
            .rsplit("  ")
            .next()
            .expect("keys");
        assert!(keys.split(' ').count() <= 5, "{keys}");
        after(&format!("?{}", keys.replace(' ', "")))
    };
    let lima = NodeId(1);
    let tokyo = NodeId(2);
    assert_eq!(sides(&demonstrate("two sides")), "12|3");
    let stale = demonstrate("a stale read").snapshot();
    assert!(stale.anomaly_counts().so_far > 0);
    let cut = demonstrate("one-way cut").snapshot();
    assert!(cut.blocks(lima, tokyo) && !cut.blocks(tokyo, lima));
    let slow = demonstrate("slow link").snapshot();
    assert_eq!(slow.link_latency(lima, tokyo), SimDuration::secs(4));
}

/// Presses the mouse button at one place, and releases it at another.
fn drag(driver: &mut Driver, from: Position, to: Position) {
    driver.mouse(MouseEventKind::Down(MouseButton::Left), from.x, from.y);
    driver.mouse(MouseEventKind::Up(MouseButton::Left), to.x, to.y);
}

/// Draws a frame, and returns the card of the replica with this number.
fn card(driver: &mut Driver, number: usize) -> Rect {
    driver.text(80, 24);
    driver.ui.frame.cards[number - 1]
}

#[test]
fn a_click_between_cards_sets_or_removes_a_wall_and_a_drag_crosses_it() {
    let mut driver = after("");
    let click_right_of = |driver: &mut Driver, number| {
        let card = card(driver, number);
        let at = Position::new(card.right(), card.y + 2);
        drag(driver, at, at);
    };
    let drag_card = |driver: &mut Driver, from, to| {
        let [from, to] = [from, to].map(|number| card(driver, number).as_position());
        drag(driver, from, to);
    };
    drag_card(&mut driver, 1, 2);
    assert_eq!(sides(&driver), "123");
    click_right_of(&mut driver, 2);
    assert_eq!(sides(&driver), "12|3");
    drag_card(&mut driver, 2, 3);
    assert_eq!(sides(&driver), "1|23");
    click_right_of(&mut driver, 1);
    assert_eq!(sides(&driver), "123");
}

#[test]
fn wherever_a_card_is_dropped_the_sides_change_or_a_notice_says_why_not() {
    let draws = (
        select(&["", "2p", "1p2p"]),
        1..=5_usize,
        0..80_u16,
        0..24_u16,
    );
    laggard_testkit::for_draws(runs(20, 100), &draws, |(keys, number, x, y)| {
        let mut driver = Driver::after(5, keys);
        let before = sides(&driver);
        let from = card(&mut driver, number);
        let to = Position::new(x, y);
        drag(&mut driver, from.as_position(), to);
        let is_answered = sides(&driver) != before || driver.refusal().is_some();
        assert_eq!(is_answered, !from.contains(to));
        Ok(())
    });
}

#[test]
fn a_click_picks_a_link_for_the_wheel_or_opens_a_message() {
    let mut driver = after("w|·");
    driver.text(80, 24);
    let (_, cells) = &driver.ui.frame.network.links[0];
    let (wire, (message, chip)) = (cells[1], driver.ui.frame.network.chips[0]);
    drag(&mut driver, wire, wire);
    let link = driver.ui.selection.link.expect("a picked link");
    let before = driver.snapshot().link_latency(link.from, link.to);
    driver.mouse(MouseEventKind::ScrollUp, 0, 0);
    assert_eq!(
        driver.snapshot().link_latency(link.from, link.to),
        before.scaled(200)
    );

    drag(&mut driver, chip.as_position(), chip.as_position());
    assert!(!driver.snapshot().clock.is_running());
    driver.keys("drop⏎");
    let snapshot = driver.snapshot();
    let last = &snapshot.run().log().last().expect("a command").command;
    assert!(matches!(last, Command::Message { id, .. } if *id == message));
}

/// Describes everything that the keys of this module can change.
fn state(snapshot: &Snapshot) -> String {
    let view = &snapshot.view;
    let clients: Vec<_> = view.clients.iter().map(|client| &client.name).collect();
    let links = snapshot.node_ids().flat_map(|from| {
        let link = move |to| (snapshot.blocks(from, to), snapshot.link_latency(from, to));
        snapshot.node_ids().map(link)
    });
    let operations = snapshot.operations.operations.len();
    format!(
        "{:?}",
        (
            links.collect::<Vec<_>>(),
            clients,
            values(snapshot),
            operations
        )
    )
}

/// Presses a key that may give commands. Checks that one undo takes them all back, and that one
/// redo restores them.
fn press_and_check(driver: &mut Driver, key: char) -> Result<(), TestCaseError> {
    let before = driver.snapshot();
    driver.keys(&key.to_string());
    let after = driver.snapshot();
    let given = &after.run().log()[before.playhead.commands.total..];
    // Time passes between two writes, and an undo does not take that back.
    if given.is_empty() || after.view.position.time != before.view.position.time {
        return Ok(());
    }
    driver.request(laggard_session::SessionRequest::Undo);
    let undone = driver.snapshot();
    prop_assert_eq!(undone.run().log(), before.run().log());
    prop_assert_eq!(state(&undone), state(&before));
    driver.request(laggard_session::SessionRequest::Redo);
    let redone = driver.snapshot();
    prop_assert_eq!(redone.run().log(), after.run().log());
    prop_assert_eq!(state(&redone), state(&after));
    Ok(())
}

/// Plays a saved session up to `end`.
fn replayed(text: &str, end: RunPosition) -> Snapshot {
    let scenario = scenario(text);
    let seed = scenario.seed;
    let focus = scenario.focus;
    let mut report = laggard_explain::run(&Arc::new(scenario), seed, |_, _| ());
    assert_eq!(report.failed_steps, 0);
    report.timeline.seek(end);
    laggard_view::paused_snapshot(&report.timeline, focus, None)
}

proptest! {
    #![proptest_config(proptest_config(runs(10, 170)))]

    #[test]
    fn every_edit_is_one_undo_step_and_replays_from_a_preset_and_from_a_link(
        (preset, first) in select(vec![
            ("favorite-color", ""),
            ("favorite-color", FIVE),
            ("favorite-color", "K►►►►►►⎋:write level⏎►⎋"),
            ("redis-failover", ""),
            ("postgres-saved-profile", ""),
        ]),
        keys in "([1-5]?(p|p|w|w|r|l[1-5►]?[-+xo]{1,3})|P|\\|){5,15}",
    ) {
        let mut driver = Driver::built_in(preset);
        driver.keys(first);
        for key in keys.chars() {
            driver.frame();
            press_and_check(&mut driver, key)?;
        }
        driver.frame();
        let end = driver.snapshot();
        let saved = encode_session(end.run())?;
        let link = RunLink::parse(&RunLink::to_moment(&end)?.to_string())?;
        for text in [saved, link.preset_text()?.expect("a moment")] {
            let again = replayed(&text, end.view.position);
            prop_assert_eq!(again.view.position, end.view.position);
            prop_assert_eq!(state(&again), state(&end));
        }
    }
}
