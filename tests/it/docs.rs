//! What the documents say is what the program says: where two say the same, one is made from the other.
//! `UPDATE_DOCS=1 cargo test --test docs` writes the generated parts anew.

mod citations;
mod lessons;
mod pictures;
mod preset_reference;
mod questions;
mod systems;

use std::{
    env, fs,
    io::Write as _,
    path::{Path, PathBuf},
    process::{Command, Stdio},
};

use laggard::tui::registry;
use serde_yaml::Value as Yaml;

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Holds the part of `file` between two comments to `expected`.
fn check_part(file: &str, name: &str, expected: &str) {
    let path = root().join(file);
    let text = fs::read_to_string(&path).expect("the document");
    let open = format!("<!-- {name} -->\n");
    let close = format!("<!-- /{name} -->");
    let start = text.find(&open).expect("the part begins") + open.len();
    let end = start + text[start..].find(&close).expect("the part ends");
    if env::var_os("UPDATE_DOCS").is_some() {
        let new = format!("{}{expected}{}", &text[..start], &text[end..]);
        fs::write(&path, new).expect("writable");
    } else {
        assert_eq!(
            &text[start..end],
            expected,
            "run UPDATE_DOCS=1 cargo test --test docs"
        );
    }
}

#[test]
fn the_documented_keys_are_those_of_the_registry() {
    check_part("docs/keys.md", "keys", &registry::markdown_table());
}

#[test]
fn the_documented_levels_are_those_of_the_game() {
    use laggard::presets::{builtin_level, builtin_level_names};
    let rows = (1..)
        .zip(builtin_level_names().filter_map(builtin_level))
        .map(|(number, level): (u32, _)| {
            let goal = level
                .scenario
                .level
                .as_ref()
                .map_or("", |level| &level.goal);
            format!(
                "| {number} `{}` | {} | {goal} |",
                level.name, level.scenario.title
            )
        });
    let rows = rows.collect::<Vec<_>>().join("\n");
    check_part(
        "docs/play.md",
        "levels",
        &format!("| level | title | goal |\n|-|-|-|\n{rows}\n"),
    );
}

#[test]
fn the_documented_moves_and_turns_are_those_of_the_schema() {
    let schema = laggard_preset::schema::schema();
    let table = |(name, heading): (&str, &str)| {
        let kinds = schema["$defs"][name]["oneOf"]
            .as_array()
            .expect("words")
            .iter();
        let text = |value: &serde_json::Value| value.as_str().unwrap_or_default().to_owned();
        let rows: Vec<String> = kinds
            .map(|it| {
                format!(
                    "| `{}` | {} |",
                    text(&it["const"]),
                    text(&it["description"])
                )
            })
            .collect();
        format!("\n| {heading} | |\n|-|-|\n{}\n", rows.join("\n"))
    };
    let tables = [("MoveKind", "move"), ("TurnKind", "turn")]
        .map(table)
        .concat();
    check_part("docs/writing-lessons.md", "moves", &(tables + "\n"));
}

#[test]
fn the_documented_level_is_the_first_of_the_game() {
    let level =
        fs::read_to_string(root().join("presets/levels/old-color.yaml")).expect("the level");
    check_part(
        "docs/writing-lessons.md",
        "level",
        &format!("```yaml\n{level}```\n"),
    );
}

#[test]
fn the_documented_columns_are_those_of_a_sweep() {
    let rows =
        laggard_lab::sweep::columns().map(|(name, meaning)| format!("| `{name}` | {meaning} |"));
    check_part(
        "docs/many-runs.md",
        "columns",
        &format!(
            "| column | meaning |\n|-|-|\n{}\n",
            rows.collect::<Vec<_>>().join("\n")
        ),
    );
}

#[test]
fn the_documented_preset_for_how_often_has_some_stale_reads() {
    let text = fs::read_to_string(root().join("docs/many-runs.md")).expect("the document");
    let preset = text
        .split("```yaml\n")
        .nth(1)
        .and_then(|rest| rest.split("```").next())
        .expect("a preset");
    let scenario = laggard_preset::parse("docs", preset.as_bytes()).expect("a preset");
    let scenario = std::sync::Arc::new(scenario);
    let tally = |seed| {
        laggard_lab::run(&scenario, laggard_sim::Seed(seed), |_, _| ())
            .timeline
            .ledger()
            .tally
    };
    let (stale, all) = (1..=20)
        .map(tally)
        .fold((0, 0), |sum, it| (sum.0 + it.stale_reads, sum.1 + it.reads));
    assert!((1..all / 10).contains(&stale), "{stale} of {all}");
}

#[test]
fn the_documented_table_of_cures_is_what_the_program_prints() {
    let arguments = ["cures", "tests/cases/replica-cure.yaml"];
    let output = Command::new(env!("CARGO_BIN_EXE_laggard"))
        .args(arguments)
        .current_dir(root())
        .output();
    let text = String::from_utf8(output.expect("a program").stdout).expect("text");
    let (table, _) = text.split_once("\nTo paste").expect("a table");
    check_part(
        "docs/many-runs.md",
        "cures",
        &format!("```text\n$ laggard {}\n{table}```\n", arguments.join(" ")),
    );
}

#[test]
fn the_readme_names_the_commands_that_run_and_test_in_their_order() {
    let text = fs::read_to_string(root().join("README.md")).expect("the document");
    let at = |what: &str| {
        text.find(what)
            .unwrap_or_else(|| panic!("the README lacks {what}"))
    };
    assert!(at("cargo run --profile quick") < at("cargo install --path ."));
    assert!(at("cargo install") < at("cargo test"));
    assert!(include_str!("../../Cargo.toml").contains("[profile.quick]"));
}

#[test]
fn links_between_documents_lead_somewhere() {
    let folder = |name: &str| {
        fs::read_dir(root().join(name))
            .expect("a folder")
            .flatten()
            .map(|file| file.path())
    };
    let is_text = |path: &PathBuf| path.extension().is_some_and(|ending| ending == "md");
    for path in folder(".").chain(folder("docs")).filter(is_text) {
        let text = fs::read_to_string(&path).expect("the document");
        for link in text
            .split("](")
            .skip(1)
            .filter_map(|rest| rest.split([')', '#', ' ']).next())
        {
            let target = path.parent().expect("a folder").join(link);
            assert!(
                link.contains("://") || target.exists(),
                "{} links to {link}",
                path.display()
            );
        }
    }
}

fn why_last_read(preset: &str) -> String {
    let mut command = Command::new(env!("CARGO_BIN_EXE_laggard"));
    command
        .args(["run", "-", "--why", "last-read"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped());
    let mut child = command.spawn().expect("a program");
    child
        .stdin
        .take()
        .expect("a pipe")
        .write_all(preset.as_bytes())
        .expect("room");
    String::from_utf8(child.wait_with_output().expect("an end").stdout).expect("text")
}

/// The example of "Reproduce your bug" gives the answer that stands below it.
#[test]
fn the_readmes_preset_has_the_bug_that_it_explains() {
    let text = fs::read_to_string(root().join("README.md")).expect("the document");
    let preset = text
        .split("```yaml\n")
        .nth(1)
        .and_then(|rest| rest.split("```").next())
        .expect("an example");
    let output = why_last_read(preset);
    let answer = text
        .split("```text\n")
        .nth(1)
        .and_then(|rest| rest.split("```").next())
        .expect("an answer");
    assert!(output.contains(answer), "{output}");
}

#[test]
fn the_readmes_read_replica_is_stale_and_its_cures_have_the_names_of_postgresql() {
    let text = fs::read_to_string(root().join("README.md")).expect("the document");
    let preset = text
        .split("```yaml\n")
        .nth(2)
        .and_then(|rest| rest.split("```").next())
        .expect("an example");
    let output = why_last_read(preset);
    let cures = output
        .lines()
        .find(|line| line.starts_with("What would have prevented"))
        .expect("cures");
    assert!(
        cures.contains("synchronous_commit = remote_apply") && !output.contains("acks"),
        "{output}"
    );
}

#[test]
fn the_settings_of_the_documentation_are_those_of_the_program() {
    check_part(
        "docs/configuration.md",
        "settings",
        &laggard::cli::settings_table(),
    );
}

#[test]
fn the_tables_of_the_http_page_are_those_of_the_server() {
    let text = fs::read_to_string(root().join("crates/laggard-http/openapi.yaml"))
        .expect("the description");
    let mut api: Yaml = serde_yaml::from_str(&text).expect("YAML");
    api.apply_merge().expect("maps to merge");
    let text = |value: &Yaml| value.as_str().expect("a text").to_owned();
    let entries = |map: &Yaml| map.as_mapping().expect("a map").clone().into_iter();
    let described = |map: &Yaml, quote: &str| -> Vec<(String, String)> {
        entries(map)
            .map(|(name, it)| {
                (
                    format!("{quote}{}{quote}", text(&name)),
                    text(&it["description"]),
                )
            })
            .collect()
    };
    let shared = &api["x-shared"];
    let parameters = shared["parameters"].as_sequence().expect("a list").iter();
    let asked = parameters.filter(|it| it["in"] == "header");
    let asked = asked
        .map(|it| (format!("`{}`", text(&it["name"])), text(&it["description"])))
        .collect();
    let mut addresses: Vec<(String, String)> = Vec::new();
    for (path, operations) in entries(&api["paths"]) {
        for (method, operation) in entries(&operations).filter(|(name, _)| name != "parameters") {
            let place = format!("`{} {}`", text(&method).to_uppercase(), text(&path));
            let summary = text(&operation["summary"]);
            match addresses.iter_mut().find(|(_, known)| *known == summary) {
                Some((places, _)) => places.extend([", ", &place]),
                None => addresses.push((place, summary)),
            }
        }
    }
    for (name, [left, right], rows) in [
        (
            "headers",
            ["header", "says"],
            described(&shared["headers"], "`"),
        ),
        ("addresses", ["", ""], addresses),
        ("asked", ["header", "says"], asked),
        (
            "statuses",
            ["status", "means"],
            described(&shared["statuses"], ""),
        ),
    ] {
        let rows: Vec<String> = rows
            .iter()
            .map(|(left, right)| format!("| {left} | {right} |\n"))
            .collect();
        check_part(
            "docs/http.md",
            name,
            &format!("| {left} | {right} |\n|-|-|\n{}", rows.concat()),
        );
    }
}
