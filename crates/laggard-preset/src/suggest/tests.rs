//! Laws over the help of errors.

use serde_yaml::Value;

use super::examples::examples_at;
use crate::{
    document::{DocumentPath, DocumentTree},
    problem::{DocumentError, normalized},
    read::read_text,
    settings::{ShortForm, TABLE},
    validate::alternative::{alternatives_at, setting_names},
};

fn errors_of(text: &str) -> Vec<DocumentError> {
    crate::parse("test.yaml", text.as_bytes()).map_or_else(|errors| errors.list, |_| Vec::new())
}

fn code_in(text: &str) -> impl Iterator<Item = &str> {
    text.split('`').skip(1).step_by(2)
}

/// Returns the texts that a user may copy from `help`, in place of a key with this `value`.
fn texts_to_copy(help: &str, value: &str) -> Vec<String> {
    if let Some((_, example)) = help.split_once("for example, ") {
        return vec![code_in(example).collect::<Vec<_>>().join(", ")];
    }
    if help.starts_with("here it is called") || help.starts_with("did you mean") {
        return code_in(help).map(|key| format!("{key}: {value}")).collect();
    }
    let entries = code_in(help).filter(|code| code.contains(": "));
    entries.map(str::to_owned).collect()
}

#[test]
fn every_word_of_the_screen_and_of_set_gets_an_example_that_passes() {
    let mut words: Vec<String> = ShortForm::ALL.map(|form| form.name().to_owned()).into();
    words.push("every_client".to_owned());
    for row in TABLE {
        words.push(normalized(row.label));
        words.extend(row.symbol.map(String::from));
        words.extend(row.synonyms.split_whitespace().map(str::to_owned));
    }
    words.sort();
    words.dedup();

    let places = ["{HERE}", "{cluster: {HERE}}"];
    let mut failures = Vec::new();
    let mut helps = 0;
    for (index, word) in words.iter().enumerate() {
        let values = ["true", "2", "quorum", "5s"];
        let count = laggard_testkit_core::runs(1, 4).min(4) as usize;
        let values = values.into_iter().cycle().skip(index).take(count);
        for (value, place) in values.flat_map(|value| places.map(|place| (value, place))) {
            let text = place.replace("HERE", &format!("{word}: {value}"));
            let errors = errors_of(&text);
            let Some(error) = errors.iter().find(|error| error.is_at_key) else {
                continue;
            };
            helps += 1;
            let help = error.help.clone().unwrap_or_default();
            let passes = texts_to_copy(&help, value).iter().any(|copied| {
                let is_fine = |place: &str| errors_of(&place.replace("HERE", copied)).is_empty();
                is_fine(place) || is_fine(places[0])
            });
            // The help for a word that means nothing has an example too.
            let is_known = !help.starts_with("the choices here");
            if !(is_known && (passes || help.contains("rewrites steps"))) {
                failures.push(format!("{text}: {help}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(helps > words.len(), "{helps}");
}

/// Returns the path of one map of each kind, with the names of its settings.
fn maps_of_the_schema() -> Vec<(DocumentPath, Vec<&'static str>)> {
    let mut maps = Vec::new();
    let mut seen = Vec::new();
    let mut open = std::collections::VecDeque::from([DocumentPath::root()]);
    while let Some(path) = open.pop_front() {
        for form in alternatives_at(&path).iter() {
            if form.has_type("array") {
                open.push_back(path.index(0));
            } else if form.other_entries.is_object() {
                open.push_back(path.key("a"));
            } else if form.properties.is_some() && !seen.contains(&form.name) {
                seen.push(form.name);
                let names: Vec<&str> = setting_names(form.schema).collect();
                open.extend(names.iter().map(|name| path.key(*name)));
                maps.push((path.clone(), names));
            }
        }
    }
    maps
}

/// Returns a document that has only `yaml`, at `path`.
fn only(path: &DocumentPath, yaml: &str) -> String {
    let wrap = |inner, segment: &_| match segment {
        crate::document::PathSegment::Key(key) => format!("{{{key}: {inner}}}"),
        crate::document::PathSegment::Index(_) => format!("[{inner}]"),
    };
    path.segments().iter().rev().fold(yaml.to_owned(), wrap)
}

#[test]
fn every_example_of_every_setting_fits_the_schema() {
    let document = DocumentTree::new("", b"title: T").unwrap();
    let mut failures = Vec::new();
    for (map, names) in maps_of_the_schema() {
        for path in names.iter().map(|name| map.key(*name)) {
            for example in examples_at(&path, &document) {
                let text = only(&path, &example);
                serde_yaml::from_str::<Value>(&text).expect(&text);
                let errors = read_text("", text.as_bytes()).err();
                let is_in_value = |error: &&DocumentError| {
                    // The setting may need another one beside it.
                    error.path.starts_with(&path)
                        && !(error.path == path
                            && error.is_at_key
                            && error.message.starts_with('`'))
                };
                let errors = errors.iter().flat_map(|errors| &errors.list);
                failures.extend(
                    errors
                        .filter(is_in_value)
                        .map(|it| format!("{text}: {}", it.message)),
                );
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn a_wrong_key_or_shape_anywhere_gets_text_to_copy_and_few_names() {
    let mut mistakes = Vec::new();
    for (map, names) in maps_of_the_schema() {
        mistakes.extend(["{xyzzy: 1}", "{}"].map(|yaml| only(&map, yaml)));
        for path in names.iter().map(|name| map.key(*name)) {
            mistakes.extend(["xyzzy", "[[{}]]"].map(|yaml| only(&path, yaml)));
        }
    }
    let mut failures = Vec::new();
    for text in laggard_testkit_core::sample(mistakes, 7) {
        if read_text("", text.as_bytes()).is_ok() {
            continue;
        }
        for error in errors_of(&text) {
            let help = error.help.unwrap_or_default();
            let names = code_in(&help).filter(|code| !code.contains(':')).count();
            // The help for a quantity shows its examples without backquotes.
            let has_text = code_in(&help).count() > 0 || help.contains(char::is_numeric);
            if !(has_text || help.starts_with("leave it out")) || names > 6 {
                failures.push(format!("{text}: {}: {help}", error.message));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}
