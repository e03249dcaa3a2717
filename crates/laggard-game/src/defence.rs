//! Repeats an attack against a changed setting, and measures what that setting costs.

use std::sync::Arc;

use laggard_preset::WithChanges as _;
use laggard_sim::{
    OperationOutcome, SimDuration,
    action::OperationKind::{self, Read, Write},
    scenario::{FixConfig, Scenario},
};
use laggard_solver::{GameRun, PlayedMove, TurnSubject, UpcomingEvent};
use laggard_support::text::pluralize;

use crate::{position::GamePosition, run::start_level};

/// Why a fix cannot be applied to its level.
#[derive(Debug, thiserror::Error)]
pub(super) enum FixError {
    #[error("a cure may not change `play`")]
    ChangesRules,
    /// Holds the headline of the preset's error.
    #[error("{0}")]
    InvalidChange(String),
    #[error("a cure may only add replicas at the end of the list")]
    ChangesReplicas,
    #[error("the level is not valid with this cure")]
    NoLevel,
}

/// Returns the start of the level with `fix` applied.
pub(super) fn with_fix(start: &GameRun, fix: &FixConfig) -> Result<GameRun, FixError> {
    if fix
        .set
        .iter()
        .any(|change| change.split(['.', '=']).next() == Some("play"))
    {
        return Err(FixError::ChangesRules);
    }
    let scenario = start.timeline.simulation().scenario();
    // Keep only the headline, because the error's position refers to generated text.
    let fixed = scenario
        .with_changes(&fix.set)
        .map_err(|error| FixError::InvalidChange(error.headline()))?;
    let names = |scenario: &Scenario| {
        scenario
            .replicas
            .iter()
            .map(|replica| Arc::clone(&replica.name))
            .collect::<Vec<_>>()
    };
    if !names(&fixed).starts_with(&names(scenario)) {
        return Err(FixError::ChangesReplicas);
    }
    let seed = start.timeline.seed();
    start_level(&Arc::new(Scenario { seed, ..fixed })).ok_or(FixError::NoLevel)
}

/// Plays the moves of another game to the end of the script. Each move is made before the same
/// event as in that game. If the event does not occur, the move is made at its old time, unless it
/// needs the missing message.
pub(super) fn repeat_attack(start: &GameRun, attack: &[PlayedMove]) -> GamePosition {
    let mut run = start.clone();
    for played in attack {
        if let Some((at_turn, upcoming)) = find_turn(&run, played) {
            run = at_turn;
            run.make(played.game_move, upcoming);
            continue;
        }
        let mut later = run.clone();
        let before = UpcomingEvent {
            message: None,
            ..played.before
        };
        if later.run_until(played.position.time)
            && later.commands(played.game_move, before).is_some()
        {
            run = later;
            run.make(played.game_move, before);
        }
    }
    GamePosition::end(run)
}

/// Advances a copy of the run to the event that `played` preceded, if the move is possible there.
fn find_turn(from: &GameRun, played: &PlayedMove) -> Option<(GameRun, UpcomingEvent)> {
    let mut position = GamePosition::next(from.clone());
    loop {
        let turn = position.turn.as_ref()?;
        let subject = played.before.subject;
        // Timers can only be told apart by their time.
        let is_other_timer = subject == TurnSubject::Timer
            && position.run.timeline.position().time != played.position.time;
        let is_same = turn.upcoming.subject == subject
            && position.run.repetition(subject) == played.repetition
            && !is_other_timer;
        if is_same && turn.offers.contains(&played.game_move) {
            let upcoming = turn.upcoming;
            return Some((position.run, upcoming));
        }
        position = position.pass();
    }
}

/// Returns the [`prices`] of a fix in a game in which the player makes no move.
pub(super) fn calm_prices(start: &GameRun, fixed: &GameRun) -> Vec<String> {
    prices(
        &GamePosition::end(start.clone()).run,
        &GamePosition::end(fixed.clone()).run,
    )
}

/// Lists what got worse for the clients from one run to the other, as parts of a sentence.
pub(super) fn prices(before: &GameRun, after: &GameRun) -> Vec<String> {
    let mut prices = Vec::new();
    for (kind, noun, lack) in [(Write, "write", "OK"), (Read, "read", "answer")] {
        let Service {
            failed: old_failed,
            slowest: old_time,
        } = service(before, kind);
        let Service {
            failed,
            slowest: time,
        } = service(after, kind);
        if failed > old_failed {
            let verb = if failed - old_failed == 1 {
                "gets"
            } else {
                "get"
            };
            let noun = if old_failed > 0 {
                format!("more {noun}")
            } else {
                noun.to_owned()
            };
            prices.push(format!(
                "{} {verb} no {lack}",
                pluralize(failed - old_failed, &noun)
            ));
        }
        if let (Some(old), Some(new)) = (old_time, time)
            && new > old
            && new.to_string() != old.to_string()
        {
            prices.push(format!("a {noun} takes up to {new} instead of {old}"));
        }
    }
    prices
}

/// How well the clients of a run were served.
struct Service {
    /// The number of operations that did not succeed.
    failed: u64,
    /// The duration of the slowest successful operation.
    slowest: Option<SimDuration>,
}

fn service(run: &GameRun, kind: OperationKind) -> Service {
    let mut service = Service {
        failed: 0,
        slowest: None,
    };
    let operations = run.timeline.history().operations.iter();
    for operation in operations.filter(|operation| operation.act.kind() == kind) {
        if !operation
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_ok)
        {
            service.failed += 1;
        } else if let Some(returned) = operation.returned {
            let took = returned.time().since(operation.invoked.time());
            service.slowest = service.slowest.max(Some(took));
        }
    }
    service
}
