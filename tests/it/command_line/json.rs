//! JSON holds data, and no text that is laid out for a terminal.

use serde_json::{Value, json};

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

#[test]
fn check_gives_a_failure_and_a_mistake_as_fields() {
    let printed = printed_values("check -", FAILING);
    let failure = json!({
        "name": "expectation 1",
        "line": 2,
        "outcome": "violated",
        "evidence": [{"text": "stale reads: 0, expected 3"}],
    });
    assert_eq!(printed[0]["presets"][0]["failures"], json!([failure]));

    let printed = printed_values("check -", INVALID);
    let preset = &printed[0]["presets"][0];
    assert_eq!(preset["result"], "invalid");
    assert_eq!(preset["errors"][0]["line"], 2);
    assert_eq!(preset["errors"][0]["column"], 1);
}
