//! The command line: the presets, the servers, the number of runs, and the document for the table.

use std::{
    io::{self, Write as _},
    num::NonZeroU8,
    path::PathBuf,
    process::ExitCode,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use clap::Parser;
use laggard_history::threads;
use laggard_preset::problem::RenderStyle;
use laggard_sim::scenario::Scenario;

use crate::{
    clock::WakeupLatency,
    model,
    network_proxy::NetworkProxy,
    nondeterminism, play, process,
    record::{self, ComparisonResult, ComparisonRow, RunRecord},
    run_environment::RunEnvironment,
    shorter, sql,
    system::RealSystem,
    table::{self, PresetResult},
};

/// Plays presets against real servers, in real time, and prints what they did beside what the model says.
///
/// The servers are started here, on loopback addresses of their own, with a proxy between them that delays and cuts links as the
/// preset says. It needs no root, and nothing of it stays behind, however it ends. Where a preset lets hours pass, an hour is a
/// minute here, for the model too.
///
/// In front of each line: nothing where both agree, `~` where it took another time (by more than a factor of 1.5), `X` where
/// something else happened, `-` where the real ones have no word for it.
///
/// Exit status: 0 all agree, 1 something does not, 2 something could not be played.
#[derive(Debug, Parser)]
#[command(name = "laggard-real", version)]
struct Args {
    /// Which servers
    system: RealSystem,

    /// Built-in names, or YAML files [default: every built-in preset and every test case of the system]
    presets: Vec<String>,

    /// How often to play each: what differs from run to run is luck
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
    runs: u8,

    /// How many presets to play at the same time
    #[arg(long, value_name = "N", default_value_t = NonZeroU8::MIN)]
    at_once: NonZeroU8,

    /// Let only what happened count, not when
    #[arg(long)]
    untimed: bool,

    /// Write the table of agreement into this document, between the comments `real SYSTEM` and `/real SYSTEM`
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

/// A preset that lasts longer is not played.
const MAX_DURATION: Duration = Duration::from_secs(900);
/// On a machine that is later than this, servers believe each other dead.
const MAX_LATENESS: Duration = Duration::from_millis(500);
/// The number of runs of a preset until one is conclusive.
const MAX_ATTEMPTS: usize = 20;

pub fn main() -> ExitCode {
    process::run_child_role();
    let args = Args::parse();
    match run(&args) {
        Ok(code) => ExitCode::from(code),
        Err(why) => {
            log(&format!("error: {why}"));
            ExitCode::from(2)
        }
    }
}

/// Progress messages for people: standard output carries results only.
fn log(text: &str) {
    drop(writeln!(io::stderr(), "{text}"));
}

fn run(args: &Args) -> Result<u8, String> {
    let version = args.system.version()?;
    let names = if args.presets.is_empty() {
        args.system.presets()
    } else {
        args.presets.clone()
    };
    let find = |name: String| match laggard::presets::find(&name) {
        Ok(scenario) => Ok((name, scenario)),
        Err(problems) => Err(problems.render(RenderStyle::Plain)),
    };
    let presets = names.into_iter().map(find).collect::<Result<Vec<_>, _>>()?;
    let all = play_all(args, &presets, &version);
    if let Some(file) = &args.write {
        table::write(file, args.system.name(), &all)
            .map_err(|why| format!("{}: {why}", file.display()))?;
    }
    let differs = |row: &ComparisonRow| {
        row.verdict == ComparisonResult::Different
            || row.verdict == ComparisonResult::DifferentTime && !args.untimed
    };
    Ok(if all.iter().any(|played| played.failure.is_some()) {
        2
    } else {
        u8::from(
            all.iter()
                .flat_map(|played| &played.runs)
                .flatten()
                .any(differs),
        )
    })
}

/// Plays each preset as often as the user wants, some at the same time.
fn play_all(args: &Args, presets: &[(String, Scenario)], version: &str) -> Vec<PresetResult> {
    let played = |(name, scenario): &(String, _)| PresetResult {
        preset: name.clone(),
        version: sql::helper_version(scenario)
            .map_or_else(|| version.to_owned(), |it| format!("{version}, {it}")),
        runs: Vec::new(),
        failure: None,
    };
    let all: Mutex<Vec<PresetResult>> = Mutex::new(presets.iter().map(played).collect());
    let turns = Mutex::new((0..args.runs).flat_map(|_| 0..presets.len()));
    let turn = || turns.lock().unwrap_or_else(PoisonError::into_inner).next();
    let work = || {
        while let Some(place) = turn() {
            let (name, scenario) = &presets[place];
            let result = play(args.system, name, scenario);
            let played = &mut all.lock().unwrap_or_else(PoisonError::into_inner)[place];
            match result {
                Ok(rows) => {
                    drop(table::print(&format!("{name}, {}", played.version), &rows));
                    played.runs.push(rows);
                }
                Err(why) => {
                    log(&format!("{name} was not played: {why}"));
                    played.failure = Some(why);
                }
            }
        }
    };
    threads::run(args.at_once.into(), work);
    all.into_inner().unwrap_or_else(PoisonError::into_inner)
}

fn play(
    system: RealSystem,
    preset: &str,
    scenario: &Scenario,
) -> Result<Vec<ComparisonRow>, String> {
    let scenario = &shorter::hours_as_minutes(scenario);
    let model = model::play(scenario, scenario.seed);
    let lasts = model.step_ends.last().copied().unwrap_or_default();
    if lasts > MAX_DURATION {
        return Err(format!(
            "it lasts {}, and real servers live in real time",
            record::seconds(lasts)
        ));
    }
    let alike = &nondeterminism::with_routes_of(
        &model,
        nondeterminism::with_promotions_of(&model, scenario),
    );
    for _ in 0..MAX_ATTEMPTS {
        match play_once(system, preset, alike, lasts)? {
            Ok(real) => return Ok(nondeterminism::compare_best_seed(scenario, model, &real)),
            Err(mishap) => log(&format!("{preset}: {mishap}; once more")),
        }
    }
    Err(format!("{MAX_ATTEMPTS} runs told nothing"))
}

/// The servers' results, or the reason why they mean nothing; an error if there are no servers.
fn play_once(
    system: RealSystem,
    preset: &str,
    scenario: &Scenario,
    lasts: Duration,
) -> Result<Result<RunRecord, String>, String> {
    let environment = RunEnvironment::acquire().map_err(|error| error.to_string())?;
    log(&format!(
        "{preset}: servers start at {}, in {}",
        environment.first_address(),
        environment.folder.display()
    ));
    let proxy = Arc::new(NetworkProxy::new(scenario));
    let real = system
        .start(scenario, &environment, &proxy)
        .map(|mut servers| {
            log(&format!(
                "{preset}: they are ready, and play for about {}",
                record::seconds(lasts)
            ));
            let lateness = WakeupLatency::watch();
            let real = play::play(scenario, servers.as_mut(), &proxy);
            let late = lateness.worst();
            if late > MAX_LATENESS {
                return Err(format!(
                    "this machine was busy, and late by {}",
                    record::seconds(late)
                ));
            }
            real.map_err(str::to_owned)
        });
    proxy.close();
    real
}
