//! The table of strategies against races, cell by cell, as measured on Redis 8.8 in front of
//! PostgreSQL 15.

use Fate::{Ends, No, Stays};
use laggard_run::check::CacheRace;
use laggard_sim::{
    NodeId,
    cache::CacheStrategy::{
        self, Delete, DeleteFirst, Lease, LeaseAndPrimary, LeaseAndWatcher, SecondDelete, Set,
        SetAndFillIfAbsent, SingleFlight, Ttl, Versioned,
    },
};
use laggard_testkit::play_scenario;

use super::support::{
    DELIVER_FILL, EVICT, HOLD_FILL, HOLD_INVALIDATION, READ, SETTLE, WRITE, found, reads, shop,
    with_strategy,
};

/// What becomes of the old value.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Fate {
    /// It is still served ten seconds later.
    Stays,
    /// It is served for a while.
    Ends,
    /// The race does not occur.
    No,
}

/// The columns are: slow fill, two writers, lagging replica, writer dies.
const TABLE: [(CacheStrategy, [Fate; 4]); 11] = [
    (DeleteFirst, [Stays, No, Stays, No]),
    (Delete, [Stays, No, Stays, Stays]),
    (Set, [Stays, Stays, No, Stays]),
    (SetAndFillIfAbsent, [No, Stays, No, Stays]),
    (Ttl, [Ends, No, Ends, Ends]),
    (SecondDelete, [Ends, No, Ends, Stays]),
    (SingleFlight, [Stays, No, Stays, Stays]),
    (Lease, [No, No, Stays, Stays]),
    (LeaseAndPrimary, [No, No, No, Stays]),
    (Versioned, [No, No, No, Stays]),
    (LeaseAndWatcher, [No, No, Ends, Ends]),
];

/// A script that forces one order of steps.
struct Race {
    name: CacheRace,
    lag: &'static str,
    load_from: &'static str,
    steps: Vec<&'static str>,
}

impl Race {
    fn new(name: CacheRace, steps: &[&'static str]) -> Self {
        Self {
            name,
            lag: "200ms",
            load_from: "db1",
            steps: steps.to_vec(),
        }
    }

    /// `meanwhile` happens between the write and the arrival of the fill.
    fn slow_fill(meanwhile: &'static str) -> Self {
        let steps = [HOLD_FILL, READ, WRITE, SETTLE, meanwhile, DELIVER_FILL];
        Self::new(CacheRace::SlowFill, &steps)
    }

    fn two_writers() -> Self {
        let steps = [
            HOLD_INVALIDATION,
            WRITE,
            SETTLE,
            "write: {by: cat, key: price, value: 14}",
            SETTLE,
            "cache: {do: deliver, message: invalidation}",
        ];
        Self::new(CacheRace::TwoWriters, &steps)
    }

    /// `meanwhile` happens between the write and the first read after it.
    fn lagging_replica(lag: &'static str, meanwhile: &'static str) -> Self {
        let steps = [READ, SETTLE, WRITE, SETTLE, meanwhile, READ];
        Self {
            lag,
            load_from: "db2",
            ..Self::new(CacheRace::LaggingReplica, &steps)
        }
    }

    fn writer_dies(strategy: CacheStrategy) -> Self {
        let hold_second_step = if strategy == DeleteFirst {
            "cache: {do: hold, message: commit}"
        } else {
            HOLD_INVALIDATION
        };
        let steps = [READ, SETTLE, hold_second_step, WRITE, SETTLE, "leave: ann"];
        Self::new(CacheRace::WriterDied, &steps)
    }

    /// Plays the race, and reads once right after it and once much later. Also asserts that the
    /// checkers call an old value stale and name this race.
    fn fate_under(&self, strategy: CacheStrategy) -> Fate {
        let steps = [&self.steps[..], &[SETTLE, READ, "pause: 10s", READ]].concat();
        let cache = format!("load_from: {}", self.load_from);
        let run = play_scenario(with_strategy(shop(self.lag, &cache, &steps), strategy)).timeline;
        let reads = reads(&run);
        let is_old = [2, 1].map(|from_end| {
            let read = reads[reads.len() - from_end];
            let is_old = found(read) != run.simulation().held(NodeId(0), read.key);
            let race = read.cached.and_then(|cached| cached.race);
            assert_eq!(read.staleness.is_some(), is_old, "{strategy:?}");
            assert_eq!(race, is_old.then_some(self.name), "{strategy:?}");
            is_old
        });
        match is_old {
            [true, true] => Stays,
            [true, false] => Ends,
            [false, false] => No,
            [false, true] => panic!("{strategy:?}: the old value came back"),
        }
    }
}

#[test]
fn each_strategy_meets_each_race_as_measured() {
    assert_eq!(TABLE.map(|(strategy, _)| strategy), CacheStrategy::ALL);
    for (strategy, measured) in TABLE {
        let races = [
            Race::slow_fill("pause: 100ms"),
            Race::two_writers(),
            Race::lagging_replica("200ms", SETTLE),
            Race::writer_dies(strategy),
        ];
        let fates = races.map(|race| race.fate_under(strategy));
        assert_eq!(fates, measured, "{strategy:?}");
    }
}

#[test]
fn a_timer_helps_only_while_the_pause_or_the_lag_is_shorter() {
    assert_eq!(Race::slow_fill("pause: 1s").fate_under(SecondDelete), Stays);
    let long_lag = Race::lagging_replica("1s", "pause: 600ms");
    assert_eq!(long_lag.fate_under(SecondDelete), Stays);
    assert_eq!(long_lag.fate_under(LeaseAndPrimary), Stays);
}

#[test]
fn a_writers_set_protects_only_while_its_entry_is_in_the_cache() {
    for strategy in [SetAndFillIfAbsent, Versioned] {
        assert_eq!(Race::slow_fill(EVICT).fate_under(strategy), Stays);
    }
    for strategy in [Set, SetAndFillIfAbsent, Versioned] {
        let race = Race::lagging_replica("200ms", EVICT);
        assert_eq!(race.fate_under(strategy), Stays);
    }
}

#[test]
fn a_reader_between_the_delete_and_the_commit_refills_the_old_value() {
    let steps = [
        "cache: {do: delay, message: commit, by: 100ms}",
        WRITE,
        SETTLE,
        READ,
        "pause: 100ms",
    ];
    let race = Race::new(CacheRace::DeleteBeforeCommit, &steps);
    assert_eq!(race.fate_under(DeleteFirst), Stays);
    assert_eq!(race.fate_under(Delete), No);
}

#[test]
fn a_promoted_replica_of_the_cache_serves_the_entry_whose_delete_it_missed() {
    let fail_over_after = |pause| {
        let steps = [READ, "pause: 1s", WRITE, pause, "cache: {do: fail_over}"];
        Race::new(CacheRace::Failover, &steps).fate_under(Delete)
    };
    assert_eq!(fail_over_after("pause: 90ms"), Stays);
    assert_eq!(fail_over_after("pause: 110ms"), No);
}

#[test]
fn a_dropped_or_held_invalidation_leaves_the_old_value() {
    let drop = "cache: {do: drop, message: invalidation}";
    let lost = Race::new(CacheRace::LostInvalidation, &[READ, SETTLE, drop, WRITE]);
    assert_eq!(lost.fate_under(Lease), Stays);
    assert_eq!(lost.fate_under(LeaseAndWatcher), Ends);

    let steps = [
        "set: {timeout: 1s}",
        READ,
        SETTLE,
        HOLD_INVALIDATION,
        WRITE,
        "pause: 1s",
    ];
    let late = Race::new(CacheRace::LateInvalidation, &steps);
    assert_eq!(late.fate_under(Delete), Stays);
}
