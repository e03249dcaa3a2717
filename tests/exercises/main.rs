//! Judges a history in a textbook's notation, whose first line has the verdicts that it must get.
//! For a question, that line has the number of answers that each model allows.

use std::{collections::BTreeMap, fs, path::Path};

use assert_cmd::Command;
use serde_json::Value;

/// Checks the verdicts, and returns the text that `laggard judge` prints.
pub(crate) fn check(path: &Path) -> String {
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
pub(crate) fn check_clocks(path: &Path) -> String {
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
