//! Floor 7: the command line. Starts commands, prints errors and decides the exit status. Standard output
//! carries results only; a closed pipe ends the program quietly.

mod admin_code;
mod appearance_args;
mod args;
mod config;
mod cures;
mod export;
mod figure_tables;
mod find;
mod find_args;
mod given;
mod grade;
mod grade_args;
mod grade_files;
mod grade_table;
mod handout;
mod headless;
mod help;
mod json;
mod judge;
mod judge_args;
mod linear;
mod link;
#[cfg(not(target_family = "wasm"))]
mod log_file;
mod long_run;
mod measured;
mod new;
mod notes;
mod output;
mod play;
mod play_args;
mod progress;
mod repeated_lines;
mod screen;
mod serve;
mod settings;
mod staleness;
mod staleness_args;
mod staleness_report;
mod staleness_trials;
mod sweep;
mod sweep_args;
mod systems;
mod threads;
mod watch;
mod why;

use std::ffi::OsString;

use args::{Args, CliCommand, RunArgs};
use clap::{
    CommandFactory as _, FromArgMatches as _,
    error::{ContextKind, ErrorKind},
};
use given::{apply_changes, hint, is_name, load};
use laggard_lab::sentences::Refusal;
use laggard_preset::{
    problem::{nearest, quoted},
    schema::schema,
};
use laggard_sim::Seed;
use output::{CliResult, EXIT_REFUSED, OutputGuard, print, print_error, write_output};
pub use settings::settings_table;

use crate::{
    link::RunLink,
    system::IS_WEB_PAGE,
    tui::find::{PRESETS, SearchablePreset, ranked_matches},
};

/// Runs the program and returns its exit status.
pub fn run() -> u8 {
    let _output = OutputGuard;
    run_command_line()
        .inspect_err(|why| print_error(why))
        .unwrap_or(EXIT_REFUSED)
}

fn run_command_line() -> CliResult {
    let mut words: Vec<OsString> = std::env::args_os().collect();
    let link = words
        .get(1)
        .and_then(|word| word.to_str())
        .filter(|word| RunLink::is_link(word));
    let is_link = link.is_some();
    let mut link_version = None;
    if let Some(link) = link {
        let (expanded, version) = link::expand(link).map_err(|error| format!("error: {error}"))?;
        words.splice(1..2, expanded);
        link_version = version;
    }
    let parsed = help::parser()
        .try_get_matches_from(&words)
        .and_then(|matches| Args::from_arg_matches(&matches));
    let mut args = match parsed {
        Ok(args) => args,
        Err(error) => return Ok(report_usage(&error, words.get(1))),
    };
    let is_game = matches!(&args.command, Some(CliCommand::Play(play)) if play.class.is_none());
    match args.presentation() {
        Some(presentation) if is_link && presentation.watch => return Err(watch::link_error()),
        Some(presentation) if presentation.serve.is_none() => {
            presentation.link_version = link_version;
        }
        None if is_game => {}
        // Links come from other people. Only in a page can they neither write files nor open ports.
        _ if is_link && !IS_WEB_PAGE => {
            return Err("error: a link may only open a preset, a lesson or the game".into());
        }
        _ => {}
    }
    #[cfg(not(target_family = "wasm"))]
    log_file::start().map_err(|error| format!("error: {error}"))?;
    dispatch(&args)
}

/// Help and version are answers; every other error is a refusal.
fn report_usage(error: &clap::Error, first: Option<&OsString>) -> u8 {
    let beside_a_verb = error.get(ContextKind::InvalidSubcommand).is_some();
    match (error.kind(), first) {
        (ErrorKind::ArgumentConflict, Some(first)) if beside_a_verb => {
            print_error(&misplaced_argument_error(&first.to_string_lossy()));
        }
        _ => drop(error.print()),
    }
    if matches!(
        error.kind(),
        ErrorKind::DisplayHelp | ErrorKind::DisplayVersion
    ) {
        0
    } else {
        EXIT_REFUSED
    }
}

const NO_MANY_RUNS: &str = "error: a web page cannot play many runs; the program in a terminal can";

/// The refusals come first, so the build for the web page leaves these commands out.
fn dispatch(args: &Args) -> CliResult {
    match &args.command {
        Some(CliCommand::Cures(_) | CliCommand::Sweep(_) | CliCommand::Merge(_)) if IS_WEB_PAGE => {
            Err(NO_MANY_RUNS.into())
        }
        Some(CliCommand::Find(_)) if IS_WEB_PAGE => {
            Err("error: `find` works only in a terminal".into())
        }
        Some(CliCommand::Grade(_)) if IS_WEB_PAGE => Err("error: the web page cannot grade".into()),
        Some(CliCommand::Staleness(_)) if IS_WEB_PAGE => {
            Err("error: `laggard staleness` needs the installed program".into())
        }
        Some(CliCommand::Notes { .. }) if IS_WEB_PAGE => Err(format!(
            "error: {}",
            Refusal::NeedsNativeProgram("the speaker's notes")
        )),
        None if args.screen.linear => linear::run(&args.screen),
        None => screen::run(&args.screen),
        Some(CliCommand::Lesson {
            lessons,
            presentation,
        }) => screen::run_lessons(lessons, presentation),
        Some(CliCommand::Play(args)) => play::play(args),
        Some(CliCommand::Notes { appearance }) => notes::notes(appearance),
        Some(CliCommand::New { name }) => new::new(name.as_deref()),
        Some(CliCommand::Run(args)) => run_preset(args),
        Some(CliCommand::Cures(args)) => cures::cures(args),
        Some(CliCommand::Sweep(args)) => sweep::sweep(args),
        Some(CliCommand::Merge(args)) => sweep::merge(args),
        Some(CliCommand::Check { presets, seed }) => Ok(headless::check(presets, *seed)),
        Some(CliCommand::Find(args)) => find::find(args),
        Some(CliCommand::Serve(args)) => serve::serve(args),
        Some(CliCommand::Export(args)) => export::export(args),
        Some(CliCommand::Handout(args)) => handout::handout(args),
        Some(CliCommand::Grade(args)) => grade::grade(args),
        Some(CliCommand::Link { preset, seed, page }) => link::print_link(preset, *seed, page),
        Some(CliCommand::Judge(args)) => judge::judge(args),
        Some(CliCommand::Staleness(args)) => staleness::staleness(args),
        Some(CliCommand::List { words }) => list(words),
        Some(CliCommand::Systems { name, json }) => systems::systems(name.as_deref(), *json),
        Some(CliCommand::Schema) => write_output(&format!("{:#}\n", schema()), None),
        Some(CliCommand::Completions { shell }) => {
            let mut text = Vec::new();
            clap_complete::generate(*shell, &mut Args::command(), "laggard", &mut text);
            print(&String::from_utf8_lossy(&text));
            Ok(0)
        }
        Some(CliCommand::Man) => Ok(man()),
    }
}

fn run_preset(args: &RunArgs) -> CliResult {
    let scenario = apply_changes(load(&args.preset)?, &args.set)?;
    let seed = args.seed.map_or(scenario.seed, Seed);
    match (&args.why, args.seeds) {
        (Some(what), _) => why::why(&scenario, seed, what, args),
        (None, Some(_)) if IS_WEB_PAGE => Err(NO_MANY_RUNS.into()),
        (None, Some(seeds)) => Ok(sweep::run_seeds(&scenario, seeds, args)),
        (None, None) if args.json => Ok(json::run(&scenario, seed)),
        (None, None) => Ok(headless::run(&scenario, seed)),
    }
}

/// For a command line that has more words than a preset, and begins with no command.
fn misplaced_argument_error(first: &str) -> String {
    if first.starts_with('-') {
        let why = "error: options before a command are for the screen, which takes a preset and no command";
        format!(
            "{why}\na command's own come behind it: `laggard lesson quorum --big`, `laggard run quorum --seed 7`"
        )
    } else if is_name(first) {
        format!(
            "error: no command is called {}\n{}",
            quoted(first),
            hint(first)
        )
    } else {
        "error: the screen shows one preset at a time\n`laggard check PRESET...` judges several"
            .to_owned()
    }
}

fn list(words: &[String]) -> CliResult {
    let found = ranked_matches(PRESETS.iter(), |preset| preset.match_rank(&words.join(" ")));
    if found.is_empty() {
        return Err(no_match_error(words));
    }
    let widest = found
        .iter()
        .map(|preset| preset.name.len())
        .max()
        .unwrap_or(0);
    for SearchablePreset { name, title, .. } in found {
        print(&format!("{name:<widest$}  {title}\n"));
    }
    Ok(0)
}

/// For words that no preset has all of: names one that none has, or says that they never come together.
fn no_match_error(words: &[String]) -> String {
    const ALL: &str = "`laggard list` shows every preset";
    let words = || words.iter().flat_map(|words| words.split_whitespace());
    let Some(unknown) = words().find(|word| {
        PRESETS
            .iter()
            .all(|preset| preset.match_rank(word).is_none())
    }) else {
        let words: Vec<String> = words().map(quoted).collect();
        return format!(
            "error: no preset has all of {}\ntry fewer words; {ALL}",
            words.join(", ")
        );
    };
    let known = PRESETS
        .iter()
        .flat_map(|preset| preset.search_text.lines())
        .filter(|word| word.len() > 4);
    let near = nearest(unknown, known).map_or_else(String::new, |near| {
        format!("did you mean {}? ", quoted(near))
    });
    format!(
        "error: no preset has to do with {}\n{near}{ALL}",
        quoted(unknown)
    )
}

fn man() -> u8 {
    let mut page = Vec::new();
    let rendered = clap_mangen::Man::new(help::manual()).render(&mut page);
    debug_assert!(rendered.is_ok(), "writing to memory cannot fail");
    print(&String::from_utf8_lossy(&page));
    print(".SH FILES\n.TP\n\\fI$XDG_CONFIG_HOME/laggard/config.yaml\\fR\n");
    print(
        "Else \\fI~/.config/laggard/config.yaml\\fR: how the screen looks, one setting a line.\n",
    );
    for setting in &settings::SETTINGS {
        let words = (setting.choices)().join(", ").replace('-', "\\-");
        let doc = setting.doc.replace('`', "").replace('-', "\\-");
        print(&format!(".TP\n\\fB{}\\fR: {words}\n{doc}\n", setting.key));
    }
    print(".SH KEYS\n");
    for entry in &*crate::tui::registry::TABLE {
        let keys = crate::tui::registry::keys_of(entry.action)
            .replace('\\', "\\\\")
            .replace('-', "\\-");
        print(&format!(".TP\n\\fB{keys}\\fR\n{}\n", entry.doc));
    }
    0
}
