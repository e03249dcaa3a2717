//! The subcommands that need no terminal: their output, their exit status, and their messages for
//! bad input.

mod conventions;
mod json;
mod outputs;
mod telling;
#[cfg(unix)]
mod unix;
mod windows;

use std::{
    collections::BTreeMap,
    ffi::OsStr,
    fs,
    io::{BufRead as _, BufReader, Write as _},
    path::{MAIN_SEPARATOR, Path, PathBuf},
    process::{Output, Stdio},
};

use laggard::presets::builtin_presets;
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

// Tests of running presets.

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
fn another_seed_changes_the_facts_and_the_same_seed_does_not() {
    let facts = |seed: &str| {
        let text = succeeds(&["run", "lossy-network", "--format", "json", "--seed", seed]);
        let (header, facts) = text.split_once('\n').expect("a header");
        assert_eq!(json_lines(header)[0]["seed"].to_string(), seed);
        facts.to_owned()
    };
    assert_ne!(facts("1"), facts("2"));
    assert_eq!(facts("1"), facts("1"));
}

#[test]
fn a_preset_is_read_from_standard_input() {
    let output = laggard(["run", "-"])
        .write_stdin("title: My own\n")
        .finish();
    assert_eq!(output.status.code(), Some(0), "{}", errors(&output));
    assert!(
        out(&output).starts_with("My own  (seed "),
        "{}",
        out(&output)
    );
    let output = laggard(["run", "-"])
        .write_stdin("title: My own\nreplicas: 3\n")
        .finish();
    assert_eq!(output.status.code(), Some(2));
    assert!(
        errors(&output).contains("standard input:2:1"),
        "{}",
        errors(&output)
    );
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

// Tests of checking the expectations of presets.

const HOLDS: &str = "title: Holds\nexpect: [{stale_reads: 0}]\n";
const FAILS: &str = "title: Fails\nexpect: [{stale_reads: 3}]\n";
/// A preset whose expectation cannot be judged, because it expects availability but has no
/// operations.
const UNKNOWN: &str = "title: Cannot be told\nexpect:\n  - available: 100%\n";
const REFUSED: &str = "title: Refused\nexpectations: []\n";

#[test]
fn check_ends_with_the_worst_of_its_presets() {
    let folder = folder("check");
    let files: BTreeMap<&str, String> = [
        ("holds", HOLDS),
        ("fails", FAILS),
        ("unknown", UNKNOWN),
        ("refused", REFUSED),
    ]
    .map(|(name, text)| (name, file(&folder, &format!("{name}.yaml"), text)))
    .into();
    for (presets, status) in [
        (&["holds"][..], 0),
        (&["fails"], 1),
        (&["refused"], 2),
        (&["unknown"], 3),
        (&["holds", "unknown"], 3),
        (&["unknown", "holds"], 3),
        (&["unknown", "fails", "holds"], 1),
        (&["fails", "refused", "unknown", "holds"], 2),
        (&["refused", "holds"], 2),
    ] {
        let arguments = std::iter::once("check").chain(presets.iter().map(|name| &*files[name]));
        let output = laggard(arguments).finish();
        let out = out(&output);
        let errors = errors(&output);
        assert_eq!(
            output.status.code(),
            Some(status),
            "{presets:?}\n{out}{errors}"
        );
        // A refused preset does not keep the others from being checked.
        let judged = presets.iter().filter(|name| **name != "refused").count();
        assert_eq!(out.matches(" hold\n").count(), judged, "{out}");
        assert_eq!(
            errors.contains("refused.yaml:2"),
            presets.contains(&"refused"),
            "{errors}"
        );
    }
}

/// `check presets/lessons/*.yaml` must pass, although a shell lists the lessons alphabetically.
#[test]
fn a_course_is_in_order_however_a_shell_lists_it() {
    let mut lessons: Vec<String> = laggard::presets::lesson_names()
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
fn a_failed_check_is_named_with_its_line() {
    let folder = folder("named");
    for (text, word, line) in [
        (FAILS, "  FAILS ", "(line 2)"),
        (UNKNOWN, "  unknown ", "(line 3)"),
    ] {
        let preset = file(&folder, "preset.yaml", text);
        for verb in ["run", "check"] {
            let printed = out(&laggard([verb, &*preset]).finish());
            let finding = printed
                .lines()
                .find(|printed| printed.starts_with(word))
                .unwrap_or_else(|| panic!("{printed}"));
            assert!(finding.contains(line), "{finding}");
        }
    }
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

// The configuration file.

/// Runs the program with this configuration file, and returns its exit status and error output. The
/// screen never opens, because there is no terminal.
fn configured(name: &str, text: Option<&[u8]>, arguments: &[&str]) -> (Option<i32>, String) {
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join(name);
    let _ = fs::remove_dir_all(&folder);
    fs::create_dir_all(folder.join("laggard")).expect("a folder");
    if let Some(text) = text {
        fs::write(folder.join("laggard/config.yaml"), text).expect("a file");
    }
    let output = laggard(arguments).env("XDG_CONFIG_HOME", &folder).finish();
    (
        output.status.code(),
        errors(&output)
            .replace(folder.to_str().expect("text"), "DIR")
            .replace(MAIN_SEPARATOR, "/"),
    )
}

#[test]
fn a_configuration_that_is_wrong_is_refused_with_every_place_before_the_screen_opens() {
    let (status, printed) = configured(
        "config-wrong",
        Some(b"thme: light\nmotion: reducde\n"),
        &["quorum"],
    );
    assert_eq!(status, Some(2), "{printed}");
    for words in [
        "DIR/laggard/config.yaml:1:1",
        "did you mean `theme`?",
        "DIR/laggard/config.yaml:2:9",
        "did you mean `reduced`?",
        "correct DIR/laggard/config.yaml or remove it",
    ] {
        assert!(printed.contains(words), "no {words} in {printed}");
    }
    assert!(!printed.contains("no terminal"), "{printed}");
    let (status, printed) = configured("config-binary", Some(b"theme: caf\xe9\n"), &[]);
    assert!(
        status == Some(2) && printed.contains("byte 0xe9 is not valid UTF-8"),
        "{printed}"
    );
    let (status, printed) = configured("config-huge", Some(&vec![b'x'; 2 << 20]), &[]);
    assert!(
        status == Some(2) && printed.contains("is too large"),
        "{printed}"
    );
}

#[test]
fn a_configuration_that_is_right_or_missing_is_no_obstacle() {
    for (name, text) in [
        ("config-none", None),
        ("config-right", Some(&b"theme: light\nmouse: off\n"[..])),
    ] {
        let (status, printed) = configured(name, text, &["quorum"]);
        assert!(
            status == Some(2) && printed.contains("there is no terminal to draw on"),
            "{name}: {printed}"
        );
    }
}

#[test]
fn a_command_without_a_screen_reads_no_configuration() {
    let (status, printed) = configured("config-unread", Some(b"thme: light\n"), &["systems"]);
    assert_eq!((status, &*printed), (Some(0), ""));
}

// Bad usage.

#[test]
fn an_unknown_word_suggests_the_nearest_preset_or_command() {
    let printed = refused(["frobnicate"]);
    assert!(
        printed.contains("no preset is called `frobnicate`") && printed.contains("`laggard list`"),
        "{printed}"
    );
    let printed = refused(["split_brian"]);
    assert!(printed.contains("did you mean `split-brain`?"), "{printed}");
    for arguments in [&["chekc"][..], &["chekc", "quorum"]] {
        let printed = refused(arguments);
        assert!(
            printed.contains("did you mean `laggard check`?"),
            "{printed}"
        );
    }
    let printed = refused(["run", "sentinel"]);
    assert!(printed.contains("`redis-failover`"), "{printed}");
    let printed = refused(["quorum", "cart"]);
    assert!(printed.contains("one preset at a time"), "{printed}");
    let printed = refused(["run", "frobnicate"]);
    assert!(
        printed.contains("no preset is called `frobnicate`") && printed.contains("`laggard list`"),
        "{printed}"
    );
}

#[test]
fn bad_usage_is_refused_with_what_would_be_right() {
    for (arguments, word) in [
        (&["run"][..], "<PRESET>"),
        (&["check"], "<PRESETS>"),
        (&["run", "quorum", "--sede", "1"], "--seed"),
        (&["run", "quorum", "--seed", "many"], "--seed <N>"),
        (&["run", "quorum", "--seed", "-1"], "-1"),
        (
            &["run", "quorum", "--seed", "18446744073709551616"],
            "--seed <N>",
        ),
        (&["run", "quorum", "cart"], "cart"),
        (&["--theme", "pink"], "high-contrast"),
        (&[""], "no preset"),
        (&["check", ""], "no preset"),
    ] {
        let printed = refused(arguments);
        assert!(printed.contains(word), "{arguments:?}: {printed}");
    }
}

// Bad input.

#[track_caller]
fn check_bad(name: &str, text: impl AsRef<[u8]>, line: usize, words: &[&str]) {
    let preset = file(
        Path::new(env!("CARGO_TARGET_TMPDIR")),
        &format!("{name}.yaml"),
        text,
    );
    for verb in sample(["run", "check"], 2) {
        let printed = refused([verb, &*preset]);
        let place = if line > 0 {
            format!("{name}.yaml:{line}:")
        } else {
            format!("{name}.yaml")
        };
        assert!(printed.contains(&place), "no {place} in {printed}");
        for word in words {
            assert!(printed.contains(word), "no {word} in {printed}");
        }
        assert!(printed.len() < 5_000, "{} bytes of message", printed.len());
    }
}

#[test]
fn a_mistake_in_a_preset_is_reported_with_its_line_and_a_hint() {
    check_bad(
        "unknown-field",
        "title: A\nclustre: {}\n",
        2,
        &["clustre", "did you mean `cluster`?"],
    );
    check_bad(
        "wrong-type",
        "title: A\nnetwork:\n  latency: [fast]\n",
        3,
        &["latency"],
    );
    let link = "title: A\ncluster: {replicas: [ams, lon]}\nnetwork:\n  links:\n    - {between: [ams, lno], latency: 1s}\n";
    check_bad("unknown-replica", link, 5, &["lno", "did you mean `lon`?"]);
    check_bad(
        "negative",
        "title: A\nnetwork:\n  latency: -80ms\n",
        3,
        &["-80ms"],
    );
    for (loss, help) in [
        ("5", "write `5%` if you mean that"),
        ("1", "write `100%` or `1%`, whichever is meant"),
        ("0.05", "write `5%` or `0.05%`, whichever is meant"),
    ] {
        let network = format!("title: A\nnetwork:\n  loss: {loss}\n");
        check_bad(
            &format!("loss-{loss}"),
            network,
            3,
            &[&format!("`{loss}` has no unit"), help],
        );
    }
    check_bad("twice", "title: A\nseed: 1\nseed: 2\n", 3, &["seed"]);
    let quorum = "title: A\ncluster:\n  replicas: [a, b, c]\n  replication:\n    leaderless:\n      write: 4\n";
    check_bad("too-many", quorum, 6, &["4", "3"]);
}

#[test]
fn a_common_yaml_mistake_is_reported_with_its_correction() {
    for (name, script, column, words) in [
        ("tab", "\t- say: hi", 1, "indent with spaces"),
        (
            "colon",
            "  - say: Alice: hello",
            15,
            "write `\"Alice: hello\"`",
        ),
        ("percent", "  - say: %5 lost", 10, "write `\"%5 lost\"`"),
        ("at", "  - say: @ams: hello", 10, "write `\"@ams: hello\"`"),
        (
            "backquote",
            "  - say: `ams` hears",
            10,
            "put all of the text in double quotes",
        ),
        (
            "star",
            "  - say: *ams* hears",
            10,
            "write `\"*ams* hears\"`",
        ),
        ("and", "  - say: &c is down", 10, "put the text in quotes"),
        (
            "hash",
            "  - say: #1 is down",
            5,
            "text that begins with it needs quotes",
        ),
        (
            "braces",
            "  - say: {jam} is lost",
            10,
            "write `\"{jam} is lost\"`",
        ),
        ("dash", "  -say: hi", 3, "needs a space after its `-`"),
    ] {
        let place = format!("{name}.yaml:3:{column}\n");
        check_bad(
            name,
            format!("title: A\nscript:\n{script}\n"),
            3,
            &[&place, words],
        );
    }
}

#[test]
fn a_file_that_is_not_a_preset_is_refused() {
    check_bad("empty", "", 0, &["title"]);
    check_bad("binary", b"\x7fELF\x02\x01\x01\x00\x00\xff\xfe\x00", 0, &[]);
    check_bad("not-text", b"title: \xff\xfe\n", 1, &["UTF-8"]);
    check_bad("with-nul", b"title: a\x00b\n", 1, &[]);
    let layers = (0..12).map(|n| {
        format!(
            "l{}: &l{} [*l{n}, *l{n}, *l{n}, *l{n}, *l{n}, *l{n}, *l{n}, *l{n}]\n",
            n + 1,
            n + 1
        )
    });
    let bomb =
        "title: A\nl0: &l0 [x, x, x, x, x, x, x, x]\n".to_owned() + &layers.collect::<String>();
    check_bad("bomb", bomb, 0, &["values"]);
    check_bad(
        "deep",
        "title: A\ndata: ".to_owned() + &"[".repeat(100_000),
        2,
        &[],
    );
}

#[test]
fn a_huge_or_unreadable_file_is_refused_at_once() {
    let folder = folder("unreadable");
    let huge = folder.join("huge.yaml");
    // A sparse file: nothing is written.
    fs::File::create(&huge)
        .and_then(|file| file.set_len(100 << 20))
        .expect("a file");
    let huge = huge.to_str().expect("UTF-8");
    for (path, word) in [
        (huge, "huge.yaml"),
        (
            "nowhere/at-all.yaml",
            "there is no file `nowhere/at-all.yaml`",
        ),
    ] {
        for verb in ["run", "check"] {
            let printed = refused([verb, path]);
            assert!(printed.contains(word), "{printed}");
            assert!(printed.len() < 5_000, "{} bytes of message", printed.len());
        }
    }
    let printed = refused(["run", folder.to_str().expect("UTF-8")]);
    assert!(printed.contains("is a directory"), "{printed}");
}

#[test]
fn quiet_prints_only_the_summary_and_verbose_adds_each_message() {
    let story = succeeds(&["run", "favorite-color"]);
    let quiet = succeeds(&["run", "favorite-color", "--quiet"]);
    assert!(
        quiet.starts_with("The run ends at") && story.contains(&quiet),
        "{quiet}"
    );

    let verbose = succeeds(&["run", "favorite-color", "--verbose"]);
    assert!(
        story.lines().all(|line| verbose.contains(line)),
        "{verbose}"
    );
    assert!(!story.contains("Replica oslo sent"), "{story}");
    assert_eq!(verbose.matches("Replica oslo sent color").count(), 2);
}

#[test]
fn a_run_says_each_sentence_before_what_follows_it() {
    let printed = succeeds(&["run", "favorite-color"]);
    let order = [
        "They all say blue.",
        "Ann wrote color = \"green\"",
        "Oslo has stored green",
        "Which color does he see?",
        "Ben read color = \"blue\" (v1) from tokyo",
        "The read was answered at once",
        "tokyo stored color = \"green\"",
        "Now the write has reached all three",
        "Ben read color = \"green\" (v2) from tokyo",
    ];
    let places: Vec<usize> = order
        .iter()
        .map(|words| {
            printed
                .find(words)
                .unwrap_or_else(|| panic!("no {words:?}\n{printed}"))
        })
        .collect();
    assert!(places.is_sorted(), "{places:?}\n{printed}");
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

#[test]
fn only_a_file_can_be_watched() {
    let link = laggard(["export", "--format", "link", "quorum"])
        .finish()
        .stdout;
    let link = String::from_utf8_lossy(&link);
    let link = link.trim();
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/presets/quorum.yaml");
    for words in [
        &[][..],
        &["quorum"],
        &["-"],
        &[link],
        &["lesson"],
        &["lesson", "2"],
        &[file, "--linear"],
    ] {
        let input = fs::File::open(file).expect("a preset");
        let output = raw_command()
            .args(words)
            .arg("--watch")
            .stdin(input)
            .output()
            .expect("a program");
        assert_eq!(output.status.code(), Some(2), "{words:?}");
        assert!(
            String::from_utf8_lossy(&output.stderr).contains("--watch"),
            "{words:?}"
        );
    }
}

#[test]
fn checks_that_describe_the_original_run_do_not_fail_under_a_fix_or_another_seed() {
    for options in [
        ["quorum", "--set", "levels=quorum"],
        ["cart", "--set", "levels=quorum"],
        ["lossy-network", "--seed", "7"],
        ["lesson-gossip", "--seed", "4"],
        ["counter", "--seed", "126"],
        ["sixty-four", "--seed", "8033"],
    ] {
        let text = succeeds(&[&["run"], &options[..]].concat());
        assert!(text.contains("about the original run"), "{text}");
    }
}

#[test]
fn a_name_can_stand_for_a_client_or_a_protocol() {
    let run = |sections: &str, changes: &[&str]| {
        let preset = format!(
            "title: T\nscript: [isolate: a, write: {{by: ben, key: x, value: 1}}]\n{sections}"
        );
        let changes = changes
            .iter()
            .chain(&["primary.acks=1", "every_client.timeout=700ms"]);
        let output = laggard(["run", "-"])
            .args(changes.flat_map(|change| ["--set", change]))
            .write_stdin(preset)
            .finish();
        assert!(output.status.success(), "{output:?}");
        // The hint at the end repeats the options.
        let text = String::from_utf8_lossy(&output.stdout);
        text.split("laggard why").next().map(str::to_owned)
    };
    let long = run(
        "clients: [{name: ann}, {name: ben}]\ncluster: {replication: {primary: {}}}",
        &[],
    );
    assert_eq!(
        long,
        run("clients: [ann, ben]\ncluster: {replication: primary}", &[])
    );
    assert_eq!(
        long,
        run(
            "clients: [ben]",
            &["clients=[ann, ben]", "cluster.replication=primary"]
        )
    );
}
