//! Laws of the subcommands that need no terminal, and tests that talk to the running program. The
//! examples are in `tests/transcripts`.

mod conventions;
mod json;
mod outputs;
mod telling;
#[cfg(unix)]
mod unix;
mod windows;

use std::{
    ffi::OsStr,
    fs,
    io::{BufRead as _, BufReader, Write as _},
    path::{Path, PathBuf},
    process::{Output, Stdio},
};

use laggard_screen::presets::builtin_presets;
use laggard_testkit::sample;
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard, raw_command};

fn out(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).expect("UTF-8")
}

fn errors(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("UTF-8")
}

/// Returns the output of a command that must succeed and print nothing to standard error.
#[track_caller]
fn succeeds(arguments: &[&str]) -> String {
    laggard(arguments).printed_cleanly(0)
}

/// Returns the error message of a command that must exit with status 2 and print no result.
#[track_caller]
fn refused<I: AsRef<OsStr>>(arguments: impl IntoIterator<Item = I>) -> String {
    laggard(arguments).refusal()
}

/// Returns an empty folder for one test.
fn folder(name: &str) -> PathBuf {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(&folder).expect("a folder");
    folder
}

fn file(folder: &Path, name: &str, text: impl AsRef<[u8]>) -> String {
    let path = folder.join(name);
    fs::write(&path, text).expect("a file");
    path.to_str().expect("UTF-8").to_owned()
}

fn json_lines(text: &str) -> Vec<Value> {
    text.lines()
        .map(|line| serde_json::from_str(line).unwrap_or_else(|e| panic!("{e}: {line}")))
        .collect()
}

#[test]
fn a_preset_prints_the_same_bytes_twice_and_its_json_never_goes_back_in_time() {
    for (name, title) in sample(builtin_presets(), 13) {
        let printed = succeeds(&["run", name]);
        assert!(
            printed.starts_with(&title) && printed.contains("\nOK: "),
            "{printed}"
        );
        assert_eq!(printed, succeeds(&["run", name]));

        let json = succeeds(&["run", name, "--format", "json"]);
        assert_eq!(json, succeeds(&["run", name, "--format", "json"]));
        let lines = json_lines(&json);
        assert_eq!(lines[0]["title"], title);
        let facts: Vec<&Value> = lines
            .iter()
            .filter(|line| line.get("fact").is_some())
            .collect();
        assert!(facts.len() > 5, "{name}: {} facts", facts.len());
        let moments: Vec<_> = facts
            .iter()
            .map(|fact| (fact["at_ns"].as_u64(), fact["step"].as_u64()))
            .collect();
        assert!(
            moments
                .iter()
                .all(|(at, step)| at.is_some() && step.is_some()),
            "{name}"
        );
        assert!(moments.is_sorted(), "{name}");
        let totals = lines.last().expect("lines");
        assert_eq!(totals["exit"], Value::from(0), "{name}");
        // Some scripts end while the replicas still differ.
        assert!(totals["converged"].is_boolean(), "{name}");
        assert_eq!(
            totals["steps"].as_u64().max(moments[moments.len() - 1].1),
            totals["steps"].as_u64()
        );
    }
}

#[test]
fn a_reader_that_goes_away_ends_the_program_quietly() {
    let mut child = raw_command()
        .args(["run", "sixty-four", "--format", "json"])
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("a program");
    let mut first = String::new();
    BufReader::new(child.stdout.take().expect("a pipe"))
        .read_line(&mut first)
        .expect("a line");
    assert!(first.starts_with('{'), "{first}");
    let output = child.wait_with_output().expect("a program");
    assert_eq!((output.status.code(), &*errors(&output)), (Some(0), ""));
}

/// `check presets/lessons/*.yaml` must pass, although a shell lists the lessons alphabetically.
#[test]
fn a_course_is_in_order_however_a_shell_lists_it() {
    let mut lessons: Vec<String> = laggard_screen::presets::lesson_names()
        .map(|name| format!("presets/lessons/{name}.yaml"))
        .collect();
    let check = |lessons: &[String]| {
        laggard(std::iter::once("check").chain(lessons.iter().map(String::as_str)))
            .finish()
            .status
            .code()
    };
    lessons.sort();
    assert_eq!(check(&lessons), Some(0));
    lessons.reverse();
    assert_eq!(check(&lessons), Some(1), "any other order is meant");
}

#[test]
fn every_built_in_preset_keeps_its_promises_under_check_and_under_another_seed() {
    let names: Vec<&str> = sample(builtin_presets(), 1).map(|(name, _)| name).collect();
    let printed = succeeds(&[&["check"], &names[..]].concat());
    assert_eq!(
        printed
            .lines()
            .filter(|line| line.starts_with("ok "))
            .count(),
        names.len(),
        "{printed}"
    );
    succeeds(&["check", "lossy-network", "--seed", "1007"]);
}

#[test]
fn a_workload_of_years_gets_a_warning_before_it_begins() {
    let years = b"title: Years\ncluster: {replicas: 3}\nworkload: {stop: 300000000s}\n";
    for line in [
        "check -",
        "run -",
        "run - --format json",
        "why - a",
        "export - --format csv",
        "export - --format svg",
        "handout - --format html",
    ] {
        let mut program = raw_command();
        program
            .args(line.split(' '))
            .stdin(Stdio::piped())
            .stdout(Stdio::null())
            .stderr(Stdio::piped());
        let mut child = program.spawn().expect("a program");
        child
            .stdin
            .take()
            .expect("a pipe")
            .write_all(years)
            .expect("it reads");
        let printed = BufReader::new(child.stderr.take().expect("a pipe"))
            .lines()
            .map_while(Result::ok);
        let kinds: Vec<_> = printed
            .take(2)
            .filter_map(|line| Some(line.split_once(':')?.0.to_owned()))
            .collect();
        child.kill().and_then(|()| child.wait()).expect("an end");
        assert_eq!(kinds, ["warning", "help"], "{line}");
    }
}
