//! Checks the marks of the simplifications that the book lists (`docs/model.md#marks`).

use std::{collections::BTreeSet, fs};

use laggard_explain::{all_simplification_lines, simplification_lines};
use laggard_testkit::repository;

use crate::case::Case;

/// The folder of the cases that the entries name.
const SUBJECT: &str = "simplified";
const DETECTED: &str = "*Detected: ";
const OTHER_MARKS: [&str; 3] = ["*Refused.*", "*Assumption.*", "*Time or display only.*"];

/// Returns the cases that an entry can name.
pub(crate) fn nameable_cases(cases: &[Case]) -> Vec<Case> {
    let of_subject = cases.iter().filter(|case| case.name.starts_with(SUBJECT));
    of_subject.cloned().collect()
}

/// Returns what is wrong with the marks, and each line that no case of a detected entry prints.
pub(crate) fn problems(cases: &[Case]) -> Vec<String> {
    let mut problems = Vec::new();
    let mut unprinted: BTreeSet<String> = all_simplification_lines().collect();
    for file in fs::read_dir(repository().join("docs")).expect("the folder of the book") {
        let path = file.expect("an entry of the folder").path();
        if path.extension() != Some("md".as_ref()) {
            continue;
        }
        let page = fs::read_to_string(&path).expect("a readable page");
        for (number, entry) in entries(&page) {
            match printed_lines(entry, cases) {
                Ok(lines) => unprinted.retain(|line| !lines.contains(line)),
                Err(problem) => problems.push(format!("{}:{number}: {problem}", path.display())),
            }
        }
    }

    let unlisted = unprinted.iter();
    problems.extend(unlisted.map(|line| format!("no entry names a case that prints \"{line}\"")));
    problems
}

/// Returns each item and each row of a table in the lists of simplifications, with its line number.
/// A list ends at the next heading or HTML comment.
fn entries(page: &str) -> Vec<(usize, &str)> {
    let mut entries = Vec::new();
    let mut is_in_list = false;
    for (number, line) in (1..).zip(page.lines()) {
        if let Some(rest) = line.strip_prefix("**Simplified.**") {
            is_in_list = true;
            entries.extend((!rest.is_empty()).then_some((number, rest)));
        } else if line.starts_with('#') || line.starts_with("<!--") {
            is_in_list = line == "## What is simplified";
        } else if is_in_list && line.starts_with("|-") {
            // The previous row was the head of the table.
            entries.pop();
        } else if is_in_list && (line.starts_with("- ") || line.starts_with("| ")) {
            entries.push((number, line.trim_end_matches([' ', '|'])));
        }
    }
    entries
}

/// Returns the lines that the cases of an entry print, which are none unless it is detected.
fn printed_lines(entry: &str, cases: &[Case]) -> Result<Vec<String>, String> {
    let mut lines = Vec::new();
    for name in named_cases(entry)? {
        let name = format!("{SUBJECT}/{name}");
        let Some(case) = cases.iter().find(|case| case.name == name) else {
            return Err(format!("tests/cases/{name}.yaml does not exist"));
        };
        let scenario = case.parse()?;
        let run = laggard_explain::run(&scenario, scenario.seed, |_, _| {});
        let printed = simplification_lines(&run.timeline);
        if printed.is_empty() {
            return Err(format!("the run of {name} does not print `Simplified:`"));
        }
        lines.extend(printed);
    }
    Ok(lines)
}

fn named_cases(entry: &str) -> Result<Vec<&str>, String> {
    let marks = OTHER_MARKS.iter().chain([&DETECTED]);
    let count: usize = marks.map(|mark| entry.matches(mark).count()).sum();
    if count > 1 {
        return Err("the entry has several marks, so split it".to_owned());
    }
    if OTHER_MARKS.iter().any(|mark| entry.ends_with(mark)) {
        return Ok(Vec::new());
    }
    match entry.split_once(DETECTED) {
        Some((_, names)) if names.starts_with('`') && names.ends_with("`.*") => {
            Ok(names.split('`').skip(1).step_by(2).collect())
        }
        _ => Err(format!(
            "end the entry with one of {DETECTED}`CASE`.* {}",
            OTHER_MARKS.join(" ")
        )),
    }
}
