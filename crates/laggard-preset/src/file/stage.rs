//! `stage`: how a user's program is graded with a preset.

use laggard_sim::scenario::{EpisodeKind, RaceKind};
use serde::Deserialize;

use super::{condition::ConditionConfig, network::NetworkConfig};

/// How a program is graded with this preset. The program also replaces the consistency levels of a
/// preset that has this section.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StageConfig {
    /// The points for passing the stage, from 1 to 1,000. Default: 1.
    pub weight: Option<u64>,
    /// The lesson that is recommended after a failure, as an argument of `laggard lesson`. Default:
    /// none.
    pub lesson: Option<String>,
    /// The preset that is recommended after a pass. Default: none.
    pub next: Option<String>,
    /// Aimed and random stories that the program must pass as well as the script. Default: none.
    pub stories: Option<StoriesConfig>,
}

/// What the stories of a stage are made of. Each story also has the stage's timeout.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct StoriesConfig {
    /// The episodes, which each random story plays in a random order. An episode may be listed
    /// several times. It is left out of a story that has too few replicas for it. Each is also played
    /// alone, at each replica in turn.
    pub episodes: Vec<EpisodeKind>,
    /// The races, which are played at each replica in turn. Each has its own cluster and network, and
    /// requires a linearizable history. Default: none.
    #[serde(default)]
    pub races: Vec<RaceKind>,
    /// The sizes of the cluster, from 2 to 9, which consecutive stories take in turn. Default:
    /// `[3, 5]`.
    pub replicas: Option<Vec<u64>>,
    /// The networks, which the stories of each size take in turn. Their `links` are ignored.
    /// Default: the network of the stage.
    #[serde(default)]
    pub networks: Vec<NetworkConfig>,
    /// What must be true at the end of each story, besides the checks of its episodes. It should
    /// name no replica, client or key. Default: nothing.
    #[serde(default)]
    pub expect: Vec<ConditionConfig>,
}
