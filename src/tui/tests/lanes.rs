//! The keys for the curve that shows how often an anomaly recurs with other seeds.

use laggard_lab::sentences::{RecurrenceFinding, Refusal};

use super::stage::Stage;
use crate::terminal::theme::ASCII;

/// Waits until the curve is complete.
fn with_curve(mut stage: Stage) -> Stage {
    loop {
        let snapshot = stage.snapshot();
        let curve = snapshot.recurrence_curve.as_ref().expect("a curve");
        if !matches!(curve.finding(), RecurrenceFinding::Trying { .. }) {
            return stage;
        }
        stage.frame();
    }
}

#[test]
fn the_curve_stays_while_the_playhead_goes_to_its_turning_point_and_ends_with_its_branch() {
    let mut stage = Stage::built_in("lossy-network");
    stage.keys(":turning-point⏎");
    assert_eq!(stage.refusal(), Some(&Refusal::NoRecurrenceCurve));
    stage.keys(":next-anomaly⏎|:next-anomaly⏎|:seed-curve⏎");
    let mut stage = with_curve(stage);
    let curve = stage.snapshot().recurrence_curve.clone().expect("a curve");
    stage.keys(":turning-point⏎");
    assert_eq!(Some(stage.snapshot().view.position), curve.turning_point());
    assert_eq!(stage.snapshot().recurrence_curve, Some(curve));
    stage.keys("p");
    assert_eq!(stage.snapshot().recurrence_curve, None);
}

#[test]
fn the_curve_is_drawn_at_any_size_in_big_mode_and_in_ascii() {
    let mut stage = with_curve(Stage::after(3, "w|2re:seed-curve⏎"));
    stage.keys(":turning-point⏎");
    assert_eq!(stage.refusal(), Some(&Refusal::NoTurningPoint));
    for keys in ["", "⏎", "b"] {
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
