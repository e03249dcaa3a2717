//! Lets `laggard judge` solve the exercises in this folder, and compares each answer with its stored
//! text.
//!
//! The first line of a file in `histories` has the verdicts that it must get. For a question, that line
//! has the number of answers that each model allows. A file in `clocks` has `# says:` lines.

use std::{collections::BTreeMap, fs, path::Path, process::ExitCode};

use assert_cmd::Command;
use libtest_mimic::{Arguments, Trial};
use serde_json::Value;

fn main() -> ExitCode {
    let mut trials = trials_of("histories", check_history);
    trials.extend(trials_of("clocks", check_clocks));
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

fn trials_of(subject: &str, check: fn(&Path) -> String) -> Vec<Trial> {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/exercises")
        .join(subject);
    let mut trials = Vec::new();
    for entry in fs::read_dir(&folder).expect("a readable folder") {
        let path = entry.expect("an entry of the folder").path();
        let exercise = path.with_extension("txt");
        assert!(exercise.is_file(), "{} has no exercise", path.display());
        if path != exercise {
            continue;
        }
        let name = path.file_stem().expect("a name").display().to_string();
        let folder = folder.clone();
        trials.push(Trial::test(format!("{subject}/{name}"), move || {
            let mut settings = insta::Settings::new();
            settings.set_snapshot_path(folder);
            settings.set_prepend_module_to_snapshot(false);
            settings.set_omit_expression(true);
            settings.bind(|| insta::assert_snapshot!(name, check(&exercise)));
            Ok(())
        }));
    }
    trials
}

/// Checks the verdicts, and returns the text that `laggard judge` prints.
fn check_history(path: &Path) -> String {
    let text = fs::read_to_string(path).expect("a readable case");
    let first_line = text.lines().next().expect("a line of verdicts");
    let pairs = first_line.trim_start_matches("# ").split(", ");
    let pairs = pairs.filter_map(|pair| pair.split_once(": "));
    let wanted: BTreeMap<_, _> = pairs
        .map(|(model, answer)| (model, answer.to_owned()))
        .collect();

    let report: Value = serde_json::from_str(&judge(path, "json")).expect("JSON");
    let mut found = BTreeMap::new();
    for (model, result) in report["models"].as_object().expect("the models") {
        let answer = match (result["verdict"].as_str(), result["allowed"].as_array()) {
            (Some("holds"), _) => "yes".to_owned(),
            (Some("violated"), _) => "no".to_owned(),
            (_, Some(allowed)) => allowed.len().to_string(),
            _ => "unknown".to_owned(),
        };
        found.insert(model.as_str(), answer);
    }
    assert_eq!(found, wanted);
    judge(path, "text")
}

/// Checks the `# says:` lines of an exercise on clocks, which ignore the widths of blanks. Returns the
/// text that `laggard judge` prints.
fn check_clocks(path: &Path) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_laggard"));
    let output = command.arg("judge").arg(path).output().expect("a result");
    let report = String::from_utf8(output.stdout).expect("UTF-8");
    let words = report.split_whitespace().collect::<Vec<_>>().join(" ");
    let text = fs::read_to_string(path).expect("a readable case");
    for wanted in text
        .lines()
        .filter_map(|line| line.strip_prefix("# says: "))
    {
        assert!(words.contains(wanted), "no `{wanted}` in\n{report}");
    }
    let has_failed = report.contains("not consistent");
    assert_eq!(output.status.code(), Some(has_failed.into()));
    report
}

fn judge(path: &Path, format: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_laggard"));
    let result = command
        .args(["judge", "--format", format])
        .arg(path)
        .assert()
        .success();
    String::from_utf8(result.get_output().stdout.clone()).expect("UTF-8")
}
