//! The arguments of `laggard-postgres`.

use std::{ffi::OsString, path::PathBuf, time::Duration};

use clap::{Parser, ValueEnum};

const HELP: &str = "\
Examples:
  laggard-postgres -- pytest     list the reads that race with the replica
  laggard-postgres --server postgresql://app@localhost -- pytest
                                 the same for tests that roll back

The command runs with DATABASE_URL and DATABASE_REPLICA_URL set.
See docs/with-postgres.md.

Exit status: that of the command if it fails. Otherwise 0 no races, 1 races,
2 the servers or the command did not start, 3 the run was inconclusive.";

/// Find a command's stale reads, using a real replica that lags.
#[derive(Debug, Parser)]
#[command(version, max_term_width = 80, after_help = HELP, arg_required_else_help = true)]
pub(super) struct Args {
    /// The program to run, and its arguments
    #[arg(required = true, trailing_var_arg = true)]
    pub(super) command: Vec<OsString>,

    /// Use this running server instead of starting new ones; intended for tests that roll back
    #[arg(long, value_name = "URL")]
    #[arg(conflicts_with_all = ["lag", "max_lag", "answer", "init", "bin", "set"])]
    pub(super) server: Option<String>,

    /// Make the replica lag by a fixed time, such as 200ms [default: hold commits back until the
    /// replica is told to catch up]
    #[arg(long, value_name = "TIME", value_parser = parse_lag)]
    pub(super) lag: Option<Duration>,

    /// Hold a commit back for at most this long, such as 2s
    #[arg(long, value_name = "TIME", value_parser = parse_lag)]
    #[arg(conflicts_with = "lag")]
    pub(super) max_lag: Option<Duration>,

    /// Which answers the replica gives [default: fresh]
    #[arg(long, value_enum)]
    pub(super) answer: Option<AnswerArg>,

    /// Also pass an address in this environment variable, as in READ_URL=replica; may be repeated
    #[arg(long, value_name = "NAME=primary|replica", value_parser = parse_variable)]
    #[expect(clippy::doc_markdown, reason = "the comment is printed as help")]
    pub(super) env: Vec<AddressVariable>,

    /// Listen on these ports, as in 5432,5433 [default: any free ones]
    #[arg(long, value_name = "PRIMARY,REPLICA", value_parser = parse_ports)]
    pub(super) ports: Option<[u16; 2]>,

    /// Set a configuration parameter on the servers, as in timezone=UTC; may be repeated
    #[arg(long, value_name = "NAME=VALUE")]
    pub(super) set: Vec<String>,

    /// Run this SQL on the primary first
    #[arg(long, value_name = "FILE")]
    pub(super) init: Option<PathBuf>,

    /// The folder that contains PostgreSQL's executables [default: search for it]
    #[arg(long, value_name = "FOLDER")]
    pub(super) bin: Option<PathBuf>,

    /// Tolerate the races whose fingerprints are listed in this file
    #[arg(long, value_name = "FILE")]
    pub(super) accept: Option<PathBuf>,

    /// Show the values in each statement, although they may include private data
    #[arg(long)]
    pub(super) values: bool,

    /// Also write the result to this file; may be repeated
    #[arg(short, long, value_name = "FILE")]
    pub(super) output: Vec<PathBuf>,

    /// The format of the result [default: what the extension of -o implies]
    #[arg(long, value_enum, requires = "output")]
    pub(super) format: Option<FormatArg>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(super) enum FormatArg {
    /// The complete report (.json)
    Json,
    /// A report for a CI service (.xml)
    Junit,
    /// The first race, as a preset for `laggard why` (.yaml)
    Preset,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
pub(super) enum AnswerArg {
    /// Answer as if there were no lag, so that one run finds all races
    Fresh,
    /// Return the old rows, to show which races cause harm and which are handled
    Stale,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum PortArg {
    Primary,
    Replica,
}

/// An environment variable that gets the connection string of one port.
#[derive(Debug, Clone)]
pub(super) struct AddressVariable {
    pub(super) name: String,
    pub(super) port: PortArg,
}

#[derive(Debug, thiserror::Error)]
#[error("write NAME=primary or NAME=replica")]
struct InvalidVariable;

fn parse_variable(text: &str) -> Result<AddressVariable, InvalidVariable> {
    let (name, port) = match text.split_once('=') {
        Some(("", _)) => return Err(InvalidVariable),
        Some((name, "primary")) => (name, PortArg::Primary),
        Some((name, "replica")) => (name, PortArg::Replica),
        _ => return Err(InvalidVariable),
    };
    Ok(AddressVariable {
        name: name.to_owned(),
        port,
    })
}

#[derive(Debug, thiserror::Error)]
#[error("write a time such as 200ms or 3s")]
struct InvalidLag;

fn parse_lag(text: &str) -> Result<Duration, InvalidLag> {
    // A longer time could overflow when it is added to the clock.
    const MAX_LAG: Duration = Duration::from_nanos(u64::MAX);

    match humantime::parse_duration(text) {
        Ok(lag) if lag <= MAX_LAG => Ok(lag),
        _ => Err(InvalidLag),
    }
}

#[derive(Debug, thiserror::Error)]
#[error("write two different ports, as in 5432,5433")]
struct InvalidPorts;

fn parse_ports(text: &str) -> Result<[u16; 2], InvalidPorts> {
    let (primary, replica) = text.split_once(',').ok_or(InvalidPorts)?;
    match (primary.parse(), replica.parse()) {
        (Ok(primary), Ok(replica)) if primary != replica => Ok([primary, replica]),
        _ => Err(InvalidPorts),
    }
}
