//! The arguments of `laggard grade`.

use std::path::PathBuf;

use clap::ValueEnum;

use crate::cli::threads::threads_parser;

const HELP: &str = "\
A submission is a YAML file with steps, or a session saved with :save. Only its
steps are played, in the challenge's cluster. Each student's seed is computed
from the challenge's seed and the student's name, such as ann for ann.yaml.

  laggard grade challenge.yaml --seeds ann ben     the seeds to hand out
  laggard challenge.yaml --seed N                  a student tries it on the screen
  laggard grade challenge.yaml answers/ --format csv > grades.csv

Exit status: 0 all pass, 1 some fail or are refused, 2 the challenge or the arguments are wrong.";

#[derive(Debug, clap::Args)]
#[command(after_help = HELP)]
pub(crate) struct GradeArgs {
    /// A preset with `play.actions`
    pub(crate) challenge: String,
    /// Files, or folders with .yaml and .yml files at any depth
    #[arg(required_unless_present = "seeds")]
    pub(crate) submissions: Vec<PathBuf>,
    /// Only print the seed of each of these students. Exits with 1 if the solution fails with one of them
    #[arg(long, value_name = "NAME", num_args = 1.., conflicts_with_all = ["submissions", "seed", "names"])]
    pub(crate) seeds: Vec<String>,
    /// Use this seed for all students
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
