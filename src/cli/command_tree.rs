//! Searches the commands and their options, so that the error for a wrong guess can name the right
//! one.

use clap::{Arg, Command};
use laggard_preset::problem::nearest;

/// A shorter word would match the description of almost any command.
const MIN_PREFIX_LENGTH: usize = 3;

/// Returns `command` and all commands below it. Each comes with the words that start it, such as
/// `laggard sweep merge`.
pub fn all_commands(command: &Command) -> Vec<(String, &Command)> {
    let name = command.get_name();
    let below = command.get_subcommands().flat_map(all_commands);
    let mut all = vec![(name.to_owned(), command)];
    all.extend(below.map(|(invocation, command)| (format!("{name} {invocation}"), command)));
    all
}

/// Returns the name of the option of `command` that has `value` among its choices.
pub(super) fn option_with_value<'a>(command: &'a Command, value: &str) -> Option<&'a str> {
    let has_value = |option: &&Arg| {
        option
            .get_possible_values()
            .iter()
            .any(|choice| choice.matches(value, true))
    };
    command
        .get_arguments()
        .filter(has_value)
        .find_map(Arg::get_long)
}

/// Returns the command line that `word` probably stands for. The word may be a format, the name of a
/// command at any depth, or a word in the description of a command.
pub(super) fn command_for(program: &Command, word: &str) -> Option<String> {
    let commands = &all_commands(program)[1..];
    // The search begins at the end, because `export` is the most general command for files.
    let mut from_end = commands.iter().rev();
    if let Some((invocation, _)) =
        from_end.find(|(_, command)| option_with_value(command, word) == Some("format"))
    {
        return Some(format!("{invocation} PRESET --format {word}"));
    }
    if word == "version" {
        return Some(format!("{} --version", program.get_name()));
    }

    let near = nearest(word, commands.iter().map(|(_, command)| command.get_name()));
    let named = commands
        .iter()
        .find(|(_, command)| Some(command.get_name()) == near);
    let described = commands.iter().find(|(_, command)| {
        let about = command.get_about().cloned().unwrap_or_default();
        let about = about.to_string().to_lowercase();
        word.len() >= MIN_PREFIX_LENGTH
            && about
                .split(' ')
                .any(|about_word| about_word.starts_with(word))
    });
    named
        .or(described)
        .map(|(invocation, _)| invocation.clone())
}
