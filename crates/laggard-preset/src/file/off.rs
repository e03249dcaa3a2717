//! The keyword that disables a feature, which several sections accept.

use serde::{Deserialize, Serialize};

/// The word `off`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum OffKeyword {
    /// The feature is disabled.
    Off,
}
