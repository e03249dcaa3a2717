//! The protocols, and their options with a fixed set of values. One table has the name of each option in presets and
//! exports, and the protocol that it belongs to.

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
        /// Who takes writes.
        #[derive(Debug, Clone, PartialEq)]
        pub enum Protocol {
            $($protocol(type_in!(crate::protocol::$folder::policy, $($policy)+)),)*
        }

        /// The questions that every step asks, without a virtual call.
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

/// A rule of a protocol that has one word for each of its values.
pub trait EnumOption: Copy + PartialEq + Into<ProtocolOption> + 'static {
    /// The plainest first.
    const ALL: &'static [Self];

    /// The current value; `None` under a protocol without this option.
    fn of(protocol: &Protocol) -> Option<Self>;

    /// As presets spell it.
    fn name(self) -> &'static str;
}

/// Each row is `Type key in Protocol` and the values of the type. `key` is the field of the protocol's policy, and also the
/// key in presets. Editors show the row's doc comment.
macro_rules! rules {
    ($($(#[doc = $doc:literal])* $rule:ident $key:ident in $($protocol:ident)|+ {
        $($value:ident,)*
    })*) => {
        /// A rule of a protocol that has one word for each of its values.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
        pub enum ProtocolOption { $($(#[doc = $doc])* $rule($rule),)* }

        /// Those that a step of a script sets, by their keys.
        #[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize, Serialize)]
        #[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
        pub struct ProtocolOptions { $($(#[doc = $doc])* pub $key: Option<$rule>,)* }

        impl ProtocolOption {
            /// In presets and exports.
            pub fn key(self) -> &'static str {
                match self { $(Self::$rule(_) => stringify!($key),)* }
            }


            pub(in crate::action) fn is_in(self, protocol: &Protocol) -> bool {
                match self { $(Self::$rule(_) => $rule::of(protocol).is_some(),)* }
            }

            /// Leaves a protocol without such a rule as it is.
            pub(in crate::action) fn set(self, protocol: &mut Protocol) {
                match (self, protocol) {
                    $($((Self::$rule(value), Protocol::$protocol(policy)) => policy.$key = value,)+)*
                    _ => {}
                }
            }
        }

        impl ProtocolOptions {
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
    /// MariaDB: whether a commit waits until one replica has received it.
    SemiSyncMode semi_sync in Sql {
        Off,
        AfterCommit,
        AfterSync,
    }
}
