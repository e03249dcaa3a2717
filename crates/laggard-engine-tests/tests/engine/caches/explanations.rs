//! `e` names the race of a stale hit, and experiments find and price its fixes.

use std::sync::Arc;

use laggard_explain::{
    Narrator,
    cause::CauseStep,
    diagnosis::{Diagnosis, DiagnosisSubject},
    fixes::TestedFix,
    statistics::{Figure, PooledFigures},
};
use laggard_lab::export::{ExportFormat, ExportedRun};
use laggard_preset::WithChanges as _;
use laggard_sim::{Seed, scenario::Scenario};

use super::support::{
    DELIVER_FILL, EVICT, HOLD_FILL, READ, SETTLE, WRITE, play, reads, scenario, shop,
};
use crate::support::built_in_preset;

/// The explanation of the last anomaly of a run.
struct Explained {
    steps: Vec<String>,
    details: String,
    fixes: Vec<TestedFix>,
}

fn explain(scenario: Scenario) -> Explained {
    let mut timeline = play(scenario);
    let anomaly = timeline.ledger().anomalies().iter().next_back();
    let anomaly = Arc::clone(anomaly.expect("an anomaly"));
    timeline.seek(anomaly.position);
    let subject = DiagnosisSubject::Anomaly(anomaly);
    let findings = Diagnosis::new(&timeline, &subject).finish();
    let narrator = Narrator {
        timeline: &timeline,
    };
    let explanation = narrator.explanation(&subject, None, &findings);
    let cause = explanation.cause.expect("a cause");
    Explained {
        steps: cause.steps.iter().map(CauseStep::text).collect(),
        details: explanation.lines.join("\n"),
        fixes: findings.fixes.named,
    }
}

impl Explained {
    fn is_prevented_by(&self, assignment: &str) -> bool {
        let mut assignments = self.fixes.iter().flat_map(|it| &it.fix.change.set);
        assignments.any(|it| it == assignment)
    }
}

#[test]
fn a_slow_fill_is_named_and_a_lease_prevents_it() {
    let explained = explain(built_in_preset("cache-old-price"));
    assert_eq!(
        explained.steps[1..],
        [
            "Slow fill: Ben's old value reached the cache after the invalidation.",
            "Ben asked the cache, and got 10 v1"
        ]
    );
    let details = &explained.details;
    assert!(details.contains("A reader began its load"), "{details}");
    assert!(
        details.contains("What will fix it: evict price from the cache."),
        "{details}"
    );
    assert!(explained.is_prevented_by("cache.fill=lease"));
    assert!(explained.is_prevented_by("cache.fill=if_newer"));
}

#[test]
fn a_lagging_standby_is_named_and_the_primary_prevents_it() {
    let explained = explain(built_in_preset("cache-lagging-standby"));
    assert_eq!(
        explained.steps[1],
        "Refill from a lagging replica: Ben stored what db2 still had."
    );
    assert!(explained.is_prevented_by("cache.load_from=primary"));
    assert!(explained.is_prevented_by("cache.watch=db2"));
}

#[test]
fn an_eviction_is_advised_only_after_the_source_has_caught_up() {
    let stale = ["isolate: db2", WRITE, SETTLE, READ, SETTLE, READ];
    let details = explain(shop("1ms", "load_from: db2", &stale)).details;
    let (_, advice) = details
        .split_once("What will fix it: heal the partition, wait for ")
        .expect(&details);
    let (time, _) = advice
        .split_once(", and only then evict price")
        .expect(&details);

    let is_stale_after = |steps: &[&str]| {
        let steps = [&stale[..], steps, &[READ]].concat();
        let run = play(shop("1ms", "load_from: db2", &steps));
        reads(&run).last().expect("a read").staleness.is_some()
    };
    assert!(is_stale_after(&[EVICT]));
    let pause = format!("pause: {time}");
    assert!(!is_stale_after(&["heal: all", &pause, EVICT]));
}

#[test]
fn a_cached_miss_is_blamed_on_the_new_replica_that_answered_it() {
    let explained = explain(scenario(
        "title: A new node
system: cassandra
cache: {}
clients: [{name: ben, at: a}]
data: {balance: 250}
script:
  - add_replica: {name: d, bootstrap: false, before: b}
  - read: {by: ben, key: balance}
  - pause: 1s
  - read: {by: ben, key: balance}",
    ));
    assert_eq!(
        explained.steps[1],
        "d joined without bootstrap, so it copied nothing."
    );
}

#[test]
fn a_stale_fill_is_not_blamed_on_the_replica_that_passed_the_load_on() {
    // With this seed, b passes the load on to c, which the write has not reached.
    let explained = explain(scenario(
        "title: Any member may answer
system: dynamodb
seed: 3
network: {latency: 1ms, links: [{from: a, to: c, latency: 5s}]}
cache: {}
clients: [{name: ben, at: b}]
data: {stock: 5}
script:
  - write: {by: ben, key: stock, value: 4}
  - pause: 100ms
  - read: {by: ben, key: stock}
  - pause: 100ms
  - read: {by: ben, key: stock}",
    ));
    assert_eq!(
        explained.steps[1],
        "Refill from a lagging replica: Ben stored what c still had."
    );
}

#[test]
fn a_load_that_fails_does_not_count_as_a_share_of_the_answered_reads() {
    let run = play(shop("1ms", "load_from: db2", &["crash: db2", READ, READ]));
    assert_eq!(run.ledger().tally.cache_loads, 0);
}

#[test]
fn an_entry_with_a_ttl_is_fixed_by_waiting() {
    let steps = [HOLD_FILL, READ, WRITE, SETTLE, DELIVER_FILL, SETTLE, READ];
    let details = explain(shop("1ms", "ttl: 5s", &steps)).details;
    assert!(
        details.contains("What will fix it: waiting for 4.97s"),
        "{details}"
    );
}

#[test]
fn a_strategy_is_tried_for_the_whole_run_although_a_step_chose_another() {
    let always = "set: {cache: {fill: always}}";
    let steps = [
        always,
        HOLD_FILL,
        READ,
        WRITE,
        SETTLE,
        DELIVER_FILL,
        SETTLE,
        READ,
    ];
    let preset = shop("1ms", "fill: lease", &steps);
    let explained = explain(preset.clone());
    let mut changes = explained.fixes.iter().map(|it| &it.fix.change);
    let lease = changes
        .find(|it| it.description == "a lease for each fill")
        .expect("a lease");
    let run = play(preset.with_changes(&lease.set).expect("a preset"));
    assert_eq!(run.ledger().tally.stale_reads, 0);
}

#[test]
fn the_figures_of_a_run_have_the_hit_rate_and_the_load_on_the_store() {
    let preset = Arc::new(shop("1ms", "ttl: off", &[READ, SETTLE, READ, READ, READ]));
    let (figures, _) = laggard_explain::measure(&preset, Seed(1));
    let mut pooled = PooledFigures::default();
    pooled.add(Seed(1), &figures);
    let text = |name: &str| {
        let figure = Figure::all().find(|it| it.name == name).expect("a figure");
        figure.text(pooled.estimates().get(figure).expect("a value"))
    };
    assert_eq!([text("cache_hits"), text("cache_loads")], ["75 %", "25 %"]);
}

#[test]
fn the_preset_in_the_book_has_at_most_15_lines_and_serves_the_old_price() {
    let page = include_str!("../../../../../docs/caches.md");
    let (_, rest) = page.split_once("```yaml\n").expect("a preset");
    let (preset, _) = rest.split_once("```").expect("its end");
    assert!(preset.lines().count() <= 15);
    let explained = explain(scenario(preset));
    assert!(explained.steps[1].starts_with("Slow fill"));
}

#[test]
fn exports_say_that_the_cache_answered() {
    let preset = Arc::new(built_in_preset("cache-old-price"));
    let text = |format| {
        let run = ExportedRun::from_scenario(&preset, preset.seed, format);
        run.text(format, None).expect("an export")
    };
    assert!(text(ExportFormat::Json).contains("slow fill"));
    assert_eq!(text(ExportFormat::Csv).matches(",cache,").count(), 2);

    let log = text(ExportFormat::Shiviz);
    assert!(
        log.contains("ben filled the cache with 10 (v1).\ncache {"),
        "{log}"
    );
    // The database answers one load and one commit, and none of the hits.
    assert_eq!(log.matches("\nanswers ").count(), 2, "{log}");
}
