//! The arguments of `laggard staleness`.

use std::path::PathBuf;

use clap::{ArgGroup, builder::PossibleValuesParser, value_parser};
use laggard_explain::statistics::PUBLISHED_FITS;
use laggard_preset::{file::LatencyUnit, latencies::parse_unit};
use laggard_sim::{
    Probability, SimDuration,
    units::{UnitError, parse_duration, parse_share},
};

use crate::cli::{
    args::{OutputArgs, SeedArg, SetArg},
    native::threads::ThreadsArg,
};

const HELP: &str = "\
The model is probabilistically bounded staleness (Bailis et al., VLDB 2012): a
leaderless store sends each write to N replicas and waits for W of them, and a
read waits for R. docs/staleness.md lists the supported file formats.

A preset is also simulated 10,000 times, or fewer with more than 5 replicas.
--runs 0 skips that. JSON has times in milliseconds, and chances from 0 to 1.

  laggard staleness --file ping.txt
  laggard staleness --fit lnkd-disk -r 2 --after 0s,10ms
  laggard staleness quorum --set levels=one";

#[derive(Debug, clap::Args)]
#[command(after_help = HELP, group = ArgGroup::new("latencies").required(true))]
pub(crate) struct StalenessArgs {
    /// Take the latencies, N and the consistency levels from a preset, and compare simulated runs
    /// with the estimate
    #[arg(group = "latencies", conflicts_with_all = ["replicas", "read", "write"])]
    pub(crate) preset: Option<String>,
    /// Take round-trip times from the output of a tool such as ping, pgbench or Prometheus; use -
    /// for standard input
    #[arg(long, group = "latencies", conflicts_with = "set")]
    pub(crate) file: Option<PathBuf>,
    /// Take the latencies from a fitted distribution published by Bailis et al.
    #[arg(long, group = "latencies", conflicts_with = "set", value_name = "NAME", value_parser = PossibleValuesParser::new(PUBLISHED_FITS.iter().map(|fit| fit.name)))]
    pub(crate) fit: Option<String>,

    /// The unit of the times, if the file does not specify one: ns, us, ms or s
    #[arg(long, conflicts_with_all = ["preset", "fit"], value_parser = parse_unit)]
    pub(crate) unit: Option<LatencyUnit>,
    /// The series to use if the file contains several; give its name or part of its name
    #[arg(long, conflicts_with_all = ["preset", "fit"], value_name = "NAME")]
    pub(crate) series: Option<String>,
    /// The outward trip's share of each round trip [default: 50%, with the range for 20% to 80%]
    #[arg(long, conflicts_with_all = ["preset", "fit", "back"], value_name = "SHARE", value_parser = share)]
    pub(crate) there: Option<Probability>,
    /// A file of one-way times for the return trip. --file then gives the outward trip, and may be the same file
    #[arg(long, conflicts_with_all = ["preset", "fit"], value_name = "FILE")]
    pub(crate) back: Option<PathBuf>,

    /// N: the number of replicas of each key
    #[arg(short = 'n', long, value_name = "N", default_value_t = 3, value_parser = value_parser!(u8).range(1..=16))]
    pub(crate) replicas: u8,
    /// R: the number of replicas that a read waits for
    #[arg(short, long, value_name = "R", default_value_t = 1, value_parser = value_parser!(u8).range(1..=16))]
    pub(crate) read: u8,
    /// W: the number of replicas that a write waits for
    #[arg(short, long, value_name = "W", default_value_t = 1, value_parser = value_parser!(u8).range(1..=16))]
    pub(crate) write: u8,
    #[command(flatten)]
    pub(in crate::cli) set: SetArg,

    /// How long after a write is acknowledged the reads begin, such as 0s,10ms [default: until the
    /// target probability is reached]
    #[arg(long, value_name = "TIMES", value_delimiter = ',', value_parser = |text: &str| parse_duration(&text.to_ascii_lowercase()).map(SimDuration))]
    pub(crate) after: Vec<SimDuration>,
    /// The target probability of a fresh read; also used as the percentile for latencies
    #[arg(long, value_name = "SHARE", default_value = "99.9%", value_parser = chance)]
    pub(crate) chance: Probability,
    /// The number of trials of the model [default: 10,000,000; for a preset 300,000 / N]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1_000..=2_000_000_000))]
    pub(crate) trials: Option<u32>,
    /// The largest number of runs to simulate
    #[arg(long, conflicts_with_all = ["file", "fit"], value_name = "N")]
    pub(crate) runs: Option<u32>,
    #[command(flatten)]
    pub(in crate::cli) seed: SeedArg,
    #[command(flatten)]
    pub(crate) threads: ThreadsArg,
    #[command(flatten)]
    pub(crate) output: OutputArgs,
}

/// The reason why a percentage is refused.
#[derive(Debug, thiserror::Error)]
enum ShareError {
    #[error(transparent)]
    Malformed(#[from] UnitError),
    #[error("a share cannot exceed 100%")]
    TooLarge,
    #[error("a chance must be above 0% and below 100%")]
    Certain,
}

fn share(text: &str) -> Result<Probability, ShareError> {
    Probability::new(parse_share(text)?).ok_or(ShareError::TooLarge)
}

/// Parses a probability other than 0% and 100%, because no number of trials can show certainty.
fn chance(text: &str) -> Result<Probability, ShareError> {
    let chance = share(text)?;
    if chance == Probability::NEVER || chance == Probability::ALWAYS {
        return Err(ShareError::Certain);
    }
    Ok(chance)
}
