//! A cache in front of every protocol: its operations end, its outdated entries are found, and
//! leases and versioned sets keep their promises.

use std::{collections::BTreeSet, sync::Arc};

use laggard_run::Timeline;
use laggard_sim::{
    NodeId, Seed, SimDuration,
    action::{Command, SettingChange, WorkloadSwitch},
    cache::{CacheCommand, CacheMessageKind, CacheStrategy},
    data::KeyState,
};
use laggard_testkit::{
    expect_at_least, for_draws,
    generate::{
        Dice, Move, Protocols,
        cache::{any_cache_move, any_eviction, any_fault},
        for_plans, play_move, play_moves,
    },
    runs,
};
use proptest::prelude::*;

fn draws(moves: usize) -> impl Strategy<Value = (u16, Vec<Vec<u16>>)> {
    let one_move = prop::collection::vec(any::<u16>(), 20);
    (
        any::<u16>(),
        prop::collection::vec(one_move, moves / 2..=moves),
    )
}

#[test]
fn every_operation_ends_whatever_happens_to_its_messages() {
    for_plans(Protocols::Cached, runs(10, 400), 30..=60, |mut plan| {
        plan.moves
            .push(Move::Apply(Command::Workload(WorkloadSwitch::Stop)));
        let mut timeline = plan.play();
        // Under MongoDB each wait for the cache and each attempt of a write may take a minute.
        let limit = timeline.position().time + SimDuration::secs(600);
        while timeline.simulation().open_operations() > 0 && timeline.step_within(limit) {}
        prop_assert_eq!(timeline.simulation().open_operations(), 0);
        for operation in timeline.history().operations.iter() {
            prop_assert!(operation.answer.is_some(), "{:?}", operation);
        }
        Ok(())
    });
}

#[test]
fn an_entry_is_outdated_exactly_if_it_differs_from_the_store_at_rest() {
    let shown = |state: &KeyState| {
        let values = state.versions().iter().map(|version| &version.value);
        let values = values.filter(|value| !value.is_tombstone());
        values.map(ToString::to_string).collect::<BTreeSet<_>>()
    };
    let mut outdated = 0;
    for_plans(Protocols::Cached, runs(10, 400), 30..=60, |mut plan| {
        plan.scenario.workload = None;
        let mut played = plan.start();
        for moves in plan.moves.chunks(5) {
            play_moves(&mut played, moves);
            let mut timeline = played.clone();
            let simulation = timeline.simulation();
            let entries = timeline.ledger().outdated_cache_entries(simulation);
            outdated += entries.len();
            let is_at_rest = simulation.converged()
                && simulation.open_operations() == 0
                && simulation
                    .cache_view()
                    .is_some_and(|cache| cache.messages.is_empty())
                && simulation.convergence_blocker().is_none()
                && simulation.messages().count() == 0
                && simulation.settled();
            if is_at_rest {
                for (key, entry) in simulation.cache_entries() {
                    // With different clocks, a version may have expired at only some replicas.
                    let differs = simulation
                        .owners(key)
                        .all(|owner| shown(&entry.value) != shown(&simulation.shown(owner, key)));
                    prop_assert_eq!(entries.iter().any(|outdated| outdated.key == key), differs);
                }
            }

            // Without a new write, nothing but its TTL removes an outdated entry. A move may have
            // switched traffic on, which would make such writes.
            let stop = Command::Workload(WorkloadSwitch::Stop);
            play_move(&mut timeline, &Move::Apply(stop));
            play_move(&mut timeline, &Move::Advance(SimDuration::secs(2)));
            let simulation = timeline.simulation();
            let has_limit = simulation
                .settings()
                .cache
                .as_ref()
                .is_some_and(|cache| cache.capacity.is_some());
            for entry in entries
                .iter()
                .filter(|entry| entry.expires.is_none() && !has_limit)
            {
                prop_assert_eq!(simulation.cached(entry.key), Some(&entry.cached));
            }
        }
        Ok(())
    });
    expect_at_least(outdated, 4, "outdated entries");
}

/// A busy PostgreSQL whose standbys lag.
fn busy_store(cache: &str, seed: u16) -> Timeline {
    let scenario = laggard_testkit::scenario(&format!(
        "title: A busy store
system: postgres
cluster: {{replicas: [a, b, c], replication: {{postgres: {{apply: 150ms}}}}}}
network: {{latency: 20ms}}
cache: {{pause: {{exponential: {{mean: 60ms}}}}, {cache}}}
clients: [{{name: ann}}, {{name: ben, at: b}}, {{name: cat, at: c, on_timeout: {{retry_after: 100ms}}}}]
data: {{x: 0, y: 0}}
workload: {{rate: 40/s, reads: 75%}}"
    ));
    Timeline::new(Arc::new(scenario), Seed(seed.into()))
}

/// Returns the number of stale reads in random runs in which the messages of readers suffer any
/// fault, and `disturbance` happens now and then.
fn stale_reads(cache: &str, disturbance: Option<fn(&mut Dice<'_>) -> Command>) -> u64 {
    let of_readers = [
        CacheMessageKind::Lookup,
        CacheMessageKind::Load,
        CacheMessageKind::Fill,
    ];
    let mut stale = 0;
    for_draws(runs(12, 100), &draws(100), |(seed, moves)| {
        let mut timeline = busy_store(cache, seed);
        for draws in &moves {
            let mut dice = Dice::new(draws);
            let step = match (dice.below(4), disturbance) {
                (0, _) => Move::Apply(any_fault(&mut dice, &of_readers)),
                (1, Some(disturbance)) => Move::Apply(disturbance(&mut dice)),
                _ => Move::Advance(SimDuration::millis(dice.below(200) as u64)),
            };
            play_move(&mut timeline, &step);
        }
        expect_at_least(timeline.ledger().tally.reads, 1, "reads");
        stale += timeline.ledger().tally.stale_reads;
        Ok(())
    });
    stale
}

const LEASE: &str = "fill: lease, load_from: primary";
const VERSIONED: &str = "on_write: set, fill: if_newer, load_from: b";

#[test]
fn a_lease_with_loads_at_the_primary_keeps_every_read_fresh() {
    assert_eq!(stale_reads(LEASE, Some(any_eviction)), 0);
    assert_eq!(stale_reads(&format!("{LEASE}, ttl: 300ms"), None), 0);
}

#[test]
fn a_versioned_set_keeps_every_read_fresh_although_the_standby_lags() {
    assert_eq!(stale_reads(VERSIONED, None), 0);
}

#[test]
#[ignore = "checks the generator"]
fn without_any_one_premise_of_a_lease_or_a_versioned_set_a_read_is_stale() {
    let lose_invalidations =
        |dice: &mut Dice<'_>| any_fault(dice, &[CacheMessageKind::Invalidation]);
    let fail_over = |_: &mut Dice<'_>| Command::Cache(CacheCommand::FailOver);
    let expect_stale = |cache: &str, disturbance: Option<fn(&mut Dice<'_>) -> Command>| {
        expect_at_least(
            stale_reads(cache, disturbance),
            1,
            &format!("stale reads with {cache}"),
        );
    };
    expect_stale("load_from: primary", None);
    expect_stale("fill: lease, load_from: b", None);
    expect_stale("on_write: set, load_from: b", None);
    expect_stale(VERSIONED, Some(any_eviction));
    for cache in [LEASE, VERSIONED] {
        expect_stale(cache, Some(lose_invalidations));
        expect_stale(cache, Some(fail_over));
    }
}

#[test]
fn every_stale_answer_of_the_cache_has_a_named_race_while_the_store_has_no_fault() {
    let mut races = Vec::new();
    for_draws(runs(66, 550), &draws(80), |(seed, moves)| {
        let mut timeline = busy_store("load_from: route", seed);
        let strategy = CacheStrategy::ALL[usize::from(seed) % CacheStrategy::ALL.len()];
        let change = Box::new(strategy.change(NodeId(1)));
        let mut steps = vec![Move::Apply(Command::Set(SettingChange::Cache(Some(
            change,
        ))))];
        steps.extend(
            moves
                .iter()
                .map(|rolls| any_cache_move(&mut Dice::new(rolls))),
        );
        steps.push(Move::Apply(Command::Workload(WorkloadSwitch::Stop)));
        play_moves(&mut timeline, &steps);
        for read in timeline.history().operations.iter() {
            let Some(cached) = read.cached else { continue };
            prop_assert_eq!(
                cached.race.is_some(),
                read.staleness.is_some(),
                "{:?}",
                read
            );
            if !races.contains(&cached.race) {
                races.push(cached.race);
            }
        }
        Ok(())
    });
    expect_at_least(races.len(), 8, "kinds of race");
}
