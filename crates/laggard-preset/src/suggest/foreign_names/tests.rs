//! Laws over the table of foreign names.

use super::*;
use crate::schema::schema;

/// The systems under which an example is tried if its row names none.
const USUAL_SYSTEMS: [&str; 4] = [NO_SYSTEM, "cassandra", "dynamodb", "redis"];

fn code_in(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

#[test]
fn every_example_parses_as_the_help_prints_it() {
    let mut failures = Vec::new();
    for row in TABLE.iter() {
        assert!(!row.is_modelled() || row.example.is_some(), "{row:?}");
        for system in row.systems.iter().map(String::as_str).chain(USUAL_SYSTEMS) {
            let system = (system != NO_SYSTEM).then_some(system);
            let help = row.help(system);
            let Some((_, example)) = help.split_once("\nfor example, ") else {
                continue;
            };
            let mut text = join(code_in(example), "\n");
            let system = system.map(|name| ("system: ", name));
            for (key, value) in system.into_iter().chain([("data: ", "{x: 0}")]) {
                if !text.lines().any(|line| line.starts_with(key)) {
                    text = format!("{key}{value}\n{text}");
                }
            }
            if let Err(errors) = crate::parse("example", text.as_bytes()) {
                failures.push(format!("{text}\n{errors}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn a_help_quotes_only_words_of_the_format() {
    let schema = schema().to_string();
    for row in TABLE.iter() {
        let help = row.help(None);
        let advice = help.lines().next().unwrap();
        for word in code_in(advice).flat_map(|code| code.split([':', ' ', '.'])) {
            let is_known = ["", "true"].contains(&word) || schema.contains(&format!("\"{word}\""));
            assert!(is_known, "`{word}` in: {advice}");
        }
    }
}

#[test]
fn every_name_leads_to_its_own_row_in_each_spelling() {
    let mut failures = Vec::new();
    for row in TABLE.iter() {
        for name in row.names.split_whitespace() {
            let name = name.replace('*', "");
            let spellings = [name.replace('_', "-"), name.replace('_', "").to_uppercase()];
            let leads_here = |written: &String| {
                ForeignName::named(written).is_some_and(|found| std::ptr::eq(found, row))
            };
            if !spellings.iter().all(leads_here) {
                failures.push(name);
            }
        }
    }
    assert!(failures.is_empty(), "{failures:?}");
}

/// A misplaced setting is best told where it belongs, which the schema knows.
#[test]
fn the_table_hides_no_setting_of_the_format() {
    let schema = schema();
    let maps = schema["$defs"].as_object().unwrap().values();
    let settings = maps
        .chain([&schema])
        .filter_map(|map| map["properties"].as_object());
    let mut hidden: Vec<&String> = settings.flat_map(|settings| settings.keys()).collect();
    hidden.retain(|name| ForeignName::named(name).is_some());
    hidden.dedup();
    // Real systems use these names too, so their rows show a complete example instead.
    assert_eq!(
        hidden,
        ["client_timeout", "failover", "gc_grace", "counter"]
    );
}
