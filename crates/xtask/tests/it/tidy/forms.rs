//! The code avoids forms that save a line at the reader's expense.

use crate::support::read_sources;

/// It is written in two parts, so that this file does not contain it.
const FILTER_AS_CONDITION: &str = concat!(".filter(", "|_|");

#[test]
fn no_filter_ignores_its_item() {
    let mut places = Vec::new();
    for (file, code) in read_sources(&["benches", "crates", "examples", "src", "tests"]) {
        if !code.contains(FILTER_AS_CONDITION) {
            continue;
        }
        for (number, line) in (1..).zip(code.lines()) {
            if line.contains(FILTER_AS_CONDITION) {
                places.push(format!("{file}:{number}: {}", line.trim()));
            }
        }
    }
    assert!(
        places.is_empty(),
        "these filters ignore their item:\n{}\n\
        help: write the condition as an `if`, an early return or the guard of a match arm",
        places.join("\n")
    );
}
