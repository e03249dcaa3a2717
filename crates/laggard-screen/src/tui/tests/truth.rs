//! The screen agrees with the state of the cluster. These tests compare it with the snapshot of the
//! run, and not with a stored frame.

use laggard_sim::{NodeId, NodeStatus};
use laggard_view::ReplicaFreshness;
use ratatui::{buffer::Buffer, layout::Rect};

use super::driver::Driver;

/// Returns the text in an area of a buffer.
pub(super) fn text_of(buffer: &Buffer, area: Rect) -> String {
    let row = |y| {
        (area.x..area.right())
            .map(|x| buffer[(x, y)].symbol())
            .collect::<String>()
    };
    (area.y..area.bottom())
        .map(row)
        .collect::<Vec<_>>()
        .join("\n")
}

#[test]
fn a_card_says_that_its_replica_is_behind_frozen_or_down_only_if_it_is() {
    let mut seen = [0; 3];
    for keys in ["w|", "2c1w|||", "3z1w|", "2p1w|||", "2pw1w|", "w|||||"] {
        let mut driver = Driver::after(3, keys);
        for (width, height) in [(80, 24), (120, 36), (200, 55)] {
            let buffer = driver.buffer(width, height);
            let snapshot = driver.snapshot();
            for (index, card) in driver.ui.frame.cards.iter().enumerate() {
                let node = NodeId::at(index);
                let text = text_of(&buffer, *card);
                let status = snapshot.view.replica(node).status;
                let is_behind = matches!(snapshot.freshness(node), ReplicaFreshness::Stale(_));
                let place = format!("{keys} at {width}x{height}:\n{text}");
                assert_eq!(
                    text.contains("FROZEN"),
                    status == NodeStatus::Frozen,
                    "{place}"
                );
                assert_eq!(
                    text.contains("DOWN"),
                    status == NodeStatus::Crashed,
                    "{place}"
                );
                if status != NodeStatus::Crashed {
                    assert_eq!(text.contains("behind"), is_behind, "{place}");
                }
                for (count, word) in seen.iter_mut().zip(["FROZEN", "DOWN", "behind"]) {
                    *count += text.matches(word).count();
                }
            }
        }
    }
    assert!(seen.iter().all(|count| *count >= 3), "{seen:?}");
}

#[test]
fn no_message_is_drawn_beyond_the_partition_that_will_stop_it() {
    let mut driver = Driver::after(2, "2p1w");
    for _ in 0..19 {
        driver.wait(100);
        driver.frame();
        for (width, height) in [(80, 24), (120, 36), (200, 55)] {
            let buffer = driver.buffer(width, height);
            let [ams, lon] = [0, 1].map(|index| driver.ui.frame.cards[index]);
            let near = text_of(&buffer, Rect::new(0, ams.bottom(), lon.x, 4));
            let far = text_of(&buffer, Rect::new(lon.x, ams.bottom(), width - lon.x, 4));
            assert!(
                near.contains("v2") && !far.contains("v2"),
                "{}",
                driver.text(width, height)
            );
        }
    }
}
