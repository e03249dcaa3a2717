//! The subcommands that print information: `list` and `systems`.

use laggard_screen::presets::builtin_presets;
use serde_json::Value;

use super::succeeds;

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
