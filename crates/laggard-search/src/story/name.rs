//! The names by which reports and `--story` refer to stories.

use std::fmt;

use laggard_sim::scenario::{EpisodeKind, RaceKind};

use super::script::replica_name;

/// One story of a stage. It is printed as `7` or as `late_votes@oslo`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StoryId {
    /// The random story with this number.
    Random(u64),
    /// One of the stories that are the same in every grading.
    Aimed(AimedStory),
}

/// A race or a single episode, and the replica that has its first role.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AimedStory {
    pub(super) plot: Plot,
    /// The index of the replica, which is below the size of the story's cluster.
    pub(super) turn: usize,
}

/// What happens in an aimed story.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Plot {
    Race(RaceKind),
    Episode(EpisodeKind),
}

impl fmt::Display for StoryId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Random(number) => write!(f, "{number}"),
            Self::Aimed(story) => write!(f, "{}@{}", story.plot, replica_name(story.turn)),
        }
    }
}

impl fmt::Display for Plot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Race(kind) => kind.fmt(f),
            Self::Episode(kind) => kind.fmt(f),
        }
    }
}
