//! The ways in which an administrator makes a replica the primary (`docs/rules.md#promotion`).

use serde::{Deserialize, Serialize};

/// How an administrator makes a replica the primary.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum PromotionMethod {
    /// The administrator makes only this replica a primary. Monitors, if there are any, make it a replica again; otherwise
    /// the others follow it.
    // Redis: `REPLICAOF NO ONE`.
    #[default]
    Hand,
    /// The monitors fail over to it, though the primary is well.
    // Redis: `SENTINEL FAILOVER`.
    Sentinel,
    /// The primary holds writes back until it has them all, and hands over.
    // Redis: `FAILOVER TO`.
    Failover,
}
