//! Access to the settings of whichever protocol a cluster runs.

pub(super) mod policy;
pub(super) mod protocol_options;

use policy::SettingGroup;
use protocol_options::Protocol;

use super::{ClientOperation, ClusterSettings, KeyOperation, SettingChange};
use crate::{
    base::{NodeId, SimDuration},
    protocol::{
        leaderless::policy::{
            FailureDetectorRules, HintRules, LeaderlessPolicy, Quorum, ReadRepair, ReadTargets,
            SpeculationDelay, TombstoneRules,
        },
        primary::policy::{PrimaryPolicy, RegionPolicy, ReplicaSet},
        program::ProgramPolicy,
        sql::policy::SqlPolicy,
    },
};

impl Protocol {
    /// Returns true if this protocol has the setting.
    pub fn has_setting(&self, setting: &SettingChange) -> bool {
        let group = match setting {
            SettingChange::Protocol(rule) => return rule.is_in(self),
            SettingChange::StandbyNames(_) if !self.has_key("synchronous_standby_names") => {
                return false;
            }
            SettingChange::Apply { .. } | SettingChange::StandbyNames(_) => SettingGroup::Standbys,
            SettingChange::LatencyPercent(_)
            | SettingChange::Timeout(_)
            | SettingChange::Cache(_) => return true,
            SettingChange::Copies(_) => SettingGroup::Copies,
            SettingChange::WriteLevel(_)
            | SettingChange::ReadLevel(_)
            | SettingChange::AntiEntropy(_)
            | SettingChange::AntiEntropyAfterFault
            | SettingChange::Hints(_) => SettingGroup::Levels,
        };
        self.supports(group)
    }

    /// Applies a setting of this protocol; ignores others.
    pub fn apply_setting(&mut self, setting: &SettingChange) {
        match (self, setting) {
            (protocol, SettingChange::Protocol(rule)) => rule.set(protocol),
            (Self::Leaderless(policy), SettingChange::Hints(rules)) => policy.hints = *rules,
            (Self::Sql(policy), SettingChange::Apply { standby, delay }) => {
                policy.set_apply(*standby, delay);
            }
            (Self::Sql(policy), SettingChange::StandbyNames(names)) => {
                policy.postgres.standby_names = names.clone();
            }
            _ => {}
        }
    }

    /// Returns the number of answers that an operation at `node` waits for. `by_level` is the
    /// number that its consistency level alone would need.
    #[inline]
    pub fn required(&self, by_level: u16, operation: &ClientOperation, node: NodeId) -> u16 {
        if self.has_no_leader() {
            return by_level;
        }
        // A read waits for only one replica. So does a write with `WAIT`, because the write
        // succeeds before the wait begins.
        let asks_one = self.has_primary()
            && (operation.action == KeyOperation::Read || operation.wait.is_some());
        if asks_one {
            1
        } else {
            self.write_quorum(node).unwrap_or(by_level)
        }
    }

    /// Returns the replica set of `node`, which has one primary.
    pub fn group_of(&self, node: NodeId) -> Option<&ReplicaSet> {
        match self {
            Self::Primary(policy) => policy.group_of(node),
            Self::Sql(policy) => Some(&policy.servers),
            Self::Leaderless(_) | Self::Chain(_) | Self::Program(_) => None,
        }
    }

    fn as_leaderless(&self) -> Option<&LeaderlessPolicy> {
        if let Self::Leaderless(policy) = self {
            Some(policy)
        } else {
            None
        }
    }

    /// Returns the rules of the failure detector, if there is one.
    pub fn failure_detector(&self) -> Option<FailureDetectorRules> {
        self.as_leaderless()?.failure_detector
    }

    /// Returns the rules of hinted handoff, if it is on.
    pub fn hints(&self) -> Option<HintRules> {
        self.as_leaderless()?.hints
    }

    /// Returns the rules by which replicas purge tombstones, if they ever do.
    pub fn tombstones(&self) -> Option<TombstoneRules> {
        self.as_leaderless()?.tombstones
    }

    /// Returns the time after which an unacknowledged write is sent again, if it ever is.
    pub fn retransmit(&self) -> Option<SimDuration> {
        self.as_leaderless()?.retransmit
    }

    /// Returns which replicas a read asks, or `None` if the protocol reads from one replica.
    pub fn read_targets(&self) -> Option<ReadTargets> {
        Some(self.as_leaderless()?.asks)
    }

    /// Returns true if a read repairs the stale replicas that it finds.
    pub fn has_read_repair(&self) -> bool {
        self.as_leaderless()
            .is_some_and(|policy| policy.read_repair != ReadRepair::Off)
    }

    /// Returns how long a read waits before it asks one more replica, if it ever does.
    pub fn speculative(&self) -> Option<SpeculationDelay> {
        self.as_leaderless()?.speculative
    }

    /// Returns true if a fallback replica may answer for one that is down (a sloppy quorum).
    pub fn has_sloppy_quorum(&self) -> bool {
        self.as_leaderless()
            .is_some_and(|policy| policy.quorum == Quorum::Sloppy)
    }
}

impl ClusterSettings {
    /// Returns a mutable reference to the leaderless rules, or `None` under another protocol.
    pub fn leaderless_mut(&mut self) -> Option<&mut LeaderlessPolicy> {
        if let Protocol::Leaderless(policy) = &mut self.protocol {
            Some(policy)
        } else {
            None
        }
    }

    /// Returns the leaderless rules, or `None` under another protocol.
    pub fn leaderless(&self) -> Option<&LeaderlessPolicy> {
        if let Protocol::Leaderless(policy) = &self.protocol {
            Some(policy)
        } else {
            None
        }
    }

    /// Returns the rules of a table in several regions, or `None` under another protocol.
    pub fn regions(&self) -> Option<&RegionPolicy> {
        self.primary()?.regions.as_ref()
    }

    /// Returns the replica that is a global secondary index, if the table has one.
    #[inline]
    pub fn index(&self) -> Option<NodeId> {
        self.regions()?.index
    }

    /// Returns true if `node` is a global secondary index.
    #[inline]
    pub fn is_index(&self, node: NodeId) -> bool {
        self.index() == Some(node)
    }

    /// Returns the home for a client that is to be at `node`. No client can be at an index, so that
    /// gives way to the first replica of its table.
    pub fn home_near(&self, node: NodeId) -> NodeId {
        if self.is_index(node) { NodeId(0) } else { node }
    }

    /// Returns true if the table has several regions. An index does not count as one.
    pub fn has_several_regions(&self) -> bool {
        self.regions().is_some() && !self.has_consensus()
    }

    /// Returns true if the whole cluster agrees on one log. See [`RegionPolicy::has_consensus`].
    pub fn has_consensus(&self) -> bool {
        self.regions().is_some_and(RegionPolicy::has_consensus)
    }

    /// Returns the rules of PostgreSQL, MariaDB or MySQL, or `None` under another protocol.
    #[inline]
    pub fn sql(&self) -> Option<&SqlPolicy> {
        if let Protocol::Sql(policy) = &self.protocol {
            Some(policy)
        } else {
            None
        }
    }

    /// Returns the user's program, or `None` under a built-in protocol. WebAssembly cannot start a
    /// program, so the code that depends on this is left out of the web page.
    #[inline]
    pub fn program(&self) -> Option<&ProgramPolicy> {
        if cfg!(not(target_family = "wasm"))
            && let Protocol::Program(policy) = &self.protocol
        {
            Some(policy)
        } else {
            None
        }
    }

    /// Returns the rules of a primary and its replicas, or `None` under another protocol.
    pub fn primary(&self) -> Option<&PrimaryPolicy> {
        if let Protocol::Primary(policy) = &self.protocol {
            Some(policy)
        } else {
            None
        }
    }
}
