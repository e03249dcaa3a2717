//! Helpers that run the text of a preset under several seeds.

use std::sync::Arc;

use laggard_explain::{
    diagnosis::DiagnosisSubject,
    fixes::{FixReport, FixSearch, TestedFix},
};
use laggard_preset::WithChanges as _;
use laggard_run::{Timeline, check::AnomalyKind};
use laggard_sim::{Seed, scenario::PresetChange};
use laggard_testkit::scenario;

/// Returns one seed by default, and twenty with `RUNS=all`.
pub(crate) fn seeds() -> impl Iterator<Item = Seed> {
    laggard_testkit::sample(1..=20, 10).map(Seed)
}

pub(crate) fn runs(preset: &str) -> impl Iterator<Item = Timeline> {
    let scenario = Arc::new(scenario(preset));
    seeds().map(move |seed| laggard_explain::run(&scenario, seed, |_, _| {}).timeline)
}

/// Reruns a preset with `change`, as `laggard run --set` does.
pub(crate) fn run_with(timeline: &Timeline, change: &PresetChange) -> Timeline {
    let changed = timeline
        .simulation()
        .scenario()
        .with_changes(&change.set)
        .expect("a change that fits");
    laggard_explain::run(&Arc::new(changed), timeline.seed(), |_, _| {}).timeline
}

/// Rewinds to the first anomaly of a kind, and tries everything that the system has against it.
pub(crate) fn try_everything(kind: AnomalyKind, timeline: &mut Timeline) -> FixReport {
    let anomalies = timeline.ledger().anomalies().of(kind).expect("an anomaly");
    let anomaly = Arc::clone(&anomalies.first);
    timeline.seek(anomaly.position);
    let mut search = FixSearch::new(timeline, &DiagnosisSubject::Anomaly(anomaly));
    search.try_everything();
    search.finish()
}

/// Returns the tested fix whose first option contains `setting`.
#[track_caller]
pub(crate) fn tested<'a>(report: &'a FixReport, setting: &str) -> &'a TestedFix {
    let mut all = report.named.iter().chain(&report.others);
    all.find(|tested| tested.fix.change.set[0].contains(setting))
        .expect(setting)
}
