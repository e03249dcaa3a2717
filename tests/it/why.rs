//! Tests of `laggard why` and `--set`. Many cover mistakes that rule-based
//! explanations once made.

mod form;
mod instants;
mod judgement;
mod law;
mod names;
mod pasted;
mod prevention;
mod rates;
mod replay;
mod retries;
mod routing;
mod sql;
pub(crate) mod support;
mod times;
mod whole_run;
mod writes;

use std::process::Output;

use laggard_explain::{EventCategory, Narrator};
use laggard_sim::Seed;
use laggard_testkit::scenario;
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

fn run(preset: &str, arguments: &[&str]) -> Output {
    laggard(["run", "-"])
        .args(arguments)
        .write_stdin(preset)
        .finish()
}

fn ask(preset: &str, arguments: &[&str]) -> Output {
    laggard(["why", "-"])
        .args(arguments)
        .write_stdin(preset)
        .finish()
}

/// Returns the explanation of `what`, and the changes that prevent it.
fn why(preset: &str, what: &str) -> (String, Vec<String>) {
    let output = ask(preset, &[what, "--format", "json"]);
    assert!(output.status.success(), "{output:?}");
    let printed: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let list = |name: &str| printed[name].as_array().expect("a list").clone();
    let sentences: Vec<String> = list("sentences")
        .iter()
        .map(|line| line.as_str().expect("text").to_owned())
        .collect();
    let fixes = list("fixes");
    let sets = fixes
        .iter()
        .filter(|fix| fix["error_instead"] == false)
        .map(|fix| fix["set"][0].as_str().expect("text").to_owned());
    (sentences.join("\n"), sets.collect())
}

/// How many acknowledged writes are lost with this change.
fn lost(preset: &str, set: &str) -> u64 {
    let output = run(preset, &["--format", "json", "--set", set]);
    let last = output
        .stdout
        .trim_ascii_end()
        .rsplit(|byte| *byte == b'\n')
        .next()
        .expect("a line");
    let summary: Value = serde_json::from_slice(last).expect("JSON");
    summary["lost_writes"].as_u64().expect("a number")
}

#[test]
fn better_clocks_save_the_write_that_a_fast_clock_loses_and_no_quorum_does() {
    let ahead = include_str!("../cases/lost-writes/clock-decides-not-quorum.yaml");
    for (set, losses) in [
        ("clocks=right", 0),
        ("cluster.clocks=hlc", 0),
        ("levels=quorum", 1),
        ("levels=all", 1),
    ] {
        assert_eq!(lost(ahead, set), losses, "{set}");
    }
}

#[test]
fn a_wrong_subject_or_setting_is_refused_with_a_hint() {
    let preset = "title: Plain\ncluster: {replicas: [tokyo, lima]}\ndata: {cart: 1}\n";
    for (arguments, words) in [
        (&["tokio"][..], "did you mean `tokyo`?"),
        (&["tokyo:card"], "its keys are cart"),
        (&["w7"], "no such write"),
        (&["v2"], "its only version is v1"),
        (&["cart:v0"], "cart has no version 0"),
        (&["card:v1"], "there is no key `card`"),
        (&["last-read"], "no read has ended"),
        (&["--set", "cluster.clock=hlc"], "clocks"),
        (&["--set", "levels"], "PATH=VALUE"),
    ] {
        let output = ask(preset, arguments);
        let message = String::from_utf8(output.stderr).expect("UTF-8");
        assert!(
            output.status.code() == Some(2) && message.contains(words),
            "{arguments:?}: {message}"
        );
    }
}

#[test]
fn a_version_is_asked_for_by_the_name_that_people_see() {
    let one_key = "title: T\ndata: {x: 0}\nscript: [{write: {key: x, value: 7}}]";
    for name in ["v2", "x:v2", "w1"] {
        let (printed, _) = why(one_key, name);
        assert!(
            printed.starts_with("What happened to x = 7 (v2)?"),
            "{name}: {printed}"
        );
    }
    assert!(
        why(one_key, "v1")
            .0
            .starts_with("What happened to x = 0 (v1)?")
    );

    // The ledger has long forgotten the first write of y, which has no initial value.
    let writes = "{write: {key: y, value: 8}}, {pause: 1s}, ".repeat(60);
    let two_keys = format!("title: T\ndata: {{x: 0}}\nscript: [{writes}]");
    let (printed, _) = why(&two_keys, "y:v1");
    assert!(printed.contains("You wrote y = 8 (v1)"), "{printed}");
    assert!(printed.contains("stored y = 8 (v2)"), "{printed}");
    let refusal = ask(&two_keys, &["v1"]).stderr;
    assert!(String::from_utf8_lossy(&refusal).contains("as in x:v1"));
}

#[test]
fn a_time_after_the_end_of_the_run_is_refused() {
    let preset = include_str!("../cases/lost-writes/clock-decides-unheard.yaml");
    let output = ask(preset, &["last-read", "--at", "99999d"]);
    let printed = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2), "{printed}");
    assert!(printed.contains("the run ends at "), "{printed}");
}

#[test]
fn a_write_that_is_not_lost_is_explained_itself_and_no_replica_in_its_place() {
    let (printed, _) = why(include_str!("../cases/primary/cancelled-wait.yaml"), "w0");
    assert!(
        printed.contains("Ann wrote seat = \"sold\" (v1)") && !printed.contains("fresh"),
        "{printed}"
    );
    let (_, sets) = why(include_str!("../cases/outages/dynamodb-2025.yaml"), "w3");
    assert_eq!(sets, ["if_version=last"]);
}

/// Returns the number of printed lines and the number of messages that the run dropped.
fn lines_and_stopped_messages(preset: &str, seed: u64) -> (usize, u64) {
    let output = run(preset, &["--seed", &seed.to_string()]);
    let text = String::from_utf8(output.stdout).expect("UTF-8");
    let mut dropped = 0;
    laggard_explain::run(&scenario(preset).into(), Seed(seed), |timeline, fact| {
        let line = Narrator { timeline }.line(fact);
        if line.is_some_and(|line| line.category == EventCategory::MessageDropped) {
            dropped += 1;
        }
    });
    (text.lines().count(), dropped)
}

#[test]
fn a_repeated_background_event_is_printed_once_and_then_counted() {
    let preset = include_str!("../cases/primary/cut-off-for-hours.yaml");
    let elects = preset
        .replace("cut_off: refuse", "election: members")
        .replace("3h", "20m");
    let runs = support::seeds()
        .map(|seed| (preset, seed.0))
        .chain([(&*elects, 1)]);
    for (preset, seed) in runs {
        let (lines, dropped) = lines_and_stopped_messages(preset, seed);
        assert!(
            lines < 100 && dropped > 200,
            "seed {seed}: {lines} lines for {dropped} messages of {preset}"
        );
    }
}
