//! A random cache in front of any cluster, and what can happen to it.

use laggard_sim::{
    CacheId, ClientId, KeyId, SimDuration,
    action::{Command, MessageFault, SettingChange},
    cache::{
        CacheChange, CacheCommand, CacheFault, CacheMessageKind, CacheStrategy, CacheUse,
        LoadSource,
    },
    data::Value,
    scenario::Scenario,
};

use super::{
    dice::{Dice, node},
    moves::Move,
};
use crate::scenarios::scenario;

// A cluster with fewer clients or keys refuses the commands for the others.
const CLIENTS: usize = 3;
const KEYS: usize = 2;

/// Settings that together use every mechanism of the cache.
pub const POLICIES: [&str; 10] = [
    "pause: {exponential: {mean: 100ms}}",
    "on_write: delete_first, delete_again_after: 300ms",
    "on_write: set, fill: if_absent, capacity: 1",
    "on_write: set, fill: if_newer, ttl: 400s",
    "fill: lease, watch: b, load_from: b, pause: 50ms, keep_not_found: false",
    "single_flight: true, ttl: 700ms, pause: {exponential: {mean: 300ms}}",
    "on_write: nothing, fill: lease, single_flight: true, latency: 0",
    "instances: [web1, web2], on_write: set, watch: b",
    "instances: [web1, web2, web3], broadcast: 200ms, fill: lease, pause: 50ms",
    "instances: [web1, web2], broadcast: 5ms, on_write: delete_first, single_flight: true",
];

/// Returns a fault for the next of these `messages`.
pub fn any_fault(dice: &mut Dice<'_>, messages: &[CacheMessageKind]) -> Command {
    let delay = MessageFault::Delay(SimDuration::millis(1 + dice.below(500) as u64));
    let faults = [
        MessageFault::Hold,
        MessageFault::Deliver,
        MessageFault::Drop,
        delay,
    ];
    let fault = CacheFault::new(dice.pick(messages), dice.pick(&faults));
    Command::Cache(CacheCommand::Fault(CacheFault {
        key: (dice.below(3) == 0).then(|| KeyId::at(dice.below(KEYS))),
        ..fault
    }))
}

/// Returns the eviction of one of the first two keys.
pub fn any_eviction(dice: &mut Dice<'_>) -> Command {
    Command::Cache(CacheCommand::Evict(KeyId::at(dice.below(KEYS)), None))
}

pub(super) fn any_cache_change(dice: &mut Dice<'_>, scenario: &Scenario) -> SettingChange {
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

/// Returns an operation, a short wait, or something that happens to the cache or its clients.
pub fn any_cache_move(dice: &mut Dice<'_>) -> Move {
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

/// Works like [`any_cache_move`], but also chooses among the caches of `scenario`.
pub fn any_move_among_caches(dice: &mut Dice<'_>, scenario: &Scenario) -> Move {
    let mut step = any_cache_move(dice);
    if !scenario.has_several_caches() {
        return step;
    }
    let cache = CacheId::at(dice.below(scenario.cache_names.len()));
    if let Move::Apply(command) = &mut step {
        match command {
            Command::Submit(operation) if dice.one_in(10) => {
                operation.cache = Some(CacheUse::Around);
            }
            Command::Submit(operation) => operation.cache = Some(CacheUse::Through(cache)),
            Command::Cache(CacheCommand::Fault(fault)) if dice.one_in(2) => {
                fault.message = CacheMessageKind::Broadcast;
                fault.cache = Some(cache);
            }
            Command::Cache(CacheCommand::Evict(_, named)) => *named = Some(cache),
            // Several caches have no failover.
            Command::Cache(outage @ CacheCommand::FailOver) => {
                *outage =
                    dice.pick(&[CacheCommand::Stop(Some(cache)), CacheCommand::Restart(None)]);
            }
            _ => {}
        }
    }
    step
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

/// Puts a cache in front of `store`, unless it has an index or lacks the second replica that some
/// policies name.
pub(super) fn with_any_cache(dice: &mut Dice<'_>, mut store: Scenario) -> Scenario {
    if store.replicas.len() < 2 || store.settings.index().is_some() {
        return store;
    }
    let cache = format!("cache: {{{}}}\n", dice.pick(&POLICIES));
    if store.text.is_empty() {
        let cached = scenario(&format!("title: A cache\n{cache}"));
        store.settings.cache = cached.settings.cache;
        store.cache_names = cached.cache_names;
        store
    } else {
        scenario(&format!("{}{cache}", store.text))
    }
}
