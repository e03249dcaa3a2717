//! The strategies for a cache, as changes of a preset.

use laggard_sim::{
    NodeId,
    action::{Command, SettingChange},
    cache::{CachePolicy, CacheStrategy, LoadSource},
    scenario::{PresetChange, Scenario},
    units::write_duration,
};

/// Returns a change for each strategy that differs from the run's own, and one that loads from the
/// primary. The list is empty if neither the preset nor one of `commands` turns a cache on.
///
/// A strategy replaces the rules for writes and fills. It keeps the other safeguards of the preset,
/// such as its TTL, because nobody would give those up for it.
pub(crate) fn cache_changes(scenario: &Scenario, commands: &[&Command]) -> Vec<PresetChange> {
    let policies = policies_of(scenario, commands);
    let Some(last) = policies.last() else {
        return Vec::new();
    };
    let watched = match last.load_from {
        LoadSource::Replica(node) if node.index() < scenario.replicas.len() => node,
        _ => NodeId::at(scenario.replicas.len() - 1),
    };

    let mut changes = Vec::new();
    for strategy in CacheStrategy::ALL {
        let set = assignments(strategy, watched, &policies, scenario);
        if strategy.is_possible(&scenario.settings) && !set.is_empty() {
            // Lists of changes are separated by commas.
            let description = strategy.name().replace(',', "");
            changes.push(PresetChange { set, description });
        }
    }
    let has_choice = scenario.replicas.len() > 1 && scenario.settings.can_read_at_primary();
    if has_choice
        && policies
            .iter()
            .any(|it| it.load_from != LoadSource::Primary)
    {
        changes.push(PresetChange::new(
            "cache.load_from=primary",
            "fill from the primary",
        ));
    }
    changes
}

/// Returns the settings that the cache has in the course of a run.
fn policies_of(scenario: &Scenario, commands: &[&Command]) -> Vec<CachePolicy> {
    let mut settings = scenario.settings.clone();
    let mut policies = Vec::from_iter(settings.cache.as_deref().cloned());
    for command in commands {
        if let Command::Set(SettingChange::Cache(change)) = command {
            settings.set_cache(change.as_deref());
            policies.extend(settings.cache.as_deref().cloned());
        }
    }
    policies
}

/// Returns the assignments by which every one of `policies` follows `strategy`.
fn assignments(
    strategy: CacheStrategy,
    watched: NodeId,
    policies: &[CachePolicy],
    scenario: &Scenario,
) -> Vec<String> {
    let wanted = strategy.change(watched).applied_to(&CachePolicy::default());
    let differs = |is_same: &dyn Fn(&CachePolicy) -> bool| !policies.iter().all(is_same);
    let mut set = Vec::new();
    if differs(&|it| it.on_write == wanted.on_write) {
        set.push(format!("cache.on_write={}", wanted.on_write.name()));
    }
    if differs(&|it| it.fill == wanted.fill) {
        set.push(format!("cache.fill={}", wanted.fill.name()));
    }
    if let Some(ttl) = wanted.ttl
        && differs(&|it| it.ttl.is_some_and(|own| own <= ttl))
    {
        set.push(format!("cache.ttl={}", write_duration(ttl.0)));
    }
    if let Some(after) = wanted.delete_again_after
        && differs(&|it| it.delete_again_after == Some(after))
    {
        set.push(format!(
            "cache.delete_again_after={}",
            write_duration(after.0)
        ));
    }
    if wanted.single_flight && differs(&|it| it.single_flight) {
        set.push("cache.single_flight=true".to_owned());
    }
    if let Some(window) = wanted.primary_after_write
        && differs(&|it| it.primary_after_write == Some(window))
    {
        set.push(format!(
            "cache.primary_after_write={}",
            write_duration(window.0)
        ));
    }
    if wanted.watch.is_some() && differs(&|it| it.watch == wanted.watch) {
        let name = &*scenario.replicas[watched.index()].name;
        set.push(format!(
            "cache.watch={}",
            laggard_preset::file::to_inline_yaml(&name)
        ));
    }
    set
}
