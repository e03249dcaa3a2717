//! The protocols, and the protocol options that have a fixed set of values. The table at the end
//! gives each option's name in presets and the protocols that have it.

use std::ops::Deref;

use serde::{Deserialize, Serialize};

use super::policy::ProtocolPolicy;
use crate::{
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

/// An option of a protocol that has a fixed set of named values.
pub trait EnumOption: Copy + PartialEq + Into<ProtocolOption> + 'static {
    /// Every value, the simplest first.
    const ALL: &'static [Self];

    /// Returns the current value, or `None` under a protocol without this option.
    fn of(protocol: &Protocol) -> Option<Self>;

    /// Returns the name of the value in presets.
    fn name(self) -> &'static str;
}

/// Defines the options. Each row is `Type key in Protocol`, followed by the values of the type.
/// `key` is the field of the protocol's policy and also the key in presets. A row's doc comment
/// becomes its description in the JSON Schema.
macro_rules! rules {
    ($($(#[doc = $doc:literal])* $rule:ident $key:ident in $($protocol:ident)|+ {
        $($value:ident,)*
    })*) => {
        /// One option of a protocol, with its value.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
        pub enum ProtocolOption { $($(#[doc = $doc])* $rule($rule),)* }

        /// The options that a step of a script sets.
        #[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub struct ProtocolOptions { $($(#[doc = $doc])* pub $key: Option<$rule>,)* }

        impl ProtocolOption {
            /// Returns the key of the option in presets and exports.
            pub fn key(self) -> &'static str {
                match self { $(Self::$rule(_) => stringify!($key),)* }
            }

            pub(in crate::action) fn is_in(self, protocol: &Protocol) -> bool {
                match self { $(Self::$rule(_) => $rule::of(protocol).is_some(),)* }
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

        $(impl EnumOption for $rule {
            const ALL: &'static [Self] = &[$(Self::$value),*];

            fn of(protocol: &Protocol) -> Option<Self> {
                match protocol {
                    $(Protocol::$protocol(policy) if policy.has_key(stringify!($key)) => Some(policy.$key),)+
                    _ => None,
                }
            }

            fn name(self) -> &'static str {
                self.into()
            }

        }

        impl From<$rule> for ProtocolOption {
            fn from(value: $rule) -> Self {
                Self::$rule(value)
            }
        })*
    };
}

rules! {
    /// Whether a read brings the replicas that turn out to be behind up to date.
    ReadRepair read_repair in Leaderless {
        Off,
        Async,
        Blocking,
    }
    /// Who may coordinate a request.
    CoordinatorRule coordinator in Leaderless {
        Any,
        Replica,
    }
    /// Under a primary: who answers reads.
    ReadPreference reads_from in Primary | Sql {
        Primary,
        Any,
    }
    /// Under a primary: whether it accepts writes.
    PrimaryAccess access in Primary {
        ReadWrite,
        ReadOnly,
    }
    /// PostgreSQL: what a commit waits for.
    SynchronousCommit synchronous_commit in Sql {
        Off,
        Local,
        RemoteWrite,
        On,
        RemoteApply,
    }
    /// MariaDB and MySQL: whether a commit waits until one replica has received it.
    SemiSyncMode semi_sync in Sql {
        Off,
        AfterCommit,
        AfterSync,
    }
}
