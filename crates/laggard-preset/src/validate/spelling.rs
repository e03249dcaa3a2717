//! Reads two kinds of scalars as their author meant them, where YAML alone would not.
//!
//! - A word of a fixed list may have any letter case, as in `QUORUM`.
//! - A key's value is a number only if that number prints as the same text, so `0x1F`, `+49` and
//!   `1.50` are text.

use laggard_sim::data::Value as HeldValue;
use serde_json::Value as Json;
use serde_yaml::Value;

use super::alternative::{SchemaAlternative, alternatives_of};
use crate::{
    document::{DocumentTree, LocatedValue, NodeContent},
    schema::SCHEMA,
};

/// Gives each such scalar of the document its usual spelling.
pub(crate) fn respell(document: &mut DocumentTree) {
    let mut changes = Vec::new();
    find_changes(document, document.root, &SCHEMA, &mut changes);
    for (value, text) in changes {
        document.set_text(value, text);
    }
}

fn find_changes(
    document: &DocumentTree,
    value: LocatedValue,
    schema: &'static Json,
    changes: &mut Vec<(LocatedValue, String)>,
) {
    let form_of = |kind| {
        let forms = alternatives_of(schema);
        Some(forms.iter().find(|form| form.has_type(kind))?.schema)
    };
    match document.content(value) {
        NodeContent::Map(entries) => {
            let Some(form) = form_of("object") else {
                return;
            };
            for (key, entry) in entries {
                let schema = form["properties"]
                    .get(key)
                    .unwrap_or(&form["additionalProperties"]);
                find_changes(document, *entry, schema, changes);
            }
        }
        NodeContent::List(items) => {
            let Some(form) = form_of("array") else { return };
            for item in items {
                find_changes(document, *item, &form["items"], changes);
            }
        }
        NodeContent::Scalar(Value::String(word)) if word.contains(char::is_uppercase) => {
            changes.extend(usual_word(word, &alternatives_of(schema)).map(|word| (value, word)));
        }
        NodeContent::Scalar(Value::Number(_) | Value::Bool(_)) => {
            let text = document.scalar_source(value);
            if matches!(HeldValue::parse(text), HeldValue::Text(_))
                && alternatives_of(schema)
                    .iter()
                    .any(SchemaAlternative::is_value)
            {
                changes.push((value, text.to_owned()));
            }
        }
        NodeContent::Scalar(_) => {}
    }
}

/// Returns `word` in lower case, if only that is valid. Where any text is valid, it may be a name.
fn usual_word(word: &str, forms: &[SchemaAlternative<'_>]) -> Option<String> {
    let is_valid = |word: &str| {
        let value = word.into();
        let mut results = forms.iter().map(|form| form.accepts_scalar(&value, word));
        results.any(|result| result.unwrap_or(false))
    };
    // The case of a unit matters: `1M` is no minute.
    let is_word = word.starts_with(char::is_alphabetic);
    let lower = word.to_lowercase();
    (is_word && !is_valid(word) && is_valid(&lower)).then_some(lower)
}
