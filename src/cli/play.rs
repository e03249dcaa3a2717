//! `laggard play`: finds the levels, and plays them on the screen or as text, or solves them.

use std::{net::SocketAddr, ops::ControlFlow, sync::Arc};

use laggard_game::{GameChoice, GameSession, NamedLevel, solution_text};
use laggard_preset::problem::{nearest, quoted};
use laggard_screen::{
    presets::{builtin_level, builtin_level_names, builtin_levels, builtin_text},
    tui::{
        files::{progress::ProgressFile, unsaved::UnsavedWork},
        game::{self, GameClass, GameScreen},
    },
};
use laggard_session::{AutoPause, SessionOptions, class::participants::Classroom};
use laggard_sim::{
    Seed,
    scenario::{PhoneAccess, Scenario},
};
use laggard_term::guard::{EnterError, TerminalGuard};
use laggard_view::ClockState;

use super::{
    args::{PlayArgs, ServerArgs},
    edition::{self, RunningServer, Server},
    error::{CliError, CliResult},
    input::{is_unknown_name, load, unknown_name_error},
    linear::answer_lines,
    output::{flush, print, print_result},
    screen::{resolve_appearance, run_screen},
};

/// The reason why the game cannot start.
#[derive(Debug, thiserror::Error)]
enum PlayError {
    #[error("{} is not a level\nhelp: a level has a `play` section with `allow`: docs/play.md", quoted(.0))]
    NotALevel(String),
    #[error("there is no terminal to draw on; `laggard play --linear` needs none")]
    NoTerminal,
    #[error("the server for the class cannot start: {0}")]
    Server(std::io::Error),
}

pub(super) fn play(args: &PlayArgs) -> CliResult {
    let mut levels: Vec<NamedLevel> = edition::expand_presets(&args.levels, is_built_in)?
        .iter()
        .map(|name| find_level(name))
        .collect::<CliResult<_>>()?;
    let mut first = Some(0);

    // If one built-in level is given, the whole game starts at that level. If several levels are
    // given, the game consists of only those levels.
    let builtin = match &levels[..] {
        [only] => builtin_level_names().position(|name| name == only.name),
        _ => None,
    };
    if levels.is_empty() || (builtin.is_some() && !args.solve) {
        levels = builtin_levels();
        first = builtin;
    }

    if args.solve {
        let texts: Vec<String> = levels
            .iter()
            .filter_map(|level| solution_text(&level.scenario))
            .collect();
        return print_result(&texts.join("\n"));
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

fn is_built_in(argument: &str) -> bool {
    named_or_numbered(argument).is_some()
}

/// Returns the built-in level with this name or number.
fn named_or_numbered(argument: &str) -> Option<NamedLevel> {
    let numbered = argument
        .parse::<usize>()
        .ok()
        .and_then(|number| builtin_level_names().nth(number.checked_sub(1)?));
    builtin_level(numbered.unwrap_or(argument))
}

fn find_level(argument: &str) -> CliResult<NamedLevel> {
    if let Some(level) = named_or_numbered(argument) {
        return Ok(level);
    }

    // A built-in preset is never a level, so its name counts as a misspelt name of a level.
    if is_unknown_name(argument) || builtin_text(argument).is_some() {
        let names: Vec<&str> = builtin_level_names().collect();
        // One or two letters are part of too many names to suggest one of them.
        let containing = names
            .iter()
            .copied()
            .find(|name| argument.len() > 2 && name.contains(argument));
        let near = containing.or_else(|| nearest(argument, builtin_level_names()));
        return Err(unknown_name_error("level", argument, near, &names));
    }

    let scenario = load(argument)?;
    if scenario.level.is_none() {
        return Err(PlayError::NotALevel(argument.to_owned()).into());
    }
    Ok(NamedLevel {
        name: format!("file: {}", scenario.title),
        scenario,
    })
}

fn play_by_lines(mut session: GameSession, mut file: ProgressFile) -> CliResult {
    print(&game::page_text(&session.page(), Some(0)));
    answer_lines(Vec::new(), move |line| {
        print(&game::on_line(&mut session, &mut file, line)?);
        ControlFlow::Continue(UnsavedWork::of_game(&file))
    })
}

fn open_screen(session: GameSession, file: ProgressFile, args: &PlayArgs) -> CliResult {
    let appearance = resolve_appearance(&args.appearance)?;
    let (class, _server) = args
        .server
        .serve
        .map(|address| open_class(address, &args.server))
        .transpose()?
        .unzip();
    flush();
    let guard = TerminalGuard::enter(appearance.mouse).map_err(|error| match error {
        EnterError::NoTerminal => CliError::terminal(PlayError::NoTerminal),
        error => CliError::terminal(error),
    })?;

    let motion = args.motion.unwrap_or(appearance.options.motion);
    let mut screen = Box::new(GameScreen::new(session, file, motion, class));
    screen.set_appearance(appearance.theme, appearance.glyphs);
    Ok(run_screen(async move {
        Box::pin(game::run(&mut guard.into(), *screen, appearance.queries)).await
    }))
}

/// Starts the server through which phones vote. A server needs a cluster, so it gets an empty
/// cluster that is unrelated to the game.
fn open_class(address: SocketAddr, args: &ServerArgs) -> CliResult<(GameClass, RunningServer)> {
    let server = Server::open(address, args.code.as_deref(), &args.host)?;
    let info = server.info();
    let classroom = Arc::<Classroom>::default();

    let empty = Arc::new(Scenario {
        title: "You are the network".into(),
        phones: PhoneAccess::Votes,
        ..Scenario::with_replicas(1)
    });
    let options = SessionOptions {
        seed: Seed(0),
        auto_pause: AutoPause::Never,
        clock: ClockState::Running,
    };
    let (_, server) = server
        .spawn(empty, options, None, Arc::clone(&classroom))
        .map_err(PlayError::Server)?;
    let class = GameClass {
        classroom,
        server: info,
        shown_address: Some(0),
    };
    Ok((class, server))
}
