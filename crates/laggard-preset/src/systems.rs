//! The profiles of real systems: the documented default of each setting, with its source.
//!
//! Each is a file `systems/NAME.yaml`. Its `cluster` is that of a preset; behind `#` each line names the document that
//! states the default. Where a system documents nothing, or leaves the choice to its users, the comment begins with
//! `chosen here:` and says why.
//!
//! `system: cassandra` in a preset lays the preset over the profile, `laggard systems` prints it, and `docs/systems.md`
//! is made from it. `own_settings` names our cures in the words of the system.

use std::{collections::BTreeMap, sync::LazyLock};

use laggard_sim::{
    scenario::{DatabaseSystem, PresetChange},
    units::parse_duration,
};
use serde::Deserialize;

/// Other names of systems, each with the name of its profile.
pub const SYSTEM_ALIASES: &[(&str, &str)] = &[("postgresql", "postgres"), ("mysql", "mariadb")];

/// All profiles, in the order of [`DatabaseSystem`]. Nothing is parsed before the first use.
pub static PROFILES: LazyLock<Vec<SystemProfile>> = LazyLock::new(|| {
    vec![
        SystemProfile::parse("dynamo", include_str!("systems/dynamo.yaml")),
        SystemProfile::parse("cassandra", include_str!("systems/cassandra.yaml")),
        SystemProfile::parse("riak", include_str!("systems/riak.yaml")),
        SystemProfile::parse("redis", include_str!("systems/redis.yaml")),
        SystemProfile::parse("mongodb", include_str!("systems/mongodb.yaml")),
        SystemProfile::parse("dynamodb", include_str!("systems/dynamodb.yaml")),
        SystemProfile::parse(
            "dynamodb-global",
            include_str!("systems/dynamodb-global.yaml"),
        ),
        SystemProfile::parse("couchdb", include_str!("systems/couchdb.yaml")),
        SystemProfile::parse("cosmos", include_str!("systems/cosmos.yaml")),
        SystemProfile::parse("postgres", include_str!("systems/postgres.yaml")),
        SystemProfile::parse("mariadb", include_str!("systems/mariadb.yaml")),
    ]
});

/// The defaults of one system.
#[derive(Debug, Deserialize)]
pub struct SystemProfile {
    /// As `system` takes it.
    #[serde(skip)]
    pub name: &'static str,
    /// As people call it.
    pub title: &'static str,
    /// The documents that were read, with their editions.
    pub reference: &'static str,
    /// Built-in presets that show what the system is known for.
    #[serde(borrow)]
    pub presets: Vec<&'static str>,
    /// The system's own words for our settings, by `KEY=VALUE` or `KEY`. `{}` stands for the value, `{s}` and `{ms}` for a
    /// duration in that unit. Empty for a system that nobody can install.
    #[serde(default)]
    own_settings: BTreeMap<String, String>,
    /// In the order of the file.
    #[serde(skip)]
    settings: Vec<DefaultSetting>,
    /// The file.
    #[serde(skip)]
    pub(crate) text: &'static str,
}

/// One default.
#[derive(Debug)]
pub struct DefaultSetting {
    /// Its place in a preset, from the top, with dots.
    pub path: String,
    /// As a preset writes it.
    pub value: &'static str,
    /// The document that states it; or `chosen here:` and why, where the system documents nothing or its users must choose.
    pub source: &'static str,
}

impl DefaultSetting {
    /// Why we chose this default; `None` if a document states it.
    pub fn our_reason(&self) -> Option<&'static str> {
        self.source.strip_prefix("chosen here: ")
    }

    /// The path without the sections that most settings share: `leaderless.n`.
    pub fn short_path(&self) -> &str {
        let path = self.path.strip_prefix("cluster.").unwrap_or(&self.path);
        path.strip_prefix("replication.").unwrap_or(path)
    }

    /// Whether `path` would lie inside this setting if it were a map.
    fn contains(&self, path: &str) -> bool {
        path.strip_prefix(&*self.path)
            .is_some_and(|rest| rest.starts_with('.'))
    }
}

impl SystemProfile {
    fn parse(name: &'static str, text: &'static str) -> Self {
        let profile =
            serde_yaml::from_str(text).unwrap_or_else(|error| panic!("profile {name}: {error}"));
        Self {
            name,
            text,
            settings: parse_settings(text),
            ..profile
        }
    }

    pub fn settings(&self) -> impl Iterator<Item = &DefaultSetting> {
        self.settings.iter()
    }

    /// The key of its section below `cluster.replication`.
    pub(crate) fn protocol(&self) -> Option<&str> {
        self.settings().find_map(|setting| {
            setting
                .path
                .strip_prefix("cluster.replication.")?
                .split('.')
                .next()
        })
    }

    /// A change `PATH=VALUE` in the words of this system; `None` if it has no such setting.
    pub fn own_setting(&self, set: &str) -> Option<String> {
        let inside = set
            .strip_prefix("cluster.replication.")
            .and_then(|set| set.split_once('.'));
        let set = inside.map_or(set, |(_protocol, set)| set);
        let (key, value) = set.split_once('=')?;
        let template = self.own_settings.get(set).or(self.own_settings.get(key))?;
        // The duration may stand in a map: `{timeout: 1s}`.
        let nanos = value
            .trim_end_matches('}')
            .rsplit(' ')
            .next()
            .and_then(|it| parse_duration(it).ok());
        let in_units = |unit: u64| (nanos.unwrap_or(0) / unit).to_string();
        let text = template
            .replace("{s}", &in_units(1_000_000_000))
            .replace("{ms}", &in_units(1_000_000));
        Some(text.replace("{}", value))
    }

    /// False if the real system cannot be set up as the change asks.
    pub fn has_settings_for(&self, change: &PresetChange) -> bool {
        self.own_settings.is_empty() || change.set.iter().all(|set| self.own_setting(set).is_some())
    }

    /// The setting at `path`, from the top, or the one that `path` lies in (`anti_entropy: off`); `None` if this system
    /// has no such setting.
    pub fn setting(&self, path: &str) -> Option<&DefaultSetting> {
        self.settings()
            .find(|setting| setting.path == path || setting.contains(path))
    }
}

/// Reads each line `key: value  # source`; the indentation of two blanks a level gives the path.
fn parse_settings(text: &'static str) -> Vec<DefaultSetting> {
    let mut path = Vec::new();
    let mut settings = Vec::new();
    for line in text.lines() {
        let Some((key, rest)) = line.split_once(':') else {
            continue;
        };
        path.truncate(key.chars().take_while(|c| *c == ' ').count() / 2);
        path.push(key.trim_start());
        if let Some((value, source)) = rest.split_once(" # ") {
            settings.push(DefaultSetting {
                path: path.join("."),
                value: value.trim(),
                source,
            });
        }
    }
    settings
}

/// Returns the defaults of `system`.
pub fn profile_of(system: DatabaseSystem) -> &'static SystemProfile {
    &PROFILES[system as usize]
}

/// The profile that `system` calls `name`.
pub fn find_profile(name: &str) -> Option<&'static SystemProfile> {
    let name = SYSTEM_ALIASES
        .iter()
        .find(|(alias, _)| *alias == name)
        .map_or(name, |(_, name)| name);
    PROFILES.iter().find(|profile| profile.name == name)
}

/// Every setting that some profile has, each once: in the order of the first profile that has it, after the
/// setting before it there. A map in one profile may be a word in another (`anti_entropy: off`); then its inner settings
/// are listed.
pub fn all_settings() -> Vec<&'static DefaultSetting> {
    let mut all: Vec<&DefaultSetting> = Vec::new();
    for profile in PROFILES.iter() {
        let mut next = None;
        for setting in profile.settings() {
            let known = all.iter().position(|known| known.path == setting.path);
            let index = known.or(next).unwrap_or(all.len());
            if known.is_none() {
                all.insert(index, setting);
            }
            next = Some(index + 1);
        }
    }
    let is_map = |outer: &DefaultSetting| all.iter().any(|inner| outer.contains(&inner.path));
    all.iter()
        .filter(|setting| !is_map(setting))
        .copied()
        .collect()
}

#[cfg(test)]
mod tests;
