//! The arguments of `laggard grade`.

use std::path::PathBuf;

use clap::ValueEnum;

use crate::cli::{
    args::{OutputArgs, SeedArg},
    native::threads::ThreadsArg,
};

const HELP: &str = "\
For homework, a submission is the file that a student creates with
`laggard lesson part1 --student NAME --seed N`. Unpack the download from Moodle
or Canvas, and grade that folder. Give the same --seed as the students. For
Moodle, use the assignment's grading worksheet as the class list.

For `lab` and `lab-part2`, a submission is a program like those that --program
runs, with its modules. It earns the points of each stage that it passes with
its aimed stories, and with ten seeds and ten random stories, starting at --seed.
In a folder, only .py files are run. Any preset with checks and without practice
problems is a stage, and a .txt file can list several. Each program runs in a
folder of its own. On Linux, it is denied your files and the network.

Examples:
  laggard grade part1 answers/ --seed 2027    grade every file in the folder
  laggard grade part1 answers/ --seed 2027 --class-list class.csv -o marks.csv
  laggard grade part1 late/ --seed 2027 --class-list class.csv -o marks.csv
  laggard grade lab replica.py                run the first part of the lab
  laggard grade my-stage.yaml replica.py      run a stage of your own

The exit status is 0 if every submission passes, 2 if an argument is invalid,
and 1 if a submission fails or its mark cannot be given or entered.";

#[derive(Debug, clap::Args)]
#[command(after_help = HELP)]
pub(crate) struct GradeArgs {
    /// What was set: a part of the course (part1), a lesson, `lab`, `lab-part2`, a stage, or a .txt file that lists lessons or stages
    pub(crate) homework: String,
    /// The submitted files, or folders that contain them at any depth
    #[arg(required = true)]
    pub(crate) submissions: Vec<PathBuf>,
    #[command(flatten)]
    pub(in crate::cli) seed: SeedArg,
    /// Add a column of marks to this CSV file from Moodle or Canvas, and print the result. The report then goes to standard error
    #[arg(long, value_name = "FILE")]
    pub(crate) class_list: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) output: OutputArgs<GradeFormat>,
    /// Write a feedback sheet for each student's homework into this folder
    #[arg(long, value_name = "FOLDER")]
    pub(crate) sheets: Option<PathBuf>,
    /// Let the programs use your files and the network. A system that cannot confine them needs this to grade several files
    #[arg(long)]
    pub(crate) unconfined: bool,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum GradeFormat {
    /// Aligned columns
    Text,
    /// CSV for a spreadsheet (RFC 4180)
    Csv,
    /// An array with an object for each submission
    Json,
}
