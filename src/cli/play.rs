//! `laggard play`: finds the levels, and starts the screen, the plain lines or the search.

use std::{net::SocketAddr, sync::Arc};

use laggard_lab::{
    ClockState, LaboratoryOptions, StaleReadAction,
    class::participants::Classroom,
    game::{GameChoice, GameSession, NamedLevel, solution_text},
};
use laggard_preset::problem::{nearest, quoted};
use laggard_sim::{Seed, scenario::Scenario};

use super::{
    edition::Server,
    given::{is_name, load, unknown_name_error},
    linear::answer_lines,
    output::{CliResult, flush, print, write_output},
    play_args::PlayArgs,
    screen::{resolve_appearance, run_screen},
};
use crate::{
    presets::{builtin_level, builtin_level_names, builtin_text},
    terminal::guard::{EnterError, TerminalGuard},
    tui::{
        game,
        game::{GameClass, GameScreen, ProgressFile},
    },
};

pub(super) fn play(args: &PlayArgs) -> CliResult {
    let mut levels: Vec<NamedLevel> = args
        .levels
        .iter()
        .map(|it| find_level(it))
        .collect::<CliResult<_>>()?;
    let mut first = (!levels.is_empty()).then_some(0);
    // One built-in level is a start within the game; several are a game of their own.
    let builtin =
        builtin_level_names().position(|name| matches!(&levels[..], [one] if one.name == name));
    if levels.is_empty() || builtin.is_some() && !args.solve {
        levels = builtin_level_names().filter_map(builtin_level).collect();
        first = builtin;
    }
    if args.solve {
        let texts: Vec<String> = levels
            .iter()
            .filter_map(|level| solution_text(&level.scenario))
            .collect();
        return write_output(&texts.join("\n"), None);
    }
    let (file, progress) = ProgressFile::of_user();
    let mut session = GameSession::new(levels, progress);
    session.choose(first.map_or(GameChoice::Levels, GameChoice::Level));
    if args.linear {
        play_by_lines(session, file)
    } else {
        open_screen(session, file, args)
    }
}

fn find_level(argument: &str) -> CliResult<NamedLevel> {
    let numbered = argument
        .parse::<usize>()
        .ok()
        .and_then(|number| builtin_level_names().nth(number.checked_sub(1)?));
    if let Some(level) = builtin_level(numbered.unwrap_or(argument)) {
        return Ok(level);
    }
    // No built-in preset is a level, and some have names like one.
    if is_name(argument) || builtin_text(argument).is_some() {
        let names: Vec<&str> = builtin_level_names().collect();
        let containing = names
            .iter()
            .copied()
            .find(|name| argument.len() > 2 && name.contains(argument));
        let near = containing.or_else(|| nearest(argument, builtin_level_names()));
        return Err(unknown_name_error("level", argument, near, &names));
    }
    let scenario = load(argument)?;
    if scenario.level.is_none() {
        let help = if scenario.allowed_actions.is_some() {
            "it is a challenge: open it without `play`, and save your answer with :save"
        } else {
            "a level has a `play` section with `allow`: docs/play.md"
        };
        return Err(format!(
            "error: {} is not a level\nhelp: {help}",
            quoted(argument)
        ));
    }
    Ok(NamedLevel {
        name: format!("file: {}", scenario.title),
        scenario,
    })
}

fn play_by_lines(mut session: GameSession, mut file: ProgressFile) -> CliResult {
    print(&game::page_text(&session.page(), 0));
    answer_lines(move |line| {
        game::on_line(&mut session, &mut file, line).map_continue(|text| print(&text))
    })
}

fn open_screen(session: GameSession, file: ProgressFile, args: &PlayArgs) -> CliResult {
    let appearance = resolve_appearance(&args.appearance)?;
    let class = args
        .class
        .map(|address| open_class(address, args.code.as_deref()))
        .transpose()?;
    flush();
    let mut guard = TerminalGuard::enter(appearance.mouse).map_err(|error| match error {
        EnterError::NoTerminal => {
            "laggard: there is no terminal to draw on; `laggard play --linear` needs none".into()
        }
        error => format!("laggard: {error}"),
    })?;
    let motion = args.motion.unwrap_or(appearance.options.motion);
    let mut screen = Box::new(GameScreen::new(session, file, motion, class));
    screen.set_appearance(appearance.theme, appearance.glyphs);
    Ok(run_screen(async move {
        Box::pin(game::run(&mut guard, *screen, appearance.backdrop)).await
    }))
}

/// Phones only vote. The server needs a cluster, so it gets an empty one that has nothing to do with the game.
fn open_class(address: SocketAddr, code: Option<&str>) -> CliResult<GameClass> {
    let server = Server::open(address, code, &[])?;
    let info = server.info();
    let room = Arc::<Classroom>::default();

    let empty = Arc::new(Scenario {
        title: "You are the network".into(),
        ..Scenario::with_replicas(1)
    });
    let options = LaboratoryOptions {
        seed: Seed(0),
        first_stale_read: StaleReadAction::Ignore,
        clock: ClockState::Running,
    };
    server
        .spawn(empty, options, None, Arc::clone(&room))
        .map_err(|error| format!("error: the server for the class cannot start: {error}"))?;
    Ok(GameClass {
        room,
        server: info,
        shown_address: Some(0),
    })
}
