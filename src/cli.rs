//! Floor 7: the command line. Starts commands, prints errors and decides the exit status. Standard output
//! carries results only; a closed pipe ends the program quietly.

mod admin_code;
mod appearance_args;
mod args;
mod config;
mod export;
#[cfg_attr(
    not(feature = "native"),
    expect(dead_code, reason = "most tables show many runs")
)]
mod figure_tables;
mod find_args;
mod given;
mod grade_args;
mod handout;
mod headless;
mod help;
mod json;
mod judge;
mod judge_args;
mod linear;
mod link;
mod long_run;
mod new;
mod output;
mod play;
mod play_args;
mod repeated_lines;
mod screen;
mod settings;
mod staleness_args;
mod sweep_args;
mod systems;
mod threads;
mod why;

#[cfg(feature = "native")]
mod cures;
#[cfg(feature = "native")]
mod find;
#[cfg(feature = "native")]
mod grade;
#[cfg(feature = "native")]
mod grade_files;
#[cfg(feature = "native")]
mod grade_table;
#[cfg(feature = "native")]
mod log_file;
#[cfg(feature = "native")]
mod measured;
#[cfg(feature = "native")]
mod native;
#[cfg(feature = "native")]
mod notes;
#[cfg(feature = "native")]
mod progress;
#[cfg(feature = "native")]
mod serve;
#[cfg(feature = "native")]
mod staleness;
#[cfg(feature = "native")]
mod staleness_report;
#[cfg(feature = "native")]
mod staleness_trials;
#[cfg(feature = "native")]
mod sweep;
#[cfg(feature = "native")]
mod watch;
#[cfg(not(feature = "native"))]
mod web;

use std::ffi::OsString;

use args::{Args, CliCommand, RunArgs};
use clap::{
    CommandFactory as _, FromArgMatches as _,
    error::{ContextKind, ErrorKind},
};
use given::{apply_changes, hint, is_name, load};
use laggard_preset::{
    problem::{nearest, quoted},
    schema::schema,
};
use laggard_sim::Seed;
#[cfg(feature = "native")]
use native as edition;
use output::{CliResult, EXIT_REFUSED, OutputGuard, print, print_error, write_output};
pub use settings::settings_table;
#[cfg(not(feature = "native"))]
use web as edition;

use crate::{
    link::RunLink,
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
    if is_link {
        edition::check_link(&mut args)?;
    }
    if let Some(presentation) = args.presentation() {
        presentation.link_version = link_version;
    }
    #[cfg(feature = "native")]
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

fn dispatch(args: &Args) -> CliResult {
    match &args.command {
        None if args.screen.linear => linear::run(&args.screen),
        None => screen::run(&args.screen),
        Some(CliCommand::Lesson {
            lessons,
            presentation,
        }) => screen::run_lessons(lessons, presentation),
        Some(CliCommand::Play(args)) => play::play(args),
        Some(CliCommand::Notes { appearance }) => edition::notes(appearance),
        Some(CliCommand::New { name }) => new::new(name.as_deref()),
        Some(CliCommand::Run(args)) => run_preset(args),
        Some(CliCommand::Cures(args)) => edition::cures(args),
        Some(CliCommand::Sweep(args)) => edition::sweep(args),
        Some(CliCommand::Merge(args)) => edition::merge(args),
        Some(CliCommand::Check { presets, seed }) => Ok(headless::check(presets, *seed)),
        Some(CliCommand::Find(args)) => edition::find(args),
        Some(CliCommand::Serve(args)) => edition::serve(args),
        Some(CliCommand::Export(args)) => export::export(args),
        Some(CliCommand::Handout(args)) => handout::handout(args),
        Some(CliCommand::Grade(args)) => edition::grade(args),
        Some(CliCommand::Link { preset, seed, page }) => link::print_link(preset, *seed, page),
        Some(CliCommand::Judge(args)) => judge::judge(args),
        Some(CliCommand::Staleness(args)) => edition::staleness(args),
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
        (None, Some(seeds)) => edition::run_seeds(&scenario, seeds, args),
        (None, None) if args.json => Ok(json::run(&scenario, seed)),
        (None, None) => Ok(headless::run(&scenario, seed)),
    }
}

/// For a command line that has more words than a preset, and begins with no command.
fn misplaced_argument_error(first: &str) -> String {
    if first.starts_with('-') {
        let why = "error: options before a command apply only to the screen, which takes a preset and no command";
        format!(
            "{why}\nput a command's options after it: `laggard lesson quorum --big`, `laggard run quorum --seed 7`"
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
    format!("error: no preset matches {}\n{near}{ALL}", quoted(unknown))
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
