//! The command line. It runs each preset, repeats inconclusive runs, and prints the comparison.

use std::{
    io::{self, Write as _},
    num::NonZeroU8,
    path::PathBuf,
    process::ExitCode,
    sync::{Arc, Mutex, PoisonError},
    time::Duration,
};

use clap::Parser;
use laggard_preset::{DocumentErrors, RenderStyle};
use laggard_sim::{
    action::{Command, MemberChange},
    net::ClientMessage,
    scenario::{Scenario, StepAction},
};
use laggard_support::threads;
use thiserror::Error;

use crate::{
    advice::Advice,
    clock::WakeupLatency,
    compare::{ComparisonResult, ComparisonRow, seconds},
    error::{InconclusiveRun, InstallError, StartError},
    model,
    network_proxy::NetworkProxy,
    nondeterminism,
    play::{self, lived_in},
    record::{ClientResults, RunRecord, WAITED_IN_VAIN},
    run_environment::RunEnvironment,
    servers::RealCluster,
    shorter, sql,
    system::RealSystem,
    table::{self, PresetResult},
};

/// Plays presets against real servers, in real time, and compares their behaviour with the model's.
///
/// The tool starts the servers on this machine, on loopback addresses of their own. A proxy between
/// them delays and cuts links as the preset says. The tool needs no root, and leaves nothing
/// behind, however it ends. If a preset lets hours pass, each hour is shortened to a minute, also
/// in the model.
///
/// Each line begins with a mark: none if both sides agree, `~` if the times differ by more than a
/// factor of 1.5, `X` if the results differ, and `-` if the step cannot be performed or observed on
/// real servers.
///
/// Exit status: 0 if everything agrees, 1 if something differs, 2 if something could not be played.
#[derive(Debug, Parser)]
#[command(name = "laggard-real", version)]
struct Args {
    /// The system whose servers to run
    system: RealSystem,

    /// Built-in names, or YAML files [default: every built-in preset and every test case of the system]
    presets: Vec<String>,

    /// How many times to play each preset, because results can vary by chance
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = clap::value_parser!(u8).range(1..))]
    runs: u8,

    /// How many presets to play at the same time
    #[arg(long, value_name = "N", default_value_t = NonZeroU8::MIN)]
    at_once: NonZeroU8,

    /// Compare only what happened, and ignore the timing
    #[arg(long)]
    untimed: bool,

    /// Write the table of agreement into this document, between the comments `real SYSTEM` and `/real SYSTEM`
    #[arg(long, value_name = "FILE")]
    write: Option<PathBuf>,
}

/// The longest preset that is run. Real servers cannot skip ahead in time.
const MAX_DURATION: Duration = Duration::from_mins(15);
/// The longest scheduling delay that a run tolerates. With a longer delay, servers may consider
/// each other dead.
const MAX_LATENESS: Duration = Duration::from_millis(500);
/// How often a preset is tried before the tool gives up on a conclusive run.
const MAX_ATTEMPTS: usize = 20;

/// An error that ends the program.
#[derive(Debug, Error)]
enum FatalError {
    #[error(transparent)]
    NotInstalled(#[from] InstallError),
    #[error("{}", .0.render(RenderStyle::Plain))]
    InvalidPreset(#[from] DocumentErrors),
    #[error("{}: {error}", .file.display())]
    TableNotWritten { file: PathBuf, error: io::Error },
}

/// The reason why one preset has no result. The other presets still run.
#[derive(Debug, Error)]
enum PlayError {
    #[error("it lasts {}, and real servers live in real time", seconds(*.0))]
    TooLong(Duration),
    #[error("a partition drops a client's message, and the proxy cuts only links between servers")]
    ClientCut,
    #[error("line {0}: this tool cannot lose an answer of these servers")]
    LostAnswer(usize),
    #[error("line {0}: this tool needs every replica and key from the start; declare it instead")]
    Addition(usize),
    #[error(transparent)]
    NoEnvironment(io::Error),
    #[error(transparent)]
    NotStarted(#[from] StartError),
    #[error(transparent)]
    Inconclusive(#[from] InconclusiveRun),
    #[error("{MAX_ATTEMPTS} runs told nothing")]
    AlwaysInconclusive,
}

/// The cluster on which a script is played.
#[derive(Clone, Copy)]
enum ClusterAge<'a> {
    Fresh,
    /// It has a past, and may follow advice.
    LivedIn(Option<&'a Advice>),
    /// It has followed the advice from its start.
    BornWith(&'a Advice),
}

struct NamedPreset {
    name: String,
    scenario: Scenario,
}

/// Runs the program with the arguments of this process, and returns its exit status.
pub fn main() -> ExitCode {
    laggard_process::run_child_role();
    let args = Args::parse();
    match run(&args) {
        Ok(code) => code,
        Err(error) => {
            log(&format!("error: {error}"));
            ExitCode::from(2)
        }
    }
}

/// Prints a progress message to standard error. Standard output carries only results.
fn log(text: &str) {
    drop(writeln!(io::stderr(), "{text}"));
}

fn run(args: &Args) -> Result<ExitCode, FatalError> {
    let version = args.system.version()?;
    let names = if args.presets.is_empty() {
        args.system.presets()
    } else {
        args.presets.clone()
    };
    let mut presets = Vec::new();
    for name in names {
        let scenario = laggard_screen::presets::find(&name)?;
        presets.push(NamedPreset { name, scenario });
    }

    let results = play_all(args, &presets, &version);
    if let Some(file) = &args.write {
        table::write(file, args.system.name(), &results).map_err(|error| {
            FatalError::TableNotWritten {
                file: file.clone(),
                error,
            }
        })?;
    }

    if results.iter().any(|result| result.failure.is_some()) {
        return Ok(ExitCode::from(2));
    }
    let mut rows = results.iter().flat_map(|result| &result.runs).flatten();
    let has_difference = rows.any(|row| {
        row.verdict == ComparisonResult::Different
            || (row.verdict == ComparisonResult::DifferentTime && !args.untimed)
    });
    Ok(if has_difference {
        ExitCode::FAILURE
    } else {
        ExitCode::SUCCESS
    })
}

/// Plays each preset `args.runs` times, on `args.at_once` threads.
fn play_all(args: &Args, presets: &[NamedPreset], version: &str) -> Vec<PresetResult> {
    let results: Vec<PresetResult> = presets
        .iter()
        .map(|preset| empty_result(preset, version))
        .collect();
    let results = Mutex::new(results);
    let queue = Mutex::new((0..args.runs).flat_map(|_| 0..presets.len()));
    let next_index = || queue.lock().unwrap_or_else(PoisonError::into_inner).next();

    threads::run(args.at_once.into(), || {
        while let Some(index) = next_index() {
            let NamedPreset { name, scenario } = &presets[index];
            let outcome = play(args.system, name, scenario);

            let result = &mut results.lock().unwrap_or_else(PoisonError::into_inner)[index];
            match outcome {
                Ok(rows) => {
                    drop(table::print(&format!("{name}, {}", result.version), &rows));
                    result.runs.push(rows);
                }
                Err(error) => {
                    log(&format!("{name} was not played: {error}"));
                    result.failure = Some(error.to_string());
                }
            }
        }
    });
    results.into_inner().unwrap_or_else(PoisonError::into_inner)
}

fn empty_result(preset: &NamedPreset, server_version: &str) -> PresetResult {
    let version = match sql::patroni_version(&preset.scenario) {
        Some(patroni) => format!("{server_version}, {patroni}"),
        None => server_version.to_owned(),
    };
    PresetResult {
        preset: preset.name.clone(),
        version,
        runs: Vec::new(),
        failure: None,
    }
}

/// Plays a preset in the model and on real servers, and compares the two runs.
fn play(
    system: RealSystem,
    preset: &str,
    scenario: &Scenario,
) -> Result<Vec<ComparisonRow>, PlayError> {
    check_additions(scenario)?;
    let scenario = &shorter::hours_as_minutes(scenario);
    let model = model::play(scenario, scenario.seed);
    let real = play_until_conclusive(system, preset, scenario, &model, ClusterAge::Fresh)?;
    Ok(nondeterminism::compare_best_seed(scenario, &model, &real))
}

/// Plays a preset on a lived-in cluster that also follows the `words` of a fix, which may be empty.
/// Under Patroni the cluster is fresh, because this tool cannot restart its servers.
///
/// # Errors
/// Fails with the reason if the preset or one of its steps could not be played.
pub fn play_with_advice(
    system: RealSystem,
    scenario: &Scenario,
    words: &str,
) -> Result<ClientResults, String> {
    let model = model::play(scenario, scenario.seed);
    let advice = Advice::parse(words);
    let mut scenario = scenario.clone();
    let age = if scenario
        .settings
        .sql()
        .is_some_and(|it| it.patroni.is_some())
    {
        ClusterAge::BornWith(&advice)
    } else {
        lived_in::add_keys(&mut scenario);
        ClusterAge::LivedIn((!words.is_empty()).then_some(&advice))
    };
    let real = play_until_conclusive(system, words, &scenario, &model, age)
        .map_err(|error| error.to_string())?;
    // A write can also survive because the advice has kept a promotion from ever happening.
    if let Some((line, why)) = real.failures.iter().find(|(_, why)| *why == WAITED_IN_VAIN) {
        return Err(format!("line {line} {why}"));
    }
    match real.skipped.first_key_value() {
        Some((step, why)) => Err(format!("step {step} was skipped: {why}")),
        None => Ok(real.into()),
    }
}

/// Plays a preset on real servers, which are steered to make the choices of the `model`'s run.
fn play_until_conclusive(
    system: RealSystem,
    preset: &str,
    scenario: &Scenario,
    model: &RunRecord,
    age: ClusterAge,
) -> Result<RunRecord, PlayError> {
    let duration = model.step_ends.last().copied().unwrap_or_default();
    if duration > MAX_DURATION {
        return Err(PlayError::TooLong(duration));
    }
    check_client_faults(system, scenario, model)?;

    let mut steered = scenario.clone();
    nondeterminism::copy_promotions(model, &mut steered);
    nondeterminism::copy_routes(model, &mut steered);
    for _ in 0..MAX_ATTEMPTS {
        match play_once(system, preset, &steered, duration, age) {
            Err(PlayError::Inconclusive(reason)) => log(&format!("{preset}: {reason}; once more")),
            result => return result,
        }
    }
    Err(PlayError::AlwaysInconclusive)
}

/// Fails if a step adds a replica or a key. The servers and the comparison take their names from the
/// preset, so they could not name what later steps refer to.
fn check_additions(scenario: &Scenario) -> Result<(), PlayError> {
    let addition = scenario.script.iter().find(|step| {
        matches!(
            step.action,
            StepAction::Do(Command::AddKey(_) | Command::Members(MemberChange::Add(_)))
        )
    });
    match addition {
        Some(step) => Err(PlayError::Addition(step.line)),
        None => Ok(()),
    }
}

/// Fails if a client suffers a fault in the `model`'s run that a real client cannot be given.
fn check_client_faults(
    system: RealSystem,
    scenario: &Scenario,
    model: &RunRecord,
) -> Result<(), PlayError> {
    if model.cuts_off_client {
        return Err(PlayError::ClientCut);
    }
    let lost_answer = scenario.script.iter().find(|step| {
        matches!(
            step.action,
            StepAction::Do(Command::DropNext(ClientMessage::Answer, _))
        )
    });
    match lost_answer {
        Some(step) if !system.can_lose_answers(scenario) => Err(PlayError::LostAnswer(step.line)),
        _ => Ok(()),
    }
}

/// Starts fresh servers, plays the script on them, and stops them again.
fn play_once(
    system: RealSystem,
    preset: &str,
    scenario: &Scenario,
    expected_duration: Duration,
    age: ClusterAge,
) -> Result<RunRecord, PlayError> {
    let advice = match age {
        ClusterAge::Fresh | ClusterAge::LivedIn(None) => Advice::default(),
        ClusterAge::LivedIn(Some(advice)) | ClusterAge::BornWith(advice) => advice.clone(),
    };
    let environment = RunEnvironment::acquire(advice).map_err(PlayError::NoEnvironment)?;
    log(&format!(
        "{preset}: servers start at {}, in {}",
        environment.first_address(),
        environment.folder.display()
    ));

    let proxy = Arc::new(NetworkProxy::new(scenario));
    let record = match system.start(scenario, &environment, &proxy) {
        Ok(mut servers) => {
            let duration = seconds(expected_duration);
            log(&format!(
                "{preset}: they are ready, and play for about {duration}"
            ));
            play_unless_busy(scenario, servers.as_mut(), &proxy, age).map_err(PlayError::from)
        }
        Err(error) => Err(error.into()),
    };
    proxy.close();
    record
}

/// Plays the script, and discards the result if the machine was too busy to keep time.
fn play_unless_busy(
    scenario: &Scenario,
    servers: &mut dyn RealCluster,
    proxy: &NetworkProxy,
    age: ClusterAge,
) -> Result<RunRecord, InconclusiveRun> {
    let latency = WakeupLatency::watch();
    let record = match age {
        ClusterAge::Fresh | ClusterAge::BornWith(_) => play::play(scenario, servers, proxy),
        ClusterAge::LivedIn(advice) => lived_in::play(scenario, servers, proxy, advice),
    };
    let lateness = latency.worst();
    if lateness > MAX_LATENESS {
        return Err(InconclusiveRun::MachineBusy(lateness));
    }
    record
}

#[cfg(test)]
mod tests {
    use laggard_testkit::scenario;

    use super::*;

    #[test]
    fn a_script_that_adds_a_replica_or_a_key_is_refused() {
        for step in ["add_replica: d", "new_key: y"] {
            let preset = scenario(&format!("title: T\nsystem: redis\nscript:\n  - {step}\n"));
            let result = check_additions(&preset);
            assert!(matches!(result, Err(PlayError::Addition(4))), "{step}");
        }
    }
}
