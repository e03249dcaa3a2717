//! `laggard find GOAL PRESET`: searches for a script that reaches the goal, and saves it as a preset.

use std::{
    io::ErrorKind,
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_preset::{
    document::is_forbidden,
    needs_own_script,
    problem::{nearest, quoted},
};
use laggard_search::find::{
    FaultKind, FoundPreset, ScriptSearch, SearchError, SearchOptions, SearchOutcome, without_script,
};
use laggard_sim::Seed;
use laggard_support::{
    files::{WriteMode, write_whole_file},
    shell::{set_options, shell_quote, with_program_option},
    text::pluralize,
};
use strum::VariantArray;

use super::{
    args::{DEFAULT_PROGRAM_RUNS, DEFAULT_RUNS, FindArgs},
    progress::progress_line,
    threads::thread_count,
};
use crate::cli::{
    error::{CliError, CliResult},
    input::{apply_changes, load},
    output::{FileError, print, print_error},
};

const EXIT_NOT_FOUND: u8 = 1;
const EXIT_PROGRAM_FAILED: u8 = 3;
/// The greatest number of characters that the preset and the goal each add to a file name.
const MAX_NAME_PART: usize = 40;

/// `--faults` names a fault that does not exist.
#[derive(Debug, thiserror::Error)]
#[error("--faults {}: no such fault\nhelp: {}", quoted(.0), fault_help(.0))]
struct UnknownFault(String);

/// A `--set` concerns a part of the preset that the search replaces.
#[derive(Debug, thiserror::Error)]
#[error(
    "--set {}: `find` writes its own scripts, so it cannot apply this change\n\
     help: leave it out, or test it on the preset's script with `laggard why --seeds 1..1000`",
    quoted(.0)
)]
struct ChangeOfScript(String);

fn fault_help(name: &str) -> String {
    let known: Vec<&str> = FaultKind::VARIANTS.iter().map(|kind| kind.name()).collect();
    let advice = format!("write `none` alone, or any of {}", known.join(","));
    match nearest(name, known.iter().copied()) {
        Some(near) => format!("did you mean `{near}`? {advice}"),
        None => advice,
    }
}

fn exists_error(path: &Path) -> CliError {
    let error = FileError::Exists {
        path: path.to_owned(),
        help: "remove it, or give -o another name",
    };
    error.into()
}

pub(super) fn find(args: &FindArgs) -> CliResult {
    let faults = allowed_faults(&args.faults)?;
    let is_piped = args.is_piped();
    if let Some(path) = &args.file.output
        && !is_piped
        && path.exists()
    {
        return Err(exists_error(path));
    }

    if let Some(change) = args
        .set
        .values
        .iter()
        .find(|change| needs_own_script(change))
    {
        return Err(ChangeOfScript(change.clone()).into());
    }
    let preset = without_script(&*load(&args.preset)?)?;
    let changed = apply_changes(Arc::new(preset.clone()), &args.set.values)?;
    let preset = args.program.install(&preset, changed)?;
    let runs = args.runs.map_or(args.default_runs(), u64::from);
    let threads = thread_count(args.threads.value);
    let options = SearchOptions {
        runs,
        seed: args.seed.value.map_or(preset.seed, Seed),
        faults,
        threads,
    };
    let search = ScriptSearch::new(&args.goal, &preset, options)?;

    match run_with_progress(&search, runs)? {
        SearchOutcome::NotFound { cut_off } => {
            let text = not_found_text(&search, runs, cut_off);
            if is_piped {
                print_error(&text);
            } else {
                print(&text);
            }
            Ok(EXIT_NOT_FOUND)
        }
        SearchOutcome::Found { run, preset } => {
            report(args, search.goal_name(), run, &preset)?;
            Ok(0)
        }
        SearchOutcome::ProgramFailed { run, preset } => {
            if is_piped {
                print_error(&format!("The program fails: {}", preset.sentence));
            }
            report(args, "the program fails", run, &preset)?;
            Ok(EXIT_PROGRAM_FAILED)
        }
    }
}

impl FindArgs {
    /// Returns true if the found preset goes to standard output.
    fn is_piped(&self) -> bool {
        self.file.output.as_deref() == Some(Path::new("-"))
    }

    fn default_runs(&self) -> u64 {
        match self.program.path() {
            Some(_) => DEFAULT_PROGRAM_RUNS,
            None => DEFAULT_RUNS,
        }
    }
}

/// Prints and saves the preset that shows what was `found`.
fn report(args: &FindArgs, found: &str, run: u64, preset: &FoundPreset) -> CliResult<()> {
    let command = command_line(args);
    let text = format!(
        "# Found in run {run}, then shortened, by\n#   {command}\n\n{}",
        preset.text
    );
    if args.is_piped() {
        print(&text);
        return Ok(());
    }
    print(&found_text(found, run, preset));
    let file = shell_quote(&save(&text, args, found)?.to_string_lossy());
    let arguments = with_program_option(&file, args.program.path());
    print("Saved. Watch it (n runs the script), or read every event:\n");
    print(&format!(
        "  laggard {arguments}\n  laggard run {arguments}\n"
    ));
    Ok(())
}

fn allowed_faults(names: &[String]) -> Result<Vec<FaultKind>, UnknownFault> {
    match names {
        [] => Ok(FaultKind::VARIANTS.to_vec()),
        [only] if only == "none" => Ok(Vec::new()),
        names => names.iter().map(|name| parse_fault(name)).collect(),
    }
}

fn parse_fault(name: &str) -> Result<FaultKind, UnknownFault> {
    let fault = FaultKind::VARIANTS
        .iter()
        .find(|fault| fault.name() == name);
    fault.copied().ok_or_else(|| UnknownFault(name.to_owned()))
}

/// Runs the search. On a terminal, a line shows the progress and is erased at the end.
fn run_with_progress(search: &ScriptSearch, runs: u64) -> Result<SearchOutcome, SearchError> {
    let progress = progress_line(0, runs);
    search.run(&|run| progress.set_position(run))
}

fn found_text(found: &str, run: u64, preset: &FoundPreset) -> String {
    let steps: Vec<String> = preset
        .steps
        .iter()
        .map(|step| format!("  - {step}\n"))
        .collect();
    let commands = pluralize(preset.commands as u64, "command");
    let steps = steps.concat();
    let sentence = &preset.sentence;
    format!("Found in run {run}: {found}. Shortened to {commands}:\n\n{steps}\n{sentence}\n\n")
}

fn not_found_text(search: &ScriptSearch, runs: u64, cut_off: u64) -> String {
    let names: Vec<&str> = search.faults().iter().map(|fault| fault.name()).collect();
    let faults = if names.is_empty() {
        "none".to_owned()
    } else {
        names.join(", ")
    };
    let cut_off = match cut_off {
        0 => String::new(),
        count => format!(
            "{} had too many events and ended early.\n",
            pluralize(count, "run")
        ),
    };
    let runs = pluralize(runs, "run");
    let goal = search.goal_name();
    let advice = "This proves nothing: the search tries only short random scripts.\nUse --runs \
                  or --seed to try more.";
    format!("Not found in {runs}: {goal}. Allowed faults: {faults}.\n{cut_off}{advice}\n")
}

/// Returns the command that repeats the search, on one line, so that it fits in a YAML comment.
fn command_line(args: &FindArgs) -> String {
    let preset = if args.preset == "-" {
        "-".to_owned()
    } else {
        shell_quote(&args.preset)
    };
    let preset = with_program_option(&preset, args.program.path());
    let mut words = vec![format!("laggard find {} {preset}", shell_quote(&args.goal))];
    if !args.set.values.is_empty() {
        words.push(set_options(&args.set.values));
    }
    if !args.faults.is_empty() {
        words.push(format!("--faults {}", args.faults.join(",")));
    }
    if let Some(runs) = args
        .runs
        .filter(|runs| u64::from(*runs) != args.default_runs())
    {
        words.push(format!("--runs {runs}"));
    }
    if let Some(seed) = args.seed.value {
        words.push(format!("--seed {seed}"));
    }
    words
        .join(" ")
        .replace(|c: char| c.is_control() || is_forbidden(c), " ")
}

/// Saves the preset to a new file and returns its path. Without `-o`, the file is called
/// `PRESET-GOAL.yaml`, with a number added if that name is taken.
fn save(text: &str, args: &FindArgs, goal: &str) -> CliResult<PathBuf> {
    let preset = Path::new(&args.preset)
        .file_stem()
        .unwrap_or_default()
        .to_string_lossy();
    let mut parts = vec![name_part(&preset), name_part(goal)];
    parts.retain(|part| !part.is_empty());

    let mut number = 1;
    loop {
        let suffix = if number == 1 {
            String::new()
        } else {
            format!("-{number}")
        };
        let path = args
            .file
            .output
            .clone()
            .unwrap_or_else(|| format!("{}{suffix}.yaml", parts.join("-")).into());
        match write_whole_file(&path, text, WriteMode::New) {
            Ok(()) => return Ok(path),
            Err(error) if error.kind() != ErrorKind::AlreadyExists => {
                return Err(FileError::Write {
                    path,
                    source: error,
                }
                .into());
            }
            Err(_) if args.file.output.is_some() => return Err(exists_error(&path)),
            Err(_) => number += 1,
        }
    }
}

/// Reduces a text to letters, digits and hyphens, for use in a file name.
fn name_part(text: &str) -> String {
    let words: Vec<&str> = text
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    words.join("-").chars().take(MAX_NAME_PART).collect()
}
