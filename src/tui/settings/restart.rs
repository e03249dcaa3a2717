//! The changes that a running simulation cannot make: another number of replicas, and the conflict
//! rule. Each rewrites the preset and begins a new run.
//!
//! The new preset has no script and no expectations, because their sentences and claims describe
//! the old cluster.

use std::{mem::discriminant, sync::Arc};

use laggard_lab::{NewRun, Snapshot};
use laggard_run::CommandSource;
use laggard_sim::{
    NodeId, Simulation,
    action::{Command, ReplicationFactor, SettingChange},
    data::{ConflictResolution, ValueKind},
    net::LinkSelector,
    scenario::Scenario,
    units::{parse_duration, write_duration},
};
use laggard_widgets::members::staying_replicas;
use serde_yaml::Value;
use thiserror::Error;

use super::ValueError;

/// The largest number of replicas that the settings panel offers.
pub(crate) const MAX_REPLICAS: usize = 1_000;

/// The conflict rules that a preset can name, from left to right.
pub(crate) const CONFLICT_RULES: [ConflictResolution; 3] = [
    ConflictResolution::LastWriteWins,
    ConflictResolution::Siblings,
    ConflictResolution::Winner,
];

/// The names for new replicas, if the names of the others do not end in numbers.
const CITIES: [&str; 9] = [
    "rome", "cairo", "perth", "quito", "delhi", "bern", "cork", "dakar", "seoul",
];

/// Up to this many replicas, the links that the preset names keep their latency. In a larger
/// cluster they would be holes in the wave of a write.
const MAX_REPLICAS_WITH_NAMED_LATENCY: usize = 6;

/// A change that begins a new run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Restart {
    Replicas(usize),
    Conflicts(ConflictResolution),
}

/// The reason why a run allows no [`Restart`] of some kind, whatever the new value is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub(crate) enum RestartObstacle {
    #[error("the script of a lesson needs it as it is")]
    Lesson,
    #[error("this run has no preset to change")]
    NoPreset,
    #[error("the preset puts each replica into a zone, so change it in the file")]
    Zones,
}

/// A [`Restart`] that was refused.
#[derive(Debug, Error)]
#[error("no restart with {}: {cause}", .restart.describe())]
pub(crate) struct RestartError {
    restart: Restart,
    cause: RestartFailure,
}

#[derive(Debug, Error)]
enum RestartFailure {
    #[error(transparent)]
    Obstacle(#[from] RestartObstacle),
    #[error(transparent)]
    Yaml(#[from] serde_yaml::Error),
    /// The changed preset has mistakes.
    #[error("{first_problem}")]
    InvalidPreset { first_problem: String },
}

/// Returns the cluster's conflict rule, or `None` if it decides nothing for the shown key.
pub(crate) fn conflict_rule(snapshot: &Snapshot) -> Option<ConflictResolution> {
    let settings = &snapshot.view.settings;
    if settings.protocol.conflicts().is_some() || settings.kind(snapshot.focus) != ValueKind::Value
    {
        return None;
    }
    Some(match settings.conflicts {
        ConflictResolution::VectorSiblings => ConflictResolution::Siblings,
        rule => rule,
    })
}

/// Returns a conflict rule in words.
pub(crate) fn conflict_rule_name(rule: ConflictResolution) -> &'static str {
    match rule {
        ConflictResolution::LastWriteWins => "last write wins",
        ConflictResolution::Siblings | ConflictResolution::VectorSiblings => "siblings",
        ConflictResolution::Winner => "winner",
        ConflictResolution::LogOrder => "log order",
    }
}

impl Restart {
    /// Describes the new value, such as `4 replicas` or `the rule "siblings"`.
    pub(crate) fn describe(self) -> String {
        match self {
            Self::Replicas(1) => "1 replica".to_owned(),
            Self::Replicas(count) => format!("{count} replicas"),
            Self::Conflicts(rule) => format!("the rule \"{}\"", conflict_rule_name(rule)),
        }
    }

    /// Returns the reason why this run allows no change of this kind, whatever the new value is.
    pub(crate) fn obstacle(self, scenario: &Scenario) -> Option<RestartObstacle> {
        let has_zones = scenario.replicas.iter().any(|spec| spec.zone.is_some());
        if scenario.lesson.is_some() || scenario.goal.is_some() {
            Some(RestartObstacle::Lesson)
        } else if scenario.text.is_empty() {
            Some(RestartObstacle::NoPreset)
        } else if has_zones && matches!(self, Self::Replicas(_)) {
            Some(RestartObstacle::Zones)
        } else {
            None
        }
    }

    /// Returns the new run, or an error if the preset does not work with the change.
    pub(crate) fn plan(
        self,
        snapshot: &Snapshot,
        source: CommandSource,
    ) -> Result<NewRun, RestartError> {
        let mut scenario = self
            .rewrite_preset(snapshot)
            .map_err(|cause| RestartError {
                restart: self,
                cause,
            })?;
        scenario.seed = snapshot.run.seed();
        let scenario = Arc::new(scenario);
        Ok(NewRun {
            commands: kept_settings(snapshot, &scenario),
            scenario,
            source,
            change: self.describe(),
        })
    }

    /// Applies this change and the earlier ones to the YAML of the preset that the user opened, and
    /// parses the result. So a cluster is the same whichever sizes it had before.
    fn rewrite_preset(self, snapshot: &Snapshot) -> Result<Scenario, RestartFailure> {
        let present = &snapshot.scenario;
        if let Some(obstacle) = self.obstacle(present) {
            return Err(obstacle.into());
        }
        let first = snapshot.restarts.first_scenario.as_ref().unwrap_or(present);
        let (count, rule) = match self {
            Self::Replicas(count) => (count, present.settings.conflicts),
            Self::Conflicts(rule) => (present.replicas.len(), rule),
        };

        let mut yaml: Value = serde_yaml::from_str(&first.text)?;
        for key in ["about", "script", "expect", "play"] {
            remove(&mut yaml, key);
        }
        if count != first.replicas.len() {
            resize(&mut yaml, count, first);
        }
        if count > first.replicas.len().max(3) {
            spread_out(&mut yaml["network"], count, first);
        }
        if rule != first.settings.conflicts {
            let cluster = &mut yaml["cluster"];
            cluster["conflicts"] = conflict_rule_name(rule).replace(' ', "_").into();
            remove(cluster, "versions");
        }

        let text = serde_yaml::to_string(&yaml)?;
        laggard_preset::parse("the preset", text.as_bytes()).map_err(|errors| {
            let first_problem = errors.list()[0].message.clone();
            RestartFailure::InvalidPreset { first_problem }
        })
    }
}

/// Parses a typed number of replicas.
pub(crate) fn parse_replica_count(text: &str) -> Result<usize, ValueError> {
    match text.trim().parse() {
        Ok(count @ 1..=MAX_REPLICAS) => Ok(count),
        _ => Err(ValueError::ReplicaCount),
    }
}

fn remove(map: &mut Value, key: &str) {
    if let Some(map) = map.as_mapping_mut() {
        map.shift_remove(key);
    }
}

/// Adds replicas at the end, or removes the last ones.
fn resize(preset: &mut Value, count: usize, old: &Scenario) {
    let mut names: Vec<String> = old
        .replicas
        .iter()
        .map(|replica| replica.name.to_string())
        .collect();
    let removed = names.split_off(count.min(names.len()));
    let kept = names.len();
    while names.len() < count {
        names.push(new_name(&names));
    }

    let cluster = &mut preset["cluster"];
    match cluster.get_mut("replicas").and_then(Value::as_sequence_mut) {
        Some(replicas) => {
            replicas.truncate(count);
            replicas.extend(names[kept..].iter().map(|name| name.as_str().into()));
        }
        // The names that a mere number gives depend on that number, so they are written out.
        None => cluster["replicas"] = names.clone().into(),
    }
    if old.settings.protocol.has_no_leader() {
        // If every replica held a copy of each key before the change, the same is true afterwards.
        let copies = usize::from(old.settings.copies);
        let had_all = copies == old.replicas.len();
        let copies = if had_all { count } else { copies.min(count) };
        cluster["replication"]["leaderless"]["n"] = copies.into();
    }

    let links = preset
        .get_mut("network")
        .and_then(|network| network.get_mut("links"));
    if let Some(links) = links.and_then(Value::as_sequence_mut) {
        links.retain(|link| !mentions_any(link, &removed));
    }
    if let Some(clients) = preset.get_mut("clients").and_then(Value::as_sequence_mut) {
        for client in clients {
            if client
                .get("at")
                .is_some_and(|at| mentions_any(at, &removed))
            {
                client["at"] = names
                    .last()
                    .map_or(Value::Null, |name| name.as_str().into());
            }
        }
    }
}

/// Makes the latencies of a grown cluster depend on distance. Neighbours are closer in a larger
/// cluster, so that a write crosses any cluster in about two or three times the preset's latency.
fn spread_out(network: &mut Value, count: usize, old: &Scenario) {
    if network["by_distance"] == true {
        return;
    }
    network["by_distance"] = true.into();
    if count <= MAX_REPLICAS_WITH_NAMED_LATENCY {
        return;
    }

    if network["latency"].is_null() {
        let usual = old.network.typical(NodeId(0), NodeId(0));
        network["latency"] = write_duration(usual.0).into();
    }
    let divisor = match count {
        0..=25 => 2,
        26..=100 => 4,
        _ => 10,
    };
    divide_durations(&mut network["latency"], divisor);

    if let Some(links) = network.get_mut("links").and_then(Value::as_sequence_mut) {
        for link in links.iter_mut() {
            remove(link, "latency");
        }
        let faults = ["loss", "duplicate", "reorder"];
        links.retain(|link| faults.iter().any(|fault| link.get(fault).is_some()));
    }
}

/// Divides every duration in `value`, which is a latency or a distribution of latencies.
fn divide_durations(value: &mut Value, divisor: u64) {
    match value {
        Value::String(text) => {
            if let Ok(nanoseconds) = parse_duration(text) {
                *text = write_duration(nanoseconds / divisor);
            }
        }
        Value::Sequence(items) => {
            for item in items {
                divide_durations(item, divisor);
            }
        }
        Value::Mapping(map) => {
            for item in map.values_mut() {
                divide_durations(item, divisor);
            }
        }
        _ => {}
    }
}

/// Returns true if one of `names` occurs anywhere in `value`.
fn mentions_any(value: &Value, names: &[String]) -> bool {
    match value {
        Value::String(text) => names.contains(text),
        Value::Sequence(items) => items.iter().any(|item| mentions_any(item, names)),
        Value::Mapping(map) => map.values().any(|item| mentions_any(item, names)),
        _ => false,
    }
}

/// Returns an unused name in the style of the existing ones, such as `db4` after `db3`. If they do
/// not end in numbers, returns the name of a city.
pub(crate) fn new_name(names: &[String]) -> String {
    let is_free = |name: &str| names.iter().all(|taken| taken != name);
    let last = names.last().map_or("", String::as_str);
    let mut stem = last.trim_end_matches(|letter: char| letter.is_ascii_digit());
    if stem == last {
        if let Some(city) = CITIES.into_iter().find(|city| is_free(city)) {
            return city.to_owned();
        }
        stem = "n";
    }
    let mut number = names.len() + 1;
    while !is_free(&format!("{stem}{number}")) {
        number += 1;
    }
    format!("{stem}{number}")
}

/// Returns the latest command for each setting that has been changed so far, without the commands
/// that the new cluster rejects.
fn kept_settings(snapshot: &Snapshot, scenario: &Arc<Scenario>) -> Vec<Command> {
    let mut changes: Vec<Command> = Vec::new();
    let applied = snapshot.run.applied_commands();
    for logged in snapshot.run.log().iter().take(applied) {
        if matches!(logged.command, Command::Set(_) | Command::SetLink { .. }) {
            changes.retain(|earlier| !is_replaced_by(earlier, &logged.command));
            changes.push(logged.command.clone());
        }
    }

    // If N was set to all replicas, it must grow or shrink with the cluster, as in the new preset.
    let old_count = staying_replicas(snapshot).len();
    for change in &mut changes {
        if let Command::Set(SettingChange::Copies(ReplicationFactor::InAll(copies))) = change
            && usize::from(*copies) == old_count
        {
            *copies = u16::try_from(scenario.replicas.len()).unwrap_or(u16::MAX);
        }
    }

    let mut trial = Simulation::new(Arc::clone(scenario), scenario.seed);
    changes.retain(|change| trial.apply(change, &mut Vec::new()).is_ok());
    changes
}

/// Returns true if two commands change the same setting.
fn is_replaced_by(earlier: &Command, later: &Command) -> bool {
    use SettingChange::{Apply, Protocol};
    match (earlier, later) {
        (Command::Set(Protocol(one)), Command::Set(Protocol(other))) => {
            discriminant(one) == discriminant(other)
        }
        (Command::Set(Apply { standby: one, .. }), Command::Set(Apply { standby, .. })) => {
            standby.is_none() || one == standby
        }
        (Command::Set(one), Command::Set(other)) => discriminant(one) == discriminant(other),
        (
            Command::SetLink {
                scope: links,
                change: one,
            },
            Command::SetLink { scope, change },
        ) => {
            let covers = *scope == LinkSelector::All || scope == links;
            covers && discriminant(one) == discriminant(change)
        }
        _ => false,
    }
}
