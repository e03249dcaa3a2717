//! Output files: their format, and that none of them replaces an input.

use std::{
    any::TypeId,
    fs,
    path::{Path, PathBuf},
};

use laggard::cli::{all_commands, parser};
use laggard_testkit::sample;
use serde_json::Value;

use super::{errors, file, folder};
use crate::binary::{RunToEnd as _, laggard};

const FILES: [(&str, &str); 9] = [
    (
        "my.yaml",
        "title: T\nnetwork: {latency: {measured: {file: pings, unit: ms}}}\nscript: [{write: {key: x, value: 1}}]",
    ),
    ("pings", "10\n20\n"),
    ("back", "10\n20\n"),
    ("list.txt", "my.yaml\n"),
    ("program", "This cannot be run."),
    ("history", "0 :invoke :read nil\n0 :ok :read nil\n"),
    (
        "page.html",
        "<meta name=\"laggard-run\" content=\"\"><p id=\"program\">",
    ),
    ("class.csv", "Name\nAnn\n"),
    ("answers/ann.csv", "Name\nAnn\n"),
];

/// Command lines, and the files that each of them reads. `SHARD` is a file in `results`.
const READERS: [(&str, &str); 20] = [
    ("list", ""),
    (
        "check my.yaml --program program --format json",
        "my.yaml pings program",
    ),
    ("systems", ""),
    ("util completions bash", ""),
    ("util man", ""),
    ("util schema", ""),
    (
        "run my.yaml --program program --format json",
        "my.yaml pings program",
    ),
    (
        "why my.yaml --program program --format text",
        "my.yaml program",
    ),
    (
        "export my.yaml --program program --format csv",
        "my.yaml program",
    ),
    ("export my.yaml --format link", "my.yaml"),
    (
        "find unavailable my.yaml --program program",
        "my.yaml program",
    ),
    (
        "sweep my.yaml --seeds 1 --program program --format csv",
        "my.yaml program",
    ),
    ("sweep my.yaml --seeds 1 --checkpoint results", "SHARD"),
    ("sweep merge results", "SHARD"),
    ("handout list.txt --format markdown", "list.txt my.yaml"),
    ("handout my.yaml --playable page.html", "page.html"),
    ("judge history --model register", "history"),
    (
        "staleness --file pings --back back --unit ms --trials 1000",
        "pings back",
    ),
    ("grade lag answers --sheets sheets", "answers/ann.csv"),
    (
        "grade lag answers --class-list class.csv",
        "answers/ann.csv",
    ),
];

fn folder_with_inputs(name: &str) -> PathBuf {
    let folder = folder(name);
    fs::create_dir(folder.join("answers")).expect("a file");
    for (name, text) in FILES {
        file(&folder, name, text);
    }
    folder
}

fn command(folder: &Path, line: &str) -> assert_cmd::Command {
    let mut command = laggard(line.split(' '));
    command.current_dir(folder);
    command
}

#[track_caller]
fn assert_keeps(folder: &Path, line: &str, input: &str) {
    let before = fs::read(folder.join(input)).expect("a file");
    let output = command(folder, line).args(["-o", input]).finish();
    let error = errors(&output);
    assert_eq!(output.status.code(), Some(2), "{line} -o {input}: {error}");
    assert!(error.contains("another name"), "{line} -o {input}: {error}");
    assert_eq!(
        fs::read(folder.join(input)).expect("a file"),
        before,
        "{line}"
    );
}

#[test]
fn no_output_of_any_command_replaces_an_input() {
    for (words, command) in all_commands(&parser()) {
        let paths = command
            .get_arguments()
            .filter(|option| option.get_value_parser().type_id() == TypeId::of::<PathBuf>());
        let options: Vec<&str> = paths.filter_map(clap::Arg::get_long).collect();
        if options == ["program"] {
            continue;
        }
        let lines = READERS.map(|(line, _)| format!("laggard {line} --output "));
        for option in options {
            let is_tried =
                |line: &String| line.starts_with(&words) && line.contains(&format!("--{option} "));
            assert!(
                lines.iter().any(is_tried),
                "add `{words} --{option}` to READERS"
            );
        }
    }

    let folder = folder_with_inputs("inputs");
    command(&folder, "sweep my.yaml --seeds 1 --checkpoint results").printed();
    let shard = fs::read_dir(folder.join("results"))
        .unwrap()
        .flatten()
        .next()
        .unwrap()
        .path();
    for (line, inputs) in READERS {
        for input in inputs.split_whitespace() {
            assert_keeps(
                &folder,
                line,
                &input.replace("SHARD", shard.to_str().unwrap()),
            );
        }
    }
}

#[test]
fn the_extension_implies_the_format_and_a_refused_command_keeps_the_file() {
    let folder = folder_with_inputs("formats");
    for line in sample(
        [
            "run my.yaml",
            "why my.yaml",
            "check my.yaml missing",
            "list",
            "grade lag answers",
            "export my.yaml",
            "sweep my.yaml --seeds 1",
        ],
        1,
    ) {
        let printed = command(&folder, line)
            .args(["--format", "json", "-o", "-"])
            .finish()
            .stdout;
        let values = serde_json::Deserializer::from_slice(&printed).into_iter::<Value>();
        assert!(values.map(Result::unwrap).count() > 0, "{line}");

        command(&folder, line)
            .args(["-o", "out.json"])
            .assert()
            .stdout("");
        command(&folder, "run missing -o out.json").refusal();
        assert_eq!(
            fs::read(folder.join("out.json")).unwrap(),
            printed,
            "{line}"
        );
        fs::remove_file(folder.join("out.json")).unwrap();
    }
}

#[test]
fn only_one_module_writes_output_files() {
    /// The others append to files, or choose names that none of the user's files has.
    const WRITERS: [&str; 11] = [
        "laggard-support/src/files",
        "laggard-support/src/log_file",
        "laggard-session/src/journal",
        "laggard-search/src/sweep/notes",
        "laggard-search/src/sweep/shard_file",
        "laggard-postgres/src/hooks",
        "laggard-postgres/src/standbys/servers",
        "laggard-program/src/isolation",
        "laggard-real/",
        "laggard-transcript/",
        "xtask/",
    ];
    let sources = ["src/**/*.rs", "crates/*/src/**/*.rs"];
    for path in sources
        .iter()
        .flat_map(|pattern| glob::glob(pattern).unwrap().flatten())
    {
        let name = path.to_string_lossy().replace('\\', "/");
        if name.contains("/tests") || WRITERS.iter().any(|writer| name.contains(writer)) {
            continue;
        }
        let text = fs::read_to_string(&path).unwrap();
        let code = text.split("mod tests {").next().unwrap();
        for call in [
            "fs::write",
            "fs::copy",
            "fs::rename",
            "File::create",
            "File::options",
            "OpenOptions",
        ] {
            assert!(
                !code.contains(call),
                "{name}: use write_whole_file instead of {call}"
            );
        }
    }
}
