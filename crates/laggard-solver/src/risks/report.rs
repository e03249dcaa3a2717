//! The answers of a search, and their words. No answer may say more than was tried.

use std::sync::Arc;

use laggard_run::Timeline;
use laggard_sim::scenario::MoveKind;
use laggard_support::text::pluralize;

use super::{gap::Gap, risk::Risk};
use crate::run::GameRun;

/// What could go wrong with the operations of a run.
#[derive(Debug, Clone)]
pub struct RiskReport {
    /// An answer for each risk that these operations allow. There is none without a search.
    pub answers: Vec<RiskAnswer>,
    /// A sentence that names what was not tried, or that says why there is no search.
    pub closing: String,
}

impl RiskReport {
    /// The words before the answers.
    pub const HEADING: &str = "With the same operations:";
}

/// Whether one risk can come true.
#[derive(Debug, Clone)]
pub struct RiskAnswer {
    /// The question.
    pub risk: Risk,
    /// The result of the search.
    pub finding: Finding,
    /// The result in words, which follow the name of the risk.
    pub text: String,
}

/// What the search has found for one risk.
#[derive(Debug, Clone)]
pub enum Finding {
    /// The search goes on.
    Searching,
    /// This run has the anomaly.
    Can(Arc<BadRun>),
    /// No combination of lost messages leads to it, and no single partition or crash does.
    Cannot,
    /// No run that was tried has it, which proves nothing.
    NotFound,
}

/// A run that has an anomaly, and would not have it without any one of its added faults.
#[derive(Debug)]
pub struct BadRun {
    /// The run, which ends where the anomaly is complete. The source of the added commands is
    /// [`CommandSource::Program`](laggard_run::CommandSource::Program).
    pub timeline: Timeline,
    /// The number of added faults. The repeats of a lost message do not count.
    pub moves: usize,
    /// Their kind, such as `a partition`.
    pub faults: &'static str,
}

impl RiskAnswer {
    pub(super) fn searching(risk: Risk) -> Self {
        Self {
            risk,
            finding: Finding::Searching,
            text: "searching…".into(),
        }
    }

    /// `game` has the anomaly.
    pub(super) fn can(risk: Risk, game: &GameRun) -> Self {
        let bad_run = BadRun {
            timeline: up_to_anomaly(&game.timeline, risk),
            moves: game.moves.len(),
            faults: match first_move(game) {
                None => "no further fault",
                Some(MoveKind::Partition) => "a partition",
                Some(MoveKind::Crash) => "a crash",
                Some(MoveKind::Promote) => "a failover",
                Some(_) => "message loss",
            },
        };
        Self {
            risk,
            finding: Finding::Can(Arc::new(bad_run)),
            text: condition_text(game),
        }
    }

    /// `runs` games have been played, and none has the anomaly.
    pub(super) fn not_found(risk: Risk, runs: u64, gap: Option<Gap>) -> Self {
        let runs = pluralize(runs, "run");
        let Some(gap) = gap else {
            return Self {
                risk,
                finding: Finding::Cannot,
                text: format!("cannot happen, whichever messages are lost ({runs})"),
            };
        };
        let tried = match gap {
            Gap::Stream => "a single fault",
            Gap::RandomDelays => "these delays",
            Gap::RandomLoss | Gap::RandomChoices => "this seed",
            Gap::Beliefs | Gap::Clients | Gap::Budget => "lost messages or a fault",
        };
        Self {
            risk,
            finding: Finding::NotFound,
            text: format!("not found in {runs} with {tried}"),
        }
    }
}

/// Returns the line that names what was not tried.
pub(super) fn untried_text(gap: Option<Gap>, reads: usize) -> String {
    let first = match gap {
        None => "late messages",
        Some(Gap::Stream | Gap::Beliefs) => "two faults, delays",
        Some(Gap::RandomLoss | Gap::RandomDelays | Gap::RandomChoices) => "other seeds",
        Some(Gap::Clients) => "lost answers, delays",
        Some(Gap::Budget) => "more losses, delays",
    };
    // With one read, even quorums that are not linearizable get "cannot happen".
    if reads == 1 {
        format!("Not tried: a second read, {first}, wrong clocks, lost disks.")
    } else {
        format!("Not tried: {first}, wrong clocks, lost disks, other operations.")
    }
}

fn first_move(game: &GameRun) -> Option<MoveKind> {
    Some(game.rules.moves[game.moves.first()?.game_move.rule].kind)
}

fn condition_text(game: &GameRun) -> String {
    let Some(first) = game.moves.first() else {
        return "can happen, if this run goes on as it is".into();
    };
    let has_repeats = game.losses.as_ref().is_some_and(|it| it.has_lost_repeats);
    let condition = if let Some(replica) = first.game_move.replica {
        let name = game.timeline.simulation().names().node(replica).to_owned();
        match first_move(game) {
            Some(MoveKind::Crash) => format!("{name} crashes"),
            Some(MoveKind::Promote) => format!("{name} is promoted by hand"),
            _ => format!("{name} is cut off"),
        }
    } else {
        let messages = pluralize(game.moves.len() as u64, "message");
        match (game.moves.len(), has_repeats) {
            (1, false) => format!("{messages} is lost"),
            (1, true) => format!("{messages} and its repeats are lost"),
            (_, false) => format!("{messages} are lost"),
            (_, true) => format!("{messages} and their repeats are lost"),
        }
    };
    format!("can happen, if {condition}")
}

/// Returns `run` up to the first step after which it has the anomaly.
fn up_to_anomaly(run: &Timeline, risk: Risk) -> Timeline {
    let ends = run.history().operations.iter();
    let answers: Vec<u64> = ends
        .filter_map(|operation| Some(operation.returned?.position.step))
        .collect();
    let mut replay = run.restarted();
    while replay.replay_step(run.log(), run.position()) == Ok(true) {
        // The check of a history takes long, and only an answer can change its verdict.
        let may_change = risk.anomaly().is_some() || answers.contains(&replay.position().step);
        if may_change && risk.occurs_in(&replay) == Some(true) {
            break;
        }
    }
    replay
}
