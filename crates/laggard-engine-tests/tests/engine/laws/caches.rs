//! Runs with a cache in front of every system: they replay, rewind and save exactly, and leases and
//! versioned sets keep their promises.

use std::{collections::BTreeSet, sync::Arc};

use laggard_live::{SavedRun, encode_journal, encode_session};
use laggard_run::Timeline;
use laggard_sim::{
    ClientId, KeyId, NodeId, Seed, SimDuration,
    action::{Command, MemberChange, MessageFault, SettingChange, WorkloadSwitch},
    cache::{CacheChange, CacheCommand, CacheFault, CacheMessageKind, CacheStrategy, LoadSource},
    data::{KeyState, Value},
    scenario::Scenario,
};
use laggard_testkit::runs;
use proptest::prelude::*;

use super::{
    generate::{Dice, Move, any_move, coverage, for_draws, min_coverage, node, play, play_move},
    quiet::{ClusterText, any_script, assert_same_run, clusters},
    saved::{is_offered_on_screen, load_and_run, visible_state},
};

const CLIENTS: usize = 3;
const KEYS: usize = 2;

/// Settings that together use every mechanism of the cache.
const POLICIES: [&str; 7] = [
    "pause: {exponential: {mean: 100ms}}",
    "on_write: delete_first, delete_again_after: 300ms",
    "on_write: set, fill: if_absent, capacity: 1",
    "on_write: set, fill: if_newer, ttl: 400s",
    "fill: lease, watch: b, load_from: b, pause: 50ms, keep_not_found: false",
    "single_flight: true, ttl: 700ms, pause: {exponential: {mean: 300ms}}",
    "on_write: nothing, fill: lease, single_flight: true, latency: 0",
];

fn scenario(store: &ClusterText, cache: &str, rest: &str) -> Arc<Scenario> {
    let ClusterText { system, cluster } = store;
    let text = format!(
        "title: Cached\n{system}\ncluster: {{{cluster}}}\nnetwork: {{latency: 20ms}}\n\
         cache: {{{cache}}}\nclients: [{{name: ann}}, {{name: ben, at: b}}, \
         {{name: cat, at: c, on_timeout: {{retry_after: 100ms}}}}]\n\
         data: {{x: 0, y: 0}}\n{rest}\n"
    );
    match laggard_preset::parse("cached", text.as_bytes()) {
        Ok(scenario) => Arc::new(scenario),
        Err(error) => panic!("{error}\n{text}"),
    }
}

fn draws(moves: usize) -> impl Strategy<Value = (u16, Vec<Vec<u16>>)> {
    let one_move = prop::collection::vec(any::<u16>(), 20);
    (
        any::<u16>(),
        prop::collection::vec(one_move, moves / 2..=moves),
    )
}

fn any_operation(dice: &mut Dice<'_>) -> Command {
    let client = ClientId::at(dice.below(CLIENTS));
    let key = KeyId::at(dice.below(KEYS));
    if dice.below(3) == 0 {
        Command::write(client, key, Value::text(&format!("v{}", dice.below(100))))
    } else {
        Command::read(client, key)
    }
}

fn any_fault(dice: &mut Dice<'_>, messages: &[CacheMessageKind]) -> Command {
    let delay = MessageFault::Delay(SimDuration::millis(1 + dice.below(500) as u64));
    let faults = [
        MessageFault::Hold,
        MessageFault::Deliver,
        MessageFault::Drop,
        delay,
    ];
    Command::Cache(CacheCommand::Fault(CacheFault {
        message: dice.pick(messages),
        fault: dice.pick(&faults),
        client: None,
        key: (dice.below(3) == 0).then(|| KeyId::at(dice.below(KEYS))),
    }))
}

fn any_eviction(dice: &mut Dice<'_>) -> Command {
    Command::Cache(CacheCommand::Evict(KeyId::at(dice.below(KEYS))))
}

fn any_cache_change(dice: &mut Dice<'_>, scenario: &Scenario) -> SettingChange {
    let strategy = dice.pick(&CacheStrategy::ALL);
    let replica = node(dice, scenario);
    let sources = [
        LoadSource::Route,
        LoadSource::Primary,
        LoadSource::Replica(replica),
    ];
    let change = CacheChange {
        load_from: (dice.below(2) == 0).then(|| dice.pick(&sources)),
        capacity: dice.pick(&[None, Some(None), Some(Some(1))]),
        keep_not_found: dice.pick(&[None, Some(false), Some(true)]),
        ..strategy.change(replica)
    };
    SettingChange::Cache((dice.below(5) > 0).then(|| Box::new(change)))
}

fn any_member_change(dice: &mut Dice<'_>, timeline: &Timeline) -> Command {
    let simulation = timeline.simulation();
    Command::Members(if dice.below(2) == 0 {
        MemberChange::Add(simulation.proposed_replica().into())
    } else {
        let node = NodeId::at(dice.below(simulation.replicas().len()));
        MemberChange::Remove { node, force: false }
    })
}

/// Returns an operation, a short wait, or something that happens to the cache or its clients.
fn any_cache_move(dice: &mut Dice<'_>) -> Move {
    use CacheMessageKind as Kind;
    let messages = [
        Kind::Lookup,
        Kind::Load,
        Kind::Fill,
        Kind::Invalidation,
        Kind::Commit,
        Kind::SecondDelete,
        Kind::WatcherDelete,
    ];
    Move::Apply(match dice.below(40) {
        0 => Command::Leave(ClientId::at(dice.below(CLIENTS))),
        1 | 2 => Command::Cache(CacheCommand::FailOver),
        3 | 4 => any_eviction(dice),
        5..=11 => any_fault(dice, &messages),
        12..=24 => return Move::Advance(SimDuration::millis(dice.below(200) as u64)),
        _ => any_operation(dice),
    })
}

/// Like `any_move`, whose settings are those of a leaderless cluster. Other clusters get none.
fn any_store_move(dice: &mut Dice<'_>, scenario: &Scenario) -> Move {
    let is_leaderless = scenario.settings.leaderless().is_some();
    match any_move(dice, scenario) {
        Move::Apply(Command::Set(_)) if !is_leaderless => Move::Steps(1),
        other => other,
    }
}

/// Checks `property` on random runs of every system and every policy, with every kind of command.
/// The property also gets the state after each move.
fn for_cached_runs(
    seed: u64,
    mut property: impl FnMut(Timeline, Vec<Timeline>) -> Result<(), TestCaseError>,
) {
    let clusters = clusters();
    let mut case = 0;
    for_draws(runs(10, 400), seed, &draws(60), |(seed, moves)| {
        let cluster = &clusters[case % clusters.len()];
        case += 1;
        let policy = POLICIES[usize::from(seed) % POLICIES.len()];
        let scenario = scenario(cluster, policy, "");
        let mut timeline = Timeline::new(Arc::clone(&scenario), Seed(seed.into()));
        let mut states = Vec::new();
        for draws in &moves {
            let mut dice = Dice::new(draws);
            let step = match dice.below(16) {
                0 => Move::Apply(Command::Set(any_cache_change(&mut dice, &scenario))),
                1..=4 => any_store_move(&mut dice, &scenario),
                5 if dice.below(3) == 0 => Move::Apply(any_member_change(&mut dice, &timeline)),
                _ => any_cache_move(&mut dice),
            };
            if !matches!(&step, Move::Apply(it) if !is_offered_on_screen(it, &timeline)) {
                play_move(&mut timeline, &step);
                states.push(timeline.clone());
            }
        }
        property(timeline, states)
    });
}

#[test]
fn a_replay_and_a_rewind_show_what_was_there() {
    for_cached_runs(1, |mut timeline, states| {
        let mut replay = timeline.restarted();
        replay.replay_to(&timeline, timeline.position());
        prop_assert_eq!(visible_state(&replay), visible_state(&timeline));
        for state in states.iter().rev().step_by(7) {
            timeline.seek(state.position());
            prop_assert_eq!(visible_state(&timeline), visible_state(state));
        }
        Ok(())
    });
}

#[test]
fn a_saved_session_and_a_journal_are_the_same_run() {
    for_cached_runs(2, |timeline, _| {
        let scenario = timeline.simulation().scenario();
        let seed = timeline.seed();
        let end = timeline.position();
        let text = encode_session(scenario, seed, timeline.log(), end).expect("a preset");
        let (loaded, _) = load_and_run(&text, seed, end);
        prop_assert_eq!(visible_state(&loaded), visible_state(&timeline), "{}", text);

        let text = encode_journal(scenario, seed, timeline.log(), end);
        let session = SavedRun::read(text.as_bytes()).and_then(SavedRun::into_session);
        let session = Arc::new(session.expect("a journal"));
        let mut loaded = laggard_explain::run(&session, session.seed, |_, _| {}).timeline;
        loaded.seek(end);
        prop_assert_eq!(visible_state(&loaded), visible_state(&timeline), "{}", text);
        Ok(())
    });
}

#[test]
fn every_operation_ends_whatever_happens_to_its_messages() {
    for_cached_runs(3, |mut timeline, _| {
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
    for_cached_runs(7, |_, states| {
        for mut timeline in states.into_iter().step_by(5) {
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
                    let owner = simulation.owners(key).next().expect("a replica");
                    let differs = shown(&entry.value) != shown(&simulation.shown(owner, key));
                    prop_assert_eq!(entries.iter().any(|outdated| outdated.key == key), differs);
                }
            }

            // Without a command, nothing but its TTL removes an outdated entry.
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
    assert!(outdated >= min_coverage(4, 1), "{outdated}");
}

#[test]
fn passing_over_quiet_time_changes_nothing() {
    let clusters = clusters();
    let mut case = 0;
    let mut passed = 0;
    let draws = prop::collection::vec(any::<u16>(), 40);
    for_draws(runs(6, 200), 4, &draws, |draws| {
        let mut dice = Dice::new(&draws);
        let cluster = &clusters[case % clusters.len()];
        case += 1;
        let policy = dice.pick(&POLICIES);
        let script = format!(
            "script:\n  - cache: {{do: delay, message: fill, by: 200s}}\n  - read: {{key: x}}\n{}",
            any_script(&mut dice)
        );
        let name = format!("{cluster:?} {policy}\n{script}");
        let scenario = scenario(cluster, policy, &script);
        passed += u32::from(assert_same_run(&scenario, Seed(1), &name));
        Ok(())
    });
    assert!(passed >= coverage(min_coverage(8, 6)), "{passed}");
}

/// A busy PostgreSQL whose standbys lag.
fn busy_store(cache: &str, seed: u16) -> Timeline {
    let cluster = "replicas: [a, b, c], replication: {postgres: {apply: 150ms}}";
    let cluster = ClusterText::new("system: postgres", cluster);
    let cache = format!("pause: {{exponential: {{mean: 60ms}}}}, {cache}");
    let scenario = scenario(&cluster, &cache, "workload: {rate: 40/s, reads: 75%}");
    Timeline::new(scenario, Seed(seed.into()))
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
    for_draws(runs(12, 100), 5, &draws(100), |(seed, moves)| {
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
        assert!(timeline.ledger().tally.reads > 0);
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
fn without_any_one_premise_of_a_lease_or_a_versioned_set_a_read_is_stale() {
    let lose_invalidations =
        |dice: &mut Dice<'_>| any_fault(dice, &[CacheMessageKind::Invalidation]);
    let fail_over = |_: &mut Dice<'_>| Command::Cache(CacheCommand::FailOver);
    assert!(stale_reads("load_from: primary", None) > 0);
    assert!(stale_reads("fill: lease, load_from: b", None) > 0);
    assert!(stale_reads("on_write: set, load_from: b", None) > 0);
    assert!(stale_reads(VERSIONED, Some(any_eviction)) > 0);
    for cache in [LEASE, VERSIONED] {
        assert!(stale_reads(cache, Some(lose_invalidations)) > 0, "{cache}");
        assert!(stale_reads(cache, Some(fail_over)) > 0, "{cache}");
    }
}

#[test]
fn every_stale_answer_of_the_cache_has_a_named_race_while_the_store_has_no_fault() {
    let mut races = Vec::new();
    for_draws(runs(66, 550), 6, &draws(80), |(seed, moves)| {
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
        play(&mut timeline, &steps);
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
    assert!(races.len() >= min_coverage(8, 6), "{races:?}");
}
