//! Regression tests for histories that `judge` once rejected wrongly: stores that were not empty at
//! the start, transactions and counters.

use std::fmt::Write as _;

use super::{ends, judge, refused};
use crate::binary::RunToEnd as _;

const MODELS: [&str; 5] = ["register", "cas-register", "kv", "set", "counter"];

/// Builds a log of consecutive operations from entries of the form `process function value`,
/// separated by semicolons. A `?` after the process marks an unknown outcome, and a `!` a failure.
fn log(operations: &str) -> String {
    let mut text = String::new();
    for operation in operations.split("; ") {
        let (process, rest) = operation.split_once(' ').expect("a process");
        let end = [("?", "info"), ("!", "fail")]
            .into_iter()
            .find(|(mark, _)| process.ends_with(mark));
        let process = process.trim_end_matches(['?', '!']);
        let end = end.map_or("ok", |(_, end)| end);
        let _ = writeln!(text, "{process} :invoke :{rest}\n{process} :{end} :{rest}");
    }
    text
}

#[test]
fn a_store_that_was_not_empty_is_suspected_and_any_initial_value_clears_it() {
    let case = "tests/cases/histories/store-was-not-empty.txt";
    let printed = ends(1, &[case, "--model", "register"], "");
    assert!(
        printed.contains("held 0 at the start") && printed.contains("--initial any"),
        "{printed}"
    );
    ends(0, &[case, "--model", "register", "--initial", "any"], "");
    for (model, operations) in [
        ("register", "0 read 0; 1 write 0"),
        (
            "register",
            "0 read [:a 1]; 0 read [:b 2]; 1 write [:a 3]; 0 read [:a 3]",
        ),
        ("cas-register", "0 cas [4 5]; 1 read 5"),
        ("cas-register", "0? cas [4 5]; 1 read 4; 1 read 5"),
        ("kv", r#"0 append "b"; 1 get "ab""#),
        ("set", "0 add 1; 0 remove 2; 1 read #{1 9}"),
        ("counter", "0 add 1; 1 read 11; 0 add 2; 1 read 13"),
    ] {
        let printed = ends(1, &["-", "--model", model], &log(operations));
        assert!(printed.contains("--initial any"), "{printed}");
        for consistency in ["linearizable", "sequential"] {
            ends(
                0,
                &[
                    "-",
                    "--model",
                    model,
                    "--initial",
                    "any",
                    "--consistency",
                    consistency,
                ],
                &log(operations),
            );
        }
    }
}

#[test]
fn no_initial_value_excuses_a_real_violation_and_none_is_suggested() {
    for (model, operations) in [
        ("register", "0 write 1; 0 read 0"),
        ("register", "0 read nil; 0 read 1"),
        ("cas-register", "0 cas [nil 5]; 0 cas [nil 6]"),
        ("kv", r#"0 append "b"; 0 get "a""#),
        ("set", "0 add 1; 0 read #{9}"),
        ("counter", "0 read 0; 0 add 1; 0 read 11"),
    ] {
        let printed = ends(1, &["-", "--model", model], &log(operations));
        assert!(!printed.contains("--initial"), "{printed}");
        for consistency in ["linearizable", "sequential"] {
            ends(
                1,
                &[
                    "-",
                    "--model",
                    model,
                    "--initial",
                    "any",
                    "--consistency",
                    consistency,
                ],
                &log(operations),
            );
        }
    }
    // In quotes, `"any"` is an ordinary value.
    ends(
        1,
        &["-", "--model", "register", "--initial", "\"any\""],
        &log("0 read 0"),
    );
}

#[test]
fn a_transaction_is_refused_whatever_its_name_and_format() {
    let mut histories = vec![
        include_str!("../../cases/histories/transactions-called-read.edn").to_owned(),
        include_str!("../../cases/histories/transactions-without-f.edn").to_owned(),
        log("0 txn nil"),
        log("0 write [7 [[:w 1 2]]]"),
        r#"{"process": 0, "type": "invoke", "value": [["r", 1, null]]}"#.to_owned(),
        r#"{"process": 0, "f": "write", "value": [["w", 1, 2]], "start": 0, "end": 1}"#.to_owned(),
    ];
    for steps in [
        "[[:r 1 nil]]",
        "[[:w 1 2] [:r 1 2]]",
        "[[:append 1 2]]",
        "[[:read 1 nil] [:write 1 2]]",
    ] {
        histories.extend(
            [":read", ":transfer", "nil", ""].map(|name| format!("0 :invoke {name} {steps}\n")),
        );
        histories.push(format!("{{:process 0 :type :ok :value {steps}}}"));
    }
    for (history, model) in histories.iter().zip(MODELS.iter().cycle()) {
        let printed = refused(&["-", "--model", model], history.as_bytes());
        assert!(printed.contains("is a transaction"), "{history}: {printed}");
    }
    for value in ["[]", "[[1 2 3]]", "[:r 1 2]", "[[:r 1 2] 3 4]"] {
        let history = log(&format!("0 write {value}; 1 read {value}"));
        ends(0, &["-", "--model", "register"], &history);
    }
}

#[test]
fn a_counter_is_the_sum_of_its_additions() {
    ends(
        0,
        &["tests/cases/histories/counter.edn", "--model", "counter"],
        "",
    );
    for (exit, operations, part) in [
        (0, "0 add 5; 1 add -7; 2 read -2", "holds"),
        (0, "0 read nil; 0? add 2; 1 read 0; 1 read 2", "holds"),
        (
            0,
            "0 add [:a 1]; 0 add [:b 2]; 1 read [:a 1]; 1 read [:b 2]",
            "of 2 keys 2 hold",
        ),
        (1, "0 add 1; 1 add 1; 2 read 1", "counter at 2"),
        (1, "0 add 1; 1? add 4; 2 read 0", "1 to 5"),
        (1, "0 add 1; 0 read 2; 0 add 1", "counter at 1"),
        (1, "0? add 2; 1 read 2; 1 read 0", "had read 2"),
        (1, "0? add 2; 1? add 2; 2 read 0; 2 read 3", "have left 3"),
        (1, "0! add 1; 1 read 1", "that failed"),
    ] {
        let printed = ends(exit, &["-", "--model", "counter"], &log(operations));
        assert!(printed.contains(part), "{operations}: {printed}");
    }
    ends(
        0,
        &["-", "--model", "counter", "--initial", "10"],
        &log("0 add 1; 1 read 11"),
    );
    ends(
        0,
        &["-", "--model", "counter", "--consistency", "sequential"],
        &log("0 add 1; 1 read 0"),
    );
    refused(&["-", "--model", "counter", "--initial", "tea"], b"");
    refused(
        &["-", "--model", "counter"],
        log("0 add 9223372036854775807").as_bytes(),
    );
}

#[test]
fn a_long_history_of_a_counter_with_many_timeouts_is_decided() {
    let mut operations = Vec::new();
    let mut sum = 0;
    for n in 0..1_500 {
        let amount = n % 5 + 1;
        let is_unknown = n % 21 == 0;
        sum += if is_unknown && n % 2 == 0 { 0 } else { amount };
        operations.push(format!(
            "0{} add {amount}; 1 read {sum}",
            if is_unknown { "?" } else { "" }
        ));
    }
    let good = operations.join("; ");
    ends(0, &["-", "--model", "counter"], &log(&good));
    ends(
        1,
        &["-", "--model", "counter"],
        &log(&format!("{good}; 1 read {}", sum + 1_000)),
    );
}

#[test]
fn the_model_that_a_refusal_names_reads_the_history() {
    let counter = include_str!("../../cases/histories/counter.edn").to_owned();
    let fitting = [
        "0 add 1; 0 read #{1}",
        "0 add :a; 0 read nil",
        "0 write :a; 0 cas [1 2]",
        "0 put 1; 0 get 1",
    ];
    let unfit = [
        "0 put :a",
        "0 add 1; 0 write 1",
        "0 add :a; 0 read 1",
        "0 add 1; 0 remove 1; 0 read 0",
    ];
    let fitting = fitting
        .map(log)
        .into_iter()
        .chain([counter])
        .map(|history| (history, true));
    for (history, has_model) in fitting.chain(unfit.map(|operations| (log(operations), false))) {
        let run = |model: &str| judge(&["-", "--model", model], history.as_bytes()).finish();
        for output in MODELS
            .map(run)
            .into_iter()
            .filter(|output| output.status.code() == Some(2))
        {
            let printed = String::from_utf8(output.stderr).expect("UTF-8");
            let named = printed
                .split_once("`--model ")
                .and_then(|(_, rest)| rest.split('`').next());
            assert_eq!(named.is_some(), has_model, "{history}{printed}");
            assert!(
                named.is_none_or(|model| run(model).status.code() != Some(2)),
                "{history}{printed}"
            );
        }
    }
}
