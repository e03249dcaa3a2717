//! The options of `laggard export`, and the limits of its figures.

use std::collections::BTreeSet;

use laggard_testkit::sample;
use regex_lite::Regex;

use crate::binary::{Refusal, RunToEnd as _, laggard};

/// A short story with two keys, two acts and random delays.
const STORY: &str = "
cluster: {replicas: [a, b, c]}
network: {latency: {uniform: {min: 100ms, max: 900ms}}}
data: {color: blue, size: small}
script:
  - write: {at: a, key: color, value: green, level: all}
  - until: settled
  - say: All replicas have green.
  - set: {read: all}
  - write: {at: b, key: size, value: large}
  - read: {at: c, key: color}
  - until: settled
";

/// Every option that chooses what is written, with a value that is not its default.
const OPTIONS: [&str; 14] = [
    "--program=missing.py",
    "--seed=77",
    "--set=network.latency=3s",
    "--key=size",
    "--animate",
    "--from=300ms",
    "--at=300ms",
    "--act=1",
    "--sentence=1",
    "--view=events",
    "--size=61",
    "--theme=light",
    "--bare",
    "--page=https://example.org/laggard.html",
];

/// Returns what `export` prints for [`STORY`], or else its error message.
fn export(options: &[&str]) -> Result<String, Refusal> {
    laggard(["export", "-"])
        .args(options)
        .write_stdin(STORY)
        .printed_or_refusal(&[0])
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
        "--format=svg --bare",
        "--format=svg --animate",
        "--format=svg --view=timeline",
        "--format=svg --view=timeline --bare",
        "--format=svg --view=events",
        "--format=svg --view=metrics",
    ];
    for output in outputs {
        let given: Vec<&str> = output.split(' ').collect();
        let plain = export(&given).expect(output);
        for option in sample(OPTIONS, 1) {
            if given.iter().any(|other| name(other) == name(option)) {
                continue;
            }
            match export(&[&given[..], &[option]].concat()) {
                Ok(changed) => assert!(changed != plain, "{output} ignores {option}"),
                Err(Refusal(error)) => assert!(error.starts_with("error: "), "{error}"),
            }
        }
    }
}

/// Returns true if the figure has large enough text for a slide, or `None` if there is no such figure.
/// The program must print a note exactly if the text is too small.
fn suits_a_slide(preset: &str, options: &str) -> Option<bool> {
    let output = laggard(["export", preset, "--format=svg", "--bare"])
        .args(options.split(' '))
        .finish();
    let svg = String::from_utf8(output.stdout).expect("UTF-8");
    let size = Regex::new(r#"viewBox="0 0 (\d+) (\d+)""#).expect("a pattern");
    let [width, height] = size.captures(&svg)?.extract().1;
    let [width, height] = [width, height].map(|it| it.parse::<f64>().expect("a number"));
    // Marp gives the figure 1123 by 500 pixels, a pixel has 0.75 points, and the font 15 pixels.
    let suits = 15.0 * 0.75 * (1123.0 / width).min(500.0 / height) >= 16.0;
    let has_note = output.stderr.starts_with(b"note: below the title");
    assert_eq!(has_note, !suits, "{preset} {options}");
    Some(suits)
}

#[test]
#[ignore = "slow"]
fn the_cards_of_all_presets_and_the_acts_of_most_have_16_points_on_a_slide() {
    let mut too_large = Vec::new();
    for file in glob::glob("presets/*.yaml").expect("a pattern") {
        let path = file.expect("a file");
        let preset = path.to_str().expect("UTF-8");
        assert_eq!(
            suits_a_slide(preset, "--view=replicas"),
            Some(true),
            "{preset}"
        );
        let act = |number: u32| suits_a_slide(preset, &format!("--view=timeline --act={number}"));
        if !(1..100).map_while(act).all(|suits| suits) {
            too_large.push(preset.to_owned());
        }
    }
    assert!(too_large.len() <= 8, "{too_large:?}");
}
