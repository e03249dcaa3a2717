//! The table of the settings that a user can choose by keyboard.
//!
//! The settings panel, the search, the captions, the comparisons and the errors of a preset all
//! read this table. A row is a [`Setting`]. It lists its [`Choices`] for a run, and each [`Choice`]
//! says what it means, how the run gets it, and how a preset states it. A choice has the same name
//! on the screen as in YAML.

pub mod cache;
mod choice;
pub mod client;
pub mod cluster;
mod comparison;
mod context;
mod design;
mod error;
pub mod leaderless;
pub mod network;
mod parser;
pub mod primary;
mod replica_names;
pub mod requests;
mod restart;
mod row;
pub mod sql;
mod words;

pub use choice::{Change, Choice, Choices, Entry};
pub use comparison::{Alternative, alternatives};
pub use context::Context;
pub use design::{ConflictRule, Failover, Replication, Restart};
pub use error::{MissingSetting, ValueError};
use laggard_sim::units::normalized;
pub use parser::{Parser, parse_duration, parse_probability};
pub use replica_names::new_replica_name;
pub use restart::{NewScenario, RestartError};
pub use row::{Section, Setting, SettingKind};
pub use words::ChangeWords;

/// All settings, in the order of the panel. Those that a lecture changes come first. Rows may share
/// a label only if no cluster has two of them.
pub static TABLE: &[&Setting] = &[
    &cluster::REPLICAS,
    &cluster::REPLICATION,
    &primary::ACKS,
    &sql::STANDBY_NAMES,
    &sql::SEMI_SYNC,
    &cluster::FAILOVER,
    &requests::WRITE_LEVEL,
    &requests::READ_LEVEL,
    &requests::TRAFFIC,
    &network::LATENCY,
    &requests::TIMEOUT,
    &cluster::CONFLICTS,
    &cluster::ZONES,
    &cache::STRATEGY,
    &cache::TTL,
    &network::LOSS,
    &requests::COPIES,
    &client::READ_YOUR_WRITES,
    &client::MONOTONIC_READS,
    &client::MONOTONIC_WRITES,
    &client::WRITES_FOLLOW_READS,
    &client::MECHANISM,
    &client::FALLBACK,
    &client::RETRIES,
    &client::HOME,
    &client::ROUTING,
    &sql::APPLY,
    &sql::SYNCHRONOUS_COMMIT,
    &leaderless::COORDINATOR,
    &primary::MIN_REPLICAS,
    &primary::MAX_LAG,
    &primary::READS_FROM,
    &primary::ACCESS,
    &leaderless::READ_REPAIR,
    &leaderless::HINTS,
    &leaderless::HINT_HOLDER,
    &leaderless::ANTI_ENTROPY,
    &leaderless::STYLE,
    &leaderless::FAN_OUT,
    &leaderless::DIGEST,
    &network::DUPLICATION,
    &network::REORDERING,
    &leaderless::PROPAGATION,
    &leaderless::SLOPPY_QUORUMS,
    &leaderless::READ_TARGETS,
    &primary::FOLLOWER_WRITES,
    &cluster::DURABILITY,
    &leaderless::RETRANSMISSION,
    &leaderless::TOMBSTONES,
    &leaderless::FAILURE_DETECTOR,
    &cluster::CLOCKS,
];

/// Returns the settings whose label is `written`. Case does not matter, and underscores or hyphens
/// may stand for spaces.
pub(crate) fn labelled(written: &str) -> impl Iterator<Item = &'static Setting> + use<> {
    let written = normalized(written);
    TABLE
        .iter()
        .copied()
        .filter(move |setting| normalized(setting.label) == written)
}
