//! The subcommands that print information: `list`, `systems` and `util`.

use std::{fs, path::Path};

use laggard::presets::builtin_presets;
use serde_json::Value;

use super::{out, refused, succeeds};
use crate::binary::{RunToEnd as _, laggard};

#[test]
fn list_names_every_preset_with_its_title() {
    let printed = succeeds(&["list"]);
    let lines: Vec<_> = printed
        .lines()
        .filter_map(|line| line.strip_prefix("  ")?.split_once("  "))
        .collect();
    let listed: Vec<_> = lines
        .iter()
        .map(|(name, title)| (*name, title.trim().to_owned()))
        .collect();
    assert_eq!(listed, builtin_presets().collect::<Vec<_>>());
}

#[test]
fn schema_is_json_and_the_one_that_is_shipped() {
    let printed = succeeds(&["util", "schema"]);
    let schema: Value = serde_json::from_str(&printed).expect("JSON");
    assert!(schema["properties"]["cluster"].is_object(), "{printed}");
    let shipped =
        Path::new(env!("CARGO_MANIFEST_DIR")).join("crates/laggard-preset/preset.schema.json");
    if shipped.exists() {
        let shipped: Value =
            serde_json::from_slice(&fs::read(shipped).expect("a file")).expect("JSON");
        assert_eq!(
            schema, shipped,
            "laggard util schema > crates/laggard-preset/preset.schema.json"
        );
    }
}

#[test]
fn completions_list_the_subcommands_in_every_shell() {
    for shell in ["bash", "zsh", "fish"] {
        let script = succeeds(&["util", "completions", shell]);
        for word in [
            "run",
            "check",
            "list",
            "schema",
            "completions",
            "man",
            "mouse",
            "glyphs",
        ] {
            assert!(script.contains(word), "{shell}: no {word}");
        }
    }
    assert!(refused(["util", "completions", "tcsh"]).contains("[possible values: "));
}

#[test]
fn the_manual_and_the_help_name_the_subcommands_and_exit_statuses() {
    let manual = succeeds(&["util", "man"]);
    let help = succeeds(&["--help"]);
    assert!(
        manual.starts_with(".ie") && manual.contains(".SH KEYS"),
        "{manual}"
    );
    for text in [&manual.replace('\\', ""), &help] {
        for word in [
            "run",
            "check",
            "list",
            "schema",
            "completions",
            "man",
            "--seed",
            "Exit status: 0",
        ] {
            assert!(text.contains(word), "no {word} in {text}");
        }
    }
    assert_eq!(succeeds(&["-h"]).lines().next(), help.lines().next());
    assert_eq!(
        succeeds(&["--version"]),
        format!("laggard {}\n", env!("CARGO_PKG_VERSION"))
    );
}

#[test]
fn systems_are_printed_side_by_side_or_one_under_the_other() {
    let wide = laggard(["systems"]).env("COLUMNS", "200").printed();
    let head = wide.lines().next().expect("a line");
    for name in ["dynamo", "cassandra", "riak"] {
        assert!(head.contains(name), "{head}");
        assert!(succeeds(&["systems", name]).starts_with(name));
    }
    for text in [succeeds(&["systems"]), succeeds(&["systems", "cassandra"])] {
        assert!(
            text.lines().all(|line| line.chars().count() <= 80),
            "{text}"
        );
    }
    let narrow = laggard(["systems"]).env("COLUMNS", "60").finish();
    let narrow = out(&narrow);
    assert!(narrow.starts_with("dynamo ("), "{narrow}");
    assert!(
        narrow
            .lines()
            .all(|line| line.chars().count() <= 60 || line.starts_with('*')),
        "{narrow}"
    );
}

#[test]
fn systems_as_json_have_a_source_for_every_default() {
    let all: Value =
        serde_json::from_str(&succeeds(&["systems", "--format", "json"])).expect("JSON");
    let one: Value = serde_json::from_str(&succeeds(&["systems", "cassandra", "--format", "json"]))
        .expect("JSON");
    let all = all.as_array().expect("a list");
    assert!(all.contains(&one[0]), "{one}");
    for system in all {
        for default in system["defaults"].as_array().expect("a list") {
            assert!(
                !default["source"].as_str().expect("text").is_empty(),
                "{default}"
            );
        }
    }
}

#[test]
fn an_unknown_system_finds_the_nearest() {
    assert!(refused(["systems", "mongo"]).contains("did you mean `laggard systems mongodb`?"));
    assert!(refused(["systems", "xyzzy"]).contains("the systems are `dynamo`, `cassandra`"));
    assert!(refused(["systems", "garage"]).contains("docs/other-systems.md"));
}
