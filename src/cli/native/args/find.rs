//! The arguments of `laggard find`.

use laggard_support::shell::shell_quote;

use crate::cli::{
    args::{OutputFileArg, ProgramArgs, SeedArg, SetArg},
    native::threads::ThreadsArg,
};

pub(crate) const DEFAULT_RUNS: u64 = 100_000;
/// Each event of a program's run is a call to another process, so these runs are much slower.
pub(crate) const DEFAULT_PROGRAM_RUNS: u64 = 1_000;

fn help() -> String {
    let [violated, lost, stale] =
        ["violated: monotonic_reads", "lost write", "stale read"].map(shell_quote);
    format!("\
The search keeps the preset's system, cluster, network, clients and data. It
ignores the script, lesson, workload and expectations. By default, it gives up
after {DEFAULT_RUNS} runs, or {DEFAULT_PROGRAM_RUNS} with --program, and writes PRESET-GOAL.yaml. It
never replaces a file.

  laggard find {violated} favorite-color
  laggard find {lost} redis-failover --faults partition
  laggard find {stale} quorum --set levels=quorum --faults none
  laggard find {stale} lab-1 --program replica.py

Exit status: 0 found, 1 not found (which proves nothing), 2 invalid input, 3 the program given with --program failed.")
}

#[derive(Debug, clap::Args)]
#[command(after_help = help())]
pub(crate) struct FindArgs {
    /// What to search for. This is either an anomaly (stale read, lost write, lost update, split
    /// brain, failed request, not linearizable, not sequential, not causal, not pram, read your
    /// writes, monotonic reads, monotonic writes, writes follow reads) or a condition like those
    /// under `expect` in a preset
    pub(crate) goal: String,
    /// A built-in name, a YAML file, or - for standard input
    pub(crate) preset: String,
    #[command(flatten)]
    pub(in crate::cli) program: ProgramArgs,
    #[command(flatten)]
    pub(in crate::cli) set: SetArg,
    /// The faults that a script may inject: none, or any of
    /// partition,crash,freeze,skew,promote,destroy [default: all]
    #[arg(long, value_name = "LIST", value_delimiter = ',')]
    pub(crate) faults: Vec<String>,
    /// The largest number of runs to simulate
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) runs: Option<u32>,
    #[command(flatten)]
    pub(in crate::cli) seed: SeedArg,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    #[command(flatten)]
    pub(crate) file: OutputFileArg,
}
