//! Reports a command line that cannot be parsed, with a tip that leads to the right one.

use std::ffi::OsString;

use clap::{
    Command, CommandFactory as _,
    error::{ContextKind, ContextValue, ErrorKind},
};
use laggard_preset::similar_path;
use laggard_sim::scenario::Scenario;
use laggard_support::text::{join, quoted};

use super::args::Args;
use crate::cli::{
    command_tree::{all_commands, command_for, option_with_value},
    error::{CliResult, EXIT_REFUSED},
    input::{is_unknown_name, unknown_word_help},
};

/// The errors for a command line that names no subcommand but has more arguments than a single
/// preset.
#[derive(Debug, thiserror::Error)]
enum UsageError {
    #[error(
        "options before a command apply only to the screen, which takes a preset and no command\n\
         put a command's options after it: `laggard lesson quorum --remote`, `laggard run quorum --seed 7`"
    )]
    OptionBeforeCommand,
    #[error("no command is called {}\n{}", quoted(.0), unknown_word_help(.0))]
    UnknownCommand(String),
    #[error("the screen shows one preset at a time\n`laggard check PRESET...` checks several")]
    SeveralPresets,
}

/// Prints clap's message about `arguments`, unless we have a better one. Clap reports `--help` and
/// `--version` as errors too, and those end with status 0.
pub(super) fn report(mut error: clap::Error, arguments: &[OsString]) -> CliResult {
    if !error.use_stderr() {
        drop(error.print());
        return Ok(0);
    }
    let program = Args::command();
    if let Some(mistake) = mistake_without_subcommand(&error, &program, arguments) {
        return Err(mistake.into());
    }

    let mut command = &program;
    for word in arguments {
        let Some(below) = command.find_subcommand(word) else {
            break;
        };
        command = below;
    }
    let tips = tips(&error, &program, command);
    if !tips.is_empty() {
        let tips = tips.into_iter().map(Into::into).collect();
        error.remove(ContextKind::SuggestedArg);
        error.insert(ContextKind::Suggested, ContextValue::StyledStrs(tips));
    }
    drop(error.print());
    Ok(EXIT_REFUSED)
}

/// Recognises the common mistakes in a command line that does not begin with a subcommand.
fn mistake_without_subcommand(
    error: &clap::Error,
    program: &Command,
    arguments: &[OsString],
) -> Option<UsageError> {
    let first = arguments.first().cloned().unwrap_or_default();
    let first = first.to_string_lossy();
    // clap adds the subcommand `help` only when it parses.
    if program.find_subcommand(&*first).is_some() || first == "help" {
        return None;
    }
    // clap takes a further word for a subcommand that conflicts with the arguments before it.
    let has_second_word = error.kind() == ErrorKind::ArgumentConflict
        && error.get(ContextKind::InvalidSubcommand).is_some();
    if first.starts_with('-') {
        has_second_word.then_some(UsageError::OptionBeforeCommand)
    } else if is_unknown_name(&first) {
        Some(UsageError::UnknownCommand(first.into_owned()))
    } else {
        has_second_word.then_some(UsageError::SeveralPresets)
    }
}

/// Returns tips about the subcommand, value or option that `command` has refused.
fn tips(error: &clap::Error, program: &Command, command: &Command) -> Vec<String> {
    let context = |kind| error.get(kind).map_or_default(ToString::to_string);
    let option = context(ContextKind::InvalidArg);
    match error.kind() {
        ErrorKind::InvalidSubcommand => Vec::from_iter(command_tip(
            program,
            &context(ContextKind::InvalidSubcommand),
        )),
        ErrorKind::InvalidValue => Vec::from_iter(value_tip(
            program,
            command,
            &context(ContextKind::InvalidValue),
        )),
        ErrorKind::UnknownArgument if option.starts_with('-') => {
            unknown_option_tips(error, program, command, &option)
        }
        _ => Vec::new(),
    }
}

/// Returns what an unknown `option` may stand for: a value (`--json`), a similar option, an option
/// of another command, a command, or a setting for `--set`.
fn unknown_option_tips(
    error: &clap::Error,
    program: &Command,
    command: &Command,
    option: &str,
) -> Vec<String> {
    let name = option.trim_start_matches('-');
    if let Some(tip) = value_tip(program, command, name) {
        return vec![tip];
    }
    let mut tips = Vec::new();
    if let Some(similar) = error.get(ContextKind::SuggestedArg) {
        tips.push(format!("a similar option is `{similar}`"));
    }
    match commands_where(program, |other| has_option(other, name)) {
        Some(commands) => tips.push(format!("`{option}` is an option of {commands}")),
        None if program.find_subcommand(name).is_some() => tips.extend(command_tip(program, name)),
        None => {}
    }
    // No preset is loaded yet, so `similar_path` gets placeholders for the preset and the value. One
    // letter is a short option, not a setting. After another tip, only an exact name is suggested.
    if has_option(command, "set")
        && name.len() > 1
        && let Some(path) = similar_path(&Scenario::with_replicas(3), &format!("{name}=1"))
        && (tips.is_empty() || path.ends_with(&format!(".{name}")))
    {
        tips.push(format!("to change that setting, use `--set {path}=VALUE`"));
    }
    tips
}

fn command_tip(program: &Command, word: &str) -> Option<String> {
    Some(format!("did you mean `{}`?", command_for(program, word)?))
}

/// Names the option of `command` that takes `value`, or else the commands that have this format.
fn value_tip(program: &Command, command: &Command, value: &str) -> Option<String> {
    let value = value.to_lowercase();
    if let Some(option) = option_with_value(command, &value) {
        return Some(format!("did you mean `--{option} {value}`?"));
    }
    let commands = commands_where(program, |other| {
        option_with_value(other, &value) == Some("format")
    })?;
    Some(format!("`--format {value}` is an option of {commands}"))
}

fn has_option(command: &Command, name: &str) -> bool {
    command
        .get_arguments()
        .any(|option| option.get_long() == Some(name) || name.chars().eq(option.get_short()))
}

fn commands_where(program: &Command, is_wanted: impl Fn(&Command) -> bool) -> Option<String> {
    let mut commands = all_commands(program);
    commands.retain(|(_, command)| is_wanted(command));
    (!commands.is_empty()).then(|| join(commands.iter().map(|(words, _)| quoted(words)), ", "))
}
