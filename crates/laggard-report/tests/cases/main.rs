//! Plays every case in `tests/cases` of the repository and every built-in preset, and compares what the
//! program says about each with its stored output. `tests/cases/README.md` explains how to add a case.

mod case;
mod marks;
mod output;
mod risks;
mod stand_ins;

use std::{
    collections::BTreeSet,
    env, fs,
    path::{Path, PathBuf},
    process::ExitCode,
};

use laggard_report::Verbosity;
use laggard_testkit::{preset_names, preset_text, repository};
use laggard_testkit_core::sample;
use libtest_mimic::{Arguments, Failed, Trial};

use case::Case;

fn main() -> ExitCode {
    let mut cases: Vec<Case> = preset_names()
        .map(|name| Case::preset(name, preset_text(name)))
        .collect();
    for path in files_ending_in("yaml") {
        let text = fs::read_to_string(&path).expect("a readable case");
        cases.push(Case::new(name_of(&path), text));
    }

    let names = cases.iter().map(|case| case.name.clone()).collect();
    let mut trials = vec![Trial::test("every_stored_output_has_a_case", move || {
        check_no_orphans(&names)
    })];
    let problems = stand_ins::problems(&cases);
    trials.push(Trial::test("every_stand_in_has_a_case", move || {
        fail_if_any(&problems)
    }));
    let nameable = marks::nameable_cases(&cases);
    trials.push(Trial::test("every_simplification_has_a_mark", move || {
        fail_if_any(&marks::problems(&nameable))
    }));
    let arguments = Arguments::from_args();
    let left_out = left_to_the_gate(&cases, &arguments);
    for case in cases {
        let is_left_out = left_out.contains(&case.name);
        trials.push(
            Trial::test(case.name.clone(), move || check(&case)).with_ignored_flag(is_left_out),
        );
    }

    libtest_mimic::run(&arguments, trials).exit_code()
}

/// Returns the slow cases that are outside the sample. A run that names cases, or stores their
/// output, leaves out none.
fn left_to_the_gate(cases: &[Case], arguments: &Arguments) -> BTreeSet<String> {
    if arguments.filter.is_some() || env::var_os("INSTA_UPDATE").is_some() {
        return BTreeSet::new();
    }
    let slow = cases.iter().filter(|case| case.is_slow());
    let names: BTreeSet<String> = slow.map(|case| case.name.clone()).collect();
    &names - &sample(names.clone(), 1).collect()
}

fn fail_if_any(problems: &[String]) -> Result<(), Failed> {
    if problems.is_empty() {
        return Ok(());
    }
    Err(Failed::from(problems.join("\n")))
}

/// Checks the case's own rule first, so that accepting new output cannot hide a broken rule.
fn check(case: &Case) -> Result<(), Failed> {
    let scenario = case.parse()?;
    let run = laggard_report::run_text(&scenario, scenario.seed, Verbosity::Normal);
    case.check_rule(&scenario, &run)?;
    case.check_messages(&scenario)?;
    case.check_categories(&scenario)?;

    case.check_height(&run)?;

    let risks = risks::check(case, &run)?;
    let output = output::of(case, run) + &risks;
    case.check_words(&output)?;
    compare_with_stored(&case.name, &output);
    Ok(())
}

fn compare_with_stored(case: &str, output: &str) {
    let (subject, name) = case.split_once('/').expect("a subject and a name");
    let mut settings = insta::Settings::new();
    settings.set_snapshot_path(cases_folder().join(subject));
    settings.set_prepend_module_to_snapshot(false);
    settings.set_omit_expression(true);
    settings.bind(|| insta::assert_snapshot!(name, output));
}

fn check_no_orphans(cases: &BTreeSet<String>) -> Result<(), Failed> {
    let orphans: Vec<PathBuf> = files_ending_in("snap")
        .into_iter()
        .filter(|path| !cases.contains(&name_of(path)))
        .collect();
    if orphans.is_empty() {
        return Ok(());
    }
    Err(Failed::from(format!(
        "delete these stored outputs, because they belong to no case: {orphans:#?}"
    )))
}

fn cases_folder() -> PathBuf {
    repository().join("tests").join("cases")
}

/// Returns the files of all subjects that have this extension.
fn files_ending_in(extension: &str) -> Vec<PathBuf> {
    let mut files = Vec::new();
    let mut folders = vec![cases_folder()];
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder).expect("a readable folder") {
            let path = entry.expect("an entry of the folder").path();
            if path.is_dir() {
                folders.push(path);
            } else if path.extension() == Some(extension.as_ref()) {
                files.push(path);
            }
        }
    }
    files
}

/// Returns `SUBJECT/NAME` for the file of a case or of its stored output.
fn name_of(path: &Path) -> String {
    let folder = path.parent().expect("a folder");
    assert!(
        folder.parent() == Some(&cases_folder()),
        "move {} to tests/cases/SUBJECT/",
        path.display()
    );
    let subject = folder.file_name().expect("a subject");
    let name = path.file_stem().expect("a name");
    format!("{}/{}", subject.display(), name.display())
}
