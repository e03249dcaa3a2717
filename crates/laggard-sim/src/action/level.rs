//! Consistency levels: how many replicas an operation waits for, and which of them count.

use std::fmt;

use serde::{Deserialize, Serialize};
use strum::IntoStaticStr;
use thiserror::Error;

use super::ReadConsistency;
use crate::base::ZoneId;

/// A level's name.
// The levels are Cassandra's (`docs/rules.md#consistency-levels`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, IntoStaticStr)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
#[cfg_attr(feature = "schema", schemars(rename = "LevelName"))]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum ConsistencyLevel {
    /// Writes only: one replica, or a hint for one that is down.
    Any,
    /// One replica.
    One,
    /// Two replicas.
    Two,
    /// Three replicas.
    Three,
    /// More than half of the replicas that hold the key.
    Quorum,
    /// Every replica that holds the key.
    All,
    /// One replica in the coordinator's zone; n must be given for each zone.
    LocalOne,
    /// More than half of the replicas that hold the key in the coordinator's zone; n must be given for each zone.
    LocalQuorum,
    /// In every zone, more than half of the replicas there that hold the key; n must be given for each zone.
    EachQuorum,
    /// As `quorum`. A read under a primary asks one replica, and returns only what a majority is known to have.
    Majority,
    /// A plain W or R, which has no name.
    #[serde(untagged)]
    #[cfg_attr(feature = "schema", schemars(skip))]
    Exactly(u16),
    /// Reads only, where regions hold one table: how fresh, not how many.
    #[serde(untagged)]
    Fresh(ReadConsistency),
}

/// The number of answers that an operation waits for, and the replicas that count (Cassandra's `blockFor`).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RequiredResponses {
    /// In all; for [`CountedReplicas::EachZone`] the sum over the zones.
    pub count: u16,
    pub counted: CountedReplicas,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CountedReplicas {
    All,
    Zone(ZoneId),
    /// Each zone by itself: a majority of its replicas.
    EachZone,
    /// Everyone, and a hint stored for a replica counts too.
    AllAndHints,
}

/// More than half: ⌊copies / 2⌋ + 1.
pub const fn quorum(copies: u16) -> u16 {
    copies / 2 + 1
}

impl ConsistencyLevel {
    /// The named levels, as the keys cycle through them.
    pub const NAMED: [Self; 9] = [
        Self::Any,
        Self::One,
        Self::Two,
        Self::Three,
        Self::Quorum,
        Self::All,
        Self::LocalOne,
        Self::LocalQuorum,
        Self::EachQuorum,
    ];

    /// How many replicas of one ring of `copies` must answer; for a local level, of the zone's ring. May
    /// exceed `copies`, and then the level can never be met. [`ClusterSettings::block_for`] is the whole rule.
    ///
    /// [`ClusterSettings::block_for`]: super::ClusterSettings::block_for
    pub fn required(self, copies: u16) -> u16 {
        match self {
            Self::Any | Self::One | Self::LocalOne | Self::Fresh(_) => 1,
            Self::Two => 2,
            Self::Three => 3,
            Self::Quorum | Self::Majority | Self::LocalQuorum | Self::EachQuorum => quorum(copies),
            Self::All => copies,
            Self::Exactly(count) => count,
        }
    }

    /// Fails for a level that states the freshness of a read, not a number of replicas.
    pub(crate) fn reject_freshness(self) -> Result<(), LevelError> {
        self.freshness()
            .map_or(Ok(()), |level| Err(LevelError::NoSuchLevel(level)))
    }

    /// The required freshness; `None` for a level that states a number of replicas.
    pub fn freshness(self) -> Option<ReadConsistency> {
        if let Self::Fresh(level) = self {
            Some(level)
        } else {
            None
        }
    }

    pub fn needs_zones(self) -> bool {
        matches!(self, Self::LocalOne | Self::LocalQuorum | Self::EachQuorum)
    }

    /// From a name as presets and prompts write it.
    pub fn parse(text: &str) -> Option<Self> {
        let name = text.trim().to_ascii_lowercase().replace('-', "_");
        let mut named = Self::NAMED.into_iter().chain([Self::Majority]);
        named
            .find(|level| level.to_string().eq_ignore_ascii_case(&name))
            .or_else(|| ReadConsistency::parse(&name).map(Self::Fresh))
            .or_else(|| {
                name.parse()
                    .ok()
                    .filter(|count| *count > 0)
                    .map(Self::Exactly)
            })
    }
}

/// The operations that a level applies to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LevelUsage {
    Write,
    Read,
    /// The level of a client.
    Both,
}

/// Why a level means nothing here.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub enum LevelError {
    #[error("{asked} replicas cannot answer where each key has {copies}")]
    TooHigh { asked: u16, copies: u16 },
    #[error("{0} refers to zones, so N must be given for each zone")]
    NeedsZones(ConsistencyLevel),
    #[error("ANY is for writes only: a hint cannot be read")]
    AnyRead,
    #[error("{0} is not a level of this protocol")]
    NoSuchLevel(ReadConsistency),
    #[error("a read here may ask for a level no stronger than {0}")]
    StrongerThanAccount(ReadConsistency),
    #[error("here a level says how fresh a read is, not how many replicas answer")]
    FreshnessOnly,
    #[error("here every write waits for a majority of its region")]
    WritesByMajority,
}

impl fmt::Display for ConsistencyLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Exactly(count) => write!(f, "{count}"),
            Self::Fresh(level) => write!(f, "{level}"),
            named => f.write_str(named.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorum_is_more_than_half() {
        let quorums: Vec<u16> = (1..=7)
            .map(|copies| ConsistencyLevel::Quorum.required(copies))
            .collect();
        assert_eq!(quorums, [1, 2, 2, 3, 3, 4, 4]);
    }

    #[test]
    fn every_level_is_read_back_as_it_is_shown() {
        for level in ConsistencyLevel::NAMED
            .into_iter()
            .chain([ConsistencyLevel::Majority, ConsistencyLevel::Exactly(4)])
        {
            assert_eq!(ConsistencyLevel::parse(&level.to_string()), Some(level));
            assert_eq!(
                ConsistencyLevel::parse(&level.to_string().to_lowercase()),
                Some(level)
            );
        }
        assert_eq!(ConsistencyLevel::parse("0"), None);
        assert_eq!(ConsistencyLevel::parse("most"), None);
    }
}
