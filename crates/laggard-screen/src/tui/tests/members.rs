//! The ring, and replicas that join and leave.

use laggard_sim::{NodeId, action::Membership};
use laggard_testkit::{built_in, sample, scenario};
use laggard_view::Snapshot;
use strum::VariantArray;

use super::driver::Driver;
use crate::tui::state::View;

/// Three replicas with two copies of three keys. A new replica takes `price` from ams.
const RING: &str = "
title: Three keys
cluster:
  replicas: [ams, ber, par]
  replication: {leaderless: {n: 2, write: all, timeout: 2s}}
network: {latency: 100ms}
clients: [{name: ann, at: par}]
data: {cart: tea, name: ann, price: 10}
";

/// One preset for each protocol whose members can change.
const PROTOCOLS: [&str; 8] = [
    "favorite-color",
    "cassandra-multi-dc",
    "couchdb-notes",
    "redis-wait",
    "mongodb-rollback",
    "postgres-price",
    "mariadb-zero-lag",
    "chain",
];

fn opened(preset: &str, keys: &str) -> Driver {
    let scenario = scenario(preset);
    Driver::played(scenario, keys)
}

/// Opens a small ring, and presses `keys`.
pub(super) fn on_ring(keys: &str) -> Driver {
    opened(RING, keys)
}

fn memberships(snapshot: &Snapshot) -> Vec<Membership> {
    let replicas = snapshot.view.replicas.iter();
    replicas.map(|replica| replica.membership).collect()
}

/// Returns the row of the ring that begins with `title`, as characters.
fn ring_row(text: &str, title: &str) -> Vec<char> {
    let row = text.lines().find(|row| row.trim_start().starts_with(title));
    let row = row.unwrap_or_else(|| panic!("no row {title:?} in\n{text}"));
    row.chars().collect()
}

/// Returns the replicas under whose names a key's row has `sign`, from left to right.
fn marked_replicas(text: &str, key: &str, sign: char) -> Vec<String> {
    let ring = ring_row(text, "ring ");
    let name_at = |column: usize| {
        let before = ring[..column].iter().rposition(|cell| *cell == ' ');
        let name = ring[before.unwrap_or(0) + 1..].iter();
        name.take_while(|cell| **cell != ' ').collect()
    };
    let cells = ring_row(text, key).into_iter().enumerate();
    let marked = cells.filter(|(_, cell)| *cell == sign);
    marked.map(|(column, _)| name_at(column)).collect()
}

/// Returns the first replica to the right of a key's position.
fn replica_after_mark(text: &str, key: &str) -> String {
    let mark = ring_row(text, key).iter().position(|cell| *cell == '▲');
    let ring = ring_row(text, "ring ");
    let mark = mark.expect("a mark");
    assert!(['─', '►'].contains(&ring[mark]), "{text}");
    let way_back = ring.iter().skip_while(|cell| **cell != '╰');
    let rest = ring[mark..]
        .iter()
        .chain(way_back)
        .skip_while(|cell| !cell.is_alphabetic());
    rest.take_while(|cell| cell.is_alphanumeric()).collect()
}

#[test]
fn the_ring_marks_exactly_the_owners_of_each_key_and_the_first_comes_after_its_position() {
    let many = RING.replace("[ams, ber, par]", "[a, b, c, d, e, f, g]");
    let many = many.replace("at: par", "at: a");
    for (preset, keys) in [
        (RING, ""),
        (RING, ":add-replica⏎||||"),
        (RING, ":add-replica⏎||||2:remove-replica⏎||||||||"),
        (&many, ""),
        (&many, ":add-empty-replica⏎"),
    ] {
        let mut driver = opened(preset, keys);
        let snapshot = driver.snapshot();
        let simulation = snapshot.run().simulation();
        for (width, height) in [(80, 24), (120, 36)] {
            let text = driver.text(width, height);
            for key in simulation.key_ids() {
                let name = snapshot.view.key_name(key);
                let owners = simulation.owners(key);
                let mut owners: Vec<_> = owners
                    .map(|node| snapshot.view.replica_name(node))
                    .collect();
                assert_eq!(replica_after_mark(&text, name), owners[0], "{text}");
                let mut marked = marked_replicas(&text, name, '●');
                marked.sort();
                owners.sort_unstable();
                assert_eq!(marked, owners, "{text}");
            }
        }
    }
}

#[test]
fn the_ring_shows_which_keys_move_and_leaves_the_others_in_their_places() {
    let mut driver = on_ring("");
    let before = driver.text(80, 24);
    driver.run("add-replica");
    let text = driver.text(80, 24);
    assert_eq!(marked_replicas(&text, "price", '○'), ["rome"], "{text}");
    assert!(String::from_iter(ring_row(&text, "price")).ends_with("ams → rome"));
    for key in ["cart", "name"] {
        assert!(String::from_iter(ring_row(&text, key)).ends_with("stays"));
        assert_eq!(ring_row(&text, key)[..45], ring_row(&before, key)[..45]);
    }
}

#[test]
fn the_header_adds_an_acknowledgement_exactly_if_the_write_waits_for_it() {
    let zoned = built_in("lesson-ring").text;
    let zoned = zoned.replace("{n: {eu: 2},", "{n: {eu: 2, us: 2},");
    let mut extras = Vec::new();
    for (preset, keys) in [
        (RING, ":add-replica⏎3"),
        (RING, ":add-replica⏎aa3"),
        (RING, "1:remove-replica⏎aa3"),
        (&zoned, ":add-replica⏎aa3"),
        (&zoned, ":add-replica⏎aa4"),
    ] {
        let mut driver = opened(preset, keys);
        let has_extra = driver.text(80, 24).contains("waits for 2 + 1");
        driver.keys("w");
        let snapshot = driver.snapshot();
        let write = snapshot.operations.operations.last().expect("a write");
        assert_eq!(has_extra, write.required == 3, "{keys}");
        extras.push(has_extra);
    }
    assert_eq!(extras, [false, true, true, true, false]);
}

#[test]
fn a_replica_that_has_left_has_no_card_and_cannot_be_selected() {
    let mut driver = on_ring("2:remove-replica⏎");
    driver.assert_shows(&["LEAVING"]);
    driver.keys("||||||||");
    assert!(!driver.text(80, 24).contains("2 ber"));
    assert_eq!(driver.ui.selection.replica, NodeId(0));
    driver.keys("2");
    assert_eq!(driver.status(), "ber has left the cluster");
    driver.keys("►");
    assert_eq!(driver.ui.selection.replica, NodeId(2));
    driver.keys("|||⇥");
    driver.assert_shows(&["left"]);
}

#[test]
fn a_replacement_answers_no_reads_while_it_copies() {
    let mut driver = on_ring("2:destroy⏎:replace-replica⏎");
    driver.assert_shows(&["REPLACEMENT", "no reads yet", "par → ber"]);
    assert!(!driver.text(80, 24).contains("ber is down"));
    driver.keys("|||||");
    assert!(!driver.text(80, 24).contains("REPLACEMENT"));
    assert!(driver.snapshot().focus.convergence.converged());
}

#[test]
fn the_ribbon_of_a_new_replica_begins_when_it_joins() {
    let mut driver = on_ring("aa3w|w|:add-empty-replica⏎w|w|");
    let buffer = driver.buffer(120, 50);
    let layout = driver.ui.frame.ribbons.as_ref().expect("ribbons");
    let is_filled = |lane: usize, x: u16| {
        let y = layout.rows.lanes[lane].rows.start;
        buffer[(x, y)].bg != ratatui::style::Color::Reset
    };
    let now = layout.x(driver.snapshot().view.position.time);
    assert!(is_filled(2, layout.area.x) && is_filled(2, now));
    assert!(!is_filled(3, layout.area.x) && is_filled(3, now));
}

#[test]
fn the_arrows_of_the_settings_let_replicas_join_and_leave_a_run_that_cannot_restart() {
    use Membership::{Joining, Leaving, Member};
    let mut scenario = scenario(RING);
    scenario.text = "".into();
    let mut driver = Driver::played(scenario, "3w|K►");
    assert_eq!(
        memberships(&driver.snapshot()),
        [Member, Member, Member, Joining]
    );
    assert_eq!(driver.snapshot().findings.tally.writes, 1);
    driver.assert_shows(&["[4]"]);
    driver.keys("►");
    assert!(driver.status().contains("rome is still joining"));
    driver.keys("||||◄");
    assert_eq!(memberships(&driver.snapshot())[3], Leaving);
    driver.assert_shows(&["[3]"]);
    driver.keys("u");
    assert_eq!(memberships(&driver.snapshot()), [Member; 3]);
}

/// Draws every tab, and the panels about a replica.
fn draw_everything(driver: &mut Driver) {
    for &view in View::VARIANTS {
        driver.ui.view = view;
        driver.text(80, 24);
    }
    driver.ui.view = View::Replicas;
    for keys in ["⏎", "K", "x"] {
        driver.keys(keys);
        driver.text(120, 36);
        driver.keys("⎋");
    }
    driver.text(40, 28);
}

#[test]
fn under_every_protocol_a_replica_is_drawn_while_it_joins_and_is_gone_after_an_undo() {
    for name in sample(PROTOCOLS, 1) {
        let mut driver = Driver::built_in(name);
        let count = driver.snapshot().view.replicas.len();
        driver.keys("w|| :add-replica⏎");
        driver.keys(&(count + 1).to_string());
        let text = driver.text(150, 36);
        assert!(text.contains("JOINING"), "{name}\n{text}");
        draw_everything(&mut driver);

        driver.keys("u");
        assert_eq!(driver.snapshot().view.replicas.len(), count, "{name}");
        draw_everything(&mut driver);
    }
}

#[test]
#[ignore = "slow"]
fn every_view_survives_a_join_a_departure_and_the_way_back_through_both() {
    for name in PROTOCOLS {
        for beginning in ["", "Vlatency⏎"] {
            let mut driver = Driver::built_in(name);
            let count = driver.snapshot().view.replicas.len();
            driver.keys(beginning);
            driver.keys("w|:add-replica⏎");
            driver.keys(&(count + 1).to_string());
            driver.wait(70_000);
            let snapshot = driver.snapshot();
            assert_eq!(memberships(&snapshot)[count], Membership::Member, "{name}");
            driver.keys("pw|");
            draw_everything(&mut driver);
            driver.keys("P||||:remove-replica⏎");
            draw_everything(&mut driver);
            driver.wait(70_000);
            let snapshot = driver.snapshot();
            assert_eq!(memberships(&snapshot)[count], Membership::Left, "{name}");
            draw_everything(&mut driver);

            driver.rewind();
            assert_eq!(driver.snapshot().view.replicas.len(), count, "{name}");
            draw_everything(&mut driver);
            driver.keys("⇥");
            for _ in 0..30 {
                driver.keys("►");
                driver.text(80, 24);
            }
        }
    }
}

#[test]
fn a_removed_redis_replica_can_be_added_again_and_counts_as_connected_at_once() {
    let mut driver = opened("title: Back again\nsystem: redis\ndata: {x: 1}", "2");
    driver.run("remove-replica");
    driver.assert_shows(&["HAS LEFT"]);
    driver.run("add-replica");
    driver.wait(1_000);
    assert_eq!(driver.snapshot().view.replicas.len(), 3);
    driver.keys("1⏎");
    driver.assert_shows(&["JOINING", "2 connected; waiting for a full copy: b"]);
}
