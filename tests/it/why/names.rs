//! Output for people names a version `v2`, or `cart:v2` if the run has several keys. Write IDs such
//! as `w1` appear only in output for programs.

use std::{collections::BTreeMap, sync::Arc};

use laggard_screen::presets::builtin_presets;
use laggard_sim::{EventKind, KeyId, NodeId, WriteId};
use laggard_testkit::{built_in, sample, scenario};
use regex_lite::Regex;

use crate::binary::{RunToEnd as _, laggard};

#[test]
fn versions_count_the_writes_of_their_key_in_the_order_of_acceptance() {
    for (name, _) in builtin_presets() {
        let scenario = Arc::new(built_in(name));
        let initial = scenario.initial.iter().map(|(key, _)| (*key, 1));
        let mut counts: BTreeMap<KeyId, u32> = initial.collect();
        laggard_explain::run(&scenario, scenario.seed, |timeline, fact| {
            let EventKind::Accepted { version, .. } = &fact.kind else {
                return;
            };
            let count = counts.entry(version.key).or_default();
            *count += 1;
            assert_eq!(version.number, *count, "{name}: {version:?}");
            let found = timeline
                .ledger()
                .version_name(version.id, timeline.simulation());
            assert_eq!(found, Some(version.name()), "{name}");
        });
    }
}

#[test]
fn a_version_keeps_its_name_while_a_replica_holds_it() {
    // Replica c keeps the second version of x. The ledger forgets that write, because b lacks too
    // many later ones.
    let scenario = Arc::new(scenario(
        "
title: Long ago
data: {x: 0, y: 0}
workload: {rate: 5000/s, reads: 0%, keys: [x], stop: 15s}
clients: [{name: ann, at: a}]
script:
  - workload: stop
  - crash: b
  - write: {key: y, value: 1}
  - write: {key: x, value: 1}
  - pause: 1s
  - crash: c
  - workload: start
  - pause: 15s
",
    ));
    let timeline = laggard_explain::run(&scenario, scenario.seed, |_, _| {}).timeline;
    let ledger = timeline.ledger();
    let simulation = timeline.simulation();
    let x = KeyId(0);
    let write_of_y = WriteId(2);
    let write_of_x = WriteId(3);
    assert!(simulation.held(NodeId(2), x).contains_id(write_of_x));
    assert!(ledger.record(x, write_of_x).is_none(), "it has no record");
    assert!(ledger.find(write_of_y).is_none(), "it is not recent");
    assert_eq!(ledger.version_text(WriteId(1), simulation), "y:v1");
    assert_eq!(ledger.version_text(write_of_y, simulation), "y:v2");
    assert_eq!(ledger.version_text(write_of_x, simulation), "x:v2");
    assert_eq!(ledger.version_name(WriteId(u32::MAX), simulation), None);
}

/// Returns all that the program prints, errors included.
fn printed(arguments: &[&str], input: &str) -> String {
    let output = laggard(arguments).write_stdin(input).finish();
    String::from_utf8([output.stdout, output.stderr].concat()).expect("UTF-8")
}

#[test]
fn no_text_for_people_names_a_write_by_its_id() {
    let id = Regex::new(r".*[^.\w]w[0-9]+\b.*").expect("a pattern");
    let presets: Vec<_> = sample(builtin_presets(), 24).collect();
    let mut with_versions = 0;
    for &(name, _) in &presets {
        let texts = [
            printed(&["run", name], ""),
            printed(&["why", name, "w1"], ""),
            printed(&["why", name, "last-read"], ""),
            printed(&["handout", name, "--answers"], ""),
            printed(&["--linear", name], "w\nr\nstatus\n"),
        ];
        for text in texts
            .iter()
            .filter(|text| !text.starts_with("error: cannot explain"))
        {
            assert_eq!(id.find(text).map(|line| line.as_str()), None, "{name}");
        }
        if texts[0].contains("(v1)") || texts[0].contains("(v2)") {
            with_versions += 1;
        }
    }
    assert!(
        with_versions > presets.len() / 2,
        "only {with_versions} runs name a version"
    );
}
