//! Replaying a run from an earlier moment reproduces an anomaly if the seed stays the same. From
//! the moment of the anomaly itself, every seed reproduces it.

use std::{cell::Cell, sync::Arc};

use laggard_lab::{diagnosis::LuckSurvey, sentences::LuckFinding};
use laggard_run::Timeline;
use proptest::prelude::*;

use crate::laws::generate::{for_plans, meets, play};

#[test]
fn an_anomaly_returns_with_its_own_luck_from_every_moment_and_with_any_luck_from_its_own() {
    let curves = Cell::new(0);
    for_plans(40, 72, 25, |plan| {
        let mut line = Timeline::new(Arc::new(plan.scenario), plan.seed);
        play(&mut line, &plan.moves);
        let anomalies = line.ledger().anomalies().iter();
        let Some(anomaly) = anomalies.take_while(|it| it.at.step < 100).last() else {
            return Ok(());
        };
        let mut survey = LuckSurvey::new(&line, anomaly).expect("the line is complete");
        survey.advance(usize::MAX);
        let curve = survey.curve();
        prop_assert_ne!(curve.finding(), LuckFinding::Unrepeatable);
        prop_assert_eq!(
            curve.moments.last().map(|it| (it.at, it.returns())),
            Some((Some(anomaly.at), curve.runs))
        );
        curves.set(curves.get() + 1);
        Ok(())
    });
    assert!(curves.get() > meets(10, 0), "{curves:?}");
}
