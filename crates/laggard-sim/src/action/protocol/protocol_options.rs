//! The protocols, and their options that can change during a run. The table at the end gives each
//! option's key in presets and the protocols that have it.

use std::ops::Deref;

use serde::{Deserialize, Serialize};

use super::policy::ProtocolPolicy;
use crate::{
    base::SimDuration,
    data::ConflictResolution,
    protocol::{
        leaderless::policy::{CoordinatorRule, LeaderlessPolicy, ReadRepair},
        primary::policy::{PrimaryAccess, ReadPreference},
        sql::policy::{SemiSyncMode, SynchronousCommit},
        table::{each_protocol, type_in},
    },
};

macro_rules! protocols {
    ($($protocol:ident $folder:ident { policy: $($policy:ident)+, $($_rest:tt)* })*) => {
        /// The replication protocol of a cluster, with its settings.
        ///
        /// It dereferences to [`ProtocolPolicy`], which describes any protocol.
        #[derive(Debug, Clone, PartialEq)]
        pub enum Protocol {
            $(
                #[doc = concat!("See [`crate::protocol::", stringify!($folder), "`].")]
                $protocol(type_in!(crate::protocol::$folder::policy, $($policy)+)),
            )*
        }

        /// These methods are called in every step, so they avoid a virtual call.
        impl Protocol {
            /// See [`ProtocolPolicy::has_no_leader`].
            #[inline]
            pub fn has_no_leader(&self) -> bool {
                match self { $(Self::$protocol(policy) => policy.has_no_leader(),)* }
            }

            /// See [`ProtocolPolicy::conflicts`].
            #[inline]
            pub fn conflicts(&self) -> Option<ConflictResolution> {
                match self { $(Self::$protocol(policy) => policy.conflicts(),)* }
            }
        }

        impl Deref for Protocol {
            type Target = dyn ProtocolPolicy;

            fn deref(&self) -> &Self::Target {
                match self {
                    $(Self::$protocol(policy) => policy.as_policy(),)*
                }
            }
        }
    };
}

each_protocol!(protocols);

impl Default for Protocol {
    fn default() -> Self {
        Self::Leaderless(LeaderlessPolicy::default())
    }
}

/// Defines the options. Each row is `Variant(Type) key in Protocol;`, where `key` is the field of
/// the protocol's policy and also the key in presets. A row's doc comment becomes its description
/// in the JSON Schema.
macro_rules! rules {
    ($($(#[doc = $doc:literal])* $rule:ident($value:ty) $key:ident in $($protocol:ident)|+;)*) => {
        /// One option of a protocol, with its value.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
        pub enum ProtocolOption { $($(#[doc = $doc])* $rule($value),)* }

        /// The options that a step of a script sets.
        #[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub struct ProtocolOptions { $($(#[doc = $doc])* pub $key: Option<$value>,)* }

        impl ProtocolOption {
            /// Returns the key of the option in presets and exports.
            pub fn key(self) -> &'static str {
                match self { $(Self::$rule(_) => stringify!($key),)* }
            }

            pub(in crate::action) fn is_in(self, protocol: &Protocol) -> bool {
                let has_field = match self {
                    $(Self::$rule(_) => matches!(protocol, $(Protocol::$protocol(_))|+),)*
                };
                has_field && protocol.has_key(self.key())
            }

            /// Sets the option, unless `protocol` lacks it.
            pub(in crate::action) fn set(self, protocol: &mut Protocol) {
                match (self, protocol) {
                    $($((Self::$rule(value), Protocol::$protocol(policy)) => policy.$key = value,)+)*
                    _ => {}
                }
            }
        }

        impl ProtocolOptions {
            /// Returns the options that are set.
            pub fn all(&self) -> impl Iterator<Item = ProtocolOption> {
                [$(self.$key.map(ProtocolOption::$rule),)*].into_iter().flatten()
            }
        }

        impl From<ProtocolOption> for ProtocolOptions {
            fn from(rule: ProtocolOption) -> Self {
                match rule { $(ProtocolOption::$rule(value) => Self { $key: Some(value), ..Self::default() },)* }
            }
        }
    };
}

rules! {
    /// Under a primary: how many good replicas (see `max_lag`) the primary needs to accept a write.
    MinReplicas(u16) min_replicas in Primary;
    /// Under a primary: a replica counts as good if the primary has received its acknowledgement
    /// within this time.
    MaxLag(SimDuration) max_lag in Primary;
    /// Whether a read brings the replicas that turn out to be behind up to date.
    ReadRepair(ReadRepair) read_repair in Leaderless;
    /// Who may coordinate a request.
    CoordinatorRule(CoordinatorRule) coordinator in Leaderless;
    /// Under a primary: who answers reads.
    ReadPreference(ReadPreference) reads_from in Primary | Sql;
    /// Under a primary: whether it accepts writes.
    PrimaryAccess(PrimaryAccess) access in Primary;
    /// PostgreSQL: what a commit waits for.
    SynchronousCommit(SynchronousCommit) synchronous_commit in Sql;
    /// MariaDB and MySQL: whether a commit waits until one replica has received it.
    SemiSyncMode(SemiSyncMode) semi_sync in Sql;
}
