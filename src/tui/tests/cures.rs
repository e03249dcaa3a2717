//! The page of all changes, which the last entry of an explanation opens.

use std::sync::Arc;

use laggard_explain::statistics::{CureEffect, CureRanking, Figure};
use laggard_term::theme::ASCII;

use super::stage::Stage;

/// Causes a stale read, opens the page of all changes, and waits until each change has been tried
/// with at least `seeds` seeds.
fn cures_of_a_stale_read(seeds: u64) -> (Stage, Arc<CureRanking>) {
    let mut stage = Stage::built_in("favorite-color");
    stage.keys("w|2re▼▼▼▼⏎");
    for _ in 0..10_000 {
        if let Some(ranking) = stage
            .snapshot()
            .explanation
            .cures
            .clone()
            .filter(|ranking| ranking.runs >= seeds)
        {
            return (stage, ranking);
        }
        stage.wait(20);
    }
    panic!("no prices: {}", stage.text(80, 24));
}

#[test]
fn cures_are_ranked_over_a_thousand_seeds_and_enter_compares_with_the_best() {
    let (mut stage, ranking) = cures_of_a_stale_read(1_000);
    let share = |index: usize| {
        ranking.rows()[index]
            .get(Figure::ANOMALIES[0])
            .map(|estimate| estimate.value)
    };
    assert_eq!(
        (share(0), share(1), ranking.cures[0].effect),
        (Some(1.0), Some(0.0), CureEffect::Cures)
    );
    assert!(
        ranking
            .cures
            .iter()
            .any(|cure| cure.effect == CureEffect::NoGain)
    );
    for (width, height) in [(80, 24), (120, 36), (200, 55)] {
        let text = stage.text(width, height);
        assert!(
            text.contains("100 %") && text.contains(&ranking.cures[0].change.set[0]),
            "{text}"
        );
    }
    stage.keys("⏎");
    assert!(stage.snapshot().comparison.is_some());
    assert!(
        stage
            .text(200, 55)
            .contains(&ranking.cures[0].change.description[..20])
    );
}

#[test]
fn the_list_can_be_filtered_and_drawn_at_any_size_and_in_ascii() {
    let (mut stage, _) = cures_of_a_stale_read(2);
    for (width, height) in laggard_testkit::sample((0..130).step_by(3), 4)
        .flat_map(|width| [0, 1, 5, 12, 17, 30].map(|height| (width, height)))
    {
        stage.buffer(width, height);
    }
    stage.glyphs(&ASCII);
    assert!(stage.text(200, 55).is_ascii());
    stage.keys("and writes at ALL");
    let text = stage.text(120, 36);
    assert!(
        text.contains("--set levels=all") && !text.contains("--set levels=quorum"),
        "{text}"
    );
}
