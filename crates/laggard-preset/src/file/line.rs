//! Writes YAML on one line, in the style of a handwritten preset.

use serde::Serialize;
use serde_yaml::Value;

use crate::document::is_forbidden;

/// Serializes a part of a preset as YAML on one line. Quotes appear only where they are needed, and
/// settings whose value is null are left out.
pub fn to_inline_yaml(part: &impl Serialize) -> String {
    // The conversion cannot fail for the types of a preset.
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
        // Quoted strings and numbers in JSON are also valid YAML.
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

/// Returns true if YAML reads `text` as a string even without quotes.
fn is_plain(text: &str) -> bool {
    const KEYWORDS: [&str; 10] = [
        "true", "false", "null", "yes", "no", "on", "off", "y", "n", "nan",
    ];
    let has_safe_characters = text
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || ['_', '-', ' '].contains(&c));
    let is_word = text.starts_with(|c: char| c.is_ascii_alphabetic())
        && !text.ends_with(' ')
        && !KEYWORDS.contains(&text.to_ascii_lowercase().as_str());
    (has_safe_characters && is_word) || is_quantity(text)
}

/// Returns true for a number with a unit, such as `1.5s` or `5%`.
fn is_quantity(text: &str) -> bool {
    let unit = text.trim_start_matches(|c: char| c.is_ascii_digit() || c == '.');
    text.starts_with(|c: char| c.is_ascii_digit())
        && ["d", "h", "min", "s", "ms", "us", "ns", "%"].contains(&unit)
}
