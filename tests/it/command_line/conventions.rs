//! What all commands have in common. These tests walk the parser, so they cover a new command too.

use std::{collections::BTreeMap, fs};

use clap::error::ErrorKind;
use laggard::cli::{all_commands, parser};
use laggard_preset::similar_path;
use laggard_testkit::{built_in, sample};
use regex_lite::Regex;

#[test]
fn an_option_means_the_same_in_every_command() {
    let mut program = parser();
    program.build();
    let mut seen = BTreeMap::new();
    for (words, command) in all_commands(&program) {
        let mut names = Vec::new();
        for option in command.get_arguments() {
            let Some(name) = option.get_long().filter(|name| *name != "help") else {
                continue;
            };
            names.push(name);
            let help = option.get_help().expect("a doc comment").to_string();
            // Each command has its own list of formats.
            let value_type = (name != "format").then(|| option.get_value_parser().type_id());
            let meaning = format!(
                "{option} {:?} {:?} {value_type:?} {help}",
                option.get_short(),
                option.get_action()
            );
            // With the help as a key, one meaning cannot have two names either.
            for key in [name.to_owned(), help]
                .into_iter()
                .chain(option.get_short().map(String::from))
            {
                let first = seen.entry(key).or_insert_with(|| meaning.clone());
                assert_eq!(*first, meaning, "{words}");
            }
        }
        assert!(!names.contains(&"json"), "{words} needs --format instead");
        assert!(
            !names.contains(&"format") || names.contains(&"output"),
            "{words} lacks -o"
        );
    }
}

#[test]
fn all_help_fits_80_columns() {
    let mut program = parser();
    program.build();
    for (words, command) in all_commands(&program) {
        for help in [
            command.clone().render_help(),
            command.clone().render_long_help(),
        ] {
            for line in help.to_string().lines() {
                assert!(line.chars().count() <= 80, "{words}: {line}");
            }
        }
    }
}

#[test]
fn a_wrong_path_leads_to_a_setting_that_suits_the_preset() {
    for (preset, change, path) in sample(
        [
            ("quorum", "latency=1s", Some("network.latency")),
            ("quorum", "netwrk.los=1%", Some("network.loss")),
            ("quorum", "nodes=5", Some("cluster.replicas")),
            ("quorum", "retry=with_key", Some("retries")),
            ("quorum", "route=sticky", Some("every_client.route")),
            ("quorum", "read=one", Some("leaderless.read")),
            ("redis-wait", "acks=1", Some("primary.acks")),
            ("quorum", "quorums=sloppy", Some("leaderless.sloppy")),
            ("quorum", "network.loss=x", None),
            ("quorum", "script.0.sya=Hi", None),
            ("postgres-saved-profile", "quorums=sloppy", None),
        ],
        1,
    ) {
        assert_eq!(
            similar_path(&built_in(preset), change).as_deref(),
            path,
            "{change}"
        );
    }
}

/// Covers the lines of code blocks, and the commands in backticks in prose, hints and comments.
#[test]
fn every_documented_command_parses() {
    let quoted = Regex::new(r"`(laggard [^`\n]+)`").unwrap();
    let whole_line = Regex::new(r"(?m)^[ #$]*(?:\w+=\S+ )?(laggard .*[^.:\n])$").unwrap();
    let placeholder = Regex::new(r"\{\w*\}|\$|…|\.\.\.|\[[A-Z]|\b(COMMAND|ADDRESS)\b").unwrap();
    let mut program = parser();
    let mut mistakes = Vec::new();
    let mut count = 0;
    let patterns = [
        "*.md",
        "docs/**/*.md",
        "docs/jobs/*",
        "presets/**/*.yaml",
        "assets/*.yaml",
        "src/**/*.rs",
        "crates/*/src/**/*.rs",
    ];
    for path in patterns
        .iter()
        .flat_map(|pattern| glob::glob(pattern).unwrap().flatten())
    {
        let text = fs::read_to_string(&path).unwrap().replace("\\\n", " ");
        // Without optimisation, the patterns would take seconds for all the other lines.
        let relevant: Vec<&str> = text
            .lines()
            .filter(|line| line.contains("laggard "))
            .collect();
        let text = relevant.join("\n");
        let mentions = quoted.captures_iter(&text).map(|found| (found, false));
        let lines = whole_line.captures_iter(&text).map(|found| (found, true));
        let is_code = path.extension().is_some_and(|extension| extension == "rs");
        for (found, is_whole) in mentions.chain(lines) {
            if is_whole && is_code {
                continue;
            }
            let line = found[1]
                .replace("--seed N", "--seed 1")
                .replace("YOUR NAME", "Ann");
            if placeholder.is_match(&line) {
                continue;
            }
            let words = shell_words::split(&line).expect(&line).into_iter();
            let words = words.take_while(|word| !word.starts_with(['|', '>', '<', '&']));
            count += 1;
            let Err(error) = program.try_get_matches_from_mut(words) else {
                continue;
            };
            // Prose may name a command or an option without its arguments.
            let is_cut_short = match error.kind() {
                ErrorKind::MissingRequiredArgument
                | ErrorKind::DisplayHelpOnMissingArgumentOrSubcommand => true,
                ErrorKind::InvalidValue => line.rsplit(' ').next().unwrap().starts_with('-'),
                _ => false,
            };
            if error.use_stderr() && (is_whole || !is_cut_short) {
                mistakes.push(format!("{}: {line}: {}", path.display(), error.kind()));
            }
        }
    }
    assert!(count > 300, "{count}");
    assert!(mistakes.is_empty(), "{}", mistakes.join("\n"));
}
