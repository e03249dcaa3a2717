//! `laggard find GOAL PRESET`: searches for a script that reaches the goal, and saves it as a preset.

use std::{
    io::{self, ErrorKind, IsTerminal as _, Write as _},
    path::{Path, PathBuf},
    sync::Arc,
};

use laggard_lab::search::{
    FaultKind, FoundPreset, ScriptSearch, SearchError, SearchOptions, SearchOutcome, without_script,
};
use laggard_preset::{
    document::is_forbidden,
    problem::{nearest, quoted},
};
use laggard_run::check::pluralize;
use laggard_sim::Seed;
use strum::VariantArray;

use super::{
    find_args::{DEFAULT_RUNS, FindArgs},
    given::{apply_changes, load},
    output::{CliResult, exists_error, file_error, print, print_error, write_output},
    threads::thread_count,
};
use crate::{
    system::{WriteMode, write_whole_file},
    terminal::shell::{set_options, shell_quote},
};

const EXIT_NOT_FOUND: u8 = 1;
const OTHER_NAME: &str = "remove it, or give -o another name";
/// In characters, for each of the two parts of a file's name.
const MAX_NAME_PART: usize = 40;

pub(super) fn find(args: &FindArgs) -> CliResult {
    let error = |why: SearchError| format!("error: {why}");
    let faults = allowed_faults(&args.faults)?;
    let is_piped = args.output.as_deref() == Some(Path::new("-"));
    if let Some(path) = args
        .output
        .as_deref()
        .filter(|path| !is_piped && path.exists())
    {
        return Err(exists_error(path, OTHER_NAME));
    }
    let preset = without_script(&*load(&args.preset)?).map_err(error)?;
    let preset = apply_changes(Arc::new(preset), &args.set)?;
    let threads = thread_count(args.threads);
    let options = SearchOptions {
        runs: args.runs,
        seed: args.seed.map_or(preset.seed, Seed),
        faults,
        threads,
    };
    let search = ScriptSearch::new(&args.goal, &preset, options).map_err(error)?;
    match run_with_progress(&search, args.runs).map_err(error)? {
        SearchOutcome::NotFound { cut_off } => {
            let text = not_found_text(&search, args.runs, cut_off);
            if is_piped {
                print_error(&text);
            } else {
                print(&text);
            }
            Ok(EXIT_NOT_FOUND)
        }
        SearchOutcome::Found { run, preset } => {
            let command = command_line(args);
            let text = format!(
                "# Found in run {run}, then shortened, by\n#   {command}\n\n{}",
                preset.text
            );
            if is_piped {
                return write_output(&text, None);
            }
            print(&found_text(&search, run, &preset));
            let file = shell_quote(&save(&text, args, search.goal_name())?.to_string_lossy());
            print("Saved. Watch it (n plays the script), or read every event:\n");
            write_output(&format!("  laggard {file}\n  laggard run {file}\n"), None)
        }
    }
}

fn allowed_faults(names: &[String]) -> CliResult<Vec<FaultKind>> {
    let known: Vec<&str> = FaultKind::VARIANTS.iter().map(|kind| kind.name()).collect();
    let fault = |name: &String| {
        FaultKind::VARIANTS
            .iter()
            .copied()
            .find(|fault| fault.name() == name)
            .ok_or_else(|| {
                let near = nearest(name, known.iter().copied())
                    .map_or_else(String::new, |near| format!("did you mean `{near}`? "));
                let help = format!("{near}write `none` alone, or some of {}", known.join(","));
                format!(
                    "error: --faults {}: no such fault\nhelp: {help}",
                    quoted(name)
                )
            })
    };
    match names {
        [] => Ok(FaultKind::VARIANTS.to_vec()),
        [only] if only == "none" => Ok(Vec::new()),
        names => names.iter().map(fault).collect(),
    }
}

fn run_with_progress(search: &ScriptSearch, runs: u64) -> Result<SearchOutcome, SearchError> {
    if !io::stderr().is_terminal() {
        return search.run(&|_| ());
    }
    let line = |run| format!("run {run} of {runs}; Ctrl-C ends the search");
    let width = line(runs).len();
    let show = |text: &str| drop(io::stderr().write_all(format!("\r{text:width$}\r").as_bytes()));
    let outcome = search.run(&|run| show(&line(run)));
    show("");
    outcome
}

fn found_text(search: &ScriptSearch, run: u64, preset: &FoundPreset) -> String {
    let steps: Vec<String> = preset
        .steps
        .iter()
        .map(|step| format!("  - {step}\n"))
        .collect();
    let goal = search.goal_name();
    let commands = pluralize(preset.commands as u64, "command");
    let steps = steps.concat();
    let sentence = &preset.sentence;
    format!("Found in run {run}: {goal}. Shortened to {commands}:\n\n{steps}\n{sentence}\n\n")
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
    let advice = "This proves nothing: the search tries only short random scripts.\n--runs and --seed try others.";
    format!("Not found in {runs}: {goal}. Allowed faults: {faults}.\n{cut_off}{advice}\n")
}

/// The arguments that decide the result, fit for a comment.
fn command_line(args: &FindArgs) -> String {
    let preset = if args.preset == "-" {
        "-".to_owned()
    } else {
        shell_quote(&args.preset)
    };
    let mut words = vec![format!("laggard find {} {preset}", shell_quote(&args.goal))];
    words.extend((!args.set.is_empty()).then(|| set_options(&args.set)));
    words.extend((!args.faults.is_empty()).then(|| format!("--faults {}", args.faults.join(","))));
    words.extend((args.runs != DEFAULT_RUNS).then(|| format!("--runs {}", args.runs)));
    words.extend(args.seed.map(|seed| format!("--seed {seed}")));
    words
        .join(" ")
        .replace(|c: char| c.is_control() || is_forbidden(c), " ")
}

/// Never replaces a file. Without `-o` the name is `PRESET-GOAL.yaml`, with a number if that exists.
fn save(text: &str, args: &FindArgs, goal: &str) -> CliResult<PathBuf> {
    let preset = Path::new(&args.preset)
        .file_stem()
        .unwrap_or_default()
        .to_string_lossy();
    let parts: Vec<String> = [&*preset, goal]
        .into_iter()
        .map(name_part)
        .filter(|it| !it.is_empty())
        .collect();
    let mut number = 1;
    loop {
        let suffix = if number == 1 {
            String::new()
        } else {
            format!("-{number}")
        };
        let path = args
            .output
            .clone()
            .unwrap_or_else(|| format!("{}{suffix}.yaml", parts.join("-")).into());
        match write_whole_file(&path, text, WriteMode::New) {
            Ok(()) => return Ok(path),
            Err(error) if error.kind() != ErrorKind::AlreadyExists => {
                return Err(file_error(&path, &error));
            }
            Err(_) if args.output.is_some() => return Err(exists_error(&path, OTHER_NAME)),
            Err(_) => number += 1,
        }
    }
}

fn name_part(text: &str) -> String {
    let words: Vec<&str> = text
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    words.join("-").chars().take(MAX_NAME_PART).collect()
}
