//! The rules of chain replication (van Renesse and Schneider, OSDI 2004).

use crate::{
    action::{
        ConsistencyLevel, ErrorText, IdleRhythm, LeaderRole, LevelUsage, ProtocolPolicy,
        SettingGroup,
    },
    base::SimDuration,
};

/// The number of periodic runs within the master's timeout. Each run is also a heartbeat.
pub(super) const TICKS_PER_TIMEOUT: u64 = 4;

/// The settings of chain replication (van Renesse and Schneider, 2004).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChainPolicy {
    /// How long a replica must be silent before the master removes it from the chain. Default: 2s.
    pub timeout: SimDuration,
}

impl Default for ChainPolicy {
    fn default() -> Self {
        Self {
            timeout: SimDuration::secs(2),
        }
    }
}

impl ProtocolPolicy for ChainPolicy {
    fn leader_role(&self) -> Option<LeaderRole> {
        Some(LeaderRole::Head)
    }

    fn supports(&self, _settings: SettingGroup) -> bool {
        false
    }

    /// Returns two timeouts: one until the master removes a silent replica, and one until the tail
    /// gives up a handover.
    fn reaction_time(&self) -> SimDuration {
        self.timeout * 2
    }

    fn idle_rhythm(&self, _others: u64) -> Option<IdleRhythm> {
        Some(IdleRhythm {
            periods: vec![self.timeout / TICKS_PER_TIMEOUT],
            jitter: SimDuration::ZERO,
        })
    }

    fn level_error(&self, _level: ConsistencyLevel, _used: LevelUsage) -> Option<ErrorText> {
        let help = "remove it: every write passes all replicas, and the tail answers every read";
        Some(("in a chain there are no levels", help))
    }

    fn settings_error(&self) -> Option<ErrorText> {
        let help =
            "only `timeout`, `latency_percent` and what concerns links and clients can be set";
        Some((
            "a chain has no such setting: every write passes all, and the tail answers",
            help,
        ))
    }
}
