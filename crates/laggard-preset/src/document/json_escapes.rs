//! Reads the one escape of JSON that YAML lacks: a pair of surrogates, such as `\ud83c\udf89`.

use serde::de::IgnoredAny;

/// The length of a pair of escapes in bytes.
const PAIR_LENGTH: usize = r"\ud83c\udf89".len();

/// Returns `text` with each pair replaced by its character, if `text` is JSON that has a pair.
pub(super) fn without_surrogates(text: &str) -> Option<String> {
    if !text.contains(r"\ud") && !text.contains(r"\uD") {
        return None;
    }
    serde_json::from_str::<IgnoredAny>(text).ok()?;
    let mut result = String::new();
    let mut rest = text;
    while let Some(start) = rest.find('\\') {
        let (before, escape) = rest.split_at(start);
        result.push_str(before);
        let character = escape
            .get(..PAIR_LENGTH)
            .and_then(|pair| serde_json::from_str::<char>(&format!("\"{pair}\"")).ok());
        if let Some(character) = character {
            result.push(character);
            rest = &escape[PAIR_LENGTH..];
        } else {
            // In JSON, an ASCII character follows each backslash.
            result.push_str(&escape[..2]);
            rest = &escape[2..];
        }
    }
    Some(result + rest)
}
