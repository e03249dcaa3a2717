//! Settings of any protocol, in addition to [`policy::ProtocolPolicy`].

pub(super) mod policy;
pub(super) mod protocol_options;

use crate::{
    base::{NodeId, SimDuration},
    protocol::{
        leaderless::policy::{
            FailureDetectorRules, HintRules, LeaderlessPolicy, Quorum, ReadRepair, ReadTargets,
            SpeculationDelay, TombstoneRules,
        },
        primary::policy::{PrimaryPolicy, RegionPolicy, ReplicaSet},
        sql::policy::SqlPolicy,
    },
};

use super::{ClientOperation, ClusterSettings, KeyOperation, SettingChange};
use policy::SettingGroup;
use protocol_options::Protocol;

impl Protocol {
    /// Whether a setting means anything under it.
    pub fn has_setting(&self, setting: &SettingChange) -> bool {
        let group = match setting {
            SettingChange::Protocol(rule) => return rule.is_in(self),
            SettingChange::StandbyNames(_) if !self.has_key("synchronous_standby_names") => {
                return false;
            }
            SettingChange::Apply { .. } | SettingChange::StandbyNames(_) => SettingGroup::Standbys,
            SettingChange::LatencyPercent(_) | SettingChange::Timeout(_) => return true,
            SettingChange::Copies(_) => SettingGroup::Copies,
            SettingChange::WriteLevel(_)
            | SettingChange::ReadLevel(_)
            | SettingChange::AntiEntropy(_)
            | SettingChange::Hints(_) => SettingGroup::Levels,
            SettingChange::MinReplicas(_) | SettingChange::MaxLag(_) => SettingGroup::GoodReplicas,
        };
        self.supports(group)
    }

    /// Applies a setting of this protocol; ignores others.
    pub fn apply_setting(&mut self, setting: &SettingChange) {
        match (self, setting) {
            (protocol, SettingChange::Protocol(rule)) => rule.set(protocol),
            (Self::Leaderless(policy), SettingChange::Hints(rules)) => policy.hints = *rules,
            (Self::Primary(policy), SettingChange::MinReplicas(count)) => {
                policy.min_replicas = *count;
            }
            (Self::Primary(policy), SettingChange::MaxLag(lag)) => policy.max_lag = *lag,
            (Self::Sql(policy), SettingChange::Apply { standby, delay }) => {
                policy.set_apply(*standby, delay);
            }
            (Self::Sql(policy), SettingChange::StandbyNames(names)) => {
                policy.postgres.standby_names = names.clone();
            }
            _ => {}
        }
    }

    /// The number of answers that an operation at `node` waits for; `by_level` is the number of its level alone.
    #[inline]
    pub fn required(&self, by_level: u16, operation: &ClientOperation, node: NodeId) -> u16 {
        if self.has_no_leader() {
            return by_level;
        }
        // WAIT follows a write that has succeeded.
        let asks_one = self.has_primary()
            && (operation.action == KeyOperation::Read || operation.wait.is_some());
        if asks_one {
            1
        } else {
            self.write_quorum(node).unwrap_or(by_level)
        }
    }

    /// The replica set of `node`, which has one primary.
    pub fn group_of(&self, node: NodeId) -> Option<&ReplicaSet> {
        match self {
            Self::Primary(policy) => policy.group_of(node),
            Self::Sql(policy) => Some(&policy.servers),
            Self::Leaderless(_) | Self::Chain(_) => None,
        }
    }

    fn as_leaderless(&self) -> Option<&LeaderlessPolicy> {
        if let Self::Leaderless(policy) = self {
            Some(policy)
        } else {
            None
        }
    }

    /// How replicas watch each other's heartbeats; `None` where they do not.
    pub fn failure_detector(&self) -> Option<FailureDetectorRules> {
        self.as_leaderless()?.failure_detector
    }

    /// How writes are kept for replicas that cannot take them; `None` where they are not.
    pub fn hints(&self) -> Option<HintRules> {
        self.as_leaderless()?.hints
    }

    /// The rules by which replicas forget deletions; `None`: never.
    pub fn tombstones(&self) -> Option<TombstoneRules> {
        self.as_leaderless()?.tombstones
    }

    /// The time after which a write is sent again to replicas that have not acknowledged it; `None`: never.
    pub fn retransmit(&self) -> Option<SimDuration> {
        self.as_leaderless()?.retransmit
    }

    /// How many replicas a read asks; `None` where it asks none but the one that answers.
    pub fn read_targets(&self) -> Option<ReadTargets> {
        Some(self.as_leaderless()?.asks)
    }

    /// Whether a read brings the replicas that it finds behind up to date.
    pub fn has_read_repair(&self) -> bool {
        self.as_leaderless()
            .is_some_and(|policy| policy.read_repair != ReadRepair::Off)
    }

    /// After how long without enough answers a read asks one replica more; `None`: never.
    pub fn speculative(&self) -> Option<SpeculationDelay> {
        self.as_leaderless()?.speculative
    }

    /// True if the answers of stand-ins count.
    pub fn has_sloppy_quorum(&self) -> bool {
        self.as_leaderless()
            .is_some_and(|policy| policy.quorum == Quorum::Sloppy)
    }
}

impl ClusterSettings {
    /// As [`Self::leaderless`], for tests that set a run up.
    pub fn leaderless_mut(&mut self) -> Option<&mut LeaderlessPolicy> {
        if let Protocol::Leaderless(policy) = &mut self.protocol {
            Some(policy)
        } else {
            None
        }
    }

    /// The leaderless rules; `None` under another protocol.
    pub fn leaderless(&self) -> Option<&LeaderlessPolicy> {
        if let Protocol::Leaderless(policy) = &self.protocol {
            Some(policy)
        } else {
            None
        }
    }

    /// How several regions hold one table; `None` under another protocol.
    pub fn regions(&self) -> Option<&RegionPolicy> {
        self.primary()?.regions.as_ref()
    }

    /// The rules of PostgreSQL or MariaDB; `None` under another protocol.
    #[inline]
    pub fn sql(&self) -> Option<&SqlPolicy> {
        if let Protocol::Sql(policy) = &self.protocol {
            Some(policy)
        } else {
            None
        }
    }

    /// The rules of a primary and its replicas; `None` under another protocol.
    pub fn primary(&self) -> Option<&PrimaryPolicy> {
        if let Protocol::Primary(policy) = &self.protocol {
            Some(policy)
        } else {
            None
        }
    }
}
