//! `cluster.replication`: one section for each protocol. No other file that reads presets names a protocol.

pub(crate) mod chain;
pub(crate) mod leaderless;
pub(crate) mod primary;
pub(crate) mod sql;
mod unsupported_settings;

use laggard_sim::{
    action::{ClusterSettings, ErrorText, ReadConsistency},
    scenario::PresetChange,
};
use serde::Deserialize;

use crate::{
    document::PathRef,
    protocol::leaderless::LeaderlessConfig,
    resolve::{PresetResolver, ProtocolConfig as _},
};

/// The key of the protocol that runs if the preset names none.
pub(crate) const DEFAULT_PROTOCOL: &str = "leaderless";

macro_rules! protocols {
    ($($(#[$doc:meta])* $key:ident: $section:ty,)*) => {
        /// The protocol between the replicas.
        #[derive(Debug, Clone, Default, PartialEq, Deserialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub struct ReplicationConfig { $($(#[$doc])* pub $key: Option<$section>,)* }

        /// Their keys in a preset.
        pub(crate) const PROTOCOLS: &[&str] = &[$(stringify!($key)),*];

        impl ReplicationConfig {
            /// Applies the section that is given, or the defaults of the leaderless one.
            pub(crate) fn apply_to(&self, to: &mut PresetResolver, at: PathRef) -> Option<ErrorText> {
                $(if let Some(section) = &self.$key {
                    return section.apply_to(to, &at.key(stringify!($key)));
                })*
                LeaderlessConfig::default().apply_to(to, &at.key(DEFAULT_PROTOCOL))
            }
        }

        /// Changes to the settings of the running protocol that might prevent an anomaly.
        pub fn protocol_changes(now: &ClusterSettings, replicas: usize) -> Vec<PresetChange> {
            $(let inside = concat!("cluster.replication.", stringify!($key));
            if let Some(changes) = <$section>::changes(now, replicas, inside) {
                return changes;
            })*
            Vec::new()
        }
    };
}

protocols! {
    /// Any replica takes writes and reads, and asks as many others as the level says.
    leaderless: LeaderlessConfig,
    /// One replica takes the writes and streams them to the others.
    primary: primary::PrimaryConfig,
    /// One table in several regions, each with a leader of its own.
    multi_region: primary::MultiRegionConfig,
    /// The first replica takes the writes, which go from each to the next; the last answers.
    chain: chain::ChainPolicy,
    /// PostgreSQL: standbys receive the primary's log at once, and apply it later.
    postgres: sql::PostgresConfig,
    /// MariaDB: replicas receive the primary's binary log at once, and apply it later.
    mariadb: sql::MariadbConfig,
}

/// The paths below `replication` that set `level` for all reads and writes.
pub(crate) fn level_paths(level: &str) -> &'static [&'static str] {
    if ReadConsistency::parse(level).is_some() {
        &["multi_region.read"]
    } else {
        &["leaderless.write", "leaderless.read"]
    }
}
