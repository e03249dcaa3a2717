//! Hybrid clocks with `max_drift`, which reject timestamps that are too far in the future.

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_session::encode_session;
use laggard_sim::scenario::Scenario;
use laggard_testkit::scenario;

fn with_clocks(clocks: &str) -> Scenario {
    scenario(&format!(
        "title: Hybrid clocks\ncluster: {{clocks: {clocks}}}\n"
    ))
}

#[test]
fn a_bound_survives_saving_the_session() {
    let before = Arc::new(with_clocks("{hlc: {max_drift: 5min}}"));
    let timeline = Timeline::new(Arc::clone(&before), before.seed);
    let text = encode_session(&timeline).expect("it can be saved");
    let after = Arc::new(scenario(&text));
    assert_eq!(after.settings, before.settings);
    assert_ne!(after.settings.clocks, with_clocks("hlc").settings.clocks);
}
