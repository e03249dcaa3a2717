//! `cluster.replication`: one section for each protocol. No other file that reads presets names a protocol.

mod unsupported_settings;

use laggard_sim::{
    action::{ClusterSettings, ErrorText, ReadConsistency},
    protocol::table::each_protocol,
    scenario::PresetChange,
};
use serde::Deserialize;

use crate::{
    path::PathRef,
    protocol::leaderless::LeaderlessConfig,
    resolve::{PresetResolver, ProtocolConfig as _},
};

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
                LeaderlessConfig::default().apply_to(to, &at.key(PROTOCOLS[0]))
            }
        }

        impl PresetChange {
            /// Changes to the settings of the running protocol that might prevent an anomaly.
            pub fn of_protocol(now: &ClusterSettings, replicas: usize) -> Vec<Self> {
                $(let inside = concat!("cluster.replication.", stringify!($key));
                if let Some(changes) = <$section>::changes(now, replicas, inside) {
                    return changes;
                })*
                Vec::new()
            }
        }
    };
}

/// The sections of all protocols, in one list.
macro_rules! sections {
    ($($_protocol:ident $folder:ident {
        policy: $($_policy:ident)+, message: $($_message:ident)+, replica: $_replica:ident,
        $($(#[$doc:meta])* $key:ident: $config:ident,)*
    })*) => {
        protocols! { $($($(#[$doc])* $key: laggard_sim::protocol::$folder::preset_config::$config,)*)* }
    };
}

each_protocol!(sections);

/// The paths below `replication` that set `level` for all reads and writes.
pub(crate) fn level_paths(level: &str) -> &'static [&'static str] {
    if ReadConsistency::parse(level).is_some() {
        &["multi_region.read"]
    } else {
        &["leaderless.write", "leaderless.read"]
    }
}
