//! The layout of `laggard -h` and `laggard --help`.
//!
//! Without scrolling on a screen of 80×24, `-h` should show what the program is, the names of all
//! commands grouped by purpose, and where to begin. `--help` has the same groups with a line for
//! each command, and then every option of the screen.
//!
//! This module lists no commands. Each variant of [`CliCommand`](super::args::CliCommand) names its
//! [`CommandGroup`], and its doc comment is its description.

use clap::{Command, CommandFactory as _};

use super::args::Args;

/// The purpose of a subcommand.
///
/// clap has no groups of subcommands, so a subcommand carries its group as its `display_order`.
/// These numbers are higher than any that clap assigns by itself. A subcommand that names no group
/// therefore belongs to none, and a test reports it.
#[derive(Debug, Clone, Copy)]
pub(super) enum CommandGroup {
    Explore = 100,
    Teach,
    Analyse,
    Files,
}

impl CommandGroup {
    const ALL: [Self; 4] = [Self::Explore, Self::Teach, Self::Analyse, Self::Files];

    /// Returns the `display_order` that puts a subcommand into this group.
    pub(super) const fn order(self) -> usize {
        self as usize
    }

    fn heading(self) -> &'static str {
        match self {
            Self::Explore => "Explore presets and real systems:",
            Self::Teach => "Teach or take a course:",
            Self::Analyse => "Analyse many runs, latencies and recorded histories:",
            Self::Files => "Files and links for other programs:",
        }
    }

    /// Returns the visible subcommands of this group, in the order of their declaration.
    fn members(self, program: &Command) -> impl Iterator<Item = &Command> {
        program.get_subcommands().filter(move |command| {
            !command.is_hide_set() && command.get_display_order() == self.order()
        })
    }
}

/// The template of the help. The groups are inserted as `{before-help}`, because clap keeps both a
/// short and a long text for that placeholder.
const TEMPLATE: &str = "\
{about}

{usage-heading} {usage}

{before-help}Arguments:
{positionals}

Options:
{options}{after-help}";

const FIRST_STEPS: &str = "\
New here? Run `laggard` to watch a first example, or `laggard lesson` to learn.
`laggard --help` describes all commands, and `laggard help COMMAND` one of them.";

/// Returns the parser of the command line, with its subcommands grouped in the help.
pub(super) fn parser() -> Command {
    let program = Args::command();
    let names = groups_with_names(&program);
    let descriptions = groups_with_descriptions(&program);
    program
        .help_template(TEMPLATE)
        .before_help(names)
        .before_long_help(descriptions)
        .after_help(FIRST_STEPS)
        .mut_args(|arg| {
            let is_option = !arg.is_positional();
            arg.hide_short_help(is_option)
        })
}

/// Returns the command line for the manual page, which has room for the long descriptions.
pub(super) fn manual() -> Command {
    Args::command().mut_subcommands(|command| match command.get_long_about().cloned() {
        Some(description) => command.about(description.to_string().replace("\n\n", ". ")),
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
