//! Runs the commands of each Markdown file in this folder, and compares their output with the stored
//! one. `docs/testing.md` explains how to write a transcript.
//!
//! The files are read when the test runs, so that a changed transcript compiles nothing.

use std::{
    env, fs,
    io::{self, Write as _},
    path::Path,
    process::{Command, ExitCode},
};

use laggard_testkit::is_quick_run;
use laggard_transcript::{Shell, first_difference, refresh};
use libtest_mimic::{Arguments, Failed, Trial};

const FOLDER: &str = "tests/transcripts";
/// Marks a section that plain `cargo test` leaves to the gate.
const SLOW: &str = "<!-- slow -->";

fn main() -> ExitCode {
    let has_bash = cfg!(unix) && Command::new("bash").arg("--version").output().is_ok();
    if !has_bash {
        let _ = writeln!(
            io::stderr(),
            "skipped the transcripts, because they need Bash on Unix"
        );
    }
    let arguments = Arguments::from_args();
    let is_quick =
        is_quick_run() && arguments.filter.is_none() && env::var_os("UPDATE_DOCS").is_none();
    let trials = transcript_names().into_iter().map(|name| {
        Trial::test(name.clone(), move || check(&name, is_quick)).with_ignored_flag(!has_bash)
    });
    libtest_mimic::run(&arguments, trials.collect()).exit_code()
}

fn repository() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

fn transcript_names() -> Vec<String> {
    let mut names = Vec::new();
    for entry in fs::read_dir(repository().join(FOLDER)).expect("a readable folder") {
        let file = entry.expect("an entry of the folder").file_name();
        if let Some(name) = file.to_string_lossy().strip_suffix(".md") {
            names.push(name.to_owned());
        }
    }
    names.sort();
    names
}

/// Empties the sections that are marked as [`SLOW`]. The other lines keep their numbers.
fn without_slow_sections(transcript: &str) -> String {
    let sections = transcript.split("\n## ").map(|section| {
        if section.contains(SLOW) {
            section.replace(|it| it != '\n', "")
        } else {
            section.to_owned()
        }
    });
    sections.collect::<Vec<_>>().join("\n## ")
}

/// Fails if a command no longer prints what is stored. With `UPDATE_DOCS` set, stores it instead.
fn check(name: &str, is_quick: bool) -> Result<(), Failed> {
    let path = format!("{FOLDER}/{name}.md");
    let mut stored = fs::read_to_string(repository().join(&path))?;
    if is_quick {
        stored = without_slow_sections(&stored);
    }
    // In its own folder, the program would find a web page that has been built beside it.
    let folder = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR"))?;
    let program = folder.path().join("laggard");
    fs::hard_link(env!("CARGO_BIN_EXE_laggard"), &program)?;
    let shell = Shell::new(&program, repository())?;
    let present = refresh(&stored, &shell, Shell::transcribe)?;
    if present == stored {
        return Ok(());
    }
    if env::var_os("UPDATE_DOCS").is_some() {
        return Ok(fs::write(repository().join(&path), present)?);
    }
    Err(Failed::from(format!(
        "{}\nhelp: run `UPDATE_DOCS=1 cargo test --test transcripts {name}`, and read the diff",
        first_difference(&path, &stored, &present)
    )))
}
