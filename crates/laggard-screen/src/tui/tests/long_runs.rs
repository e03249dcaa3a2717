//! In a long run, `e` tries its fixes on a stretch around the anomaly, and names that stretch.

use laggard_explain::{
    fixes::{FixReport, FixSearch, SearchState},
    rerun::Count,
};
use laggard_session::SessionRequest;
use laggard_sim::SimDuration;
use laggard_testkit::{sample, scenario};

use super::driver::Driver;

fn fast_forward(driver: &mut Driver, seconds: u64) {
    let span = SimDuration::secs(seconds);
    let end = driver.snapshot().run().position().time + span;
    driver.request(SessionRequest::Wait(span));
    while driver.snapshot().run().position().time < end {
        driver.wait(100);
    }
}

fn fixes(driver: &mut Driver) -> FixReport {
    driver.keys("e");
    while driver.snapshot().diagnosis.explanation.fixes.is_searching() {
        driver.wait(100);
    }
    let report = driver.snapshot().diagnosis.explanation.fixes.clone();
    assert_eq!(report.state, SearchState::Done);
    assert!(!report.named.is_empty(), "{}", driver.text(80, 24));
    driver.assert_shows(&[&report.stretch_text().expect("a stretch")]);
    report
}

#[test]
fn the_counts_of_a_fix_are_those_of_the_named_stretch() {
    let mut driver = Driver::new(scenario(
        "title: Busy
cluster: {replicas: [a, b, c], replication: {leaderless: {write: one, read: one}}}
network: {latency: 50ms}
data: {x: 0}
workload: {rate: 20/s, reads: 90%}",
    ));
    fast_forward(&mut driver, 120);
    driver.keys("1w2r");
    let report = fixes(&mut driver);

    let snapshot = driver.snapshot();
    let stretch = report.stretch.expect("a stretch");
    assert!(stretch.end().since(*stretch.start()) < SimDuration::secs(10));
    let operations = snapshot.operations.operations.iter();
    let wrong_reads = operations
        .filter(|read| read.staleness.is_some() && stretch.contains(&read.invoked.time()));
    let mut counts = report.named.iter().flat_map(|fix| fix.rerun.counts());
    let counted = counts
        .find(|change| change.count == Count::StaleReads)
        .expect("fewer stale reads");
    assert_eq!(counted.before, wrong_reads.count() as u64);

    let subject = snapshot
        .diagnosis
        .explanation
        .subject
        .as_ref()
        .expect("a subject");
    assert_eq!(
        FixSearch::new(snapshot.run(), subject).report().stretch,
        None
    );
}

#[test]
fn a_stretch_keeps_the_traffic_and_the_partition_that_commands_began_long_before() {
    let mut driver = Driver::built_in("favorite-color");
    driver.keys("||:heavy⏎||3p");
    fast_forward(&mut driver, 120);
    let report = fixes(&mut driver);
    let quorum = report
        .named
        .iter()
        .find(|tested| tested.fix.change.set == ["levels=quorum"]);
    // Only a partition makes a quorum fail, and it would do so some 800 times in the whole run.
    let failures = quorum.expect("QUORUM is named").rerun.new_failures();
    assert!((20..=140).contains(&failures), "{failures}");
}

#[test]
fn one_is_offered_for_the_errors_at_quorum_however_long_the_partition_was() {
    for seconds in sample([9, 3, 6, 11, 30], 5) {
        let mut driver = Driver::launched("cap");
        for (keys, wait) in [("p", 3), ("P", 2), (":quorum⏎p", seconds), ("P", 2)] {
            driver.keys(keys);
            driver.wait_secs(wait);
        }
        driver.keys("e");
        while driver.snapshot().diagnosis.explanation.fixes.is_searching() {
            driver.wait(100);
        }
        driver.assert_shows(&["Reads and writes at ONE"]);
    }
}
