//! The changes that a running simulation cannot make: a typed number of replicas, and the conflict
//! rule. Each rewrites the preset and begins a new run.
//!
//! The new preset has no script and no expectations, because their sentences and claims describe
//! the old cluster.

use std::{mem::discriminant, sync::Arc};

use laggard_lab::Snapshot;
use laggard_sim::{
    Simulation,
    action::{Command, ReplicationFactor, SettingChange},
    data::{ConflictResolution, ValueKind},
    net::LinkSelector,
    scenario::Scenario,
};
use serde_yaml::Value;
use thiserror::Error;

use super::ValueError;
use crate::tui::members::staying_replicas;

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

/// A change that begins a new run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Restart {
    Replicas(usize),
    Conflicts(ConflictResolution),
}

/// The run that a [`Restart`] begins.
#[derive(Debug)]
pub(crate) struct NewRun {
    pub(crate) scenario: Arc<Scenario>,
    /// The commands that reapply the settings that were changed in the old run.
    pub(crate) commands: Vec<Command>,
}

/// The reason why a run allows no [`Restart`] of some kind, whatever the new value is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub(crate) enum RestartObstacle {
    #[error("the script of a lesson or challenge needs it as it is")]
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
    pub(crate) fn plan(self, snapshot: &Snapshot) -> Result<NewRun, RestartError> {
        let mut scenario =
            self.rewrite_preset(&snapshot.scenario)
                .map_err(|cause| RestartError {
                    restart: self,
                    cause,
                })?;
        scenario.seed = snapshot.run.seed();
        let scenario = Arc::new(scenario);
        Ok(NewRun {
            commands: kept_settings(snapshot, &scenario),
            scenario,
        })
    }

    /// Applies the change to the YAML of the old preset, and parses the result.
    fn rewrite_preset(self, old: &Scenario) -> Result<Scenario, RestartFailure> {
        if let Some(obstacle) = self.obstacle(old) {
            return Err(obstacle.into());
        }

        let mut preset: Value = serde_yaml::from_str(&old.text)?;
        for key in ["about", "script", "expect", "play"] {
            remove(&mut preset, key);
        }
        match self {
            Self::Replicas(count) => resize(&mut preset, count, old),
            Self::Conflicts(rule) => {
                let cluster = &mut preset["cluster"];
                cluster["conflicts"] = conflict_rule_name(rule).replace(' ', "_").into();
                remove(cluster, "versions");
            }
        }

        let text = serde_yaml::to_string(&preset)?;
        laggard_preset::parse("the preset", text.as_bytes()).map_err(|errors| {
            let errors = errors.to_string();
            let first_line = errors.lines().next().unwrap_or_default();
            let first_problem = first_line.trim_start_matches("error: ").to_owned();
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
        None => cluster["replicas"] = count.into(),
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
        let is_setting = matches!(
            logged.command,
            Command::Set(_)
                | Command::SetLink {
                    scope: LinkSelector::All,
                    ..
                }
        );
        if is_setting {
            changes.retain(|earlier| !is_replaced_by(earlier, &logged.command));
            changes.push(logged.command.clone());
        }
    }

    // If N was set to all replicas, it must grow or shrink with the cluster, as in the new preset.
    let old_count = staying_replicas(snapshot).len();
    if old_count != scenario.replicas.len() {
        changes.retain(|change| match change {
            Command::Set(SettingChange::Copies(ReplicationFactor::InAll(copies))) => {
                usize::from(*copies) != old_count
            }
            _ => true,
        });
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
        (Command::SetLink { change: one, .. }, Command::SetLink { change: other, .. }) => {
            discriminant(one) == discriminant(other)
        }
        _ => false,
    }
}
