//! Checks the claims of a level with a complete search, for `laggard check` and `laggard play
//! --solve`.

use std::{fmt::Write as _, sync::Arc};

use laggard_preset::problem::quoted;
use laggard_run::{ExpectationResult, check::Verdict};
use laggard_sim::{RunPosition, scenario::Scenario};
use laggard_solver::{GameRun, PlayedMove};
use laggard_support::text::pluralize;

use crate::{
    breach::breach_text,
    defence::{calm_prices, repeat_attack, with_fix},
    position::GamePosition,
    run::{LevelRun as _, start_level},
    search::{CHECK_BUDGET, LevelSearch},
    words::attack_text,
};

/// `--solve` lists this many ways to win.
const MAX_LISTED: usize = 40;

/// Checks the level's minimum number of moves, and that some fix stops each winning attack.
/// Returns an empty list if the preset is not a level.
pub fn check_level(scenario: &Arc<Scenario>) -> Vec<ExpectationResult> {
    let Some(start) = start_level(scenario) else {
        return Vec::new();
    };
    let search = LevelSearch::of(&start, CHECK_BUDGET);
    let result =
        |what: &str, verdict| ExpectationResult::other(Some(start.level().line), what, verdict);
    let judge = |mistake| Verdict::from_evidence(mistake, RunPosition::default());
    if !search.tried.is_complete() {
        let why = if search.tried.has_cut_off_run {
            "the story is too long and was cut off; shorten its pauses".into()
        } else {
            format!(
                "the search gave up after {} games; allow fewer moves or turns",
                search.tried.games
            )
        };
        return vec![result("the least number of moves", Verdict::Unknown(why))];
    }
    let mut results = vec![result(
        "the least number of moves",
        judge(least_moves_mistake(&start, &search)),
    )];
    if !start.level().fixes.is_empty() {
        results.push(result("the cures", judge(fixes_mistake(&start, &search))));
    }
    results
}

fn least_moves_mistake(start: &GameRun, search: &LevelSearch) -> Option<String> {
    if let Some(unused) =
        (0..start.level().rules.len().max(1)).find(|rule| !search.tried.offered.contains(rule))
    {
        let number = unused + 1;
        return Some(format!(
            "move {number} of `allow` is never possible; check its `at`, and `turns`"
        ));
    }
    let claimed = start.level().least_moves;
    let best = search.wins.first();
    match best {
        Some(moves) if moves.is_empty() => {
            Some("the story reaches the goal without any move".into())
        }
        _ if best.map(Vec::len) == claimed => None,
        Some(moves) => Some(format!(
            "write `least: {}`. {}",
            moves.len(),
            way_text(start, moves)
        )),
        None => Some(format!(
            "write `least: never`: none of the {} games wins",
            search.tried.games
        )),
    }
}

/// Describes what is wrong with the level's fixes, or returns `None` if they stop every attack.
fn fixes_mistake(start: &GameRun, search: &LevelSearch) -> Option<String> {
    if search.wins.is_empty() {
        return Some("no attack wins, so there is nothing to fix; remove `cures`".into());
    }
    let mut fixed = Vec::new();
    for fix in &start.level().fixes {
        match with_fix(start, fix) {
            Ok(run) => fixed.push(run),
            Err(why) => return Some(format!("{}: {why}", quoted(&fix.say))),
        }
    }

    let is_stopped =
        |moves: &[PlayedMove]| fixed.iter().any(|run| repeat_attack(run, moves).is_lost());
    let unstopped = search.wins.iter().find(|moves| !is_stopped(moves))?;
    Some(format!(
        "no cure stops this attack. {}",
        way_text(start, unstopped)
    ))
}

fn way_text(start: &GameRun, moves: &[PlayedMove]) -> String {
    attack_text(&repeat_attack(start, moves).run)
}

/// Describes all ways to win a level, and what each fix does against them. Returns `None` if the
/// preset is not a level.
pub fn solution_text(scenario: &Arc<Scenario>) -> Option<String> {
    let start = start_level(scenario)?;
    let search = LevelSearch::of(&start, CHECK_BUDGET);
    let mut text = format!("{}\n{}\n", scenario.title, search_text(&start, &search));
    for moves in search.wins.iter().take(MAX_LISTED) {
        let _ = writeln!(
            text,
            "  {}: {}",
            pluralize(moves.len() as u64, "move"),
            way_text(&start, moves)
        );
    }
    if search.wins.len() > MAX_LISTED {
        let _ = writeln!(text, "  and {} more", search.wins.len() - MAX_LISTED);
    }
    for fix in &start.level().fixes {
        let _ = writeln!(text, "cure: {}", fix.say);
        let lines = match with_fix(&start, fix) {
            Ok(fixed) => fix_lines(&start, &fixed, &search),
            Err(why) => vec![why.to_string()],
        };
        text.extend(lines.iter().map(|line| format!("  {line}\n")));
    }
    Some(text)
}

fn search_text(start: &GameRun, search: &LevelSearch) -> String {
    let games = pluralize(search.tried.games, "game");
    let moves = pluralize(start.level().max_moves as u64, "move");
    let extent = if search.tried.is_complete() {
        "complete"
    } else {
        "NOT complete"
    };
    format!(
        "{games} with up to {moves}, {} won; the search is {extent}",
        search.wins.len()
    )
}

fn fix_lines(start: &GameRun, fixed: &GameRun, search: &LevelSearch) -> Vec<String> {
    let stopped = search
        .wins
        .iter()
        .filter(|moves| repeat_attack(fixed, moves).is_lost())
        .count();
    let price = calm_prices(start, fixed);
    let mut lines = vec![
        format!("stops {stopped} of these {} attacks", search.wins.len()),
        format!(
            "against it: {}",
            search_text(fixed, &LevelSearch::of(fixed, CHECK_BUDGET))
        ),
    ];
    let mut ends = search.wins.iter().map(|moves| repeat_attack(fixed, moves));
    let breach = ends
        .find(GamePosition::is_won)
        .and_then(|end| breach_text(&end.run, None));
    if let Some(why) = breach {
        lines.push(format!("an attack still works: {why}"));
    }
    if !price.is_empty() {
        lines.push(format!("without any move {}", price.join(", ")));
    }
    lines
}
