//! The arguments of `laggard why --seeds`, `sweep` and `sweep merge`.

use std::path::PathBuf;

use clap::{
    ValueEnum,
    builder::{PossibleValuesParser, TypedValueParser},
};
use laggard_explain::statistics::Figure;
use laggard_search::sweep::{SeedRange, ShardIndex, SweepAxis};

use crate::cli::{
    args::{OutputArgs, ProgramArgs, SetArg, WhyArgs},
    native::threads::ThreadsArg,
};

pub(crate) const WHY_HELP: &str = "\
To try a fix, add its options to `laggard run PRESET`. docs/why.md explains the
answer, and docs/many-runs.md the table of --seeds.

Exit status: 0 success, 2 invalid input, 3 no answer within the limit on work.";

pub(crate) const SWEEP_HELP: &str = "\
The output does not depend on the number of threads. docs/many-runs.md explains
the columns, and gives job files for Slurm, Kubernetes, GNU parallel, Dask and
Ray.

Exit status: 0 the sweep is complete, even if expectations failed; 1 it failed,
and a second attempt may succeed; 2 the input is invalid; 130 or 143 a signal
stopped it.";

#[derive(Debug, clap::Args)]
pub(crate) struct SeedsArg {
    /// Repeat the run with many seeds: a count such as 100, or a range such as 101..200
    #[arg(id = "seeds", long, value_name = "SEEDS")]
    pub(crate) value: Option<SeedRange>,
}

#[derive(Debug, clap::Args)]
#[command(
    mut_arg("threads", |threads| threads.requires("seeds")),
    mut_arg("seeds", |seeds| seeds.conflicts_with("bad_run"))
)]
pub(crate) struct WhySeedsArgs {
    #[command(flatten)]
    pub(in crate::cli) question: WhyArgs,
    #[command(flatten)]
    pub(crate) seeds: SeedsArg,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
}

#[derive(Debug, clap::Args)]
#[command(
    args_conflicts_with_subcommands = true,
    subcommand_negates_reqs = true,
    disable_help_subcommand = true
)]
#[command(mut_arg("seeds", |seeds| seeds.default_value("1000")))]
pub(crate) struct SweepArgs {
    #[command(subcommand)]
    pub(crate) command: Option<SweepCommand>,
    /// A built-in name, a YAML file, or - for standard input
    #[arg(required = true)]
    pub(crate) preset: Option<String>,
    #[command(flatten)]
    pub(in crate::cli) set: SetArg,
    #[command(flatten)]
    pub(crate) seeds: SeedsArg,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    #[command(flatten)]
    pub(in crate::cli) program: ProgramArgs,
    /// A setting (as for --set) and the values to try. If the option is repeated, every combination
    /// is run
    #[arg(long, value_name = "PATH=A,B,C")]
    pub(crate) over: Vec<SweepAxis>,
    /// Run only shard I of N, which covers every Nth seed. Shards may be numbered from 0 or from 1
    #[arg(long, value_name = "I/N")]
    pub(crate) shard: Option<ShardIndex>,
    /// Save the runs in this folder, so that the same command can resume after an interruption
    // A shard does not record its program, so a resumed sweep could mix the runs of two programs.
    #[arg(long, value_name = "FOLDER", conflicts_with = "program")]
    pub(crate) checkpoint: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) result: SweepOutputArgs,
}

#[derive(Debug, clap::Subcommand)]
pub(crate) enum SweepCommand {
    /// Join the shards of a sweep into one table or file
    ///
    /// If any shards are missing, the command lists them and exits with status 1.
    Merge(MergeArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct MergeArgs {
    /// The folder that `sweep --checkpoint` wrote, or files from that folder
    #[arg(required = true, value_name = "FOLDER")]
    pub(crate) paths: Vec<PathBuf>,
    #[command(flatten)]
    pub(crate) result: SweepOutputArgs,
}

#[derive(Debug, clap::Args)]
pub(crate) struct SweepOutputArgs {
    #[command(flatten)]
    pub(crate) output: OutputArgs<SweepFormatArg>,
    /// The figure to plot [default: the first one that differs between the settings]
    #[arg(long, value_name = "FIGURE", value_parser = figure_parser())]
    pub(crate) plot: Option<Figure>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum SweepFormatArg {
    /// A line for each setting, and a plot
    Text,
    /// A line for each run
    Csv,
    /// A line of JSON for each run, which is the default for a shard
    Json,
    /// The plot
    Svg,
}

fn figure_parser() -> impl TypedValueParser<Value = Figure> {
    PossibleValuesParser::new(Figure::all().map(|figure| figure.name)).try_map(|name| {
        Figure::all()
            .find(|figure| figure.name == name)
            .ok_or("not one of them")
    })
}
