//! Every word of a preset is used as it was written, or gets a warning or an error.

use std::collections::BTreeSet;

use laggard_explain::sentences::short_name;
use laggard_preset::{DocumentErrors, RenderStyle, parse, schema::schema};
use laggard_screen::presets::builtin_text;
use laggard_sim::scenario::Scenario;
use laggard_testkit::{TestRng, expect_at_least, preset_names, rng, runs, scenario};
use rand::{RngExt as _, seq::IteratorRandom as _};
use serde_json::Value as Json;
use serde_yaml::{Mapping, Value};

const WORD: &str = "zqj";

/// Returns all that a preset means, or its errors.
fn meaning(preset: &Value) -> Result<String, DocumentErrors> {
    let text = serde_yaml::to_string(preset).expect("YAML");
    let scenario = parse("test.yaml", text.as_bytes())?;
    let text = "".into();
    Ok(format!("{:?}", Scenario { text, ..scenario }))
}

fn random_preset(rng: &mut TestRng) -> Value {
    let names = preset_names();
    let text = builtin_text(names.choose(rng).expect("a preset")).expect("built in");
    let mut preset: Mapping = serde_yaml::from_str(text).expect("YAML");
    // Citations are free text, which only the list of presets shows.
    preset.remove("retells");
    // Another reader takes the name of a lesson's problems.
    if let Some(Value::Mapping(lesson)) = preset.get_mut("lesson") {
        lesson.remove("problems");
    }
    preset.remove("problems");
    preset.into()
}

/// Calls `edit` for each scalar, with true if it is the name of a field.
fn edit_scalars(value: &mut Value, edit: &mut impl FnMut(&mut Value, bool)) {
    match value {
        Value::Sequence(items) => items.iter_mut().for_each(|item| edit_scalars(item, edit)),
        Value::Mapping(map) => {
            for (mut key, mut entry) in std::mem::take(map) {
                edit(&mut key, true);
                edit_scalars(&mut entry, edit);
                map.insert(key, entry);
            }
        }
        scalar => edit(scalar, false),
    }
}

/// Replaces the text of one random scalar for which `edit` has a result. Returns the old text.
fn edit_one(
    preset: &mut Value,
    rng: &mut TestRng,
    edit: impl Fn(&str, bool) -> Option<String>,
) -> Option<String> {
    let text = |scalar: &Value| match scalar {
        Value::String(text) => text.clone(),
        other => serde_json::to_string(other).expect("JSON"),
    };
    let mut count = 0;
    edit_scalars(preset, &mut |scalar, is_field| {
        count += i32::from(edit(&text(scalar), is_field).is_some());
    });
    let mut before = rng.random_range(0..count.max(1));
    let mut old = None;
    edit_scalars(preset, &mut |scalar, is_field| {
        if let Some(new) = edit(&text(scalar), is_field) {
            if before == 0 {
                old = Some(text(scalar));
                *scalar = new.into();
            }
            before -= 1;
        }
    });
    old
}

#[test]
fn an_added_word_or_a_renamed_field_is_used_or_refused_at_its_place() {
    let mut rng = rng();
    let mut refused = 0;
    for _ in 0..runs(150, 3_000) {
        let mut preset = random_preset(&mut rng);
        let add = |text: &str, is_field| {
            Some(format!("{text}{}{WORD}", if is_field { "_" } else { " " }))
        };
        let old = edit_one(&mut preset, &mut rng, add).expect("a scalar");
        match meaning(&preset) {
            Ok(meaning) => assert!(meaning.contains(WORD), "`{old}`: the word is dropped"),
            // A new name is refused where the old one is used.
            Err(problems) => {
                let errors = problems.render(RenderStyle::Plain);
                assert!(
                    errors.contains(WORD) || errors.contains(&old),
                    "`{old}`: {errors}"
                );
                refused += 1;
            }
        }
    }
    expect_at_least(refused, 60, "refusals");
}

fn add_listed_words(schema: &Json, words: &mut BTreeSet<String>) {
    let listed = schema["enum"].as_array().into_iter().flatten();
    words.extend(
        listed
            .chain([&schema["const"]])
            .filter_map(|word| Some(word.as_str()?.to_owned())),
    );
    let parts = schema.as_object().into_iter().flat_map(|map| map.values());
    for part in parts.chain(schema.as_array().into_iter().flatten()) {
        add_listed_words(part, words);
    }
}

#[test]
fn a_word_of_a_fixed_list_means_the_same_in_capitals() {
    let mut words = BTreeSet::new();
    add_listed_words(&schema(), &mut words);
    let mut rng = rng();
    let mut same = 0;
    for _ in 0..runs(100, 2_000) {
        let mut preset = random_preset(&mut rng);
        let clean = meaning(&preset).expect("a valid preset");
        let shout = |text: &str, is_field: bool| {
            (!is_field && words.contains(text)).then(|| text.to_uppercase())
        };
        let Some(word) = edit_one(&mut preset, &mut rng, shout) else {
            continue;
        };
        let result = meaning(&preset);
        // A scenario quotes some parts of its text.
        if result
            .as_ref()
            .is_ok_and(|meaning| meaning.eq_ignore_ascii_case(&clean))
        {
            same += 1;
        } else {
            // A replica, a key or a value may be called like such a word.
            assert!(clean.contains(&format!("{word:?}")), "`{word}`: {result:?}");
        }
    }
    expect_at_least(same, 50, "words in capitals");
}

#[test]
fn a_write_to_a_nearly_known_key_gets_a_warning() {
    for (key, is_doubted) in [
        ("“color”", true),
        ("Color", true),
        ("colour", true),
        ("colro", true),
        ("color", false),
        ("color2", false),
        ("size", false),
        ("y", false),
    ] {
        let doubts = scenario(&format!(
            "data: {{color: blue, x: 1}}\nscript:\n  - write: {{key: {key}, value: red}}"
        ))
        .doubts;
        let warning = format!("line 3: `{key}` is a new key; did you mean `color`?");
        assert_eq!(doubts.len(), usize::from(is_doubted), "{key}");
        assert!(doubts.iter().all(|doubt| doubt.starts_with(&warning)));
    }
}

#[test]
fn a_sentence_that_a_comment_has_cut_gets_a_warning() {
    for (step, is_cut) in [
        ("say: Order #12 is lost.", true),
        ("say: Order # 12 is lost.", true),
        ("note: see #12", true),
        ("say: Order#12 is lost.", false),
        ("say: 'Order #12' # a comment", false),
        ("say: It is lost. # a comment", false),
        ("pause: 1s #a comment", false),
    ] {
        let doubts = scenario(&format!("script:\n  - {step}")).doubts;
        assert_eq!(doubts.len(), usize::from(is_cut), "{step}");
        assert!(doubts.iter().all(|doubt| doubt.starts_with("line 2: `#")));
    }
}

#[test]
fn no_built_in_preset_has_a_warning() {
    for name in preset_names() {
        let doubts = scenario(builtin_text(name).expect("built in")).doubts;
        assert_eq!(doubts, [""; 0], "{name}");
    }
}

#[test]
fn a_host_name_has_a_short_form() {
    let host = "ip-10-0-12-34.eu-central-1.compute.internal";
    for (name, short) in [
        (host, "…-10-0-12-34"),
        ("db1.example.org", "db1"),
        ("db.1", "db.1"),
    ] {
        assert_eq!(short_name(name), short);
    }
}
