//! The rows of the settings panel, and which of them is chosen.

use laggard_live::{Snapshot, sentences::Refusal};
use laggard_widgets::members::staying_replicas;

use super::refusal;
use crate::tui::settings::{DesignSetting, SettingId};

/// A row of the settings panel.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum SettingRow {
    Design(DesignSetting),
    /// A setting that changes while the run goes on, or that only a preset sets.
    Live(SettingId),
}

/// The settings that a lecture changes, in the order of the panel.
const FIRST: [SettingRow; 15] = [
    SettingRow::Design(DesignSetting::Replicas),
    SettingRow::Design(DesignSetting::Replication),
    SettingRow::Live(SettingId::Followers),
    SettingRow::Design(DesignSetting::Failover),
    SettingRow::Live(SettingId::WriteLevel),
    SettingRow::Live(SettingId::ReadLevel),
    SettingRow::Live(SettingId::Traffic),
    SettingRow::Live(SettingId::Latency),
    SettingRow::Live(SettingId::Timeout),
    SettingRow::Design(DesignSetting::Conflicts),
    SettingRow::Design(DesignSetting::Zones),
    SettingRow::Live(SettingId::Cache),
    SettingRow::Live(SettingId::CacheTtl),
    SettingRow::Live(SettingId::Loss),
    SettingRow::Live(SettingId::Copies),
];

impl Default for SettingRow {
    fn default() -> Self {
        FIRST[0]
    }
}

impl SettingRow {
    /// Returns the settings of all kinds of cluster, in the order of the panel.
    pub(crate) fn every() -> impl Iterator<Item = Self> {
        let others = SettingId::ALL.iter().map(|setting| Self::Live(*setting));
        FIRST
            .into_iter()
            .chain(others.filter(|row| !FIRST.contains(row)))
    }

    /// Returns the settings that the user can change in this run.
    pub(crate) fn all(snapshot: &Snapshot) -> Vec<Self> {
        Self::every()
            .filter(|row| row.current_value(snapshot).is_ok())
            .collect()
    }

    /// Returns the value of the setting, or the reason why the user cannot change it.
    pub(crate) fn current_value(self, snapshot: &Snapshot) -> Result<String, Refusal> {
        match self {
            // Where no new run can begin, replicas still join and leave, except in regions and
            // under a program.
            Self::Design(DesignSetting::Replicas)
                if snapshot.view.settings.regions().is_none() && !snapshot.runs_program() =>
            {
                Ok(staying_replicas(snapshot).len().to_string())
            }
            Self::Design(setting) => match setting.obstacle(snapshot) {
                Some(why) => Err(refusal(format!("this cannot change: {why}"))),
                None => Ok(setting.current(snapshot).label()),
            },
            Self::Live(setting) => {
                let state = setting.state(snapshot).map_err(refusal)?;
                if state.is_fixed() {
                    return Err(refusal(format!("{}, as the preset sets it", state.value)));
                }
                Ok(state.value)
            }
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Design(setting) => setting.name(),
            Self::Live(SettingId::Loss) => "message loss",
            Self::Live(setting) => setting.name(),
        }
    }

    /// Returns other words by which a search finds the setting.
    pub(crate) fn synonyms(self) -> &'static str {
        use DesignSetting::{Conflicts, Failover, Replicas, Replication, Zones};
        use SettingId as Id;
        match self {
            Self::Design(Replicas) => "nodes servers machines cluster size",
            Self::Design(Replication) => "protocol leaderless primary leader master follower chain",
            Self::Design(Conflicts) => "conflicts resolution merge lww siblings crdts counter set",
            Self::Design(Zones) => "data centres data centers datacenters dc regions sites geo",
            Self::Live(Id::WriteLevel | Id::ReadLevel) => "consistency levels quorums",
            Self::Live(Id::Traffic) => "workload load busy random light heavy",
            Self::Design(Failover) => "automatic manual election",
            Self::Live(Id::Followers) => {
                "sync synchronous asynchronous acks write concern followers"
            }
            Self::Live(Id::Cache) => "caches caching invalidation memcached",
            Self::Live(Id::CacheTtl) => "expiry time to live",
            Self::Live(Id::Loss) => "packet loss lossy lose lost messages dropped unreliable",
            Self::Live(Id::Latency) => "delay lag slow network rtt",
            Self::Live(Id::Copies) => "replication factor rf",
            Self::Live(Id::Timeout) => "time out deadline",
            Self::Live(Id::Hints | Id::HintHolder) => "hints hinted handoff",
            Self::Live(Id::AntiEntropy | Id::Style | Id::FanOut) => "anti-entropy gossip push pull",
            Self::Live(Id::Digest) => "anti-entropy digest merkle tree",
            Self::Live(Id::Duplication) => "duplicates twice",
            Self::Live(Id::Order) => "reordering fifo",
            Self::Live(Id::ReadPreference) => "read preference",
            Self::Live(Id::PrimaryAccess) => "read only",
            Self::Live(Id::MinReplicas | Id::MaxLag) => "min-replicas-to-write",
            Self::Live(Id::SynchronousCommit) => "synchronous_commit",
            Self::Live(Id::StandbyNames) => "synchronous_standby_names",
            Self::Live(Id::SemiSyncMode) => "semisynchronous",
            Self::Live(_) => "",
        }
    }

    /// Returns true if Enter opens a prompt for the value.
    pub(crate) fn can_be_typed(self) -> bool {
        match self {
            Self::Design(setting) => setting == DesignSetting::Replicas,
            Self::Live(setting) => setting.parser().is_some(),
        }
    }
}

/// The state of the settings panel.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct SettingsState {
    pub(crate) chosen: SettingRow,
}

impl SettingsState {
    /// Returns the index of the chosen row, or 0 if it no longer applies.
    pub(crate) fn index_in(self, rows: &[SettingRow]) -> usize {
        rows.iter().position(|row| *row == self.chosen).unwrap_or(0)
    }
}
