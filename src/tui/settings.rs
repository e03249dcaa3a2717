//! The settings: every setting that a user can turn while a run goes on, and those that only a preset sets, in one table. A
//! row has the name of a setting, its state with the commands that turn it, and the parser of a typed value.

mod dial;
mod links;
mod repair;
mod requests;
mod restart;
mod sql;

pub(super) use dial::{SettingParser, SettingResult, SettingState, TurnDirection, parse_duration};
use dial::{fixed, leaderless, protocol, rule_state};
use laggard_lab::{
    Snapshot,
    sentences::{
        NO_LEADER, NOT_IN_SYSTEM,
        Setting::{self, Detector, OtherWrites, ReadsAsk, SloppyQuorum, Tombstones},
        clock_setting, failover_setting,
    },
};
use laggard_sim::{
    SharedSort,
    action::{
        CoordinatorRule, PrimaryAccess, ReadPreference, ReadRepair, SemiSyncMode, SynchronousCommit,
    },
};
pub(super) use links::{LatencyRange, parse_probability};
pub(super) use requests::parse_level;
pub(super) use restart::{
    CONFLICT_RULES, MAX_REPLICAS, Restart, conflict_rule, conflict_rule_name, parse_replica_count,
};

/// `SettingId "name" state, parser;`
macro_rules! settings {
    ($($setting:ident $name:literal $state:expr, $typed:expr;)*) => {
        #[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
        pub(crate) enum SettingId { #[default] $($setting),* }

        impl SettingId {
            /// All of them, as they stand on the screen.
            pub(super) const ALL: &[Self] = &[$(Self::$setting),*];

            pub(super) fn name(self) -> &'static str {
                match self { $(Self::$setting => $name),* }
            }

            pub(super) fn state(self, snapshot: &Snapshot) -> SettingResult {
                let state: fn(&Snapshot) -> SettingResult = match self { $(Self::$setting => $state),* };
                state(snapshot)
            }

            /// How it may be typed; `None`: it can only be turned.
            pub(super) fn parser(self) -> Option<SettingParser> {
                match self { $(Self::$setting => $typed),* }
            }
        }
    };
}

settings! {
    WriteLevel "write level" requests::write_level, Some(requests::WRITE_LEVEL);
    ReadLevel "read level" requests::read_level, Some(requests::READ_LEVEL);
    Apply "apply" sql::apply, Some(sql::APPLY);
    SynchronousCommit "sync commit" sql::rule::<SynchronousCommit>, None;
    StandbyNames "sync standbys" sql::standby_names, None;
    SemiSyncMode "semi-sync" sql::rule::<SemiSyncMode>, None;
    Copies "copies (N)" requests::copies, Some(requests::COPIES);
    Asks "reads ask" |it| fixed(ReadsAsk(leaderless(it)?.read_targets(), protocol(it).speculative())), None;
    Quorum "quorums" |it| fixed(SloppyQuorum(leaderless(it)?.has_sloppy_quorum())), None;
    CoordinatorRule "coordinator" rule_state::<CoordinatorRule>, None;
    Timeout "timeout" requests::timeout, Some(requests::TIMEOUT);
    MinReplicas "min replicas" repair::min_replicas, None;
    MaxLag "  max lag" repair::max_lag, Some(repair::MAX_LAG);
    ReadPreference "reads from" |it| sql::reads_from(it).or_else(|_| repair::primary_rule::<ReadPreference>(it)), None;
    PrimaryAccess "access" repair::primary_rule::<PrimaryAccess>, None;
    Elsewhere "other writes" |it| fixed(OtherWrites(repair::single_primary(it)?.writes_elsewhere)), None;
    Failover "failover" |it| fixed(failover_setting(protocol(it)).ok_or(NO_LEADER)?), None;
    Durability "durability" repair::durability, None;
    ReadRepair "read repair" rule_state::<ReadRepair>, None;
    Hints "hints" repair::hints, Some(repair::HINTS);
    HintHolder "  kept by" repair::hint_holder, None;
    AntiEntropy "anti-entropy" repair::anti_entropy, Some(repair::ANTI_ENTROPY);
    Style "  its style" repair::style, None;
    FanOut "  its fan-out" repair::fan_out, None;
    Digest "  compares" repair::digest, None;
    Retransmission "sent again" |it| fixed(Setting::Retransmission(leaderless(it)?.retransmit())), None;
    Tombstones "tombstones" |it| fixed(Tombstones(leaderless(it)?.tombstones().map(|it| it.gc_grace))), None;
    Detector "detector" |it| fixed(Detector(leaderless(it)?.failure_detector().map(|it| it.timeout))), None;
    Clocks "clocks" |it| fixed(clock_setting(it.view.settings.clocks)), None;
    Latency "latency" links::latency, Some(links::LATENCY);
    Loss "loss" links::loss, Some(links::LOSS);
    Duplication "duplication" links::duplication, Some(links::DUPLICATION);
    Order "order" links::order, None;
}

impl SettingId {
    /// Those of this cluster, then those that it lacks, with how each stands.
    pub(super) fn all_with_state(snapshot: &Snapshot) -> Vec<(Self, SettingResult)> {
        let mut settings: Vec<_> = Self::ALL
            .iter()
            .map(|setting| (*setting, setting.state(snapshot)))
            .collect();
        settings.retain(|(_, state)| !matches!(state, Err(NOT_IN_SYSTEM)));
        settings.shared_sort_by_key(|(_, state)| state.is_err());
        settings
    }
}

#[cfg(test)]
mod tests;
