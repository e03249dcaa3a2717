//! The rows of the settings panel, and which of them is chosen.

use laggard_lab::Snapshot;

use crate::tui::settings::{SettingId, conflict_rule};

/// A row of the settings panel.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum SettingRow {
    #[default]
    Replicas,
    Conflicts,
    /// A setting that changes while the run goes on, or that only a preset sets.
    Live(SettingId),
}

/// The settings that most users want, in the order of the panel.
const FIRST: [SettingRow; 6] = [
    SettingRow::Replicas,
    SettingRow::Live(SettingId::Copies),
    SettingRow::Live(SettingId::WriteLevel),
    SettingRow::Live(SettingId::ReadLevel),
    SettingRow::Live(SettingId::Latency),
    SettingRow::Conflicts,
];

impl SettingRow {
    /// Returns true if Enter opens a prompt for the value.
    pub(crate) fn can_be_typed(self) -> bool {
        match self {
            Self::Replicas => true,
            Self::Conflicts => false,
            Self::Live(setting) => setting.parser().is_some(),
        }
    }

    /// Returns the settings that apply to this cluster.
    pub(crate) fn all(snapshot: &Snapshot) -> Vec<Self> {
        let others = SettingId::ALL.iter().map(|setting| Self::Live(*setting));
        let others = others.filter(|row| !FIRST.contains(row));

        FIRST
            .into_iter()
            .chain(others)
            .filter(|row| row.applies(snapshot))
            .collect()
    }

    fn applies(self, snapshot: &Snapshot) -> bool {
        match self {
            Self::Replicas => true,
            Self::Conflicts => conflict_rule(snapshot).is_some(),
            Self::Live(setting) => setting.state(snapshot).is_ok(),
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
