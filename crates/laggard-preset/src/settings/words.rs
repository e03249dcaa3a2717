//! Describes a command that changes a setting, for the events and the captions.

use laggard_sim::{
    DisplayNames,
    action::{ProtocolOption, ProtocolOptions, ReplicationFactor, SettingChange},
    units::spaced_duration,
};
use laggard_support::text::{capitalize, join};

use super::{TABLE, cache, leaderless, network, requests, row::Setting, values::value_name};

/// A change of a setting, from which each form of its description is made.
#[derive(Debug)]
pub struct ChangeWords {
    /// The row of the setting.
    pub setting: &'static Setting,
    value: NewValue,
    moves_no_data: bool,
}

#[derive(Debug)]
enum NewValue {
    Off,
    /// A feature is on, with these of its settings.
    On(Vec<String>),
    Single(String),
}

impl ChangeWords {
    /// Looks `change` up in the table.
    pub fn new(change: &SettingChange, names: &DisplayNames) -> Self {
        let setting = find_setting(change);
        Self {
            setting,
            value: new_value(change, names),
            moves_no_data: *setting == requests::COPIES && names.scenario().follows_cassandra(),
        }
    }

    /// Returns a short form for lists, such as `write level QUORUM`.
    pub fn label(&self) -> String {
        let label = self.setting.label;
        match &self.value {
            NewValue::Off => format!("{label} off"),
            NewValue::On(rules) if *self.setting == cache::TTL => rules.join(", "),
            NewValue::On(_) => format!("{label} on"),
            NewValue::Single(value) => format!("{label} {value}"),
        }
    }

    /// Returns what an operator did, such as `set the write level to QUORUM`.
    pub fn predicate(&self) -> String {
        let noun = self.noun();
        match &self.value {
            NewValue::Off => format!("turned {noun} off"),
            NewValue::On(rules) if rules.is_empty() => format!("turned {noun} on"),
            NewValue::On(rules) => format!("configured {noun} ({})", rules.join(", ")),
            NewValue::Single(value) if self.moves_no_data => {
                format!("set {noun} to {value}, which moved no data")
            }
            NewValue::Single(value) => format!("set {noun} to {value}"),
        }
    }

    /// Returns a sentence about the new state, such as `The write level is now QUORUM.`
    pub fn sentence(&self) -> String {
        // A database's own name for a setting keeps its spelling.
        let subject = match self.noun() {
            noun if noun == self.setting.key => noun.to_owned(),
            noun => capitalize(noun),
        };
        match &self.value {
            NewValue::Off => format!("{subject} is now off."),
            NewValue::On(_) => format!("{subject} is on, with new rules."),
            NewValue::Single(value) => format!("{subject} is now {value}."),
        }
    }

    fn noun(&self) -> &'static str {
        // The description of a feature lists its details.
        let setting = match self.value {
            NewValue::On(_) => self.setting.parent.unwrap_or(self.setting),
            NewValue::Off | NewValue::Single(_) => self.setting,
        };
        setting.noun.unwrap_or(setting.label)
    }
}

fn find_setting(change: &SettingChange) -> &'static Setting {
    match change {
        SettingChange::LatencyPercent(_) => &network::LATENCY,
        SettingChange::Cache(Some(change)) if change.ttl.is_some() && change.on_write.is_none() => {
            &cache::TTL
        }
        _ => TABLE
            .iter()
            .find(|setting| setting.key.split('.').next() == Some(change.key()))
            .expect("each setting of a `set` step has a row"),
    }
}

fn new_value(change: &SettingChange, names: &DisplayNames) -> NewValue {
    use NewValue::{Off, On, Single};
    match change {
        SettingChange::AntiEntropy(None)
        | SettingChange::Hints(None)
        | SettingChange::Cache(None) => Off,
        SettingChange::AntiEntropy(Some(rules)) => On(vec![
            format!("every {}", spaced_duration(rules.every)),
            value_name(&rules.style),
            format!("fan-out {}", rules.fan_out),
            format!("digest {}", value_name(&rules.digest)),
        ]),
        SettingChange::AntiEntropyAfterFault => Single(leaderless::AFTER_FAULT.into()),
        SettingChange::Hints(Some(rules)) => On(vec![
            format!("window {}", spaced_duration(rules.window)),
            format!("holder {}", value_name(&rules.holder)),
        ]),
        SettingChange::Cache(Some(change)) => {
            On(cache::cache_settings(change, |node| names.node(node)))
        }
        SettingChange::LatencyPercent(percent) => Single(format!("{percent}% of its base value")),
        SettingChange::Copies(ReplicationFactor::InAll(copies)) => Single(format!("N = {copies}")),
        SettingChange::Copies(ReplicationFactor::PerZone(copies)) => {
            let topology = names.scenario().topology();
            let zones = topology.zones().iter().zip(copies);
            let each = zones.map(|(zone, copies)| format!("{copies} in {zone}"));
            Single(format!("N = {}", join(each, ", ")))
        }
        SettingChange::WriteLevel(level) | SettingChange::ReadLevel(level) => {
            Single(level.to_string())
        }
        SettingChange::Timeout(timeout) => Single(spaced_duration(timeout)),
        SettingChange::Apply { standby, delay } => {
            let standby =
                standby.map_or_else(|| "every replica".into(), |node| names.replica(node));
            Single(format!("{} at {standby}", spaced_duration(delay)))
        }
        SettingChange::StandbyNames(standbys) => {
            Single(format!("'{}'", standbys.text(|node| names.node(node))))
        }
        SettingChange::Protocol(option) => Single(spaced_duration(option_value(*option))),
    }
}

/// Returns the value of an option as a `set` step has it.
fn option_value(option: ProtocolOption) -> String {
    let step = serde_yaml::to_value(ProtocolOptions::from(option)).unwrap_or_default();
    value_name(&step[option.key()])
}
