//! `play`: what makes a preset a level of `laggard play`.

use laggard_sim::{
    SimDuration,
    scenario::{FixConfig, MoveKind, TurnKind},
    units::SignedDuration,
};
use serde::Deserialize;

use super::{condition::ConditionConfig, either::either};

/// The goal and the moves of a level, in which the player disturbs the `script`.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct PlayConfig {
    /// The task, in a sentence or two.
    pub goal: String,
    /// The winning condition. It is checked when the script has ended.
    pub reached: ConditionConfig,
    /// The maximum number of moves.
    pub moves: u32,
    /// Hints that are shown one at a time to players who ask. Default: none.
    #[serde(default)]
    pub hints: Vec<String>,
    /// The moves that the player may make.
    pub allow: Vec<MoveConfig>,
    /// The moments at which the player may move. Default: `[story, data]`.
    pub turns: Option<Vec<TurnKind>>,
    /// The minimum number of moves needed to win, or `never`. `check` confirms this number by
    /// searching all sequences of moves.
    pub least: LeastMoves,
    /// An explanation of what was lost and why. It must be true for every way to win.
    pub debrief: String,
    /// The guarantee that the system does not give. The text completes "This system never
    /// promised". Default: none.
    pub never_promised: Option<String>,
    /// The report of the real outage on which the level is based. Default: none.
    pub source: Option<String>,
    /// The settings that the player may try after winning. Each winning attack must be stopped by
    /// at least one of them. Default: none.
    #[serde(default)]
    pub cures: Vec<FixConfig>,
}

either! {
    /// A move that the player may make: a word, or a map such as
    /// `{do: crash, at: [oslo], for: 2s}`.
    #[derive(Debug, Clone, PartialEq, Eq)]
    pub enum MoveConfig {
        /// A kind of move with its default details.
        Number | Text => Word(MoveKind),
        /// A kind of move with details of its own.
        List | Map => Described(MoveFields),
    }
}

/// A move with its details.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct MoveFields {
    /// The move.
    #[serde(rename = "do")]
    pub kind: MoveKind,
    /// The replicas that the move may affect. For `cut`, both ends of the link must be among them.
    /// Default: all.
    pub at: Option<Vec<String>>,
    /// After this time, a `partition` or `cut` heals, or a replica restarts or thaws. Default: the
    /// fault does not end.
    #[serde(rename = "for")]
    pub duration: Option<SimDuration>,
    /// The amount of time for the moves `delay`, `slow` and `clock`. For `clock` it may be
    /// negative. Default: 5s.
    pub by: Option<SignedDuration>,
    /// The text for this move on the screen, in which `{}` stands for the replica. Default: a
    /// built-in text.
    pub say: Option<String>,
}

either! {
    /// The minimum number of moves needed to win, or `never`.
    #[derive(Debug, Clone, Copy, PartialEq, Eq)]
    pub enum LeastMoves {
        /// The level can be won with this many moves and no fewer.
        Number => Count(u32),
        /// The level cannot be won.
        Text | List | Map => Never(NeverKeyword),
    }
}

/// The word `never`, for a level that cannot be won.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum NeverKeyword {
    /// The level cannot be won with the allowed moves.
    Never,
}
