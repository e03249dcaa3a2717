//! Saves a session as a preset. It is the text of the original preset, with a script that gives
//! every command at its exact position.
//!
//! ```text
//! preset's text  - script, expect, seed, keys, play  + seed, keys, saved, script: [{at: 1.5s, step: 812, write: {…}}, …]
//! ```
//!
//! A run is determined by its scenario, seed and log (see [`Timeline`]). The
//! encoder therefore parses its own output and compares these three. It refuses a session that
//! would not replay identically.

use laggard_explain::story_check::stamp_of_session;
use laggard_preset::{
    ScriptEncoder, base_preset,
    document::is_forbidden,
    file::{StepConfig, to_inline_yaml},
};
use laggard_run::{CannotTravel, LoggedCommand, Timeline};
use laggard_sim::{
    RunPosition, Seed, SimDuration, SimTime,
    action::{Command, MemberChange},
    data::Value,
    scenario::{
        Scenario, StepAction, StepTiming,
        limits::{MAX_KEY_LENGTH, MAX_STEPS, MAX_VALUE_LENGTH},
    },
};
use laggard_view::commands_so_far;
use laggard_view::sentences::CallError;
use thiserror::Error;

const INDENT: &str = "  ";
const END_NOTE: &str = "the session was saved here";

/// The reason why a session cannot be saved as a preset.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum EncodeSessionError {
    /// The beginning of the run is no longer kept.
    #[error("nothing is saved: {0}")]
    Pruned(#[from] CannotTravel),
    /// The scenario was built in code, so it has no text to extend.
    #[error("this run has no preset, so it cannot be saved")]
    NoPreset,
    /// The session has this many commands, which is more than a script can hold.
    #[error("this session has {0} commands, but a preset has at most {max} steps", max = MAX_STEPS)]
    TooManyCommands(usize),
    /// No step of a script gives this command.
    #[error("the session is not saved: a preset cannot express the {command} at {at}")]
    UnsupportedCommand {
        /// The name of the command.
        command: &'static str,
        /// The time of the command.
        at: SimTime,
    },
    /// The step that was written for this command is not valid.
    #[error("the session is not saved: a preset cannot express the {command} at {at} ({problem})")]
    InvalidStep {
        /// The name of the command.
        command: &'static str,
        /// The time of the command.
        at: SimTime,
        /// The message of the preset parser.
        problem: String,
    },
    /// The preset is no longer valid once the script is added.
    #[error("this preset cannot be saved: {problem}")]
    InvalidPreset {
        /// The message of the preset parser.
        problem: String,
    },
    /// Adding a script would change the meaning of the preset's other settings.
    #[error("the session is not saved: no script can be added to this preset")]
    NotExtensible,
}

/// Returns the text of a preset that replays `run` up to its playhead, and records how it ends.
///
/// # Errors
///
/// Fails if a preset cannot express one of the commands, or if no script can be added to the
/// scenario's text. [`encode_journal`](crate::encode_journal) can save every command.
pub fn encode_session(run: &Timeline) -> Result<String, EncodeSessionError> {
    let scenario = run.simulation().scenario();
    let seed = run.seed();
    let log = commands_so_far(run)?;
    if scenario.text.is_empty() {
        return Err(EncodeSessionError::NoPreset);
    }
    // The parser would reject this too, but only after thousands of lines have been written.
    if log.len() >= MAX_STEPS {
        return Err(EncodeSessionError::TooManyCommands(log.len()));
    }

    let mut encoder = ScriptEncoder::from_start(scenario);
    let mut steps = String::new();
    for logged in log {
        let step = encoder
            .step(&logged.command)
            .ok_or_else(|| unsupported_command(logged))?;
        steps += &step_line(logged.position, step);
    }
    steps += &last_line(run.position());

    let keys: Vec<&str> = scenario.keys.iter().map(|key| &**key).collect();
    let keys = to_inline_yaml(&keys);
    let base = base_preset(&scenario.text);
    let Seed(number) = seed;
    let stamp = to_inline_yaml(&stamp_of_session(run));
    let text = format!(
        "{base}\nseed: {number}\nkeys: {keys}\nsaved: {stamp}\nscript:\n\
         {INDENT}# A saved session. Each step comes at its very moment: change one, and the later ones may mean\n\
         {INDENT}# something else. What the preset expected and claimed of its own script is left out.\n\
         {steps}"
    );
    check_replay(&text, scenario, seed, log)?;
    Ok(text)
}

/// Returns the line that marks the end of a saved session.
fn last_line(end: RunPosition) -> String {
    step_line(
        end,
        StepConfig {
            note: Some(END_NOTE.into()),
            ..StepConfig::default()
        },
    )
}

fn step_line(moment: RunPosition, step: StepConfig) -> String {
    let step = StepConfig {
        at: Some(SimDuration(moment.time.as_nanos())),
        step: Some(moment.step),
        ..step
    };
    format!("{INDENT}- {}\n", to_inline_yaml(&step))
}

/// Returns true if the text of a saved session ends with its end marker, and so is not truncated.
pub fn is_complete(session: &str) -> bool {
    session.ends_with("}\n")
        && session
            .lines()
            .next_back()
            .is_some_and(|line| line.contains(END_NOTE))
}

/// Fails unless `text` parses to the same scenario, seed and commands.
fn check_replay(
    text: &str,
    scenario: &Scenario,
    seed: Seed,
    log: &[LoggedCommand],
) -> Result<(), EncodeSessionError> {
    let parsed =
        laggard_preset::parse("the saved session", text.as_bytes()).map_err(|problems| {
            let first = problems.list().first();
            let step = first.and_then(|problem| step_at_line(text, problem.range?.line));
            let problem = first.map_or("", |problem| &problem.message).to_owned();
            match step.and_then(|step| log.get(step)) {
                Some(logged) => EncodeSessionError::InvalidStep {
                    command: logged.command.name(),
                    at: logged.position.time,
                    problem,
                },
                None => EncodeSessionError::InvalidPreset { problem },
            }
        })?;
    let parsed = parsed.with_program_of(scenario).map_err(|reason| {
        let problem = reason.to_string();
        EncodeSessionError::InvalidPreset { problem }
    })?;
    for (step, logged) in parsed.script.iter().zip(log) {
        let is_same = matches!(&step.timing, StepTiming::AtPosition(at) if *at == logged.position)
            && matches!(&step.action, StepAction::Do(command) if *command == logged.command);
        if !is_same {
            return Err(unsupported_command(logged));
        }
    }
    // The additional step is the end marker from `last_line`.
    if parsed.script.len() == log.len() + 1
        && parsed.seed == seed
        && has_same_setup(&parsed, scenario)
    {
        Ok(())
    } else {
        Err(EncodeSessionError::NotExtensible)
    }
}

/// Compares everything that determines a run, except the seed and the commands.
pub(crate) fn has_same_setup(a: &Scenario, b: &Scenario) -> bool {
    a.title == b.title
        && a.focus == b.focus
        && a.replicas == b.replicas
        && a.settings == b.settings
        && a.network == b.network
        && a.clients == b.clients
        && a.destinations == b.destinations
        && a.keys == b.keys
        && a.initial == b.initial
        && a.workload == b.workload
}

/// Returns the index of the step on a line of the text. Lines count from 1, and the steps come
/// last.
fn step_at_line(text: &str, line: usize) -> Option<usize> {
    let before: Vec<&str> = text.lines().take(line).collect();
    before
        .iter()
        .rev()
        .take_while(|line| line.starts_with("  - {at: "))
        .count()
        .checked_sub(1)
}

fn unsupported_command(logged: &LoggedCommand) -> EncodeSessionError {
    EncodeSessionError::UnsupportedCommand {
        command: logged.command.name(),
        at: logged.position.time,
    }
}

/// Rejects a command with a key, value or name that a preset cannot contain, because the session
/// could not be saved with it.
pub(crate) fn check_texts(command: &Command) -> Result<(), CallError> {
    let is_plain = |text: &str| !text.chars().any(|c| c.is_control() || is_forbidden(c));
    let fits = |text: &str, limit: usize| is_plain(text) && text.chars().count() <= limit;
    let is_valid = match command {
        Command::AddKey(key) => fits(key, MAX_KEY_LENGTH) && !key.trim().is_empty(),
        Command::Join(client) => is_plain(&client.name),
        Command::Members(MemberChange::Add(replica)) => is_plain(&replica.name),
        Command::Submit(operation) => match operation.action.argument() {
            Some(Value::Text(text)) => fits(&text, MAX_VALUE_LENGTH),
            _ => true,
        },
        _ => true,
    };
    if is_valid {
        Ok(())
    } else {
        Err(CallError::InvalidText)
    }
}
