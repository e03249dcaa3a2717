//! The settings. This table has those of the cluster that change during a run. A row has the name of
//! a setting, the function that reads its state, and the parser of a typed value.
//!
//! The module `design` has the settings that begin a new run, and `client` those of one client.

mod cache;
mod client;
mod design;
mod dial;
mod error;
mod followers;
mod links;
mod repair;
mod requests;
mod restart;
mod rules;
mod sql;
mod traffic;

pub(super) use client::ClientSetting;
pub(super) use design::{DesignSetting, MAX_REPLICAS, Restart};
use dial::rule_state;
pub(super) use dial::{SettingParser, SettingResult, SettingState, TurnDirection, parse_duration};
pub(super) use error::{MissingSetting, ValueError};
use laggard_live::Snapshot;
use laggard_sim::{
    SharedSort,
    action::{
        CoordinatorRule, PrimaryAccess, ReadPreference, ReadRepair, SemiSyncMode, SynchronousCommit,
    },
    protocol::program::NotForPrograms,
};
pub(super) use links::parse_probability;
pub(super) use requests::parse_level;
pub(super) use rules::RuleKind;
pub(super) use traffic::with_clients;

/// Defines [`SettingId`] from rows of the form `Variant "name" state_function, parser;`.
macro_rules! settings {
    ($($setting:ident $name:literal $state:expr, $parser:expr;)*) => {
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
        pub(crate) enum SettingId { #[default] $($setting),* }

        impl SettingId {
            /// All settings, in the order of the screen.
            pub(super) const ALL: &[Self] = &[$(Self::$setting),*];

            pub(super) fn name(self) -> &'static str {
                match self { $(Self::$setting => $name),* }
            }

            pub(super) fn state(self, snapshot: &Snapshot) -> SettingResult {
                if snapshot.runs_program() && let Some(why) = self.program_obstacle() {
                    return Err(MissingSetting::Program(why));
                }
                let state: fn(&Snapshot) -> SettingResult = match self { $(Self::$setting => $state),* };
                state(snapshot)
            }

            /// Returns the parser of a typed value, or `None` if only the arrow keys change the
            /// setting.
            pub(super) fn parser(self) -> Option<SettingParser> {
                match self { $(Self::$setting => $parser),* }
            }
        }
    };
}

settings! {
    WriteLevel "write level" requests::write_level, Some(requests::WRITE_LEVEL);
    ReadLevel "read level" requests::read_level, Some(requests::READ_LEVEL);
    Traffic "traffic" |snapshot| Ok(traffic::state(snapshot)), None;
    Followers "write waits for" followers::awaited, None;
    Apply "apply" sql::apply, Some(sql::APPLY);
    SynchronousCommit "sync commit" sql::rule::<SynchronousCommit>, None;
    StandbyNames "sync standbys" sql::standby_names, None;
    SemiSyncMode "semi-sync" sql::rule::<SemiSyncMode>, None;
    Cache "cache" |snapshot| Ok(cache::strategy(snapshot)), None;
    CacheTtl "cache TTL" cache::ttl, Some(cache::TTL);
    Copies "copies (N)" requests::copies, Some(requests::COPIES);
    CoordinatorRule "coordinator" rule_state::<CoordinatorRule>, None;
    Timeout "timeout" |snapshot| Ok(requests::timeout(snapshot)), Some(requests::TIMEOUT);
    MinReplicas "min replicas" repair::min_replicas, None;
    MaxLag "max lag" repair::max_lag, Some(repair::MAX_LAG);
    ReadPreference "reads from" read_preference, None;
    PrimaryAccess "access" repair::primary_rule::<PrimaryAccess>, None;
    ReadRepair "read repair" rule_state::<ReadRepair>, None;
    Hints "hints" repair::hints, Some(repair::HINTS);
    HintHolder "kept by" repair::hint_holder, None;
    AntiEntropy "anti-entropy" repair::anti_entropy, Some(repair::ANTI_ENTROPY);
    Style "its style" repair::style, None;
    FanOut "its fan-out" repair::fan_out, None;
    Digest "compares" repair::digest, None;
    Latency "latency" |snapshot| Ok(links::latency(snapshot)), Some(links::LATENCY);
    Loss "loss" |snapshot| Ok(links::loss(snapshot)), Some(links::LOSS);
    Duplication "duplication" |snapshot| Ok(links::duplication(snapshot)), Some(links::DUPLICATION);
    Order "order" |snapshot| Ok(links::order(snapshot)), None;
}

impl SettingId {
    /// Returns the reason why a run with a program lacks the setting, or `None` if it has it.
    fn program_obstacle(self) -> Option<NotForPrograms> {
        match self {
            Self::Traffic
            | Self::Timeout
            | Self::Latency
            | Self::Loss
            | Self::Duplication
            | Self::Order => None,
            Self::Followers | Self::WriteLevel | Self::ReadLevel => Some(NotForPrograms::Levels),
            Self::Cache | Self::CacheTtl => Some(NotForPrograms::Cache),
            Self::Copies => Some(NotForPrograms::Copies),
            _ => Some(NotForPrograms::Setting),
        }
    }

    /// Returns true if the setting refines an earlier one, below which the screen indents it.
    pub(super) fn is_detail(self) -> bool {
        matches!(
            self,
            Self::MaxLag | Self::HintHolder | Self::Style | Self::FanOut | Self::Digest
        )
    }

    /// Returns the settings with their states. Those that this cluster lacks come last, and those
    /// of other databases are left out.
    pub(super) fn all_with_state(snapshot: &Snapshot) -> Vec<(Self, SettingResult)> {
        let mut settings: Vec<_> = Self::ALL
            .iter()
            .map(|setting| (*setting, setting.state(snapshot)))
            .collect();
        settings.retain(|(_, state)| {
            !matches!(
                state,
                Err(MissingSetting::NotInSystem | MissingSetting::Program(_))
            )
        });
        settings.shared_sort_by_key(|(_, state)| state.is_err());
        settings
    }
}

fn read_preference(snapshot: &Snapshot) -> SettingResult {
    sql::reads_from(snapshot).or_else(|_| repair::primary_rule::<ReadPreference>(snapshot))
}

#[cfg(test)]
mod tests;
