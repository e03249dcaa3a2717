//! The protocols, and their options with a fixed set of values. One table has the names of each option in presets, exports and
//! the log, and the protocol that it belongs to.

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

    /// What it means, in a sentence.
    fn meaning(self) -> &'static str;
}

/// What an editor shows; `Type key in Protocol`, for the field `key` of its policy, which is also the key in presets; and each
/// value, with its text in the log and its explanation.
macro_rules! rules {
    ($($(#[doc = $doc:literal])* $rule:ident $key:ident in $($protocol:ident)|+ {
        $($value:ident $told:literal $means:literal,)*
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

            /// In the log.
            pub fn describe(self) -> &'static str {
                match self { $($(Self::$rule($rule::$value) => $told,)*)* }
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

            fn meaning(self) -> &'static str {
                match self { $(Self::$value => $means,)* }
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
        Off "read repair off" "a read leaves the replicas that are behind as they are",
        Async "read repair async" "a read answers, then sends what they lack to those that answered with less",
        Blocking "read repair blocking" "a read answers once as many replicas as its level says hold what it returns",
    }
    /// Who may coordinate a request.
    CoordinatorRule coordinator in Leaderless {
        Any "any replica may coordinate" "every replica coordinates requests to it",
        Replica "only replicas of the key coordinate" "a replica without a copy hands the request on to one that has it",
    }
    /// Under a primary: who answers reads.
    ReadPreference reads_from in Primary | Sql {
        Primary "only the primary answers reads" "only who takes itself for the primary answers reads",
        Any "every replica answers reads" "every member answers reads: a replica may be behind its primary",
    }
    /// Under a primary: whether it accepts writes.
    PrimaryAccess access in Primary {
        ReadWrite "the primary accepts writes" "the primary accepts reads and writes",
        ReadOnly "the primary is read-only" "the primary refuses writes, and still answers reads",
    }
    /// PostgreSQL: what a commit waits for.
    SynchronousCommit synchronous_commit in Sql {
        Off "synchronous_commit = off" "a commit waits for no disk: a crash loses the last 0.3 s",
        Local "synchronous_commit = local" "a commit waits for the primary's disk, and for no standby",
        RemoteWrite "synchronous_commit = remote_write" "a commit waits until the synchronous standbys, if any, have received it",
        On "synchronous_commit = on" "a commit waits until the synchronous standbys, if any, have it on disk",
        RemoteApply "synchronous_commit = remote_apply" "a commit waits until the synchronous standbys, if any, have applied it",
    }
    /// MariaDB: whether a commit waits until one replica has received it.
    SemiSyncMode semi_sync in Sql {
        Off "semi-synchronous commits off" "a commit waits for no replica",
        AfterCommit "semi-synchronous commits, AFTER_COMMIT" "a commit waits for one replica's receipt, and others see its row meanwhile",
        AfterSync "semi-synchronous commits, AFTER_SYNC" "a commit waits for one replica's receipt, and hides its row meanwhile",
    }
}
