//! The grid shows every replica of a large cluster, in any area.

use laggard_sim::NodeId;
use laggard_widgets::cluster::ClusterPicture;
use ratatui::{buffer::Buffer, layout::Rect, widgets::StatefulWidget};

use super::moment::{Moment, assert_rows, text};
use crate::tui::tests::driver::Driver;

const WRITE: &str = "write: {key: news, value: new}";

fn gossip(replicas: usize, steps: &[&str]) -> Moment {
    let names: Vec<String> = (1..=replicas).map(|number| format!("n{number}")).collect();
    let preset = format!(
        "seed: 3
cluster:
  replicas: {names:?}
  replication:
    leaderless:
      {{n: {replicas}, write: one, read: one, replicate: gossip, anti_entropy: {{every: 500ms, style: push}}}}
network: {{latency: 100ms}}
data: {{news: old}}"
    );
    Moment::after(&preset, steps)
}

fn picture(moment: &Moment, width: u16, height: u16) -> (Buffer, Vec<Rect>) {
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    let mut places = Vec::new();
    let tiles = ClusterPicture::new(&moment.snapshot, moment.ui.styles()).selected(NodeId(2));
    tiles.render(buffer.area, &mut buffer, &mut places);
    (buffer, places)
}

fn has_new_value(moment: &Moment, node: NodeId) -> bool {
    let held = moment
        .snapshot
        .run()
        .simulation()
        .held(node, moment.snapshot.focus.key);
    held.versions()[0].number == 2
}

#[test]
fn sixty_four_tiles_have_a_legend_and_a_curve() {
    let moment = gossip(64, &[WRITE, "pause: 3s"]);
    let (buffer, places) = picture(&moment, 78, 15);
    assert_rows(
        &buffer,
        &[
            " v2     v2    ►v2     v2     v1     v2     v2     v2     You wrote  new  OK",
            "▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀  at n1",
            " v1     v2     v2     v2     v1     v1     v2     v2",
            "▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀  new v2: 54 ████████▌",
            " v2     v2     v2     v2     v2     v1     v2     v1     old v1: 10 █▋",
            "▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀",
            " v2     v2     v2     v2     v2     v1     v2     v2     ► n3 has new v2",
            "▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀",
            " v2     v2     v1     v2     v2     v2     v2     v2     replicas that have v2",
            "▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀  64 │           ▁▃",
            " v2     v2     v1     v2     v2     v2     v2     v2        │         ▂▇██",
            "▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀     │       ▂▅████",
            " v2     v2     v1     v2     v2     v2     v2     v2        │▁▁▂▂▄▅███████",
            "▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀ ▀▀▀▀▀▀   0 ╰─────────────────",
            " v2     v2     v2     v2     v2     v2     v2     v2        0      2 s     4 s",
        ],
    );
    for (node, place) in moment.snapshot.node_ids().zip(places) {
        let value = if has_new_value(&moment, node) {
            "new"
        } else {
            "old"
        };
        let fill = moment.ui.styles().fill(value);
        assert_eq!(Some(buffer[place.as_position()].bg), fill.bg, "{node:?}");
    }
}

#[test]
fn a_wall_parts_the_sides_and_a_crashed_replica_is_a_cross() {
    let steps = [
        "partition: [[n1, n4, n9]]",
        "crash: n2",
        "freeze: n5",
        WRITE,
        "pause: 9s",
    ];
    assert_rows(
        &picture(&gossip(30, &steps), 38, 15).0,
        &[
            " v2 A┃ v1 × ►v1  ┃ v2 A┃ v1 z  v1",
            "━━━━━┛     ┏━━━━━╋━━━━━┛",
            " v1    v1  ┃ v1 A┃ v1    v1    v1",
            "           ┗━━━━━┛",
            " v1    v1    v1    v1    v1    v1",
            "",
            " v1    v1    v1    v1    v1    v1",
            "",
            " v1    v1    v1    v1    v1    v1",
            "",
            "",
            "You wrote  new  OK at n1",
            "each side available    new v2  2",
            " old v1  28   PARTITION   × 1 down",
            "z 1 frozen   ► n3 has old v1",
        ],
    );
}

#[test]
fn the_bars_of_the_legend_are_in_proportion() {
    let steps = ["partition: [[n1, n2, n3]]", WRITE, "pause: 9s"];
    let text = text(&picture(&gossip(9, &steps), 114, 18).0);
    let eighths = |label: &str| -> usize {
        let (_, rest) = text.split_once(label).expect("a count");
        let bar = rest
            .chars()
            .map_while(|sign| "▏▎▍▌▋▊▉█".chars().position(|end| end == sign));
        bar.map(|index| index + 1).sum()
    };
    let three = eighths("new v2: 3 ");
    let six = eighths("old v1: 6 ");
    assert!(three > 8 && six.abs_diff(2 * three) <= 1, "{text}");
}

#[test]
fn cells_differ_without_colours() {
    let moment = gossip(64, &[WRITE, "pause: 3s"]).without_colours();
    let (buffer, places) = picture(&moment, 38, 3);
    for (node, place) in moment.snapshot.node_ids().zip(places).skip(3) {
        let is_dot = buffer[place.as_position()].symbol() == "·";
        assert_eq!(is_dot, !has_new_value(&moment, node), "{node:?}");
    }
}

#[test]
fn a_thousand_replicas_fit_every_area_and_a_group_shows_its_oldest_value() {
    let moment = gossip(1_000, &[WRITE, "pause: 6s"]);
    for (width, height) in [(38, 2), (38, 20), (78, 7), (78, 15), (114, 26), (194, 45)] {
        let (buffer, places) = picture(&moment, width, height);
        let is_inside =
            |place: &Rect| !place.is_empty() && buffer.area.union(*place) == buffer.area;
        assert!(
            places.len() == 1_000 && places.iter().all(is_inside),
            "{width}x{height}"
        );
        assert!(
            words_of(&buffer).contains("wrote new OK"),
            "{}",
            text(&buffer)
        );
        let old = moment.ui.styles().fill("old").bg;
        for (node, place) in moment.snapshot.node_ids().zip(places) {
            let cell = &buffer[place.as_position()];
            let shows_old = old == Some(cell.bg) || old == Some(cell.fg);
            assert!(
                shows_old || has_new_value(&moment, node),
                "{node:?} at {width}x{height}"
            );
        }
    }
}

#[test]
fn no_size_panics() {
    let moment = gossip(30, &["isolate: n7", "isolate: n8", WRITE, "pause: 2s"]);
    for width in (0..12).chain([38, 59, 60]) {
        for height in 0..18 {
            picture(&moment, width, height);
        }
    }
}

/// Returns the screen as text, with one blank between its words.
fn words(driver: &mut Driver, width: u16, height: u16) -> String {
    words_of(&driver.buffer(width, height))
}

fn words_of(buffer: &Buffer) -> String {
    text(buffer)
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn the_latest_verdict_is_shown_in_any_area_and_no_conflict_or_wall_moves_a_card() {
    const RED: &str = "write: {key: news, value: red, at: n7}";
    const READ: &str = "read: {key: news, at: n5}";
    for replicas in [7, 16, 64, 200] {
        let calm = gossip(replicas, &["pause: 1s"]);
        let stale = gossip(replicas, &["isolate: n5", WRITE, "pause: 1ms", READ]);
        let conflict = gossip(replicas, &[WRITE, "pause: 1ms", RED, "pause: 5s"]);
        for (width, height) in [
            (38, 2),
            (38, 17),
            (58, 9),
            (78, 2),
            (78, 6),
            (78, 15),
            (194, 46),
        ] {
            let (_, places) = picture(&calm, width, height);
            for (moment, verdict) in [(&stale, "old STALE"), (&conflict, "red OK")] {
                let (buffer, moved) = picture(moment, width, height);
                assert!(words_of(&buffer).contains(verdict), "{}", text(&buffer));
                assert_eq!(moved, places, "{replicas} in {width}x{height}");
            }
        }
    }
}

#[test]
fn a_grid_has_the_columns_of_the_square_that_decides_the_latencies() {
    for (replicas, columns) in [
        (7, 3),
        (9, 3),
        (10, 4),
        (25, 5),
        (26, 6),
        (64, 8),
        (200, 15),
    ] {
        let moment = gossip(replicas, &["pause: 1ms"]);
        for (width, height) in [(78, 15), (114, 27), (194, 46)] {
            let (_, places) = picture(&moment, width, height);
            let first_row = places.iter().filter(|place| place.y == places[0].y);
            assert_eq!(first_row.count(), columns, "{replicas} in {width}x{height}");
        }
    }
}

#[test]
fn exactly_the_members_of_the_quorums_are_marked() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("K⏎9⏎▼▼⏎quorum⏎▼⏎quorum⏎⎋w||||||9r|||||");
    let snapshot = driver.snapshot();
    let mut operations = snapshot.operations.operations.iter();
    let write = operations.next().expect("a write");
    let read = operations.next().expect("a read");
    assert_eq!((write.answered.len(), read.answered.len()), (5, 5));

    let buffer = driver.buffer(120, 36);
    for (node, card) in snapshot.node_ids().zip(&driver.ui.frame.cards) {
        let name_row = Rect { height: 1, ..*card };
        let name: String = name_row.positions().map(|at| buffer[at].symbol()).collect();
        let expected = [write, read].map(|operation| operation.answered.contains(&node));
        let marks = ['W', 'R'].map(|mark| name.contains(mark) || name.contains("IN BOTH"));
        assert_eq!(marks, expected, "{name}");
    }
    driver.assert_shows(&["W 5 confirmed", "R 5 answered", " in both"]);
}

#[test]
fn only_a_grid_of_few_cards_has_block_letters() {
    for (replicas, has_letters) in [(9, true), (25, false)] {
        let (buffer, places) = picture(&gossip(replicas, &["pause: 1s"]), 194, 46);
        let card: String = places[0]
            .positions()
            .map(|at| buffer[at].symbol())
            .collect();
        assert_eq!(card.contains("old"), !has_letters, "{}", text(&buffer));
    }
}

#[test]
fn a_large_card_has_a_band_for_each_key_and_a_low_card_counts_those_that_differ() {
    for replicas in [3, 9] {
        let mut driver = Driver::after(replicas, "");
        driver.text(200, 55);
        let cards = driver.ui.frame.cards.clone();
        driver.keys("Wxl key=size⏎iWtea key=cart⏎a");
        let text = words(&mut driver, 200, 55);
        assert!(
            text.contains("size = xl") && text.contains("size = nothing"),
            "{text}"
        );
        assert_eq!(driver.ui.frame.cards, cards);
        driver.keys("⇥⇥");
        assert!(driver.text(120, 24).contains("2 other keys differ"));
        driver.keys("|||");
        assert!(!driver.text(120, 24).contains("other key"));
    }
}

#[test]
fn a_grid_counts_its_cut_links_and_marks_the_ends_of_the_picked_one() {
    let steps = ["partition: {from: n1, to: n2}", "pause: 1s"];
    let moment = gossip(64, &steps);
    let mut buffer = Buffer::empty(Rect::new(0, 0, 78, 15));
    let mut places = Vec::new();
    ClusterPicture::new(&moment.snapshot, moment.ui.styles())
        .picked_link(NodeId(4), NodeId(40))
        .render(buffer.area, &mut buffer, &mut places);
    let marked = |sign: &str| -> Vec<usize> {
        let has_sign = |place: &Rect| place.positions().any(|at| buffer[at].symbol() == sign);
        (0..64).filter(|index| has_sign(&places[*index])).collect()
    };
    assert_eq!((marked("/"), marked("↔")), (vec![0, 1], vec![4, 40]));
    let text = text(&buffer);
    assert!(
        text.contains("1 link cut one way") && !text.contains("PARTITION"),
        "{text}"
    );
    assert!(text.contains("n5 ↔ n41 100 ms"), "{text}");
}
