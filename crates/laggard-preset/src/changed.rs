//! Changes a preset by `PATH=VALUE`: `cluster.clocks=hlc`, `network.latency=2s`, `cluster.replicas.b.clock.skew=0s`. Short
//! forms change many places:
//!
//! ```text
//! levels=quorum              sets every level of reads and writes
//! clocks=right               corrects every clock
//! set.n=3                    gives this value to every `set` step that changes `n`
//! if_version.ann=last        makes every write of ann conditional
//! promote_instead_of.a=b     promotes b wherever the script promotes or restarts a
//! network.loss=~             removes the setting, so that its default counts
//! system=redis               also removes the settings of another protocol
//! ```

use std::sync::Arc;

use laggard_sim::scenario::{DEFAULT_CLIENT, Scenario};
use serde_yaml::{Mapping, Value};

use crate::{
    locate::DocumentTree, problem::quoted, protocol, rules::OPERATIONS, systems::find_profile,
};

/// Changes a scenario through the text of its preset.
pub trait WithChanges: Sized {
    /// Applies the changes to the text of the preset and reads it again. Line numbers stay those of the original text.
    ///
    /// # Errors
    /// A sentence for the user: the change is no `PATH=VALUE`, the path leads nowhere, or the new preset is invalid.
    fn with_changes(&self, changes: &[String]) -> Result<Self, String>;
}

impl WithChanges for Scenario {
    fn with_changes(&self, changes: &[String]) -> Result<Self, String> {
        let document = DocumentTree::new("the preset", self.text.as_bytes())
            .map_err(|problems| problems.to_string())?;
        let mut preset: Value = document.read().map_err(|error| error.to_string())?;
        for change in changes {
            apply_change(&mut preset, change)
                .map_err(|why| format!("{}: {why}", quoted(change)))?;
        }
        let text = serde_yaml::to_string(&preset).map_err(|error| error.to_string())?;
        let name = format!("the preset with {}", changes.join(" "));
        let mut result =
            crate::parse(&name, text.as_bytes()).map_err(|problems| problems.to_string())?;
        for (step, before) in result.script.iter_mut().zip(&self.script) {
            step.line = before.line;
            step.text = before.text.clone();
        }
        for (expectation, before) in result.expect.iter_mut().zip(&self.expect) {
            expectation.line = before.line;
        }
        result.text = Arc::from(text);
        Ok(result)
    }
}

fn apply_change(preset: &mut Value, change: &str) -> Result<(), String> {
    let Some((path, value)) = change.split_once('=') else {
        return Err("a change is PATH=VALUE, such as cluster.clocks=hlc".into());
    };
    let value: Value = serde_yaml::from_str(value).map_err(|error| format!("no value: {error}"))?;
    if path.starts_with("clients.") && items(preset, "clients").next().is_none() {
        *entry_mut(preset, "clients")? = Value::from(vec![named(DEFAULT_CLIENT)]);
    }
    match (path, path.split_once('.')) {
        ("levels", _) => set_all_levels(preset, &value)?,
        ("clocks", _) if value == "right" => correct_clocks(preset),
        ("clocks", _) => {
            return Err(
                "clocks can only be made right; what stamps writes is cluster.clocks".into(),
            );
        }
        ("system", _) => {
            remove_foreign_settings(preset, &value);
            *entry_mut(preset, path)? = value;
        }
        (_, Some(("set", key))) => change_steps(preset, |step| override_setting(step, key, &value)),
        (_, Some(("if_version", client))) => {
            let first = preset["clients"][0]
                .as_str()
                .or(preset["clients"][0]["name"].as_str());
            let is_default = first.unwrap_or(client) == client;
            change_steps(preset, |step| {
                make_conditional(step, (client, is_default), &value)
            });
        }
        (_, Some(("promote_instead_of", replica))) => {
            change_steps(preset, |step| promote_instead(step, replica, &value));
        }
        _ if value.is_null() => remove_entry(preset, path)?,
        _ => *entry_mut(preset, path)? = value,
    }
    Ok(())
}

/// A map with nothing but this name.
fn named(name: &str) -> Value {
    Mapping::from_iter([("name".into(), name.into())]).into()
}

/// The settings that PostgreSQL and MariaDB share, and no other protocol has.
const SQL_SETTINGS: [&str; 4] = [
    "apply",
    "apply_at",
    "primary_after_write",
    "wait_for_own_write",
];

/// Removes the settings that the protocol of `system` does not have.
fn remove_foreign_settings(preset: &mut Value, system: &Value) -> Option<()> {
    let protocol = find_profile(system.as_str()?)?.protocol()?;
    let cluster = preset.get_mut("cluster")?.as_mapping_mut()?;
    if cluster
        .get("replication")
        .is_some_and(|replication| replication.get(protocol).is_none())
    {
        let old = cluster.shift_remove("replication")?;
        let old = old
            .as_mapping()
            .and_then(|sections| sections.values().next());
        let kept = SQL_SETTINGS
            .into_iter()
            .filter_map(|key| Some((Value::from(key), old?.get(key)?.clone())));
        if matches!(protocol, "postgres" | "mariadb") {
            let section = (Value::from(protocol), Value::Mapping(kept.collect()));
            cluster.insert("replication".into(), Mapping::from_iter([section]).into());
        }
    }
    if protocol != protocol::PROTOCOLS[0] {
        cluster.shift_remove("conflicts");
        cluster.shift_remove("versions");
    }
    Some(())
}

/// Offers each step of the script to `change`, which returns `None` for a step that it leaves alone.
fn change_steps(preset: &mut Value, change: impl Fn(&mut Value) -> Option<()>) {
    for step in items(preset, "script") {
        change(step);
    }
}

fn override_setting(step: &mut Value, key: &str, value: &Value) -> Option<()> {
    step.get_mut("set")?.get_mut(key)?.clone_from(value);
    Some(())
}

/// `is_default`: the client performs the writes that name none.
fn make_conditional(
    step: &mut Value,
    (client, is_default): (&str, bool),
    value: &Value,
) -> Option<()> {
    let write = step.get_mut("write")?.as_mapping_mut()?;
    let is_own = write.get("by").map_or(is_default, |by| by == client);
    let has_context = write
        .get("context")
        .is_some_and(|context| context != "last");
    (is_own && !has_context && !write.contains_key("if_absent")).then(|| {
        write.shift_remove("context");
        write.insert("if_version".into(), value.clone());
    })
}

fn promote_instead(step: &mut Value, replica: &str, other: &Value) -> Option<()> {
    let step = step.as_mapping_mut()?;
    if step
        .get("restart")
        .is_some_and(|restarted| restarted == replica)
    {
        step.shift_remove("restart");
        step.insert("promote".into(), other.clone());
        return Some(());
    }
    let promote = step.get_mut("promote")?;
    let promoted = if promote.is_mapping() {
        promote.get_mut("replica")?
    } else {
        promote
    };
    (*promoted == replica).then(|| promoted.clone_from(other))
}

/// Leaves a setting to its default. An item of a list becomes null.
fn remove_entry(preset: &mut Value, path: &str) -> Result<(), String> {
    *entry_mut(preset, path)? = Value::Null;
    let (parent, key) = match path.rsplit_once('.') {
        Some((parent, key)) => (entry_mut(preset, parent)?, key),
        None => (preset, path),
    };
    drop(
        parent
            .as_mapping_mut()
            .and_then(|parent| parent.shift_remove(key)),
    );
    Ok(())
}

/// The value at a path with dots; missing maps are created.
fn entry_mut<'a>(preset: &'a mut Value, path: &str) -> Result<&'a mut Value, String> {
    let mut current = preset;
    let mut prefix = String::new();
    for part in path.split('.') {
        if current.is_null() {
            *current = Value::Mapping(Mapping::new());
        }
        current = match current {
            Value::Mapping(map) => map.entry(Value::from(part)).or_insert(Value::Null),
            Value::Sequence(items) => {
                let index = part
                    .parse()
                    .ok()
                    .or_else(|| items.iter().position(|item| is_named(item, part)));
                let count = items.len();
                let Some(item) = index.and_then(|index: usize| items.get_mut(index)) else {
                    let wanted = "a name in it is wanted, or a number from 0";
                    return Err(format!(
                        "{prefix} is a list of {count}: {wanted}, not {}",
                        quoted(part)
                    ));
                };
                // A replica may be given by its name alone.
                if item.as_str() == Some(part) {
                    *item = named(part);
                }
                item
            }
            _ => {
                return Err(format!(
                    "{prefix} is a single value, and has no {}",
                    quoted(part)
                ));
            }
        };
        prefix = if prefix.is_empty() {
            part.to_owned()
        } else {
            format!("{prefix}.{part}")
        };
    }
    Ok(current)
}

fn is_named(item: &Value, name: &str) -> bool {
    item.as_str() == Some(name) || item.get("name").and_then(Value::as_str) == Some(name)
}

/// Sets the level of the cluster and removes those of clients and operations.
fn set_all_levels(preset: &mut Value, level: &Value) -> Result<(), String> {
    for path in protocol::level_paths(level.as_str().unwrap_or_default()) {
        *entry_mut(preset, &format!("cluster.replication.{path}"))? = level.clone();
    }
    for client in items(preset, "clients") {
        drop(
            client
                .as_mapping_mut()
                .and_then(|client| client.shift_remove("level")),
        );
    }
    for step in items(preset, "script") {
        for operation in OPERATIONS {
            let operation = step.get_mut(operation).and_then(Value::as_mapping_mut);
            drop(operation.and_then(|operation| operation.shift_remove("level")));
        }
        override_setting(step, "write", level);
        override_setting(step, "read", level);
    }
    Ok(())
}

/// Removes the skew of every clock, and of every `skew` step.
fn correct_clocks(preset: &mut Value) {
    for replica in preset
        .get_mut("cluster")
        .into_iter()
        .flat_map(|cluster| items(cluster, "replicas"))
    {
        drop(
            replica
                .as_mapping_mut()
                .and_then(|replica| replica.shift_remove("clock")),
        );
    }
    for step in items(preset, "script") {
        if let Some(by) = step.get_mut("skew").and_then(|skew| skew.get_mut("by")) {
            *by = Value::from("0s");
        }
    }
}

fn items<'a>(preset: &'a mut Value, list: &str) -> impl Iterator<Item = &'a mut Value> {
    preset
        .get_mut(list)
        .and_then(Value::as_sequence_mut)
        .into_iter()
        .flatten()
}

#[cfg(test)]
mod tests {

    use laggard_sim::{
        action::{Command, ConsistencyLevel},
        data::ClockKind,
        scenario::StepAction,
    };

    use super::*;

    fn with(changes: &[&str]) -> Result<Scenario, String> {
        let text = "
title: Changes
cluster: {replicas: [a, {name: b, clock: {skew: 5s}}], replication: {leaderless: {n: 2}}}
clients: [{name: p, level: one}]
data: {x: 0}
script:
  - skew: {replica: a, by: 1s}
  - write: {by: p, key: x, value: 1, level: one}
";
        let scenario = crate::parse("test.yaml", text.as_bytes()).expect("a preset");
        scenario.with_changes(
            &changes
                .iter()
                .map(|change| (*change).to_owned())
                .collect::<Vec<_>>(),
        )
    }

    #[test]
    fn a_path_leads_through_maps_and_lists_and_makes_what_is_missing() {
        let scenario =
            with(&["cluster.clocks=hlc", "cluster.replicas.a.clock.skew=-2s"]).expect("a preset");
        assert_eq!(scenario.settings.clocks, ClockKind::Hlc);
        assert_eq!(
            scenario.replicas.iter().map(|r| r.skew).collect::<Vec<_>>(),
            [-2_000_000_000, 5_000_000_000]
        );
        assert_eq!(scenario.script[1].line, 8, "as written");
    }

    #[test]
    fn one_word_changes_every_level_and_one_every_clock() {
        let scenario = with(&["levels=all", "clocks=right"]).expect("a preset");
        assert_eq!(
            (scenario.settings.write_level, scenario.settings.read_level),
            (ConsistencyLevel::All, ConsistencyLevel::All)
        );
        assert!(scenario.clients[0].write_level.is_none() && scenario.replicas[1].skew == 0);
        let StepAction::Do(Command::Submit(ask)) = &scenario.script[1].action else {
            panic!("a write")
        };
        assert_eq!(ask.level, None);
        assert!(matches!(
            scenario.script[0].action,
            StepAction::Do(Command::Skew { offset: 0, .. })
        ));
    }

    #[test]
    fn what_leads_nowhere_says_where_and_what_to_try() {
        let told = |change: &str| with(&[change]).expect_err(change);
        assert!(told("levels").contains("PATH=VALUE"), "{}", told("levels"));
        assert!(
            told("title.x=1").contains("title is a single value"),
            "{}",
            told("title.x=1")
        );
        assert!(
            told("cluster.replicas.q.clock=~").contains("a name in it"),
            "{}",
            told("cluster.replicas.q.clock=~")
        );
        let near = told("cluster.clock=hlc");
        assert!(near.contains("clocks"), "{near}");
    }

    #[test]
    fn nothing_changed_is_the_same_preset() {
        for name in laggard_testkit::preset_names() {
            let scenario = crate::parse(name, laggard_testkit::preset_text(name).as_bytes())
                .expect("built in");
            let same = scenario
                .with_changes(&[])
                .unwrap_or_else(|why| panic!("{name}: {why}"));
            let told =
                |scenario: &Scenario| format!("{:?}{:?}", scenario.settings, scenario.script);
            assert_eq!(told(&same), told(&scenario), "{name}");
        }
    }
}
