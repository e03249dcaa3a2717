//! The `play` section of a level's preset, after validation.

use std::sync::Arc;

use serde::Deserialize;

use crate::{
    action::Condition,
    base::{NodeId, SimDuration},
};

/// The rules of a level of `laggard play`. The player interferes with the script of the preset.
#[derive(Debug, Clone)]
pub struct GameLevel {
    /// The player's goal in words.
    pub goal: Arc<str>,
    /// The condition that must hold at the end of the script for the player to win.
    pub reached: Condition,
    /// The number of moves that the player may make.
    pub max_moves: usize,
    /// The fewest moves that win, according to the preset, or `None` if the level cannot be won.
    pub least_moves: Option<usize>,
    /// The moves that are allowed.
    pub rules: Vec<MoveRule>,
    /// The kinds of moments at which the player may move.
    pub turns: Vec<TurnKind>,
    /// Hints for the player, in the order in which they are shown.
    pub hints: Vec<Arc<str>>,
    /// The explanation that is shown after the level.
    pub debrief: Arc<str>,
    /// The guarantee that the system does not give. It completes "This system never promised".
    pub never_promised: Option<Arc<str>>,
    /// The report of the real outage on which the level is based.
    pub source: Option<Arc<str>>,
    /// The settings that the player can try against the attack.
    pub fixes: Vec<FixConfig>,
    /// The line of the `play` section in the preset's file, counted from 1.
    pub line: usize,
}

/// A move that a level allows, from one entry of its `allow` list.
#[derive(Debug, Clone)]
pub struct MoveRule {
    /// The kind of move.
    pub kind: MoveKind,
    /// The replicas that the move may affect, without duplicates.
    pub replicas: Vec<NodeId>,
    /// After this time the move ends by itself.
    pub duration: Option<SimDuration>,
    /// The delay, latency or clock offset of the move, in nanoseconds. Only a clock offset can be
    /// negative.
    pub amount: i64,
    /// The author's description of the move. `{}` stands for the replica.
    pub text: Option<Arc<str>>,
}

/// A move of the player.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum MoveKind {
    /// Loses the message that is about to arrive.
    Drop,
    /// Lets that message arrive later.
    Delay,
    /// Keeps that message back.
    Hold,
    /// Delivers the oldest message that is being kept back.
    Release,
    /// Lets the next message to the same replica overtake the one that is about to arrive.
    Reorder,
    /// Separates one replica from all others.
    Partition,
    /// Separates two replicas from each other.
    Cut,
    /// Ends all partitions.
    Heal,
    /// Gives all links of one replica another latency.
    Slow,
    /// Crashes a replica; its disk stays.
    Crash,
    /// Destroys a replica with its disk.
    Destroy,
    /// Starts a replica that is down.
    Restart,
    /// Halts a replica; messages wait.
    Freeze,
    /// Sets a replica's clock wrong.
    Clock,
    /// Makes a replica the primary.
    Promote,
    /// Adds a replica just before another one on the ring. It answers at once and copies nothing.
    AddEmpty,
    /// Destroys a replica, and replaces it by a new machine that copies from the others.
    Replace,
}

impl MoveKind {
    /// Returns false if the move affects a message or the whole cluster, and not a replica.
    pub fn hits_replicas(self) -> bool {
        !matches!(
            self,
            Self::Drop | Self::Delay | Self::Hold | Self::Release | Self::Reorder | Self::Heal
        )
    }

    /// Returns true if the move can end after a duration.
    pub fn can_end(self) -> bool {
        matches!(
            self,
            Self::Partition | Self::Cut | Self::Crash | Self::Destroy | Self::Freeze
        )
    }

    /// Returns true if the move needs a [`MoveRule::amount`].
    pub fn has_amount(self) -> bool {
        matches!(self, Self::Delay | Self::Slow | Self::Clock)
    }
}

/// A kind of moment at which the player may move.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum TurnKind {
    /// Before a step of the script gives a command.
    Story,
    /// Before a message arrives that carries a write, or a client's request to a primary.
    Data,
    /// Before any other message arrives, except heartbeats and idle gossip.
    Messages,
    /// Before a timer rings that has a visible effect: a timeout, an election, a snapshot.
    Timers,
}

/// A setting that might stop the attack.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct FixConfig {
    /// The change in words, as a choice in a menu.
    pub say: String,
    /// The changes, each as `PATH=VALUE`, as for `laggard run PRESET --set`.
    pub set: Vec<String>,
    /// A cost of this fix that the run itself does not show. It is displayed if the attack fails.
    /// Default: only the costs that the run shows are displayed.
    pub price: Option<String>,
}
