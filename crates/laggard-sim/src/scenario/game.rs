//! The checked `play` section of a level.

use std::sync::Arc;

use crate::{
    action::Condition,
    base::{NodeId, SimDuration},
    scenario::{CureConfig, MoveKind, TurnKind},
};

/// The rules of a level of `laggard play`. Its story is the script of the preset.
#[derive(Debug, Clone)]
pub struct GameLevel {
    pub goal: Arc<str>,
    /// Judged when the script has ended.
    pub reached: Condition,
    pub max_moves: usize,
    /// As the preset claims it; `None`: the level cannot be won.
    pub least_moves: Option<usize>,
    pub rules: Vec<MoveRule>,
    pub turns: Vec<TurnKind>,
    pub hints: Vec<Arc<str>>,
    pub debrief: Arc<str>,
    pub never_promised: Option<Arc<str>>,
    pub source: Option<Arc<str>>,
    pub cures: Vec<CureConfig>,
    /// Its line in the file, from 1.
    pub line: usize,
}

/// One entry of `allow`.
#[derive(Debug, Clone)]
pub struct MoveRule {
    pub kind: MoveKind,
    /// The replicas that it may hit, each once.
    pub replicas: Vec<NodeId>,
    /// After this time the move ends by itself.
    pub duration: Option<SimDuration>,
    /// In nanoseconds. Only that of a clock can be negative.
    pub amount: i64,
    /// The author's words; `{}` stands for the replica.
    pub text: Option<Arc<str>>,
}
