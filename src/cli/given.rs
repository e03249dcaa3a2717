//! Reads the presets, changes and times that a command line names.

use std::{fs, io::BufReader, path::Path, sync::Arc};

use clap::CommandFactory as _;
use laggard_lab::{JOURNAL_ENDING, SavedRun, export::ExportError};
use laggard_preset::problem::{nearest, quoted};
use laggard_run::check::run_history::Unmodelled;
use laggard_sim::{Seed, SimTime, scenario::Scenario, units};

use super::{
    args::Args,
    edition,
    output::{CliResult, document_error, print_error},
};
use crate::{
    classroom::course::lesson_name,
    link::RunLink,
    presets::{LESSON_PREFIX, builtin_text, lesson_names},
};

/// Loads a preset by name, path or link.
pub(super) fn load(argument: &str) -> CliResult<Arc<Scenario>> {
    if is_journal(argument) {
        return load_journal(argument).map(Arc::new);
    } else if RunLink::is_link(argument) {
        return linked_preset(argument).map(Arc::new);
    }
    let found = edition::find_preset(argument);
    found.map(Arc::new).map_err(|problems| {
        let text = document_error(&problems);
        if is_name(argument) {
            format!("{}\n{}", text.trim_end_matches('\n'), hint(argument))
        } else {
            text
        }
    })
}

/// A preset, and the seed of `--seed` or else its own.
pub(super) fn load_with_seed(
    argument: &str,
    seed: Option<u64>,
) -> CliResult<(Arc<Scenario>, Seed)> {
    let scenario = load(argument)?;
    let seed = seed.map_or(scenario.seed, Seed);
    Ok((scenario, seed))
}

pub(super) fn is_journal(argument: &str) -> bool {
    Path::new(argument)
        .extension()
        .is_some_and(|ending| ending == JOURNAL_ENDING)
}

/// The run of a journal as a saved session.
fn load_journal(path: &str) -> CliResult<Scenario> {
    let run = fs::File::open(path)
        .map_err(Into::into)
        .and_then(|file| SavedRun::read(BufReader::new(file)));
    run.iter()
        .filter_map(SavedRun::damage_warning)
        .for_each(|warning| print_error(&format!("warning: {warning}")));
    run.and_then(SavedRun::into_session)
        .map_err(|why| format!("error: {} cannot be read: {why}", quoted(path)))
}

/// The preset that a link carries or names.
fn linked_preset(link: &str) -> CliResult<Scenario> {
    let parsed = RunLink::parse(link).and_then(|link| Ok((link.preset_text()?, link)));
    let (text, link) = parsed.map_err(|error| format!("error: {error}"))?;
    let named = match &link.words[..] {
        [lesson, name, ..] if lesson == "lesson" => builtin_text(&format!("{LESSON_PREFIX}{name}")),
        words => words.iter().find_map(|word| builtin_text(word)),
    };
    let text = text
        .as_deref()
        .or(named)
        .ok_or("error: this link has no preset, and names no built-in one")?;
    let seed = link
        .words
        .windows(2)
        .find(|pair| pair[0] == "--seed")
        .and_then(|pair| pair[1].parse().ok());
    let scenario =
        laggard_preset::parse("the link", text.as_bytes()).map_err(|why| document_error(&why))?;
    Ok(Scenario {
        seed: seed.map_or(scenario.seed, Seed),
        ..scenario
    })
}

/// Replaces text files by the lessons that they list: one on each line, with comments after `#`.
pub(super) fn expand_lesson_lists(lessons: &[String]) -> Vec<String> {
    let of = |name: &String| {
        let is_list = Path::new(name)
            .extension()
            .is_some_and(|ending| ending == "txt");
        let Some(text) = fs::read_to_string(name).ok().filter(|_| is_list) else {
            return vec![name.clone()];
        };
        let lines = text
            .lines()
            .map(|line| line.split_once('#').map_or(line, |(line, _)| line).trim());
        lines
            .filter(|line| !line.is_empty())
            .map(str::to_owned)
            .collect()
    };
    lessons.iter().flat_map(of).collect()
}

/// The preset of a lesson, which is given by its name, by its number in the course, or as any preset.
pub(super) fn find_lesson(lesson: &str) -> CliResult<String> {
    let all: Vec<String> = lesson_names().collect();
    let names = || all.iter().map(|preset| lesson_name(preset));
    let numbered = || lesson.parse::<usize>().ok()?.checked_sub(1);
    if let Some(preset) = names()
        .position(|name| name == lesson)
        .or_else(numbered)
        .and_then(|place| all.get(place))
    {
        return Ok(preset.clone());
    }
    if !is_name(lesson) {
        return Ok(lesson.to_owned());
    }
    let near = nearest(lesson_name(lesson), names());
    Err(unknown_name_error(
        "lesson",
        lesson,
        near,
        &names().collect::<Vec<_>>(),
    ))
}

/// Applies `--set` to a preset.
pub(super) fn apply_changes(scenario: Arc<Scenario>, set: &[String]) -> CliResult<Arc<Scenario>> {
    if set.is_empty() {
        return Ok(scenario);
    }
    let mut changed = edition::change_preset(&scenario, set).map_err(|problem| {
        if problem.starts_with("error") {
            problem
        } else {
            format!("error: --set {problem}")
        }
    })?;
    // The commands of a journal are no part of its text.
    if changed.is_saved_session() && changed.script.len() == 1 {
        changed.script.clone_from(&scenario.script);
    }
    Ok(Arc::new(changed))
}

/// Reads a flag's time since the start.
pub(super) fn parse_time(text: &str, flag: &str) -> CliResult<SimTime> {
    units::parse_duration(text).map(SimTime).map_err(|error| {
        format!(
            "error: {flag} {}: {error}\nhelp: a time since the start, such as 2.5s",
            quoted(text)
        )
    })
}

/// True if an argument can only be meant as the name of a preset or of a command.
pub(super) fn is_name(argument: &str) -> bool {
    let is_file =
        argument == "-" || argument.contains(['/', '.', '#']) || Path::new(argument).exists();
    !is_file && builtin_text(argument).is_none()
}

/// The error for a lesson or a level that does not exist. `near` is the name that may be meant.
pub(super) fn unknown_name_error(
    kind: &str,
    wanted: &str,
    near: Option<&str>,
    all: &[&str],
) -> String {
    let list = || format!("the {kind}s are 1 to {}: {}", all.len(), all.join(", "));
    let help = near.map_or_else(list, |near| format!("did you mean {}?", quoted(near)));
    format!("error: there is no {kind} {}\nhelp: {help}", quoted(wanted))
}

/// Advice after an unknown word.
pub(super) fn hint(word: &str) -> String {
    let commands = Args::command();
    let near = nearest(
        word,
        commands.get_subcommands().map(clap::Command::get_name),
    );
    let near = near.map_or_else(String::new, |verb| {
        format!("did you mean `laggard {verb}`? ")
    });
    format!("{near}`laggard list` shows every preset, `laggard --help` every command")
}

/// The reason why a run has no such export, with advice.
pub(super) fn export_error(refused: &ExportError, key: &str) -> String {
    match refused {
        ExportError::NoSuchKey(keys) => {
            let near = nearest(key, keys.iter().map(|key| &**key));
            let all = || format!("its keys are {}", keys.join(", "));
            let help = near.map_or_else(all, |near| format!("did you mean {}?", quoted(near)));
            format!("error: this run has no key {}\nhelp: {help}", quoted(key))
        }
        ExportError::Unmodelled(why) => {
            let help = match why {
                Unmodelled::Counter(_) | Unmodelled::Mixed { .. } => {
                    "--key picks one key; --format json and csv take them all"
                }
                Unmodelled::Siblings { .. } => {
                    "choose another key with --key, or use --format json or csv, which show every sibling"
                }
                Unmodelled::Nothing => {
                    "a history needs operations; check that the preset has a script or a workload, and that --key is right"
                }
            };
            format!("error: this run cannot be written as EDN: {why}\nhelp: {help}")
        }
        ExportError::CannotReplay(why) => format!("error: {why}\nhelp: export a shorter run"),
    }
}
