//! The arguments that both the installed program and the web page accept.

mod appearance;
mod figure;
mod output;
mod play;

use std::{net::SocketAddr, num::NonZeroUsize, path::PathBuf};

use clap::{
    ValueEnum,
    builder::{PossibleValuesParser, TypedValueParser},
};

#[cfg(feature = "native")]
pub(super) use self::output::OutputFileArg;
pub(super) use self::{
    appearance::{AppearanceArgs, ColorArg, ThemeArg},
    figure::FigureArgs,
    output::{OutputArgs, ReportFormat},
    play::PlayArgs,
};
use laggard_report::Verbosity;
use laggard_screen::tui::state::{Motion, Toggle, View};
use laggard_solver::Risk;

use super::edition;

/// The options that make no sense with `--linear`.
const SCREEN_OPTIONS: [&str; 8] = [
    "theme", "color", "glyphs", "mouse", "motion", "remote", "serve", "watch",
];

#[derive(Debug, clap::Args)]
pub(super) struct ScreenArgs {
    /// The scenario to open on the screen [default: favorite-color, or lab-1 with --program]
    ///
    /// A built-in name, a YAML file, a link, or - for standard input.
    pub(super) preset: Option<String>,

    #[command(flatten)]
    pub(super) seed: SeedArg,

    #[command(flatten)]
    pub(super) set: SetArg,

    #[command(flatten)]
    pub(super) program: ProgramArgs,

    #[command(flatten)]
    pub(super) story: StoryArg,

    #[command(flatten)]
    pub(super) presentation: PresentationArgs,

    /// Use plain lines instead of a screen, for screen readers and pipes
    #[arg(long, conflicts_with_all = SCREEN_OPTIONS)]
    pub(super) linear: bool,
}

/// The options for the look and the input of a screen, and for letting others take part.
#[derive(Debug, clap::Args)]
pub(super) struct PresentationArgs {
    #[command(flatten)]
    pub(super) appearance: AppearanceArgs,

    /// How much animation to show [default: full]
    #[arg(long, value_enum)]
    pub(super) motion: Option<Motion>,

    /// Step with the page keys of a presenter's remote
    #[arg(long, value_enum, num_args = 0..=1, require_equals = true, default_missing_value = "on", value_name = "WHETHER", hide_possible_values = true)]
    pub(super) remote: Option<Toggle>,

    /// Replay the run whenever its file is saved
    #[arg(long)]
    pub(super) watch: bool,

    #[command(flatten)]
    pub(super) server: ServerArgs,

    #[command(flatten)]
    pub(super) page: PageArgs,
}

/// The options that let phones and programs take part in what a screen shows.
#[derive(Debug, clap::Args)]
pub(super) struct ServerArgs {
    /// Also serve HTTP; with --serve=lan, phones can join
    #[arg(long, num_args = 0..=1, require_equals = true, default_missing_value = "", value_name = "ADDR", value_parser = edition::parse_address)]
    pub(super) serve: Option<SocketAddr>,

    /// The access code with which a class joins [default: a new one each time]
    #[arg(long, requires = "serve", value_name = "WORD", value_parser = edition::parse_join_code)]
    pub(super) code: Option<String>,

    /// A host name by which clients reach the server; may be repeated
    #[arg(long, requires = "serve", value_name = "NAME", value_parser = edition::parse_host_name)]
    pub(super) host: Vec<String>,
}

#[derive(Debug, clap::Args)]
pub(super) struct SeedArg {
    /// The seed of all random choices [default: the preset's, or else 0; a quiz or an exam draws one]
    #[arg(id = "seed", long, value_name = "N")]
    pub(super) value: Option<u64>,
}

#[derive(Debug, clap::Args)]
pub(super) struct SetArg {
    /// Change a setting, as in levels=quorum, network.latency=200ms or network.loss=5%; may be repeated
    #[arg(id = "set", long, value_name = "PATH=VALUE")]
    pub(super) values: Vec<String>,
}

/// The option that lifts the limit on work.
#[derive(Debug, Clone, Copy, clap::Args)]
pub(super) struct WorkArg {
    /// Go on beyond the limit on work, which otherwise ends the command within seconds
    #[arg(long)]
    pub(super) no_work_limit: bool,
}

/// The option that makes the user's own code the protocol.
#[derive(Debug, clap::Args)]
pub(super) struct ProgramArgs {
    /// Run this .py file or executable as every replica, without a sandbox
    #[arg(long, value_name = "FILE")]
    pub(super) program: Option<PathBuf>,
}

/// The option that replaces the script of a stage with one of its stories.
#[derive(Debug, Default, Clone, clap::Args)]
pub(super) struct StoryArg {
    /// Play this story of the stage, by its number or name, shrunk if the program fails it
    #[arg(id = "story", long, value_name = "STORY", requires = "program", conflicts_with_all = ["seed", "set"])]
    pub(super) name: Option<String>,
}

/// The option that sets which web page links open.
#[derive(Debug, clap::Args)]
pub(super) struct PageArgs {
    /// The web page that links open [default: `LAGGARD_PAGE`, or else laggard.html]
    #[arg(long, value_name = "URL")]
    pub(super) page: Option<String>,
}

#[derive(Debug, clap::Args)]
pub(super) struct LessonArgs {
    /// The lesson to begin with, by name (quorum) or number, or a part of the course (part2).
    /// If you give several lessons or presets, they open in that order. You can also name their
    /// folder, or list them in a .txt file, one per line [default: where you left off, or part1]
    pub(super) lessons: Vec<String>,
    /// Do the homework of these lessons, and write the file to hand in. Give your name (in quotes if it contains a space), e-mail address or ID number as it appears on the class list
    #[arg(long, value_name = "NAME", requires_all = ["lessons", "seed"], conflicts_with_all = ["watch", "serve"])]
    pub(super) student: Option<laggard_practice::StudentName>,
    #[command(flatten)]
    pub(super) seed: SeedArg,
    /// Use plain lines instead of a screen, for screen readers and pipes
    #[arg(long, conflicts_with_all = SCREEN_OPTIONS)]
    pub(super) linear: bool,
    #[command(flatten)]
    pub(super) presentation: PresentationArgs,
}

#[derive(Debug, clap::Args)]
pub(super) struct CheckArgs {
    /// Built-in names, YAML files, or folders that contain YAML files
    #[arg(required = true)]
    pub(super) presets: Vec<String>,
    #[command(flatten)]
    pub(super) output: OutputArgs,
    #[command(flatten)]
    pub(super) program: ProgramArgs,
    #[command(flatten)]
    pub(super) seed: SeedArg,
    #[command(flatten)]
    pub(super) work: WorkArg,
}

#[derive(Debug, clap::Args)]
pub(super) struct RunArgs {
    /// A built-in name, a YAML file, or - for standard input
    pub(super) preset: String,
    #[command(flatten)]
    pub(super) program: ProgramArgs,
    #[command(flatten)]
    pub(super) story: StoryArg,
    /// Also print each message, and each operation of a workload
    #[arg(short, long, conflicts_with = "quiet")]
    verbose: bool,
    /// Print only the summary
    #[arg(short, long)]
    quiet: bool,
    #[command(flatten)]
    pub(super) output: OutputArgs,
    #[command(flatten)]
    pub(super) seed: SeedArg,
    #[command(flatten)]
    pub(super) set: SetArg,
    #[command(flatten)]
    pub(super) work: WorkArg,
}

impl RunArgs {
    pub(super) fn verbosity(&self) -> Verbosity {
        if self.quiet {
            Verbosity::Quiet
        } else if self.verbose {
            Verbosity::Verbose
        } else {
            Verbosity::Normal
        }
    }
}

#[derive(Debug, clap::Args)]
pub(super) struct WhyArgs {
    /// A built-in name, a YAML file, or - for standard input
    pub(super) preset: String,
    /// A replica (tokyo, tokyo:cart), a cache, a version (v2, cart:v2) or last-read [default: the worst
    /// problem]
    pub(super) what: Option<String>,
    /// The moment of the run, such as 2.5s [default: its end]
    #[arg(long, value_name = "TIME")]
    pub(super) at: Option<String>,
    #[command(flatten)]
    pub(super) set: SetArg,
    #[command(flatten)]
    pub(super) seed: SeedArg,
    /// Try every change that the system supports, and list each with its result
    #[arg(long)]
    pub(super) all: bool,
    /// Print a preset in which the same operations meet faults that cause this anomaly
    #[arg(long, value_name = "ANOMALY", value_parser = risk_parser(), conflicts_with_all = ["what", "all", "format", "program"])]
    pub(super) bad_run: Option<Risk>,
    #[command(flatten)]
    pub(super) output: OutputArgs,
    #[command(flatten)]
    pub(super) program: ProgramArgs,
    #[command(flatten)]
    pub(super) story: StoryArg,
    #[command(flatten)]
    pub(super) work: WorkArg,
}

fn risk_parser() -> impl TypedValueParser<Value = Risk> {
    PossibleValuesParser::new(Risk::ALL.map(Risk::word)).map(|word| {
        let risk = Risk::ALL.into_iter().find(|risk| risk.word() == word);
        risk.expect("the parser accepts only these words")
    })
}

#[derive(Debug, clap::Args)]
pub(super) struct ExportArgs {
    /// A built-in name, a YAML file, or - for standard input
    pub(super) preset: String,

    #[command(flatten)]
    pub(super) program: ProgramArgs,

    #[command(flatten)]
    pub(super) seed: SeedArg,

    #[command(flatten)]
    pub(super) set: SetArg,

    /// Export only the operations on this key, or show this key in a picture (not for shiviz)
    #[arg(long)]
    pub(super) key: Option<String>,

    /// svg: animate the run, with pauses to read the captions (at most 300 kB)
    #[arg(long)]
    pub(super) animate: bool,

    #[command(flatten)]
    pub(super) picture: PictureArgs,

    #[command(flatten)]
    pub(super) page: PageArgs,

    #[command(flatten)]
    pub(super) output: OutputArgs<ExportFormatArg>,
}

/// What a picture or a recording shows.
#[derive(Debug, Default, PartialEq, Eq, clap::Args)]
pub(super) struct PictureArgs {
    /// Where a timeline, an animation or a cast begins [default: 0s]
    #[arg(long, value_name = "TIME")]
    pub(super) from: Option<String>,

    /// The moment of the run, such as 2.5s [default: its end]
    #[arg(long, value_name = "TIME")]
    pub(super) at: Option<String>,

    /// The moment of this sentence or question of the script, counted from 1 as on the screen
    #[arg(long, value_name = "N", value_parser = parse_ordinal, conflicts_with_all = ["at", "act"])]
    pub(super) sentence: Option<NonZeroUsize>,

    /// Show only this act, counted from 1; a change of settings between requests begins a new one
    #[arg(long, value_name = "N", value_parser = parse_ordinal, conflicts_with_all = ["from", "at"])]
    pub(super) act: Option<NonZeroUsize>,

    /// svg, cast: the view [default: the one that the script shows]
    #[arg(long, value_enum)]
    pub(super) view: Option<View>,

    #[command(flatten)]
    pub(super) figure: FigureArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum ExportFormatArg {
    /// Each operation and fault, in the schema `laggard-history/2`
    Json,
    /// A line for each operation
    Csv,
    /// Events for Jepsen, Knossos and `laggard judge`
    Edn,
    /// Every event with its vector clock, for ShiViz
    Shiviz,
    /// A figure of one moment, or an animation of the screen
    Svg,
    /// A recording for terminal players (asciicast 2)
    Cast,
    /// A link that opens the preset in the web page
    Link,
}

fn parse_ordinal(text: &str) -> Result<NonZeroUsize, &'static str> {
    text.parse()
        .map_err(|_| "write a whole number, counted from 1")
}
