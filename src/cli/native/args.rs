//! All subcommands of the installed program, and the arguments of those that the web page lacks.

mod find;
mod grade;
mod judge;
mod staleness;
mod sweep;

use std::{net::SocketAddr, path::PathBuf};

use clap::{Parser, Subcommand, ValueEnum};
use clap_complete::Shell;
use laggard_http::{parse_address, parse_host_name, parse_join_code};

pub(super) use self::{
    find::{DEFAULT_PROGRAM_RUNS, DEFAULT_RUNS, FindArgs},
    grade::{GradeArgs, GradeFormat},
    judge::{JudgeArgs, JudgeFormat},
    staleness::StalenessArgs,
    sweep::{SweepArgs, SweepCommand, SweepFormatArg, WhySeedsArgs},
};
use self::{
    judge::JUDGE_HELP,
    sweep::{SWEEP_HELP, WHY_HELP},
};
use super::command_group::CommandGroup;
use crate::cli::args::{
    AppearanceArgs, CheckArgs, ExportArgs, LessonArgs, OutputArgs, OutputFileArg, PageArgs,
    PlayArgs, PresentationArgs, RunArgs, ScreenArgs, SeedArg, SetArg,
};

const SETTINGS_HELP: &str = "\
The options --theme, --color, --glyphs, --motion, --mouse and --remote
can also be set in the environment (LAGGARD_THEME=light), or in the file
$XDG_CONFIG_HOME/laggard/config.yaml or ~/.config/laggard/config.yaml
(`theme: light`). Flags override the environment, which overrides the file.

LAGGARD_LOG=FILE writes a log of connections and requests to FILE.

The manual is the folder docs/. It is in the archive and in the source, and a
package installs it under share/doc/laggard.";

pub(super) const STATUS_HELP: &str = "\
Exit status: 0 all expectations hold, 1 some do not, 2 the input is invalid,
3 the answer is unknown.";

const EXPORT_HELP: &str = "\
The same preset and seed always give identical output. The whole run is held in
memory. An animation or a recording ends at --at, and the theme `auto` is dark.

In EDN, a key with plain values becomes a register. Values are pairs
[key value], unless --key selects one key. Counters, and reads that returned
siblings, are rejected, because no model can express them.

Exit status: 0 success, 2 invalid input, 3 the run was cut off. Use
`laggard check` to test the preset's expectations.";

/// A laboratory for eventual consistency: watch replicas disagree and converge.
#[derive(Debug, Parser)]
#[command(
    name = "laggard",
    version,
    max_term_width = 80,
    args_conflicts_with_subcommands = true
)]
#[command(after_long_help = format!("{SETTINGS_HELP}\n\n{STATUS_HELP}"))]
pub(in crate::cli) struct Args {
    #[command(flatten)]
    pub(super) screen: ScreenArgs,

    #[command(subcommand)]
    pub(super) command: Option<CliCommand>,
}

impl Args {
    /// Returns the options of the screen or of `--linear`, or `None` for a command that opens
    /// neither.
    pub(super) fn presentation(&mut self) -> Option<&mut PresentationArgs> {
        match &mut self.command {
            None => Some(&mut self.screen.presentation),
            Some(CliCommand::Lesson(lesson)) => Some(&mut lesson.presentation),
            Some(_) => None,
        }
    }
}

// The first paragraph of each doc comment is the command's line in `laggard --help`.
#[derive(Debug, Subcommand)]
pub(super) enum CliCommand {
    /// List the built-in presets, or search them by keyword
    #[command(display_order = CommandGroup::Explore.order())]
    List {
        /// Words that must all appear in a preset's name, title, settings or script
        words: Vec<String>,
        #[command(flatten)]
        output: OutputArgs,
    },

    /// Run a preset without a screen and check its expectations
    #[command(display_order = CommandGroup::Explore.order())]
    Run(RunArgs),

    /// Explain what went wrong in a run, and test the fixes
    #[command(display_order = CommandGroup::Explore.order(), after_help = WHY_HELP)]
    Why(WhySeedsArgs),

    /// Play as the network: lose a write, then stop your own attack
    ///
    /// See docs/play.md.
    #[command(display_order = CommandGroup::Explore.order())]
    Play(PlayArgs),

    /// Run a preset in real time as an HTTP server, without a screen
    ///
    /// See docs/http.md.
    #[command(display_order = CommandGroup::Explore.order())]
    Serve(ServeArgs),

    /// Compare the documented defaults of real systems
    ///
    /// Given the name of a system, this command also prints the source of each default.
    #[command(display_order = CommandGroup::Explore.order())]
    Systems {
        /// The name of a system, as in the `system` setting of a preset
        name: Option<String>,
        #[command(flatten)]
        output: OutputArgs,
    },

    /// Take the course, from one write to real systems
    ///
    /// The course is divided into parts of at most 45 minutes. Press n for the next sentence
    /// and N for the previous one. After the last sentence, n opens the next lesson.
    #[command(display_order = CommandGroup::Teach.order())]
    Lesson(LessonArgs),

    /// Show the speaker's notes in a second terminal
    ///
    /// The notes follow the open lesson: what to say, what comes next, and which answer is right.
    #[command(display_order = CommandGroup::Teach.order())]
    Notes {
        #[command(flatten)]
        appearance: AppearanceArgs,
    },

    /// Write a handout, slides, an exam or a Moodle quiz
    #[command(display_order = CommandGroup::Teach.order())]
    Handout(HandoutArgs),

    /// Create a first lesson or a replica of your own to edit
    ///
    /// If the name ends in .py, the file is a replica template for use with --program. For lessons,
    /// see docs/writing-lessons.md.
    #[command(display_order = CommandGroup::Teach.order())]
    New {
        /// The file to create; it must not already exist [default: my-lesson.yaml]
        name: Option<String>,
    },

    /// Find mistakes in presets, and test their claims and expectations
    #[command(display_order = CommandGroup::Teach.order())]
    Check(CheckArgs),

    /// Grade the homework or the programs that students hand in
    ///
    /// See docs/grading.md.
    #[command(display_order = CommandGroup::Teach.order())]
    Grade(GradeArgs),

    /// Search for a short script in which something goes wrong
    ///
    /// The script is saved as a preset. See docs/find.md.
    #[command(display_order = CommandGroup::Analyse.order())]
    Find(FindArgs),

    /// Run combinations of settings over many seeds
    ///
    /// A sweep uses all cores, and several machines can each run one shard of it.
    #[command(display_order = CommandGroup::Analyse.order(), after_help = SWEEP_HELP)]
    Sweep(SweepArgs),

    /// Estimate the chance of a fresh read some time after a write
    ///
    /// The latencies come from a preset, a file of measurements, or a published fit.
    #[command(display_order = CommandGroup::Analyse.order())]
    Staleness(StalenessArgs),

    /// Check the consistency of a textbook's or a recorded history
    ///
    /// The checker searches for an order of the operations that explains every result.
    #[command(display_order = CommandGroup::Analyse.order(), after_help = JUDGE_HELP)]
    Judge(JudgeArgs),

    /// Write a run as a history, a picture, a recording or a link
    #[command(display_order = CommandGroup::Files.order(), after_help = EXPORT_HELP)]
    Export(ExportArgs),

    /// Print shell completions, the manual page or the schema of presets
    #[command(subcommand, display_order = CommandGroup::Files.order())]
    Util(UtilCommand),
}

#[derive(Debug, Subcommand)]
pub(super) enum UtilCommand {
    /// Print a completion script for a shell
    Completions {
        shell: Shell,
        #[command(flatten)]
        file: OutputFileArg,
    },
    /// Print the manual page
    Man(OutputFileArg),
    /// Print the JSON Schema of presets, for editors
    Schema(OutputFileArg),
}

#[derive(Debug, clap::Args)]
#[command(mut_arg("set", |set| set.requires("preset")))]
pub(super) struct ServeArgs {
    /// A built-in name, a YAML file, or - for standard input
    #[arg(required_unless_present = "resume")]
    pub(super) preset: Option<String>,
    /// Where to listen: a port, an address and a port, or `lan` to let other machines join with an
    /// access code
    #[arg(value_name = "ADDR", value_parser = parse_address)]
    pub(super) address: Option<SocketAddr>,
    /// The access code with which a class joins [default: a new one each time]
    #[arg(long, value_name = "WORD", value_parser = parse_join_code)]
    pub(super) code: Option<String>,
    /// A host name by which clients reach the server; may be repeated
    #[arg(long, value_name = "NAME", value_parser = parse_host_name)]
    pub(super) host: Vec<String>,
    /// Advance time only while a request is waiting, so that the same requests always get the same
    /// responses
    #[arg(long)]
    pub(super) when_asked: bool,
    /// Resume the last session (or the last session of PRESET) with the same address and access
    /// codes
    #[arg(long)]
    pub(super) resume: bool,
    #[command(flatten)]
    pub(super) seed: SeedArg,
    #[command(flatten)]
    pub(super) set: SetArg,
}

#[derive(Debug, clap::Args)]
pub(super) struct HandoutArgs {
    /// The name or number of a lesson, a part of the course (part1), a list of lessons (.txt), a built-in preset, a YAML file, or - for standard input
    pub(super) lesson: String,

    /// Write the answers and their explanations instead of the questions
    #[arg(long)]
    pub(super) answers: bool,

    /// Write N versions of an exam from the practice problems; its key needs --answers and the same --seed
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1_000), conflicts_with_all = ["cases", "page", "playable"])]
    pub(super) versions: Option<u16>,

    /// The number of cases of each problem in a Moodle quiz [default: 20]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1_000))]
    pub(super) cases: Option<u16>,

    /// Write a copy of the given web page (laggard.html) that opens the lesson and works offline
    #[arg(long, value_name = "PAGE.html", conflicts_with_all = ["answers", "cases", "format", "page"])]
    pub(super) playable: Option<PathBuf>,

    #[command(flatten)]
    pub(super) page: PageArgs,

    #[command(flatten)]
    pub(super) seed: SeedArg,

    #[command(flatten)]
    pub(super) output: OutputArgs<HandoutFormatArg>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(super) enum HandoutFormatArg {
    /// Printable text, with pictures drawn in characters
    Markdown,
    /// A web page with pictures in colour, which becomes slides when it is printed in landscape
    Html,
    /// Moodle XML for a question bank, with many cases of each practice problem
    Moodle,
}
