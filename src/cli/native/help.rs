//! The layout of `laggard -h` and `laggard --help`.
//!
//! Both begin with the visualizer. Without scrolling on a screen of 80×24, `-h` shows the names of
//! its options, the names of all commands grouped by purpose, and where to begin. `--help`
//! describes each command, gives a few examples, and ends with the options.
//!
//! This module lists no commands. Each variant of [`CliCommand`](super::args::CliCommand) names its
//! [`CommandGroup`], and its doc comment is its description.

mod examples;

use clap::{Arg, Args as _, Command, CommandFactory as _};
use laggard_screen::course::{lessons::lesson_name, parts::Part};
use laggard_support::text::join;

use super::{
    args::{Args, STATUS_HELP},
    command_group::CommandGroup,
};
use crate::cli::args::ScreenArgs;

/// The template of the help. Most of it is inserted as `{after-help}`, because clap keeps both a
/// short and a long text for that placeholder.
const TEMPLATE: &str = "{about}\n\n{usage-heading} {usage}{after-help}";

const VISUALIZER: &str = "\
Without a command, laggard opens PRESET in the visualizer, where ? shows help.
PRESET is a built-in name, a YAML file, a link, or - for standard input.";

const SHARED_OPTIONS: &str = "\
An option means the same in every command that has it. Besides --seed, --set
and --program, these are shared:
  --format FORMAT  The format of the result, such as json, csv or svg
  -o FILE          Write the result to a file, in the format of its extension
  --seeds SEEDS    Use many seeds: a count (100) or a range (101..200)";

const FURTHER_HELP: &str =
    "`laggard help COMMAND` describes a command, with its options and examples.";

/// The width at which the help is wrapped.
const WIDTH: usize = 80;

const FIRST_STEPS: &str = "\
New here? Run `laggard` to watch a first example, or `laggard lesson` to learn.
`laggard --help` has examples, and `laggard help COMMAND` describes a command.";

/// Lets each option that takes a word from a fixed list take it in any letter case.
fn with_any_case(command: Command) -> Command {
    let command = command.mut_args(|argument| {
        let has_words =
            !argument.get_possible_values().is_empty() && argument.get_action().takes_values();
        if has_words {
            argument.ignore_case(true)
        } else {
            argument
        }
    });
    command.mut_subcommands(with_any_case)
}

/// Returns the parser of the command line, with its subcommands grouped in the help.
pub fn parser() -> Command {
    let program = with_any_case(Args::command());
    let names = groups_with_names(&program);
    let descriptions = groups_with_descriptions(&program);
    let examples = examples::of_program();
    let short = [
        VISUALIZER,
        &option_names(&program),
        "",
        &names,
        "",
        FIRST_STEPS,
    ]
    .join("\n");
    let long = [
        VISUALIZER,
        &descriptions,
        &examples,
        &option_descriptions(),
        SHARED_OPTIONS,
        FURTHER_HELP,
        STATUS_HELP,
    ]
    .join("\n\n");
    program
        .help_template(TEMPLATE)
        .after_help(short)
        .after_long_help(long)
        .mut_subcommand("lesson", |lesson| lesson.after_help(lessons_by_part()))
        .mut_subcommands(|command| with_examples(command, ""))
}

fn option_names(program: &Command) -> String {
    let names = program.get_arguments().filter_map(Arg::get_long);
    let text = format!("Options: --{}", join(names, ", --"));
    textwrap::fill(&text, textwrap::Options::new(WIDTH).subsequent_indent("  "))
}

/// Returns the options of the visualizer in clap's compact layout.
fn option_descriptions() -> String {
    let options = ScreenArgs::augment_args(Command::new("laggard"))
        .disable_help_flag(true)
        .max_term_width(WIDTH)
        .help_template("Options of the visualizer:\n{options}")
        .render_help();
    options.to_string().trim_end().to_owned()
}

/// Puts the examples of a subcommand before the text that ends its help. `parents` has the names of
/// the subcommands above it, each followed by a space.
fn with_examples(command: Command, parents: &str) -> Command {
    let words = format!("{parents}{} ", command.get_name());
    let command = command.mut_subcommands(|below| with_examples(below, &words));
    let Some(examples) = examples::of_subcommand(&words) else {
        return command;
    };
    let text = match command.get_after_help() {
        Some(rest) => format!("{examples}\n\n{rest}"),
        None => examples,
    };
    command.after_help(text)
}

/// Returns the heading of each part of the course, and the numbers and names of its lessons.
fn lessons_by_part() -> String {
    const PER_LINE: usize = 4;

    let mut lines = Vec::new();
    let mut numbers = 1_usize..;
    for part in Part::all() {
        lines.push(format!("{} ({})", part.heading(), part.name()));
        for lessons in part.lessons.chunks(PER_LINE) {
            let cells: Vec<String> = lessons
                .iter()
                .zip(&mut numbers)
                .map(|(lesson, number)| format!("{number:>4} {:<14}", lesson_name(lesson)))
                .collect();
            lines.push(cells.concat().trim_end().to_owned());
        }
    }
    lines.join("\n")
}

/// Returns the command line for the manual page, which has room for the long descriptions.
pub(super) fn manual() -> Command {
    Args::command().mut_subcommands(|command| match command.get_long_about().cloned() {
        Some(description) => command.about(description.to_string().replace("\n\n", ". ")),
        None if command.has_subcommands() => {
            let names = join(command.get_subcommands().map(Command::get_name), ", ");
            let about = command.get_about().cloned().unwrap_or_default();
            command.about(format!("{about}. Its commands are {names}."))
        }
        None => command,
    })
}

/// Returns two lines for each group: its heading and the names of its subcommands.
fn groups_with_names(program: &Command) -> String {
    let groups = CommandGroup::ALL.map(|group| {
        let names: Vec<&str> = group.members(program).map(Command::get_name).collect();
        format!("{}\n  {}", group.heading(), names.join(", "))
    });
    groups.join("\n")
}

/// Returns a paragraph for each group, with a line for each of its subcommands.
fn groups_with_descriptions(program: &Command) -> String {
    let name_width = program
        .get_subcommands()
        .map(|command| command.get_name().len())
        .max()
        .unwrap_or(0);
    let groups = CommandGroup::ALL.map(|group| {
        let mut lines = vec![group.heading().to_owned()];
        for command in group.members(program) {
            let name = command.get_name();
            let description = command.get_about().cloned().unwrap_or_default();
            lines.push(format!("  {name:name_width$}  {description}"));
        }
        lines.join("\n")
    });
    groups.join("\n\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_visible_subcommand_is_in_exactly_one_group() {
        let program = Args::command();
        let mut grouped: Vec<&str> = CommandGroup::ALL
            .into_iter()
            .flat_map(|group| group.members(&program))
            .map(Command::get_name)
            .collect();
        let mut visible: Vec<&str> = program
            .get_subcommands()
            .filter(|command| !command.is_hide_set())
            .map(Command::get_name)
            .collect();
        grouped.sort_unstable();
        visible.sort_unstable();
        assert_eq!(grouped, visible);
    }

    #[test]
    fn the_short_help_and_the_next_prompt_fit_on_a_screen_of_80_by_24() {
        let help = parser().render_help().to_string();
        assert!(help.lines().count() < 24, "{help}");
        for line in help.lines() {
            assert!(line.chars().count() <= 80, "{line}");
        }
    }

    #[test]
    fn the_long_help_is_short_and_has_every_option_of_the_screen_after_the_commands() {
        let help = parser().render_long_help().to_string();
        assert!(help.lines().count() <= 85, "{help}");
        let (_, rest) = help.split_once(CommandGroup::Explore.heading()).unwrap();
        for option in Args::command()
            .get_arguments()
            .filter(|argument| !argument.is_hide_set())
        {
            if let Some(name) = option.get_long() {
                assert!(rest.contains(&format!("--{name}")), "{name}");
            }
        }
    }

    fn lesson_help() -> String {
        let result = parser().try_get_matches_from(["laggard", "lesson", "--help"]);
        result.expect_err("the help").to_string()
    }

    #[test]
    fn the_help_of_lesson_names_every_lesson_with_its_number() {
        let help = lesson_help();
        for (index, lesson) in laggard_screen::presets::lesson_names().enumerate() {
            let entry = format!(" {} {}", index + 1, lesson_name(&lesson));
            assert!(help.contains(&entry), "{entry}\n{help}");
        }
    }

    #[test]
    fn the_long_help_describes_each_subcommand_in_one_line_of_80_columns() {
        let help = parser().render_long_help().to_string();
        for command in Args::command().get_subcommands() {
            let start = format!("  {} ", command.get_name());
            let line = help.lines().find(|line| line.starts_with(&start));
            let line = line.unwrap_or_else(|| panic!("no line begins with {start:?}"));
            let description = command.get_about().expect("a doc comment").to_string();
            assert!(line.ends_with(&description), "{line}");
            assert!(line.chars().count() <= 80, "{line}");
        }
    }
}
