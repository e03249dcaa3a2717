//! Suggests values to write: first the values in the preset's script, and then similar ones. If a
//! key holds JSON objects, a new word is put into such an object, because nobody wants to type
//! `{"favorite_color":"green"}` on a phone.

use laggard_run::script::submitted;
use laggard_sim::{
    KeyId,
    action::KeyOperation,
    data::{CrdtUpdate, KeyState, Value},
    scenario::Scenario,
};
use laggard_support::{distinct, text::compact_value};
use serde_json::{Map, Value as Json};

use crate::snapshot::{MaskedSnapshot, Snapshot};

/// The names of colours in the palette. Yellow and orange would look like faults.
const COLOURS: [&str; 5] = ["green", "red", "lilac", "plum", "blue"];
/// Further colours by which a key is recognized as holding colours.
const OTHER_COLOURS: [&str; 4] = ["yellow", "purple", "orange", "teal"];
const WORDS: [&str; 8] = ["jam", "fig", "egg", "ham", "oat", "tea", "rye", "nut"];

/// Returns the first suggested value that no replica holds, that is not an initial value, and that
/// has not just been lost. If the key holds numbers, returns one more than the largest number.
pub fn next_value(snapshot: &Snapshot, key: KeyId) -> Value {
    let shown = shown_values(snapshot, key);
    let similar_values = similar_values(&shown);
    if let [number @ Value::Number(_)] = &*similar_values {
        return number.clone();
    }
    // A restart with other replicas drops the script, but its values still suit the key.
    let first_scenario = snapshot.session.restarts.first_scenario.as_ref();
    let mut candidates = scripted_values(first_scenario.unwrap_or(&snapshot.scenario), key)
        .chain(similar_values.iter().cloned());
    // If every suggestion is in use, a number is appended to one.
    let write_number = snapshot.view.next_write.0 as usize;
    let numbered = || {
        Value::text(&format!(
            "{}{write_number}",
            similar_values[write_number % similar_values.len()]
        ))
    };
    // The screen still shows the latest lost value.
    let lost = snapshot
        .findings
        .losses
        .last()
        .filter(|loss| loss.key == key);
    let is_lost = |value: &Value| lost.is_some_and(|loss| loss.value == *value);
    candidates
        .find(|value| !shown.contains(&value) && !is_lost(value))
        .unwrap_or_else(numbered)
}

/// Returns at most `limit` values to choose from: the initial value, those of the script, and
/// similar ones.
pub fn suggest_values(snapshot: &MaskedSnapshot, key: KeyId, limit: usize) -> Vec<Value> {
    let scenario = &snapshot.scenario;
    let values = initial_values(scenario, key)
        .cloned()
        .chain(scripted_values(scenario, key));
    let mut suggested = Vec::new();
    for value in values.chain(similar_values(&shown_values(snapshot, key))) {
        if suggested.len() == limit {
            break;
        }
        if !suggested.contains(&value) {
            suggested.push(value);
        }
    }
    suggested
}

/// Returns the values that phones may write to a key. They depend on the preset alone, so an offer
/// stays valid while others write.
pub fn offered_values(scenario: &Scenario, key: KeyId) -> Vec<Value> {
    let known = preset_values(scenario, key);
    let similar = similar_values(&known.iter().collect::<Vec<_>>());
    distinct(known.into_iter().chain(similar))
}

/// Returns the values that traffic writes to a key in turn. The list is empty if the key holds
/// numbers.
pub fn traffic_values(scenario: &Scenario, key: KeyId) -> Vec<Value> {
    let known = preset_values(scenario, key);
    let mut values = similar_values(&known.iter().collect::<Vec<_>>());
    values.retain(|value| matches!(value, Value::Text(_)));
    values
}

/// Returns the initial value of a key, and those that the script writes to it.
fn preset_values(scenario: &Scenario, key: KeyId) -> Vec<Value> {
    initial_values(scenario, key)
        .cloned()
        .chain(scripted_values(scenario, key))
        .collect()
}

fn initial_values(scenario: &Scenario, key: KeyId) -> impl Iterator<Item = &Value> {
    scenario
        .initial
        .iter()
        .filter(move |(known, _)| *known == key)
        .flat_map(|(_, value)| value.elements())
}

/// Returns the values at all replicas, and the initial value.
fn shown_values(snapshot: &MaskedSnapshot, key: KeyId) -> Vec<&Value> {
    let held = snapshot
        .view
        .replicas
        .iter()
        .filter_map(|replica| replica.held.get(key.index()));
    let held = held
        .flat_map(KeyState::versions)
        .flat_map(|version| version.value.elements());
    held.chain(initial_values(&snapshot.scenario, key))
        .collect()
}

/// Returns more values of the same kind as `shown`, either one number or several words.
fn similar_values(shown: &[&Value]) -> Vec<Value> {
    let number = |value: &&Value| {
        if let Value::Number(number) = value {
            Some(*number)
        } else {
            None
        }
    };
    if let Some(largest) = shown.iter().filter_map(number).max() {
        return vec![Value::Number(largest.saturating_add(1))];
    }
    let is_colour = |word: &str| COLOURS.contains(&word) || OTHER_COLOURS.contains(&word);
    let has_colour = shown
        .iter()
        .any(|value| is_colour(&compact_value(&value.to_string())));
    let words: &[&str] = if has_colour { &COLOURS } else { &WORDS };
    words
        .iter()
        .map(|word| Value::text(&format_like(shown, word)))
        .collect()
}

/// Puts a word into a copy of the first JSON object among `shown`, if there is one.
fn format_like(shown: &[&Value], word: &str) -> String {
    let object =
        |value: &&Value| serde_json::from_str::<Map<String, Json>>(&value.to_string()).ok();
    let with_word = |mut object: Map<String, Json>| {
        *object.values_mut().find(|member| member.is_string())? = word.into();
        Some(Json::Object(object).to_string())
    };
    shown
        .iter()
        .find_map(object)
        .and_then(with_word)
        .unwrap_or_else(|| word.to_owned())
}

/// Converts a typed text to the format of the key's values.
pub fn format_typed(snapshot: &Snapshot, key: KeyId, text: &str) -> String {
    if text.starts_with('{') {
        text.to_owned()
    } else {
        format_like(&shown_values(snapshot, key), text)
    }
}

/// Returns the values that the script writes to the key.
fn scripted_values(scenario: &Scenario, key: KeyId) -> impl Iterator<Item = Value> {
    let operations = scenario
        .script
        .iter()
        .filter_map(submitted)
        .filter(move |operation| operation.key == key);
    operations.filter_map(|operation| match &operation.action {
        KeyOperation::Write { value, .. } if !value.is_tombstone() => Some(value.clone()),
        KeyOperation::Update(CrdtUpdate::Add(value)) => Some(value.clone()),
        _ => None,
    })
}
