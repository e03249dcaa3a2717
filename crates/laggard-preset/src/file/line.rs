//! Writes YAML on one line, as people do: no needless quotes, and no settings without a value.

use serde::Serialize;
use serde_yaml::Value;

use crate::document::is_forbidden;

/// A part of a preset on one line.
pub fn to_inline_yaml(part: &impl Serialize) -> String {
    // This cannot fail: all keys are text.
    write_value(&serde_yaml::to_value(part).unwrap_or_default())
}

fn write_value(value: &Value) -> String {
    match value {
        Value::Mapping(map) => {
            let set = map.iter().filter(|(_, value)| !value.is_null());
            let entries: Vec<String> = set
                .map(|(key, value)| format!("{}: {}", write_value(key), write_value(value)))
                .collect();
            format!("{{{}}}", entries.join(", "))
        }
        Value::Sequence(items) => {
            format!(
                "[{}]",
                items.iter().map(write_value).collect::<Vec<_>>().join(", ")
            )
        }
        Value::String(text) if is_plain(text) => text.clone(),
        // JSON has quotes that YAML reads, and numbers alike.
        other => serde_json::to_string(other)
            .unwrap_or_default()
            .chars()
            .map(escape_forbidden)
            .collect(),
    }
}

fn escape_forbidden(c: char) -> String {
    if is_forbidden(c) {
        format!("\\u{:04x}", u32::from(c))
    } else {
        c.into()
    }
}

/// True if YAML reads the text as text without quotes.
fn is_plain(text: &str) -> bool {
    const WORDS: [&str; 10] = [
        "true", "false", "null", "yes", "no", "on", "off", "y", "n", "nan",
    ];
    let letters = text
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || ['_', '-', ' '].contains(&c));
    let is_word = text.starts_with(|c: char| c.is_ascii_alphabetic())
        && !text.ends_with(' ')
        && !WORDS.contains(&text.to_ascii_lowercase().as_str());
    letters && is_word || is_quantity(text)
}

/// A number with its unit, such as `1.5s` or `5%`.
fn is_quantity(text: &str) -> bool {
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    text.starts_with(|c: char| c.is_ascii_digit())
        && ["d", "h", "min", "s", "ms", "us", "ns", "%"].contains(&unit)
}
