//! The arguments of `laggard grade`.

use std::path::PathBuf;

use clap::ValueEnum;

use crate::cli::threads::threads_parser;

const HELP: &str = "\
A submission is the file that `laggard lesson part1 --student NAME
--seed N` writes.

For `lab`, a submission is a program, as for --program. It must pass each stage
with ten seeds, from --seed on. In a folder, only .py files are run. A .txt list
of presets without problems names other stages. There is no sandbox: the
programs can do all that you can, so grade them in a container.

Examples:
  laggard grade part1 answers/ --seed 2027 --format csv    a table for the folder
  laggard grade lab replica.py                             all stages of the lab

Exit status: 0 all pass, 1 some fail or are refused, 2 an argument is wrong.";

#[derive(Debug, clap::Args)]
#[command(after_help = HELP)]
pub(crate) struct GradeArgs {
    /// A part of the course (part1), a lesson, `lab`, or a .txt list of lessons or stages
    pub(crate) homework: String,
    /// Files, or folders with files at any depth
    #[arg(required = true)]
    pub(crate) submissions: Vec<PathBuf>,
    /// The seed that you gave the students, or the first of the ten seeds of the lab
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub(crate) seed: u64,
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
