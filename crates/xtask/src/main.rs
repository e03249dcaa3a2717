//! `cargo xtask`: generates the docs, the schemas and the packages of laggard.

mod docs;
mod package;
mod repository;
mod schema;
mod stand_in;

use std::process::ExitCode;

use anyhow::Result;
use clap::{Args, Parser};

use crate::{package::PackageArgs, repository::Mode};

/// Generates the docs, the schemas and the packages of laggard
#[derive(Parser)]
#[command(bin_name = "cargo xtask")]
enum Task {
    /// Regenerate the tables and the quoted outputs in README.md and docs/
    Docs(GenerateArgs),
    /// Regenerate the JSON Schema of presets and the description of the HTTP interface
    Schema(GenerateArgs),
    /// Build a package in target/packages
    Package(PackageArgs),
}

#[derive(Args)]
struct GenerateArgs {
    /// Change nothing, and fail if a file is out of date
    #[arg(long)]
    check: bool,
}

impl GenerateArgs {
    fn mode(&self) -> Mode {
        if self.check { Mode::Check } else { Mode::Write }
    }
}

fn main() -> Result<ExitCode> {
    if stand_in::is_running()? {
        return Ok(laggard::cli::run().into());
    }

    match Task::parse() {
        Task::Docs(args) => repository::update(&docs::generate()?, args.mode(), "docs")?,
        Task::Schema(args) => repository::update(&schema::generate()?, args.mode(), "schema")?,
        Task::Package(args) => package::build(&args)?,
    }
    Ok(ExitCode::SUCCESS)
}
