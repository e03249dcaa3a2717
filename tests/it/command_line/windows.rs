//! What users of Windows bring along, on any platform: byte order marks, CRLF, UTF-16, capital
//! letters in extensions, unexpanded wildcards, and files such as `Thumbs.db`.

use std::{fs, path::Path, process::Stdio};

use laggard_run::Timeline;
use laggard_screen::presets::builtin_text;
use laggard_session::encode_journal;
use laggard_sim::Seed;
use laggard_testkit::{sample, scenario};

use super::{errors, file, out};
use crate::binary::raw_command;

/// The exit status of a command, and everything that it printed.
type Outcome = (Option<i32>, String);

fn run_in(folder: &Path, arguments: &str, input: Stdio) -> Outcome {
    let output = raw_command()
        .args(arguments.split(' '))
        .current_dir(folder)
        .env("XDG_STATE_HOME", folder.join("state"))
        .env("XDG_CONFIG_HOME", folder)
        .stdin(input)
        .output()
        .expect("a program");
    (output.status.code(), out(&output) + &errors(&output))
}

fn preset(name: &str) -> &'static str {
    builtin_text(name).expect("built in")
}

/// Returns `text` as Notepad saves it, as PowerShell's `>` writes it, and in big-endian UTF-16.
fn windows_forms(text: &str) -> [Vec<u8>; 3] {
    let windows = format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let units = || windows.encode_utf16();
    [
        windows.as_bytes().to_vec(),
        units().flat_map(u16::to_le_bytes).collect(),
        units().flat_map(u16::to_be_bytes).collect(),
    ]
}

/// Runs a command in a folder with the file `name`. A file called `input` is its standard input.
fn run_on(arguments: &str, name: &str, bytes: &[u8]) -> Outcome {
    let folder = tempfile::tempdir().expect("a folder");
    fs::create_dir(folder.path().join("laggard")).expect("a folder");
    let input = fs::File::open(file(folder.path(), name, bytes)).expect("a file");
    let input = if name == "input" {
        input.into()
    } else {
        Stdio::null()
    };
    let (status, printed) = run_in(folder.path(), arguments, input);
    let place = folder.path().to_str().expect("UTF-8");
    (status, printed.replace(place, ""))
}

/// Asserts that a command treats each of the [`windows_forms`] of a file like the plain one. Returns
/// the output.
#[track_caller]
fn assert_any_editor_will_do(arguments: &str, name: &str, text: &str) -> String {
    let plain = run_on(arguments, name, text.as_bytes());
    for bytes in windows_forms(text) {
        assert_eq!(run_on(arguments, name, &bytes), plain, "{arguments}");
    }
    plain.1
}

#[test]
fn every_kind_of_input_may_be_saved_as_windows_saves_it() {
    let story = preset("favorite-color");
    let scenario = scenario(story);
    let journal = encode_journal(&Timeline::new(scenario.into(), Seed(1))).expect("a journal");
    let history = include_str!("../../../assets/histories/set.edn");
    for (arguments, name, text) in sample(
        [
            ("run A.YAML --format json", "A.YAML", story),
            ("run -", "input", story),
            ("export a.yaml --format link", "a.yaml", story),
            ("run A.JOURNAL", "A.JOURNAL", &journal),
            ("lesson LIST.TXT --linear", "LIST.TXT", "quorum\ncap\n"),
            ("handout list.txt", "list.txt", "lag\n"),
            ("judge a.edn --model set", "a.edn", history),
            ("judge - --model set", "input", history),
            ("judge a.txt", "a.txt", "P1: W(x)é\nP2: R(x)é\n"),
            ("judge a.txt", "a.txt", "P: a b\nQ: c\na → c\n"),
            (
                "staleness --file a.csv --unit ms --trials 1000",
                "a.csv",
                "latency (ms)\n3\n7\n5\n",
            ),
        ],
        1,
    ) {
        let printed = assert_any_editor_will_do(arguments, name, text);
        assert!(!printed.contains("error: "), "{arguments}: {printed}");
    }
}

/// Line mode answers each line before it reads the next, so it cannot decode its input as a whole.
#[test]
fn line_mode_takes_a_byte_order_mark_and_crlf_and_names_utf_16_as_the_cause() {
    for (arguments, text) in [
        ("favorite-color --linear", "status\nw\n"),
        ("play --linear", "1\n"),
    ] {
        let run = |bytes: &[u8]| run_on(arguments, "input", bytes);
        let [notepad, utf_16 @ ..] = windows_forms(text);
        assert_eq!(run(&notepad), run(text.as_bytes()), "{arguments}");
        for (status, printed) in utf_16.map(|bytes| run(&bytes)) {
            assert!(
                status == Some(2) && printed.contains("save it as UTF-8"),
                "{printed}"
            );
        }
    }
}

#[test]
fn windows_1252_is_refused_as_such() {
    for (arguments, name, bytes) in [
        ("check a.yaml", "a.yaml", &b"title: caf\xe9\n"[..]),
        ("judge a.txt", "a.txt", b"P1: W(x)\xe9\n"),
        (
            "judge a.txt --model kv",
            "a.txt",
            b"0 :invoke :put \"\xe9\"\n",
        ),
    ] {
        let (status, printed) = run_on(arguments, name, bytes);
        assert!(status == Some(2) && printed.contains("UTF-8"), "{printed}");
    }
}

#[test]
fn a_mistake_is_reported_in_the_same_way_however_its_file_is_saved() {
    for (arguments, name, text) in sample(
        [
            ("check a.yaml", "a.yaml", "title: a\nclustre: {}\n"),
            ("judge a.edn", "a.edn", "{:process 0}\n"),
            ("quorum", "laggard/config.yaml", "# mine\ntheme: ligth\n"),
            ("quorum", "laggard/config.yaml", "# nothing yet\n"),
            ("grade lag a.yaml", "a.yaml", "student: ann\n"),
            ("grade lag . --class-list a.csv", "a.csv", "Name,ID\n"),
            ("grade stages.txt a.py", "stages.txt", "lab-1\n"),
        ],
        1,
    ) {
        assert_any_editor_will_do(arguments, name, text);
    }
}

#[test]
#[ignore = "needs Python"]
fn a_program_may_be_saved_as_windows_saves_it() {
    assert_any_editor_will_do(
        "run lab-1 --program A.PY",
        "A.PY",
        laggard_program::TEMPLATE,
    );
}

#[test]
fn a_folder_or_a_pattern_stands_for_its_files() {
    let root = tempfile::tempdir().expect("a folder");
    let run = |arguments: &str| {
        let (status, printed) = run_in(root.path(), arguments, Stdio::null());
        (status, printed.replace('\\', "/"))
    };
    let folder = root.path().join("p[1]");
    fs::create_dir(&folder).expect("a folder");
    file(&folder, "a.yaml", preset("lesson-lag"));
    file(&folder, "b.YAML", preset("lesson-lag"));
    for stray in ["Thumbs.db", "desktop.ini", "._a.yaml"] {
        file(&folder, stray, b"\0");
    }

    for verb in sample(["check", "lesson --linear", "play --solve", "grade lag"], 1) {
        let named = run(&format!("{verb} p[1]/a.yaml p[1]/b.YAML"));
        for files in ["p[1]", "p[1]/*.yaml", "p*/*", "p[1]/?.yaml p[1]/Thumbs.db"] {
            assert_eq!(run(&format!("{verb} {files}")), named, "{verb} {files}");
        }
        let (status, printed) = run(&format!("{verb} *.none"));
        assert!(
            status == Some(2) && printed.contains("no file matches"),
            "{printed}"
        );
    }
    for verb in ["run", "judge --model set"] {
        let (_, printed) = run(&format!("{verb} p[1]/*.yaml"));
        assert!(printed.contains("without a wildcard"), "{printed}");
    }
}

#[test]
fn shards_may_be_named_by_a_pattern_and_saved_as_windows_saves_them() {
    let root = tempfile::tempdir().expect("a folder");
    let run = |arguments: &str| run_in(root.path(), arguments, Stdio::null());
    assert_eq!(
        run("sweep favorite-color --seeds 1..2 --checkpoint results").0,
        Some(0)
    );
    let plain = run("sweep merge results");
    assert_eq!(plain.0, Some(0), "{}", plain.1);

    let results = root.path().join("results");
    let shards = fs::read_dir(&results).expect("a folder").map(|entry| {
        let path = entry.expect("a file").path();
        let text = fs::read_to_string(&path).expect("text");
        (path, windows_forms(&text))
    });
    let shards: Vec<_> = shards.collect();
    file(&results, "desktop.ini", "");
    for form in 0..3 {
        for (path, forms) in &shards {
            fs::write(path, &forms[form]).expect("a file");
        }
        assert_eq!(run("sweep merge results/*"), plain, "form {form}");
    }
}
