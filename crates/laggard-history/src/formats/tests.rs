//! Tests the readers with valid files in every format, and with hostile files.

use laggard_testkit_core::sample;

use super::*;
use crate::{
    history::{HistoryOutcome, HistoryValue, ObjectModel, RecordedOperation},
    linear::{Budget, ObjectVerdict, OverallVerdict, ThreadCount, judge},
};

fn recorded(text: &str) -> Vec<RecordedOperation> {
    read(text.as_bytes(), None)
        .unwrap_or_else(|error| panic!("{error}"))
        .operations
}

/// Returns one line for each operation: who did what, and how it ended.
fn summary(text: &str) -> Vec<String> {
    recorded(text)
        .iter()
        .map(|operation| {
            let RecordedOperation {
                process,
                function,
                key,
                argument,
                result,
                outcome,
                ..
            } = operation;
            let key = key
                .as_ref()
                .map_or_else(String::new, |key| format!("{key} "));
            format!("{process} {function} {key}{argument} -> {result} {outcome:?}")
        })
        .collect()
}

#[track_caller]
fn refused(text: impl AsRef<[u8]>) -> String {
    read(text.as_ref(), None)
        .expect_err("a refusal")
        .to_string()
}

#[track_caller]
fn says(text: &str, place: (usize, usize), part: &str) {
    let error = read(text.as_bytes(), None).expect_err("a refusal");
    assert_eq!((error.line, error.column), place, "{error}");
    assert!(error.message.contains(part), "{error}");
    assert!(!error.help.is_empty());
}

/// Returns the ignored parts of a history, each after its line.
fn ignored(text: &str) -> String {
    let recording = read(text.as_bytes(), None).unwrap_or_else(|error| panic!("{error}"));
    let describe = |part: &IgnoredPart| format!("{}: {}", part.line, part.what);
    laggard_support::text::join(recording.ignored.iter().map(describe), ", ")
}

const READ: [&str; 2] = ["0 write 3 -> 3 Ok", "1 read nil -> 3 Ok"];

#[test]
fn every_format_tells_the_same_history() {
    let lines = "{:index 0, :time 10, :process 0, :type :invoke, :f :write, :value 3}\n\
                 {:index 1, :time 11, :process 1, :type :invoke, :f :read, :value nil}\n\
                 {:index 2, :time 12, :process 0, :type :ok, :f :write, :value 3}\n\
                 {:index 3, :time 13, :process :nemesis, :type :info, :f :start, :value [:n1 #{:n2}]}\n\
                 {:index 4, :time 14, :process 1, :type :ok, :f :read, :value 3}\n";
    assert_eq!(summary(lines), READ);
    assert_eq!(summary(&format!("; a comment\n[{lines}]")), READ);
    assert_eq!(summary(&format!("({lines}\n)")), READ);
    assert_eq!(
        summary(&lines.replace(
            "{:index",
            "#jepsen.history.Op{:error [:a \"}\" \\c], :index"
        )),
        READ
    );
    let short = "[0 :invoke :write 3]\n[1 :invoke :read nil]\n[0 :ok :write 3]\n[:nemesis :info :start nil]\n\
                 [1 :ok :read 3 :x]\n";
    assert_eq!(summary(short), READ);
    assert_eq!(summary(&format!("[{short}]")), READ);
    let log = "12:00 INFO jepsen.core - starting\nINFO  jepsen.util - 0\t:invoke\t:write\t3\n\
               INFO jepsen.util - 1 :invoke :read nil\nINFO jepsen.util - 0 \t:ok :write \t3 \t:hint 2\n\
               INFO jepsen.util - :nemesis :info :start nil\n\
               2026-01-01 INFO [worker 1] jepsen.util: 1\t:ok\t:read\t3\n";
    assert_eq!(summary(log), READ);
    for text in [log, &lines.replace('\n', " ; a comment\n")] {
        assert_eq!(summary(&text.replace('\n', "\r")), READ);
    }
    let json = r#"{"process": 0, "type": "invoke", "f": "write", "value": 3}
{"process": 1, "type": "invoke", "f": "read", "value": null}
{"process": 0, "type": "ok", "f": "write", "value": 3}
{"process": "nemesis", "type": "info", "f": "start"}
{"process": 1, "type": "ok", "f": "read", "value": 3}"#;
    assert_eq!(summary(json), READ);
    assert_eq!(summary(&format!("[{}]", json.replace('\n', ",\n"))), READ);
    let lines_of = |text: &str| recorded(text)[1].lines;
    assert_eq!(
        lines_of(log),
        crate::history::SourceLines {
            invoked: 3,
            returned: Some(6)
        }
    );
    assert_eq!(
        lines_of(json),
        crate::history::SourceLines {
            invoked: 2,
            returned: Some(5)
        }
    );
}

/// The prefix of a log line differs between Jepsen's versions and outputs.
#[test]
fn an_operation_is_found_in_a_line_whatever_stands_before_it() {
    for before in [
        "",
        "\t",
        "INFO  jepsen.util - ",
        "2026-12-01 10:00:00,123\tINFO\t[jepsen worker 0] jepsen.util: ",
        "2026-12-01 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.print: ",
        "INFO [2026-12-01 10:00:00,123] jepsen worker 0 - jepsen.print ",
        "control | INFO [2026-12-01 10:00:00,123] jepsen worker 0 - jepsen.util ",
        "[2026-12-01 10:00:00] ",
    ] {
        for blank in ["\t", " ", " \t"] {
            let lines = [
                "starting 3 workers\n",
                "0 :invoke :write 3\n",
                "1 :invoke :read nil\n",
                ":nemesis :info :start [0 :ok :read 7]\n",
                "0 :ok :write 3\n",
                "7 :fail because of a test\n",
                "1 :ok :read 3 [:slow \"0 :ok :read 4\"]\n",
            ];
            let text: String = lines
                .iter()
                .map(|line| before.to_owned() + &line.replace(' ', blank))
                .collect();
            let recording =
                read(text.as_bytes(), None).unwrap_or_else(|error| panic!("{error}: {text}"));
            assert_eq!(
                (recording.format, recording.skipped),
                (HistoryFormat::JepsenLog, 3),
                "{text}"
            );
            assert_eq!(summary(&text), READ, "{text}");
        }
    }
}

#[test]
fn whole_operations_have_closed_intervals() {
    let json = r#"[{"process": 0, "f": "write", "value": 3, "start": 5, "end": 10},
                   {"process": 1, "f": "read", "result": 3, "start": 0, "end": 5},
                   {"process": 2, "f": "read", "value": 3, "start": 7, "end": null},
                   {"process": 3, "f": "write", "value": 4, "type": "fail", "start": 7, "end": 8}]"#;
    let operations = recorded(json);
    let spans: Vec<_> = operations
        .iter()
        .map(|op| (op.invoked, op.returned, op.outcome))
        .collect();
    let expected = [
        (0, Some(5), HistoryOutcome::Ok),
        (5, Some(10), HistoryOutcome::Ok),
        (7, None, HistoryOutcome::Unknown),
        (7, Some(8), HistoryOutcome::Fail),
    ];
    assert_eq!(spans, expected);
    says(
        r#"{"process": 0, "f": "write", "value": 3, "start": 5, "end": 4}"#,
        (1, 1),
        "ends before it starts",
    );
}

#[test]
fn porcupines_lines_have_keys_and_texts() {
    let lines = "{:process 0, :type :invoke, :f :put, :key \"0\", :value \"x\\n\"}\n\
                 {:process 0, :type :ok, :f :put, :key \"0\", :value \"x\\n\"}\n\
                 {:process 0, :type :invoke, :f :append, :key \"0\", :value \"y\"}\n\
                 {:process 0, :type :info, :f :append, :key \"0\", :value \"y\"}\n\
                 {:process 1, :type :invoke, :f :get, :key \"0\", :value nil}\n";
    assert_eq!(
        summary(lines),
        [
            r#"0 put "0" "x\n" -> "x\n" Ok"#,
            r#"0 append "0" "y" -> "y" Unknown"#,
            r#"1 get "0" nil -> nil Unknown"#
        ]
    );
}

#[test]
fn jepsens_independent_tuples_are_keys() {
    let text = "{:process 0 :type :invoke :f :write :value [7 1]}{:process 0 :type :ok :f :write :value [7 1]}\
                {:process 0 :type :invoke :f :cas :value [8 [nil 2]]}{:process 0 :type :ok :f :cas :value [8 [nil 2]]}\
                {:process 0 :type :invoke :f :read :value [7 nil]}{:process 0 :type :ok :f :read :value [7 2]}\
                {:process 0 :type :invoke :f :read :value [8 nil]}{:process 0 :type :ok :f :read :value [8 2]}";
    let recording = read(text.as_bytes(), None).expect("a history");
    let history =
        build_history(recording, ObjectModel::CasRegister, None).expect("known operations");
    assert_eq!(history.objects.len(), 2);
    let judged = judge(&history, Budget::default(), ThreadCount::MIN);
    assert!(
        matches!(
            judged.verdicts[..],
            [ObjectVerdict::Violated(_), ObjectVerdict::Holds]
        ),
        "{judged:?}"
    );
}

/// A `cas` may be written as `[key [old new]]` or as `[key old new]`.
#[test]
fn a_cas_may_have_its_key_old_and_new_value_in_one_row() {
    let text = "0 :invoke :write [\"k\" 1]\n0 :ok :write [\"k\" 1]\n\
                0 :invoke :cas [\"k\" 1 2]\n0 :ok :cas [\"k\" 1 2]\n\
                0 :invoke :cas [\"k\" [2 3]]\n0 :ok :cas [\"k\" [2 3]]\n\
                0 :invoke :read [\"k\" nil]\n0 :ok :read [\"k\" 3]\n";
    let verdict = |text: &str| {
        let recording = read(text.as_bytes(), None).expect("a history");
        let history =
            build_history(recording, ObjectModel::CasRegister, None).expect("known operations");
        assert_eq!(history.objects[0].key, Some(HistoryValue::text("k")));
        judge(&history, Budget::default(), ThreadCount::MIN).overall()
    };
    assert_eq!(verdict(text), OverallVerdict::Holds);
    assert_eq!(
        verdict(&text.replace("[\"k\" 3]", "[\"k\" 2]")),
        OverallVerdict::Violated
    );
}

#[track_caller]
fn not_understood(text: &str, model: ObjectModel) -> String {
    build_history(read(text.as_bytes(), None).expect("a history"), model, None)
        .expect_err("a refusal")
        .to_string()
}

#[test]
fn what_no_model_knows_is_named_with_what_to_try() {
    let keys = "0 :invoke :read [1 nil]\n0 :ok :read [\"1\" 5]\n";
    let message = not_understood(keys, ObjectModel::Register);
    assert!(
        message.contains("invoked with the key 1 and returned"),
        "{message}"
    );
    assert!(
        message.contains("1 and \"1\" are two keys, even if they mean one number"),
        "{message}"
    );
}

#[test]
fn numbers_and_texts_keep_what_they_are() {
    let values = |text: &str| parse_value(text).to_string();
    for (text, shown) in [
        ("+7N", "7"),
        ("-0", "0"),
        ("007", "007"),
        ("NIL", "nil"),
        (r#""\ud83d\ude00""#, "\"😀\""),
        (
            "123456789012345678901234567890",
            "123456789012345678901234567890",
        ),
        ("1.50M", "1.50M"),
        ("2/3", "2/3"),
        ("\"a\\u0041\\\"\"", "\"aA\\\"\""),
        ("#{3 1 2}", "#{1 2 3}"),
        ("{:b 1, :a 2}", "{:a 2, :b 1}"),
        (":x/y", ":x/y"),
        ("\\newline", "\\newline"),
        ("#_ hidden true", "true"),
        ("two words", "\"two words\""),
    ] {
        assert_eq!(values(text), shown, "{text}");
    }
    assert_ne!(parse_value("1"), parse_value("\"1\""));
}

#[test]
fn shuffled_and_cut_histories_say_where() {
    let event = |process: u32, kind: &str, rest: &str| {
        format!("{{:process {process} :type :{kind} :f :read :value nil{rest}}}\n")
    };
    let invoke = event(0, "invoke", "");
    let ok = event(0, "ok", "");
    says(&ok, (1, 1), "it has not invoked");
    says(
        &format!("{invoke}{invoke}"),
        (2, 1),
        "its operation of line 1 has not returned",
    );
    says(&format!("{invoke}{ok}{ok}"), (3, 1), "it has not invoked");
    let indexed = event(0, "invoke", " :index 5") + &event(0, "ok", " :index 4");
    says(&indexed, (2, 1), "index 4 comes after index 5");
    says(
        &format!("{invoke}{}", ok.replace(":read", ":write")),
        (2, 1),
        "on line 1 it invoked `read`",
    );
    says(&format!("[{invoke}"), (1, 1), "ends inside this vector");
    says(&format!("[{invoke}] 1"), (2, 3), "follows the end");
    says(&invoke[..30], (1, 1), "ends before the `}`");
    says(
        "{:process 0 :type :invoke :f :read :value \"abc",
        (1, 43),
        "inside the text",
    );
    says(
        "{:process 0 :type :invoke :f :read :value ]}",
        (1, 43),
        "closes nothing",
    );
    says(
        "{:process 0 :type :invoke :f}",
        (1, 1),
        "key without a value",
    );
    says(
        "{:process 0 :type :begin :f :read}",
        (1, 1),
        "no event has the type `:begin`",
    );
    says("{:process 0 :f :read}", (1, 1), "no :type");
    says(
        "{:process [1] :type :ok :f :read}",
        (1, 1),
        "a process is a number",
    );
    says("\n\n  7 8", (3, 1), "neither EDN, JSON nor a Jepsen log");
    says(
        "INFO jepsen.util - 0 :invo",
        (1, 1),
        "neither EDN, JSON nor a Jepsen log",
    );
    says(
        "INFO jepsen.util - 0 :invoke",
        (1, 1),
        "does not say which operation",
    );
    says(
        "INFO jepsen.util - 0 :invoke :write",
        (1, 1),
        "ends before its value",
    );
    says(
        "{\"process\": 0, \"type\": \"invoke\",\n \"f\": }",
        (2, 7),
        "not JSON",
    );
    says(
        "[{\"process\": 0, \"type\": \"invoke\", \"f\": \"read\"}",
        (1, 1),
        "ends inside the array",
    );
    says("{\"process\": 0, \"type\"", (1, 21), "not JSON: EOF");
    says(
        "{\"process\": 0, \"type\": \"invoke\", \"f\": \"write\", \"value\": 1e300}",
        (1, 1),
        "may not carry",
    );
    says("", (1, 1), "empty");
    says("[]", (1, 1), "no client operation");
}

#[test]
fn a_word_after_the_value_is_refused_unless_it_is_jepsens_error() {
    says("0 :invoke :write x 1", (1, 20), "`1` is left over");
    says("[0 :invoke :write x 1]", (1, 1), "`1` is left over");
    says(
        "1 :invoke :read nil\n1\t:ok\t:read\tx\t1",
        (2, 15),
        "left over",
    );
    for end in [":info :write 3 timed \"out", ":fail :write 3\t[:no-leader"] {
        assert_eq!(ignored(&format!("0 :invoke :write 3\n0 {end}")), "");
    }
    let slow = "0 :invoke :write 3\n0 :ok :write 3 :slow";
    assert_eq!(ignored(slow), "2: `:slow` after a value");
}

#[test]
fn a_line_of_a_log_that_is_nearly_an_event_is_not_skipped() {
    for (line, column, part) in [
        ("P0 :ok :write 3", 1, "`P0` in place of the number"),
        ("0 :done :write 3", 3, "`:done` in place of :invoke"),
        ("0 :ok write 3", 7, "`write` in place of an operation"),
    ] {
        says(&format!("0 :invoke :write 3\n{line}"), (2, column), part);
    }
    let analysis = "0 :invoke :write 3\n{:type :ok :f :read :process 0 :f :read}\n:ok-count 3,";
    assert_eq!(summary(analysis), ["0 write 3 -> nil Unknown"]);
}

#[test]
fn an_unknown_field_is_named_unless_it_may_be_a_missing_one() {
    let write =
        |rest: &str| format!(r#"{{"process": 0, "f": "write", "start": 0, {rest}}}"#) + "\n";
    let other_key = write(r#""end": 1, "value": 1, "register": "a", "time": 5"#);
    assert_eq!(ignored(&other_key.repeat(2)), "1: the field `register`");
    let keyed = write(r#""end": 1, "value": 1, "key": "a""#);
    says(
        &(keyed + &other_key),
        (2, 1),
        "unlike line 1, this has no field `key`",
    );
    says(
        &write(r#""end": 1, "val": 1"#),
        (1, 1),
        "has a field `value`",
    );
    says(
        &write(r#""end": 1, "value": 1, "status": "fail""#),
        (1, 1),
        "`status`",
    );
    says(
        &write(r#""end": 1, "value": 1, "value": 2"#),
        (1, 1),
        "twice",
    );
    says(
        "{:process 0 :type :ok :f :read :value 1 :value 2}",
        (1, 1),
        "twice",
    );
    let answered = write(r#""end": 1, "value": 1, "result": 7"#);
    assert_eq!(ignored(&answered), "1: the result `7` of `write`");
    let key_as_argument = "0 :invoke :read x\n0 :ok :read 1";
    assert_eq!(ignored(key_as_argument), "1: the argument `x` of a read");
}

#[test]
fn keys_in_values_must_be_in_all_values() {
    let text = "0 :invoke :read [1 nil]\n1 :invoke :write 5\n";
    let message = not_understood(text, ObjectModel::Register);
    assert!(
        message.starts_with("line 2") && message.contains("no pair"),
        "{message}"
    );
}

#[test]
fn half_of_a_character_is_refused() {
    for escapes in [r"\ud83d", r"\ude00", r"\ud83d\u0041"] {
        says(&format!("0 :invoke :write \"{escapes}\""), (1, 19), "half");
    }
}

#[test]
fn hostile_files_are_refused_at_once() {
    assert!(refused(b"{:a \xff}").contains("not UTF-8"));
    assert!(refused(b"\x1f\x8b\x08\x00\x00").contains("compressed with gzip"));
    assert!(refused(b"{:a 1}\n\0").contains("line 2, column 1: this line has a NUL byte"));
    for open in ["[", "(", "{", "#{", "#a ", "[^", "#_", "[#_", "{:a "] {
        let deep = open.repeat(200_000);
        assert!(refused(&deep).contains("nest more than 64 deep"), "{open}");
    }
    let json = format!("{{\"value\": {}", "[".repeat(200_000));
    assert!(
        refused(&json).contains("recursion limit"),
        "{}",
        refused(&json)
    );
    let digits = format!(
        "{{:process 0 :type :invoke :f :write :value {}}}",
        "9".repeat(1_000_000)
    );
    assert!(refused(&digits).contains("more than 400 digits"));
    assert!(refused(&digits).len() < 300);
    assert!(refused("\u{feff}").contains("empty"));
}

#[test]
#[ignore = "slow"]
fn more_events_than_a_history_may_have_are_refused() {
    let events = "[0 :invoke :read nil]\n[0 :ok :read nil]\n".repeat(MAX_EVENTS / 2 + 1);
    assert!(refused(&events).contains("more than 2000000 events"));
}

#[test]
fn no_mangled_file_makes_a_reader_panic() {
    let good = [
        "{:process 0, :type :invoke, :f :cas, :value [1 2]}\n#a.B{:process 0, :type :ok, :f :cas, :value #{\"é\\u0041\" 1.5}}\n",
        "INFO  jepsen.util - 0\t:invoke\t:write\t3\nINFO  jepsen.util - 0\t:ok\t:write\t3\n",
        "[{\"process\": 0, \"type\": \"invoke\", \"f\": \"é\", \"value\": [1, {\"a\": null}]},\n {\"process\": 1, \"f\": \"x\"}]",
        r#"{"ClientId":1,"Input":{"Type":"range","Range":{"Start":"é","End":"a"}},"Call":2,"Output":{"Range":{}},"Return":3}"#,
    ];
    let parts = [
        "", "{", "}", "[", "]", "\"", "\\", "#", "\n", "é", "9", ":", "nil", "\u{0}",
    ];
    for text in good {
        for (at, _) in sample(text.char_indices(), 7) {
            for part in parts {
                for skip in [0, 1, 7] {
                    let rest: String = text[at..].chars().skip(skip).collect();
                    let mangled = format!("{}{part}{rest}", &text[..at]);
                    for format in [
                        None,
                        Some(HistoryFormat::Edn),
                        Some(HistoryFormat::JepsenLog),
                        Some(HistoryFormat::Json),
                        Some(HistoryFormat::Etcd),
                    ] {
                        let _ = read(mangled.as_bytes(), format);
                    }
                }
            }
        }
    }
}

#[test]
fn an_event_without_colons_is_refused() {
    assert!(refused("0 :invoke :write 1\n0 :ok :write 1\n1 invoke read nil").contains("invoke"));
}
