//! Replaying a run from an earlier moment reproduces an anomaly if the seed stays the same. From
//! the moment of the anomaly itself, every seed reproduces it.

use std::sync::Arc;

use laggard_lab::{diagnosis::RecurrenceSurvey, sentences::RecurrenceFinding};
use laggard_run::Timeline;
use proptest::prelude::*;

use crate::laws::generate::{for_plans, min_coverage, play};

#[test]
#[ignore = "slow"]
fn an_anomaly_recurs_with_its_own_seed_from_every_moment_and_with_any_seed_from_its_own() {
    let mut curves = 0;
    for_plans(40, 72, 25, |plan| {
        let mut timeline = Timeline::new(Arc::new(plan.scenario), plan.seed);
        play(&mut timeline, &plan.moves);
        let anomalies = timeline.ledger().anomalies().iter();
        let Some(anomaly) = anomalies.take_while(|anomaly| anomaly.at.step < 100).last() else {
            return Ok(());
        };
        let mut survey =
            RecurrenceSurvey::new(&timeline, anomaly).expect("the timeline is complete");
        survey.advance(usize::MAX);
        let curve = survey.curve();
        prop_assert_ne!(curve.finding(), RecurrenceFinding::Unrepeatable);
        prop_assert_eq!(
            curve
                .moments
                .last()
                .map(|moment| (moment.at, moment.returns())),
            Some((Some(anomaly.at), curve.runs))
        );

        curves += 1;
        Ok(())
    });
    assert!(curves > min_coverage(10, 0), "{curves:?}");
}
