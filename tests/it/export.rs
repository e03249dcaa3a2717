//! The options of `laggard export`, and the limits of its figures.

use std::collections::BTreeSet;

use regex_lite::Regex;

use crate::binary::{RunToEnd as _, laggard};

/// A short story with two keys, two acts and random delays.
const STORY: &str = "
cluster: {replicas: [a, b, c]}
network: {latency: {uniform: {min: 100ms, max: 900ms}}}
data: {color: blue, size: small}
script:
  - write: {at: a, key: color, value: green, level: all}
  - until: settled
  - set: {read: all}
  - write: {at: b, key: size, value: large}
  - read: {at: c, key: color}
  - until: settled
";

/// Every option that chooses what is written, with a value that is not its default.
const OPTIONS: [&str; 13] = [
    "--program=missing.py",
    "--seed=77",
    "--set=network.latency=3s",
    "--key=size",
    "--animate",
    "--from=300ms",
    "--at=300ms",
    "--act=1",
    "--view=events",
    "--size=61",
    "--theme=light",
    "--bare",
    "--page=https://example.org/laggard.html",
];

/// Returns what `export` prints for [`STORY`], or else its error message.
fn export(options: &[&str]) -> Result<String, String> {
    let output = laggard(["export", "-"])
        .args(options)
        .write_stdin(STORY)
        .finish();
    let text = |bytes| String::from_utf8(bytes).expect("UTF-8");
    match output.status.code() {
        Some(0) => Ok(text(output.stdout)),
        Some(2) => Err(text(output.stderr)),
        other => panic!("{options:?} ends with {other:?}: {}", text(output.stderr)),
    }
}

fn name(option: &str) -> &str {
    option.split('=').next().expect("a name")
}

#[test]
fn each_option_changes_the_output_or_is_refused() {
    let help = laggard(["export", "-h"]).printed();
    let listed = Regex::new(r"(?m)^ {6}(--[a-z]+)").expect("a pattern");
    let listed: BTreeSet<&str> = listed
        .captures_iter(&help)
        .map(|found| found.extract::<1>().1[0])
        .collect();
    let tried = OPTIONS.into_iter().map(name).chain(["--format"]);
    assert_eq!(listed, tried.collect());

    let outputs = [
        "--format=json",
        "--format=csv",
        "--format=edn",
        "--format=shiviz",
        "--format=link",
        "--format=cast",
        "--format=svg",
        "--format=svg --animate",
        "--format=svg --view=timeline",
        "--format=svg --view=timeline --bare",
        "--format=svg --view=events",
        "--format=svg --view=metrics",
    ];
    for output in outputs {
        let given: Vec<&str> = output.split(' ').collect();
        let plain = export(&given).expect(output);
        for option in OPTIONS {
            if given.iter().any(|other| name(other) == name(option)) {
                continue;
            }
            match export(&[&given[..], &[option]].concat()) {
                Ok(changed) => assert!(changed != plain, "{output} ignores {option}"),
                Err(error) => assert!(error.starts_with("error: "), "{error}"),
            }
        }
    }
}

#[test]
fn a_refusal_says_what_to_try() {
    let refusals = [
        "--view=timeline --act=3",
        "--view=timeline --size=20",
        "--view=timeline --size=80x9",
        "--view=timeline --from=1h --at=2h",
        "--view=timeline --act=1 --from=1s",
        "--from=1s",
        "--bare",
        "--bare --animate",
        "--size=30x10",
        "--size=wide",
    ];
    let refusals = refusals.map(|options| {
        let given: Vec<&str> = options.split(' ').chain(["--format=svg"]).collect();
        format!("{options}\n{}", export(&given).expect_err(options))
    });
    insta::assert_snapshot!(refusals.join("\n"));
}

#[test]
fn a_figure_tells_its_story_in_words() {
    let descriptions = ["cart", "quorum-goes-back --act 2", "cache-old-price"].map(|arguments| {
        let svg = laggard(["export", "--format=svg", "--view=timeline"])
            .args(arguments.split(' '))
            .printed_cleanly(0);
        let description = svg.lines().find(|line| line.starts_with("<desc>"));
        description.expect("a description").replace(". ", ".\n")
    });
    insta::assert_snapshot!(descriptions.join("\n\n"));
}
