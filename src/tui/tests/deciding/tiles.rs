//! Tiles show every replica of a large cluster, in any area.

use laggard_sim::NodeId;
use ratatui::{buffer::Buffer, layout::Rect, widgets::StatefulWidget};

use super::moment::{Moment, assert_rows, text};
use crate::tui::cluster::ClusterPicture;

const WRITE: &str = "write: {key: news, value: new}";

fn gossip(replicas: usize, steps: &[&str]) -> Moment {
    let preset = format!(
        "seed: 3
cluster:
  replicas: {replicas}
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
        .run
        .simulation()
        .held(node, moment.snapshot.focus);
    held.versions()[0].number == 2
}

#[test]
fn sixty_four_tiles_have_a_legend_and_a_curve() {
    let moment = gossip(64, &[WRITE, "pause: 3s"]);
    let (buffer, places) = picture(&moment, 78, 15);
    assert_rows(
        &buffer,
        &[
            " v2   v2  ►v2   v2   v1   v2   v2   v2        ► n3 has new v2",
            "                                               new v2  54   old v1  10",
            " v1   v2   v2   v2   v1   v1   v2   v2",
            "",
            " v2   v2   v2   v2   v2   v1   v2   v1        replicas that have v2",
            "                                              64 │",
            " v2   v2   v2   v2   v2   v1   v2   v2           │                  ▁▄▆▆ ◄ 54",
            "                                                 │                 ▇████",
            " v2   v2   v1   v2   v2   v2   v2   v2           │               ▁▆█████",
            "                                                 │              ▄███████",
            " v2   v2   v1   v2   v2   v2   v2   v2           │           ▂▅▇████████",
            "                                                 │        ▂▃▇███████████",
            " v2   v2   v1   v2   v2   v2   v2   v2           │▁▂▂▂▄▅▆███████████████",
            "                                               0 ╰────────────────────────────",
            " v2   v2   v2   v2   v2   v2   v2   v2           0            2 s          4 s",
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
        &picture(&gossip(30, &steps), 38, 7).0,
        &[
            " v2  ┃  ×   ►v1   v1z  v1   v1   v1",
            " v2  ┃  v1   v1   v1   v1   v1   v1",
            " v1  ┃  v1   v1   v1   v1   v1   v1",
            "     ┃  v1   v1   v1   v1   v1   v1",
            "     ┃  v1   v1   v1",
            "► n3  ·   new v2  2   old v1  28",
            "× 1 down  z 1 frozen  PARTITION",
        ],
    );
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
        assert!(text(&buffer).contains("new v2"), "{}", text(&buffer));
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
