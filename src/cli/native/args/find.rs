//! The arguments of `laggard find`.

use std::path::PathBuf;

use laggard_term::shell::shell_quote;

use crate::cli::{args::ProgramArgs, native::threads::threads_parser};

pub(crate) const DEFAULT_RUNS: u64 = 100_000;
/// Each event of a program's run is a call to another process, so these runs are much slower.
pub(crate) const DEFAULT_PROGRAM_RUNS: u64 = 1_000;

fn help() -> String {
    let [violated, lost, stale] =
        ["violated: monotonic_reads", "lost write", "stale read"].map(shell_quote);
    format!("\
The search keeps the preset's system, cluster, network, clients and data. It ignores the script, lesson, workload and
expectations.

  laggard find {violated} favorite-color
  laggard find {lost} redis-failover --faults partition
  laggard find {stale} quorum --set levels=quorum --faults none
  laggard find {stale} lab-1 --program replica.py

Exit status: 0 found, 1 not found (which proves nothing), 2 invalid input, 3 the program given with --program failed.")
}

#[derive(Debug, clap::Args)]
#[command(after_help = help())]
pub(crate) struct FindArgs {
    /// What to search for. This is either an anomaly (stale read, lost write, split brain,
    /// unavailable, not linearizable, read your writes, monotonic reads, monotonic writes, writes
    /// follow reads) or a condition like those under `expect` in a preset
    pub(crate) goal: String,
    /// A built-in name, a YAML file, or - for standard input
    pub(crate) preset: String,
    #[command(flatten)]
    pub(in crate::cli) code: ProgramArgs,
    /// Override a setting of the preset, such as levels=quorum; may be repeated
    #[arg(long, value_name = "PATH=VALUE")]
    pub(crate) set: Vec<String>,
    /// The faults that a script may inject: none, or any of
    /// partition,crash,freeze,skew,promote,destroy [default: all]
    #[arg(long, value_name = "LIST", value_delimiter = ',')]
    pub(crate) faults: Vec<String>,
    /// Give up after this many runs [default: 100000, or 1000 with --program]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(1..))]
    pub(crate) runs: Option<u64>,
    /// Search with this seed instead of the preset's
    #[arg(long, value_name = "N")]
    pub(crate) seed: Option<u64>,
    /// The number of threads, which does not change the result [default: one for each core]
    #[arg(long, value_name = "N", value_parser = threads_parser())]
    pub(crate) threads: Option<u16>,
    /// A new file for the resulting preset, or - for standard output [default: PRESET-GOAL.yaml]
    #[arg(short, long, value_name = "FILE")]
    pub(crate) output: Option<PathBuf>,
}
