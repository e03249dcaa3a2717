//! The reasons why a setting is missing, or why a typed value is refused.

use laggard_live::sentences::{
    ANTI_ENTROPY_OFF, HAS_LEADER, HINTS_OFF, NO_LEADER, NO_PRIMARY, NOT_IN_SYSTEM, SET_BY_REGION,
};
use laggard_preset::problem::quoted;
use laggard_sim::{protocol::program::NotForPrograms, units::UnitError};
use thiserror::Error;

/// The reason why the present cluster does not have a setting.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Error)]
pub(crate) enum MissingSetting {
    /// The setting is for leaderless clusters.
    #[error("{}", HAS_LEADER)]
    HasLeader,
    /// The setting is for clusters with a leader.
    #[error("{}", NO_LEADER)]
    NoLeader,
    /// The cluster has a leader that is not a primary, such as the head of a chain.
    #[error("{}", NO_PRIMARY)]
    NoPrimary,
    /// Each region has a leader of its own, and fixed rules.
    #[error("{}", SET_BY_REGION)]
    SetByRegion,
    /// The setting belongs to another database. Lists leave such a setting out.
    #[error("{}", NOT_IN_SYSTEM)]
    NotInSystem,
    #[error("{}", HINTS_OFF)]
    HintsOff,
    #[error("{}", ANTI_ENTROPY_OFF)]
    AntiEntropyOff,
    #[error("the primary has no follower")]
    NoFollower,
    #[error("Patroni chooses the synchronous standbys")]
    SetByPatroni,
    #[error("with this value of sync commit, no commit waits for a standby")]
    LocalCommits,
    #[error("there is no cache")]
    CacheOff,
    #[error("there is no such client")]
    NoClient,
    /// A user's program is the protocol. Lists leave such a setting out.
    #[error(transparent)]
    Program(NotForPrograms),
}

/// A mistake in a value that the user typed.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub(crate) enum ValueError {
    #[error("{error}; for example {example}")]
    Duration {
        error: UnitError,
        example: &'static str,
    },
    #[error("{}", describe_share_error(.0))]
    Share(UnitError),
    #[error("at most 100%")]
    ShareTooLarge,
    /// `known` is the sentence that lists the levels of this cluster.
    #[error("{known}")]
    UnknownLevel { known: String },
    /// `reason` is the sentence that says why this cluster cannot meet the level.
    #[error("{reason}")]
    ImpossibleLevel { reason: String },
    #[error("no replica is called {}", quoted(.name))]
    UnknownReplica { name: String },
    #[error("{text} is not a number of copies")]
    NotANumber { text: String },
    #[error("there cannot be {copies} copies, because the replica count is {replicas}")]
    TooManyCopies { copies: u16, replicas: u16 },
    #[error("a key needs at least one copy")]
    NoCopies,
    /// The fields hold an example zone and number of copies from this cluster, for the error
    /// message.
    #[error("name the zone and its copies: {zone} {copies}")]
    MissingZone { zone: String, copies: u16 },
    #[error("no zone is called {name}: there are {}", .zones.join(", "))]
    UnknownZone { name: String, zones: Vec<String> },
    #[error("type a number from 1 to {}", super::MAX_REPLICAS)]
    ReplicaCount,
    #[error("type one of these: {}", .known.join(", "))]
    UnknownChoice { known: Vec<String> },
}

fn describe_share_error(error: &UnitError) -> String {
    match error.help() {
        Some(help) => format!("{error}; {help}"),
        None => error.to_string(),
    }
}
