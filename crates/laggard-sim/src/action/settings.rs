//! Settings of the whole cluster, which a preset states and commands change; and the number of answers that a level means
//! under them.

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{
    AntiEntropy, ConsistencyLevel, CountedReplicas, HintRules, LevelError, OperationKind, Protocol,
    ProtocolOption, RequiredResponses, StandbyNames, quorum,
};
use crate::{
    base::{KeyId, NodeId, SimDuration, ZoneId},
    data::{ClockKind, ConflictResolution, ValueKind},
    net::LatencyDistribution,
};

/// How the cluster replicates, as things stand.
#[derive(Debug, Clone, PartialEq)]
pub struct ClusterSettings {
    /// N: how many replicas hold each key, 1 to the number of replicas.
    pub copies: u16,
    /// By zone, where each zone is a ring of its own; they add up to `copies`. Empty: one ring.
    pub per_zone: Vec<u16>,
    pub write_level: ConsistencyLevel,
    pub read_level: ConsistencyLevel,
    pub propagation: WritePropagation,
    /// How long a client waits for its answer.
    pub timeout: SimDuration,
    pub anti_entropy: Option<AntiEntropy>,
    /// The default for concurrent versions. [`Self::conflict_resolution`] has the value for a key.
    pub conflicts: ConflictResolution,
    /// How coordinators stamp writes.
    pub clocks: ClockKind,
    /// The largest number of entries in the vector of a new version (Dynamo: 10); `None`: no bound.
    pub truncate_at: Option<u16>,
    /// What each key holds; a key beyond them holds plain values. Ask [`Self::kind`].
    pub kinds: Arc<[ValueKind]>,
    pub protocol: Protocol,
}

/// How a write reaches the replicas that hold its key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum WritePropagation {
    /// The coordinator sends it to each of them at once.
    #[default]
    Direct,
    /// The coordinator keeps it, and anti-entropy alone carries it on; so only one replica can have stored it when it is
    /// acknowledged.
    Gossip,
}

impl ClusterSettings {
    /// The plainest cluster: every key on `copies` replicas, levels ONE, two seconds of patience,
    /// last-write-wins, nothing that repairs.
    pub fn plain(copies: u16) -> Self {
        Self {
            copies,
            per_zone: Vec::new(),
            write_level: ConsistencyLevel::One,
            read_level: ConsistencyLevel::One,
            propagation: WritePropagation::Direct,
            timeout: SimDuration::secs(2),
            anti_entropy: None,
            conflicts: ConflictResolution::LastWriteWins,
            clocks: ClockKind::Physical,
            truncate_at: None,
            kinds: [].into(),
            protocol: Protocol::default(),
        }
    }

    /// What a key holds.
    pub fn kind(&self, key: KeyId) -> ValueKind {
        self.kinds.get(key.index()).copied().unwrap_or_default()
    }

    /// True if concurrent values of the key merge. (A primary applies increments to a plain number.)
    pub fn is_crdt(&self, key: KeyId) -> bool {
        self.kind(key).is_crdt() && self.protocol.has_no_leader()
    }

    /// How concurrent versions of a key collapse. (Counters and sets always merge.)
    pub fn conflict_resolution(&self, key: KeyId) -> ConflictResolution {
        self.protocol
            .conflicts()
            .unwrap_or_else(|| match self.kind(key) {
                ValueKind::Register(conflicts) => conflicts,
                _ => self.conflicts,
            })
    }

    /// Sets N.
    pub fn set_copies(&mut self, copies: &ReplicationFactor) {
        self.copies = copies.total();
        self.per_zone = match copies {
            ReplicationFactor::InAll(_) => Vec::new(),
            ReplicationFactor::PerZone(zones) => zones.clone(),
        };
    }

    /// The answers that an operation at `level` waits for; `local` is the zone of its coordinator
    /// (`docs/rules.md#consistency-levels`).
    pub fn block_for(&self, level: ConsistencyLevel, local: Option<ZoneId>) -> RequiredResponses {
        let in_zone = |zone: ZoneId| self.per_zone.get(usize::from(zone.0)).copied().unwrap_or(0);
        if self.per_zone.is_empty() || !level.needs_zones() {
            let among = if level == ConsistencyLevel::Any {
                CountedReplicas::AllAndHints
            } else {
                CountedReplicas::All
            };
            return RequiredResponses {
                count: level.required(self.copies),
                counted: among,
            };
        }
        if level == ConsistencyLevel::EachQuorum {
            let count = self
                .per_zone
                .iter()
                .filter(|copies| **copies > 0)
                .map(|n| quorum(*n))
                .sum();
            return RequiredResponses {
                count,
                counted: CountedReplicas::EachZone,
            };
        }
        // A coordinator outside every zone has no local replica: no replica can ever answer it.
        let zone = local.unwrap_or(ZoneId(u16::MAX));
        RequiredResponses {
            count: level.required(in_zone(zone)),
            counted: CountedReplicas::Zone(zone),
        }
    }

    /// Whether `level` means anything for `operation` as N is now.
    pub fn check_level(
        &self,
        level: ConsistencyLevel,
        operation: OperationKind,
    ) -> Result<(), LevelError> {
        self.protocol.check_level(level, operation)?;
        let asked = level.required(self.copies);
        if level == ConsistencyLevel::Any && operation == OperationKind::Read {
            Err(LevelError::AnyRead)
        } else if level.needs_zones() {
            if self.per_zone.is_empty() {
                Err(LevelError::NeedsZones(level))
            } else {
                Ok(())
            }
        } else if asked > self.copies {
            Err(LevelError::TooHigh {
                asked,
                copies: self.copies,
            })
        } else {
            Ok(())
        }
    }

    /// True if at least one replica that answers a read has acknowledged the write: R + W > N, zone by zone for levels with
    /// zones. False if hints count.
    pub fn quorums_overlap(&self, write: RequiredResponses, read: RequiredResponses) -> bool {
        use CountedReplicas::{All, AllAndHints, EachZone, Zone};
        let copies_in = |zone: ZoneId| self.per_zone.get(usize::from(zone.0)).copied().unwrap_or(0);
        let within = |zone: ZoneId, one: u16, other: u16| one + other > copies_in(zone);
        match (write.counted, read.counted) {
            (AllAndHints, _) | (_, AllAndHints) => false,
            // Each has a majority in every zone.
            (EachZone, EachZone) => true,
            (Zone(one), Zone(other)) => one == other && within(one, write.count, read.count),
            (EachZone, Zone(zone)) => within(zone, quorum(copies_in(zone)), read.count),
            (Zone(zone), EachZone) => within(zone, write.count, quorum(copies_in(zone))),
            (All, _) | (_, All) => {
                u32::from(write.count) + u32::from(read.count) > u32::from(self.copies)
            }
        }
    }
}

/// A new value for one setting of the cluster.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub enum SettingChange {
    /// Every delay drawn from now on is multiplied by this percentage.
    LatencyPercent(u32),
    /// N. A replica that joins a key's preference list starts with what it has, as a rule nothing; one that
    /// leaves keeps its data and is no longer asked.
    Copies(ReplicationFactor),
    WriteLevel(ConsistencyLevel),
    ReadLevel(ConsistencyLevel),
    AntiEntropy(Option<AntiEntropy>),
    /// How long a client waits for its answer.
    Timeout(SimDuration),
    /// How many good replicas a primary needs to take writes.
    MinReplicas(u16),
    /// How long ago a good replica may last have been heard of.
    MaxLag(SimDuration),
    Hints(Option<HintRules>),
    Protocol(ProtocolOption),
    /// How long one SQL standby, or each, takes to apply the writes that it receives from now on.
    Apply {
        standby: Option<NodeId>,
        delay: LatencyDistribution,
    },
    /// PostgreSQL's `synchronous_standby_names`.
    StandbyNames(StandbyNames),
}

impl SettingChange {
    /// Whether replicas that are equals have no such thing.
    pub fn needs_a_primary(&self) -> bool {
        !Protocol::default().has_setting(self)
    }
}

impl<R: Into<ProtocolOption>> From<R> for SettingChange {
    fn from(rule: R) -> Self {
        Self::Protocol(rule.into())
    }
}

/// How many replicas hold each key, as a preset or a command states it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReplicationFactor {
    /// This number of all replicas, on one ring (Dynamo's N; Cassandra's `SimpleStrategy`).
    InAll(u16),
    /// This number of replicas in each zone, each zone a ring of its own (Cassandra's
    /// `NetworkTopologyStrategy`). In the order of the zones.
    PerZone(Vec<u16>),
}

impl ReplicationFactor {
    /// Of all zones together.
    pub fn total(&self) -> u16 {
        match self {
            Self::InAll(copies) => *copies,
            Self::PerZone(zones) => zones.iter().sum(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn two_zones_of_three() -> ClusterSettings {
        let mut settings = ClusterSettings::plain(6);
        settings.set_copies(&ReplicationFactor::PerZone(vec![3, 3]));
        settings
    }

    #[test]
    fn each_level_waits_for_as_many_replicas_as_in_cassandra() {
        let settings = two_zones_of_three();
        let count = |level| settings.block_for(level, Some(ZoneId(1))).count;
        let counts = ConsistencyLevel::NAMED.map(count);
        assert_eq!(counts, [1, 1, 2, 3, 4, 6, 1, 2, 4]);
        let among = |level| settings.block_for(level, Some(ZoneId(1))).counted;
        assert_eq!(among(ConsistencyLevel::Quorum), CountedReplicas::All);
        assert_eq!(
            among(ConsistencyLevel::LocalQuorum),
            CountedReplicas::Zone(ZoneId(1))
        );
        assert_eq!(
            among(ConsistencyLevel::EachQuorum),
            CountedReplicas::EachZone
        );
    }

    /// All sets of acknowledgers against all sets of repliers, one by one.
    #[test]
    fn overlap_is_what_trying_every_pair_of_sets_says() {
        let met = |block: RequiredResponses, set: u32| {
            let in_zone = |zone: u16| (set >> (3 * zone) & 0b111).count_ones();
            match block.counted {
                CountedReplicas::All => set.count_ones() >= u32::from(block.count),
                CountedReplicas::Zone(zone) => in_zone(zone.0) >= u32::from(block.count),
                CountedReplicas::EachZone => in_zone(0) >= 2 && in_zone(1) >= 2,
                CountedReplicas::AllAndHints => true,
            }
        };
        let settings = two_zones_of_three();
        for (write, read) in (0..81).map(|i| {
            (
                ConsistencyLevel::NAMED[i / 9],
                ConsistencyLevel::NAMED[i % 9],
            )
        }) {
            for (here, there) in [(0, 0), (0, 1), (1, 1)] {
                let write = settings.block_for(write, Some(ZoneId(here)));
                let read = settings.block_for(read, Some(ZoneId(there)));
                if read.counted == CountedReplicas::AllAndHints {
                    continue;
                }
                let disjoint = (0..64_u32)
                    .any(|w| (0..64_u32).any(|r| w & r == 0 && met(write, w) && met(read, r)));
                assert_eq!(
                    settings.quorums_overlap(write, read),
                    !disjoint,
                    "{write:?} {read:?}"
                );
            }
        }
    }
}
