//! The arguments of `laggard grade`.

use std::path::PathBuf;

use clap::ValueEnum;

use crate::cli::threads::threads_parser;

const HELP: &str = "\
For homework, a submission is the file that `laggard lesson part1 --student NAME
--seed N` writes. For a challenge, it is a YAML file with steps.

Examples:
  laggard grade part1 answers/ --seed 2027 --format csv    a table for the folder
  laggard grade challenge.yaml --seeds ann ben             the seeds of a challenge
  laggard grade challenge.yaml answers/                    the answers to it

Exit status: 0 all pass, 1 some fail or are refused, 2 the challenge or the arguments are wrong.";

#[derive(Debug, clap::Args)]
#[command(after_help = HELP)]
pub(crate) struct GradeArgs {
    /// A part of the course (part1), a lesson, a .txt list of lessons, or a challenge
    #[arg(value_name = "HOMEWORK")]
    pub(crate) challenge: String,
    /// Files, or folders with .yaml and .yml files at any depth
    #[arg(required_unless_present = "seeds")]
    pub(crate) submissions: Vec<PathBuf>,
    /// For a challenge, only print the seed of each of these students. Exits with 1 if the solution fails with one of them
    #[arg(long, value_name = "NAME", num_args = 1.., conflicts_with_all = ["submissions", "seed", "names"])]
    pub(crate) seeds: Vec<String>,
    /// The seed that you gave the students [default: 0, or for a challenge each student's own]
    #[arg(long, value_name = "N")]
    pub(crate) seed: Option<u64>,
    /// Where the name of a student comes from
    #[arg(long, value_enum, value_name = "FROM", default_value_t = NameSource::File)]
    pub(crate) names: NameSource,
    /// How to write the results
    #[arg(long, value_enum, default_value_t = GradeFormat::Table)]
    pub(crate) format: GradeFormat,
    /// The number of threads, which does not change the result [default: one for each core]
    #[arg(long, value_name = "N", value_parser = threads_parser())]
    pub(crate) threads: Option<u16>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum NameSource {
    /// The name of the file, as in ann.yaml
    File,
    /// The name of the folder, as in ann/answer.yaml
    Folder,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum GradeFormat {
    /// For people
    Table,
    /// For spreadsheets (RFC 4180)
    Csv,
}
