//! The groups under which the help lists the subcommands.

use clap::Command;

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
    pub(super) const ALL: [Self; 4] = [Self::Explore, Self::Teach, Self::Analyse, Self::Files];

    /// Returns the `display_order` that puts a subcommand into this group.
    pub(super) const fn order(self) -> usize {
        self as usize
    }

    pub(super) fn heading(self) -> &'static str {
        match self {
            Self::Explore => "Explore presets and real systems:",
            Self::Teach => "Teach or take a course:",
            Self::Analyse => "Analyse many runs, latencies and recorded histories:",
            Self::Files => "Files and links for other programs:",
        }
    }

    /// Returns the visible subcommands of this group, in the order of their declaration.
    pub(super) fn members(self, program: &Command) -> impl Iterator<Item = &Command> {
        program.get_subcommands().filter(move |command| {
            !command.is_hide_set() && command.get_display_order() == self.order()
        })
    }
}
