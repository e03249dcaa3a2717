//! Tests of `laggard judge`: its output, its exit status, and its messages for bad files.

mod etcd;
mod exercises;
mod figures;
mod models;

use std::{fmt::Write as _, fs};

use assert_cmd::Command;
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

fn judge(arguments: &[&str], input: &[u8]) -> Command {
    let mut command = laggard(["judge"]);
    command.args(arguments).write_stdin(input);
    command
}

/// Returns the output of a command that must exit with `exit` and print nothing to standard error.
#[track_caller]
fn ends(exit: i32, arguments: &[&str], input: &str) -> String {
    judge(arguments, input.as_bytes()).printed_cleanly(exit)
}

/// Returns the error message for input that must be refused.
#[track_caller]
fn refused(arguments: &[&str], input: &[u8]) -> String {
    judge(arguments, input).refusal()
}

#[test]
fn every_verdict_has_its_exit_status() {
    let at = |name: &str| format!("assets/histories/{name}");
    let holds = ends(0, &[&at("timed-out.log"), "--model", "cas-register"], "");
    assert!(holds.ends_with("holds: linearizable\n"), "{holds}");
    let violated = ends(1, &[&at("stale-read.edn"), "--model", "register"], "");
    assert!(
        violated.contains("\n    Process 2 read \"blue\" on lines 8-9,"),
        "{violated}"
    );
    assert!(
        violated.ends_with("violated: not linearizable\n"),
        "{violated}"
    );
    let nothing = "[0 :invoke :write 1]\n[0 :ok :write 1]\n";
    let unknown = ends(3, &["-", "--model", "register"], nothing);
    assert!(unknown.contains("nothing was read"), "{unknown}");
    ends(
        0,
        &[
            &at("intervals.json"),
            "--model",
            "register",
            "--initial",
            "0",
        ],
        "",
    );
    ends(
        1,
        &[
            &at("intervals.json"),
            "--model",
            "register",
            "--initial",
            "\"0\"",
        ],
        "",
    );
    ends(0, &[&at("set.edn"), "--model", "set"], "");
    ends(
        1,
        &[&at("set.edn"), "--model", "set", "--initial", "#{9}"],
        "",
    );
}

/// One process writes 1 and gets its acknowledgement, and then another process reads. The read must
/// return 1, because the write ended before the read began.
#[test]
fn every_way_to_write_a_history_down_is_judged_both_ways() {
    let lines = |before: &str, blank: &str| {
        let line = |operation: &str| format!("{before}{}\n", operation.replace(' ', blank));
        [
            "0 :invoke :write 1",
            "0 :ok :write 1",
            "1 :invoke :read nil",
            "1 :ok :read SAW",
        ]
        .map(line)
        .concat()
    };
    let edn = |process: u32, kind: &str, f: &str, value: &str| {
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}")
    };
    let json = |process: u32, kind: &str, f: &str, value: &str| {
        format!(
            "{{\"process\": {process}, \"type\": \"{kind}\", \"f\": \"{f}\", \"value\": {value}}}"
        )
    };
    let events = |event: &dyn Fn(u32, &str, &str, &str) -> String, nil: &str| {
        [
            event(0, "invoke", "write", "1"),
            event(0, "ok", "write", "1"),
            event(1, "invoke", "read", nil),
            event(1, "ok", "read", "SAW"),
        ]
    };
    let ways = [
        (
            "jepsen-log",
            lines(
                "2026-12-01 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ",
                "\t",
            ),
        ),
        (
            "jepsen-log",
            lines(
                "2019-12-01 10:00:00,123\tINFO\t[jepsen worker 0] jepsen.util: ",
                "\t",
            ),
        ),
        ("jepsen-log", lines("INFO  jepsen.util - ", "\t")),
        (
            "jepsen-log",
            lines(
                "INFO [2026-12-01 10:00:00,123] jepsen worker 0 - jepsen.print ",
                "\t",
            ),
        ),
        ("jepsen-log", lines("", "\t")),
        ("jepsen-log", lines("", "  ")),
        ("edn", events(&edn, "nil").join("\n")),
        ("edn", format!("[{}]", events(&edn, "nil").join(" "))),
        (
            "edn",
            "[0 :invoke :write 1][0 :ok :write 1][1 :invoke :read nil][1 :ok :read SAW]".to_owned(),
        ),
        ("json", events(&json, "null").join("\n")),
        ("json", format!("[{}]", events(&json, "null").join(","))),
        (
            "json",
            r#"[{"process": 0, "f": "write", "value": 1, "start": 0, "end": 1},
                {"process": 1, "f": "read", "result": SAW, "start": 2, "end": 3}]"#
                .to_owned(),
        ),
    ];
    for (format, text) in ways {
        let nil = if format == "json" { "null" } else { "nil" };
        let arguments = ["-", "--model", "register"];
        let holds = ends(0, &arguments, &text.replace("SAW", "1"));
        assert!(
            holds.contains(&format!("read as {format}; 2 operations ok")),
            "{holds}"
        );
        let violated = ends(1, &arguments, &text.replace("SAW", nil));
        assert!(
            violated.contains("nothing set the value back to nil"),
            "{violated}"
        );
    }
}

/// The value 7 was read, although the only write of 7 failed.
#[test]
fn a_failed_write_that_was_read_is_named() {
    let text = "0 :invoke :write 7\n0 :fail :write 7\n1 :invoke :read nil\n1 :ok :read 7\n";
    let named = "Process 0 write 7 on lines 1-2 would explain it; but that failed, which means that it did not happen, \
                 and yet it was read.";
    for consistency in ["linearizable", "sequential"] {
        let printed = ends(
            1,
            &["-", "--model", "register", "--consistency", consistency],
            text,
        );
        assert!(printed.contains(named), "{printed}");
    }
    // The failed write is not named if a successful write had the same value, or if the read
    // returned a different value.
    let before = "2 :invoke :write 7\n2 :ok :write 7\n2 :invoke :write 8\n2 :ok :write 8\n";
    let printed = ends(
        1,
        &["-", "--model", "register"],
        &(before.to_owned() + text),
    );
    assert!(
        printed.contains("7 was old by then") && !printed.contains("would explain it"),
        "{printed}"
    );
    let printed = ends(
        1,
        &["-", "--model", "register"],
        &text.replace(":read 7", ":read 9"),
    );
    assert!(!printed.contains("would explain it"), "{printed}");
}

#[test]
fn weaker_models_have_the_same_exit_statuses() {
    let two_keys = fs::read_to_string("assets/histories/two-keys.txt").expect("a history");
    let write = "0 :invoke :write 1\n0 :ok :write 1\n";
    let missed = format!("{write}0 :invoke :read nil\n0 :ok :read nil\n");
    let cas = format!("{write}0 :invoke :cas [1 2]\n0 :ok :cas [1 2]\n");
    for model in ["causal", "pram", "per-key", "convergent", "weak-causal"] {
        let arguments = ["-", "--model", "cas-register", "--consistency", model];
        ends(0, &arguments, &two_keys);
        ends(1, &arguments, &missed);
        ends(3, &arguments, write);
        if model == "per-key" {
            ends(0, &arguments, &cas);
        } else {
            let error = refused(&arguments, cas.as_bytes());
            assert!(error.contains("`cas` on lines 3-4"), "{error}");
            refused(
                &[&arguments[..], &["--initial", "any"]].concat(),
                missed.as_bytes(),
            );
        }
    }
}

/// Process 0 writes x and then misses y, while process 1 writes y and then misses x. For each key
/// alone, the read can be ordered first. For both keys together, the required orders form a cycle.
#[test]
fn sequential_consistency_is_judged_of_all_keys_together() {
    let file = "assets/histories/two-keys.txt";
    let sequential = ["--model", "register", "--consistency", "sequential"];
    let printed = ends(1, &[&[file][..], &sequential].concat(), "");
    assert!(
        printed.contains("These 4 operations have no order"),
        "{printed}"
    );
    assert!(
        printed.ends_with("violated: not sequentially consistent\n"),
        "{printed}"
    );
    let text = fs::read_to_string(file).expect("a history");
    for key in ["x", "y"] {
        let lines: Vec<&str> = text
            .lines()
            .filter(|line| line.contains(&format!("{key:?}")))
            .collect();
        let printed = ends(0, &[&["-"][..], &sequential].concat(), &lines.join("\n"));
        assert!(
            printed.ends_with("holds: sequentially consistent\n"),
            "{printed}"
        );
        ends(1, &["-", "--model", "register"], &lines.join("\n"));
    }
    // A write with an unknown outcome may take effect after later operations of the same process.
    let late = "0 :invoke :write 1\n0 :info :write 1\n0 :invoke :read nil\n0 :ok :read nil\n\
                0 :invoke :read nil\n0 :ok :read 1\n";
    ends(0, &[&["-"][..], &sequential].concat(), late);
    ends(
        1,
        &[&["-"][..], &sequential].concat(),
        &late.replace(":info", ":ok"),
    );
}

/// Returns a single-key history that the search needs many steps to judge.
fn hard(key: u32) -> String {
    let mut text = String::new();
    let event = |process: u32, kind: &str, f: &str, value: String| {
        format!(
            "{{:process {}, :type :{kind}, :f :{f}, :key {key}, :value {value}}}\n",
            key * 100 + process
        )
    };
    text += &(event(0, "invoke", "cas", "[nil nil]".to_owned())
        + &event(0, "ok", "cas", "[nil nil]".to_owned()));
    for kind in ["invoke", "ok"] {
        for process in 1..=16 {
            text += &event(process, kind, "write", process.to_string());
        }
    }
    for value in [1, 2] {
        text += &(event(0, "invoke", "read", "nil".to_owned())
            + &event(0, "ok", "read", value.to_string()));
    }
    text
}

#[test]
fn a_spent_budget_is_unknown_and_says_how_to_raise_it() {
    let arguments = ["-", "--model", "cas-register", "--steps", "500"];
    let printed = ends(3, &arguments, &hard(0));
    assert!(
        printed.contains("the search needs more than its 500 steps; --steps allows more"),
        "{printed}"
    );
    let stale = [
        "assets/histories/stale-read.edn",
        "--model",
        "register",
        "--consistency",
        "sequential",
    ];
    ends(0, &stale, "");
    let printed = ends(3, &[&stale[..], &["--steps", "1"]].concat(), "");
    assert!(
        printed.contains("the search needs more than its 1 steps; --steps allows more"),
        "{printed}"
    );
}

#[test]
fn one_violated_key_ends_the_race_and_json_says_which() {
    let easy = "{:process 1, :type :invoke, :f :read, :key \"k\", :value nil}\n\
                {:process 1, :type :ok, :f :read, :key \"k\", :value 7}\n";
    let text = hard(1) + &hard(2) + easy + &hard(3);
    let first = ends(
        1,
        &["-", "--model", "cas-register", "--format", "json"],
        &text,
    );
    assert_eq!(
        first,
        ends(
            1,
            &["-", "--model", "cas-register", "--format", "json"],
            &text
        )
    );
    let printed: Value = serde_json::from_str(&first).expect("JSON");
    assert_eq!(
        (&printed["verdict"], &printed["exit"]),
        (&Value::from("violated"), &Value::from(1))
    );
    let verdicts: Vec<&str> = printed["keys"]
        .as_array()
        .expect("keys")
        .iter()
        .filter_map(|key| key["verdict"].as_str())
        .collect();
    assert_eq!(verdicts, ["unknown", "unknown", "violated", "unknown"]);
    assert_eq!(printed["keys"][2]["key"], "\"k\"");
    let witness = &printed["keys"][2]["witness"];
    assert_eq!(witness["smallest"], true);
    assert_eq!(witness["operations"][0]["did"], "read 7");
    assert_eq!(witness["words"].as_array().map(Vec::len), Some(2));
}

#[test]
fn many_keys_are_summed_up_and_the_violated_are_shown() {
    let mut text = String::new();
    for key in 0..200 {
        let read = if key == 77 { 5 } else { key };
        let _ = write!(
            text,
            "[0 :invoke :write [{key} {key}]][0 :ok :write [{key} {key}]]"
        );
        let _ = writeln!(
            text,
            "[0 :invoke :read [{key} nil]][0 :ok :read [{key} {read}]]"
        );
    }
    let printed = ends(1, &["-", "--model", "register"], &text);
    assert!(printed.contains("  violated  key 77\n"), "{printed}");
    assert!(
        printed
            .ends_with("violated: not linearizable; of 200 keys 199 hold, 1 violated, 0 unknown\n"),
        "{printed}"
    );
    assert!(printed.lines().count() < 10, "{printed}");
}

#[test]
fn malformed_files_are_refused_with_their_place() {
    let register = ["-", "--model", "register"];
    let error = refused(&register, b"[0 :invoke :read nil]\n[0 :invoke :read nil]\n");
    assert!(
        error.contains("\n  --> standard input:2:1\nhelp: "),
        "{error}"
    );
    let error = refused(&register, b"[0 :invoke :cas [1 2]]\n[0 :ok :cas [1 2]]\n");
    assert!(
        error.contains("--> standard input:1:1") && error.contains("--model cas-register"),
        "{error}"
    );
    assert!(refused(&register, b"\x00\x01\x02").contains("NUL"));
    assert!(refused(&register, b"").contains("empty"));
    let error = refused(&register, b"\x1f\x8b\x08\x00");
    assert!(
        error.contains("compressed with gzip") && error.contains("zcat FILE | laggard judge -"),
        "{error}"
    );
    assert!(
        refused(
            &["-", "--model", "register", "--input-format", "json"],
            b"[0 :invoke :read nil]"
        )
        .contains("not an event")
    );
    assert!(refused(&["no-such-file", "--model", "register"], b"").contains("cannot be read"));
    assert!(refused(&["src", "--model", "register"], b"").contains("cannot be read"));
    assert!(refused(&["-", "--model", "set", "--initial", "7"], b"").contains("--initial"));
    assert!(refused(&["-"], b"0 :invoke :read nil").contains("--model"));
    let deep = "[".repeat(1_000_000);
    assert!(refused(&register, deep.as_bytes()).contains("nest more than 64 deep"));
}

#[test]
fn the_first_line_and_json_name_what_was_ignored() {
    let history = r#"{"process": "db-1.example.com", "f": "write", "register": "a", "value": 1, "start": 0, "end": 1}"#;
    let printed = ends(3, &["-", "--model", "register"], history);
    let heading = printed.lines().next().expect("a heading");
    assert!(
        heading.ends_with("; ignored: the field `register` (line 1)"),
        "{printed}"
    );
    let json = ends(
        3,
        &["-", "--model", "register", "--format", "json"],
        history,
    );
    assert!(
        json.contains(r#""ignored":[{"what":"the field `register`","line":1}]"#),
        "{json}"
    );
}

#[test]
fn a_leading_zero_makes_another_value() {
    let history = "0 :invoke :write 007\n0 :ok :write 007\n0 :invoke :read nil\n0 :ok :read SAW\n";
    for model in ["register", "kv"] {
        for (exit, saw) in [(0, "007"), (1, "7")] {
            ends(exit, &["-", "--model", model], &history.replace("SAW", saw));
        }
    }
}

#[test]
fn the_values_of_options_may_have_any_letter_case() {
    let options = "- --model register --consistency per-key --input-format jepsen-log --initial any --format json";
    let judged = |spell: fn(&str) -> String| {
        let word = |word: &str| {
            if word.starts_with('-') {
                word.to_owned()
            } else {
                spell(word)
            }
        };
        let words: Vec<String> = options.split(' ').map(word).collect();
        let words: Vec<&str> = words.iter().map(String::as_str).collect();
        ends(0, &words, "0 :invoke :read nil\n0 :ok :read 7\n")
    };
    assert_eq!(judged(str::to_uppercase), judged(str::to_owned));
}

#[test]
fn a_label_may_be_a_host_name() {
    let hosts = [
        "orders-db-2.cluster-c9akciq32rds.eu-central-1.rds.amazonaws.example.com",
        "10.0.1.11",
        "10.0.11.1",
    ];
    for text in [
        "H0: W(x)1 / H1: R(x)1 / H2: R(x)1",
        "H0: x.write(1) / H1: x.read() / H2: x.read() / H1: x:1 / H2: x:1 / H0: x:void",
        "Process | Operation / H0 | W(x)1 / H1 | R(x)1 / H2 | R(x)1",
        "H0: a / H1: b / H2: c / a -> b / initial: H0=4",
        "u = {H0:1, H1:2} / v = {H2:1}",
    ] {
        let text = (0..3).fold(text.to_owned(), |text, n| {
            text.replace(&format!("H{n}"), hosts[n])
        });
        let json = ends(0, &["-", "--format", "json"], &text);
        assert!(
            hosts
                .iter()
                .all(|host| json.contains(&format!("\"{host}\""))),
            "{json}"
        );
        for format in ["text", "svg"] {
            ends(0, &["-", "--format", format], &text);
        }
    }
}

#[test]
fn no_row_of_a_diagram_swallows_another() {
    for (text, part) in [
        (
            "Client 1: a / Node 1: b / Q: c / a -> c",
            "are `Client 1` and `Node 1` the same",
        ),
        (
            "P: a / Q: c / a -> c / initial: P=4, P=5",
            "a second starting value",
        ),
    ] {
        let printed = refused(&["-"], text.as_bytes());
        assert!(printed.contains(part), "{printed}");
    }
}

#[test]
fn the_help_states_the_budgets_and_the_exit_status() {
    let help = ends(0, &["--help"], "");
    for part in [
        "cas-register",
        "jepsen-log",
        "--steps",
        "256 MiB",
        "2,000,000",
        "3 the answer is unknown",
    ] {
        assert!(help.contains(part), "the help lacks {part}");
    }
}

#[test]
fn the_export_of_a_run_with_two_deletes_is_linearizable_like_the_run() {
    let preset = "title: Two deletes
network: {latency: 50ms}
clients: [{name: eva, at: a}, {name: max, at: b}]
data: {note: draft}
script:
  - delete: {by: eva, key: note}
  - pause: 2s
  - delete: {by: eva, key: note}
  - pause: 5ms
  - read: {by: max, key: note}
expect: [{history: linearizable}]
";
    let file = std::path::Path::new(env!("CARGO_TARGET_TMPDIR")).join("two-deletes.yaml");
    fs::write(&file, preset).expect("a file");
    let printed = |arguments: &[&str]| laggard(arguments).arg(&file).printed();
    printed(&["check"]);
    let history = printed(&["export", "--format", "edn"]);
    let verdict = ends(0, &["-", "--model", "register"], &history);
    assert!(verdict.contains("holds: linearizable"), "{verdict}");
}
