//! The other side of a level: the same attack against another setting, and the price of that setting.

use std::sync::Arc;

use laggard_preset::WithChanges as _;
use laggard_run::check::{pluralize, run_history::RunOperation};
use laggard_sim::{
    OperationOutcome, SimDuration,
    action::{
        OperationKind,
        OperationKind::{Read, Write},
    },
    scenario::{CureConfig, Scenario},
};

use super::{
    position::GamePosition,
    run::{GameRun, PlayedMove},
    turn::{TurnSubject, UpcomingEvent},
};

/// The beginning of the level with a cure.
///
/// # Errors
///
/// A sentence, if the cure makes no valid level.
pub(super) fn with_cure(start: &GameRun, cure: &CureConfig) -> Result<GameRun, String> {
    if cure
        .set
        .iter()
        .any(|change| change.split(['.', '=']).next() == Some("play"))
    {
        return Err("a cure may not change `play`".into());
    }
    let scenario = start.timeline.simulation().scenario();
    // The place of the error lies in a text that no author has seen.
    let cured = scenario
        .with_changes(&cure.set)
        .map_err(|error| error.headline())?;
    let names = |scenario: &Scenario| {
        scenario
            .replicas
            .iter()
            .map(|it| Arc::clone(&it.name))
            .collect::<Vec<_>>()
    };
    if !names(&cured).starts_with(&names(scenario)) {
        return Err("a cure may only add replicas at the end of the list".into());
    }
    let seed = start.timeline.seed();
    GameRun::new(&Arc::new(Scenario { seed, ..cured }))
        .ok_or_else(|| "the cure makes no level".into())
}

/// Plays the moves of another game to the end of the story. Each move comes before the same event. If that does not happen,
/// it comes at its old time; a move against the missing message itself is left out.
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
        if later.run_until(played.at.at) && later.commands(played.game_move, before).is_some() {
            run = later;
            run.make(played.game_move, before);
        }
    }
    GamePosition::end(run)
}

/// The run before the same event, if the move is possible there.
fn find_turn(from: &GameRun, played: &PlayedMove) -> Option<(GameRun, UpcomingEvent)> {
    let mut position = GamePosition::next(from.clone());
    loop {
        let turn = position.turn.as_ref()?;
        let subject = played.before.subject;
        // Only their times tell timers apart.
        let is_same = turn.upcoming.subject == subject
            && position.run.repetition(subject) == played.repetition
            && (subject != TurnSubject::Timer
                || position.run.timeline.position().at == played.at.at);
        if is_same && turn.offers.contains(&played.game_move) {
            let upcoming = turn.upcoming;
            return Some((position.run, upcoming));
        }
        position = position.pass();
    }
}

/// The [`prices`] of a cure without any move.
pub(super) fn calm_prices(start: &GameRun, cured: &GameRun) -> Vec<String> {
    prices(
        &GamePosition::end(start.clone()).run,
        &GamePosition::end(cured.clone()).run,
    )
}

/// What got worse for the clients from one run to another, as parts of a sentence.
pub(super) fn prices(before: &GameRun, after: &GameRun) -> Vec<String> {
    let mut prices = Vec::new();
    for (kind, noun, lack) in [(Write, "write", "OK"), (Read, "read", "answer")] {
        let [(old_failed, old_time), (failed, time)] =
            [before, after].map(|run| service(run, kind));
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

/// The number of operations without an OK, and the longest time of the others.
fn service(run: &GameRun, kind: OperationKind) -> (u64, Option<SimDuration>) {
    let operations = || {
        run.timeline
            .history()
            .operations
            .iter()
            .filter(|it| it.act.kind() == kind)
    };
    let is_ok = |operation: &&RunOperation| {
        operation
            .answer
            .as_ref()
            .is_some_and(OperationOutcome::is_ok)
    };
    let took =
        |operation: &RunOperation| Some(operation.returned?.at.at.since(operation.invoked.at.at));
    (
        operations().filter(|it| !is_ok(it)).count() as u64,
        operations().filter(is_ok).filter_map(took).max(),
    )
}
