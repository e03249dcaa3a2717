//! Completes a change of a preset, so that no `set` step or command of the run undoes it.

use crate::{
    action::{Command, SettingChange},
    cache::CacheChange,
    scenario::PresetChange,
};

impl PresetChange {
    /// Adds an assignment for each of `commands` that would otherwise undo the change, so that the
    /// change holds for the whole run.
    #[must_use]
    pub fn overriding<'a>(mut self, commands: impl Iterator<Item = &'a Command>) -> Self {
        for command in commands {
            let Command::Set(setting) = command else {
                continue;
            };
            if let SettingChange::Cache(Some(change)) = setting {
                self.override_cache_change(change);
                continue;
            }
            let key = setting.key();
            let Some(value) = self.set.iter().find_map(|set| step_value(set, key)) else {
                continue;
            };
            let assignment = format!("set.{key}={value}");
            if !self.set.contains(&assignment) {
                self.set.push(assignment);
            }
        }
        self
    }

    /// Adds an assignment for each setting of the cache that both this change and `change` have.
    fn override_cache_change(&mut self, change: &CacheChange) {
        for set in self.set.clone() {
            let Some((key, _)) = set
                .strip_prefix("cache.")
                .and_then(|rest| rest.split_once('='))
            else {
                continue;
            };
            let assignment = format!("set.{set}");
            if change.sets(key) && !self.set.contains(&assignment) {
                self.set.push(assignment);
            }
        }
    }
}

/// Returns the value for `key` in a `set` step that does the same as the change `set`.
fn step_value<'a>(set: &'a str, key: &str) -> Option<&'a str> {
    let (path, value) = set.split_once('=')?;
    let (_protocol, setting) = path.strip_prefix("cluster.replication.")?.split_once('.')?;
    match (setting, key) {
        // The diagnosis tries only two values of `acks`: a majority and all replicas.
        ("acks", "write") => Some(if value == "majority" { "quorum" } else { "all" }),
        _ => (setting == key).then_some(value),
    }
}
