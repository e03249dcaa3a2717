//! JSON holds data, and no text that is laid out for a terminal.

use laggard_testkit::sample;
use serde_json::Value;

use crate::binary::{RunToEnd as _, laggard};

const FAILING: &str = "title: T\nexpect: [{stale_reads: 3}]\n";
const INVALID: &str = "title: T\nscrpt: []\n";

/// Returns the JSON values that a command line prints, with `input` as its standard input.
fn printed_values(line: &str, input: &str) -> Vec<Value> {
    let output = laggard(line.split(' '))
        .args(["--format", "json"])
        .write_stdin(input)
        .finish();
    assert!(!output.stdout.is_empty(), "{line}: {output:?}");
    let values = serde_json::Deserializer::from_slice(&output.stdout).into_iter::<Value>();
    values.map(|value| value.expect("JSON")).collect()
}

/// Returns every string in `value`, at any depth.
fn strings(value: &Value) -> Vec<&str> {
    match value {
        Value::String(text) => vec![text.as_str()],
        Value::Array(items) => items.iter().flat_map(strings).collect(),
        Value::Object(fields) => fields.values().flat_map(strings).collect(),
        Value::Null | Value::Bool(_) | Value::Number(_) => Vec::new(),
    }
}

#[test]
fn no_text_is_padded_or_wrapped() {
    for (line, input) in sample(
        [
            ("check -", FAILING),
            ("check -", INVALID),
            ("run -", FAILING),
            ("why favorite-color v2", ""),
            ("why siblings", ""),
        ],
        1,
    ) {
        for text in printed_values(line, input).iter().flat_map(strings) {
            let words: Vec<&str> = text.split_whitespace().collect();
            assert_eq!(text, words.join(" "), "{line}");
        }
    }
}
