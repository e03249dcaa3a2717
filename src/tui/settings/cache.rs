//! The settings that put a cache in front of the store: its strategy and its TTL.

use laggard_live::{
    Snapshot,
    sentences::{Setting, cache_strategy_meaning},
};
use laggard_sim::{
    NodeId, SimDuration,
    action::{Command, SettingChange},
    cache::{CacheChange, CachePolicy, CacheStrategy, LoadSource},
};

use super::{
    MissingSetting, SettingParser, SettingResult, SettingState, dial::parse_duration_or_off,
};

pub(super) const TTL: SettingParser = SettingParser {
    usage: "off, or how long an entry lives: 500ms, 1min",
    parse: |text, _| Ok(set_ttl(parse_duration_or_off(text, "10s")?)),
};

/// A value of the row "cache".
#[derive(Clone, Copy, PartialEq, Eq)]
enum Choice {
    Off,
    Strategy(CacheStrategy),
    /// The preset combines the settings in a way that has no name.
    Other,
}

fn set_cache(change: CacheChange) -> Command {
    Command::Set(SettingChange::Cache(Some(Box::new(change))))
}

fn set_ttl(ttl: Option<SimDuration>) -> Command {
    set_cache(CacheChange {
        ttl: Some(ttl),
        ..CacheChange::default()
    })
}

fn current(policy: Option<&CachePolicy>) -> Choice {
    let Some(policy) = policy else {
        return Choice::Off;
    };
    let without_ttl = CachePolicy {
        ttl: None,
        ..policy.clone()
    };
    CacheStrategy::of(&without_ttl).map_or(Choice::Other, Choice::Strategy)
}

/// Returns the replica that a watcher should follow, which is the one that fills the cache.
fn watched_replica(policy: Option<&CachePolicy>, snapshot: &Snapshot) -> NodeId {
    let source = policy.and_then(|policy| match policy.load_from {
        LoadSource::Replica(node) => Some(node),
        LoadSource::Route | LoadSource::Primary => policy.watch,
    });
    source.unwrap_or_else(|| snapshot.node_ids().last().unwrap_or_default())
}

/// Returns the state of the strategy. The TTL has its own row, so no choice changes it.
pub(super) fn strategy(snapshot: &Snapshot) -> SettingState {
    let settings = &snapshot.view.settings;
    let policy = settings.cache.as_deref();
    let usual = CacheStrategy::Delete;
    let others = CacheStrategy::ALL.into_iter().filter(|strategy| {
        ![usual, CacheStrategy::Ttl].contains(strategy) && strategy.is_possible(settings)
    });
    let mut choices = vec![Choice::Off, Choice::Strategy(usual)];
    choices.extend(others.map(Choice::Strategy));

    let now = current(policy);
    let words = |choice| match choice {
        Choice::Off => (
            "off",
            "a cache answers repeated reads without asking the store",
        ),
        Choice::Strategy(strategy) => (strategy.name(), cache_strategy_meaning(strategy)),
        Choice::Other => ("combined", "the preset combines several strategies"),
    };
    if now == Choice::Other {
        choices.insert(1, now);
    }
    let set = |choice| command_for(choice, snapshot);
    let setting = |choice| {
        let (value, meaning) = words(choice);
        Setting::Rule((value, meaning.into()))
    };
    SettingState::choices(setting, &choices, now, set)
}

fn command_for(choice: Choice, snapshot: &Snapshot) -> Command {
    let Choice::Strategy(strategy) = choice else {
        return Command::Set(SettingChange::Cache(None));
    };
    let policy = snapshot.view.settings.cache.as_deref();
    set_cache(CacheChange {
        ttl: None,
        ..strategy.change(watched_replica(policy, snapshot))
    })
}

/// Returns the state of the TTL. Its scale begins with zero, which stands for "off".
pub(super) fn ttl(snapshot: &Snapshot) -> SettingResult {
    let policy = snapshot.view.settings.cache.as_ref();
    let ttl = policy.ok_or(MissingSetting::CacheOff)?.ttl;
    let steps = [0, 1, 2, 5, 10, 60, 600, 3_600].map(SimDuration::secs);
    let set = |ttl| set_ttl((ttl != SimDuration::ZERO).then_some(ttl));
    let now = ttl.unwrap_or_default();
    Ok(SettingState::steps(
        |ttl| Setting::CacheTtl((ttl != SimDuration::ZERO).then_some(ttl)),
        &steps,
        now,
        set,
    ))
}
