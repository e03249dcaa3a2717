//! The state of the view of two runs.

use crate::tui::settings::SettingId;

/// The setting in which the two runs differ, if it is a setting.
pub(crate) type CompareViewState = Option<SettingId>;
