//! The lanes under the timeline, by their keys.

use super::stage::Stage;
use crate::{
    scenario::Scenario,
    sentences::{LuckFinding, Refusal},
    terminal::theme::ASCII,
};

/// The row below the timeline bar.
fn first_lane(stage: &mut Stage) -> String {
    let text = stage.text(80, 24);
    let bar = stage.ui.frame.timebar.expect("a bar").area;
    text.lines()
        .nth(usize::from(bar.y) + 1)
        .expect("a row")
        .to_owned()
}

fn with_curve(mut stage: Stage) -> Stage {
    while matches!(
        stage
            .snapshot()
            .luck_curve
            .as_ref()
            .expect("a curve")
            .finding(),
        LuckFinding::Trying { .. }
    ) {
        stage.frame();
    }
    stage
}

#[test]
fn a_lane_reaches_back_to_the_beginning_follows_an_undo_and_can_be_removed() {
    let mut stage = Stage::after(3, "|w||| :track⏎⏎");
    let lane = first_lane(&mut stage);
    let parts: Vec<&str> = lane.split_whitespace().collect();
    assert!(
        parts.len() == 2 && parts[0].starts_with('█') && parts[1].ends_with('█'),
        "{lane}"
    );
    assert!(stage.ui.frame.cards[0].height > 1, "the cards stay");
    stage.keys("u");
    assert!(
        first_lane(&mut stage)
            .trim()
            .chars()
            .all(|cell| cell == '█')
    );
    stage.keys(":track⏎⏎");
    assert_eq!(stage.snapshot().condition_lane, None);
}

#[test]
fn an_instant_is_visible_and_a_key_may_be_younger_than_the_run() {
    let mut stage = Stage::after(3, "|w|2r:track⏎stale read⏎");
    assert_eq!(first_lane(&mut stage).trim(), "▄");
    stage.keys("Wtea key=drink⏎ | :track⏎typed⏎:next-theme⏎ea ▲e:copy⏎=drink⏎");
    assert!(
        first_lane(&mut stage).trim().starts_with("▄█"),
        "{}",
        stage.text(80, 24)
    );
}

#[test]
fn the_curve_stays_while_the_playhead_goes_to_its_turning_point_and_ends_with_its_line() {
    let mut stage = Stage::new(Scenario::find("lossy-network").expect("built in"));
    stage.keys(":turning-point⏎");
    assert_eq!(stage.refusal(), Some(&Refusal::NoLuckCurve));
    stage.keys(":next-anomaly⏎|:next-anomaly⏎|:luck-curve⏎");
    let mut stage = with_curve(stage);
    let curve = stage.snapshot().luck_curve.clone().expect("a curve");
    stage.keys(":turning-point⏎");
    assert_eq!(Some(stage.snapshot().view.position), curve.turning_point());
    assert_eq!(stage.snapshot().luck_curve, Some(curve));
    stage.keys("p");
    assert_eq!(stage.snapshot().luck_curve, None);
}

#[test]
fn both_lanes_are_drawn_at_any_size_in_big_mode_and_in_ascii() {
    let mut stage = with_curve(Stage::after(3, "w|2re:luck-curve⏎:track⏎⏎"));
    stage.keys(":turning-point⏎");
    assert_eq!(stage.refusal(), Some(&Refusal::NoTurningPoint));
    for keys in ["", "e", "b", "⇥"] {
        stage.keys(keys);
        for (width, height) in [(40, 28), (60, 18), (61, 19), (80, 24), (110, 34), (200, 55)] {
            assert!(
                stage.text(width, height).contains("100%"),
                "{keys} {width}x{height}"
            );
        }
    }
    stage.glyphs(&ASCII);
    assert!(stage.text(80, 24).is_ascii());
}
