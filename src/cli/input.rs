//! Reads the presets, changes and times that a command line names.

use std::{
    io::{self, ErrorKind},
    path::{Path, is_separator},
    sync::Arc,
};

use clap::CommandFactory as _;
use laggard_explain::{stage::is_stage, story_check::StoryNotice};
use laggard_preset::{
    ChangeError, WithChanges as _,
    problem::{DocumentError, nearest, quoted},
    similar_path,
};
use laggard_run::{Outcome, RunDetail, RunOptions, RunReport, run_with};
use laggard_screen::{
    course::{lessons::lesson_name, parts::Part},
    link::RunLink,
    presets::{LESSON_PREFIX, builtin_text, lesson_names},
    tui::{preset_index::PRESETS, word_search::ranked_matches},
};
use laggard_session::{JOURNAL_EXTENSION, JournalReadError, KEEPS_JOURNALS, SavedRun};
use laggard_sim::{
    Seed, SimTime,
    scenario::{SavedStamp, Scenario},
    units::{self, UnitError},
};
use laggard_support::{
    encoding::{decode, decode_lossy},
    files::{has_extension, open_input},
    io::read_limited,
    shell::shell_quote,
    text::join,
};

use super::{
    command_tree::command_for,
    edition,
    error::{CliError, CliResult},
    output::print_error,
};

/// The reason why an argument cannot be used.
#[derive(Debug, thiserror::Error)]
pub(super) enum ArgumentError {
    #[error("{} cannot be read: {source}", quoted(.path))]
    UnreadableJournal {
        path: String,
        source: JournalReadError,
    },
    #[error("{} cannot be read: {source}", quoted(.path))]
    UnreadableList { path: String, source: io::Error },
    #[error("this link has no preset, and names no built-in one")]
    LinkWithoutPreset,
    /// A change cannot be applied. `option` is `--set` or `--over`, and the text of `problem`
    /// begins with the change.
    #[error("{option} {problem}")]
    InvalidChange {
        option: &'static str,
        problem: String,
    },
    #[error("{option} {}: {source}\nhelp: give a time since the start, such as 2.5s", quoted(.text))]
    InvalidTime {
        option: &'static str,
        text: String,
        source: UnitError,
    },
    /// No lesson or level has this name. `kind` is "lesson" or "level".
    #[error("there is no {kind} {}\nhelp: {help}", quoted(.name))]
    UnknownName {
        kind: &'static str,
        name: String,
        help: String,
    },
}

/// Loads a preset by name, path or link, and prints its warnings.
pub(super) fn load(argument: &str) -> CliResult<Arc<Scenario>> {
    let scenario = load_quietly(argument)?;
    print_warnings(&scenario.doubts);
    Ok(scenario)
}

/// Prints warnings about a preset on standard error.
pub(super) fn print_warnings(warnings: &[String]) {
    for warning in warnings {
        print_error(&format!("warning: {warning}"));
    }
}

/// Works like [`load`], for a caller that shows the warnings itself.
pub(super) fn load_quietly(argument: &str) -> CliResult<Arc<Scenario>> {
    let scenario = if KEEPS_JOURNALS && is_journal(argument) {
        load_journal(argument).map_err(|source| ArgumentError::UnreadableJournal {
            path: argument.to_owned(),
            source,
        })?
    } else if RunLink::is_link(argument) {
        linked_preset(argument)?
    } else {
        named_preset(argument)?
    };
    Ok(Arc::new(scenario))
}

/// Works like [`load`], and warns if a stored run tells another story than when it was saved.
pub(super) fn load_story(argument: &str) -> CliResult<Arc<Scenario>> {
    load(argument).inspect(check_story)
}

pub(super) fn check_story(scenario: &Arc<Scenario>) {
    if scenario.saved.is_some() {
        warn_of_changed_story(&run_for_figures(scenario, scenario.seed));
    }
}

pub(super) fn warn_of_changed_story(report: &RunReport) {
    if let Some(notice) = StoryNotice::of_report(report) {
        print_error(&format!("warning: {notice}"));
    }
}

fn run_for_figures(scenario: &Arc<Scenario>, seed: Seed) -> RunReport {
    let options = RunOptions {
        detail: RunDetail::Figures,
        ..RunOptions::default()
    };
    run_with(scenario, seed, options, |_, _| ())
}

fn named_preset(argument: &str) -> CliResult<Scenario> {
    #[cfg(feature = "native")]
    if let Some(case) = super::problem_case::ProblemCase::parse(argument) {
        return case.run(&*load_quietly(&find_lesson(case.lesson)?)?);
    }
    edition::find_preset(argument).map_err(|errors| {
        if is_unknown_name(argument) {
            CliError::document_with_advice(&errors, &unknown_word_help(argument))
        } else {
            CliError::document(&errors)
        }
    })
}

/// Loads a preset, and returns it with `seed`, or with the preset's own seed if `seed` is `None`.
pub(super) fn load_with_seed(
    argument: &str,
    seed: Option<u64>,
) -> CliResult<(Arc<Scenario>, Seed)> {
    let scenario = load_story(argument)?;
    let seed = seed.map_or(scenario.seed, Seed);
    Ok((scenario, seed))
}

pub(super) fn is_journal(argument: &str) -> bool {
    has_extension(argument, &[JOURNAL_EXTENSION])
}

/// Reads a whole file. Fails with [`ErrorKind::InvalidData`] if it has more than `max_mib` MiB.
pub(super) fn read_file(path: &Path, max_mib: usize) -> io::Result<Vec<u8>> {
    let bytes = read_limited(open_input(path)?, max_mib << 20)?;
    if bytes.len() > max_mib << 20 {
        let message = format!("it is larger than {max_mib} MiB");
        return Err(io::Error::new(ErrorKind::InvalidData, message));
    }
    Ok(bytes)
}

/// Loads the run of a journal as a saved session.
fn load_journal(path: &str) -> Result<Scenario, JournalReadError> {
    const MAX_MIB: usize = 256;
    let bytes = read_file(path.as_ref(), MAX_MIB)?;
    // An invalid byte spoils only the checksum of its own line.
    let saved = SavedRun::read(decode_lossy(&bytes).as_bytes())?;
    if let Some(warning) = saved.damage_warning() {
        print_error(&format!("warning: {warning}"));
    }
    saved.into_session()
}

/// Loads the preset that a link carries or names.
fn linked_preset(link: &str) -> CliResult<Scenario> {
    let link = RunLink::parse(link)?;
    let text = link.preset_text()?;
    let named = match &link.words[..] {
        [lesson, name, ..] if lesson == "lesson" => builtin_text(&format!("{LESSON_PREFIX}{name}")),
        words => words.iter().find_map(|word| builtin_text(word)),
    };
    let (source, bytes) = match (&link.file, text.as_deref().or(named)) {
        (Some(file), _) => (&*file.name, &*file.bytes),
        (None, Some(text)) => ("the link", text.as_bytes()),
        (None, None) => return Err(ArgumentError::LinkWithoutPreset.into()),
    };

    let seed = link
        .words
        .windows(2)
        .find(|pair| pair[0] == "--seed")
        .and_then(|pair| pair[1].parse().ok());
    let scenario =
        laggard_preset::parse(source, bytes).map_err(|errors| CliError::document(&errors))?;
    // A link comes from someone else, so no file that its overrides name is opened.
    let scenario = scenario
        .with_overrides(&link.overrides, &link.overrides)
        .map_err(|error| {
            change_error("--set", &error, &scenario, &link.overrides, &link.overrides)
        })?;
    let scenario = Arc::unwrap_or_clone(apply_seed(Arc::new(scenario), seed.map(Seed))?);
    let seed = seed.map_or(scenario.seed, Seed);
    let without_result = link.version.map(|version| SavedStamp {
        version: version.to_string(),
        at_end: None,
        at_last_step: None,
    });
    let saved = match &scenario.saved {
        Some(stamp) if seed == scenario.seed => Some(Arc::clone(stamp)),
        _ => without_result.map(Arc::new),
    };
    Ok(Scenario {
        seed,
        saved,
        ..scenario
    })
}

/// Returns true if `argument` names a list of lessons or presets.
pub(super) fn is_list(argument: &str) -> bool {
    has_extension(argument, &["txt"])
}

/// Replaces each folder, pattern, `.txt` file and part of the course among `lessons` by its lessons.
pub(super) fn expand_lesson_lists(lessons: &[String]) -> CliResult<Vec<String>> {
    let mut expanded = Vec::new();
    for name in edition::expand_presets(lessons, is_built_in_lesson)? {
        if !is_list(&name) {
            expanded.push(name);
            continue;
        }
        match read_list(Path::new(&name)) {
            Ok(text) => {
                expanded.extend(listed_lessons(&text).map(|lesson| resolve_beside(&name, lesson)));
            }
            Err(source) if source.kind() == ErrorKind::InvalidData => {
                return Err(ArgumentError::UnreadableList { path: name, source }.into());
            }
            // Loading a missing list as a preset gives an error that suggests a similar name.
            Err(_) => expanded.push(name),
        }
    }
    let lessons_of = |name: String| Part::named(&name).map_or(vec![name], |part| part.lessons);
    Ok(expanded.into_iter().flat_map(lessons_of).collect())
}

fn read_list(path: &Path) -> io::Result<String> {
    const MAX_MIB: usize = 1;
    decode(&read_file(path, MAX_MIB)?)
        .map(String::from)
        .map_err(|error| io::Error::new(ErrorKind::InvalidData, error))
}

/// Returns true if `name` stands for a built-in preset, a lesson or a part of the course.
fn is_built_in_lesson(name: &str) -> bool {
    Part::named(name).is_some() || builtin_text(name).is_some() || builtin_lesson(name).is_some()
}

/// Returns the preset of the built-in lesson with this short name or number.
fn builtin_lesson(lesson: &str) -> Option<String> {
    let named = lesson_names().find(|preset| lesson_name(preset) == lesson);
    named.or_else(|| lesson_names().nth(lesson.parse::<usize>().ok()?.checked_sub(1)?))
}

#[derive(Debug, thiserror::Error)]
#[error(
    "this file lists no lessons\nhelp: write one lesson per line, such as `quorum` or \
     `my-lesson.yaml`"
)]
pub(super) struct EmptyLessonList;

/// Returns the path of `lesson` if such a file lies beside `list`, and otherwise `lesson` itself.
fn resolve_beside(list: &str, lesson: String) -> String {
    let path = Path::new(list).with_file_name(&lesson);
    if path.is_file() {
        return path.to_string_lossy().into_owned();
    }
    lesson
}

/// Parses a list with one lesson on each line. A `#` begins a comment.
fn listed_lessons(text: &str) -> impl Iterator<Item = String> {
    text.lines()
        .map(|line| {
            line.split_once('#')
                .map_or(line, |(lesson, _)| lesson)
                .trim()
        })
        .filter(|lesson| !lesson.is_empty())
        .map(str::to_owned)
}

/// Returns the preset of a lesson. `lesson` is its short name, its number in the course, or any
/// preset.
pub(super) fn find_lesson(lesson: &str) -> CliResult<String> {
    if let Some(preset) = builtin_lesson(lesson) {
        return Ok(preset);
    }
    if !is_unknown_name(lesson) {
        return Ok(lesson.to_owned());
    }

    if lesson.starts_with("part") {
        let parts: Vec<String> = Part::all().iter().map(Part::name).collect();
        return Err(ArgumentError::UnknownName {
            kind: "lesson",
            name: lesson.to_owned(),
            help: format!("the parts of the course are {}", parts.join(", ")),
        }
        .into());
    }

    let presets: Vec<String> = lesson_names().collect();
    let names: Vec<&str> = presets.iter().map(|preset| lesson_name(preset)).collect();
    let near = nearest(lesson_name(lesson), names.iter().copied());
    Err(unknown_name_error("lesson", lesson, near, &names))
}

/// Applies `--set` to a preset whose run the user will see, so the result has no captions.
pub(super) fn apply_overrides(scenario: Arc<Scenario>, set: &[String]) -> CliResult<Arc<Scenario>> {
    apply_with(Scenario::with_overrides, "--set", scenario, set)
}

/// Treats `--seed` like `--set seed=N` if the preset's checks or the timing of a lesson need its
/// own seed, because its captions then describe another run.
pub(super) fn apply_seed(scenario: Arc<Scenario>, seed: Option<Seed>) -> CliResult<Arc<Scenario>> {
    let Some(seed) = seed.filter(|seed| *seed != scenario.seed) else {
        return Ok(scenario);
    };
    let has_checks =
        !scenario.expect.is_empty() || scenario.script.iter().any(|step| step.claim.is_some());
    // A program must pass its checks with every seed.
    if !has_checks || scenario.settings.program().is_some() || is_stage(&scenario) {
        return Ok(scenario);
    }
    let [own, other] = [scenario.seed, seed].map(|seed| run_for_figures(&scenario, seed));
    let breaks_check = own.outcome() == Outcome::Holds && other.outcome() != Outcome::Holds;
    // A lesson also quotes times and counts that no claim can state.
    let mut steps = own.step_positions.iter().zip(&other.step_positions);
    let changes_lesson =
        scenario.lesson.is_some() && steps.any(|(own, other)| own.time != other.time);
    if !breaks_check && !changes_lesson {
        return Ok(scenario);
    }
    let mut changes = vec![format!("seed={}", seed.0)];
    if scenario.original.is_some() && scenario.has_captions {
        changes.push("captions=true".to_owned());
    }
    apply_overrides(scenario, &changes)
}

/// Applies `--set` to a preset that is only measured or searched.
#[cfg(feature = "native")]
pub(super) fn apply_changes(scenario: Arc<Scenario>, set: &[String]) -> CliResult<Arc<Scenario>> {
    apply_option("--set", scenario, set)
}

/// Applies changes of the form `PATH=VALUE` to a preset. Errors name `option` as their origin.
#[cfg(feature = "native")]
pub(super) fn apply_option(
    option: &'static str,
    scenario: Arc<Scenario>,
    changes: &[String],
) -> CliResult<Arc<Scenario>> {
    apply_with(Scenario::with_expanded_changes, option, scenario, changes)
}

/// Blames one of the changes for `error`. The user has never seen the text of the changed preset,
/// so the message has no excerpt of it.
///
/// `written` has the changes as the user typed them. `expanded` has the same changes, with each
/// file of latencies replaced by its contents.
fn change_error(
    option: &'static str,
    error: &ChangeError,
    preset: &Scenario,
    expanded: &[String],
    written: &[String],
) -> CliError {
    let ChangeError::InvalidPreset(errors) = error else {
        let problem = error.to_string();
        return ArgumentError::InvalidChange { option, problem }.into();
    };
    let mistake = &errors.list()[0];
    let culprit = first_change_with(mistake, preset, expanded);
    let change = &written[culprit];

    let mut lines = vec![format!("{}: {}", quoted(change), mistake.message)];
    let is_elsewhere = mistake
        .path
        .keys()
        .last()
        .is_some_and(|key| !change.contains(key));
    if is_elsewhere {
        lines.push(format!(
            "note: this concerns `{}` in the preset",
            mistake.path
        ));
    }
    let before = preset.with_changes(&expanded[..culprit]);
    match similar_path(before.as_ref().unwrap_or(preset), &expanded[culprit]) {
        Some(path) => lines.push(format!("help: did you mean `{path}`?")),
        // A number replaces the named replicas, to which other parts of the preset still refer.
        None if is_elsewhere && sets_replica_count(change) => {
            let names = join(preset.replicas.iter().map(|replica| &replica.name), ", ");
            let example = shell_quote(&format!("cluster.replicas=[{names}, extra]"));
            lines.push(format!(
                "help: the preset relies on its replicas, so list them with any new ones: {example}"
            ));
        }
        None => lines.extend(mistake.help.iter().map(|help| format!("help: {help}"))),
    }
    let problem = lines.join("\n");
    ArgumentError::InvalidChange { option, problem }.into()
}

/// Returns the index of the first of the `changes` after which `preset` has this `mistake`. The
/// caller has seen the mistake after the last change, so that one is not tried again.
fn first_change_with(mistake: &DocumentError, preset: &Scenario, changes: &[String]) -> usize {
    let has_mistake = |last: usize| match preset.with_changes(&changes[..=last]) {
        Err(ChangeError::InvalidPreset(errors)) => errors
            .list()
            .iter()
            .any(|other| other.message == mistake.message),
        _ => false,
    };
    let last = changes.len() - 1;
    (0..last).find(|index| has_mistake(*index)).unwrap_or(last)
}

/// Returns true for a change such as `cluster.replicas=5`.
fn sets_replica_count(change: &str) -> bool {
    change
        .strip_prefix("cluster.replicas=")
        .is_some_and(|count| count.parse::<u16>().is_ok())
}

fn apply_with(
    change: impl Fn(&Scenario, &[String], &[String]) -> Result<Scenario, ChangeError>,
    option: &'static str,
    scenario: Arc<Scenario>,
    changes: &[String],
) -> CliResult<Arc<Scenario>> {
    if changes.is_empty() {
        return Ok(scenario);
    }
    let expanded = edition::expand_changes(option, changes)?;
    let mut result = change(&scenario, &expanded, changes)
        .map_err(|error| change_error(option, &error, &scenario, &expanded, changes))?;

    // A journal's commands are not part of the preset's text, so the changed preset has lost them.
    // Copy them back.
    if result.is_saved_session() && result.script.len() == 1 {
        result.script.clone_from(&scenario.script);
    }
    Ok(Arc::new(result))
}

/// Parses the value of `option` as a time since the start of the run.
pub(super) fn parse_time(text: &str, option: &'static str) -> CliResult<SimTime> {
    let nanos = units::parse_time(text).map_err(|source| ArgumentError::InvalidTime {
        option,
        text: text.to_owned(),
        source,
    })?;
    Ok(SimTime(nanos))
}

/// Returns true if an argument is neither a file nor a built-in preset, and so must be a misspelt
/// name.
pub(super) fn is_unknown_name(argument: &str) -> bool {
    let is_file = argument == "-"
        || argument.contains(is_separator)
        || argument.contains(['.', '#', '*'])
        || Path::new(argument).exists();
    !is_file && builtin_text(argument).is_none()
}

/// Returns the error for a lesson or a level that does not exist. `near` is the name that the user
/// probably meant.
pub(super) fn unknown_name_error(
    kind: &'static str,
    name: &str,
    near: Option<&str>,
    all: &[&str],
) -> CliError {
    let help = match near {
        Some(near) => format!("did you mean {}?", quoted(near)),
        None => format!("the {kind}s are 1 to {}: {}", all.len(), all.join(", ")),
    };
    let name = name.to_owned();
    ArgumentError::UnknownName { kind, name, help }.into()
}

/// The number of presets that an error suggests for an unknown word.
const MAX_SUGGESTED: usize = 3;

/// Returns advice for a word that names neither a preset nor a command.
pub(super) fn unknown_word_help(word: &str) -> String {
    let advice = "`laggard list` shows every preset, `laggard --help` every command";
    if let Some(command) = command_for(&edition::Args::command(), word) {
        return format!("did you mean `{command}`?\n{advice}");
    }
    let hits = ranked_matches(PRESETS.iter(), word, |preset, typed| {
        preset.match_rank(typed)
    });
    // The error itself corrects a misspelt name.
    if hits.is_empty() || nearest(word, PRESETS.iter().map(|preset| preset.name)).is_some() {
        return advice.to_owned();
    }
    let names = hits.iter().take(MAX_SUGGESTED).map(|hit| quoted(hit.name));
    format!("a search for it finds {}\n{advice}", join(names, ", "))
}

#[cfg(test)]
mod tests {
    use laggard_testkit::{built_in, preset_names, runs, sample, scenario, seeds};

    use super::*;

    fn outcome_with_seed(preset: &Arc<Scenario>, seed: u64) -> Outcome {
        let changed = apply_seed(Arc::clone(preset), Some(Seed(seed))).expect("a valid seed");
        laggard_run::run(&changed, Seed(seed)).outcome()
    }

    #[test]
    fn no_seed_fails_a_built_in_preset() {
        for name in sample(preset_names(), 4) {
            let preset = Arc::new(built_in(name));
            for seed in seeds(runs(2, 34)) {
                let outcome = outcome_with_seed(&preset, seed);
                assert_eq!(outcome, Outcome::Holds, "laggard run {name} --seed {seed}");
            }
        }
    }

    #[test]
    fn another_seed_excuses_a_missed_limit_but_not_a_forbidden_anomaly() {
        for (check, worst) in [
            ("converged: {within: 1s}", Outcome::Holds),
            ("time_to_consistency: {max: 1s}", Outcome::Holds),
            ("stale_reads: {at_most: 1}", Outcome::Holds),
            ("stale_reads: 0", Outcome::Violated),
        ] {
            let with_seed = |seed| {
                Arc::new(scenario(&format!(
                    "title: A race
seed: {seed}
cluster: {{replicas: 2}}
network: {{latency: {{uniform: {{min: 1ms, max: 2s}}}}}}
script:
  - write: {{at: a, key: x, value: 1}}
  - {{read: {{at: b, key: x}}, after: 1s}}
  - read: {{at: b, key: x}}
expect: [{check}]"
                )))
            };
            let (passing, failing): (Vec<u64>, Vec<u64>) = (0..10)
                .partition(|seed| outcome_with_seed(&with_seed(*seed), *seed) == Outcome::Holds);
            let outcome = outcome_with_seed(&with_seed(passing[0]), failing[0]);
            assert_eq!(outcome, worst, "{check}");
        }
    }
}
